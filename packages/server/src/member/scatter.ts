/**
 * Decides when scattered changes are committed. Changes are scattered if later ones meet new znodes as often as the first ones did. Waiting
 * then saves no writes, and the commit's pages hold up the log's flushes for longer. How often each znode is written in a row does not matter.
 */

/** The later changes must meet new znodes at this share of the first ones' rate. A thousand znodes that are written at random stay below it. */
const SHARE = 0.9;
/** A sample of the changes takes at least so many milliseconds. */
const SAMPLE_MS = 200;
/** After `after` scattered samples in a row, commits shrink to this share of a sample. One commit in `sampleEvery` is a sample again. */
const SMALL = { after: 4, share: 1 / 4, sampleEvery: 64 };

export class Scatter {
  /** The first changes: how many entries they were, and how many znodes they met. */
  private firstEntries = 0;
  private firstZnodes = 0;
  /** How many commits in a row were due because of scattered changes. */
  private streak = 0;
  private wasDue = false;

  /** @param sampleZnodes - Fewer changed znodes do not show whether they are scattered. */
  constructor(private readonly sampleZnodes: number) {}

  /** Takes the counts and the time since the last commit. Must be called as they grow. */
  isCommitDue(entries: number, znodes: number, waitedMs: number): boolean {
    // mutation: scatter-resampled
    const isSample = this.streak < SMALL.after || this.streak % SMALL.sampleEvery === 0;
    this.wasDue = isSample
      ? this.isShownBy(entries, znodes) && waitedMs >= SAMPLE_MS
      : znodes >= SMALL.share * this.sampleZnodes && waitedMs >= SMALL.share * SAMPLE_MS;
    return this.wasDue;
  }

  /** A commit has taken the changes. */
  reset(): void {
    this.streak = this.wasDue ? this.streak + 1 : 0;
    this.wasDue = false;
    this.firstZnodes = 0;
  }

  private isShownBy(entries: number, znodes: number): boolean {
    if (this.firstZnodes === 0 && znodes >= this.sampleZnodes / 2) {
      this.firstEntries = entries;
      this.firstZnodes = znodes;
    }
    const laterEntries = entries - this.firstEntries;
    if (znodes < this.sampleZnodes || 2 * laterEntries < this.firstEntries) return false;
    return (znodes - this.firstZnodes) * this.firstEntries > SHARE * this.firstZnodes * laterEntries;
  }
}
