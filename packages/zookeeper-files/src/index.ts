/**
 * Reads and writes Apache ZooKeeper's snapshots and transaction logs, and translates between its transactions and
 * Rookery's log entries. It starts no server and writes to no storage engine: `@rookery/backup` does the import.
 */
export { BackupError, type BackupErrorCode } from "./backup-error.ts";
export type { ZkTransaction } from "./changes.ts";
export { type Contents, contentsOfZooKeeper } from "./contents.ts";
export { readZooKeeper, type ZooKeeperData, type ZooKeeperRange } from "./data-directory.ts";
export type { ZooKeeperDirectories } from "./files.ts";
export { readSnapshot } from "./snapshot.ts";
export { ZkTree } from "./tree.ts";
export { type SnapshotParts, writeTree } from "./write.ts";
