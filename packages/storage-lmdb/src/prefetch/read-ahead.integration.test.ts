import { readFileSync } from "node:fs";
import { join } from "node:path";
import { stream } from "@rookery/stage/chance";
import type { KeyRange } from "@rookery/storage";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { keyOf, MIB } from "../../test/small-disk.ts";
import { withChecksum } from "../state/checksums.ts";
import { openEnvironment } from "../state/environment.ts";
import { END, LEAST, type ScanSource, Snapshot, Tables } from "../state/tables.ts";
import { ReadAhead } from "./read-ahead.ts";
import { ScanWindow } from "./scan-window.ts";

const ALL = { from: LEAST, to: END };

/**
 * A table whose rows were written in the order of `numbers`, and read-ahead that takes every row from LMDB for a page
 * fault.
 */
function tableOf(numbers: readonly number[], bytesOf: (number: number) => number, hasFaults = true) {
  const path = testDirectory();
  const environment = openEnvironment(path, ["t"], false);
  const tables = new Tables({ path, tables: ["t"], onCorruption: () => {} }, environment);
  const write = (some: readonly number[], fill: string) =>
    environment.root.transactionSync(() => {
      for (const number of some) {
        const key = Buffer.from(keyOf(number));
        environment.tables[0]?.putSync(key, withChecksum(key, Buffer.alloc(bytesOf(number), `${fill}${number}`)));
      }
    });
  for (let at = 0; at < numbers.length; at += 500) write(numbers.slice(at, at + 500), "a");
  const counts = { reads: 0, faults: 0, unusedBytes: 1024 * MIB };
  const scan = tables.scan.bind(tables);
  vi.spyOn(tables, "scan").mockImplementation((table, range, values, visit, ...rest) => {
    const counting = (key: Uint8Array, value: Uint8Array) => ++counts.faults > 0 && visit(key, value);
    scan(table, range, values, counting, ...rest);
  });
  const file = { bytes: readFileSync(join(path, "data.mdb")), isHung: false };
  const readAhead = new ReadAhead({
    readPages: async (into, page) => {
      counts.reads++;
      if (file.isHung) await new Promise(() => {});
      file.bytes.copy(into, 0, page * 4096);
    },
    pageBytes: 4096,
    majorFaults: () => (hasFaults ? counts.faults : 0),
    budgetBytes: 8 * MIB,
    unusedBytes: () => counts.unusedBytes,
  });
  onTestFinished(async () => {
    readAhead.close();
    await environment.root.close();
  });
  const rewrite = (some: readonly number[]) => {
    write(some, "b");
    tables.version = (tables.version as number) + 1;
    file.bytes = readFileSync(join(path, "data.mdb"));
  };
  return { tables, readAhead, counts, rewrite, file };
}

type Table = ReturnType<typeof tableOf>;
const textOf = (key: Uint8Array, value: Uint8Array) => `${key} ${value.length} ${value.subarray(-12)}`;

/** Scans in slices of 20 rows, and lets each window arrive before the next slice. */
async function sliced(
  { readAhead }: Table,
  source: ScanSource,
  range: KeyRange,
  values = true,
  between = (_: number) => {},
) {
  const rows: string[] = [];
  for (let from: Uint8Array | undefined = range.from; from !== undefined;) {
    const slice: KeyRange = { from, to: range.to, limit: 20 };
    from = undefined;
    readAhead.scan(source, 0, slice, values, (key, value) => {
      rows.push(textOf(key, value));
      from = Buffer.concat([key, LEAST]);
    });
    await readAhead.settled();
    between(rows.length);
  }
  return rows;
}

function atOnce(source: ScanSource, range: KeyRange, values = true): string[] {
  const rows: string[] = [];
  source.scan(0, range, values, (key, value) => void rows.push(textOf(key, value)));
  return rows;
}

const upTo = (count: number) => Array.from({ length: count }, (_, at) => at);
const shuffled = (count: number) => stream(1).shuffled(upTo(count));

describe("a scan that has page faults", () => {
  it.each([
    ["small rows in order", upTo(20_000), () => 200],
    ["small rows in random order", shuffled(20_000), () => 200],
    ["overflow pages in random order", shuffled(3000), () => 4100],
    ["rows of all sizes", shuffled(5000), (row: number) => (row % 1000 === 7 ? 700_000 : (row * 37) % 3000)],
  ])("a scan that has page faults gets %s in few reads", async (_, numbers, bytesOf) => {
    const table = tableOf(numbers, bytesOf);
    const rows = await sliced(table, table.tables, ALL);
    expect(table.counts.faults).toBeLessThan(numbers.length / 10);
    expect(table.counts.reads).toBeLessThan(table.file.bytes.length / 4096 / 8);
    expect(rows).toEqual(atOnce(table.tables, ALL));
    const part = { from: Buffer.from(keyOf(701)), to: Buffer.from(keyOf(2345)) };
    for (const values of [true, false])
      expect(await sliced(table, table.tables, part, values)).toEqual(atOnce(table.tables, part, values));
  });

  it.each([
    [1024, 8],
    [6, 2],
    [0, 0.5],
  ])("a scan with page faults and %i MiB of unused memory gets a window of %d MiB", async (unused, window) => {
    const table = tableOf(shuffled(3000), () => 4100);
    table.counts.unusedBytes = unused * MIB;
    const fills = vi.spyOn(ScanWindow.prototype, "fill");
    onTestFinished(() => fills.mockRestore());
    expect(await sliced(table, table.tables, ALL)).toEqual(atOnce(table.tables, ALL));
    expect(Math.max(...fills.mock.calls.map(([, , , bytes]) => bytes))).toBe(window * MIB);
  });

  it("a cold scan of a snapshot shows its rows, whatever is committed meanwhile", async () => {
    const table = tableOf(shuffled(5000), () => 200);
    const snapshot = new Snapshot(table.tables, table.tables.environment.root.useReadTransaction(), () => {});
    const expected = atOnce(snapshot, ALL);
    table.counts.faults = 0;
    table.rewrite(upTo(5000));
    expect(await sliced(table, snapshot, ALL)).toEqual(expected);
    expect(table.counts.faults).toBeLessThan(500);
    snapshot.close();
  });

  // kills mutation: window-outdated
  it("a cold scan of the live state shows a commit that came after its window was read", async () => {
    const table = tableOf(upTo(5000), () => 200);
    const rows = await sliced(table, table.tables, ALL, true, (count) => void (count === 60 && table.rewrite([70])));
    expect(rows).toEqual(atOnce(table.tables, ALL));
  });

  // kills mutation: evicted-window-starts-over
  it("a scan that faults on the pages of an outdated window reads a smaller one at once", async () => {
    const table = tableOf(shuffled(3000), () => 4100);
    const fills = vi.spyOn(ScanWindow.prototype, "fill");
    onTestFinished(() => fills.mockRestore());
    const rows = await sliced(
      table,
      table.tables,
      ALL,
      true,
      (count) => void (count % 1000 === 0 && table.rewrite([])),
    );
    expect(table.counts.faults).toBeLessThan(300);
    const sizes = fills.mock.calls.map(([, , , bytes]) => bytes / MIB);
    expect([Math.max(...sizes), sizes.at(-1)]).toEqual([8, 4]);
    expect(rows).toEqual(atOnce(table.tables, ALL));
  });

  it("a scan that has page faults verifies the checksums of the rows in its window", async () => {
    const table = tableOf(upTo(400), () => 200);
    table.file.bytes.write("x", table.file.bytes.indexOf("a70a70"));
    await expect(sliced(table, table.tables, ALL)).rejects.toMatchObject({ code: "CORRUPT" });
  });
});

it("a scan without page faults reads nothing ahead", async () => {
  const table = tableOf(upTo(2000), () => 200, false);
  expect(await sliced(table, table.tables, ALL)).toHaveLength(2000);
  expect(table.counts.reads).toBe(0);
});

it("a scan continues in slices while its window takes very long", async () => {
  const table = tableOf([...Array(50).keys()], () => 100);
  table.file.isHung = true;
  expect(await sliced(table, table.tables, ALL)).toHaveLength(50);
  expect(table.counts.reads).toBe(1);
});
