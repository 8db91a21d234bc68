/** Backups of a Rookery member: a whole state, or the log behind an earlier backup. Checksums in the backup show whether it is whole. */
export { BackupError, type BackupErrorCode } from "./backup-error.ts";
export { ByteSource } from "./byte-source.ts";
export { type Contents, contentsOfBackup, contentsOfState, contentsOfZooKeeper } from "./contents.ts";
export {
  type DescribedChange,
  type DescribedTransaction,
  type DescribedZnode,
  describeEntry,
  describeZnode,
  describeZooKeeper,
} from "./describe.ts";
export { backUp, type Run, type RunOptions, type Source } from "./folder/back-up.ts";
export { type Added, type AddOptions, BackupFolder, type Unusable } from "./folder/backup-folder.ts";
export { Catalog, type History, type Range } from "./folder/catalog.ts";
export type { Backup } from "./folder/facts.ts";
export { compressed } from "./folder/packing.ts";
export { restoreFolder } from "./folder/restore-folder.ts";
export { type FolderReport, verifyFolder } from "./folder/verify-folder.ts";
export { type Block, type End, endIn, type Head, readBlocks } from "./format.ts";
export { type Clock, firstEpoch } from "./new-life.ts";
export { zxidOf, zxidText } from "./positions.ts";
export { applyEpochStart, replay } from "./replay.ts";
export { Check, checked, type Part, type Restored, restore, type Until, type Verified, verify } from "./restore.ts";
export { ENCRYPTED, type EncryptionKeys, encryptedStore } from "./store/encrypted.ts";
export { localFolder } from "./store/local-folder.ts";
export type { ObjectStore, StoredObject } from "./store/object-store.ts";
export { s3Bucket } from "./store/s3.ts";
export type { S3Credentials, S3Options } from "./store/s3-options.ts";
export { takeFull, takeIncrement } from "./take.ts";
export { digestAround, digestBehind, digestOfContents, ZkDigest } from "./zookeeper/digest.ts";
export {
  BLOCKING_LOG,
  isGap,
  type NumberedFile,
  type ZooKeeperFiles,
  type ZooKeeperFolders,
  zooKeeperFiles,
} from "./zookeeper/files.ts";
export { readZooKeeper, type ZooKeeperData, type ZooKeeperRange } from "./zookeeper/folder.ts";
export { importTree, installTree, replaceTree } from "./zookeeper/import.ts";
export { readLog, writeLog } from "./zookeeper/log.ts";
export { LogTail } from "./zookeeper/log-tail.ts";
export { readSentState, readSnapshot } from "./zookeeper/snapshot.ts";
export {
  epochStartBehind,
  fromZooKeeper,
  type Translated,
  toZooKeeper,
  transactionBehind,
} from "./zookeeper/translate.ts";
export type { ZkTransaction, ZkTree } from "./zookeeper/tree.ts";
export { type SnapshotParts, writeSnapshot, writeTree } from "./zookeeper/write.ts";
