/** A server's resource usage and limits, and compactions on request. */
import type { AdminApi } from "@rookery/server";
import type { CapacityAnswer, Compaction } from "./api.ts";
import type { DiskTrend } from "./disk-trend.ts";

export class Capacity {
  private compaction: Compaction | undefined;

  constructor(
    private readonly disk: DiskTrend,
    private readonly nowMs: () => number,
  ) {}

  answer(api: AdminApi): CapacityAnswer {
    const gauges: Record<string, number> = {};
    for (const metric of api.metrics()) {
      if (metric.kind === "gauge" && metric.key === undefined) gauges[metric.name] = metric.value;
    }
    return { now: this.nowMs(), gauges, trend: this.disk.trend, compaction: this.compaction };
  }

  /** Only starts the compaction: it may take longer than a browser waits. */
  compact(api: AdminApi): void {
    const end = (error: string | undefined) => {
      this.compaction = { endedAt: this.nowMs(), error };
    };
    this.compaction = { endedAt: undefined, error: undefined };
    api.compact().then(end, (error: Error) => end(error.message));
  }
}
