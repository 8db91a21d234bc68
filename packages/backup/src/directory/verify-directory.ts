/** Reads a whole directory, and reports which points in time it can restore. */
import type { BackupError } from "@rookery/zookeeper-files";
import { readBlocks } from "../format.ts";
import { bytesOf, Check } from "../restore.ts";
import type { OnProgress } from "../share.ts";
import type { BackupDirectory, Unusable } from "./backup-directory.ts";
import { Catalog } from "./catalog.ts";
import { type Backup, metadataInHead } from "./facts.ts";

export interface DirectoryReport {
  /** Only the backups that are intact. */
  readonly catalog: Catalog;
  readonly files: number;
  readonly bytes: number;
  /** Files that are corrupt, or no backups at all. */
  readonly unusable: readonly Unusable[];
}

/** Reads every byte. Where backups overlap, it also sees whether they are of the same log. */
export async function verifyDirectory(
  directory: BackupDirectory,
  onProgress: OnProgress = () => {},
): Promise<DirectoryReport> {
  const { backups, unusable } = await directory.contents();
  const ends = new Set(backups.flatMap(({ from, to }) => [from.index, to.index]));
  const intact: Backup[] = [];
  const damaged: Unusable[] = [...unusable];
  const bytes = backups.reduce((sum, one) => sum + one.bytes, 0);
  let doneBytes = 0;
  for (const backup of backups) {
    const from = doneBytes;
    doneBytes += backup.bytes;
    const onRead: OnProgress = (read, share = 0) => onProgress(read, (from + share * backup.bytes) / bytes);
    try {
      intact.push(await read(directory, backup, ends, onRead));
    } catch (error) {
      // Another writer may have removed it since it was listed.
      if ((error as BackupError).code !== "MISSING") damaged.push({ name: backup.name, error: error as Error });
    }
  }
  return {
    catalog: new Catalog(intact),
    files: backups.length + unusable.length,
    bytes,
    unusable: damaged,
  };
}

async function read(
  directory: BackupDirectory,
  backup: Backup,
  ends: ReadonlySet<number>,
  onProgress: OnProgress,
): Promise<Backup> {
  const { name, open } = directory.part(backup);
  const check = new Check(name);
  const chains = new Map<number, number>();
  for await (const block of readBlocks(open(), name)) {
    check.take(block);
    onProgress(bytesOf(block), check.share.value);
    if (block.type !== "entries") continue;
    for (const { index, chain } of block.entries) {
      if (ends.has(index)) chains.set(index, chain);
    }
  }
  const verified = check.finish();
  // The file's contents take precedence over its name.
  return { ...backup, ...metadataInHead(verified), chains, lineage: verified.lineage };
}
