/** What clients see of a change of leader. */
import type { PeerMessage } from "@rookery/protocol/peer";
import { describe, expect, it, vi } from "vitest";
import { Cluster, type ClusterClient, type ClusterOptions, requests } from "../../test/cluster.ts";
import { transferLeadership } from "../report/control.ts";
import type { LeaderRole } from "./roles/leader-role.ts";

const EPHEMERAL = 1;
const SEQUENTIAL = 2;
/** Clients may give all requests one xid. */
const push = () => requests.create(1, "/q/", "", SEQUENTIAL);
const pushed = (n: number) => `1: /q/${String(n).padStart(10, "0")}`;

async function start(options: ClusterOptions = {}) {
  const cluster = await Cluster.start(options);
  const [follower, other] = cluster.followers as [number, number];
  const client = await cluster.open(follower);
  await cluster.ask(client, requests.create(1, "/q"));
  const replies = async (of: ClusterClient, count: number) => {
    await cluster.until(() => of.lines.length >= count || of.closed !== "");
    return of.take();
  };
  return { cluster, old: cluster.leader, follower, other, client, replies };
}

/** Lets entries overtake the leader's replies to forwarded requests. */
function delayReplies(cluster: Cluster) {
  const late: PeerMessage[] = [];
  cluster.network.pass = (message) => (message.type === "forwardReply" ? void late.push(message) : message);
  const deliver = (from: number, to: number) => {
    for (const message of late.splice(0)) cluster.member(to).roleChanges.onPeerMessage(from, message);
  };
  return { deliver };
}

it("a connection whose session's creation overtakes the leader's reply is closed, and its server goes on", async () => {
  const { cluster, old, follower, client } = await start();
  const late = delayReplies(cluster);
  const opening = await cluster.connect(follower);
  await cluster.settle();
  late.deliver(old, follower);
  expect([opening.closed, await cluster.ask(client, push())]).toEqual(["destroyed", [pushed(0)]]);
});

describe("a client of a server that keeps running", () => {
  // kills mutation: recognise-from-log
  // kills mutation: resend-writes
  it("in a failover, a client gets each reply once and in order, whether or not the old leader has logged the write", async () => {
    const { cluster, old, follower, client, replies } = await start();
    cluster.hold(old, follower);
    await cluster.ask(client, push(), push(), requests.children(2, "/q"));
    cluster.hold(follower, old);
    await cluster.ask(client, requests.sync(3), push());
    cluster.crash(old);
    client.send(push());
    const names = "2: 0000000000 0000000001";
    expect(await replies(client, 6)).toEqual([pushed(0), pushed(1), names, "3: ok", pushed(2), pushed(3)]);
    expect(client.closed).toBe("");
  });

  it.each(["arrives late", "is lost with the leader"])(
    "in a failover, each write is applied once if the leader's reply %s",
    async (fate) => {
      const { cluster, old, follower, client, replies } = await start();
      const late = delayReplies(cluster);
      expect(await cluster.ask(client, push(), push())).toEqual([pushed(0), pushed(1)]);
      if (fate === "arrives late") late.deliver(old, follower);
      else cluster.crash(old);
      cluster.network.pass = (message) => message;
      client.send(push());
      expect([await replies(client, 1), client.closed]).toEqual([[pushed(2)], ""]);
    },
  );

  // kills mutation: stop-forwarding-at-link-loss
  it("a client's writes keep their order when a new connection to the leader replaces the old one", async () => {
    const { cluster, old, follower, client, replies } = await start();
    cluster.network.pass = (message) => (message.type === "forward" ? undefined : message);
    await cluster.ask(client, requests.create(1, "/a"));
    cluster.network.pass = (message) => message;
    client.send(requests.create(1, "/b"));
    const { handlers } = cluster.member(follower).base.peers ?? {};
    handlers?.onLinkDown(old);
    handlers?.onLinkUp(old);
    expect(await replies(client, 2)).toEqual(["1: /a", "1: /b"]);
  });

  it("a client stays connected to an observer whose leader steps down and is elected again", async () => {
    const { cluster, old, follower, other, replies } = await start({ observers: 1 });
    const client = await cluster.open(4);
    for (const sid of [follower, other]) cluster.hold(sid, old);
    await cluster.until(() => !cluster.serves(old));
    for (const sid of [follower, other]) cluster.release(sid, old);
    await cluster.until(() => cluster.serves(old));
    client.send(push());
    expect([await replies(client, 1), client.closed, cluster.leader]).toEqual([[pushed(0)], "", old]);
  });

  // kills mutation: resend-syncs
  it("a client's sync is sent again as soon as there is a leader", async () => {
    const { cluster, old, follower, client } = await start();
    cluster.hold(follower, old);
    await cluster.ask(client, requests.sync(1));
    cluster.crash(old);
    await cluster.untilAllServe();
    expect(client.take()).toEqual(["1: ok"]);
  });

  it("a client keeps its watches in a failover, also on an observer", async () => {
    const { cluster, old, client, replies } = await start({ observers: 1 });
    const watcher = await cluster.open(4);
    await cluster.ask(watcher, requests.children(1, "/q", true));
    cluster.hold(old, 4);
    await cluster.ask(client, push());
    cluster.crash(old);
    watcher.send(requests.sync(2));
    expect([await replies(watcher, 2), watcher.closed]).toEqual([["event 4 /q", "2: ok"], ""]);
  });

  it("a client gets the reply to its closeSession after a failover", async () => {
    const { cluster, old, follower, client, replies } = await start();
    cluster.hold(follower, old);
    await cluster.ask(client, push(), requests.close(2));
    cluster.crash(old);
    expect([await replies(client, 2), client.closed]).toEqual([[pushed(0), "2: ok"], "ended"]);
  });

  it("resent writes are decided with the identities that the client had when it sent them", async () => {
    const { cluster, old, follower, client, replies } = await start();
    cluster.hold(follower, old);
    await cluster.ask(client, requests.createPrivate(1, "/a"), requests.auth(-4, "digest", "ann:secret"));
    cluster.crash(old);
    expect(await replies(client, 2)).toEqual(["1: error -114", "-4: ok"]);
  });

  // kills mutation: resend-behind-index
  it("a client stays connected when its server finds the same leader again", async () => {
    const { cluster, old, follower, other, client, replies } = await start();
    // The first write is in the leader's log, and not committed before the follower is back.
    for (const sid of [old, other]) cluster.engine(sid).hold();
    await cluster.ask(client, push());
    cluster.cut([old, follower]);
    await cluster.ask(client, push());
    cluster.heal();
    await cluster.untilAllServe();
    for (const sid of [old, other]) cluster.engine(sid).release();
    expect([await replies(client, 2), cluster.leader]).toEqual([[pushed(0), pushed(1)], old]);
    // A write that was applied twice would get the same replies, but use up a number.
    expect(await cluster.ask(client, push())).toEqual([pushed(2)]);
  });

  // kills mutation: reclaim-timeout
  it("a client keeps its last negotiated session timeout in a failover from a leader that has not logged it", async () => {
    const { cluster, old, follower, other } = await start();
    vi.spyOn((cluster.member(old).role.leading as LeaderRole).ownership, "isNewTimeout").mockReturnValue(false);
    const session = await cluster.open(follower, { timeoutMs: 2000 });
    const client = await cluster.open(follower, { session, timeoutMs: 20_000 });
    void transferLeadership(cluster.member(old), other);
    await cluster.advance(6000);
    expect([cluster.leader, await cluster.ask(client, push())]).toEqual([other, [pushed(0)]]);
  });

  // kills mutation: log-timeout
  it.each([
    { createdMs: 2000, resumedMs: 20_000 },
    { createdMs: 20_000, resumedMs: 8000 },
  ])(
    "a new leader knows that a session of $createdMs ms was resumed with $resumedMs ms",
    async ({ createdMs, resumedMs }) => {
      const { cluster, old, follower } = await start();
      const session = await cluster.open(follower, { timeoutMs: createdMs });
      await cluster.ask(session, requests.create(1, "/lock", "", EPHEMERAL));
      session.disconnect();
      await cluster.open(old, { session, timeoutMs: resumedMs });
      cluster.crash(old);
      await cluster.untilAllServe();
      const heldMs = await cluster.until(() => cluster.member(follower).base.tree.find("/lock") === undefined);
      expect(heldMs).toBeGreaterThanOrEqual(resumedMs);
      expect(heldMs).toBeLessThan(resumedMs + 3000);
    },
  );

  it("a session is not resumed with another timeout before a quorum has logged that", async () => {
    const { cluster, old, follower, other, client } = await start();
    for (const sid of [follower, other]) cluster.hold(old, sid);
    const resumed = await cluster.connect(old, { session: client, timeoutMs: 20_000 });
    expect(resumed.take()).toEqual([]);
    cluster.release(old, other);
    await cluster.settle();
    expect(resumed.take()).toEqual(["opened"]);
  });

  it("of two resumes that wait for a new timeout, the later one gets the session", async () => {
    const { cluster, old, follower, other, client } = await start();
    for (const sid of [follower, other]) cluster.hold(old, sid);
    const abandoned = await cluster.connect(other, { session: client, timeoutMs: 20_000 });
    await cluster.settle();
    abandoned.disconnect();
    const resumed = await cluster.connect(old, { session: client, timeoutMs: 20_000 });
    for (const sid of [follower, other]) cluster.release(old, sid);
    await cluster.settle();
    expect([resumed.take(), resumed.closed]).toEqual([["opened"], ""]);
    expect(await cluster.ask(resumed, push())).toEqual([pushed(0)]);
  });

  it("a late reclaim does not take the session from a resume that waits for a new timeout", async () => {
    const { cluster, old, follower, other, client } = await start();
    const late: PeerMessage[] = [];
    cluster.network.pass = (message) => (message.type === "forward" ? void late.push(message) : message);
    void transferLeadership(cluster.member(old), other);
    await cluster.until(() => late.length > 0);
    for (const sid of [follower, old]) cluster.hold(other, sid);
    const resumed = await cluster.connect(other, { session: client, timeoutMs: 20_000 });
    for (const message of late) cluster.member(other).roleChanges.onPeerMessage(follower, message);
    for (const sid of [follower, old]) cluster.release(other, sid);
    await cluster.settle();
    expect([resumed.take(), resumed.closed]).toEqual([["opened"], ""]);
    expect(await cluster.ask(resumed, push())).toEqual([pushed(0)]);
  });

  // kills mutation: ended-session-is-not-local
  it("a late write of an upgraded session is refused once that session has ended", async () => {
    const ensemble = { localSessions: true, localSessionsUpgrading: true };
    const { cluster, old, follower, other, client } = await start({ ensemble });
    await cluster.ask(client, requests.create(2, "/lock", "", EPHEMERAL));
    cluster.hold(follower, old);
    await cluster.ask(client, requests.create(3, "/late"));
    await cluster.ask(await cluster.open(other, { session: client }), requests.close(1));
    cluster.release(follower, old);
    await cluster.advance(100);
    const { tree } = cluster.member(old).base;
    expect([tree.find("/lock"), tree.find("/late")]).toEqual([undefined, undefined]);
  });

  // kills mutation: local-writes-close
  it("a client keeps a local session in a failover, unless it has a write in flight", async () => {
    const { cluster, old, follower, client, replies } = await start({ ensemble: { localSessions: true } });
    const writer = await cluster.open(follower);
    await cluster.ask(client, requests.children(1, "/q", true));
    cluster.hold(follower, old);
    await cluster.ask(client, requests.sync(2));
    await cluster.ask(writer, push());
    cluster.crash(old);
    await cluster.settle();
    client.send(push());
    expect([await replies(client, 3), writer.closed]).toEqual([["2: ok", "event 4 /q", pushed(0)], "destroyed"]);
    await cluster.advance(12_000);
    expect(cluster.member(follower).sessions.all.size).toBe(0);
  });

  it("a client notices nothing of a leadership transfer, on the old leader or on the new one", async () => {
    const { cluster, old, follower, client, replies } = await start();
    const atLeader = await cluster.open(old);
    const transfer = transferLeadership(cluster.member(old), follower);
    client.send(push());
    atLeader.send(requests.create(1, "/a"), requests.sync(2));
    expect([await replies(client, 1), await replies(atLeader, 2)]).toEqual([[pushed(0)], ["1: /a", "2: ok"]]);
    expect([await transfer, cluster.leader]).toEqual([follower, follower]);
  });
});

it("a transfer to 0 goes to any voter if no server has that id", async () => {
  const { cluster, follower, other } = await start();
  const transfer = transferLeadership(cluster.member(cluster.leader), 0);
  await cluster.settle();
  expect([follower, other]).toContain(await transfer);
});

it("a transfer is refused by a follower, and for a server that cannot lead", async () => {
  const { cluster, old, follower } = await start({ observers: 1 });
  expect(await transferLeadership(cluster.member(follower), 0)).toMatch(`server ${old} is the leader`);
  expect(await transferLeadership(cluster.member(old), 4)).toBe("server 4 is not a connected voter");
  cluster.engine(follower).setSpace("low");
  await cluster.advance(1000);
  expect(await transferLeadership(cluster.member(old), follower)).toBe(`server ${follower} is unhealthy`);
});

describe("a server without a leader", () => {
  // kills mutation: hold-ends
  it("a server without a leader answers nothing, and closes each connection while its client has time to move", async () => {
    const { cluster, old, follower, other } = await start();
    const client = await cluster.open(follower, { timeoutMs: 3000 });
    cluster.engine(other).hold();
    cluster.crash(old);
    await cluster.settle();
    expect(await cluster.ask(client, requests.ping(), requests.exists(1, "/"))).toEqual([]);
    const waitedMs = await cluster.until(() => client.closed !== "", 1200);
    expect([client.take(), waitedMs > 900]).toEqual([[], true]);
  });

  it("a server without a leader does not wait if it is connected to no other voter", async () => {
    const { cluster, old, follower, other, client } = await start();
    cluster.cut([follower, other], [follower, old]);
    await cluster.settle();
    expect(client.closed).toBe("destroyed");
  });

  // kills mutation: hold-needs-election
  it.each(["follower", "observer"])(
    "a %s without a leader holds its connections only briefly if the others keep their leader",
    async (role) => {
      const { cluster, old, follower } = await start({ observers: 1 });
      const sid = role === "follower" ? follower : 4;
      const client = await cluster.open(sid, { timeoutMs: 20_000 });
      cluster.cut([old, sid]);
      const { electionMs } = cluster.member(sid).replication.timeouts;
      expect(await cluster.until(() => client.closed !== "")).toBeLessThan(electionMs);
    },
  );

  it.each([
    { voters: 3, lost: "both" },
    { voters: 3, lost: "inbound" },
    { voters: 3, lost: "outbound" },
    { voters: 5, lost: "both" },
  ])(
    "a server holds its connections only briefly if its link to the leader of $voters voters loses $lost messages",
    async ({ voters, lost }) => {
      const { cluster, old, follower } = await start({ voters });
      const client = await cluster.open(follower, { timeoutMs: 20_000 });
      if (lost !== "outbound") cluster.hold(old, follower);
      if (lost !== "inbound") cluster.hold(follower, old);
      await cluster.until(() => !cluster.serves(follower));
      const { electionMs } = cluster.member(follower).replication.timeouts;
      expect(await cluster.until(() => client.closed !== "")).toBeLessThan(electionMs);
    },
  );

  it.each(["closed", "silent"])(
    "a server holds its connections only briefly in a minority whose links to the others are %s",
    async (links) => {
      const { cluster, follower, other } = await start({ voters: 5 });
      const client = await cluster.open(follower, { timeoutMs: 20_000 });
      for (const near of [follower, other]) {
        for (const far of cluster.others(follower, other)) {
          if (links === "closed") cluster.cut([near, far]);
          else cluster.hold(far, near);
        }
      }
      await cluster.until(() => !cluster.serves(follower));
      const { electionMs } = cluster.member(follower).replication.timeouts;
      expect(await cluster.until(() => client.closed !== "")).toBeLessThan(1.25 * electionMs);
    },
  );

  it("a server without a leader stops holding its connections when its last link ends", async () => {
    const { cluster, old, follower, other, client } = await start();
    cluster.engine(other).hold();
    cluster.crash(old);
    await cluster.advance(100);
    expect(client.closed).toBe("");
    cluster.crash(other);
    await cluster.settle();
    expect([client.closed, cluster.serves(follower)]).toEqual(["destroyed", false]);
  });

  it("a server without a leader stops holding its connections when its last link falls silent", async () => {
    const { cluster, old, follower, other } = await start();
    const client = await cluster.open(follower, { timeoutMs: 20_000 });
    cluster.engine(other).hold();
    cluster.crash(old);
    await cluster.advance(100);
    cluster.hold(other, follower);
    const { electionMs } = cluster.member(follower).replication.timeouts;
    expect(await cluster.until(() => client.closed !== "")).toBeLessThan(1.25 * electionMs);
  });

  describe.each([100, 500, 2000])("with ticks of %i ms and the shortest session timeout", (tickTimeMs) => {
    it.each(["follower", "leader", "observer"])(
      "a server does not hold its connections if it was the %s, and its links are silent",
      async (role) => {
        const { cluster, old, follower } = await start({ observers: 1, options: { tickTimeMs } });
        const sid = { follower, leader: old, observer: 4 }[role] as number;
        const client = await cluster.open(sid, { timeoutMs: 2 * tickTimeMs });
        for (const peer of cluster.others(sid)) {
          cluster.hold(peer, sid);
          cluster.hold(sid, peer);
        }
        await cluster.until(() => {
          if (cluster.serves(sid)) client.send(requests.ping());
          return !cluster.serves(sid);
        });
        expect(client.closed).toBe("destroyed");
      },
    );
  });

  // kills mutation: ask-silent-voters
  it("a server holds its connections if only its leader is silent", async () => {
    const { cluster, old, follower, other, client, replies } = await start();
    cluster.hold(old, follower);
    cluster.hold(follower, old);
    // The other follower is still silent when this one gives up its leader.
    await cluster.advance(500);
    cluster.hold(old, other);
    client.send(push());
    expect([await replies(client, 1), client.closed]).toEqual([[pushed(0)], ""]);
  });

  it("a server holds its connections for a voter that is slow to answer after the leader was killed", async () => {
    const { cluster, old, follower, other, client, replies } = await start();
    cluster.hold(other, follower);
    cluster.crash(old);
    await cluster.advance(1200);
    client.send(push());
    cluster.release(other, follower);
    expect(await replies(client, 1)).toEqual([pushed(0)]);
  });
});

describe("the write of a connection whose session has moved is never applied", () => {
  // kills mutation: log-moves
  // kills mutation: close-stale-connection
  it.each([1, 2])(
    "the write of a moved session's old connection is not applied after %i elections",
    async (elections) => {
      const { cluster, old, follower, other, client } = await start({ voters: 5 });
      for (const sid of cluster.others(follower)) cluster.hold(sid, follower);
      cluster.hold(follower, old);
      await cluster.ask(client, push());
      const moved = await cluster.open(old, { session: client });
      expect(await cluster.ask(moved, requests.children(2, "/q"))).toEqual(["2: "]);
      moved.disconnect();
      for (let left = elections; left > 0; left--) {
        const [from, to] = left === elections ? [old, other] : [other, old];
        void transferLeadership(cluster.member(from), to);
        await cluster.until(() => cluster.leader === to);
      }
      for (const sid of cluster.others(follower)) cluster.release(sid, follower);
      cluster.release(follower, old);
      await cluster.untilAllServe();
      await cluster.advance(100);
      expect([client.closed, cluster.member(cluster.leader).base.tree.find("/q")?.numChildren]).toEqual([
        "destroyed",
        0,
      ]);
    },
  );

  // kills mutation: reclaim-by-owner
  it("an old connection's write is not applied if its session moves under the new leader, before it is reclaimed", async () => {
    const { cluster, old, follower, other, client } = await start();
    cluster.hold(follower, old);
    await cluster.ask(client, push());
    cluster.network.pass = (message, from, to) => {
      if (from === follower && message.type === "forward") cluster.hold(from, to);
      return message;
    };
    void transferLeadership(cluster.member(old), other);
    await cluster.until(() => cluster.leader === other && cluster.serves(follower));
    cluster.hold(other, follower);
    const moved = await cluster.open(other, { session: client });
    cluster.network.pass = (message) => message;
    cluster.release(follower, other);
    await cluster.settle();
    expect(await cluster.ask(moved, requests.children(2, "/q"))).toEqual(["2: "]);
    const { role, sessions } = cluster.member(other);
    const session = sessions.all.get(client.sessionId);
    expect(session && role.leading?.owners.of(session).owner).toBe(other);
  });
});

// kills mutation: reclaim-of-this-leader
it("a leader refuses a reclaim that was meant for its earlier term", async () => {
  const { cluster, old, follower, client } = await start();
  const member = cluster.member(old);
  const { epoch } = member.replication.role;
  const reclaim = (of: number) =>
    member.role.leading?.ownership.reclaim(follower, member.sessions.all.get(client.sessionId), of);
  expect(reclaim(epoch - 1)).toBeLessThan(0);
  expect(reclaim(epoch)).toBeGreaterThan(0);
});

it.each(["leader", "follower"])("an orderly stop of the %s answers every write that is applied", async (role) => {
  const { cluster, old, follower, other } = await start();
  const sid = role === "leader" ? old : follower;
  const client = await cluster.open(sid);
  for (const each of cluster.sids) cluster.engine(each).hold();
  await cluster.ask(client, push(), push());
  const stopped = cluster.stop(sid);
  client.send(push());
  cluster.runtime.after(50, () => {
    for (const each of cluster.sids) cluster.engine(each).release();
  });
  await stopped;
  await cluster.untilAllServe();
  expect([client.take(), client.closed]).toEqual([[pushed(0), pushed(1)], "ended"]);
  expect(cluster.member(other).base.tree.find("/q")?.numChildren).toBe(2);
});
