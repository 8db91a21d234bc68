/**
 * When a leader gives way (§6.3). That is live: a faulty one stands back, and equally slow ones double their T.
 */
import type { Timeouts } from "./types.ts";

/** T after timely commits, in election timeouts. */
const TIMEOUTS = 4;
const DOUBLINGS_MAX = 6;

export type Awaited = "its own promise" | "promises" | "synchronisation" | "a commit";

/**
 * Why a leader must give way, or undefined. One flush gets a part of T, so a hung disk costs one election timeout.
 * @param mayGo - The other voters are a healthy quorum, or this member only claims an epoch.
 */
export function whyGiveWay(awaited: Awaited, ageMs: number, limitMs: number, mayGo = true): Awaited | undefined {
  // mutation: stall-limit
  const isOverdue = awaited === "its own promise" ? ageMs >= limitMs / TIMEOUTS : ageMs > limitMs;
  return isOverdue && mayGo ? awaited : undefined;
}

/** What outlives an election, which the same member could win again. */
export class Stall {
  /** While either holds, this member counts as unhealthy (E5). */
  standsBack = false;
  isPromiseLate = false;
  ledAt = 0;
  private doublings = 0;
  private timelyMs = 0;
  /** The end of the log at each counted heartbeat, as far as it is not committed. */
  private ends: number[] = [];

  constructor(private readonly timeouts: Timeouts) {}

  get limitMs(): number {
    return TIMEOUTS * this.timeouts.electionMs * 2 ** this.doublings;
  }

  /** T for a write. It is never below ZooKeeper's limit on a proposal's age. */
  get writeLimitMs(): number {
    // mutation: write-limit
    return Math.max(this.limitMs, (this.timeouts.commitMs ?? 0) * 2 ** this.doublings);
  }

  /** The age of the oldest uncommitted entry, in heartbeats at which the leader could be replaced. */
  count(commit: number, last: number, isReplaceable: boolean): number {
    if (isReplaceable) this.ends.push(last);
    while (this.ends.length > 0 && Math.min(this.ends[0] as number, last) <= commit) this.ends.shift();
    return this.ends.length * this.timeouts.heartbeatMs;
  }

  /** T is reset once the first T has sufficed for T. */
  onHeartbeat(ageMs: number): void {
    this.timelyMs = ageMs > this.writeLimitMs / 2 ** this.doublings ? 0 : this.timelyMs + this.timeouts.heartbeatMs;
    // mutation: limit-resets
    if (this.timelyMs > this.writeLimitMs) this.doublings = 0;
  }

  /** T is also reset after as long without leading as eight others may take to fail. */
  onLead(now: number): void {
    if (now - this.ledAt > 8 * this.writeLimitMs) this.doublings = 0;
  }

  onFailure(awaited: Awaited): void {
    // mutation: stalled-leader-stands-back
    if (awaited === "a commit") this.standsBack = true;
    // mutation: timed-out-claim-stands-back
    this.isPromiseLate = awaited === "its own promise";
    // mutation: limit-doubles
    if (awaited !== "its own promise") this.doublings = Math.min(this.doublings + 1, DOUBLINGS_MAX);
    this.timelyMs = 0;
    this.ends = [];
  }
}
