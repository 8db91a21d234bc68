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

it("HotPaths stays bounded, and a path that becomes hot displaces those that were hot before", () => {
  const paths = new HotPaths();
  for (let at = 0; at < 512; at++) {
    for (let count = 0; count < 20; count++) paths.count(`/old-${at}`, "reads", 1);
  }
  expect(paths.hottest().map(({ reads }) => reads)).toEqual(Array(512).fill(20));
  for (let at = 0; at < 40_000; at++) {
    paths.count(`/once-${at}`, "writes", 1);
    if (at % 100 === 0) paths.count("/new", "reads", 1);
  }
  const [first, ...others] = paths.hottest();
  expect(first).toEqual({ path: "/new", reads: 400, writes: 0 });
  expect(others.length).toBeLessThan(512);
  expect(others.filter(({ path }) => path.startsWith("/old"))).toEqual([]);
});
