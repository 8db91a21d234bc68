import { execSync } from "node:child_process";
import {
  cp,
  lstat,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  readlink,
  realpath,
  rename,
  rm,
  symlink,
  writeFile,
} from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { entriesAfter } from "@rookery/storage/conformance";
import { testDirectory } from "@rookery/testkit/vitest";
import { beforeEach, describe, expect, it } from "vitest";
import { type LmdbEngineOptions, openLmdbEngine, readLmdbEngine } from "../index.ts";
import { cutStoredLog, readStoredLog } from "../log/inspect.ts";
import { decodeSegmentHeader, encodeSegmentHeader } from "../log/record.ts";
import { checkLogOwner } from "./log-owner.ts";
import { removeLmdbData } from "./remove.ts";

let directory: string;
let disk: string;
let warnings: string[];

beforeEach(() => {
  directory = testDirectory();
  disk = testDirectory();
  warnings = [];
});

const logger = { info: () => {}, warn: (_fields: object, message: string) => void warnings.push(message) };

function open(options: Partial<LmdbEngineOptions> = {}) {
  return openLmdbEngine({ folder: directory, tables: ["t"], segmentBytes: 64 * 1024, logger, ...options });
}

/** Appends an entry and closes the engine. Returns the number of entries. */
async function write(options?: Partial<LmdbEngineOptions>): Promise<number> {
  const engine = await open(options);
  try {
    await engine.log.append(entriesAfter(engine.log.last, 1), 0);
    return engine.log.last.index;
  } finally {
    await engine.close();
  }
}

describe("a log on a disk of its own", { timeout: 120_000 }, () => {
  it("a log in the data directory moves to a separate disk, and the server continues with it", async () => {
    expect(await write()).toBe(1);
    expect(await write({ logFolder: disk })).toBe(2);
    expect(await readlink(join(directory, "log"))).toBe(join(disk, "log"));
    expect((await readdir(directory)).sort()).toEqual(["log", "meta", "state"]);
    expect(warnings).toEqual([]);
    // A server without the setting, or of a version that does not know it, finds the same log.
    expect(await write()).toBe(3);
    expect(await write({ logFolder: disk })).toBe(4);
  });

  it("a new data directory creates its log on the separate disk, and can move it to a third", async () => {
    expect(await write({ logFolder: disk })).toBe(1);
    const third = join(disk, "third");
    expect(await write({ logFolder: third })).toBe(2);
    expect(await readdir(disk)).toEqual(["third"]);
  });

  it.each(["log", "log/deeper"])("a separate log is never moved into itself: %s", async (inner) => {
    await symlink(directory, join(disk, "alias"));
    expect(await write({ logFolder: join(directory, inner) })).toBe(1);
    expect(await write({ logFolder: join(directory, inner) })).toBe(2);
    expect(await write({ logFolder: join(disk, "alias", inner) })).toBe(3);
    expect(await write({ logFolder: disk })).toBe(4);
    expect(await write({ logFolder: join(disk, inner) })).toBe(5);
    expect(await write({ logFolder: join(directory, inner) })).toBe(6);
    expect(warnings).toEqual([]);
  });

  it("a separate log stays in a directory that also holds the files of others", async () => {
    await write();
    await mkdir(join(directory, "log", "version-2"));
    expect(await write({ logFolder: disk })).toBe(2);
    expect(await readdir(join(directory, "log"))).toContain("version-2");
    expect(warnings).toEqual([expect.stringContaining("version-2")]);
  });

  it("a separate log comes back to the data directory, whichever step a crash ended", async () => {
    await write({ logFolder: disk });
    // A crash in the middle of the copy.
    await mkdir(join(directory, "log.back"));
    await writeFile(join(directory, "log.back", "000000000001.log"), "half");
    expect(await write({ logFolder: directory })).toBe(2);
    expect((await lstat(join(directory, "log"))).isDirectory()).toBe(true);
    expect(await readdir(disk)).toEqual([]);
    // A crash before the old log was removed.
    await mkdir(join(disk, "log"));
    await symlink(join(disk, "log"), join(directory, "log.moved"));
    expect(await write()).toBe(3);
    expect((await readdir(directory)).sort()).toEqual(["log", "meta", "state"]);
    expect(await readdir(disk)).toEqual([]);
  });

  it("a separate log is not written to by a copy of the data directory, and continues with a directory that was renamed", async () => {
    await write({ logFolder: disk });
    const copy = `${directory}-copy`;
    try {
      await cp(directory, copy, { recursive: true, verbatimSymlinks: true });
      for (const logDirectory of [undefined, disk, join(disk, "other")]) {
        const options = logDirectory === undefined ? { folder: copy } : { folder: copy, logFolder: logDirectory };
        await expect(open(options)).rejects.toThrow(`is a copy of ${directory}, whose log is in ${join(disk, "log")}`);
      }
      expect(await write()).toBe(2);
      await rm(copy, { recursive: true });
      await rename(directory, copy);
      expect(await write({ folder: copy })).toBe(3);
    } finally {
      await rm(copy, { recursive: true, force: true });
    }
  });

  it("a separate log opens whatever a power cut has left of the file that names its data directory", async () => {
    await write({ logFolder: disk });
    const owner = join(disk, "log", "owner");
    // An empty path is the working directory, which is the data directory under the systemd unit.
    const cwd = process.cwd();
    process.chdir(directory);
    try {
      for (const left of ["", "\0\0\0\0"]) {
        await writeFile(owner, left);
        await write({ logFolder: disk });
        expect(await readFile(owner, "utf8")).toBe(await realpath(directory));
      }
    } finally {
      process.chdir(cwd);
    }
  });

  it("a separate log survives a move that ended at any step", async () => {
    await write();
    const copy = join(disk, "log");
    // A crash in the middle of the copy.
    await mkdir(copy);
    await writeFile(join(copy, "unfinished"), directory);
    await writeFile(join(copy, "000000000001.log"), "half");
    expect(await write({ logFolder: disk })).toBe(2);
    // A crash after the old log was put aside, and before the link was made. The next start has no `logFolder`.
    await rename(join(directory, "log"), join(directory, "log.moved"));
    expect(await write()).toBe(3);
    // A crash after the link was made, and before the old log was removed.
    await writeFile(join(copy, "unfinished"), directory);
    await mkdir(join(directory, "log.moved"));
    expect(await write({ logFolder: disk })).toBe(4);
    expect((await readdir(directory)).sort()).toEqual(["log", "meta", "state"]);
    expect(await readdir(copy)).not.toContain("unfinished");
  });

  it("a separate log stays where it is when it cannot be moved, with a warning", async () => {
    await write();
    const other = await mkdtemp(join(tmpdir(), "rookery-other-"));
    try {
      await write({ folder: other, logFolder: disk });
      expect(await write({ logFolder: disk })).toBe(2);
      expect(warnings.join()).toContain(`${join(disk, "log")} holds the log of another data directory`);
      expect((await lstat(join(directory, "log"))).isDirectory()).toBe(true);
      expect(await write({ folder: other, logFolder: disk })).toBe(2);
    } finally {
      await rm(other, { recursive: true, force: true });
    }
    await writeFile(join(disk, "file"), "");
    expect(await write({ logFolder: join(disk, "file") })).toBe(3);
  });

  it("a missing log disk and another server's log are refused", async () => {
    await write({ logFolder: disk });
    await rename(join(disk, "log"), join(disk, "away"));
    await expect(open()).rejects.toThrow(/is in .*, which is not there. Mount that disk/);
    await expect(open({ logFolder: disk })).rejects.toThrow("Mount that disk");
    await mkdir(join(disk, "log"));
    await expect(open({ logFolder: disk })).rejects.toMatchObject({ code: "CORRUPT" });
    await rm(join(disk, "log"), { recursive: true });
    await rename(join(disk, "away"), join(disk, "log"));
    // A copy of the data directory that has lost its link continues with the log that is there.
    await rm(join(directory, "log"));
    expect(await write({ logFolder: disk })).toBe(2);
    // An emptied data directory is refused.
    await rm(directory, { recursive: true });
    await mkdir(directory);
    await expect(open({ logFolder: disk })).rejects.toThrow("was moved aside or removed on purpose");
    await symlink(join(disk, "log"), join(directory, "log"));
    await expect(open({ logFolder: disk })).rejects.toMatchObject({ code: "CORRUPT" });
  });
});

describe("a data directory whose link leads to another log", { timeout: 120_000 }, () => {
  it("the advice for a log whose data directory was moved aside keeps that directory readable", async () => {
    for (const old of [join(testDirectory(), "old"), join(testDirectory(), "old")]) {
      const written = await write({ logFolder: disk });
      await rename(directory, old);
      await mkdir(directory);
      const { message } = await open({ logFolder: disk }).then(
        () => new Error(),
        (error: Error) => error,
      );
      const commands = message.match(/(mv|ln -sfn) \S+ \S+(?=\. )/g) ?? [];
      execSync(commands.join(" && ").replace("OLD_DATA_DIR", old));
      const engine = await open({ folder: old });
      expect(engine.log.last.index).toBe(written);
      await engine.close();
    }
    expect(await write({ logFolder: disk })).toBe(1);
  });

  const FOREIGN = /holds the log of another data directory.* ln -sfn /;

  async function lastIndexIn(folder: string): Promise<number> {
    await using engine = await readLmdbEngine({ folder, tables: ["t"] });
    return engine.log.last.index;
  }

  /** The old directory has one entry, and its log is in `log.old`. The new directory has two. */
  async function replaceServer(): Promise<string> {
    const old = join(testDirectory(), "old");
    await write({ logFolder: disk });
    await rename(directory, old);
    await rename(join(disk, "log"), join(disk, "log.old"));
    await expect(lastIndexIn(old)).rejects.toThrow(/which is not there.* ln -sfn /);
    await write({ logFolder: disk });
    await write({ logFolder: disk });
    return old;
  }

  async function expectRefusals(folder: string): Promise<void> {
    await expect(lastIndexIn(folder)).rejects.toThrow(FOREIGN);
    await expect(readStoredLog(folder).next()).rejects.toThrow(FOREIGN);
    await expect(cutStoredLog(folder, 0)).rejects.toThrow(FOREIGN);
    await expect(checkLogOwner(folder)).rejects.toThrow(FOREIGN);
    for (const options of [{}, { logFolder: disk }, { logFolder: folder }])
      await expect(open({ folder, ...options })).rejects.toThrow(FOREIGN);
  }

  it("a directory linked to a foreign log is refused by every reader and writer, until it links to its own log again", async () => {
    const old = await replaceServer();
    await expectRefusals(old);
    await rm(join(old, "log"));
    await expect(open({ folder: old, logFolder: disk })).rejects.toThrow(FOREIGN);
    await symlink(join(disk, "log.old"), join(old, "log"));
    expect(await lastIndexIn(old)).toBe(1);
    expect(await write({ folder: old })).toBe(2);
    expect(await write()).toBe(3);
  });

  it("a directory linked to a foreign log is refused when it is moved back to the path that the other log names", async () => {
    const old = await replaceServer();
    await rm(directory, { recursive: true });
    await rename(old, directory);
    await expectRefusals(directory);
  });

  it("a directory linked to a foreign log is refused if the other log was written without nonces, and that log still opens", async () => {
    const old = await replaceServer();
    for (const name of await readdir(join(disk, "log"))) {
      const bytes = await readFile(join(disk, "log", name));
      const header = decodeSegmentHeader(bytes);
      if (header === undefined) continue;
      bytes.set(encodeSegmentHeader({ ...header, nonce: 0 }));
      await writeFile(join(disk, "log", name), bytes);
    }
    await expectRefusals(old);
    expect(await write()).toBe(3);
  });

  it("a directory keeps its own log after its nonce has changed, as in a takeover", async () => {
    for (const nonce of [7, 8]) {
      await using engine = await open();
      await engine.log.append(entriesAfter(engine.log.last, 1), 0);
      await engine.writeMeta({ ...engine.meta, nonce });
    }
    expect(await write({ logFolder: disk })).toBe(3);
    expect(await write({ logFolder: disk })).toBe(4);
    {
      await using engine = await open();
      expect(engine.meta.nonce).toBe(8);
      // A truncation begins a segment.
      await engine.log.truncate(3);
      await engine.writeMeta({ ...engine.meta, nonce: 9 });
    }
    expect(await lastIndexIn(directory)).toBe(3);
  });

  it("a directory linked to a foreign log is removed without that log", async () => {
    const old = await replaceServer();
    await removeLmdbData(old);
    expect(await readdir(old)).toEqual([]);
    expect(await write()).toBe(3);
  });

  it("a directory linked to a foreign log can be read as a copy only until the original continues", async () => {
    await write({ logFolder: disk });
    const copy = join(testDirectory(), "copy");
    await cp(directory, copy, { recursive: true, verbatimSymlinks: true });
    expect(await lastIndexIn(copy)).toBe(1);
    await expect(cutStoredLog(copy, 0)).rejects.toThrow("is a copy of");
    await write();
    await expect(lastIndexIn(copy)).rejects.toThrow("is a copy of");
  });
});
