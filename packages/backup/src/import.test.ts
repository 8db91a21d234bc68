import { createHash } from "node:crypto";
import { fileURLToPath } from "node:url";
import { applyTransaction, Tree } from "@rookery/tree";
import { unconfirmedRootIn } from "@rookery/tree/internal";
import { contentsOfZooKeeper, readSnapshot, readZooKeeper, writeTree, ZkTree } from "@rookery/zookeeper-files";
import {
  contentsOfState,
  digestBehind,
  digestOfContents,
  fromZooKeeper,
  LogTail,
  Scratch,
  spoolTree,
  spoolZooKeeper,
  transactionBehind,
  writeSnapshot,
} from "@rookery/zookeeper-files/internal";
import { describe, expect, it, vi } from "vitest";
import { bytesOf, everything, openEngine, partOf, startWorld } from "../test/world.ts";
import { describeZnode } from "./describe.ts";
import { importTree, installTree, replaceTree } from "./import.ts";

const spooled = (tree: ZkTree) => spoolTree(new Scratch(), tree);

/** Data of ZooKeeper 3.9.5, with its digests. The zxids go from 1 to 14. */
const GOLDEN = fileURLToPath(new URL("../../zookeeper-files/test/golden/version-2", import.meta.url));
const ALL = ["/", "/a", "/a/c", "/e", "/guarded", "/later2", "/later3", "/t"];

describe("the imported data of a ZooKeeper server", () => {
  it("imported data is served unchanged, and zxids continue", async () => {
    const { tree, epoch } = await readZooKeeper({ dataDir: GOLDEN });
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

  it("imported sessions are kept, and their ids are not reused although the clock has gone back", async () => {
    const { tree, epoch } = await readZooKeeper({ dataDir: GOLDEN });
    // A session of server 1, with a timestamp in the future.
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

  it("imported data is exported again as a ZooKeeper snapshot with every field", async () => {
    const { tree, epoch } = await readZooKeeper({ dataDir: GOLDEN });
    const engine = openEngine();
    await importTree(engine, tree, epoch);
    const snapshot = engine.state.snapshot();
    const read = async (chunks: AsyncIterable<Uint8Array>) =>
      readSnapshot(partOf(await bytesOf(chunks)).open(), "written");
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
});

describe("a root's ACL that no operator has set", () => {
  async function snapshotWith(unconfirmedRoot: number): Promise<ZkTree> {
    const { tree, epoch } = await readZooKeeper({ dataDir: GOLDEN });
    expect(tree.unconfirmedRoot).toBeUndefined();
    tree.unconfirmedRoot = unconfirmedRoot;
    const engine = openEngine();
    await importTree(engine, await readSnapshot(writeTree(tree), "exported"), epoch);
    const snapshot = engine.state.snapshot();
    const written = await readSnapshot(writeSnapshot(snapshot), "downloaded");
    snapshot.close();
    await engine.close();
    return written;
  }

  it.each([1, -1])(
    "a root's ACL stays unconfirmed through an export, an import, a snapshot and a restore: %i",
    async (aversion) => {
      const engine = openEngine();
      await replaceTree(engine, await spooled(await snapshotWith(aversion)));
      expect(unconfirmedRootIn(engine.state)).toBe(aversion);
      await engine.close();
    },
  );

  it("a snapshot that replaces a server's data leaves its open sessions their passwords", async () => {
    await using engine = openEngine();
    const [id, hash] = [7n, new Uint8Array(16).fill(9)];
    const before = new Tree(engine.state, { cacheBytesMax: 1 << 20 });
    before.createSession(id, 10_000, hash);
    const { changes, applied } = before.takeCommit();
    await engine.state.commit(changes, applied);
    const { tree } = await readZooKeeper({ dataDir: GOLDEN });
    tree.sessions.set(id, 10_000);
    await replaceTree(engine, await spooled(tree));
    expect(new Tree(engine.state, { cacheBytesMax: 1 << 20 }).sessions.get(id)?.passwordHash).toEqual(hash);
  });

  it("a takeover counts the root's ACL as ZooKeeper's own, since all servers must agree", async () => {
    const engine = openEngine();
    await installTree(engine, await spooled(await snapshotWith(1)));
    expect(unconfirmedRootIn(engine.state)).toBeUndefined();
    await engine.close();
  });
});

describe("ZooKeeper's transactions as entries", () => {
  it("ZooKeeper's transactions lead from an import at any zxid to the final tree, matching each digest", async () => {
    const described = async ({ znodes }: ReturnType<typeof contentsOfZooKeeper>) => {
      const all = [];
      for await (const znode of znodes()) all.push(describeZnode(znode));
      return all.sort((a, b) => (a.path < b.path ? -1 : 1));
    };
    const late = await readZooKeeper({ dataDir: GOLDEN });
    expect(late.isDigestRight).toBe(true);
    for (let until = 1n; until <= 14n; until++) {
      await using engine = openEngine();
      await installTree(engine, (await spoolZooKeeper(new Scratch(), { dataDir: GOLDEN, until })).tree);
      const tree = new Tree(engine.state, { cacheBytesMax: 1 << 20 });
      const first = engine.state.snapshot();
      let sum = await digestOfContents(contentsOfState(first));
      first.close();
      for await (const one of new LogTail({ dataDir: GOLDEN }, until).read()) {
        const { transaction, digest } = fromZooKeeper(one);
        const entry = transactionBehind(tree.applied, transaction);
        await engine.log.append([entry], 0);
        sum = digestBehind(tree, sum, transaction, () => applyTransaction(tree, entry, transaction));
        expect(digest).toBe(one.zxid === 14n ? undefined : sum);
      }
      const { changes, applied } = tree.takeCommit();
      await engine.state.commit(changes, applied);
      const snapshot = engine.state.snapshot();
      expect(await described(contentsOfState(snapshot))).toEqual(await described(contentsOfZooKeeper(late.tree)));
      expect(contentsOfState(snapshot).sessions).toEqual(late.tree.sessions);
      snapshot.close();
    }
  });
});

it("a reader of a state's znodes that is slow lets the event loop continue, and waits for the read-ahead", async () => {
  const { tree, epoch } = await readZooKeeper({ dataDir: GOLDEN });
  const engine = openEngine();
  await importTree(engine, tree, epoch);
  const readAhead = vi.fn(async () => {});
  const snapshot = Object.assign(engine.state.snapshot(), { readAhead });
  let nowMs = 0;
  using _clock = vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  let hasYielded = true;
  for await (const { path } of contentsOfState(snapshot).znodes()) {
    expect(hasYielded, path).toBe(true);
    hasYielded = false;
    setImmediate(() => {
      hasYielded = true;
    });
    nowMs += 3;
  }
  snapshot.close();
  expect(readAhead).toHaveBeenCalled();
});

it("an import gives znodes and ACLs the ids that earlier releases give them, so that the copies of a takeover agree", async () => {
  const tree = new ZkTree();
  const paths = [
    "/b",
    "/a",
    "/a-",
    "/é",
    `/${"y".repeat(1801)}`,
    `/${"x".repeat(1801)}`,
    "/b/a",
    "/a/b",
    "/a-/a",
    "/a/b/c",
  ];
  for (const [at, path] of paths.entries()) {
    const node = new ZkTree().root;
    node.acl = Uint8Array.from(node.acl).fill(31 - (at % 3), 7, 8);
    tree.put(path, node);
  }
  await using engine = openEngine();
  await importTree(engine, tree, 1, () => {}, { nowMs: () => 0, sleep: async () => {} });
  const hash = createHash("sha256");
  for (const table of [1, 2]) {
    engine.state.scan(
      table,
      { from: Buffer.of(0), to: Buffer.of(255) },
      (key, value) => void hash.update(key).update(value),
    );
  }
  expect(hash.digest("hex")).toBe("95ccdf4a457195ad05323557cd5c45c780b6ef06a3e20a54960c333bb8bdc4b3");
});
