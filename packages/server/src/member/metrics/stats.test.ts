import { describe, expect, it } from "vitest";
import { Stats, Summary } from "./stats.ts";

const MINUTE_MS = 60_000;

describe("percentiles", () => {
  it("percentiles cover the last one to two intervals, and everything since the last reset", () => {
    const stats = new Stats();
    const readLatency = stats.metrics.readlatency;
    stats.rotate(MINUTE_MS, MINUTE_MS);
    for (let count = 0; count < 99; count++) readLatency.add(100);
    stats.rotate(2 * MINUTE_MS, MINUTE_MS);
    readLatency.add(1);
    expect(readLatency.recentMs(50)).toBeCloseTo(100, -1);
    // A call within the interval changes nothing.
    stats.rotate(2.5 * MINUTE_MS, MINUTE_MS);
    expect(readLatency.recentMs(50)).toBeCloseTo(100, -1);
    stats.rotate(3 * MINUTE_MS, MINUTE_MS);
    expect(readLatency.recentMs(50)).toBeCloseTo(1, 0);
    stats.rotate(4 * MINUTE_MS, MINUTE_MS);
    expect(readLatency.recentMs(50)).toBeNaN();
    expect(readLatency.percentileMs(50)).toBeCloseTo(100, 0);
  });
});

it("a reset clears every statistic but failed authentications and timestamps", () => {
  const stats = new Stats();
  for (const figures of [stats, stats.metrics]) {
    for (const [name, value] of Object.entries(figures)) {
      if (value instanceof Summary) value.add(7);
      else if (typeof value === "number") Object.assign(figures, { [name]: 7 });
    }
  }
  stats.reset();
  const metrics = { ...new Stats().metrics, auth_failed_count: 7 };
  expect(stats).toEqual({ ...new Stats(), metrics, committedMs: 7, proposedMs: 7, rotatedMs: 7 });
});
