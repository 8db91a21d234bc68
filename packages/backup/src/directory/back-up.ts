/** One backup run into a directory. Other servers may write to the same directory concurrently. */
import type { LogPosition } from "@rookery/storage";
import { BackupError } from "@rookery/zookeeper-files";
import type { Head } from "../format.ts";
import { isAfter } from "../positions.ts";
import type { Added, AddOptions, BackupDirectory } from "./backup-directory.ts";
import { type Catalog, type Gap, type History, timeText } from "./catalog.ts";
import { type Backup, isGeneratedName } from "./facts.ts";

/**
 * Produces a full backup, or the log after a position. If the log lacks that position, it throws a {@link BackupError}
 * `TRIMMED` or `GAP` before the first byte.
 */
export type Source = (after: LogPosition | undefined) => Promise<AsyncIterable<Uint8Array>>;

export interface RunOptions extends Pick<AddOptions, "compress" | "signal" | "onProgress"> {
  readonly incremental?: boolean;
  /**
   * With `incremental`: a full backup is taken instead if the newest one is at least this old. All writers of a
   * directory share that one. Forced full backups do not count.
   */
  readonly fullEveryMs?: number | undefined;
  /** The time now, for `fullEveryMs` and `keepMs`. Default: the system's. */
  readonly nowMs?: number | undefined;
  /** How many of this ensemble's full backups to retain, apart from forced ones. Undefined retains all. */
  readonly keep?: number | undefined;
  /**
   * In place of `keep`: every point in time of this span stays restorable, and older backups are pruned. It implies
   * `incremental`, and a `fullEveryMs` of one day, or of this span if that is shorter. At least `keepMs / fullEveryMs`
   * full backups stay, whatever their age.
   */
  readonly keepMs?: number | undefined;
}

const DAY_MS = 86_400_000;

export interface Run extends Added {
  /** Why this is a full backup, although an incremental backup was asked for. */
  readonly whyFull: string | undefined;
  /** The newest span of time that the ensemble's incremental backups have missed. An earlier run may have left it. */
  readonly gap?: Gap | undefined;
  readonly removed: readonly Backup[];
  /** The other ensembles in the directory. `keep` never removes their backups. */
  readonly others?: readonly History[];
  /**
   * Whether the backup has everything that was acknowledged before the run began. Otherwise it is complete up to
   * `backup.untilMs`.
   */
  readonly isCurrent: boolean;
  /** Whether the run added newer data to the directory, or proved that nothing was written up to a later time. */
  readonly isLonger: boolean;
}

export async function backUp(directory: BackupDirectory, source: Source, options: RunOptions = {}): Promise<Run> {
  const { keep, keepMs, nowMs = Date.now(), compress = false, signal, onProgress = () => {} } = options;
  if (keep !== undefined && keepMs !== undefined) throw new TypeError("retention is either keep or keepMs");
  const isContinuous = keepMs !== undefined;
  const incremental = options.incremental === true || isContinuous;
  const fullEveryMs = options.fullEveryMs ?? (isContinuous ? Math.min(keepMs, DAY_MS) : undefined);
  const before = await directory.catalog();
  const isDue = ({ fulls }: History) =>
    fullEveryMs !== undefined &&
    // mutation: forced-backup-delays-none
    !fulls.some(({ untilMs, isForced }) => isForced !== true && Math.abs(nowMs - untilMs) < fullEveryMs);
  const continued = incremental ? before.histories.filter((history) => !isDue(history)) : [];
  const how: AddOptions = {
    compress,
    signal,
    onProgress,
    onHead: incremental ? (head) => refuseStale(head, before, directory) : undefined,
    isForced: (clusterId) => continued.some((one) => one.clusterId === clusterId && one.fulls.length > 0),
  };
  let whyFull: string | undefined;
  let added: Added | undefined;
  if (incremental) {
    const found = await addIncrement(directory, source, continued, how, isContinuous);
    if (found instanceof BackupError) whyFull = found.message;
    else added = found;
  }
  added ??= await directory.add(await source(undefined), how);
  let { catalog, backup } = await directory.catalogWith(added.backup);
  const { clusterId } = backup;
  // The source has answered for the positions of other ensembles, which say nothing about its own log.
  if (whyFull !== undefined && continued.length > 0 && !continued.some((one) => one.clusterId === clusterId))
    whyFull =
      before.history(clusterId) === undefined
        ? `This is the first backup of ensemble ${clusterId} here.`
        : "One is due.";
  const whyAlsoFull = backup.kind === "increment" ? whyNotEnough(added, catalog.history(clusterId)) : undefined;
  if (whyAlsoFull !== undefined) {
    whyFull = whyAlsoFull;
    added = await directory.add(await source(undefined), how);
    ({ catalog, backup } = await directory.catalogWith(added.backup));
  }
  // Without this, no file would cover the time between the last incremental backup and this full backup until the next
  // incremental backup is taken.
  const hole = backup.kind === "full" ? catalog.history(clusterId)?.holeBefore(backup, isContinuous) : undefined;
  if (hole !== undefined) {
    const between = await addIncrementAfter(directory, source, hole, { ...how, clusterId });
    if (!(between instanceof BackupError)) ({ catalog } = await directory.catalogWith(backup, between.backup));
  }
  let removed: readonly Backup[] = [];
  if (keep !== undefined) removed = await prune(directory, backup, (all) => all.surplus(keep, clusterId, mayGo));
  // mutation: span-prunes
  if (keepMs !== undefined) {
    // The span ends with the data, so that the backups of a server that is stopped or cut off do not expire.
    const sinceMs = Math.min(nowMs, backup.untilMs) - keepMs;
    // A clock that runs ahead makes every backup look old, but does not change their number.
    const keepMin = Math.ceil(keepMs / (fullEveryMs ?? keepMs));
    removed = await prune(directory, backup, (all) => all.surplusBefore(sinceMs, keepMin, clusterId, mayGo));
  }
  const { verified } = added;
  const others = catalog.histories.filter((one) => one.clusterId !== backup.clusterId);
  const gap = catalog.history(clusterId)?.newestGap(isContinuous);
  return { backup, verified, whyFull, removed, others, gap, ...progressOf(before, catalog, { backup, verified }) };
}

/** Why the directory lacks writes of the source after this incremental backup. Undefined if it has them all. */
function whyNotEnough({ backup, verified: { logEnd } }: Added, history: History | undefined): string | undefined {
  const newest = history?.newest();
  if (newest === undefined || history?.reaches(backup.to) !== true)
    return "The base of the newest incremental backups was removed concurrently.";
  // mutation: increment-leaves-no-tail
  if (logEnd !== undefined && isAfter(logEnd, newest.to))
    return "No leader confirms the end of this server's log, and an incremental backup holds only confirmed writes.";
  return undefined;
}

function mayGo({ name }: Backup): boolean {
  return isGeneratedName(name);
}

/** Removes the surplus. Only listed files count: a restore would find no others. */
async function prune(
  directory: BackupDirectory,
  added: Backup,
  surplusOf: (catalog: Catalog) => readonly Backup[],
): Promise<readonly Backup[]> {
  const surplus = surplusOf(await directory.catalog()).filter(({ name }) => name !== added.name);
  try {
    // Full backups are removed first. After an interruption, the remaining incremental backups are orphans, and no
    // restorable range has a gap.
    for (const one of surplus) await directory.remove(one);
  } catch (cause) {
    if (!(cause instanceof BackupError)) throw cause;
    const message = `The backup ${added.name} was written, but older ones could not be removed. ${cause.message}`;
    throw new BackupError(cause.code, message, { cause });
  }
  return surplus;
}

/**
 * Refuses the backup of a server without a leader if the directory has newer data, and its full backup if the directory
 * has the same data. Scheduled runs would otherwise fill it with stale backups.
 * @throws {@link BackupError} `OUT_OF_RANGE`
 */
function refuseStale(
  { kind, clusterId, end: confirmedEnd, logEnd: end = confirmedEnd, takenMs, untilMs = takenMs }: Head,
  before: Catalog,
  directory: BackupDirectory,
): void {
  const newest = before.history(clusterId)?.newest();
  if (untilMs >= takenMs || end === undefined || newest === undefined) return;
  const isRepeated = kind === "full" && newest.to.index === end.index && newest.to.chain === end.chain;
  if (!isRepeated && !isAfter(newest.to, end)) return;
  throw new BackupError(
    "OUT_OF_RANGE",
    `No leader confirms this server's data, last changed at ${timeText(untilMs)}. ${directory.store.name} already has ${isRepeated ? "that" : "newer"} data, so nothing was written. To back up anyway, omit --incremental and --keep.`,
  );
}

/**
 * Resolves to an error that explains why no incremental backup was taken, or to undefined if there is no backup to
 * continue.
 */
async function addIncrement(
  directory: BackupDirectory,
  source: Source,
  histories: readonly History[],
  how: AddOptions,
  isContinuous: boolean,
): Promise<Added | BackupError | undefined> {
  let why: BackupError | undefined;
  // The newest history is that of this server, unless several ensembles share the directory.
  for (const history of [...histories].reverse()) {
    for (const base of history.bases(isContinuous)) {
      const added = await addIncrementAfter(directory, source, base, { ...how, clusterId: history.clusterId });
      if (!(added instanceof BackupError)) return added;
      why ??= added;
    }
  }
  return why;
}

/** Adds the incremental backup after this position. Resolves to the error if the server's log lacks the position. */
async function addIncrementAfter(
  directory: BackupDirectory,
  source: Source,
  base: LogPosition,
  how: AddOptions,
): Promise<Added | BackupError> {
  try {
    return await directory.add(await source(base), how);
  } catch (error) {
    if (error instanceof BackupError && (error.code === "TRIMMED" || error.code === "GAP")) return error;
    throw error;
  }
}

function progressOf(before: Catalog, after: Catalog, { backup, verified }: Added): Pick<Run, "isCurrent" | "isLonger"> {
  const isCurrent = backup.untilMs >= verified.takenMs;
  const earlier = before.history(backup.clusterId)?.newest();
  const now = after.history(backup.clusterId)?.newest();
  const isNewest = now !== undefined && !isAfter(backup.to, now.to);
  return { isCurrent, isLonger: isNewest && (isCurrent || earlier === undefined || isAfter(now.to, earlier.to)) };
}
