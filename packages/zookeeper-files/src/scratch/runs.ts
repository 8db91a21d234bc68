/**
 * Sorted runs of records in a spool, and their merge. A key is a string of bytes, one to a character, because such
 * strings compare faster than buffers. A record is the lengths of its key and its value, and then both.
 */
import type { Spool } from "./scratch.ts";

const HEAD_BYTES = 8;
const WRITE_BYTES = 128 * 1024;

/** A range of a spool. */
export interface Run {
  readonly start: number;
  readonly end: number;
}

/** A key that sorts as its number does, from 0 to 2⁴⁸−1. */
export function numberKey(number: number): string {
  const high = Math.floor(number / 2 ** 32);
  return String.fromCharCode(
    high >>> 8,
    high & 255,
    number >>> 24,
    (number >>> 16) & 255,
    (number >>> 8) & 255,
    number & 255,
  );
}

export function keyOfBytes(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("latin1");
}

/** Appends one run to a spool. The caller adds the records in the order of their keys. */
export class RunWriter {
  readonly #spool: Spool;
  readonly #start: number;
  readonly #buffer = Buffer.allocUnsafeSlow(WRITE_BYTES);
  #at = 0;

  constructor(spool: Spool) {
    this.#spool = spool;
    this.#start = spool.length;
  }

  /** Where the next record will begin. */
  get position(): number {
    return this.#spool.length + this.#at;
  }

  add(key: string, source: Buffer, from = 0, to = source.length): void {
    const bytes = HEAD_BYTES + key.length + to - from;
    if (this.#at + bytes > WRITE_BYTES) this.#flush();
    const out = bytes > WRITE_BYTES ? Buffer.allocUnsafe(bytes) : this.#buffer;
    const at = this.#at;
    out.writeUInt32LE(key.length, at);
    out.writeUInt32LE(to - from, at + 4);
    out.write(key, at + HEAD_BYTES, "latin1");
    source.copy(out, at + HEAD_BYTES + key.length, from, to);
    if (out === this.#buffer) this.#at += bytes;
    else this.#spool.append(out);
  }

  end(): Run {
    this.#flush();
    return { start: this.#start, end: this.#spool.length };
  }

  #flush(): void {
    if (this.#at > 0) this.#spool.append(this.#buffer.subarray(0, this.#at));
    this.#at = 0;
  }
}

/** Reads one run. A large value is read only when it is asked for, so a merge of many runs holds one at most. */
export class RunReader {
  key = "";
  /** The size of the current record. */
  bytes = 0;
  readonly run: Run;
  readonly #spool: Spool;
  readonly #window: Buffer;
  /** The part of the spool that the window has. */
  #windowStart = 0;
  #windowEnd = 0;
  #position: number;

  constructor(spool: Spool, run: Run, windowBytes: number) {
    this.run = run;
    this.#spool = spool;
    this.#window = Buffer.allocUnsafe(Math.min(windowBytes, run.end - run.start));
    this.#position = run.start;
  }

  /** Moves to the next record, which is the first one at first. Returns false at the end. */
  next(): boolean {
    this.#position += this.bytes;
    this.bytes = 0;
    if (this.#position === this.run.end) return false;
    const head = this.#load(this.#position, HEAD_BYTES);
    const keyBytes = this.#window.readUInt32LE(head);
    this.bytes = HEAD_BYTES + keyBytes + this.#window.readUInt32LE(head + 4);
    const from = this.#position + HEAD_BYTES;
    if (keyBytes > this.#window.length) {
      this.key = this.#copy(from, keyBytes).toString("latin1");
    } else {
      const at = this.#load(from, keyBytes);
      this.key = this.#window.toString("latin1", at, at + keyBytes);
    }
    return true;
  }

  /** A copy of the current record's value. */
  value(): Buffer {
    const from = this.#position + HEAD_BYTES + this.key.length;
    const length = this.#position + this.bytes - from;
    if (length > this.#window.length) return this.#copy(from, length);
    const at = this.#load(from, length);
    const value = Buffer.allocUnsafe(length);
    this.#window.copy(value, 0, at, at + length);
    return value;
  }

  /** Returns where the window has these bytes. */
  #load(position: number, length: number): number {
    if (position < this.#windowStart || position + length > this.#windowEnd) {
      this.#windowStart = position;
      this.#windowEnd = Math.min(position + this.#window.length, this.run.end);
      this.#spool.read(this.#window.subarray(0, this.#windowEnd - position), position);
    }
    return position - this.#windowStart;
  }

  #copy(position: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    this.#spool.read(bytes, position);
    return bytes;
  }
}

/** The records of several runs of one spool, by key. Equal keys come in the order in which they were written. */
export class Merge {
  /** A binary heap. */
  readonly #readers: RunReader[] = [];

  /** The reader that is at the least record. Undefined at the end. */
  get top(): RunReader | undefined {
    return this.#readers[0];
  }

  add(reader: RunReader): void {
    if (!reader.next()) return;
    const readers = this.#readers;
    let at = readers.length;
    for (; at > 0 && isBefore(reader, readers[(at - 1) >> 1] as RunReader); at = (at - 1) >> 1) {
      readers[at] = readers[(at - 1) >> 1] as RunReader;
    }
    readers[at] = reader;
  }

  /** Drops the least record. */
  advance(): void {
    const readers = this.#readers;
    const reader = (this.top?.next() ? readers[0] : readers.pop()) as RunReader;
    if (readers.length === 0) return;
    let at = 0;
    for (let child = 1; child < readers.length; child = 2 * at + 1) {
      if (child + 1 < readers.length && isBefore(readers[child + 1] as RunReader, readers[child] as RunReader)) child++;
      if (isBefore(reader, readers[child] as RunReader)) break;
      readers[at] = readers[child] as RunReader;
      at = child;
    }
    readers[at] = reader;
  }
}

function isBefore(a: RunReader, b: RunReader): boolean {
  return a.key === b.key ? a.run.start < b.run.start : a.key < b.key;
}
