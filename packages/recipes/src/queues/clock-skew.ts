/** How far the times that clients store are trusted. */

/** Clocks that differ by less than this many milliseconds count as equal. */
const SKEW_MS = 5000;

/**
 * The latest time that the writer of a znode can have read from a correct clock. A later one contradicts both the
 * leader, which has stamped the znode with `mtimeMs`, and the reader. So one wrong clock among the three does no harm.
 */
export function latestPlausibleMs(mtimeMs: number, nowMs: number): number {
  return Math.max(mtimeMs, nowMs) + SKEW_MS;
}
