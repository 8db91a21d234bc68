import { CreateFlag, digestId, OPEN_ACL, OpCode, type Zxid } from "@rookery/protocol/client";
import { stream } from "@rookery/stage/chance";
import { describe, expect, it } from "vitest";
import { Cluster, requests } from "../../../test/cluster.ts";
import { ask, type HandTransport, request, rig } from "../../../test/harness.ts";
import { LIMITS_PATH, type LimitsDocument } from "../../limits-document.ts";
import { SILENT } from "../../logger.ts";
import type { ServerOptions } from "../../options.ts";
import { setLimits } from "../../report/set-limits.ts";

const times = <T>(length: number, make: (n: number) => T) => Array.from({ length }, (_, n) => make(n + 1));
const codes = (client: HandTransport) => client.take().map((waitList) => Number(/err (\S+)/.exec(waitList)?.[1]));
const xids = (client: HandTransport) => client.take().map((waitList) => Number.parseInt(waitList, 10));
const ephemeral = (xid: number) => ask.create(xid, "/e", "", CreateFlag.EPHEMERAL_SEQUENTIAL);
const LOGIN = ask.auth(-4, "digest", "ann:secret");

async function start(limits: LimitsDocument, options: Partial<ServerOptions> = {}) {
  const warnings: object[] = [];
  const logger = { ...SILENT, level: "warn", warn: (fields: object) => warnings.push(fields) };
  const made = await rig({ superDigest: digestId("super:test"), ...options }, undefined, { logger });
  const set = async (target: string, values: object | null) => {
    let isDone = false;
    const setting = setLimits(made.member, target, values).finally(() => {
      isDone = true;
    });
    while (!isDone) await made.runtime.settle();
    await setting;
  };
  for (const [target, values] of Object.entries(limits)) await set(target, values);
  const open = async (address = "10.0.0.1", ...first: Buffer[]) => {
    const client = await made.connect({ address });
    made.send(client, ...first);
    await made.runtime.settle();
    client.take();
    return client;
  };
  return { ...made, set, open, warnings, logger };
}

describe("a rate limit", () => {
  it("a rate limit delays the requests of its clients, in order, and neither their pings nor other clients", async () => {
    const { open, send, runtime, warnings } = await start({ "address:10.0.0.0/24": { requestsPerSecond: 10 } });
    const noisy = await open();
    const quiet = await open("10.0.1.1");
    send(noisy, ...times(30, (n) => ask.get(n, "/")), ask.ping());
    send(quiet, ...times(30, (n) => ask.get(n, "/")));
    expect([xids(noisy), xids(quiet).length]).toEqual([[...times(10, (n) => n), -2], 30]);
    await runtime.advance(1050);
    expect(xids(noisy)).toEqual(times(10, (n) => n + 10));
    expect(warnings).toMatchObject([
      { setting: "requestsPerSecond", address: "10.0.0.1", target: "address:10.0.0.0/24", limit: 10 },
    ]);
  });

  it("a rate limit is shared evenly among the connections of an identity, and a reconnect gains nothing", async () => {
    const { open, send, runtime, member } = await start({ "identity:*": { requestsPerSecond: 20 } });
    const first = await open("10.0.0.1", LOGIN, ...times(20, (n) => ask.get(n, "/")));
    member.connections.closed(first.client);
    const one = await open("10.0.0.2", LOGIN);
    const other = await open("10.0.0.3", LOGIN);
    const bob = await open("10.0.0.2", ask.auth(-4, "digest", "bob:secret"));
    for (const client of [one, other, bob]) send(client, ...times(client === one ? 200 : 20, (n) => ask.get(n, "/")));
    await runtime.advance(1020);
    expect([one, other, bob].map((client) => client.take().length)).toEqual([10, 10, 20]);
  });

  it("a limit on bytes per second counts the replies", async () => {
    const { open, send, runtime } = await start({ "address:10.0.0.1": { bytesPerSecond: "100k" } });
    await open("10.0.0.2", ask.create(1, "/big", "x".repeat(52_000)));
    const reader = await open();
    send(reader, ...times(10, (n) => ask.get(n, "/big")));
    expect(reader.take().length).toBe(2);
    await runtime.advance(2000);
    expect(reader.take().length).toBe(4);
  });

  it("an exhausted rate limit marks all its connections as paced, so that their large requests delay no other", async () => {
    const { open, send, runtime } = await start({ "address:10.0.0.1": { requestsPerSecond: 10 } });
    const clients = [await open(), await open(), await open("10.0.0.2")];
    send(clients[0] as HandTransport, ...times(15, (n) => ask.get(n, "/")));
    expect(clients.map(({ client }) => client.isPaced)).toEqual([true, true, false]);
    await runtime.advance(2000);
    expect(clients.map(({ client }) => client.isPaced)).toEqual([false, false, false]);
  });

  it("a rate limit pauses a client with a long backlog, and releases all clients when it is removed", async () => {
    const { open, send, runtime, set, member } = await start({ "address:*": { requestsPerSecond: 1 } });
    const client = await open();
    expect(send(client, ...times(5000, (n) => ask.exists(n, "/")))).toBe(false);
    const { resumed } = client;
    const { received } = client.client.stats;
    await set("address:*", null);
    await runtime.advance(500);
    expect([client.take().length, client.resumed > resumed]).toEqual([received - 1, true]);
    expect([member.clientLimits.isOn, client.client.meter]).toEqual([false, undefined]);
  });

  // kills mutation: backlog-closes
  it("a rate limit closes a connection whose request has waited for its session timeout", async () => {
    const { open, send, runtime } = await start({ "address:*": { requestsPerSecond: 1 } });
    const client = await open();
    send(client, ...times(30, (n) => ask.exists(n, "/")));
    for (let second = 0; second < 12; second++) {
      await runtime.advance(1000);
      send(client, ask.ping());
    }
    expect(client.closed).toBe("destroyed");
  });

  it("a rate limit does not keep the session of a dead client alive with its backlog", async () => {
    const { open, send, runtime, member } = await start({ "address:*": { requestsPerSecond: 1 } });
    const client = await open();
    send(client, ephemeral(1), ...times(5000, (n) => ask.exists(n + 1, "/")));
    await runtime.advance(9000);
    expect([client.closed, member.base.tree.ephemeralCount]).toEqual(["", 1]);
    await runtime.advance(13_000);
    expect([client.closed, member.base.tree.ephemeralCount]).toEqual(["destroyed", 0]);
  });

  // kills mutation: behind-inbox
  it("under a rate limit, no request is dispatched behind credentials that wait and then fail", async () => {
    const provider = { scheme: "slow", identify: () => new Promise<undefined>(() => {}) };
    const { open, send, runtime, member } = await start(
      { "address:*": { requestsPerSecond: 1 } },
      { authenticationProviders: [provider] },
    );
    for (const scheme of ["slow", "none"]) {
      const client = await open();
      send(client, ask.get(1, "/"), ask.get(2, "/"), ask.auth(-4, scheme, "x"), ask.create(3, "/a"));
      await runtime.advance(8000);
      expect([codes(client), member.base.tree.find("/a")]).toEqual([[0, 0, -115], undefined]);
    }
  });
});

describe("the watches of a chroot", () => {
  it("a chroot's watch limit covers all its connections, but no client that also works outside it", async () => {
    const { open, send, runtime } = await start({ "chroot:/app": { watches: 3 } });
    const one = await open();
    const other = await open();
    const roamer = await open("10.0.0.1", ask.get(1, "/apple"));
    const watch = (client: HandTransport, count: number) => {
      send(client, ...times(count, (n) => ask.exists(n, `/app/${n}`, true)));
      return codes(client);
    };
    expect([watch(one, 2), watch(other, 2), watch(roamer, 4)]).toEqual([
      [-101, -101],
      [-101, -7],
      times(4, () => -101),
    ]);
    send(one, ask.close(9));
    await runtime.settle();
    expect(watch(other, 4)).toEqual([-101, -101, -101, -7]);
  });

  it("restored watches may exceed a chroot's limit, and count towards it", async () => {
    const { open, send } = await start({ "chroot:/app": { watches: 1 } });
    const client = await open();
    const lists = { relativeZxid: 0n as Zxid, dataWatches: [], existWatches: ["/app/a", "/app/b"], childWatches: [] };
    send(client, request(-8, OpCode.setWatches, lists), ask.exists(1, "/app/c", true));
    expect(codes(client)).toEqual([0, -7]);
  });
});

it("the limit on ephemerals counts those in flight and those in a multi", async () => {
  const { open, send, runtime } = await start({ "address:10.0.0.1": { ephemerals: 3 } });
  const client = await open();
  const one = {
    type: OpCode.create,
    request: { path: "/m", data: null, acl: OPEN_ACL, flags: CreateFlag.EPHEMERAL_SEQUENTIAL },
  };
  send(
    client,
    ask.create(1, "/first", "", CreateFlag.EPHEMERAL),
    ephemeral(2),
    request(3, OpCode.multi, { operations: [one, one] }),
    ephemeral(4),
    ephemeral(5),
    ask.create(6, "/stays"),
    ask.delete(7, "/first"),
  );
  await runtime.settle();
  send(client, ephemeral(8), ephemeral(9));
  await runtime.settle();
  expect(codes(client)).toEqual([0, 0, -1, 0, -1, 0, 0, 0, -1]);
});

describe("a refused ephemeral", () => {
  it("a rejected ephemeral keeps the session alive, since a client that sends requests sends no pings", async () => {
    const { open, send, runtime, member } = await start({ "address:*": { ephemerals: 1 } });
    const client = await open("10.0.0.1", ephemeral(1));
    for (let xid = 2; xid <= 30; xid++) {
      send(client, ephemeral(xid));
      await runtime.advance(1000);
    }
    expect([client.closed, member.base.tree.ephemeralCount]).toEqual(["", 1]);
  });

  it("a rejected ephemeral is answered behind the requests that the request throttle holds, and those count", async () => {
    const { open, send, runtime } = await start({ "address:*": { ephemerals: 2 } }, { throttledRequestsMax: 1 });
    const client = await open();
    send(client, ask.create(1, "/a"), ...times(4, (n) => ephemeral(n + 1)));
    await runtime.advance(1000);
    expect(client.take().map((waitList) => /^(\d+).*err (\S+)/.exec(waitList)?.slice(1).map(Number))).toEqual([
      [1, 0],
      [2, 0],
      [3, 0],
      [4, -1],
      [5, -1],
    ]);
  });
});

describe("a connection above the limit", () => {
  it("a connection above its address's limit gets no session, but a session may replace its own connection", async () => {
    const { open, connect, set, member } = await start({});
    const first = await open();
    const second = await open();
    await set("address:*", { connections: 1 });
    const third = await open();
    const elsewhere = await open("10.0.0.2");
    const again = await connect({ id: first.sessionId, password: first.password });
    expect([second, third, elsewhere, again].map(({ closed }) => closed)).toEqual(["", "destroyed", "", ""]);
    expect(member.base.tree.sessions.size).toBe(3);
  });

  it("a connection above its identity's limit is closed when it authenticates, unless it is super", async () => {
    const { open } = await start({ "identity:digest:ann": { connections: 1 } });
    const all = [
      await open("10.0.0.1", LOGIN),
      await open("10.0.0.2", LOGIN),
      await open("10.0.0.2", ask.auth(-4, "digest", "super:test"), LOGIN),
    ];
    expect(all.map(({ closed }) => closed)).toEqual(["", "destroyed", ""]);
  });
});

it.each([1, 2, 3])("under random load, replies keep their order and no limit is exceeded (seed %i)", async (seed) => {
  const chance = stream(seed, "limits");
  const limits = { requestsPerSecond: 100, watches: 20, ephemerals: 10 };
  const { open, send, runtime, member } = await start({ "address:*": limits });
  const clients = [await open(), await open(), await open()];
  const sent = clients.map(() => 0);
  const answered = clients.map((): number[] => []);
  for (let ms = 0; ms < 8000; ms += 50) {
    const at = chance.one([0, 1, 2]);
    for (let left = ms < 3000 ? chance.uniform(0, 20) : 0; left >= 1; left--) {
      const xid = ++(sent[at] as number);
      const frames = [ephemeral(xid), ask.exists(xid, `/w${xid}`, true), ask.set(xid, "/", "x"), ask.get(xid, "/")];
      send(clients[at] as HandTransport, chance.one(frames));
    }
    await runtime.advance(50);
    for (const [n, client] of clients.entries()) answered[n]?.push(...xids(client));
    expect(answered.flat().length).toBeLessThanOrEqual(100 + (ms + 50) / 10);
  }
  expect(answered).toEqual(sent.map((count) => times(count, (n) => n)));
  expect([member.base.tree.watches.count, member.base.tree.ephemeralCount]).toEqual([20, 10]);
});

describe("run-time limits", () => {
  it("run-time limits change the log level and the server's limits, until they are removed", async () => {
    const { set, open, send, logger, member } = await start({
      server: { logLevel: "debug", watchBytesMax: "1m", maxCnxns: 7 },
    });
    const client = await open();
    const watch = () => {
      send(client, ask.exists(1, `/${"x".repeat(1_000_000)}`, true));
      return [...codes(client), logger.level, member.base.options.maxConnections];
    };
    expect(watch()).toEqual([-7, "debug", 7]);
    await set("server", null);
    expect(watch()).toEqual([-101, "warn", 0]);
  });

  it("run-time limits cannot be created, changed or deleted by a client other than super", async () => {
    const { open, send, runtime, set } = await start({});
    const client = await open("10.0.0.1", LOGIN);
    send(client, ask.create(1, LIMITS_PATH, "{}"));
    await set("address:*", { watches: 1 });
    send(client, ask.set(2, LIMITS_PATH, "{}"), ask.delete(3, LIMITS_PATH));
    await runtime.settle();
    expect(codes(client)).toEqual([-102, -102, -102]);
  });

  it("run-time limits survive a write with a syntax error, on all servers and across a restart", async () => {
    const cluster = await Cluster.start({ options: { superDigest: digestId("super:test") } });
    const [follower = 0, other = 0] = cluster.followers;
    const operator = await cluster.open(follower);
    await cluster.ask(operator, ask.auth(-4, "digest", "super:test"));
    const good = { "address:*": { watches: 0 } };
    expect(await cluster.ask(operator, ask.create(1, LIMITS_PATH, "{"))).toEqual(["1: error -8"]);
    await cluster.ask(operator, ask.create(2, LIMITS_PATH, JSON.stringify(good)));
    for (const text of ['{"address:*": {"watches": 5},}', "[]", "null"])
      expect(await cluster.ask(operator, ask.set(3, LIMITS_PATH, text))).toEqual(["3: error -8"]);
    await cluster.ask(operator, requests.multi(4, { type: "set", path: LIMITS_PATH }));
    cluster.crash(other);
    await cluster.restart(other);
    await cluster.untilAllServe();
    const inForce = () => [follower, other, cluster.leader].map((sid) => cluster.member(sid).liveLimits.limits);
    expect(inForce()).toEqual([good, good, good]);
    await cluster.ask(operator, ask.set(5, LIMITS_PATH, ""));
    expect(inForce()).toEqual([{}, {}, {}]);
  });

  it("run-time limits survive malformed data from a leader of an earlier release, and the next change repairs the znode", async () => {
    const { member, runtime, set, warnings } = await start({ "address:*": { watches: 3 } });
    const change = { type: "setData", path: LIMITS_PATH, data: Buffer.from("{"), version: 1 } as const;
    member.base.turn.run(() => member.role.leading?.proposer.proposeOwn(change, 0));
    await runtime.advance(1000);
    expect(warnings).toMatchObject([{ code: "LIMITS_INVALID" }]);
    expect(member.liveLimits.limits).toEqual({ "address:*": { watches: 3 } });
    await set("server", { maxCnxns: 9 });
    expect(member.liveLimits.limits).toEqual({ "address:*": { watches: 3 }, server: { maxCnxns: 9 } });
  });

  it("run-time limits do not lock the operator out", async () => {
    const { set, member } = await start({ "address:*": { connections: 0 } }, { enforceAuthSchemes: ["sasl"] });
    await set("address:*", null);
    expect([member.liveLimits.limits, member.base.tree.sessions.size]).toEqual([{}, 0]);
  });

  it("run-time limits hold on all servers, also after a restart, and concurrent changes are all kept", async () => {
    const cluster = await Cluster.start();
    const [follower = 0, other = 0] = cluster.followers;
    let done = 0;
    void setLimits(cluster.member(follower), "address:*", { watches: 0 }).then(() => done++);
    void setLimits(cluster.member(other), "server", { maxCnxns: 9 }).then(() => done++);
    await cluster.until(() => done === 2);
    cluster.crash(other);
    await cluster.restart(other);
    await cluster.untilAllServe();
    for (const sid of [follower, other, cluster.leader]) {
      expect(cluster.member(sid).liveLimits.limits).toEqual({ "address:*": { watches: 0 }, server: { maxCnxns: 9 } });
      expect(await cluster.ask(await cluster.open(sid), requests.get(1, "/", true))).toEqual(["1: error -7"]);
    }
  });

  // kills mutation: limits-follow-the-log
  // kills mutation: limits-at-start
  // kills mutation: limits-after-snapshot
  it.each(["state", "log", "snapshot"])(
    "stored limits apply to a server's first client: from its %s",
    async (source) => {
      const cluster = await Cluster.start({ ports: { logEntriesKept: 2 } });
      const [late = 0] = cluster.followers;
      if (source === "snapshot") cluster.crash(late);
      let isSet = false;
      void setLimits(cluster.member(cluster.leader), "address:*", { watches: 0 }).then(() => {
        isSet = true;
      });
      await cluster.until(() => isSet);
      if (source === "state") await cluster.stop(late);
      else if (source === "log") cluster.crash(late);
      else {
        const writer = await cluster.open(cluster.leader);
        await cluster.ask(writer, ...times(20, (n) => ask.set(n, "/", "")));
        await cluster.rows(cluster.leader);
      }
      await cluster.restart(late);
      await cluster.until(() => cluster.serves(late));
      expect(cluster.member(cluster.leader).base.stats.metrics.snap_count).toBe(source === "snapshot" ? 1 : 0);
      expect(cluster.member(late).liveLimits.limits).toEqual({ "address:*": { watches: 0 } });
      expect(await cluster.ask(await cluster.open(late), requests.get(1, "/", true))).toEqual(["1: error -7"]);
    },
  );
});
