/** A connection's identities as bytes, for requests that go to the leader. */
import type { Identity } from "@rookery/tree";

/** How many decoded lists are cached, by their bytes. A server's clients have few distinct lists. */
const DECODED_CACHE_MAX = 1024;
const remembered = new WeakMap<readonly Identity[], Uint8Array>();

const TEXT_BYTES_MAX = 0xffff;

/** Whether a scheme or an id is short enough to be sent to the leader as it is. */
export function isShortEnough(text: string): boolean {
  return Buffer.byteLength(text) <= TEXT_BYTES_MAX;
}

/**
 * The scheme and the id of each identity as UTF-8, each text behind its length as u16, little-endian. The same array
 * always gives the same `Uint8Array`.
 */
export function encodeIdentities(identities: readonly Identity[]): Uint8Array {
  const known = remembered.get(identities);
  if (known !== undefined) return known;
  const parts: Buffer[] = [];
  for (const { scheme, id } of identities) {
    for (const text of [scheme, id]) {
      const bytes = Buffer.from(text, "utf8");
      const length = Buffer.alloc(2);
      length.writeUInt16LE(bytes.length);
      parts.push(length, bytes);
    }
  }
  // A copy, since a pooled buffer would pin its whole slab for as long as the connection lasts.
  const bytes = new Uint8Array(Buffer.concat(parts));
  remembered.set(identities, bytes);
  return bytes;
}

export class IdentityReader {
  private readonly known = new Map<string, readonly Identity[]>();

  /** Returns undefined when the bytes are not what {@link encodeIdentities} makes. */
  decode(bytes: Uint8Array): readonly Identity[] | undefined {
    const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    const key = buffer.toString("latin1");
    const known = this.known.get(key);
    if (known !== undefined) return known;
    const texts: string[] = [];
    let at = 0;
    while (at < buffer.length) {
      if (at + 2 > buffer.length) return undefined;
      const end = at + 2 + buffer.readUInt16LE(at);
      if (end > buffer.length) return undefined;
      texts.push(buffer.toString("utf8", at + 2, end));
      at = end;
    }
    if (texts.length % 2 !== 0) return undefined;
    const identities: Identity[] = [];
    for (let i = 0; i < texts.length; i += 2)
      identities.push({ scheme: texts[i] as string, id: texts[i + 1] as string });
    if (this.known.size >= DECODED_CACHE_MAX) this.known.clear();
    this.known.set(key, identities);
    return identities;
  }
}
