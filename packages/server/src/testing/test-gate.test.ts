import { RawClient, SessionExpired } from "@rookery/testkit/client";
import { expect, it, onTestFinished } from "vitest";
import { startTestGate, startTestServer } from "./index.ts";

/** Starts a server, and a gate in front of it that treats it as a foreign one. */
async function startBoth() {
  const server = await startTestServer();
  const gate = await startTestGate({ server: server.port });
  onTestFinished(async () => {
    await gate.stop();
    await server.stop();
  });
  return { server, gate };
}

it("a test gate relays requests and replies, and knows the sessions", async () => {
  const { gate, server } = await startBoth();
  const client = await RawClient.open(gate.port);
  expect(await client.create("/a")).toMatchObject({ error: 0 });
  expect(gate.sessions).toEqual([client.id]);
  expect(server.sessions).toEqual([client.id]);
});

it("a test gate drops connections whose sessions live on", async () => {
  const { gate } = await startBoth();
  const client = await RawClient.open(gate.port);
  expect(await gate.dropConnections()).toBe(1);
  await client.closed;
  expect(await RawClient.open(gate.port, { session: client.session })).toMatchObject({ id: client.id });
});

it("a test gate loses the reply to a request that was applied", async () => {
  const { gate } = await startBoth();
  const client = await RawClient.open(gate.port);
  const lost = gate.loseNextReply();
  expect(await client.create("/a")).toBeUndefined();
  expect(await lost).toMatchObject({ error: 0, session: client.id });
});

it("a test gate ends a session by its password, which that kind of server derives from the id", async () => {
  const { gate } = await startBoth();
  const client = await RawClient.open(gate.port);
  await gate.expireSession(client.id);
  await client.closed;
  await expect(RawClient.open(gate.port, { session: client.session })).rejects.toThrow(SessionExpired);
});

it("a test gate refuses an invalid port, and reports when its own cannot be bound", async () => {
  await expect(startTestGate({ server: 0 })).rejects.toThrow(/server is 0/);
  const { gate, server } = await startBoth();
  await expect(startTestGate({ server: server.port, port: gate.port })).rejects.toMatchObject({ code: "EADDRINUSE" });
});
