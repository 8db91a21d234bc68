/** When the sweep works, and how much commits wait for it, as pure functions. */

export interface RunUsage {
  readonly count: number;
  readonly fileBytes: number;
  readonly indexBytes: number;
  /** What the sweep has yet to move into the base, estimated. */
  readonly unsweptBytes: number;
  readonly unsweptRows: number;
}

export interface RunLimits {
  /** A round of the sweep may rewrite the whole base, so the runs first collect this share of it. */
  readonly baseShare: number;
  readonly unsweptBytesMin: number;
  readonly unsweptRowsMin: number;
  /** Each run costs every scan a search, and an open file. */
  readonly runsMax: number;
  readonly indexBytesMax: number;
  /** Older runs are swept in any case, so that a state that is rarely written is read without them. */
  readonly ageMsMax: number;
  /** How many leaves one transaction rewrites. A flush of the log may have to wait behind them. */
  readonly stepLeaves: number;
  /** Scattered changes that are no more than this are not worth a run. */
  readonly inPlaceLeaves: number;
}

export function runLimitsFor(memoryBytes: number): RunLimits {
  return {
    baseShare: 1 / 4,
    unsweptBytesMin: 16 << 20,
    unsweptRowsMin: 65_536,
    runsMax: 64,
    indexBytesMax: Math.min(64 << 20, memoryBytes / 32),
    ageMsMax: 300_000,
    stepLeaves: 64,
    inPlaceLeaves: 64,
  };
}

export interface BaseSize {
  readonly leafBytes: number;
  readonly rows: number;
}

/** The runs as a multiple of their nearest limit. Above 1 the sweep works. */
export function debtOf(runs: RunUsage, base: BaseSize, limits: RunLimits): number {
  return Math.max(
    runs.unsweptBytes / Math.max(limits.unsweptBytesMin, limits.baseShare * base.leafBytes),
    // Tombstones take few bytes, but scans must skip them.
    runs.unsweptRows / Math.max(limits.unsweptRowsMin, limits.baseShare * base.rows),
    runs.count / limits.runsMax,
    runs.indexBytes / limits.indexBytesMax,
  );
}

/** Background work leaves half of the disk's time to the log, in pauses of at most 50 ms. */
export function pauseMsAfter(stepMs: number): number {
  return Math.min(50, stepMs);
}

/** From this debt on the sweep makes no pauses, and commits wait for it. */
export const BEHIND = 1.25;
/** No commit adds to this debt, unless the disk has no space for the sweep. */
const DEBT_MAX = 2;

/**
 * How many rows must be swept for each row that a commit adds. That grows without a step from 0 to infinity, so writes
 * slow down to the sweep's speed instead of stopping at the limit.
 */
export function rowsOwedPerRow(debt: number): number {
  // mutation: commits-wait-for-sweep
  if (debt <= BEHIND) return 0;
  return debt >= DEBT_MAX ? Number.POSITIVE_INFINITY : (2 * (debt - BEHIND)) / (DEBT_MAX - debt);
}
