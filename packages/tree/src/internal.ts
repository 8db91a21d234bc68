/** For other packages of Rookery only; it has no compatibility guarantee. */

export { addIdentities, authenticate, fixAcl, isOpenToAll, permits, shownUser } from "./acl.ts";
export { answerKeeperInTurns, answerKeeperRead, type KeeperReader } from "./keeper/reads.ts";
export { keeperResults } from "./keeper/results.ts";
export { writeMultiHeader, writeStat } from "./reads/reads.ts";
export { type Intent, lineageIn, lineageOfRow, rowOfLineage } from "./store/restore-record.ts";
export {
  EPOCH_MEMBERS_KEY,
  LINEAGE_KEY,
  MEMBERS_KEY,
  NAME_KEY_BYTES_MAX,
  rowOfFormat,
  TABLE,
  unconfirmedRootIn,
} from "./store/schema.ts";
export {
  ACL_LISTS,
  aclBytesIn,
  aclListIn,
  countersIn,
  type NewState,
  type NumberedZnode,
  OPEN_ACL_ID,
  type ParentPaths,
  type PlacedZnode,
  passwordHashesIn,
  type RowSorter,
  rowsOfState,
  scanChildNames,
  sessionOfRow,
  znodeReader,
} from "./store/stored.ts";
export { wantedByTransaction, withParent } from "./store/wanted.ts";
export {
  CONFIG_PATH,
  configLinesIn,
  configWriteOf,
  isMove,
  MOVE,
  versionText,
} from "./writes/ensemble-transactions.ts";
export { writePin } from "./writes/pin.ts";
export { SEQUENCE_END } from "./writes/prepare.ts";
export { mayCreateUsage } from "./writes/quotas.ts";
export { type Operation, sessionIdOf } from "./writes/transaction.ts";
export { decodeTransaction } from "./writes/transaction-reader.ts";
export { STAT } from "./znode.ts";
