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

it("lets through what clients and server say, and knows the sessions", async () => {
  const { gate, server } = await startBoth();
  const client = await RawClient.open(gate.port);
  expect(await client.create("/a")).toMatchObject({ error: 0 });
  expect(gate.sessions).toEqual([client.id]);
  expect(server.sessions).toEqual([client.id]);
});

it("drops connections whose sessions live on", async () => {
  const { gate } = await startBoth();
  const client = await RawClient.open(gate.port);
  expect(await gate.dropConnections()).toBe(1);
  await client.closed;
  expect(await RawClient.open(gate.port, { session: client.session })).toMatchObject({ id: client.id });
});

it("loses the reply to what was done", async () => {
  const { gate } = await startBoth();
  const client = await RawClient.open(gate.port);
  const lost = gate.loseNextReply();
  expect(await client.create("/a")).toBeUndefined();
  expect(await lost).toMatchObject({ error: 0, session: client.id });
});

it("ends a session by its password, which the server's kind derives from the id", async () => {
  const { gate } = await startBoth();
  const client = await RawClient.open(gate.port);
  await gate.expireSession(client.id);
  await client.closed;
  await expect(RawClient.open(gate.port, { session: client.session })).rejects.toThrow(SessionExpired);
});

it("refuses a port that is none, and says so when its own cannot be bound", async () => {
  await expect(startTestGate({ server: 0 })).rejects.toThrow(/server is 0/);
  const { gate, server } = await startBoth();
  await expect(startTestGate({ server: server.port, port: gate.port })).rejects.toMatchObject({ code: "EADDRINUSE" });
});
