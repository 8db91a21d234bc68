/** Opens a data directory: locks it, lets `engine-recovery.ts` recover its data, and builds the engine. */
import { stat } from "node:fs/promises";
import { join } from "node:path";
import { getSystemErrorName } from "node:util";
import { type ReadOptions, type Recovery, type StorageEngine, StorageError } from "@rookery/storage";
import { EngineOn, invariant, memoryLimit } from "@rookery/storage/internal";
import { unlessCovered } from "./directory/covered.ts";
import { type Files, realFiles, withoutLogFlushes } from "./directory/files.ts";
import { type Lock, lockDirectory, lockForReading } from "./directory/lock.ts";
import { filesToRead, placeLog } from "./directory/log-directory.ts";
import { MetaFile, storedRecord } from "./directory/meta.ts";
import {
  inspectDirectory,
  inspectState,
  newNonce,
  type Opening,
  type RecoveredDirectory,
  type Resources,
  recoverDirectory,
  SEGMENT_BYTES_MIN,
} from "./engine-recovery.ts";
import type { Logger } from "./logger.ts";
import { LmdbMedium } from "./medium.ts";
import { migrate, removeLockLink } from "./migration.ts";
import { type RunLimits, runLimitsFor } from "./runs/pacing.ts";
import { type Disks, disksOf } from "./space/disks.ts";
import { LmdbState, type StateOptions } from "./state/state.ts";
import { StateInMemory } from "./state/state-in-memory.ts";

export interface LmdbOptions extends Omit<LmdbEngineOptions, "folder" | "logFolder"> {
  /** The data directory. The engine creates it if it does not exist. */
  readonly directory: string;
  /**
   * Directory for the log, if the log should be on a disk of its own. The engine moves a log that is elsewhere. A log
   * that cannot be moved stays where it is, and the engine logs a warning. Without this option the log stays where it
   * is.
   */
  readonly logDirectory?: string;
}

/** {@link LmdbOptions} with the names of the storage port, which a server passes to any engine. */
export interface LmdbEngineOptions {
  /** The same as {@link LmdbOptions.directory}. */
  readonly folder: string;
  /** The same as {@link LmdbOptions.logDirectory}. */
  readonly logFolder?: string;
  /** Names of the tables. Changes refer to a table by its index in this list. */
  readonly tables: readonly string[];
  /**
   * Id of this member. If it is given, the engine refuses another member's directory. Default: the id that the
   * directory stores, or 1.
   */
  readonly sid?: number;
  /**
   * Id of the ensemble, checked like `sid`: 16 lower-case hex digits. Sixteen zeros mean "not known yet" and match
   * every ensemble.
   */
  readonly clusterId?: string;
  /**
   * With false, an append resolves before it is durable. That survives a crash of the process, but after a crash of the
   * machine the log may lack entries or be corrupt. Default true.
   */
  readonly forceSync?: boolean;
  /** Size of a log segment's file. Default 64 MiB. */
  readonly segmentBytes?: number;
  /**
   * When the log's segments exceed this many bytes, `log.surplus` asks for the oldest ones to be trimmed. Default 512
   * MiB. Two kinds of segments stay in any case: the one that is being written, and those with entries that the state
   * does not hold yet.
   */
  readonly logBytesMax?: number;
  /**
   * Where flushes take at least this many milliseconds, small appends are flushed beside each other.
   * Default 0.5. On a quicker disk, more flushes cost more processor time than they save in waiting.
   */
  readonly overlapMs?: number;
  /**
   * With less free disk space than this, `space` is `low`. Default 64 MiB. It is the reserve for deletes, and the unit
   * of the disk budget's other thresholds.
   */
  readonly lowBytes?: number;
  /**
   * How often to measure the free space and to check for files that another program has touched, in milliseconds.
   * Default 1000. With 0 the engine measures only when space is taken, and checks only when a read fails or it closes.
   */
  readonly spaceIntervalMs?: number;
  /**
   * Whether other members have the state, too. If so, a directory opens even if its state is corrupt and the log cannot
   * restore it. `recovery.stateLost` then says so.
   */
  readonly stateElsewhere?: boolean;
  readonly logger?: Logger;
  /** The file system, for all but LMDB's own files. Tests pass one that fails. */
  readonly files?: Files;
  /** Tests make these small. @internal */
  readonly runLimits?: Partial<RunLimits>;
}

/**
 * Opens, or creates, the storage of one member, and recovers what the last process left. The time depends on how much
 * must be replayed, and not on the size of tree or log. A directory of an earlier format is migrated first.
 *
 * @throws {@link StorageError} `LOCKED`, `CORRUPT`, `NEWER_FORMAT`, `UNUSABLE` or `FULL`. No data was changed then.
 */
export async function openLmdbEngine(given: LmdbOptions | LmdbEngineOptions): Promise<StorageEngine> {
  const began = performance.now();
  const options =
    "folder" in given
      ? given
      : { ...given, folder: given.directory, ...(given.logDirectory && { logFolder: given.logDirectory }) };
  const { folder: directory, files = realFiles } = options;
  await usable(directory, () => files.makeFolder(directory));
  await usable(directory, () => mustBeDirectory(directory));
  // Read the record before anything is written, the lock included: the directory of a newer program must stay as it is.
  await (await usable(directory, () => MetaFile.read(files, join(directory, "meta"))))?.close();
  const lock = await usable(directory, () => lockDirectory(directory));
  try {
    const engine = await usable(directory, async () =>
      openLocked(options, await filesFor(options, files), lock, began),
    );
    report(engine.recovery, options);
    return engine;
  } catch (error) {
    await lock.release();
    throw error;
  }
}

/**
 * Opens the directory of a server that is stopped, and writes nothing there. The engine shows what a start would find:
 * a torn tail is cut, and a corrupt state is rebuilt, both in memory. What is committed to the state stays in memory,
 * too. The log takes no entries.
 *
 * @throws {@link StorageError} like {@link openLmdbEngine}, and `UNUSABLE` when the directory has no data.
 */
export async function readLmdbEngine({
  folder: directory,
  tables,
  mayLackLog = false,
  mustBeIntact = false,
}: Pick<ReadOptions, "folder" | "tables" | "mayLackLog" | "mustBeIntact">): Promise<StorageEngine> {
  const began = performance.now();
  return usable(directory, async () => {
    const files = await filesToRead(directory, mayLackLog);
    await storedRecord(files, directory);
    const lock = await lockForReading(directory);
    try {
      const options = { folder: directory, tables, segmentBytes: SEGMENT_BYTES_MIN, spaceIntervalMs: 0 };
      return await openLocked(options, files, lock, began, inMemory, { mayLackLog, mustBeIntact });
    } catch (error) {
      await lock.release();
      throw error;
    }
  });
}

type OpenState = (options: StateOptions, isNew: boolean) => LmdbState;
const inDirectory: OpenState = (options) => new LmdbState(options);
const inMemory: OpenState = (options, isNew) => new StateInMemory(options, isNew);

/**
 * Moves the log to where it should be. The file systems that tests pass know one disk only, so their log is not moved.
 */
async function filesFor(
  { folder: directory, logFolder: logDirectory, forceSync, logger }: LmdbEngineOptions,
  files: Files,
): Promise<Files> {
  if (files !== realFiles) return files;
  await placeLog(directory, logDirectory, logger);
  return forceSync === false ? withoutLogFlushes(files, join(directory, "log")) : files;
}

/** Inspects the directory, recovers it, and assembles the engine. After a failure, nothing but the lock is open. */
async function openLocked(
  options: LmdbEngineOptions,
  allFiles: Files,
  lock: Lock,
  began: number,
  openState = inDirectory,
  { mayLackLog = false, mustBeIntact = false } = {},
): Promise<StorageEngine> {
  const { folder: directory, segmentBytes = 64 * 1024 * 1024 } = options;
  invariant(segmentBytes % 4096 === 0 && segmentBytes >= SEGMENT_BYTES_MIN, () => `segments of ${segmentBytes} bytes`);
  const resources: EngineResources = { metaFile: undefined };
  const files = unlessCovered(allFiles, () => resources.medium?.fileWatch?.isCovered());
  resources.metaFile = await MetaFile.read(files, join(directory, "meta"));
  const found = resources.metaFile?.record;
  const opening = { options, files, segmentBytes, mayLackLog, mustBeIntact, found, resources };
  const isReadOnly = openState !== inDirectory;
  try {
    if (!isReadOnly) await removeLockLink(opening);
    const inspected = await inspectDirectory(opening);
    const disks = await disksOf(files, directory, join(directory, "log"));
    const stateOptions = stateOptionsOf(opening, disks);
    const openStateAt = (path: string, isNew: boolean) => openState({ ...stateOptions, path }, isNew);
    const stored = await inspectState(opening, inspected, openStateAt);
    const state = isReadOnly ? stored : await migrate(opening, inspected, stored, openStateAt);
    const migrated = { ...opening, found: resources.metaFile?.record };
    const recovered = await recoverDirectory(migrated, inspected, state, openStateAt);
    const recovery = { ...recovered.recovery, elapsedMs: Math.round(performance.now() - began) };
    return await assemble(opening, { ...recovered, recovery, lock, disks, stateOptions, isReadOnly });
  } catch (error) {
    await resources.medium?.fileWatch?.close();
    await resources.log?.active.close();
    await resources.state?.close();
    await resources.metaFile?.close();
    throw error;
  }
}

interface EngineResources extends Resources {
  medium?: LmdbMedium;
}

interface EngineOpening extends Opening {
  readonly options: LmdbEngineOptions;
  readonly resources: EngineResources;
}

interface EngineParts extends RecoveredDirectory {
  readonly recovery: Recovery;
  readonly lock: Lock;
  readonly disks: Disks;
  readonly stateOptions: Omit<StateOptions, "path">;
  readonly isReadOnly: boolean;
}

/** The state is opened before the medium exists, so its callbacks look the medium up at each call. */
function stateOptionsOf({ options, files, resources }: EngineOpening, disks: Disks): Omit<StateOptions, "path"> {
  const { folder: directory, tables, logger } = options;
  return {
    tables,
    files,
    onFailure: (error: StorageError) => resources.medium?.engine?.fail(error),
    onRunsFailing: (error: Error) =>
      logger?.warn({ code: "RUN_WRITE_FAILED", error }, "cannot write a sorted run; committing in place"),
    beforeWrite: (bytes: number) => resources.medium?.diskSpace.reclaimer.enforceReaders(bytes),
    freeBytes: () => resources.medium?.diskSpace.meter.freeForState() ?? files.freeBytes(directory),
    copiesOnWrite: disks.copiesOnWrite,
    onCorruption: (error: StorageError) => resources.medium?.onCorruption(error),
    onShortage: (lackOf: () => Promise<number>) => resources.medium?.diskSpace.reclaimer.duringCommit(lackOf),
  };
}

/** Builds the engine on a recovered directory, and starts its background work. */
async function assemble(
  { options, files, segmentBytes, resources }: EngineOpening,
  { metaFile, log, state, check, recovery, lock, disks, stateOptions, isReadOnly }: EngineParts,
): Promise<StorageEngine> {
  const {
    folder: directory,
    tables,
    logger,
    logBytesMax = 512 * 1024 * 1024,
    lowBytes = 64 * 1024 * 1024,
    spaceIntervalMs: intervalMs = 1000,
    overlapMs = 0.5,
  } = options;
  const medium = new LmdbMedium({
    directory,
    files,
    lock,
    meta: metaFile,
    recovered: log,
    state,
    stateOptions,
    recovery,
    logger,
    segmentBytes,
    logBytesMax,
    overlapMs,
    lowBytes,
    intervalMs,
    ...disks,
    runLimits: { ...runLimitsFor(memoryLimit()), ...options.runLimits },
    stateElsewhere: options.stateElsewhere === true,
    isReadOnly,
  });
  resources.medium = medium;
  const { diskSpace } = medium;
  const every = (call: () => void) => diskSpace.watch(call);
  const engine = new EngineOn(medium, { tables, drawNonce: newNonce, every }, diskSpace);
  medium.engine = engine;
  await diskSpace.begin();
  if (!isReadOnly) await medium.beginWriting();
  diskSpace.measureRegularly();
  medium.fileWatch?.start(medium.log, intervalMs);
  if (recovery.stateLost === undefined && !isReadOnly) void medium.scrub(check ?? state.checking());
  return engine;
}

async function mustBeDirectory(directory: string): Promise<void> {
  if ((await stat(directory)).isDirectory()) return;
  throw Object.assign(new Error("not a directory"), { code: "ENOTDIR" });
}

/** Turns a system error about an unusable directory into an error that says what to do. */
async function usable<T>(directory: string, act: () => Promise<T>): Promise<T> {
  try {
    return await act();
  } catch (error) {
    if (error instanceof StorageError) throw error;
    const { code, path = directory, message } = error as { code?: string | number; path?: string; message: string };
    // LMDB reports the number of a system error, and Node its name.
    const name = typeof code === "number" && code > 0 ? getSystemErrorName(-code) : String(code);
    if (name === "ENOSPC" || name === "EDQUOT") {
      const text = `no disk space in ${directory} (${message}). Free some disk space, or an inode, and start again.`;
      throw new StorageError("FULL", text, { cause: error });
    }
    const advice = ADVICE[name];
    if (advice === undefined) throw error;
    throw new StorageError("UNUSABLE", `${path} cannot be used (${message}). ${advice}`, { cause: error });
  }
}

const ADVICE: { readonly [code: string]: string } = {
  EACCES: "Give the user this process runs as the right to read and write it, and to enter the directories above it.",
  EPERM: "Give the user this process runs as the right to read and write it.",
  EROFS: "It is on a medium mounted read-only: mount it writable or choose another directory.",
  ENOTDIR: "A file is in the way: choose another directory or move the file.",
  EEXIST: "A file is in the way: choose another directory or move the file.",
  ENOENT: "It cannot be made: choose a directory that can.",
  EISDIR: "A directory is where a file should be: move it away.",
};

function report(
  { created, tornBytes, tornAt, replayEntries, elapsedMs }: Recovery,
  { folder: directory, logger }: LmdbEngineOptions,
): void {
  if (logger === undefined) return;
  const fields = { folder: directory, created, replayEntries, tornBytes, tornAt, elapsedMs };
  if (tornBytes > 0)
    logger.warn(
      { code: "LOG_TORN_TAIL", ...fields },
      `cut a torn tail of ${tornBytes} bytes, never acknowledged, from ${tornAt}`,
    );
  else
    logger.info(
      { code: created ? "STORAGE_CREATED" : "STORAGE_OPENED", ...fields },
      created ? `made ${directory}` : `opened ${directory}`,
    );
}
