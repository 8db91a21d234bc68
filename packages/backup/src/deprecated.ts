/** The names of release 1.0. */
import type { ZooKeeperDirectories } from "@rookery/zookeeper-files";
import { BackupDirectory } from "./directory/backup-directory.ts";
import { restoreFromDirectory } from "./directory/restore-from-directory.ts";
import { type DirectoryReport, verifyDirectory } from "./directory/verify-directory.ts";
import { localDirectory } from "./store/local-directory.ts";
import { takeIncremental } from "./take.ts";

/** @deprecated Use {@link BackupDirectory}. */
export const BackupFolder: typeof BackupDirectory = BackupDirectory;
/** @deprecated Use {@link localDirectory}. */
export const localFolder: typeof localDirectory = localDirectory;
/** @deprecated Use {@link restoreFromDirectory}. */
export const restoreFolder: typeof restoreFromDirectory = restoreFromDirectory;
/** @deprecated Use {@link takeIncremental}. */
export const takeIncrement: typeof takeIncremental = takeIncremental;
/** @deprecated Use {@link verifyDirectory}. */
export const verifyFolder: typeof verifyDirectory = verifyDirectory;
/** @deprecated Use {@link BackupDirectory}. */
export type BackupFolder = BackupDirectory;
/** @deprecated Use {@link DirectoryReport}. */
export type FolderReport = DirectoryReport;
/** @deprecated Use {@link ZooKeeperDirectories}. */
export type ZooKeeperFolders = ZooKeeperDirectories;
