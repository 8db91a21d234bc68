/**
 * The index of a run: its sorted keys, where their values lie, and a hash table. It is stored as it is used, so a start
 * builds nothing. Layout, for n rows, in the machine's byte order like LMDB's file:
 *
 *   key offsets u32 × (n + 1)   value offsets u32 × (n + 1)   hash slots u32 × 2^k   kinds u8 × n   keys
 *
 * Each key begins with the number of its table. A slot has its row + 1 in the low k bits, and the hash's other bits.
 */
import { compareBytes } from "./order.ts";

/** What a run knows of a row: its value; that it is deleted; or that the base has its newest state, present or not. */
export const KIND = { value: 0, deleted: 1, inBase: 2 } as const;
export type Kind = (typeof KIND)[keyof typeof KIND];

export function hashOf(table: number, bytes: Uint8Array, from = 0, to: number = bytes.length): number {
  let hash = 0x811c9dc5 ^ table;
  for (let at = from; at < to; at++) hash = Math.imul(hash ^ (bytes[at] as number), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return hash ^ (hash >>> 13);
}

/** @param keyBytes - The length of all keys, without their tables. */
export function indexBytesFor(count: number, keyBytes: number): number {
  return 4 * (2 * (count + 1) + slotsFor(count)) + 2 * count + keyBytes;
}

function slotsFor(count: number): number {
  return 2 ** Math.ceil(Math.log2(1.5 * count + 1));
}

export class RunIndex {
  readonly count: number;
  readonly bytes: Buffer;
  readonly keyWords: DataView;
  readonly #keyAt: Uint32Array;
  readonly #valueAt: Uint32Array;
  readonly #slots: Int32Array;
  readonly #kinds: Uint8Array;
  readonly #keys: Buffer;

  /** @param bytes - A stored index, or zeros for {@link add}. */
  constructor(count: number, bytes: ArrayBuffer) {
    const slots = slotsFor(count);
    const kindsAt = 4 * (2 * (count + 1) + slots);
    this.count = count;
    this.bytes = Buffer.from(bytes);
    this.#keyAt = new Uint32Array(bytes, 0, count + 1);
    this.#valueAt = new Uint32Array(bytes, 4 * (count + 1), count + 1);
    this.#slots = new Int32Array(bytes, 8 * (count + 1), slots);
    this.#kinds = new Uint8Array(bytes, kindsAt, count);
    this.#keys = this.bytes.subarray(kindsAt + count);
    this.keyWords = new DataView(bytes, kindsAt + count);
  }

  /** Rows must be added in order. */
  add(row: number, table: number, key: Uint8Array, kind: Kind, valueBytes: number): void {
    const at = this.#keyAt[row] as number;
    this.#keys[at] = table;
    this.#keys.set(key, at + 1);
    this.#keyAt[row + 1] = at + 1 + key.length;
    this.#valueAt[row + 1] = this.valueAt(row) + valueBytes;
    this.#kinds[row] = kind;
    const slots = this.#slots;
    const mask = slots.length - 1;
    const hash = hashOf(table, key);
    let slot = hash & mask;
    while (slots[slot] !== 0) slot = (slot + 1) & mask;
    slots[slot] = (hash & ~mask) | (row + 1);
  }

  /** The row of a key, or −1. */
  find(hash: number, table: number, key: Uint8Array): number {
    const slots = this.#slots;
    const mask = slots.length - 1;
    for (let at = hash & mask; slots[at] !== 0; at = (at + 1) & mask) {
      const slot = slots[at] as number;
      if (((slot ^ hash) & ~mask) === 0 && this.compare((slot & mask) - 1, table, key) === 0) return (slot & mask) - 1;
    }
    return -1;
  }

  /** The first row at or behind a key; {@link count} if there is none. */
  seek(table: number, key: Uint8Array): number {
    let low = 0;
    for (let high = this.count; low < high;) {
      const middle = (low + high) >>> 1;
      if (this.compare(middle, table, key) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Negative if the row lies before the key. */
  compare(row: number, table: number, key: Uint8Array): number {
    const at = this.#keyAt[row] as number;
    const keys = this.#keys;
    return (
      (keys[at] as number) - table || compareBytes(keys, at + 1, this.#keyAt[row + 1] as number, key, 0, key.length)
    );
  }

  /** Where the row's table and key begin in {@link keyWords}. They end where those of the next row begin. */
  keyAt(row: number): number {
    return this.#keyAt[row] as number;
  }

  hashAt(row: number): number {
    return hashOf(this.tableOf(row), this.#keys, (this.#keyAt[row] as number) + 1, this.#keyAt[row + 1]);
  }

  tableOf(row: number): number {
    return this.#keys[this.#keyAt[row] as number] as number;
  }

  /** A view that stays valid. */
  keyOf(row: number): Buffer {
    return this.#keys.subarray((this.#keyAt[row] as number) + 1, this.#keyAt[row + 1]);
  }

  kindOf(row: number): Kind {
    return this.#kinds[row] as Kind;
  }

  /** Where the row's value begins in the run's file. It ends where that of the next row begins. */
  valueAt(row: number): number {
    return this.#valueAt[row] as number;
  }
}
