import { beforeEach, expect, it, vi } from "vitest";
import { Histogram } from "./histogram.ts";
import { CPU, type Loaded, measurePairs, RATE } from "./pairs.ts";

/** It answers so many requests a millisecond on one core, and compiles on another for `compilingMs` after `fromMs`. */
function system(perMs: number, compilingMs = 0, fromMs = 0) {
  const slices: number[] = [];
  let runMs = 0;
  const thread = (name: string, runMs: number) => [name, { name, runMs, waitMs: 0 }] as const;
  const compiledMs = () => Math.min(Math.max(runMs - fromMs, 0), compilingMs);
  const loaded: Loaded = {
    usage: { sample: () => new Map([thread("main", runMs), thread("C2 CompilerThre", compiledMs())]) },
    async slice(ms) {
      slices.push(ms);
      runMs += ms;
      const latencies = new Histogram();
      while (latencies.count < ms * perMs) latencies.record(1 / perMs);
      return { ms, latencies };
    },
  };
  return { ...loaded, slices };
}

// The lines of progress would look like a run of the benchmark.
beforeEach(() => {
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  return () => write.mockRestore();
});

const COMPARISON = { name: "a", quantities: [RATE, CPU] };

it("warms all systems equally until the JVM has stopped compiling, and then gives each one slice a round", async () => {
  const jvm = system(1, 8000);
  const node = system(2);
  const readings = await measurePairs(COMPARISON, [jvm, node], { seconds: 0.4, steady: 60 });
  expect(jvm.slices).toEqual([4000, 4000, 4000, 200, 200]);
  expect(node.slices).toEqual(jvm.slices);
  const rate = { values: [1000, 2000], isCold: false };
  const cpu = { values: [1000, 500] };
  expect(readings).toMatchObject([rate, rate, cpu, cpu]);
});

it.each([
  { steady: 60, rounds: 7, isCold: false, cpu: 1000 },
  { steady: 4.4, rounds: 4, isCold: true, cpu: 2000 },
])("replaces the rounds in which the JVM compiles again, within $steady s", async ({ steady, rounds, isCold, cpu }) => {
  const jvm = system(1, 1000, 4000);
  const readings = await measurePairs({ name: "a", quantities: [CPU] }, [jvm, system(2)], { seconds: 0.4, steady });
  expect(jvm.slices).toHaveLength(1 + rounds);
  expect(readings).toMatchObject(Array(2).fill({ isCold, values: [cpu, 500] }));
});

it("says so if the JVM still compiles when the warm-up's time is over", async () => {
  const readings = await measurePairs(COMPARISON, [system(1, 60_000), system(2)], { seconds: 0.2, steady: 8 });
  expect(readings).toMatchObject([{ isCold: true }, { isCold: true }]);
});

it.each([
  [9.8, 0],
  [10, 1],
])("reads p99 only from 10,000 samples of each system: %f s", async (seconds, count) => {
  const readings = await measurePairs(COMPARISON, [system(1), system(2)], { seconds, steady: 0 });
  expect(readings.filter(({ unit }) => unit === "p99, ms")).toHaveLength(count);
});
