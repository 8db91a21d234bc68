/** When the leader ends a session whose server it hears badly or not at all. */
import { digestId } from "@rookery/protocol/client";
import type { PeerMessage } from "@rookery/protocol/peer";
import { describe, expect, it } from "vitest";
import { Cluster, type ClusterClient, type ClusterOptions, requests } from "../../../test/cluster.ts";

async function start(timeoutMs: number, options: ClusterOptions = {}) {
  const cluster = await Cluster.start(options);
  const { leader } = cluster;
  const [follower, other] = cluster.followers as [number, number];
  const sid = options.observers === undefined ? follower : 4;
  const client = await cluster.open(sid, { timeoutMs });
  const livesAt = (server: number) => cluster.member(server).sessions.all.has(client.sessionId);
  return { cluster, leader, follower, other, sid, client, livesAt };
}

/** Pings until the session has ended, and returns whether the client still trusted it then, as Java's does. */
async function isTrustedAtEnd(cluster: Cluster, client: ClusterClient, timeoutMs: number, lives: () => boolean) {
  let answeredMs = cluster.runtime.ms;
  let wasOpen = true;
  await cluster.until(() => {
    if (client.take().length > 0) answeredMs = cluster.runtime.ms;
    if (!lives()) return true;
    wasOpen = client.closed === "";
    if (wasOpen) client.send(requests.ping());
    return false;
  });
  return wasOpen && cluster.runtime.ms - answeredMs < (2 / 3) * timeoutMs;
}

async function flap(cluster: Cluster, a: number, b: number): Promise<void> {
  cluster.cut([a, b]);
  await cluster.advance(50);
  cluster.heal();
  await cluster.untilAllServe();
}

describe("the session of a client that has stopped", () => {
  const TIMEOUT_MS = 10_000;

  // kills mutation: report-has-ages
  it.each(["crashes", "loses its link"])(
    "a stopped client's session ends in time although its server %s every second",
    async (fault) => {
      const { cluster, leader, follower, livesAt } = await start(TIMEOUT_MS);
      const stoppedMs = cluster.runtime.ms;
      while (livesAt(leader) && cluster.runtime.ms - stoppedMs < 2 * TIMEOUT_MS) {
        if (fault === "crashes") cluster.crash(follower);
        else cluster.cut([leader, follower]);
        await cluster.advance(200);
        if (fault === "crashes") await cluster.restart(follower);
        else cluster.heal();
        await cluster.advance(800);
      }
      expect(cluster.runtime.ms - stoppedMs).toBeLessThanOrEqual(TIMEOUT_MS + 3000);
    },
  );

  it("a stopped client's session ends in time although its server falls silent again and again", async () => {
    const { cluster, leader, follower, client, livesAt } = await start(TIMEOUT_MS);
    client.disconnect();
    for (let round = 0; round < 4; round++) {
      cluster.hold(follower, leader);
      await cluster.advance(3000);
      cluster.release(follower, leader);
      await cluster.advance(900);
    }
    expect(livesAt(leader)).toBe(false);
  });

  it("a stopped client's session ends one timeout after the election if the earlier leader has been silent for long enough", async () => {
    const { cluster, leader, follower, other, livesAt } = await start(7000);
    const client = await cluster.open(leader, { timeoutMs: 7000 });
    await cluster.advance(1000);
    for (const sid of [follower, other]) cluster.hold(leader, sid);
    await cluster.until(() => cluster.leader !== leader && cluster.leader !== 0);
    const lives = () => cluster.member(other).sessions.all.has(client.sessionId);
    expect([await cluster.until(() => !lives()), livesAt(other)]).toEqual([expect.closeTo(7500, -3), false]);
  });

  it("after a transfer, a stopped client's session outlives the earlier leases only if it is older than the leader", async () => {
    const { cluster, leader, other, livesAt } = await start(2000);
    cluster.member(leader).replication.transfer(other);
    await cluster.until(() => cluster.leader === other && cluster.serves(other));
    const { sessionId } = await cluster.open(other, { timeoutMs: 2000 });
    const newerMs = await cluster.until(() => !cluster.member(other).sessions.all.has(sessionId));
    expect(newerMs).toBeLessThanOrEqual(3200);
    expect(newerMs + (await cluster.until(() => !livesAt(other)))).toBeLessThanOrEqual(2 * 2000 + 1400 + 1200);
  });
});

describe("the session of a client that keeps pinging", () => {
  it("a pinging client's session survives a server that loses its link again and again", async () => {
    const { cluster, leader, follower, client, livesAt } = await start(3000);
    for (let round = 0; round < 20; round++) {
      cluster.cut([leader, follower]);
      client.send(requests.ping());
      await cluster.advance(200);
      cluster.heal();
      await cluster.advance(250);
    }
    expect([livesAt(leader), client.closed]).toEqual([true, ""]);
  });

  // kills mutation: repeat-report
  it.each(["stays", "has left"])(
    "a ping counts although its report is lost with a connection, and its client %s",
    async (how) => {
      const { cluster, leader, follower, client, livesAt } = await start(9000);
      await flap(cluster, leader, follower);
      await cluster.advance(6000);
      cluster.network.pass = (message) => (message.type === "touch" ? undefined : message);
      expect(await cluster.ask(client, requests.ping())).toEqual(["-2: ok"]);
      if (how === "has left") client.disconnect();
      await cluster.advance(600);
      cluster.network.pass = (message) => message;
      await flap(cluster, leader, follower);
      await cluster.advance(7000);
      expect(livesAt(leader)).toBe(true);
    },
  );

  it("a pinging client's session survives with a timeout below half a tick", async () => {
    const options = { tickTimeMs: 1000, minSessionTimeoutMs: 200 };
    const { cluster, leader, client, livesAt } = await start(200, { options });
    for (let round = 0; round < 100; round++) {
      client.send(requests.ping());
      await cluster.advance(60);
    }
    expect([livesAt(leader), client.closed]).toEqual([true, ""]);
  });

  // kills mutation: expiry-waits-for-report
  it("a pinging client's session survives while its server's reports are late and its acknowledgements are not", async () => {
    const { cluster, leader, client, livesAt } = await start(2000);
    await cluster.advance(1000);
    cluster.network.pass = (message) => (message.type === "touch" ? undefined : message);
    for (let round = 0; round < 10; round++) {
      client.send(requests.ping());
      await cluster.advance(500);
    }
    expect(livesAt(leader)).toBe(true);
  });

  it("a pinging client's session survives when its server's reports begin to lag by more than its timeout", async () => {
    const { cluster, leader, client, livesAt } = await start(6000);
    await cluster.advance(1000);
    cluster.network.pass = (message, from, to) => {
      if (message.type !== "touch") return message;
      cluster.runtime.after(7000, () => cluster.member(to).roleChanges.onPeerMessage(from, message));
      return undefined;
    };
    for (let round = 0; round < 6; round++) {
      await cluster.advance(2000);
      client.send(requests.ping());
    }
    expect(livesAt(leader)).toBe(true);
  });

  it("a client does not trust its session when it ends within two heartbeats of a reset that only the leader has seen", async () => {
    const settings = { options: { tickTimeMs: 200, minSessionTimeoutMs: 60 }, ensemble: { electionTimeoutMs: 2000 } };
    const { cluster, leader, follower, client, livesAt } = await start(60, settings);
    const { ms } = cluster.runtime;
    // The next tick comes just after the session's timeout.
    await cluster.until(() => {
      client.send(requests.ping());
      return cluster.runtime.ms > ms + 200 && cluster.runtime.ms % 200 === 130;
    });
    cluster.hold(leader, follower);
    cluster.hold(follower, leader);
    cluster.member(leader).base.peers?.handlers.onLinkDown(follower);
    expect(await isTrustedAtEnd(cluster, client, 60, () => livesAt(leader))).toBe(false);
  });

  it("a session is not resumed just before its end by a leader that does not know of its successor", async () => {
    const { cluster, leader, follower, other, client, livesAt } = await start(2000, {
      ensemble: { electionTimeoutMs: 4500 },
    });
    for (const sid of [follower, other]) {
      cluster.hold(leader, sid);
      cluster.hold(sid, leader);
      cluster.member(sid).base.peers?.handlers.onLinkDown(leader);
    }
    await cluster.until(() => cluster.leader !== leader && cluster.serves(follower));
    client.disconnect();
    await cluster.advance(1900);
    const moved = await cluster.connect(leader, { session: client, timeoutMs: 2000 });
    await cluster.advance(1000);
    expect([cluster.serves(leader), moved.take()]).toEqual([true, []]);
    await cluster.until(() => !livesAt(other));
    expect(moved.take()).toEqual([]);
  });

  it("a session that has moved to a deposed leader does not end while that answers its client", async () => {
    const { cluster, leader, follower, other, client, livesAt } = await start(2000, {
      ensemble: { electionTimeoutMs: 4500 },
    });
    for (const sid of [follower, other]) {
      cluster.hold(leader, sid);
      cluster.hold(sid, leader);
    }
    const moved = await cluster.open(leader, { session: client, timeoutMs: 2000 });
    for (const sid of [follower, other]) cluster.member(sid).base.peers?.handlers.onLinkDown(leader);
    expect(await isTrustedAtEnd(cluster, moved, 2000, () => livesAt(other))).toBe(false);
  });

  // kills mutation: expiry-waits-for-earlier-leader
  it.each([
    { all: 2000, own: 2000 },
    { all: 4500, own: 4500 },
    { all: 500, own: 4500 },
  ])(
    "a client does not trust its session when a new leader ends it (election timeouts $all and $own ms)",
    async ({ all, own }) => {
      const settings = { observers: 1, ensemble: { electionTimeoutMs: all } };
      const { cluster, leader, follower, other, client: first } = await start(2000, settings);
      cluster.crash(4);
      await cluster.restart(4, { electionTimeoutMs: own });
      await cluster.untilAllServe();
      const client = await cluster.open(4, { session: first, timeoutMs: 2000 });
      // Only the two followers see their connections end. The leader's notice of its step-down is late.
      cluster.network.pass = (message, from, to) =>
        from === leader && to === 4 && message.type === "notify" ? undefined : message;
      for (const far of [follower, other]) {
        for (const near of [leader, 4]) {
          cluster.hold(near, far);
          cluster.hold(far, near);
          cluster.member(far).base.peers?.handlers.onLinkDown(near);
        }
      }
      const lives = () => cluster.member(other).sessions.all.has(client.sessionId);
      expect(await isTrustedAtEnd(cluster, client, 2000, lives)).toBe(false);
    },
  );

  it("a client does not trust its session when a new leader ends it that lost the earlier one long before its voter did", async () => {
    const cluster = await Cluster.start({ ensemble: { electionTimeoutMs: 4500 } });
    const { leader } = cluster;
    const [early, late] = cluster.followers.reverse() as [number, number];
    const client = await cluster.open(leader, { timeoutMs: 2000 });
    cluster.cut([leader, early]);
    for (let round = 0; round < 40; round++) {
      client.send(requests.ping());
      await cluster.advance(500);
    }
    cluster.hold(leader, late);
    cluster.hold(late, leader);
    cluster.member(late).base.peers?.handlers.onLinkDown(leader);
    const lives = () => cluster.member(late).sessions.all.has(client.sessionId);
    expect(await isTrustedAtEnd(cluster, client, 2000, lives)).toBe(false);
  });

  it.each(["before", "after"])(
    "a client does not trust its session when a new leader ends it, and its server was removed %s the election",
    async (when) => {
      const options = { reconfigEnabled: true, superDigest: digestId("super:secret") };
      const settings = { observers: 1, options, ensemble: { electionTimeoutMs: 4500 } };
      const { cluster, leader, follower, other, client } = await start(2000, settings);
      const remove = async () => {
        const operator = await cluster.open(cluster.leader);
        await cluster.ask(operator, requests.auth(-4, "digest", "super:secret"));
        await cluster.ask(operator, requests.reconfig(1, { leaving: "4" }));
        expect(cluster.member(other).membership.ensemble?.members).toHaveLength(3);
      };
      if (when === "before") await remove();
      await cluster.advance(500);
      expect(await cluster.ask(client, requests.ping())).toEqual(["-2: ok"]);
      for (const sid of [leader, follower, other]) {
        cluster.hold(sid, 4);
        cluster.hold(4, sid);
      }
      cluster.member(leader).replication.transfer(other);
      await cluster.until(() => cluster.leader === other && cluster.serves(other));
      if (when === "after") await remove();
      const lives = () => cluster.member(other).sessions.all.has(client.sessionId);
      expect(await isTrustedAtEnd(cluster, client, 2000, lives)).toBe(false);
    },
  );

  it("a client does not trust its session when it ends after a reset that only the leader has seen", async () => {
    const { cluster, leader, follower, client, livesAt } = await start(2000, { ensemble: { electionTimeoutMs: 4500 } });
    cluster.hold(leader, follower);
    cluster.hold(follower, leader);
    cluster.member(leader).base.peers?.handlers.onLinkDown(follower);
    expect(await isTrustedAtEnd(cluster, client, 2000, () => livesAt(leader))).toBe(false);
  });
});

describe("a server's lease", () => {
  /** The leader's heartbeats go on, and renew nothing. */
  const withoutGrants = (message: PeerMessage) => ({ ...message, leaseGranted: undefined }) as PeerMessage;

  // kills mutation: follower-lease
  // kills mutation: output-needs-lease
  it("a follower without a lease sends no answer and no event until it has one again", async () => {
    const { cluster, leader, client } = await start(10_000);
    const writer = await cluster.open(leader);
    await cluster.ask(client, requests.children(1, "/", true));
    cluster.network.pass = withoutGrants;
    await cluster.advance(2050);
    await cluster.ask(writer, requests.create(1, "/a"));
    expect(await cluster.ask(client, requests.ping())).toEqual([]);
    cluster.network.pass = (message) => message;
    await cluster.advance(200);
    expect(client.take()).toEqual(["event 4 /", "-2: ok"]);
  });

  // kills mutation: overdue-lease-closes
  it("a follower that stays without a lease sends its clients away, and takes no others", async () => {
    const { cluster, follower, client } = await start(10_000);
    cluster.network.pass = withoutGrants;
    await cluster.until(() => client.closed !== "", 4500);
    expect([cluster.serves(follower), (await cluster.connect(follower)).closed]).toEqual([false, "destroyed"]);
  });

  // kills mutation: lease-needs-reports
  it("a server whose reports stop arriving loses its lease, so a dead client's session ends", async () => {
    const { cluster, leader, follower, livesAt } = await start(4000);
    await cluster.advance(1000);
    cluster.network.pass = (message, from) => (from === follower && "coveredAt" in message ? undefined : message);
    // The manual's limit for a stalled connection.
    await cluster.advance(2 * 4000 + 2 * 2000 + 6000 - 1);
    expect(livesAt(leader)).toBe(false);
  });

  it("a server whose reports never arrive gets no lease, so a dead client's session ends", async () => {
    const { cluster, leader, follower, livesAt } = await start(4000);
    cluster.network.pass = (message) => ("coveredAt" in message ? undefined : message);
    cluster.cut([leader, follower]);
    await cluster.advance(50);
    cluster.heal();
    expect(await cluster.until(() => !livesAt(leader))).toBeLessThan(4000 + 2000 + 1200);
  });

  // kills mutation: report-overtakes-writes
  it("while reports wait behind writes, a live client stays connected, and a dead one's session ends", async () => {
    const { cluster, leader, follower, client, livesAt } = await start(4000);
    const live = await cluster.open(follower, { timeoutMs: 4000 });
    cluster.network.pass = (message, from) =>
      from === follower && message.type === "touch" && message.overtakes !== true ? undefined : message;
    client.disconnect();
    for (let second = 0; second < 30; second++) {
      live.send(requests.ping());
      await cluster.advance(1000);
      if (second === 12) expect(livesAt(leader)).toBe(false);
    }
    expect([live.closed, cluster.member(leader).sessions.all.has(live.sessionId)]).toEqual(["", true]);
  });

  // kills mutation: new-session-is-heard
  it("a new session does not end before a server that lags has given it to its client", async () => {
    const { cluster, leader, follower } = await start(30_000);
    const known = cluster.member(leader).sessions.all.size;
    cluster.network.pass = (message, _, to) => (to === follower && message.type === "append" ? undefined : message);
    void cluster.open(follower, { timeoutMs: 4000 }).catch(() => {});
    await cluster.advance(8000);
    expect(cluster.member(leader).sessions.all.size).toBe(known + 1);
  });

  // kills mutation: late-report-is-dated
  it("reports that trickle in from a backlog renew neither the lease nor a dead client's session", async () => {
    const { cluster, leader, follower, client, livesAt } = await start(10_000);
    const backlog: PeerMessage[] = [];
    cluster.network.pass = (message, from) =>
      from === follower && message.type === "touch" ? void backlog.push(message) : message;
    for (let second = 0; second < 6; second++) {
      client.send(requests.ping());
      await cluster.advance(1000);
    }
    client.disconnect();
    for (const report of backlog.filter((message) => "ages" in message).slice(0, 3)) {
      await cluster.advance(6000);
      cluster.member(leader).base.peers?.handlers.onMessage(follower, report);
    }
    await cluster.advance(1000);
    expect(livesAt(leader)).toBe(false);
  });

  // kills mutation: new-process-is-new-holder
  it("the reports of a restarted server do not cover what its earlier process has answered", async () => {
    const { cluster, leader, follower, client, livesAt } = await start(6000);
    await cluster.advance(4000);
    cluster.network.pass = (message) => (message.type === "touch" ? undefined : message);
    expect(await cluster.ask(client, requests.ping())).toEqual(["-2: ok"]);
    cluster.crash(follower);
    cluster.network.pass = (message) => message;
    await cluster.restart(follower);
    expect(await cluster.until(() => !livesAt(leader))).toBeGreaterThanOrEqual(6000);
  });

  // kills mutation: earlier-holders-count
  it("a session does not end while its server answers, although a late message has given it to another", async () => {
    const { cluster, leader, follower, other, client, livesAt } = await start(2000, {
      ensemble: { electionTimeoutMs: 4500 },
    });
    await cluster.advance(1000);
    cluster.hold(follower, leader);
    (await cluster.open(other, { session: client, timeoutMs: 2000 })).disconnect();
    expect(await isTrustedAtEnd(cluster, client, 2000, () => livesAt(leader))).toBe(false);
  });

  // kills mutation: report-skips-pause
  it("the first report after a pause does not cover the pings that are still unread", async () => {
    const { cluster, leader, follower } = await start(10_000);
    const covered: number[] = [];
    cluster.network.pass = (message, from) => {
      if (from === follower && message.type === "touch" && message.coveredAt) covered.push(message.coveredAt);
      return message;
    };
    await cluster.until(() => covered.length > 0);
    cluster.runtime.stall(1500);
    await cluster.until(() => covered.length > 1);
    expect([cluster.leader, (covered[1] as number) - (covered[0] as number)]).toEqual([leader, 750]);
  });
});

describe("followers of release 1.5 with a far longer tick than their leader", () => {
  async function mixed() {
    const started = await start(10_000);
    const { cluster, leader, follower, other } = started;
    const reportedMs = new Map<number, number>();
    cluster.network.pass = (message, from) => {
      if (message.type !== "touch" || from === leader) return message;
      const { sentAt: _, overtakes, ...known } = message;
      if (known.coveredAt === undefined) return known;
      if (overtakes || cluster.runtime.ms - (reportedMs.get(from) ?? 0) < 15_000) return undefined;
      reportedMs.set(from, cluster.runtime.ms);
      return known;
    };
    for (const sid of [follower, other]) {
      cluster.crash(sid);
      await cluster.restart(sid);
      await cluster.untilAllServe();
    }
    return started;
  }

  // kills mutation: only-punctual-is-late
  it("keep their leases and their leader", async () => {
    const { cluster, leader, follower } = await mixed();
    const { epoch } = cluster.member(leader).replication.role;
    const client = await cluster.open(follower, { timeoutMs: 20_000 });
    for (let ms = 0; ms < 45_000; ms += 250) {
      await cluster.advance(250);
      expect(await cluster.ask(client, requests.ping())).toEqual(["-2: ok"]);
    }
    expect(cluster.member(leader).replication.role).toMatchObject({ role: "leading", epoch });
  });

  // kills mutation: lease-needs-a-report
  it("get no lease before a complete report has arrived", async () => {
    const { cluster, leader, follower } = await mixed();
    const { pass } = cluster.network;
    const seen = { heartbeats: 0, grants: 0 };
    cluster.crash(follower);
    cluster.network.pass = (message, from, to) => {
      if (message.type === "touch" && from === follower && message.coveredAt !== undefined) return undefined;
      if (message.type === "heartbeat" && from === leader && to === follower) {
        seen.heartbeats++;
        if (message.leaseGranted) seen.grants++;
      }
      return pass(message, from, to);
    };
    await cluster.restart(follower);
    await cluster.until(() => seen.heartbeats > 20);
    expect(seen.grants).toBe(0);
  });
});
