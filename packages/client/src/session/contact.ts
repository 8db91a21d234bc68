/**
 * Decides how long this client may rely on a server to keep the session. A server ends a session one timeout after the
 * last request that it has received. This client learns of that request only from the answer, and knows only when it
 * sent the request. So the timeout counts from when the newest answered request was sent. Events and late answers prove
 * nothing newer.
 *
 * **Invariant**: `lastConfirmedMs` is never later than the moment at which the server received a request.
 */
import { Fifo } from "@rookery/protocol/internal";

/**
 * Requests sent within this many milliseconds of a {@link Mark} share it. They count as sent at the time of its first
 * request.
 */
const MARK_MS = 10;
/**
 * The client relies on a session for this fraction of the timeout. The rest is a margin for clock drift and late
 * timers.
 */
const RELIABLE_FRACTION = 0.98;

/** Requests from number `first` on were sent at `sentMs` or later. */
interface Mark {
  readonly first: number;
  sentMs: number;
}

export class Contact {
  /** When the newest answered request was sent. */
  lastConfirmedMs: number;
  /** When the last request was sent. */
  lastSentMs: number;
  /** When the first request after the last answer was sent. */
  unansweredSinceMs: number;
  /** The negotiated session timeout. Infinite until it is known, so that nothing times out before. */
  timeoutMs = Number.POSITIVE_INFINITY;
  private lastAnswerMs: number;
  /** How many requests were written to the buffer, how many of them were sent, and how many were answered. */
  private written = 0;
  private sent = 0;
  private answered = 0;
  private readonly marks = new Fifo<Mark>();
  private lastMarkMs = Number.NEGATIVE_INFINITY;

  constructor(nowMs: number) {
    this.lastConfirmedMs = nowMs;
    this.lastSentMs = nowMs;
    this.unansweredSinceMs = nowMs;
    this.lastAnswerMs = nowMs;
  }

  /** Counts a request that is buffered and not yet sent. */
  request(): void {
    this.written++;
  }

  /** Records that all buffered requests are about to be sent. */
  send(nowMs: number): void {
    if (this.lastSentMs <= this.lastAnswerMs) this.unansweredSinceMs = nowMs;
    this.lastSentMs = nowMs;
    if (nowMs - this.lastMarkMs >= MARK_MS) {
      this.lastMarkMs = nowMs;
      this.marks.push({ first: this.sent + 1, sentMs: nowMs });
    }
    this.sent = this.written;
  }

  /** Records that the socket has opened: requests that were written earlier count as sent now. */
  open(nowMs: number): void {
    const mark = this.marks.peek();
    if (mark === undefined || this.answered > 0) return;
    mark.sentMs = nowMs;
    this.lastMarkMs = nowMs;
  }

  /**
   * Counts one answer. If a server answers out of order, the same number of answers proves at least as much as in
   * order.
   */
  answer(nowMs: number): void {
    this.answered++;
    this.lastAnswerMs = nowMs;
    const mark = this.marks.peek();
    if (mark === undefined || this.answered < mark.first) return;
    this.marks.shift();
    this.lastConfirmedMs = mark.sentMs;
  }

  /** Whether a request has been sent since the last answer. */
  get isAwaitingReply(): boolean {
    return this.lastSentMs > this.lastAnswerMs;
  }

  /** Whether the server may have ended the session. */
  mayHaveExpired(nowMs: number): boolean {
    return nowMs - this.lastConfirmedMs >= this.timeoutMs * RELIABLE_FRACTION;
  }
}
