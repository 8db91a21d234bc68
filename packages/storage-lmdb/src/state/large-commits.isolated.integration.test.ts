import { cpSync } from "node:fs";
import { join } from "node:path";
import type { StateChange, StateReader, StorageEngine } from "@rookery/storage";
import { entriesAfter } from "@rookery/storage/conformance";
import { testDirectory } from "@rookery/testkit/vitest";
import type { RootDatabase, RootDatabaseOptionsWithPath } from "lmdb";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { openLmdbEngine } from "../index.ts";
import { isUnused } from "../log/segment-names.ts";

const ALL = { from: Buffer.from([0]), to: Buffer.from([255]) };

/** Called before each of LMDB's transactions. */
const hook: { look: (() => void) | undefined } = { look: undefined };
vi.mock("lmdb", async (original) => {
  const lmdb = await original<typeof import("lmdb")>();
  const open = (options: RootDatabaseOptionsWithPath): RootDatabase => {
    const root = lmdb.open(options);
    const batch = root.batch.bind(root);
    return Object.assign(root, {
      batch: (act: () => void) => {
        hook.look?.();
        return batch(act);
      },
    });
  };
  return { ...lmdb, open };
});

let directory: string;
beforeEach(() => {
  directory = testDirectory();
});
afterEach(() => {
  hook.look = undefined;
});

const at = (path: string) =>
  openLmdbEngine({ directory: path, tables: ["a", "b"], segmentBytes: 65_536, spaceIntervalMs: 0 });

async function commit(engine: StorageEngine, changes: StateChange[]): Promise<void> {
  await engine.log.append(entriesAfter(engine.log.last, 1), 0);
  await engine.state.commit(changes, engine.log.last);
}

/** How many rows each table has, and which values the rows hold. */
function told(state: StateReader): { rows: number[]; values: string[] } {
  const values = new Set<string>();
  const rows = [0, 1].map((table) => {
    let count = 0;
    state.scan(table, ALL, (_key, value) => {
      values.add(Buffer.from(value).toString());
      count++;
    });
    return count;
  });
  return { rows, values: [...values] };
}

const rowsOf = (value: string | undefined, table: number, from: number, to: number): StateChange[] =>
  Array.from({ length: to - from }, (_, n) => ({
    table,
    key: Buffer.from(`k${(from + n) * 7919}`),
    value: value === undefined ? undefined : Buffer.from(value),
  }));

describe("a commit of so many changes that it goes in parts", () => {
  it("a commit in parts is atomic for readers, and after a crash at any transaction", {
    timeout: 180_000,
  }, async () => {
    const data = join(directory, "data");
    const engine = await at(data);
    const copies: string[] = [];
    const seen: object[] = [];
    try {
      await commit(engine, [...rowsOf("one", 0, 0, 9000), ...rowsOf("one", 1, 0, 9000)]);
      const before = engine.state.snapshot();
      hook.look = () => {
        const copy = join(directory, `copy${copies.length}`);
        cpSync(data, copy, { recursive: true, filter: (path) => !/lock/.test(path) && !isUnused(path) });
        copies.push(copy);
        const during = engine.state.snapshot();
        seen.push(told(copies.length % 2 === 0 ? engine.state : during), { index: during.applied.index });
        during.close();
      };
      // Some rows change, some are removed, and some are new.
      await commit(engine, [
        ...rowsOf("two", 0, 0, 9000),
        ...rowsOf(undefined, 1, 0, 9000),
        ...rowsOf("two", 1, 9000, 9500),
      ]);
      hook.look = undefined;
      const one = { rows: [9000, 9000], values: ["one"] };
      expect(copies.length).toBeGreaterThan(8);
      expect(new Set(seen.map((what) => JSON.stringify(what)))).toEqual(
        new Set([JSON.stringify(one), JSON.stringify({ index: 1 })]),
      );
      expect(told(engine.state)).toEqual({ rows: [9000, 500], values: ["two"] });
      expect(engine.state.applied.index).toBe(2);
      expect(told(before)).toEqual(one);
      before.close();
    } finally {
      await engine.close();
    }
    const found: number[] = [];
    for (const copy of copies) {
      await using again = await at(copy);
      const { applied } = again.state;
      found.push(applied.index);
      expect(told(again.state)).toEqual(
        applied.index === 1 ? { rows: [9000, 9000], values: ["one"] } : { rows: [9000, 500], values: ["two"] },
      );
    }
    // A copy from before the mark opens with the old state, and a later copy with the new one.
    expect(found).toEqual([...found].sort());
    expect(new Set(found)).toEqual(new Set([1, 2]));
  });
});
