import { open, readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { GENESIS } from "@rookery/storage";
import { entriesAfter } from "@rookery/storage/conformance";
import { testDirectory } from "@rookery/testkit/vitest";
import { beforeEach, expect, it } from "vitest";
import { FaultyFiles } from "../../test/faulty-files.ts";
import { openLmdbEngine, readLmdbEngine } from "../index.ts";
import { cutStoredLog, readStoredLog } from "./inspect.ts";

let directory: string;
const options = { tables: ["t"], segmentBytes: 64 * 1024 };

beforeEach(() => {
  directory = testDirectory();
});

async function indexesIn(path: string): Promise<number[]> {
  const indexes: number[] = [];
  for await (const { index } of readStoredLog(path)) indexes.push(index);
  return indexes;
}

it("a log that is corrupt is read up to there, and continues from there when it is cut", async () => {
  const engine = await openLmdbEngine({ folder: directory, ...options });
  for (let n = 0; n < 10; n++) await engine.log.append(entriesAfter(engine.log.last, 1), 0);
  await engine.close();
  expect(await indexesIn(directory)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);

  const [name = ""] = (await readdir(join(directory, "log"))).sort();
  const file = await open(join(directory, "log", name), "r+");
  const bytes = Buffer.alloc(8192);
  await file.read(bytes, 0, bytes.length, 0);
  // Records begin behind the header, at multiples of eight, with two magic bytes.
  const starts = [];
  for (let at = 4096; at < bytes.length; at += 8) {
    if (bytes.readUInt16LE(at) === 0x4b52) starts.push(at);
  }
  await file.write(Buffer.of(0xff), 0, 1, (starts[6] as number) + 16);
  await file.close();

  await expect(indexesIn(directory)).rejects.toThrow("in or before log entry 7");
  await expect(openLmdbEngine({ folder: directory, ...options })).rejects.toMatchObject({ code: "CORRUPT" });
  await cutStoredLog(directory, 6);
  expect(await indexesIn(directory)).toEqual([1, 2, 3, 4, 5, 6]);
  const again = await openLmdbEngine({ folder: directory, ...options });
  await again.log.append(entriesAfter(again.log.last, 1), 0);
  expect(again.log.last.index).toBe(7);
  await again.close();
  // The last start has copied acknowledged entries into a new file. That file can be cut, too.
  await cutStoredLog(directory, 5);
  const last = await openLmdbEngine({ folder: directory, ...options });
  expect(last.log.last.index).toBe(5);
  await last.close();
});

it("entries that only a side file holds are read, moved with the log, and cut", async () => {
  const files = new FaultyFiles();
  const engine = await openLmdbEngine({ folder: directory, files, ...options });
  files.hold();
  void engine.log.append(entriesAfter(engine.log.last, 1), 0);
  await new Promise(setImmediate);
  const appended = engine.log.append(entriesAfter(engine.log.last, 3), 0);
  await new Promise(setImmediate);
  await files.releaseNewest();
  await appended;
  files.failNextLogWrite();
  files.release();
  await engine.close();

  expect(await indexesIn(directory)).toEqual([1, 2, 3, 4]);
  const read = await readLmdbEngine({ folder: directory, ...options });
  expect(read.log.last.index).toBe(4);
  await read.close();
  await cutStoredLog(directory, 2);
  expect(await indexesIn(directory)).toEqual([1, 2]);
  await using moved = await openLmdbEngine({ directory, logDirectory: join(directory, "other"), ...options });
  expect(moved.log.last.index).toBe(2);
  expect(await readdir(join(directory, "other", "log"))).toContain("side-0.wal");
});

it("a read-only engine keeps commits in memory, also to a new table, and writes no compacted copy", async () => {
  const row = (table: number, text: string) => ({ table, key: Buffer.from("key"), value: Buffer.from(text) });
  const stored = await openLmdbEngine({ folder: directory, ...options });
  await stored.state.commit([row(0, "stored")], GENESIS);
  await stored.close();
  const contents = async () => [
    (await readdir(directory, { recursive: true })).sort(),
    (await readFile(join(directory, "state", "data.mdb"))).toString("hex"),
  ];
  const before = await contents();

  const engine = await readLmdbEngine({ folder: directory, tables: ["t", "new"] });
  await engine.state.commit([row(1, "first")], GENESIS);
  const snapshot = engine.state.snapshot();
  await engine.state.commit([row(0, "second"), row(1, "second")], GENESIS);
  const texts = [snapshot, engine.state].flatMap((rows) => [0, 1].map((at) => `${rows.get(at, Buffer.from("key"))}`));
  snapshot.close();
  const rejection = await engine.compact?.();
  await engine.close();
  expect(texts).toEqual(["stored", "first", "second", "second"]);
  expect(await contents()).toEqual(before);
  expect(rejection).toBeTypeOf("string");
});
