import { CreateFlag } from "@rookery/protocol/client";
import { sessionPassword } from "@rookery/protocol/internal";
import { describe, expect, it } from "vitest";
import { Cluster, type ClusterClient, type ClusterOptions, requests } from "../../../test/cluster.ts";
import { SessionTransport } from "../../../test/harness.ts";
import { consoleApiOf } from "../../report/console-api.ts";
import { adminApiOf } from "../../report/member-admin-api.ts";
import { Report } from "../../report/report.ts";
import { answerWord } from "../../report/words.ts";

const LOCAL = { ensemble: { localSessions: true, localSessionsUpgrading: true } };

function isPublic({ sessionId, password }: ClusterClient): boolean {
  return Buffer.compare(password, sessionPassword(sessionId)) === 0;
}

async function holder(cluster: Cluster, sid: number): Promise<ClusterClient> {
  const client = await cluster.open(sid);
  const created = await cluster.ask(client, requests.create(1, `/lock-${sid}`, "", CreateFlag.EPHEMERAL));
  expect(created).toEqual([`1: /lock-${sid}`]);
  return client;
}

async function resumed(cluster: Cluster, sid: number, sessionId: bigint, password: Uint8Array): Promise<string[]> {
  return (await cluster.connect(sid, { session: { sessionId, password } })).take();
}

describe("a session's password", () => {
  // kills mutation: secret-password
  it.each<[string, ClusterOptions]>([
    ["global", { observers: 1 }],
    ["upgraded", { observers: 1, ...LOCAL }],
  ])("the id of a session opens it on no server, and its password on each: %s", async (_, options) => {
    const cluster = await Cluster.start(options);
    for (const home of cluster.sids) {
      const owner = await holder(cluster, home);
      const { sessionId, password } = owner;
      for (const sid of cluster.sids)
        expect(await resumed(cluster, sid, sessionId, sessionPassword(sessionId))).toEqual(["refused"]);
      expect(await cluster.ask(owner, requests.sync(2))).toEqual(["2: ok"]);
      for (const sid of cluster.sids) {
        const moved = await cluster.open(sid, { session: owner });
        expect([moved.sessionId, moved.password]).toEqual([sessionId, password]);
      }
    }
  });

  it("the id of a local session does not open it", async () => {
    const cluster = await Cluster.start(LOCAL);
    const { sessionId, password } = await cluster.open(1);
    expect(await resumed(cluster, 1, sessionId, sessionPassword(sessionId))).toEqual(["refused"]);
    expect(await resumed(cluster, 1, sessionId, password)).toEqual(["opened"]);
  });

  it.each(["crash", "stop"] as const)("a password outlives a %s of all servers, and is not stored", async (end) => {
    const cluster = await Cluster.start();
    const { sessionId, password } = await holder(cluster, 1);
    for (const sid of cluster.sids) await cluster[end](sid);
    for (const sid of cluster.sids) await cluster.restart(sid);
    await cluster.untilAllServe();
    expect(await resumed(cluster, 2, sessionId, sessionPassword(sessionId))).toEqual(["refused"]);
    expect(await resumed(cluster, 2, sessionId, password)).toEqual(["opened"]);
    expect((await cluster.rows(2)).join()).not.toContain(Buffer.from(password).toString("hex"));
  });

  // kills mutation: await-password-hash
  it("a server that has not applied a session's creation waits for it, and then checks the password", async () => {
    const cluster = await Cluster.start();
    const { leader } = cluster;
    const [lagging = 0] = cluster.followers;
    cluster.hold(leader, lagging);
    const owner = await cluster.open(leader);
    const { sessionId } = owner;
    const stranger = await cluster.connect(lagging, { session: { sessionId, password: sessionPassword(sessionId) } });
    const moved = await cluster.connect(lagging, { session: owner });
    expect([stranger.take(), moved.take()]).toEqual([[], []]);
    cluster.release(leader, lagging);
    await cluster.settle();
    expect([stranger.take(), moved.take()]).toEqual([["refused"], ["opened"]]);
  });
});

describe("beside a server that knows only ZooKeeper's passwords", () => {
  // kills mutation: public-password-beside-older-server
  it("new sessions get them until that server is back with this release, and keep them", async () => {
    const cluster = await Cluster.start();
    const [older = 0, newer = 0] = cluster.followers;
    const restart = async (protocol: number) => {
      cluster.network.protocols.set(older, protocol);
      await cluster.restart(older);
      await cluster.untilAllServe();
    };
    await cluster.stop(older);
    await restart(5);
    const beside = [await cluster.open(cluster.leader), await cluster.open(newer)];
    await cluster.stop(older);
    const whileDown = await cluster.open(newer);
    await restart(6);
    expect([...beside, whileDown, await cluster.open(newer)].map(isPublic)).toEqual([true, true, true, false]);
    expect(isPublic(await cluster.open(older, { session: whileDown }))).toBe(true);
  });

  it("the leader decides for a follower that has not met that server", async () => {
    const cluster = await Cluster.start();
    const [older = 0, newer = 0] = cluster.followers;
    await cluster.stop(older);
    cluster.cut([older, newer]);
    cluster.network.protocols.set(older, 5);
    await cluster.restart(older);
    await cluster.untilAllServe();
    expect(isPublic(await cluster.open(newer))).toBe(true);
  });

  it("a local session keeps its secret password when it becomes global", async () => {
    let isUnderWay = false;
    const cluster = await Cluster.start({ ...LOCAL, ports: { isTakingOver: () => isUnderWay } });
    const [home = 0, other = 0] = cluster.followers;
    const client = await cluster.open(home);
    isUnderWay = true;
    await cluster.ask(client, requests.create(1, "/lock", "", CreateFlag.EPHEMERAL));
    expect(await resumed(cluster, other, client.sessionId, client.password)).toEqual(["opened"]);
  });

  it("new sessions get them until a takeover is finished", async () => {
    let isUnderWay = true;
    const cluster = await Cluster.start({ ports: { isTakingOver: () => isUnderWay } });
    const before = await cluster.open(1);
    isUnderWay = false;
    expect([before, await cluster.open(1)].map(isPublic)).toEqual([true, false]);
  });

  // kills mutation: alias-for-public-password
  it.each(["leader", "follower"])(
    "no report of a %s shows the id of such a session, and its alias ends it",
    async (role) => {
      let isUnderWay = true;
      const cluster = await Cluster.start({
        options: { fourLetterWords: "*" },
        ports: { isTakingOver: () => isUnderWay },
      });
      const sid = role === "leader" ? cluster.leader : (cluster.followers[0] ?? 0);
      const exposed = await holder(cluster, sid);
      await cluster.ask(exposed, requests.get(2, "/", true));
      isUnderWay = false;
      const safe = await cluster.open(sid);
      const member = cluster.member(sid);
      const { sessionId } = exposed;
      member.base.insight.slow({
        atMs: member.base.turn.nowMs,
        latencyMs: 1000,
        opcode: 1,
        path: "/",
        sessionHigh: Number(sessionId >> 32n),
        sessionLow: Number(BigInt.asUintN(32, sessionId)),
      });
      const report = new Report(member, cluster.runtime);
      const admin = adminApiOf(report);
      const [alias = 0n, shown] = [...admin.sessions()].map(({ id }) => id);
      expect([alias === sessionId, shown]).toEqual([false, safe.sessionId]);
      const asker = member.connections.accept(new SessionTransport("127.0.0.1", 1));
      const facts: unknown[] = [admin.connections(), admin.watchers(), admin.watchedPaths(), admin.slowRequests()];
      const page = consoleApiOf(report);
      facts.push(page.znode(`/lock-${sid}`), page.content(`/lock-${sid}`), page.watchers("/"));
      if (role === "leader") facts.push(admin.expiries());
      const words = ["cons", "dump", "wchc", "wchp"].map((word) => answerWord(word, Buffer.alloc(0), asker, report));
      for (const text of [...facts, ...words].map(textOf)) {
        expect(text).toContain(alias.toString(16));
        expect(text).not.toContain(sessionId.toString(16));
      }
      expect(admin.endSession(alias)).toBe("ended");
      await cluster.settle();
      expect(member.base.tree.find(`/lock-${sid}`)).toBeUndefined();
    },
  );
});

/** All that a report holds, with its ids in hexadecimal. */
function textOf(value: unknown): string {
  if (typeof value === "bigint") return value.toString(16);
  if (typeof value !== "object" || value === null) return String(value);
  return (Symbol.iterator in value ? [...(value as Iterable<unknown>)] : Object.values(value)).map(textOf).join("");
}
