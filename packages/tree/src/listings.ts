/**
 * The long lists of children that are being read or kept. Each must hear of children that come and go. The list that was answered last
 * is kept up to date: a client that waits for changes of a long list asks again after each change, and so do others.
 */

import type { StateStore } from "@rookery/storage";
import type { ZnodeCache } from "./cache.ts";
import { type Listed, Listing, namesToRead } from "./listing.ts";
import { Pace } from "./steps.ts";
import { keyOf } from "./text-keys.ts";
import type { Znode } from "./znode.ts";

export class Listings {
  private readonly store: StateStore;
  private readonly cache: Pick<ZnodeCache, "find">;
  private readonly step: number;
  /** The lists that must hear of children that come and go. */
  private readonly open = new Set<Listing>();
  /** The list that was answered last. */
  private last: Listing | undefined;
  /** Who else must hear of children, by {@link keyOf} the parent's path. */
  private readonly followers = new Map<string, Set<(name: string) => void>>();

  /** @param step - How many names are read per step. */
  constructor(store: StateStore, cache: Pick<ZnodeCache, "find">, step: number) {
    this.store = store;
    this.cache = cache;
    this.step = step;
  }

  /** The names of all children as of the last step, in the wire's form. Undefined if the znode is gone by then. */
  *reading(node: Znode): Generator<undefined, Listed | undefined> {
    const { id } = node;
    let listing = this.last;
    if (listing?.parent.path !== node.path || listing.id !== id) {
      listing = new Listing(this.store, node, this.step);
      this.open.add(listing);
      try {
        yield* listing.reading();
      } finally {
        this.open.delete(listing);
      }
    }
    const still = this.cache.find(node.path);
    if (still === undefined || still.id !== id) return undefined;
    const found = listing.finish();
    this.keep(listing);
    if (found.count !== still.numChildren)
      throw new Error(`${node.path} has ${found.count} children in the state and ${still.numChildren} by its Stat`);
    return found;
  }

  /**
   * Like {@link reading}, for several znodes by their paths, all as of the last step. Short lists and znodes that are gone are
   * left out, and so is everything after more than `bytesMax`.
   */
  *readingAll(paths: Iterable<string>, bytesMax: number): Generator<undefined, ReadonlyMap<string, Listed>> {
    const listings: Listing[] = [];
    let bytes = 0;
    try {
      const pace = new Pace(this.step);
      for (const path of paths) {
        if (pace.isStep()) yield;
        const node = this.cache.find(path);
        if (node === undefined || namesToRead(node) <= this.step) continue;
        const listing = new Listing(this.store, node, this.step);
        listings.push(listing);
        this.open.add(listing);
        yield* listing.reading();
        bytes += listing.bytes;
        if (bytes > bytesMax) break;
      }
      const found = new Map<string, Listed>();
      for (const listing of listings)
        if (this.cache.find(listing.parent.path)?.id === listing.id) found.set(listing.parent.path, listing.finish());
      return found;
    } finally {
      for (const listing of listings) this.open.delete(listing);
    }
  }

  /** Tells of each child that has come or gone at `path`, until the function that is returned is called. */
  follow(path: string, changed: (name: string) => void): () => void {
    const key = keyOf(path);
    const all = this.followers.get(key) ?? new Set();
    this.followers.set(key, all.add(changed));
    return () => {
      if (all.delete(changed) && all.size === 0) this.followers.delete(key);
    };
  }

  /** Must be called for every child that comes or goes. */
  note(parent: Znode, name: string, came: boolean): void {
    if (this.followers.size > 0) for (const changed of this.followers.get(keyOf(parent.path)) ?? []) changed(name);
    if (this.open.size === 0) return;
    for (const listing of this.open) {
      if (listing.parent.path !== parent.path) continue;
      listing.note(name, came);
      if (!listing.isWorn || listing !== this.last) continue;
      this.open.delete(listing);
      this.last = undefined;
    }
  }

  private keep(listing: Listing): void {
    if (this.last !== undefined) this.open.delete(this.last);
    this.last = listing.isSmall && !listing.isWorn ? listing : undefined;
    if (this.last !== undefined) this.open.add(this.last);
  }
}
