import { connect } from "node:net";
import { CreateFlag, OPEN_ACL, OpCode, READ_ACL } from "@rookery/protocol/client";
import { EventType } from "@rookery/protocol/internal";
import { MemoryDisk, openMemoryEngine } from "@rookery/storage";
import { ConnectionLost, RawClient, SessionExpired } from "@rookery/testkit/client";
import { describe, expect, it, onTestFinished } from "vitest";
import { held, heldAtLast } from "../../test/held.ts";
import { type OpenTestEngine, startTestServer, type TestServer, type TestServerOptions } from "./index.ts";
import type { LocalServer } from "./test-server.ts";

const EPHEMERAL = CreateFlag.EPHEMERAL;
const NO_AUTH = -102;
const NO_NODE = -101;
const NODE_EXISTS = -110;

describe("a test server", () => {
  it("a test server serves on a port of the system's choice on 127.0.0.1", async () => {
    const server = await start();
    expect(server.connectString).toBe(`127.0.0.1:${server.port}`);
    const client = await open(server);
    expect(await client.create("/a")).toMatchObject({ error: 0 });
    expect(server.sessions).toEqual([client.id]);
  });

  it("a test server uses the given port, and reports when it cannot be bound", async () => {
    const { port } = await start();
    await expect(startTestServer({ port })).rejects.toMatchObject({ code: "EADDRINUSE" });
  });

  it("a test server keeps its data in the given engine, which outlives it", async () => {
    const disk = new MemoryDisk();
    const opened: number[] = [];
    const openEngine: OpenTestEngine = async (options) => {
      opened.push(options.sid);
      return openMemoryEngine({ ...options, disk });
    };
    const first = await start({ openEngine });
    expect(await (await open(first)).create("/a")).toMatchObject({ error: 0 });
    await first.kill();
    await first.start();
    await first.stop();
    const second = await start({ openEngine });
    expect(await (await open(second)).create("/a")).toMatchObject({ error: NODE_EXISTS });
    expect(opened).toEqual([1, 1, 1]);
  });

  it("a test server grants short session timeouts, and long ones too", async () => {
    const server = await start();
    expect(await open(server, undefined, 1)).toMatchObject({ timeoutMs: 200 });
    expect(await open(server, undefined, 30_000)).toMatchObject({ timeoutMs: 30_000 });
  });

  it("a test server expires the session of a silent client", async () => {
    const server = await start({ minSessionTimeoutMs: 50, tickTimeMs: 20 });
    const silent = await open(server, undefined, 50);
    await silent.closed;
    await expect(open(server, silent)).rejects.toThrow(SessionExpired);
  });

  it("a test server has TTL znodes by default, and a super user on request", async () => {
    const server = await start({ superPassword: "secret" });
    const client = await open(server);
    const ttl = { path: "/ttl", data: null, acl: READ_ACL, flags: CreateFlag.PERSISTENT_WITH_TTL, ttl: 60_000n };
    expect(await client.request(OpCode.createTTL, ttl)).toMatchObject({ error: 0 });
    const set = { path: "/ttl", data: null, version: -1 };
    expect(await client.request(OpCode.setData, set)).toMatchObject({ error: NO_AUTH });
    expect(await client.auth("digest", "super:secret")).toMatchObject({ error: 0 });
    expect(await client.request(OpCode.setData, set)).toMatchObject({ error: 0 });
  });

  it.each<[Record<string, unknown>, RegExp]>([
    [
      { tickTime: 100 },
      /startTestServer: there is no option tickTime\. Did you mean tickTimeMs\? There are port, .*tickTimeMs/,
    ],
    [{ clientPort: 2181 }, /clientPort cannot be set for a test server/],
    [{ port: "2181" }, /port is "2181", and should be a whole number from 0 to 65535/],
    [{ tickTimeMs: 0 }, /tickTimeMs is 0, and should be a whole number from 10/],
    [{ maxConnections: -1 }, /maxConnections is -1/],
    [{ extendedTypes: "yes" }, /extendedTypes is "yes", and should be a boolean/],
    [{ superPassword: 1 }, /superPassword is 1, and should be a string/],
    [{ fourLetterWords: "ruok" }, /fourLetterWords is "ruok", and should be a list of strings/],
    [{ minSessionTimeoutMs: 500, maxSessionTimeoutMs: 400 }, /minSessionTimeoutMs is 500, above .* 400/],
  ])("a test server refuses the options %j", async (options, message) => {
    await expect(startTestServer(options as TestServerOptions)).rejects.toThrow(message);
  });

  it("a test server treats an undefined option as omitted", async () => {
    await start({ tickTimeMs: undefined } as unknown as TestServerOptions);
  });

  it("a test server relays four-letter words, also from a client that then closes its side", async () => {
    const server = await start();
    expect(await said(server.port, "ruok")).toBe("imok");
    expect(await said(server.port, "srvr")).toContain("Mode: standalone");
  });
});

describe("the gate's relay", () => {
  it("the gate relays frames of any size and number, also to clients that read late", async () => {
    const server = await start({ frameBytesMax: 8 << 20 });
    const client = await open(server);
    const data = Buffer.alloc(4 << 20, "rookery");
    const large = { path: "/large", data, acl: OPEN_ACL, flags: 0 };
    expect(await client.request(OpCode.create, large)).toMatchObject({ error: 0 });
    const reads = Array.from({ length: 8 }, () => client.request(OpCode.getData, { path: "/large", watch: false }));
    for (const answer of await Promise.all(reads))
      expect([answer?.error, answer?.body.length]).toEqual([0, 4 + data.length + 68]);
    const creates = Array.from({ length: 2000 }, (_, at) => client.create(`/small-${at}`));
    for (const answer of await Promise.all(creates)) expect(answer).toMatchObject({ error: 0 });
  });

  it("the gate closes a client that the server closes for invalid bytes", async () => {
    const server = await start();
    expect(await said(server.port, "GET / HTTP/1.1\r\n\r\n")).toBe("");
  });
});

describe("dropConnections", () => {
  it("dropConnections closes one session's connection, and the session lives on", async () => {
    const server = await start();
    const one = await open(server);
    const other = await open(server);
    await one.create("/mine", EPHEMERAL);
    expect(await server.dropConnections({ session: one.id })).toBe(1);
    await one.closed;
    const again = await open(server, one);
    expect(again.id).toBe(one.id);
    expect(await other.exists("/mine")).toMatchObject({ error: 0 });
  });

  it("dropConnections without a session closes all connections", async () => {
    const server = await start();
    const clients = [await open(server), await open(server)];
    expect(await server.dropConnections()).toBe(2);
    await Promise.all(clients.map(({ closed }) => closed));
    expect(server.sessions).toEqual([]);
    expect(await server.dropConnections()).toBe(0);
  });

  it("dropConnections rejects a number as a session id", async () => {
    const server = await start();
    expect(() => server.dropConnections({ session: 1 as unknown as bigint })).toThrow(
      /is a number, and should be a bigint/,
    );
  });
});

describe("refuseConnections", () => {
  it("refuseConnections refuses new connections until it is undone, and leaves open ones alone", async () => {
    const server = await start();
    const client = await open(server);
    server.refuseConnections(true);
    await expect(RawClient.open(server.port)).rejects.toThrow(ConnectionLost);
    expect(await client.exists("/")).toMatchObject({ error: 0 });
    server.refuseConnections(false);
    await open(server);
  });
});

describe("pause", () => {
  it("pause holds back both directions until resume", async () => {
    const server = await start();
    const client = await open(server);
    const other = await open(server);
    server.pause();
    const answer = client.create("/a");
    const newcomer = RawClient.open(server.port);
    let heard = false;
    void Promise.race([answer, newcomer]).then(() => {
      heard = true;
    });
    await turns();
    expect(heard).toBe(false);
    server.resume();
    expect(await answer).toMatchObject({ error: 0 });
    expect((await newcomer).id).not.toBe(0n);
    expect(server.sessions).toContain((await newcomer).id);
    expect(await other.exists("/a")).toMatchObject({ error: 0 });
  });

  it("pause can hold back only one direction", async () => {
    const server = await start();
    const client = await open(server);
    const other = await open(server);
    const { innerPort = 0 } = server as LocalServer;
    const inner = await RawClient.open(innerPort);
    let heard = 0;
    const create = (path: string) =>
      client.create(path).then((answer) => {
        heard++;
        return answer;
      });
    server.pause("replies");
    const done = create("/done");
    await expect.poll(async () => (await inner.exists("/done"))?.error).toBe(0);
    expect(heard).toBe(0);
    server.pause("requests");
    expect(await done).toMatchObject({ error: 0 });
    const held = create("/held");
    await turns();
    expect((await inner.exists("/held"))?.error).not.toBe(0);
    server.resume();
    expect(await held).toMatchObject({ error: 0 });
    expect(await other.exists("/held")).toMatchObject({ error: 0 });
    expect(() => server.pause("both" as "replies")).toThrow('the way is both, and should be "requests", "replies"');
  });

  it("pause lets sessions expire without their clients' knowledge", async () => {
    const server = await start({ tickTimeMs: 20, minSessionTimeoutMs: 50 });
    const client = await open(server, undefined, 50);
    let closed = false;
    void client.closed.then(() => {
      closed = true;
    });
    server.pause();
    const { innerPort = 0 } = server as LocalServer;
    const id = client.id.toString(16);
    await expect.poll(() => said(innerPort, "dump"), { interval: 20 }).not.toContain(id);
    await turns();
    expect(closed).toBe(false);
    server.resume();
    await client.closed;
    await expect(open(server, client)).rejects.toThrow(SessionExpired);
  });
});

describe("delayReplies", () => {
  it("delayReplies keeps the order, and a delay of 0 delivers all that was held back", async () => {
    const server = await start();
    const client = await open(server);
    server.delayReplies(60);
    const sentMs = performance.now();
    const [created, found] = await Promise.all([client.create("/a"), client.exists("/a")]);
    expect(found).toMatchObject({ error: 0 });
    expect(created?.atMs).toBeGreaterThanOrEqual(sentMs + 59);
    expect(found?.atMs).toBeGreaterThanOrEqual(created?.atMs ?? Number.NaN);
    server.delayReplies(3_600_000);
    const kept = client.exists("/a");
    await turns();
    server.delayReplies(0);
    expect(await kept).toMatchObject({ error: 0 });
    expect(await client.exists("/a")).toMatchObject({ error: 0 });
  });

  it("delayReplies requires a number of milliseconds", async () => {
    const server = await start();
    expect(() => server.delayReplies(-1)).toThrow(/ms is -1/);
  });
});

describe("loseNextReply", () => {
  it("loseNextReply lets the request be applied, and closes the connection instead of replying", async () => {
    const server = await start();
    const client = await open(server);
    const lost = server.loseNextReply();
    expect(await client.create("/a")).toBeUndefined();
    await client.closed;
    expect(await lost).toEqual({ session: client.id, xid: 1, opcode: OpCode.create, error: 0 });
    const again = await open(server, client);
    expect(again.id).toBe(client.id);
    expect(await again.create("/a")).toMatchObject({ error: NODE_EXISTS });
  });

  it("loseNextReply waits for the given opcode and session, and acts once", async () => {
    const server = await start();
    const one = await open(server);
    const other = await open(server);
    const lost = server.loseNextReply({ opcode: OpCode.create, session: one.id });
    expect(await other.create("/a")).toMatchObject({ error: 0 });
    expect(await one.exists("/a")).toMatchObject({ error: 0 });
    expect(await one.create("/a")).toBeUndefined();
    expect(await lost).toMatchObject({ session: one.id, opcode: OpCode.create, error: NODE_EXISTS });
    const again = await open(server, one);
    expect(await again.create("/b")).toMatchObject({ error: 0 });
  });

  it("loseNextReply lets earlier replies pass, and loses later ones with the connection", async () => {
    const server = await start();
    const client = await open(server);
    void server.loseNextReply({ opcode: OpCode.create });
    const answers = await Promise.all([client.exists("/a"), client.create("/a"), client.create("/b")]);
    expect(answers).toMatchObject([{ error: NO_NODE }, undefined, undefined]);
    expect(await (await open(server)).exists("/b")).toMatchObject({ error: 0 });
  });

  it("loseNextReply accepts only a number as an opcode", async () => {
    const server = await start();
    expect(() => server.loseNextReply({ opcode: "create" as unknown as number })).toThrow(/opcode is "create"/);
  });

  it("loseNextReply rejects if there was no such reply, and its promise need not be awaited", async () => {
    const server = await start();
    const lost = server.loseNextReply();
    void server.loseNextReply();
    server.heal();
    await expect(lost).rejects.toThrow(/before there was a reply to lose/);
    expect(await (await open(server)).create("/a")).toMatchObject({ error: 0 });
  });
});

describe("expireSession", () => {
  it("expireSession removes the ephemerals, watches and connection, and the client learns of it when it reconnects", async () => {
    const server = await start();
    const client = await open(server);
    const other = await open(server);
    await client.create("/mine", EPHEMERAL);
    await other.exists("/mine", true);
    await server.expireSession(client.id);
    await client.closed;
    expect(await other.event()).toMatchObject({ type: EventType.NodeDeleted, path: "/mine" });
    expect(await other.exists("/mine")).toMatchObject({ error: NO_NODE });
    await expect(open(server, client)).rejects.toThrow(SessionExpired);
    expect(server.sessions).toEqual([other.id]);
  });

  it("expireSession works during a pause, and the client learns of it afterwards", async () => {
    const server = await start();
    const client = await open(server);
    server.pause();
    await server.expireSession(client.id);
    server.resume();
    await client.closed;
    await expect(open(server, client)).rejects.toThrow(SessionExpired);
  });

  it("expireSession works where every client must authenticate", async () => {
    const server = await start({ enforceAuthSchemes: ["digest"] });
    const client = await open(server);
    await server.expireSession(client.id);
    await expect(open(server, client)).rejects.toThrow(SessionExpired);
  });

  it("expireSession rejects for an unknown session", async () => {
    const server = await start();
    await expect(server.expireSession(7n)).rejects.toThrow("the server knows no session 0x0000000000000007");
    await expect(server.expireSession(0n)).rejects.toThrow(/not a session id/);
  });
});

describe("restart, kill and start", () => {
  it("restart keeps the data, the port and the sessions", async () => {
    const server = await start();
    const { port } = server;
    const client = await open(server);
    await client.create("/kept");
    await client.create("/mine", EPHEMERAL);
    await server.restart();
    await client.closed;
    expect(server.port).toBe(port);
    const again = await open(server, client);
    expect(again.id).toBe(client.id);
    expect(await again.exists("/kept")).toMatchObject({ error: 0 });
    expect(await again.exists("/mine")).toMatchObject({ error: 0 });
  });

  it("a killed test server keeps what was acknowledged, and refuses connections until it starts", async () => {
    const server = await start();
    const client = await open(server);
    await client.create("/kept");
    await server.kill();
    await client.closed;
    await expect(RawClient.open(server.port)).rejects.toThrow(ConnectionLost);
    await expect(server.expireSession(client.id)).rejects.toThrow(/is not running/);
    await server.start();
    expect(await (await open(server, client)).exists("/kept")).toMatchObject({ error: 0 });
  });

  it("a test server starts and stops in the order asked for", async () => {
    const server = await start();
    await Promise.all([server.kill(), server.start(), server.restart(), server.start()]);
    await open(server);
  });
});

describe("stop", () => {
  it("stop leaves nothing in the process, whatever was going wrong", async () => {
    await turns();
    const server = await startTestServer();
    const clients = await Promise.all([open(server), open(server), open(server)]);
    server.delayReplies(3_600_000);
    void clients[0]?.create("/a");
    await turns();
    server.pause();
    const lost = server.loseNextReply();
    await Promise.all([server.stop(), server.stop()]);
    await expect(lost).rejects.toThrow(/was stopped/);
    await Promise.all(clients.map(({ closed }) => closed));
    expect(held(/TCP/)).toEqual([]);
    expect(await heldAtLast(/Timeout/)).toEqual([]);
    await expect(server.restart()).rejects.toThrow("the test server was stopped");
    await expect(RawClient.open(server.port)).rejects.toThrow(ConnectionLost);
  });

  it("`await using` stops the server", async () => {
    let port = 0;
    {
      await using server = await startTestServer();
      port = server.port;
    }
    await expect(RawClient.open(port)).rejects.toThrow(ConnectionLost);
  });
});

async function start(options: TestServerOptions = {}): Promise<TestServer> {
  const server = await startTestServer(options);
  onTestFinished(() => server.stop());
  return server;
}

function open(server: TestServer, before?: RawClient, timeoutMs = 10_000): Promise<RawClient> {
  return RawClient.open(server.port, { session: before?.session, timeoutMs });
}

/** Waits some turns of the event loop. After that, everything sent between the sockets of this process has arrived. */
async function turns(): Promise<void> {
  for (let turn = 0; turn < 50; turn++) await new Promise((resolve) => setImmediate(resolve));
}

async function said(port: number, word: string): Promise<string> {
  const socket = connect({ port, host: "127.0.0.1", allowHalfOpen: true });
  socket.end(word);
  let text = "";
  for await (const chunk of socket) text += String(chunk);
  return text;
}
