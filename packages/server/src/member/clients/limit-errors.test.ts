import { OPEN_ACL, OpCode, type Zxid } from "@rookery/protocol/client";
import { describe, expect, it } from "vitest";
import { ask, frame, type HandTransport, request, rig } from "../../../test/harness.ts";
import { SILENT } from "../../logger.ts";
import type { ServerOptions } from "../../options.ts";

const paths = (count: number, name = "w") => Array.from({ length: count }, (_, n) => `/${name}-${1e9 + n}`);
const NONE = { relativeZxid: 0n as Zxid, dataWatches: [], existWatches: [], childWatches: [] };
const setWatches = (existWatches: string[]) => request(-8, OpCode.setWatches, { ...NONE, existWatches });
const setWatches2 = (persistentWatches: string[]) =>
  request(-8, OpCode.setWatches2, { ...NONE, persistentWatches, persistentRecursiveWatches: [] });
const codes = (client: HandTransport) => client.take().map((waitList) => Number(/err (\S+)/.exec(waitList)?.[1]));

async function start(options: Partial<ServerOptions>) {
  const warnings: object[] = [];
  const made = await rig({ multiReadOperationsMax: 0, ...options }, undefined, {
    logger: { ...SILENT, warn: (fields) => warnings.push(fields) },
  });
  const client = await made.connect();
  client.take();
  const send = async (...frames: Buffer[]) => {
    for (const one of frames) {
      made.send(client, one);
      await made.runtime.settle();
    }
  };
  const counts = () => Object.fromEntries(made.member.base.stats.refusals);
  return { ...made, client, send, sendAs: made.send, warnings, counts };
}

/** A multiRead whose reply has 39 KB, and comes in pieces. */
function longRead(xid: number): Buffer {
  return frame(xid, OpCode.multiRead, (out) => {
    for (const path of [...paths(3000), undefined]) {
      out.int(path === undefined ? -1 : OpCode.getData);
      out.bool(path === undefined);
      out.int(-1);
      if (path === undefined) return;
      out.string(path);
      out.bool(false);
    }
  });
}

describe("watches that are restored after a reconnect", () => {
  it.each([
    ["few", setWatches(paths(10))],
    ["many", setWatches(paths(5000))],
    ["persistent", setWatches2(paths(10))],
  ])("restored watches that do not fit close the connection, and the log names the client: %s", async (_, restore) => {
    const { client, send, warnings, counts } = await start({ watchBytesMax: 1000 });
    await send(ask.auth(-4, "digest", "ann:secret"), restore);
    expect([codes(client), client.closed]).toEqual([[0], "destroyed"]);
    const session = client.sessionId.toString(16);
    expect(warnings).toEqual([
      {
        code: "CLIENT_LIMIT_REACHED",
        setting: "watchBytesMax",
        address: "10.0.0.1",
        port: 1,
        session,
        users: ["digest:ann"],
      },
    ]);
    expect(counts()).toEqual({ watchBytesMax: 1 });
  });

  it("setWatches does not advance the client's zxid before its last part, so that all can be restored elsewhere", async () => {
    const { client, send } = await start({});
    await send(setWatches(paths(7000)), setWatches(paths(10, "last")));
    expect(client.take()).toEqual(["-8: zxid 0 err 0", "-8: zxid 1 err 0"]);
  });

  it("setWatches is not rejected while long replies take all their memory", async () => {
    const { client, send } = await start({ longReplyBytesMax: 1 });
    await send(setWatches(paths(5000)));
    expect([codes(client), client.closed]).toEqual([[0], ""]);
  });

  it("setWatches is not rejected after a long wait in the request throttle", async () => {
    const { client, send, engine, runtime } = await start({ throttledRequestsMax: 1, throttledOpWaitMs: 100 });
    engine.hold();
    await send(ask.create(1, "/a"), setWatches(["/b"]), ask.get(2, "/"));
    await runtime.advance(500);
    engine.release();
    await runtime.advance(200);
    await send(ask.create(3, "/b"));
    expect(client.take().map((waitList) => waitList.replace(/ zxid \d+ err| \+\d+/g, ""))).toEqual([
      "1: 0",
      "-8: 0",
      "2: -127",
      "event 1 /b",
      "3: 0",
    ]);
  });
});

describe("when a leak exhausts the memory for watches", () => {
  const leak = (count: number) => paths(count, "leak").map((path, n) => ask.exists(n + 1, path, true));

  it("a client that leaks watches is refused, and others set and restore their watches", async () => {
    const made = await start({ watchBytesMax: 50_000 });
    await made.send(...leak(400));
    expect([codes(made.client).at(-1), made.client.closed]).toEqual([-7, ""]);
    const other = await made.connect();
    other.take();
    made.sendAs(other, setWatches(paths(10)), ask.exists(1, "/lock", true));
    await made.runtime.settle();
    expect([codes(other), made.client.closed]).toEqual([[0, -101], ""]);
  });

  it("the largest holder of watches is closed if others need more than the reserve, and the log names it", async () => {
    const made = await start({ watchBytesMax: 50_000 });
    await made.send(...leak(400));
    const other = await made.connect({ address: "10.0.0.2" });
    other.take();
    made.sendAs(other, setWatches(paths(100)));
    await made.runtime.settle();
    expect([codes(other), made.client.closed, made.member.base.tree.watches.count]).toEqual([[0], "destroyed", 100]);
    expect(made.warnings.at(-1)).toMatchObject({ code: "WATCH_HOLDER_EVICTED", address: "10.0.0.1" });
  });

  /**
   * A client with a lock tries to restore too many watches after each of these pauses. Returns whether it still has the
   * lock.
   */
  async function keepsLock(pausesMs: readonly number[]): Promise<boolean> {
    const made = await start({ watchBytesMax: 1000 });
    let holder = await made.connect({ timeoutMs: 6000 });
    const session = { id: holder.sessionId, password: holder.password, timeoutMs: holder.timeoutMs };
    made.sendAs(holder, request(1, OpCode.create, { path: "/lock", data: Buffer.alloc(0), acl: OPEN_ACL, flags: 1 }));
    for (const pauseMs of pausesMs) {
      for (let ms = 0; ms < pauseMs; ms += 1000) {
        await made.runtime.advance(1000);
        holder = await made.connect(session);
      }
      made.sendAs(holder, setWatches(paths(100)));
      await made.runtime.settle();
      expect(holder.closed).toBe("destroyed");
    }
    return made.member.base.tree.find("/lock") !== undefined;
  }

  // kills mutation: end-lockout
  it("a client that cannot restore its watches loses its session and its lock after a session timeout", async () => {
    expect(await keepsLock([1000, 2000, 2000, 1000])).toBe(true);
    expect(await keepsLock([1000, 2000, 2000, 2000])).toBe(false);
  });

  it("a client whose watches are refused only now and then keeps its session", async () => {
    expect(await keepsLock([1000, 7000, 20_000, 7000, 20_000])).toBe(true);
  });
});

describe("a read at a limit", () => {
  it("a read that would exceed the watch limit fails with OPERATIONTIMEOUT, and the connection stays open", async () => {
    const { client, send, counts, warnings } = await start({ watchBytesMax: 1 });
    const addWatch = request(4, OpCode.addWatch, { path: "/", mode: 0 });
    await send(ask.get(1, "/", true), ask.exists(2, "/a", true), ask.children(3, "/", true), addWatch, ask.get(5, "/"));
    expect(codes(client)).toEqual([-7, -7, -7, -7, 0]);
    expect([counts(), warnings.length]).toEqual([{ watchBytesMax: 4 }, 1]);
  });

  it("a read is answered although its reply alone exceeds the memory for large replies", async () => {
    const { client, send, counts } = await start({ longReplyBytesMax: 1000 });
    await send(longRead(1), longRead(2));
    expect([codes(client), counts()]).toEqual([[0, 0], {}]);
  });

  it("a read waits for a client that does not read its replies, and leaves the memory to the others", async () => {
    const made = await start({ longReplyBytesMax: 400_000, outputBytesPause: 1000 });
    const other = await made.connect();
    other.take();
    made.client.reads = false;
    made.engine.hold();
    await made.send(ask.create(1, "/a"), ...Array.from({ length: 12 }, (_, n) => longRead(n + 2)));
    made.engine.release();
    await made.runtime.settle();
    made.sendAs(other, longRead(1));
    await made.runtime.settle();
    expect(codes(other)).toEqual([0]);
    made.client.reads = true;
    made.client.drain(made.member);
    await made.runtime.settle();
    expect([codes(made.client), made.counts()]).toEqual([Array(13).fill(0), {}]);
  });
});

it.each([
  ["ClickHouse", "/keeper/feature_flags", -1],
  ["another client", "/none", -125],
])("a hard quota refuses %s with a code that it knows", async (_, first, code) => {
  const { client, send, counts } = await start({ enforceQuota: true });
  const quota = "/zookeeper/quota/a";
  await send(
    ask.get(1, first),
    ask.create(2, "/a"),
    ask.create(3, quota),
    ask.create(4, `${quota}/zookeeper_limits`, "count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=1"),
    ask.create(5, `${quota}/zookeeper_stats`, "count=0,bytes=0"),
    ask.create(6, "/a/b"),
  );
  expect([codes(client), counts()]).toEqual([[-101, 0, 0, 0, 0, code], { quota: 1 }]);
});

it("an ACL that the client's identities make too large is counted, and an invalid one is not", async () => {
  const { client, send, counts, warnings } = await start({});
  const entries = (count: number) => Array.from({ length: count }, (_, perms) => ({ perms, scheme: "auth", id: "" }));
  const setAcl = (xid: number, count: number) =>
    request(xid, OpCode.setACL, { path: "/", acl: entries(count), version: -1 });
  await send(setAcl(1, 1), ask.auth(-4, "digest", `${"a".repeat(40_000)}:secret`), setAcl(2, 31));
  expect([codes(client), counts()]).toEqual([[-114, 0, -114], { aclBytes: 1 }]);
  expect(warnings).toMatchObject([{ setting: "aclBytes", users: [expect.stringMatching(/^digest:aaa/)] }]);
});
