/**
 * Finds out whether reads on the event loop stall on a slow disk. A read has stalled if it had a major page fault, and
 * its thread neither ran nor waited for a CPU meanwhile. So garbage collection and an overloaded machine do not count.
 *
 * A cold state prefetches every read, which costs more than a rare stall. So reads earn an allowance of waiting, and
 * only stalls beyond it count. The state is cold when a large share of reads miss the page cache, not when a few do.
 *
 * **Invariant**: while the process has no major page faults, only one read in {@link QUIET_MS} is looked at.
 */
import { closeSync, openSync, readSync } from "node:fs";

/** How long sampling of reads pauses after a sample without a page fault, in milliseconds. */
const QUIET_MS = 100;
/** So many stalls make the state cold, if each begins within this many milliseconds after the one before. */
const STALLS = { count: 3, withinMs: 1000 };
/**
 * The state is warm again after this many milliseconds in which the disk reads of the process would have been within
 * the allowance.
 */
const COLD_MS = 5000;
/**
 * Disk traffic does not show that the disk is still slow, or that it is the state that is read. So reads probe the disk
 * after this many milliseconds. One stall makes the state cold again, for twice as long.
 */
const PROBE_AFTER_MS = { first: 10_000, max: 80_000 };
/**
 * In milliseconds. A wait is a stall from `least` on if each of its page faults took `fault`, and from `long` on in any
 * case. On a fast disk, faults are cheaper than prefetches.
 */
const STALL_MS = { least: 3, fault: 1, long: 20 };
/**
 * The allowance, in milliseconds. Each read earns what prefetching it would have cost, and all together at most a share
 * of the time. No more than `max` is saved up, which bounds how long a burst of stalls blocks the event loop.
 */
const ALLOWANCE_MS = { perRead: 0.2, share: 0.1, max: 50 };
/** `blocksRead` counts 512 bytes, and a miss reads a page. */
const BLOCKS_PER_MISS = 8;
/** The counters from before a read may be this many milliseconds old. */
const BASELINE_MS = 1;

/** After each miss of the page cache, this many further reads are expected to miss it too, and at most `max`. */
const LIKELY_MISSES = { perMiss: 16, max: 256 };

/** Counters that only grow. */
export interface Usage {
  readonly majorFaults: number;
  readonly blocksRead: number;
  /** How long the process has run, and this thread has waited for a CPU. */
  readonly cpuMs: number;
}

export interface Gauges {
  nowMs(): number;
  usage(): Usage;
}

export class ReadStalls {
  isCold = false;
  /** Whether reads must call {@link begin} and {@link end}. */
  isWatching = true;
  /** The owner counts each read here, watched or not. */
  reads = 0;
  readonly #gauges: Gauges;
  #allowanceMs = 0;
  #earnedUntilMs: number;
  /** How long a page fault of the last stall took. */
  #missMs = 0;
  #baseline: Usage;
  #baselineMs = Number.NEGATIVE_INFINITY;
  /** When the last page fault was noticed. */
  #faultMs = Number.NEGATIVE_INFINITY;
  #likelyMisses = 0;
  #stalls = 0;
  #stallMs = Number.NEGATIVE_INFINITY;
  #timer: NodeJS.Timeout | undefined;

  constructor(gauges: Gauges) {
    this.#gauges = gauges;
    this.#baseline = gauges.usage();
    this.#earnedUntilMs = gauges.nowMs();
  }

  /** Called before a read. Returns what {@link end} needs. */
  begin(): number {
    if (this.#gauges.nowMs() - this.#baselineMs > BASELINE_MS) this.#sample();
    return this.#gauges.nowMs();
  }

  end(beganMs: number): void {
    if (!this.isWatching) return;
    const nowMs = this.#gauges.nowMs();
    if (nowMs - beganMs >= STALL_MS.least && this.#hasStalled(nowMs - beganMs)) {
      // mutation: rare-stalls-allowed
      if (this.#isAllowed(nowMs - beganMs)) return;
      this.#stalls = beganMs - this.#stallMs <= STALLS.withinMs ? this.#stalls + 1 : 1;
      this.#stallMs = nowMs;
      const coldSpells = this.#stalls - STALLS.count;
      if (coldSpells >= 0) this.#stayCold(Math.min(PROBE_AFTER_MS.max, PROBE_AFTER_MS.first * 2 ** coldSpells));
    } else if (nowMs - this.#faultMs > STALLS.withinMs) {
      this.#pause(QUIET_MS, () => {
        this.isWatching = true;
      });
    }
  }

  /** Whether the next read is likely enough to miss the page cache that it pays to prepare for that. */
  mayMiss(): boolean {
    if (this.#likelyMisses === 0) return false;
    this.#likelyMisses--;
    return true;
  }

  close(): void {
    clearTimeout(this.#timer);
    this.isWatching = false;
    this.isCold = false;
  }

  #hasStalled(tookMs: number): boolean {
    const before = this.#baseline;
    const after = this.#sample();
    const faults = after.majorFaults - before.majorFaults;
    const waitedMs = tookMs - (after.cpuMs - before.cpuMs);
    const hasStalled =
      faults > 0 && waitedMs >= Math.max(STALL_MS.least, Math.min(STALL_MS.long, faults * STALL_MS.fault));
    if (hasStalled) this.#missMs = waitedMs / faults;
    return hasStalled;
  }

  /** Takes a stall from the allowance, if that covers it. */
  #isAllowed(tookMs: number): boolean {
    const leftMs = Math.min(ALLOWANCE_MS.max, this.#allowanceMs + this.#takeEarnedMs()) - tookMs;
    this.#allowanceMs = Math.max(0, leftMs);
    return leftMs >= 0;
  }

  /** What the reads since the last call have earned. */
  #takeEarnedMs(): number {
    const nowMs = this.#gauges.nowMs();
    const earnedMs = Math.min(this.reads * ALLOWANCE_MS.perRead, (nowMs - this.#earnedUntilMs) * ALLOWANCE_MS.share);
    this.reads = 0;
    this.#earnedUntilMs = nowMs;
    return earnedMs;
  }

  #sample(): Usage {
    const usage = this.#gauges.usage();
    this.#baselineMs = this.#gauges.nowMs();
    const misses = usage.majorFaults - this.#baseline.majorFaults;
    if (misses > 0) this.#faultMs = this.#baselineMs;
    this.#likelyMisses = Math.min(LIKELY_MISSES.max, this.#likelyMisses + LIKELY_MISSES.perMiss * misses);
    this.#baseline = usage;
    return usage;
  }

  /** Prefetched reads do not stall, so meanwhile only the traffic of the disk shows whether prefetching is needed. */
  #stayCold(leftMs: number): void {
    const { blocksRead } = this.#baseline;
    this.isCold = true;
    this.#pause(COLD_MS, () => {
      const misses = (this.#sample().blocksRead - blocksRead) / BLOCKS_PER_MISS;
      const isRead = misses * this.#missMs > this.#takeEarnedMs();
      // mutation: probe-cold-disk
      if (isRead && leftMs > COLD_MS) return this.#stayCold(leftMs - COLD_MS);
      this.isCold = false;
      this.isWatching = true;
      if (!isRead) return;
      // The series of stalls continues, if the next one comes in time.
      this.#stallMs = this.#baselineMs;
      this.#faultMs = this.#baselineMs;
    });
  }

  #pause(ms: number, then: () => void): void {
    this.isWatching = false;
    this.#timer = setTimeout(then, ms).unref();
  }
}

/** @param otherMisses - Counts the reads that have waited for the disk without a page fault. */
export function gaugesWith(otherMisses: () => number): Gauges {
  return {
    nowMs: () => performance.now(),
    usage() {
      const { majorPageFault, fsRead, userCPUTime, systemCPUTime } = process.resourceUsage();
      const cpuMs = (userCPUTime + systemCPUTime) / 1000 + runQueueMs();
      return { majorFaults: majorPageFault + otherMisses(), blocksRead: fsRead, cpuMs };
    },
  };
}

let lastRunQueueMs = 0;
/** `readFileSync` would allocate 16 KiB for each sample, and there may be a thousand a second. */
const schedstat = Buffer.alloc(64);

/**
 * How long this thread has waited for a CPU. Only Linux reports it, in nanoseconds
 * (Documentation/scheduler/sched-stats.rst).
 */
function runQueueMs(): number {
  if (process.platform !== "linux") return 0;
  try {
    const file = openSync("/proc/thread-self/schedstat", "r");
    try {
      const text = schedstat.toString("latin1", 0, readSync(file, schedstat));
      lastRunQueueMs = Number(text.split(" ")[1]) / 1e6 || 0;
    } finally {
      closeSync(file);
    }
  } catch {
    // The kernel lacks the file, or the process has no file descriptor left.
  }
  return lastRunQueueMs;
}
