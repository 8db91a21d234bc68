/**
 * Every kind of work that reads many rows, on a store whose pages are not cached. None may wait for the disk more than
 * a few times in a row.
 */

import { JuteReader, JuteWriter, OpCode } from "@rookery/protocol/client";
import { encodeNamePage, KeeperOpCode } from "@rookery/protocol/internal";
import { SNAPSHOTS_MAX } from "@rookery/storage/internal";
import { describe, expect, it } from "vitest";
import { CONFIG, Listener, Member, requester } from "../../test/member.ts";
import { FilteredList } from "../keeper/filtered-list.ts";
import { answerInTurns, answerRead, LATER } from "../reads/reads.ts";
import { endOf } from "../steps.ts";
import { applyTransaction } from "../writes/apply.ts";
import type { Transaction } from "../writes/transaction.ts";
import { fetchInTurns } from "./fetching.ts";
import { nameInKey, nodeKey, parentInKey, TABLE } from "./schema.ts";

const PATHS = Array.from({ length: 60 }, (_, at) => `/dir/n${at}`);
const ACCESS_MS = 3;
const ACCESSES_MAX = 4;

type Work = (member: Member) => Generator<undefined, unknown>;

/** Does the work on a member that has just started. The first read of each row takes `accessMs`. */
async function run(
  work: Work,
  accessMs: number,
  suffix = "",
  deleted = 0,
): Promise<{ result: unknown; longestMs: number; totalMs: number; skippedMax: number }> {
  let nowMs = 0;
  const member = new Member({ tree: { clock: () => nowMs }, config: { closesInBulk: true } });
  member.createSession(1n);
  member.do({ op: "create", path: "/dir" });
  for (const [at, path] of PATHS.entries()) {
    member.do({ op: "create", path: path + suffix, data: Buffer.alloc(at), flags: 1 });
    member.do({ op: "create", opcode: OpCode.createContainer, path: `/unused${at}`, flags: 4 });
  }
  await member.commit();
  await member.restart();
  let skipped = 0;
  const cached = new Set<string>();
  const touch = (table: number, key: Uint8Array) => {
    const { size } = cached;
    nowMs += (cached.add(`${table} ${key.join()}`).size - size) * accessMs;
  };
  const { state } = member.engine;
  const slowed = <Reader extends Pick<typeof state, "get" | "scan" | "scanKeys">>(reader: Reader): Reader => {
    const get = reader.get.bind(reader);
    const scan = reader.scan.bind(reader);
    reader.get = (table, key) => {
      touch(table, key);
      return get(table, key);
    };
    reader.scan = (table, range, visit) =>
      scan(table, range, (key, value) => {
        // The deleted rows lie before "n10". Like the default engine, this one crosses them once.
        while (skipped < deleted && table === TABLE.node && nameInKey(key) === "n10") {
          const gone = nodeKey(parentInKey(key), `n1-${`${skipped++}`.padStart(6, "0")}`).key;
          if (range.onSkipped?.(gone) === false) return false;
        }
        touch(table, key);
        return visit(key, value);
      });
    // A long name is in its record, which has pages of its own.
    reader.scanKeys = suffix === "" ? reader.scan : scan;
    return reader;
  };
  const snapshot = state.snapshot.bind(state);
  slowed(state).snapshot = () => slowed(snapshot());
  const steps = work(member);
  for (let longestMs = 0, skippedMax = 0; ;) {
    const beganMs = nowMs;
    const skippedBefore = skipped;
    const { done, value } = steps.next();
    longestMs = Math.max(longestMs, nowMs - beganMs);
    skippedMax = Math.max(skippedMax, skipped - skippedBefore);
    if (done === true) return { result: value, longestMs, totalMs: nowMs, skippedMax };
  }
}

/** The record begins with the directory's path, after `head`. */
function recordOf(rest: (out: JuteWriter) => void, head?: (out: JuteWriter) => void): Buffer {
  const out = new JuteWriter();
  head?.(out);
  out.string("/dir");
  rest(out);
  return out.take();
}

function reading(opcode: number, record: Buffer): Work {
  return function* ({ tree }) {
    const out = new JuteWriter();
    const reader = new Listener();
    let code = answerRead(opcode, new JuteReader(record), out, tree, reader, CONFIG, true);
    let pieces: readonly Buffer[] = [out.take()];
    yield;
    if (code === LATER) ({ code, pieces } = yield* answerInTurns(opcode, record, tree, reader, CONFIG));
    expect(code).toBe(0);
    return { reply: Buffer.concat(pieces), watches: tree.watches.count };
  };
}

function* applying({ tree }: Member, transaction: Transaction): Generator<undefined, unknown> {
  const { index, counter } = tree.applied;
  const rest = fetchInTurns(tree, transaction);
  do yield;
  while (rest?.next().done === false);
  applyTransaction(tree, { ...tree.applied, index: index + 1, counter: counter + 1 }, transaction);
  expect(tree.find("/dir")?.numChildren ?? 0).toBe(0);
  return tree.digestOf(index + 1);
}

/** As a follower does it, which has not read the znodes for a decision. */
function following(change: Transaction["change"]): Work {
  return (member) => applying(member, { sessionHigh: 0, sessionLow: 1, xid: 1, timeMs: 1, change });
}

function multiHeader(out: JuteWriter, opcode: number): void {
  out.int(opcode);
  out.bool(opcode < 0);
  out.int(-1);
}

const WORK: Record<string, Work> = {
  "a list": reading(
    OpCode.getChildren,
    recordOf((out) => out.bool(true)),
  ),
  "a page": reading(
    OpCode.getChildren2,
    recordOf((out) => {
      out.bool(true);
      encodeNamePage(out, { after: "n1", limit: 40 });
    }),
  ),
  "a list in a multiRead": reading(
    OpCode.multiRead,
    recordOf(
      (out) => {
        out.bool(false);
        multiHeader(out, -1);
      },
      (out) => multiHeader(out, OpCode.getChildren),
    ),
  ),
  "a count": reading(
    OpCode.getAllChildrenNumber,
    recordOf(() => {}),
  ),
  *"a filtered list"({ tree }) {
    const list = new FilteredList(tree, "/dir", true, () => true);
    yield* list.reading();
    return list.listed;
  },
  "the search for the heaviest subtrees": ({ tree }) => tree.heaviest(3),
  "the search for the largest znodes": ({ tree }) => tree.largest(3),
  "the search for unused containers": ({ tree, timeMs }) => tree.collecting(timeMs + 1000, 1, 100),
  *"the end of a session on the leader"(member) {
    const { transaction } = member.proposeClose(1n);
    yield;
    return yield* applying(member, transaction);
  },
  "the end of a session on a follower": following({ type: "closeSession", paths: PATHS }),
  "a multi on a follower": following({ type: "multi", operations: PATHS.map((path) => ({ type: "delete", path })) }),
  *"a recursive delete"(member) {
    const record = recordOf((out) => out.int(100));
    for (const input = new JuteReader(record); ; yield) {
      const { preparer, nextIndex } = member;
      const decided = preparer.prepareStep(record, KeeperOpCode.removeRecursive, input, requester(1n), 1, nextIndex, 1);
      if (decided !== undefined) return yield* applying(member, decided);
    }
  },
};

describe("on a slow disk", () => {
  // kills mutation: scan-by-time, slow-list, slow-fetch
  it("work that reads many rows yields after a few accesses, and has the same result", async () => {
    for (const [name, work] of Object.entries(WORK)) {
      const slow = await run(work, ACCESS_MS);
      const fast = await run(work, 0);
      expect.soft(slow.totalMs, name).toBeGreaterThan(40 * ACCESS_MS);
      expect.soft(slow.longestMs, name).toBeLessThanOrEqual(ACCESSES_MAX * ACCESS_MS);
      expect.soft(slow.result, name).toEqual(fast.result);
    }
  });

  it.each(Object.keys(WORK).filter((name) => /list|page|count|heaviest|largest|recursive/.test(name)))(
    "%s crosses the rows of a mass delete in steps, and has the same result",
    async (name) => {
      const work = WORK[name] as Work;
      const after = await run(work, 0, "", 20_000);
      const before = await run(work, 0);
      expect(after.skippedMax).toBeGreaterThan(0);
      expect(after.skippedMax).toBeLessThanOrEqual(8000);
      expect(after.result).toEqual(before.result);
    },
  );

  it("pages of children that lie among deleted rows skip few rows in each step, and list every name", async () => {
    const member = new Member();
    const names = Array.from({ length: 600 }, (_, at) => `n${1000 + at}`);
    for (const path of ["/dir", ...names.map((name) => `/dir/${name}`)]) member.do({ op: "create", path });
    await member.commit();
    await member.restart();
    const { state } = member.engine;
    const scanKeys = state.scanKeys.bind(state);
    let skipped = 0;
    // Stretches of 100 deleted rows are too short for the default engine to jump over.
    state.scanKeys = (table, range, visit) =>
      scanKeys(table, range, (key) => {
        for (let at = 100; at < 200; at++) {
          const before = `n${Number(nameInKey(key)?.slice(1)) - 1}`;
          const gone = nodeKey(parentInKey(key), `${before}-${at}`).key;
          if (Buffer.compare(gone, range.from) >= 0 && ++skipped > 0 && range.onSkipped?.(gone) === false) return false;
        }
        return visit(key);
      });
    const listed: string[] = [];
    let skippedMax = 0;
    for (let hasMore = true; hasMore;) {
      const record = recordOf((out) => {
        out.bool(false);
        encodeNamePage(out, { after: listed.at(-1) ?? "", limit: 1000 });
      });
      const steps = reading(OpCode.getChildren2, record)(member);
      let step: IteratorResult<undefined, unknown>;
      do {
        skipped = 0;
        step = steps.next();
        skippedMax = Math.max(skippedMax, skipped);
      } while (step.done !== true);
      const { reply } = step.value as { reply: Buffer };
      const input = new JuteReader(reply);
      listed.push(...Array.from({ length: input.int() }, () => input.text()));
      hasMore = reply.at(-1) === 1;
    }
    expect(listed).toEqual(names);
    expect(skippedMax).toBeLessThan(12_000);
  });

  it.each(["a list", "a list in a multiRead"])("%s of names that are too long for a key yields too", async (name) => {
    const work = WORK[name] as Work;
    const slow = await run(work, ACCESS_MS, "x".repeat(2000));
    const fast = await run(work, 0, "x".repeat(2000));
    expect(slow.longestMs).toBeLessThanOrEqual(ACCESSES_MAX * ACCESS_MS);
    expect(slow.result).toEqual(fast.result);
  });

  // kills mutation: expired-count-fails
  it("a count fails when commits need the disk space of its snapshot, and the next one is right", async () => {
    const member = new Member({ tree: { step: 2 } });
    member.createSession(1n);
    for (const path of ["/dir", ...PATHS]) member.do({ op: "create", path });
    await member.commit();
    await member.restart();
    const { state } = member.engine;
    const open = state.snapshot.bind(state);
    let expire = (): void => expect.fail("no snapshot can expire");
    state.snapshot = (expiry) => {
      const snapshot = open();
      if (expiry === undefined) return snapshot;
      expire = () => {
        snapshot.close();
        expiry.onExpired();
      };
      return snapshot;
    };
    const steps = member.tree.tallies.counting("/dir");
    steps.next();
    member.do({ op: "create", path: "/dir/a" });
    expire();
    expect(endOf(steps)).toBeUndefined();
    expect(endOf(member.tree.tallies.counting("/dir"))?.count).toBe(PATHS.length + 1);
  });

  // kills mutation: few-counts-at-once
  it("many long reads at once leave the store's snapshots to backups and followers", async () => {
    const member = new Member({ tree: { step: 2 } });
    member.createSession(1n);
    const paths = Array.from({ length: 12 }, (_, at) => `/d${at}`);
    for (const path of paths) {
      for (const end of ["", "/a", "/b", "/c", "/d", "/e"]) member.do({ op: "create", path: path + end });
    }
    await member.commit();
    await member.restart();
    const { tree, engine } = member;
    for (let held = 0; held < SNAPSHOTS_MAX - 2; held++) engine.state.snapshot();
    const reads = paths.flatMap((path) => [
      tree.tallies.counting(path),
      tree.listing(tree.find(path) ?? expect.fail()),
    ]);
    for (const steps of [...reads, tree.heaviest(1), tree.largest(1)]) steps.next();
    // The last to begin ends first, as when a write waits behind it.
    for (const steps of reads.reverse()) expect(endOf<{ count: number } | undefined>(steps)?.count).toBe(5);
  });
});
