import { OpCode } from "@rookery/protocol/client";
import { MemoryDisk, openMemoryEngine } from "@rookery/storage";
import { STATE_TABLES } from "@rookery/tree";
import { describe, expect, it } from "vitest";
import { ask, frame, type HandTransport, type Rig, request, rig } from "../../../test/harness.ts";
import type { Runtime } from "../../runtime-interfaces.ts";
import { LongWork } from "./long-work.ts";
import { Turn } from "./time-slicing.ts";

const EPHEMERAL = 1;
const many = Array.from({ length: 300 }, (_, n) => n);
const small = () =>
  rig({}, openMemoryEngine({ tables: STATE_TABLES, disk: new MemoryDisk() }), { bounds: { step: 1 } });

async function createAll({ send, runtime }: Rig, client: HandTransport, flags = 0): Promise<void> {
  send(
    client,
    ask.create(1, "/p"),
    ...many.map((n) => ask.create(n + 2, `/p${flags === 0 ? "/" : ""}${n}`, "", flags)),
  );
  await runtime.settle();
  client.take();
}

/** Repeats a request in every turn until the member is idle. Returns the distinct answers. */
async function askMeanwhile({ send, runtime }: Rig, client: HandTransport, request: Buffer): Promise<string[]> {
  let turns = 0;
  const again = () => {
    send(client, request);
    if (++turns < 60) runtime.defer(again);
  };
  runtime.defer(again);
  await runtime.settle();
  const lines = client.take();
  expect(lines).toHaveLength(turns);
  return [...new Set(lines.map((line) => line.replace(/zxid \d+ /, "")))];
}

describe("long work", () => {
  // kills mutation: reads-wait-for-transaction
  it("a session with many ephemerals ends over many turns, and every read sees all of them or none", async () => {
    const made = await small();
    const holder = await made.connect();
    const other = await made.connect();
    const writer = await made.connect();
    // Names that were listed stay in memory, so that each later list is answered at once.
    made.send(other, ask.children(4, "/"));
    await createAll(made, holder, EPHEMERAL);
    for (const client of [holder, other, writer]) client.take();
    made.send(holder, ask.close(999));
    made.send(writer, ask.create(1, "/p7"), ask.create(2, "/new"));
    const seen = await askMeanwhile(made, other, ask.children(5, "/"));
    const names = many.reduce((sum, n) => sum + 4 + `p${n}`.length, 0);
    const rest = 4 + "p".length + 4 + "zookeeper".length + 4;
    // The states before the transaction, after it, and after the next write: nothing was decided or read in between.
    const written = 4 + "p7".length + 4 + "new".length;
    expect(seen).toEqual([names + rest, rest, rest + written].map((bytes) => `5: err 0 +${bytes}`));
    expect(holder.take()).toEqual([expect.stringMatching(/^999: .*err 0$/)]);
    expect(writer.take()).toEqual([expect.stringMatching(/^1: .*err 0/), expect.stringMatching(/^2: .*err 0/)]);
    expect(made.failures).toEqual([]);
  });

  it("a long child list is answered in request order, whatever is written meanwhile", async () => {
    const made = await small();
    const client = await made.connect();
    const writer = await made.connect();
    await createAll(made, writer);
    await made.runtime.advance(6000);
    // What is in memory is listed at once: a restart leaves it in the store alone.
    await made.member.stop();
    const again = await rig({}, made.engine.crash(), { bounds: { step: 1 } });
    const reader = await again.connect();
    const other = await again.connect();
    for (const one of [client, reader, other]) one.take();
    for (const request of [ask.children(1, "/p"), ask.ping(), ask.get(2, "/p")]) again.send(reader, request);
    again.send(other, ask.create(1, "/p/new"));
    // Only the ping overtakes: a client that waits for it may send no other.
    expect(reader.take()).toEqual([expect.stringMatching(/^-2: zxid \d+ err 0$/)]);
    await again.runtime.settle();
    const names = [...many, "new"].reduce<number>((sum, n) => sum + 4 + `${n}`.length, 4);
    expect(reader.take().map((line) => line.replace(/zxid \d+ /, ""))).toEqual([`1: err 0 +${names}`, "2: err 0 +72"]);
  });

  it("a multiRead of several long lists shows one point in time, whatever is written meanwhile", async () => {
    const made = await small();
    const writer = await made.connect();
    await createAll(made, writer);
    made.send(writer, ask.create(1, "/q"), ...many.map((n) => ask.create(n + 2, `/q/${n}`)));
    await made.runtime.advance(6000);
    await made.member.stop();
    const again = await rig({}, made.engine.crash(), { bounds: { step: 1 } });
    const reader = await again.connect();
    const other = await again.connect();
    for (const one of [reader, other]) one.take();
    const operations = ["/p", "/q", "/p"].map((path) => ({
      type: OpCode.getChildren,
      request: { path, watch: false },
    }));
    const both = request(1, OpCode.multiRead, { operations });
    for (const request of [both, ask.get(2, "/p")]) again.send(reader, request);
    expect(reader.take()).toEqual([]);
    // Each comes while one of the lists is being read.
    let written = 0;
    const write = () => {
      again.send(other, ask.create(written, `/p/new${written}`), ask.create(written, `/q/new${written}`));
      if (++written < 9) again.runtime.defer(write);
    };
    write();
    await again.runtime.settle();
    const old = many.reduce((sum, n) => sum + 4 + `${n}`.length, 4);
    const seen = (count: number) => 3 * (9 + old + count * (4 + "new0".length)) + 9;
    const [first, second] = reader.take().map((line) => line.replace(/zxid \d+ /, ""));
    expect(Array.from({ length: 10 }, (_, count) => `1: err 0 +${seen(count)}`)).toContain(first);
    expect(second).toBe("2: err 0 +72");
    expect(again.failures).toEqual([]);
  });

  it("many watches are set over many turns, and each change is notified once, also when a write follows them", async () => {
    const made = await small();
    const client = await made.connect();
    const other = await made.connect();
    await createAll(made, other);
    const watches = request(1, OpCode.setWatches, {
      relativeZxid: 0n,
      // Data that has changed since zxid 0, then znodes that are absent still.
      dataWatches: many.map((n) => `/p/${n}`),
      existWatches: many.map((n) => `/absent${n}`),
      childWatches: [],
    });
    for (const behind of [[], [ask.create(2, "/absent7")]]) {
      client.take();
      for (const request of [watches, ...behind]) made.send(client, request);
      expect(client.take().length).toBeLessThan(many.length);
      made.send(other, ask.create(1, `/x${behind.length}`));
      await made.runtime.settle();
    }
    const lines = client.lines.length > 0 ? client.take() : [];
    expect(lines.filter((line) => line.startsWith("event 3 "))).toHaveLength(many.length);
    expect(lines.filter((line) => line === "event 1 /absent7")).toHaveLength(1);
    expect(lines.findIndex((line) => line.startsWith("1: "))).toBeGreaterThanOrEqual(many.length - 1);
    expect(lines.at(-1)).toMatch(/^2: .*err 0/);
    expect(made.member.base.tree.watches.count).toBe(many.length - 1);
    expect(made.failures).toEqual([]);
  });

  it("the watches of a disconnected client are removed, and other watchers still get their events", async () => {
    const made = await small();
    const leaver = await made.connect();
    const other = await made.connect();
    const writer = await made.connect();
    made.send(leaver, ...many.map((n) => ask.exists(n, `/a${n}`, true)));
    made.send(other, ask.exists(1, "/a299", true));
    for (const client of [other, writer]) client.take();
    made.member.connections.closed(leaver.client);
    made.send(writer, ask.create(1, "/a299"));
    await made.runtime.settle();
    expect(other.take()).toEqual(["event 1 /a299"]);
    expect(made.member.base.tree.watches.count).toBe(0);
  });

  it("a subtree is counted over many turns", async () => {
    const made = await small();
    const client = await made.connect();
    await createAll(made, client);
    made.send(
      client,
      frame(1, OpCode.getAllChildrenNumber, (out) => out.string("/p")),
    );
    expect(client.take()).toEqual([]);
    await made.runtime.settle();
    expect(client.take()).toEqual([expect.stringMatching(/^1: .*err 0 \+4$/)]);
  });
});

// kills mutation: slice-steps
describe("a turn of long work", () => {
  it.each([
    ["some steps", 0, 16],
    ["some milliseconds", 3, 2],
  ])("a turn of long work ends after %s", (_, stepMs, stepsMax) => {
    const turns: (() => void)[] = [];
    let nowMs = 0;
    let steps = 0;
    const runtime: Runtime = {
      wallMs: () => nowMs,
      monotonicMs: () => nowMs,
      defer: (task) => turns.push(task),
      after: () => ({ stop() {} }),
      every: () => ({ stop() {} }),
    };
    const work = new LongWork(new Turn(runtime), () => {});
    function* walk(): Generator<undefined, void> {
      for (; steps < 100; steps++) {
        nowMs += stepMs;
        yield;
      }
    }
    work.start("keep", walk(), () => {});
    for (let turn = turns.shift(); turn !== undefined; turn = turns.shift()) {
      const before = steps;
      turn();
      expect(steps - before).toBeLessThanOrEqual(stepsMax);
    }
    expect(steps).toBe(100);
  });
});

describe("requests that wait for their client's turn", () => {
  it("waiting requests are counted over all clients, and clients go on when there is capacity again", async () => {
    const engine = openMemoryEngine({ tables: STATE_TABLES, disk: new MemoryDisk() });
    const { connect, send, runtime } = await rig({}, engine, { bounds: { allHeldBytesMax: 100 } });
    const one = await connect();
    const other = await connect();
    const third = await connect();
    engine.hold();
    send(one, ask.create(1, "/a"));
    send(one, ask.get(2, `/${"x".repeat(200)}`), ask.get(3, "/"));
    send(other, ask.create(1, "/b"), ask.get(2, "/"));
    send(third, ask.get(1, "/"));
    const inboxes = () => [one, other, third].map(({ client }) => client.inbox.length);
    expect(inboxes()).toEqual([1, 1, 0]);
    engine.release();
    await runtime.settle();
    expect([inboxes(), one.take().length, other.take().length]).toEqual([[0, 0, 0], 4, 3]);
  });
});
