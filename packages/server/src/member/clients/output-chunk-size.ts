/** How many bytes of a client's output a transport holds at a time. */

/** A chunk is one TLS record. It is four while few connections send, because TLS keeps an encrypted copy of it. */
export const CHUNK_BYTES = 16 << 10;
const LONG_CHUNK_BYTES = 64 << 10;
const FEW_SENDERS = 128;
/** A transport that writes directly needs a chunk only to report when the kernel has space again. */
export const PROBE_BYTES = 512;

/** The size of a chunk while so many connections send. */
export function chunkBytesFor(senders: number): number {
  return senders > FEW_SENDERS ? CHUNK_BYTES : LONG_CHUNK_BYTES;
}
