/** How clients change the ensemble while it runs, on a clock and a network that the test moves by hand. */
import { digestId } from "@rookery/protocol/client";
import { isConsensus } from "@rookery/protocol/internal/peer";
import { STAT } from "@rookery/tree/internal";
import { describe, expect, it } from "vitest";
import { Cluster, type ClusterClient, type ClusterOptions, requests } from "../../../test/cluster.ts";
import type { Logger } from "../../logger.ts";

const OPTIONS = { reconfigEnabled: true, superDigest: digestId("super:secret") };
const SETTINGS: ClusterOptions = { options: OPTIONS };

describe("a reconfig", () => {
  it("a reconfig is answered with the new servers and the Stat of /zookeeper/config, whose watches fire", async () => {
    const cluster = await Cluster.start(SETTINGS);
    const [follower = 0] = cluster.followers;
    const client = await operator(cluster, follower);
    const watcher = await cluster.open(cluster.leader);
    await cluster.ask(watcher, requests.get(1, "/zookeeper/config", true));
    const [answer] = await cluster.ask(client, requests.reconfig(1, { joining: line(4, "observer") }));
    const { version, text } = configOf(answer);
    expect(text).toEqual([line(1), line(2), line(3), line(4, "observer")]);
    expect(await cluster.ask(watcher, requests.get(2, "/zookeeper/config"))).toEqual([
      "event 3 /zookeeper/config",
      answer?.replace(/^1/, "2"),
    ]);
    for (const sid of cluster.sids) {
      const node = cluster.member(sid).base.tree.find("/zookeeper/config");
      expect([node?.version, node?.aversion, node?.wire.readBigInt64BE(node.stat + 8)]).toEqual([-1, -1, version]);
      expect(cluster.member(sid).membership.ensemble?.members).toHaveLength(4);
    }
  });

  it("an invalid reconfig gets the error that ZooKeeper checks first, and changes nothing", async () => {
    const cluster = await Cluster.start(SETTINGS);
    const client = await operator(cluster, cluster.leader);
    const nobody = await cluster.open(cluster.leader);
    const refusals = [
      [nobody, { joining: line(4, "observer") }, -102],
      [nobody, { joining: "some thing" }, -8],
      [client, { leaving: "1,2,3" }, -8],
      [client, { leaving: "1", from: 5n }, -103],
      [client, { joining: [4, 5, 6].map((sid) => line(sid)).join() }, -13],
    ] as const;
    for (const [who, change, code] of refusals)
      expect(await cluster.ask(who, requests.reconfig(1, change)), JSON.stringify(change.toString())).toEqual([
        `1: error ${code}`,
      ]);
    const [config] = await cluster.ask(client, requests.get(2, "/zookeeper/config"));
    expect(configOf(config)).toEqual({ version: 0n, text: [line(1), line(2), line(3)] });
  });

  it("a refusal's reason is a warning, unless the client may not reconfigure", async () => {
    const warnings: object[] = [];
    const logger: Logger = { debug() {}, info() {}, warn: (fields) => warnings.push(fields), error() {} };
    const cluster = await Cluster.start({ ...SETTINGS, logger });
    const change = requests.reconfig(1, { joining: "server.4=d:2888:3888" });
    await cluster.ask(await cluster.open(cluster.leader), change);
    expect(warnings).toEqual([]);
    const client = await operator(cluster, cluster.followers[0] as number);
    await cluster.ask(client, change);
    await cluster.ask(client, requests.reconfig(2, { leaving: "2,3" }));
    expect(warnings).toMatchObject([
      { code: "RECONFIG_REJECTED", reason: expect.stringContaining("server.4 needs a client port") },
      { code: "RECONFIG_REJECTED", reason: expect.stringContaining("there must be at least 2") },
    ]);
  });

  it("a reconfig does not begin while a server shows a certificate that is not for its new line", async () => {
    const cluster = await Cluster.start(SETTINGS);
    const client = await operator(cluster, cluster.leader);
    await cluster.add(4);
    await cluster.untilAllServe();
    cluster.network.rejection = (members) => members.find(({ sid }) => sid === 4) && "it is for another host";
    expect(await cluster.ask(client, requests.reconfig(1, { joining: line(4) }))).toEqual(["1: error -8"]);
    expect(cluster.member(cluster.leader).replication.core.configurationRows).toEqual([]);
    cluster.network.rejection = () => undefined;
    const [answer] = await cluster.ask(client, requests.reconfig(2, { joining: line(4) }));
    expect(configOf(answer).text).toHaveLength(4);
  });

  it("a reconfig is refused unless a setting allows it", async () => {
    const cluster = await Cluster.start({ options: { ...OPTIONS, reconfigEnabled: false } });
    const client = await operator(cluster, cluster.leader);
    expect(await cluster.ask(client, requests.reconfig(1, { leaving: "3" }))).toEqual(["1: error -123"]);
  });

  it("a reconfig can depend on the version that the client knows", async () => {
    const cluster = await Cluster.start(SETTINGS);
    const client = await operator(cluster, cluster.leader);
    const [first] = await cluster.ask(client, requests.reconfig(1, { joining: line(4, "observer"), from: 0n }));
    const { version } = configOf(first);
    expect(await cluster.ask(client, requests.reconfig(2, { leaving: "4", from: 0n }))).toEqual(["2: error -103"]);
    const [second] = await cluster.ask(client, requests.reconfig(3, { leaving: "4", from: version }));
    expect(configOf(second).text).toEqual([line(1), line(2), line(3)]);
  });

  it("the first reconfig can depend on the mzxid of /zookeeper/config, and only one such reconfig succeeds", async () => {
    const cluster = await Cluster.start(SETTINGS);
    const client = await operator(cluster, cluster.followers[0] as number);
    const from = mzxidOfConfig(cluster);
    const join = (xid: number, sid: number, from: bigint) =>
      requests.reconfig(xid, { joining: line(sid, "observer"), from });
    expect(await cluster.ask(client, join(1, 4, from + 1n))).toEqual(["1: error -103"]);
    const [first, second] = await cluster.ask(client, join(2, 4, from), join(3, 5, from));
    expect(configOf(first).text).toHaveLength(4);
    expect(second).toBe("3: error -103");
  });

  it("a reconfig can depend on the mzxid after a new leader has published the members again", async () => {
    const cluster = await Cluster.start(SETTINGS);
    const before = await operator(cluster, cluster.leader);
    await cluster.ask(before, requests.reconfig(1, { joining: line(4, "observer") }));
    await cluster.ask(before, requests.set(2, "/zookeeper/config", "overwritten"));
    const outdated = mzxidOfConfig(cluster);
    await cluster.stop(cluster.leader);
    await cluster.untilAllServe();
    const client = await operator(cluster, cluster.leader);
    expect(await cluster.ask(client, requests.reconfig(1, { leaving: "4", from: outdated }))).toEqual([
      "1: error -103",
    ]);
    const [answer] = await cluster.ask(client, requests.reconfig(2, { leaving: "4", from: mzxidOfConfig(cluster) }));
    expect(configOf(answer).text).toHaveLength(3);
  });

  it("a client's requests behind a reconfig keep their order", async () => {
    const cluster = await Cluster.start(SETTINGS);
    for (const sid of [cluster.leader, ...cluster.followers]) {
      const client = await operator(cluster, sid);
      const answers = await cluster.ask(
        client,
        requests.create(1, `/before-${sid}`),
        requests.reconfig(2, { joining: line(4, "observer") }),
        requests.create(3, `/after-${sid}`),
        requests.get(4, `/after-${sid}`),
      );
      expect(answers.map((answer) => answer.slice(0, 9))).toEqual(["1: /befor", '2: "serve', "3: /after", '4: ""']);
    }
  });

  it("a reconfig is answered when an epoch begins in its middle", async () => {
    const cluster = await Cluster.start({ ...SETTINGS, ports: { limits: { counterMax: 12 } } });
    const [follower = 0] = cluster.followers;
    const client = await operator(cluster, follower);
    for (let xid = 1; xid < 40; xid += 2) {
      client.send(requests.create(xid, `/n${xid}`), requests.reconfig(xid + 1, { joining: line(4, "observer") }));
      await cluster.until(() => client.lines.length === 2);
      const [created, changed] = client.take();
      expect([created, configOf(changed).text.length]).toEqual([`${xid}: /n${xid}`, 4]);
    }
  });
});

describe("a server that has no part in the ensemble", () => {
  it("a server outside the ensemble gets no state, and no answer to its requests", async () => {
    const cluster = await Cluster.start({ options: { ...OPTIONS, reconfigEnabled: false } });
    const { leader } = cluster;
    await cluster.add(4);
    const answers: string[] = [];
    cluster.network.pass = (message, from, to) => {
      if (from === leader && to === 4 && !isConsensus(message)) answers.push(message.type);
      return message;
    };
    const stranger = cluster.member(4).replication;
    const position = { index: 0, epoch: 0, counter: 0, chain: 0 };
    const request = { position, table: 0, key: new Uint8Array(0), rows: 0, checksum: 0, credits: 1 };
    stranger.send(leader, { type: "snapshotRequest", ...request });
    const create = { sessionHigh: 1, sessionLow: 1, xid: 1, opcode: 1, identity: 0, body: requests.create(1, "/mine") };
    stranger.send(leader, { type: "forward", first: 1, requests: [create], identities: [new Uint8Array(0)] });
    await cluster.advance(2000);
    expect(answers).toEqual([]);
  });
});

describe("the servers of a changed ensemble", () => {
  it("an ensemble grows from three servers to five, and then goes on without two", async () => {
    const cluster = await Cluster.start(SETTINGS);
    const client = await operator(cluster, cluster.leader);
    await cluster.ask(client, requests.create(1, "/a", "x"));
    await cluster.add(4);
    await cluster.add(5);
    await cluster.untilAllServe();
    expect(cluster.member(4).role.mode).toBe("observer");
    const [answer] = await cluster.ask(client, requests.reconfig(2, { joining: `${line(4)},${line(5)}` }));
    expect(configOf(answer).text).toHaveLength(5);
    expect([cluster.member(4).role.mode, cluster.member(5).role.mode]).toEqual(["follower", "follower"]);
    for (const sid of [1, 2]) cluster.crash(sid);
    await cluster.untilAllServe();
    const reader = await cluster.open(5);
    expect(await cluster.ask(reader, requests.get(1, "/a"), requests.create(2, "/b"))).toEqual(['1: "x"', "2: /b"]);
    cluster.crash(cluster.leader);
    await cluster.advance(10_000);
    expect(cluster.leader).toBe(0);
  });

  it("servers can be added before they run, and then need nothing but a start", async () => {
    const cluster = await Cluster.start(SETTINGS);
    const client = await operator(cluster, cluster.leader);
    const [answer] = await cluster.ask(client, requests.reconfig(1, { joining: line(4) }));
    expect(configOf(answer).text).toHaveLength(4);
    await cluster.ask(client, requests.create(2, "/a", "x"));
    await cluster.add(4);
    await cluster.until(() => cluster.member(4).role.mode === "follower");
    const reader = await cluster.open(4);
    expect(await cluster.ask(reader, requests.get(1, "/a"))).toEqual(['1: "x"']);
    const [follower = 0] = cluster.followers.filter((sid) => sid !== 4);
    cluster.crash(follower);
    expect(await cluster.ask(client, requests.create(3, "/b"))).toEqual(["3: /b"]);
  });

  it("an ensemble can grow from one server, and shrink to one again", async () => {
    const cluster = await Cluster.start({
      ...SETTINGS,
      voters: 1,
      ensemble: { standaloneEnabled: false, rewritesLines: true },
    });
    const client = await operator(cluster, 1);
    for (const sid of [2, 3]) await cluster.add(sid);
    await cluster.untilAllServe();
    const [grown] = await cluster.ask(client, requests.reconfig(1, { joining: `${line(2)},${line(3)}` }));
    expect(configOf(grown).text).toEqual([line(1), line(2), line(3)]);
    const [shrunk] = await cluster.ask(client, requests.reconfig(2, { leaving: "2,3" }));
    expect(configOf(shrunk).text).toEqual([line(1)]);
    for (const sid of [2, 3]) cluster.crash(sid);
    expect(await cluster.ask(client, requests.create(3, "/alone"))).toEqual(["3: /alone"]);
  });

  it("no write is lost or applied twice while a server is replaced", async () => {
    const cluster = await Cluster.start(SETTINGS);
    const [replaced = 0, other = 0] = cluster.followers;
    const client = await operator(cluster, cluster.leader);
    const writer = await cluster.open(other);
    await cluster.add(4);
    await cluster.untilAllServe();
    const writes = Array.from({ length: 300 }, (_, at) => requests.create(at + 1, "/n-", "", 2));
    writer.send(...writes.slice(0, 150));
    client.send(requests.reconfig(2, { joining: line(4), leaving: `${replaced}` }));
    writer.send(...writes.slice(150));
    await cluster.settle();
    cluster.crash(replaced);
    await cluster.until(() => writer.lines.length === writes.length);
    expect(writer.take().at(-1)).toBe("300: /n-0000000299");
    expect(configOf(client.take()[0]).text).toHaveLength(3);
    expect(cluster.member(4).base.tree.nodeCount).toBe(4 + writes.length);
  });

  it("the ensemble elects another leader when its leader is removed, which disturbs nobody afterwards", async () => {
    const cluster = await Cluster.start(SETTINGS);
    const old = cluster.leader;
    const [follower = 0] = cluster.followers;
    await cluster.add(4);
    await cluster.untilAllServe();
    const client = await operator(cluster, follower);
    client.send(requests.reconfig(1, { joining: line(4), leaving: `${old}` }));
    await cluster.until(() => cluster.leader !== old && cluster.leader > 0);
    expect(configOf(client.take()[0]).text).toHaveLength(3);
    await cluster.untilAllServe();
    const { leader } = cluster;
    const { epoch } = cluster.member(leader).replication.role;
    for (let times = 0; times < 3; times++) {
      cluster.crash(old);
      await cluster.restart(old);
      await cluster.advance(5000);
    }
    expect([cluster.leader, cluster.member(leader).replication.role.epoch]).toEqual([leader, epoch]);
    expect(cluster.member(leader).membership.ensemble?.members.map(({ sid }) => sid)).not.toContain(old);
  });

  it("after a restart of all servers the log decides the members, whatever the settings say, and one warning reports that", async () => {
    const warnings: string[] = [];
    const logger: Logger = { debug() {}, info() {}, warn: (_, message) => warnings.push(message), error() {} };
    const cluster = await Cluster.start({ ...SETTINGS, logger });
    const client = await operator(cluster, cluster.leader);
    await cluster.add(4);
    await cluster.untilAllServe();
    await cluster.ask(client, requests.reconfig(1, { joining: line(4), leaving: "1" }));
    await cluster.untilAllServe();
    // The state of one server has the change, and the logs of the others have it.
    await cluster.rows(3);
    for (const sid of cluster.sids) cluster.crash(sid);
    warnings.length = 0;
    for (const sid of [2, 3, 4]) await cluster.restart(sid);
    await cluster.untilAllServe();
    expect(warnings.filter((text) => text.includes("the configured server.N lines differ"))).toHaveLength(3);
    expect(warnings.filter((text) => !text.includes("server.N lines"))).toEqual([]);
    const reader = await cluster.open(2);
    const [config] = await cluster.ask(reader, requests.get(1, "/zookeeper/config"));
    expect(configOf(config).text).toEqual([line(2), line(3), line(4)]);
  });

  it("a snapshot brings the reconfigured members", async () => {
    const cluster = await Cluster.start({ ...SETTINGS, ports: { logEntriesKept: 0 } });
    const client = await operator(cluster, cluster.leader);
    await cluster.ask(client, requests.reconfig(1, { joining: line(9, "observer") }));
    for (let xid = 2; xid < 40; xid++) await cluster.ask(client, requests.create(xid, `/n${xid}`));
    for (const sid of cluster.sids) await cluster.rows(sid);
    await cluster.advance(10_000);
    await cluster.add(4);
    await cluster.untilAllServe();
    const { membership, replication } = cluster.member(4);
    expect(cluster.member(cluster.leader).base.stats.metrics.snap_count).toBe(1);
    expect(membership.ensemble?.members.map(({ sid }) => sid)).toEqual([1, 2, 3, 9]);
    expect(replication.core.configurations.at(-1)?.members.map(({ sid }) => sid)).toEqual([1, 2, 3, 9]);
    const [answer] = await cluster.ask(client, requests.reconfig(50, { joining: line(4) }));
    expect(configOf(answer).text).toHaveLength(5);
    expect(cluster.member(4).role.mode).toBe("follower");
  });
});

/** A client that may change the ensemble. */
async function operator(cluster: Cluster, sid: number): Promise<ClusterClient> {
  const client = await cluster.open(sid, { timeoutMs: 20_000 });
  expect(await cluster.ask(client, requests.auth(-4, "digest", "super:secret"))).toEqual(["-4: ok"]);
  return client;
}

function line(sid: number, role = "participant"): string {
  return `server.${sid}=10.0.0.${sid}:2888:3888:${role};0.0.0.0:2181`;
}

/** The configuration in an answer such as `1: "server.1=…\nversion=100000005"`. */
function configOf(answer: string | undefined): { readonly version: bigint; readonly text: readonly string[] } {
  const lines = (JSON.parse(answer?.replace(/^\d+: /, "") ?? '""') as string).split("\n");
  return { version: BigInt(`0x${lines.pop()?.replace("version=", "")}`), text: lines };
}

function mzxidOfConfig(cluster: Cluster): bigint {
  const node = cluster.member(cluster.leader).base.tree.find("/zookeeper/config");
  return node?.wire.readBigInt64BE(node.stat + STAT.mzxid) ?? 0n;
}
