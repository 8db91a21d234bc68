import { expect, it } from "vitest";
import { HotPaths } from "./hot-paths.ts";

it("HotPaths finds a hot path among thousands that were written once, and counts those as one write", () => {
  const paths = new HotPaths();
  for (let at = 0; at < 5000; at++) {
    paths.count(`/queue/item-${at}`, "writes", 64);
    if (at % 50 === 0) paths.count("/hot", "reads", 64);
  }
  const [first, ...others] = paths.hottest();
  expect(first).toEqual({ path: "/hot", reads: 1 + 99 * 64, writes: 0 });
  expect(new Set(others.map(({ writes }) => writes))).toEqual(new Set([1]));
});
