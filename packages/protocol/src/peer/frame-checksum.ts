/**
 * The CRC-32 of a frame, without a second pass over a long payload. The log needs each payload's own CRC-32, and that
 * of the frame follows from those of its parts.
 */
import { crc32 } from "node:zlib";

/**
 * Where a view that never changes keeps its CRC-32. `@rookery/storage` knows the same key. A copy, or another view of
 * the same bytes, does not have it.
 */
const KNOWN = Symbol.for("rookery.crc32");
/** Below this length, another pass is about as quick as the arithmetic. */
export const KNOWN_BYTES_MIN = 16 << 10;
const POLYNOMIAL = 0xedb8_8320;

/** Continues a checksum over `part`. */
export function continued(checksum: number, part: Uint8Array): number {
  const known = part.length < KNOWN_BYTES_MIN ? undefined : (Reflect.get(part, KNOWN) as number | undefined);
  return known === undefined ? crc32(part, checksum) : (shifted(checksum, part.length) ^ known) >>> 0;
}

/** The CRC-32 of `body`. The long ones of these views of it, which are in order, keep their own. */
export function checksumAround(body: Uint8Array, views: readonly Uint8Array[]): number {
  let checksum = 0;
  let from = 0;
  for (const view of views) {
    if (view.length < KNOWN_BYTES_MIN) continue;
    const start = view.byteOffset - body.byteOffset;
    Object.defineProperty(view, KNOWN, { value: crc32(view) });
    checksum = continued(crc32(body.subarray(from, start), checksum), view);
    from = start + view.length;
  }
  return from === body.length ? checksum : crc32(body.subarray(from), checksum);
}

/** What a checksum adds to that of `bytes` further bytes: its product with x to the power of their bits. */
function shifted(checksum: number, bytes: number): number {
  let result = checksum;
  for (let left = bytes, power = 1 << (31 - 8); left > 0; left >>>= 1, power = product(power, power)) {
    if ((left & 1) === 1) result = product(result, power);
  }
  return result;
}

/** Multiplies two polynomials modulo that of CRC-32. The highest bit stands for 1, and the lowest for x^31. */
function product(a: number, b: number): number {
  let sum = 0;
  for (let bits = a | 0, term = b | 0; bits !== 0; bits <<= 1, term = (term >>> 1) ^ (-(term & 1) & POLYNOMIAL))
    sum ^= (bits >> 31) & term;
  return sum;
}
