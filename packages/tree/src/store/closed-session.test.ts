import { CreateFlag } from "@rookery/protocol/client";
import fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { ALICE, type Ask, bytes, cacheOf, Listener, Member, OPEN, requester, SUPER } from "../../test/member.ts";
import { endOf } from "../steps.ts";
import type { Transaction } from "../writes/transaction.ts";
import { fetchInTurns } from "./fetching.ts";
import { TABLE } from "./schema.ts";

const PARENTS = ["/a", "/b"];
const NAMES = ["0", "1", "2", "3", "4", "5", "n".repeat(2000)];
const QUOTA = "/zookeeper/quota/a";
const PATHS = [...PARENTS.flatMap((parent) => NAMES.map((name) => `${parent}/${name}`)), `${QUOTA}/zookeeper_stats`];
const SESSIONS = [7n, -8n];

function closeOf(session: bigint): Transaction {
  const { sessionHigh, sessionLow } = requester(session);
  return { sessionHigh, sessionLow, xid: 1, timeMs: 1, change: { type: "closeSession", paths: [] } };
}

/** All that clients can see of the znodes. */
function viewOf({ tree }: Member) {
  const lists = PARENTS.map((path) => {
    const node = tree.find(path);
    if (node === undefined) throw new Error(`${path} is absent`);
    const page = tree.pageOf(node, { after: "1" }, 2);
    return [node.wire, page, [...tree.childrenOf(node)].sort(), endOf(tree.tallies.counting(path))?.bytes];
  });
  const { digest, nodeCount, ephemeralCount, dataBytes } = tree;
  return { lists, znodes: PATHS.map((path) => tree.find(path)?.wire), digest, nodeCount, ephemeralCount, dataBytes };
}

function askOf(kind: number, n: number): Ask {
  const path = PATHS[n % PATHS.length] as string;
  const data = bytes(`count=${n},bytes=${kind}`);
  if (kind > 7) return kind === 8 ? { op: "delete", path } : { op: "setData", path, data };
  const acl = n % 3 === 0 ? [{ perms: 31 - (n % 2), ...ALICE }] : OPEN;
  return { op: "create", path, data, acl, flags: kind === 1 ? 0 : CreateFlag.EPHEMERAL };
}

/** A session with many stored ephemerals below "/a", and a persistent znode that is listed behind them. */
async function withEphemerals(count: number): Promise<Member> {
  const member = new Member({ tree: { step: 100, childrenHeldMax: 0 } });
  member.createSession(1n);
  for (const path of ["/a", "/a/stays"]) member.do({ op: "create", path });
  for (let n = 0; n < count; n++) member.do({ op: "create", path: `/a/${n}`, flags: CreateFlag.EPHEMERAL });
  await member.commit();
  await member.restart();
  return member;
}

describe("the close of a session with more ephemerals than a step handles", () => {
  // kills mutation: closed-rows-are-hidden
  it("shows and stores the same as one delete after the other, whenever the commits come", async () => {
    const draw = fc.record({ kind: fc.nat(9), n: fc.nat(99), afterwards: fc.nat(11) });
    const run = async (draws: readonly { kind: number; n: number; afterwards: number }[], cacheBytesMax: number) => {
      const plain = new Member();
      const bulk = new Member({ tree: { step: 1, cacheBytesMax, childrenHeldMax: cacheBytesMax } });
      const both = [plain, bulk];
      for (const member of both) {
        for (const session of SESSIONS) member.createSession(session);
        member.do({ op: "create", path: "/a" });
        member.do({ op: "create", path: "/b", flags: CreateFlag.CONTAINER });
        member.do({ op: "create", path: QUOTA });
        member.do({ op: "create", path: `${QUOTA}/zookeeper_limits`, data: bytes("count=99") });
      }
      for (const { kind, n, afterwards } of draws) {
        const session = SESSIONS[n % 5 === 0 ? 0 : 1] as bigint;
        const heard = both.map((member) => {
          if (kind !== 0) return member.do(askOf(kind, n), requester(session, SUPER)).code;
          const listener = new Listener();
          for (const path of PATHS) member.tree.watches.addData(path, listener);
          for (const path of PARENTS) member.tree.watches.addChild(path, listener);
          const close = closeOf(session);
          // The fetch may be left out, given up or finished.
          const fetching = fetchInTurns(member.tree, close);
          for (let step = 0; step < n % 7; step++) fetching?.next();
          member.applyEncoded(close);
          member.createSession(session);
          return listener.heard().sort();
        });
        expect(heard[1]).toEqual(heard[0]);
        if (afterwards < 3) await bulk.startCommit();
        else if (afterwards < 5) await bulk.landCommit();
        else if (afterwards < 8) await bulk.finishCommit();
        else if (afterwards === 8 && n % 4 === 0) await bulk.restart();
        if (kind === 0 || n % 4 === 1) expect(viewOf(bulk)).toEqual(viewOf(plain));
      }
      for (const member of both) await member.commit();
      expect(bulk.dump()).toEqual(plain.dump());
      expect(bulk.recounted()).toBe(plain.tree.digest);
    };
    const draws = fc.array(draw, { minLength: 30, maxLength: 60 });
    await fc.assert(fc.asyncProperty(draws, fc.constantFrom(0, 1 << 20), run), { numRuns: 40 });
  });

  it("charges a quota the same for an ephemeral usage, whether or not that is in the cache", async () => {
    const outer = "/zookeeper/quota/zookeeper";
    const members = [new Member(), new Member({ tree: { step: 1 } }), new Member({ tree: { step: 1 } })];
    for (const member of members) {
      member.createSession(1n);
      for (const path of ["/a", QUOTA, outer]) member.do({ op: "create", path });
      for (const quota of [QUOTA, outer])
        member.do({ op: "create", path: `${quota}/zookeeper_limits`, data: bytes("count=99") });
      member.do({ op: "create", path: `${outer}/zookeeper_stats` });
      member.do({ op: "create", path: "/a/0", data: bytes("0123456789"), flags: CreateFlag.EPHEMERAL });
      member.do({ op: "create", path: `${QUOTA}/zookeeper_stats`, flags: CreateFlag.EPHEMERAL });
      await member.commit();
      await member.restart();
      if (member === members[2]) member.tree.find(`${QUOTA}/zookeeper_stats`);
      member.applyEncoded(closeOf(1n));
    }
    const seen = members.map(({ tree }) => [tree.find(`${outer}/zookeeper_stats`)?.data()?.toString(), tree.digest]);
    expect(seen).toEqual([seen[0], seen[0], seen[0]]);
  });

  it("reads the ephemerals while the tree may be read, and makes no object for them", async () => {
    const member = await withEphemerals(1000);
    const close = closeOf(1n);
    const fetching = fetchInTurns(member.tree, close) as Iterator<undefined, void>;
    while (fetching.next().done !== true) expect(member.stat("/a").numChildren).toBe(1001);
    const get = vi.spyOn(member.engine.state, "get");
    member.applyEncoded(close);
    expect(get.mock.calls.filter(([table]) => table === TABLE.node)).toEqual([]);
    // The root, the parent, and those that lead to the quotas.
    expect(cacheOf(member.tree).size).toBe(4);
    expect(member.children("/a")).toEqual(["stays"]);
  });

  it("lets a page jump over the rows that its fetch has passed", async () => {
    const member = await withEphemerals(3000);
    const { tree, engine } = member;
    member.applyEncoded(closeOf(1n));
    const parent = tree.find("/a") as NonNullable<ReturnType<typeof tree.find>>;
    endOf(tree.fetchingPage(parent, { from: "" }, 10));
    let rows = 0;
    const scan = engine.state.scan.bind(engine.state);
    vi.spyOn(engine.state, "scan").mockImplementation((table, range, visit) => {
      scan(table, range, (key, value) => {
        rows++;
        return visit(key, value);
      });
    });
    expect(tree.pageOf(parent, { from: "" }, 10)).toEqual(["stays"]);
    // One jump, and the rest of a stretch of 128.
    expect(rows).toBeLessThan(130);
  });

  it("gives the engine changes that it may copy", async () => {
    const member = await withEphemerals(101);
    member.applyEncoded(closeOf(1n));
    const removals = member.tree.takeCommit().changes.filter(({ table }) => table === TABLE.ephemeral);
    expect(removals.map((change) => ({ ...change }).key.length)).toEqual(Array(101).fill(14));
  });
});
