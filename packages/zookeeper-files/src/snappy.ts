/**
 * Reads snappy in the framing of snappy-java: an 8-byte magic, two versions, and then length-prefixed blocks. Blocks
 * are decompressed according to Google's description of the format.
 */
import { BackupError } from "./backup-error.ts";
import { ByteSource } from "./byte-source.ts";

export const SNAPPY_MAGIC: Buffer = Buffer.from("\u0082SNAPPY\0", "latin1");
/** Version 1, readable by readers of version 1. */
const HEADER = Buffer.concat([SNAPPY_MAGIC, Buffer.of(0, 0, 0, 1, 0, 0, 0, 1)]);
/** No writer makes larger blocks. The limit keeps a corrupt length from deciding the size of a buffer. */
const BLOCK_BYTES_MAX = 64 << 20;

export async function* unsnappy(bytes: AsyncIterable<Uint8Array>, name: string): AsyncGenerator<Buffer, void> {
  const source = new ByteSource(bytes);
  if (!(await source.take(HEADER.length)).equals(HEADER)) throw corruptionError(name, 0);
  for (;;) {
    const at = source.position;
    const length = await source.take(4);
    if (length.length === 0) return;
    const size = length.length < 4 ? 0 : length.readUInt32BE(0);
    const block = size > 0 && size <= BLOCK_BYTES_MAX ? await source.take(size) : undefined;
    const plain = block?.length === size ? uncompress(block) : undefined;
    if (plain === undefined) throw corruptionError(name, at);
    yield plain;
  }
}

function corruptionError(name: string, at: number): BackupError {
  return new BackupError("DAMAGED", `${name} is corrupt at byte ${at}: invalid Snappy block.`);
}

/** Returns undefined if the block is malformed. */
function uncompress(block: Buffer): Buffer | undefined {
  let at = 0;
  let size = 0;
  for (let shift = 0; ; shift += 7) {
    const byte = block[at++];
    if (byte === undefined || shift > 28) return undefined;
    size += (byte & 0x7f) * 2 ** shift;
    if (byte < 0x80) break;
  }
  if (size > BLOCK_BYTES_MAX) return undefined;
  const plain = Buffer.alloc(size);
  let end = 0;
  while (at < block.length) {
    const tag = block[at++] as number;
    let length = (tag >>> 2) + 1;
    if ((tag & 3) === 0) {
      if (length > 60) {
        const bytes = length - 60;
        if (at + bytes > block.length) return undefined;
        length = block.readUIntLE(at, bytes) + 1;
        at += bytes;
      }
      if (at + length > block.length || end + length > size) return undefined;
      block.copy(plain, end, at, at + length);
      at += length;
      end += length;
      continue;
    }
    const bytes = [0, 1, 2, 4][tag & 3] as number;
    if (at + bytes > block.length) return undefined;
    let offset = block.readUIntLE(at, bytes);
    at += bytes;
    if ((tag & 3) === 1) {
      length = ((tag >>> 2) & 7) + 4;
      offset += (tag >>> 5) << 8;
    }
    if (offset === 0 || offset > end || end + length > size) return undefined;
    // A copy may overlap its own output, and then repeats those bytes.
    for (const until = end + length; end < until; end++) plain[end] = plain[end - offset] as number;
  }
  return end === size ? plain : undefined;
}
