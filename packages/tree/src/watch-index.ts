/**
 * The registrations of watchers at paths, from both sides, and the memory that they take. A path is stored once,
 * however many watchers it has. `watches.ts` knows what the modes mean.
 *
 * **Invariant**: a path and a holder list each other with the same modes, and each exists only while it has an entry.
 * Only a holder that is leaving also lists paths that it has left, since its whole table goes with the last of them.
 */
import { keyOf, LargeMap } from "./text-keys.ts";
import {
  bytesOf,
  type Entries,
  IDS_MAX,
  idOf,
  modesIn,
  NO_ENTRIES,
  sizeOf,
  snapshotOf,
  withModes,
} from "./watch-entries.ts";

/** The memory of a path's record, map entry, id and string without its characters. Measured on Node 20 and 24. */
const PATH_BYTES = 160;
/** The same of a holder. */
const HOLDER_BYTES = 144;
/** The most that one side of an entry takes in a table that has just grown. */
const ENTRY_BYTES = 10;
/**
 * Each holder of a path is charged an equal part of it, but at least this fraction. So a change updates few holders.
 */
const SHARERS_MAX = 8;
/** The most memory that an index can use before it runs out of ids. */
export const INDEX_BYTES_MAX = IDS_MAX * PATH_BYTES;
const CHUNK_BITS = 12;
const BEYOND_LATIN1 = /[\u0100-\uffff]/;

export class WatchedPath {
  id = 0;
  /** By the ids of holders. */
  entries: Entries = NO_ENTRIES;
  /** For the owner of the index: registrations by kind. */
  dataCount = 0;
  childCount = 0;
  readonly bytes: number;

  constructor(readonly path: string) {
    this.bytes = PATH_BYTES + (BEYOND_LATIN1.test(path) ? 2 : 1) * path.length;
  }
}

/** A watcher that has registrations. */
export class Holder<W> {
  id = 0;
  /** By the ids of paths. */
  entries: Entries = NO_ENTRIES;
  /** How many paths list it. */
  size = 0;
  /** The holder's part of the index's memory, in bytes. */
  weight = 0;
  /** Its registrations are being removed. */
  isLeaving = false;
  /**
   * For the owner of the index: registrations by kind, the most that it has had, and the last event that it was sent.
   */
  dataCount = 0;
  childCount = 0;
  countMax = 0;
  lastEvent = 0;

  constructor(readonly watcher: W) {}
}

export class WatchIndex<W> {
  /** The memory of all registrations, in bytes. */
  bytes = 0;
  /** The weights of the holders that are leaving: about the memory that will soon be free. */
  leavingBytes = 0;
  readonly paths = new LargeMap<WatchedPath>();
  readonly holders = new Map<W, Holder<W>>();
  private readonly pathIds = new Ids<WatchedPath>();
  private readonly holderIds = new Ids<Holder<W>>();
  /** No holder that stays weighs more than `peak`, and `heaviest` did weigh that much. */
  private heaviest: Holder<W> | undefined = undefined;
  private peak = 0;
  private salt = 0;

  /** What so many registrations take if none of their paths is watched yet, in bytes. */
  static costOf(paths: number, characters: number): number {
    return paths * (PATH_BYTES + 2 * ENTRY_BYTES) + characters;
  }

  find(path: string): WatchedPath | undefined {
    return this.paths.get(keyOf(path));
  }

  /** An id or an entry from a snapshot may be free by now, or belong to another path or holder. */
  pathOf(id: number): WatchedPath | undefined {
    return this.pathIds.get(id);
  }

  holderOf(entry: number): Holder<W> | undefined {
    return entry === NO_ENTRIES ? undefined : this.holderIds.get(idOf(entry));
  }

  modesOf(at: WatchedPath | undefined, holder: Holder<W> | undefined): number {
    return at === undefined || holder === undefined ? 0 : modesIn(at.entries, holder.id);
  }

  /** Finds or makes the record of a path. The caller must give a new one an entry. */
  pathFor(path: string): WatchedPath {
    const key = keyOf(path);
    let at = this.paths.get(key);
    if (at !== undefined) return at;
    at = new WatchedPath(path);
    at.id = this.pathIds.add(at);
    this.paths.set(key, at);
    this.bytes += at.bytes;
    return at;
  }

  /** The same for a watcher. */
  holderFor(watcher: W): Holder<W> {
    let holder = this.holders.get(watcher);
    if (holder !== undefined) return holder;
    holder = new Holder(watcher);
    holder.id = this.holderIds.add(holder);
    this.holders.set(watcher, holder);
    this.bytes += HOLDER_BYTES;
    return holder;
  }

  /** @param modes - 0 removes the entry, which must exist. */
  set(at: WatchedPath, holder: Holder<W>, modes: number): void {
    const sharers = sizeOf(at.entries);
    at.entries = this.changed(at.entries, holder.id, modes);
    if (modes !== 0 || !holder.isLeaving) holder.entries = this.changed(holder.entries, at.id, modes);
    const added = sizeOf(at.entries) - sharers;
    if (added === 0) return;
    holder.size += added;
    this.reshare(at, holder, sharers, sharers + added);
    if (at.entries === NO_ENTRIES) {
      this.paths.delete(keyOf(at.path));
      this.pathIds.delete(at.id);
      this.bytes -= at.bytes;
    }
    if (holder.size === 0) this.deleteHolder(holder);
  }

  private changed(entries: Entries, id: number, modes: number): Entries {
    this.salt = (this.salt + 1) & 0xfffffff;
    const before = bytesOf(entries);
    const after = withModes(entries, id, modes, this.salt);
    this.bytes += bytesOf(after) - before;
    return after;
  }

  private deleteHolder(holder: Holder<W>): void {
    this.holders.delete(holder.watcher);
    this.holderIds.delete(holder.id);
    this.bytes -= HOLDER_BYTES + bytesOf(holder.entries);
    if (this.heaviest === holder) this.heaviest = undefined;
  }

  markLeaving(holder: Holder<W>): void {
    if (holder.isLeaving) return;
    holder.isLeaving = true;
    this.leavingBytes += holder.weight;
  }

  /** The holder with the greatest weight, give or take a sixteenth, among those that are not leaving. */
  largest(): Holder<W> | undefined {
    const { heaviest } = this;
    if (heaviest !== undefined && !heaviest.isLeaving && 16 * heaviest.weight >= 15 * this.peak) return heaviest;
    this.heaviest = undefined;
    this.peak = 0;
    for (const holder of this.holders.values()) this.weigh(holder, 0);
    return this.heaviest;
  }

  /** Updates the weights after `holder` has changed the number of a path's holders from `before` to `after`. */
  private reshare(at: WatchedPath, holder: Holder<W>, before: number, after: number): void {
    this.weigh(holder, after > before ? shareOf(at, after) : -shareOf(at, before));
    if (before === 0 || after === 0 || Math.max(before, after) > SHARERS_MAX) return;
    const change = shareOf(at, after) - shareOf(at, before);
    const entries = snapshotOf(at.entries);
    for (let n = 0; n < entries.length; n++) {
      const other = this.holderOf(entries[n] as number);
      if (other !== undefined && other !== holder) this.weigh(other, change);
    }
  }

  private weigh(holder: Holder<W>, change: number): void {
    holder.weight += change;
    if (holder.isLeaving) {
      this.leavingBytes += change;
    } else if (holder.weight > this.peak) {
      this.peak = holder.weight;
      this.heaviest = holder;
    }
  }
}

function shareOf({ bytes }: WatchedPath, sharers: number): number {
  return 2 * ENTRY_BYTES + Math.ceil(bytes / Math.min(sharers, SHARERS_MAX));
}

/** Numbers objects from 0, and uses freed numbers again. It grows in chunks, so it never copies much at once. */
class Ids<T extends object> {
  /** A free element holds the next free id, or −1. */
  private readonly chunks: (T | number)[][] = [[]];
  private free = -1;
  private end = 0;
  private size = 0;

  get(id: number): T | undefined {
    const found = this.chunks[id >> CHUNK_BITS]?.[id & ((1 << CHUNK_BITS) - 1)];
    return typeof found === "number" ? undefined : found;
  }

  add(value: T): number {
    this.size++;
    if (this.free < 0) {
      if (this.end >> CHUNK_BITS === this.chunks.length) this.chunks.push([]);
      this.chunks.at(-1)?.push(value);
      return this.end++;
    }
    const id = this.free;
    this.free = this.swap(id, value) as number;
    return id;
  }

  delete(id: number): void {
    this.swap(id, this.free);
    this.free = id;
    if (--this.size > 0 || this.chunks.length === 1) return;
    this.chunks.splice(0, this.chunks.length, []);
    this.free = -1;
    this.end = 0;
  }

  private swap(id: number, value: T | number): T | number {
    const chunk = this.chunks[id >> CHUNK_BITS] as (T | number)[];
    const at = id & ((1 << CHUNK_BITS) - 1);
    const before = chunk[at] as T | number;
    chunk[at] = value;
    return before;
  }
}
