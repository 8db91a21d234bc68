/** Notices whether the event loop was blocked, as by a synchronous step of a handler. */
export class StallDetector {
  private readonly stallMs: number;
  private readonly timer: NodeJS.Timeout;
  private sampledAt = performance.now();
  private wasStalled = false;

  /** @param stallMs - The shortest block that counts, in milliseconds. */
  constructor(stallMs: number) {
    this.stallMs = stallMs;
    this.timer = setInterval(() => this.sample(), stallMs / 4);
    // Not every environment has Node's timers.
    this.timer.unref?.();
  }

  /** Ends the detector. Returns whether the loop was blocked since it began. */
  stop(): boolean {
    clearInterval(this.timer);
    this.sample();
    return this.wasStalled;
  }

  private sample(): void {
    const now = performance.now();
    this.wasStalled ||= now - this.sampledAt >= this.stallMs;
    this.sampledAt = now;
  }
}
