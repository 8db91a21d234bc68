/**
 * Child lists in their wire form, which all readers of a znode share. A list whose names are in memory is encoded at
 * once, and dropped when a child is created or deleted. A long one is read from the store in steps, and then kept up to
 * date. One {@link ListCache} bounds both kinds, and the {@link PageCache}.
 */

import type { JuteWriter } from "@rookery/protocol/client";
import type { StateReader } from "@rookery/storage";
import { Pace } from "../steps.ts";
import type { ZnodeCache } from "../store/cache.ts";
import { Scanner } from "../store/scanner.ts";
import { childRange } from "../store/schema.ts";
import { keyOf } from "../text-keys.ts";
import type { Znode } from "../znode.ts";
import { CACHED_BYTES_MIN, type CachedList, ListCache } from "./list-cache.ts";
import { fetchingNames, type Listed, Listing, namesToRead } from "./listing.ts";
import { type PageStart, pageRange } from "./page.ts";
import { PageCache } from "./page-cache.ts";

/** What a long list takes to remember a child that was created or deleted, besides the name. */
const CHANGE_BYTES = 120;
/**
 * A page is written in one time slice, and the store skips up to 128 deleted rows again before each of its names. So a
 * page that has met `skipped` such rows ends early, once it has `names`.
 */
const SHORT_PAGE = { skipped: 1024, names: 64 };

interface Encoded extends CachedList {
  readonly listed: Listed;
}

interface Shared extends CachedList {
  readonly listing: Listing;
  /** What is left to read. Any of the list's readers may take the next step. */
  steps: Generator<undefined, void> | undefined;
  readers: number;
}

export class Listings {
  private readonly store: StateReader;
  private readonly cache: Pick<ZnodeCache, "find" | "clock">;
  private readonly step: number;
  /** The lists to notify of created and deleted children, by their parent's id. New readers join the last one. */
  private readonly open = new Map<number, Shared[]>();
  /** The lists that were encoded at once, by their parent's id. */
  private readonly encoded = new Map<number, Encoded>();
  /** Has all encoded lists, and the open ones that have no reader. */
  readonly kept: ListCache;
  readonly pages: PageCache;
  /** Other listeners for created and deleted children, by {@link keyOf} the parent's path. */
  private readonly followers = new Map<string, Set<(name: string) => void>>();

  /** @param step - How many names are read per step. */
  constructor(store: StateReader, cache: Pick<ZnodeCache, "find" | "clock">, step: number, bytesMax: number) {
    this.kept = new ListCache(bytesMax);
    this.pages = new PageCache(this.kept);
    this.store = store;
    this.cache = cache;
    this.step = step;
  }

  get cachedBytes(): number {
    return this.kept.bytes;
  }

  /** The names of all children in the wire's form, if they are cached. */
  cached(node: Znode): Listed | undefined {
    const encoded = this.encoded.get(node.id);
    if (encoded !== undefined) {
      this.kept.touch(encoded);
      return encoded.listed;
    }
    const shared = this.open.size === 0 ? undefined : this.open.get(node.id)?.at(-1);
    if (shared === undefined || shared.steps !== undefined || !shared.listing.isNearlyCurrent) return undefined;
    this.kept.touch(shared);
    return this.finish(shared.listing);
  }

  /**
   * Caches the names that were just written into `out`, from `start` on. Returns undefined if they are too few for
   * that.
   */
  keep({ id, numChildren }: Znode, out: JuteWriter, start: number): Listed | undefined {
    const bytes = out.position - start;
    if (bytes < CACHED_BYTES_MIN) return undefined;
    // A slice of a pool or of the writer would pin memory that is not counted.
    const names = Buffer.allocUnsafeSlow(bytes);
    const end = out.reserve(0);
    out.memory.copy(names, 0, end - bytes, end);
    const encoded = { listed: { count: numChildren, names: [names] }, evict: () => void this.encoded.delete(id) };
    this.encoded.set(id, encoded);
    this.kept.add(encoded, bytes);
    return encoded.listed;
  }

  /** The names of all children as of the last step, in the wire's form. Undefined if the znode is gone by then. */
  *reading(node: Znode): Generator<undefined, Listed | undefined> {
    const shared = this.acquire(node);
    try {
      yield* completing(shared);
      return this.finish(shared.listing);
    } finally {
      this.release(shared);
    }
  }

  /**
   * Like {@link reading}, for several znodes by their paths, all as of the last step. Short lists and znodes that are
   * gone are left out, and so is everything after more than `bytesMax`.
   */
  *readingAll(paths: Iterable<string>, bytesMax: number): Generator<undefined, ReadonlyMap<string, Listed>> {
    const listings: Shared[] = [];
    let bytes = 0;
    try {
      const pace = new Pace(this.step);
      for (const path of paths) {
        if (pace.isStep()) yield;
        const node = this.cache.find(path);
        if (node === undefined || (namesToRead(node) <= this.step && !this.isSlow(node))) continue;
        const shared = this.acquire(node);
        listings.push(shared);
        yield* completing(shared);
        bytes += shared.listing.bytes;
        if (bytes > bytesMax) break;
      }
      const found = new Map<string, Listed>();
      for (const { listing } of listings) {
        const listed = this.finish(listing);
        if (listed !== undefined) found.set(listing.parent.path, listed);
      }
      return found;
    } finally {
      for (const shared of listings) this.release(shared);
    }
  }

  /**
   * Whether a list of these children would wait for the disk. To find that out takes one step at most.
   * @param onKey - Gets the stored keys that this has read, which are all of them unless the list is slow.
   */
  isSlow(node: Znode, onKey?: (key: Uint8Array) => void): boolean {
    if (namesToRead(node) === 0) return false;
    const scanner = new Scanner(Number.POSITIVE_INFINITY, this.cache.clock);
    // mutation: slow-list
    return fetchingNames(scanner, this.store, childRange(node.id), onKey).next().done !== true;
  }

  /**
   * Brings the names of a page into the page cache. Returns how many it has covered: `limit`, or fewer if the page may
   * be short and lies among many deleted rows.
   */
  *fetchingPage(node: Znode, start: PageStart, limit: number, mayBeShort: boolean): Generator<undefined, number> {
    if (namesToRead(node) === 0) return limit;
    // The store may still have children that are deleted, and a page reads past them.
    const extra = namesToRead(node) - node.numChildren;
    const scanner = new Scanner(Number.POSITIVE_INFINITY, this.cache.clock);
    let names = -extra;
    let isShort = false;
    yield* fetchingNames(scanner, this.store, pageRange(node, start, limit + extra), () => {
      isShort = ++names > SHORT_PAGE.names && scanner.skipped > SHORT_PAGE.skipped && mayBeShort;
      return !isShort;
    });
    return isShort ? names : limit;
  }

  /** Reports each child that is created or deleted at `path`, until the function that is returned is called. */
  follow(path: string, changed: (name: string) => void): () => void {
    const key = keyOf(path);
    const all = this.followers.get(key) ?? new Set();
    this.followers.set(key, all.add(changed));
    return () => {
      if (all.delete(changed) && all.size === 0) this.followers.delete(key);
    };
  }

  /** Must be called for every child that is created or deleted. */
  note(parent: Znode, name: string, exists: boolean): void {
    if (this.followers.size > 0) {
      for (const changed of this.followers.get(keyOf(parent.path)) ?? []) changed(name);
    }
    this.pages.note(parent.id, name);
    const encoded = this.encoded.size === 0 ? undefined : this.encoded.get(parent.id);
    // mutation: stale-list
    if (encoded !== undefined) {
      this.kept.remove(encoded);
      encoded.evict();
    }
    const lists = this.open.size === 0 ? undefined : this.open.get(parent.id);
    if (lists === undefined) return;
    for (const shared of lists) {
      shared.listing.note(name, exists);
      if (shared.readers === 0 && shared.listing.hasTooManyChanges) this.close(shared);
      else this.kept.grow(shared, CHANGE_BYTES + 2 * name.length);
    }
  }

  private finish(listing: Listing): Listed | undefined {
    const still = this.cache.find(listing.parent.path);
    if (still?.id !== listing.id) return undefined;
    const found = listing.finish();
    if (found.count !== still.numChildren)
      throw new Error(`${still.path} has ${found.count} children in the state and ${still.numChildren} by its Stat`);
    return found;
  }

  private acquire(node: Znode): Shared {
    const lists = this.open.get(node.id) ?? [];
    let shared = lists.at(-1);
    // Readers that overlap must not keep a list open for ever, since its changes only grow.
    if (shared === undefined || (shared.steps === undefined && shared.listing.hasTooManyChanges)) {
      const listing = new Listing(this.store, node, this.step);
      const steps = listing.reading(new Scanner(this.step, this.cache.clock));
      const made: Shared = { listing, steps, readers: 0, evict: () => this.close(made) };
      shared = made;
      this.open.set(node.id, [...lists, shared]);
    }
    this.kept.remove(shared);
    shared.readers++;
    return shared;
  }

  private release(shared: Shared): void {
    if (--shared.readers > 0) return;
    const { listing, steps } = shared;
    if (steps !== undefined || listing.hasTooManyChanges) this.close(shared);
    else this.kept.add(shared, listing.bytes + CHANGE_BYTES * listing.changeCount);
  }

  private close(shared: Shared): void {
    shared.steps?.return();
    this.kept.remove(shared);
    const { id } = shared.listing;
    const others = this.open.get(id)?.filter((other) => other !== shared) ?? [];
    if (others.length > 0) this.open.set(id, others);
    else this.open.delete(id);
  }
}

function* completing(shared: Shared): Generator<undefined, void> {
  while (shared.steps?.next().done === false) yield;
  shared.steps = undefined;
}
