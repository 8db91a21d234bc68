/**
 * The main thread's proxy for a `Connection` in an I/O thread. It replays that connection's events to the member's
 * link, and forwards the member's calls.
 *
 * Short output is copied into the ring. Long output stays here, where the member counts its memory, and is sent to
 * the thread in chunks until the socket has taken it. **Invariant**: a connection has one chunk in flight at most.
 */
import { Fifo, intAt } from "@rookery/protocol/internal";
import type { Identity } from "@rookery/tree";
import { CHUNK_BYTES, chunkBytesFor } from "../../member/clients/output-chunk-size.ts";
import type { OutputPart } from "../../runtime-interfaces.ts";
import { type ClientTransport, LENGTH_BYTES, LINGER_MS, TAKEN_BYTES_PER_MS_MIN } from "../../sockets/connection.ts";
import type { ClientLink } from "../client-link.ts";
import type { Channel } from "./channel.ts";
import type { ChunkScheduler } from "./output-scheduler.ts";
import {
  type MainMessage,
  READ_WINDOW_BYTES,
  ToMain,
  ToWorker,
  type WorkerMessage,
  WRITE_WINDOW_BYTES,
} from "./protocol.ts";
import { SEND_CHUNK_BYTES_MAX } from "./reply-arena.ts";
import { copyOf, pooledCopyOf } from "./ring.ts";

/** A chunk without TLS is twice as long as what the kernel took of the last one, and at least this long. */
const SEND_CHUNK_BYTES_MIN = 128 << 10;

export interface Peer {
  readonly address: string;
  readonly port: number;
  readonly secure: boolean;
  readonly identities: readonly Identity[] | undefined;
}

export class RemoteConnection implements ClientTransport {
  readonly address: string;
  readonly port: number;
  readonly secure: boolean;
  readonly identities: readonly Identity[] | undefined;
  private readonly link: ClientLink;
  /** `ending`: the output is still being sent. `ended`: the thread does the rest. */
  private state: "open" | "ending" | "ended" = "open";

  /** Frames and other events that the member has not taken, because it has paused the connection. */
  private readonly input = new Fifo<Buffer | (() => void)>();
  private isPaused = false;
  private uncreditedBytes = 0;
  private owesGrant = false;

  /** Bytes of `write` records that are not reported as written. */
  private unwrittenBytes = 0;
  private readonly output = new Fifo<OutputPart>();
  private outputBytes = 0;
  /** How many bytes of the first part the socket has taken. */
  private skippedBytes = 0;
  /** A chunk is scheduled or in flight, or the socket is blocked. */
  private isSending = false;
  private chunkBytes = 0;
  private lastTakenBytes = SEND_CHUNK_BYTES_MAX;
  private lingerTimer: NodeJS.Timeout | undefined;
  private lingerUntilMs = 0;

  constructor(
    private readonly id: number,
    peer: Peer,
    private readonly channel: Channel<WorkerMessage, MainMessage>,
    private readonly chunks: ChunkScheduler,
    linkFor: (transport: ClientTransport) => ClientLink,
  ) {
    this.address = peer.address;
    this.port = peer.port;
    this.secure = peer.secure;
    this.identities = peer.identities;
    this.link = linkFor(this);
  }

  // ── Events of the thread ───────────────────────────────────────────────────────────────────────────────────

  onFrames(bytes: Buffer, start: number, end: number, isOwned: boolean): void {
    if (this.state !== "open") return;
    const { inbox, waiting } = this.link.client;
    // Each request that waits could pin another slab of the pool.
    const copy = this.isPaused || inbox.length + waiting.length > 0 ? copyOf : pooledCopyOf;
    const frames = isOwned ? bytes : copy(bytes, start, end);
    if (this.isPaused) this.input.push(frames);
    else this.deliver(frames);
  }

  onSignal(kind: number, value: number): void {
    if (kind === ToMain.written) this.onWritten(value);
    else if (kind === ToMain.taken || kind === ToMain.takenAndBlocked) this.onTaken(value, kind !== ToMain.taken);
    else if (kind === ToMain.drained) this.onDrained();
    else if (kind === ToMain.peerEnded) this.inOrder(() => this.link.peerEnded());
    else this.inOrder(() => this.reserve(value, kind === ToMain.reserveIncomplete));
  }

  onMessage(message: MainMessage): void {
    const { link } = this;
    if (message.type === "failed") link.failed(message.message);
    else if (message.type === "word") this.inOrder(() => link.word(message.word, Buffer.from(message.argument)));
    else if (message.type === "malformed") this.inOrder(() => link.malformed(message.error));
  }

  onClosed(): void {
    this.release();
    this.chunks.settled(this.chunkBytes);
    this.link.closed();
  }

  // ── Input ──────────────────────────────────────────────────────────────────────────────────────────────────

  /** Runs an event after the frames that preceded it. */
  private inOrder(event: () => void): void {
    if (this.state !== "open") return;
    if (this.isPaused) this.input.push(event);
    else event();
  }

  private deliver(frames: Buffer): void {
    const { link } = this;
    let at = 0;
    link.beginChunk();
    for (let goesOn = true; goesOn && at < frames.length;) {
      const start = at + LENGTH_BYTES;
      at = start + intAt(frames, at);
      goesOn = link.frame(frames, start, at);
    }
    this.isPaused = at < frames.length || link.isStalled;
    if (at < frames.length && this.state === "open") this.input.unshift(frames.subarray(at));
    link.endChunk();
    this.uncreditedBytes += at;
    if (2 * this.uncreditedBytes < READ_WINDOW_BYTES) return;
    this.channel.send(ToWorker.credit, this.id, this.uncreditedBytes);
    this.uncreditedBytes = 0;
  }

  private reserve(bytes: number, isIncomplete: boolean): void {
    this.link.reserve(bytes, isIncomplete);
    this.owesGrant = true;
    this.isPaused = this.link.isStalled;
    this.grant();
  }

  private grant(): void {
    if (!this.owesGrant || this.isPaused) return;
    this.owesGrant = false;
    this.channel.send(ToWorker.grant, this.id);
  }

  allowFrames(bytesMax: number): void {
    this.channel.send(ToWorker.allowFrames, this.id, bytesMax);
  }

  resume(): void {
    process.nextTick(this.deliverHeld);
  }

  private readonly deliverHeld = (): void => {
    if (this.state !== "open" || this.link.isStalled) return;
    this.isPaused = false;
    this.grant();
    while (!this.isPaused && this.input.length > 0) {
      const next = this.input.shift() as Buffer | (() => void);
      if (typeof next === "function") next();
      else this.deliver(next);
    }
  };

  // ── Output ─────────────────────────────────────────────────────────────────────────────────────────────────

  write(bytes: Buffer): boolean {
    if (this.state !== "open") return false;
    if (this.outputBytes > 0 || bytes.length > CHUNK_BYTES) {
      this.lend([{ bytes, isShared: false }]);
      return false;
    }
    this.unwrittenBytes += bytes.length;
    this.channel.send(ToWorker.write, this.id, 0, bytes);
    return true;
  }

  lend(parts: readonly OutputPart[]): void {
    if (this.state !== "open") return;
    const wasEmpty = this.outputBytes === 0;
    for (const part of parts) {
      if (part.bytes.length === 0) continue;
      this.output.push(part);
      this.outputBytes += part.bytes.length;
    }
    if (wasEmpty && this.outputBytes > 0) this.chunks.senders++;
    this.sendMore();
  }

  /** The window counts as a part of the kernel's buffer, so that a short reply needs no answer from the thread. */
  pendingBytes(): number {
    if (this.unwrittenBytes >= WRITE_WINDOW_BYTES) return this.unwrittenBytes;
    // The member counts lent bytes itself.
    return this.isSending || this.state !== "open" ? 1 : 0;
  }

  private sendMore(): void {
    if (this.isSending || this.outputBytes === 0) return;
    this.isSending = true;
    this.chunks.schedule(this, this.outputBytes <= CHUNK_BYTES);
  }

  /** Called by {@link ChunkScheduler} when it is this connection's turn. */
  sendChunk(): void {
    if (this.outputBytes === 0) return;
    const bytesMax = this.secure
      ? chunkBytesFor(this.chunks.senders)
      : Math.min(SEND_CHUNK_BYTES_MAX, Math.max(SEND_CHUNK_BYTES_MIN, 2 * this.lastTakenBytes));
    this.chunkBytes = this.chunks.send(this.id, this.output, this.skippedBytes, bytesMax);
  }

  private onWritten(bytes: number): void {
    const wasBlocked = this.unwrittenBytes >= WRITE_WINDOW_BYTES;
    this.unwrittenBytes -= bytes;
    if (wasBlocked) this.link.taken(0);
  }

  private onTaken(bytes: number, isBlocked: boolean): void {
    const { chunkBytes, output } = this;
    this.chunkBytes = 0;
    this.chunks.settled(chunkBytes);
    if (this.state === "ended") return;
    this.lastTakenBytes = bytes < chunkBytes ? bytes : Math.max(bytes, this.lastTakenBytes);
    this.outputBytes -= bytes;
    this.skippedBytes += bytes;
    for (let part = output.peek(); part !== undefined && part.bytes.length <= this.skippedBytes; part = output.peek()) {
      this.skippedBytes -= part.bytes.length;
      output.shift();
    }
    if (this.outputBytes === 0) this.chunks.senders--;
    this.isSending = isBlocked;
    this.sendMore();
    this.link.taken(bytes);
    if (this.state === "ending") this.linger();
  }

  private onDrained(): void {
    this.isSending = false;
    this.sendMore();
    this.link.drained();
  }

  // ── Closing ────────────────────────────────────────────────────────────────────────────────────────────────

  discardInput(): void {
    this.input.clear();
    this.channel.send(ToWorker.discardInput, this.id);
  }

  shutdown(): void {
    this.end();
  }

  end(): void {
    if (this.state !== "open") return;
    this.state = "ending";
    if (this.outputBytes > 0) this.discardInput();
    this.lingerUntilMs = performance.now() + LINGER_MS + this.outputBytes / TAKEN_BYTES_PER_MS_MIN;
    this.linger();
  }

  /** Ends the connection once its output is taken. The time limits are those of `Connection.end`. */
  private linger(): void {
    if (this.outputBytes === 0) {
      this.release();
      this.channel.send(ToWorker.end, this.id);
      return;
    }
    clearTimeout(this.lingerTimer);
    const leftMs = Math.max(1, Math.min(LINGER_MS, this.lingerUntilMs - performance.now()));
    this.lingerTimer = setTimeout(() => this.destroy(), leftMs);
  }

  destroy(): void {
    this.release();
    this.channel.send(ToWorker.destroy, this.id);
  }

  private release(): void {
    this.state = "ended";
    clearTimeout(this.lingerTimer);
    if (this.outputBytes > 0) this.chunks.senders--;
    this.outputBytes = 0;
    this.output.clear();
    this.input.clear();
  }
}
