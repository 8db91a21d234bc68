/**
 * Whether the load generator kept up. If it did not, its clients pinged and read late, and the servers are not to blame
 * for that.
 */
import type { Cpu } from "../system/usage.ts";

export interface Starvation {
  /** The most that a timer of the clients was late. */
  readonly longestDelayMs: number;
  /** The share of the run in which a timer was overdue by more than {@link LATE_MS}. */
  readonly lateShare: number;
  /** The shares of the run in which the clients' thread ran, and in which it waited for a core. */
  readonly runShare: number;
  readonly waitShare: number;
}

const LATE_MS = 250;
const LATE_SHARE_MAX = 0.5;
/**
 * A client pings after a third of its timeout, and gives up after two thirds. One delay may use half of the time in
 * between.
 */
const TIMEOUT_SHARE_MAX = 1 / 6;
/** The servers of a run always compete with each other, so some waiting is normal. */
const SERVER_WAIT_RATIO_MAX = 10;

export function isStarved({ longestDelayMs, lateShare }: Starvation, sessionTimeoutMs: number): boolean {
  return longestDelayMs > sessionTimeoutMs * TIMEOUT_SHARE_MAX || lateShare > LATE_SHARE_MAX;
}

export function areServersStarved(cpu: Pick<Cpu, "busiestThreadMs" | "busiestThreadWaitMs">): boolean {
  return cpu.busiestThreadWaitMs > SERVER_WAIT_RATIO_MAX * cpu.busiestThreadMs;
}

/** Sums up how late a periodic timer was. */
export class Lateness {
  longestMs = 0;
  lateMs = 0;

  record(delayMs: number): void {
    this.longestMs = Math.max(this.longestMs, delayMs);
    this.lateMs += Math.max(0, delayMs - LATE_MS);
  }
}
