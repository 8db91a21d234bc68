/** A table on disk that is filled first, and then read by key. Memory has a cache, and one key for each block. */
import { SLICE_BYTES } from "../steps.ts";
import { RunReader, RunWriter } from "./runs.ts";
import type { Scratch, Spool } from "./scratch.ts";
import { Sorter } from "./sorter.ts";

const BLOCK_BYTES = 2048;
const CACHE_BYTES_MAX = 4 << 20;
/** The memory of a cached key beside its values. */
const ENTRY_BYTES = 512;

export class Lookup {
  readonly #spool: Spool;
  #sorter: Sorter | undefined;
  readonly #firstKeys: string[] = [];
  readonly #starts: number[] = [];
  readonly #cache = new Map<string, readonly Buffer[]>();
  #cacheBytes = 0;

  constructor(scratch: Scratch) {
    this.#spool = scratch.spool();
    this.#sorter = new Sorter(scratch);
  }

  /** Must not be called after {@link seal}. */
  add(key: string, value: Uint8Array): void {
    (this.#sorter as Sorter).add(key, value);
  }

  /** The values of a key, in the order in which they were added. */
  get(key: string): readonly Buffer[] {
    const cached = this.#cache.get(key);
    if (cached !== undefined) return cached;
    if (this.#sorter !== undefined) throw new Error("a lookup was read before it was sealed");
    if (this.#cacheBytes > CACHE_BYTES_MAX) {
      this.#cache.clear();
      this.#cacheBytes = 0;
    }
    const values: Buffer[] = [];
    const run = { start: this.#startFor(key), end: this.#spool.length };
    for (const reader = new RunReader(this.#spool, run, BLOCK_BYTES); reader.next() && reader.key <= key;) {
      if (reader.key !== key) continue;
      values.push(reader.value());
      this.#cacheBytes += reader.bytes;
    }
    this.#cache.set(key, values);
    // A small buffer keeps the memory of its pool alive, of which the reader's window has taken a part.
    this.#cacheBytes += ENTRY_BYTES + BLOCK_BYTES;
    return values;
  }

  /** The start of the last block that begins with a lesser key. */
  #startFor(key: string): number {
    let low = 0;
    for (let high = this.#firstKeys.length; high - low > 1;) {
      const middle = (low + high) >>> 1;
      if ((this.#firstKeys[middle] as string) < key) low = middle;
      else high = middle;
    }
    return this.#starts[low] ?? 0;
  }

  /** Must be called once, before {@link get}. */
  async seal(): Promise<void> {
    const sorter = this.#sorter as Sorter;
    let sliceEnd = SLICE_BYTES;
    const writer = new RunWriter(this.#spool);
    const records = sorter.sorted();
    for (let next = 0; records.top !== undefined; records.advance()) {
      const { top } = records;
      if (writer.position >= next) {
        this.#firstKeys.push(top.key);
        this.#starts.push(writer.position);
        next = writer.position + BLOCK_BYTES;
      }
      writer.add(top.key, top.value());
      if (writer.position < sliceEnd) continue;
      sliceEnd = writer.position + SLICE_BYTES;
      await new Promise(setImmediate);
    }
    writer.end();
    sorter.close();
    this.#sorter = undefined;
  }
}
