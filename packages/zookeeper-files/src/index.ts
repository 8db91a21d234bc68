/**
 * Reads and writes Apache ZooKeeper's snapshots and transaction logs, and translates between its transactions and
 * Rookery's log entries. It starts no server and writes to no storage engine: `@rookery/backup` does the import.
 */
export { BackupError, type BackupErrorCode } from "./backup-error.ts";
export { ByteSource } from "./byte-source.ts";
export { type Contents, contentsOfState, contentsOfZooKeeper } from "./contents.ts";
export { readZooKeeper, type ZooKeeperData, type ZooKeeperRange } from "./data-directory.ts";
export { digestAround, digestBehind, digestOfContents, ZkDigest } from "./digest.ts";
export {
  BLOCKING_LOG,
  isGap,
  type NumberedFile,
  type ZooKeeperDirectories,
  type ZooKeeperFiles,
  zooKeeperFiles,
} from "./files.ts";
export { readLog, writeLog } from "./log.ts";
export { LogTail } from "./log-tail.ts";
export { checkSnapshot, readSentState, readSnapshot } from "./snapshot.ts";
export { epochStartBehind, fromZooKeeper, type Translated, toZooKeeper, transactionBehind } from "./translate.ts";
export { aclIn, type ZkTransaction, ZkTree } from "./tree.ts";
export { type SnapshotParts, writeSnapshot, writeTree } from "./write.ts";
export { zxidOf, zxidText } from "./zxid.ts";
