/** Looks at the member once a second and keeps what it sees, so that a page can show what happened before it was opened. */
import { type IntervalHistogram, monitorEventLoopDelay } from "node:perf_hooks";
import type { AdminPort } from "@rookery/server";
import { DiskTrend } from "./disk-trend.ts";
import { History } from "./history.ts";
import { Samples } from "./samples.ts";

const LOOK_MS = 1000;
/** The resolution with which pauses of the event loop are measured, in milliseconds. */
const RESOLUTION_MS = 10;

export class Recorder {
  readonly history = new History();
  readonly samples = new Samples();
  readonly disk = new DiskTrend();
  private readonly turns: IntervalHistogram = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
  private readonly timer: NodeJS.Timeout;

  /** @param onLook - Called after each look. */
  constructor(port: () => AdminPort | undefined, onLook: () => void) {
    this.turns.enable();
    this.timer = setInterval(() => {
      this.look(port());
      onLook();
    }, LOOK_MS);
    this.timer.unref();
  }

  stop(): void {
    clearInterval(this.timer);
    this.turns.disable();
  }

  private look(port: AdminPort | undefined): void {
    const turnMs = Math.max(0, this.turns.max / 1e6 - RESOLUTION_MS);
    this.turns.reset();
    if (port === undefined) return;
    const moment = port.console.moment();
    const { sid, logBytes } = port.server();
    const freeBytes = port.console.freeBytes();
    this.history.look(sid, moment);
    if (freeBytes !== undefined) this.disk.look(moment.atMs, freeBytes, logBytes);
    this.samples.look(moment, { memoryBytes: process.memoryUsage.rss(), turnMs });
  }
}
