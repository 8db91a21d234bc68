/**
 * Writes protobuf fields from back to front. So when a length must be written, the bytes that it counts are
 * already there. Messages are allocated from shared slabs.
 *
 * A message keeps its whole slab alive, so only messages that live equally long share one. Frames are sent and dropped,
 * while transactions stay in the log's tail, on a quiet leader for days. Among heartbeats, each would keep a slab.
 *
 * Only one message is written at a time: call `begin`, write its fields from the last to the first, then call `take`.
 */

export const VARINT = 0;
export const FIXED64 = 1;
const BYTES = 2;
export const FIXED32 = 5;

const NOTHING = Buffer.alloc(0);
const SLAB_BYTES = 65_536;
/** A value of this length or more that does not fit into the slab gets a buffer of its size, and no new slab. */
const OWN_BUFFER_BYTES_MIN = SLAB_BYTES / 4;
/** A shorter value is cheaper to copy than to send as a part of its own. */
export const REFERRED_BYTES_MIN = 8192;

/** Memory before `at` is free. Memory behind `at` was handed out, or belongs to the message being written. */
let slab: Buffer = NOTHING;
let at = 0;
/** Where the message being written ends. */
let end = 0;
/** While `slab` belongs to one large message: what is still free of the shared slab. */
let parked: Buffer | undefined;
/** The values that the message refers to, last first. `behind` bytes of the slab follow each. */
let references: { readonly behind: number; readonly value: Uint8Array }[] = [];
let referredBytes = 0;

/** Whether `slab` is the one for transactions, or the one for frames. The other waits in `otherSlab`. */
let isForTransactions = false;
let otherSlab: Buffer = NOTHING;
let otherAt = 0;

/** Begins a frame, or a part of one. A message that was begun and not taken is dropped. */
export function begin(): void {
  if (isForTransactions) swapSlabs();
  beginMessage();
}

/** Like {@link begin}, for a transaction. */
export function beginTransaction(): void {
  if (!isForTransactions) swapSlabs();
  beginMessage();
}

function beginMessage(): void {
  end = at;
  if (referredBytes > 0) dropReferences();
}

function swapSlabs(): void {
  unpark();
  const leftSlab = slab;
  const leftAt = at;
  slab = otherSlab;
  at = otherAt;
  otherSlab = leftSlab;
  otherAt = leftAt;
  isForTransactions = !isForTransactions;
}

/** Returns to the shared slab. Later messages must not keep a large message's buffer alive. */
function unpark(): void {
  if (parked === undefined) return;
  slab = parked;
  at = slab.length;
  parked = undefined;
}

function dropReferences(): void {
  references = [];
  referredBytes = 0;
}

/** Like {@link take}, for a message that was written with {@link refer}. */
export function takeParts(): Uint8Array[] {
  const own = take();
  if (referredBytes === 0) return [own];
  const parts: Uint8Array[] = [];
  let from = 0;
  for (const { behind, value } of references.reverse()) {
    const to = own.length - behind;
    if (to > from) parts.push(own.subarray(from, to));
    parts.push(value);
    from = to;
  }
  if (from < own.length) parts.push(own.subarray(from));
  dropReferences();
  return parts;
}

/**
 * Like {@link raw}, but a long value is not copied. It must not change afterwards, and the message needs
 * {@link takeParts}.
 */
export function refer(value: Uint8Array): void {
  if (value.length < REFERRED_BYTES_MIN) {
    raw(value);
    return;
  }
  references.push({ behind: end - at, value });
  referredBytes += value.length;
}

/**
 * The bytes of the message, in memory that is never written again. They may share a slab of 64 KiB with other messages.
 */
export function take(): Buffer {
  const message = slab.subarray(at, end);
  unpark();
  return message;
}

/**
 * How many bytes the message has so far. Call this before a nested message, and hand the result to {@link bytesHead}
 * after it.
 */
export function written(): number {
  return end - at + referredBytes;
}

/** Writes a tag. The field number must be 15 or less, so that the tag is one byte. */
export function tag(field: number, wireType: number): void {
  reserve(1);
  slab[--at] = (field << 3) | wireType;
}

/** Writes the length and the tag of everything written since {@link written} returned `before`. */
export function bytesHead(before: number, field: number): void {
  uint32(written() - before);
  tag(field, BYTES);
}

export function bytes(value: Uint8Array, field: number): void {
  raw(value);
  uint32(value.length);
  tag(field, BYTES);
}

/**
 * Up to this many characters, a loop is faster. The limit is higher than in `JuteWriter`, since
 * here the bytes must be counted before they are written.
 */
const LOOP_CHARS_MAX = 40;

export function text(value: string, field: number): void {
  const length = value.length;
  if (length > LOOP_CHARS_MAX || !ascii(value, length)) {
    const size = Buffer.byteLength(value);
    reserve(size);
    at -= size;
    slab.write(value, at, "utf8");
    uint32(size);
  } else {
    uint32(length);
  }
  tag(field, BYTES);
}

function ascii(value: string, length: number): boolean {
  reserve(length);
  const start = at - length;
  const target = slab;
  let seen = 0;
  for (let i = 0; i < length; i++) {
    const code = value.charCodeAt(i);
    seen |= code;
    target[start + i] = code;
  }
  if (seen >= 0x80) {
    return false;
  }
  at = start;
  return true;
}

export function bool(value: boolean): void {
  reserve(1);
  slab[--at] = value ? 1 : 0;
}

export function sint32(value: number): void {
  uint32((value << 1) ^ (value >> 31));
}

export function uint32(value: number): void {
  reserve(5);
  const v = value >>> 0;
  if (v < 0x80) {
    slab[--at] = v;
    return;
  }
  const size = v < 0x4000 ? 2 : v < 0x20_0000 ? 3 : v < 0x1000_0000 ? 4 : 5;
  at -= size;
  let rest = v;
  let i = at;
  for (; rest >= 0x80; i++) {
    slab[i] = (rest & 0x7f) | 0x80;
    rest >>>= 7;
  }
  slab[i] = rest;
}

export function uint64(low: number, high: number): void {
  if (high === 0) {
    uint32(low);
    return;
  }
  reserve(10);
  // 28 bits are four whole groups of seven. The bits above them fit into 36 bits, which a double holds exactly.
  const upper = (high >>> 0) * 16 + (low >>> 28);
  let size = 4;
  for (let rest = upper; rest >= 1; rest = Math.floor(rest / 128)) {
    size++;
  }
  at -= size;
  slab[at] = (low & 0x7f) | 0x80;
  slab[at + 1] = ((low >>> 7) & 0x7f) | 0x80;
  slab[at + 2] = ((low >>> 14) & 0x7f) | 0x80;
  slab[at + 3] = ((low >>> 21) & 0x7f) | 0x80;
  let i = at + 4;
  let rest = upper;
  for (; rest >= 0x80; i++) {
    slab[i] = (rest % 128) | 0x80;
    rest = Math.floor(rest / 128);
  }
  slab[i] = rest;
}

/** @param value - An integer from 0 to 2⁵³ − 1. */
export function safe(value: number): void {
  if (value <= 0x7fff_ffff) {
    uint32(value);
  } else {
    uint64(value | 0, Math.floor(value / 2 ** 32));
  }
}

export function fixed32(value: number): void {
  reserve(4);
  at -= 4;
  slab[at] = value;
  slab[at + 1] = value >>> 8;
  slab[at + 2] = value >>> 16;
  slab[at + 3] = value >>> 24;
}

export function fixed64(low: number, high: number): void {
  reserve(8);
  at -= 8;
  slab[at] = low;
  slab[at + 1] = low >>> 8;
  slab[at + 2] = low >>> 16;
  slab[at + 3] = low >>> 24;
  slab[at + 4] = high;
  slab[at + 5] = high >>> 8;
  slab[at + 6] = high >>> 16;
  slab[at + 7] = high >>> 24;
}

/** Writes bytes without length and tag. */
function raw(value: Uint8Array): void {
  reserve(value.length);
  at -= value.length;
  slab.set(value, at);
}

/**
 * Reserves space for `bytes` bytes. The primitives call this. A caller that knows the total size can call it first, to
 * avoid repeated doubling.
 */
export function reserve(bytes: number): void {
  if (at < bytes) {
    grow(bytes);
  }
}

/**
 * Space for the fields before a large value. Without it, the next byte would make the message grow and be copied again.
 */
const HEADS_BYTES = 1024;

function grow(bytes: number): void {
  const pending = end - at;
  const wanted = pending * 2 + bytes + HEADS_BYTES;
  if (bytes >= OWN_BUFFER_BYTES_MIN || wanted > SLAB_BYTES) parked ??= slab.subarray(0, end);
  const larger = Buffer.allocUnsafeSlow(parked === undefined ? SLAB_BYTES : wanted);
  slab.copy(larger, larger.length - pending, at, end);
  slab = larger;
  end = larger.length;
  at = end - pending;
}
