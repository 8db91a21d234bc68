import { existsSync } from "node:fs";
import { mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { BackupError, restore, takeFull } from "@rookery/backup";
import { STATE_TABLES } from "@rookery/server";
import { openLmdbEngine } from "@rookery/storage-lmdb";
import { testDirectory } from "@rookery/testkit/vitest";
import { beforeEach, describe, expect, it } from "vitest";
import { serve } from "../commands/serve.ts";
import { openEngine } from "../engine.ts";
import { cut } from "../inspect/log.ts";
import { fillDirectory } from "./new-directory.ts";
import { writeNewFile } from "./new-file.ts";
import { readStopped } from "./source.ts";

const segmentBytes = 1 << 20;
let work: string;
let directory: string;
let backup: { readonly name: string; open(): AsyncIterable<Uint8Array> };

beforeEach(async () => {
  work = testDirectory();
  directory = join(work, "data");
  const first = join(work, "first");
  // A state that no server has ever touched is valid, too: it is at the start of its first epoch.
  await fillDirectory(first, 1, async (engine) => {
    const installation = await engine.install({ index: 7, epoch: 2, counter: 6, chain: 5 });
    await installation.put([{ table: 3, key: Buffer.alloc(8, 1), value: Buffer.alloc(4, 1) }]);
    await installation.finish();
  });
  const engine = await openLmdbEngine({ directory: first, tables: STATE_TABLES, segmentBytes });
  const pieces: Buffer[] = [];
  for await (const piece of takeFull(engine, 1)) pieces.push(piece);
  await engine.close();
  backup = { name: "backup", open: () => Readable.from(pieces) };
});

function restoreHere() {
  return fillDirectory(directory, undefined, (engine) => restore(engine, [backup]));
}

async function appliedIn(path: string): Promise<number> {
  const engine = await openLmdbEngine({ directory: path, tables: STATE_TABLES, segmentBytes });
  try {
    return engine.state.applied.index;
  } finally {
    await engine.close();
  }
}

describe("a restore", () => {
  it("a restore into another storage engine makes a directory that only this engine opens", async () => {
    const file = join(work, "mine.mjs");
    // The file can be loaded anywhere, and this test's own engine does the work.
    Object.assign(globalThis, { engineOfTest: openLmdbEngine });
    await writeFile(file, "export const openEngine = (options) => globalThis.engineOfTest(options);\n");
    await fillDirectory(directory, 1, (engine) => restore(engine, [backup]), file);
    expect(await readFile(join(directory, "engine"), "utf8")).toBe(`${file}\n`);
    const engine = await readStopped(directory);
    expect(engine.state.applied.index).toBe(7);
    await engine.close();
    await expect(openEngine(undefined, { folder: directory, tables: STATE_TABLES })).rejects.toThrow(
      `Set storageEngine=${file}`,
    );
  });

  it("an interrupted restore keeps the server from starting, and the next restore starts over", async () => {
    await restoreHere();
    const whole = (await readdir(directory)).sort();
    expect(whole).toEqual(["log", "meta", "state.1"]);
    // A crash can leave some files moved up and others not.
    for (const moved of [["log"], whole]) {
      await mkdir(join(directory, "unfinished"));
      await writeFile(join(directory, "unfinished", "moved"), whole.join("\n"));
      for (const name of whole) {
        if (!moved.includes(name)) await rename(join(directory, name), join(directory, "unfinished", name));
      }
      expect(
        await serve({ flags: { dataDir: directory }, numberedFlags: {}, configPath: undefined, showConfig: false }),
      ).toBe(3);
      await restoreHere();
      expect((await readdir(directory)).sort()).toEqual(whole);
    }
    expect(await appliedIn(directory)).toBe(7);
  });

  it("a restore leaves an empty directory if the backup is corrupt or the disk is full", async () => {
    const damaged = {
      ...backup,
      open: () => Readable.from([Buffer.from("ROOKBAK1 and then nonsense that is long enough")]),
    };
    await expect(fillDirectory(directory, 1, (engine) => restore(engine, [damaged]))).rejects.toBeInstanceOf(
      BackupError,
    );
    expect(await readdir(directory)).toEqual([]);
    const full = Object.assign(new Error("no space left on device"), { code: "ENOSPC" });
    await expect(fillDirectory(directory, 1, () => Promise.reject(full))).rejects.toBe(full);
    expect(await readdir(directory)).toEqual([]);
  });

  it("a restore for an ensemble member writes its myid, so that the server starts", async () => {
    const fill = (sid: number | undefined) => fillDirectory(directory, sid, (engine) => restore(engine, [backup]));
    await fill(2);
    expect(await readFile(join(directory, "myid"), "utf8")).toBe("2\n");
    for (const name of ["log", "meta", "state.1"]) await rm(join(directory, name), { recursive: true });
    await expect(fill(3)).rejects.toThrow(/myid contains 2, but --myid is 3/);
    await fill(undefined);
    const engine = await openLmdbEngine({ directory, tables: STATE_TABLES, segmentBytes, sid: 2 });
    expect(engine.meta.sid).toBe(2);
    await engine.close();
  });

  it("a restore never touches existing data", async () => {
    await restoreHere();
    await expect(restoreHere()).rejects.toThrow("is not empty: it contains log, meta, state.1");
    await expect(restoreHere()).rejects.toThrow("together with its log in dataLogDir");
    const engine = await openLmdbEngine({ directory, tables: STATE_TABLES, segmentBytes });
    await expect(restoreHere()).rejects.toMatchObject({ code: "LOCKED" });
    await engine.close();
  });
});

describe("a backup file", () => {
  it("a backup file appears complete or not at all", async () => {
    const path = join(work, "a.backup");
    const failing = async function* () {
      yield Buffer.from("half");
      throw Object.assign(new Error("no space left on device"), { code: "ENOSPC" });
    };
    await expect(writeNewFile(path, failing(), async () => {})).rejects.toMatchObject({ code: "ENOSPC" });
    const unreadable = async () => Promise.reject(new Error("not what was written"));
    await expect(writeNewFile(path, Readable.from([Buffer.from("a")]), unreadable)).rejects.toThrow(
      "not what was written",
    );
    expect((await readdir(work)).filter((name) => name.startsWith("a."))).toEqual([]);
    await writeNewFile(path, Readable.from([Buffer.from("a")]), async (draft) => expect(existsSync(draft)).toBe(true));
    expect((await readdir(work)).filter((name) => name.startsWith("a."))).toEqual(["a.backup"]);
  });
});

it("two concurrent writers of one backup file each write a complete file", async () => {
  const path = join(work, "shared.backup");
  let isOtherDone = () => {};
  const other = new Promise<void>((resolve) => {
    isOtherDone = resolve;
  });
  const slow = async function* () {
    yield Buffer.from("slow ");
    await other;
    yield Buffer.from("and whole");
  };
  const first = writeNewFile(path, slow(), async () => {});
  await writeNewFile(path, Readable.from([Buffer.from("quick")]), async () => {});
  expect(await readFile(path, "utf8")).toBe("quick");
  isOtherDone();
  await first;
  expect(await readFile(path, "utf8")).toBe("slow and whole");
  expect((await readdir(work)).filter((name) => name.startsWith("shared"))).toEqual(["shared.backup"]);
});

describe("log truncation", () => {
  it("truncating the log to before the state fails, and changes nothing", async () => {
    await restoreHere();
    await expect(cut(directory, 1n)).rejects.toThrow("it cannot be truncated");
    await writeFile(join(directory, "kept"), "");
    expect(await appliedIn(directory)).toBe(7);
    await (await readStopped(directory)).close();
  });
});
