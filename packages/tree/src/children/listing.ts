/**
 * Lists the children of a znode that has too many of them for one time slice. The names are read from the store,
 * one chunk per step, in the form that the client wire has. Children may be created and deleted meanwhile. At the end,
 * the chunks that those changes affect are corrected. Where many were created or deleted before the list was begun,
 * that takes steps of its own.
 */
import { JuteReader, JuteWriter } from "@rookery/protocol/client";
import type { KeyRange, StateReader } from "@rookery/storage";
import type { Scanner } from "../store/scanner.ts";
import { childRange, ID_BYTES, isHashed, keyAfter, nodeKey, TABLE } from "../store/schema.ts";
import { TextMap, TextSet } from "../text-keys.ts";
import { longNameOf, type Znode } from "../znode.ts";

/** After how many changes a list is read again, instead of being corrected. */
const KEPT_CHANGES_MAX = 10_000;
/** How many changed names may be removed from their chunks at once. Each may cost a step. */
const FRESH_AT_ONCE = 4;

interface Chunk {
  /** The key at which the chunk begins. */
  readonly from: Uint8Array;
  names: Buffer;
  count: number;
}

/** The names of all children, each with its length before it, and how many there are. */
export interface Listed {
  readonly count: number;
  readonly names: readonly Buffer[];
}

/** How many names a list must read at most: those in the store, and those that were created or deleted since. */
export function namesToRead({ numChildren, children, childChanges, childChangesCommitting }: Znode): number {
  if (children !== undefined || numChildren === 0) return 0;
  return numChildren + (childChanges?.size ?? 0) + (childChangesCommitting?.size ?? 0);
}

/**
 * Brings the names in a range into the page cache. A long name is in its znode's record.
 * @param wantsMore - Called with the key of each name. Returns false to end the scan.
 */
export function* fetchingNames(
  scanner: Scanner,
  store: StateReader,
  range: KeyRange,
  wantsMore?: (key: Uint8Array) => boolean | void,
): Generator<undefined, void> {
  const hashed: Uint8Array[] = [];
  yield* scanner.keys(store, TABLE.node, range, (key) => {
    if (isHashed(key)) hashed.push(Uint8Array.from(key));
    return wantsMore?.(key);
  });
  for (const key of hashed) yield* scanner.rows(store, TABLE.node, { from: key, to: keyAfter(key) }, () => {});
}

export class Listing {
  readonly parent: Znode;
  /** The parent's id. By now another znode may exist at the parent's path. */
  readonly id: number;
  private readonly store: StateReader;
  private readonly namesPerStep: number;
  private readonly chunks: Chunk[] = [];
  /**
   * Children that were created (true) or deleted (false). Some may have done so before the store's state that is read,
   * which does no harm.
   */
  private readonly changes = new TextMap<boolean>();
  /** Those of them that were created. {@link finish} can skip the others, which may be very many. */
  private readonly created = new TextSet();
  /** The changed names that the chunks may still hold. */
  private fresh: string[] = [];
  /** What had changed before this list was begun, the newest first. */
  private earlier: readonly (TextMap<boolean> | undefined)[];
  /** What {@link finish} has returned, until the next change. */
  private listed: Listed | undefined;

  constructor(store: StateReader, parent: Znode, namesPerStep: number) {
    this.store = store;
    this.namesPerStep = namesPerStep;
    this.parent = parent;
    this.id = parent.id;
    this.earlier = [parent.childChanges, parent.childChangesCommitting];
    if (parent.children !== undefined) throw new Error(`the children of ${parent.path} are in memory`);
  }

  /** Must be called for every child that is created or deleted from now on. */
  note(name: string, exists: boolean): void {
    this.listed = undefined;
    if (this.changes.get(name) === undefined) this.fresh.push(name);
    this.changes.set(name, exists);
    if (exists) this.created.add(name);
    else this.created.delete(name);
  }

  /** Whether a new list would be cheaper than all that this one must put right. */
  get hasTooManyChanges(): boolean {
    return this.changes.size > KEPT_CHANGES_MAX;
  }

  /** Length of the names read until now. */
  get bytes(): number {
    let bytes = 0;
    for (const { names } of this.chunks) bytes += names.length;
    return bytes;
  }

  get changeCount(): number {
    return this.changes.size;
  }

  /** Whether {@link finish} has little to do. */
  get isNearlyCurrent(): boolean {
    return this.listed !== undefined || (this.fresh.length <= FRESH_AT_ONCE && !this.hasTooManyChanges);
  }

  /**
   * It holds no snapshot. A commit between two steps changes only names that are in `changes`, and those are put right
   * anyway.
   */
  *reading(scanner: Scanner): Generator<undefined, void> {
    yield* this.notingEarlier();
    const { from, to } = childRange(this.id);
    for (let next: Uint8Array | undefined = from; next !== undefined;) next = yield* this.readChunk(scanner, next, to);
    yield;
    if (this.fresh.length > this.namesPerStep) yield* this.removingChanged();
  }

  /** What changes meanwhile is noted already, and newer. */
  private *notingEarlier(): Generator<undefined, void> {
    let left = this.namesPerStep;
    for (const changes of this.earlier) {
      for (const [name, exists] of changes ?? []) {
        if (this.changes.get(name) === undefined) this.note(name, exists);
        if (--left > 0) continue;
        left = this.namesPerStep;
        yield;
      }
    }
    this.earlier = [];
  }

  /** Does most of what {@link finish} would otherwise do in one time slice. */
  private *removingChanged(): Generator<undefined, void> {
    const names = this.fresh;
    this.fresh = [];
    const concerned = new Set<Chunk>();
    for (const [at, name] of names.entries()) {
      const chunk = this.chunkOf(nodeKey(this.id, name).key);
      if (chunk !== undefined) concerned.add(chunk);
      if (at % this.namesPerStep === this.namesPerStep - 1) yield;
    }
    for (const chunk of concerned) {
      this.removeChanged(chunk);
      yield;
    }
  }

  private *readChunk(scanner: Scanner, from: Uint8Array, to: Uint8Array): Generator<undefined, Uint8Array | undefined> {
    const out = new JuteWriter(1 << 15);
    const hashed: Uint8Array[] = [];
    let count = 0;
    let next: Uint8Array | undefined;
    yield* scanner.keys(this.store, TABLE.node, { from, to, limit: this.namesPerStep }, (key) => {
      count++;
      if (count === this.namesPerStep) next = keyAfter(key);
      if (isHashed(key)) hashed.push(Uint8Array.from(key));
      else out.buffer(key.subarray(ID_BYTES));
    });
    count -= hashed.length;
    for (const key of hashed) {
      yield* scanner.rows(this.store, TABLE.node, { from: key, to: keyAfter(key) }, (_key, value) => {
        out.string(longNameOf(value));
        count++;
      });
    }
    if (count > 0) this.chunks.push({ from: new Uint8Array(from), names: takeExact(out), count });
    return next;
  }

  /** The current names. May be called again later. */
  finish(): Listed {
    if (this.listed !== undefined) return this.listed;
    const added = new JuteWriter();
    const concerned = new Set<Chunk>();
    let count = this.created.size;
    for (const name of this.fresh) {
      const chunk = this.chunkOf(nodeKey(this.id, name).key);
      if (chunk !== undefined) concerned.add(chunk);
    }
    this.fresh = [];
    for (const chunk of concerned) this.removeChanged(chunk);
    for (const name of this.created) added.string(name);
    const names: Buffer[] = [];
    for (const chunk of this.chunks) {
      names.push(chunk.names);
      count += chunk.count;
    }
    names.push(takeExact(added));
    this.listed = { count, names };
    return this.listed;
  }

  /** The chunk in which a key lies, if there is one. */
  private chunkOf(key: Buffer): Chunk | undefined {
    let low = 0;
    let high = this.chunks.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (key.compare((this.chunks[middle] as Chunk).from) >= 0) low = middle + 1;
      else high = middle;
    }
    return this.chunks[low - 1];
  }

  /** Removes all changed names from a chunk. Created ones are listed behind the chunks. */
  private removeChanged(chunk: Chunk): void {
    const input = new JuteReader(chunk.names);
    const out = new JuteWriter(chunk.names.length);
    chunk.count = 0;
    while (input.remaining > 0) {
      const name = input.text();
      if (this.changes.get(name) !== undefined) continue;
      out.string(name);
      chunk.count++;
    }
    chunk.names = takeExact(out);
  }
}

/** The written bytes in memory of their own. A view would keep the writer's slab, which the cache does not count. */
export function takeExact(out: JuteWriter): Buffer {
  return Buffer.from(new Uint8Array(out.take()).buffer);
}
