/**
 * When a leader gives way (§6.3): its oldest uncommitted write is older than T, and the other voters are a healthy
 * quorum. A claim has the same T.
 *
 * **Why that is live.** A member that gives way doubles its T, and stands back until it has followed. If the fault was
 * its own, the others go on without it. If all are equally slow, each failure doubles one member's T, until it
 * suffices.
 */
import type { Timeouts } from "./types.ts";

/** T after timely commits, in election timeouts. */
export const STALL_TIMEOUTS = 4;
const DOUBLINGS_MAX = 10;

/** What a leader waits for, and since when. `isReplaceable`: the other voters are a healthy quorum. */
export type Wait =
  | { readonly awaited: "ownPromise" | "promises"; readonly ageMs: number }
  | { readonly awaited: "commit"; readonly ageMs: number; readonly isReplaceable: boolean };

/** Why a leader must give way, or undefined if it stays. A claim serves nobody, so it ends in any case. */
export function whyGiveWay(wait: Wait, limitMs: number): string | undefined {
  // One flush gets a part of T, so that a hung disk keeps the others waiting no longer than a silent leader does.
  // mutation: own-promise-limit
  if (wait.awaited === "ownPromise" && wait.ageMs >= limitMs / STALL_TIMEOUTS) return "its own promise is late";
  // mutation: leader-needs-progress
  if (wait.ageMs <= limitMs) return undefined;
  if (wait.awaited !== "commit") return "no quorum promised the epoch in time";
  // mutation: irreplaceable-leader-stays
  return wait.isReplaceable ? "its writes are not committed in time" : undefined;
}

/** T, and the age of the entries. Both outlive an election, which the member with the longest log would win again. */
export class Stall {
  /** A claim has ended before its own promise was durable, and the disk has completed none since (E5). */
  isPromiseLate = false;
  private doublings = 0;
  private timelyMs = 0;
  /** The end of the log at each counted heartbeat, as far as it is not committed. */
  private ends: number[] = [];

  constructor(private readonly timeouts: Timeouts) {}

  get limitMs(): number {
    return STALL_TIMEOUTS * this.timeouts.electionMs * 2 ** this.doublings;
  }

  /**
   * Counts a heartbeat, and returns the age of the oldest uncommitted entry. Only heartbeats at which the leader could
   * be replaced count, so neither a pause of this process does, nor a fault of the others.
   */
  ageMs(commit: number, last: number, isReplaceable: boolean): number {
    if (isReplaceable) this.ends.push(last);
    while (this.ends.length > 0 && Math.min(this.ends[0] as number, last) <= commit) this.ends.shift();
    return this.ends.length * this.timeouts.heartbeatMs;
  }

  /** Must be called at each heartbeat of an established leader. T is reset once the first T has sufficed for T. */
  onHeartbeat(ageMs: number): void {
    const { electionMs, heartbeatMs } = this.timeouts;
    this.timelyMs = ageMs > STALL_TIMEOUTS * electionMs ? 0 : this.timelyMs + heartbeatMs;
    // mutation: limit-resets
    if (this.timelyMs > this.limitMs) this.doublings = 0;
  }

  /** Only now is the disk known to be slow. More time would not have helped one that hangs. */
  onPromiseDurable(): void {
    if (this.isPromiseLate) this.onFailure();
    this.isPromiseLate = false;
  }

  onFailure(): void {
    // mutation: limit-doubles
    this.doublings = Math.min(this.doublings + 1, DOUBLINGS_MAX);
    this.timelyMs = 0;
    this.forgetEntries();
  }

  forgetEntries(): void {
    if (this.ends.length > 0) this.ends = [];
  }
}
