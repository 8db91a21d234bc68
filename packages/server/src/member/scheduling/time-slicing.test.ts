import { expect, it } from "vitest";
import { HandRuntime } from "../../../test/harness.ts";
import { BUDGET, type Budget, Turn } from "./time-slicing.ts";

/** Work that must yield soon once the pass is spent. */
const SHORT: Budget = { leastMs: 0.1, mostMs: 1 };

/** A turn that works until it must give way. Returns how many milliseconds it got. */
function work(runtime: HandRuntime, turn: Turn, budget: Budget): number {
  const begunMs = runtime.ms;
  turn.run(() => {
    while (!turn.isSpent(budget)) runtime.stall(0.125);
  });
  return runtime.ms - begunMs;
}

it("all turns on one event loop share the time of a pass, each kind gets some, and the next pass has all of it again", async () => {
  const runtime = new HandRuntime();
  const pass = (...budgets: Budget[]) => budgets.map((budget) => work(runtime, new Turn(runtime), budget));
  expect(pass(BUDGET.longWork, SHORT, SHORT, BUDGET.backlog)).toEqual([1, 0.125, 0.125, 1]);
  await runtime.settle();
  expect(pass(BUDGET.backlog, BUDGET.longWork)).toEqual([1, 0.5]);
});

it("short turns count for their pass, and the time in which the loop is idle does not", () => {
  const runtime = new HandRuntime();
  const turn = new Turn(runtime);
  const short = () => turn.run(() => runtime.stall(0.0625));
  short();
  runtime.stall(1000);
  for (let count = 1; count < 12; count++) short();
  expect(work(runtime, turn, SHORT)).toBe(0.25);
});

it.each([
  { writes: 0, ms: [1, 0.125, 1, 0.5] },
  { writes: 1, ms: [0.25, 0.25, 0.25, 0.125] },
  { writes: 16, ms: [0.25, 0.25, 0.25, 0.125] },
  { writes: 17, ms: [1, 0.125, 1, 0.5] },
])("a pass is short while a few writes wait for the next one: $writes in flight", ({ writes, ms }) => {
  const runtime = new HandRuntime();
  const turn = new Turn(runtime);
  turn.writesInFlight = () => writes;
  const budgets = [SHORT, SHORT, BUDGET.backlog, BUDGET.longWork];
  expect(budgets.map((budget) => work(runtime, turn, budget))).toEqual(ms);
});
