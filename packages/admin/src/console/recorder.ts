/** Samples the member once a second, so that a page can show what happened before it was opened. */
import type { AdminApi } from "@rookery/server";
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
  constructor(api: () => AdminApi | undefined, onSample: () => void) {
    this.timer = setInterval(() => {
      this.record(api());
      onSample();
    }, SAMPLE_MS);
    this.timer.unref();
  }

  stop(): void {
    clearInterval(this.timer);
    this.delay.stop();
  }

  private record(api: AdminApi | undefined): void {
    const turnMs = this.delay.take();
    if (api === undefined) return;
    const moment = api.console.moment();
    const { sid, logBytes } = api.server();
    const freeBytes = api.console.freeBytes();
    this.history.record(sid, moment);
    if (freeBytes !== undefined) this.disk.record(moment.atMs, freeBytes, logBytes);
    this.samples.record(moment, { memoryBytes: anonymousBytes(), turnMs });
  }
}
