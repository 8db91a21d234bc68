/**
 * Reads jute's primitives out of a frame. Every method checks the frame's bounds. So no input can make it read outside
 * the frame, or allocate more than the frame is long.
 *
 * Source: client-protocol specification §1.2; ZooKeeper 3.9, BinaryInputArchive.
 */
import { ProtocolError } from "./protocol-error.ts";

const NOTHING = Buffer.alloc(0);

/**
 * Up to this many bytes a string is put together in JavaScript; above it the native decoder wins.
 * Measured on Node 20.20, ns for 2 / 8 / 12 / 24 / 60 ASCII bytes: in pieces 25 / 40 / 55 / 75 / 150,
 * `utf8Slice` 60 / 65 / 69 / 68 / 70, a scan and `latin1Slice` 59 / 71 / 75 / 88 / 114, `asciiSlice` 60 / 73 / 76
 * / 87 / 117, `String.fromCharCode` a byte 11 / 57 / 92 / 145 / 326. From 13 characters on V8 also makes `+` a rope,
 * and the first lookup by such a string pays for flattening it.
 */
const PIECEWISE_BYTES_MAX = 12;

/**
 * Strings from {@link PIECEWISE_BYTES_MAX} to this many bytes are first looked up in a cache of recent strings, because
 * clients use the same paths repeatedly. A hit saves the native call and, at the string's next lookup in a Map, a new
 * hash. Measured on Node 20.20: a `getData` of one in 1000 paths takes the server 0.64 µs, not 0.76.
 */
const CACHED_BYTES_MAX = 64;
/** A direct-mapped cache of strings, by a hash of their last bytes. A newer string evicts an older one. */
const stringCache: string[] = new Array<string>(4096).fill("");

export class JuteReader {
  /** What is being read. Views returned by `buffer()` and `bytes()` share its memory. */
  source: Buffer;
  /** Where the next read starts, as an index into `source`. */
  position: number;
  /** Where the frame ends, as an index into `source`. */
  end: number;

  constructor(source: Buffer = NOTHING, start = 0, end = source.length) {
    this.source = source;
    this.position = start;
    this.end = end;
  }

  /**
   * Points the reader at another frame: the bytes of `source` from `start` up to `end`. One reader can serve for all
   * frames.
   */
  reset(source: Buffer, start = 0, end = source.length): this {
    this.source = source;
    this.position = start;
    this.end = end;
    return this;
  }

  get remaining(): number {
    return this.end - this.position;
  }

  skip(bytes: number): void {
    this.#advance(bytes);
  }

  /** A signed byte, as jute has it. */
  byte(): number {
    return ((this.source[this.#advance(1)] as number) << 24) >> 24;
  }

  /** Any byte but 0 is true. */
  bool(): boolean {
    return this.source[this.#advance(1)] !== 0;
  }

  int(): number {
    const at = this.#advance(4);
    const b = this.source;
    return (
      ((b[at] as number) << 24) | ((b[at + 1] as number) << 16) | ((b[at + 2] as number) << 8) | (b[at + 3] as number)
    );
  }

  uint(): number {
    return this.int() >>> 0;
  }

  /** A signed 64-bit integer. Where two halves are enough, `int()` and `uint()` avoid the bigint. */
  long(): bigint {
    return this.source.readBigInt64BE(this.#advance(8));
  }

  /** A string, or null for length −1. Malformed UTF-8 becomes U+FFFD, as in ZooKeeper's own reader. */
  string(): string | null {
    const length = this.int();
    if (length <= 0) {
      return length === 0 ? "" : nullOrBadLength(length);
    }
    return textAt(this.source, this.#advance(length), length);
  }

  /** Like `string()`, for places where the protocol does not allow null. Throws `NULL_VALUE` for it. */
  text(): string {
    return this.string() ?? unexpectedNull();
  }

  /**
   * A byte buffer, or null for length −1. It is a **view** of `source`, and no copy. It changes when the owner of
   * `source` reuses that memory. So a caller that needs it after the frame has been handled must copy it.
   */
  buffer(): Uint8Array | null {
    const length = this.int();
    if (length < 0) {
      return nullOrBadLength(length);
    }
    const at = this.#advance(length);
    return this.source.subarray(at, at + length);
  }

  /** Skips a string or a buffer, without making a value of it. */
  skipBuffer(): void {
    const length = this.int();
    if (length > 0) {
      this.#advance(length);
    } else if (length !== 0) {
      nullOrBadLength(length);
    }
  }

  /**
   * The number of elements in a vector, or −1 if the vector is null.
   *
   * @param elementBytesMin - The fewest bytes that an element can take. A count that cannot fit into the bytes left is
   *   refused here. So a false count never determines the size of an array.
   */
  count(elementBytesMin = 4): number {
    const count = this.int();
    if (count < -1 || count * elementBytesMin > this.end - this.position) {
      badCount(count);
    }
    return count;
  }

  #advance(bytes: number): number {
    const at = this.position;
    const next = at + bytes;
    if (next > this.end) {
      truncated(bytes, this.end - at);
    }
    this.position = next;
    return at;
  }
}

/**
 * The method behind `toString("utf8", start, end)`. It takes 69 ns for 20 bytes, where `toString`
 * takes 79. Every Node has it, though it is undocumented.
 */
interface Utf8Source {
  utf8Slice(start: number, end: number): string;
}

function utf8(source: Buffer, start: number, end: number): string {
  return (source as Buffer & Utf8Source).utf8Slice(start, end);
}

/** The text in `length` bytes of UTF-8. */
export function textAt(source: Buffer, start: number, length: number): string {
  if (length > CACHED_BYTES_MAX) return utf8(source, start, start + length);
  return length <= PIECEWISE_BYTES_MAX ? shortText(source, start, length) : cachedText(source, start, length);
}

/** @param length - At least 5. */
function cachedText(source: Buffer, start: number, length: number): string {
  const slot = slotOf(source, start + length, length);
  const text = stringCache[slot] as string;
  if (text.length === length && isAt(text, source, start)) return text;
  const fresh = utf8(source, start, start + length);
  // Cache only ASCII strings: no other has as many characters as bytes, so no other could be a hit.
  if (fresh.length === length) stringCache[slot] = fresh;
  return fresh;
}

/** The cache slot of a string. It hashes the last bytes, where similar paths differ. */
function slotOf(source: Buffer, end: number, length: number): number {
  const last =
    (source[end - 1] as number) |
    ((source[end - 2] as number) << 8) |
    ((source[end - 3] as number) << 16) |
    ((source[end - 4] as number) << 24);
  return (Math.imul(last, 0x9e37_79b1) ^ Math.imul((source[end - 5] as number) + length, 0x85eb_ca6b)) >>> 20;
}

function isAt(text: string, source: Buffer, start: number): boolean {
  let at = text.length - 1;
  while (at >= 0 && text.charCodeAt(at) === source[start + at]) at--;
  return at < 0;
}

/** Puts a text together from pieces of eight, four and one. Below 13 characters, each `+` yields a flat string. */
function shortText(source: Buffer, start: number, length: number): string {
  const end = start + length;
  let at = start;
  let text = "";
  let seen = 0;
  if (length >= 8) {
    const a = source[at] as number;
    const b = source[at + 1] as number;
    const c = source[at + 2] as number;
    const d = source[at + 3] as number;
    const e = source[at + 4] as number;
    const f = source[at + 5] as number;
    const g = source[at + 6] as number;
    const h = source[at + 7] as number;
    seen |= a | b | c | d | e | f | g | h;
    text = String.fromCharCode(a, b, c, d, e, f, g, h);
    at += 8;
  }
  if (end - at >= 4) {
    const a = source[at] as number;
    const b = source[at + 1] as number;
    const c = source[at + 2] as number;
    const d = source[at + 3] as number;
    seen |= a | b | c | d;
    text += String.fromCharCode(a, b, c, d);
    at += 4;
  }
  for (; at < end; at++) {
    const a = source[at] as number;
    seen |= a;
    text += String.fromCharCode(a);
  }
  return seen < 0x80 ? text : utf8(source, start, end);
}

function truncated(bytes: number, left: number): never {
  throw new ProtocolError("TRUNCATED", `a field of ${bytes} bytes starts ${left} bytes before the end`, bytes);
}

function nullOrBadLength(length: number): null {
  if (length !== -1) {
    throw new ProtocolError("BAD_LENGTH", `${length} is not the length of anything`, length);
  }
  return null;
}

function badCount(count: number): never {
  throw new ProtocolError("BAD_COUNT", `a vector of ${count} elements cannot be in the bytes left`, count);
}

export function unexpectedNull(): never {
  throw new ProtocolError("NULL_VALUE", "null where the protocol has a value");
}
