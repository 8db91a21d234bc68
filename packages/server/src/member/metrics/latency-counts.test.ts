import { describe, expect, it } from "vitest";
import { LatencyCounts } from "./latency-counts.ts";

describe("latencies between two points in time", () => {
  it("latency percentiles are at most 1.6 % above what was measured, and not below it", () => {
    const counts = new LatencyCounts();
    for (let us = 1; us <= 50; us++) counts.add(us);
    const before = counts.with(new LatencyCounts());
    for (let ms = 1; ms <= 100; ms++) counts.add(ms * 1000);
    for (const share of [0.5, 0.99, 1]) {
      const found = counts.since(before, share);
      expect(found).toBeGreaterThanOrEqual(share * 100);
      expect(found).toBeLessThanOrEqual(share * 101.6);
    }
  });

  it("an interval without measurements has no latencies", () => {
    const counts = new LatencyCounts();
    counts.add(5000);
    expect(counts.since(counts.with(new LatencyCounts()), 0.5)).toBeNaN();
  });

  it("latencies count from zero after a reset", () => {
    const counts = new LatencyCounts();
    for (let count = 0; count < 10; count++) counts.add(64);
    const before = counts.with(new LatencyCounts());
    counts.reset();
    counts.add(64);
    expect(counts.since(before, 1)).toBeCloseTo(0.064);
  });
});
