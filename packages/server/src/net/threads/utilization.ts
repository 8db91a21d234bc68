/**
 * Measures how busy the event loops are, and suggests `ioThreads` when the main thread is saturated while cores are
 * idle.
 */
import { availableParallelism, cpus } from "node:os";
import { performance } from "node:perf_hooks";
import type { Logger } from "../../logger.ts";
import type { Runtime, Timer } from "../../runtime-interfaces.ts";

const SAMPLE_MS = 10_000;
const SATURATED_SHARE = 0.9;
/** The suggestion needs so many samples in a row: one minute. */
const SATURATED_SAMPLES = 6;
const SUGGESTED_THREADS = { least: 2, most: 4 };

/** A thread's milliseconds since its start. */
export interface EventLoop {
  eventLoopUtilization(): { readonly active: number; readonly idle: number };
}

/** The times are cumulative, in milliseconds. */
export interface Machine {
  readonly mainLoop: EventLoop;
  /** How many cores this process may use. */
  cores(): number;
  processCpuMs(): number;
  /** The sum over all cores of the machine. */
  idleCpuMs(): number;
}

const THIS_MACHINE: Machine = {
  mainLoop: performance,
  cores: availableParallelism,
  processCpuMs() {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  },
  idleCpuMs: () => cpus().reduce((sum, { times }) => sum + times.idle, 0),
};

export class UtilizationMonitor {
  private readonly timer: Timer;
  private readonly main: () => number;
  private readonly workers: readonly (() => number)[];
  private mainShare = 0;
  private workerShare = 0;
  /** The counters at the first sample of a run of saturated ones, and how many have followed. */
  private saturated:
    | { readonly atMs: number; readonly cpuMs: number; readonly idleMs: number; samples: number }
    | undefined;
  private hasSuggested = false;

  constructor(
    private readonly runtime: Pick<Runtime, "every" | "monotonicMs">,
    private readonly logger: Logger,
    workers: readonly EventLoop[],
    private readonly machine: Machine = THIS_MACHINE,
  ) {
    this.main = meterOf(machine.mainLoop);
    this.workers = workers.map(meterOf);
    this.timer = runtime.every(SAMPLE_MS, () => this.sample());
  }

  get gauges(): Record<string, number> {
    return {
      io_threads: this.workers.length,
      main_thread_utilization_percent: Math.round(100 * this.mainShare),
      io_thread_utilization_percent: Math.round(100 * this.workerShare),
    };
  }

  stop(): void {
    this.timer.stop();
  }

  private sample(): void {
    this.mainShare = this.main();
    this.workerShare = Math.max(0, ...this.workers.map((meter) => meter()));
    if (this.mainShare < SATURATED_SHARE) this.saturated = undefined;
    else if (this.workers.length === 0 && !this.hasSuggested) this.onSaturated();
  }

  private onSaturated(): void {
    const { machine, saturated } = this;
    if (saturated !== undefined && ++saturated.samples < SATURATED_SAMPLES) return;
    const now = { atMs: this.runtime.monotonicMs(), cpuMs: machine.processCpuMs(), idleMs: machine.idleCpuMs() };
    this.saturated = { ...now, samples: 0 };
    if (saturated === undefined) return;
    const elapsedMs = now.atMs - saturated.atMs;
    const usedCores = (now.cpuMs - saturated.cpuMs) / elapsedMs;
    const idleCores = Math.round(Math.min((now.idleMs - saturated.idleMs) / elapsedMs, machine.cores() - usedCores));
    // A thread that waits for the disk or for a core looks busy, too. More threads would not help it.
    if (usedCores < SATURATED_SHARE || idleCores < SUGGESTED_THREADS.least) return;
    this.hasSuggested = true;
    const ioThreads = Math.min(SUGGESTED_THREADS.most, idleCores);
    this.logger.warn(
      { code: "MAIN_THREAD_SATURATED", utilizationPercent: Math.round(100 * this.mainShare), idleCores, ioThreads },
      "the main thread is saturated while cores are idle: set ioThreads to move client I/O and TLS to them",
    );
  }
}

/** Returns a function that gives the loop's busy share since its last call. */
function meterOf(loop: EventLoop): () => number {
  let last = loop.eventLoopUtilization();
  return () => {
    const now = loop.eventLoopUtilization();
    const active = now.active - last.active;
    const total = active + now.idle - last.idle;
    last = now;
    return total > 0 ? active / total : 0;
  };
}
