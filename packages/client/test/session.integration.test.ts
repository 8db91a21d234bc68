/** What happens to a session when servers and connections fail, with real servers in this process. */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { inspect } from "node:util";
import { OpCode } from "@rookery/protocol/client";
import { EventType } from "@rookery/protocol/internal";
import { startTestEnsemble, startTestServer, type TestServer } from "@rookery/server/testing";
import { FakeServer, type Peer } from "@rookery/testkit/fake-server";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { connectIn } from "../src/client.ts";
import { type Environment, realEnvironment } from "../src/environment.ts";
import { type Client, type ConnectionMessage, connect, isTransient, retry, type WatchEvent } from "../src/index.ts";
import { errorOf, listening, statesOf, untilState } from "./support.ts";
import { World } from "./world.ts";

let server: TestServer;
let zk: Client;

/**
 * Real sockets, and a clock that only `holdUp` moves. As after a real pause, overdue timers run before the next input.
 */
function pausable(): { environment: Environment; holdUp(ms: number): void } {
  let nowMs = 0;
  const timers = new Set<{ readonly atMs: number; act(): void }>();
  const after: Environment["after"] = (ms, act) => {
    const timer = { atMs: nowMs + ms, act };
    timers.add(timer);
    return { stop: () => void timers.delete(timer) };
  };
  const runOverdue = () => {
    for (const timer of [...timers].sort((one, other) => one.atMs - other.atMs)) {
      if (timer.atMs <= nowMs && timers.delete(timer)) timer.act();
    }
  };
  return {
    environment: { ...realEnvironment, nowMs: () => nowMs, after },
    holdUp(ms) {
      nowMs += ms;
      setImmediate(runOverdue);
    },
  };
}

beforeAll(async () => {
  server = await startTestServer();
});

afterAll(() => server.stop());

beforeEach(async () => {
  zk = await connect(server.connectString, { sessionTimeoutMs: 20_000 });
});

afterEach(async () => {
  server.heal();
  await zk.close();
  await using cleaner = await connect(server.connectString);
  for (const name of (await cleaner.getChildren("/")).children) {
    if (name !== "zookeeper") await cleaner.deleteRecursive(`/${name}`);
  }
});

describe("a connection that breaks", () => {
  it("a broken connection suspends the session, which continues on the next connection", async () => {
    const states = statesOf(zk);
    const { sessionId } = zk;
    await zk.create("/mine", "", { mode: "ephemeral" });
    await server.dropConnections();
    await untilState(zk, "suspended");
    expect((await zk.exists("/mine"))?.ephemeralOwner).toBe(sessionId);
    expect(states).toEqual(["suspended", "connected"]);
    expect(zk.sessionId).toBe(sessionId);
    expect(zk.stats).toMatchObject({ connections: 2, sessions: 1, inFlight: 0, waiting: 0 });
  });

  it("a broken connection fails the writes in flight with an unknown outcome, and resends nothing", async () => {
    const lost = server.loseNextReply({ opcode: OpCode.create2 });
    const error = await errorOf(zk.create("/a"));
    expect(error).toMatchObject({ code: "CONNECTION_LOSS", outcome: "unknown", path: "/a", operation: "create" });
    expect(isTransient(error)).toBe(true);
    expect((await lost).error).toBe(0);
    expect((await zk.getChildren("/")).children).toContain("a");
  });

  it("a broken connection fails the reads in flight as not applied", async () => {
    void server.loseNextReply();
    expect(await errorOf(zk.get("/"))).toMatchObject({ code: "CONNECTION_LOSS", outcome: "not-applied" });
  });

  it("calls that are made without a connection wait for the next one, in order", async () => {
    server.refuseConnections(true);
    await server.dropConnections();
    await untilState(zk, "suspended");
    const calls = [zk.create("/a"), zk.set("/a", "1"), zk.set("/a", "2")];
    expect(zk.stats.waiting).toBe(3);
    server.refuseConnections(false);
    await Promise.all(calls);
    expect((await zk.get("/a")).stat.version).toBe(2);
  });

  it("a broken connection is published on the diagnostics channels", async () => {
    const said: string[] = [];
    const onMessage = (message: unknown) => {
      const { event, server: name } = message as ConnectionMessage;
      if (name.startsWith(server.connectString)) said.push(event);
    };
    subscribe("rookery:client:connection", onMessage);
    server.refuseConnections(true);
    await server.dropConnections();
    await vi.waitFor(() => expect(said).toContain("failed"));
    server.refuseConnections(false);
    await zk.sync();
    unsubscribe("rookery:client:connection", onMessage);
    expect(new Set(said)).toEqual(new Set(["lost", "failed", "connected"]));
    expect(said.at(0)).toBe("lost");
    expect(said.at(-1)).toBe("connected");
  });
});

describe("a burst of large writes", () => {
  it("a burst of large writes follows the socket's back-pressure, and is not buffered all at once", async () => {
    await using client = await connect(server.connectString);
    await client.create("/large");
    const data = Buffer.alloc(500_000, "x");
    const calls = Array.from({ length: 60 }, () => client.set("/large", data));
    expect(client.stats.inFlight).toBeLessThan(5);
    expect(client.stats.waiting).toBeGreaterThan(55);
    await Promise.all(calls);
    expect((await client.get("/large")).stat.version).toBe(60);
  });
});

describe("silence", () => {
  // trust.test.ts checks the timing, in simulated time.
  it("a silent server suspends the session, and the client then expires it locally", async () => {
    await using client = await connect(server.connectString, { sessionTimeoutMs: 2000 });
    const states = statesOf(client);
    server.pause();
    await untilState(client, "expired");
    expect(states).toEqual(["suspended", "expired", "connecting"]);
    server.resume();
    await untilState(client, "connected");
  });

  it("an idle client keeps its session", async () => {
    const world = new World(2000, 1);
    const connecting = connectIn(world.environment, "server", { sessionTimeoutMs: 2000 });
    await world.run(50);
    const states = statesOf(await connecting);
    await world.run(20_000);
    expect(states).toEqual([]);
    expect(world.ended.size).toBe(0);
  });

  it("a long pause of the client's process is not mistaken for a silent server", async () => {
    // More than two thirds of the session's timeout.
    const sessionTimeoutMs = 20_000;
    const heldMs = 14_000;
    const { environment, holdUp } = pausable();
    await using client = await connectIn(environment, server.connectString, { sessionTimeoutMs });
    const states = statesOf(client);
    const { bytesReceived } = client.stats;
    holdUp(heldMs);
    // The test makes no call; the client pings the server by itself.
    await expect.poll(() => client.stats.bytesReceived).toBeGreaterThan(bytesReceived);
    await client.sync();
    expect(states).toEqual([]);
    holdUp(heldMs);
    await client.sync();
    expect(states).toEqual([]);
  });
});

describe("expiry", () => {
  it("an expiry is reported before the next session begins, and fails the waiting calls", async () => {
    const states = statesOf(zk);
    const first = zk.sessionId;
    await zk.create("/mine", "", { mode: "ephemeral" });
    server.refuseConnections(true);
    await server.expireSession(first);
    await untilState(zk, "suspended");
    const waited = errorOf(zk.set("/mine", "1"));
    server.refuseConnections(false);
    expect(await waited).toMatchObject({ code: "SESSION_EXPIRED", outcome: "not-applied", path: "/mine" });
    await untilState(zk, "connected");
    expect(states).toEqual(["suspended", "expired", "connecting", "connected"]);
    expect(zk.sessionId).not.toBe(first);
    expect(await zk.exists("/mine")).toBeUndefined();
    expect(zk.stats.sessions).toBe(2);
  });

  it("an expiry does not fail the calls that its listener makes", async () => {
    const created = new Promise((resolve, reject) => {
      zk.events.on("state", (state) => {
        if (state === "expired") zk.create("/anew", "", { mode: "ephemeral" }).then(resolve, reject);
      });
    });
    await server.expireSession(zk.sessionId);
    await created;
    expect((await zk.exists("/anew"))?.ephemeralOwner).toBe(zk.sessionId);
  });

  it("an expiry closes a client with renewSession: false", async () => {
    await using once = await connect(server.connectString, { renewSession: false });
    const states = statesOf(once);
    const watch = await once.watch("/");
    const ended = errorOf(
      (async () => {
        for await (const _ of watch);
      })(),
    );
    await server.expireSession(once.sessionId);
    expect(await ended).toMatchObject({ code: "SESSION_EXPIRED" });
    expect(states).toEqual(["suspended", "expired", "closed"]);
    expect(await errorOf(once.get("/a"))).toMatchObject({ code: "SESSION_EXPIRED", path: "/a" });
  });

  it("the listener of an expiry may close the client", async () => {
    zk.events.on("state", (state) => {
      if (state === "expired") void zk.close();
    });
    const states = statesOf(zk);
    await server.expireSession(zk.sessionId);
    await untilState(zk, "closed");
    expect(states).toEqual(["suspended", "expired", "closed"]);
  });
});

describe("watches", () => {
  it("persistent watches are restored after a reconnect, and report a gap", async () => {
    const watch = await zk.watch("/", { recursive: true });
    await server.dropConnections();
    await untilState(zk, "suspended");
    await zk.create("/a");
    expect((await watch.next()).value).toEqual({ type: "gap", path: "/", reason: "reconnected" });
    expect((await watch.next()).value).toEqual({ type: "created", path: "/a" });
  });

  it("persistent watches are restored in the next session, and report a gap", async () => {
    const said = listening();
    await zk.watch("/a", { onEvent: said.listener });
    await server.expireSession(zk.sessionId);
    expect(await said.next()).toEqual({ type: "gap", path: "/a", reason: "expired" });
    await zk.create("/a");
    expect(await said.next()).toEqual({ type: "created", path: "/a" });
  });

  it("one-shot watches report after a reconnect what happened meanwhile", async () => {
    await using other = await connect(server.connectString);
    await zk.create("/a");
    await zk.create("/b");
    const said: WatchEvent[] = [];
    const listener = (event: WatchEvent) => void said.push(event);
    await zk.get("/a", { watch: listener });
    await zk.get("/b", { watch: listener });
    await zk.exists("/c", { watch: listener });
    await zk.getChildren("/", { watch: listener });
    await zk.exists("/quiet", { watch: listener });
    server.refuseConnections(true);
    await server.dropConnections({ session: zk.sessionId });
    await other.transaction().set("/a", "1").delete("/b").create("/c").commit();
    server.refuseConnections(false);
    await untilState(zk, "connected");
    await zk.sync();
    expect(said.sort((a, b) => a.path.localeCompare(b.path))).toEqual([
      { type: "childrenChanged", path: "/" },
      { type: "changed", path: "/a" },
      { type: "deleted", path: "/b" },
      { type: "created", path: "/c" },
    ]);
    await zk.create("/quiet");
    expect(said.at(-1)).toEqual({ type: "created", path: "/quiet" });
  });

  it("one-shot watches end with a gap when the session expires", async () => {
    const said = listening();
    await zk.exists("/a", { watch: said.listener });
    await server.expireSession(zk.sessionId);
    expect(await said.next()).toEqual({ type: "gap", path: "/a", reason: "expired" });
  });

  it("watches end with a gap when the client is closed", async () => {
    const one = listening();
    const stays = listening();
    await zk.exists("/a", { watch: one.listener });
    await zk.watch("/a", { onEvent: stays.listener });
    await zk.close();
    expect(await one.next()).toEqual({ type: "gap", path: "/a", reason: "closed" });
    expect(await stays.next()).toEqual({ type: "gap", path: "/a", reason: "closed" });
  });

  it("all watches are restored, in as many requests as necessary", async () => {
    await using patient = await connect(server.connectString);
    const view = patient.namespace(`/${"long".repeat(100)}`);
    await view.ensurePath("/");
    let told = 0;
    const count = 1000;
    // 400 KB of paths: more than 128 KiB go into several requests.
    await Promise.all(Array.from({ length: count }, (_, at) => view.exists(`/${at}`, { watch: () => void told++ })));
    await server.dropConnections();
    await untilState(patient, "suspended");
    await Promise.all(Array.from({ length: count }, (_, at) => view.create(`/${at}`)));
    expect(told).toBe(count);
  });

  it("an exception in a watch listener does not affect the client", async () => {
    const thrown: unknown[] = [];
    const others = process.listeners("uncaughtException");
    process.removeAllListeners("uncaughtException");
    process.on("uncaughtException", (error) => thrown.push(error));
    try {
      await zk.exists("/a", {
        watch: () => {
          throw new Error("mine");
        },
      });
      zk.events.once("state", () => {
        throw new Error("mine, too");
      });
      const states = statesOf(zk);
      await zk.create("/a");
      await server.dropConnections();
      await untilState(zk, "suspended");
      await zk.sync();
      expect(states).toEqual(["suspended", "connected"]);
      expect(thrown.map(String)).toEqual(["Error: mine", "Error: mine, too"]);
    } finally {
      process.removeAllListeners("uncaughtException");
      for (const listener of others) process.on("uncaughtException", listener);
    }
  });

  it("an abandoned watch is removed from the server, unless another watcher on the path needs it", async () => {
    const said = listening();
    await zk.exists("/b", { watch: said.listener });
    server.pause("replies");
    const timeoutMs = 20;
    const calls = [
      zk.watch("/a", { timeoutMs }),
      zk.watch("/a", { recursive: true, timeoutMs }),
      zk.exists("/a", { watch: () => {}, timeoutMs }),
      zk.getChildren("/", { watch: () => {}, timeoutMs }),
      zk.exists("/b", { watch: () => {}, timeoutMs }),
    ];
    for (const error of await Promise.all(calls.map(errorOf))) expect(error).toMatchObject({ code: "TIMEOUT" });
    server.resume();
    // The first sync is answered after the calls, the second after the requests that remove their watches.
    await zk.sync();
    await zk.sync();
    const { eventsReceived } = zk.stats;
    await zk.create("/a");
    expect(zk.stats.eventsReceived).toBe(eventsReceived);
    await zk.create("/b");
    expect(await said.next()).toEqual({ type: "created", path: "/b" });
  });
});

describe("close", () => {
  it("close completes the calls in flight, and refuses later ones", async () => {
    const sent = zk.create("/a", "", { mode: "ephemeral" });
    const closed = zk.close();
    const late = errorOf(zk.create("/b"));
    expect((await sent).path).toBe("/a");
    expect(await late).toMatchObject({ code: "CLOSED", outcome: "not-applied", path: "/b" });
    await closed;
    await using other = await connect(server.connectString);
    expect(await other.exists("/a")).toBeUndefined();
    expect(zk.state).toBe("closed");
    await zk.close();
  });

  it("close of a suspended client ends at once, and fails the waiting calls", async () => {
    server.refuseConnections(true);
    await server.dropConnections();
    await untilState(zk, "suspended");
    const waited = errorOf(zk.get("/"));
    await zk.close();
    expect(await waited).toMatchObject({ code: "CLOSED" });
    expect(zk.stats).toMatchObject({ inFlight: 0, waiting: 0 });
  });

  it("close waits no longer than its timeout for a silent server", async () => {
    server.pause();
    const read = errorOf(zk.get("/"));
    await zk.close({ timeoutMs: 50 });
    expect(await read).toMatchObject({ code: "CLOSED", outcome: "not-applied" });
  });

  it("`await using` closes the client", async () => {
    let kept: Client;
    {
      await using inner = await connect(server.connectString);
      kept = inner;
    }
    expect(kept.state).toBe("closed");
  });
});

describe("an ensemble", () => {
  it("a session survives when servers of the ensemble are killed, the leader among them", async () => {
    await using ensemble = await startTestEnsemble();
    await using client = await connect(ensemble.connectString, { sessionTimeoutMs: 10_000 });
    await using other = await connect(ensemble.connectString, { sessionTimeoutMs: 10_000 });
    const { sessionId } = client;
    await client.create("/mine", "", { mode: "ephemeral" });
    const watch = await client.watch("/mine");
    const mine = ensemble.servers.find(({ connectString }) => client.server?.startsWith(connectString));
    await mine?.kill();
    await retry(() => client.set("/mine", "1"), { retries: 20, when: isTransient });
    await mine?.start();
    const leader = await ensemble.leader();
    await leader.kill();
    await retry(() => client.set("/mine", "2"), { retries: 20, when: isTransient });
    expect(client.sessionId).toBe(sessionId);
    const seen = await retry(() => other.sync("/mine").then(() => other.get("/mine")), { retries: 20 });
    expect(seen.data.toString()).toBe("2");
    expect((await watch.next()).value).toMatchObject({ type: expect.stringMatching(/gap|changed/) });
  });

  it("a client leaves a server that is no longer in its list", async () => {
    await using ensemble = await startTestEnsemble();
    await using client = await connect(ensemble.connectString);
    const left = ensemble.servers.find(({ connectString }) => client.server?.startsWith(connectString));
    const rest = ensemble.servers.filter((each) => each !== left).map(({ connectString }) => connectString);
    client.updateServers(rest);
    await client.sync();
    expect(rest.some((address) => client.server?.startsWith(address))).toBe(true);
    expect(client.stats.sessions).toBe(1);
  });
});

describe("a create that is protected", () => {
  const how = { mode: "ephemeral", sequential: true, protect: true } as const;

  it("a protected create is applied once although its reply is lost, and has Curator's name", async () => {
    const lost = server.loseNextReply({ opcode: OpCode.create2, session: zk.sessionId });
    const { path, stat } = await zk.create("/member-", "me", how);
    await lost;
    expect(path).toMatch(/^\/_c_[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}-member-\d{10}$/);
    expect(stat.ephemeralOwner).toBe(zk.sessionId);
    expect((await zk.getChildren("/")).children.filter((name) => name.includes("member-"))).toEqual([path.slice(1)]);
  });

  it("a protected create leaves nothing behind when it is given up", async () => {
    const lost = server.loseNextReply({ opcode: OpCode.create2, session: zk.sessionId });
    server.refuseConnections(true);
    const created = zk.create("/member-", "me", { ...how, signal: AbortSignal.timeout(300) });
    await expect(created).rejects.toMatchObject({ code: "ABORTED" });
    await lost;
    server.refuseConnections(false);
    await expect.poll(async () => (await zk.getChildren("/")).children).toEqual(["zookeeper"]);
  });

  /** The operations that any client begins from now on. */
  function operations(): string[] {
    const seen: string[] = [];
    const onStart = (message: unknown) => void seen.push((message as { operation: string }).operation);
    subscribe("rookery:client:call:start", onStart);
    onTestFinished(() => void unsubscribe("rookery:client:call:start", onStart));
    return seen;
  }

  // kills mutation: late-reply-names
  it("a protected create that is given up on a live connection is removed without a search", async () => {
    const seen = operations();
    const removals: Promise<void>[] = [];
    const protect = { onGivenUp: (remove: () => Promise<void>) => void removals.push(remove()) };
    server.pause();
    for (const path of ["/member-", "/missing/member-"])
      await expect(zk.create(path, "", { ...how, protect, timeoutMs: 1 })).rejects.toMatchObject({ code: "TIMEOUT" });
    server.resume();
    await Promise.all(removals);
    expect(seen).toEqual(["create", "create", "delete"]);
    expect((await zk.getChildren("/")).children).toEqual(["zookeeper"]);
  });

  it("a protected create shares one search with the other creates of a broken connection, and they keep their order", async () => {
    const seen = operations();
    void server.loseNextReply({ opcode: OpCode.create2, session: zk.sessionId });
    const created = await Promise.all(Array.from({ length: 50 }, () => zk.create("/member-", "", how)));
    expect(seen.filter((operation) => operation === "getChildren")).toHaveLength(1);
    const numbers = created.map(({ path }) => path.slice(-10));
    expect(numbers).toEqual(numbers.toSorted());
    expect((await zk.getChildren("/")).children).toHaveLength(51);
  });

  it("a protected create keeps its own timeout while it waits for the shared search", async () => {
    void server.loseNextReply({ opcode: OpCode.create2, session: zk.sessionId });
    server.refuseConnections(true);
    const error = await errorOf(zk.create("/member-", "", { ...how, timeoutMs: 300 }));
    expect(error).toMatchObject({ code: "TIMEOUT", outcome: "unknown", operation: "create" });
  });

  it("a protected create refuses an invalid protect option before anything is sent", async () => {
    const wrong = { protect: "yes" } as unknown as { protect: true };
    await expect(zk.create("/a", "", wrong)).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
  });
});

it("clients of one server spread out when servers are added, and no call fails", async () => {
  await using ensemble = await startTestEnsemble();
  const [first] = ensemble.servers.map(({ connectString }) => connectString) as [string];
  const clients = await Promise.all(Array.from({ length: 12 }, () => connect(first)));
  const calls = clients.flatMap((zk) => Array.from({ length: 20 }, () => zk.create("/n-", "", { sequential: true })));
  for (const zk of clients) zk.updateServers(ensemble.connectString);
  await Promise.all(calls);
  await Promise.all(clients.map((zk) => zk.sync()));
  const used = new Set(clients.map(({ server = "" }) => server));
  await Promise.all(clients.map((zk) => zk.close()));
  expect(used.size).toBeGreaterThan(1);
});

it("a DNS name stands for the servers that it currently resolves to", async () => {
  await using ensemble = await startTestEnsemble();
  const asked: string[] = [];
  let servers = ensemble.servers.slice(0, 1);
  const environment: Environment = {
    ...realEnvironment,
    async serversOf(service) {
      asked.push(service);
      return servers.map(({ port }) => ({ host: "127.0.0.1", port }));
    },
  };
  await using zk = await connectIn(environment, "_client._tcp.zk.example.org/app");
  await zk.ensurePath("/");
  expect(zk.server).toContain(`:${servers[0]?.port} `);
  servers = ensemble.servers.slice(1);
  zk.updateServers("dns-srv://zk.example.org");
  await expect.poll(() => zk.stats.connections).toBe(2);
  await zk.create("/a");
  expect(servers.some(({ port }) => zk.server?.includes(`:${port} `))).toBe(true);
  expect(new Set(asked)).toEqual(new Set(["_client._tcp.zk.example.org", "zk.example.org"]));
});

describe("a function that gives the servers", () => {
  it("a function that gives the servers is called before each round of attempts", async () => {
    let asked = 0;
    await using client = await connect(() => {
      asked++;
      return `${server.connectString}`;
    });
    const before = asked;
    await server.dropConnections({ session: client.sessionId });
    await untilState(client, "suspended");
    await client.sync();
    expect(asked).toBeGreaterThan(before);
    expect(() => client.updateServers("other")).toThrow(expect.objectContaining({ code: "BAD_ARGUMENTS" }));
  });

  it("connect times out or is aborted if the function that gives the servers never resolves", async () => {
    const never = () => new Promise<string>(() => {});
    expect(await errorOf(connect(never, { connectTimeoutMs: 20 }))).toMatchObject({ code: "CONNECTION_LOSS" });
    const controller = new AbortController();
    const aborted = errorOf(connect(never, { signal: controller.signal }));
    controller.abort("enough");
    expect(await aborted).toMatchObject({ code: "ABORTED", name: "AbortError", cause: "enough" });
  });
});

it("a reconnect sends the highest zxid of any event, and restores watches from the zxid of the last reply", async () => {
  const greetings: bigint[] = [];
  const relative: bigint[] = [];
  await using fake = await FakeServer.start(async (peer, index) => {
    greetings.push((await peer.grant()).lastZxidSeen);
    const { xid, op, input } = await peer.request();
    if (index > 0) {
      if (op === OpCode.setWatches || op === OpCode.setWatches2) relative.push(input.long());
      peer.reply(xid, { zxid: 9n });
      await peer.answerAll();
      return;
    }
    peer.reply(xid, { zxid: 5n, body: (out) => out.int(0) });
    peer.event(EventType.NodeDeleted, "/a", 8n);
    peer.event(EventType.NodeDeleted, "/a", -1n);
  });
  await using zk = await connect(fake.connectString);
  const watch = await zk.watch("/a");
  await watch.next();
  await watch.next();
  (fake.peers[0] as Peer).socket.destroy();
  expect(await watch.next()).toMatchObject({ value: { type: "gap", reason: "reconnected" } });
  expect(greetings).toEqual([0n, 8n]);
  expect(relative).toEqual([5n]);
});

it("a printed client shows its server, and no secrets", async () => {
  await using own = await connect(server.connectString, { auth: [{ scheme: "digest", credentials: "ann:hidden" }] });
  const shown = inspect({ own }, { depth: 10 });
  expect(shown).toMatch(/Client \{ connected, 127\.0\.0\.1:\d+ .*session 0x[0-9a-f]{16} \}/);
  expect(shown).not.toContain("hidden");
  expect(shown).not.toContain("password");
});
