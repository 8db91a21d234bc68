/**
 * The main thread's index of an I/O thread's arena: a circular buffer from which that thread writes long output. Shared
 * bytes are stored once, and sent to any number of sockets until newer bytes overwrite them. The thread handles
 * stores and chunks in order and keeps no reference into the arena, so nothing needs to be released.
 */
import type { OutputPart } from "../../runtime-interfaces.ts";

/** Shared memory is cached in aligned blocks, so a value of any size can pass. */
const BLOCK_BYTES = 64 << 10;
export const SEND_CHUNK_BYTES_MAX = 1 << 20;
/** A system call takes 1,024 ranges at most. */
const RANGES_MAX = 512;
/** The most that one chunk can store: its bytes, the rest of its last block, and the gap at the arena's end. */
const STORED_BYTES_MAX = SEND_CHUNK_BYTES_MAX + 2 * BLOCK_BYTES;

/** The bytes `from` up to `to` of some memory. `position` counts all bytes that were ever stored. */
interface Block {
  readonly from: number;
  readonly to: number;
  readonly position: number;
}

export interface Chunk {
  /** Pairs of offset and length. */
  readonly ranges: number[];
  bytes: number;
}

export class ReplyArena {
  private position = 0;
  private readonly blocks = new WeakMap<ArrayBufferLike, (Block | undefined)[]>();

  /** @param send - Copies bytes into the arena. */
  constructor(
    private readonly size: number,
    private readonly send: (offset: number, bytes: Buffer, start: number, end: number) => void,
  ) {}

  /**
   * Makes sure that the arena has the first bytes of the parts, and returns where they are.
   * @param skipped - How many bytes of the first part are left out.
   */
  prepareChunk(parts: { at(index: number): OutputPart | undefined }, skipped: number, bytesMax: number): Chunk {
    const chunk: Chunk = { ranges: [], bytes: 0 };
    // This chunk's own stores must not overwrite a block that it refers to.
    const oldest = this.position + STORED_BYTES_MAX - this.size;
    let start = skipped;
    for (let index = 0; chunk.bytes < bytesMax && chunk.ranges.length < 2 * RANGES_MAX;) {
      const part = parts.at(index);
      if (part === undefined) break;
      const { bytes, isShared } = part;
      const blockEnd = Math.min(bytes.length, start + BLOCK_BYTES - ((bytes.byteOffset + start) % BLOCK_BYTES));
      const length = Math.min(blockEnd - start, bytesMax - chunk.bytes);
      const position = isShared ? this.find(bytes, start, blockEnd, oldest) : this.store(bytes, start, start + length);
      chunk.ranges.push(position % this.size, length);
      chunk.bytes += length;
      start += length;
      if (start < bytes.length) continue;
      index++;
      start = 0;
    }
    return chunk;
  }

  /** The position of shared bytes that lie within one block. They are stored unless a copy is at `oldest` or later. */
  private find(bytes: Buffer, start: number, end: number, oldest: number): number {
    const { buffer, byteOffset } = bytes;
    const from = byteOffset + start;
    const to = byteOffset + end;
    let blocks = this.blocks.get(buffer);
    if (blocks === undefined) {
      blocks = [];
      this.blocks.set(buffer, blocks);
    }
    const index = Math.floor(from / BLOCK_BYTES);
    const block = blocks[index];
    if (block !== undefined && block.position >= oldest && block.from <= from && to <= block.to)
      return block.position + from - block.from;
    const position = this.store(bytes, start, end);
    blocks[index] = { from, to, position };
    return position;
  }

  private store(bytes: Buffer, start: number, end: number): number {
    const freeBytes = this.size - (this.position % this.size);
    const position = this.position + (end - start > freeBytes ? freeBytes : 0);
    this.position = position + end - start;
    this.send(position % this.size, bytes, start, end);
    return position;
  }
}
