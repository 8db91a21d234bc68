/** For other packages of Rookery only; it has no compatibility guarantee. */

export { configurationsOf, encodeConfigurations } from "./configuration.ts";
export { encodeEpochStart, GENESIS_ROW, markedAt, rowOf, zxidAt } from "./epoch-table.ts";
export { formatOfEpoch, loggedMembers, membersOfEpoch, withVoting } from "./logged.ts";
export { Membership } from "./membership.ts";
export { quorumSystemOf } from "./quorum.ts";
export { NO_DISK } from "./roster.ts";
export {
  keepsMembers,
  newestOf,
  readEpochs,
  readMembers,
  startOfEpochMembers,
  withEpochMembers,
  withMarks,
  writeEpochMembers,
  writeEpochs,
  writeMarks,
  writeMembers,
} from "./stored-rows.ts";
export { type AckEpoch, type Append, type AppendAck, ENTRY, type Hail, type NewEpoch, type Notify } from "./types.ts";
