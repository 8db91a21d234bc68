import { JuteWriter, OpCode } from "@rookery/protocol/client";
import { stream } from "@rookery/stage/chance";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it } from "vitest";
import type { ZkTransaction } from "../changes.ts";
import { type Contents, contentsOfZooKeeper } from "../contents.ts";
import { digestOfZooKeeper } from "../digest.ts";
import { Scratch } from "../scratch/scratch.ts";
import { type Loader, memoryLoader } from "../snapshot.ts";
import { subtree, ZkTree } from "../tree.ts";
import { OPEN_ACL, parentOf, STORED } from "../znode.ts";
import { Journal } from "./journal.ts";

/** Prefixes of each other, names around the slash, and two that a state sorts by their hashes. */
const NAMES = ["a", "a-", "a0", "é", "x".repeat(1801), "é".repeat(901)];
const QUOTA_PATHS = ["/zookeeper/quota/a", "/zookeeper/quota/a/zookeeper_stats"];
/** A few records to a run. */
const RUN_BYTES = 8192;

type Part = readonly [type: number, body: Buffer];

/** A server that takes random requests. Its tree has applied each transaction once, from the beginning. */
class Server {
  readonly tree = new ZkTree();
  readonly log: ZkTransaction[] = [];
  readonly chance;
  /** Its requests are not checked, and its closeSession lists no paths. */
  readonly #isReckless: boolean;
  #session = 0n;

  constructor(seed: number, isReckless: boolean) {
    this.chance = stream(seed, "journal");
    this.#isReckless = isReckless;
    this.tree.settle();
    for (const path of QUOTA_PATHS) this.#commit(this.#create(path, false));
  }

  run(requests: number): void {
    for (let left = requests; left > 0; left--) {
      const { sessions } = this.tree;
      if (sessions.size < 2) {
        this.#session = BigInt(this.log.length);
        this.#commit(part(OpCode.createSession, (out) => out.int(4000)));
      }
      this.#session = this.#pick([...sessions.keys()]);
      const next = this.chance.below(12) === 0 ? this.#close() : this.#write();
      if (next !== undefined) this.#commit(this.chance.below(4) === 0 ? this.#multi(next) : next);
    }
  }

  /** Walks the tree as ZooKeeper does, while requests go on. The ACL lists are written first. */
  save(loaders: readonly Loader[]): void {
    const ids = new Map([...subtree("", this.tree.root)].map(([, { acl }], at) => [acl, BigInt(at)]));
    for (const loader of loaders) {
      for (const [id, timeoutMs] of this.tree.sessions) loader.tree.sessions.set(id, timeoutMs);
      for (const [acl, id] of ids) loader.addList(id, acl);
    }
    for (const open = [""]; open.length > 0; this.run(this.chance.below(6))) {
      const path = open.pop() as string;
      const node = this.tree.find(path);
      if (node === undefined) continue;
      for (const loader of loaders) loader.addZnode(path, node.data, ids.get(node.acl) ?? 1000n, node.stored);
      for (const name of node.children?.keys() ?? []) open.push(`${path}/${name}`);
    }
  }

  #write(): Part | undefined {
    const names = Array.from({ length: 1 + this.chance.below(3) }, () =>
      this.#pick(NAMES.slice(0, 2 + 4 * this.chance.below(2))),
    );
    const path = `/${names.join("/")}`;
    const node = this.tree.find(path);
    const parent = this.tree.find(parentOf(path));
    if (node === undefined || (this.#isReckless && this.chance.below(4) === 0))
      return this.#isReckless || parent?.owner === 0n ? this.#create(path, this.chance.below(3) === 0) : undefined;
    const version = (field: number) => node.stored.readInt32BE(field) + 1;
    switch (this.chance.below(4)) {
      case 0:
        return part(OpCode.setData, (out) => [
          out.string(path),
          out.buffer(this.#data()),
          out.int(version(STORED.version)),
        ]);
      case 1:
        return part(OpCode.setACL, (out) => [
          out.string(path),
          out.raw(this.#acl()),
          out.int(version(STORED.aversion)),
        ]);
      default:
        return this.#isReckless || !node.children?.size ? part(OpCode.delete, (out) => out.string(path)) : undefined;
    }
  }

  #create(path: string, isEphemeral: boolean): Part {
    return part(OpCode.create, (out) => {
      out.string(path);
      out.buffer(this.#data());
      out.raw(this.#acl());
      out.bool(isEphemeral);
      out.int((this.tree.find(parentOf(path))?.created ?? 0) + 1);
    });
  }

  #close(): Part {
    const owned = [...subtree("", this.tree.root)].filter(([, { owner }]) => owner === this.#session);
    return part(OpCode.closeSession, (out) => {
      if (this.#isReckless) return;
      out.int(owned.length);
      for (const [path] of owned) out.string(path);
    });
  }

  #multi([type, body]: Part): Part {
    if (type === OpCode.closeSession) return [type, body];
    return part(OpCode.multi, (out) => [out.int(1), out.int(type), out.buffer(body)]);
  }

  #commit([type, body]: Part): void {
    const zxid = BigInt(this.log.length + 1);
    const transaction = { session: this.#session, cxid: 0, zxid, timeMs: 1000n + zxid, type, body };
    this.log.push(transaction);
    this.tree.apply(transaction);
  }

  #data(): Buffer | null {
    return this.chance.below(5) === 0 ? null : Buffer.alloc(this.chance.below(20), this.log.length);
  }

  #acl(): Uint8Array {
    return Uint8Array.from(OPEN_ACL).fill(31 - this.chance.below(4), 7, 8);
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.chance.below(choices.length)] as T;
  }
}

function part(type: number, write: (out: JuteWriter) => unknown): Part {
  const out = new JuteWriter(256);
  write(out);
  return [type, out.take()];
}

async function linesOf({ sessions, znodes }: Contents): Promise<string[]> {
  const lines = [...sessions.keys()].map(String);
  for await (const { path, data, acl, stat, created } of znodes()) {
    lines.push(
      [path, data?.toString("hex") ?? "null", Buffer.from(acl).toString("hex"), stat.toString("hex"), created].join(),
    );
  }
  return lines.sort();
}

/** Replays the log on a fuzzy snapshot, in a journal and in memory. */
function replayed(scratch: Scratch, seed: number, isReckless: boolean) {
  const server = new Server(seed, isReckless);
  server.run(120);
  const from = server.log.length;
  const journal = new Journal(scratch, RUN_BYTES);
  const memory = memoryLoader();
  server.save([journal, memory]);
  server.run(server.chance.below(40));
  for (const transaction of server.log.slice(from)) {
    journal.apply(transaction);
    memory.tree.apply(transaction);
  }
  return { server, journal, memory: memory.tree };
}

async function expectTree(journal: Journal, expected: ZkTree, seed: number): Promise<void> {
  const { tree, digest } = await journal.finish({ settles: true, needsDigest: true });
  expect(digest?.value, `seed ${seed}`).toBe(digestOfZooKeeper(expected).value);
  expected.settle();
  expect(await linesOf(tree.contents()), `seed ${seed}`).toEqual(await linesOf(contentsOfZooKeeper(expected)));
  const all = [...subtree("", expected.root)];
  expect(tree.totals).toEqual({
    nodeCount: all.length,
    ephemeralCount: all.filter(([, { owner }]) => owner !== 0n).length,
    dataBytes: all.reduce((sum, [path, { dataLength }]) => sum + (path || "/").length + dataLength, 0),
  });
}

const SEEDS = Array.from({ length: 100 }, (_, at) => at + 1);

describe("a journal", () => {
  it("a fuzzy snapshot and the log give the server's exact tree", async () => {
    for (const seed of SEEDS) {
      using scratch = new Scratch();
      const { server, journal } = replayed(scratch, seed, false);
      await expectTree(journal, server.tree, seed);
    }
  });

  // kills mutation: replay-since-parent
  // kills mutation: replay-ends-sessions
  it("any log gives the same tree as in memory, also with orphans and with sessions that are gone", async () => {
    for (const seed of SEEDS) {
      using scratch = new Scratch();
      const { journal, memory } = replayed(scratch, seed, true);
      for (const { sessions } of [journal, memory]) sessions.delete([...sessions.keys()][0] as bigint);
      await expectTree(journal, memory, seed);
    }
  });

  it.each(["/a/b", "/c/d/e"])("a snapshot that lacks the parent of %s is corrupt", async (path) => {
    using scratch = new Scratch();
    const journal = new Journal(scratch);
    for (const one of ["", "/c", path]) journal.addZnode(one, null, -1n, Buffer.alloc(STORED.bytes));
    await expect(journal.finish()).rejects.toMatchObject({ code: "DAMAGED", message: expect.stringContaining(path) });
  });

  it("each znode keeps its ACL if there are more lists than memory holds, and equal lists get one id", async () => {
    using scratch = new Scratch(testDirectory());
    const journal = new Journal(scratch);
    const aclOf = (number: number) => Buffer.alloc(4000, `${number % 1000} `);
    for (let number = 0; number < 2000; number++) {
      journal.addList(BigInt(number), aclOf(number));
      journal.addZnode(`/${number}`, null, BigInt(number), Buffer.alloc(STORED.bytes));
    }
    const { tree } = await journal.finish();
    const lists = [...tree.lists()];
    expect([tree.listCount, ...new Set(lists.map(({ uses }) => uses))]).toEqual([1000, 2]);
    const wrong = [...tree.znodes()].slice(1).filter(({ path, aclId, znode }) => {
      const acl = aclOf(Number(path.slice(1)));
      return !acl.equals(znode.acl) || !acl.equals(lists.find(({ id }) => id === aclId)?.bytes as Uint8Array);
    });
    expect(wrong).toEqual([]);
  });
});
