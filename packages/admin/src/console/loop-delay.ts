/**
 * Measures the longest delay of the event loop with a timer. A fine timer would be most of an idle server's CPU time,
 * so a coarse one runs while the loop is nearly idle. A delay is understated by up to the timer's period.
 */
import { performance as nodePerformance } from "node:perf_hooks";

const PERIOD_MS = { busy: 10, idle: 250 };
/** From this utilisation on, the loop counts as busy. */
const BUSY_SHARE = 0.03;

/** The milliseconds for which the loop has been active and idle. */
type Totals = { readonly active: number; readonly idle: number };

export class LoopDelay {
  private periodMs = PERIOD_MS.idle;
  private timer = this.start();
  private lastTickMs = performance.now();
  private longestMs = 0;
  private totals: Totals;

  constructor(private readonly readTotals = (): Totals => nodePerformance.eventLoopUtilization()) {
    this.totals = readTotals();
  }

  /** The longest delay since the last call, in milliseconds. */
  take(): number {
    this.tick();
    const { longestMs, totals: before } = this;
    this.longestMs = 0;
    this.totals = this.readTotals();
    const activeMs = this.totals.active - before.active;
    const isBusy = activeMs > BUSY_SHARE * (activeMs + this.totals.idle - before.idle);
    this.periodMs = isBusy ? PERIOD_MS.busy : PERIOD_MS.idle;
    this.stop();
    this.timer = this.start();
    return longestMs;
  }

  stop(): void {
    clearInterval(this.timer);
  }

  private start(): NodeJS.Timeout {
    return setInterval(() => this.tick(), this.periodMs).unref();
  }

  private tick(): void {
    const nowMs = performance.now();
    this.longestMs = Math.max(this.longestMs, nowMs - this.lastTickMs - this.periodMs);
    this.lastTickMs = nowMs;
  }
}
