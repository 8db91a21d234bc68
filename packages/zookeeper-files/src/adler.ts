/** Adler-32, the checksum of ZooKeeper's files. node:zlib does not offer it on its own. */
const MODULUS = 65_521;
/** This many bytes can be added before a sum might exceed 32 bits. */
const BYTES_AT_ONCE = 5552;

/** Continues the checksum `adler`, which is 1 at the beginning. */
export function adler32(bytes: Uint8Array, adler = 1): number {
  let a = adler & 0xffff;
  let b = adler >>> 16;
  for (let at = 0; at < bytes.length;) {
    for (const end = Math.min(at + BYTES_AT_ONCE, bytes.length); at < end; at++) {
      a += bytes[at] as number;
      b += a;
    }
    a %= MODULUS;
    b %= MODULUS;
  }
  return ((b << 16) | a) >>> 0;
}
