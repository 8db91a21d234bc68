import { copyFile, mkdir, readFile, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { GENESIS, type StateChange, type StorageEngine } from "@rookery/storage";
import { testDirectory } from "@rookery/testkit/vitest";
import { beforeEach, describe, expect, it } from "vitest";
import { realFiles } from "../directory/files.ts";
import { openLmdbEngine } from "../index.ts";
import type { LmdbMedium } from "../medium.ts";
import { storedChange } from "./checksums.ts";
import { checkDataFile } from "./data-file.ts";

const PAGE = 4096;
const tables = ["small", "large", "empty"];

let directory: string;
let data: string;
let path: string;

beforeEach(() => {
  directory = testDirectory();
  data = join(directory, "data");
  path = join(data, "state", "data.mdb");
});

function openData(): Promise<StorageEngine> {
  return openLmdbEngine({ directory: data, tables, segmentBytes: 64 * 1024, spaceIntervalMs: 0 });
}

function put(table: number, n: number, bytes: number): StateChange {
  return { table, key: Buffer.from(`k${String(n).padStart(6, "0")}`), value: Buffer.alloc(bytes, n) };
}

const ROWS = [
  ...Array.from({ length: 3000 }, (_, n) => put(0, n, 60)),
  ...Array.from({ length: 20 }, (_, n) => put(1, n, n * 2000)),
];

/** Makes a state with a tree of three levels and with overflow pages. Its file may be longer than its pages need. */
async function fill(): Promise<void> {
  const { state, close } = await openData().then((engine) => ({ state: engine.state, close: () => engine.close() }));
  await state.commit(ROWS, GENESIS);
  await close();
}

/**
 * Frees pages in the same transaction that took them, until the file ends before the last page that LMDB counts. It
 * writes to the tables, since a commit keeps only the last change of each row.
 */
async function shorten(): Promise<void> {
  const engine = await openData();
  const base = (engine as unknown as { readonly medium: LmdbMedium }).medium.state.tables;
  for (let n = 0; n < 50; n++) {
    const passing = put(1, 999, 200_000 + n * 50_000);
    const changes = [passing, { ...passing, value: undefined }, put(0, 3000 + n, 60)];
    await base.write(changes.map(storedChange));
    if (await isShort()) break;
  }
  await engine.close();
  expect(await isShort()).toBe(true);
}

async function isShort(): Promise<boolean> {
  const bytes = await readFile(path);
  const newest = bytes.readBigUInt64LE(PAGE + 152) > bytes.readBigUInt64LE(152) ? PAGE : 0;
  return (Number(bytes.readBigUInt64LE(newest + 144)) + 1) * PAGE > bytes.length;
}

async function holdsAll(): Promise<void> {
  await using engine = await openData();
  for (const { table, key, value } of ROWS) {
    const held = engine.state.get(table, key);
    expect(held?.length).toBe(value?.length);
    expect(held?.[0]).toBe(value?.[0]);
  }
}

describe("LMDB's file", { timeout: 120_000 }, () => {
  it("LMDB's file passes as LMDB left it, missing, or empty", async () => {
    await checkDataFile(realFiles, join(directory, "nowhere"));
    await mkdir(join(directory, "empty"));
    await writeFile(join(directory, "empty", "data.mdb"), "");
    await checkDataFile(realFiles, join(directory, "empty"));
    await (await openData()).close();
    await checkDataFile(realFiles, join(data, "state"));
    await fill();
    await checkDataFile(realFiles, join(data, "state"));
    await holdsAll();
  });

  it("LMDB's file passes when it ends before pages that were freed before they were written", async () => {
    await fill();
    await shorten();
    await holdsAll();
  });

  it("a truncated LMDB file is refused exactly when a page in use is missing", async () => {
    await fill();
    await shorten();
    const whole = join(directory, "whole");
    await copyFile(path, whole);
    let passes = Math.ceil((await readFile(path)).length / PAGE);
    const total = passes;
    const cutTo = async (pages: number): Promise<string> => {
      await copyFile(whole, path);
      await truncate(path, pages * PAGE);
      return checkDataFile(realFiles, join(data, "state")).then(
        () => "passes",
        ({ code, message }) => `${code} ${message}`,
      );
    };
    // Pages behind the last page in use may be missing.
    while ((await cutTo(passes - 1)) === "passes") passes--;
    for (const pages of [passes - 1, passes - 2, passes >> 1, 20, 4, 3, 2]) {
      const refusal = await cutTo(pages);
      expect(refusal).toContain(`CORRUPT ${path} is corrupt`);
      expect(refusal).toContain("the file was cut");
    }
    expect(total - passes).toBeLessThan(200);
    expect(await cutTo(passes)).toBe("passes");
    await holdsAll();
  });

  it("LMDB's file is refused when the end of a large value is cut off and every tree is intact", async () => {
    await fill();
    const engine = await openData();
    const value = Buffer.alloc(1_000_000, 1);
    value.write("THE END!", value.length - 8);
    // Later commits find free space in front of the large value. The roots of the trees move there, and the value's end
    // is the last page in use.
    const passing = Array.from({ length: 3000 }, (_, n) => put(2, n, 60));
    await engine.state.commit(passing, GENESIS);
    await engine.state.commit([{ table: 1, key: Buffer.from("z"), value }], GENESIS);
    await engine.state.commit(
      passing.map((change) => ({ ...change, value: undefined })),
      GENESIS,
    );
    for (let n = 0; n < 12; n++) await engine.state.commit([put(0, n, 60)], GENESIS);
    await engine.close();
    const whole = await readFile(path);
    const pages = Math.floor(whole.lastIndexOf("THE END!") / PAGE) + 1;
    const newest = whole.readBigUInt64LE(PAGE + 152) > whole.readBigUInt64LE(152) ? PAGE : 0;
    for (const tree of [48, 96]) expect(Number(whole.readBigUInt64LE(newest + tree + 40))).toBeLessThan(pages - 1);
    await truncate(path, (pages - 1) * PAGE);
    await expect(checkDataFile(realFiles, join(data, "state"))).rejects.toMatchObject({ code: "CORRUPT" });
    await writeFile(path, whole.subarray(0, pages * PAGE));
    await checkDataFile(realFiles, join(data, "state"));
    await holdsAll();
  });

  it("LMDB's file is refused when it ends within its first two pages or they are not what LMDB writes", async () => {
    await fill();
    const whole = await readFile(path);
    for (const size of [1, 100, PAGE - 1, PAGE, PAGE + 100]) {
      await writeFile(path, whole.subarray(0, size));
      await expect(checkDataFile(realFiles, join(data, "state")), `${size} bytes`).rejects.toMatchObject({
        code: "CORRUPT",
      });
    }
    // Corrupt the kind of page, the magic, the version and the page size, in both meta pages. No checksum covers their
    // other fields.
    for (const at of [18, 24, 28, 48, PAGE + 18, PAGE + 27, PAGE + 28, PAGE + 49]) {
      const damaged = Buffer.from(whole);
      damaged.writeUInt8((damaged[at] as number) ^ 0xff, at);
      await writeFile(path, damaged);
      await expect(checkDataFile(realFiles, join(data, "state")), `byte ${at}`).rejects.toMatchObject({
        code: "CORRUPT",
      });
    }
  });

  it("LMDB's file is refused when the pages of a file that ends early are not those that belong there", async () => {
    await fill();
    await shorten();
    const whole = await readFile(path);
    const newest = whole.readBigUInt64LE(PAGE + 152) > whole.readBigUInt64LE(152) ? PAGE : 0;
    const root = Number(whole.readBigUInt64LE(newest + 96 + 40));
    const damages: ((page: Buffer) => void)[] = [
      (page) => page.fill(0),
      (page) => page.fill(0xff, 20, 60),
      (page) => page.writeUInt16LE(4, 18),
    ];
    for (const damage of damages) {
      const bytes = Buffer.from(whole);
      damage(bytes.subarray(root * PAGE, (root + 1) * PAGE));
      await writeFile(path, bytes);
      await expect(checkDataFile(realFiles, join(data, "state"))).rejects.toMatchObject({ code: "CORRUPT" });
    }
  });

  it("an LMDB file that is cut is not given to LMDB: the state is rebuilt from the log, which holds everything", async () => {
    await fill();
    await truncate(path, 30 * PAGE);
    await using engine = await openData();
    expect(engine.state.applied).toEqual(GENESIS);
    expect(engine.state.get(0, (ROWS[0] as StateChange).key)).toBeUndefined();
    await engine.state.commit(ROWS, GENESIS);
    expect(engine.state.get(0, (ROWS[0] as StateChange).key)).toHaveLength(60);
  });

  it("an LMDB file whose inner pages were corrupt is found when the last shutdown was not clean", async () => {
    await fill();
    const whole = await readFile(path);
    const newest = whole.readBigUInt64LE(PAGE + 152) > whole.readBigUInt64LE(152) ? PAGE : 0;
    const root = Number(whole.readBigUInt64LE(newest + 96 + 40));
    whole.fill(0xff, root * PAGE, root * PAGE + 60);
    await writeFile(path, whole);
    await expect(checkDataFile(realFiles, join(data, "state"), true)).rejects.toMatchObject({ code: "CORRUPT" });
  });

  it("an LMDB file whose leaves were corrupt is not given to LMDB, also when the last shutdown was clean", async () => {
    await fill();
    const whole = await readFile(path);
    const damages: ((page: Buffer) => void)[] = [
      (page) => page.fill(0),
      // The node offsets, the number of nodes, and the length of the first node's data.
      (page) => page.fill(0xff, 24, 30),
      (page) => page.writeUInt16LE(0xfff0, 20),
      (page) => page.writeUInt32LE(0xffff_fff0, 24 + page.readUInt16LE(24)),
    ];
    const outcomes = new Map<string, number>();
    for (let page = 2; page < whole.length / PAGE; page++) {
      if (whole.readUInt16LE(page * PAGE + 18) !== 2) continue;
      const refusals: string[] = [];
      for (const damage of damages) {
        const bytes = Buffer.from(whole);
        damage(bytes.subarray(page * PAGE, (page + 1) * PAGE));
        await writeFile(path, bytes);
        refusals.push(
          await checkDataFile(realFiles, join(data, "state")).then(
            () => "passes",
            ({ code }) => code,
          ),
        );
      }
      const outcome = refusals.join();
      outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + 1);
    }
    // Any corruption of a page in use is found. Pages that are not in use may hold anything.
    expect([...outcomes.keys()].sort()).toEqual(["CORRUPT,CORRUPT,CORRUPT,CORRUPT", "passes,passes,passes,passes"]);
    // 3,000 rows of more than 70 bytes are in 52 leaves or more.
    expect(outcomes.get("CORRUPT,CORRUPT,CORRUPT,CORRUPT")).toBeGreaterThan(52);
  });
});
