import { describe, expect, it } from "vitest";
import { Cluster, type ClusterClient, requests } from "../../../test/cluster.ts";
import type { MemberContext } from "../context.ts";
import { type Condition, Health } from "./health.ts";

const WELL: Condition = {
  space: "ok",
  last: 10,
  durable: 10,
  flushingBytes: 0,
  committed: 10,
  applied: 10,
  committingMs: 0,
  prefetching: { pending: 0, parts: 0 },
};

function health(): Health {
  return new Health({ sampleMs: 100, flushMs: 500, syncMs: 1000, recoveryMs: 300 }, 0);
}

/** Samples every 100 ms until `toMs`, and returns when the verdict changed. */
function watch(of: Health, fromMs: number, toMs: number, condition: (nowMs: number) => Condition): number[] {
  const changes: number[] = [];
  for (let nowMs = fromMs + 100; nowMs <= toMs; nowMs += 100) {
    if (of.sample(nowMs, condition(nowMs))) changes.push(nowMs);
  }
  return changes;
}

describe("a member is healthy", () => {
  it("a member is unhealthy when a flush exceeds its bound, and healthy again when all has been well for a while", () => {
    const one = health();
    expect(watch(one, 0, 1000, () => ({ ...WELL, last: 11 }))).toEqual([700]);
    expect([one.isHealthy, one.follows]).toEqual([false, true]);
    expect(watch(one, 1000, 2000, () => ({ ...WELL, last: 11, durable: 11 }))).toEqual([1300]);
    expect(one.isHealthy).toBe(true);
  });

  it("a member is healthy while prefetches make progress, however long they take", () => {
    const one = health();
    const slow = (nowMs: number) => ({ ...WELL, prefetching: { pending: 1, parts: Math.floor(nowMs / 900) } });
    expect(watch(one, 0, 9000, slow)).toEqual([]);
    expect(watch(one, 9000, 11_000, () => slow(9000))).toEqual([10_100]);
  });

  it("a member is healthy while its disk is only busy with very much", () => {
    const one = health();
    expect(watch(one, 0, 3000, () => ({ ...WELL, last: 11, flushingBytes: 48_000_000 }))).toEqual([]);
    expect(watch(one, 3000, 5000, () => ({ ...WELL, last: 11, flushingBytes: 48_000_000 }))).toEqual([3700]);
  });

  it("a member is healthy while entries come all the time, and each is durable and applied soon", () => {
    const of = (nowMs: number) => ({
      ...WELL,
      last: nowMs,
      durable: nowMs - 150,
      committed: nowMs,
      applied: nowMs - 250,
    });
    expect(watch(health(), 0, 10_000, of)).toEqual([]);
  });

  it("a member is healthy until its state has been behind for syncLimit", () => {
    const one = health();
    expect(watch(one, 0, 2000, () => ({ ...WELL, committed: 11 }))).toEqual([1200]);
    expect(one.follows).toBe(false);
  });

  // kills mutation: oldest-mark
  it("a member is healthy again only when it has caught up, and not each time that it reaches an earlier commit", () => {
    const one = health();
    const lagging = (nowMs: number) => ({ ...WELL, committed: 10 + nowMs, applied: 10 + Math.max(0, nowMs - 3000) });
    expect(watch(one, 0, 20_000, lagging)).toEqual([1200]);
    expect([one.follows, one.behindMs]).toEqual([false, 2900]);
    expect(watch(one, 20_000, 21_000, (nowMs) => ({ ...lagging(nowMs), applied: nowMs - 500 }))).toEqual([20_300]);
  });

  it("a member is healthy after a pause of its process, in which nothing could be written", () => {
    const one = health();
    watch(one, 0, 200, () => ({ ...WELL, last: 11, committed: 11 }));
    expect(one.sample(60_000, { ...WELL, last: 11, committed: 11 })).toBe(false);
  });

  it("a member is healthy when what was not durable has been cut off the log", () => {
    const one = health();
    watch(one, 0, 300, () => ({ ...WELL, last: 20 }));
    expect(watch(one, 300, 2000, () => WELL)).toEqual([]);
  });

  it("a member is healthy only with space on its disk", () => {
    const one = health();
    expect(watch(one, 0, 100, () => ({ ...WELL, space: "low" }))).toEqual([100]);
  });
});

/** Opens a client at a member that does not lead and is not `but`. */
async function openElsewhere(cluster: Cluster, but: number, session?: ClusterClient): Promise<ClusterClient> {
  const sid = cluster.followers.find((follower) => follower !== but) as number;
  return await cluster.open(sid, session === undefined ? {} : { session });
}

describe("an ensemble of which one disk is unhealthy", () => {
  it.each(["hangs", "is full", "has little space"])(
    "an ensemble is led by another server when its leader's disk %s",
    async (how) => {
      const cluster = await Cluster.start();
      const { leader } = cluster;
      const client = await openElsewhere(cluster, leader);
      await cluster.ask(client, requests.create(1, "/a"));
      if (how === "hangs") cluster.engine(leader).hold();
      else cluster.engine(leader).setSpace(how === "is full" ? "none" : "low");
      client.send(requests.create(2, "/b"));
      await cluster.until(() => cluster.others(leader).some((sid) => cluster.member(sid).role.leading !== undefined));
      await cluster.until(() => cluster.others(leader).every((sid) => cluster.serves(sid)));
      const again = await openElsewhere(cluster, leader, client);
      expect(await cluster.ask(again, requests.create(3, "/c"))).toEqual(["3: /c"]);
    },
  );

  // kills mutation: only-leader-refuses
  it("a follower with little disk space accepts writes while the others have space", async () => {
    const cluster = await Cluster.start();
    const [follower] = cluster.followers as [number];
    cluster.engine(follower).setSpace("low");
    const client = await cluster.open(follower);
    expect(await cluster.ask(client, requests.create(1, "/a"))).toEqual(["1: /a"]);
  });

  // kills mutation: stale-follower
  it("a follower disconnects its clients while its data is stale, and serves them again when it is not", async () => {
    const cluster = await Cluster.start({ ports: { limits: { windowEntries: 4 } } });
    const [follower] = cluster.followers as [number];
    const reader = await cluster.open(follower);
    const writer = await openElsewhere(cluster, follower);
    cluster.engine(follower).hold();
    for (let xid = 1; xid <= 20; xid++) await cluster.ask(writer, requests.create(xid, `/n${xid}`));
    await cluster.until(() => reader.closed !== "", 10_000);
    expect(cluster.member(follower).role.serving).toBe(false);
    const refused = await cluster.connect(follower);
    expect(refused.closed).toBe("destroyed");
    cluster.engine(follower).release();
    await cluster.until(() => cluster.member(follower).role.serving);
    const again = await cluster.open(follower, { session: reader });
    expect(await cluster.ask(again, requests.exists(1, "/n20"))).toEqual(["1: ok"]);
  });
});

describe("a leader with a hung disk that no healthy quorum can replace", () => {
  /** The followers commit and apply ten writes. The leader cannot apply them, since its state commit hangs. */
  async function behind() {
    const cluster = await Cluster.start({ ports: { bounds: { dirtyCommit: 2, dirtyMax: 4 } } });
    const { leader } = cluster;
    const [unhealthy, healthy] = cluster.followers as [number, number];
    cluster.engine(unhealthy).setSpace("low");
    await cluster.until(() => !cluster.member(unhealthy).role.health.isHealthy);
    const reader = await cluster.open(leader);
    const writer = await cluster.open(healthy, { timeoutMs: 20_000 });
    cluster.engine(leader).hold();
    for (let xid = 1; xid <= 10; xid++) await cluster.ask(writer, requests.create(xid, `/n${xid}`));
    expect(await cluster.ask(writer, requests.exists(11, "/n10"))).toEqual(["11: ok"]);
    expect(await cluster.ask(reader, requests.exists(1, "/n10"))).toEqual(["1: error -101"]);
    return { cluster, leader, healthy, reader };
  }

  // kills mutation: stale-leader
  it("a hung leader disconnects its clients once its data is older than syncLimit, and their sessions go on at a follower", async () => {
    const { cluster, leader, healthy, reader } = await behind();
    await cluster.until(() => reader.closed !== "", 6000);
    expect([cluster.member(leader).role.mode, cluster.serves(leader)]).toEqual(["leader", false]);
    expect((await cluster.connect(leader)).closed).toBe("destroyed");
    const moved = await cluster.open(healthy, { session: reader });
    expect(await cluster.ask(moved, requests.exists(1, "/n10"))).toEqual(["1: ok"]);
  });

  // kills mutation: pause-expiry
  it("a hung leader expires no session while it refuses clients, and serves them again when it has caught up", async () => {
    const { cluster, leader, reader } = await behind();
    await cluster.advance(3 * reader.timeoutMs);
    cluster.engine(leader).release();
    await cluster.until(() => cluster.serves(leader));
    await cluster.advance(1000);
    const again = await cluster.open(leader, { session: reader });
    expect(await cluster.ask(again, requests.exists(1, "/n10"))).toEqual(["1: ok"]);
  });
});

describe("the leader of an ensemble with one voter, whose state commit hangs", () => {
  it.each([
    ["keeps its clients if it is the only server", 0, ""],
    ["disconnects its clients if an observer may have newer data", 1, "destroyed"],
  ])("%s", async (_, observers, closed) => {
    const cluster = await Cluster.start({ voters: 1, observers, ports: { bounds: { dirtyCommit: 2, dirtyMax: 4 } } });
    const reader = await cluster.open(1, { timeoutMs: 20_000 });
    const writer = await cluster.open(1, { timeoutMs: 20_000 });
    cluster.engine(1).state.commit = () => new Promise(() => {});
    for (let xid = 1; xid <= 10; xid++) await cluster.ask(writer, requests.create(xid, `/n${xid}`));
    await cluster.until(() => !cluster.member(1).role.health.follows);
    expect(reader.closed).toBe(closed);
  });
});

describe("the close of a session that takes longer than syncLimit", () => {
  /** Each step of a transaction, and of its fetch, takes 200 ms. */
  function slowDown({ longWork, runtime, turn }: MemberContext): void {
    const start = longWork.start.bind(longWork);
    longWork.start = (lane, steps, done, ...rest) => {
      if (lane !== "fetch" && lane !== "apply") return start(lane, steps, done, ...rest);
      const takeStep = () => {
        const step = steps.next();
        if (step.done === true) done(step.value);
        else runtime.after(200, () => turn.run(takeStep));
      };
      runtime.after(200, () => turn.run(takeStep));
    };
  }

  // kills mutation: begun-is-no-lag
  // kills mutation: close-begins-in-time
  it("costs no connection, and reads wait before they would be stale", async () => {
    const cluster = await Cluster.start({ ports: { bounds: { step: 1 } } });
    const { leader } = cluster;
    const owner = await cluster.open(leader, { timeoutMs: 20_000 });
    const ephemerals = Array.from({ length: 30 }, (_, at) => requests.create(at + 1, `/e${at}`, "", 1));
    await cluster.ask(owner, ...ephemerals);
    const sids = [leader, ...cluster.followers];
    const readers: ClusterClient[] = [];
    for (const sid of sids) {
      readers.push(await cluster.open(sid, { timeoutMs: 20_000 }));
      slowDown(cluster.member(sid).base);
    }
    const [reader] = readers as [ClusterClient];
    owner.send(requests.close(99));
    await cluster.advance(1000);
    reader.send(requests.exists(1, "/e0"));
    await cluster.settle();
    expect(reader.take()).toEqual(["1: ok"]);
    // That is syncLimit, and reading the ephemerals takes six seconds.
    await cluster.advance(4000);
    reader.send(requests.exists(2, "/e29"));
    await cluster.until(() => sids.every((sid) => cluster.member(sid).base.tree.ephemeralCount === 0));
    await cluster.advance(500);
    expect(reader.take()).toEqual(["2: error -101"]);
    expect([cluster.leader, ...readers.map(({ closed }) => closed)]).toEqual([leader, "", "", ""]);
  });

  // kills mutation: close-excuses-waits
  it("keeps the connection of a write that waits for it for more than a minute", async () => {
    const cluster = await Cluster.start({ voters: 1, ports: { bounds: { step: 1 } } });
    const owner = await cluster.open(1, { timeoutMs: 20_000 });
    const writer = await cluster.open(1, { timeoutMs: 20_000 });
    await cluster.ask(owner, ...Array.from({ length: 200 }, (_, at) => requests.create(at + 1, `/e${at}`, "", 1)));
    slowDown(cluster.member(1).base);
    owner.send(requests.close(999));
    await cluster.advance(1000);
    writer.send(requests.create(1, "/new"));
    for (let seconds = 0; seconds < 100; seconds += 5) {
      writer.send(requests.ping());
      await cluster.advance(5000);
    }
    expect([writer.closed, cluster.member(1).base.tree.find("/new")?.path]).toEqual(["", "/new"]);
  });
});
