import { expect, it } from "vitest";
import { Slices } from "./slices.ts";

it.each([
  [0, 0.25],
  [2, 2],
  [100, 4],
])("after %d ms of other work, a slice lasts %d ms", async (othersMs, sliceMs) => {
  let nowMs = 0;
  const slices = new Slices(() => nowMs);
  const next = slices.next();
  nowMs += othersMs;
  await next;
  while (!slices.isOver(1000)) nowMs += 0.125;
  expect(nowMs - othersMs).toBe(sliceMs);
});
