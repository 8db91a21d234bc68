import { expect, it } from "vitest";
import { Tally } from "./tally.ts";
import { trendsOf } from "./verdict.ts";

function grows(...heaps: (number | undefined)[]): boolean {
  const samples = heaps.map((heap, at) => ({
    progress: (at + 1) / heaps.length,
    reading: { server: heap === undefined ? {} : { heap } },
  }));
  return trendsOf(samples, { heap: 10 }).some((trend) => trend.grows);
}

it("a size grows if it rises by more than its tolerance in a quarter of the run", () => {
  expect(grows(0, 6, 12, 18, 24, 30, 36, 42)).toBe(true);
  expect(grows(0, 5, 10, 15, 20, 25, 30, 35)).toBe(false);
});

it("neither the warm-up nor a peak counts as growth", () => {
  expect(grows(0, 100, 200, 300, 400, 400, 400, 900)).toBe(false);
});

it("there is no verdict if samples are missing", () => {
  expect(() => grows(1)).toThrow("missing");
  expect(() => grows(1, 1, undefined, 1)).toThrow("missing");
});

it("a run fails if more than a twentieth of one kind of event fails", async () => {
  const tally = new Tally();
  const fail = () => tally.repeat("backups", 1, 1, () => Promise.reject(new Error("no space")));
  await tally.repeat("backups", 19, 4, async () => {});
  await fail();
  tally.assertFewFailures();
  await fail();
  expect(() => tally.assertFewFailures()).toThrow("2 of 21 backups failed, the last with: Error: no space");
});
