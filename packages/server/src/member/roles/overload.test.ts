/**
 * A leader with more work than it can propose: who goes first, and what becomes of the writes of a session that
 * reconnects.
 */
import type { PeerMessage } from "@rookery/protocol/peer";
import { describe, expect, it } from "vitest";
import { Cluster, type ClusterClient, type ClusterOptions, requests } from "../../../test/cluster.ts";

const EPHEMERAL = 1;
const range = (length: number) => Array.from({ length }, (_, n) => n);
const MULTIS = 40;
/** Two of these fill a session's window. */
const multi = (xid: number) => requests.multi(xid, ...range(10).map(() => ({ type: "set" as const, path: "/" })));

type Position = "leader" | "follower" | "other";
const PAIRS: [Position, Position][] = [
  ["leader", "leader"],
  ["leader", "follower"],
  ["follower", "leader"],
  ["follower", "follower"],
  ["follower", "other"],
];

async function start(settings: ClusterOptions = {}) {
  const cluster = await Cluster.start({ ports: { bounds: { sessionCostMax: 20 } }, ...settings });
  const [follower = 0, other = 0] = cluster.followers;
  const sids = { leader: cluster.leader, follower, other };
  const { applier, replication } = cluster.member(sids.leader);
  const mayApply = applier.mayApply.bind(applier);
  return {
    cluster,
    sids,
    /** The leader applies nothing, so its windows fill up. */
    stall() {
      applier.mayApply = () => false;
    },
    async release() {
      applier.mayApply = mayApply;
      replication.resume();
      await cluster.settle();
    },
    flood: (client: ClusterClient) => cluster.ask(client, ...range(MULTIS).map((n) => multi(n + 100))),
  };
}

const multisBefore = (noisy: ClusterClient, zxid: bigint | undefined) =>
  [...noisy.zxids].filter(([xid, each]) => xid >= 100 && each < (zxid ?? expect.fail("no answer"))).length;

describe("beside a client that floods the leader", () => {
  // kills mutation: release-window
  it.each(PAIRS)(
    "beside a flood from the %s, a write at the %s waits only for what is in the log",
    async (noisyAt, quietAt) => {
      const { cluster, sids, stall, release, flood } = await start();
      const noisy = await cluster.open(sids[noisyAt]);
      const quiet = await cluster.open(sids[quietAt]);
      stall();
      await flood(noisy);
      await cluster.ask(quiet, requests.create(1, "/quiet"));
      await release();
      expect(multisBefore(noisy, quiet.zxids.get(1))).toBe(2);
      expect([...noisy.zxids.keys()]).toEqual(range(MULTIS).map((n) => n + 100));
    },
  );

  it.each([0, 2])("each server has its own share of globalOutstandingLimit, with %i observers", async (observers) => {
    const { cluster, sids, stall, release } = await start({ observers, options: { globalOutstandingLimit: 20 } });
    const remote = await cluster.open(sids.follower);
    const local = await cluster.open(sids.leader);
    const { core } = cluster.member(sids.leader).replication;
    const writes = range(100).map((n) => requests.create(n + 1, `/n${n}`));
    stall();
    await cluster.ask(remote, ...writes);
    const before = core.last.index;
    await cluster.ask(local, ...writes);
    expect(core.last.index - before).toBe(10);
    await release();
    expect(local.zxids.size).toBe(100);
  });

  it("the leader stops reading a flooding client when too many of its bytes wait", async () => {
    const bounds = { sessionCostMax: 20, forwardedBytesMax: 6 * multi(0).length };
    // With this limit, no client counts as light.
    const options = { globalOutstandingLimit: 100 };
    const { cluster, sids, stall, release, flood } = await start({ options, ports: { bounds } });
    const noisy = await cluster.open(sids.leader);
    stall();
    await flood(noisy);
    expect(cluster.member(sids.leader).connections.outstanding).toBe(2 + 4);
    await release();
    expect(noisy.zxids.size).toBe(MULTIS);
  });
});

describe("while the sessions' writes fill the pipeline", () => {
  const options = { containerCheckIntervalMs: 1000 };
  const full = () => start({ options, ports: { bounds: { allCostMax: 20 } } });

  it("while writes fill the pipeline, a dead session expires, an empty container is deleted and a session is created", async () => {
    const { cluster, sids, stall, flood } = await full();
    const dead = await cluster.open(sids.follower, { timeoutMs: 2000 });
    const container = requests.multi(2, { type: "create", path: "/c", flags: 4 }, { type: "create", path: "/c/a" });
    await cluster.ask(dead, requests.create(1, "/lock", "", EPHEMERAL), container, requests.delete(3, "/c/a"));
    const noisy = await cluster.open(sids.leader);
    stall();
    await flood(noisy);
    await cluster.ask(dead, requests.create(4, "/late", "x".repeat(2000)));
    dead.disconnect();
    await cluster.advance(3500);
    const client = await cluster.open(sids.other);
    expect(await cluster.ask(client, requests.children(1, "/"))).toEqual(["1: zookeeper"]);
  });

  it("while writes fill the pipeline, a server joins by itself, and is removed when it is away", async () => {
    const settings = { options: { autoJoin: true, autoLeaveMs: 1000 }, ports: { bounds: { allCostMax: 20 } } };
    const { cluster, sids, stall, release, flood } = await start(settings);
    const noisy = await cluster.open(sids.leader, { timeoutMs: 20_000 });
    const members = () => cluster.member(sids.follower).membership.ensemble?.members.length;
    stall();
    await flood(noisy);
    await cluster.add(4);
    await cluster.until(() => members() === 4, 4000);
    await release();
    cluster.crash(4);
    stall();
    await flood(noisy);
    await cluster.until(() => members() === 3, 4000);
    expect(members()).toBe(3);
  });
});

describe("a session that reconnects", () => {
  const LIST = requests.children(1, "/");

  // kills mutation: void-on-reconnect
  it.each(PAIRS)(
    "a session that moves from the %s to the %s never has a write take effect that the leader had queued",
    async (from, to) => {
      const { cluster, sids, stall, release } = await start();
      const old = await cluster.open(sids[from]);
      stall();
      await cluster.ask(old, multi(1), multi(2), requests.create(3, "/queued"));
      const resumed = await cluster.open(sids[to], { session: old });
      resumed.send(LIST);
      await release();
      expect([resumed.take(), await cluster.ask(resumed, requests.sync(2), LIST)]).toEqual([
        ["1: zookeeper"],
        ["2: ok", "1: zookeeper"],
      ]);
    },
  );

  it("a session that reconnects survives although its queued request was to close it", async () => {
    const { cluster, sids, stall, release } = await start();
    const old = await cluster.open(sids.follower);
    stall();
    await cluster.ask(old, multi(1), multi(2), requests.close(3));
    const resumed = await cluster.open(sids.follower, { session: old });
    resumed.send(requests.create(1, "/a"));
    await release();
    expect(resumed.take()).toEqual(["1: /a"]);
  });

  // kills mutation: resume-behind-writes
  it.each(PAIRS)(
    "a session that moves from the %s to the %s reads a write that was proposed, even without a sync",
    async (from, to) => {
      const { cluster, sids } = await start();
      const old = await cluster.open(sids[from]);
      for (const sid of cluster.sids) cluster.engine(sid).hold();
      await cluster.ask(old, requests.create(1, "/proposed"));
      const resumed = await cluster.open(sids[to], { session: old });
      expect(await cluster.ask(resumed, LIST)).toEqual([]);
      for (const sid of cluster.sids) cluster.engine(sid).release();
      expect(await cluster.ask(resumed)).toEqual(["1: proposed zookeeper"]);
    },
  );

  it("a moved session's write is refused if it was still in flight from the old server", async () => {
    const { cluster, sids } = await start();
    const old = await cluster.open(sids.follower);
    cluster.hold(sids.follower, sids.leader);
    await cluster.ask(old, requests.create(1, "/late"));
    const resumed = await cluster.open(sids.other, { session: old });
    cluster.release(sids.follower, sids.leader);
    await cluster.settle();
    expect(await cluster.ask(resumed, requests.sync(2), LIST)).toEqual(["2: ok", "1: zookeeper"]);
  });

  it("a moved session's old write is refused by the next leader, too, which does not know where the session is", async () => {
    const { cluster, sids } = await start();
    const old = await cluster.open(sids.follower);
    const held: PeerMessage[] = [];
    cluster.network.pass = (message) => (message.type === "forward" ? void held.push(message) : message);
    await cluster.ask(old, requests.create(1, "/late"));
    cluster.network.pass = (message) => message;
    expect(await cluster.ask(await cluster.open(sids.other, { session: old }), LIST)).toEqual(["1: zookeeper"]);
    await cluster.stop(sids.leader);
    await cluster.untilAllServe();
    const [from = 0] = cluster.followers;
    for (const message of held) cluster.member(cluster.leader).roleChanges.onPeerMessage(from, message);
    await cluster.settle();
    expect(await cluster.ask(await cluster.open(cluster.leader), LIST)).toEqual(["1: zookeeper"]);
  });

  it("a local session that reconnects waits for the outcome of its forwarded write", async () => {
    const { cluster, sids } = await start({ ensemble: { localSessions: true } });
    const old = await cluster.open(sids.follower);
    const held: PeerMessage[] = [];
    cluster.network.pass = (message) => (message.type === "forward" ? void held.push(message) : message);
    await cluster.ask(old, requests.create(1, "/held"));
    const resumed = await cluster.open(sids.follower, { session: old });
    expect(await cluster.ask(resumed, requests.sync(2), LIST)).toEqual([]);
    for (const message of held) cluster.member(sids.leader).roleChanges.onPeerMessage(sids.follower, message);
    expect(await cluster.ask(resumed)).toEqual(["2: ok", "1: held zookeeper"]);
  });
});

it("a follower closes its clients when a request is lost, although later answers may overtake", async () => {
  const { cluster, sids, stall } = await start();
  const noisy = await cluster.open(sids.follower);
  const client = await cluster.open(sids.follower);
  stall();
  await cluster.ask(noisy, multi(1), multi(2), multi(3));
  cluster.network.pass = (message) => (message.type === "forward" ? undefined : message);
  await cluster.ask(client, requests.create(1, "/lost"));
  cluster.network.pass = (message) => message;
  expect(await cluster.ask(client, requests.create(2, "/next"))).toEqual([]);
  expect([client.closed, cluster.failure(sids.follower)]).toEqual(["destroyed", undefined]);
});
