/**
 * Backups of a Rookery member: a complete state, or the log after an earlier backup. Checksums in the backup show
 * whether it is intact.
 */

export type { ZkTransaction, ZkTree } from "@rookery/zookeeper-files";
export {
  BackupError,
  type BackupErrorCode,
  BLOCKING_LOG,
  ByteSource,
  type Contents,
  checkSnapshot,
  contentsOfState,
  contentsOfZooKeeper,
  digestAround,
  digestBehind,
  digestOfContents,
  epochStartBehind,
  fromZooKeeper,
  isGap,
  LogTail,
  type NumberedFile,
  readLog,
  readSentState,
  readSnapshot,
  readZooKeeper,
  type SnapshotParts,
  type Translated,
  toZooKeeper,
  transactionBehind,
  writeLog,
  writeSnapshot,
  writeTree,
  ZkDigest,
  type ZooKeeperData,
  type ZooKeeperDirectories,
  type ZooKeeperFiles,
  type ZooKeeperRange,
  zooKeeperFiles,
  zxidOf,
  zxidText,
} from "@rookery/zookeeper-files";
export { contentsOfBackup } from "./contents.ts";
export {
  type DescribedChange,
  type DescribedTransaction,
  type DescribedZnode,
  describeEntry,
  describeZnode,
  describeZooKeeper,
} from "./describe.ts";
export { backUp, type Run, type RunOptions, type Source } from "./directory/back-up.ts";
export { type Added, type AddOptions, BackupDirectory, type Unusable } from "./directory/backup-directory.ts";
export { Catalog, type Gap, type History, type Range } from "./directory/catalog.ts";
export type { Backup } from "./directory/facts.ts";
export { compressed } from "./directory/packing.ts";
export { restoreFromDirectory } from "./directory/restore-from-directory.ts";
export { type DirectoryReport, verifyDirectory } from "./directory/verify-directory.ts";
export { type Block, type End, endIn, type Head, readBlocks } from "./format.ts";
export { type ImportedTree, importTree, installTree, replaceTree } from "./import.ts";
export { type Clock, firstEpoch } from "./incarnation.ts";
export { applyEpochStart, replay } from "./replay.ts";
export {
  Check,
  checked,
  type Part,
  type Restored,
  type RestoreOptions,
  restore,
  type Until,
  type Verified,
  verify,
} from "./restore.ts";
export { ENCRYPTED, type EncryptionKeys, encryptedStore } from "./store/encrypted.ts";
export { localDirectory } from "./store/local-directory.ts";
export { memoryStore } from "./store/memory-store.ts";
export type { ObjectStore, StoredObject } from "./store/object-store.ts";
export { s3Bucket } from "./store/s3.ts";
export type { S3Credentials, S3Options } from "./store/s3-options.ts";
export { takeFull, takeIncremental } from "./take.ts";
