/** What users of Curator and of other Node clients expect. `faults.integration.test.ts` has the same calls under faults. */
import { tracingChannel } from "node:diagnostics_channel";
import { gzipSync } from "node:zlib";
import { OpCode } from "@rookery/protocol/client";
import { startTestEnsemble, startTestGate, startTestServer, type TestServer } from "@rookery/server/testing";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { type Client, connect, createClient } from "../src/index.ts";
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

describe("gzip", () => {
  it("writes the bytes that Curator writes, and reads them in every call", async () => {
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

  it("refuses data that is not compressed, or expands beyond replyBytesMax", async () => {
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

it("a guaranteed delete spares a znode that was created again after its first attempt", async () => {
  await using other = await connect(server.connectString);
  await zk.create("/again");
  const lost = server.loseNextReply({ opcode: OpCode.delete });
  server.refuseConnections(true);
  const deleted = other.delete("/again", { guaranteed: true });
  await lost;
  await zk.create("/again", "new");
  server.refuseConnections(false);
  await deleted;
  expect(`${(await zk.get("/again")).data}`).toBe("new");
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
  it("connects at the first call", async () => {
    await using own = await startTestServer();
    await using lazy = createClient(own.connectString);
    await using eager = await connect(own.connectString);
    await eager.sync();
    expect(own.sessions).toEqual([eager.sessionId]);
    expect(await lazy.exists("/")).toBeDefined();
  });

  it("connects for a listener to its state", async () => {
    await using lazy = createClient(server.connectString);
    await untilState(lazy, "connected");
    expect(lazy.stats.sessions).toBe(1);
  });

  it("fails calls after connectTimeoutMs, and connects when a server is there", async () => {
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
  it("keeps its session when the only server that it was given dies", async () => {
    await using ensemble = await startTestEnsemble();
    const first = ensemble.servers[0] as TestServer;
    await using client = await connect(first.connectString, { followEnsemble: "config" });
    await client.sync();
    await first.kill();
    await expect.poll(() => client.stats.connections).toBeGreaterThan(1);
    expect(client.stats.sessions).toBe(1);
  });

  it("learns of a change, and leaves a server that is no longer listed", async () => {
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
