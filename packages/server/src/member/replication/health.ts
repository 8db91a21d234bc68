/**
 * Whether this member is healthy: its disk reads and writes in time and has space, and its state keeps up with what the
 * leader has committed. Elections and leadership transfers depend on it, and so does whether clients are served.
 * Reports show it.
 */
import type { Space } from "@rookery/storage";

/** One sample of a member's disk and replication progress. */
export interface Condition {
  readonly space: Space;
  /** The engine has lost a file of its state. It then reports no space, whatever the disk has. */
  readonly hasLostFile?: boolean;
  /** Two log indexes: the last entry, and the last entry that is durable here. */
  readonly last: number;
  readonly durable: number;
  /** The bytes of the entries between the two. Even a healthy disk needs longer for more bytes. */
  readonly flushingBytes: number;
  /**
   * Two log indexes: the last entry that the leader is known to have committed, and the last one that is applied here.
   */
  readonly committed: number;
  readonly applied: number;
  /** How long the state commit under way has taken, in milliseconds; 0 if there is none. */
  readonly committingMs: number;
  /** How many prefetches are under way, and how many of their parts have ever finished. */
  readonly prefetching: { readonly pending: number; readonly parts: number };
}

export interface HealthLimits {
  /**
   * The interval between calls of {@link Health.sample}, in milliseconds. At most twice this time counts between two
   * calls: a longer gap was a pause of the process, and no fault of the disk.
   */
  readonly sampleMs: number;
  /** How long a disk may take to make an entry durable, in milliseconds. A disk that takes longer is slow. */
  readonly flushMs: number;
  /** How long the state may lag, in milliseconds, before it is stale. The same limit applies to a state commit. */
  readonly syncMs: number;
  /** How long all checks must pass before an unhealthy member is healthy again, in milliseconds. */
  readonly recoveryMs: number;
}

const BEHIND = "its data is behind the committed log";

/** A disk that writes 16 MB per second is not slow, only busy. */
const SLOWEST_BYTES_PER_MS = 16_000;

/** Measures how long a progress counter has been below a goal that it had earlier. */
class Lag {
  ms = 0;
  private target = 0;

  sample(reached: number, goal: number, elapsedMs: number): void {
    // A truncation of the log lowers the goal.
    if (reached < Math.min(this.target, goal)) {
      this.ms += elapsedMs;
      return;
    }
    this.target = goal;
    this.ms = 0;
  }
}

/** With so many pending marks, later goals are merged into the newest. That can only overstate the lag. */
const PENDING_SAMPLES_MAX = 1024;

/**
 * Measures the age of the oldest committed entry that is not applied. Unlike {@link Lag}, it stays high while a backlog
 * moves but does not shrink.
 */
class Staleness {
  private nowMs = 0;
  /** The commit index at each sample, while it is not applied yet. */
  private readonly marks: { goal: number; readonly atMs: number }[] = [];

  get ms(): number {
    return this.nowMs - (this.marks[0]?.atMs ?? this.nowMs);
  }

  sample(reached: number, goal: number, elapsedMs: number): void {
    const { marks } = this;
    this.nowMs += elapsedMs;
    const open = marks.findIndex((mark) => reached < Math.min(mark.goal, goal));
    marks.splice(0, open < 0 ? marks.length : open);
    const last = marks.at(-1);
    // mutation: oldest-mark
    if (goal <= (last?.goal ?? reached)) return;
    if (last !== undefined && marks.length >= PENDING_SAMPLES_MAX) last.goal = goal;
    else marks.push({ goal, atMs: this.nowMs });
  }
}

export class Health {
  /** Why this member is unhealthy, for operators; undefined while it is healthy. */
  why: string | undefined;
  private readonly limits: HealthLimits;
  private readonly flush = new Lag();
  private readonly state = new Staleness();
  private readonly prefetch = new Lag();
  private sampledMs: number;
  private healthyForMs = 0;

  constructor(limits: HealthLimits, nowMs: number) {
    this.limits = limits;
    this.sampledMs = nowMs;
  }

  get isHealthy(): boolean {
    return this.why === undefined;
  }

  /** {@link why}, unless the member only lags. */
  get diskFault(): string | undefined {
    return this.why === BEHIND ? undefined : this.why;
  }

  /** Whether reads show everything that was committed more than `syncLimit` ago. */
  get follows(): boolean {
    // mutation: stale-follower
    return this.state.ms <= this.limits.syncMs;
  }

  /** Whether half of the time is over for which the state may lag. */
  get isFallingBehind(): boolean {
    return 2 * this.state.ms > this.limits.syncMs;
  }

  /**
   * Whether prefetches have made no progress for `syncLimit`. Heartbeats and pings go on meanwhile, so no peer or
   * client notices that.
   */
  get readsHang(): boolean {
    // mutation: hung-prefetch
    return this.prefetch.ms > this.limits.syncMs;
  }

  /** How long the state has been behind what the leader had committed, in milliseconds. */
  get behindMs(): number {
    return this.state.ms;
  }

  /** How long the log's flushes have been behind, in milliseconds. */
  get flushingMs(): number {
    return this.flush.ms;
  }

  /** Must be called every `sampleMs` milliseconds. Returns true if {@link why} has changed. */
  sample(nowMs: number, condition: Condition): boolean {
    const elapsedMs = Math.min(nowMs - this.sampledMs, 2 * this.limits.sampleMs);
    this.sampledMs = nowMs;
    this.flush.sample(condition.durable, condition.last, elapsedMs);
    this.state.sample(condition.applied, condition.committed, elapsedMs);
    const { pending, parts } = condition.prefetching;
    this.prefetch.sample(parts, pending > 0 ? parts + 1 : parts, elapsedMs);
    const fault = this.faultOf(condition);
    this.healthyForMs = fault === undefined ? this.healthyForMs + elapsedMs : 0;
    if (fault === undefined && this.why !== undefined && this.healthyForMs < this.limits.recoveryMs) return false;
    const changed = fault !== this.why;
    this.why = fault;
    return changed;
  }

  private faultOf({ space, hasLostFile, committingMs, flushingBytes }: Condition): string | undefined {
    const { flushMs, syncMs } = this.limits;
    if (hasLostFile === true) return "a file of its state was deleted or replaced (see STATE_FILE_LOST in its log)";
    if (space !== "ok") return "there is too little space on its disk";
    const flushesLate = this.flush.ms > flushMs + flushingBytes / SLOWEST_BYTES_PER_MS;
    if (flushesLate || committingMs > syncMs) return "its disk does not take writes in time";
    if (this.readsHang) return "its disk does not answer reads";
    if (this.state.ms > syncMs) return BEHIND;
    return undefined;
  }
}
