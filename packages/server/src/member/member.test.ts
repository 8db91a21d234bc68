import { CREATOR_ALL_ACL, OPEN_ACL, OpCode } from "@rookery/protocol/client";
import { MemoryDisk, openMemoryEngine, StorageError } from "@rookery/storage";
import { STATE_TABLES } from "@rookery/tree";
import { describe, expect, it } from "vitest";
import { ask, dispatched, frame, type Rig, request, rig } from "../../test/harness.ts";
import { SILENT } from "../logger.ts";

describe("order (specification §3.5)", () => {
  it("a read behind its own session's write is answered only after that write", async () => {
    const { connect, send, engine, runtime } = await rig();
    const client = await connect();
    client.take();
    engine.hold();
    send(client, ask.create(1, "/a"), ask.get(2, "/a"), ask.ping(), ask.set(3, "/a", "x"), ask.get(4, "/a"));
    await runtime.settle();
    expect(client.take()).toEqual([]);
    engine.release();
    await runtime.settle();
    // The first read sees version 0 at zxid 2 and no data. The second read sees what the session wrote at zxid 3.
    expect(client.take()).toEqual([
      "1: zxid 2 err 0 +6",
      "2: zxid 2 err 0 +72",
      "-2: zxid 2 err 0",
      "3: zxid 3 err 0 +68",
      "4: zxid 3 err 0 +73",
    ]);
  });

  it("a session's read does not wait for another session's write", async () => {
    const { connect, send, engine, runtime } = await rig();
    const writer = await connect();
    const reader = await connect();
    reader.take();
    engine.hold();
    send(writer, ask.create(1, "/a"));
    await runtime.settle();
    send(reader, ask.exists(1, "/a"), ask.get(2, "/"));
    expect(reader.take()).toEqual(["1: zxid 2 err -101", "2: zxid 2 err 0 +72"]);
    engine.release();
  });

  it("an event is sent before the reply to the write that caused it, and before any read that could show it", async () => {
    const { connect, send, runtime } = await rig();
    const watcher = await connect();
    const writer = await connect();
    send(watcher, ask.exists(1, "/a", true), ask.children(2, "/", true));
    send(writer, ask.exists(1, "/a", true));
    for (const one of [watcher, writer]) one.take();
    send(writer, ask.create(2, "/a"));
    await runtime.settle();
    send(watcher, ask.get(3, "/a"));
    expect(writer.take()).toEqual(["event 1 /a", "2: zxid 3 err 0 +6"]);
    expect(watcher.take()).toEqual(["event 1 /a", "event 4 /", "3: zxid 3 err 0 +72"]);
  });

  it("auth is answered in request order, and counts from when it was sent", async () => {
    const { connect, send, engine, runtime } = await rig();
    const client = await connect();
    client.take();
    engine.hold();
    const onlyMine = request(3, OpCode.create, { path: "/mine", data: null, acl: CREATOR_ALL_ACL, flags: 0 });
    send(client, ask.create(1, "/a"), ask.auth(-4, "digest", "bob:pw"), onlyMine);
    engine.release();
    await runtime.settle();
    expect(client.take()).toEqual(["1: zxid 2 err 0 +6", "-4: zxid 0 err 0", "3: zxid 3 err 0 +9"]);
  });

  it("nothing is answered after a closeSession, and the connection is closed", async () => {
    const { connect, send, runtime } = await rig();
    const client = await connect();
    client.take();
    expect(send(client, ask.create(1, "/e", "", 1), ask.close(2), ask.get(3, "/"))).toBe(false);
    await runtime.settle();
    expect(client.take()).toEqual(["1: zxid 2 err 0 +6", "2: zxid 3 err 0"]);
    expect(client.closed).toBe("ended");
  });

  it("an unknown opcode gets UNIMPLEMENTED after the earlier replies, and the connection is closed", async () => {
    const { connect, send, runtime } = await rig();
    for (const opcode of [OpCode.check, OpCode.deleteContainer, OpCode.createSession, 999]) {
      const client = await connect();
      client.take();
      send(client, ask.create(1, `/x${opcode}`), frame(2, opcode));
      await runtime.settle();
      expect(client.take().at(-1)).toBe("2: zxid -1 err -6");
      expect(client.closed).toBe("ended");
    }
  });
});

describe("bounds", () => {
  it("the server lets 1024 requests of a client wait behind a write and as many in its inbox, and then stops reading it", async () => {
    const { connect, send, engine, runtime } = await rig();
    const client = await connect();
    client.take();
    engine.hold();
    send(client, ask.create(1, "/a"));
    let taken = 2;
    while (send(client, ask.get(2, "/a"))) taken++;
    expect([taken, client.client.waiting.length, client.resumed]).toEqual([2048, 1024, 0]);
    engine.release();
    await runtime.settle();
    expect([client.take().length, client.resumed]).toEqual([2048, 1]);
  });

  it("at globalOutstandingLimit, only clients with outstanding requests are held back", async () => {
    const { connect, send, engine, runtime } = await rig({ globalOutstandingLimit: 10 });
    const busy = await connect();
    const other = await connect();
    engine.hold();
    expect(dispatched({ send }, busy, (xid) => ask.create(xid, `/n${xid}`))).toBe(10);
    send(other, ask.get(1, "/"));
    expect(other.take().at(-1)).toMatch(/^1: .* err 0/);
    engine.release();
    await runtime.settle();
    expect(busy.take().at(-1)).toMatch(/^11: .* err 0/);
  });

  // kills mutation: light-clients
  it("the server reads a client with a few small writes in flight, although a flood has used up globalOutstandingLimit", async () => {
    const { connect, send, engine } = await rig({ globalOutstandingLimit: 500 });
    const flood = await connect();
    const light = await connect();
    const large = await connect();
    engine.hold();
    const taken = (client: typeof flood, data: Buffer) =>
      dispatched({ send }, client, (xid) => ask.set(xid, "/", data));
    expect(taken(flood, Buffer.alloc(1))).toBe(500);
    expect(taken(light, Buffer.alloc(1))).toBe(5);
    expect(taken(large, Buffer.alloc(5000))).toBe(1);
    engine.release();
  });

  it.each([
    ["many clients", 1000],
    ["clients under a very high globalOutstandingLimit", 100_000],
  ])("the server bounds the small writes that wait for the log, of %s", async (_, globalOutstandingLimit) => {
    const bounds = { allCostMax: 1, forwardedBytesMax: 1, undecidedMax: 30 };
    const { connect, send, engine } = await rig({ globalOutstandingLimit }, undefined, { bounds });
    const clients = [];
    while (clients.length < 20) clients.push(await connect());
    engine.hold();
    const taken = clients.map((client) => dispatched({ send }, client, (xid) => ask.set(xid, "/", Buffer.alloc(4000))));
    expect(taken).toEqual([10, 10, 10, ...Array.from({ length: 17 }, () => 1)]);
    engine.release();
  });

  it("a frame without a complete header, or an undecodable connect request, closes the connection", async () => {
    const { connect, send, member } = await rig();
    const client = await connect();
    expect(send(client, Buffer.alloc(7))).toBe(false);
    expect(client.closed).toBe("destroyed");
    expect(member.connections.clients.size).toBe(0);
  });
});

describe("sessions", () => {
  it("many sessions expire over several turns, and each once", async () => {
    const { connect, runtime, member } = await rig({ maxClientConnections: 0 });
    for (let n = 0; n < 600; n++) await connect({ timeoutMs: 4000 });
    const { index } = member.base.tree.applied;
    let most = 0;
    const { defer } = runtime;
    // How many sessions had expired when the last turn was asked for.
    let before = 0;
    runtime.defer = (task) => {
      most = Math.max(most, member.base.stats.metrics.stale_sessions_expired - before);
      before = member.base.stats.metrics.stale_sessions_expired;
      defer.call(runtime, task);
    };
    await runtime.advance(6000);
    expect(member.sessions.all.size).toBe(0);
    expect(member.base.tree.applied.index).toBe(index + 600);
    expect(most).toBeLessThan(300);
  });

  it("sessions expire with their ephemerals within a tick of their timeout, and not while they are heard", async () => {
    const { connect, send, runtime, member } = await rig();
    const quiet = await connect({ timeoutMs: 4000 });
    const alive = await connect({ timeoutMs: 4000 });
    send(quiet, ask.create(1, "/e", "", 1));
    await runtime.settle();
    send(alive, ask.exists(1, "/e", true));
    alive.take();
    for (let second = 0; second < 4; second++) {
      await runtime.advance(950);
      send(alive, ask.ping());
    }
    expect(member.base.tree.find("/e")).toBeDefined();
    await runtime.advance(1300);
    send(alive, ask.ping());
    expect(member.base.tree.find("/e")).toBeUndefined();
    expect(alive.take().filter((line) => line.startsWith("event"))).toEqual(["event 2 /e"]);
    expect(quiet.closed).toBe("destroyed");
    expect((await connect({ id: quiet.sessionId, password: quiet.password })).take()).toEqual(["refused"]);
    expect((await connect({ id: alive.sessionId, password: alive.password })).take()).toEqual(["opened"]);
  });

  it("sessions are extended by the time for which the server itself was paused", async () => {
    const { connect, runtime, member } = await rig();
    await connect({ timeoutMs: 4000 });
    await runtime.advance(100);
    runtime.stall(60_000);
    await runtime.advance(3000);
    expect(member.sessions.all.size).toBe(1);
    await runtime.advance(3000);
    expect(member.sessions.all.size).toBe(0);
  });

  it("sessions go on at a server that was paused", async () => {
    const { connect, runtime, send } = await rig();
    const client = await connect();
    await runtime.advance(100);
    runtime.stall(60_000);
    send(client, ask.ping());
    await runtime.advance(3000);
    expect(client.take()).toEqual(["opened", "-2: zxid 1 err 0"]);
  });

  it("a session moves to a new connection only with the right password, and only then is the old one closed", async () => {
    const { connect } = await rig();
    const first = await connect();
    const wrong = await connect({ id: first.sessionId, password: new Uint8Array(16) });
    expect([wrong.take(), first.closed]).toEqual([["refused"], ""]);
    const right = await connect({ id: first.sessionId, password: first.password, timeoutMs: 5000 });
    expect([right.take(), right.timeoutMs, first.closed]).toEqual([["opened"], 5000, "destroyed"]);
  });

  it("sessions survive a crash with their ephemerals, and get their full timeout again", async () => {
    const before = await rig();
    const client = await before.connect({ timeoutMs: 4000 });
    before.send(client, ask.create(1, "/e", "", 1));
    await before.runtime.settle();
    const after = await rig({}, before.engine.crash());
    expect(after.member.base.tree.find("/e")?.owner).toBe(client.sessionId);
    await after.runtime.advance(3500);
    expect((await after.connect({ id: client.sessionId, password: client.password, timeoutMs: 4000 })).take()).toEqual([
      "opened",
    ]);
    await after.runtime.advance(6000);
    expect(after.member.base.tree.find("/e")).toBeUndefined();
  });

  it("no session is opened for a client that has seen a later zxid", async () => {
    const { member, connect } = await rig();
    await connect();
    const { HandTransport } = await import("../../test/harness.ts");
    const ahead = new HandTransport();
    ahead.client = member.connections.accept(ahead);
    const request = Buffer.alloc(45);
    request.writeBigInt64BE(2n ** 60n, 4);
    request.writeInt32BE(16, 24);
    expect(member.pump.receive(ahead.client, request, 0, 45)).toBe(false);
    expect(ahead.closed).toBe("destroyed");
  });
});

describe("storage", () => {
  it("writes are refused in request order while disk space is low, and accepted again afterwards", async () => {
    const { connect, send, engine, runtime } = await rig();
    const client = await connect();
    send(client, ask.create(1, "/a"));
    await runtime.settle();
    client.take();
    engine.setSpace("low");
    send(client, ask.set(2, "/a", "x"), ask.get(3, "/a"));
    expect(client.take()).toEqual(["2: zxid 2 err -1", "3: zxid 2 err 0 +72"]);
    expect((await connect()).take()).toEqual(["opened"]);
    engine.setSpace("ok");
    send(client, ask.set(4, "/a", "x"));
    await runtime.settle();
    expect(client.take()).toEqual(["4: zxid 4 err 0 +68"]);
  });

  it("the server logs the largest znodes when disk space is low", async () => {
    const told: unknown[] = [];
    const logger = { ...SILENT, warn: (fields: object) => told.push(fields) };
    const { connect, send, engine, runtime } = await rig({}, undefined, { logger });
    const client = await connect();
    send(client, ask.create(1, "/queue"), ask.create(2, "/queue/1"), ask.create(3, "/other"));
    await runtime.settle();
    await runtime.advance(6000); // The state is committed after five seconds.
    engine.setSpace("low");
    await runtime.advance(100);
    expect(told).toContainEqual({
      code: "LARGEST_SUBTREES",
      heaviest: expect.arrayContaining([expect.objectContaining({ path: "/queue" })]),
    });
  });

  it("deletes are accepted while disk space is low, also several at a time", async () => {
    const { connect, send, engine, runtime } = await rig();
    const client = await connect();
    send(client, ask.create(1, "/a"), ask.create(2, "/b"));
    await runtime.settle();
    client.take();
    engine.setSpace("low");
    const remove = (xid: number, path: string) => ask.delete(xid, path);
    const multi = (xid: number, type: number) =>
      frame(xid, OpCode.multi, (out) => {
        out.int(type);
        out.bool(false);
        out.int(-1);
        out.string("/b");
        if (type === OpCode.setData) out.buffer(null);
        out.int(-1);
        out.int(-1);
        out.bool(true);
        out.int(-1);
      });
    send(client, remove(3, "/a"), multi(4, OpCode.setData), multi(5, OpCode.delete));
    await runtime.settle();
    expect(client.take().map((line) => line.replace(/ \+.*/, ""))).toEqual([
      "3: zxid 4 err 0",
      "4: zxid 4 err -1",
      "5: zxid 5 err 0",
    ]);
  });

  it("proposals are kept when the log turns out to have no space, and written when it has", async () => {
    const { connect, send, engine, runtime, failures } = await rig();
    const client = await connect();
    client.take();
    const { append } = engine.log;
    engine.log.append = () => Promise.reject(new StorageError("FULL", "no room"));
    send(client, ask.create(1, "/a"));
    await runtime.settle();
    expect([client.take(), failures]).toEqual([[], []]);
    engine.log.append = append;
    engine.setSpace("low");
    engine.setSpace("ok");
    await runtime.settle();
    expect(client.take()).toEqual(["1: zxid 2 err 0 +6"]);
  });

  it("a failed flush stops the server: nothing is acknowledged, every client is closed, and the error is reported once", async () => {
    const { connect, send, engine, runtime, failures } = await rig();
    const client = await connect();
    client.take();
    engine.failNext("log");
    send(client, ask.create(1, "/a"));
    await runtime.settle();
    expect(client.take()).toEqual([]);
    expect(client.closed).toBe("destroyed");
    expect(failures.map((error) => (error as StorageError).code)).toEqual(["FAILED"]);
  });

  it("a failed state commit stops the server, which then recovers everything from the log", async () => {
    const before = await rig();
    const client = await before.connect();
    before.send(client, ask.create(1, "/a", "kept"));
    await before.runtime.settle();
    before.engine.failNext("state");
    await before.runtime.advance(6000);
    expect(before.failures).toHaveLength(1);
    const after = await rig({}, before.engine.crash());
    expect(after.member.base.tree.find("/a")?.data()?.toString()).toBe("kept");
  });

  it("the server commits its state while it runs, so that a restart replays little", async () => {
    const { connect, send, engine, runtime } = await rig();
    const client = await connect();
    for (let at = 0; at < 100; at++) send(client, ask.create(at, `/n${at}`));
    await runtime.settle();
    await runtime.advance(6000);
    expect(engine.state.applied.index).toBe(engine.log.last.index);
    expect(engine.crash().recovery.replayEntries).toBe(0);
  });

  it("a server that is stopped finishes what is in flight, then closes its clients and leaves nothing to replay", async () => {
    const { connect, send, engine, runtime, member } = await rig();
    const client = await connect();
    client.take();
    engine.hold();
    send(client, ask.create(1, "/a"));
    await runtime.settle();
    const stopped = member.stop();
    expect(send(client, ask.create(2, "/late"))).toBe(false);
    engine.release();
    await runtime.settle();
    await stopped;
    expect(client.take()).toEqual(["1: zxid 2 err 0 +6"]);
    expect(client.closed).toBe("ended");
    expect(engine.state.applied.index).toBe(engine.log.last.index);
  });
});

it("a member opens an engine that another member wrote to", async () => {
  const disk = new MemoryDisk();
  const first = await rig({}, openMemoryEngine({ tables: STATE_TABLES, disk }));
  await first.connect();
  await first.member.stop();
  await first.engine.close();
  const second = await rig({}, openMemoryEngine({ tables: STATE_TABLES, disk }));
  expect(second.member.sessions.all.size).toBe(1);
});

it("the server does not stop reading a client whose transport takes all it is sent, however much that is", async () => {
  const { connect, send, runtime } = await rig({ outputBytesPause: 1000 });
  const client = await connect();
  send(client, ask.create(1, "/a"), ask.set(2, "/a", Buffer.alloc(2000)));
  await runtime.settle();
  expect(send(client, ask.get(3, "/a"), ask.get(4, "/a"))).toBe(true);
});

describe("what one client may cost the others", () => {
  it("the server holds few bytes of requests behind a write, and none of a closed connection", async () => {
    const { connect, send, engine, runtime } = await rig();
    const client = await connect();
    engine.hold();
    send(client, ask.create(1, "/a"));
    const long = ask.get(2, `/${"x".repeat(500_000)}`);
    expect(dispatched({ send }, client, () => long)).toBeLessThan(6);
    expect(client.client.inbox.isStalled).toBe(true);
    expect(client.client.waiting.heldBytes).toBeLessThan(3 << 20);
    const moved = await connect({ id: client.sessionId, password: client.password });
    expect([moved.take(), client.closed]).toEqual([["opened"], "destroyed"]);
    expect([client.client.waiting.length, client.client.waiting.heldBytes]).toEqual([0, 0]);
    engine.release();
    await runtime.settle();
    send(moved, ask.exists(1, "/a"));
    expect(moved.take()).toEqual(["1: zxid 2 err 0 +68"]);
  });

  it("the events of one batch are sent as soon as they are many, and a client that does not read them is dropped", async () => {
    const { connect, send, runtime } = await rig({ outputBytesPause: 1000, outputBytesMax: 4000 });
    const path = `/${"n".repeat(200)}`;
    const watcher = await connect();
    const writer = await connect();
    send(writer, ask.create(1, path));
    await runtime.settle();
    send(watcher, request(1, OpCode.addWatch, { path, mode: 0 }));
    watcher.reads = false;
    send(writer, ...Array.from({ length: 100 }, (_, at) => ask.set(at + 2, path, "x")));
    await runtime.settle();
    expect(watcher.closed).toBe("destroyed");
    expect(watcher.unread).toBeLessThan(6000);
  });

  it("one multiRead returns at most 32 MiB, and the reads beyond that report that they were not done", async () => {
    const { member, connect, send, runtime } = await rig();
    const client = await connect();
    send(client, ask.create(1, "/big"), ask.set(2, "/big", Buffer.alloc(1_000_000)));
    await runtime.settle();
    const read = { type: OpCode.getData, request: { path: "/big", watch: false } };
    const many = request(3, OpCode.multiRead, { operations: Array(1000).fill(read) });
    const sentBefore = member.base.stats.metrics.response_bytes;
    client.take();
    send(client, many);
    await runtime.settle();
    const [line] = client.take();
    const bytes = Number(/\+(\d+)$/.exec(line ?? "")?.[1]);
    expect(bytes).toBeGreaterThan(32 << 20);
    expect(bytes).toBeLessThan(35 << 20);
    expect(member.base.stats.metrics.response_bytes).toBeGreaterThan(sentBefore);
  });

  // kills mutation: waiting-is-heard
  it("the server does not expire a client that the server itself does not read for lack of capacity", async () => {
    const { connect, send, engine, runtime, member } = await rig({ globalOutstandingLimit: 2 }, undefined, {
      // There is no memory to read ahead.
      bounds: { allHeldBytesMax: 1000 },
    });
    const client = await connect({ timeoutMs: 4000 });
    engine.hold();
    while (send(client, ask.create(1, "/a")));
    await runtime.advance(20_000);
    expect(member.sessions.all.size).toBe(1);
    engine.release();
    await runtime.settle();
    expect([member.sessions.all.size, client.closed]).toEqual([1, ""]);
    await runtime.advance(7000);
    expect(member.sessions.all.size).toBe(0);
  });
});

it("the server retries entries that the log had no space for, and does not wait for them when it is stopped", async () => {
  const { connect, send, engine, runtime, member } = await rig();
  const client = await connect();
  client.take();
  const { append } = engine.log;
  engine.log.append = () => Promise.reject(new StorageError("FULL", "no room"));
  send(client, ask.create(1, "/a"));
  await runtime.settle();
  engine.log.append = append;
  await runtime.advance(1500);
  expect(client.take()).toEqual(["1: zxid 2 err 0 +6"]);
  engine.log.append = () => Promise.reject(new StorageError("FULL", "no room"));
  send(client, ask.create(2, "/b"));
  const stopped = member.stop();
  await runtime.settle();
  await stopped;
  expect(client.closed).toBe("ended");
});

it("no session id is assigned twice, though the clock does not advance over a restart", async () => {
  const before = await rig();
  const first = await before.connect();
  before.send(first, ask.close(1));
  await before.runtime.settle();
  const after = await rig({}, before.engine.crash());
  const second = await after.connect();
  expect(second.sessionId).not.toBe(first.sessionId);
  expect((await after.connect({ id: first.sessionId, password: first.password })).take()).toEqual(["refused"]);
});

it("containers are not collected while the disk is full, but are while space is only low", async () => {
  const { connect, send, engine, runtime, member } = await rig({ containerCheckIntervalMs: 1000 });
  const client = await connect({ timeoutMs: 20_000 });
  const ttl = request(1, OpCode.createTTL, { path: "/t", data: null, acl: OPEN_ACL, flags: 5, ttl: 100n });
  send(client, ttl);
  await runtime.settle();
  engine.setSpace("none");
  await runtime.advance(5000);
  expect(member.base.tree.find("/t")).toBeDefined();
  engine.setSpace("low");
  await runtime.advance(2000);
  expect(member.base.tree.find("/t")).toBeUndefined();
});

it("a stop abandons the recount of a missing digest, and leaves no snapshot open", async () => {
  const before = await rig();
  const client = await before.connect();
  for (let round = 0; round < 12; round++) {
    before.send(client, ...Array.from({ length: 100 }, (_, n) => ask.create(round * 100 + n, `/${round}-${n}`)));
    await before.runtime.settle();
  }
  await stop(before);
  const { engine } = before;
  const meta = Buffer.from(engine.state.get(0, Buffer.from("tree")) as Uint8Array).subarray(0, 42);
  // This is how format 1 left the record.
  meta.writeUInt32BE(1, 0);
  await engine.state.commit([{ table: 0, key: Buffer.from("tree"), value: meta }], engine.state.applied);

  let open = 0;
  const { state } = engine;
  const snapshot = state.snapshot.bind(state);
  state.snapshot = () => {
    const taken = snapshot();
    const close = taken.close.bind(taken);
    open++;
    taken.close = () => {
      open--;
      close();
    };
    return taken;
  };
  const after = await rig({}, engine);
  expect([after.member.base.tree.digest, open]).toEqual([undefined, 1]);
  await stop(after);
  expect(open).toBe(0);
  await after.runtime.advance(100);
  expect([after.member.base.tree.digest, open]).toEqual([undefined, 0]);
});

async function stop({ member, runtime }: Rig): Promise<void> {
  const stopped = member.stop();
  await runtime.settle();
  await stopped;
}

describe("a log with little space", () => {
  it("a write that the log can never hold is refused in request order, and the server goes on", async () => {
    const { connect, send, runtime, failures } = await rig({}, undefined, { limits: { uncommittedBytes: 1000 } });
    const client = await connect();
    client.take();
    send(client, ask.create(1, "/a"), ask.set(2, "/a", "x".repeat(2000)), ask.set(3, "/a", "x"), ask.get(4, "/a"));
    await runtime.settle();
    expect(client.take()).toEqual([
      "1: zxid 2 err 0 +6",
      "2: zxid 3 err -8",
      "3: zxid 4 err 0 +68",
      "4: zxid 4 err 0 +73",
    ]);
    expect(failures).toEqual([]);
  });

  it("every write is answered, however few the log holds at a time", async () => {
    const { connect, send, runtime } = await rig({}, undefined, {
      limits: { uncommittedEntries: 1, uncommittedBytes: 200 },
    });
    const client = await connect();
    client.take();
    send(
      client,
      ask.create(1, "/a"),
      ...Array.from({ length: 20 }, (_, at) => ask.set(at + 2, "/a", "x".repeat(10 * at))),
    );
    await runtime.settle();
    expect(client.take().length).toBe(21);
  });

  it("slow writes are applied over several turns, so that other work gets time", async () => {
    const { connect, send, engine, runtime, member } = await rig();
    const client = await connect();
    client.take();
    engine.hold();
    send(client, ask.create(1, "/a"), ...Array.from({ length: 299 }, (_, at) => ask.set(at + 2, "/a", "x")));
    await runtime.settle();
    member.base.stats.metrics.sync_processor_batch_size.reset();
    runtime.monotonicMs = () => {
      runtime.stall(20);
      return runtime.ms;
    };
    engine.release();
    await runtime.settle();
    expect(client.take().length).toBe(300);
    expect(member.base.stats.metrics.sync_processor_batch_size).toMatchObject({ sum: 300, max: 64 });
  });
});
