import { expect, it } from "vitest";
import { ClockReadCounter } from "./clock-reads.ts";

it("a clock reading is due after each interval of operations, and after a reset the count starts over", () => {
  const counter = new ClockReadCounter(3);
  expect([counter.add(), counter.add(), counter.add()]).toEqual([false, false, true]);
  counter.extend();
  expect([counter.add(2), counter.add(), counter.count]).toEqual([false, true, 6]);
  counter.reset();
  expect([counter.add(2), counter.add(), counter.count]).toEqual([false, true, 3]);
});

it("a clock reading is due at the first operation after a long one", () => {
  const counter = new ClockReadCounter(8);
  counter.skipInterval();
  expect([counter.isDue, counter.add(), counter.count]).toEqual([false, true, 8]);
});
