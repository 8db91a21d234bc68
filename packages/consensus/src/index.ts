/**
 * Zab with the start of each epoch in the log, as a pure state machine. The package's README explains how to drive it.
 */

export { Core } from "./core.ts";
export { DEFAULT_LIMITS, timeoutsOf } from "./limits.ts";
export type { LearnerFlow, LearnerLink, Progress } from "./progress.ts";
export {
  REPLICA_TABLES,
  type ReplicaClock,
  ReplicaError,
  type ReplicaInstallation,
  type ReplicaMessage,
  type ReplicaOptions,
  type ReplicaSnapshot,
  type ReplicaStorage,
  type Row,
  type Rows,
  type SnapshotAnswer,
  type SnapshotPart,
} from "./replica/ports.ts";
export { Replica } from "./replica/replica.ts";
export {
  type BootState,
  type Capacity,
  type Configuration,
  type ConfigurationRow,
  type CoreConfig,
  type Effects,
  type Entry,
  type EpochRow,
  type Fatal,
  type Founder,
  GENESIS,
  type Limits,
  type LogReadRequest,
  type LostDisk,
  type MayReconfigure,
  type MemberSpec,
  type Message,
  type PeerState,
  type Phase,
  type Position,
  type Promises,
  type Proposal,
  type Reconfiguration,
  type RoleState,
  type Send,
  type StoreOperation,
  type Timeouts,
  type TraceEvent,
  type Witnessed,
  type Zxid,
} from "./types.ts";
