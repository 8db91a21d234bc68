/** What clients see of several servers, on a clock and a network that the test moves by hand. */
import type { PeerMessage } from "@rookery/protocol/peer";
import { describe, expect, it } from "vitest";
import { Cluster, type ClusterClient, type ClusterOptions, requests } from "../../test/cluster.ts";

const EPHEMERAL = 1;
const SEQUENTIAL = 2;

describe("requests at a follower (specification §3.5)", () => {
  it("a follower answers a write after having applied it, with the leader's zxid", async () => {
    const cluster = await Cluster.start();
    const [follower] = two(cluster.followers);
    const { leader } = cluster;
    const client = await cluster.open(follower);
    cluster.hold(leader, follower);
    expect(await cluster.ask(client, requests.create(1, "/a"))).toEqual([]);
    // The leader and the other follower are a quorum, so the write is done. Only this follower does not know it yet.
    expect(cluster.member(leader).base.tree.find("/a")).toBeDefined();
    cluster.release(leader, follower);
    await cluster.settle();
    expect(client.take()).toEqual(["1: /a"]);
    expect(cluster.member(follower).base.tree.find("/a")).toBeDefined();
    expect(client.zxids.get(1)).toBe(appliedZxid(cluster, leader));
  });

  it("a follower does not acknowledge a write before a quorum has it on its disks", async () => {
    const cluster = await Cluster.start();
    const [follower, other] = two(cluster.followers);
    const client = await cluster.open(follower);
    for (const sid of [follower, other]) cluster.engine(sid).hold();
    expect(await cluster.ask(client, requests.create(1, "/a"))).toEqual([]);
    expect(cluster.member(cluster.leader).base.tree.find("/a")).toBeUndefined();
    cluster.engine(other).release();
    await cluster.settle();
    expect(client.take()).toEqual(["1: /a"]);
    cluster.engine(follower).release();
  });

  it("a follower keeps a session's reads and writes in order, and lets no other session wait for them", async () => {
    const cluster = await Cluster.start();
    const [follower] = two(cluster.followers);
    const client = await cluster.open(follower);
    const other = await cluster.open(follower);
    cluster.hold(cluster.leader, follower);
    client.send(
      requests.create(1, "/a", "one"),
      requests.get(2, "/a"),
      requests.ping(),
      requests.set(3, "/a", "two"),
      requests.get(4, "/a"),
      requests.get(5, "/missing"),
    );
    await cluster.settle();
    expect(client.take()).toEqual([]);
    expect(await cluster.ask(other, requests.get(1, "/a"))).toEqual(["1: error -101"]);
    cluster.release(cluster.leader, follower);
    await cluster.settle();
    expect(client.take()).toEqual(["1: /a", '2: "one"', "-2: ok", "3: ok", '4: "two"', "5: error -101"]);
  });

  it("a follower sends the event before any reply that shows the change", async () => {
    const cluster = await Cluster.start();
    const [follower] = two(cluster.followers);
    const writer = await cluster.open(cluster.leader);
    const watcher = await cluster.open(follower);
    await cluster.ask(writer, requests.create(1, "/a", "old"));
    expect(await cluster.ask(watcher, requests.get(1, "/a", true))).toEqual(['1: "old"']);
    cluster.hold(cluster.leader, follower);
    expect(await cluster.ask(writer, requests.set(2, "/a", "new"))).toEqual(["2: ok"]);
    // Neither the change nor the event has arrived here yet.
    expect(await cluster.ask(watcher, requests.get(2, "/a"))).toEqual(['2: "old"']);
    cluster.release(cluster.leader, follower);
    expect(await cluster.ask(watcher, requests.create(3, "/b"), requests.get(4, "/a"))).toEqual([
      "event 3 /a",
      "3: /b",
      '4: "new"',
    ]);
  });

  it("a follower sends a writer its own event before its reply", async () => {
    const cluster = await Cluster.start();
    const [follower] = two(cluster.followers);
    const client = await cluster.open(follower);
    await cluster.ask(client, requests.exists(1, "/a", true));
    expect(await cluster.ask(client, requests.create(2, "/a"))).toEqual(["event 1 /a", "2: /a"]);
  });

  it("a follower shows another server's earlier write after a sync, and need not without one", async () => {
    const cluster = await Cluster.start();
    const [follower] = two(cluster.followers);
    const writer = await cluster.open(cluster.leader);
    const reader = await cluster.open(follower);
    cluster.hold(cluster.leader, follower);
    expect(await cluster.ask(writer, requests.create(1, "/a"))).toEqual(["1: /a"]);
    expect(await cluster.ask(reader, requests.exists(1, "/a"))).toEqual(["1: error -101"]);
    expect(await cluster.ask(reader, requests.sync(2), requests.exists(3, "/a"))).toEqual([]);
    cluster.release(cluster.leader, follower);
    await cluster.settle();
    expect(reader.take()).toEqual(["2: ok", "3: ok"]);
  });

  it("a follower answers a sync after the writes before it, and before those after it", async () => {
    const cluster = await Cluster.start();
    const [follower] = two(cluster.followers);
    const client = await cluster.open(follower);
    const answers = await cluster.ask(
      client,
      requests.create(1, "/a", "1"),
      requests.sync(2),
      requests.get(3, "/a"),
      requests.set(4, "/a", "2"),
      requests.sync(5),
      requests.get(6, "/a"),
    );
    expect(answers).toEqual(["1: /a", "2: ok", '3: "1"', "4: ok", "5: ok", '6: "2"']);
  });

  it("sequential znodes get their numbers from one sequence, whichever server takes the request", async () => {
    const cluster = await Cluster.start();
    const clients = await everywhere(cluster);
    await cluster.ask(clients[0] as ClusterClient, requests.create(1, "/queue"));
    for (const client of clients)
      client.send(requests.create(2, "/queue/n-", "", SEQUENTIAL), requests.create(3, "/queue/n-", "", SEQUENTIAL));
    await cluster.settle();
    const made = clients.flatMap((client) => client.take().map((line) => line.slice(3)));
    expect(made.sort()).toEqual([0, 1, 2, 3, 4, 5].map((n) => `/queue/n-000000000${n}`));
  });

  it("a forwarded multi is applied completely or not at all", async () => {
    const cluster = await Cluster.start();
    const [follower] = two(cluster.followers);
    const client = await cluster.open(follower);
    const whole = requests.multi(1, { type: "create", path: "/a" }, { type: "create", path: "/a/b" });
    expect(await cluster.ask(client, whole)).toEqual(["1: 1:0 1:0"]);
    const part = requests.multi(2, { type: "set", path: "/a" }, { type: "delete", path: "/missing" });
    expect(await cluster.ask(client, part)).toEqual(["2: error 0 error -101"]);
    for (const sid of cluster.sids) {
      const { tree } = cluster.member(sid).base;
      expect(tree.find("/a/b"), `server ${sid}`).toBeDefined();
      expect(tree.find("/a")?.version, `server ${sid}`).toBe(0);
    }
  });

  it("only one of two servers' clients can create the same znode", async () => {
    const cluster = await Cluster.start();
    const clients = await Promise.all(cluster.followers.map((sid) => cluster.open(sid)));
    for (const client of clients) client.send(requests.create(1, "/lock", "", EPHEMERAL));
    await cluster.settle();
    const answers = clients.flatMap((client) => client.take());
    expect(answers.sort()).toEqual(["1: /lock", "1: error -110"]);
  });

  it("the leader checks permissions with the identities that the client proved to the follower", async () => {
    const cluster = await Cluster.start();
    const [follower, other] = two(cluster.followers);
    const owner = await cluster.open(follower);
    const stranger = await cluster.open(other);
    const made = await cluster.ask(
      owner,
      requests.auth(-4, "digest", "owner:secret"),
      requests.createPrivate(1, "/mine"),
    );
    expect(made).toEqual(["-4: ok", "1: /mine"]);
    expect(await cluster.ask(stranger, requests.set(1, "/mine", "x"))).toEqual(["1: error -102"]);
    expect(await cluster.ask(owner, requests.set(2, "/mine", "x"))).toEqual(["2: ok"]);
    const again = await cluster.ask(
      stranger,
      requests.auth(-4, "digest", "owner:secret"),
      requests.set(2, "/mine", "y"),
    );
    expect(again).toEqual(["-4: ok", "2: ok"]);
  });

  it("closeSession at a follower ends the session and its ephemerals on every server", async () => {
    const cluster = await Cluster.start();
    const [follower] = two(cluster.followers);
    const client = await cluster.open(follower);
    await cluster.ask(client, requests.create(1, "/e", "", EPHEMERAL));
    expect(await cluster.ask(client, requests.close(2))).toEqual(["2: ok"]);
    expect(client.closed).toBe("ended");
    for (const sid of cluster.sids) {
      expect(cluster.member(sid).base.tree.find("/e"), `server ${sid}`).toBeUndefined();
      expect(cluster.member(sid).sessions.all.has(client.sessionId), `server ${sid}`).toBe(false);
    }
  });

  it("every server shows the same configuration at /zookeeper/config", async () => {
    const cluster = await Cluster.start({ voters: 3, observers: 1 });
    for (const client of await everywhere(cluster)) {
      expect(await cluster.ask(client, requests.get(1, "/zookeeper/config"))).toEqual([
        `1: ${JSON.stringify(
          [
            "server.1=10.0.0.1:2888:3888:participant;0.0.0.0:2181",
            "server.2=10.0.0.2:2888:3888:participant;0.0.0.0:2181",
            "server.3=10.0.0.3:2888:3888:participant;0.0.0.0:2181",
            "server.4=10.0.0.4:2888:3888:observer;0.0.0.0:2181",
            "version=0",
          ].join("\n"),
        )}`,
      ]);
    }
  });

  // kills mutation: send-held-writes
  it("a follower forwards no more at a time than the connection has capacity for, however many clients write", async () => {
    const cluster = await Cluster.start({ ports: { bounds: { forwardedBytesMax: 2000 } } });
    const [follower] = two(cluster.followers);
    const clients = [];
    for (let i = 0; i < 20; i++) clients.push(await cluster.open(follower));
    let sent = 0;
    cluster.network.pass = (message) => {
      if (message.type === "forward") sent += message.requests.length;
      return message;
    };
    cluster.hold(follower, cluster.leader);
    for (const [at, client] of clients.entries()) {
      client.send(requests.create(1, `/n${at}`, "d".repeat(900)));
      await cluster.settle();
    }
    expect(sent).toBe(3);
    cluster.release(follower, cluster.leader);
    await cluster.settle();
    expect(clients.map((client) => client.take())).toEqual(clients.map((_, at) => [`1: /n${at}`]));
  });

  it("a follower answers in order what the leader decides over several turns", async () => {
    const cluster = await Cluster.start({ ports: { bounds: { decidedMax: 1 } } });
    const here = await cluster.open(cluster.leader);
    const there = await cluster.open(two(cluster.followers)[0]);
    const names = Array.from({ length: 20 }, (_, n) => n + 1);
    there.send(...names.map((n) => requests.create(n, `/f${n}`)));
    await cluster.settle();
    here.send(...names.map((n) => requests.create(n, `/l${n}`)));
    await cluster.until(() => there.lines.length === 20 && here.lines.length === 20);
    expect(there.take()).toEqual(names.map((n) => `${n}: /f${n}`));
    expect(here.take()).toEqual(names.map((n) => `${n}: /l${n}`));
  });

  it("a follower does not revalidate a session behind other clients' writes once its client has moved to another server", async () => {
    const cluster = await Cluster.start({ ports: { bounds: { forwardedBytesMax: 0 } } });
    const [follower, other] = two(cluster.followers);
    const writer = await cluster.open(follower);
    const client = await cluster.open(other);
    cluster.hold(follower, cluster.leader);
    writer.send(requests.create(1, "/a"));
    await cluster.settle();
    const moving = await cluster.connect(follower, { session: client });
    await cluster.advance(3000);
    expect(moving.closed).toBe("destroyed");
    const stayed = await cluster.open(other, { session: client });
    cluster.release(follower, cluster.leader);
    await cluster.settle();
    expect(writer.take()).toEqual(["1: /a"]);
    expect(await cluster.ask(stayed, requests.create(1, "/b"))).toEqual(["1: /b"]);
  });

  it("a follower answers every request, also when the leader cannot propose for a while", async () => {
    const cluster = await Cluster.start({ options: { globalOutstandingLimit: 10 } });
    const clients = await everywhere(cluster);
    const count = 200;
    for (const client of clients) {
      for (let xid = 1; xid <= count; xid++) client.send(requests.create(xid, `/n${client.sid}-${xid}`));
    }
    await cluster.settle();
    for (const client of clients) {
      const answers = client.take();
      expect(answers).toHaveLength(count);
      expect(answers.at(-1)).toBe(`${count}: /n${client.sid}-${count}`);
    }
  });
});

describe("sessions in an ensemble (specification §2)", () => {
  it("a session that was opened at a follower is known to all servers", async () => {
    const cluster = await Cluster.start();
    const [follower] = two(cluster.followers);
    const { sessionId } = await cluster.open(follower, { timeoutMs: 7000 });
    expect(Number(sessionId >> 56n)).toBe(follower);
    for (const sid of cluster.sids) {
      expect(cluster.member(sid).base.tree.sessions.get(sessionId)?.timeoutMs, `server ${sid}`).toBe(7000);
    }
  });

  // kills mutation: skip-used-session-ids
  it("a session id is not reused, though the clock is set back over a restart and another server gave the last id", async () => {
    const cluster = await Cluster.start();
    const [follower, other] = two(cluster.followers);
    const { startedMs } = cluster.member(follower).base;
    const first = await cluster.open(follower);
    expect(await cluster.ask(first, requests.close(1))).toEqual(["1: ok"]);
    await cluster.open(other);
    // The next start reads the state, and no entry that mentions the first session.
    await cluster.rows(follower);
    cluster.crash(follower);
    cluster.runtime.wallMs = () => startedMs;
    await cluster.restart(follower);
    await cluster.untilAllServe();
    expect((await cluster.open(follower)).sessionId).not.toBe(first.sessionId);
  });

  it("a restarted server does not reuse the id of a session whose creation is not committed yet", async () => {
    const cluster = await Cluster.start();
    const [follower, other] = two(cluster.followers);
    const { startedMs } = cluster.member(follower).base;
    const disks = [cluster.leader, other].map((sid) => cluster.engine(sid));
    for (const disk of disks) disk.hold();
    await cluster.connect(follower);
    await cluster.settle();
    cluster.crash(follower);
    cluster.runtime.wallMs = () => startedMs;
    await cluster.restart(follower);
    await cluster.until(() => cluster.serves(follower));
    const second = await cluster.connect(follower);
    await cluster.settle();
    for (const disk of disks) disk.release();
    await cluster.settle();
    expect(second.closed).toBe("destroyed");
    await cluster.open(follower);
    expect(cluster.member(follower).base.tree.sessions.size).toBe(2);
  });

  it("a session moves with its client: the old server still reads for it, and only the new one writes", async () => {
    const cluster = await Cluster.start();
    const [first, second] = two(cluster.followers);
    const old = await cluster.open(first);
    await cluster.ask(old, requests.create(1, "/e", "mine", EPHEMERAL));
    const moved = await cluster.open(second, { session: old });
    expect(moved.sessionId).toBe(old.sessionId);
    expect(await cluster.ask(old, requests.get(2, "/e"), requests.ping())).toEqual(['2: "mine"', "-2: ok"]);
    expect(old.closed).toBe("");
    expect(await cluster.ask(old, requests.create(3, "/stale"))).toEqual([]);
    expect(old.closed).toBe("destroyed");
    expect(await cluster.ask(moved, requests.exists(1, "/stale"), requests.set(2, "/e", "x"))).toEqual([
      "1: error -101",
      "2: ok",
    ]);
    for (const sid of cluster.sids) expect(cluster.member(sid).base.tree.find("/stale")).toBeUndefined();
  });

  it("a multi from a moved session's old server is refused, too", async () => {
    const cluster = await Cluster.start();
    const [first, second] = two(cluster.followers);
    const old = await cluster.open(first);
    await cluster.open(second, { session: old });
    expect(await cluster.ask(old, requests.multi(1, { type: "create", path: "/stale" }))).toEqual([]);
    expect(old.closed).toBe("destroyed");
    expect(cluster.member(cluster.leader).base.tree.find("/stale")).toBeUndefined();
  });

  it("a session is renewed again at a server where an old connection has tried to close it", async () => {
    const cluster = await Cluster.start();
    const [first, second] = two(cluster.followers);
    const old = await cluster.open(first);
    const moved = await cluster.open(second, { session: old });
    expect(await cluster.ask(old, requests.close(1))).toEqual([]);
    expect(old.closed).toBe("destroyed");
    expect(await cluster.ask(moved, requests.create(1, "/a"))).toEqual(["1: /a"]);
    const back = await cluster.open(first, { session: old });
    expect(await cluster.ask(back, requests.set(1, "/a", "x"), requests.get(2, "/a"))).toEqual(["1: ok", '2: "x"']);
  });

  it("the leader closes its connection of a session that moves to another server", async () => {
    const cluster = await Cluster.start();
    const [follower] = two(cluster.followers);
    const old = await cluster.open(cluster.leader);
    const moved = await cluster.open(follower, { session: old });
    expect(old.closed).toBe("destroyed");
    expect(await cluster.ask(moved, requests.create(1, "/a"))).toEqual(["1: /a"]);
  });

  it("a session moves back and forth", async () => {
    const cluster = await Cluster.start();
    const [first, second] = two(cluster.followers);
    let client = await cluster.open(first);
    for (const sid of [second, cluster.leader, first, first, cluster.leader]) {
      client = await cluster.open(sid, { session: client });
      expect(await cluster.ask(client, requests.set(1, "/", `${sid}`)), `server ${sid}`).toEqual(["1: ok"]);
    }
  });

  it("a wrong session password is refused at every server", async () => {
    const cluster = await Cluster.start();
    const { sessionId } = await cluster.open(cluster.leader);
    for (const sid of cluster.sids) {
      const client = await cluster.connect(sid, { session: { sessionId, password: new Uint8Array(16) } });
      expect(client.take(), `server ${sid}`).toEqual(["refused"]);
      expect(client.closed, `server ${sid}`).toBe("ended");
      expect(client.timeoutMs).toBe(0);
    }
  });

  it("an unknown or expired session is refused at every server", async () => {
    const cluster = await Cluster.start();
    const [follower] = two(cluster.followers);
    const expired = await cluster.open(follower, { timeoutMs: 2000 });
    await cluster.advance(4000);
    const closed = await cluster.open(follower);
    await cluster.ask(closed, requests.close(1));
    for (const session of [expired, closed]) {
      for (const sid of cluster.sids) {
        const client = await cluster.connect(sid, { session });
        expect(client.take(), `server ${sid}`).toEqual(["refused"]);
        expect(client.closed, `server ${sid}`).toBe("ended");
      }
    }
  });

  it("a follower's reports keep a session alive, while a silent session beside it expires", async () => {
    const cluster = await Cluster.start();
    const [follower, other] = two(cluster.followers);
    const heard = await cluster.open(follower, { timeoutMs: 2000 });
    const silent = await cluster.open(other, { timeoutMs: 2000 });
    await cluster.ask(heard, requests.create(1, "/heard", "", EPHEMERAL));
    await cluster.ask(silent, requests.create(1, "/silent", "", EPHEMERAL));
    for (let at = 0; at < 10; at++) {
      expect(await cluster.ask(heard, requests.ping())).toEqual(["-2: ok"]);
      await cluster.advance(1000);
    }
    expect(heard.closed).toBe("");
    // The connection is closed without a frame, on the server that held it.
    expect(silent.closed).toBe("destroyed");
    expect(silent.take()).toEqual([]);
    for (const sid of cluster.sids) {
      const { tree, stats } = cluster.member(sid).base;
      expect(tree.find("/heard"), `server ${sid}`).toBeDefined();
      expect(tree.find("/silent"), `server ${sid}`).toBeUndefined();
      expect(stats.metrics.stale_sessions_expired, `server ${sid}`).toBe(sid === cluster.leader ? 1 : 0);
    }
  });

  // kills mutation: expiry-waits-for-follower
  it("a session does not expire while its unreachable follower may still answer the client", async () => {
    const timeoutMs = 400;
    const cluster = await Cluster.start({ options: { tickTimeMs: 200 } });
    const { leader, runtime } = cluster;
    const [follower] = two(cluster.followers);
    const client = await cluster.open(follower, { timeoutMs });
    cluster.hold(follower, leader);
    let answeredMs = 0;
    await cluster.until(() => {
      if (client.take().length > 0) answeredMs = runtime.ms;
      if (client.closed === "") client.send(requests.ping());
      return !cluster.member(leader).sessions.all.has(client.sessionId);
    });
    expect(answeredMs).toBeGreaterThan(0);
    expect(runtime.ms - answeredMs).toBeGreaterThanOrEqual(timeoutMs);
  });

  it("a session expires between its timeout and a tick later", async () => {
    const cluster = await Cluster.start();
    const [follower] = two(cluster.followers);
    const client = await cluster.open(follower, { timeoutMs: 5000 });
    const livedMs = await cluster.until(() => client.closed !== "");
    expect(livedMs).toBeGreaterThanOrEqual(5000);
    // The leader hears of the client with the next touch, half a tick later, and looks for expired sessions eight times
    // per tick.
    expect(livedMs).toBeLessThanOrEqual(5000 + 500 + 1000 + 125);
  });

  it("a resumed session gets the timeout that the client asks for now", async () => {
    const cluster = await Cluster.start();
    const [first, second] = two(cluster.followers);
    const client = await cluster.open(first, { timeoutMs: 4000 });
    const moved = await cluster.open(second, { session: client, timeoutMs: 15_000 });
    expect(moved.timeoutMs).toBe(15_000);
    await cluster.advance(12_000);
    expect(moved.closed).toBe("");
    await cluster.advance(5000);
    expect(moved.closed).toBe("destroyed");
  });

  // The missing leader may answer a client for two election timeouts, who trusts that for two thirds of its timeout.
  it.each([
    { timeoutMs: 15_000, endMs: 15_000 },
    { timeoutMs: 6000, endMs: 8000 },
  ])("under a new leader, a session of $timeoutMs ms ends after $endMs ms", async ({ timeoutMs, endMs }) => {
    const cluster = await Cluster.start();
    const [follower] = two(cluster.followers);
    const client = await cluster.open(follower, { timeoutMs });
    await cluster.ask(client, requests.create(1, "/e", "", EPHEMERAL));
    await cluster.advance(timeoutMs - 1000);
    cluster.crash(cluster.leader);
    await cluster.untilAllServe();
    const there = () => cluster.member(cluster.leader).base.tree.find("/e") !== undefined;
    await cluster.advance(endMs - 500);
    expect(there()).toBe(true);
    await cluster.advance(2000);
    expect(there()).toBe(false);
  });

  it("a server refuses a client that has seen a later zxid", async () => {
    const cluster = await Cluster.start();
    const [follower] = two(cluster.followers);
    const writer = await cluster.open(cluster.leader);
    cluster.hold(cluster.leader, follower);
    await cluster.ask(writer, requests.create(1, "/a"));
    const early = await cluster.connect(follower, { session: writer, lastZxidSeen: writer.lastZxid });
    expect(early.take()).toEqual([]);
    expect(early.closed).toBe("destroyed");
    cluster.release(cluster.leader, follower);
    await cluster.settle();
    await cluster.open(follower, { session: writer, lastZxidSeen: writer.lastZxid });
  });
});

describe("when the leader dies (specification §12)", () => {
  it("when the leader dies, only its own clients are dropped, and all sessions go on with their ephemerals", async () => {
    const cluster = await Cluster.start();
    const clients = await everywhere(cluster);
    for (const client of clients) await cluster.ask(client, requests.create(1, `/e${client.sid}`, "", EPHEMERAL));
    const dead = cluster.leader;
    cluster.crash(dead);
    await cluster.untilAllServe();
    expect(clients.map(({ closed }) => closed)).toEqual(clients.map(({ sid }) => (sid === dead ? "destroyed" : "")));
    for (const [at, client] of clients.entries()) {
      const sid = cluster.others(dead)[at % 2] as number;
      const again = await cluster.open(sid, { session: client, lastZxidSeen: client.lastZxid });
      expect(await cluster.ask(again, requests.set(1, `/e${client.sid}`, "x"), requests.children(2, "/"))).toEqual([
        "1: ok",
        "2: e1 e2 e3 zookeeper",
      ]);
    }
  });

  it("acknowledged writes survive the leader's death, under a new epoch", async () => {
    const cluster = await Cluster.start();
    const [follower] = two(cluster.followers);
    const client = await cluster.open(follower);
    await cluster.ask(client, requests.create(1, "/a", "kept"));
    const dead = cluster.leader;
    const epoch = client.lastZxid >> 32n;
    cluster.crash(dead);
    await cluster.untilAllServe();
    for (const sid of cluster.others(dead)) {
      const reader = await cluster.open(sid);
      expect(await cluster.ask(reader, requests.get(1, "/a"))).toEqual(['1: "kept"']);
      expect(reader.lastZxid >> 32n).toBeGreaterThan(epoch);
    }
  });

  it("acknowledged writes survive a crash of all servers", async () => {
    const cluster = await Cluster.start();
    const [follower] = two(cluster.followers);
    const client = await cluster.open(follower);
    for (let xid = 1; xid <= 5; xid++) await cluster.ask(client, requests.create(xid, `/a${xid}`));
    await cluster.ask(client, requests.create(6, "/e", "", EPHEMERAL));
    for (const sid of cluster.sids) cluster.crash(sid);
    for (const sid of cluster.sids) await cluster.restart(sid);
    await cluster.untilAllServe();
    const again = await cluster.open(follower, { session: client, lastZxidSeen: client.lastZxid });
    expect(await cluster.ask(again, requests.children(1, "/"))).toEqual(["1: a1 a2 a3 a4 a5 e zookeeper"]);
  });

  it("a write that only the cut-off leader has is gone afterwards, and was never acknowledged", async () => {
    const cluster = await Cluster.start();
    const old = cluster.leader;
    const client = await cluster.open(old);
    cluster.isolate(old);
    expect(await cluster.ask(client, requests.create(1, "/lost"))).toEqual([]);
    await cluster.until(() => cluster.leader !== old && cluster.leader !== 0);
    const writer = await cluster.open(cluster.leader);
    expect(await cluster.ask(writer, requests.create(1, "/kept"))).toEqual(["1: /kept"]);
    await cluster.advance(3000);
    cluster.heal();
    await cluster.untilAllServe();
    expect(client.take()).toEqual([]);
    for (const reader of await everywhere(cluster))
      expect(await cluster.ask(reader, requests.children(1, "/"))).toEqual(["1: kept zookeeper"]);
  });

  it("a leader that is cut off steps down within the election timeout and answers nobody", async () => {
    const cluster = await Cluster.start();
    const old = cluster.leader;
    const client = await cluster.open(old);
    // The connections stay open, but nothing arrives.
    for (const sid of cluster.others(old)) {
      cluster.hold(sid, old);
      cluster.hold(old, sid);
    }
    const gaveUpMs = await cluster.until(() => !cluster.serves(old));
    expect(gaveUpMs).toBeLessThanOrEqual(2500);
    await cluster.until(() => client.closed === "destroyed", 700);
    const late = await cluster.connect(old);
    expect(late.take()).toEqual([]);
    expect(late.closed).toBe("destroyed");
  });

  it("a leader that is cut off closes every one of many connections", async () => {
    const cluster = await Cluster.start();
    const clients: ClusterClient[] = [];
    for (let n = 0; n < 450; n++) clients.push(await cluster.open(cluster.leader));
    cluster.isolate(cluster.leader);
    await cluster.until(() => clients.every(({ closed }) => closed === "destroyed"), 5000);
  });

  // kills mutation: leader-lease
  it("a leader that was paused answers nobody before it knows whether it still leads", async () => {
    const cluster = await Cluster.start();
    const old = cluster.leader;
    const client = await cluster.open(old);
    const session = await cluster.open(old);
    for (const sid of cluster.others(old)) cluster.hold(sid, old);
    cluster.runtime.stall(10_000);
    client.send(requests.ping(), requests.exists(1, "/"));
    const back = await cluster.connect(old, { session });
    await cluster.until(() => !cluster.serves(old) && client.closed !== "");
    expect([client.take(), back.take()]).toEqual([[], []]);
    expect([client.closed, back.closed]).toEqual(["destroyed", "destroyed"]);
  });

  it("a sync at a leader that is cut off is not answered", async () => {
    const cluster = await Cluster.start();
    const old = cluster.leader;
    const client = await cluster.open(old);
    for (const sid of cluster.others(old)) cluster.hold(sid, old);
    expect(await cluster.ask(client, requests.sync(1), requests.exists(2, "/"))).toEqual([]);
    await cluster.until(() => client.closed !== "");
    expect(client.take()).toEqual([]);
  });

  it("requests in flight when the leader dies are answered once, and applied once", async () => {
    const cluster = await Cluster.start();
    const [follower, other] = two(cluster.followers);
    const client = await cluster.open(follower);
    await cluster.ask(client, requests.create(1, "/queue"));
    const dead = cluster.leader;
    cluster.hold(dead, follower);
    for (let xid = 2; xid < 12; xid++) client.send(requests.create(xid, "/queue/n-", "", SEQUENTIAL));
    await cluster.settle();
    cluster.crash(dead);
    await cluster.untilAllServe();
    expect([client.take().length, client.closed]).toEqual([10, ""]);
    const reader = await cluster.open(other);
    // The other follower has all of the writes. They were committed, whoever leads now.
    const [line] = await cluster.ask(reader, requests.children(1, "/queue"));
    expect(line?.split(" ").slice(1)).toHaveLength(10);
  });

  it("a stopped leader hands over without anybody waiting for a timeout", async () => {
    const cluster = await Cluster.start();
    const old = cluster.leader;
    const client = await cluster.open(old);
    await cluster.ask(client, requests.create(1, "/e", "kept", EPHEMERAL));
    let handedTo = 0;
    cluster.network.pass = (message, _from, to) => {
      if (message.type === "transferLead") handedTo = to;
      return message;
    };
    const begunMs = cluster.runtime.ms;
    await cluster.stop(old);
    await cluster.untilAllServe();
    expect(cluster.leader).toBe(handedTo);
    expect(cluster.runtime.ms - begunMs).toBeLessThan(200);
    const again = await cluster.open(cluster.leader, { session: client, lastZxidSeen: client.lastZxid });
    expect(await cluster.ask(again, requests.get(1, "/e"))).toEqual(['1: "kept"']);
    await cluster.restart(old);
    await cluster.untilAllServe();
    expect(cluster.leader).not.toBe(old);
    expect(again.closed).toBe("");
  });

  it("a follower that stops or crashes disturbs nobody but its own clients", async () => {
    const cluster = await Cluster.start();
    const [first, second] = two(cluster.followers);
    const own = await cluster.open(first);
    const others = await cluster.open(second);
    await cluster.stop(first);
    expect(own.closed).toBe("ended");
    expect(await cluster.ask(others, requests.create(1, "/a"))).toEqual(["1: /a"]);
    await cluster.restart(first);
    await cluster.untilAllServe();
    const again = await cluster.open(first, { session: own });
    expect(await cluster.ask(again, requests.get(1, "/a"))).toEqual(['1: ""']);
    cluster.crash(first);
    expect(await cluster.ask(others, requests.create(2, "/b"))).toEqual(["2: /b"]);
    await cluster.restart(first);
    await cluster.untilAllServe();
    expect(others.closed).toBe("");
    const last = await cluster.open(first, { session: own });
    expect(await cluster.ask(last, requests.get(1, "/b"))).toEqual(['1: ""']);
  });
});

describe("servers that are not equally fast", () => {
  // kills mutation: resume-on-capacity, proposal-bytes
  it("servers of unequal speed answer every forwarded write, also one that fits only an empty log", async () => {
    const cluster = await Cluster.start({ ports: { limits: { uncommittedBytes: 500 } } });
    const client = await cluster.open(two(cluster.followers)[0]);
    const writes = [10, 300, 400, 10, 450, 2000, 10].map((bytes, at) =>
      requests.create(at + 1, `/n${at + 1}`, "x".repeat(bytes)),
    );
    const answers = await cluster.ask(client, ...writes);
    expect(answers).toEqual(["1: /n1", "2: /n2", "3: /n3", "4: /n4", "5: /n5", "6: error -8", "7: /n7"]);
  });

  // kills mutation: empty-request-bytes
  it("a closeSession, which has no body, is applied while the log is full to the last byte", async () => {
    const cluster = await Cluster.start({ ports: { limits: { uncommittedBytes: 500 } } });
    // The entry of one of these writes has exactly 500 bytes.
    for (let bytes = 440; bytes < 480; bytes++) {
      const client = await cluster.open(two(cluster.followers)[0]);
      const answers = await cluster.ask(client, requests.set(1, "/", "x".repeat(bytes)), requests.close(2));
      expect(answers).toEqual([expect.not.stringContaining("error"), "2: ok"]);
    }
  });

  it("the ensemble goes on serving when a follower has a slow disk", async () => {
    const cluster = await Cluster.start();
    const [slow, other] = two(cluster.followers);
    const client = await cluster.open(other, { timeoutMs: 20_000 });
    cluster.engine(slow).hold();
    for (let xid = 1; xid <= 50; xid++) await cluster.ask(client, requests.create(xid, `/n${xid}`));
    // This is long enough for each member to commit its state.
    await cluster.advance(12_000);
    expect(await cluster.ask(client, requests.create(51, "/n51"))).toEqual(["51: /n51"]);
    cluster.engine(slow).release();
    await cluster.settle();
    expect(cluster.sids.map((sid) => cluster.failure(sid))).toEqual([undefined, undefined, undefined]);
    expect(cluster.engine(slow).log.last.index).toBe(cluster.member(slow).replication.core.last.index);
  });

  it("no session is lost and no reply is mixed up while the leader still reads its log", async () => {
    const cluster = await Cluster.start();
    const [first, second] = two(cluster.followers);
    const clients = [await cluster.open(first), await cluster.open(second)];
    for (let xid = 1; xid <= 20; xid++)
      await cluster.ask(clients[0] as ClusterClient, requests.create(xid, `/n${xid}`));
    const { leader } = cluster;
    for (const sid of cluster.sids) cluster.crash(sid);
    await cluster.restart(leader);
    slowDown(cluster, leader, 500);
    for (const sid of cluster.others(leader)) await cluster.restart(sid);
    await cluster.until(() => cluster.followers.length === 2);
    const again = await Promise.all(clients.map((client) => cluster.connect(client.sid, { session: client })));
    for (const [at, client] of again.entries()) client.send(requests.create(1, `/of${at}`), requests.get(2, "/n20"));
    const fresh = await cluster.connect(first);
    fresh.send(requests.create(1, "/fresh"));
    await cluster.advance(1000);
    expect(cluster.leader).toBe(leader);
    expect(again.map((client) => client.take())).toEqual([
      ["opened", "1: /of0", '2: ""'],
      ["opened", "1: /of1", '2: ""'],
    ]);
    expect(fresh.take()).toEqual(["opened", "1: /fresh"]);
    for (const sid of cluster.sids) {
      for (const path of ["/of0", "/of1", "/fresh"])
        expect(cluster.member(sid).base.tree.find(path), path).toBeDefined();
    }
  });

  it("no client waits for a request that a leader could not hold while it read its log", async () => {
    const cluster = await Cluster.start({ ports: { bounds: { earlyMax: 0 } } });
    const [follower] = two(cluster.followers);
    const writer = await cluster.open(follower);
    for (let xid = 1; xid <= 20; xid++) await cluster.ask(writer, requests.create(xid, `/n${xid}`));
    const { leader } = cluster;
    for (const sid of cluster.sids) cluster.crash(sid);
    await cluster.restart(leader);
    slowDown(cluster, leader, 500);
    for (const sid of cluster.others(leader)) await cluster.restart(sid);
    await cluster.until(() => cluster.followers.length === 2);
    expect(cluster.leader).toBe(0);
    const client = await cluster.connect(follower);
    expect([client.take(), client.closed]).toEqual([[], "destroyed"]);
    await cluster.until(() => cluster.leader === leader);
    expect(await cluster.ask(await cluster.open(follower), requests.create(1, "/a"))).toEqual(["1: /a"]);
  });

  it("servers of unequal speed stop cleanly while clients go on writing", async () => {
    const cluster = await Cluster.start();
    const [follower] = two(cluster.followers);
    const client = await cluster.open(follower);
    const old = cluster.leader;
    for (let xid = 1; xid <= 50; xid++) client.send(requests.create(xid, `/n${xid}`));
    await cluster.stop(old);
    await cluster.untilAllServe();
    expect(cluster.failure(old)).toBeUndefined();
    const answered = client.take();
    const again = await cluster.open(follower, { session: client, lastZxidSeen: client.lastZxid });
    for (const line of answered) {
      const path = line.slice(line.indexOf("/"));
      expect(await cluster.ask(again, requests.exists(1, path)), path).toEqual(["1: ok"]);
    }
  });
});

describe("when an epoch has no zxids left (§10 of the consensus design)", () => {
  it("an epoch without zxids left is followed by the next, and no client notices", async () => {
    const cluster = await Cluster.start({ ports: { limits: { counterMax: 20 } } });
    const clients = await everywhere(cluster);
    const epoch = clients.map(() => cluster.member(1).base.tree.applied.epoch)[0] as number;
    for (let xid = 1; xid <= 50; xid++) {
      for (const client of clients) client.send(requests.create(xid, `/n${client.sid}-${xid}`));
    }
    await cluster.advance(1000);
    for (const client of clients) {
      expect(client.take()).toHaveLength(50);
      expect(client.closed).toBe("");
    }
    expect(cluster.member(1).base.tree.applied.epoch).toBeGreaterThanOrEqual(epoch + 7);
  });
});

describe("without a quorum", () => {
  it("one server of three serves nobody", async () => {
    const cluster = await Cluster.start();
    const [first] = two(cluster.followers);
    const client = await cluster.open(first);
    for (const sid of cluster.others(first)) cluster.crash(sid);
    await cluster.until(() => !cluster.serves(first));
    expect(client.closed).toBe("destroyed");
    await cluster.advance(10_000);
    for (const readOnly of [false, true]) {
      const late = await cluster.connect(first, { readOnly });
      expect(late.take()).toEqual([]);
      expect(late.closed).toBe("destroyed");
    }
  });

  it("two servers of three go on, and serve again after the quorum was lost for a while", async () => {
    const cluster = await Cluster.start();
    const [first, second] = two(cluster.followers);
    cluster.crash(first);
    const client = await cluster.open(cluster.leader);
    expect(await cluster.ask(client, requests.create(1, "/a"))).toEqual(["1: /a"]);
    cluster.crash(second);
    await cluster.until(() => cluster.leader === 0);
    await cluster.advance(30_000);
    await cluster.restart(second);
    await cluster.untilAllServe();
    const again = await cluster.open(second, { session: client });
    expect(await cluster.ask(again, requests.get(1, "/a"), requests.create(2, "/b"))).toEqual(['1: ""', "2: /b"]);
  });
});

describe("observers", () => {
  it("observers serve reads, forward writes and hold sessions", async () => {
    const cluster = await Cluster.start({ voters: 3, observers: 1 });
    expect(cluster.member(4).role.mode).toBe("observer");
    const client = await cluster.open(4);
    const writer = await cluster.open(cluster.leader);
    await cluster.ask(client, requests.exists(1, "/a", true));
    await cluster.ask(writer, requests.create(1, "/a", "x"));
    expect(client.take()).toEqual(["event 1 /a"]);
    expect(
      await cluster.ask(client, requests.create(2, "/b", "", EPHEMERAL), requests.sync(3), requests.get(4, "/a")),
    ).toEqual(["2: /b", "3: ok", '4: "x"']);
    await cluster.open(cluster.leader, { session: client });
  });

  it("observers never vote and never lead: with one voter of three they are no quorum", async () => {
    const cluster = await Cluster.start({ voters: 3, observers: 2 });
    const { leader } = cluster;
    const client = await cluster.open(leader);
    for (const sid of cluster.followers) cluster.crash(sid);
    expect(await cluster.ask(client, requests.create(1, "/a"))).toEqual([]);
    await cluster.until(() => !cluster.serves(leader));
    await cluster.advance(20_000);
    expect(cluster.leader).toBe(0);
    expect([4, 5].map((sid) => cluster.serves(sid))).toEqual([false, false]);
    expect(client.take()).toEqual([]);
  });

  it("observers follow a new leader", async () => {
    const cluster = await Cluster.start({ voters: 3, observers: 1 });
    const client = await cluster.open(4);
    cluster.crash(cluster.leader);
    await cluster.untilAllServe();
    expect(await cluster.ask(client, requests.create(1, "/a"))).toEqual(["1: /a"]);
  });

  it("the ensemble goes on without its observers", async () => {
    const cluster = await Cluster.start({ voters: 3, observers: 1 });
    const client = await cluster.open(cluster.leader);
    cluster.crash(4);
    expect(await cluster.ask(client, requests.create(1, "/a"))).toEqual(["1: /a"]);
    await cluster.advance(10_000);
    expect(cluster.sids.filter((sid) => cluster.isRunning(sid)).every((sid) => cluster.serves(sid))).toBe(true);
  });
});

describe("read-only mode (specification §2.6)", () => {
  const READ_ONLY = { ensemble: { readOnly: true, localSessions: true } };
  const READ_ONLY_GLOBAL = { ensemble: { readOnly: true } };

  it("a read-only server answers reads and refuses writes and syncs, for clients that accept it", async () => {
    const { cluster, alone } = await aloneOf(READ_ONLY);
    const client = await cluster.connect(alone, { readOnly: true });
    expect(client.take()).toEqual(["opened read-only"]);
    const answers = await cluster.ask(
      client,
      requests.get(1, "/a", true),
      requests.create(2, "/b"),
      requests.set(3, "/a", "y"),
      requests.multi(4, { type: "create", path: "/b" }),
      requests.sync(5),
      requests.ping(),
      requests.auth(-4, "digest", "a:b"),
      requests.children(6, "/"),
    );
    expect(answers).toEqual([
      '1: "x"',
      "2: error -119",
      "3: error -119",
      "4: error -119",
      "5: error -119",
      "-2: ok",
      "-4: ok",
      "6: a zookeeper",
    ]);
    expect(client.closed).toBe("");
    expect(await cluster.ask(client, requests.close(7))).toEqual(["7: ok"]);
    expect(client.closed).toBe("ended");
  });

  it("a read-only server closes clients that want to write, or to resume a global session", async () => {
    const { cluster, alone, session } = await aloneOf(READ_ONLY_GLOBAL);
    for (const options of [{}, { session }, { session, readOnly: true }]) {
      const client = await cluster.connect(alone, options);
      expect(client.take()).toEqual([]);
      expect(client.closed).toBe("destroyed");
    }
  });

  it("a read-only server does not report a session as expired that began after the partition", async () => {
    const cluster = await Cluster.start(READ_ONLY_GLOBAL);
    const [alone, other] = two(cluster.followers);
    cluster.isolate(alone);
    await cluster.until(() => cluster.member(alone).role.isReadOnly);
    const session = await cluster.open(other);
    const client = await cluster.connect(alone, { session, readOnly: true });
    expect(client.take()).toEqual([]);
    expect(client.closed).toBe("destroyed");
  });

  it("a read-only server opens no session unless local sessions are enabled", async () => {
    const { cluster, alone } = await aloneOf(READ_ONLY_GLOBAL);
    const client = await cluster.connect(alone, { readOnly: true });
    expect(client.take()).toEqual([]);
    expect(client.closed).toBe("destroyed");
  });

  it("read-only mode begins two seconds after the quorum is gone, not before", async () => {
    const cluster = await Cluster.start(READ_ONLY);
    const [alone] = two(cluster.followers);
    for (const sid of cluster.others(alone)) cluster.crash(sid);
    await cluster.until(() => !cluster.serves(alone));
    const graceMs = await cluster.until(() => cluster.serves(alone));
    expect(graceMs).toBeGreaterThanOrEqual(2000);
    expect(graceMs).toBeLessThanOrEqual(2500);
    expect(cluster.member(alone).role.mode).toBe("read-only");
  });

  it("read-only mode ends with all its connections and sessions when the quorum returns", async () => {
    const { cluster, alone } = await aloneOf(READ_ONLY);
    const client = await cluster.connect(alone, { readOnly: true });
    const [back] = cluster.others(alone) as [number];
    await cluster.restart(back);
    await cluster.untilAllServe();
    expect(client.closed).toBe("destroyed");
    const again = await cluster.connect(alone, { session: client, readOnly: true });
    expect(again.take()).toEqual(["refused"]);
    const fresh = await cluster.connect(alone, { readOnly: true });
    expect(fresh.take()).toEqual(["opened"]);
  });
});

describe("options of an ensemble", () => {
  it("a leader that does not serve closes clients, and followers take them", async () => {
    const cluster = await Cluster.start({ ensemble: { leaderServes: false } });
    const turnedAway = await cluster.connect(cluster.leader);
    expect(turnedAway.take()).toEqual([]);
    expect(turnedAway.closed).toBe("destroyed");
    const [follower] = two(cluster.followers);
    const client = await cluster.open(follower);
    expect(await cluster.ask(client, requests.create(1, "/a"))).toEqual(["1: /a"]);
  });
});

describe("contact that a follower has not reported yet", () => {
  it.each(["its server dies", "its connection ends"])(
    "a session that a follower has answered and not reported yet counts as heard when %s",
    async (what) => {
      const cluster = await Cluster.start();
      const [follower] = two(cluster.followers);
      const client = await cluster.open(follower, { timeoutMs: 4000 });
      const lives = () => cluster.member(cluster.leader).sessions.all.has(client.sessionId);
      await cluster.advance(2600);
      expect(await cluster.ask(client, requests.exists(1, "/a"))).toEqual(["1: error -101"]);
      if (what === "its server dies") cluster.crash(follower);
      else client.disconnect();
      await cluster.advance(3000);
      expect(lives()).toBe(true);
      await cluster.advance(3000);
      expect(lives()).toBe(false);
    },
  );
});

describe("a session that is resumed (§2.3 of the specification)", () => {
  it("a session is not reported as expired by a leader that has not applied its creation", async () => {
    const cluster = await Cluster.start();
    const [follower] = cluster.followers as [number];
    const leader = cluster.member(cluster.leader);
    const mayApply = leader.applier.mayApply.bind(leader.applier);
    leader.applier.mayApply = () => false;
    const client = await cluster.open(follower);
    const moved = await cluster.connect(cluster.leader, { session: client });
    await cluster.settle();
    expect(moved.take()).toEqual([]);
    leader.applier.mayApply = mayApply;
    leader.replication.resume();
    await cluster.settle();
    expect(moved.take()).toEqual(["opened"]);
  });

  it("a session is not reported as expired while its close is not committed, and lives if that never is", async () => {
    const cluster = await Cluster.start();
    const { leader } = cluster;
    const client = await cluster.open(leader, { timeoutMs: 4000 });
    await cluster.ask(client, requests.create(1, "/a", "", 1));
    client.disconnect();
    // Entries do not get through, but heartbeats do.
    cluster.network.pass = (message, from) =>
      message.type === "append" && message.entries.length > 0 && from === leader ? undefined : message;
    await cluster.until(
      () => [...cluster.member(leader).sessions.all.values()].some(({ state }) => state === "closing"),
      20_000,
    );
    const back = await cluster.connect(leader, { session: client });
    await cluster.settle();
    expect(back.take()).toEqual([]);
    cluster.crash(leader);
    cluster.network.pass = (message) => message;
    await cluster.untilAllServe();
    const again = await cluster.open(cluster.leader, { session: client });
    expect(await cluster.ask(again, requests.exists(2, "/a"))).toEqual(["2: ok"]);
  });

  it("no server declares a session expired while no quorum confirms the leader", async () => {
    const cluster = await Cluster.start({ ports: { limits: { counterMax: 20 } } });
    const [follower, other] = two(cluster.followers);
    const { leader } = cluster;
    const dead = await cluster.open(follower, { timeoutMs: 4000 });
    dead.disconnect();
    await cluster.advance(12_000);
    const writer = await cluster.open(other);
    const { epoch } = cluster.member(leader).replication.role;
    // The next epoch is claimed, but its start is never committed.
    cluster.network.pass = (message, _, to) =>
      message.type === "appendAck" && message.epoch > epoch && to === leader ? undefined : message;
    for (let xid = 1; xid <= 30; xid++) writer.send(requests.create(xid, `/n${xid}`));
    await cluster.settle();
    expect(cluster.member(leader).replication.role.epoch).toBe(epoch + 1);
    const there = await cluster.connect(follower, { session: dead });
    const here = await cluster.connect(leader, { session: dead });
    await cluster.advance(100);
    expect([there, here].map((client) => client.closed)).toEqual(["destroyed", "destroyed"]);
    cluster.network.pass = (message) => message;
    await cluster.advance(3000);
    await cluster.untilAllServe();
    const again = await cluster.connect(follower, { session: dead });
    await cluster.settle();
    expect([there, here, again].map((client) => client.take())).toEqual([[], [], ["refused"]]);
  });

  // kills mutation: revalidations-of-own-process
  it.each([
    ["a live session", "live", "expired"],
    ["an expired session", "expired", "live"],
  ] as const)("a restarted follower does not judge %s by an answer to its earlier process", async (_, now, earlier) => {
    const cluster = await Cluster.start();
    const [follower, other] = two(cluster.followers);
    // The first answer arrives in the place of the second.
    const answers: PeerMessage[] = [];
    let lags = false;
    cluster.network.pass = (message, _, to) => {
      if (message.type === "append" && to === follower && lags) return undefined;
      if (message.type !== "revalidateReply") return message;
      return answers.push(message) === 1 ? undefined : answers[0];
    };
    const resume = async (kind: "live" | "expired") => {
      const session = await cluster.open(other, { timeoutMs: 40_000 });
      // A follower asks about a session only if it has not applied its end.
      lags = kind === "expired";
      if (lags) await cluster.ask(session, requests.close(1));
      return cluster.connect(follower, { session, timeoutMs: 40_000 });
    };
    await resume(earlier);
    await cluster.until(() => answers.length === 1);
    cluster.crash(follower);
    lags = false;
    await cluster.restart(follower);
    await cluster.untilAllServe();
    const back = await resume(now);
    await cluster.until(() => answers.length === 2);
    await cluster.advance(3000);
    expect([back.take(), back.closed]).toEqual([[], "destroyed"]);
  });
});

describe("a server that must not go on", () => {
  it("a server stops when its data differs from the leader's though its log does not", async () => {
    const cluster = await Cluster.start();
    const [follower, other] = two(cluster.followers);
    const client = await cluster.open(other);
    await cluster.ask(client, requests.create(1, "/a", "x"));
    const { tree, stats } = cluster.member(follower).base;
    tree.setData("/a", Buffer.from("not x"), 1, cluster.runtime.ms);
    await cluster.ask(client, requests.create(2, "/b"));
    await cluster.until(() => cluster.failure(follower) !== undefined, 5000);
    expect(cluster.failure(follower)).toMatchObject({ name: "ConsensusError", code: "diverged" });
    expect(stats.metrics.digest_mismatches_count).toBe(1);
    expect(await cluster.ask(client, requests.create(3, "/c"))).toEqual(["3: /c"]);
  });

  it("the ensemble refuses new data and takes deletes while most disks have little space, though the leader's has much", async () => {
    const cluster = await Cluster.start();
    const client = await cluster.open(cluster.leader);
    await cluster.ask(client, requests.create(1, "/a"), requests.create(2, "/b"));
    const [one, other] = two(cluster.followers);
    cluster.engine(one).setSpace("low");
    await cluster.advance(1000);
    expect(await cluster.ask(client, requests.create(3, "/c"))).toEqual(["3: /c"]);
    cluster.engine(other).setSpace("low");
    await cluster.advance(1000);
    expect(await cluster.ask(client, requests.create(4, "/d"), requests.delete(5, "/a"))).toEqual([
      "4: error -1",
      "5: ok",
    ]);
    // One of the two servers is down, so the other must have disk space.
    cluster.engine(one).setSpace("ok");
    cluster.crash(one);
    await cluster.advance(1000);
    expect(await cluster.ask(client, requests.create(6, "/d"))).toEqual(["6: error -1"]);
    cluster.engine(other).setSpace("ok");
    await cluster.advance(1000);
    expect(await cluster.ask(client, requests.create(7, "/d"))).toEqual(["7: /d"]);
  });

  it("a server applies none of the entries that it must truncate, while its disk has no space for that", async () => {
    const cluster = await Cluster.start();
    const old = cluster.leader;
    const client = await cluster.open(old);
    await cluster.ask(client, requests.create(1, "/a"));
    for (const sid of cluster.others(old)) cluster.crash(sid);
    client.send(...[2, 3, 4].map((xid) => requests.create(xid, `/lost-${xid}`)));
    await cluster.settle();
    cluster.crash(old);
    const last = cluster.engine(old).log.last.index;
    for (const sid of cluster.others(old)) await cluster.restart(sid);
    await cluster.until(() => cluster.others(old).every((sid) => cluster.serves(sid)));
    const other = await cluster.open(cluster.leader);
    for (const xid of [1, 2, 3, 4]) await cluster.ask(other, requests.create(xid, `/kept-${xid}`));
    cluster.engine(old).setSpace("none");
    await cluster.restart(old);
    await cluster.advance(2000);
    expect(cluster.engine(old).log.last.index).toBe(last);
    cluster.engine(old).setSpace("ok");
    await cluster.until(() => cluster.serves(old));
    const reader = await cluster.open(old);
    expect(
      await cluster.ask(reader, requests.sync(1), requests.exists(2, "/lost-2"), requests.exists(3, "/kept-4")),
    ).toEqual(["1: ok", "2: error -101", "3: ok"]);
  });

  it("a server takes a vouched new disk, although its leader does not hear of it and still reports the earlier one", async () => {
    const cluster = await Cluster.start();
    const [replaced, follower] = two(cluster.followers);
    const { leader } = cluster;
    await cluster.ask(await cluster.open(follower), requests.create(1, "/a"));
    cluster.crash(replaced);
    await cluster.advance(10_000);
    cluster.replaceDisk(replaced);
    cluster.cut([replaced, leader]);
    await cluster.restart(replaced, { vouched: true });
    await cluster.advance(5000);
    expect(cluster.failure(replaced)).toBeUndefined();
    cluster.heal();
    await cluster.untilAllServe();
  });

  it("a server stops when its disk fails, and the others go on", async () => {
    const cluster = await Cluster.start();
    const [follower, other] = two(cluster.followers);
    const own = await cluster.open(follower);
    const client = await cluster.open(other);
    cluster.engine(follower).failNext("log");
    expect(await cluster.ask(client, requests.create(1, "/a"))).toEqual(["1: /a"]);
    expect(cluster.failure(follower)).toMatchObject({ code: "FAILED" });
    expect(own.closed).toBe("destroyed");
  });

  it("a leader whose disk fails is replaced by another", async () => {
    const cluster = await Cluster.start();
    const old = cluster.leader;
    const [follower] = two(cluster.followers);
    const client = await cluster.open(follower);
    cluster.engine(old).failNext("log");
    await cluster.ask(client, requests.create(1, "/a"));
    expect(cluster.failure(old)).toMatchObject({ code: "FAILED" });
    await cluster.untilAllServe();
    const again = await cluster.open(follower, { session: client });
    expect(await cluster.ask(again, requests.create(2, "/b"))).toEqual(["2: /b"]);
  });
});

function two(sids: readonly number[]): [number, number] {
  const [first, second] = sids;
  if (first === undefined || second === undefined) throw new Error("there are not two");
  return [first, second];
}

/** Makes each read of this member's log take so many milliseconds, until the member is restarted. */
function slowDown(cluster: Cluster, sid: number, ms: number): void {
  const { log } = cluster.engine(sid);
  const read = log.read.bind(log);
  log.read = async (from, limit) => {
    await new Promise<void>((resolve) => {
      cluster.runtime.after(ms, resolve);
    });
    return read(from, limit);
  };
}

function appliedZxid(cluster: Cluster, sid: number): bigint {
  const { epoch, counter } = cluster.member(sid).base.tree.applied;
  return (BigInt(epoch) << 32n) | BigInt(counter);
}

/** Opens a client at each server. */
async function everywhere(cluster: Cluster): Promise<ClusterClient[]> {
  const clients: ClusterClient[] = [];
  for (const sid of cluster.sids) clients.push(await cluster.open(sid));
  return clients;
}

/** An ensemble with one server left, in read-only mode. The session and /a are from before. */
async function aloneOf(settings: ClusterOptions) {
  const cluster = await Cluster.start(settings);
  const [alone] = two(cluster.followers);
  const session = await cluster.open(cluster.leader);
  await cluster.ask(session, requests.create(1, "/a", "x"));
  for (const sid of cluster.others(alone)) cluster.crash(sid);
  await cluster.until(() => cluster.serves(alone) && cluster.member(alone).role.isReadOnly);
  return { cluster, alone, session };
}

describe("two of three disks that are lost", () => {
  it.each([false, true])(
    "two lost disks of three are named by every server, whether or not they are vouched for: %s",
    async (vouched) => {
      const cluster = await Cluster.start();
      for (const sid of cluster.sids) cluster.crash(sid);
      for (const sid of [2, 3]) cluster.replaceDisk(sid);
      for (const sid of cluster.sids) await cluster.restart(sid, { vouched: vouched && sid > 1 });
      await cluster.advance(30_000);
      expect(cluster.leader).toBe(0);
      for (const sid of cluster.sids)
        expect(cluster.member(sid).leaderless.why).toMatch(
          /data of server 2, 3 is gone.*"rookery recover" on server 1,/,
        );
    },
  );
});
