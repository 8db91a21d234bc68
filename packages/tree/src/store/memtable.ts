/**
 * Rows in one buffer, with an index of their offsets in key order. The garbage collector sees two objects, however many
 * rows there are. **Invariant**: the bytes of a row never change once its writer has filled them, so views of them
 * stay valid.
 */
import { NAME_KEY_BYTES_MAX } from "./schema.ts";

/**
 * From either bound on, a memtable is full. An insertion moves a part of the index, which takes microseconds at this
 * many rows.
 */
const FULL = { rows: 1 << 15, bytes: 16 << 20 };
const FIRST = { rows: 64, bytes: 4096 };

/** A row: bytes of the key u16, bytes of the value u16, whether it hides an older row u8, the key, the value. */
const HEAD = { keyBytes: 0, valueBytes: 2, hides: 4, bytes: 5 };
const VALUE_BYTES_MAX = 0xffff;

/** The key that is being compared, so that it can be read in words. It is longer than any key of a row. */
const probe = new Uint8Array(2 * NAME_KEY_BYTES_MAX);
const wordsOfProbe = new DataView(probe.buffer);

export class Memtable {
  /** How many keys have a row. Their positions are 0 to `count` − 1. */
  count = 0;
  /** How many of them hide an older row. */
  hidingCount = 0;
  /** Includes the rows that were replaced. */
  usedBytes = 0;
  private bytes: Buffer = Buffer.alloc(0);
  private words: DataView = new DataView(this.bytes.buffer);
  private offsets = new Uint32Array(0);

  /** @param expectedBytes - How much the first row allocates, so that the buffer rarely has to grow. */
  constructor(private readonly expectedBytes = 0) {}

  get isFull(): boolean {
    return this.count >= FULL.rows || this.usedBytes >= FULL.bytes;
  }

  /** The value, null for a tombstone, or undefined if the key has no row. */
  get(key: Uint8Array): Buffer | null | undefined {
    const position = this.count === 0 ? -1 : this.search(key);
    return position < 0 ? undefined : this.valueAt(position);
  }

  /** Adds the row of a key that has no value, here or below. The caller fills the value that is returned. */
  create(key: Uint8Array, valueBytes: number): Buffer {
    // An empty value would read as a tombstone, and the length of a longer one would wrap around.
    if (valueBytes < 1 || valueBytes > VALUE_BYTES_MAX) throw new Error(`a row with a value of ${valueBytes} bytes`);
    const position = this.search(key);
    if (position >= 0 && !this.isTombstoneAt(position)) throw new Error("create of a row that exists");
    // A row that replaces a tombstone hides what that has hidden.
    this.put(position, key, valueBytes, position >= 0);
    return this.bytes.subarray(this.usedBytes - valueBytes, this.usedBytes);
  }

  /** Deletes a key that has a value, here or below. A row that hides nothing leaves no tombstone. */
  delete(key: Uint8Array): void {
    const position = this.search(key);
    if (position >= 0 && this.isTombstoneAt(position)) throw new Error("delete of a row that is deleted");
    // mutation: tombstone-hides-older-row
    if (position < 0 || this.bytes[(this.offsets[position] as number) + HEAD.hides] === 1)
      this.put(position, key, 0, true);
    else this.offsets.copyWithin(position, position + 1, this.count--);
  }

  /** The position of the first row whose key is not below this one, or `count`. */
  positionOf(key: Uint8Array): number {
    const position = this.search(key);
    return position < 0 ? ~position : position;
  }

  keyAt(position: number): Buffer {
    const row = this.offsets[position] as number;
    return this.bytes.subarray(row + HEAD.bytes, row + HEAD.bytes + this.words.getUint16(row + HEAD.keyBytes));
  }

  /** Null for a tombstone. */
  valueAt(position: number): Buffer | null {
    const row = this.offsets[position] as number;
    const start = row + HEAD.bytes + this.words.getUint16(row + HEAD.keyBytes);
    const length = this.words.getUint16(row + HEAD.valueBytes);
    return length === 0 ? null : this.bytes.subarray(start, start + length);
  }

  /** Negative if the row's key is below `key`, and 0 if they are equal. */
  compareAt(position: number, key: Uint8Array): number {
    return this.compareToProbe(position, setProbe(key));
  }

  private isTombstoneAt(position: number): boolean {
    return this.words.getUint16((this.offsets[position] as number) + HEAD.valueBytes) === 0;
  }

  /** The key's position, or the complement of the position that it would get. */
  private search(key: Uint8Array): number {
    const length = setProbe(key);
    let low = 0;
    for (let high = this.count; low < high;) {
      const middle = (low + high) >>> 1;
      const order = this.compareToProbe(middle, length);
      if (order === 0) return middle;
      if (order < 0) low = middle + 1;
      else high = middle;
    }
    return ~low;
  }

  private compareToProbe(position: number, probeBytes: number): number {
    const { words } = this;
    const row = this.offsets[position] as number;
    const keyBytes = words.getUint16(row + HEAD.keyBytes);
    const shared = Math.min(keyBytes, probeBytes);
    const key = row + HEAD.bytes;
    let at = 0;
    // Big-endian words without a sign are in the order of their bytes.
    for (; at + 4 <= shared; at += 4) {
      const own = words.getUint32(key + at);
      const other = wordsOfProbe.getUint32(at);
      if (own !== other) return own < other ? -1 : 1;
    }
    for (; at < shared; at++) {
      const difference = words.getUint8(key + at) - (probe[at] as number);
      if (difference !== 0) return difference;
    }
    return keyBytes - probeBytes;
  }

  /** @param found - What {@link search} has returned for the key. */
  private put(found: number, key: Uint8Array, valueBytes: number, hides: boolean): void {
    // A search cuts a key at the probe's length, and would take a longer one for this row's.
    if (key.length >= probe.length) throw new Error(`a row with a key of ${key.length} bytes`);
    const row = this.reserve(HEAD.bytes + key.length + valueBytes);
    this.words.setUint16(row + HEAD.keyBytes, key.length);
    this.words.setUint16(row + HEAD.valueBytes, valueBytes);
    this.bytes[row + HEAD.hides] = hides ? 1 : 0;
    this.bytes.set(key, row + HEAD.bytes);
    if (found < 0) this.openPosition(~found);
    if (found < 0 && hides) this.hidingCount++;
    this.offsets[found < 0 ? ~found : found] = row;
  }

  private reserve(rowBytes: number): number {
    const row = this.usedBytes;
    this.usedBytes += rowBytes;
    if (this.usedBytes <= this.bytes.length) return row;
    const wanted = Math.max(FIRST.bytes, this.expectedBytes, 2 * row);
    const larger = Buffer.allocUnsafeSlow(Math.min(wanted, FULL.bytes) + rowBytes);
    this.bytes.copy(larger, 0, 0, row);
    this.bytes = larger;
    this.words = new DataView(larger.buffer);
    return row;
  }

  private openPosition(position: number): void {
    if (this.count === this.offsets.length) {
      const larger = new Uint32Array(Math.max(FIRST.rows, 2 * this.count));
      larger.set(this.offsets);
      this.offsets = larger;
    }
    this.offsets.copyWithin(position + 1, position, this.count++);
  }
}

/** Returns how many bytes it has taken. The rest of a longer key could not change a comparison. */
function setProbe(key: Uint8Array): number {
  const taken = key.length <= probe.length ? key : key.subarray(0, probe.length);
  probe.set(taken);
  return taken.length;
}
