import type { Transaction, Wanted } from "@rookery/tree";
import { expect, it } from "vitest";
import { prefetched } from "./prefetched.ts";

const PATHS = Array.from({ length: 1000 }, (_, at) => `/${at}`);
const changeOf = (path: string) => [{ change: { type: "setData", path } } as Transaction];

it.each([true, false])("each item comes once, and after its prefetch if isCold is %s", async (isCold) => {
  const fetched = new Set<string>();
  async function prefetch(wanted: readonly Wanted[]) {
    await new Promise(setImmediate);
    for (const { path } of wanted) fetched.add(path);
  }
  const seen = [];
  for await (const slice of prefetched({ isCold, prefetch }, PATHS, changeOf))
    seen.push(...slice.map((path) => [path, fetched.has(path)]));
  expect(seen).toEqual(PATHS.map((path) => [path, isCold]));
});

it("a prefetch that fails loses no item", async () => {
  const tree = { isCold: true, prefetch: () => Promise.reject(new Error("corrupt")) };
  const seen = [];
  for await (const slice of prefetched(tree, PATHS, changeOf)) seen.push(...slice);
  expect(seen).toEqual(PATHS);
});
