/**
 * Zab with the start of each epoch in the log, as a pure state machine. The package's README explains how to drive it.
 */

export { configurationsOf, encodeConfigurations } from "./configuration.ts";
export { Core } from "./core.ts";
export { encodeEpochStart, GENESIS_ROW, matchPoint, rowOf, zxidAt } from "./epoch-table.ts";
export { InvariantError } from "./invariants.ts";
export { DEFAULT_LIMITS, timeoutsOf } from "./limits.ts";
export {
  formatOfEpoch,
  type LoggedMembers,
  type LoggedRows,
  loggedMembers,
  membersOfEpoch,
  type Voting,
  withVoting,
} from "./logged.ts";
export { type ConfigurationInForce, Membership } from "./membership.ts";
export type { LearnerFlow, LearnerLink, Progress } from "./progress.ts";
export { type QuorumSystem, quorumSystemOf } from "./quorum.ts";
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
export { NO_DISK } from "./roster.ts";
export {
  type AckEpoch,
  type Append,
  type AppendAck,
  type BootState,
  type Capacity,
  type Configuration,
  type ConfigurationRow,
  type CoreConfig,
  type Effects,
  ENTRY,
  type Entry,
  type EpochRow,
  type Fatal,
  type FollowMe,
  type Founder,
  GENESIS,
  type Hail,
  type Heartbeat,
  type Join,
  type Level,
  type Limits,
  type LogReadRequest,
  type LostDisk,
  type MayReconfigure,
  type MemberSpec,
  type Message,
  type NewEpoch,
  type Notify,
  type PeerState,
  type Phase,
  type Position,
  type Promises,
  type Proposal,
  type ReadIndex,
  type ReadIndexAck,
  type Reconfiguration,
  type Refuse,
  type RoleState,
  type Send,
  type StoreOperation,
  type Timeouts,
  type TraceEvent,
  type TransferLead,
  type Vote,
  type Witnessed,
  type Zxid,
} from "./types.ts";
export { compareVote, compareZxid } from "./zxid.ts";
