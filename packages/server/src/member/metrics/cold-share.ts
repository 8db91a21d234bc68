/** Measures for how much of the time the state is cold, and decides when the operator learns of that. */

/** The share is that of the last complete period of this many milliseconds. */
const PERIOD_MS = 60_000;
/**
 * In percent. From `high` on, the working set exceeds the page cache; a start with an empty page cache stays below it.
 * That is reported again only after a period with at most `low`.
 */
const SHARE = { high: 90, low: 10 };

export class ColdShare {
  percent = 0;
  private coldMs = 0;
  private periodMs = 0;
  private isReported = false;

  /** Returns true if the working set has now begun to exceed the page cache. */
  sample(isCold: boolean, elapsedMs: number): boolean {
    if (isCold) this.coldMs += elapsedMs;
    this.periodMs += elapsedMs;
    if (this.periodMs < PERIOD_MS) return false;
    this.percent = Math.round((100 * this.coldMs) / this.periodMs);
    this.coldMs = 0;
    this.periodMs = 0;
    if (this.percent <= SHARE.low) this.isReported = false;
    if (this.isReported || this.percent < SHARE.high) return false;
    this.isReported = true;
    return true;
  }
}
