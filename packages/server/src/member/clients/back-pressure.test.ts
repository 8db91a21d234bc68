/** Replies wait for their readers, and readers share large replies. */
import { JuteReader, OPEN_ACL, OpCode } from "@rookery/protocol/client";
import { describe, expect, it } from "vitest";
import { ask, type HandTransport, request, rig } from "../../../test/harness.ts";
import { SILENT } from "../../logger.ts";
import type { ServerOptions } from "../../options.ts";

const VALUE = 100_000;
const range = (length: number) => Array.from({ length }, (_, n) => n);
const xids = (client: HandTransport) => client.take().map((waitList) => Number.parseInt(waitList, 10));

/** `/v0`, `/v1` and so on have large values. */
async function start(values: number, options: Partial<ServerOptions> = {}) {
  const warnings: object[] = [];
  const made = await rig(options, undefined, { logger: { ...SILENT, warn: (fields) => void warnings.push(fields) } });
  const { member, runtime, send } = made;
  const writer = await made.connect({ timeoutMs: 20_000 });
  for (const n of range(values)) {
    send(writer, ask.create(1, `/v${n}`, "a".repeat(VALUE)));
    await runtime.settle();
  }
  /** A client whose link takes a chunk only when the test says so. */
  const slow = async () => {
    const client = await made.connect();
    client.take();
    client.reads = false;
    return client;
  };
  const { memory } = member.connections;
  let peakBytes = 0;
  /** Lets the clients read, a chunk at a time, until nothing is left. Returns the most memory that replies took. */
  const readAll = async (clients: readonly HandTransport[]) => {
    for (await runtime.settle(); clients.some(({ unread }) => unread > 0); await runtime.settle()) {
      peakBytes = Math.max(peakBytes, memory.sharedBytes + memory.ownBytes);
      for (const client of clients) client.drain(member);
    }
    expect([memory.sharedBytes, memory.ownBytes, memory.reservedBytes, memory.senders]).toEqual([0, 0, 0, 0]);
    return peakBytes;
  };
  return { ...made, writer, slow, readAll, memory, warnings };
}

describe("many concurrent readers", () => {
  // kills mutation: count-shared-once
  it("readers of one value share one copy of it, so none waits for another", async () => {
    const { slow, send, readAll } = await start(1, { longReplyBytesMax: 2 * VALUE });
    const herd = await Promise.all(range(50).map(slow));
    for (const client of herd) send(client, ask.get(1, "/v0"));
    expect(herd.filter(({ unread }) => unread === 0)).toEqual([]);
    expect(await readAll(herd)).toBeLessThan(1.1 * VALUE);
    expect(herd.map(xids)).toEqual(herd.map(() => [1]));
  });

  it("readers get the value and the Stat as they were read, whatever is written while they are sent", async () => {
    const { slow, send, writer, readAll } = await start(1);
    const client = await slow();
    send(client, ask.get(1, "/v0"));
    send(writer, ask.set(2, "/v0", "b".repeat(VALUE)), ask.create(3, "/v0/child"));
    await readAll([client]);
    const body = new JuteReader(client.body);
    expect(body.text() === "a".repeat(VALUE)).toBe(true);
    body.skip(32);
    expect({ version: body.int(), cversion: body.int() }).toEqual({ version: 0, cversion: 0 });
  });

  it("readers of a child list share one encoding, until a child is created or deleted", async () => {
    const { slow, send, writer, runtime, memory, readAll } = await start(0);
    send(writer, ...range(200).map((n) => ask.create(1, `/${String(n).padStart(496, "n")}`)));
    await runtime.settle();
    const herd = await Promise.all(range(30).map(slow));
    const changes = [ask.create(1, "/new"), ask.delete(1, "/new"), ask.ping()];
    for (const [round, change] of changes.entries()) {
      for (const client of herd.slice(10 * round, 10 * round + 10)) send(client, ask.children(1, "/"));
      send(writer, change);
      await runtime.settle();
    }
    expect(Math.round(memory.sharedBytes / VALUE)).toBe(3);
    await readAll(herd);
    expect(herd.map(({ body }) => body.readInt32BE(0))).toEqual([201, 202, 201].flatMap((n) => Array(10).fill(n)));
  });

  it("readers of different large values wait for memory, while small reads go on", async () => {
    const { slow, send, writer, readAll, warnings } = await start(30, { longReplyBytesMax: 3 * VALUE });
    const herd = await Promise.all(range(30).map(slow));
    for (const [n, client] of herd.entries()) send(client, ask.get(1, `/v${n}`));
    writer.take();
    send(writer, ask.exists(1, "/v0"), ask.get(2, "/"));
    expect(xids(writer)).toEqual([1, 2]);
    expect(await readAll(herd)).toBeLessThan(4.1 * VALUE);
    expect([herd.map(xids), warnings]).toEqual([herd.map(() => [1]), []]);
  });

  // kills mutation: long-read-awaits-memory
  it("long reads wait for memory, although all were admitted while there was some", async () => {
    const { slow, send, readAll, warnings } = await start(1, { longReplyBytesMax: 50 * VALUE });
    const read = { type: OpCode.getData, request: { path: "/v0", watch: false } };
    const herd = await Promise.all(range(20).map(slow));
    for (const client of herd) send(client, request(1, OpCode.multiRead, { operations: Array(40).fill(read) }));
    expect(await readAll(herd)).toBeLessThan(8 * 40 * VALUE);
    expect([herd.map(xids), warnings]).toEqual([herd.map(() => [1]), []]);
  });

  it("waiting readers are served again when their transports have sent the pending replies", async () => {
    const { slow, send, writer, runtime, readAll } = await start(0, { outputBytesPause: 1000 });
    send(writer, ask.create(1, "/small", "a".repeat(2000)));
    await runtime.settle();
    const herd = await Promise.all(range(2).map(slow));
    for (const client of herd) send(client, ...range(5).map((xid) => ask.get(xid, "/small")));
    await readAll(herd);
    expect(herd.map(xids)).toEqual(herd.map(() => range(5)));
  });

  it("clients that pipeline small reads are not closed for the memory of their replies", async () => {
    const { slow, send, writer, runtime, readAll, warnings } = await start(0, { unreadBytesMax: 1 << 20 });
    send(writer, ask.create(1, "/small", "a".repeat(1000)));
    await runtime.settle();
    const herd = await Promise.all(range(20).map(slow));
    for (const client of herd) send(client, ...range(300).map((xid) => ask.get(xid, "/small")));
    expect(await readAll(herd)).toBeLessThan(1 << 20);
    expect([herd.map(xids), warnings]).toEqual([herd.map(() => range(300)), []]);
  });
});

describe("a client that reads slowly", () => {
  const reads = (from: number, count: number) => range(count).map((n) => ask.get(from + n, `/v${n % 30}`));

  // kills mutation: reply-awaits-reader
  // kills mutation: held-read-awaits-reader
  // kills mutation: write-awaits-reads
  it.each([
    ["alone", reads(0, 60)],
    ["behind a write", [ask.set(0, "/", "x"), ...reads(1, 60)]],
    ["between writes", [ask.set(0, "/", "x"), ...reads(1, 60), ask.set(61, "/", "y")]],
    ["between many writes", range(30).flatMap((n) => [ask.set(2 * n, "/", "x"), ask.get(2 * n + 1, `/v${n}`)])],
  ])("a slow reader gets each reply when it can take it: reads %s", async (_, frames) => {
    const { slow, send, readAll } = await start(30, { outputBytesPause: 3 * VALUE, outputBytesMax: 3 * VALUE });
    const client = await slow();
    send(client, ...frames);
    expect(await readAll([client])).toBeLessThan(5.1 * VALUE);
    expect([xids(client), client.closed]).toEqual([range(frames.length), ""]);
  });

  it("a slow reader keeps its connection while others need the memory, and one that reads nothing is closed", async () => {
    const { slow, send, runtime, member, warnings } = await start(2, { longReplyBytesMax: VALUE / 2 });
    const steady = await slow();
    const stalled = await slow();
    const waiting = await slow();
    send(stalled, ask.get(1, "/v0"));
    Object.assign(member.base.options, { longReplyBytesMax: 1.5 * VALUE });
    send(steady, ...range(40).map((xid) => ask.get(xid, "/v1")));
    send(waiting, ask.get(1, "/v0"));
    const pass = async (seconds: number) => {
      for (const _ of range(seconds)) {
        await runtime.advance(1000);
        send(stalled, ask.ping());
        steady.drain(member);
      }
      return [steady.closed, stalled.closed, waiting.closed];
    };
    expect(await pass(9)).toEqual(["", "", ""]);
    Object.assign(member.base.options, { longReplyBytesMax: VALUE / 2 });
    waiting.reads = true;
    waiting.drain(member);
    expect(await pass(3)).toEqual(["", "destroyed", ""]);
    expect(warnings).toMatchObject([{ code: "SLOW_CLIENT_CLOSED", setting: "longReplyBytesMax" }]);
  });

  it("a client that reads nothing keeps its connection while nobody needs the memory", async () => {
    const { slow, send, runtime } = await start(1);
    const client = await slow();
    send(client, ask.get(1, "/v0"));
    for (const _ of range(30)) {
      await runtime.advance(1000);
      send(client, ask.ping());
    }
    expect(client.closed).toBe("");
  });

  it("a dead client is not kept alive by its own backlog of replies", async () => {
    const { slow, send, runtime, member } = await start(1);
    const client = await slow();
    send(client, ...range(100).map((xid) => ask.get(xid, "/v0")));
    await runtime.advance(12_000);
    expect(member.sessions.all.has(client.sessionId)).toBe(false);
  });
});

describe("while clients that do not read keep the memory tight", () => {
  async function jammed() {
    const made = await start(14, { longReplyBytesMax: 10 * VALUE });
    const { connect, send, writer, runtime, member } = made;
    send(writer, ask.create(1, "/shorter", "a".repeat(VALUE / 2)));
    await runtime.settle();
    for (const n of range(12)) {
      const client = await connect({ timeoutMs: 40_000 });
      client.reads = false;
      send(client, ask.get(1, `/v${n}`));
    }
    const client = await connect({ timeoutMs: 6000 });
    client.take();
    await runtime.settle();
    expect(made.memory.isTight).toBe(true);
    return { ...made, client, isAlive: () => member.sessions.all.has(client.sessionId) };
  }

  it("while reply memory is tight, shorter replies are served, also behind a write", async () => {
    const { client, send, runtime, memory } = await jammed();
    send(client, ask.get(0, "/shorter"), ask.set(1, "/", "x"), ask.get(2, "/shorter"), ask.get(3, "/shorter"));
    await runtime.settle();
    expect(xids(client)).toEqual(range(4));
    expect(memory.sharedBytes).toBeLessThan(10 * VALUE);
  });

  it("while reply memory is tight, a waiting client that has closed its side expires", async () => {
    const { client, send, runtime, isAlive } = await jammed();
    send(client, ask.get(1, "/v13"));
    await runtime.advance(9000);
    expect(isAlive()).toBe(true);
    client.client.inbox.whenEmpty(() => {});
    await runtime.advance(9000);
    expect(isAlive()).toBe(false);
  });
});

it("while reply memory is tight, clients that read behind their writes do not take all memory from those that only read", async () => {
  const { slow, send, runtime, member } = await start(9, { longReplyBytesMax: VALUE });
  const busy = await Promise.all(range(8).map(slow));
  const reader = await slow();
  const again = (client: HandTransport) => send(client, ask.set(1, "/", "x"), ask.get(2, `/v${busy.indexOf(client)}`));
  for (const client of busy) again(client);
  await runtime.settle();
  send(reader, ask.get(1, "/v8"));
  for (const _ of range(40)) {
    for (const client of busy) {
      client.drain(member);
      if (xids(client).includes(2)) again(client);
    }
    await runtime.settle();
  }
  expect(reader.unread).toBeGreaterThan(0);
});

it("the events of one transaction are sent before those of all clients exceed their memory", async () => {
  const { connect, send, writer, runtime, member } = await start(0, { unreadBytesMax: 1 << 20 });
  const watchers = await Promise.all(range(40).map(() => connect()));
  let peakBytes = 0;
  for (const client of watchers) {
    send(client, request(1, OpCode.addWatch, { path: "/", mode: 1 }));
    client.take();
    const write = client.write.bind(client);
    client.write = (bytes) => {
      const all = [...member.connections.clients].reduce((sum, { outbox }) => sum + outbox.unflushedBytes, 0);
      peakBytes = Math.max(peakBytes, all);
      return write(bytes);
    };
  }
  const create = (n: number) => ({ path: `/${String(n).padStart(1000, "n")}`, data: null, acl: OPEN_ACL, flags: 0 });
  const operations = range(100).map((n) => ({ type: OpCode.create, request: create(n) }));
  send(writer, request(1, OpCode.multi, { operations }));
  await runtime.settle();
  expect(watchers.map((client) => client.take().length)).toEqual(watchers.map(() => 100));
  expect(peakBytes).toBeLessThan(1 << 20);
});

it("events cannot wait: above unreadBytesMax, the client with the most is closed", async () => {
  const { slow, send, writer, runtime, memory, warnings } = await start(0, { unreadBytesMax: 200_000 });
  const some = await slow();
  const all = await slow();
  const path = (name: string) => `/${name.repeat(1000)}`;
  send(some, request(1, OpCode.addWatch, { path: path("a"), mode: 0 }));
  send(all, request(1, OpCode.addWatch, { path: "/", mode: 1 }));
  send(writer, ask.create(1, path("a")), ask.create(1, path("b")));
  for (const n of range(300)) {
    send(writer, ask.set(1, path(n % 3 === 0 ? "a" : "b"), "x"));
    await runtime.settle();
    expect(memory.unreadBytes).toBeLessThanOrEqual(200_000);
  }
  expect([some.closed, all.closed]).toEqual(["", "destroyed"]);
  expect(warnings).toMatchObject([{ code: "SLOW_CLIENT_CLOSED", setting: "unreadBytesMax", limit: 200_000 }]);
});

describe("watchers that do not read", () => {
  const path = (n: number) => `/${String(n).padStart(1000, "n")}`;
  const watch = (top: string) => request(1, OpCode.addWatch, { path: top, mode: 1 });

  it("watchers that do not read share one copy of each event, and get all of them in order", async () => {
    const { slow, send, writer, runtime, memory, readAll, warnings } = await start(0, { unreadBytesMax: 1 << 20 });
    const watchers = await Promise.all(range(40).map(slow));
    for (const client of watchers) send(client, watch("/"));
    send(writer, ...range(300).map((n) => ask.create(1, path(n))));
    await runtime.settle();
    expect(memory.unreadBytes).toBeLessThan(700_000);
    await readAll(watchers);
    const events = range(300).map((n) => `event 1 ${path(n)}`);
    for (const client of watchers) expect(client.take().slice(1)).toEqual(events);
    expect([memory.eventBytes, warnings]).toEqual([0, []]);
  });

  it("watchers that do not read leave the memory for large replies to others, even if they share no events", async () => {
    const { slow, send, writer, runtime, memory } = await start(1, { unreadBytesMax: 1 << 20 });
    for (const n of range(4)) {
      send(await slow(), watch(path(n)));
      send(writer, ask.create(1, path(n)), ...range(220).map(() => ask.set(1, path(n), "")));
      await runtime.settle();
    }
    expect(memory.unreadBytes).toBeGreaterThan(0.85 * (1 << 20));
    writer.take();
    send(writer, ask.get(7, "/v0"));
    expect(xids(writer)).toEqual([7]);
  });
});
