/**
 * The requests of one connection that were read and not yet dispatched, in the order received. Only the pump takes them
 * out.
 */
import { OpCode } from "@rookery/protocol/client";
import { Fifo, intAt } from "@rookery/protocol/internal";
import type { Bounds } from "../base/bounds.ts";
import type { WaitList } from "./wakeups.ts";

/** What a queued request takes besides its bytes. */
const REQUEST_BYTES = 200;
/** An inbox with more bytes is full. */
const INBOX_BYTES_MAX = 256 << 10;
/** An inbox may have this much however full the others are, so that a ping behind a few requests is always read. */
const INBOX_BYTES_MIN = 2 << 10;
const HEADER_BYTES = 8;

/** A frame, and what the gates have learned about it. */
export class Request {
  /** `OpCode.error` if the frame is too short for a header. It means nothing in a connect request. */
  opcode = 0;
  /** False while the request is checked on arrival. The gates report and start work only for a queued request. */
  isQueued = false;
  /** A gate has made it wait or yield. */
  hasWaited = false;
  isPrefetched = false;
  /** The estimated length of its reply; −1 until that is needed. */
  replyBytes = -1;

  constructor(
    public buffer: Buffer,
    public start: number,
    public end: number,
    public arrivedMs: number,
  ) {
    this.set(buffer, start, end, arrivedMs);
  }

  set(buffer: Buffer, start: number, end: number, arrivedMs: number): this {
    this.buffer = buffer;
    this.start = start;
    this.end = end;
    this.arrivedMs = arrivedMs;
    this.opcode = end - start < HEADER_BYTES ? OpCode.error : intAt(buffer, start + 4);
    this.replyBytes = -1;
    return this;
  }

  get length(): number {
    return this.end - this.start;
  }

  get frame(): Buffer {
    return this.buffer.subarray(this.start, this.end);
  }
}

export class Inbox {
  /** The socket is not read, because the inbox was full. */
  isPaused = false;
  /** The socket is not read until there is memory for its large frames. */
  awaitsFrameMemory = false;
  /** The last request that was dispatched ends the connection. Later ones are discarded. */
  isEnding = false;
  /** Set once the client has closed its side. */
  onEmpty: (() => void) | undefined = undefined;
  /** `Arrivals` writes both. `arrivedMs` is 0 where nothing writes it. */
  arrivedMs = 0;
  round = 0;
  /** A gate holds the first request back. Otherwise it only waits for its time slice. */
  isBlocked = false;
  /** The znodes of the first requests are being read from the disk. */
  isPrefetching = false;
  /**
   * Whether the connection's own pace holds the first request back, and not the server's load; and when it last did.
   */
  isPaced = false;
  pacedMs = 0;
  /** The wait list of the gate that holds the first request back, if that gate has one. */
  private line: WaitList | undefined;
  private readonly requests = new Fifo<Request>();
  private bytes = 0;

  /** @param total - Counts the bytes of all inboxes. */
  constructor(
    private readonly total: { inboxBytes: number },
    private readonly bounds: Bounds,
  ) {}

  get length(): number {
    return this.requests.length;
  }

  /** Whether the socket is not read. */
  get isStalled(): boolean {
    return this.isPaused || this.awaitsFrameMemory;
  }

  get isFull(): boolean {
    const { bytes, bounds } = this;
    if (this.length >= bounds.waitingMax || bytes > Math.min(INBOX_BYTES_MAX, bounds.heldBytesMax)) return true;
    return bytes > INBOX_BYTES_MIN && this.total.inboxBytes > bounds.allHeldBytesMax;
  }

  at(offset: number): Request | undefined {
    return this.requests.at(offset);
  }

  push({ buffer, start, end, arrivedMs }: Request): void {
    const request = new Request(buffer, start, end, arrivedMs);
    request.isQueued = true;
    this.requests.push(request);
    this.count(REQUEST_BYTES + request.length);
  }

  shift(): void {
    const request = this.requests.shift();
    if (request !== undefined) this.count(-REQUEST_BYTES - request.length);
  }

  clear(): void {
    this.requests.clear();
    this.count(-this.bytes);
  }

  /** Records the list in which the connection now waits. Returns the list that it must leave for that, if any. */
  moveTo(line: WaitList | undefined): WaitList | undefined {
    const left = this.line === line ? undefined : this.line;
    this.line = line;
    return left;
  }

  private count(bytes: number): void {
    this.bytes += bytes;
    this.total.inboxBytes += bytes;
  }
}
