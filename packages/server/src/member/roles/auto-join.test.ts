import { describe, expect, it } from "vitest";
import { Cluster, requests } from "../../../test/cluster.ts";
import { linesOf } from "../../ensemble/ensemble-text.ts";

const AWAY_MS = 20_000;
const SETTINGS = { options: { autoJoin: true, autoLeaveMs: AWAY_MS } };

const sidsOf = (cluster: Cluster) => cluster.member(cluster.leader).membership.ensemble?.members.map(({ sid }) => sid);

describe("a server that is not in the configuration", () => {
  // kills mutation: name-leader
  it("a joining server can learn the leader from every follower, also after a failover", async () => {
    const cluster = await Cluster.start(SETTINGS);
    const named = () => cluster.followers.map((sid) => cluster.network.followed.get(sid));
    expect(named()).toEqual([cluster.leader, cluster.leader]);
    cluster.crash(cluster.leader);
    await cluster.untilAllServe();
    expect([...named(), cluster.network.followed.get(cluster.leader)]).toEqual([cluster.leader, 0]);
  });

  // kills mutation: guest-not-lost
  it("a joining server does not report its data as lost while it cannot reach the leader", async () => {
    const cluster = await Cluster.start(SETTINGS);
    cluster.cut([cluster.leader, 4]);
    await cluster.add(4);
    await cluster.advance(6000);
    expect(cluster.member(4).replication.core.lostDisks).toEqual([]);
    expect(cluster.member(4).leaderless.why).toMatch(
      new RegExp(
        `^Server ${cluster.leader} is the leader, but this server has not joined it, so it serves no clients. There is no connection to server ${cluster.leader}`,
      ),
    );
  });

  it("with autoJoin, a server joins as a voter, is removed when it is away for long, and joins again", async () => {
    const cluster = await Cluster.start(SETTINGS);
    const client = await cluster.open(cluster.leader);
    for (const sid of [4, 5]) {
      await cluster.add(sid, [1, 2, 3]);
      await cluster.until(() => sidsOf(cluster)?.includes(sid) === true);
    }
    expect(sidsOf(cluster)).toEqual([1, 2, 3, 4, 5]);
    // They vote: two of five may go.
    const members = cluster.member(5).base.options.ensemble?.members ?? [];
    const [one = 0] = cluster.followers.filter((sid) => sid < 4);
    cluster.crash(one);
    cluster.crash(5);
    const [answer] = await cluster.ask(client, requests.create(1, "/n"));
    expect(answer).toBe("1: /n");
    await cluster.advance(AWAY_MS / 2);
    expect(sidsOf(cluster)).toEqual([1, 2, 3, 4, 5]);
    await cluster.until(() => sidsOf(cluster)?.length === 4);
    await cluster.advance(2 * AWAY_MS);
    // Those that the settings name stay.
    expect(sidsOf(cluster)).toEqual([1, 2, 3, 4]);
    await cluster.restart(5, { members });
    await cluster.until(() => sidsOf(cluster)?.length === 5);
  });

  it.each([
    { clientPortAddress: "*", clientPort: 2181, named: ";0.0.0.0:2181" },
    { clientPortAddress: "10.0.1.4", clientPort: 2181, named: ";10.0.1.4:2181" },
    { clientPortAddress: "127.0.0.1", clientPort: 2181, named: ";127.0.0.1:2181" },
    { clientPortAddress: "10.0.1.4", clientPort: -1, secureClientPort: 2281, named: ";;10.0.1.4:2281" },
  ])(
    "a server joins with no other client address than its own: $clientPortAddress, $clientPort",
    async ({ named, ...own }) => {
      const cluster = await Cluster.start({ options: { ...SETTINGS.options, ...own } });
      await cluster.add(4, [1, 2, 3]);
      const lines = cluster.member(4).base.options.ensemble?.members ?? [];
      cluster.crash(4);
      const members = lines.map((line) => ({ ...line, clientHost: undefined, clientPort: undefined }));
      await cluster.restart(4, { members });
      await cluster.until(() => sidsOf(cluster)?.length === 4);
      const joined = cluster.member(cluster.leader).membership.ensemble?.members.slice(-1) ?? [];
      expect(linesOf(joined).trim()).toBe(`server.4=10.0.0.4:2888:3888:participant${named}`);
    },
  );

  it("a server that a client has removed does not join again", async () => {
    const cluster = await withFourth();
    await cluster.ask(await cluster.open(cluster.leader), requests.reconfig(1, { leaving: "4" }));
    await cluster.advance(5000);
    await cluster.add(5, [1, 2, 3]);
    await cluster.advance(10_000);
    expect(sidsOf(cluster)).toEqual([1, 2, 3, 5]);
  });

  it("a server that a client adds again has time to start", async () => {
    const cluster = await withFourth();
    cluster.crash(4);
    await cluster.until(() => sidsOf(cluster)?.length === 3);
    await cluster.advance(5000);
    await cluster.ask(
      await cluster.open(cluster.leader),
      requests.reconfig(1, { joining: "server.4=four:2888:3888;2181" }),
    );
    await cluster.advance(AWAY_MS / 2);
    expect(sidsOf(cluster)).toEqual([1, 2, 3, 4]);
  });

  it("a server outside the configuration gets no vote without autoJoin", async () => {
    const cluster = await Cluster.start({ options: { reconfigEnabled: true } });
    await cluster.add(4, [1, 2, 3]);
    await cluster.until(() => cluster.serves(4));
    await cluster.advance(10_000);
    expect(sidsOf(cluster)).toEqual([1, 2, 3]);
  });

  // kills mutation: notice-removal
  it("a removed server joins again although its absence seemed short to it, as after a pause", async () => {
    const cluster = await withFourth();
    Object.assign(cluster.member(4).base.options, { autoLeaveMs: 100 * AWAY_MS });
    cluster.isolate(4);
    await cluster.until(() => sidsOf(cluster)?.length === 3);
    cluster.heal();
    await cluster.untilAllServe();
    await cluster.advance(5000);
    expect(sidsOf(cluster)).toEqual([1, 2, 3, 4]);
  });
});

/** Three servers, and one that knows that it has joined them. */
async function withFourth(): Promise<Cluster> {
  const cluster = await Cluster.start({ options: { ...SETTINGS.options, reconfigEnabled: true, skipAcl: true } });
  await cluster.add(4, [1, 2, 3]);
  await cluster.until(() => sidsOf(cluster)?.length === 4);
  await cluster.advance(5000);
  return cluster;
}
