import { cp, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { testDirectory } from "@rookery/testkit/vitest";
import { beforeEach, describe, expect, it } from "vitest";
import { bytesOf, streamOf } from "../test/streams.ts";
import { adler32 } from "./adler.ts";
import { BackupError } from "./backup-error.ts";
import { contentsOfZooKeeper } from "./contents.ts";
import { readZooKeeper } from "./data-directory.ts";
import { readLog } from "./log.ts";
import { Scratch } from "./scratch/scratch.ts";
import { checkSnapshot, readSnapshot } from "./snapshot.ts";
import { spoolZooKeeper } from "./spooled/sources.ts";
import { ZkTree } from "./tree.ts";
import { writeTree } from "./write.ts";

/** Data of ZooKeeper 3.9.5 from three runs, each ended by kill -9. One snapshot is plain, one snappy and one gz. */
const GOLDEN = fileURLToPath(new URL("../test/golden/version-2", import.meta.url));
let directory: string;

beforeEach(async () => {
  directory = testDirectory();
  await cp(GOLDEN, directory, { recursive: true });
});

async function pathsIn(dataDir: string): Promise<string[]> {
  const paths = [];
  for await (const { path } of contentsOfZooKeeper((await readZooKeeper({ dataDir })).tree).znodes()) paths.push(path);
  return paths.filter((path) => !path.startsWith("/zookeeper")).sort();
}

const ALL = ["/", "/a", "/a/c", "/e", "/guarded", "/later2", "/later3", "/t"];

describe("the data of a ZooKeeper server", { timeout: 120_000 }, () => {
  it("is read from snapshots with or without their optional parts", async () => {
    const digest = Buffer.alloc(20);
    digest.writeBigInt64BE(0x7n, 0);
    digest.writeInt32BE(2, 8);
    const last = Buffer.alloc(8);
    last.writeBigInt64BE(0x9n);
    const state = await bytesOf(writeTree(new ZkTree(), { digest: false }));
    for (const [parts, zxid] of [
      [[], 0n], // ZooKeeper 3.5
      [[digest], 7n], // 3.6 to 3.8
      [[digest, last], 9n], // 3.9
      [[last], 9n], // 3.9 with digest.enabled=false
    ] as const) {
      let bytes = state;
      for (const part of parts) {
        const sum = Buffer.alloc(13);
        sum.writeUInt32BE(adler32(Buffer.concat([bytes, part])), 4);
        sum.write("\0\0\0\x01/", 8);
        bytes = Buffer.concat([bytes, part, sum]);
      }
      expect(await readSnapshot(streamOf(bytes), "a snapshot")).toMatchObject({ zxid });
    }
  });

  it("is recovered from the newest intact snapshot and the log after it", async () => {
    expect(await pathsIn(directory)).toEqual(ALL);
    for (const name of ["snapshot.b.gz", "snapshot.8.snappy"]) {
      await writeFile(join(directory, name), "damaged");
      const { warnings } = await readZooKeeper({ dataDir: directory });
      expect(warnings.join()).toContain(name);
      expect(await pathsIn(directory)).toEqual(ALL);
    }
    await writeFile(join(directory, "snapshot.0"), "damaged");
    await expect(readZooKeeper({ dataDir: directory })).rejects.toThrow("use the directory of another server");
  });

  it("is recovered from an older snapshot if the newest has right checksums and lacks a parent", async () => {
    const { tree: whole } = await readZooKeeper({ dataDir: directory });
    const bytes = await bytesOf(writeTree(whole, { digest: false }));
    bytes.write("/b/c", bytes.indexOf("/a/c"));
    bytes.writeUInt32BE(adler32(bytes.subarray(0, -13)), bytes.length - 9);
    await writeFile(join(directory, "snapshot.b.gz"), bytes);
    using scratch = new Scratch(directory);
    const { tree, warnings } = await spoolZooKeeper(scratch, { dataDir: directory });
    expect(warnings).toEqual([expect.stringMatching(/snapshot.b.gz.*lacks its parent/)]);
    const paths = [...tree.znodes()].map(({ path }) => path);
    expect(paths.filter((path) => !path.startsWith("/zookeeper")).sort()).toEqual(ALL);
  });

  it("may be a single snapshot, whatever its name", async () => {
    const saved = join(directory, "saved");
    await rename(join(directory, "snapshot.b.gz"), saved);
    expect((await readZooKeeper({ dataDir: saved })).tree.zxid).toBe(0xbn);
    expect(await pathsIn(saved)).toEqual(ALL.filter((path) => path !== "/later3"));
  });

  it("comes with a warning when all of the log is missing", async () => {
    expect((await readZooKeeper({ dataDir: directory })).warnings).toEqual([]);
    for (const name of await readdir(directory)) {
      if (name.startsWith("log.")) await rm(join(directory, name));
    }
    expect((await readZooKeeper({ dataDir: directory })).warnings).toEqual([expect.stringContaining("--log-dir")]);
  });

  it.each([
    ["is an old one", ["log.9", "log.c"], []],
    ["does not reach a corrupt snapshot", ["log.9", "log.c"], ["snapshot.b.gz"]],
  ])("may lack writes if the log %s", async (_, removed, corrupt) => {
    for (const name of removed) await rm(join(directory, name));
    for (const name of corrupt) await writeFile(join(directory, name), "damaged");
    expect((await readZooKeeper({ dataDir: directory })).missingLog).toContain("ends before the newest snapshot");
  });

  it.each([
    ["beside its log", "copied", ["log.1"], true],
    ["in a server's directory", "version-2", [], true],
    ["on its own", "downloads", [], false],
  ])("may lack writes if it is a server's single snapshot: %s", async (_, name, logs, isMissing) => {
    const folder = join(testDirectory(), name);
    for (const file of ["snapshot.b.gz", ...logs]) await cp(join(GOLDEN, file), join(folder, file));
    const { missingLog } = await readZooKeeper({ dataDir: join(folder, "snapshot.b.gz") });
    expect(missingLog !== undefined).toBe(isMissing);
  });

  it("is refused when a part of the log is missing", async () => {
    for (const name of ["snapshot.b.gz", "snapshot.8.snappy"]) await rm(join(directory, name));
    await rename(join(directory, "log.9"), join(directory, "away"));
    await expect(readZooKeeper({ dataDir: directory })).rejects.toThrow("a part of the log is missing");
  });

  it("is refused whichever bit of a snapshot has changed", async () => {
    for (const name of (await readdir(directory)).filter((one) => one.startsWith("snapshot."))) {
      const bytes = await readFile(join(directory, name));
      const { zxid } = await readSnapshot(streamOf(bytes), name);
      for (let at = 0; at < bytes.length; at++) {
        const changed = Buffer.from(bytes);
        changed[at] = (changed[at] as number) ^ (1 << (at % 8));
        const outcome = await readSnapshot(streamOf(changed), name).catch((error: unknown) => error);
        if (outcome instanceof BackupError) continue;
        // Some bits of a compressed file have no meaning, and others can change without changing the contents.
        expect(name).not.toBe("snapshot.0");
        expect(outcome).toMatchObject({ zxid });
      }
    }
  });

  it("is checked as a stream, which notices every changed bit and every missing end", async () => {
    const { tree } = await readZooKeeper({ dataDir: directory });
    const bytes = await bytesOf(writeTree(tree, { digest: false }));
    const check = (checked: Buffer) => checkSnapshot(streamOf(checked), "snapshot");
    expect(await check(bytes)).toBe(ALL.length + ["/zookeeper", "/zookeeper/quota", "/zookeeper/config"].length);
    for (let at = 0; at < bytes.length; at++) {
      const changed = Buffer.from(bytes);
      changed[at] = (changed[at] as number) ^ (1 << (at % 8));
      await expect(check(changed), `bit in byte ${at}`).rejects.toBeInstanceOf(BackupError);
      await expect(check(bytes.subarray(0, at)), `end at byte ${at}`).rejects.toBeInstanceOf(BackupError);
    }
  });

  it("omits the torn tail of a log, and loses nothing silently to a flipped bit", async () => {
    const bytes = await readFile(join(directory, "log.1"));
    const whole = await zxidsOf(bytes);
    expect(whole.length).toBeGreaterThan(5);
    const end = bytes.findLastIndex((byte) => byte !== 0) + 1;
    for (let length = 0; length < end; length += 3) {
      const cut = Buffer.alloc(bytes.length);
      bytes.copy(cut, 0, 0, length);
      // The server writes the header first, and in one piece.
      const found = length < 16 && length > 0 ? [] : await zxidsOf(cut);
      expect(whole.slice(0, found.length)).toEqual(found);
      expect(await zxidsOf(bytes.subarray(0, length))).toEqual(found);
    }
    const first = 16 + 12 + bytes.readInt32BE(24) + 1;
    for (let at = 16; at < first; at++) {
      const changed = Buffer.from(bytes);
      changed[at] = (changed[at] as number) ^ (1 << (at % 8));
      await expect(zxidsOf(changed), `bit of byte ${at}`).rejects.toBeInstanceOf(BackupError);
    }
  });
});

async function zxidsOf(bytes: Buffer): Promise<bigint[]> {
  const zxids: bigint[] = [];
  for await (const { zxid } of readLog(streamOf(bytes), "log")) zxids.push(zxid);
  return zxids;
}
