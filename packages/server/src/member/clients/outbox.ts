/**
 * The bytes on their way to one client. Small replies are written into `out`. Large parts, and the events of a backlog,
 * are referred to, and shared with other clients. **Invariant**: the transport holds at most one chunk, so everything
 * else is counted in {@link ReplyMemory}, and each chunk that it takes shows that the client makes progress.
 */
import { JuteWriter } from "@rookery/protocol/client";
import { Fifo } from "@rookery/protocol/internal";
import type { ReplyParts } from "@rookery/tree";
import type { OutputPart, Transport } from "../../runtime-interfaces.ts";
import { CHUNK_BYTES, chunkBytesFor, PROBE_BYTES } from "./output-chunk-size.ts";
import type { ReplyMemory } from "./reply-memory.ts";
import { writeEvent } from "./watch-event-encoder.ts";

/** Fewer bytes are copied faster than they are referred to. */
export const LARGE_REPLY_BYTES = 4096;
/** How much one call of {@link Outbox.send} passes on. The kernel copies it in about half a millisecond. */
const SENT_BYTES_MAX = 1 << 20;
const SENT_PARTS_MAX = 512;

interface QueuedPart {
  bytes: Buffer;
  /** `shared`: a large part of a reply. `events`: in a slab of all clients. `unshared`: events that were copied out. */
  readonly kind: "own" | "shared" | "events" | "unshared";
}

/** `length` of the `bytes`, from `start` on, belong at `position` of `out`. */
interface Splice {
  readonly position: number;
  readonly bytes: Buffer;
  readonly kind: "shared" | "events";
  readonly start: number;
  length: number;
}

export class Outbox implements ReplyParts {
  readonly out = new JuteWriter();
  /** The length of the shared parts that belong between the bytes of `out`. */
  splicedBytes = 0;
  /**
   * Bytes that were flushed, and that the transport has not taken. `unreadBytes` are those of them outside large parts.
   */
  queuedBytes = 0;
  unreadBytes = 0;
  /** When the transport last took queued bytes, or the queue was last empty. */
  progressMs = Number.NEGATIVE_INFINITY;
  /** The client's requests wait until it has read more of its replies. */
  awaitsReader = false;
  /** The server has no leader. Output is queued, and no request is dispatched. */
  isHeld = false;
  /** `out` has replies, and a flush is scheduled. */
  private isFlushDue = false;
  /** How many bytes may collect within a turn before they are flushed. */
  private unflushedBytesMax = 0;
  /** What the transport last held. Asking it would cost a tenth of a read. */
  private pendingBytes = 0;
  private flushedBytes = 0;
  /** Whether the last flush had as many bytes as a large reply. */
  wasLastFlushLarge = false;
  /** Whether the frame that is being written takes the headroom. Undefined until its first shared part. */
  private isInHeadroom: boolean | undefined = undefined;
  private splices: Splice[] = [];
  private readonly queue = new Fifo<QueuedPart>();
  /** The transport may still read memory of `out`. */
  private isLent = false;
  /** How many of the first queued bytes were passed to `Transport.lend`. */
  private lentBytes = 0;

  constructor(
    private readonly transport: Transport,
    private readonly memory: ReplyMemory,
    private readonly turn: { readonly lacksLease: boolean } = { lacksLease: false },
  ) {}

  /** Bytes that wait for the next flush. */
  get unflushedBytes(): number {
    return this.out.position + this.splicedBytes;
  }

  /** Bytes that the kernel has not taken. */
  get backlogBytes(): number {
    return this.unflushedBytes + this.queuedBytes + this.pendingBytes;
  }

  notePending(): void {
    this.pendingBytes = this.transport.pendingBytes();
  }

  /** All bytes that were ever written for this client. */
  get totalBytes(): number {
    return this.flushedBytes + this.unflushedBytes;
  }

  /**
   * Whether {@link send} has more to do. If bytes are queued otherwise, the transport will report when it has drained.
   */
  get canSend(): boolean {
    return this.maySend && this.queuedBytes > 0 && this.transport.pendingBytes() === 0;
  }

  /** Any byte renews a client's trust in its session, also one of an event or of a write's reply. */
  private get maySend(): boolean {
    // mutation: output-needs-lease
    return !this.isHeld && !this.turn.lacksLease;
  }

  hold(): void {
    this.isHeld = true;
  }

  endHold(): void {
    this.isHeld = false;
  }

  setAwaitsReader(awaits: boolean): void {
    this.awaitsReader = awaits;
  }

  /** Returns whether a flush must be scheduled: once per turn, and again when much output has collected within it. */
  requestFlush(): boolean {
    if (this.isFlushDue && this.unflushedBytes <= this.unflushedBytesMax) return false;
    this.isFlushDue = true;
    return true;
  }

  /** The scheduled flush begins, so further output needs another. */
  clearFlushRequest(): void {
    this.isFlushDue = false;
  }

  /** Sets how many bytes may collect within a turn. Returns whether more have. */
  limitUnflushed(bytesMax: number): boolean {
    this.unflushedBytesMax = bytesMax;
    return this.unflushedBytes > bytesMax;
  }

  share(bytes: Buffer): void {
    if (bytes.length < LARGE_REPLY_BYTES) {
      this.out.raw(bytes);
      return;
    }
    this.splices.push({ position: this.out.position, bytes, kind: "shared", start: 0, length: bytes.length });
    this.splicedBytes += bytes.length;
    this.isInHeadroom ??= this.memory.isTight;
    this.memory.retain(bytes, this.isInHeadroom);
  }

  /** Adds an event, and returns its length. */
  event(type: number, path: string, zxidHigh: number, zxidLow: number): number {
    const { out, memory } = this;
    const { position } = out;
    if (this.backlogBytes < LARGE_REPLY_BYTES) {
      writeEvent(out, type, path, zxidHigh, zxidLow);
      return out.position - position;
    }
    const { slab, start, end } = memory.events.store(type, path, zxidHigh, zxidLow);
    const last = this.splices.at(-1);
    if (last?.bytes === slab && last.position === position && last.start + last.length === start) {
      last.length += end - start;
    } else {
      this.splices.push({ position, bytes: slab, kind: "events", start, length: end - start });
      memory.referToEvents(slab, 1);
    }
    this.splicedBytes += end - start;
    return end - start;
  }

  /** Copies the queued events out of their slabs. */
  unshareEvents(): void {
    const { queue, memory } = this;
    let run: Buffer[] = [];
    const endRun = () => {
      if (run.length === 0) return;
      const bytes = Buffer.allocUnsafeSlow(run.reduce((sum, { length }) => sum + length, 0));
      run.reduce((at, events) => at + events.copy(bytes, at), 0);
      for (const events of run) memory.referToEvents(events, -1);
      memory.referToEvents(bytes, 1);
      queue.push({ bytes, kind: "unshared" });
      run = [];
    };
    for (const part of queue.drain()) {
      if (part.kind === "events") {
        run.push(part.bytes);
        continue;
      }
      endRun();
      queue.push(part);
    }
    endRun();
  }

  /**
   * Like `JuteWriter.endFrame`, for a frame that may have shared parts. Returns the frame's length, with its length
   * field.
   * @param splicedBefore - {@link splicedBytes} when the frame began.
   */
  endFrame(mark: number, splicedBefore: number): number {
    const { out } = this;
    const own = out.position - mark;
    const shared = this.splicedBytes - splicedBefore;
    this.isInHeadroom = undefined;
    if (shared === 0) out.endFrame(mark);
    else out.memory.writeInt32BE(own + shared - 4, out.reserve(0) - own);
    return own + shared;
  }

  /** @param pendingBytesMax - How much the transport may hold of replies that bypass the queue. */
  flush(nowMs: number, pendingBytesMax: number): void {
    const { out, transport } = this;
    const bytes = this.unflushedBytes;
    if (bytes === 0) return;
    this.flushedBytes += bytes;
    this.wasLastFlushLarge = bytes >= LARGE_REPLY_BYTES;
    const isSmall = bytes + transport.pendingBytes() <= Math.min(CHUNK_BYTES, pendingBytesMax);
    if (isSmall && this.splicedBytes === 0 && this.queuedBytes === 0 && this.maySend) {
      this.isLent = !transport.write(out.take());
      this.pendingBytes = this.isLent ? transport.pendingBytes() : 0;
    } else {
      this.enqueue(nowMs);
      this.send(nowMs);
    }
    if (!this.isLent && this.queuedBytes === 0) out.reuse();
  }

  /** Passes queued bytes on, as far as the transport takes them. */
  send(nowMs: number): void {
    const { transport } = this;
    const before = this.queuedBytes;
    while (this.canSend && before - this.queuedBytes < SENT_BYTES_MAX) {
      if (transport.lend !== undefined) {
        transport.lend(this.lendFirst(SENT_PARTS_MAX));
        break;
      }
      if (transport.writeAtOnce === undefined) {
        transport.write(this.takeChunk(chunkBytesFor(this.memory.senders)));
        continue;
      }
      const { parts, bytes } = this.first(SENT_BYTES_MAX);
      const taken = transport.writeAtOnce(parts);
      this.consume(taken);
      if (taken < bytes) transport.write(this.takeChunk(PROBE_BYTES));
    }
    this.notePending();
    if (this.queuedBytes === before) return;
    this.progressMs = nowMs;
    this.memory.wakeIfRelieved();
  }

  /** The transport has sent so many of the bytes that it was lent. */
  taken(bytes: number, nowMs: number): void {
    this.notePending();
    if (bytes === 0) return;
    this.lentBytes -= bytes;
    this.consume(bytes);
    this.progressMs = nowMs;
    this.memory.wakeIfRelieved();
  }

  /** Hands everything to the transport, because the connection ends. */
  sendAll(nowMs: number): void {
    if (this.unflushedBytes > 0) this.enqueue(nowMs);
    const { transport, queue } = this;
    this.consume(this.lentBytes);
    if (transport.lend !== undefined) transport.lend(this.lendFirst(queue.length));
    else {
      for (const { bytes } of queue) transport.write(bytes);
    }
    this.clear();
  }

  clear(): void {
    for (const splice of this.splices) this.release(splice);
    this.splices = [];
    this.splicedBytes = 0;
    this.lentBytes = 0;
    this.out.reset();
    this.consume(this.queuedBytes);
    this.memory.wakeIfRelieved();
  }

  /** Moves `out` and its shared parts into the queue. */
  private enqueue(nowMs: number): void {
    const { queue, memory } = this;
    if (this.queuedBytes === 0) {
      this.progressMs = nowMs;
      memory.senders++;
    }
    const own = this.takeOwn();
    let from = 0;
    for (const { position, bytes, kind, start, length } of this.splices) {
      if (position > from) this.pushUnread(own.subarray(from, position), "own");
      if (kind === "shared") queue.push({ bytes, kind });
      else this.pushUnread(bytes.subarray(start, start + length), kind);
      from = position;
    }
    if (from < own.length) this.pushUnread(own.subarray(from), "own");
    this.queuedBytes += own.length + this.splicedBytes;
    memory.ownBytes += own.length;
    this.splices = [];
    this.splicedBytes = 0;
  }

  /** A few bytes are copied out of a large buffer, as a list's header is. A view would keep uncounted memory alive. */
  private takeOwn(): Buffer {
    const own = this.out.take();
    if (own.buffer.byteLength <= CHUNK_BYTES + 2 * own.length) return own;
    const copy = Buffer.allocUnsafeSlow(own.length);
    copy.set(own);
    return copy;
  }

  /** Adjacent bytes become one part, because a part takes several times the memory of an event. */
  private pushUnread(bytes: Buffer, kind: "own" | "events"): void {
    const { queue } = this;
    this.unreadBytes += bytes.length;
    const last = queue.length === 0 ? undefined : queue.at(queue.length - 1);
    // Buffers of different kinds can be neighbours in Node's pool.
    const isSameMemory = last?.kind === kind && last.bytes.buffer === bytes.buffer;
    if (!isSameMemory || last.bytes.byteOffset + last.bytes.length !== bytes.byteOffset) {
      queue.push({ bytes, kind });
      return;
    }
    last.bytes = Buffer.from(bytes.buffer, last.bytes.byteOffset, last.bytes.length + bytes.length);
    this.release({ bytes, kind });
  }

  /** The first queued parts, which count as lent from now on. */
  private lendFirst(countMax: number): OutputPart[] {
    const parts: OutputPart[] = [];
    while (parts.length < Math.min(countMax, this.queue.length)) {
      const { bytes, kind } = this.queue.at(parts.length) as QueuedPart;
      // A slab of events still grows, so the transport must not cache it.
      parts.push({ bytes, isShared: kind === "shared" });
      this.lentBytes += bytes.length;
    }
    return parts;
  }

  /** The first queued bytes. */
  private first(bytesMax: number): { readonly parts: Buffer[]; readonly bytes: number } {
    const parts: Buffer[] = [];
    let bytes = 0;
    while (bytes < bytesMax && parts.length < SENT_PARTS_MAX) {
      const part = this.queue.at(parts.length)?.bytes.subarray(0, bytesMax - bytes);
      if (part === undefined) break;
      parts.push(part);
      bytes += part.length;
    }
    return { parts, bytes };
  }

  /** The end of a part is copied: a view would keep the whole part alive after it is no longer counted. */
  private takeChunk(bytesMax: number): Buffer {
    const head = this.queue.peek() as QueuedPart;
    const isView = head.kind === "shared" && head.bytes.length > bytesMax;
    const chunk = isView ? head.bytes.subarray(0, bytesMax) : Buffer.concat(this.first(bytesMax).parts);
    this.consume(chunk.length);
    return chunk;
  }

  private consume(bytes: number): void {
    const { queue, memory } = this;
    for (let left = bytes; left > 0;) {
      const part = queue.peek() as QueuedPart;
      const taken = Math.min(left, part.bytes.length);
      left -= taken;
      if (part.kind !== "shared") this.unreadBytes -= taken;
      if (part.kind === "own") memory.ownBytes -= taken;
      if (taken < part.bytes.length) {
        part.bytes = part.bytes.subarray(taken);
        break;
      }
      queue.shift();
      this.release(part);
    }
    this.queuedBytes -= bytes;
    if (bytes > 0 && this.queuedBytes === 0) memory.senders--;
  }

  private release({ bytes, kind }: QueuedPart): void {
    if (kind === "shared") this.memory.release(bytes);
    else if (kind !== "own") this.memory.referToEvents(bytes, -1);
  }
}
