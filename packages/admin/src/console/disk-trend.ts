/**
 * A day of the disk's free space, and when the disk will be full. The forecast is the six-hour trend of the alert
 * RookeryDiskFilling.
 */
import type { Trend } from "./api.ts";

const STEP_MS = 30_000;
const HOUR_MS = 3_600_000;
const SAMPLES_MAX = (24 * HOUR_MS) / STEP_MS;
const FORECAST = { leastMs: 600_000, mostMs: 6 * HOUR_MS };

interface Sample {
  readonly atMs: number;
  readonly freeBytes: number;
  /** The log is trimmed when the disk fills, so its space counts as available. */
  readonly availableBytes: number;
}

export class DiskTrend {
  private samples: Sample[] = [];

  record(atMs: number, freeBytes: number, logBytes: number): void {
    const sinceMs = atMs - (this.samples.at(-1)?.atMs ?? 0);
    if (sinceMs >= 0 && sinceMs < STEP_MS) return;
    // The clock was set back.
    if (sinceMs < 0) this.samples = [];
    this.samples.push({ atMs, freeBytes, availableBytes: freeBytes + logBytes });
    if (this.samples.length > SAMPLES_MAX) this.samples.shift();
  }

  get trend(): Trend {
    const { samples } = this;
    const { atMs = 0, availableBytes = 0 } = samples.at(-1) ?? {};
    const recent = samples.filter((sample) => atMs - sample.atMs <= FORECAST.mostMs);
    const slope = atMs - (recent[0]?.atMs ?? 0) < FORECAST.leastMs ? undefined : slopeOf(recent);
    return {
      at: samples.map((sample) => sample.atMs),
      freeBytes: samples.map((sample) => sample.freeBytes),
      bytesPerHour: slope === undefined ? undefined : Math.round(slope * HOUR_MS),
      fullInMs: slope !== undefined && slope * HOUR_MS <= -1 ? Math.round(availableBytes / -slope) : undefined,
    };
  }
}

/** The least-squares slope, in bytes per millisecond. */
function slopeOf(samples: readonly Sample[]): number {
  const mean = (of: (sample: Sample) => number) => samples.reduce((sum, each) => sum + of(each), 0) / samples.length;
  const ms = mean(({ atMs }) => atMs);
  const bytes = mean(({ availableBytes }) => availableBytes);
  return mean((each) => (each.atMs - ms) * (each.availableBytes - bytes)) / mean((each) => (each.atMs - ms) ** 2);
}
