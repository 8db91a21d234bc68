/**
 * A client for ZooKeeper and Rookery, with sessions, znodes, watches and transactions.
 * Locks, elections and the like are built on it in `@rookery/recipes`.
 */
export {
  type Acl,
  CREATOR_ALL_ACL,
  digestId,
  epochOf,
  formatSessionId,
  formatZxid,
  OPEN_ACL,
  Permission,
  READ_ACL,
  type SessionId,
  sessionId,
  type Zxid,
  zxid,
} from "@rookery/protocol/client";
export type { KerberosCredentials, SaslCredentials } from "./auth/authenticator.ts";
export type { DigestMd5Credentials } from "./auth/sasl.ts";
export { offAbort, onAbort } from "./calls/aborts.ts";
export { ownBytes } from "./calls/bytes.ts";
export type { ListOptions } from "./calls/child-pages.ts";
export { isTransient, type RetryOptions, retry } from "./calls/retry.ts";
export {
  ReadBatch,
  Transaction,
  TransactionError,
} from "./calls/transaction.ts";
export { asOneCall } from "./calls/write-tally.ts";
export {
  Client,
  connect,
  createClient,
} from "./client.ts";
export type { CallMessage, CallTrace, ConnectionMessage, StateMessage } from "./diagnostics.ts";
export {
  CoordinationError,
  type CoordinationErrorCode,
  type CoordinationErrorOptions,
  isCoordinationError,
  type Outcome,
} from "./errors.ts";
export { checkedEmitter } from "./events.ts";
export type { ConnectOptions, Servers } from "./options/options.ts";
export { checkArgument, checkOptions, type OptionRules, type Rule, type Rules, rules } from "./options/validation.ts";
export type { SessionEvents } from "./session/states.ts";
export { jsonReplacer, pathSegment } from "./text.ts";
export { type TraceContext, type Tracer, tracer } from "./tracing.ts";
export type {
  AclResult,
  CallOptions,
  ChildrenResult,
  ClientStats,
  CloseOptions,
  CreateMode,
  CreateOptions,
  CreateOrSetOptions,
  CreateResult,
  DeleteOptions,
  EnsureOptions,
  GapEvent,
  GetOptions,
  GetResult,
  GzipOptions,
  Identity,
  NodeEvent,
  ProtectOptions,
  ReconfigureOptions,
  RetryPolicy,
  SessionCredentials,
  SessionState,
  SetOptions,
  Stat,
  TransactionCreateOptions,
  TransactionVersionOptions,
  VersionOptions,
  WatchableOptions,
  WatchEvent,
  WatchListener,
  WatchOptions,
} from "./types.ts";
export { Watch } from "./watches/watch.ts";
