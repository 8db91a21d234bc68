/** Finds the subtrees with the most data. There may be more subtrees than memory holds, so their sums go to disk. */
import type { Contents } from "@rookery/backup";
import { keyOfBytes, Scratch, Sorter } from "@rookery/backup/internal";
import { isWithin } from "./log.ts";

export interface Weight {
  readonly path: string;
  znodes: number;
  bytes: number;
}

const HELD_CHARS_MAX = 2 << 20;
const ENTRY_CHARS = 128;
/** The candidates are cut down to those that are wanted when there are so many more. */
const SPARE_CANDIDATES = 4096;

/** The heaviest of `top` and the subtrees up to `depth` levels below it, heaviest first. */
export async function largestIn({ znodes }: Contents, top: string, depth: number, count: number): Promise<Weight[]> {
  using scratch = new Scratch();
  const sums = new Sums(new Sorter(scratch));
  for await (const { path, data } of znodes()) {
    if (!isWithin(path, top)) continue;
    const bytes = data?.length ?? 0;
    sums.add(top, bytes);
    for (let level = 0, end = top.length; level < depth && end < path.length; level++) {
      const slash = path.indexOf("/", end + 1);
      end = slash < 0 ? path.length : slash;
      sums.add(path.slice(0, end), bytes);
    }
  }
  let candidates: Weight[] = [];
  const best = () => candidates.sort((a, b) => b.bytes - a.bytes || b.znodes - a.znodes).slice(0, count);
  for (const weight of sums.all()) {
    if (candidates.push(weight) > 2 * count + SPARE_CANDIDATES) candidates = best();
  }
  return best();
}

class Sums {
  readonly #sorter: Sorter;
  readonly #held = new Map<string, Weight>();
  #heldChars = 0;

  constructor(sorter: Sorter) {
    this.#sorter = sorter;
  }

  add(path: string, bytes: number): void {
    let weight = this.#held.get(path);
    if (weight === undefined) {
      if (this.#heldChars > HELD_CHARS_MAX) this.#flush();
      weight = { path, znodes: 0, bytes: 0 };
      this.#held.set(path, weight);
      this.#heldChars += ENTRY_CHARS + path.length;
    }
    weight.znodes++;
    weight.bytes += bytes;
  }

  /** By path, so that a subtree comes before those within it. */
  *all(): Generator<Weight, void> {
    this.#flush();
    for (const parts = this.#sorter.sorted(); parts.top !== undefined;) {
      const { key } = parts.top;
      const weight = { path: Buffer.from(key, "latin1").toString(), znodes: 0, bytes: 0 };
      for (; parts.top?.key === key; parts.advance()) {
        const value = parts.top.value();
        weight.znodes += value.readDoubleBE(0);
        weight.bytes += value.readDoubleBE(8);
      }
      yield weight;
    }
  }

  #flush(): void {
    for (const { path, znodes, bytes } of this.#held.values()) {
      const at = this.#sorter.reserve(keyOfBytes(Buffer.from(path)), 16);
      this.#sorter.buffer.writeDoubleBE(znodes, at);
      this.#sorter.buffer.writeDoubleBE(bytes, at + 8);
    }
    this.#held.clear();
    this.#heldChars = 0;
  }
}
