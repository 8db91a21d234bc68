/**
 * Decides when to connect to another member: at once, then with exponential backoff, and rarely after that member has
 * rejected this one.
 */
import type { Runtime, Timer } from "../runtime-interfaces.ts";
import type { PeerConnection } from "./peer-connection.ts";

/**
 * The first interval after a failure, and the longest, in milliseconds. The interval doubles each time. It is reset
 * after a connection that lasted at least as long as the longest interval.
 */
const RETRY_MS = 50;
const RETRY_MS_MAX = 1000;

export class Dialler {
  private readonly runtime: Runtime;
  private readonly random: () => number;
  private readonly open: () => PeerConnection;
  private connection: PeerConnection | undefined;
  private timer: Timer | undefined;
  private delayMs = 0;
  private upSinceMs = Number.POSITIVE_INFINITY;
  private stopped = false;

  constructor(runtime: Runtime, random: () => number, open: () => PeerConnection) {
    this.runtime = runtime;
    this.random = random;
    this.open = open;
  }

  /** Ensures that a connection exists or is scheduled. It is opened synchronously only if no failure came before. */
  dial(): void {
    if (this.stopped || this.connection !== undefined || this.timer !== undefined) return;
    if (this.delayMs === 0) {
      this.connection = this.open();
      return;
    }
    // Jitter, so that members that were cut off together do not reconnect together.
    const ms = this.delayMs * (0.5 + this.random() / 2);
    this.timer = this.runtime.after(ms, () => {
      this.timer = undefined;
      this.connection = this.open();
    });
  }

  /** Cancels the scheduled attempt until the next {@link dial}. An attempt in progress continues. */
  suspend(): void {
    this.timer?.stop();
    this.timer = undefined;
    this.delayMs = 0;
  }

  /** Cancels the attempt in progress, because the other member has connected. */
  yield(): void {
    this.cancel("the other member has called");
  }

  /** Starts over, because the other member has another address. */
  redial(): void {
    this.cancel("the other member is at another address");
    this.dial();
  }

  private cancel(why: string): void {
    this.suspend();
    if (this.connection?.established === false) this.connection.destroy(why);
  }

  onUp(): void {
    this.upSinceMs = this.runtime.monotonicMs();
  }

  /** The connection has ended. */
  onDown(connection: PeerConnection): void {
    if (connection !== this.connection) return;
    this.connection = undefined;
    const lastedMs = this.runtime.monotonicMs() - this.upSinceMs;
    this.upSinceMs = Number.POSITIVE_INFINITY;
    if (connection.refused) this.delayMs = 2 * RETRY_MS_MAX;
    else if (lastedMs >= RETRY_MS_MAX) this.delayMs = RETRY_MS;
    else this.delayMs = Math.min(RETRY_MS_MAX, Math.max(RETRY_MS, 2 * this.delayMs));
  }

  stop(): void {
    this.stopped = true;
    this.timer?.stop();
    this.timer = undefined;
  }
}
