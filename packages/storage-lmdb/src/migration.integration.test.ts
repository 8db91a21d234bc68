import { cpSync, lstatSync, readdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { crc32 } from "node:zlib";
import type { StateChange, StorageEngine } from "@rookery/storage";
import { entriesAfter } from "@rookery/storage/conformance";
import { testDirectory } from "@rookery/testkit/vitest";
import { beforeEach, describe, expect, it } from "vitest";
import { SteppingFiles } from "../test/stepping-files.ts";
import { realFiles } from "./directory/files.ts";
import { type Files, openLmdbEngine, readLmdbEngine } from "./index.ts";
import { CHECKSUMS_KEY, openEnvironment, type Table } from "./state/environment.ts";
import { END, LEAST } from "./state/tables.ts";

const tables = ["a", "b"];
/** More than one step of a copy. */
const ROWS = 2500;
const APPLIED = 40;
const ENTRIES = 43;
const keyOf = (row: number) => Buffer.from(`key ${`${row}`.padStart(5, "0")}`);
const CHANGES: readonly StateChange[] = tables.flatMap((_, table) =>
  Array.from({ length: ROWS }, (_, row) => ({ table, key: keyOf(row), value: Buffer.from(`value ${table}/${row}.`) })),
);

let root: string;
let directory: string;

beforeEach(() => {
  root = testDirectory();
  directory = join(root, "data");
});

function open(at = directory, files: Files = realFiles): Promise<StorageEngine> {
  return openLmdbEngine({ directory: at, tables, files, segmentBytes: 32_768, spaceIntervalMs: 0 });
}

/**
 * Writes a directory as a release of this format has left it.
 * @param checkedRows - How many rows of the first table have a checksum, if not all rows have one.
 */
async function age(format: number, checkedRows = format < 3 ? 0 : undefined): Promise<void> {
  {
    await using engine = await open();
    for (let index = 1; index <= ENTRIES; index++) {
      await engine.log.append(
        entriesAfter(engine.log.last, 1, () => Buffer.alloc(2000, index)),
        0,
      );
      if (index === APPLIED) await engine.state.commit(CHANGES, engine.log.last);
    }
  }
  const meta = readFileSync(join(directory, "meta"));
  for (const slot of [meta.subarray(0, 4096), meta.subarray(4096)]) {
    slot.writeUInt32LE(format, 8);
    const body = slot.subarray(28, 28 + slot.readUInt32LE(12));
    slot.writeUInt32LE(crc32(Buffer.concat([slot.subarray(0, 24), body])), 24);
  }
  writeFileSync(join(directory, "meta"), meta);
  for (const name of format < 6 ? logFiles() : [])
    renameSync(
      join(directory, "log", name),
      join(directory, "log", name.replace(".wal", ".log").replace(".unused", ".tmp")),
    );
  if (checkedRows !== undefined) await removeChecksums(checkedRows);
}

async function removeChecksums(keptRows: number): Promise<void> {
  const environment = openEnvironment(join(directory, "state"), tables, true);
  environment.root.transactionSync(() => {
    for (const { table, key, value } of CHANGES.slice(keptRows))
      void (environment.tables[table] as Table).put(key as Buffer, value as Buffer);
    const progress = JSON.stringify({ tables: [], table: "a", key: keyOf(keptRows - 1).toString("hex") });
    if (keptRows > 0) void environment.control.put(CHECKSUMS_KEY, Buffer.from(progress));
    else void environment.control.remove(CHECKSUMS_KEY);
  });
  await environment.root.close();
}

function logFiles(at = directory): string[] {
  return readdirSync(join(at, "log"));
}

/** The format of each slot of the meta record, by which an earlier program refuses the directory. */
function formats(at = directory): number[] {
  const meta = readFileSync(join(at, "meta"));
  return [meta.readUInt32LE(8), meta.readUInt32LE(4096 + 8)];
}

function contents(at = directory): Record<string, number> {
  const names = readdirSync(at, { recursive: true, encoding: "utf8" }).filter((name) =>
    lstatSync(join(at, name)).isFile(),
  );
  return Object.fromEntries(names.map((name) => [name, crc32(readFileSync(join(at, name)))]));
}

function flip(text: string, state: string): void {
  const path = join(directory, state, "data.mdb");
  const bytes = readFileSync(path);
  expect(bytes.includes(text)).toBe(true);
  for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1)) bytes.writeUInt8(0, at);
  writeFileSync(path, bytes);
}

async function expectComplete({ log, state }: StorageEngine): Promise<void> {
  const values: string[] = [];
  for (const table of tables.keys())
    state.scan(table, { from: LEAST, to: END }, (_, value) => void values.push(`${Buffer.from(value)}`));
  expect(values.join()).toBe(CHANGES.map(({ value }) => value).join());
  expect([state.applied.index, log.last.index]).toEqual([APPLIED, ENTRIES]);
  for (let index = 1; index <= ENTRIES; index++)
    expect((await log.read(index, { entriesMax: 1, bytesMax: 1 }))[0]?.payload[0]).toBe(index);
}

function expectMigrated(at = directory): void {
  expect(formats(at)).toEqual([6, 6]);
  expect(logFiles(at).filter((name) => !/\.wal(\.unused)?$/.test(name))).toEqual([]);
  expect(readdirSync(at).filter((name) => name.startsWith("state"))).toHaveLength(1);
}

const OLD = [
  { format: 1, checkedRows: 0 },
  { format: 3, checkedRows: 1200 },
  { format: 5, checkedRows: undefined },
  { format: 6, checkedRows: 1200 },
];

// Each kill is followed by a start with its flushes, which take twenty times as long beside other tests.
describe("the migration", { timeout: 600_000 }, () => {
  it("a new directory needs none", async () => {
    await using engine = await open();
    expectMigrated();
    expect(engine.recovery.migratedFrom).toBeUndefined();
  });

  // kills mutation: migration-adds-checksums
  it.each(OLD)(
    "a directory opens complete, and then has checksums for all records: %j",
    async ({ format, checkedRows }) => {
      await age(format, checkedRows);
      {
        await using engine = await open();
        await expectComplete(engine);
      }
      expectMigrated();
      flip(`value 1/${ROWS - 1}.`, checkedRows === undefined ? "state" : "state.1");
      await expect(readLmdbEngine({ folder: directory, tables, mustBeIntact: true })).rejects.toMatchObject({
        code: "CORRUPT",
      });
    },
  );

  it.each(OLD)("a directory that is only read is not migrated: %j", async ({ format, checkedRows }) => {
    await age(format, checkedRows);
    const before = contents();
    {
      await using engine = await readLmdbEngine({ folder: directory, tables });
      await expectComplete(engine);
    }
    expect(contents()).toEqual(before);
  });

  it.each(OLD)(
    "a kill at any step loses nothing, and the next start finishes it: %j",
    async ({ format, checkedRows }) => {
      await age(format, checkedRows);
      const files = new SteppingFiles();
      const copies: string[] = [];
      let before = "";
      const kill = () => {
        // Later steps belong to the recovery, and many steps leave the same files.
        const now = JSON.stringify(contents());
        if (now === before || logFiles().some((name) => name.endsWith(".unused"))) return;
        before = now;
        copies.push(join(root, `${copies.length}`));
        cpSync(directory, copies.at(-1) as string, { recursive: true, filter: (path) => basename(path) !== "lock" });
      };
      files.onStep = async () => kill();
      // A copy asks for space before each of its transactions.
      files.freeBytes = (path) => {
        kill();
        return realFiles.freeBytes(path);
      };
      const engine = await open(directory, files);
      files.onStep = undefined;
      files.freeBytes = realFiles.freeBytes;
      await engine.close();
      if (format < 6)
        expect(
          new Set(copies.map((copy) => `${formats(copy).sort()}`)).size,
          "before, between and after the slots",
        ).toBe(3);
      for (const copy of copies) {
        const isRaised = formats(copy).includes(6);
        expect(
          isRaised || logFiles(copy).every((name) => !name.includes(".wal")),
          "the old release finds its log",
        ).toBe(true);
        {
          await using next = await open(copy);
          await expectComplete(next);
          expect(next.recovery.migratedFrom).toBe(format < 6 ? format : undefined);
        }
        expectMigrated(copy);
        rmSync(copy, { recursive: true });
      }
    },
  );

  it("the earlier format is reported until the state gets a further entry", async () => {
    await age(3);
    await (await open()).close();
    {
      await using engine = await open();
      expect(engine.recovery.migratedFrom).toBe(3);
      await engine.state.commit([], engine.log.last);
    }
    await using engine = await open();
    expect(engine.recovery.migratedFrom).toBeUndefined();
  });

  // kills mutation: migration-checks-space
  it("a lack of disk space is reported before anything is written", async () => {
    await age(1);
    const before = contents();
    const files = new SteppingFiles();
    const made: string[] = [];
    files.freeBytes = async () => 1_200_000;
    files.onStep = async ({ what, path }) => void (what === "makeFolder" && made.push(basename(path)));
    await expect(open(directory, files)).rejects.toMatchObject({
      code: "FULL",
      message: expect.stringMatching(/needs \d+ bytes.* The disk has 1200000\. Nothing was changed/),
    });
    expect([contents(), made.includes("state.1")]).toEqual([before, false]);
    await using engine = await open();
    await expectComplete(engine);
  });

  it("a disk that fills during the copy leaves the directory as it was", async () => {
    await age(1);
    const before = contents();
    let calls = 0;
    const files = { ...realFiles, freeBytes: async () => (++calls > 3 ? 0 : 1 << 30) };
    await expect(open(directory, files)).rejects.toMatchObject({ code: "FULL" });
    expect(contents()).toEqual(before);
  });

  // kills mutation: migration-checks-log
  it.each([1, 5])("a directory of format %i that lacks a segment is refused as it is", async (format) => {
    await age(format);
    const segments = logFiles().filter((name) => name.startsWith("0"));
    for (const name of segments.sort().slice(1)) rmSync(join(directory, "log", name));
    const before = contents();
    await expect(open()).rejects.toMatchObject({ code: "CORRUPT" });
    expect(contents()).toEqual(before);
  });

  it("a corrupt record gets no new checksum, and the state is rebuilt from the log", async () => {
    await age(3, ROWS);
    flip(`value 0/${ROWS - 1}.`, "state");
    await using engine = await open();
    expect([engine.state.applied.index, engine.recovery.replayEntries]).toEqual([0, ENTRIES]);
  });

  it("a copy of a file from before the migration does not replace that file", async () => {
    await age(5);
    const earlier = join(root, "earlier");
    cpSync(join(directory, "log"), earlier, { recursive: true });
    {
      await using engine = await open();
      await engine.log.append(entriesAfter(engine.log.last, 1), 0);
    }
    // As after two runs of rsync without --delete.
    cpSync(earlier, join(directory, "log"), { recursive: true });
    await using engine = await open();
    expect(await engine.log.read(ENTRIES + 1, { entriesMax: 1, bytesMax: 1 })).toHaveLength(1);
    expectMigrated();
  });

  it("a link to a lock table that is gone is removed", async () => {
    await age(6);
    symlinkSync(join(root, "gone", "lock.mdb"), join(directory, "state", "lock.mdb"));
    await (await open()).close();
    expect(readdirSync(join(directory, "state"))).not.toContain("lock.mdb");
  });
});
