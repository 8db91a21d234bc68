/**
 * One file of the log: what is known about it, and how to read its records in order without holding them all in memory.
 */

import { type LogPosition, StorageError } from "@rookery/storage";
import { positionOf } from "@rookery/storage/internal";
import type { File } from "../directory/files.ts";
import { firstIndexWhere } from "../runs/order.ts";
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
  inode?: bigint | undefined;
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
  segment.marks.push({ offset, previous: positionOf(previous) });
}

/** The last mark at or before the record of `index`. */
export function markFor(segment: Segment, index: number): Mark {
  const { marks } = segment;
  const after = firstIndexWhere(marks.length, (at) => (marks[at] as Mark).previous.index >= index);
  return marks[Math.max(0, after - 1)] as Mark;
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
export async function walk(file: File, ...walked: Parameters<typeof walking>): Promise<Stop> {
  const steps = walking(...walked);
  let step = steps.next();
  while (step.done !== true) step = steps.next(await file.read(step.value.into, step.value.offset));
  return step.value;
}

/** Like {@link walk}, but synchronous. */
export function walkSync(file: File, ...walked: Parameters<typeof walking>): Stop {
  const steps = walking(...walked);
  let step = steps.next();
  while (step.done !== true) step = steps.next(file.readSync(step.value.into, step.value.offset));
  return step.value;
}

/** Yields each read that it needs, and expects the number of bytes that were read. */
function* walking(
  segment: Segment,
  start: Mark,
  lastIndex: number,
  visit: (record: Record, offset: number) => boolean | void,
): Generator<{ readonly into: Buffer; readonly offset: number }, Stop, number> {
  const { salt, generation } = segment.header;
  let { offset, previous: last } = start;
  const stop = (why: Stop["why"]): Stop => ({ why, offset, last });
  for (let wantedBytes = CHUNK_BYTES; ;) {
    // Each chunk needs its own buffer, since payloads become views of it.
    const into = Buffer.allocUnsafeSlow(Math.max(0, Math.min(wantedBytes, segment.size - offset)));
    const chunk = into.subarray(0, yield { into, offset });
    // A short read means that the file ends here. Use that as its size, or the walk would ask for the same bytes
    // forever.
    const size = chunk.length < into.length ? offset + chunk.length : segment.size;
    for (let at = 0; ;) {
      if (last.index >= lastIndex) return stop("reached");
      const record = decodeRecord(chunk, at, salt, size);
      if (record === "end" || record === "bad") return stop(record);
      if ("more" in record) {
        // A record that would reach beyond the end of the file was never complete.
        if (offset + record.more > size) return stop(isZero(chunk, at, chunk.length) ? "end" : "bad");
        wantedBytes = Math.max(CHUNK_BYTES, record.more);
        break;
      }
      if (!continues(last, generation, record)) return stop("bad");
      mark(segment, offset, last);
      last = positionOf(record.entry);
      at += record.bytes;
      offset += record.bytes;
      if (visit(record, offset - record.bytes) === false) return stop("reached");
    }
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
