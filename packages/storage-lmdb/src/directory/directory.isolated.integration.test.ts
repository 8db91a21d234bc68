import { execFileSync } from "node:child_process";
import { cp, mkdir, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { dirname, join } from "node:path";
import { crc32 } from "node:zlib";
import { GENESIS, type LogEntry, type Space, StorageError } from "@rookery/storage";
import { entriesAfter } from "@rookery/storage/conformance";
import { testDirectory } from "@rookery/testkit/vitest";
import { beforeEach, describe, expect, it } from "vitest";
import { SteppingFiles } from "../../test/stepping-files.ts";
import { type Files, openLmdbEngine } from "../index.ts";
import { realFiles } from "./files.ts";
import { FORMAT_VERSION } from "./meta.ts";

let directory: string;
const tables = ["t"];
const segmentBytes = 64 * 1024;

beforeEach(() => {
  directory = testDirectory();
});

/** The names in a directory, and for each file also its time and contents. */
async function contents(of: string): Promise<string[]> {
  const names = (await readdir(of, { recursive: true })).sort();
  const found: string[] = [];
  for (const name of names) {
    const path = join(of, name);
    const info = await stat(path);
    found.push(info.isFile() ? `${name} ${info.mtimeMs} ${(await readFile(path)).toString("base64")}` : name);
  }
  return found;
}

describe("a directory", () => {
  it("a directory of a newer format is refused and left as it is, byte for byte", async () => {
    await (await openLmdbEngine({ directory, tables, segmentBytes })).close();
    const meta = await readFile(join(directory, "meta"));
    meta.writeUInt32LE(FORMAT_VERSION + 1, 8);
    await writeFile(join(directory, "meta"), meta);
    const before = await contents(directory);
    const error = await openLmdbEngine({ directory, tables, segmentBytes }).catch((reason: unknown) => reason);
    expect(error).toMatchObject({ name: "StorageError", code: "NEWER_FORMAT" });
    expect((error as Error).message).toContain(join(directory, "meta"));
    expect(await contents(directory)).toEqual(before);
  });

  it("a directory that is a file, or below one, is unusable", async () => {
    await writeFile(join(directory, "file"), "");
    for (const path of [join(directory, "file"), join(directory, "file", "below")]) {
      const error = await openLmdbEngine({ directory: path, tables }).catch((reason: unknown) => reason);
      expect(error).toBeInstanceOf(StorageError);
      expect(error).toMatchObject({ code: "UNUSABLE" });
      expect((error as Error).message).toContain(join(directory, "file"));
    }
  });

  it("a directory whose lock file of LMDB cannot be opened is unusable, before LMDB tries", async () => {
    await (await openLmdbEngine({ directory, tables, segmentBytes })).close();
    const path = join(directory, "state", "lock.mdb");
    await rm(path, { force: true });
    await mkdir(path);
    const error = await openLmdbEngine({ directory, tables, segmentBytes }).catch((reason: unknown) => reason);
    expect(error).toMatchObject({ code: "UNUSABLE" });
    expect((error as Error).message).toContain(path);
  });

  it("a directory with a part that takes no new files is unusable at the start, not when the first file is needed", async () => {
    await (await openLmdbEngine({ directory, tables, segmentBytes })).close();
    for (const part of ["log", "state"]) {
      const files: Files = {
        ...realFiles,
        async open(path, mode) {
          if (mode === "create" && dirname(path) === join(directory, part)) {
            throw Object.assign(new Error(`EACCES: permission denied, open '${path}'`), { code: "EACCES", path });
          }
          return realFiles.open(path, mode);
        },
      };
      const error = await openLmdbEngine({ directory, tables, segmentBytes, files }).catch((reason: unknown) => reason);
      expect(error).toMatchObject({ code: "UNUSABLE" });
      expect((error as Error).message).toContain(join(directory, part));
    }
  });

  it.runIf(process.platform === "linux")(
    "a directory is in use however a version of Node spells the lock's name",
    async () => {
      const { dev, ino } = await stat(directory, { bigint: true });
      const name = `\0rookery-${dev}-${ino}`;
      for (const spelling of [name, name.padEnd(108, "\0")]) {
        const holder = createServer((socket) => socket.end("4711"));
        await new Promise<void>((resolve) => holder.listen(spelling, resolve));
        const error = await openLmdbEngine({ directory, tables, segmentBytes }).catch((reason: unknown) => reason);
        expect(error).toMatchObject({ code: "LOCKED" });
        expect((error as Error).message).toContain("process 4711");
        await new Promise((resolve) => holder.close(resolve));
      }
      await (await openLmdbEngine({ directory, tables, segmentBytes })).close();
    },
  );

  it("a directory is made with the directories above it", async () => {
    const deep = join(directory, "a", "b");
    await (await openLmdbEngine({ directory: deep, tables, segmentBytes })).close();
    expect(await readdir(deep)).toEqual(["log", "meta", "state"]);
  });

  it("a directory may have a path longer than a socket's", async () => {
    const deep = join(directory, "x".repeat(120));
    await using engine = await openLmdbEngine({ directory: deep, tables, segmentBytes });
    expect(engine.recovery.created).toBe(true);
    await expect(openLmdbEngine({ directory: deep, tables })).rejects.toMatchObject({ code: "LOCKED" });
  });

  it("a directory survives an interrupted creation", async () => {
    await (await openLmdbEngine({ directory, tables, segmentBytes })).close();
    await rm(join(directory, "meta"));
    await using engine = await openLmdbEngine({ directory, tables, segmentBytes });
    expect(engine.recovery.created).toBe(true);
  });

  it("a directory that lost its meta record or its log is corrupt, not new", async () => {
    {
      await using engine = await openLmdbEngine({ directory, tables, segmentBytes });
      await engine.log.append(entriesAfter(GENESIS, 3), 0);
    }
    const copy = join(directory, "copy");
    await mkdir(copy);
    for (const name of ["log", "meta", "state"]) await cp(join(directory, name), join(copy, name), { recursive: true });
    await rm(join(copy, "meta"));
    await expect(openLmdbEngine({ directory: copy, tables, segmentBytes })).rejects.toMatchObject({ code: "CORRUPT" });
    await cp(join(directory, "meta"), join(copy, "meta"));
    await rm(join(copy, "log"), { recursive: true });
    await expect(openLmdbEngine({ directory: copy, tables, segmentBytes })).rejects.toMatchObject({ code: "CORRUPT" });
  });

  it("a directory that kept its state alone is refused each time, and nothing is made beside it", async () => {
    const engine = await openLmdbEngine({ directory, tables, segmentBytes });
    const [entry] = entriesAfter(GENESIS, 1) as [LogEntry];
    await engine.log.append([entry], 0);
    await engine.state.commit([{ table: 0, key: Buffer.from("k"), value: Buffer.from("v") }], entry);
    await engine.close();
    await rm(join(directory, "meta"));
    await rm(join(directory, "log"), { recursive: true });
    for (let time = 0; time < 2; time++) {
      const error = await openLmdbEngine({ directory, tables, segmentBytes }).catch((reason: unknown) => reason);
      expect(error).toMatchObject({ code: "CORRUPT" });
      expect((error as Error).message).toContain("holds a state up to entry 1 but no meta record");
    }
    expect(await readdir(join(directory, "log"))).toEqual([]);
  });

  it("a directory keeps its meta record when either slot is torn, and is corrupt when both are", async () => {
    {
      await using engine = await openLmdbEngine({ directory, tables, segmentBytes });
      for (let epoch = 1; epoch <= 3; epoch++) await engine.writeMeta({ ...engine.meta, acceptedEpoch: epoch });
    }
    const path = join(directory, "meta");
    const whole = await readFile(path);
    for (const slot of [0, 4096]) {
      const torn = Buffer.from(whole);
      torn.fill(0xff, slot + 40, slot + 60);
      await writeFile(path, torn);
      await using engine = await openLmdbEngine({ directory, tables, segmentBytes });
      expect(engine.meta.acceptedEpoch).toBe(3);
      await engine.close();
      await writeFile(path, whole);
    }
    await writeFile(path, Buffer.alloc(8192, 1));
    await expect(openLmdbEngine({ directory, tables, segmentBytes })).rejects.toMatchObject({ code: "CORRUPT" });
  });

  it("a directory does not go back to the end of an earlier close when a slot of its meta record is corrupt", async () => {
    await (await openLmdbEngine({ directory, tables, segmentBytes })).close();
    const path = join(directory, "meta");
    const engine = await openLmdbEngine({ directory, tables, segmentBytes });
    await engine.log.append(entriesAfter(GENESIS, 5), 0);
    const atTheCrash = await readFile(path);
    await engine.close();
    for (const slot of [0, 4096]) {
      await writeFile(path, Buffer.from(atTheCrash).fill(0xff, slot + 40, slot + 41));
      await using again = await openLmdbEngine({ directory, tables, segmentBytes });
      expect(again.log.last.index).toBe(5);
    }
  });

  // kills mutation: renew-both-slots
  it.for(["acknowledged", "found in one slot alone"])(
    "a directory keeps an epoch that was %s when a slot is corrupt",
    async (how) => {
      const path = join(directory, "meta");
      let engine = await openLmdbEngine({ directory, tables, segmentBytes });
      await engine.writeMeta({ ...engine.meta, acceptedEpoch: 1 });
      const earlier = await readFile(path);
      await engine.writeMeta({ ...engine.meta, acceptedEpoch: 2 });
      let atTheCrash = await readFile(path);
      await engine.close();
      if (how !== "acknowledged") {
        await writeFile(path, Buffer.concat([earlier.subarray(0, 4096), atTheCrash.subarray(4096)]));
        engine = await openLmdbEngine({ directory, tables, segmentBytes });
        atTheCrash = await readFile(path);
        await engine.close();
      }
      for (const slot of [0, 4096]) {
        await writeFile(path, Buffer.from(atTheCrash).fill(0xff, slot + 40, slot + 41));
        await using again = await openLmdbEngine({ directory, tables, segmentBytes });
        expect(again.meta.acceptedEpoch).toBe(2);
      }
    },
  );

  it("a directory writes no slot of its meta record after the write of the other has failed", async () => {
    const files = new SteppingFiles();
    await using engine = await openLmdbEngine({ directory, tables, segmentBytes, files });
    let writes = 0;
    files.onStep = async ({ what, path }) => {
      if (what === "write" && path.startsWith(join(directory, "meta")) && ++writes === 1) throw new Error("EIO");
    };
    await Promise.allSettled([engine.writeMeta(engine.meta), engine.writeMeta(engine.meta)]);
    expect(writes).toBe(1);
  });

  it("a directory made before disks had an identity opens, and gets one at once and permanently", async () => {
    {
      await using engine = await openLmdbEngine({ directory, tables, segmentBytes });
      await engine.log.append(entriesAfter(GENESIS, 3), 0);
      await engine.writeMeta({ ...engine.meta, acceptedEpoch: 5 });
    }
    const path = join(directory, "meta");
    for (const clean of [true, false]) {
      await writeFile(path, withoutIdentity(await readFile(path), clean));
      const engine = await openLmdbEngine({ directory, tables, segmentBytes });
      const { nonce } = engine.meta;
      expect(engine.meta).toMatchObject({ acceptedEpoch: 5, founders: [] });
      expect(Number.isSafeInteger(nonce) && nonce > 0).toBe(true);
      const atOnce = await readFile(path);
      await engine.close();
      // Make a copy of the directory as a crash right after the opening would leave it.
      const copy = join(directory, `copy-${clean}`);
      await mkdir(copy);
      for (const name of ["log", "state"]) await cp(join(directory, name), join(copy, name), { recursive: true });
      await writeFile(join(copy, "meta"), atOnce);
      for (const at of [copy, directory]) {
        await using again = await openLmdbEngine({ directory: at, tables, segmentBytes });
        expect(again.meta).toMatchObject({ nonce, acceptedEpoch: 5 });
        expect(again.log.last.index).toBe(3);
      }
    }
  });

  it("a directory is written in the current format from its creation", async () => {
    const versions = async (): Promise<number[]> => {
      const bytes = await readFile(join(directory, "meta"));
      return [bytes.readUInt32LE(8), bytes.readUInt32LE(4096 + 8)];
    };
    const engine = await openLmdbEngine({ directory, tables, segmentBytes });
    for (let epoch = 1; epoch <= 2; epoch++) await engine.writeMeta({ ...engine.meta, acceptedEpoch: epoch });
    expect(await versions()).toEqual([6, 6]);
    const installation = await engine.install({ index: 9, epoch: 1, counter: 3, chain: 5 });
    await installation.finish();
    expect(await versions()).toEqual([6, 6]);
    await engine.close();
  });

  it("a directory has space for many initial members, and refuses more than its record holds before it writes", async () => {
    const founders = (count: number) =>
      Array.from({ length: count }, (_, n) => ({ sid: n + 1, nonce: 2 ** 53 - 1 - n }));
    {
      await using engine = await openLmdbEngine({ directory, tables, segmentBytes });
      await engine.writeMeta({ ...engine.meta, founders: founders(60) });
      await expect(engine.writeMeta({ ...engine.meta, founders: founders(255) })).rejects.toThrow(/invariant/);
      expect(engine.meta.founders).toHaveLength(60);
      await engine.log.append(entriesAfter(GENESIS, 1), 0);
    }
    await using engine = await openLmdbEngine({ directory, tables, segmentBytes });
    expect(engine.meta.founders).toEqual(founders(60));
  });

  it("the engine reports the sizes of its log and state", async () => {
    await using engine = await openLmdbEngine({ directory, tables, segmentBytes, spaceIntervalMs: 0 });
    const { stateBytes, logBytes } = engine.sizes();
    expect(stateBytes).toBeGreaterThan(0);
    expect(logBytes).toBeGreaterThanOrEqual(segmentBytes);
  });

  it("the engine's timers and sockets do not keep the process alive", async () => {
    const held = () => process.getActiveResourcesInfo().length;
    const before = held();
    const engine = await openLmdbEngine({ directory, tables, segmentBytes, spaceIntervalMs: 10 });
    await engine.log.append(entriesAfter(GENESIS, 3), 0);
    await engine.close();
    // The test runner now and then has timers of its own.
    await expect.poll(held).toBeLessThanOrEqual(before + 1);
  });
});

describe("trimming", () => {
  it("trimming removes whole segments behind the applied position, and their files", async () => {
    await using engine = await openLmdbEngine({ directory, tables, segmentBytes });
    const { log, state } = engine;
    for (let batch = 0; batch < 20; batch++) {
      await log.append(
        entriesAfter(log.last, 10, () => Buffer.alloc(2000)),
        0,
      );
    }
    const before = (await readdir(join(directory, "log"))).length;
    const applied = (await log.read(150, { entriesMax: 1, bytesMax: 1 }))[0] as LogEntry;
    await state.commit([], applied);
    await log.trim(applied.index);
    expect(log.firstIndex).toBeGreaterThan(100);
    expect(log.firstIndex).toBeLessThanOrEqual(151);
    expect((await readdir(join(directory, "log"))).length).toBeLessThan(before);
    expect(await log.read(log.firstIndex, { entriesMax: 1e9, bytesMax: 1e9 })).toHaveLength(201 - log.firstIndex);
    await engine.close();
    await using reopened = await openLmdbEngine({ directory, tables, segmentBytes });
    expect(reopened.log.firstIndex).toBe(log.firstIndex);
    expect(reopened.recovery.replayEntries).toBe(50);
  });
});

const canMount = ((): boolean => {
  try {
    const at = execFileSync("mktemp", ["-d"], { encoding: "utf8" }).trim();
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=1m", "tmpfs", at], { stdio: "ignore" });
    execFileSync("umount", [at]);
    execFileSync("rmdir", [at]);
    return true;
  } catch {
    return false;
  }
})();

describe(`a full disk${canMount ? "" : " (NOT RUN: mounting a tmpfs needs rights this process has not)"}`, () => {
  it.runIf(canMount)(
    "a full disk refuses writes early, keeps reading, and continues when there is space",
    { timeout: 120_000 },
    async () => {
      execFileSync("mount", ["-t", "tmpfs", "-o", "size=24m", "tmpfs", directory]);
      try {
        const data = join(directory, "data");
        const options = {
          directory: data,
          tables,
          segmentBytes: 1024 * 1024,
          lowBytes: 4 * 1024 * 1024,
          spaceIntervalMs: 5,
        };
        const engine = await openLmdbEngine(options);
        const { log, state } = engine;
        const heard: Space[] = [];
        engine.onSpace = (space) => heard.push(space);
        const failures: StorageError[] = [];
        engine.onFailure = (error) => failures.push(error);
        await log.append(entriesAfter(GENESIS, 10), 0);

        await writeFile(join(directory, "ballast"), Buffer.alloc(14 * 1024 * 1024));
        // A file of another program takes most of the space. The log's own segments then take what is left above the
        // reserve. An append may be refused before that, while a segment is being made: that one holds the next
        // appends.
        let refused: unknown;
        while (refused === undefined || engine.space !== "none") {
          await log
            .append(
              entriesAfter(log.last, 20, () => Buffer.alloc(5000, 3)),
              0,
            )
            .catch((error: unknown) => {
              refused = error;
            });
          await new Promise((resolve) => setTimeout(resolve, 2));
        }
        expect(refused).toMatchObject({ code: "FULL" });
        expect(heard[0]).not.toBe("ok");
        const last = log.last;
        expect(log.durableIndex).toBe(last.index);
        expect(await log.read(1, { entriesMax: 5, bytesMax: 1e6 })).toHaveLength(5);
        // The reserve lets the state commit. After that the log may be trimmed.
        await state.commit([{ table: 0, key: Buffer.from("a"), value: Buffer.from("1") }], last);
        expect(Buffer.from(state.get(0, Buffer.from("a")) ?? []).toString()).toBe("1");
        await log.trim(last.index);
        await waitFor(() => engine.space === "ok");
        await log.append(entriesAfter(log.last, 5), 0);

        // After a reopen everything is there, and nothing has failed.
        await engine.close();
        const again = await openLmdbEngine(options);
        expect(again.log.last.index).toBe(last.index + 5);
        expect(failures).toEqual([]);
        await again.close();
      } finally {
        execFileSync("umount", ["-l", directory]);
      }
    },
  );

  it.runIf(canMount)(
    "a full disk takes deletes while other writes are refused, and then has space again",
    { timeout: 120_000 },
    async () => {
      execFileSync("mount", ["-t", "tmpfs", "-o", "size=20m", "tmpfs", directory]);
      try {
        const options = {
          directory: join(directory, "data"),
          tables,
          segmentBytes: 1024 * 1024,
          lowBytes: 5 * 1024 * 1024,
          spaceIntervalMs: 5,
        };
        await using engine = await openLmdbEngine(options);
        const { log, state } = engine;
        log.onSurplus = () => void log.trim(log.surplus as number);
        const failures: StorageError[] = [];
        engine.onFailure = (error) => failures.push(error);
        const key = (n: number): Buffer => Buffer.from(`key ${(n * 7919) % 100_003}`);
        const commit = async (from: number, value: Buffer | undefined): Promise<void> => {
          const changes = Array.from({ length: 300 }, (_, n) => ({ table: 0, key: key(from + n), value }));
          const entries = entriesAfter(log.last, 10, () => Buffer.alloc(5000));
          await log.append(entries, 0);
          await state.commit(changes, entries[9] as LogEntry);
          await log.trim(log.surplus as number);
        };
        let rows = 0;
        while (engine.space === "ok") {
          await commit(rows, Buffer.alloc(200, 1));
          rows += 300;
          await new Promise((resolve) => setTimeout(resolve, 6));
        }
        expect(engine.space).toBe("low");
        // The state's file does not shrink, but the free pages within it count as space.
        for (let gone = 0; gone < rows; gone += 300) {
          expect(engine.space).not.toBe("none");
          await commit(gone, undefined);
        }
        await waitFor(() => engine.space === "ok");
        for (let made = 0; made < rows / 2; made += 300) await commit(made, Buffer.alloc(200, 2));
        expect(failures).toEqual([]);
      } finally {
        execFileSync("umount", ["-l", directory]);
      }
    },
  );

  it.runIf(canMount)(
    "a small disk is not filled by overwrites, since the log gives back what the state holds",
    { timeout: 120_000 },
    async () => {
      execFileSync("mount", ["-t", "tmpfs", "-o", "size=24m", "tmpfs", directory]);
      try {
        await using engine = await openLmdbEngine({
          folder: join(directory, "data"),
          tables,
          segmentBytes: 1024 * 1024,
          lowBytes: 4 * 1024 * 1024,
          spaceIntervalMs: 5,
        });
        const { log, state } = engine;
        log.onSurplus = () => void log.trim(log.surplus as number);
        const heard: Space[] = [];
        engine.onSpace = (space) => heard.push(space);
        for (let round = 0; round < 60; round++) {
          const entries = entriesAfter(log.last, 10, () => Buffer.alloc(100_000, round));
          await log.append(entries, 0);
          await state.commit(
            [{ table: 0, key: Buffer.from("k"), value: Buffer.alloc(100_000, round) }],
            entries[9] as LogEntry,
          );
        }
        expect(heard).toEqual([]);
        expect(log.last.index).toBe(600);
      } finally {
        execFileSync("umount", ["-l", directory]);
      }
    },
  );

  it.runIf(canMount)(
    "a disk that fills in the middle of a commit stops the engine and loses nothing committed",
    { timeout: 120_000 },
    async () => {
      execFileSync("mount", ["-t", "tmpfs", "-o", "size=8m", "tmpfs", directory]);
      const unhandled: unknown[] = [];
      const onUnhandled = (error: unknown): void => void unhandled.push(error);
      process.on("unhandledRejection", onUnhandled);
      try {
        const data = join(directory, "data");
        // The engine is told that there is space, and does not see the disk fill up.
        const files = { ...realFiles, freeBytes: async () => 1e9 };
        const options = { directory: data, tables, segmentBytes, lowBytes: 65_536, spaceIntervalMs: 0, files };
        const engine = await openLmdbEngine(options);
        const failures: StorageError[] = [];
        engine.onFailure = (error) => failures.push(error);
        await engine.state.commit([{ table: 0, key: Buffer.from("a"), value: Buffer.from("1") }], GENESIS);
        await fill(join(directory, "ballast"));
        const large = { table: 0, key: Buffer.from("b"), value: Buffer.alloc(1_000_000, 1) };
        await expect(engine.state.commit([large], GENESIS)).rejects.toMatchObject({ code: "FAILED" });
        await expect(engine.log.append(entriesAfter(GENESIS, 1), 0)).rejects.toMatchObject({ code: "FAILED" });
        expect(failures).toHaveLength(1);
        await engine.close();
        await new Promise((resolve) => setTimeout(resolve, 50));
        expect(unhandled).toEqual([]);
        await rm(join(directory, "ballast"));
        await using again = await openLmdbEngine(options);
        expect(Buffer.from(again.state.get(0, Buffer.from("a")) ?? []).toString()).toBe("1");
        expect(again.state.get(0, Buffer.from("b"))).toBeUndefined();
      } finally {
        process.off("unhandledRejection", onUnhandled);
        execFileSync("umount", ["-l", directory]);
      }
    },
  );
});

/** Changes the record's slots to what they were before there was a nonce. */
function withoutIdentity(record: Buffer, clean: boolean): Buffer {
  const older = Buffer.from(record);
  for (const slot of [older.subarray(0, 4096), older.subarray(4096)]) {
    const body = JSON.parse(slot.toString("utf8", 28, 28 + slot.readUInt32LE(12))) as { meta: object; clean?: object };
    const { nonce: _nonce, founders: _founders, ...meta } = body.meta as { nonce?: number; founders?: object };
    const text = Buffer.from(JSON.stringify(clean ? { ...body, meta } : { meta }));
    slot.writeUInt32LE(text.length, 12);
    slot.fill(0, 28);
    text.copy(slot, 28);
    slot.writeUInt32LE(crc32(Buffer.concat([slot.subarray(0, 24), text])), 24);
  }
  return older;
}

async function fill(path: string): Promise<void> {
  for (let size = 1024 * 1024; size >= 4096; size /= 2) {
    for (;;) {
      try {
        await writeFile(path, Buffer.alloc(size), { flag: "a" });
      } catch {
        break;
      }
    }
  }
}

async function waitFor(done: () => boolean): Promise<void> {
  const until = Date.now() + 25_000;
  while (!done()) {
    if (Date.now() > until) throw new Error("waited for 25 seconds");
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}
