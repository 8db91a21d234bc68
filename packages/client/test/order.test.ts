/** Calls take effect once and in order, also when they need several requests or a reply is lost. */
import { ErrorCode, OpCode } from "@rookery/protocol/client";
import { startTestServer, type TestServer } from "@rookery/server/testing";
import { FakeServer, writeStat } from "@rookery/testkit/fake-server";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import {
  type CallOptions,
  type Client,
  type ConnectOptions,
  connect,
  isTransient,
  Permission,
  type RetryOptions,
  retry,
} from "../src/index.ts";
import { untilState } from "./support.ts";

let server: TestServer;
let roots = 0;
beforeAll(async () => {
  server = await startTestServer();
});
afterEach(() => server.heal());
afterAll(() => server.stop());

/** A client whose chroot has /old and /old/child. */
async function open(options: ConnectOptions = {}): Promise<Client> {
  const zk = await connect(`${server.connectString}/${++roots}`, options);
  onTestFinished(() => zk.close());
  await zk.ensurePath("/old/child");
  return zk;
}

const SEVERAL_REQUESTS: Record<string, (zk: Client, options?: CallOptions) => Promise<unknown>> = {
  createOrSet: (zk, options) => zk.createOrSet("/new", "1", options),
  "createOrSet with parents": (zk, options) => zk.createOrSet("/x/y/new", "1", { parents: true, ...options }),
  "create with parents": (zk, options) => zk.create("/x/y/new", "1", { parents: true, ...options }),
  "a protected create": (zk, options) => zk.create("/x/new", "1", { parents: true, protect: true, ...options }),
  "a protected create whose reply is lost"(zk, options) {
    void server.loseNextReply({ opcode: OpCode.create2 });
    return zk.create("/x/new", "1", { parents: true, protect: true, ...options });
  },
  "an idempotent set": (zk, options) => zk.set("/old", "1", { idempotent: true, ...options }),
  ensurePath: (zk, options) => zk.ensurePath("/x/y/z", options),
  deleteRecursive: (zk, options) => zk.deleteRecursive("/old", options),
};

/** The zxid of the last change outside /last. */
async function lastChange(zk: Client): Promise<bigint> {
  let last = 0n;
  for await (const path of zk.subtree("/")) {
    const { mzxid, pzxid } = (await zk.get(path)).stat;
    for (const zxid of path === "/last" ? [] : [mzxid, pzxid]) last = zxid > last ? zxid : last;
  }
  return last;
}

describe.each(Object.entries(SEVERAL_REQUESTS))("%s", (name, act) => {
  it.each(["connected", "suspended"])(`${name} takes effect before a later call, when %s`, async (state) => {
    const zk = await open();
    await zk.create("/last");
    if (state === "suspended") {
      server.refuseConnections(true);
      await Promise.all([untilState(zk, "suspended"), server.dropConnections()]);
      server.refuseConnections(false);
    }
    const [, later] = await Promise.all([act(zk), zk.set("/last", "1")]);
    expect(later.mzxid).toBeGreaterThan(await lastChange(zk));
  });

  it(`${name} and the calls behind it end before close does`, async () => {
    const zk = await open();
    const calls = await Promise.allSettled([act(zk), zk.create("/last"), zk.close({ timeoutMs: 60_000 })]);
    expect(calls).toMatchObject(Array(3).fill({ status: "fulfilled" }));
  });

  it.each([
    { first: true, second: true, sent: 1 },
    { first: false, second: true, sent: 2 },
    { first: true, second: false, sent: 2 },
  ])(`${name} holds back a call only if both are ordered: %j`, async ({ first, second, sent }) => {
    const zk = await open();
    const calls = [act(zk, { ordered: first }), zk.exists("/", { ordered: second }).catch(() => {})];
    expect(zk.stats.inFlight).toBe(sent);
    await Promise.all(calls);
  });

  it(`${name} lets later calls go on when it is given up`, async () => {
    const zk = await open();
    const stop = new AbortController();
    const calls = Promise.allSettled([act(zk, { signal: stop.signal }), zk.exists("/")]);
    server.heal();
    stop.abort();
    expect(await calls).toMatchObject([{ reason: { code: "ABORTED" } }, { status: "fulfilled" }]);
  });
});

it("a call with several requests ends although the calls behind it fill the queue", async () => {
  const zk = await open({ waitingMax: 1, inFlightMax: 1 });
  await zk.create("/old/other");
  const calls = await Promise.allSettled([zk.deleteRecursive("/old"), zk.exists("/old"), zk.exists("/old")]);
  expect(calls).toMatchObject([{ value: 3 }, { value: undefined }, { reason: { code: "OVERLOADED" } }]);
});

const WRITES: Record<string, (zk: Client) => Promise<unknown>> = {
  create: (zk) => zk.create("/n-", "", { sequential: true }),
  set: (zk) => zk.set("/old", "1"),
  createOrSet: (zk) => zk.createOrSet("/old", "1"),
  setAcl: (zk) => zk.setAcl("/old", [{ perms: Permission.ALL, scheme: "world", id: "anyone" }]),
  delete: (zk) => zk.delete("/old/child"),
  "a transaction": (zk) => zk.transaction().set("/old", "1").commit(),
};

describe.each(Object.entries(WRITES))("%s whose reply is lost", (name, act) => {
  it(`${name} is repeated neither by retry nor by a retry policy`, async () => {
    const zk = await open({ retry: { pauseMs: 1 } });
    const before = zk.stats.callsSent;
    void server.loseNextReply();
    await expect(retry(() => act(zk))).rejects.toMatchObject({ code: "CONNECTION_LOSS", outcome: "unknown" });
    expect(zk.stats.callsSent - before).toBe(1);
  });

  it(`${name} shows in the next read, although the leader commits it after the reconnect`, async () => {
    // Like ZooKeeper's leader, this server lets only a write wait for the writes that it has proposed.
    await using leader = await FakeServer.start(async (peer, index) => {
      await peer.grant();
      let isCommitted = false;
      for (let request = await peer.request(); index > 0; request = await peer.request()) {
        isCommitted ||= request.op === OpCode.multi;
        peer.reply(request.xid, isCommitted ? { body: writeStat } : { err: ErrorCode.NONODE });
      }
      peer.socket.destroy();
    });
    await using zk = await connect(leader.connectString);
    await expect(act(zk)).rejects.toMatchObject({ outcome: "unknown" });
    expect(await zk.exists("/old")).toBeDefined();
    const before = zk.stats.callsSent;
    await zk.exists("/old");
    expect(zk.stats.callsSent - before).toBe(1);
  });
});

describe("retry of a function that fails in a read", () => {
  /** Runs `before` and then a read, whose first reply is lost. */
  async function retried(zk: Client, before: () => Promise<unknown>, options?: RetryOptions) {
    let tries = 0;
    const act = async () => {
      await before();
      if (tries++ === 0) void server.loseNextReply({ opcode: OpCode.getChildren2 });
      await zk.getChildren("/");
    };
    const [told] = await Promise.allSettled([retry(act, options)]);
    return { told, tries };
  }
  const REPEATED = { told: { status: "fulfilled" }, tries: 2 };
  const REFUSED = { told: { reason: { code: "CONNECTION_LOSS", outcome: "unknown" } }, tries: 1 };

  it.each(Object.entries(WRITES))("retry does not repeat %s, also in a nested retry", async (_, write) => {
    const [zk, other] = await Promise.all([open(), open()]);
    expect(await retried(zk, () => write(zk))).toMatchObject(REFUSED);
    expect(await retried(zk, () => retry(() => write(other)))).toMatchObject(REFUSED);
  });

  it("retry does not repeat a write that was not awaited, or whose error was caught", async () => {
    const zk = await open();
    expect(await retried(zk, async () => void zk.set("/old", "1").catch(() => {}))).toMatchObject(REFUSED);
    void server.loseNextReply({ opcode: OpCode.setData });
    expect(await retried(zk, () => zk.set("/old", "1").catch(() => {}))).toMatchObject(REFUSED);
  });

  it("retry repeats a try whose writes were refused or changed nothing", async () => {
    const zk = await open();
    const writes = () => [zk.create("/old"), zk.transaction().delete("/none").commit(), zk.ensurePath("/old")];
    expect(await retried(zk, () => Promise.allSettled(writes()))).toMatchObject(REPEATED);
  });

  it("retry repeats a try beside the writes of others, and one with when: isTransient", async () => {
    const zk = await open();
    const written = zk.sync().then(() => Promise.all([zk.set("/old", "1"), retry(() => zk.set("/old", "2"))]));
    expect(await retried(zk, () => written)).toMatchObject(REPEATED);
    expect(await retried(zk, () => zk.set("/old", "1"), { when: isTransient })).toMatchObject(REPEATED);
  });
});

it("a call that is lost under a lease says that the lease goes on", async () => {
  const zk = await open();
  zk.relyOnSession(() => {});
  void server.loseNextReply({ opcode: OpCode.getData });
  await expect(zk.get("/old")).rejects.toThrow("A lease survives a reconnect");
});

it.each([
  { later: 0, told: "fulfilled", sent: 2 },
  { later: 1, told: "rejected", sent: 2 },
])("a retry policy repeats a throttled write only if no call follows it: %j", async ({ later, told, sent }) => {
  await using busy = await FakeServer.start(async (peer) => {
    await peer.grant();
    peer.reply((await peer.request()).xid, { err: ErrorCode.THROTTLEDOP });
    for (;;) peer.reply((await peer.request()).xid, { body: writeStat });
  });
  await using zk = await connect(busy.connectString, { retry: { pauseMs: 1 } });
  const [first] = await Promise.allSettled(Array.from({ length: 1 + later }, (_, at) => zk.set("/a", `${at}`)));
  expect([first?.status, zk.stats.callsSent]).toEqual([told, sent]);
});

describe("a call that holds back others ends", () => {
  /** Makes another client write before each request of this kind that `zk` sends. */
  function interfere(zk: Client, method: "set" | "delete", write: () => Promise<unknown>): void {
    const send = (zk[method] as (...args: unknown[]) => Promise<unknown>).bind(zk);
    Object.assign(zk, { [method]: (...args: unknown[]) => write().then(() => send(...args)) });
  }

  async function twoClients(): Promise<readonly [Client, Client]> {
    const zk = await open();
    const other = await connect(`${server.connectString}${zk.chroot}`);
    onTestFinished(() => other.close());
    return [zk, other];
  }

  it("an idempotent set wins against a writer that is always faster", async () => {
    const [zk, other] = await twoClients();
    interfere(zk, "set", () => other.set("/old", "theirs"));
    await zk.set("/old", "mine", { idempotent: true });
    expect(`${(await zk.get("/old")).data}`).toBe("mine");
  });

  it("deleteRecursive gives up on a subtree that always grows", async () => {
    const [zk, other] = await twoClients();
    interfere(zk, "delete", () => other.create("/old/more-", "", { sequential: true }));
    await expect(zk.deleteRecursive("/old")).rejects.toMatchObject({ code: "NOT_EMPTY" });
  });

  it("close waits for held calls only while the connection lasts", async () => {
    const zk = await open();
    server.pause();
    const calls = Promise.allSettled([zk.createOrSet("/new", "1"), zk.create("/last"), zk.close()]);
    server.refuseConnections(true);
    await server.dropConnections();
    expect((await calls).map(({ status }) => status)).toEqual(["rejected", "rejected", "fulfilled"]);
  });
});
