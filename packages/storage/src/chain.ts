/**
 * The checksums of the log: of a payload, of a few words, and the chain, which covers an entry and all before it.
 * Two members compare chains to know that their logs are the same up to an entry.
 */
import { crc32 as nativeCrc32 } from "node:zlib";
import type { LogEntry } from "./log.ts";

/** The fields of an entry that its chain covers. The other fields of a record concern the disk and not the entry. */
export type Chained = Pick<LogEntry, "index" | "epoch" | "counter" | "kind" | "payload">;

/**
 * The chain of `entry`, when `previous` is the chain of the entry before it. It is the CRC-32 of eight little-endian
 * words: previous chain, index (low, high), epoch, counter, kind, length of the payload, and CRC-32 of the payload. The
 * payload enters as its own checksum. The log needs both checksums for its record, and so reads the payload only once.
 */
export function chainOf(previous: number, entry: Chained): number {
  return chainWith(previous, entry, checksumOf(entry.payload));
}

/**
 * Where a long payload that never changes keeps its CRC-32. `@rookery/protocol` knows the same key, and derives the
 * checksums of frames from it. A copy, or another view of the same bytes, does not have it.
 */
const KNOWN = Symbol.for("rookery.crc32");
const KNOWN_BYTES_MIN = 16 << 10;

/** Like {@link chainOf}, for a payload that never changes afterwards. A long one is not summed again. */
export function chainOfFinal(previous: number, entry: Chained): number {
  const { payload } = entry;
  const value = checksumOfPayload(payload);
  if (payload.length >= KNOWN_BYTES_MIN) Object.defineProperty(payload, KNOWN, { value });
  return chainWith(previous, entry, value);
}

/** The CRC-32 that a payload had when it was proposed or received, or else its present one. */
export function checksumOfPayload(payload: Uint8Array): number {
  const known = payload.length < KNOWN_BYTES_MIN ? undefined : (Reflect.get(payload, KNOWN) as number | undefined);
  return known ?? checksumOf(payload);
}

/** Like {@link chainOf}, for a caller that already has the payload's checksum. */
export function chainWith(previous: number, entry: Chained, payloadChecksum: number): number {
  let crc = word(-1, previous);
  crc = word(crc, entry.index);
  crc = word(crc, entry.index / 0x1_0000_0000);
  crc = word(crc, entry.epoch);
  crc = word(crc, entry.counter);
  crc = word(crc, entry.kind);
  crc = word(crc, entry.payload.length);
  crc = word(crc, payloadChecksum);
  return ~crc >>> 0;
}

/** The longest input that is summed here. The native call has a fixed cost, which short inputs do not repay. */
const JS_CRC_BYTES_MAX = 512;
const copy = new Uint8Array(JS_CRC_BYTES_MAX);
const wordsOfCopy = new DataView(copy.buffer);

/** CRC-32, as zlib computes it, as an unsigned number. */
export function checksumOf(bytes: Uint8Array): number {
  const { length } = bytes;
  if (length > JS_CRC_BYTES_MAX) return nativeCrc32(bytes);
  copy.set(bytes);
  let crc = -1;
  let at = 0;
  for (; at + 8 <= length; at += 8)
    crc = sliced(crc ^ wordsOfCopy.getInt32(at, true), 4 * 256) ^ sliced(wordsOfCopy.getInt32(at + 4, true), 0);
  for (; at < length; at++) crc = (tables[(crc ^ (copy[at] as number)) & 0xff] as number) ^ (crc >>> 8);
  return ~crc >>> 0;
}

/**
 * Feeds the low 32 bits of `value`, lowest byte first, to a running CRC-32. The CRC starts at -1 and is complemented at
 * the end.
 */
export function word(crc: number, value: number): number {
  return sliced(crc ^ value, 0);
}

/** The effect of four bytes. `first` is the offset of the table for the last of them. */
function sliced(bytes: number, first: number): number {
  return (
    (tables[first + 768 + (bytes & 0xff)] as number) ^
    (tables[first + 512 + ((bytes >>> 8) & 0xff)] as number) ^
    (tables[first + 256 + ((bytes >>> 16) & 0xff)] as number) ^
    (tables[first + (bytes >>> 24)] as number)
  );
}

// Slicing by eight: table N holds the effect of a byte that is followed by N zero bytes.
const tables = new Int32Array(8 * 256);
for (let byte = 0; byte < 256; byte++) {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0xedb8_8320 : crc >>> 1;
  tables[byte] = crc;
}
for (let at = 256; at < tables.length; at++) {
  const crc = tables[at - 256] as number;
  tables[at] = (tables[crc & 0xff] as number) ^ (crc >>> 8);
}
