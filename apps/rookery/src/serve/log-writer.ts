/**
 * Moves lines from the backlog to standard error. Only the exit of the process waits for a reader. A write that fails,
 * for whatever reason, is repeated until it succeeds.
 */
import { codeOf } from "../errors.ts";
import type { LogBacklog } from "./log-backlog.ts";
import type { Destination } from "./log-destination.ts";

export interface Clock {
  nowMs(): number;
  /** The timer does not keep the process alive. */
  after(ms: number, task: () => void): void;
  /** Blocks the thread. */
  sleep(ms: number): void;
}

/** The pause after a failed write doubles up to the second number. A reader that is only busy needs a short one. */
const RETRY_MS_MIN = 1;
const RETRY_MS_MAX = 128;
/** How long an exit waits for a reader that reads nothing, and for one that is slow. */
const STALLED_MS = 5000;
const FLUSH_MS_MAX = 20_000;
const FLUSH_POLL_MS = 2;

/** Linux's PIPE_BUF. A pipe takes a write of up to this size completely or not at all, so no line is left in part. */
const BATCH_BYTES = 4096;

const NOTHING: Buffer = Buffer.alloc(0);

export class LogWriter {
  /** What remains of the batch that is being written, and that batch's lines of the server's log. */
  private rest = NOTHING;
  private restLogText = "";
  /** Set while the last write has failed. */
  private failure: { readonly atMs: number; readonly isReaderSlow: boolean } | undefined;
  private retryMs = RETRY_MS_MIN;
  private hasTimer = false;
  private readonly awaitingDrain: (() => void)[] = [];

  constructor(
    private readonly backlog: LogBacklog,
    private readonly destination: Destination,
    private readonly clock: Clock,
  ) {}

  /** The lines of the server's log that are not completely written. */
  get unwrittenLog(): string {
    return (this.rest.length > 0 ? this.restLogText : "") + this.backlog.logText;
  }

  private get isDrained(): boolean {
    return this.rest.length === 0 && this.backlog.isEmpty;
  }

  /** Must be called when the backlog has a new line. */
  wake(): void {
    // A busy event loop delays the timer, so new lines prompt attempts too, but not each of them.
    if (this.failure !== undefined && this.clock.nowMs() - this.failure.atMs < RETRY_MS_MIN) return;
    this.pump();
  }

  /** Resolves when everything is written. */
  drained(): Promise<void> {
    return this.isDrained ? Promise.resolve() : new Promise((resolve) => this.awaitingDrain.push(resolve));
  }

  /**
   * Writes what waits, and blocks the thread meanwhile. It is for the exit of the process.
   * @param mayWait - Whether to wait for a reader. No other failure is waited out.
   */
  flush(mayWait: boolean): void {
    const { clock } = this;
    const beganMs = clock.nowMs();
    let progressMs = beganMs;
    while (this.fill() && clock.nowMs() - beganMs < FLUSH_MS_MAX) {
      if (this.writeNow()) progressMs = clock.nowMs();
      else if (mayWait && this.failure?.isReaderSlow && clock.nowMs() - progressMs < STALLED_MS)
        clock.sleep(FLUSH_POLL_MS);
      else return;
    }
  }

  private pump(): void {
    while (this.fill()) {
      if (!this.writeNow()) {
        this.retryLater();
        return;
      }
    }
    for (const resolve of this.awaitingDrain.splice(0)) resolve();
  }

  /** Returns whether there is something to write. */
  private fill(): boolean {
    if (this.rest.length === 0 && !this.backlog.isEmpty) {
      const { text, logText } = this.backlog.take(BATCH_BYTES);
      this.rest = Buffer.from(text);
      this.restLogText = logText;
    }
    return this.rest.length > 0;
  }

  /** Returns whether the write has succeeded. */
  private writeNow(): boolean {
    try {
      this.onWritten(this.destination(this.rest));
    } catch (error) {
      this.onFailed(error);
    }
    return this.failure === undefined;
  }

  private onWritten(bytes: number): void {
    if (bytes === 0) {
      this.onFailed(undefined);
      return;
    }
    this.rest = this.rest.subarray(bytes);
    this.failure = undefined;
    this.retryMs = RETRY_MS_MIN;
  }

  private onFailed(error: unknown): void {
    this.failure = { atMs: this.clock.nowMs(), isReaderSlow: codeOf(error) === "EAGAIN" };
  }

  private retryLater(): void {
    if (this.hasTimer) return;
    this.hasTimer = true;
    this.clock.after(this.retryMs, () => {
      this.hasTimer = false;
      this.pump();
    });
    this.retryMs = Math.min(RETRY_MS_MAX, 2 * this.retryMs);
  }
}
