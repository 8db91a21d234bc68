/**
 * The session expiry queue. Each session is in the bucket of a tick, and is checked again only at that tick. So
 * touching a session only stores a timestamp. Source: ZooKeeper 3.9, ExpiryQueue; specification §2.4.
 */

/** What the clock needs to know of a session. */
export interface Timed {
  readonly timeoutMs: number;
  /** When the session was last heard, in monotonic milliseconds. */
  heardMs: number;
  /** The tick at which the session is checked next. Only the clock writes it. */
  dueMs: number;
}

export class SessionClock<T extends Timed> {
  private readonly tickMs: number;
  private readonly buckets = new Map<number, Set<T>>();
  private readonly checkMs: number;
  private checkedMs: number;

  /** @param checkMs - How often {@link expire} will be called. */
  constructor(tickMs: number, checkMs: number, nowMs: number) {
    this.tickMs = tickMs;
    this.checkMs = checkMs;
    this.checkedMs = nowMs;
  }

  /** How many sessions are in the clock. */
  get size(): number {
    let size = 0;
    for (const bucket of this.buckets.values()) size += bucket.size;
    return size;
  }

  /** @param afterMs - The session is checked no sooner than at the tick after this time. */
  add(session: T, afterMs = Number.NEGATIVE_INFINITY): void {
    session.dueMs = Math.max(this.dueOf(session), this.tickAfter(afterMs));
    this.bucket(session.dueMs).add(session);
  }

  remove(session: T): void {
    const bucket = this.buckets.get(session.dueMs);
    if (bucket === undefined) return;
    bucket.delete(session);
    if (bucket.size === 0) this.buckets.delete(session.dueMs);
  }

  /**
   * Advances the clock. Must be called whenever {@link expire} is due, also while no session can be closed.
   *
   * A call that is late by more than half a tick, a quarter of the shortest timeout, shows a pause of the server. Every
   * session is then extended by the delay: no client could be heard meanwhile, and the pause must not expire their
   * sessions. A session that was heard since the pause gets no more than its timeout from now.
   */
  advance(nowMs: number): void {
    const lateMs = nowMs - this.checkedMs - this.checkMs;
    this.checkedMs = nowMs;
    if (lateMs <= this.tickMs / 2) return;
    // mutation: pause-credit
    for (const bucket of this.buckets.values()) {
      for (const session of bucket)
        session.heardMs = Math.min(session.heardMs + lateMs, Math.max(session.heardMs, nowMs));
    }
  }

  /** Removes and returns the expired sessions, at most `countMax`. The next call returns the rest. */
  expire(nowMs: number, countMax = Number.POSITIVE_INFINITY): T[] {
    this.advance(nowMs);
    const expired: T[] = [];
    for (const [dueMs, bucket] of Array.from(this.buckets)) {
      if (dueMs > nowMs) continue;
      for (const session of bucket) {
        if (expired.length >= countMax) return expired;
        bucket.delete(session);
        if (this.dueOf(session) > nowMs) this.add(session);
        else expired.push(session);
      }
      this.buckets.delete(dueMs);
    }
    return expired;
  }

  /**
   * The sessions by the tick at which they expire unless they are heard again. Reports need this, because the buckets
   * themselves lag behind.
   */
  sets(): ReadonlyMap<number, readonly T[]> {
    const sets = new Map<number, T[]>();
    for (const bucket of this.buckets.values()) {
      for (const session of bucket) {
        const dueMs = this.dueOf(session);
        const set = sets.get(dueMs);
        if (set === undefined) sets.set(dueMs, [session]);
        else set.push(session);
      }
    }
    return sets;
  }

  /** The tick at which a session expires unless it is heard again. */
  dueOf({ heardMs, timeoutMs }: Timed): number {
    return this.tickAfter(heardMs + timeoutMs);
  }

  private tickAfter(ms: number): number {
    return (Math.floor(ms / this.tickMs) + 1) * this.tickMs;
  }

  private bucket(dueMs: number): Set<T> {
    let bucket = this.buckets.get(dueMs);
    if (bucket === undefined) {
      bucket = new Set();
      this.buckets.set(dueMs, bucket);
    }
    return bucket;
  }
}
