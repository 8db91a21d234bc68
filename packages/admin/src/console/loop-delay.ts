/**
 * Measures the longest delay of the event loop with a timer. A fine timer would be much of a quiet server's CPU time,
 * so the timer's rate follows the loop's utilisation. A delay is understated by up to the timer's period.
 */
import { performance as nodePerformance } from "node:perf_hooks";

const PERIOD_MS = { least: 10, most: 250 };
/** The timer runs once for so many milliseconds of the loop's work, to which it then adds about a hundredth. */
const WORK_MS_PER_TICK = 5;

/** The milliseconds for which the loop has been active and idle. */
type Totals = { readonly active: number; readonly idle: number };

export class LoopDelay {
  private periodMs = PERIOD_MS.most;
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
    const utilisation = activeMs / (activeMs + this.totals.idle - before.idle) || 0;
    this.periodMs = Math.max(PERIOD_MS.least, Math.min(PERIOD_MS.most, Math.round(WORK_MS_PER_TICK / utilisation)));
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
