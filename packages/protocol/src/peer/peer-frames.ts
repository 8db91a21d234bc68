/** Cuts the byte stream of a connection between members into messages. */
import { ProtocolError } from "../client/protocol-error.ts";
import { decodePeerFrame, PEER_HEAD_BYTES, type WireMessage } from "./peer-codec.ts";

const NOTHING = Buffer.alloc(0);
/** The initial buffer size for a frame that arrives in parts, unless the frame is shorter. */
const FIRST_BYTES = 4096;
/**
 * The buffer's growth factor. It is large because each outgrown buffer is garbage, and 64 MB of that cause a full GC.
 */
const GROWTH = 16;

/**
 * Splits a stream into messages. A frame that lies whole within a chunk is decoded where it is. Any
 * other frame is put together first, in memory of its own. That memory grows with the bytes that have
 * arrived, and not with the length that the frame announces.
 *
 * Byte fields of messages are **views** of the chunk or of that memory. So the owner of a chunk must not reuse it.
 *
 * Invariant: the held bytes are the beginning of one frame, and shorter than it.
 */
export class PeerFrameSplitter {
  /**
   * The longest frame that is accepted, without its head of 8 bytes. May be changed whenever a message is handed on.
   */
  frameBytesMax: number;
  private held: Buffer = NOTHING;
  private heldBytes = 0;

  constructor(frameBytesMax: number) {
    this.frameBytesMax = frameBytesMax;
  }

  /**
   * Takes the next bytes of the stream, and hands on each message that they complete. If
   * `onMessage` returns false, the rest of the stream is ignored.
   *
   * @throws {@link ProtocolError} `BAD_FRAME_LENGTH`, `BAD_CHECKSUM` or `BAD_MESSAGE`, after the messages before it
   *   have been handed on. The stream is then lost, and so is this splitter.
   */
  push(chunk: Buffer, onMessage: (message: WireMessage) => boolean): void {
    let at = 0;
    if (this.heldBytes > 0) {
      at = this.complete(chunk);
      if (this.heldBytes > 0) return;
      const whole = this.held;
      this.held = NOTHING;
      if (!onMessage(decodePeerFrame(whole, 0, whole.length))) return;
    }
    const end = chunk.length;
    while (end - at >= PEER_HEAD_BYTES) {
      const next = at + this.frameBytes(chunk, at);
      if (next > end) break;
      const message = decodePeerFrame(chunk, at, next);
      at = next;
      if (!onMessage(message)) return;
    }
    if (at < end) this.keep(chunk, at, end, end - at < PEER_HEAD_BYTES ? PEER_HEAD_BYTES : this.frameBytes(chunk, at));
  }

  /**
   * Adds to the held bytes, and returns how many bytes that took. If the frame is complete, `held` is the frame and
   * `heldBytes` is 0.
   */
  private complete(chunk: Buffer): number {
    let taken = 0;
    if (this.heldBytes < PEER_HEAD_BYTES) {
      taken = Math.min(PEER_HEAD_BYTES - this.heldBytes, chunk.length);
      this.keep(chunk, 0, taken, PEER_HEAD_BYTES);
      if (this.heldBytes < PEER_HEAD_BYTES) return taken;
    }
    const frameBytes = this.frameBytes(this.held, 0);
    const next = Math.min(chunk.length, taken + frameBytes - this.heldBytes);
    this.keep(chunk, taken, next, frameBytes);
    if (this.heldBytes === frameBytes) this.heldBytes = 0;
    return next;
  }

  /**
   * @param bytesMax - The frame's length, which caps the buffer. An entry in the log's tail keeps all of that buffer.
   */
  private keep(chunk: Buffer, start: number, end: number, bytesMax: number): void {
    const bytes = this.heldBytes + end - start;
    if (bytes > this.held.length) {
      const larger = Buffer.allocUnsafeSlow(Math.min(bytesMax, Math.max(bytes * GROWTH, FIRST_BYTES)));
      this.held.copy(larger, 0, 0, this.heldBytes);
      this.held = larger;
    }
    chunk.copy(this.held, this.heldBytes, start, end);
    this.heldBytes = bytes;
  }

  /** The length of the frame at `at`, including its head. */
  private frameBytes(buffer: Buffer, at: number): number {
    const length = buffer.readUInt32LE(at);
    if (length > this.frameBytesMax) {
      throw new ProtocolError(
        "BAD_FRAME_LENGTH",
        `a frame of ${length} bytes, where at most ${this.frameBytesMax} are allowed`,
        length,
      );
    }
    return PEER_HEAD_BYTES + length;
  }
}
