import { ErrorCode, JuteReader, type JuteWriter, OpCode, requestHeader, Xid } from "@rookery/protocol/client";
import { EventType, getDataResponse, stat } from "@rookery/protocol/internal";
import { expect, it, onTestFinished, vi } from "vitest";
import { ConnectionLost, RawClient, SessionExpired } from "./client.mjs";
import { FakeServer, type Peer, type Script } from "./fake-server.ts";

const SESSION = { id: 7n, password: Buffer.alloc(16, 7) };
const TIMEOUT_MS = 3000;
const STAT = stat.decode(new JuteReader(Buffer.alloc(68)));

it("resumes a session with its id, its password and the last zxid it saw", async () => {
  const server = await startServer();
  const client = await RawClient.open(server.port);
  expect(client).toMatchObject({ id: SESSION.id, timeoutMs: TIMEOUT_MS });
  const created = client.create("/a");
  server.peer().reply(1, { zxid: 0x2_8000_0001n, err: ErrorCode.NODEEXISTS });
  expect(await created).toMatchObject({ zxid: 0x2_8000_0001n, error: ErrorCode.NODEEXISTS, value: undefined });
  await RawClient.open(server.port, { session: client.session });
  expect(server.handshakes[1]).toMatchObject({
    sessionId: 7n,
    password: SESSION.password,
    lastZxidSeen: 0x2_8000_0001n,
  });
});

it("reports an expired session, and does not try another server for it", async () => {
  const server = await startServer(0);
  await expect(RawClient.openAny([server.port], { session: SESSION })).rejects.toThrow(SessionExpired);
  expect(server.handshakes).toHaveLength(1);
});

it("rejects another session than the one it asked for", async () => {
  const { port } = await startServer();
  await expect(RawClient.open(port, { session: { ...SESSION, id: 8n } })).rejects.toThrow(/asked for session 0x0+8/);
});

it("gives up on a silent server, and tries the next port when one closes the connection", async () => {
  const silent = await listen(() => {});
  await expect(RawClient.open(silent.port, { waitMs: 1 })).rejects.toThrow(ConnectionLost);
  const closing = await listen(({ socket }) => void socket.destroy());
  expect(await RawClient.openAny([closing.port, (await startServer()).port])).toMatchObject({ id: SESSION.id });
});

it("matches pipelined replies in order, lets authentication overtake them, and keeps their data", async () => {
  const server = await startServer();
  const client = await RawClient.open(server.port);
  const read = () => client.call(OpCode.getData, { path: "/a", watch: false });
  const first = read();
  const second = read();
  const auth = client.auth("digest", "a:b");
  const data = (text: string) => (out: JuteWriter) =>
    getDataResponse.encode(out, { data: Buffer.from(text), stat: STAT });
  server.peer().reply(1, { body: data("one") });
  await first;
  server.peer().reply(Xid.auth, { err: ErrorCode.AUTHFAILED });
  server.peer().reply(2, { body: data("two, which overwrites the memory that the socket reads into") });
  expect(await auth).toMatchObject({ error: ErrorCode.AUTHFAILED });
  expect(String((await second).data)).toMatch(/^two/);
  expect(String((await first).data)).toBe("one");
});

it("names the request and the error when a call fails", async () => {
  const server = await startServer();
  const deleted = (await RawClient.open(server.port)).call(OpCode.delete, { path: "/a", version: -1 });
  server.peer().reply(1, { err: ErrorCode.NONODE });
  await expect(deleted).rejects.toMatchObject({ code: ErrorCode.NONODE, message: "delete /a failed: NONODE" });
});

it("ends the connection at a reply out of order, and settles all that was pending", async () => {
  const server = await startServer();
  const client = await RawClient.open(server.port);
  const pending = Promise.all([client.exists("/a"), client.exists("/b"), client.event()]);
  server.peer().reply(2, { err: ErrorCode.NONODE });
  expect(await pending).toEqual([undefined, undefined, undefined]);
  await expect(client.call(OpCode.sync, { path: "/" })).rejects.toThrow("a reply to 2 where one to 1 is due");
});

it("delivers watch events in order", async () => {
  const server = await startServer();
  const client = await RawClient.open(server.port);
  const events = ["/a", "/b"].map((path) => ({ type: EventType.NodeDeleted, state: 3, path }));
  for (const event of events) server.peer().event(event.type, event.path);
  expect([await client.event(), await client.event()]).toEqual(events);
});

it("pings on request, and drops a server that stays silent", async () => {
  const server = await startServer();
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const client = (await RawClient.open(server.port)).keepAlive();
  vi.advanceTimersByTime(TIMEOUT_MS / 3);
  expect(requestHeader.decode(new JuteReader(await server.peer().frame()))).toEqual({
    xid: Xid.ping,
    type: OpCode.ping,
  });
  vi.advanceTimersByTime(TIMEOUT_MS);
  expect(await client.closed).toBeInstanceOf(ConnectionLost);
});

it("closes the session before the connection", async () => {
  const server = await startServer();
  const closed = (await RawClient.open(server.port)).close();
  expect(requestHeader.decode(new JuteReader(await server.peer().frame()))).toEqual({
    xid: 1,
    type: OpCode.closeSession,
  });
  server.peer().reply(1);
  await closed;
});

/** Grants every handshake. After that the test acts for the server, through the first connection's `peer`. */
async function startServer(timeoutMs = TIMEOUT_MS) {
  const handshakes: unknown[] = [];
  const fake = await listen(async (peer) => void handshakes.push(await peer.grant({ id: SESSION.id, timeoutMs })));
  return { port: fake.port, handshakes, peer: () => fake.peers[0] as Peer };
}

async function listen(script: Script): Promise<FakeServer> {
  const server = await FakeServer.start(script);
  onTestFinished(() => server[Symbol.asyncDispose]());
  return server;
}
