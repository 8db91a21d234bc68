import { readdirSync } from "node:fs";
import { join } from "node:path";
import { stream } from "@rookery/stage/chance";
import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it } from "vitest";
import { Lookup } from "./lookup.ts";
import { PathQueue } from "./path-queue.ts";
import { Scratch } from "./scratch.ts";
import { Sorter } from "./sorter.ts";

it("a sorter keeps the order of equal keys across runs, takes records larger than its buffers, and leaves no file", () => {
  const directory = testDirectory();
  using scratch = new Scratch(directory);
  const chance = stream(1, "sorter");
  const sorter = new Sorter(scratch, 4096);
  const records = Array.from({ length: 3000 }, (_, at) => {
    const key = String.fromCharCode(chance.below(256)).repeat(at % 700 === 0 ? 300_000 : chance.below(3));
    return { key, value: `${at}`.padEnd(at % 500 === 0 ? 300_000 : 0) };
  });
  for (const { key, value } of records) sorter.add(key, Buffer.from(value));
  const sorted = [];
  for (const merge = sorter.sorted(); merge.top !== undefined; merge.advance()) {
    sorted.push({ key: merge.top.key, value: merge.top.value().toString() });
  }
  expect(sorted).toEqual(records.toSorted((a, b) => Number(a.key > b.key) - Number(a.key < b.key)));
  expect(readdirSync(directory)).toEqual([]);
});

it("a spool needs its directory only beyond a mebibyte", () => {
  using scratch = new Scratch(join(testDirectory(), "absent"));
  const spool = scratch.spool();
  spool.append(Buffer.alloc(1 << 20));
  expect(() => spool.append(Buffer.alloc(1))).toThrow("ENOENT");
});

it("a spool stops before it takes the disk space that a server needs", () => {
  let freeBytes = 300 << 20;
  using scratch = new Scratch(testDirectory(), () => freeBytes);
  const spool = scratch.spool();
  const chunk = Buffer.alloc(1 << 20);
  expect(() => {
    for (; freeBytes > 200 << 20; freeBytes -= chunk.length) spool.append(chunk);
  }).toThrow(expect.objectContaining({ code: "ENOSPC" }));
  expect(freeBytes >> 20).toBeGreaterThan(240);
  expect(freeBytes >> 20).toBeLessThan(260);
});

it("a lookup finds all values of a key, also across blocks, and none for another key", async () => {
  using scratch = new Scratch(testDirectory());
  const lookup = new Lookup(scratch);
  for (let at = 0; at < 6000; at++) lookup.add(`${at % 20}`, Buffer.from(`${at}`));
  await lookup.seal();
  for (let key = 0; key < 20; key++) {
    expect(lookup.get(`${key}`).map(Number)).toEqual(Array.from({ length: 300 }, (_, at) => 20 * at + key));
  }
  expect(["", "1a", "a"].flatMap((key) => lookup.get(key))).toEqual([]);
});

it("a large lookup lets other work run while it is indexed", async () => {
  using scratch = new Scratch(testDirectory());
  const lookup = new Lookup(scratch);
  for (let at = 0; at < 6000; at++) lookup.add(`${at}`, Buffer.alloc(100));
  const order: string[] = [];
  setImmediate(() => order.push("other work"));
  await lookup.seal();
  expect(order).toEqual(["other work"]);
});

it("a queue of paths gives each back by ascending id, while more are added than memory holds", () => {
  using scratch = new Scratch(testDirectory());
  const queue = new PathQueue(scratch);
  const pathOf = (id: number) => `/é${id}`.padEnd(2000);
  for (let at = 0; at < 2000; at++) queue.add((at * 7) % 2000, pathOf((at * 7) % 2000));
  for (let id = 0; id < 4000; id++) {
    expect(queue.take(id)).toBe(pathOf(id));
    if (id < 2000) queue.add(3999 - id, pathOf(3999 - id));
  }
  expect(queue.take(4000)).toBeUndefined();
});
