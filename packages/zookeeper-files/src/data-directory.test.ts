import { cp, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { testDirectory } from "@rookery/testkit/vitest";
import { beforeEach, describe, expect, it } from "vitest";
import { bytesOf, everything, openEngine, partOf, startWorld } from "../../test/world.ts";
import { BackupError } from "../backup-error.ts";
import { contentsOfZooKeeper } from "../contents.ts";
import { describeZnode } from "../describe.ts";
import { adler32 } from "./adler.ts";
import { readZooKeeper } from "./folder.ts";
import { importTree } from "./import.ts";
import { readLog } from "./log.ts";
import { readSnapshot } from "./snapshot.ts";
import { ZkTree } from "./tree.ts";
import { writeSnapshot, writeTree } from "./write.ts";

/** Data of ZooKeeper 3.9.5 from three runs, each ended by kill -9. One snapshot is plain, one snappy and one gz. */
const GOLDEN = fileURLToPath(new URL("../../test/golden/version-2", import.meta.url));
let folder: string;

beforeEach(async () => {
  folder = testDirectory();
  await cp(GOLDEN, folder, { recursive: true });
});

async function pathsIn(dataDir: string): Promise<string[]> {
  const paths = [];
  for await (const { path } of contentsOfZooKeeper((await readZooKeeper({ dataDir })).tree).znodes()) paths.push(path);
  return paths.filter((path) => !path.startsWith("/zookeeper")).sort();
}

const ALL = ["/", "/a", "/a/c", "/e", "/guarded", "/later2", "/later3", "/t"];

describe("the data of a ZooKeeper server", { timeout: 120_000 }, () => {
  it("is served as it was, and zxids go on", async () => {
    const { tree, epoch } = await readZooKeeper({ dataDir: folder });
    const { zxid } = tree;
    const engine = openEngine();
    const position = await importTree(engine, tree, epoch);
    expect(BigInt(position.counter)).toBe(zxid);
    await using world = await startWorld(engine);
    const seen = await everything(world.zk);
    expect([...seen.keys()].filter((path) => !path.startsWith("/zookeeper")).sort()).toEqual(ALL);
    expect(seen.get("/a")).toMatchObject({
      data: Buffer.from("2").toString("base64"),
      stat: { czxid: 2n, mzxid: 3n, version: 1, cversion: 3, numChildren: 1 },
    });
    expect(seen.get("/guarded")).toMatchObject({ acl: [{ perms: 1, scheme: "ip", id: "10.0.0.1" }, { perms: 31 }] });
    const { stat } = await world.zk.create("/next");
    expect(stat.czxid).toBeGreaterThan(zxid);
  });

  it("keeps its sessions, whose ids are given to nobody else, though the clock has gone back", async () => {
    const { tree, epoch } = await readZooKeeper({ dataDir: folder });
    // Of the server 1, and of a time to come.
    const far = (1n << 56n) | (BigInt.asUintN(56, BigInt(Date.now() + 86_400_000) << 16n) & ((1n << 56n) - 1n));
    tree.sessions
      .set(far, 40_000)
      .set(far - 5n, 40_000)
      .set((2n << 56n) | 1n, 40_000);
    const engine = openEngine();
    await importTree(engine, tree, epoch);
    await using world = await startWorld(engine);
    expect(BigInt(world.zk.sessionId)).toBe(far + 1n);
  });

  it("goes back to ZooKeeper as a snapshot with every field", async () => {
    const { tree, epoch } = await readZooKeeper({ dataDir: folder });
    const engine = openEngine();
    await importTree(engine, tree, epoch);
    const snapshot = engine.state.snapshot();
    const read = async (pieces: AsyncIterable<Uint8Array>) =>
      readSnapshot(partOf(await bytesOf(pieces)).open(), "written");
    const written = await read(writeSnapshot(snapshot));
    const withoutDigest = await read(writeSnapshot(snapshot, { digest: false }));
    snapshot.close();
    await engine.close();
    expect(written.zxid).toBe(tree.zxid);
    expect(written.sessions).toEqual(tree.sessions);
    const describe = async (of: ZkTree) => {
      const all = [];
      for await (const znode of contentsOfZooKeeper(of).znodes()) all.push(describeZnode(znode));
      return all.sort((a, b) => (a.path < b.path ? -1 : 1));
    };
    const expected = await describe(tree);
    expect(await describe(written)).toEqual(expected);
    expect(await describe(withoutDigest)).toEqual(expected);
    expect(await describe(await read(writeTree(tree)))).toEqual(expected);
  });

  it("is read whichever parts the settings of the server have left out of a snapshot", async () => {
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
      expect(await readSnapshot(partOf(bytes).open(), "a snapshot")).toMatchObject({ zxid });
    }
  });

  it("is found with the newest snapshot that is whole, and more of the log", async () => {
    expect(await pathsIn(folder)).toEqual(ALL);
    for (const name of ["snapshot.b.gz", "snapshot.8.snappy"]) {
      await writeFile(join(folder, name), "damaged");
      const { warnings } = await readZooKeeper({ dataDir: folder });
      expect(warnings.join()).toContain(name);
      expect(await pathsIn(folder)).toEqual(ALL);
    }
    await writeFile(join(folder, "snapshot.0"), "damaged");
    await expect(readZooKeeper({ dataDir: folder })).rejects.toThrow("use the folder of another server");
  });

  it("may be a single snapshot, whatever its name", async () => {
    const saved = join(folder, "saved");
    await rename(join(folder, "snapshot.b.gz"), saved);
    expect((await readZooKeeper({ dataDir: saved })).tree.zxid).toBe(0xbn);
    expect(await pathsIn(saved)).toEqual(ALL.filter((path) => path !== "/later3"));
  });

  it("comes with a warning when all of the log is missing", async () => {
    expect((await readZooKeeper({ dataDir: folder })).warnings).toEqual([]);
    for (const name of await readdir(folder)) if (name.startsWith("log.")) await rm(join(folder, name));
    expect((await readZooKeeper({ dataDir: folder })).warnings).toEqual([expect.stringContaining("--log-dir")]);
  });

  it("is refused when a part of the log is missing", async () => {
    for (const name of ["snapshot.b.gz", "snapshot.8.snappy"]) await rm(join(folder, name));
    await rename(join(folder, "log.9"), join(folder, "away"));
    await expect(readZooKeeper({ dataDir: folder })).rejects.toThrow("a part of the log is missing");
  });

  it("is refused whichever bit of a snapshot has changed", async () => {
    for (const name of (await readdir(folder)).filter((one) => one.startsWith("snapshot."))) {
      const bytes = await readFile(join(folder, name));
      const { zxid } = await readSnapshot(partOf(bytes).open(), name);
      for (let at = 0; at < bytes.length; at++) {
        const changed = Buffer.from(bytes);
        changed[at] = (changed[at] as number) ^ (1 << (at % 8));
        const outcome = await readSnapshot(partOf(changed).open(), name).catch((error: unknown) => error);
        if (outcome instanceof BackupError) continue;
        // Some bits of a compressed file have no meaning, and others can change without changing the contents.
        expect(name).not.toBe("snapshot.0");
        expect(outcome).toMatchObject({ zxid });
      }
    }
  });

  it("loses the torn tail of a log, and nothing to a changed bit", async () => {
    const bytes = await readFile(join(folder, "log.1"));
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
  for await (const { zxid } of readLog(partOf(bytes).open(), "log")) zxids.push(zxid);
  return zxids;
}
