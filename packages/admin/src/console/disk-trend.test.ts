import { describe, expect, it } from "vitest";
import { DiskTrend } from "./disk-trend.ts";

const HOUR_MS = 3_600_000;

function trendOf(hours: number, sizes: (hour: number) => readonly [free: number, log: number]) {
  const disk = new DiskTrend();
  for (let ms = 0; ms <= hours * HOUR_MS; ms += 10_000) disk.record(1e12 + ms, ...sizes(ms / HOUR_MS));
  return disk.trend;
}

describe("the disk's trend", () => {
  it("forecasts from the last six hours, and keeps a day", () => {
    const { at, bytesPerHour, fullInMs } = trendOf(30, (hour) => [10e9 - 1e9 * Math.max(0, hour - 24), 1e9]);
    expect([at.length, bytesPerHour, fullInMs]).toEqual([2880, -1e9, 5 * HOUR_MS]);
  });

  it("a growing log does not count as growth of the data", () => {
    expect(trendOf(1, (hour) => [1e9 - 3.6e8 * hour, 3.6e8 * hour]).fullInMs).toBeUndefined();
  });

  it("forecasts nothing from a few minutes", () => {
    expect(trendOf(0.1, (hour) => [1e9 - 1e9 * hour, 0])).toMatchObject({
      bytesPerHour: undefined,
      fullInMs: undefined,
    });
  });
});
