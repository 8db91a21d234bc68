/**
 * Allocates the bytes of znodes. A buffer keeps its whole slab alive, and a znode may stay in the cache for days. A
 * slab of Node's pool has up to 64 KiB, mostly of short-lived buffers, so the cache could pin a hundred times its
 * bound.
 */

import { Buffer } from "node:buffer";

/** The most that a small znode pins. One allocation per znode would double the time of a young collection. */
const SLAB_BYTES = 1024;

/** The length of a stored record's header, which precedes the wire form. */
export const RECORD_HEADER_BYTES = 36;
/** A wire form of this length or more has space for that header before it, so that its record needs no copy. */
const HEADROOM_FROM_BYTES = 4096;
/** It also has space behind it, where the engine may put its checksum. */
export const SPARE_BYTES = 4;

let slab = new ArrayBuffer(0);
let used = 0;

/** The contents are undefined. */
export function allocateWire(bytes: number): Buffer {
  if (bytes >= HEADROOM_FROM_BYTES)
    return Buffer.allocUnsafeSlow(RECORD_HEADER_BYTES + bytes + SPARE_BYTES).subarray(
      RECORD_HEADER_BYTES,
      -SPARE_BYTES,
    );
  if (bytes > SLAB_BYTES / 2) return Buffer.allocUnsafeSlow(bytes);
  if (used + bytes > slab.byteLength) {
    slab = new ArrayBuffer(SLAB_BYTES);
    used = 0;
  }
  used += bytes;
  return Buffer.from(slab, used - bytes, bytes);
}

/** The wire form with the space for a record's header before it, or undefined if it has none. */
export function withHeadroom(wire: Buffer): Buffer | undefined {
  if (wire.length < HEADROOM_FROM_BYTES || wire.byteOffset !== RECORD_HEADER_BYTES) return undefined;
  const length = RECORD_HEADER_BYTES + wire.length;
  return wire.buffer.byteLength === length + SPARE_BYTES ? Buffer.from(wire.buffer, 0, length) : undefined;
}

/** Gives the engine the spare bytes behind a record from {@link withHeadroom}. */
export function withSpareBytes<Change extends { readonly value: Buffer }>(change: Change): Change {
  return Object.defineProperty(change, "extendedValue", { value: Buffer.from(change.value.buffer) });
}
