/**
 * Decides what of a data directory survives a crash or corruption. `engine.ts` calls the three steps in their order
 * here, with the migration before the last, and assembles the engine from the result.
 *
 * **Invariant**: a corrupt state is replaced only after the log has been recovered. The new state's directory is
 * durable before the meta record names it, and the old one is removed only after that.
 */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { GENESIS, type LogPosition, type Meta, type Recovery, StorageError } from "@rookery/storage";
import { checkIdentity, newMeta } from "@rookery/storage/internal";
import { checkSidesAfterCrash } from "./directory/file-watch.ts";
import { type Files, tryToCreate, unlessMissing } from "./directory/files.ts";
import { MetaFile, type MetaRecord } from "./directory/meta.ts";
import { NO_STATE, stateDirectory, statesBeside } from "./directory/state-directories.ts";
import { UnwrittenFiles } from "./directory/unwritten-files.ts";
import { isFull, type Recovered, recoverLog } from "./log/recovery.ts";
import { recoverRemainder } from "./log/remainder.ts";
import type { Logger } from "./logger.ts";
import { DISCARDED } from "./medium.ts";
import { NEW_DIRECTORY_BYTES_MIN } from "./space/disk-space.ts";
import { checkDataFile } from "./state/data-file.ts";
import { hasDataFile } from "./state/environment.ts";
import type { LmdbState } from "./state/state.ts";

/**
 * How long the engine checks records of the state before it is open, in milliseconds. It checks the rest in the
 * background. A state of more than `rows` takes longer than that, so its start waits only `largeMs`.
 */
const CHECK = { ms: 200, rows: 250_000, largeMs: 20 };

/** The least size of a segment. A log that is only read needs no space for more. */
export const SEGMENT_BYTES_MIN = 16_384;

/** The engine's options that matter here. */
interface RecoveryOptions {
  readonly folder: string;
  readonly tables: readonly string[];
  readonly sid?: number;
  readonly clusterId?: string;
  readonly stateElsewhere?: boolean;
  readonly logger?: Logger;
}

/** What is open so far. Each step enters what it opens, so that the caller can close it if a later step fails. */
export interface Resources {
  metaFile: MetaFile | undefined;
  state?: LmdbState | undefined;
  log?: RecoveredLog;
}

/** What the steps of one opening share. */
export interface Opening {
  readonly options: RecoveryOptions;
  readonly files: Files;
  readonly segmentBytes: number;
  readonly mayLackLog: boolean;
  readonly mustBeIntact: boolean;
  /** The meta record as the last process left it. A new directory has none. */
  readonly found: MetaRecord | undefined;
  readonly resources: Resources;
}

export type OpenState = (path: string, isNew: boolean) => LmdbState;
type RecoveredLog = Recovered & Pick<Recovery, "logLost">;
type Check = Generator<void, void>;

export interface InspectedDirectory {
  readonly identity: Meta;
  /** What is wrong with LMDB's file, if it must not even be opened. */
  readonly fileDamage: string | undefined;
}

export interface InspectedState {
  /** Undefined if LMDB's file is corrupt. */
  readonly state: LmdbState | undefined;
  /** The check of its records, which has begun. */
  readonly check: Check | undefined;
  readonly damage: string | undefined;
  /** The last entry that the state holds. A corrupt state counts as empty. */
  readonly applied: LogPosition;
}

export interface RecoveredDirectory {
  readonly metaFile: MetaFile;
  readonly log: RecoveredLog;
  readonly state: LmdbState;
  /** The rest of the check of the state's records. Undefined if the state was replaced. */
  readonly check: Check | undefined;
  readonly recovery: Omit<Recovery, "elapsedMs">;
}

/** Refuses a directory that cannot be used or trusted, and creates its subdirectories. */
export async function inspectDirectory({ options, files, found }: Opening): Promise<InspectedDirectory> {
  const directory = options.folder;
  const logDirectory = join(directory, "log");
  const statePath = stateDirectory(directory, found?.state ?? 0);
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
  const fileDamage = await checkDataFile(files, statePath, found?.clean === undefined).catch((error: Error) => {
    if (found === undefined || !isCorrupt(error)) throw error;
    return error.message;
  });
  return { identity, fileDamage };
}

/** Opens the state, and finds out whether it is corrupt and how far it reaches. */
export async function inspectState(
  { options: { folder: directory }, found, mustBeIntact, resources }: Opening,
  { fileDamage }: InspectedDirectory,
  openState: OpenState,
): Promise<InspectedState> {
  // Do not give LMDB a corrupt file: it would crash.
  const state = fileDamage === undefined ? openState(stateDirectory(directory, found?.state ?? 0), false) : undefined;
  resources.state = state;
  const check = state?.checking();
  const checkMs = (state?.rows ?? 0) > CHECK.rows ? CHECK.largeMs : CHECK.ms;
  const damage =
    found?.damage ??
    fileDamage ??
    (await corruptionIn(() => state?.recover())) ??
    (await corruptionWithin(mustBeIntact ? Number.POSITIVE_INFINITY : checkMs, check as Check));
  const applied = damage === undefined && state !== undefined ? state.applied : GENESIS;
  if (found === undefined && applied.index > 0) {
    throw new StorageError(
      "CORRUPT",
      `${directory} holds a state up to entry ${applied.index} but no meta record, so its log cannot be trusted either; ` +
        "nothing was changed. Restore the whole directory, not parts of it, or choose an empty one.",
    );
  }
  return { state, check, damage, applied };
}

/** Recovers the log, replaces a corrupt state, and writes the outcome to the meta record. */
export async function recoverDirectory(
  opening: Opening,
  { identity }: InspectedDirectory,
  inspected: InspectedState,
  openState: OpenState,
): Promise<RecoveredDirectory> {
  const { options, files, found, mayLackLog, mustBeIntact, resources } = opening;
  const { folder: directory, logger } = options;
  const { damage, applied } = inspected;
  let { state, check } = inspected;
  let number = found?.state ?? 0;
  const statePath = stateDirectory(directory, number);

  // Recovery removes everything that only the older slot of the record names. An installation may have ended before
  // both slots named its state, so make both name it now.
  if (found?.start?.begun === false) await resources.metaFile?.write({});
  const logDirectory = join(directory, "log");
  const mayLackSides = await checkSidesAfterCrash(files, logDirectory, found, { mayLackLog, mustBeIntact }, logger);
  const { log, stateLost } = await recoverLogBehind(opening, identity, inspected);
  resources.log = log;
  // mutation: verify-reports-repairs
  if (mustBeIntact)
    refuseRepairs(directory, hasDataFile(statePath) ? damage : "data.mdb is missing or empty", resources.metaFile);

  if (damage !== undefined || state === undefined) {
    // If the log holds every entry since the first, an empty state is enough, since the entries are replayed into it.
    // If not, the corrupt state stays until an installation replaces it.
    const what = stateLost === undefined ? "rebuilding it from the log" : "it must be fetched from another server";
    if (damage !== DISCARDED)
      logger?.warn({ code: "STATE_CORRUPT", folder: directory, damage }, `the state is corrupt: ${what}`);
    const path = stateLost === undefined ? stateDirectory(directory, ++number) : join(directory, NO_STATE);
    state = await replaceState(opening, path, openState);
    check = undefined;
  }

  if (resources.metaFile === undefined) {
    await files.syncFolder(statePath);
    // Create the record last: a directory counts as created once its record is there.
    resources.metaFile = await MetaFile.create(files, directory, join(directory, "meta"), identity);
  } else {
    await renewRecord(resources.metaFile, identity, number, stateLost, log);
  }
  for (const name of await statesBeside(files, directory, stateDirectory(directory, number))) {
    await files.removeFolder(join(directory, name));
  }

  const { last, tornBytes, tornAt, commitHint } = log;
  const logLost = log.logLost ?? (mayLackSides ? { knownEnd: undefined } : undefined);
  const { migrated } = resources.metaFile.record;
  const recovery = {
    created: found === undefined,
    replayEntries: stateLost === undefined ? last.index - applied.index : 0,
    tornBytes,
    tornAt,
    commitHint,
    ...(stateLost === undefined ? undefined : { stateLost }),
    ...(logLost && { logLost }),
    ...(migrated?.index === applied.index && { migratedFrom: migrated.format }),
  };
  return { metaFile: resources.metaFile, log, state, check, recovery };
}

/**
 * Rehearses the recovery of the log in memory.
 * @throws {@link StorageError} `CORRUPT` where {@link recoverDirectory} would.
 */
export async function checkLog(
  opening: Opening,
  { identity }: InspectedDirectory,
  inspected: InspectedState,
): Promise<void> {
  const { options, found } = opening;
  const files = new UnwrittenFiles(opening.files);
  await checkSidesAfterCrash(files, join(options.folder, "log"), found, {}, undefined);
  const { log } = await recoverLogBehind({ ...opening, files, segmentBytes: SEGMENT_BYTES_MIN }, identity, inspected);
  await log.active.close();
}

/**
 * Recovers the log that follows the state. Behind a corrupt state, that is the complete log. If it has been trimmed and
 * other members have the state, the rest of it is recovered, and `stateLost` says what is wrong with the state.
 */
async function recoverLogBehind(
  { options, files, segmentBytes, mayLackLog, found, resources: { metaFile } }: Opening,
  identity: Meta,
  { state, damage, applied }: InspectedState,
): Promise<{ readonly log: RecoveredLog; readonly stateLost?: string }> {
  const directory = options.folder;
  const input = {
    files,
    directory: join(directory, "log"),
    segmentBytes,
    meta: found?.meta,
    identity: { ...identity, nonce: metaFile?.logNonce ?? identity.nonce },
    clean: found?.clean,
    start: found?.start,
    newestSegment: found?.newestSegment,
    applied,
    logOffset: damage === undefined ? state?.logOffset : undefined,
  };
  if (damage === undefined) return { log: await (mayLackLog ? recoverRemainder(input) : recoverLog(input)) };
  try {
    return { log: await recoverLog(input) };
  } catch (error) {
    if (!options.stateElsewhere || !isCorrupt(error as Error)) throw beyondRepair(directory, damage, error as Error);
  }
  try {
    return { log: await recoverLog({ ...input, applied: undefined }), stateLost: damage };
  } catch (error) {
    throw beyondRepair(directory, damage, error as Error);
  }
}

/** Closes the corrupt state, and makes an empty one durable at `path`. */
async function replaceState(
  { options, files, resources }: Opening,
  path: string,
  openState: OpenState,
): Promise<LmdbState> {
  await resources.state?.close();
  await files.removeFolder(path);
  await files.makeFolder(path);
  const state = openState(path, true);
  resources.state = state;
  await files.syncFolder(path);
  await files.syncFolder(options.folder);
  return state;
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

export function isCorrupt(error: Error): boolean {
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

/** The member's identity: the stored one, or a new one made from the options. */
function identify(stored: Meta | undefined, options: RecoveryOptions): Meta {
  if (stored === undefined) return newMeta(options, newNonce());
  checkIdentity(stored, options, options.folder);
  return stored.nonce === 0 ? { ...stored, nonce: newNonce() } : stored;
}

/** Draws a random number from 1 to 2^53−1. */
export function newNonce(): number {
  for (;;) {
    const nonce = Number(randomBytes(8).readBigUInt64LE() >> 11n);
    if (nonce > 0) return nonce;
  }
}

/** Finds a directory without write access at the start, and not later. One without a free inode may still be usable. */
async function tryToWrite(files: Files, directory: string): Promise<void> {
  await tryToCreate(files, directory).catch((error: Error) => {
    // mutation: probe-needs-no-inode
    if (!isFull(error)) throw error;
  });
}
