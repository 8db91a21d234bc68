/** What node-zookeeper-client cannot do, or does differently. */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect, sessionId } from "@rookery/client";
import { createAuthority, issue, pemPair, toPem } from "@rookery/credentials";
import { STATE_TABLES, startServer } from "@rookery/server";
import { SILENT } from "@rookery/server/internal";
import { startTestGate } from "@rookery/server/testing";
import { openMemoryEngine } from "@rookery/storage";
import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it, onTestFinished, vi } from "vitest";
import { type Client, createClient, type Event, Exception, type Option } from "../src/index.ts";
import { call, serve } from "./libraries.ts";

async function connected(servers: string, options?: Partial<Option>): Promise<Client> {
  const client = createClient(servers, options);
  onTestFinished(() => client.close());
  client.connect();
  await once(client, "connected");
  return client;
}

/** A client behind a gate, and another one that the gate's faults do not reach. */
async function behindGate() {
  const server = await serve();
  const gate = await startTestGate({ server: server.port });
  onTestFinished(() => gate.stop());
  const other = await connect(server.connectString);
  onTestFinished(() => other.close());
  return { server, gate, other, client: await connected(gate.connectString, { sessionTimeout: 10_000 }) };
}

/** Resolves when the underlying `@rookery/client` has given up its session. */
async function untilGivenUp(client: Client): Promise<void> {
  const inner = () => (client.connectionManager as unknown as { client: unknown }).client;
  const first = inner();
  await vi.waitFor(() => expect(inner()).not.toBe(first));
}

it("the client notices a silent connection, and keeps session, calls and watches through an outage longer than its timeout", async () => {
  const { server, gate, other, client } = await behindGate();
  const events: string[] = [];
  const watcher = (event: Event) => events.push(`${event}`);
  for (const path of ["/changed", "/deleted", "/parent", "/gone", "/later"]) await other.create(path);
  for (const path of ["/changed", "/deleted", "/created", "/later"]) await call(client, "exists", path, watcher);
  for (const path of ["/parent", "/gone", "/later"]) await call(client, "getChildren", path, watcher);
  const id = client.getSessionId();

  gate.pause();
  const outage = Promise.all([once(client, "disconnected"), untilGivenUp(client)]);
  // The session stays alive meanwhile, as it does in an ensemble that is down.
  const session = { id: sessionId(id.readBigInt64BE()), password: client.getSessionPassword() };
  const keeper = await connect(server.connectString, { session });
  await outage;
  const waiting = [call(client, "create", "/first"), call(client, "create", "/first/second")];
  await other
    .transaction()
    .set("/changed", "x")
    .delete("/deleted")
    .create("/created")
    .create("/parent/a")
    .delete("/gone")
    .commit();
  keeper.detach();
  gate.resume();
  expect(await Promise.all(waiting)).toEqual([
    [null, "/first"],
    [null, "/first/second"],
  ]);
  expect(client.getSessionId()).toEqual(id);
  expect(events.splice(0)).toEqual([
    "NODE_DATA_CHANGED[3]@/changed",
    "NODE_DELETED[2]@/deleted",
    "NODE_CREATED[1]@/created",
    "NODE_CHILDREN_CHANGED[4]@/parent",
    "NODE_DELETED[2]@/gone",
  ]);
  await other.transaction().set("/later", "x").create("/later/a").commit();
  await vi.waitFor(() => expect(events).toEqual(["NODE_DATA_CHANGED[3]@/later", "NODE_CHILDREN_CHANGED[4]@/later"]));
});

it("the client fails the waiting calls if the server has expired the session meanwhile", async () => {
  const { server, gate, client } = await behindGate();
  gate.refuseConnections(true);
  await Promise.all([once(client, "disconnected"), gate.dropConnections()]);
  const waiting = call(client, "exists", "/");
  await server.expireSession(client.getSessionId().readBigInt64BE());
  gate.refuseConnections(false);
  await once(client, "expired");
  expect(await waiting).toMatchObject([{ code: Exception.SESSION_EXPIRED }]);
});

it("the client ends a close without a connection with `disconnected`, and fails the waiting calls", async () => {
  const server = await serve();
  const client = await connected(server.connectString);
  await Promise.all([once(client, "disconnected"), server.kill()]);
  const waiting = call(client, "exists", "/");
  client.close();
  await once(client, "disconnected");
  expect(await waiting).toMatchObject([{ code: Exception.CONNECTION_LOSS }]);
});

it("the client lists and removes a subtree of any depth", async () => {
  const client = await connected((await serve()).connectString);
  for (const path of ["/a/b/c", "/a/d"]) await call(client, "mkdirp", path);
  const [, paths] = (await call(client, "listSubTreeBFS", "/a")) as [null, string[]];
  expect([paths[0], paths.slice(1, 3).sort(), ...paths.slice(3)]).toEqual(["/a", ["/a/b", "/a/d"], "/a/b/c"]);
  expect([await call(client, "removeRecursive", "/a"), await call(client, "exists", "/a")]).toEqual([
    [null],
    [null, null],
  ]);
});

it("the client answers more calls before a close than may be in flight", async () => {
  const client = await connected((await serve()).connectString);
  const calls = Array.from({ length: 1500 }, () => call(client, "exists", "/none"));
  client.close();
  expect(new Set((await Promise.all(calls)).flat())).toEqual(new Set([null]));
});

it("the client ignores connect while it runs, and reports an expiry for connect after close", async () => {
  const client = await connected((await serve()).connectString, { spinDelay: 1 });
  const id = client.getSessionId();
  client.connect();
  await call(client, "exists", "/");
  expect(client.getSessionId()).toEqual(id);
  client.close();
  await once(client, "disconnected");
  client.connect();
  await once(client, "expired");
});

it("the client gives a callback the error codes that are newer than node-zookeeper-client", async () => {
  const server = await serve({ enforceAuthSchemes: ["digest"] });
  const [error] = await call(await connected(server.connectString), "create", "/a");
  expect(error).toMatchObject({ code: -124, name: "AUTH_REQUIRED", cause: { code: "AUTH_REQUIRED" } });
});

it("the client connects with TLS and SASL", async () => {
  const validity = { from: new Date(Date.now() - 86_400_000), to: new Date(Date.now() + 86_400_000) };
  const authority = createAuthority({ commonName: "CA", ...validity });
  const { cert, key } = pemPair(issue(authority, { commonName: "server", hosts: ["127.0.0.1"], ...validity }));
  const keyStore = join(testDirectory(), "server.pem");
  writeFileSync(keyStore, cert + key);
  const options = {
    clientPort: 0,
    secureClientPort: 0,
    tls: { keyStore, clientAuth: "none" },
    sasl: { users: new Map([["ann", "secret"]]) },
    enforceAuthSchemes: ["sasl"],
  } as const;
  const server = await startServer(openMemoryEngine({ tables: STATE_TABLES }), options, SILENT);
  onTestFinished(() => server.stop());
  const client = await connected(`127.0.0.1:${server.secureAddress?.port}`, {
    tls: { ca: toPem(authority.certificate) },
    sasl: { user: "ann", password: "secret" },
  });
  expect(await call(client, "create", "/a")).toEqual([null, "/a"]);
});

it("the client reports the close of a client that never connected only to the listeners that wait for it", async () => {
  const server = await serve();
  server.refuseConnections(true);
  const client = createClient(server.connectString);
  const heard: string[] = [];
  client.on("disconnected", () => heard.push("standing"));
  client.connect();
  await new Promise(setImmediate);
  client.once("disconnected", () => heard.push("before the call"));
  client.close();
  await once(client, "state");
  expect([heard, client.listenerCount("disconnected")]).toEqual([["before the call"], 1]);
});
