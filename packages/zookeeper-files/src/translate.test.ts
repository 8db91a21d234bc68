import { appendFile, cp, readFile, rm, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { crc32 } from "node:zlib";
import { JuteWriter, OpCode } from "@rookery/protocol/client";
import { GENESIS, type LogEntry, openMemoryEngine } from "@rookery/storage";
import { testDirectory } from "@rookery/testkit/vitest";
import { applyTransaction, type Change, KIND, STATE_TABLES, Tree } from "@rookery/tree";
import { beforeEach, describe, expect, it } from "vitest";
import { bytesOf } from "../test/streams.ts";
import { adler32 } from "./adler.ts";
import type { ZkTransaction } from "./changes.ts";
import { CHARSETS, encode } from "./charsets.ts";
import { contentsOfZooKeeper } from "./contents.ts";
import { readZooKeeper } from "./data-directory.ts";
import { digestOfZooKeeper, ZkDigest } from "./digest.ts";
import { writeLog } from "./log.ts";
import { LogTail } from "./log-tail.ts";
import { readSnapshot } from "./snapshot.ts";
import { fromZooKeeper, toZooKeeper, transactionBehind } from "./translate.ts";
import { ZkTree } from "./tree.ts";
import { writeTree } from "./write.ts";
import { OPEN_ACL } from "./znode.ts";

/** Data of ZooKeeper 3.9.5, with its digests. The zxids go from 1 to 14. */
const GOLDEN = fileURLToPath(new URL("../test/golden/version-2", import.meta.url));
let dataDir: string;

beforeEach(() => {
  dataDir = testDirectory();
});

const at = (epoch: number, counter: number) => (BigInt(epoch) << 32n) | BigInt(counter);

function entryOf(change: Change, zxid = 1n): LogEntry {
  const last = { ...GENESIS, epoch: Number(zxid >> 32n), counter: Number(zxid & 0xffff_ffffn) - 1 };
  return transactionBehind(last, {
    sessionHigh: 0xff00_0001,
    sessionLow: 7,
    xid: 3,
    timeMs: 1_700_000_000_000,
    change,
  });
}

function create(path: string, rest: object = {}): Change & { type: "create" } {
  const plain = { path, data: Buffer.from("x"), acl: OPEN_ACL, kind: KIND.persistent, ttlMs: 0, parentCversion: 1 };
  return { type: "create", ...plain, withStat: false, ...rest };
}

/** Writes a log whose transactions change nothing. */
async function log(...zxids: bigint[]): Promise<string> {
  const path = join(dataDir, `log.${zxids[0]?.toString(16)}`);
  const all = zxids.map((zxid) => toZooKeeper(entryOf({ type: "failure", code: -101 }, zxid)) as ZkTransaction);
  await writeFile(path, await bytesOf(writeLog(all)));
  return path;
}

async function zxidsOf(tail: LogTail, until?: bigint): Promise<bigint[]> {
  const zxids = [];
  for await (const { zxid } of tail.read(until)) zxids.push(zxid);
  return zxids;
}

describe("ZooKeeper's transactions as entries", () => {
  it.each<Change>([
    create("/a", { data: null }),
    create("/é", { kind: KIND.ephemeral }),
    create("/a", { kind: KIND.container }),
    create("/a", { kind: KIND.ttl, ttlMs: 2 ** 39 }),
    { type: "delete", path: "/a" },
    { type: "setData", path: "/a", data: Buffer.alloc(1000, 2), version: -5 },
    { type: "setAcl", path: "/a", acl: OPEN_ACL, aversion: 2 },
    { type: "createSession", timeoutMs: 4000 },
    { type: "closeSession", paths: [] },
    { type: "failure", code: -110 },
    { type: "multi", operations: [create("/a"), { type: "delete", path: "/a" }] },
  ])("round-trip to the same entry: $type", (change) => {
    const entry = entryOf(change);
    const { transaction } = fromZooKeeper(toZooKeeper(entry) as ZkTransaction);
    expect(transactionBehind(GENESIS, transaction).chain).toBe(entry.chain);
  });

  it("are the same whether or not a server lists a session's ephemerals, or has rewritten a failed multi", () => {
    const plain = toZooKeeper(entryOf({ type: "closeSession", paths: [] })) as ZkTransaction;
    const bodyOf = (write: (out: JuteWriter) => void) => {
      const out = new JuteWriter();
      write(out);
      out.int(2);
      out.long(99n);
      return out.take();
    };
    const listed = bodyOf((out) => {
      out.int(1);
      out.string("/e");
    });
    const expected = { transaction: fromZooKeeper(plain).transaction, digest: 99n };
    expect(fromZooKeeper({ ...plain, body: listed })).toEqual(expected);
    expect(fromZooKeeper({ ...plain, body: bodyOf(() => {}) })).toEqual(expected);
    const multi = (firstType: number) =>
      bodyOf((out) => {
        out.int(2);
        out.int(firstType);
        out.buffer(Buffer.from("000000022f61", "hex"));
        out.int(-1);
        out.buffer(Buffer.from("ffffff99", "hex"));
      });
    const [whole, rewritten] = [OpCode.delete, -1].map((type) =>
      fromZooKeeper({ ...plain, type: OpCode.multi, body: multi(type) }),
    );
    expect(rewritten).toEqual(whole);
    expect(whole?.transaction.change.type).toBe("failure");
  });

  it("cannot be exported if a multi sets an ACL", () => {
    const operations = [{ type: "setAcl", path: "/a", acl: OPEN_ACL, aversion: 1 } as const];
    expect(() => toZooKeeper(entryOf({ type: "multi", operations }))).toThrow("sets an ACL");
  });
});

describe("ZooKeeper's data up to a zxid", () => {
  it("is refused where the log has no such transaction", async () => {
    await expect(readZooKeeper({ dataDir: GOLDEN, until: 15n })).rejects.toThrow(
      "no transaction 0xf. The last before is 0xe",
    );
  });

  it("comes from a snapshot without a digest only if that was complete before the zxid", async () => {
    const path = join(dataDir, "snapshot.2");
    await writeFile(path, await bytesOf(writeTree(new ZkTree(), { digest: false })));
    await log(1n, 2n, 3n, 4n);
    await expect(readZooKeeper({ dataDir, until: 3n })).rejects.toThrow("no snapshot that was complete before 0x3");
    await utimes(path, 1_600_000_000, 1_600_000_000);
    expect((await readZooKeeper({ dataDir, until: 3n })).tree.zxid).toBe(3n);
  });

  it("reports a tree whose digest differs from the one that ZooKeeper wrote", async () => {
    await cp(GOLDEN, dataDir, { recursive: true });
    const path = join(dataDir, "log.c");
    const bytes = await readFile(path);
    const second = 16 + 12 + bytes.readInt32BE(24) + 1;
    const record = bytes.subarray(second + 12, second + 12 + bytes.readInt32BE(second + 8));
    record.write("9", record.indexOf("/later3") + 6);
    bytes.writeBigInt64BE(BigInt(adler32(record)), second);
    await writeFile(path, bytes);
    const { isDigestRight, warnings } = await readZooKeeper({ dataDir });
    expect([isDigestRight, warnings]).toEqual([false, [expect.stringContaining("does not match the digest")]]);
  });
});

describe("LogTail", () => {
  it("yields each transaction once, up to the requested zxid, as the files grow", async () => {
    const path = await log(at(1, 1), at(1, 2), at(1, 3));
    const whole = await readFile(path);
    await writeFile(path, whole.subarray(0, -5));
    const tail = new LogTail({ dataDir }, at(1, 0));
    expect(await zxidsOf(tail, at(1, 1))).toEqual([at(1, 1)]);
    expect(await zxidsOf(tail, at(1, 3))).toEqual([at(1, 2)]);
    await appendFile(path, Buffer.concat([whole.subarray(-5), Buffer.alloc(100)]));
    await log(at(1, 4), at(3, 1));
    expect(await zxidsOf(tail)).toEqual([at(1, 3), at(1, 4), at(3, 1)]);
  });

  it("continues after a truncation by an election, and after a purged file", async () => {
    const path = await log(at(1, 1), at(1, 2), at(1, 3));
    const tail = new LogTail({ dataDir }, at(1, 0));
    expect(await zxidsOf(tail, at(1, 2))).toHaveLength(2);
    await log(at(1, 1), at(1, 2));
    await log(at(2, 1));
    expect(await zxidsOf(tail, at(2, 1))).toEqual([at(2, 1)]);
    await log(at(2, 2));
    await rm(path);
    await rm(join(dataDir, "log.200000001"));
    expect(await zxidsOf(tail)).toEqual([at(2, 2)]);
  });

  it("reports a gap if the server's data was restored from an old copy, whichever zxids followed", async () => {
    await log(at(1, 1), at(1, 2), at(1, 3));
    const tail = new LogTail({ dataDir }, at(1, 0));
    await zxidsOf(tail);
    await expect(zxidsOf(new LogTail({ dataDir }, at(1, 3), 5), at(1, 4))).rejects.toMatchObject({ code: "GAP" });
    await log(at(1, 1));
    await expect(zxidsOf(tail, at(1, 1))).rejects.toMatchObject({ code: "GAP" });
    await log(at(2, 1));
    await expect(zxidsOf(tail, at(2, 1))).rejects.toMatchObject({ code: "GAP" });
  });

  it.each([
    { what: "a transaction within an epoch", logs: [[at(1, 1)], [at(1, 3)]], snapshot: undefined },
    { what: "the end of an epoch, which only a snapshot shows", logs: [[at(1, 1), at(2, 1)]], snapshot: at(2, 0) },
    { what: "what a stopped server has in a snapshot alone", logs: [[at(1, 1)]], snapshot: at(1, 9) },
    { what: "files that were purged meanwhile", logs: [[at(2, 1)]], snapshot: undefined },
  ])("reports a gap if the log lacks $what", async ({ logs, snapshot }) => {
    for (const zxids of logs) await log(...zxids);
    if (snapshot !== undefined) await writeFile(join(dataDir, `snapshot.${snapshot.toString(16)}`), "");
    await expect(zxidsOf(new LogTail({ dataDir }, at(1, 1)))).rejects.toMatchObject({ code: "GAP" });
  });
});

describe("a path that is not ASCII", () => {
  const PATH = "/ü€½œ™世";
  /** What Java 17's `getBytes` gives. */
  const JAVA = {
    "UTF-8": "2fc3bce282acc2bdc593e284a2e4b896",
    "US-ASCII": "2f3f3f3f3f3f3f",
    "ISO-8859-1": "2ffc3fbd3f3f3f",
    "ISO-8859-15": "2ffca43fbd3f3f",
    "windows-1252": "2ffc80bd9c993f",
  };
  const created = toZooKeeper(entryOf(create(PATH))) as ZkTransaction;

  function treeWithPath(): ZkTree {
    const tree = new ZkTree();
    tree.settle();
    tree.apply(created);
    return tree;
  }

  /** The tree's digest if the path has these bytes. */
  function digestWith(hex: string): bigint {
    const tree = treeWithPath();
    const stored = tree.find(PATH)?.stored as Buffer;
    const rest = [Buffer.from("x"), stored.subarray(0, 16), stored.subarray(52), stored.subarray(16, 52)];
    tree.root.children?.delete(PATH.slice(1));
    return digestOfZooKeeper(tree).value + BigInt(crc32(Buffer.concat([Buffer.from(hex, "hex"), ...rest])));
  }

  // kills mutation: digest-in-any-charset
  it.each(CHARSETS)("has the digest of a JVM with %s, in its files and in a copy that follows it", async (charset) => {
    expect(Buffer.from(encode(PATH, charset)).toString("hex")).toBe(JAVA[charset]);
    const written = digestWith(JAVA[charset]);
    const empty = new ZkTree();
    empty.settle();
    const suffix = Buffer.from(`00000002${written.toString(16).padStart(16, "0")}`, "hex");
    await writeFile(join(dataDir, "snapshot.0"), await bytesOf(writeTree(empty)));
    await writeFile(
      join(dataDir, "log.1"),
      await bytesOf(writeLog([{ ...created, body: Buffer.concat([created.body, suffix]) }])),
    );
    expect(await readZooKeeper({ dataDir })).toMatchObject({ isDigestRight: true, warnings: [] });

    await using engine = openMemoryEngine({ tables: STATE_TABLES });
    const tree = new Tree(engine.state, { cacheBytesMax: 1 << 20 });
    const digest = await ZkDigest.of(contentsOfZooKeeper(empty));
    const { transaction } = fromZooKeeper(created);
    const finish = digest.around(tree, [transaction]);
    applyTransaction(tree, entryOf(create(PATH)), transaction);
    finish();
    expect([digest.matches(written), digest.matches(written + 1n)]).toEqual([true, false]);
  });

  it("leaves the digest of a snapshot blank for a JVM whose charset is not known", async () => {
    const read = async (anyCharset: boolean) => readSnapshot(writeTree(treeWithPath(), { anyCharset }), "snapshot");
    expect((await read(false)).written).toEqual({ zxid: 1n, digest: digestWith(JAVA["UTF-8"]) });
    expect(await read(true)).toMatchObject({ zxid: 1n, written: undefined });
  });
});

describe("the ACL of /zookeeper/config", () => {
  // kills mutation: keep-config-acl
  it("is kept as an administrator has set it", async () => {
    const tree = new ZkTree();
    tree.settle();
    const acl = Buffer.from(OPEN_ACL).fill(16, 7, 8);
    const change = { type: "setAcl", path: "/zookeeper/config", acl, aversion: 0 } as const;
    await writeFile(join(dataDir, "snapshot.0"), await bytesOf(writeTree(tree)));
    const aclOf = async () => Buffer.from((await readZooKeeper({ dataDir })).tree.find(change.path)?.acl ?? []);
    expect(await aclOf()).toEqual(Buffer.from(OPEN_ACL).fill(1, 7, 8));
    await writeFile(join(dataDir, "log.1"), await bytesOf(writeLog([toZooKeeper(entryOf(change)) as ZkTransaction])));
    expect(await aclOf()).toEqual(acl);
  });
});
