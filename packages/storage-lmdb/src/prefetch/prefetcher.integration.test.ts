import { open } from "node:fs/promises";
import { join } from "node:path";
import { testDirectory } from "@rookery/testkit/vitest";
import { afterEach, describe, expect, it, vi } from "vitest";
import { keyOf, MIB, SmallDisk } from "../../test/small-disk.ts";
import { Prefetcher } from "./prefetcher.ts";

afterEach(() => {
  vi.restoreAllMocks();
});

const markOf = (row: number) => `<value ${row}>`;

describe("a prefetch", () => {
  it.each([
    ["one small row", 5001, 5002, 0.01],
    ["one row with pages of its own", 5000, 5001, 0.01],
    ["a range over several branch pages", 2000, 9000, 0.9],
  ])("a prefetch reads the values of %s, and little else", async (_, first, end, shareMax) => {
    const directory = testDirectory();
    await using disk = await new SmallDisk(directory, 1000 * MIB).open();
    const valueOfRow = (row: number) => Buffer.from(markOf(row).padStart(row % 100 === 0 ? 9000 : 200));
    await disk.write(Array.from({ length: 10_000 }, (_, row) => [keyOf(row), valueOfRow(row)]));
    await using file = await open(join(directory, "state", "data.mdb"));
    const reads = vi.spyOn(Object.getPrototypeOf(file), "read");
    const to = Buffer.from(keyOf(end));
    for (let from: Uint8Array | undefined = Buffer.from(keyOf(first)); from !== undefined;)
      from = await disk.engine.state.prefetch?.(0, { from, to }, { withValues: true });
    // Reads share their buffers, so the bytes come from the file.
    const whole = await file.readFile();
    const calls = reads.mock.calls as [into: Buffer, offset: number, length: number, at: number][];
    const bytes = Buffer.concat(calls.map(([, , length, at]) => whole.subarray(at, at + length)));
    const found = new Set(bytes.toString("latin1").match(/<value \d+>/g));
    const marks = Array.from({ length: end - first }, (_, at) => markOf(first + at));
    expect(marks.filter((mark) => !found.has(mark))).toEqual([]);
    expect(found.size).toBeLessThan(10_000 * shareMax);
  });

  it("a prefetch reads the pages once that neighbouring rows share", async () => {
    const directory = testDirectory();
    await using disk = await new SmallDisk(directory, 1000 * MIB).open();
    await disk.write(Array.from({ length: 1000 }, (_, row) => [keyOf(row), Buffer.alloc(100)]));
    await using file = await open(join(directory, "state", "data.mdb"));
    const reads = vi.spyOn(Object.getPrototypeOf(file), "read");
    vi.spyOn(performance, "now").mockReturnValue(performance.now());
    for (let row = 500; row < 564; row++)
      await disk.engine.state.prefetch?.(0, { from: Buffer.from(keyOf(row)), to: Buffer.from(keyOf(row + 1)) }, {});
    expect(reads.mock.calls.length).toBeGreaterThan(3);
    expect(reads.mock.calls.length).toBeLessThan(16);
  });

  it("a prefetch ends without an error when the file is gone", async () => {
    const range = { from: Buffer.from("a"), to: Buffer.from("b") };
    expect(await new Prefetcher(join(testDirectory(), "none")).prefetch("t", range, {})).toBeUndefined();
  });
});
