/** Samples the member once a second, so that a page can show what happened before it was opened. */
import type { AdminPort } from "@rookery/server";
import { anonymousBytes } from "@rookery/storage/internal";
import { DiskTrend } from "./disk-trend.ts";
import { History } from "./event-history.ts";
import { LoopDelay } from "./loop-delay.ts";
import { Samples } from "./time-series.ts";

const SAMPLE_MS = 1000;

export class Recorder {
  readonly history = new History();
  readonly samples = new Samples();
  readonly disk = new DiskTrend();
  private readonly delay = new LoopDelay();
  private readonly timer: NodeJS.Timeout;

  /** @param onSample - Called after each sample. */
  constructor(port: () => AdminPort | undefined, onSample: () => void) {
    this.timer = setInterval(() => {
      this.record(port());
      onSample();
    }, SAMPLE_MS);
    this.timer.unref();
  }

  stop(): void {
    clearInterval(this.timer);
    this.delay.stop();
  }

  private record(port: AdminPort | undefined): void {
    const turnMs = this.delay.take();
    if (port === undefined) return;
    const moment = port.console.moment();
    const { sid, logBytes } = port.server();
    const freeBytes = port.console.freeBytes();
    this.history.record(sid, moment);
    if (freeBytes !== undefined) this.disk.record(moment.atMs, freeBytes, logBytes);
    this.samples.record(moment, { memoryBytes: anonymousBytes(), turnMs });
  }
}
