/**
 * Splits a stream into frames, and copies only the two ends of a long one: a herd receives gigabytes that nobody needs
 * to look at.
 */
import { STAT_BYTES } from "@rookery/protocol/internal";

/** Holds a reply header, or a watch event with its path. */
export const HEAD_BYTES = 256;
const KEPT_BYTES = HEAD_BYTES + STAT_BYTES;
const LENGTH_BYTES = 4;

/**
 * Between `start` and `end` lie at least the first {@link HEAD_BYTES} of a frame and its final Stat. Valid only during
 * the call.
 */
export type OnFrame = (bytes: Buffer, start: number, end: number) => void;

export class FrameSkimmer {
  readonly #onFrame: OnFrame;
  readonly #kept = Buffer.allocUnsafe(KEPT_BYTES);
  #length = 0;
  /** The bytes of the current frame so far. Negative while its length is incomplete. */
  #received = -LENGTH_BYTES;

  constructor(onFrame: OnFrame) {
    this.#onFrame = onFrame;
  }

  push(chunk: Buffer, end: number): void {
    let at = 0;
    while (at < end) {
      for (; this.#received < 0 && at < end; this.#received++)
        this.#length = this.#length * 256 + chunk.readUInt8(at++);
      if (this.#received < 0) return;
      const length = this.#length;
      const count = Math.min(end - at, length - this.#received);
      if (count < length) this.#keep(chunk, at, count);
      at += count;
      this.#received += count;
      if (this.#received < length) return;
      this.#length = 0;
      this.#received = -LENGTH_BYTES;
      if (count === length) this.#onFrame(chunk, at - length, at);
      else this.#onFrame(this.#kept, 0, Math.min(length, KEPT_BYTES));
    }
  }

  #keep(chunk: Buffer, at: number, count: number): void {
    const from = this.#received;
    if (from < HEAD_BYTES) chunk.copy(this.#kept, from, at, at + Math.min(count, HEAD_BYTES - from));
    const skipped = Math.max(0, this.#length - KEPT_BYTES);
    const tail = Math.max(from, HEAD_BYTES + skipped);
    if (tail < from + count) chunk.copy(this.#kept, tail - skipped, at + tail - from, at + count);
  }
}
