/** Requests that are too long for one turn, and more clients than one turn can serve. */
import { OpCode } from "@rookery/protocol/client";
import { describe, expect, it } from "vitest";
import { Cluster, requests } from "../../test/cluster.ts";
import { ask, frame, type HandRuntime, type HandTransport, request, rig } from "../../test/harness.ts";
import { KeeperClient, type Op, op } from "../../test/keeper-client.ts";

const range = (length: number) => Array.from({ length }, (_, n) => n);
const PATHS = range(60).map((n) => `/${n}`);

/** Calls back in each of the next passes, and returns what the calls returned. */
async function passes<T>(runtime: HandRuntime, count: number, each: (pass: number) => T): Promise<T[]> {
  const seen: T[] = [];
  const next = () => {
    if (seen.push(each(seen.length)) < count) runtime.defer(next);
  };
  next();
  await runtime.settle();
  return seen;
}

/** From now on, each reading of the clock is 4 ms later. */
function slowDown(runtime: HandRuntime): void {
  runtime.monotonicMs = () => {
    runtime.stall(4);
    return runtime.ms;
  };
}

async function start() {
  const options = { clickhouseExtensions: true, cacheBytesMax: 1 };
  const cluster = await Cluster.start({ options, ports: { bounds: { step: 1, decidedMax: 2 } } });
  const open = async (sid: number) => new KeeperClient(cluster, await cluster.open(sid));
  return { cluster, open, sids: { leader: cluster.leader, follower: cluster.followers[0] as number } };
}

describe.each(["leader", "follower"] as const)("a long multi of a client of the %s", (where) => {
  const CREATES = op.multi(...PATHS.map((path) => op.create(path)));

  // kills mutation: finish-forwarded-batch
  it("a long multi is decided over many event-loop iterations, and before the writes that come meanwhile", async () => {
    const { cluster, open, sids } = await start();
    const client = await open(sids[where]);
    const other = await open(sids.leader);
    const { core } = cluster.member(sids.leader).replication;
    const { index } = core.last;
    client.send(CREATES, op.remove("/0"));
    const proposed = await passes(cluster.runtime, 25, (pass) => {
      if (pass >= 10) other.send(op.create(`/${pass}`));
      return core.last.index - index;
    });
    expect(proposed).toEqual(range(25).map(() => 0));
    expect(await other.ask()).toEqual(range(15).map(() => "-110"));
    expect(await client.ask()).toEqual([PATHS.map((path) => `1:${path}`).join(" "), "ok"]);
  });

  // kills mutation: undo-abandoned-multi
  it("a long multi leaves no trace if its session moves away in the middle", async () => {
    const { cluster, open, sids } = await start();
    const client = await open(sids[where]);
    const other = await open(sids.leader);
    const [elsewhere = 0] = cluster.others(sids.leader, sids.follower);
    client.send(CREATES);
    let moving: ReturnType<Cluster["connect"]> | undefined;
    await passes(cluster.runtime, 10, (pass) => {
      if (pass < 9) return;
      moving = cluster.connect(elsewhere, { session: client.connection });
      // It is decided before the entry of the move is applied, which would hide what the multi has left.
      other.send(op.create("/0"));
    });
    await moving;
    expect(await other.ask(op.names("/"))).toEqual(["/0", "0,zookeeper"]);
  });
});

describe("a long multiRead", () => {
  // kills mutation: writes-wait-for-read
  it.each([false, true])(
    "a long multiRead shows one point in time, whatever is written meanwhile (ClickHouse: %s)",
    async (isKeeper) => {
      const { cluster, open, sids } = await start();
      const reader = await open(sids.follower);
      const writer = await open(sids.leader);
      if (isKeeper) await reader.ask(op.get("/keeper/feature_flags"));
      await writer.ask(op.create("/a", { data: "0" }));
      const set = (data: number): Op => [
        OpCode.setData,
        (out) => out.raw(requests.set(0, "/a", `${data}`).subarray(8)),
      ];
      reader.send(op.multiRead(...range(400).map(() => op.get("/a"))));
      await passes(cluster.runtime, 100, (pass) => writer.send(set(pass + 1)));
      const [answer = "", last] = await reader.ask(op.get("/a"));
      const [first, ...others] = answer.split(" ");
      // Writes went on until the answer was begun, and behind it.
      expect(first).toMatch(/^4:[1-9]\d?$/);
      expect([others, last]).toEqual([range(399).map(() => first), "100"]);
    },
  );

  it("a long multiRead delays nothing once its client has disconnected", async () => {
    const { cluster, open, sids } = await start();
    const reader = await open(sids.leader);
    const other = await open(sids.leader);
    const { tree } = cluster.member(sids.leader).base;
    reader.send(op.multiRead(...range(400).map(() => op.get("/"))));
    await passes(cluster.runtime, 100, () => tree.isHeld && reader.connection.disconnect());
    expect([await reader.ask(), await other.ask(op.create("/a"))]).toEqual([[], ["/a"]]);
  });

  it("a long multiRead is refused if its end cannot be decoded, and the session goes on", async () => {
    const { open, sids } = await start();
    const reader = await open(sids.leader);
    const cut: Op = [OpCode.getData, (out) => out.int(1000)];
    const many = op.multiRead(...range(9).map(() => op.get("/")), cut);
    expect(await reader.ask(many, op.exists("/"))).toEqual(["-5", "ok"]);
  });
});

describe("in slow event-loop iterations", () => {
  const counted = (clients: readonly HandTransport[]) => () => clients.flatMap((one) => one.take()).length;
  const sum = (counts: readonly number[]) => counts.reduce((all, count) => all + count);

  it.each([0, 1])("reads behind a write are answered some at a time, before %i more writes", async (writes) => {
    const { connect, send, runtime, engine } = await rig();
    const client = await connect();
    engine.hold();
    const reads = range(500).map((n) => ask.exists(n + 2, "/b"));
    send(client, ask.create(1, "/a"), ...reads, ...range(writes).map(() => ask.create(502, "/b")));
    await runtime.settle();
    client.take();
    slowDown(runtime);
    engine.release();
    const lines = await passes(runtime, 100, () => client.take());
    expect(Math.max(...lines.map(({ length }) => length))).toBeLessThan(100);
    expect(lines.flat().map((line) => line.replace(/zxid \d+ | \+\d+/g, ""))).toEqual([
      "1: err 0",
      ...range(500).map((n) => `${n + 2}: err -101`),
      ...range(writes).map(() => "502: err 0"),
    ]);
  });

  it("the events of one write leave for some of its watchers at a time", async () => {
    const { connect, send, runtime } = await rig();
    const watchers = await Promise.all(range(1000).map(() => connect()));
    for (const watcher of watchers) send(watcher, ask.exists(1, "/a", true));
    send(await connect(), ask.create(1, "/a"));
    counted(watchers)();
    slowDown(runtime);
    const counts = await passes(runtime, 20, counted(watchers));
    expect([sum(counts), Math.max(...counts) <= 768]).toEqual([1000, true]);
  });

  it("a short transaction with very many events is applied in steps", async () => {
    const { connect, send, runtime } = await rig({}, undefined, { bounds: { step: 20 } });
    const watchers = await Promise.all(range(150).map(() => connect()));
    const holder = await connect();
    send(holder, ...range(20).map((n) => ask.create(1, `/${n}`, "", 1)));
    await runtime.settle();
    for (const watcher of watchers) send(watcher, request(1, OpCode.addWatch, { path: "/", mode: 1 }));
    await runtime.settle();
    counted(watchers)();
    slowDown(runtime);
    send(holder, ask.close(2));
    const counts = await passes(runtime, 100, counted(watchers));
    expect([sum(counts), Math.max(...counts) < 1000]).toEqual([3000, true]);
  });

  it("sessions with many ephemerals are ended some at a time", async () => {
    const { connect, send, runtime, member } = await rig();
    const holders = await Promise.all(range(10).map(() => connect()));
    for (const [at, holder] of holders.entries()) {
      send(holder, ...range(70).map((n) => ask.create(1, `/${at}-${n}`, "", 1)));
      await runtime.settle();
    }
    const { core } = member.replication;
    const { index } = core.last;
    slowDown(runtime);
    for (const holder of holders) send(holder, ask.close(2));
    const proposed = await passes(runtime, 30, () => core.last.index - index);
    expect(new Set(proposed).size).toBeGreaterThan(3);
    expect([proposed.at(-1), member.base.tree.ephemeralCount]).toEqual([10, 0]);
  });
});

it("connections that end at once are closed some at a time", async () => {
  const { member, runtime } = await rig();
  let closed = 0;
  for (const _ of range(500)) member.connections.closeSoon(() => closed++);
  expect(await passes(runtime, 5, () => closed)).toEqual([0, 200, 400, 500, 500]);
});

it("many persistent watches are set some at a time", async () => {
  const { connect, send, runtime, member } = await rig({}, undefined, { bounds: { step: 1 } });
  const watches = frame(1, OpCode.setWatches2, (out) => {
    out.long(0n);
    for (const paths of [[], [], [], PATHS, PATHS.map((path) => `${path}/below`)]) {
      out.int(paths.length);
      for (const path of paths) out.string(path);
    }
  });
  send(await connect(), watches);
  const counts = await passes(runtime, 20, () => member.base.tree.watches.count);
  expect(Math.max(...counts.map((count, pass) => count - (counts[pass - 1] ?? 0)))).toBe(32);
  expect(counts.at(-1)).toBe(3 * PATHS.length);
});

it("many containers that are due are found in steps, and deleted", async () => {
  const { cluster, open, sids } = await start();
  const client = await open(sids.leader);
  await client.ask(op.multi(...PATHS.flatMap((path) => [op.create(path, { flags: 4 }), op.create(`${path}/a`)])));
  await client.ask(...PATHS.slice(1).map((path) => op.remove(`${path}/a`)));
  const { tree, options } = cluster.member(sids.leader).base;
  await cluster.advance(6000);
  expect([...tree.collecting(cluster.runtime.wallMs(), 0, 100)].length).toBeGreaterThan(PATHS.length / 2);
  await cluster.advance(options.containerCheckIntervalMs);
  expect([...tree.childrenOf(tree.find("/") ?? expect.fail())].sort()).toEqual(["0", "zookeeper"]);
});
