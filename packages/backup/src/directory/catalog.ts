/**
 * The rules of a backup directory: which points in time can be restored and from which files, where the next
 * incremental backup begins, and what may be pruned. They use ensembles, their lineages, positions and times, and
 * ignore the names and the order of files.
 *
 * Writers do not coordinate, so backups may overlap. Two backups of one ensemble hold the same entries at the same
 * positions, which a restore verifies by the hash chain. The one exception is the tail of a full backup (`tails.ts`).
 */
import type { Lineage } from "@rookery/protocol/peer";
import type { LogPosition } from "@rookery/storage";
import { BackupError } from "@rookery/zookeeper-files";
import { zxidOf, zxidText } from "@rookery/zookeeper-files/internal";
import { isSuccessor } from "../lineage.ts";
import { isAfter } from "../positions.ts";
import type { Until } from "../restore.ts";
import type { Backup } from "./facts.ts";
import { hasTail, isDiscarded, mayHold } from "./tails.ts";

/** The assumed maximum clock skew between servers. Within it, positions decide which backup is newer. */
const CLOCK_SKEW_MS = 60_000;
/** How many ranges a message lists. */
const RANGES_LISTED = 5;

/** Every point in time from `sinceMs` to `untilMs` can be restored. */
export interface Range {
  readonly clusterId: string;
  readonly sinceMs: number;
  readonly untilMs: number;
  readonly from: LogPosition;
  readonly to: LogPosition;
}

/** Incremental backups have missed the points in time after `sinceMs` and before `untilMs`. */
export interface Gap {
  readonly sinceMs: number;
  readonly untilMs: number;
}

/** A full backup, and how far the incremental backups lead from there. */
interface Reach {
  readonly path: readonly Backup[];
  /** The last incremental backup, if it is empty. It shows that nothing was written up to its time. */
  readonly quiet: Backup | undefined;
  readonly to: LogPosition;
  /**
   * The last position that is known to be committed. It is before `to` if that is the end of the full backup's tail.
   */
  readonly committed: LogPosition;
  /** 0 if no point in time is known to be covered. */
  readonly untilMs: number;
  /** Like `untilMs`, but corrected to the last certain time if the server's clock ran ahead. */
  readonly certainMs: number;
}

export class Catalog {
  /** The ensembles, the one with the newest backup last. */
  readonly histories: readonly History[];
  readonly #backups: readonly Backup[];
  readonly #unusable: readonly Backup[];

  /** @param unusable - Backups that cannot be read. Their positions still show which tails were discarded. */
  constructor(backups: readonly Backup[], unusable: readonly Backup[] = []) {
    this.#backups = backups;
    this.#unusable = unusable;
    const byId = new Map<string, Backup[]>();
    let id: string | undefined;
    let own: Backup[] = [];
    for (const backup of backups) {
      // Consecutive files nearly always belong to one ensemble, so the map is consulted only when the id changes.
      if (backup.clusterId !== id) {
        id = backup.clusterId;
        own = byId.get(id) ?? [];
        byId.set(id, own);
      }
      own.push(backup);
    }
    this.histories = [...byId].map(([id, own]) => new History(id, own, unusable)).sort((a, b) => a.untilMs - b.untilMs);
  }

  /** Whether this is the catalog of the same backups, in the same order. */
  isOf(backups: readonly Backup[]): boolean {
    return this.#backups.length === backups.length && this.#backups.every((one, at) => one === backups[at]);
  }

  history(clusterId: string): History | undefined {
    return this.histories.find((one) => one.clusterId === clusterId);
  }

  /** All points in time that can be restored, the oldest first. */
  ranges(): readonly Range[] {
    return this.histories.flatMap((history) => history.ranges());
  }

  /**
   * The files that a restore to this point in time needs, in order. The default is the newest data.
   * @throws {@link BackupError} with the restorable ranges, if that point cannot be restored exactly. It never falls
   *   back to older data.
   */
  plan(until: Until = {}, clusterId?: string): readonly Backup[] {
    const histories =
      clusterId === undefined ? this.histories : this.histories.filter((one) => one.clusterId === clusterId);
    if (!histories.some(({ fulls }) => fulls.length > 0)) {
      const whose = clusterId === undefined ? "" : ` of ensemble ${clusterId}`;
      throw new BackupError("GAP", `There is no full backup${whose}.`);
    }
    const isNewest = until.timeMs === undefined && until.zxid === undefined;
    return isNewest ? this.#newest(histories) : this.#at(until, histories);
  }

  /**
   * The ensembles that the one with the newest backup does not continue. That it began later proves nothing: servers
   * that have lost their disks may have bootstrapped an empty one.
   */
  rivals(): readonly History[] {
    const newest = this.histories.at(-1) as History;
    return this.histories.filter((one) => one !== newest && !newest.continues(one));
  }

  #newest(histories: readonly History[]): readonly Backup[] {
    const newest = histories.at(-1) as History;
    const rivals = histories.length > 1 ? this.rivals() : [];
    if (rivals.length > 0) throw ambiguous([...rivals, newest]);
    const reach = newest.newest();
    const lost = [...newest.backups, ...(reach === undefined ? this.#unusable : [])].find(
      (one) => !newest.isSuperseded(one) && (isNewer(one, reach) || one.to.index > (reach as Reach).to.index),
    );
    if (reach !== undefined && lost === undefined) return reach.path;
    if (reach !== undefined && lost?.kind === "full")
      throw new BackupError(
        "GAP",
        `${lost.name} has newer entries, and the time of ${reach.path[0]?.name} is later: a clock was wrong, or a disk was rolled back. Choose one ` +
          `with --to-time: ${timeText(lost.untilMs)}, or ${timeText(reach.certainMs)}.`,
      );
    const last =
      reach === undefined
        ? ""
        : ` The newest state that can be restored is that of ${timeText(reach.untilMs)}: select it with --to-time.`;
    throw new BackupError(
      "GAP",
      `${lost?.name} has newer entries, but they cannot be restored: the preceding backup is missing or belongs to another history.${last}`,
    );
  }

  #at(until: Until, histories: readonly History[]): readonly Backup[] {
    const found = histories.flatMap((history) => {
      const path = history.pathTo(until);
      return path === undefined ? [] : [{ history, path }];
    });
    if (found.length > 1) throw ambiguous(found.map(({ history }) => history));
    const [only] = found;
    if (only !== undefined) {
      // An unrelated ensemble that existed at that time may be the intended one, although it has no backup of that
      // time.
      const atMs = until.timeMs ?? (only.path.at(-1) as Backup).untilMs;
      const { history, path } = only;
      const rivals = histories.filter((one) => one !== history && one.firstMs <= atMs && !history.continues(one));
      if (rivals.length > 0) throw ambiguous([...rivals, history]);
      return path;
    }
    const ranges = histories.flatMap((history) => history.ranges());
    const listed = ranges.slice(-RANGES_LISTED).map(rangeText).join("; ");
    const more = ranges.length > RANGES_LISTED ? `, and ${ranges.length - RANGES_LISTED} earlier ranges` : "";
    throw new BackupError(
      "OUT_OF_RANGE",
      `No backup has ${pointInTimeText(until)}. What can be restored: ${listed}${more}.`,
    );
  }

  /**
   * The files that no point in time from `sinceMs` on needs. A restore of that time begins with the last full backup
   * before it, however many servers have taken later ones. The other parameters are those of {@link surplus}.
   * @param keepMin - So many full backups stay, whatever their age.
   */
  surplusBefore(
    sinceMs: number,
    keepMin: number,
    clusterId: string,
    mayGo: (backup: Backup) => boolean = () => true,
  ): readonly Backup[] {
    const own = this.history(clusterId);
    const later = own === undefined ? [] : countedFulls(own, mayGo).filter(({ untilMs }) => untilMs > sinceMs);
    // mutation: span-keeps-its-base
    const needed = later.length + 1;
    return this.surplus(Math.max(needed, keepMin), clusterId, mayGo);
  }

  /**
   * The files that may be pruned if this ensemble's last `keep` full backups are retained. Every point in time since
   * the oldest of those stays restorable. The backups of other ensembles neither count nor go, even those of this
   * one's source: they may have writes that this one lacks. Forced full backups do not count, since a busy day would
   * otherwise push out the weeks before it.
   * @param mayGo - Whether a file may be removed. Those that may not do not count either.
   */
  surplus(keep: number, clusterId: string, mayGo: (backup: Backup) => boolean = () => true): readonly Backup[] {
    // mutation: retention-spares-others
    const own = this.history(clusterId);
    if (own === undefined) return [];
    const { fulls, increments } = own;
    const kept = new Set(countedFulls(own, mayGo).slice(0, keep));
    if (kept.size < keep) return [];
    // Timestamps do not always identify the newest data. And a deposed leader's state may be the only backup that
    // bridges a gap.
    const oldest = Math.min(...[...kept].map(({ from }) => from.index));
    const oldestMs = Math.min(...[...kept].map(({ untilMs }) => untilMs));
    for (const full of fulls) {
      const isLater = full.from.index > oldest;
      // A server whose disk was rolled back repeats earlier positions.
      if (full.isForced === true && (isLater || full.untilMs > oldestMs)) kept.add(full);
      if (own.hasDiscardedTail(full) && isLater) kept.add(full);
    }
    kept.add(own.newest()?.path[0] ?? (fulls[0] as Backup));
    const needed = fulls.filter((full) => kept.has(full));
    const isNeeded = ({ to, untilMs }: Backup) =>
      needed.some((full) => to.index > full.from.index || (to.index === full.from.index && untilMs > full.untilMs));
    return [...fulls.filter((full) => !kept.has(full)), ...increments.filter((one) => !isNeeded(one))].filter(mayGo);
  }
}

/** The full backups that count for retention, the newest first. */
function countedFulls(history: History, mayGo: (backup: Backup) => boolean): readonly Backup[] {
  // mutation: forced-backups-do-not-count
  const counted = history.fulls.filter(
    (full) => full.isForced !== true && !history.hasDiscardedTail(full) && mayGo(full),
  );
  // A server without a leader produces identical backups.
  return counted.filter((one, at) => at === 0 || !isRepeated(one, counted[at - 1] as Backup));
}

/** The backups of one ensemble. */
export class History {
  readonly clusterId: string;
  /** Undefined unless the ensemble is known to have been restored. */
  readonly lineage: Lineage | undefined;
  readonly backups: readonly Backup[];
  /** The newest first. */
  readonly fulls: readonly Backup[];
  /** In the order in which they begin. */
  readonly increments: readonly Backup[];
  /** The first and the last backup are complete up to these times. */
  readonly firstMs: number;
  readonly untilMs: number;
  readonly #reaches = new Map<Backup, Reach>();
  readonly #discarded: ReadonlySet<Backup>;

  /** @param unusable - See {@link Catalog}. */
  constructor(clusterId: string, backups: readonly Backup[], unusable: readonly Backup[] = []) {
    this.clusterId = clusterId;
    this.lineage = backups.find(({ lineage }) => lineage !== undefined)?.lineage;
    this.backups = backups;
    this.fulls = backups.filter(({ kind }) => kind === "full").sort(newestFirst);
    this.increments = backups.filter(({ kind }) => kind === "increment").sort((a, b) => a.from.index - b.from.index);
    const lost = unusable.filter((one) => one.clusterId === clusterId);
    this.#discarded = new Set(this.fulls.filter((full) => isDiscarded(full, backups) || isDiscarded(full, lost)));
    let firstMs = Number.POSITIVE_INFINITY;
    let untilMs = 0;
    for (const backup of backups) {
      firstMs = Math.min(firstMs, backup.untilMs);
      untilMs = Math.max(untilMs, backup.untilMs);
    }
    this.firstMs = firstMs;
    this.untilMs = untilMs;
  }

  /** Whether this ensemble has taken the place of the other one. */
  continues(other: History): boolean {
    // mutation: restore-follows-lineage
    return isSuccessor(this, other) && other.endedBefore(this);
  }

  /** Whether the last of these backups is older than the first of the other ensemble. */
  endedBefore({ firstMs }: History): boolean {
    return this.untilMs < firstMs;
  }

  /**
   * Whether this is the full backup of a server that had entries which its ensemble discarded later, as a deposed
   * leader has.
   */
  hasDiscardedTail(full: Backup): boolean {
    return this.#discarded.has(full);
  }

  /**
   * Whether a backup ends in a tail, and another backup continues in a later epoch. That one has the committed part of
   * the tail.
   */
  isSuperseded(backup: Backup): boolean {
    if (backup.kind !== "full" || !hasTail(backup)) return false;
    const { from, to, sinceMs } = backup;
    const wentOn = (one: Backup) =>
      one.to.epoch > to.epoch && one.to.index > from.index && one.untilMs >= sinceMs - CLOCK_SKEW_MS;
    return this.#discarded.has(backup) || this.backups.some(wentOn);
  }

  /** The newest restorable position. Undefined without a full backup. */
  newest(): Reach | undefined {
    let newest: Reach | undefined;
    let latestMs = 0;
    for (const full of this.fulls) {
      // A chain from an older full backup that reaches a newer one also continues from the newer one.
      if (full.untilMs < latestMs - CLOCK_SKEW_MS) break;
      const reach = this.#reachOf(full);
      if (!this.isSuperseded(full)) latestMs = Math.max(latestMs, full.untilMs);
      else if (reach.to.epoch <= full.to.epoch) continue;
      if (newest === undefined || isNewer(reach, newest)) newest = reach;
    }
    return newest;
  }

  /** Whether everything up to this position can be restored. */
  reaches({ index }: LogPosition): boolean {
    return this.fulls.some((full) => full.from.index <= index && this.#reachOf(full).to.index >= index);
  }

  /**
   * Positions after which the next incremental backup may begin, the best first. A server whose log does not have one
   * is asked for the next. Where a full backup came after the last incremental one, the points in time between the two
   * are in no file yet. The next incremental backup covers them.
   * @param isContinuous - See {@link holeBefore}.
   */
  bases(isContinuous = false): readonly LogPosition[] {
    const newest = this.newest();
    if (newest === undefined) return [];
    const hole = this.holeBefore(newest.path[0] as Backup, isContinuous);
    const { from } = newest.path[0] as Backup;
    const bases = [...(hole === undefined ? [] : [hole]), newest.to, newest.committed, from];
    return bases.filter(
      (one, at) => bases.findIndex(({ index, chain }) => index === one.index && chain === one.chain) === at,
    );
  }

  /**
   * Where the incremental backups before a full backup end, if they do not lead up to it. Undefined if there is no gap,
   * or if no incremental backup was asked for.
   * @param isContinuous - Every point in time is asked for, even between two full backups that follow each other.
   */
  holeBefore(full: Backup, isContinuous = false): LogPosition | undefined {
    // A deposed leader's backup that no incremental backup continues cannot show a gap, so it is skipped.
    const isDeadEnd = (one: Backup) => this.isSuperseded(one) && this.#reachOf(one).path.length === 1;
    const before = this.fulls.find((one) => one.from.index < full.from.index && !isDeadEnd(one));
    if (before === undefined) return undefined;
    const { path, committed: to, untilMs } = this.#reachOf(before);
    const hasIncrements = path.length > 1 || untilMs > before.untilMs;
    // mutation: span-has-no-hole
    return (isContinuous || hasIncrements || full.isForced === true) && to.index < full.from.index ? to : undefined;
  }

  ranges(): readonly Range[] {
    const { clusterId } = this;
    const ranges: Range[] = [];
    for (const full of [...this.fulls].sort((a, b) => a.sinceMs - b.sinceMs)) {
      const { to, certainMs: untilMs } = this.#reachOf(full);
      if (untilMs < full.sinceMs) continue;
      const last = ranges.at(-1);
      if (last === undefined || full.sinceMs > last.untilMs)
        ranges.push({ clusterId, sinceMs: full.sinceMs, untilMs, from: full.from, to });
      else if (untilMs > last.untilMs) ranges[ranges.length - 1] = { ...last, untilMs, to };
    }
    return ranges;
  }

  /** The time between two full backups is no gap if nobody has asked for an incremental backup of it. */
  newestGap(isContinuous = false): Gap | undefined {
    const ranges = this.ranges();
    for (let at = ranges.length - 1; at > 0; at--) {
      const { sinceMs, from } = ranges[at] as Range;
      const full = this.fulls.find((one) => one.from === from) as Backup;
      if (full.isForced === true || this.holeBefore(full, isContinuous) !== undefined)
        return { sinceMs: (ranges[at - 1] as Range).untilMs, untilMs: sinceMs };
    }
    return undefined;
  }

  /** Undefined if this ensemble's backups do not cover the point in time. */
  pathTo(until: Until): readonly Backup[] | undefined {
    const endsInTail = (full: Backup) => hasTail(full) && this.#reachOf(full).to !== this.#reachOf(full).committed;
    // A tail may never have been committed, so it is the last resort.
    const certain = this.fulls.filter((full) => !endsInTail(full));
    return this.#pathTo(until, certain) ?? this.#pathTo(until, this.fulls.filter(endsInTail));
  }

  #pathTo({ zxid, timeMs }: Until, fulls: readonly Backup[]): readonly Backup[] | undefined {
    for (const full of fulls) {
      if (zxid !== undefined && zxidOf(full.from) > zxid) continue;
      if (timeMs !== undefined && full.sinceMs > timeMs) continue;
      const { path, quiet, to, certainMs } = this.#reachOf(full);
      if (zxid !== undefined && zxidOf(to) >= zxid) return path;
      if (timeMs === undefined || certainMs < timeMs) continue;
      return quiet === undefined || path.some((one) => one.untilMs >= timeMs) ? path : [...path, quiet];
    }
    return undefined;
  }

  #reachOf(full: Backup): Reach {
    const known = this.#reaches.get(full) ?? this.#follow(full);
    this.#reaches.set(full, known);
    return known;
  }

  #follow(full: Backup): Reach {
    const { increments } = this;
    const path = [full];
    let quiet: Backup | undefined;
    let to = full.from;
    let untilMs = hasTail(full) ? 0 : full.untilMs;
    let open: Backup[] = [];
    for (let next = 0; ;) {
      for (; next < increments.length && (increments[next] as Backup).from.index <= to.index; next++) {
        if ((increments[next] as Backup).to.index >= to.index) open.push(increments[next] as Backup);
      }
      let best: Backup | undefined;
      const { index, chain } = to;
      open = open.filter((one) => {
        if ((one.from.index === index ? one.from.chain : (one.chains?.get(index) ?? chain)) !== chain) return false;
        if (one.to.index === index ? one.to.chain !== chain || one.untilMs <= untilMs : one.to.index < index)
          return false;
        if (best === undefined || isBetterContinuation(one, best, index)) best = one;
        return true;
      });
      if (best === undefined) {
        // An incremental backup that begins within the tail shows that the tail was committed up to there.
        const within = isAfter(full.to, to)
          ? increments.slice(next).find(({ from }) => mayHold(full, from))
          : undefined;
        if (within === undefined) break;
        to = within.from;
        continue;
      }
      if (best.to.index > index) path.push(best);
      else quiet = best;
      to = best.to;
      untilMs = Math.max(untilMs, best.untilMs);
    }
    const committed = to;
    if (isAfter(full.to, to) && !this.#discarded.has(full)) to = full.to;
    if (to.chain === full.to.chain) untilMs = Math.max(untilMs, full.untilMs);
    return { path, quiet, to, committed, untilMs, certainMs: this.#certainMs(path, to, untilMs) };
  }

  /** Missing entries that are older than the backup's completion time reveal a wrong clock. */
  #certainMs(path: readonly Backup[], to: LogPosition, untilMs: number): number {
    const { sinceMs } = path[0] as Backup;
    let missingMs = Number.POSITIVE_INFINITY;
    for (const full of this.fulls) {
      if (full.from.index > to.index && full.sinceMs > sinceMs) missingMs = Math.min(missingMs, full.sinceMs);
    }
    if (missingMs >= untilMs - CLOCK_SKEW_MS) return untilMs;
    return path.reduce((ms, one) => (one.untilMs <= missingMs ? Math.max(ms, one.untilMs) : ms), sinceMs);
  }
}

/**
 * Chooses between two incremental backups after entry `index`. One that begins exactly there certainly belongs to the
 * same log. With an overlap, only the entries can show that.
 */
function isBetterContinuation(one: Backup, other: Backup, index: number): boolean {
  const isExact = one.from.index === index;
  if (isExact !== (other.from.index === index)) return isExact;
  return one.to.index === other.to.index ? one.untilMs > other.untilMs : one.to.index > other.to.index;
}

type Recency = Pick<Backup, "to" | "untilMs">;

/**
 * Whether `one` has newer data. Usually its log is more recent, but a server whose disk was restored from an old copy
 * reuses positions.
 */
function isNewer(one: Recency, other: Recency | undefined): boolean {
  if (other === undefined) return true;
  const laterMs = one.untilMs - other.untilMs;
  return Math.abs(laterMs) > CLOCK_SKEW_MS
    ? laterMs > 0 && (one.to.index !== other.to.index || one.to.epoch !== other.to.epoch)
    : isAfter(one.to, other.to);
}

function newestFirst(one: Recency, other: Recency): number {
  return other.untilMs - one.untilMs || other.to.epoch - one.to.epoch || other.to.index - one.to.index;
}

/** Whether two full backups hold the same state, and show it for the same points in time. */
function isRepeated(one: Backup, other: Backup): boolean {
  return one.untilMs === other.untilMs && one.to.chain === other.to.chain;
}

function ambiguous(histories: readonly History[]): BackupError {
  const listed = histories.map(({ clusterId, untilMs }) => `${clusterId} (up to ${timeText(untilMs)})`).join(", ");
  return new BackupError(
    "OUT_OF_RANGE",
    `Several ensembles have backups that could be meant. Choose one with --ensemble: ${listed}.`,
  );
}

export function timeText(ms: number): string {
  return new Date(ms).toISOString();
}

function rangeText({ sinceMs, untilMs, from, to }: Range): string {
  return `${timeText(sinceMs)} to ${timeText(untilMs)} (zxid ${zxidText(from)} to ${zxidText(to)})`;
}

function pointInTimeText({ zxid, timeMs }: Until): string {
  const clauses = [
    ...(timeMs === undefined ? [] : [`the state of ${timeText(timeMs)}`]),
    ...(zxid === undefined ? [] : [`the state at zxid 0x${zxid.toString(16)}`]),
  ];
  return clauses.join(", or ");
}
