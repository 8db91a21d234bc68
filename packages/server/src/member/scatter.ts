/**
 * Detects whether the changes since the last state commit are scattered: later ones meet new znodes as often as the first ones did. Waiting
 * then saves no writes, and makes the commit hold up clients for longer. How often each znode is written in a row does not matter.
 */

/** The later changes must meet new znodes at this share of the first ones' rate. A thousand znodes that are written at random stay below it. */
const SHARE = 0.9;

export class Scatter {
  /** The first changes: how many entries they were, and how many znodes they met. */
  private firstEntries = 0;
  private firstZnodes = 0;

  /** @param znodesMin - Fewer changed znodes are never worth a commit. */
  constructor(private readonly znodesMin: number) {}

  /** Takes the counts since the last commit. Must be called as they grow. */
  isShownBy(entries: number, znodes: number): boolean {
    if (this.firstZnodes === 0 && znodes >= this.znodesMin / 2) {
      this.firstEntries = entries;
      this.firstZnodes = znodes;
    }
    const laterEntries = entries - this.firstEntries;
    if (znodes < this.znodesMin || 2 * laterEntries < this.firstEntries) return false;
    return (znodes - this.firstZnodes) * this.firstEntries > SHARE * this.firstZnodes * laterEntries;
  }

  /** A commit has taken the changes. */
  reset(): void {
    this.firstZnodes = 0;
  }
}
