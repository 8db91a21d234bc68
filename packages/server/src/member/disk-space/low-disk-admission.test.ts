import type { Core } from "@rookery/consensus";
import { ENTRY } from "@rookery/consensus/internal";
import { type LogEntry, type MemoryEngine, type StorageEngine, StorageError } from "@rookery/storage";
import { describe, expect, it } from "vitest";
import { Cluster, type ClusterClient, requests } from "../../../test/cluster.ts";
import type { Runtime } from "../../runtime-interfaces.ts";
import { LogSpace } from "./low-disk-admission.ts";

const ENTRY_BYTES = 1000;
const LOG_BYTES = 20 * ENTRY_BYTES;

/** @param isHonest - If false, the log promises more than it takes, as when another program fills the disk. */
function limitLog({ log }: MemoryEngine, isHonest = true): void {
  const sizes = new Map<number, number>();
  const sizeOf = ({ payload }: LogEntry) => payload.length + 64;
  const free = () =>
    [...sizes].reduce(
      (left, [index, size]) => (index < log.firstIndex || index > log.last.index ? left : left - size),
      LOG_BYTES,
    );
  const append = log.append.bind(log);
  log.append = (entries, commit) => {
    if (entries.reduce((sum, entry) => sum + sizeOf(entry), 0) > free())
      return Promise.reject(new StorageError("FULL", "no space"));
    for (const entry of entries) sizes.set(entry.index, sizeOf(entry));
    return append(entries, commit);
  };
  if (isHonest) Object.defineProperty(log, "appendableBytes", { get: free });
}

/** Five times as much as a limited log holds. */
function burst(client: ClusterClient): void {
  client.send(...Array.from({ length: 100 }, (_, at) => requests.create(at + 1, `/${at}-`.padEnd(ENTRY_BYTES, "x"))));
}

async function start() {
  const cluster = await Cluster.start({ ports: { logEntriesKept: 0 } });
  const { leader, followers } = cluster;
  return { cluster, leader, followers, client: await cluster.open(leader, { timeoutMs: 20_000 }) };
}

async function expectSameRows(cluster: Cluster, a: number, b: number): Promise<void> {
  await cluster.until(() => cluster.member(a).base.tree.applied.index === cluster.member(b).base.tree.applied.index);
  expect(await cluster.rows(a)).toEqual(await cluster.rows(b));
}

describe("a follower with little disk space whose state lags its log", () => {
  const large = (xid: number) => requests.create(xid, `/${xid}`.padEnd(100_000, "x"));
  const starve = (engine: MemoryEngine, wantsCommit: () => boolean) =>
    Object.defineProperties(engine, { space: { value: "low" }, wantsCommit: { get: wantsCommit } });

  // kills mutation: large-entry-awaits-commit
  it("a follower with little disk space takes small entries, and a large one only after the state commit", async () => {
    const { cluster, leader, followers, client } = await start();
    const sid = followers[0] as number;
    const lag = () => cluster.engine(leader).log.last.index - cluster.engine(sid).log.last.index;
    let isLagging = true;
    starve(cluster.engine(sid), () => isLagging);
    await cluster.ask(client, requests.create(1, "/small"), large(2));
    await cluster.advance(1000);
    expect(lag()).toBe(1);
    isLagging = false;
    await expectSameRows(cluster, sid, leader);
  });

  it("a follower with little disk space takes large entries of an earlier epoch, which cannot be committed one by one", async () => {
    const { cluster, leader, followers, client } = await start();
    const [sid, other] = followers as [number, number];
    cluster.crash(other);
    cluster.hold(sid, leader);
    client.send(large(1));
    await cluster.settle();
    cluster.crash(sid);
    client.send(large(2));
    await cluster.settle();
    cluster.crash(leader);
    await cluster.restart(sid);
    starve(cluster.engine(sid), () => true);
    await cluster.restart(leader);
    await cluster.until(() => cluster.member(sid).base.tree.find("/2".padEnd(100_000, "x")) !== undefined);
    await expectSameRows(cluster, sid, leader);
  });
});

describe("a log that holds less than a burst of writes", () => {
  it("a follower with a small log catches up, and votes when the leader is gone", async () => {
    const { cluster, leader, followers, client } = await start();
    const [small, other] = followers as [number, number];
    limitLog(cluster.engine(small));
    burst(client);
    await cluster.until(() => client.lines.length === 100);
    cluster.crash(leader);
    await cluster.until(() => cluster.leader !== 0);
    await cluster.untilAllServe();
    await expectSameRows(cluster, small, other);
  });

  // kills mutation: follower-awaits-space
  it("two followers with small logs elect a leader after a burst that was never committed", async () => {
    const { cluster, leader, followers, client } = await start();
    for (const sid of followers) {
      limitLog(cluster.engine(sid));
      cluster.hold(sid, leader);
    }
    burst(client);
    await cluster.settle();
    cluster.crash(leader);
    await cluster.untilAllServe();
    const again = await cluster.open(cluster.leader);
    expect(await cluster.ask(again, requests.create(1, "/after"))).toEqual(["1: /after"]);
  });

  it.each([
    ["is elected again", true],
    ["stays in office", false],
  ])("two followers with small logs replace a leader with a tail that fits neither, which %s", async (_, restarts) => {
    const { cluster, leader, followers, client } = await start();
    if (restarts) {
      for (const sid of followers) cluster.crash(sid);
      burst(client);
      await cluster.settle();
      cluster.crash(leader);
    }
    for (const sid of followers) limitLog(cluster.engine(sid));
    if (restarts) {
      for (const sid of [leader, ...followers]) await cluster.restart(sid);
    } else client.send(requests.create(1, "/".padEnd(2 * LOG_BYTES, "x")));
    await cluster.advance(5000);
    const { core } = cluster.member(leader).replication;
    expect([core.role.role, core.last.index > core.commit]).toEqual(["leading", true]);
    await cluster.until(() => followers.includes(cluster.leader));
    await cluster.untilAllServe();
    const again = await cluster.open(leader);
    expect(await cluster.ask(again, requests.create(1, "/after"))).toEqual(["1: /after"]);
  });

  it("a follower with a full log does not leave a leader that no quorum can replace", async () => {
    const { cluster, leader, followers, client } = await start();
    const [small, other] = followers as [number, number];
    cluster.crash(other);
    limitLog(cluster.engine(small));
    client.send(requests.create(1, "/".padEnd(2 * LOG_BYTES, "x")));
    await cluster.advance(15_000);
    expect([cluster.leader, client.closed]).toEqual([leader, ""]);
  });

  // kills mutation: leader-awaits-space
  it("a leader with a small log follows another after a burst that was never committed", async () => {
    const { cluster, leader, followers, client } = await start();
    limitLog(cluster.engine(leader));
    cluster.isolate(leader);
    burst(client);
    await cluster.until(() => followers.includes(cluster.leader));
    cluster.heal();
    await cluster.untilAllServe();
    await expectSameRows(cluster, leader, cluster.leader);
  });

  it("a standalone server with a small log answers a whole burst of writes, without waiting for a timer", async () => {
    const cluster = await Cluster.start({ voters: 1, ports: { logEntriesKept: 0 } });
    const client = await cluster.open(1);
    limitLog(cluster.engine(1));
    burst(client);
    expect(await cluster.until(() => client.lines.length === 100)).toBeLessThan(1000);
    expect(client.lines.filter((line) => line.includes("error"))).toEqual([]);
  });

  // kills mutation: append-in-halves
  // kills mutation: apply-behind-full-log
  it("a log that refuses entries which it had space for is written piece by piece", async () => {
    const { cluster, leader, followers, client } = await start();
    const [small] = followers as [number];
    limitLog(cluster.engine(small), false);
    cluster.engine(small).setSpace("low");
    burst(client);
    await cluster.until(() => client.lines.length === 100);
    await cluster.until(() => cluster.engine(small).log.durableIndex === cluster.engine(leader).log.last.index);
    await expectSameRows(cluster, small, leader);
  });

  // kills mutation: stalled-follower-resyncs
  it("a follower gets the leader's state if its own state cannot take the entries of its full log", async () => {
    const cluster = await Cluster.start();
    const { leader } = cluster;
    const [small] = cluster.followers as [number];
    const client = await cluster.open(leader, { timeoutMs: 20_000 });
    limitLog(cluster.engine(small));
    cluster.engine(small).state.commit = () => Promise.reject(new StorageError("FULL", "no space"));
    let sentEntries = 0;
    cluster.network.pass = (message, _from, to) => {
      if (message.type === "append" && to === small) sentEntries += message.entries.length;
      return message;
    };
    burst(client);
    await cluster.advance(8000);
    const before = sentEntries;
    await cluster.advance(4000);
    expect(sentEntries).toBe(before);
    await expectSameRows(cluster, small, leader);
    await cluster.untilAllServe();
  });
});

it("a leader with a full disk that no healthy server can replace lets its followers commit deletes", async () => {
  const { cluster, leader, followers } = await start();
  const client = await cluster.open(followers[0] as number, { timeoutMs: 20_000 });
  await cluster.ask(client, requests.create(1, "/a"));
  for (const sid of followers) cluster.engine(sid).setSpace("low");
  await cluster.advance(1000);
  cluster.engine(leader).setSpace("none");
  client.send(requests.multi(2, { type: "delete", path: "/a" }));
  await cluster.until(() => client.lines.length > 0);
  expect(client.take()).toEqual(["2: 2:0"]);
});

it("a follower answers a new leader's probe although an entry of the old leader never fitted", () => {
  const at = (index: number) => ({ index, epoch: 1, counter: index, chain: 0 });
  const core = { last: at(5), durable: 5, flushingBytes: 0 } as Core;
  const space = new LogSpace({ log: { appendableBytes: LOG_BYTES } } as StorageEngine, core, {} as Runtime);
  const probe = { type: "append", epoch: 1, prev: at(9), entries: [], commit: 5, sentAt: 0 } as const;
  const entries = [{ ...at(6), kind: ENTRY.transaction, payload: new Uint8Array(LOG_BYTES) }];
  expect(space.admit({ ...probe, prev: at(5), entries })?.entries).toEqual([]);
  expect(space.admit(probe)).toBeUndefined();
  expect(space.admit({ ...probe, epoch: 2 })).toEqual({ ...probe, epoch: 2 });
});

it("a follower does not leave a new leader because an entry of the old one never fitted", () => {
  const at = (index: number) => ({ index, epoch: 1, counter: index, chain: 0 });
  const role = { role: "following", leader: 2, epoch: 2 };
  const members = [1, 2, 3].map((sid) => ({ sid, role: "participant", weight: 1, group: 0 }));
  const consensus = { last: at(5), durable: 5, commit: 5, leaderCommit: 0, flushingBytes: 0 };
  const core = { ...consensus, role, missing: [], configurations: [{ members }] } as unknown as Core;
  const engine = { log: { appendableBytes: LOG_BYTES, last: at(5) }, state: { applied: at(5) } } as StorageEngine;
  let nowMs = 0;
  const space = new LogSpace(engine, core, { monotonicMs: () => nowMs } as Runtime);
  const entries = [{ ...at(6), kind: ENTRY.transaction, payload: new Uint8Array(LOG_BYTES) }];
  space.admit({ type: "append", epoch: 1, prev: at(5), entries, commit: 5, sentAt: 0 });
  space.poll();
  nowMs = 10_000;
  expect(space.leaveLeader(1000)).toBe(false);
  role.epoch = 1;
  expect(space.leaveLeader(1000)).toBe(true);
});

// kills mutation: snapshot-ends-stall
it("a follower no longer lacks space for an entry whose effect a snapshot has brought", () => {
  const at = (index: number) => ({ index, epoch: 1, counter: index, chain: 0 });
  const core = { last: at(5), durable: 5, flushingBytes: 0, role: { role: "following" } };
  const engine = { log: { appendableBytes: LOG_BYTES, last: at(5) }, state: { applied: at(5) } } as StorageEngine;
  const space = new LogSpace(engine, core as Core, { monotonicMs: () => 0 } as Runtime);
  const entries = [{ ...at(6), kind: ENTRY.transaction, payload: new Uint8Array(LOG_BYTES) }];
  space.admit({ type: "append", epoch: 1, prev: at(5), entries, commit: 5, sentAt: 0 });
  space.poll();
  expect(space.isShort).toBe(true);
  Object.assign(core, { last: at(6), durable: 6 });
  space.poll();
  expect(space.isShort).toBe(false);
});
