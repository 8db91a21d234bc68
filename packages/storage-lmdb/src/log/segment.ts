/**
 * One file of the log: what is known about it, and how to read its records in order without holding them all in memory.
 */
import { type LogPosition, StorageError } from "@rookery/storage";
import type { File } from "../directory/files.ts";
import {
  continues,
  decodeRecord,
  decodeSegmentHeader,
  encodeSegmentHeader,
  isZero,
  type Record,
  SEGMENT_HEADER_BYTES,
  type SegmentHeader,
} from "./record.ts";

export interface Segment {
  readonly path: string;
  readonly header: SegmentHeader;
  /** Size of the file. */
  size: number;
  /** The last entry of this segment that counts. A newer generation may have replaced the entries behind it. */
  endIndex: number;
  /**
   * A sparse index: the offsets of some entries, in ascending order. The first is that of the segment's first record.
   */
  readonly marks: Mark[];
}

export interface Mark {
  readonly offset: number;
  /** The position before the record at `offset`. */
  readonly previous: LogPosition;
}

/** Distance between two marks, in bytes. A read decodes at most this much in vain. */
const MARK_BYTES = 64 * 1024;
/** How many bytes are read at a time. */
const CHUNK_BYTES = 256 * 1024;

export function segmentOf(path: string, header: SegmentHeader, size: number): Segment {
  return {
    path,
    header,
    size,
    endIndex: header.previous.index,
    marks: [{ offset: SEGMENT_HEADER_BYTES, previous: header.previous }],
  };
}

export function mark(segment: Segment, offset: number, previous: LogPosition): void {
  const last = segment.marks.at(-1) as Mark;
  if (offset < last.offset + MARK_BYTES) return;
  const { index, epoch, counter, chain } = previous;
  segment.marks.push({ offset, previous: { index, epoch, counter, chain } });
}

/** The last mark at or before the record of `index`. */
export function markFor(segment: Segment, index: number): Mark {
  const { marks } = segment;
  let low = 0;
  let high = marks.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((marks[middle] as Mark).previous.index < index) low = middle + 1;
    else high = middle;
  }
  return marks[low > 0 ? low - 1 : 0] as Mark;
}

/**
 * Where a walk stopped, and why. `reached`: at the last entry wanted. `end`: at unwritten zeros. `bad`: at a record
 * that is not what was written.
 */
export interface Stop {
  readonly why: "reached" | "end" | "bad";
  readonly offset: number;
  /** Position of the last good record. */
  readonly last: LogPosition;
}

/**
 * Visits the records of `segment` from `start` on, up to that of `lastIndex` or until `visit` returns false. Checks
 * each record by checksum, index, generation and chain. Reads in chunks, and each payload is a view of its chunk.
 */
export async function walk(
  file: File,
  segment: Segment,
  start: Mark,
  lastIndex: number,
  visit: (record: Record, offset: number) => boolean | void,
): Promise<Stop> {
  const cursor = new Cursor(segment, start, lastIndex, visit);
  let need = CHUNK_BYTES;
  for (;;) {
    const chunk = cursor.chunk(need);
    const stop = cursor.advance(chunk, await file.read(chunk, cursor.offset));
    if (typeof stop !== "number") return stop;
    need = Math.max(CHUNK_BYTES, stop);
  }
}

/** Like {@link walk}, but synchronous. */
export function walkSync(
  file: File,
  segment: Segment,
  start: Mark,
  lastIndex: number,
  visit: (record: Record, offset: number) => boolean | void,
): Stop {
  const cursor = new Cursor(segment, start, lastIndex, visit);
  let need = CHUNK_BYTES;
  for (;;) {
    const chunk = cursor.chunk(need);
    const stop = cursor.advance(chunk, file.readSync(chunk, cursor.offset));
    if (typeof stop !== "number") return stop;
    need = Math.max(CHUNK_BYTES, stop);
  }
}

class Cursor {
  offset: number;
  readonly #segment: Segment;
  readonly #lastIndex: number;
  readonly #visit: (record: Record, offset: number) => boolean | void;
  #last: LogPosition;

  constructor(
    segment: Segment,
    start: Mark,
    lastIndex: number,
    visit: (record: Record, offset: number) => boolean | void,
  ) {
    this.#segment = segment;
    this.offset = start.offset;
    this.#last = start.previous;
    this.#lastIndex = lastIndex;
    this.#visit = visit;
  }

  /**
   * A new buffer for the next chunk, which ends with the file at the latest. Each chunk needs its own buffer, since
   * payloads become views of it.
   */
  chunk(bytes: number): Buffer {
    return Buffer.allocUnsafeSlow(Math.max(0, Math.min(bytes, this.#segment.size - this.offset)));
  }

  /**
   * Visits the records that lie completely in the `got` bytes at `offset`. Returns a number to ask for a chunk of that
   * size at the new offset.
   */
  advance(buffer: Buffer, got: number): Stop | number {
    const chunk = buffer.subarray(0, got);
    const { header } = this.#segment;
    // A short read means that the file ends here. Use that as its size, or the walk would ask for the same bytes
    // forever.
    const size = got < buffer.length ? this.offset + got : this.#segment.size;
    let at = 0;
    for (;;) {
      if (this.#last.index >= this.#lastIndex) return this.#stop("reached");
      const record = decodeRecord(chunk, at, header.salt, size);
      if (record === "end" || record === "bad") return this.#stop(record);
      if ("more" in record) {
        // A record that would reach beyond the end of the file was never complete.
        if (this.offset + record.more > size) return this.#stop(isZero(chunk, at, chunk.length) ? "end" : "bad");
        return record.more;
      }
      if (!continues(this.#last, header.generation, record)) return this.#stop("bad");
      mark(this.#segment, this.offset, this.#last);
      const { index, epoch, counter, chain } = record.entry;
      this.#last = { index, epoch, counter, chain };
      const offset = this.offset;
      at += record.bytes;
      this.offset += record.bytes;
      if (this.#visit(record, offset) === false) return this.#stop("reached");
    }
  }

  #stop(why: Stop["why"]): Stop {
    return { why, offset: this.offset, last: this.#last };
  }
}

export async function readSegmentHeader(file: File): Promise<{ block: Buffer; header: SegmentHeader | undefined }> {
  const block = Buffer.alloc(SEGMENT_HEADER_BYTES);
  await file.read(block, 0);
  return { block, header: decodeSegmentHeader(block) };
}

export function writeSegmentHeader(file: File, header: SegmentHeader): Promise<void> {
  return file.write(encodeSegmentHeader(header), 0);
}

export function corrupt(path: string, offset: number, index: number, what: string): StorageError {
  return new StorageError(
    "CORRUPT",
    `${path} is corrupt at offset ${offset}, in or before log entry ${index}: ${what}. ` +
      "Entries there may have been acknowledged, so nothing was cut or changed.",
  );
}
