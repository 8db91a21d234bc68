/** The ends that a log can have, and how recovery tells them apart (`packages/consensus/DESIGN.md` §13.2). */
import type { File } from "./files.ts";
import { ALIGNMENT, decodeRecord, RECORD_MAGIC } from "./record.ts";
import type { Segment } from "./segment.ts";

/** What the last segment holds behind its last good record. */
export interface Behind {
  /** The distance to the last byte that is not zero. */
  readonly bytes: number;
  /** A good record that was written when the first missing entry was on the medium. */
  readonly witness?: { readonly index: number; readonly offset: number };
}

export interface Findings extends Behind {
  /** Index of the first missing entry. */
  readonly bad: number;
  /**
   * Entries up to here were on the medium, by a header, an orderly close or the applied state. The commit hint proves nothing: a
   * follower that catches up writes entries that others committed long ago.
   */
  readonly proven: number;
  /** The mark of an orderly close names this end. */
  readonly isMarked: boolean;
  readonly hasTornHeader: boolean;
}

export type End = { readonly is: "closed" | "whole" | "torn" } | { readonly is: "damaged"; readonly why: string };

/**
 * The first row that fits decides. A bad record is a torn write only if nothing proves that it was once whole.
 *
 * | End     | Found                                    | Recovery                                           |
 * | ------- | ---------------------------------------- | -------------------------------------------------- |
 * | damaged | the log ends before a proven entry       | refuses the folder, and changes nothing            |
 * | damaged | a witness lies behind the bad record     | the same                                           |
 * | torn    | other bytes, or half a segment header    | cuts them, and goes on as for a whole end          |
 * | closed  | zeros, and the mark of an orderly close  | goes on in the same segment                        |
 * | whole   | zeros                                    | copies what is not proven into a new generation    |
 */
export function endOf({ bad, proven, witness, bytes, hasTornHeader, isMarked }: Findings): End {
  if (proven >= bad) return { is: "damaged", why: `the log once held entries up to ${proven} and ends here` };
  if (witness !== undefined) {
    const record = `a good record of entry ${witness.index} at offset ${witness.offset}`;
    return { is: "damaged", why: `${record} was written when entry ${bad} was whole` };
  }
  if (bytes > 0 || hasTornHeader) return { is: "torn" };
  return { is: isMarked ? "closed" : "whole" };
}

export const SCAN_BYTES = 1024 * 1024;
export const ZEROS = Buffer.alloc(SCAN_BYTES);

/** Looks at everything from offset `from` on, where the record of entry `bad` would begin. */
export async function lookBehind(file: File, { header, size }: Segment, from: number, bad: number): Promise<Behind> {
  const bytes = (await lastByte(file, from, size)) - from;
  const window = Buffer.allocUnsafeSlow(bytes > 0 ? SCAN_BYTES : 0);
  for (let base = from; base < from + bytes; base += SCAN_BYTES) {
    const got = await file.read(window, base);
    for (let at = 0; at + ALIGNMENT <= got; at += ALIGNMENT) {
      if (window.readUInt16LE(at) !== RECORD_MAGIC) continue;
      const offset = base + at;
      let record = decodeRecord(window.subarray(0, got), at, header.salt, size);
      while (typeof record === "object" && "more" in record && offset + record.more <= size) {
        const whole = Buffer.alloc(record.more);
        await file.read(whole, offset);
        record = decodeRecord(whole, 0, header.salt, size);
      }
      if (typeof record !== "object" || "more" in record || record.generation !== header.generation) continue;
      if (record.ackedThrough >= bad) return { bytes, witness: { index: record.entry.index, offset } };
    }
  }
  return { bytes };
}

/** The offset behind the last byte that is not zero, at or after `from`. */
export async function lastByte(file: File, from: number, size: number): Promise<number> {
  const chunk = Buffer.allocUnsafeSlow(Math.max(0, Math.min(SCAN_BYTES, size - from)));
  let end = from;
  for (let at = from; at < size; at += SCAN_BYTES) {
    const got = await file.read(chunk.subarray(0, Math.min(SCAN_BYTES, size - at)), at);
    // Compare the whole chunk first. That runs at 10 GB/s, so an unused segment of 64 MiB takes about 15 ms, reading included.
    if (chunk.compare(ZEROS, 0, got, 0, got) === 0) continue;
    let tail = got;
    while (tail > 0 && chunk[tail - 1] === 0) tail--;
    end = at + tail;
  }
  return end;
}
