/**
 * Long work is done a little a time slice, and others work between: what comes of it is the same as if it had been done
 * at once.
 */
import { JuteReader, JuteWriter, OpCode } from "@rookery/protocol/client";
import { chainOf, type MemoryEngine, openMemoryEngine, type StateStore, TRANSACTION } from "@rookery/storage";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { answerInTurns, answerRead, LATER, type Reader } from "../src/reads/reads.ts";
import { STATE_TABLES } from "../src/store/schema.ts";
import { Tree, type TreeCommit, type TreeOptions } from "../src/tree.ts";
import { applyInTurns, applyTransaction } from "../src/writes/apply.ts";
import type { Change, Transaction } from "../src/writes/transaction.ts";
import { CONFIG } from "./member.ts";

const OPEN_ACL = new Uint8Array(0);
const READ_ONLY = Buffer.from("000000010000000100000005776f726c6400000006616e796f6e65", "hex");

/** A tree that applies what it is told to, as a follower does. */
class Follower {
  readonly engine: MemoryEngine = openMemoryEngine({ tables: STATE_TABLES });
  readonly tree: Tree;
  private readonly cversions = new Map<string, number>();

  constructor(options: Partial<TreeOptions> = {}) {
    this.tree = new Tree(this.engine.state, { cacheBytesMax: 0, childrenHeldMax: 3, step: 3, ...options });
    this.apply({ type: "createSession", timeoutMs: 4000 });
  }

  apply(change: Change): void {
    const { position, transaction } = this.next(change);
    applyTransaction(this.tree, position, transaction);
  }

  applyInTurns(change: Change): Iterator<undefined, void> | undefined {
    const { position, transaction } = this.next(change);
    return applyInTurns(this.tree, position, transaction);
  }

  private next(change: Change) {
    const index = this.tree.applied.index + 1;
    const transaction: Transaction = { sessionHigh: 0, sessionLow: 1, xid: 1, timeMs: index, change };
    const { log } = this.engine;
    const entry = { index, epoch: 1, counter: index, kind: TRANSACTION, payload: new Uint8Array(0) };
    const position = { ...entry, chain: chainOf(log.last.chain, entry) };
    void log.append([position], 0);
    return { position, transaction };
  }

  /** A persistent znode, or an ephemeral of the only session. */
  create(path: string, data = "", kind: 0 | 1 = 0, acl: Uint8Array = OPEN_ACL): void {
    this.apply(this.creation(path, data, kind, acl));
  }

  creation(path: string, data = "", kind: 0 | 1 = 0, acl: Uint8Array = OPEN_ACL) {
    const parent = path.slice(0, path.lastIndexOf("/")) || "/";
    const parentCversion = (this.cversions.get(parent) ?? (parent === "/" ? 1 : 0)) + 1;
    this.cversions.set(parent, parentCversion);
    const bytes = Buffer.from(data);
    return { type: "create", path, data: bytes, acl, kind, ttlMs: 0, parentCversion, withStat: false } as const;
  }

  async store({ changes, applied }: TreeCommit): Promise<void> {
    await this.engine.state.commit(changes, applied);
    this.tree.commitDone();
  }
}

function rowsOf(state: StateStore): string[] {
  const rows: string[] = [];
  for (const table of STATE_TABLES.keys())
    state.scan(table, { from: new Uint8Array(0), to: Buffer.alloc(1900, 0xff) }, (key, value) => {
      rows.push(`${table} ${Buffer.from(key).toString("hex")} ${Buffer.from(value).toString("hex")}`);
    });
  return rows;
}

function finish<T>(steps: Iterator<undefined, T>, between: () => void = () => {}): T {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
    between();
  }
}

const READER: Reader = { identities: [], treeSession: undefined, notify: () => {}, notifyNow: () => {} };

function request(path: string, watch = false): Buffer {
  const out = new JuteWriter();
  out.string(path);
  out.bool(watch);
  return out.take();
}

function answer(follower: Follower, opcode: number, path: string, between: () => void): JuteReader {
  const { code, pieces } = finish(answerInTurns(opcode, request(path), follower.tree, READER, CONFIG), between);
  expect(code).toBe(0);
  return new JuteReader(Buffer.concat(pieces));
}

describe("a transaction that takes several turns", () => {
  const build = () => {
    const follower = new Follower({ step: 1 });
    follower.create("/a");
    for (let n = 0; n < 20; n++) follower.create(`/a/${n}`, "x", n % 2 === 0 ? 1 : 0);
    return follower;
  };

  it("a sliced transaction leaves the same bytes and the same digest as at once", async () => {
    const changes = (follower: Follower): Change[] => [
      { type: "closeSession", paths: [] },
      { type: "multi", operations: [1, 3, 5, 7].map((n) => ({ type: "delete", path: `/a/${n}` })) },
      follower.creation("/zookeeper/quota/a"),
      follower.creation("/zookeeper/quota/a/zookeeper_limits", "count=5"),
      follower.creation("/zookeeper/quota/a/zookeeper_stats"),
    ];
    const atOnce = build();
    const inTurns = build();
    for (const change of changes(atOnce)) atOnce.apply(change);
    let steps = 0;
    for (const change of changes(inTurns)) {
      const rest = inTurns.applyInTurns(change);
      if (rest === undefined) continue;
      const before = inTurns.tree.applied.index;
      finish(rest, () => {
        steps++;
        expect(inTurns.tree.busy).toBe(true);
        expect(inTurns.tree.applied.index).toBe(before);
        expect(inTurns.tree.digest).toBe(inTurns.tree.digestOf(before));
        expect(() => inTurns.tree.takeCommit()).toThrow("in the middle");
      });
      expect(inTurns.tree.busy).toBe(false);
    }
    expect(steps).toBeGreaterThan(4);
    expect(inTurns.tree.find("/zookeeper/quota/a/zookeeper_stats")?.data()?.toString()).toBe("count=7,bytes=6");
    expect(inTurns.tree.digest).toBe(atOnce.tree.digest);
    for (const follower of [atOnce, inTurns]) await follower.store(follower.tree.takeCommit());
    expect(rowsOf(inTurns.engine.state)).toEqual(rowsOf(atOnce.engine.state));
  });
});

/** What may happen between two steps: znode n comes or goes, or changes. */
const change = fc.record({ parent: fc.nat(2), child: fc.nat(30), data: fc.nat(9), acl: fc.boolean() });
type RandomChange = typeof change extends fc.Arbitrary<infer T> ? T : never;

function make(follower: Follower, { parent, child, data, acl }: RandomChange): void {
  const path = `/p${parent}/${child}`;
  const node = follower.tree.find(path);
  if (node === undefined) follower.create(path, "x".repeat(data), 0, acl ? READ_ONLY : OPEN_ACL);
  else if (data < 4) follower.apply({ type: "delete", path });
  else follower.apply({ type: "setData", path, data: Buffer.alloc(data), version: node.version + 1 });
}

describe("while others write", () => {
  const runs = fc.tuple(
    fc.array(change, { maxLength: 60 }),
    fc.array(change, { maxLength: 60 }),
    fc.array(change, { maxLength: 60 }),
  );

  it("a commit that takes several time slices holds the state of its first", async () => {
    await fc.assert(
      fc.asyncProperty(runs, async ([before, between, later]) => {
        const one = new Follower();
        const other = new Follower();
        for (const follower of [one, other]) {
          for (const parent of [0, 1, 2]) follower.create(`/p${parent}`);
          for (const each of before) make(follower, each);
          await follower.store(follower.tree.takeCommit());
          for (const each of between) make(follower, each);
        }
        const pending = [...later];
        const taken = finish(one.tree.takingCommit(), () => {
          for (const each of pending.splice(0, 3)) make(one, each);
        });
        await one.engine.state.commit(taken.changes, taken.applied);
        await other.store(other.tree.takeCommit());
        expect(rowsOf(one.engine.state)).toEqual(rowsOf(other.engine.state));
        finish(one.tree.endingCommit(), () => {
          for (const each of pending.splice(0, 3)) make(one, each);
        });
        for (const each of pending) make(one, each);
        for (const each of later) make(other, each);
        for (const follower of [one, other]) await follower.store(follower.tree.takeCommit());
        expect(rowsOf(one.engine.state)).toEqual(rowsOf(other.engine.state));
        expect(one.tree.digest).toBe(other.tree.digest);
      }),
      { numRuns: 12, seed: 5 },
    );
  });

  it.each(["nothing in flight", "a commit in flight", "a commit that landed"])(
    "a list and a count are of the moment of their end, with %s",
    async (when) => {
      await fc.assert(
        fc.asyncProperty(runs, async ([before, between, later]) => {
          const follower = new Follower({ step: 1, childrenHeldMax: 0 });
          for (const parent of [0, 1, 2]) follower.create(`/p${parent}`);
          for (let child = 0; child < 31; child++) follower.create(`/p0/${child}`);
          for (const each of before) make(follower, each);
          await follower.store(follower.tree.takeCommit());
          for (const each of between) make(follower, each);
          let stored: Promise<void> | undefined;
          if (when !== "nothing in flight") {
            const { changes, applied } = follower.tree.takeCommit();
            if (when === "a commit in flight") follower.engine.hold();
            stored = follower.engine.state.commit(changes, applied);
            if (when === "a commit that landed") await stored;
          }
          const pending = [...later];
          const write = () => {
            for (const each of pending.splice(0, 2)) make(follower, each);
          };
          const { tree } = follower;
          const names = answer(follower, OpCode.getChildren, "/p0", write);
          const listed = Array.from({ length: names.int() }, () => names.text());
          expect(names.remaining).toBe(0);
          const root = tree.find("/p0");
          expect(listed.sort()).toEqual(root === undefined ? [] : [...tree.childrenOf(root)].sort());
          // Again: what was kept of the first list is as good.
          pending.push(...later.slice(20, 40));
          write();
          const again = answer(follower, OpCode.getChildren, "/p0", write);
          const still = tree.find("/p0");
          expect(Array.from({ length: again.int() }, () => again.text()).sort()).toEqual(
            still === undefined ? [] : [...tree.childrenOf(still)].sort(),
          );
          pending.push(...later.slice(0, 20));
          const count = answer(follower, OpCode.getAllChildrenNumber, "/p0", write).int();
          const sum = () => {
            let bytes = 0;
            let found = 0;
            tree.visitDescendants(tree.find("/p0") as never, (node) => {
              found++;
              bytes += node.dataLength;
            });
            return { path: "/p0", count: found, bytes };
          };
          expect(tree.tallies.get("/p0") ?? { path: "/p0", count, bytes: 0 }).toEqual(sum());
          for (const each of later) make(follower, each);
          if (tree.tallies.get("/p0") !== undefined) expect(tree.tallies.get("/p0")).toEqual(sum());
          follower.engine.release();
          await stored;
        }),
        { numRuns: 8, seed: 9 },
      );
    },
  );
});

describe("a read that takes several turns", () => {
  it("a long read is deferred only for callers that can wait, and others get the complete answer at once", () => {
    const follower = new Follower({ step: 1, childrenHeldMax: 0 });
    follower.create("/p0");
    for (let child = 0; child < 40; child++) follower.create(`/p0/${child}`);
    const ask = (mayWait: boolean) => {
      const out = new JuteWriter();
      const input = new JuteReader(request("/p0"));
      const code = answerRead(OpCode.getChildren, input, out, follower.tree, READER, CONFIG, mayWait);
      return [code, out.position > 40];
    };
    expect(ask(true)).toEqual([LATER, false]);
    expect(ask(false)).toEqual([0, true]);
  });

  it("a sliced read lists the few children that are left of many", async () => {
    const follower = new Follower({ step: 1, childrenHeldMax: 0 });
    follower.create("/p0");
    for (let child = 0; child < 40; child++) follower.create(`/p0/${child}`, "", 1);
    await follower.store(follower.tree.takeCommit());
    for (let child = 0; child < 38; child++) follower.apply({ type: "delete", path: `/p0/${child}` });
    const input = new JuteReader(request("/p0"));
    const code = answerRead(OpCode.getChildren, input, new JuteWriter(), follower.tree, READER, CONFIG, true);
    expect(code).toBe(LATER);
    let turns = 0;
    const names = answer(follower, OpCode.getChildren, "/p0", () => {
      turns++;
    });
    expect(Array.from({ length: names.int() }, () => names.text()).sort()).toEqual(["38", "39"]);
    // One for each name in the store, and for each deleted one: to note it, to find it and to remove it.
    expect(turns).toBeGreaterThan(40 + 3 * 38 - 1);
  });

  it("a list crosses the tombstones of the memtable in steps", async () => {
    const follower = new Follower({ step: 1000 });
    follower.create("/p0");
    for (let child = 0; child <= 9000; child++) follower.create(`/p0/${child}`);
    await follower.store(follower.tree.takeCommit());
    for (let child = 0; child < 9000; child++) follower.apply({ type: "delete", path: `/p0/${child}` });
    const input = new JuteReader(request("/p0"));
    expect(answerRead(OpCode.getChildren, input, new JuteWriter(), follower.tree, READER, CONFIG, true)).toBe(LATER);
    const names = answer(follower, OpCode.getChildren, "/p0", () => {});
    expect([names.int(), names.text()]).toEqual([1, "9000"]);
  });
});

describe("the largest znodes", () => {
  it("the largest znodes are those with the most data of their own, at any depth", async () => {
    const follower = new Follower();
    const long = `/${"long".repeat(600)}`;
    for (const path of ["/a", "/a/b", "/a/b/c", long]) follower.create(path);
    for (let n = 0; n < 40; n++) follower.create(`/a/b/c/${n}`, "x".repeat(n));
    follower.create("/a/b/c/5/below", "x".repeat(200));
    follower.create(`${long}/below`, "x".repeat(100));
    follower.create("/top", "x".repeat(300));
    await follower.store(follower.tree.takeCommit());
    expect(finish(follower.tree.largest(5))).toEqual([
      { path: "/top", bytes: 300 },
      { path: "/a/b/c/5/below", bytes: 200 },
      { path: `${long}/below`, bytes: 100 },
      { path: "/a/b/c/39", bytes: 39 },
      { path: "/a/b/c/38", bytes: 38 },
    ]);
  });

  it("the largest znodes are none where no znode has data", async () => {
    const follower = new Follower();
    follower.create("/a");
    await follower.store(follower.tree.takeCommit());
    expect(finish(follower.tree.largest(5))).toEqual([]);
  });
});

describe("the heaviest subtrees", () => {
  it("the heaviest subtrees are those with the most data, one and two levels below the root", async () => {
    const follower = new Follower();
    for (const path of ["/a", "/b", "/a/x", "/a/y", "/a/x/1", "/leaf"]) follower.create(path);
    for (let n = 0; n < 20; n++) follower.create(`/a/x/1/${n}`, "12345");
    follower.create("/a/y/1", "x".repeat(90));
    follower.create("/b/1", "x".repeat(95));
    await follower.store(follower.tree.takeCommit());
    expect(finish(follower.tree.heaviest(4))).toEqual([
      { path: "/a", znodes: 25, bytes: 190 },
      { path: "/a/x", znodes: 22, bytes: 100 },
      { path: "/b", znodes: 2, bytes: 95 },
      { path: "/a/y", znodes: 2, bytes: 90 },
    ]);
  });
});
