/**
 * Notices what makes every client wait: a blocked event loop, and a disk that takes long for a flush. Both are counted,
 * and logged at most once in a while. Source: ZooKeeper 3.9, JvmPauseMonitor and FileTxnLog.
 */
import type { Logger } from "../../logger.ts";
import type { SettledOptions } from "../../options.ts";
import type { Runtime, Timer } from "../../runtime-interfaces.ts";
import type { Stats } from "./stats.ts";

type Limits = Pick<SettledOptions, "pauseMonitor" | "pauseLookMs" | "pauseInfoMs" | "pauseWarnMs" | "slowFlushMs">;

/** Slow flushes come in bursts. After one is logged, no other is for this many milliseconds. */
const REPEAT_MS = 10_000;

export class Pauses {
  private readonly limits: Limits;
  private readonly runtime: Runtime;
  private readonly logger: Logger;
  private readonly stats: Stats;
  private readonly timer: Timer | undefined;
  private dueMs: number;
  private warnedMs = Number.NEGATIVE_INFINITY;
  private suppressed = 0;

  constructor(limits: Limits, runtime: Runtime, logger: Logger, stats: Stats) {
    this.limits = limits;
    this.runtime = runtime;
    this.logger = logger;
    this.stats = stats;
    this.dueMs = runtime.monotonicMs() + limits.pauseLookMs;
    this.timer = !limits.pauseMonitor ? undefined : runtime.every(limits.pauseLookMs, () => this.sample());
  }

  stop(): void {
    this.timer?.stop();
  }

  private sample(): void {
    const nowMs = this.runtime.monotonicMs();
    const pauseMs = nowMs - this.dueMs;
    this.dueMs = nowMs + this.limits.pauseLookMs;
    if (pauseMs < PAUSE_MS_MIN) return;
    this.stats.metrics.jvm_pause_time_ms.add(pauseMs);
    const { pauseInfoMs, pauseWarnMs } = this.limits;
    if (pauseMs < pauseInfoMs) return;
    this.logger[pauseMs < pauseWarnMs ? "info" : "warn"](
      { code: "PROCESS_PAUSED", pauseMs: Math.round(pauseMs) },
      "the process was paused and served no requests; check for GC pauses, swapping or CPU starvation",
    );
  }

  /** @param clientsWaited - Whether clients waited for the flush. If not, a slow one is counted but not logged. */
  flushed(ms: number, clientsWaited: boolean): void {
    if (ms < this.limits.slowFlushMs) return;
    this.stats.metrics.slow_flush_count++;
    if (!clientsWaited) return;
    const nowMs = this.runtime.monotonicMs();
    if (nowMs - this.warnedMs < REPEAT_MS) {
      this.suppressed++;
      return;
    }
    const more = this.suppressed === 0 ? {} : { moreSinceLastWarning: this.suppressed };
    this.warnedMs = nowMs;
    this.suppressed = 0;
    this.logger.warn(
      { code: "SLOW_FSYNC", flushMs: Math.round(ms), limit: this.limits.slowFlushMs, ...more },
      "slow fsync delayed clients (fsync.warningthresholdms)",
    );
  }
}

/** A shorter delay, in milliseconds, is no pause. It comes from the timer's own inaccuracy. */
const PAUSE_MS_MIN = 20;
