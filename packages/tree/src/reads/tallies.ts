/**
 * Counts the znodes below a path and the bytes of their data. A first count walks over the store, one chunk per step,
 * while the tree continues. From then on every change is counted, so that the next question costs nothing.
 */
import type { Expiry, StateSnapshot, StateStore } from "@rookery/storage";
import { cutAt, Prefixes } from "../prefixes.ts";
import type { Scanner } from "../store/scanner.ts";
import { keyOf } from "../text-keys.ts";
import { dataLengthIn } from "../znode.ts";
import { scanningBelow } from "./subtree-scan.ts";

/** The count of all znodes below a path, without the znode at the path. */
export interface Tally {
  readonly path: string;
  count: number;
  /** Bytes of their data. */
  bytes: number;
}

/** What the uncommitted changes add to what a snapshot of the store holds below a path. */
export type Unstored = (path: string, snapshot: StateSnapshot) => Pick<Tally, "count" | "bytes">;

/** How many tallies are kept. Each makes writes a little slower. */
const TALLIES_MAX = 8;
/**
 * Maximum number of concurrent subtree scans. Each holds one of the store's few snapshots, which backups and followers
 * need too.
 */
const WALKS_MAX = 2;

interface Walk {
  readonly steps: Generator<undefined, void>;
  isOver: boolean;
  /** The store has taken its snapshot back, for lack of disk space. */
  hasExpired: boolean;
}

export class Tallies {
  private readonly store: StateStore;
  private readonly newScanner: () => Scanner;
  private readonly unstored: Unstored;
  /** The finished tallies by {@link keyOf} their paths. The one that was asked for last is at the end. */
  private readonly known = new Map<string, Tally>();
  /** How many callers of {@link hold} each path has, by its key. */
  private readonly holds = new Map<string, number>();
  private readonly walks: Walk[] = [];
  private readonly underWay = new Set<Tally>();
  /** The paths of all tallies for which changes are counted. */
  private readonly prefixes = new Prefixes();

  constructor(store: StateStore, newScanner: () => Scanner, unstored: Unstored) {
    this.store = store;
    this.newScanner = newScanner;
    this.unstored = unstored;
  }

  /** Whether the tree must report changes. */
  get inUse(): boolean {
    return this.prefixes.lengths.length > 0;
  }

  get(path: string): Tally | undefined {
    const key = keyOf(path);
    const tally = this.known.get(key);
    if (tally === undefined) return undefined;
    this.known.delete(key);
    this.known.set(key, tally);
    return tally;
  }

  /** The tally of this path stays, once it is counted, until {@link release}. */
  hold(path: string): void {
    const key = keyOf(path);
    this.holds.set(key, (this.holds.get(key) ?? 0) + 1);
  }

  release(path: string): void {
    const key = keyOf(path);
    const left = (this.holds.get(key) ?? 0) - 1;
    if (left > 0) this.holds.set(key, left);
    else this.holds.delete(key);
    this.trim();
  }

  /** Takes over the tallies that the leader has counted for the present state. All stay until {@link trim}. */
  adopt(tallies: readonly Tally[]): void {
    for (const tally of tallies) {
      this.prefixes.add(tally.path);
      this.keep({ ...tally });
    }
  }

  /** Drops the oldest tallies that are too many. */
  trim(): void {
    for (const [key, { path }] of this.known) {
      if (this.known.size <= TALLIES_MAX + this.holds.size) return;
      if (this.holds.has(key)) continue;
      this.known.delete(key);
      this.prefixes.delete(path);
    }
  }

  /** Must be called when a znode at `path` was created, deleted or resized. */
  charge(path: string, count: number, bytes: number): void {
    for (const length of this.prefixes.lengths) {
      const above = length < path.length ? cutAt(path, length) : undefined;
      if (above === undefined) continue;
      const tally = this.known.get(keyOf(above));
      if (tally !== undefined) {
        tally.count += count;
        tally.bytes += bytes;
      }
      for (const one of this.underWay) {
        if (one.path !== above) continue;
        one.count += count;
        one.bytes += bytes;
      }
    }
  }

  /**
   * Counts what lies below a path, one chunk per step. Within a transaction, the
   * count includes what the transaction has changed so far.
   * @param isUrgent - It waits for no other count, and never expires. Only the transaction that is being applied may
   * ask for that.
   * @returns Undefined if commits needed the disk space that the count held.
   */
  *counting(path: string, isUrgent = false): Generator<undefined, Tally | undefined> {
    const { walks } = this;
    // A walk is repeated if another count took its last step and later ones displaced the tally.
    for (;;) {
      const known = this.get(path);
      if (known !== undefined) return known;
      // mutation: few-counts-at-once
      if (!isUrgent && walks.length >= WALKS_MAX) {
        // The newest walk's owner may not be scheduled before this count has ended.
        this.advance(walks.at(-1) as Walk);
        yield;
        continue;
      }
      const expiry = isUrgent ? undefined : { onExpired: () => (walk.hasExpired = true) };
      const walk: Walk = { steps: this.walking(path, expiry), isOver: false, hasExpired: false };
      walks.push(walk);
      try {
        while (!this.advance(walk)) yield;
      } finally {
        this.end(walk);
      }
      // mutation: expired-count-fails
      if (walk.hasExpired) return undefined;
    }
  }

  /** Takes a step, and returns whether the walk is over. */
  private advance(walk: Walk): boolean {
    if (walk.hasExpired || walk.steps.next().done === true) this.end(walk);
    return walk.isOver;
  }

  private end(walk: Walk): void {
    if (walk.isOver) return;
    walk.isOver = true;
    walk.steps.return();
    this.walks.splice(this.walks.indexOf(walk), 1);
  }

  private *walking(path: string, expiry: Expiry | undefined): Generator<undefined, void> {
    const snapshot = this.store.snapshot(expiry);
    const tally: Tally = { path, ...this.unstored(path, snapshot) };
    this.underWay.add(tally);
    this.prefixes.add(path);
    let done = false;
    try {
      yield* scanningBelow(snapshot, path, this.newScanner(), undefined, (record) => {
        tally.count++;
        tally.bytes += dataLengthIn(record);
      });
      done = true;
    } finally {
      snapshot.close();
      this.underWay.delete(tally);
      if (!done) this.prefixes.delete(path);
    }
    this.keep(tally);
    this.trim();
  }

  private keep(tally: Tally): void {
    const key = keyOf(tally.path);
    if (this.known.delete(key)) this.prefixes.delete(tally.path);
    this.known.set(key, tally);
  }
}
