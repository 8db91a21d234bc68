/** Opens a data directory: recovers the log and the state that the last process left, and builds the engine. */
import { randomBytes } from "node:crypto";
import { stat } from "node:fs/promises";
import { join } from "node:path";
import { getSystemErrorName } from "node:util";
import {
  GENESIS,
  type Meta,
  type ReadOptions,
  type Recovery,
  type StorageEngine,
  StorageError,
} from "@rookery/storage";
import { checkIdentity, EngineOn, invariant, memoryLimit, newMeta } from "@rookery/storage/internal";
import { unlessCovered } from "./directory/covered.ts";
import { checkSidesAfterCrash } from "./directory/file-watch.ts";
import { type Files, realFiles, tryToCreate, unlessMissing, withoutLogFlushes } from "./directory/files.ts";
import { type Lock, lockDirectory, lockForReading } from "./directory/lock.ts";
import { filesToRead, placeLog } from "./directory/log-directory.ts";
import { FORMAT_WITH_CHECKSUMS, FORMAT_WITH_WAL_SUFFIX, MetaFile, storedRecord } from "./directory/meta.ts";
import { NO_STATE, stateDirectory, statesBeside } from "./directory/state-directories.ts";
import { isFull, type Recovered, recoverLog } from "./log/recovery.ts";
import { recoverRemainder } from "./log/remainder.ts";
import type { Logger } from "./logger.ts";
import { DISCARDED, LmdbMedium } from "./medium.ts";
import { type RunLimits, runLimitsFor } from "./runs/pacing.ts";
import { keepsCopySpace } from "./space/copy-space.ts";
import { NEW_DIRECTORY_BYTES_MIN } from "./space/disk-space.ts";
import { disksOf } from "./space/disks.ts";
import { checkDataFile } from "./state/data-file.ts";
import { hasDataFile } from "./state/environment.ts";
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
   * Where flushes take at least this many milliseconds, small appends are flushed beside each other, from format 4 on.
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
 * How long the engine checks records of the state before it is open, in milliseconds. It checks the rest in the
 * background. A state of more than `rows` takes longer than that, so its start waits only `largeMs`.
 */
const CHECK = { ms: 200, rows: 250_000, largeMs: 20 };

/**
 * Opens, or creates, the storage of one member, and recovers what the last process left. The time depends on how much
 * must be replayed, and not on the size of tree or log.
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
    if (lock.socketFileError !== undefined) {
      options.logger?.warn(
        { code: "DATA_DIR_LOCK_PARTIAL", folder: directory, error: lock.socketFileError },
        "the data directory's file system has no Unix sockets, so the lock does not keep out a server in another container, which would corrupt the data; use a volume or another file system",
      );
    }
    return engine;
  } catch (error) {
    await lock.release();
    throw error;
  }
}

/** The least size of a segment. A log that is only read needs no space for more. */
const SEGMENT_BYTES_MIN = 16_384;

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

async function openLocked(
  options: LmdbEngineOptions,
  allFiles: Files,
  lock: Lock,
  began: number,
  openState = inDirectory,
  { mayLackLog = false, mustBeIntact = false } = {},
): Promise<StorageEngine> {
  const {
    folder: directory,
    tables,
    segmentBytes = 64 * 1024 * 1024,
    logBytesMax = 512 * 1024 * 1024,
    logger,
  } = options;
  invariant(segmentBytes % 4096 === 0 && segmentBytes >= SEGMENT_BYTES_MIN, () => `segments of ${segmentBytes} bytes`);
  const logDirectory = join(directory, "log");
  const metaPath = join(directory, "meta");
  let medium: LmdbMedium | undefined;
  const files = unlessCovered(allFiles, () => medium?.fileWatch?.isCovered());
  let metaFile = await MetaFile.read(files, metaPath);
  const found = metaFile?.record;
  let state: LmdbState | undefined;
  let recovered: (Recovered & Pick<Recovery, "logLost">) | undefined;
  try {
    let number = found?.state ?? 0;
    const statePath = stateDirectory(directory, number);
    const identity = identify(found?.meta, options);
    if (found === undefined && (await files.freeBytes(directory)) < NEW_DIRECTORY_BYTES_MIN) {
      // LMDB maps its file into memory. On a full disk, a write to that memory would end the process.
      throw new StorageError(
        "FULL",
        `no disk space in ${directory} for a new data directory. Free some disk space and start again.`,
      );
    }
    /** Directories of installations that did not finish, and of states that a finished installation replaced. */
    const otherStates = await statesBeside(files, directory, statePath);
    if (found === undefined && otherStates.length > 0) {
      throw new StorageError(
        "CORRUPT",
        `${directory} holds ${otherStates.join(", ")} but no meta record, so nothing in it can be trusted; nothing was changed. ` +
          "Restore the whole directory, not parts of it, or choose an empty one.",
      );
    }
    await files.makeFolder(logDirectory);
    await files.makeFolder(statePath);
    await files.syncFolder(directory);
    for (const path of [directory, logDirectory, statePath]) await tryToWrite(files, path);
    // LMDB ends the process with a signal when it cannot open one of these files.
    for (const name of ["lock.mdb", "data.mdb"])
      await (await unlessMissing(files.open(join(statePath, name), "existing")))?.close();
    await files.removeFolder(join(directory, NO_STATE));
    const broken = await checkDataFile(files, statePath, found?.clean === undefined).catch((error: Error) => {
      if (found === undefined || !isCorrupt(error)) throw error;
      return error.message;
    });

    const disks = await disksOf(files, directory, logDirectory);
    const stateOptions = {
      tables,
      files,
      onFailure: (error: StorageError) => medium?.engine?.fail(error),
      onRunsFailing: (error: Error) =>
        logger?.warn({ code: "RUN_WRITE_FAILED", error }, "cannot write a sorted run; committing in place"),
      beforeWrite: (bytes: number) => medium?.diskSpace.reclaimer.enforceReaders(bytes),
      freeBytes: () => medium?.diskSpace.meter.freeForState() ?? files.freeBytes(directory),
      copiesOnWrite: disks.copiesOnWrite,
      hasChecksums: () => (metaFile?.format ?? FORMAT_WITH_CHECKSUMS) >= FORMAT_WITH_CHECKSUMS,
      onCorruption: (error: StorageError) => medium?.onCorruption(error),
      onShortage: (lackOf: () => Promise<number>) => medium?.diskSpace.reclaimer.duringCommit(lackOf),
    };
    // Do not give LMDB a corrupt file: it would crash.
    let opened = broken === undefined ? openState({ ...stateOptions, path: statePath }, false) : undefined;
    state = opened;
    let check = opened?.checking();
    const checkMs = (opened?.rows ?? 0) > CHECK.rows ? CHECK.largeMs : CHECK.ms;
    const damage =
      found?.damage ??
      broken ??
      (await corruptionIn(() => opened?.recover())) ??
      (await corruptionWithin(mustBeIntact ? Number.POSITIVE_INFINITY : checkMs, check as Check));
    const applied = damage === undefined && opened !== undefined ? opened.applied : GENESIS;
    if (found === undefined && applied.index > 0) {
      throw new StorageError(
        "CORRUPT",
        `${directory} holds a state up to entry ${applied.index} but no meta record, so its log cannot be trusted either; ` +
          "nothing was changed. Restore the whole directory, not parts of it, or choose an empty one.",
      );
    }
    // Recovery removes everything that only the older slot of the record names. An installation may have ended before
    // both slots named its state, so make both name it now.
    if (found?.start?.begun === false) await metaFile?.write({});
    const logInput = {
      files,
      directory: logDirectory,
      segmentBytes,
      meta: found?.meta,
      identity: { ...identity, nonce: metaFile?.logNonce ?? identity.nonce },
      clean: found?.clean,
      start: found?.start,
      newestSegment: found?.newestSegment,
      applied,
      logOffset: damage === undefined ? opened?.logOffset : undefined,
      hasWalSuffix: (metaFile?.format ?? 0) >= FORMAT_WITH_WAL_SUFFIX,
    };
    const mayLackSides = await checkSidesAfterCrash(files, logDirectory, found, { mayLackLog, mustBeIntact }, logger);
    let stateLost: string | undefined;
    const recover = mayLackLog && damage === undefined ? recoverRemainder : recoverLog;
    recovered = await recover(logInput).catch((error: Error) => {
      if (damage === undefined) throw error;
      if (!options.stateElsewhere || !isCorrupt(error)) throw beyondRepair(directory, damage, error);
      stateLost = damage;
      return recoverLog({ ...logInput, applied: undefined }).catch((cause: Error) => {
        throw beyondRepair(directory, damage, cause);
      });
    });
    // mutation: verify-reports-repairs
    if (mustBeIntact)
      refuseRepairs(directory, hasDataFile(statePath) ? damage : "data.mdb is missing or empty", metaFile);
    if (damage !== undefined || opened === undefined) {
      // If the log holds every entry since the first, an empty state is enough, since the entries are replayed into it.
      // If not, the corrupt state stays until an installation replaces it.
      const what = stateLost === undefined ? "rebuilding it from the log" : "it must be fetched from another server";
      if (damage !== DISCARDED)
        logger?.warn({ code: "STATE_CORRUPT", folder: directory, damage }, `the state is corrupt: ${what}`);
      await opened?.close();
      check = undefined;
      const path = stateLost === undefined ? stateDirectory(directory, ++number) : join(directory, NO_STATE);
      await files.removeFolder(path);
      await files.makeFolder(path);
      opened = openState({ ...stateOptions, path }, true);
      state = opened;
      await files.syncFolder(path);
      await files.syncFolder(directory);
    }
    if (metaFile === undefined) {
      await files.syncFolder(statePath);
      // Create the record last: a directory counts as created once its record is there.
      metaFile = await MetaFile.create(files, directory, metaPath, identity);
    } else {
      await renewRecord(metaFile, identity, number, stateLost, recovered);
    }
    for (const name of await statesBeside(files, directory, stateDirectory(directory, number))) {
      await files.removeFolder(join(directory, name));
    }
    const { last, tornBytes, tornAt, commitHint } = recovered;
    const logLost = recovered.logLost ?? (mayLackSides ? { knownEnd: undefined } : undefined);
    const recovery: Recovery = {
      created: found === undefined,
      replayEntries: stateLost === undefined ? last.index - applied.index : 0,
      tornBytes,
      tornAt,
      commitHint,
      elapsedMs: Math.round(performance.now() - began),
      ...(stateLost === undefined ? undefined : { stateLost }),
      ...(logLost && { logLost }),
    };
    const { lowBytes = 64 * 1024 * 1024, spaceIntervalMs: intervalMs = 1000, overlapMs = 0.5 } = options;
    const space = { directory, isNew: found === undefined, usedBytes: opened.pages.usedBytes, lowBytes };
    const retainsExtents =
      disks.retainsExtents &&
      (await keepsCopySpace(metaFile, { ...space, freeBytes: await files.freeBytes(directory) }, logger));
    medium = new LmdbMedium({
      directory,
      files,
      lock,
      meta: metaFile,
      recovered,
      state: opened,
      stateOptions,
      recovery,
      logger,
      segmentBytes,
      logBytesMax,
      overlapMs,
      lowBytes,
      intervalMs,
      ...disks,
      retainsExtents,
      runLimits: { ...runLimitsFor(memoryLimit()), ...options.runLimits },
      stateElsewhere: options.stateElsewhere === true,
      isReadOnly: openState !== inDirectory,
    });
    const { diskSpace } = medium;
    const every = (call: () => void) => diskSpace.watch(call);
    const engine = new EngineOn(medium, { tables, drawNonce: newNonce, every }, diskSpace);
    medium.engine = engine;
    await diskSpace.begin();
    if (openState === inDirectory) await medium.enableFormat();
    medium.fileWatch?.start(medium.log, intervalMs);
    if (stateLost === undefined && openState === inDirectory) void medium.scrub(check ?? opened.checking());
    return engine;
  } catch (error) {
    await medium?.fileWatch?.close();
    await recovered?.active.close();
    await state?.close();
    await metaFile?.close();
    throw error;
  }
}

/** Updates the meta record to what recovery made of the directory. */
async function renewRecord(
  file: MetaFile,
  identity: Meta,
  state: number,
  damage: string | undefined,
  { segments }: Recovered,
): Promise<void> {
  const { meta, start, clean } = file.record;
  const newestSegment = segments.at(-1)?.header.sequence;
  const isSame = meta.nonce === identity.nonce && start?.begun !== false && file.record.state === state;
  // The clean-shutdown marker must be removed before the log is written to. A new nonce must be stored, so that no
  // second one is drawn. The member acts on the record from now on, so one corrupt slot must not lose it.
  if (
    !clean &&
    isSame &&
    file.record.damage === damage &&
    file.record.newestSegment === newestSegment &&
    file.wasInBothSlots
  )
    return;
  await file.write({ meta: identity, state, start: start && { ...start, begun: true }, damage, newestSegment });
}

/**
 * Checks records of the state for `ms` milliseconds. Returns what is wrong with a record, if it finds a corrupt one.
 */
function corruptionWithin(ms: number, check: Check): Promise<string | undefined> {
  const until = performance.now() + ms;
  return corruptionIn(() => {
    while (performance.now() < until && check.next().done !== true);
  });
}

/** Runs a check of the state. Returns its message if it reports corruption. */
async function corruptionIn(check: () => unknown): Promise<string | undefined> {
  try {
    await check();
  } catch (error) {
    if (isCorrupt(error as Error)) return (error as Error).message;
    throw error;
  }
  return undefined;
}

function refuseRepairs(directory: string, damage: string | undefined, metaFile: MetaFile | undefined): void {
  if (damage !== undefined)
    throw new StorageError(
      "CORRUPT",
      `the state in ${directory} is corrupt. The log has every entry, so the next start rebuilds it. Check the disk. (${damage})`,
    );
  // After a crash, the same may be a torn write.
  if (metaFile?.hadCorruptSlot === true && metaFile.record.clean !== undefined)
    throw new StorageError(
      "CORRUPT",
      `one of the two copies in ${join(directory, "meta")} is corrupt. The next start rewrites it from the other. Check the disk.`,
    );
}

function isCorrupt(error: Error): boolean {
  return error instanceof StorageError && error.code === "CORRUPT";
}

function beyondRepair(directory: string, damage: string, cause: Error): Error {
  if (!isCorrupt(cause)) return cause;
  return new StorageError(
    "CORRUPT",
    `the state in ${directory} is corrupt, and its log does not hold everything, so that it cannot be rebuilt from that. ` +
      `Nothing was changed. (${damage})`,
    { cause },
  );
}

type Check = Generator<void, void>;

/** The member's identity: the stored one, or a new one made from the options. */
function identify(stored: Meta | undefined, options: LmdbEngineOptions): Meta {
  if (stored === undefined) return newMeta(options, newNonce());
  checkIdentity(stored, options, options.folder);
  return stored.nonce === 0 ? { ...stored, nonce: newNonce() } : stored;
}

/** Draws a random number from 1 to 2^53−1. */
function newNonce(): number {
  for (;;) {
    const nonce = Number(randomBytes(8).readBigUInt64LE() >> 11n);
    if (nonce > 0) return nonce;
  }
}

async function mustBeDirectory(directory: string): Promise<void> {
  if ((await stat(directory)).isDirectory()) return;
  throw Object.assign(new Error("not a directory"), { code: "ENOTDIR" });
}

/** Finds a directory without write access at the start, and not later. One without a free inode may still be usable. */
async function tryToWrite(files: Files, directory: string): Promise<void> {
  await tryToCreate(files, directory).catch((error: Error) => {
    // mutation: probe-needs-no-inode
    if (!isFull(error)) throw error;
  });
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
