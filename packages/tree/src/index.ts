/**
 * The replicated state machine. The leader turns requests into transactions with it, and every member turns
 * transactions into state. It has no socket, disk or clock: the store is a port, and the time comes with each
 * transaction.
 */
export type { AclList, AclScheme, AuthConfig, Identity } from "./acl.ts";
export type { PageStart } from "./children/page.ts";
export {
  answerInTurns,
  answerRead,
  LATER,
  type LongAnswer,
  type MultiReadLimits,
  type Reader,
  type ReplyParts,
} from "./reads/reads.ts";
export type { Size, Weight } from "./reads/weights.ts";
export type { TreeSession } from "./session.ts";
export { fetchInTurns } from "./store/fetching.ts";
export type { Prefetch, Wanted } from "./store/prefetch.ts";
export { STATE_TABLES } from "./store/schema.ts";
export type { RecordedDigest } from "./store/state-digest.ts";
export type { NewZnode, StoredZnode } from "./store/stored.ts";
export { Tree, type TreeCommit, type TreeOptions } from "./tree.ts";
export {
  type ReadBound,
  type Registration,
  type WatchCounts,
  type Watcher,
  type WatchLimits,
  WatchManager,
} from "./watches.ts";
export { applyInTurns, applyTransaction, type OperationResult } from "./writes/apply.ts";
export { type PrepareConfig, Preparer, type Requester } from "./writes/prepare.ts";
export type { OnQuota } from "./writes/quotas.ts";
export { type Change, encodeTransaction, type FormatChange, type Transaction } from "./writes/transaction.ts";
export { KIND, type Kind, type Znode } from "./znode.ts";
