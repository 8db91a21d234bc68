import { OpCode, Xid } from "@rookery/protocol/client";
import type { StateStore } from "@rookery/storage";
import { TABLE } from "@rookery/tree/internal";
import { describe, expect, it, vi } from "vitest";
import { Cluster, type ClusterOptions, requests } from "../../../test/cluster.ts";
import { request } from "../../../test/harness.ts";
import { metrics } from "../../report/metrics.ts";
import { Report } from "../../report/report.ts";
import { setLimits } from "../../report/set-limits.ts";

/** A disk on which each prefetch waits for the test. It records the reads that would have blocked. */
class ColdDisk {
  isCold = true;
  readonly blocked: string[] = [];
  private readonly fetched = new Set<string>();
  private waiting: (() => void)[] | undefined = [];

  constructor(state: StateStore) {
    const get = state.get.bind(state);
    const scanKeys = state.scanKeys.bind(state);
    const check = (table: number, key: Uint8Array) => {
      const name = Buffer.from(key).toString("latin1");
      if (table === TABLE.node && !this.fetched.has(name)) this.blocked.push(name);
    };
    Object.defineProperty(state, "isCold", { get: () => this.isCold });
    state.get = (table, key) => {
      check(table, key);
      return get(table, key);
    };
    state.scanKeys = (table, range, visit) => {
      check(table, range.from);
      scanKeys(table, range, visit);
    };
    state.prefetch = async (_, { from }) => {
      await new Promise<void>((resolve) => (this.waiting === undefined ? resolve() : this.waiting.push(resolve)));
      this.fetched.add(Buffer.from(from).toString("latin1"));
      return undefined;
    };
  }

  /** How many prefetches wait. */
  get inFlight(): number {
    return this.waiting?.length ?? 0;
  }

  evict(): void {
    this.fetched.clear();
  }

  release(): void {
    for (const resolve of this.waiting ?? []) resolve();
    this.waiting = undefined;
  }
}

/** After a restart, only `/hot` is in memory. */
async function coldCluster(
  voters: number,
  ports: ClusterOptions["ports"] = {},
  options: ClusterOptions["options"] = {},
) {
  const cluster = await Cluster.start({ voters, ports, options });
  const paths = ["/hot", "/a", "/a/b", "/a/b/c", "/a/b/d"];
  await cluster.ask(await cluster.open(1), ...paths.map((path, at) => requests.create(at + 1, path)));
  for (const sid of cluster.sids) await cluster.rows(sid);
  for (const sid of cluster.sids) cluster.crash(sid);
  for (const sid of cluster.sids) await cluster.restart(sid);
  await cluster.untilAllServe();
  for (const sid of cluster.sids) await cluster.ask(await cluster.open(sid), requests.exists(1, "/hot"));
  return { cluster, disks: cluster.sids.map((sid) => new ColdDisk(cluster.engine(sid).state)) };
}

interface Cache {
  held(path: string): unknown;
  forget(node: unknown): void;
}

// kills mutation: fetch-before-apply
// kills mutation: fetch-lane
it("a follower reads a long transaction's znodes before it holds up other reads, and beside housekeeping", async () => {
  const cluster = await Cluster.start();
  const sid = cluster.followers[0] as number;
  const client = await cluster.open(cluster.leader, { timeoutMs: 20_000 });
  const paths = Array.from({ length: 900 }, (_, at) => `/n${at}`);
  await cluster.ask(client, ...paths.map((path, at) => requests.create(at + 1, path)));
  await cluster.rows(sid);
  cluster.crash(sid);
  await cluster.restart(sid);
  await cluster.untilAllServe();
  const { tree } = cluster.member(sid).base;
  const { state } = cluster.engine(sid);
  const get = state.get.bind(state);
  const wasBusy: boolean[] = [];
  state.get = (table, key) => {
    if (table === TABLE.node) wasBusy.push(tree.busy);
    return get(table, key);
  };
  const before = tree.nodeCount;
  let stepsLeft = 10_000;
  const housekeeping = { next: () => ({ done: tree.nodeCount < before || --stepsLeft === 0, value: undefined }) };
  cluster.member(sid).base.longWork.start("keep", housekeeping, () => {});
  await cluster.ask(client, requests.multi(901, ...paths.map((path) => ({ type: "delete", path }) as const)));
  await cluster.until(() => tree.nodeCount === before - paths.length);
  expect(wasBusy).toEqual(paths.map(() => false));
  expect(stepsLeft).toBeGreaterThan(0);
});

it("a follower that falls behind still reads in time slices for a close that it applies in one", async () => {
  const cluster = await Cluster.start();
  const sid = cluster.followers[0] as number;
  const owner = await cluster.open(cluster.leader, { timeoutMs: 20_000 });
  await cluster.ask(owner, ...Array.from({ length: 900 }, (_, at) => requests.create(at + 1, `/e${at}`, "", 1)));
  await cluster.rows(sid);
  cluster.crash(sid);
  await cluster.restart(sid);
  await cluster.untilAllServe();
  const { base, role } = cluster.member(sid);
  vi.spyOn(role, "isFallingBehind", "get").mockReturnValue(true);
  const { state } = cluster.engine(sid);
  const get = state.get.bind(state);
  const reads = { before: 0, whileApplying: 0 };
  state.get = (table, key) => {
    if (table === TABLE.node) reads[base.tree.busy ? "whileApplying" : "before"]++;
    return get(table, key);
  };
  owner.send(requests.close(901));
  await cluster.until(() => base.tree.ephemeralCount === 0);
  expect(reads).toEqual({ before: 900, whileApplying: 0 });
});

const ping = () => request(Xid.ping, OpCode.ping, undefined);
const read = (path: string) => ({ path, watch: false });
const watches = { relativeZxid: 1n << 60n, dataWatches: ["/a/b/c"], existWatches: ["/a/x"], childWatches: ["/a/b/d"] };
const reads = [
  { type: OpCode.getData, request: read("/a/b/c") },
  { type: OpCode.getChildren, request: read("/a") },
];

describe("on a cold disk", () => {
  // kills mutation: request-awaits-prefetch
  // kills mutation: ping-overtakes
  describe("a read waits for its rows while pings and cached reads are answered", () => {
    it.each([
      ["exists", requests.exists(1, "/a/b/c"), "1: ok"],
      ["exists without a znode", requests.exists(1, "/a/b/x/y"), "1: error -101"],
      ["getChildren", request(1, OpCode.getChildren, read("/a/b")), "1: c d"],
      ["multiRead", request(1, OpCode.multiRead, { operations: reads }), "1: ok"],
      ["setWatches", request(1, OpCode.setWatches, watches), "1: ok"],
    ])("%s", async (_, frame, line) => {
      const { cluster, disks } = await coldCluster(1);
      const client = await cluster.open(1);
      const other = await cluster.open(1);
      expect(await cluster.ask(client, frame, requests.exists(2, "/hot"), ping())).toEqual(["-2: ok"]);
      expect(await cluster.ask(other, requests.exists(1, "/hot"))).toEqual(["1: ok"]);
      disks[0]?.release();
      expect(await cluster.ask(client)).toEqual([line, "2: ok"]);
      expect(disks[0]?.blocked).toEqual([]);
    });
  });

  it("on a cold disk, a write keeps its place behind a read, and holds up neither pings nor other clients", async () => {
    const { cluster, disks } = await coldCluster(1);
    const client = await cluster.open(1);
    const other = await cluster.open(1);
    const write = requests.multi(2, { type: "set", path: "/hot" });
    expect(await cluster.ask(client, requests.exists(1, "/a/b/c"), write, requests.exists(3, "/a/b/d"))).toEqual([]);
    expect(await cluster.ask(client, ping())).toEqual(["-2: ok"]);
    expect(await cluster.ask(other, requests.create(1, "/hot/new"))).toEqual(["1: /hot/new"]);
    disks[0]?.release();
    expect(await cluster.ask(client)).toEqual(["1: ok", "2: 5:0", "3: ok"]);
  });

  // kills mutation: resume-after-inbox
  // kills mutation: wake-after-prefetch
  it("on a cold disk, a client with a full backlog keeps its session, and gets all replies in order", async () => {
    const { cluster, disks } = await coldCluster(1, { bounds: { waitingMax: 4 } });
    const client = await cluster.open(1, { timeoutMs: 2000 });
    const xids = Array.from({ length: 20 }, (_, at) => at + 1);
    client.send(...xids.map((xid) => (xid % 2 === 0 ? requests.create(xid, `/a/${xid}`) : requests.exists(xid, "/a"))));
    for (let second = 0; second < 5; second++) {
      client.send(ping());
      await cluster.advance(1000);
    }
    expect([new Set(client.take()), client.closed]).toEqual([new Set(["-2: ok"]), ""]);
    disks[0]?.release();
    await cluster.until(() => client.lines.length >= xids.length);
    const replies = client.take().filter((line) => line !== "-2: ok");
    expect(replies).toEqual(xids.map((xid) => (xid % 2 === 0 ? `${xid}: /a/${xid}` : `${xid}: ok`)));
  });

  it("on a cold disk, a client is read again after both the disk and its rate limit have made it wait", async () => {
    const { cluster, disks } = await coldCluster(1);
    const member = cluster.member(1);
    disks[0]?.release();
    const setting = setLimits(member, "address:*", { requestsPerSecond: 1 });
    await cluster.advance(100);
    await setting;
    const client = await cluster.open(1, { timeoutMs: 20_000 });
    const long = (xid: number) => requests.exists(xid, "/a/".padEnd(100_000, "x"));
    // These share a prefetch. The first takes the only token, and the last fills the inbox.
    client.send(requests.exists(1, "/a"), long(2), long(3), long(4));
    const tree = member.base.tree;
    const prefetch = tree.prefetch.bind(tree);
    vi.spyOn(tree, "prefetch").mockImplementationOnce(async (...job) => {
      await prefetch(...job);
      client.send(requests.exists(5, "/a/b/c"));
    });
    await cluster.settle();
    client.send(requests.exists(6, "/hot"), requests.exists(7, "/hot"));
    expect([...member.connections.clients].filter(({ inbox }) => inbox.isStalled)).toHaveLength(1);
    await cluster.advance(8000);
    expect(client.take().map((line) => Number.parseInt(line, 10))).toEqual([1, 2, 3, 4, 5, 6, 7]);
  });

  // kills mutation: hung-prefetch
  it("a leader whose reads hang transfers the leadership", async () => {
    const { cluster, disks } = await coldCluster(3);
    const { leader, followers } = cluster;
    for (const sid of followers) disks[sid - 1]?.release();
    const client = await cluster.open(followers[0] as number, { timeoutMs: 20_000 });
    await cluster.advance(6000);
    for (const sid of cluster.sids) await cluster.rows(sid);
    client.send(requests.create(1, "/a/e"));
    await cluster.until(() => followers.includes(cluster.leader));
    expect(cluster.member(leader).role.health.why).toBe("its disk does not answer reads");
  });

  it("a client whose read hangs is disconnected, so that it tries another server", async () => {
    const { cluster } = await coldCluster(1);
    const open = () => cluster.open(1, { timeoutMs: 20_000 });
    const client = await open();
    const other = await open();
    client.send(requests.exists(1, "/a/b/c"));
    await cluster.until(() => client.closed !== "");
    expect(cluster.member(1).role.health.why).toBe("its disk does not answer reads");
    expect(await cluster.ask(other, requests.exists(1, "/hot"))).toEqual(["1: ok"]);
  });

  it("on a cold disk, a request behind an auth waits for the provider", async () => {
    let identify = (_id: string) => {};
    const identified = new Promise<string>((resolve) => {
      identify = resolve;
    });
    const provider = { scheme: "slow", identify: () => identified };
    const { cluster, disks } = await coldCluster(1, {}, { authenticationProviders: [provider] });
    const client = await cluster.open(1);
    const auth = request(Xid.auth, OpCode.auth, { type: 0, scheme: "slow", auth: Buffer.from("x") });
    await cluster.ask(client, requests.exists(1, "/a"), auth, requests.createPrivate(2, "/hot/own"));
    disks[0]?.release();
    expect(await cluster.ask(client)).toEqual(["1: ok"]);
    identify("me");
    expect(await cluster.ask(client)).toEqual(["-4: ok", "2: /hot/own"]);
  });

  // kills mutation: ping-passes-cold-write
  it("pings pass a write that waits for the leader's disk", async () => {
    const { cluster, disks } = await coldCluster(3);
    const [follower] = cluster.followers as [number];
    const client = await cluster.open(follower);
    disks[follower - 1]?.release();
    expect(await cluster.ask(client, requests.create(1, "/a/e"))).toEqual([]);
    expect(await cluster.ask(client, ping())).toEqual(["-2: ok"]);
  });

  it("pipelined writes share their prefetches and their appends", async () => {
    const { cluster, disks } = await coldCluster(3);
    const [follower, other] = cluster.followers as [number, number];
    const client = await cluster.open(follower);
    for (const disk of disks) disk.release();
    const appends = vi.spyOn(cluster.engine(cluster.leader).log, "append");
    const prefetches = [follower, cluster.leader, other].map((sid) =>
      vi.spyOn(cluster.member(sid).base.tree, "prefetch"),
    );
    client.send(...Array.from({ length: 128 }, (_, at) => requests.create(at + 1, `/a/b/${at}`)));
    await cluster.until(() => client.lines.length === 128);
    expect(appends.mock.calls.length).toBeLessThanOrEqual(4);
    for (const { mock } of prefetches) expect(mock.calls.length).toBeLessThanOrEqual(4);
  });

  const paths = Array.from({ length: 20 }, (_, at) => `/hot${at}`);
  const each = (type: typeof OpCode.getData | typeof OpCode.getChildren) =>
    paths.map((path) => ({ type, request: read(path) }));
  it.each([
    ["pipelined reads", paths.map((path, at) => requests.exists(at + 1, path))],
    ["a multiRead", [request(1, OpCode.multiRead, { operations: each(OpCode.getData) })]],
    ["listings", [request(1, OpCode.multiRead, { operations: each(OpCode.getChildren) })]],
    ["restored watches", [request(1, OpCode.setWatches, { ...watches, dataWatches: paths })]],
  ])("one connection keeps several reads in flight for %s", async (_, frames) => {
    const { cluster, disks } = await coldCluster(1);
    await cluster.ask(await cluster.open(1), ...frames);
    expect(disks[0]?.inFlight).toBe(8);
  });

  it.each(["leader", "follower"])("each server prefetches a write once that a client sends to a %s", async (role) => {
    const { cluster, disks } = await coldCluster(3);
    const client = await cluster.open(role === "leader" ? cluster.leader : (cluster.followers[0] as number));
    for (const disk of disks) disk.release();
    const prefetches = cluster.sids.map((sid) => vi.spyOn(cluster.member(sid).base.tree, "prefetch"));
    expect(await cluster.ask(client, requests.multi(1, { type: "set", path: "/a/b/c" }))).toEqual(["1: 5:0"]);
    await cluster.advance(1000);
    expect(prefetches.map(({ mock }) => mock.calls.length)).toEqual([1, 1, 1]);
  });

  it("the leader prefetches a write that it has queued while the store was warm", async () => {
    const { cluster, disks } = await coldCluster(1);
    const disk = disks[0] as ColdDisk;
    const client = await cluster.open(1);
    const { leading } = cluster.member(1).role;
    if (leading === undefined) expect.fail("the server does not lead");
    disk.isCold = false;
    const capacity = vi.spyOn(leading.proposer, "hasCapacity").mockReturnValue(false);
    expect(await cluster.ask(client, requests.multi(1, { type: "set", path: "/a/b/c" }))).toEqual([]);
    capacity.mockRestore();
    disk.isCold = true;
    leading.resume();
    disk.release();
    expect(await cluster.ask(client)).toEqual(["1: 5:0"]);
    expect(disk.blocked).toEqual([]);
  });

  it("a server that is cold for a minute reports once that its working set exceeds the page cache", async () => {
    const { cluster } = await coldCluster(1);
    const { base } = cluster.member(1);
    const warnings = vi.spyOn(base.logger, "warn");
    const reports = () => warnings.mock.calls.filter(([, text]) => text.includes("exceeds the page cache")).length;
    const percent = () =>
      [...metrics(new Report(cluster.member(1), cluster.runtime))].find(({ name }) => name === "state_cold_percent")
        ?.value;
    await cluster.advance(30_000);
    expect([reports(), percent()]).toEqual([0, 0]);
    await cluster.advance(180_000);
    expect([reports(), percent()]).toEqual([1, 100]);
  });

  // kills mutation: prefetch-parent
  it.each([
    ["create", requests.create(1, "/a/b/c"), "1: error -110"],
    ["delete", requests.multi(1, { type: "delete", path: "/a/b/c" }), "1: 2:0"],
  ])("a %s of a cached znode prefetches its evicted parent", async (_, frame, line) => {
    const { cluster, disks } = await coldCluster(1);
    const client = await cluster.open(1);
    const disk = disks[0] as ColdDisk;
    disk.release();
    await cluster.ask(client, requests.exists(9, "/a/b/c"));
    const { cache } = cluster.member(1).base.tree as unknown as { cache: Cache };
    cache.forget(cache.held("/a/b"));
    disk.evict();
    expect(await cluster.ask(client, frame)).toEqual([line]);
    expect(disk.blocked).toEqual([]);
  });

  it("on a cold disk, a read between two writes sees only the first", async () => {
    const { cluster, disks } = await coldCluster(1);
    const client = await cluster.open(1);
    const before = requests.create(1, "/hot/1");
    const after = requests.create(3, "/hot/3");
    const operations = [...reads, { type: OpCode.getChildren, request: read("/hot") }];
    const replies: Buffer[] = [];
    client.onReply = (frame) => replies.push(Buffer.from(frame));
    client.send(before, request(2, OpCode.multiRead, { operations }), after);
    await cluster.settle();
    expect(replies).toHaveLength(1);
    disks[0]?.release();
    await cluster.settle();
    expect(replies.map((frame) => frame.readInt32BE(0))).toEqual([1, 2, 3]);
    // The last list has one name, and nine bytes end the reply.
    expect(replies[1]?.subarray(-18, -9).toString("latin1")).toBe("\0\0\0\x01\0\0\0\x011");
  });

  // kills mutation: decision-awaits-prefetch
  // kills mutation: entry-awaits-prefetch
  it("on a cold disk, writes are decided and applied without a blocking read on any server", async () => {
    const { cluster, disks } = await coldCluster(3);
    const { leader } = cluster;
    const [follower, other] = cluster.followers as [number, number];
    const own = await cluster.open(leader);
    const forwarded = await cluster.open(follower);
    forwarded.send(requests.multi(1, { type: "delete", path: "/a/b/c" }, { type: "set", path: "/a/b/d" }));
    own.send(requests.create(1, "/a/e"));
    for (const sid of [follower, leader, other]) {
      await cluster.settle();
      disks[sid - 1]?.release();
    }
    await cluster.settle();
    expect([own.take(), forwarded.take()]).toEqual([["1: /a/e"], ["1: 2:0 5:0"]]);
    const appliedAt = (sid: number) => cluster.member(sid).base.tree.applied.index;
    await cluster.until(() => appliedAt(other) === appliedAt(leader));
    expect(disks.flatMap(({ blocked }) => blocked)).toEqual([]);
  });
});
