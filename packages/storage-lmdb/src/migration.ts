/**
 * Brings a directory of an earlier format up to the one that the engine writes. README.md lists the formats.
 *
 * **Invariant**: one write of the meta record raises the format, and activates a state whose records all have
 * checksums. Before it, the release that wrote the directory finds its data unchanged. After it, only names of files
 * change, and readers accept both. Each step goes by what it finds, so the next start finishes an interrupted
 * migration.
 */
import { lstat, rm } from "node:fs/promises";
import { join } from "node:path";
import { GENESIS, StorageError } from "@rookery/storage";
import { type Files, unlessMissing } from "./directory/files.ts";
import { FORMAT_VERSION } from "./directory/meta.ts";
import { stateDirectory } from "./directory/state-directories.ts";
import {
  checkLog,
  type InspectedDirectory,
  type InspectedState,
  isCorrupt,
  type Opening,
  type OpenState,
} from "./engine-recovery.ts";
import { isFull } from "./log/recovery.ts";
import { isOutdated, migratedName } from "./log/segment-names.ts";
import { LMDB_OVERHEAD_BYTES, PAGE_BYTES } from "./space/commit-space.ts";
import type { LmdbState } from "./state/state.ts";
import { StateCopy } from "./state/state-copy.ts";

/**
 * A value that its checksum pushes out of its leaf takes a page of its own, so a copy may be larger than its source.
 */
const COPY_BYTES_PER_BYTE = 2;

/**
 * Releases up to 1.5 may have left a link in the place of LMDB's lock table. It leads nowhere, so it must go before
 * LMDB opens the state.
 */
export async function removeLockLink({ options, found }: Opening): Promise<void> {
  const path = join(stateDirectory(options.folder, found?.state ?? 0), "lock.mdb");
  if ((await unlessMissing(lstat(path)))?.isSymbolicLink() === true) await rm(path);
}

/**
 * Resolves to the state that the directory has afterwards. A corrupt one is left to the recovery.
 * @throws {@link StorageError} `FULL` or `CORRUPT`, with nothing changed.
 */
export async function migrate(
  opening: Opening,
  inspected: InspectedDirectory,
  stored: InspectedState,
  openState: OpenState,
): Promise<InspectedState> {
  const { options, files, found, resources } = opening;
  const { metaFile } = resources;
  if (found === undefined || metaFile === undefined) return stored;
  const { folder: directory, logger } = options;
  const { format } = metaFile;
  const isOld = format < FORMAT_VERSION;
  const source = stored.damage === undefined && stored.state?.tables.checksums.all === false ? stored.state : undefined;
  if (isOld || source !== undefined) {
    // A directory that cannot be opened stays as the release that wrote it needs it.
    // mutation: migration-checks-log
    await checkLog(opening, inspected, stored);
    logger?.info(
      { code: "DATA_MIGRATING", folder: directory, format },
      `migrating ${directory} to data format ${FORMAT_VERSION}`,
    );
  }
  const raise = (state: number) =>
    metaFile.raise({ clean: found.clean, state, ...(isOld && { migrated: { format, index: stored.applied.index } }) });

  let result = stored;
  if (source !== undefined) {
    const path = stateDirectory(directory, found.state + 1);
    // mutation: migration-adds-checksums
    const damage = await copyWithChecksums(opening, source, path);
    await raise(damage === undefined ? found.state + 1 : found.state);
    result =
      damage === undefined ? await switchTo(opening, source, path, openState) : { ...stored, damage, applied: GENESIS };
  } else if (isOld) await raise(found.state);
  await renameLogFiles(files, join(directory, "log"));
  return result;
}

/** Makes a durable copy of the state at `path`. Resolves to what is wrong with the source, if it is corrupt. */
async function copyWithChecksums(
  { options, files }: Opening,
  source: LmdbState,
  path: string,
): Promise<string | undefined> {
  const { folder: directory, logger } = options;
  // An interrupted copy must not count against the free space.
  await files.removeFolder(path);
  const neededBytes = COPY_BYTES_PER_BYTE * source.pages.usedBytes + LMDB_OVERHEAD_BYTES;
  const lacksSpace = async (cause?: unknown) =>
    new StorageError(
      "FULL",
      `no disk space in ${directory} for the migration to data format ${FORMAT_VERSION}, which needs ${neededBytes} bytes of free disk space ` +
        `for a copy of its state. The disk has ${await files.freeBytes(directory)}. Nothing was changed. Free some disk space, and start again.`,
      { cause },
    );
  // mutation: migration-checks-space
  if ((await files.freeBytes(directory)) < neededBytes) throw await lacksSpace();
  const copy = new StateCopy(path, {
    directory,
    files,
    logger,
    stateOptions: options,
    nextPageBytes: () => PAGE_BYTES,
    async hasSpaceFor(bytes) {
      // Another program may take the space meanwhile.
      if ((await files.freeBytes(directory)) < bytes + LMDB_OVERHEAD_BYTES) throw await lacksSpace();
      return true;
    },
  });
  try {
    while (await copy.step(source));
    await copy.finish(source.applied);
    return undefined;
  } catch (error) {
    await copy.remove();
    if (isCorrupt(error as Error)) return (error as Error).message;
    throw isFull(error) ? await lacksSpace(error) : error;
  }
}

/** Opens the copy that the meta record now names. The source's space may be needed for the recovery of the log. */
async function switchTo(
  { files, resources }: Opening,
  source: LmdbState,
  path: string,
  openState: OpenState,
): Promise<InspectedState> {
  await source.close();
  const state = openState(path, false);
  resources.state = state;
  await state.recover();
  await files.removeFolder(source.path);
  return { state, check: state.checking(), damage: undefined, applied: state.applied };
}

async function renameLogFiles(files: Files, directory: string): Promise<void> {
  const names = await files.list(directory);
  const old = names.filter((name) => migratedName(name) !== name && !isOutdated(name, names));
  for (const name of old) await files.rename(join(directory, name), join(directory, migratedName(name)));
  if (old.length > 0) await files.syncFolder(directory);
}
