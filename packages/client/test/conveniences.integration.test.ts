/**
 * What users of Curator and of other Node clients expect. `faults.integration.test.ts` has the same calls under faults.
 */
import { subscribe, tracingChannel, unsubscribe } from "node:diagnostics_channel";
import { gzipSync } from "node:zlib";
import { OpCode } from "@rookery/protocol/client";
import { startTestEnsemble, startTestGate, startTestServer, type TestServer } from "@rookery/server/testing";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { type Client, connect, createClient, Permission, retry } from "../src/index.ts";
import { statesOf, untilState } from "./support.ts";

let server: TestServer;
let zk: Client;
beforeAll(async () => {
  server = await startTestServer();
  zk = await connect(server.connectString);
});
afterEach(() => server.heal());
afterAll(async () => {
  await zk.close();
  await server.stop();
});

describe("createOrSet", () => {
  it("createOrSet creates a missing znode, and replaces the data of one that exists", async () => {
    await expect(zk.createOrSet("/put/a", "1")).rejects.toMatchObject({ code: "NO_NODE" });
    expect(await zk.createOrSet("/put/a", "1", { parents: true })).toMatchObject({ version: 0 });
    expect(await zk.createOrSet("/put/a", "2", { gzip: true })).toMatchObject({ version: 1 });
    expect(`${(await zk.get("/put/a", { gzip: true })).data}`).toBe("2");
  });

  it("createOrSet succeeds for all callers that race to create the znode", async () => {
    const stats = await Promise.all(["1", "2", "3"].map((data) => zk.createOrSet("/raced", data)));
    expect(stats.map(({ version }) => version)).toEqual([0, 1, 2]);
    expect(`${(await zk.get("/raced")).data}`).toBe("3");
  });

  it.each([{ version: 1 }, { mode: "ephemeral" }, { sequential: true }])("createOrSet refuses %o", async (options) => {
    await expect(zk.createOrSet("/refused", "", options as object)).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
  });
});

it("onConnectError gets each failed attempt while connect goes on trying", async () => {
  await using gate = await startTestGate({ server: server.port });
  gate.refuseConnections(true);
  const errors: Error[] = [];
  const onConnectError = (error: Error) => gate.refuseConnections(errors.push(error) < 2);
  await using client = await connect(gate.connectString, { onConnectError });
  expect(client.state).toBe("connected");
  expect(errors.map(({ message }) => message)).toEqual(Array(2).fill(expect.stringContaining(gate.connectString)));
});

it("onConnectError gets the failure of a function that gives the servers", async () => {
  let calls = 0;
  const failure = new Error("no registry");
  const onConnectError = vi.fn();
  await using _ = await connect(() => (++calls === 2 ? Promise.reject(failure) : server.connectString), {
    onConnectError,
  });
  expect(onConnectError.mock.calls).toEqual([[failure]]);
});

describe("gzip", () => {
  it("the option gzip writes the bytes that Curator writes, and reads them in every call", async () => {
    await zk.create("/zipped", "hello hello hello", { gzip: true });
    expect((await zk.get("/zipped")).data.toString("hex")).toBe(
      "1f8b08000000000000ffcb48cdc9c957c84090008088f9e511000000",
    );
    await zk.set("/zipped", "two", { gzip: true });
    expect(`${(await zk.get("/zipped", { gzip: true })).data}`).toBe("two");
    await zk.transaction().set("/zipped", "three", { gzip: true }).create("/zipped/a", "four", { gzip: true }).commit();
    const results = await zk.reads().get("/zipped", { gzip: true }).get("/zipped/a", { gzip: true }).commit();
    expect(results).toMatchObject([{ data: Buffer.from("three") }, { data: Buffer.from("four") }]);
  });

  it("the option gzip refuses data that is not compressed, or expands beyond replyBytesMax", async () => {
    await zk.create("/plain", "text");
    await expect(zk.get("/plain", { gzip: true })).rejects.toMatchObject({ code: "MARSHALLING_ERROR", path: "/plain" });
    await using small = await connect(server.connectString, { replyBytesMax: 1024 });
    await zk.create("/large", gzipSync(Buffer.alloc(5000)));
    await expect(small.get("/large", { gzip: true })).rejects.toMatchObject({ code: "REPLY_TOO_LARGE" });
  });
});

it("an idempotent set fails if another client has written other data", async () => {
  await zk.create("/set");
  await zk.set("/set", "theirs");
  const set = zk.set("/set", "ours", { version: 0, idempotent: true });
  await expect(set).rejects.toMatchObject({ code: "BAD_VERSION", outcome: "not-applied" });
});

it("the option guaranteed is refused with its replacement, and deletes nothing", async () => {
  await zk.create("/kept");
  await expect(zk.delete("/kept", { guaranteed: true } as object)).rejects.toMatchObject({
    code: "BAD_ARGUMENTS",
    message: expect.stringContaining("retry"),
  });
  expect(await zk.exists("/kept")).toBeDefined();
});

it("a call sends the bytes and the ACL that it was given, even if the caller changes them afterwards", async () => {
  await using narrow = await connect(server.connectString, { inFlightMax: 1 });
  await narrow.create("/copies");
  const data = Buffer.from("given");
  const acl = [{ perms: 31, scheme: "world", id: "anyone" }];
  const transaction = narrow.transaction().create("/copies/a", data, { acl });
  const calls = [
    narrow.create("/copies/b/c", data, { parents: true }),
    narrow.create("/copies/d", data, { protect: true, acl }),
    narrow.set("/copies", data, { idempotent: true }).then(() => ({ path: "/copies" })),
  ];
  data.fill(0);
  acl.length = 0;
  for (const { path } of [...(await transaction.commit()), ...(await Promise.all(calls))])
    expect(`${(await zk.get(path)).data}`, path).toBe("given");
});

it("ensurePath accepts a path that exists below a locked parent, even if it may not read it", async () => {
  const only = (perms: number) => [{ perms, scheme: "world", id: "anyone" }];
  await zk.ensurePath("/locked/open");
  await zk.create("/locked/hidden", "", { acl: only(Permission.CREATE) });
  await zk.setAcl("/locked", only(Permission.READ));
  await zk.ensurePath("/locked/hidden");
  await zk.namespace("/locked/open").ensurePath("/");
  await expect(zk.ensurePath("/locked/new/child")).rejects.toMatchObject({ code: "NO_AUTH", outcome: "not-applied" });
});

it.each([
  ["create", (client: Client) => client.create("/a/b", "", { parents: "container" })],
  ["ensurePath", (client: Client) => client.ensurePath("/a", { container: true })],
])("%s makes a missing chroot persistent, and only the znodes below it containers", async (name, act) => {
  const client = zk.namespace(`/chroot-${name}/app`);
  // Every create passes here, also one in a transaction.
  const create = vi.spyOn(Object.getPrototypeOf(client) as { createOperation: Client["create"] }, "createOperation");
  onTestFinished(() => create.mockRestore());
  await act(client);
  const modes = Object.fromEntries(create.mock.calls.map(([path, , options]) => [path, options?.mode]));
  expect(["", "/app", "/app/a"].map((path) => modes[`${zk.chroot}/chroot-${name}${path}`])).toEqual([
    "persistent",
    "persistent",
    "container",
  ]);
});

it("ensurePath succeeds for each of several clients that create the same levels at once", async () => {
  await using other = await connect(`${server.connectString}${zk.chroot}`);
  await Promise.all([zk.ensurePath("/race/a/b/c"), other.ensurePath("/race/a/b/d"), other.ensurePath("/race/e/f")]);
  expect(await zk.getAllChildrenNumber("/race")).toBe(6);
});

it("deleteRecursive deletes more children than one reply can name", async () => {
  await using small = await connect(server.connectString, { replyBytesMax: 16_000 });
  await zk.create("/wide");
  await Promise.all(Array.from({ length: 2000 }, (_, at) => zk.create(`/wide/child-${at}`)));
  await expect(small.getChildren("/wide")).rejects.toMatchObject({ code: "REPLY_TOO_LARGE" });
  expect(await small.deleteRecursive("/wide")).toBe(2001);
});

it("retry awaits an asynchronous when", async () => {
  const act = vi.fn(() => Promise.reject(new Error("no")));
  await expect(retry(act, { when: (async () => false) as never })).rejects.toThrow("no");
  expect(act).toHaveBeenCalledOnce();
});

it("a tls function that returns nothing gives no unencrypted connection", async () => {
  const refused = new Promise((resolve) => {
    const listener = (message: unknown) => resolve(message);
    subscribe("rookery:client:connection", listener);
    onTestFinished(() => void unsubscribe("rookery:client:connection", listener));
  });
  await using client = createClient(server.connectString, { tls: (() => {}) as never });
  client.sync().catch(() => {});
  expect(await refused).toMatchObject({ event: "failed", error: { code: "BAD_ARGUMENTS" } });
});

it("a retry policy repeats a read as often as it says", async () => {
  await using patient = await connect(server.connectString, { retry: { retries: 1, pauseMs: 1 } });
  const lose = () => void server.loseNextReply({ opcode: OpCode.getData });
  lose();
  await patient.get("/");
  lose();
  lose();
  await expect(patient.get("/")).rejects.toMatchObject({ code: "CONNECTION_LOSS" });
});

describe("createClient", () => {
  it("createClient connects at the first call", async () => {
    await using own = await startTestServer();
    await using lazy = createClient(own.connectString);
    await using eager = await connect(own.connectString);
    await eager.sync();
    expect(own.sessions).toEqual([eager.sessionId]);
    expect(await lazy.exists("/")).toBeDefined();
  });

  it("createClient connects when a state listener is added", async () => {
    await using lazy = createClient(server.connectString);
    await untilState(lazy, "connected");
    expect(lazy.stats.sessions).toBe(1);
  });

  it("createClient fails calls after connectTimeoutMs, and connects once a server is up", async () => {
    server.refuseConnections(true);
    await using lazy = createClient(server.connectString, { connectTimeoutMs: 20 });
    await expect(lazy.create("/never")).rejects.toMatchObject({ code: "CONNECTION_LOSS", outcome: "not-applied" });
    server.refuseConnections(false);
    await untilState(lazy, "connected");
    expect(await lazy.exists("/never")).toBeUndefined();
  });
});

it("each request is a span with the server's address", async () => {
  const spans: object[] = [];
  const handlers = {
    start() {},
    end() {},
    asyncStart() {},
    asyncEnd: (span: object) => void spans.push(span),
    error() {},
  };
  tracingChannel("rookery:client:call").subscribe(handlers);
  await zk.get("/missing").catch(() => {});
  tracingChannel("rookery:client:call").unsubscribe(handlers);
  const address = { serverAddress: "127.0.0.1", serverPort: server.port };
  expect(spans).toMatchObject([{ operation: "getData", path: "/missing", ...address, error: { code: "NO_NODE" } }]);
});

describe("a client that follows the configuration", () => {
  it("a client that follows the configuration keeps its session when the only server that it was given dies", async () => {
    await using ensemble = await startTestEnsemble();
    const first = ensemble.servers[0] as TestServer;
    await using client = await connect(first.connectString, { followEnsemble: "config" });
    await client.sync();
    await first.kill();
    await expect.poll(() => client.stats.connections).toBeGreaterThan(1);
    expect(client.stats.sessions).toBe(1);
  });

  it("a client that follows the configuration learns of a change, and leaves a server that is no longer listed", async () => {
    await using ensemble = await startTestEnsemble({ reconfigEnabled: true, skipAcl: true });
    const leader = await ensemble.leader();
    const own = ensemble.servers.find((each) => each !== leader) as TestServer;
    await using client = await connect(own.connectString, { followEnsemble: "config" });
    await using admin = await connect(leader.connectString);
    const lines = `${(await client.getConfig()).data}`.split("\n");
    const line = lines.find((each) => each.endsWith(`:${own.port}`)) as string;
    const states = statesOf(client);
    await using gate = await startTestGate({ server: own.port });
    // The member stays, so only the client's own decision can move it.
    await admin.reconfigure({ joining: line.replace(/;.*/, `;${gate.connectString}`) });
    await expect.poll(() => client.stats.connections).toBeGreaterThan(1);
    expect(client.server).not.toContain(`:${own.port} `);
    expect(states).toEqual([]);
  });
});
