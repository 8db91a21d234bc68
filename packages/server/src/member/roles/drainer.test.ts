/** What an operator sees of a drain and of a removal. The simulator's story `drains` has the faults. */

import { digestId } from "@rookery/protocol/client";
import { describe, expect, it } from "vitest";
import { Cluster, type ClusterOptions, requests } from "../../../test/cluster.ts";
import { type Asker, checksOf } from "../../report/health.ts";
import { OwnSession } from "../../report/own-session.ts";
import { Report } from "../../report/report.ts";
import { srvr } from "../../report/srvr.ts";

/** An ensemble whose members see each other's reports. */
async function reporting(settings?: ClusterOptions): Promise<Cluster> {
  const cluster = await Cluster.start(settings);
  const problems = new Map<number, string | undefined>();
  for (const sid of cluster.sids) {
    Object.assign(cluster.member(sid).base.peers ?? {}, {
      report: (problem: string | undefined) => problems.set(sid, problem),
      stateOf: (other: number) =>
        cluster.isRunning(other) ? { connected: cluster.sids, problem: problems.get(other) } : "disconnected",
    });
  }
  return cluster;
}

function whyNotReady(cluster: Cluster, sid: number, asker?: Asker): string | undefined {
  return checksOf(cluster.member(sid), asker).find(({ ok }) => !ok)?.why;
}

describe("a drained server", () => {
  it("a drained leader hands over, is not ready, refuses clients, and serves again when that is undone", async () => {
    const cluster = await reporting();
    const sid = cluster.leader;
    const { drainer } = cluster.member(sid);
    const client = await cluster.open(sid);
    expect(drainer.begin()).toBeUndefined();
    expect(drainer.state).toEqual({ phase: "draining", isLeader: true, clients: 1 });
    expect([whyNotReady(cluster, sid), whyNotReady(cluster, sid, "members")]).toEqual([
      expect.stringContaining("is drained"),
      expect.stringContaining("is drained"),
    ]);
    await cluster.until(() => client.closed !== "");
    expect(cluster.others(sid)).toContain(cluster.leader);
    expect(drainer.state.phase).toBe("drained");
    expect((await cluster.connect(sid)).closed).toBe("destroyed");
    drainer.undo();
    expect(whyNotReady(cluster, sid)).toBeUndefined();
    await cluster.open(sid);
  });

  // kills mutation: drain-moves-busy-clients
  it("a drained server closes idle connections first, and a busy one within 10 s", async () => {
    const cluster = await reporting();
    const [sid = 0] = cluster.followers;
    const [busy, idle] = [await cluster.open(sid, { timeoutMs: 20_000 }), await cluster.open(sid)];
    cluster.network.pass = (message) => (message.type === "forward" ? undefined : message);
    await cluster.ask(busy, requests.multi(1, { type: "create", path: "/unanswered" }));
    cluster.member(sid).drainer.begin();
    await cluster.advance(5000);
    expect([busy.closed, idle.closed]).toEqual(["", "destroyed"]);
    await cluster.advance(5200);
    expect(busy.closed).toBe("destroyed");
  });

  it("a drained server keeps the sessions of its admin port", async () => {
    const cluster = await reporting();
    const member = cluster.member(cluster.followers[0] ?? 0);
    member.drainer.begin();
    const opening = new OwnSession(member, "127.0.0.1", []).open();
    await cluster.advance(1000);
    await opening;
    expect([member.drainer.state.phase, member.connections.clients.size]).toEqual(["drained", 1]);
  });

  it("a drain is refused, with the reason, if the other voters are no quorum", async () => {
    const cluster = await reporting();
    const [down = 0, sid = 0] = cluster.followers;
    cluster.crash(down);
    expect(cluster.member(sid).drainer.begin()).toBe(
      `The ensemble has no quorum without this server. There is no connection to server ${down}.`,
    );
    await cluster.open(sid);
  });

  it("a drain ends if the only other server is a leader that takes no clients", async () => {
    const cluster = await reporting({ ensemble: { leaderServes: false } });
    const [down = 0, sid = 0] = cluster.followers;
    const client = await cluster.open(sid);
    const { drainer } = cluster.member(sid);
    drainer.begin();
    cluster.crash(down);
    await cluster.until(() => drainer.state.phase === "off", 9000);
    expect(client.closed).toBe("");
  });
});

it("a server that reconfig has removed is not ready for clients until it is added again", async () => {
  const cluster = await Cluster.start({ options: { reconfigEnabled: true, superDigest: digestId("super:secret") } });
  const [sid = 0] = cluster.followers;
  const client = await cluster.open(cluster.leader);
  await cluster.ask(client, requests.auth(-4, "digest", "super:secret"), requests.reconfig(1, { leaving: `${sid}` }));
  await cluster.untilAllServe();
  expect(whyNotReady(cluster, sid)).toMatch(/not a member.*removed/);
  expect(srvr(new Report(cluster.member(sid), cluster.runtime))).toMatch(/^Warning: .*not a member/m);
  expect(whyNotReady(cluster, sid, "members")).toBeUndefined();
  expect(whyNotReady(cluster, cluster.leader)).toBeUndefined();
  await cluster.ask(client, requests.reconfig(2, { joining: `server.${sid}=10.0.0.${sid}:2888:3888;2181` }));
  await cluster.until(() => whyNotReady(cluster, sid) === undefined);
});
