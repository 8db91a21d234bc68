/** A server's resource usage and limits, and compactions on request. */
import type { AdminPort } from "@rookery/server";
import type { CapacityAnswer, Compaction } from "./api.ts";
import type { DiskTrend } from "./disk-trend.ts";

export class Capacity {
  private compaction: Compaction | undefined;

  constructor(
    private readonly disk: DiskTrend,
    private readonly nowMs: () => number,
  ) {}

  answer(port: AdminPort): CapacityAnswer {
    const gauges: Record<string, number> = {};
    for (const metric of port.metrics()) {
      if (metric.kind === "gauge" && metric.key === undefined) gauges[metric.name] = metric.value;
    }
    return { now: this.nowMs(), gauges, trend: this.disk.trend, compaction: this.compaction };
  }

  /** Only starts the compaction: it may take longer than a browser waits. */
  compact(port: AdminPort): void {
    const end = (error: string | undefined) => {
      this.compaction = { endedAt: this.nowMs(), error };
    };
    this.compaction = { endedAt: undefined, error: undefined };
    port.compact().then(end, (error: Error) => end(error.message));
  }
}
