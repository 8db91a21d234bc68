/**
 * The requests that a connection has not written yet. A large value is not copied among the other bytes, but goes to
 * the socket as it is. That is safe because every call has made its own copy.
 */
import { JuteWriter } from "@rookery/protocol/client";

const SLAB_BYTES = 16_384;

export class Outbox extends JuteWriter {
  /** Each with the position at which it belongs. */
  private large: { readonly position: number; readonly bytes: Uint8Array }[] = [];

  constructor() {
    super(SLAB_BYTES);
  }

  override buffer(value: Uint8Array | null): void {
    if (value === null || value.length < SLAB_BYTES) {
      super.buffer(value);
      return;
    }
    this.int(value.length);
    this.large.push({ position: this.position, bytes: value });
  }

  override endFrame(mark: number): void {
    super.endFrame(mark);
    if (this.large.length === 0) return;
    const start = this.reserve(0) - (this.position - mark);
    this.memory.writeInt32BE(this.bytesFrom(mark) - 4, start);
  }

  /** How many bytes were written from a position on, with the large values. */
  bytesFrom(position: number): number {
    let bytes = this.position - position;
    if (this.large.length === 0) return bytes;
    for (const each of this.large) bytes += each.position > position ? each.bytes.length : 0;
    return bytes;
  }

  /** Removes what was written from a position on. */
  dropFrom(position: number): void {
    this.position = position;
    this.large = this.large.filter((each) => each.position <= position);
  }

  /** All that was written, in pieces that belong to the caller. */
  takePieces(): Uint8Array[] {
    const small = this.take();
    if (this.large.length === 0) return [small];
    let from = 0;
    const pieces = this.large.splice(0).flatMap(({ position, bytes }) => {
      const before = small.subarray(from, position);
      from = position;
      return [before, bytes];
    });
    return from < small.length ? [...pieces, small.subarray(from)] : pieces;
  }
}
