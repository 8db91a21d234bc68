/**
 * Backups of a Rookery member: a complete state, or the log after an earlier backup. Checksums in the backup show
 * whether it is intact.
 */

export type { ZkTree } from "@rookery/zookeeper-files";
export { BackupError, type BackupErrorCode, type Contents } from "@rookery/zookeeper-files";
export { backUp, type Run, type RunOptions, type Source } from "./directory/back-up.ts";
export { type Added, type AddOptions, BackupDirectory } from "./directory/backup-directory.ts";
export { Catalog, type Gap, type History, type Range } from "./directory/catalog.ts";
export type { Backup } from "./directory/facts.ts";
export { restoreFromDirectory } from "./directory/restore-from-directory.ts";
export type { End, Head } from "./format.ts";
export { type ImportedTree, importTree } from "./import.ts";
export type { Clock } from "./incarnation.ts";
export {
  type Part,
  type Restored,
  type RestoreOptions,
  restore,
  type Until,
  type Verified,
  verify,
} from "./restore.ts";
export { type EncryptionKeys, encryptedStore } from "./store/encrypted.ts";
export { localDirectory } from "./store/local-directory.ts";
export type { ObjectStore, StoredObject } from "./store/object-store.ts";
export { s3Bucket } from "./store/s3/s3.ts";
export type { S3Credentials, S3Options } from "./store/s3/s3-options.ts";
export { takeFull, takeIncremental } from "./take.ts";
