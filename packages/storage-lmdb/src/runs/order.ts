/** The order of rows: by table, then by the bytes of their keys. */
import type { StateChange } from "@rookery/storage";
import { Slices } from "../state/slices.ts";

/** Compares two ranges of bytes. For keys this is quicker than `Buffer.compare`, and needs no views. */
export function compareBytes(a: Uint8Array, at: number, end: number, b: Uint8Array, bAt: number, bEnd: number): number {
  const shared = Math.min(end - at, bEnd - bAt);
  for (let n = 0; n < shared; n++) {
    const difference = (a[at + n] as number) - (b[bAt + n] as number);
    if (difference !== 0) return difference;
  }
  return end - at - (bEnd - bAt);
}

/** Like {@link compareBytes}, four bytes at a time. Neighbouring keys share a long prefix. */
export function compareWords(a: DataView, at: number, end: number, b: DataView, bAt: number, bEnd: number): number {
  const shared = Math.min(end - at, bEnd - bAt);
  let n = 0;
  while (n + 4 <= shared && a.getInt32(at + n) === b.getInt32(bAt + n)) n += 4;
  for (; n < shared; n++) {
    const difference = a.getUint8(at + n) - b.getUint8(bAt + n);
    if (difference !== 0) return difference;
  }
  return end - at - (bEnd - bAt);
}

/** The first of `count` indexes at which `test` holds, or `count`. It must hold for all later indexes. */
export function firstIndexWhere(count: number, test: (index: number) => boolean): number {
  let low = 0;
  for (let high = count; low < high;) {
    const middle = (low + high) >>> 1;
    if (test(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/**
 * The last change of each row, in order. Many are sorted over several time slices. It sorts copies of the keys that lie
 * side by side, since the changes are scattered over the heap, and each look at one would miss the processor's cache.
 */
export async function sortedChanges(changes: readonly StateChange[]): Promise<StateChange[]> {
  const count = changes.length;
  const slices = new Slices();
  const keys = new Keys(changes);
  let rows = new Uint32Array(count);
  for (let row = 0; row < count; row++) {
    if (slices.isOver()) await slices.next();
    keys.add(row, changes[row] as StateChange);
    rows[row] = row;
  }
  let merged = new Uint32Array(count);
  for (let width = 1; width < count; width *= 2) {
    for (let from = 0; from < count; from += 2 * width) {
      const end = Math.min(count, from + 2 * width);
      merge(keys, rows, merged, from, Math.min(count, from + width), end);
      if (slices.isOver(end - from)) await slices.next();
    }
    [rows, merged] = [merged, rows];
  }
  const sorted: StateChange[] = [];
  for (let at = 0; at < count; at++) {
    if (slices.isOver()) await slices.next();
    const row = rows[at] as number;
    if (at + 1 === count || keys.compare(row, rows[at + 1] as number) < 0) sorted.push(changes[row] as StateChange);
  }
  return sorted;
}

/** Merges two neighbouring sorted ranges of `rows` into the same place of `into`. Equal rows keep their order. */
function merge(keys: Keys, rows: Uint32Array, into: Uint32Array, from: number, middle: number, end: number): void {
  let a = from;
  let b = middle;
  let at = from;
  if (b < end && keys.compare(rows[b - 1] as number, rows[b] as number) > 0) {
    while (a < middle && b < end)
      into[at++] = rows[keys.compare(rows[a] as number, rows[b] as number) <= 0 ? a++ : b++] as number;
  }
  while (a < middle) into[at++] = rows[a++] as number;
  while (b < end) into[at++] = rows[b++] as number;
}

/** Each key behind the number of its table. */
class Keys {
  readonly #bytes: Uint8Array;
  readonly #words: DataView;
  readonly #at: Uint32Array;

  constructor(changes: readonly StateChange[]) {
    this.#bytes = Buffer.allocUnsafeSlow(changes.reduce((sum, { key }) => sum + 1 + key.length, 0));
    this.#words = new DataView(this.#bytes.buffer);
    this.#at = new Uint32Array(changes.length + 1);
  }

  /** Rows must be added in the order of their numbers. */
  add(row: number, { table, key }: StateChange): void {
    const at = this.#at[row] as number;
    this.#bytes[at] = table;
    this.#bytes.set(key, at + 1);
    this.#at[row + 1] = at + 1 + key.length;
  }

  compare(row: number, other: number): number {
    const words = this.#words;
    const at = this.#at;
    return compareWords(
      words,
      at[row] as number,
      at[row + 1] as number,
      words,
      at[other] as number,
      at[other + 1] as number,
    );
  }
}
