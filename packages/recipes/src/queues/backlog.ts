/**
 * The names of a queue's items, in the order in which they are to be taken. It is updated incrementally, and does no
 * I/O.
 */
import { isItem, type Layout } from "./layout.ts";

interface Entry {
  readonly name: string;
  readonly rank: number;
  /** The digits of the name, or more after {@link Backlog.moveBack}. */
  readonly order: number;
  readonly dueMs: number;
  /** The end of its backoff, as far as it is known. */
  notBeforeMs: number;
  /**
   * The end of this consumer's local pause. Unlike a backoff, it is not affected by other consumers' changes to the
   * item's state.
   */
  pauseEndMs: number;
  /** How many of its runs have lost their locks in this consumer. */
  lossCount: number;
  /** How often a server has refused this consumer a request about it. */
  refusalCount: number;
  /** The number of the last listing that had it. */
  listing: number;
}

/** The first item that can be taken, or else how long it takes until one can. */
export type Next = { readonly name: string } | { readonly name: undefined; readonly dueInMs: number | undefined };

export class Backlog {
  private readonly layout: Layout;
  /** In reverse order, so that the next item is cheap to remove. */
  private entries: Entry[] = [];
  private readonly byName = new Map<string, Entry>();
  private orderMax = 0;
  private listings = 0;

  constructor(layout: Layout) {
    this.layout = layout;
  }

  get size(): number {
    return this.entries.length;
  }

  has(name: string): boolean {
    return this.byName.has(name);
  }

  /** Replaces the items with those among `children`. What is known of the items that stay is kept. */
  reset(children: readonly string[]): void {
    const listing = ++this.listings;
    const added: Entry[] = [];
    let kept = 0;
    for (const name of children) {
      // Rookery lists in order, and comparing a name is cheaper than hashing it.
      const expected = this.entries.at(-1 - kept);
      const entry = expected?.name === name ? expected : this.byName.get(name);
      if (entry === undefined) {
        if (isItem(this.layout, name)) added.push(this.entryOf(name));
      } else {
        entry.listing = listing;
        kept++;
      }
    }
    if (kept === this.entries.length && added.length === 0) return;
    const staying: Entry[] = [];
    for (const entry of this.entries) {
      if (entry.listing === listing) staying.push(entry);
      else this.byName.delete(entry.name);
    }
    for (const entry of added) this.byName.set(entry.name, entry);
    this.entries = added.length === 0 ? staying : staying.concat(added).sort((a, b) => compare(b, a));
  }

  /** Does nothing if the name is known, or is not that of an item. */
  add(name: string): void {
    if (!this.has(name) && isItem(this.layout, name)) this.insert(this.entryOf(name));
  }

  delete(name: string): void {
    const entry = this.byName.get(name);
    if (entry === undefined) return;
    this.byName.delete(name);
    this.entries.splice(this.indexOf(entry), 1);
  }

  postpone(name: string, notBeforeMs: number): void {
    const entry = this.byName.get(name);
    if (entry !== undefined) entry.notBeforeMs = notBeforeMs;
  }

  forgetBackoffs(): void {
    for (const entry of this.entries) entry.notBeforeMs = 0;
  }

  pause(name: string, endMs: number): void {
    const entry = this.byName.get(name);
    if (entry !== undefined) entry.pauseEndMs = endMs;
  }

  /** Counts a run that has lost its lock. Returns how many of this item's runs have. */
  countLoss(name: string): number {
    const entry = this.byName.get(name);
    return entry === undefined ? 0 : ++entry.lossCount;
  }

  /** Counts a refused request. Returns how many there were before. */
  countRefusal(name: string): number {
    const entry = this.byName.get(name);
    return entry === undefined ? 0 : entry.refusalCount++;
  }

  /** Puts an item behind the others of its rank, so that one that fails again and again does not starve them. */
  moveBack(name: string): void {
    const entry = this.byName.get(name);
    if (entry === undefined) return;
    this.delete(name);
    this.insert({ ...entry, order: this.orderMax + 0.5 });
  }

  next(nowMs: number, isBusy: (name: string) => boolean): Next {
    let soonest = Number.POSITIVE_INFINITY;
    for (let at = this.entries.length - 1; at >= 0; at--) {
      const { name, dueMs, notBeforeMs, pauseEndMs } = this.entries[at] as Entry;
      const from = Math.max(dueMs, notBeforeMs, pauseEndMs);
      if (from > nowMs) soonest = Math.min(soonest, from);
      else if (!isBusy(name)) return { name };
    }
    return { name: undefined, dueInMs: Number.isFinite(soonest) ? soonest - nowMs : undefined };
  }

  private entryOf(name: string): Entry {
    const { rank, due } = this.layout;
    const order = Number(name.slice(-10));
    this.orderMax = Math.max(this.orderMax, order);
    return {
      name,
      rank: rank?.(name) ?? 0,
      order,
      dueMs: due?.(name) ?? 0,
      notBeforeMs: 0,
      pauseEndMs: 0,
      lossCount: 0,
      refusalCount: 0,
      listing: this.listings,
    };
  }

  private insert(entry: Entry): void {
    this.entries.splice(this.indexOf(entry), 0, entry);
    this.byName.set(entry.name, entry);
  }

  /** The entry's index, or its insertion point. */
  private indexOf(entry: Entry): number {
    let low = 0;
    let high = this.entries.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (compare(this.entries[middle] as Entry, entry) > 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function compare(a: Entry, b: Entry): number {
  return a.rank - b.rank || a.order - b.order || Number(a.name > b.name) - Number(a.name < b.name);
}
