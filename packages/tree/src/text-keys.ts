/**
 * Maps and sets of paths or names that stay fast when these are long or many. V8 hashes a string of more than 16,383
 * characters by its length alone. So all strings of one length would fall into the same bucket. And a Map that grows
 * copies all its entries at once.
 */
import { createHash } from "node:crypto";

const HASHED_CHARS_MAX = 16_383;
/** How many entries a {@link LargeMap} holds in one Map: as a whole, in a part, and in a part of a part. */
const MAP_ENTRIES_MAX = [1 << 14, 1 << 16, Number.POSITIVE_INFINITY] as const;
/** How many texts a {@link TextSet} holds in one Set. */
const CHUNK_MAX = 1 << 17;
const PARTS = 32;
/** The number of bits of a key's hash. */
const HASH_BITS = 10;
/**
 * The part for each hash. The largest part gets nearly twice as many hashes as the smallest. A Map grows when its size
 * passes a power of two, and parts of equal sizes would all do so in the same time slice.
 */
const PART_OF_HASH: Uint8Array = (() => {
  const parts = new Uint8Array(1 << HASH_BITS);
  for (let hash = 0; hash < parts.length; hash++) parts[hash] = PARTS * Math.log2(1 + hash / parts.length);
  return parts;
})();

/** The key that stands for a text in a Map or Set. */
export function keyOf(text: string): string {
  return text.length <= HASHED_CHARS_MAX ? text : longKey(text);
}

/** A string with memory of its own. The way through UTF-8 is quicker, but replaces half a surrogate pair. */
export function copyOf(text: string): string {
  const copy = Buffer.from(text).toString();
  return copy === text ? copy : structuredClone(text);
}

/** The key begins with half a surrogate pair. No text from a client holds one, so the two cannot be equal. */
function longKey(text: string): string {
  return `\ud800${createHash("sha256").update(text).digest("base64")}`;
}

/**
 * A Map from the keys of {@link keyOf} that has no long pause when it grows. Beyond {@link MAP_ENTRIES_MAX} entries, it
 * is held in parts. Entries may come and go while a loop goes over the values. The loop then has those that were there
 * all the time, and perhaps others.
 */
export class LargeMap<V> {
  private all = new Map<string, V>();
  /** Has all entries, if it is there. */
  private parts: readonly LargeMap<V>[] | undefined;
  private sizeOfParts = 0;
  private depth = 0;
  private readonly onDivide: (() => void) | undefined;

  /**
   * @param onDivide - Called when a Map has been replaced by parts. A loop that is under way keeps all of that Map's
   * values alive.
   */
  constructor(onDivide?: () => void) {
    this.onDivide = onDivide;
  }

  get(key: string): V | undefined {
    return this.parts === undefined ? this.all.get(key) : this.partOf(key).get(key);
  }

  set(key: string, value: V): void {
    if (this.parts === undefined) {
      if (this.all.set(key, value).size > (MAP_ENTRIES_MAX[this.depth] as number)) this.divide();
      return;
    }
    const part = this.partOf(key);
    const before = part.size;
    part.set(key, value);
    this.sizeOfParts += part.size - before;
  }

  delete(key: string): boolean {
    if (this.parts === undefined) return this.all.delete(key);
    const had = this.partOf(key).delete(key);
    if (had && --this.sizeOfParts === 0) this.parts = undefined;
    return had;
  }

  get size(): number {
    return this.parts === undefined ? this.all.size : this.sizeOfParts;
  }

  values(): IterableIterator<V> {
    return this.parts === undefined ? this.all.values() : new ValuesOfParts(this.parts.values());
  }

  *entries(): IterableIterator<readonly [string, V]> {
    if (this.parts === undefined) yield* this.all;
    else {
      for (const part of this.parts) yield* part.entries();
    }
  }

  private partOf(key: string): LargeMap<V> {
    const hash = this.depth === 0 ? quickHash(key) : wholeHash(key);
    return this.parts?.[PART_OF_HASH[Math.imul(hash, 0x9e3779b1) >>> (32 - HASH_BITS)] as number] as LargeMap<V>;
  }

  private divide(): void {
    this.parts = Array.from({ length: PARTS }, () => new LargeMap<V>(this.onDivide));
    for (const part of this.parts) part.depth = this.depth + 1;
    for (const [key, value] of this.all) this.partOf(key).all.set(key, value);
    this.sizeOfParts = this.all.size;
    // A loop may be going over the old Map.
    this.all = new Map();
    this.onDivide?.();
  }
}

/**
 * Names in great number mostly differ at the end, or in the middle, as in `/app/17/state`. If they do not, their part
 * is divided again.
 */
function quickHash(key: string): number {
  const end = key.length;
  const middle = end >> 1;
  return (
    key.charCodeAt(end - 1) ^
    (key.charCodeAt(end - 2) << 6) ^
    (key.charCodeAt(end - 3) << 12) ^
    (key.charCodeAt(middle) << 18) ^
    (key.charCodeAt(middle - 1) << 24)
  );
}

/** FNV-1a. */
function wholeHash(key: string): number {
  let hash = 0x811c9dc5 | 0;
  for (let at = 0; at < key.length; at++) hash = Math.imul(hash ^ key.charCodeAt(at), 0x01000193);
  return hash;
}

/** A generator would take several times as long per value. */
class ValuesOfParts<V> implements IterableIterator<V> {
  private readonly parts: Iterator<{ values(): Iterator<V> }>;
  private values: Iterator<V> = [].values();

  constructor(parts: Iterator<{ values(): Iterator<V> }>) {
    this.parts = parts;
  }

  next(): IteratorResult<V, undefined> {
    for (;;) {
      const next = this.values.next();
      if (next.done !== true) return next;
      const part = this.parts.next();
      if (part.done === true) return next;
      this.values = part.value.values();
    }
  }

  [Symbol.iterator](): this {
    return this;
  }
}

/** A Map with the methods that the tree needs. It also returns long texts as they were, and not their keys. */
export class TextMap<V> {
  private readonly short = new LargeMap<V>();
  private long: Map<string, readonly [string, V]> | undefined;

  get(text: string): V | undefined {
    return text.length <= HASHED_CHARS_MAX ? this.short.get(text) : this.long?.get(longKey(text))?.[1];
  }

  set(text: string, value: V): void {
    if (text.length <= HASHED_CHARS_MAX) {
      this.short.set(text, value);
      return;
    }
    this.long ??= new Map();
    this.long.set(longKey(text), [text, value]);
  }

  delete(text: string): void {
    if (text.length <= HASHED_CHARS_MAX) this.short.delete(text);
    else this.long?.delete(longKey(text));
  }

  get size(): number {
    return this.short.size + (this.long?.size ?? 0);
  }

  *[Symbol.iterator](): IterableIterator<readonly [string, V]> {
    yield* this.short.entries();
    if (this.long !== undefined) yield* this.long.values();
  }
}

/**
 * A Set that has no long pause when it grows. A loop gets the short texts in the order of their insertion, and then the
 * long ones.
 */
export class TextSet extends Set<string> {
  /** The short texts that were added when this Set itself was full, in chunks. None of them is empty. */
  private more: Set<string>[] | undefined;
  private long: Map<string, string> | undefined;

  override add(text: string): this {
    if (text.length > HASHED_CHARS_MAX) {
      this.long ??= new Map();
      this.long.set(longKey(text), text);
    } else if (this.more === undefined && super.size < CHUNK_MAX) {
      super.add(text);
    } else if (!this.has(text)) {
      this.more ??= [];
      const last = this.more.at(-1);
      if (last !== undefined && last.size < CHUNK_MAX) last.add(text);
      else this.more.push(new Set([text]));
    }
    return this;
  }

  override has(text: string): boolean {
    if (text.length > HASHED_CHARS_MAX) return this.long?.has(longKey(text)) === true;
    return super.has(text) || this.chunkOf(text) !== undefined;
  }

  override delete(text: string): boolean {
    if (text.length > HASHED_CHARS_MAX) return this.long?.delete(longKey(text)) === true;
    if (super.delete(text)) return true;
    const chunk = this.chunkOf(text);
    if (chunk === undefined) return false;
    chunk.delete(text);
    if (chunk.size > 0) return true;
    const left = this.more?.filter((one) => one !== chunk);
    this.more = left?.length === 0 ? undefined : left;
    return true;
  }

  override clear(): void {
    super.clear();
    this.more = undefined;
    this.long = undefined;
  }

  override get size(): number {
    let size = super.size + (this.long?.size ?? 0);
    if (this.more !== undefined) {
      for (const chunk of this.more) size += chunk.size;
    }
    return size;
  }

  override [Symbol.iterator](): SetIterator<string> {
    const first = super.values();
    if (this.more === undefined && this.long === undefined) return first;
    const parts = [{ values: () => first }, ...(this.more ?? []), ...(this.long === undefined ? [] : [this.long])];
    return new ValuesOfParts<string>(parts.values()) as IterableIterator<string> as SetIterator<string>;
  }

  override values(): SetIterator<string> {
    return this[Symbol.iterator]();
  }

  override keys(): SetIterator<string> {
    return this[Symbol.iterator]();
  }

  override *entries(): SetIterator<[string, string]> {
    for (const text of this) yield [text, text];
  }

  override forEach(visit: (value: string, key: string, set: Set<string>) => void, self?: unknown): void {
    for (const text of this) visit.call(self, text, text, this);
  }

  private chunkOf(text: string): Set<string> | undefined {
    if (this.more === undefined) return undefined;
    for (const chunk of this.more) {
      if (chunk.has(text)) return chunk;
    }
    return undefined;
  }
}
