/** The ends that a log can have, and how recovery tells them apart (`packages/consensus/DESIGN.md` §13.2). */
import type { LogPosition } from "@rookery/storage";
import type { File } from "../directory/files.ts";
import { ALIGNMENT, continues, decodeRecord, isStale, RECORD_MAGIC, type Record } from "./record.ts";
import type { Segment, Stop } from "./segment.ts";
import { isReused } from "./segment-names.ts";

/** What the last segment holds behind its last good record. */
export interface Behind {
  /** The distance to the last byte that is not zero. In a reused segment, to the end of the last new record. */
  readonly bytes: number;
  /** Good records, of the write that the first missing entry belongs to. */
  readonly records: readonly Record[];
  /** A good record that was written when the first missing entry was durable. */
  readonly witness?: { readonly index: number; readonly offset: number };
}

export interface Findings extends Omit<Behind, "records"> {
  /** Index of the first entry that the segments lack. */
  readonly bad: number;
  /**
   * The segments had the entries up to here on the medium, by a header, a side write or an orderly close. The commit
   * hint proves nothing: a follower that catches up writes entries that others committed long ago.
   */
  readonly proven: number;
  /** Index of the last entry that {@link continuation} has found. `bad - 1` without any. */
  readonly last: number;
  /** Index of the last entry that the state holds. */
  readonly applied: number;
  /** The clean-shutdown marker names this end. */
  readonly isMarked: boolean;
  readonly hasTornHeader: boolean;
}

export type End =
  { readonly is: "closed" | "intact" | "torn" | "continued" } | { readonly is: "corrupt"; readonly why: string };

/**
 * The first row that fits decides. A bad record is a torn write only if nothing proves that it was once intact.
 *
 * | End       | Found                                   | Recovery                                                |
 * | --------- | --------------------------------------- | ------------------------------------------------------- |
 * | corrupt   | the segments end before a proven entry  | refuses the directory, and changes nothing              |
 * | corrupt   | the log ends before the state           | the same                                                |
 * | corrupt   | a witness lies behind the bad record    | the same                                                |
 * | continued | side files hold the next entries        | takes them, and goes on as for a torn end               |
 * | torn      | other bytes, or half a segment header   | cuts them, and goes on as for an intact end             |
 * | closed    | zeros, and the clean-shutdown marker    | goes on in the same segment                             |
 * | intact    | zeros                                   | copies what is not proven into a new generation         |
 *
 * A new generation has a new salt. So no record that was left behind, in a segment or a side file, counts after a later
 * crash.
 */
export function endOf({ bad, proven, last, applied, witness, bytes, hasTornHeader, isMarked }: Findings): End {
  if (proven >= bad || applied > last)
    return { is: "corrupt", why: `the log once held entries up to ${Math.max(proven, applied)} and ends here` };
  if (witness !== undefined) {
    const record = `a good record of entry ${witness.index} at offset ${witness.offset}`;
    return { is: "corrupt", why: `${record} was written when entry ${bad} was whole` };
  }
  if (last >= bad) return { is: "continued" };
  if (bytes > 0 || hasTornHeader) return { is: "torn" };
  return { is: isMarked ? "closed" : "intact" };
}

/** Those of the records that follow `last` without a gap, in order. Any copy of an entry will do. */
export function continuation(last: LogPosition, generation: number, records: readonly Record[]): Record[] {
  const byIndex = new Map(records.map((record) => [record.entry.index, record]));
  const found: Record[] = [];
  for (let at = last; ;) {
    const next = byIndex.get(at.index + 1);
    if (next === undefined || !continues(at, generation, next)) return found;
    found.push(next);
    at = next.entry;
  }
}

export const SCAN_BYTES = 1024 * 1024;
const MAGIC_IN_MEMORY = new Uint16Array(Uint8Array.of(RECORD_MAGIC & 0xff, RECORD_MAGIC >> 8).buffer)[0];
const ZEROS = Buffer.alloc(SCAN_BYTES);

/** Scans everything behind the point where a walk of the last segment has stopped. */
export async function scanBehind(file: File, { path, header, size }: Segment, stop: Stop): Promise<Behind> {
  const from = stop.offset;
  const bad = stop.last.index + 1;
  const end = isReused(path) ? size : await lastByte(file, from, size);
  let bytes = isReused(path) ? (stop.why === "bad" ? ALIGNMENT : 0) : end - from;
  const records: Record[] = [];
  for (let base = from; base < end; base += SCAN_BYTES) {
    const window = Buffer.allocUnsafeSlow(Math.min(SCAN_BYTES, size - base));
    const got = await file.read(window, base);
    const halves = new Uint16Array(window.buffer, 0, got >> 1);
    for (let at = 0; at + ALIGNMENT <= got; at += ALIGNMENT) {
      if (halves[at >> 1] !== MAGIC_IN_MEMORY || isStale(window, at, header.generation, bad)) continue;
      const offset = base + at;
      let record = decodeRecord(window.subarray(0, got), at, header.salt, size);
      while (typeof record === "object" && "more" in record && offset + record.more <= size) {
        const whole = Buffer.alloc(record.more);
        await file.read(whole, offset);
        record = decodeRecord(whole, 0, header.salt, size);
      }
      if (typeof record !== "object" || "more" in record || record.generation !== header.generation) continue;
      if (record.ackedThrough >= bad) return { bytes, records, witness: { index: record.entry.index, offset } };
      records.push(record);
      if (isReused(path)) bytes = offset + record.bytes - from;
    }
  }
  return { bytes, records };
}

/** The offset behind the last byte that is not zero, at or after `from`. */
export async function lastByte(file: File, from: number, size: number): Promise<number> {
  const chunk = Buffer.allocUnsafeSlow(Math.max(0, Math.min(SCAN_BYTES, size - from)));
  let end = from;
  for (let at = from; at < size; at += SCAN_BYTES) {
    const got = await file.read(chunk.subarray(0, Math.min(SCAN_BYTES, size - at)), at);
    // Compare the whole chunk first. That runs at 10 GB/s, so an unused segment of 64 MiB takes about 15 ms, reading
    // included.
    if (chunk.compare(ZEROS, 0, got, 0, got) === 0) continue;
    let tail = got;
    while (tail > 0 && chunk[tail - 1] === 0) tail--;
    end = at + tail;
  }
  return end;
}
