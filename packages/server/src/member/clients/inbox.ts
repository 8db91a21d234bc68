/**
 * The requests of one connection that were read and not yet dispatched, in the order received. Only the pump takes them
 * out.
 *
 * An inbox that reads ahead goes on taking frames when it is full (`liveness.ts`). It keeps them as ranges of bytes,
 * and they count as arrived when the queue can take them.
 */

import { OpCode } from "@rookery/protocol/client";
import { Fifo, intAt, kindOf } from "@rookery/protocol/internal";
import type { Bounds } from "../scheduling/bounds.ts";
import type { WaitList } from "./wakeups.ts";

/** What a queued request takes besides its bytes. */
const REQUEST_BYTES = 200;
/** An inbox with more bytes is full. */
const INBOX_BYTES_MAX = 256 << 10;
/** An inbox may have this much however full the others are, so that a ping behind a few requests is always read. */
const INBOX_BYTES_MIN = 2 << 10;
/** How much an inbox reads ahead. Linux buffers about as much for a connection, at both ends together. */
const AHEAD_BYTES_MAX = 8 << 20;
/** A write is small up to this length, unless it begins a longer pipeline than this. */
const SMALL_WRITE = { bytesMax: 4096, requestsMax: 64 };
const HEADER_BYTES = 8;
const LENGTH_BYTES = 4;

/** Adjacent frames of one buffer. The first is from `start` to `end`, and each of the others follows its length. */
interface Run {
  readonly buffer: Buffer;
  start: number;
  end: number;
  lastEnd: number;
}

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
  /** When the current request could first have been read. 0 if that is unknown. */
  arrivedMs = 0;
  /** The round of `Arrivals` in which the socket was last read. */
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
  private waitList: WaitList | undefined;
  private readonly requests = new Fifo<Request>();
  private bytes = 0;
  private wasPaused = false;
  private readsAhead = false;
  /** The frames behind `requests`. */
  private readonly ahead = new Fifo<Run>();
  private aheadFrames = 0;
  private aheadBytes = 0;

  /** @param total - Counts the bytes of all inboxes. */
  constructor(
    private readonly total: { inboxBytes: number },
    private readonly bounds: Bounds,
  ) {}

  get length(): number {
    return this.requests.length + this.aheadFrames;
  }

  get beginsWithSmallWrite(): boolean {
    const first = this.length > SMALL_WRITE.requestsMax ? undefined : this.requests.peek();
    return first !== undefined && first.length <= SMALL_WRITE.bytesMax && kindOf(first.opcode) === "write";
  }

  /** Whether the socket is not read. */
  get isStalled(): boolean {
    return this.isPaused || this.awaitsFrameMemory;
  }

  get isFull(): boolean {
    if (this.aheadFrames === 0 && !this.isQueueFull) return false;
    // Reading ahead leaves half of the memory to the other inboxes.
    return (
      !this.readsAhead || this.aheadBytes > AHEAD_BYTES_MAX || 2 * this.total.inboxBytes > this.bounds.allHeldBytesMax
    );
  }

  private get isQueueFull(): boolean {
    const { bytes, bounds } = this;
    if (this.requests.length >= bounds.waitingMax || bytes > Math.min(INBOX_BYTES_MAX, bounds.heldBytesMax))
      return true;
    return bytes > INBOX_BYTES_MIN && this.total.inboxBytes > bounds.allHeldBytesMax;
  }

  /** Returns whether the socket must stop. */
  pauseIfFull(): boolean {
    this.isPaused = this.isFull;
    this.wasPaused ||= this.isPaused;
    return this.isPaused;
  }

  unpause(): void {
    this.isPaused = false;
  }

  setAwaitsFrameMemory(awaits: boolean): void {
    this.awaitsFrameMemory = awaits;
  }

  setPrefetching(isPrefetching: boolean): void {
    this.isPrefetching = isPrefetching;
  }

  /** Later requests are discarded. */
  end(): void {
    this.isEnding = true;
  }

  /** Sets or removes {@link onEmpty}. */
  whenEmpty(then: (() => void) | undefined): void {
    this.onEmpty = then;
  }

  beginRead(round: number, arrivedMs: number): void {
    this.round = round;
    this.arrivedMs = arrivedMs;
  }

  /** A request that has waited here is being dispatched. */
  restoreArrival(arrivedMs: number): void {
    this.arrivedMs = arrivedMs;
  }

  /** Whether the socket was stopped at any time since the last call. */
  takeWasStalled(): boolean {
    const wasStalled = this.wasPaused || this.isStalled;
    this.wasPaused = false;
    return wasStalled;
  }

  /** Begins to read ahead, or ends that once nothing is ahead. Returns whether the stopped socket may go on now. */
  readAhead(isWanted: boolean): boolean {
    this.readsAhead = isWanted || this.aheadFrames > 0;
    return this.readsAhead && this.isPaused && !this.isFull;
  }

  /** Undefined for a request that was read ahead. The first never is. */
  at(offset: number): Request | undefined {
    return this.requests.at(offset);
  }

  push({ buffer, start, end, arrivedMs }: Request): void {
    if (this.aheadFrames === 0 && !(this.readsAhead && this.isQueueFull)) {
      this.enqueue(buffer, start, end, arrivedMs);
      return;
    }
    const last = this.aheadFrames === 0 ? undefined : this.ahead.at(this.ahead.length - 1);
    const isAdjacent = last?.buffer === buffer && last.lastEnd + LENGTH_BYTES === start;
    if (isAdjacent) last.lastEnd = end;
    else this.ahead.push({ buffer, start, end, lastEnd: end });
    this.countAhead(1, end - start + (isAdjacent ? LENGTH_BYTES : REQUEST_BYTES));
  }

  shift(nowMs: number): void {
    const request = this.requests.shift();
    if (request !== undefined) this.count(-REQUEST_BYTES - request.length);
    while (this.aheadFrames > 0 && !this.isQueueFull) {
      const run = this.ahead.peek() as Run;
      const { buffer, start, end, lastEnd } = run;
      this.enqueue(buffer, start, end, nowMs);
      this.countAhead(-1, start - end - (end === lastEnd ? REQUEST_BYTES : LENGTH_BYTES));
      if (end === lastEnd) {
        this.ahead.shift();
        continue;
      }
      run.start = end + LENGTH_BYTES;
      run.end = run.start + intAt(buffer, end);
    }
  }

  clear(): void {
    this.requests.clear();
    this.ahead.clear();
    // A negated zero is no integer to V8, which would then recompile all code that reads these counters.
    this.count(0 - this.bytes);
    this.countAhead(0 - this.aheadFrames, 0 - this.aheadBytes);
  }

  private enqueue(buffer: Buffer, start: number, end: number, arrivedMs: number): void {
    const request = new Request(buffer, start, end, arrivedMs);
    request.isQueued = true;
    this.requests.push(request);
    this.count(REQUEST_BYTES + request.length);
  }

  private countAhead(frames: number, bytes: number): void {
    this.aheadFrames += frames;
    this.aheadBytes += bytes;
    this.total.inboxBytes += bytes;
  }

  /** The first request could not be dispatched on arrival, because of a gate or for lack of time. */
  defer(isBlocked: boolean): void {
    this.isBlocked = isBlocked;
  }

  /** A gate holds the first request back. Returns what {@link moveTo} does. */
  block(waitList: WaitList | undefined, isPaced: boolean): WaitList | undefined {
    this.isPaced = isPaced;
    this.isBlocked = true;
    return this.moveTo(waitList);
  }

  unblock(): WaitList | undefined {
    this.isPaced = false;
    this.isBlocked = false;
    return this.moveTo(undefined);
  }

  /** Must be called before the gates check the first request again. */
  notePacing(nowMs: number): void {
    if (this.isPaced) this.pacedMs = nowMs;
  }

  /** Records the list in which the connection now waits. Returns the list that it must leave for that, if any. */
  moveTo(waitList: WaitList | undefined): WaitList | undefined {
    const left = this.waitList === waitList ? undefined : this.waitList;
    this.waitList = waitList;
    return left;
  }

  private count(bytes: number): void {
    this.bytes += bytes;
    this.total.inboxBytes += bytes;
  }
}
