/**
 * Bounds the memory of the encoded child lists that are kept for their next reader. It evicts the least recently used.
 */

export interface CachedList {
  /** Called when the cache no longer counts the list. */
  evict(): void;
}

/** Fewer bytes of names are encoded faster than a cache entry is made. */
export const CACHED_BYTES_MIN = 512;
/** What an entry takes besides its names. */
const ENTRY_BYTES = 400;

export class ListCache {
  bytes = 0;
  /** The entries with their sizes, the most recently used at the end. */
  private readonly entries = new Map<CachedList, number>();
  private newest: CachedList | undefined;

  constructor(public bytesMax: number) {}

  /** A list that is larger than the whole cache is evicted at once, and displaces no other. */
  add(list: CachedList, nameBytes: number): void {
    this.remove(list);
    if (ENTRY_BYTES + nameBytes > this.bytesMax) {
      list.evict();
      return;
    }
    this.entries.set(list, 0);
    this.newest = list;
    this.grow(list, ENTRY_BYTES + nameBytes);
  }

  /** Does nothing if the list is not in the cache. */
  grow(list: CachedList, bytes: number): void {
    const before = this.entries.get(list);
    if (before === undefined) return;
    this.entries.set(list, before + bytes);
    this.bytes += bytes;
    if (this.bytes <= this.bytesMax) return;
    for (const oldest of this.entries.keys()) {
      this.remove(oldest);
      oldest.evict();
      if (this.bytes <= this.bytesMax) return;
    }
  }

  touch(list: CachedList): void {
    const bytes = list === this.newest ? undefined : this.entries.get(list);
    if (bytes === undefined) return;
    this.entries.delete(list);
    this.entries.set(list, bytes);
    this.newest = list;
  }

  /** Takes the list out without evicting it. */
  remove(list: CachedList): void {
    this.bytes -= this.entries.get(list) ?? 0;
    this.entries.delete(list);
    if (list === this.newest) this.newest = undefined;
  }
}
