/**
 * The leader's part of a new quota. The transaction that creates a usage carries the tally of the limited subtree, so
 * that no member counts while it applies.
 *
 * **Invariant**: a carried tally is that of the state just before its transaction. So it is taken only when everything
 * proposed has been applied. A member that ignores it and counts gets the same usage.
 */
import type { Tally } from "../reads/tallies.ts";
import type { Tree } from "../tree.ts";

export class CarriedTallies {
  /** The subtrees that must be counted before the request can be decided. */
  uncounted: readonly string[] = NONE;
  /** For the request's transaction. Undefined if it creates no usage. */
  tallies: readonly Tally[] | undefined;
  private paths: Set<string> | undefined;

  constructor(private readonly tree: Tree) {}

  /** Another request begins. */
  reset(): void {
    this.paths = undefined;
    this.tallies = undefined;
    this.uncounted = NONE;
  }

  /** The request creates the usage of this subtree. */
  note(path: string): void {
    this.paths ??= new Set();
    this.paths.add(path);
  }

  /**
   * Takes the tallies for the transaction at `index`. Returns false if the request must wait: for the counts of
   * {@link uncounted}, or else for the entries before it.
   */
  take(index: number): boolean {
    if (this.paths === undefined) return true;
    const { tallies, applied } = this.tree;
    const paths = [...this.paths];
    this.uncounted = paths.filter((path) => tallies.get(path) === undefined);
    if (this.uncounted.length > 0) return false;
    // mutation: tally-awaits-proposals
    if (applied.index < index - 1) return false;
    this.tallies = paths.map((path) => ({ ...(tallies.get(path) as Tally) }));
    return true;
  }
}

const NONE: readonly string[] = [];
