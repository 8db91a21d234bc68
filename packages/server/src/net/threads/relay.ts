/**
 * An I/O thread's end of a connection. It sends the `Connection`'s events to the main thread, and carries out its
 * calls.
 */
import { PROBE_BYTES } from "../../member/clients/output-chunk-size.ts";
import { type Connection, type ConnectionEvents, type FrameError, LENGTH_BYTES } from "../../sockets/connection.ts";
import type { Channel } from "./channel.ts";
import {
  type MainMessage,
  READ_WINDOW_BYTES,
  ToMain,
  ToWorker,
  type WorkerMessage,
  WRITE_WINDOW_BYTES,
} from "./protocol.ts";
import { copyOf, pooledCopyOf } from "./ring.ts";

const INT32_MAX = 2 ** 31 - 1;

export class Relay implements ConnectionEvents {
  private readonly id: number;
  private readonly connection: Connection;
  private readonly channel: Channel<MainMessage, WorkerMessage>;
  private readonly onClosed: () => void;
  /** Adjacent frames of the current chunk, which become one record. */
  private run: Buffer | undefined = undefined;
  private runStart = 0;
  private runEnd = 0;
  private uncreditedBytes = 0;
  private awaitsGrant = false;
  private unreportedBytes = 0;
  /** The main thread waits for `drained`. */
  private isBlocked = false;

  constructor(id: number, connection: Connection, channel: Channel<MainMessage, WorkerMessage>, onClosed: () => void) {
    this.id = id;
    this.connection = connection;
    this.channel = channel;
    this.onClosed = onClosed;
  }

  // ── Events of the connection ───────────────────────────────────────────────────────────────────────────────

  get isStalled(): boolean {
    return this.awaitsGrant || this.uncreditedBytes >= READ_WINDOW_BYTES;
  }

  beginChunk(): void {}

  frame(buffer: Buffer, start: number, end: number): boolean {
    if (buffer !== this.run) {
      this.sendRun();
      this.run = buffer;
      this.runStart = start - LENGTH_BYTES;
    }
    this.runEnd = end;
    this.uncreditedBytes += LENGTH_BYTES + end - start;
    return true;
  }

  endChunk(): void {
    this.sendRun();
  }

  private sendRun(): void {
    if (this.run !== undefined) this.channel.send(ToMain.frames, this.id, 0, this.run, this.runStart, this.runEnd);
    this.run = undefined;
  }

  reserve(bytes: number, isIncomplete: boolean): void {
    this.sendRun();
    this.awaitsGrant = true;
    this.channel.send(isIncomplete ? ToMain.reserveIncomplete : ToMain.reserve, this.id, Math.min(bytes, INT32_MAX));
  }

  word(word: string, argument: Buffer): void {
    this.channel.post({ type: "word", id: this.id, word, argument: new Uint8Array(argument) });
  }

  malformed({ code, value, message }: FrameError): void {
    this.sendRun();
    this.channel.post({ type: "malformed", id: this.id, error: { code, value, message } });
  }

  peerEnded(): void {
    this.channel.send(ToMain.peerEnded, this.id);
  }

  drained(): void {
    this.reportWritten();
    if (this.isBlocked) this.channel.send(ToMain.drained, this.id);
    this.isBlocked = false;
  }

  failed(message: string): void {
    this.channel.post({ type: "failed", id: this.id, message });
  }

  closed(): void {
    this.onClosed();
  }

  // ── Calls of the main thread ───────────────────────────────────────────────────────────────────────────────

  write(bytes: Buffer, start: number, end: number): void {
    const { connection } = this;
    // Each write that waits could pin another slab of the pool.
    connection.write((connection.pendingBytes() > 0 ? copyOf : pooledCopyOf)(bytes, start, end));
    this.unreportedBytes += end - start;
    this.reportWritten();
  }

  private reportWritten(): void {
    if (2 * this.unreportedBytes < WRITE_WINDOW_BYTES || this.connection.pendingBytes() > 0) return;
    this.channel.send(ToMain.written, this.id, this.unreportedBytes);
    this.unreportedBytes = 0;
  }

  /** Sends as much as the socket takes now, and keeps no reference to the parts. */
  sendChunk(parts: Buffer[], bytes: number): void {
    const { connection } = this;
    let taken = 0;
    if (connection.writeAtOnce === undefined) {
      connection.write(Buffer.concat(parts));
      taken = bytes;
    } else if (connection.pendingBytes() === 0) {
      taken = connection.writeAtOnce(parts);
      if (taken < bytes) taken += this.probe(parts, taken);
    }
    this.isBlocked = connection.pendingBytes() > 0;
    this.channel.send(this.isBlocked ? ToMain.takenAndBlocked : ToMain.taken, this.id, taken);
  }

  /** Queues a few of the bytes from `offset` on, so that the socket reports when it has space. Returns how many. */
  private probe(parts: readonly Buffer[], offset: number): number {
    let start = offset;
    for (const part of parts) {
      if (start < part.length) {
        const probe = copyOf(part, start, Math.min(part.length, start + PROBE_BYTES));
        this.connection.write(probe);
        return probe.length;
      }
      start -= part.length;
    }
    return 0;
  }

  onSignal(kind: number, value: number): void {
    const { connection } = this;
    if (kind === ToWorker.end) connection.end();
    else if (kind === ToWorker.destroy) connection.destroy();
    else if (kind === ToWorker.discardInput) connection.discardInput();
    else if (kind === ToWorker.allowFrames) connection.allowFrames(value);
    else {
      if (kind === ToWorker.grant) this.awaitsGrant = false;
      else this.uncreditedBytes -= value;
      connection.resume();
    }
  }
}
