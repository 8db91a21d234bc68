/** When a state commit is due, and how much may change while it is under way, as pure functions. */

/** How long a change waits for a state commit at most, in milliseconds. */
const COMMIT_DELAY_MS = 5000;
/** The pause before a commit that found no disk space is tried again, in milliseconds. */
const RETRY_MS = 1000;
/**
 * The estimated CPU time of replaying the log after a crash, in microseconds: for each entry, each operation of a
 * multi, each byte, and each stored znode that changes, which the empty cache must read. A commit is due at `max`. A
 * crash may lose the commit in flight too, and so replay up to twice as much.
 */
const REPLAY_MICROS = { entry: 12, operation: 4, byte: 0.002, znode: 36, max: 750_000 };
/**
 * A commit is due when this many changed znodes are objects, and not rows of the memtable. Each object lies anywhere in
 * the store, and is encoded, sorted and written on its own. Clients wait behind that work, so it is kept small.
 */
const OBJECTS_MAX = 6000;
/** While a commit is under way, this many znodes may change at once, and this many more in each millisecond. */
const ZNODES_MEANWHILE = { atOnce: 6250, perMs: 6 };
/** A commit is expected to take at least this many milliseconds. */
const EXPECTED_MS_MIN = 500;

/** The changes that are not in a state commit yet. */
export interface CommitFacts {
  /** Since the first of these changes, or since the last attempt. */
  readonly waitedMs: number;
  /** The last commit found no disk space. */
  readonly isStuck: boolean;
  readonly znodes: number;
  readonly znodesMax: number;
  /** Those of `znodes` that a replay must read. */
  readonly storedZnodes: number;
  /** Those of `znodes` that are objects. */
  readonly objects: number;
  readonly bytes: number;
  readonly bytesMax: number;
  /** The sum of {@link replayMicrosOf} over the entries. */
  readonly replayMicros: number;
  /** The entries that the log had at the start are being applied. A commit would only delay the end of that. */
  readonly isReplaying: boolean;
  /** Entries that only the log holds take disk space that is getting short. */
  readonly isDiskShort: boolean;
}

export type CommitReason = "retry" | "memory" | "replay time" | "latency" | "disk space" | "age";

export function replayMicrosOf(operations: number, bytes: number): number {
  return REPLAY_MICROS.entry + REPLAY_MICROS.operation * operations + REPLAY_MICROS.byte * bytes;
}

/** Undefined while no commit is due. */
export function commitReasonOf(facts: CommitFacts): CommitReason | undefined {
  if (facts.isStuck) return facts.waitedMs >= RETRY_MS ? "retry" : undefined;
  if (facts.znodes >= facts.znodesMax || facts.bytes >= facts.bytesMax) return "memory";
  const replayMicros = facts.isReplaying ? 0 : facts.replayMicros + REPLAY_MICROS.znode * facts.storedZnodes;
  // mutation: replay-is-bounded
  if (replayMicros >= REPLAY_MICROS.max) return "replay time";
  // mutation: commits-stay-small
  if (facts.objects >= OBJECTS_MAX && !facts.isReplaying) return "latency";
  if (facts.isDiskShort) return "disk space";
  return facts.waitedMs >= COMMIT_DELAY_MS ? "age" : undefined;
}

/**
 * How many znodes may have changed since a commit began. So commits do not grow when writes outrun them, and neither
 * does the replay after a crash. A slow commit holds back only heavy loads.
 */
export function replayZnodesAt(committingMs: number): number {
  // mutation: replay-is-bounded-in-commits
  return ZNODES_MEANWHILE.atOnce + ZNODES_MEANWHILE.perMs * committingMs;
}

/**
 * The share of the limits for uncommitted changes that may be used while a commit is under way. It begins at a half,
 * and approaches the whole ever more slowly. So writes that outrun the disk slow down, instead of stopping at the
 * limit.
 */
export function dirtyShareAt(committingMs: number, lastCommitMs: number): number {
  // mutation: gradual-back-pressure
  return 0.5 + (0.5 * committingMs) / (committingMs + Math.max(EXPECTED_MS_MIN, lastCommitMs));
}
