/**
 * Bloom filters of up to 32 runs, side by side: each run has one bit of every word. So one cache line says which of
 * them may have a key, where their hash tables would cost a cache miss each.
 *
 * **Invariant**: bits are only added. A filter is dropped with its last run.
 */
import type { RunIndex } from "./run-index.ts";

/** Words for each row of a run: a new filter has `first`, and takes runs that leave it `least`. */
const WORDS_PER_ROW = { first: 16, least: 8 };
const WORDS_MAX = 1 << 19;
/** Both words of a key lie in a block of this many. */
const BLOCK_WORDS = 16;

/** A run's share of a filter. Runs that follow each other have bits that follow each other, from bit 0 on. */
export interface FilterBit {
  readonly filter: RunFilter;
  readonly number: number;
}

export class RunFilter {
  readonly #words: Int32Array;

  private constructor(rows: number) {
    const words = 2 ** Math.ceil(Math.log2(WORDS_PER_ROW.first * rows));
    this.#words = new Int32Array(Math.max(BLOCK_WORDS, Math.min(WORDS_MAX, words)));
  }

  /** Adds a run's keys to the filter of the run before it, or to a new one. */
  static add(index: RunIndex, before: FilterBit | undefined): FilterBit {
    const { filter, number } =
      before !== undefined && before.number < 31 && before.filter.#takes(index.count)
        ? { filter: before.filter, number: before.number + 1 }
        : { filter: new RunFilter(index.count), number: 0 };
    const words = filter.#words;
    const bit = 1 << number;
    for (let row = 0; row < index.count; row++) {
      const hash = index.hashAt(row);
      const at = hash & (words.length - 1);
      (words[at] as number) |= bit;
      (words[secondOf(at, hash)] as number) |= bit;
    }
    return { filter, number };
  }

  /** The bits of the runs that may have a key with this hash. */
  candidates(hash: number): number {
    const words = this.#words;
    const at = hash & (words.length - 1);
    return (words[at] as number) & (words[secondOf(at, hash)] as number);
  }

  #takes(rows: number): boolean {
    return this.#words.length >= Math.min(WORDS_MAX, WORDS_PER_ROW.least * rows);
  }
}

function secondOf(first: number, hash: number): number {
  return first ^ (hash >>> 28);
}
