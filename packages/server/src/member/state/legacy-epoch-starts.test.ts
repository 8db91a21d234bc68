import { ENTRY, encodeEpochStart, membersOfEpoch, rowOf, withVoting } from "@rookery/consensus";
import { chainOf, openMemoryEngine } from "@rookery/storage";
import { type Change, encodeTransaction, STATE_TABLES } from "@rookery/tree";
import { describe, expect, it } from "vitest";
import { Cluster, requests } from "../../../test/cluster.ts";
import { configurationOf } from "./boot.ts";
import { withVotingFound } from "./legacy-epoch-starts.ts";

const SIDS = [1, 2, 3];

/** Three servers that vote by id, of which these have got a new disk that an operator has vouched for. */
async function replacedInWindow(replaced: (cluster: Cluster) => readonly number[]): Promise<Cluster> {
  const cluster = new Cluster();
  for (const sid of SIDS) cluster.network.formats.set(sid, 3);
  for (const sid of SIDS) await cluster.restart(sid);
  await cluster.untilAllServe();
  await cluster.ask(await cluster.open(cluster.leader), requests.create(1, "/kept"));
  for (const sid of replaced(cluster)) {
    await cluster.stop(sid);
    cluster.replaceDisk(sid);
    await cluster.restart(sid, { vouched: true });
    await cluster.untilAllServe();
  }
  return cluster;
}

async function expectVotesOfPresentDisks(cluster: Cluster): Promise<void> {
  const present = SIDS.map((sid) => ({ sid, nonce: cluster.engine(sid).meta.nonce }));
  await cluster.advance(8000);
  for (const sid of SIDS) expect(cluster.member(sid).replication.core.configurations.at(-1)?.disks).toEqual(present);
  const client = await cluster.open(cluster.leader);
  expect(await cluster.ask(client, requests.exists(1, "/kept"), requests.create(2, "/new"))).toEqual([
    "1: ok",
    "2: /new",
  ]);
}

describe("disks that were replaced during the rollback window", () => {
  it.each([
    ["both followers", (cluster: Cluster) => cluster.followers],
    ["all three", () => SIDS],
  ])("disks replaced in the rollback window have the votes after the format has changed: %s", async (_, replaced) => {
    const cluster = await replacedInWindow(replaced);
    const client = await cluster.open(cluster.leader, { timeoutMs: 20_000 });
    cluster.network.formats.clear();
    await expectVotesOfPresentDisks(cluster);
    expect(client.closed).toBe("");
  });

  it("disks replaced in the rollback window have the votes if all servers lose power as the format changes", async () => {
    const cluster = await replacedInWindow(() => SIDS);
    for (const sid of SIDS) cluster.crash(sid);
    cluster.network.formats.clear();
    for (const sid of SIDS) await cluster.restart(sid);
    await expectVotesOfPresentDisks(cluster);
  });

  it("disks replaced in the rollback window have the vote if they are away when the format changes", async () => {
    const cluster = await replacedInWindow(() => SIDS);
    const [away = 0] = cluster.followers;
    cluster.crash(away);
    cluster.network.formats.clear();
    await cluster.advance(3000);
    await cluster.restart(away);
    await expectVotesOfPresentDisks(cluster);
  });

  it("disks replaced in the rollback window are not reported as lost by a server without a leader", async () => {
    const cluster = await replacedInWindow(() => [1]);
    for (const sid of SIDS) await cluster.stop(sid);
    await cluster.restart(1);
    await cluster.advance(1000);
    expect(cluster.member(1).leaderless.why).toMatch(/not served\. There is no connection to server 2, 3\./);
  });
});

describe("an observer that its server line makes a voter during the rollback window", () => {
  /** Three voters that vote by id, observer 4, and server lines in which all four vote. */
  async function observed() {
    const cluster = new Cluster({ observers: 1 });
    for (const sid of cluster.sids) cluster.network.formats.set(sid, 3);
    for (const sid of cluster.sids) await cluster.restart(sid);
    await cluster.untilAllServe();
    const lines = cluster.member(1).base.options.ensemble?.members ?? [];
    return { cluster, members: lines.map((line) => ({ ...line, role: "participant" as const })) };
  }

  it("an observer that its server line makes a voter does not become a second leader if its file has no other line", async () => {
    const { cluster, members } = await observed();
    await cluster.stop(4);
    cluster.isolate(4);
    await cluster.restart(4, { members: members.filter(({ sid }) => sid === 4) });
    await cluster.advance(8000);
    expect(cluster.sids.filter((sid) => cluster.serves(sid))).toEqual(SIDS);
  });

  it("an observer that its server line makes a voter joins its ensemble, and bootstraps none of its own", async () => {
    const { cluster, members } = await observed();
    for (const sid of cluster.sids) {
      await cluster.stop(sid);
      await cluster.restart(sid, { members });
      await cluster.untilAllServe();
    }
    cluster.network.formats.clear();
    await cluster.until(() => cluster.engine(4).meta.belongs);
    const { clusterId, founders } = cluster.engine(1).meta;
    expect(cluster.engine(4).meta).toMatchObject({ clusterId, founders });
  });
});

// kills mutation: translate-voting
describe("an epoch start of release 1.0", () => {
  const members = {
    ...configurationOf(SIDS.map((sid) => ({ sid, role: "participant", weight: 1, group: 0 }))),
    disks: SIDS.map((sid) => ({ sid, nonce: 10 + sid })),
  };
  const start = { kind: ENTRY.epochStart, payload: encodeEpochStart(1, members) };
  const marked = { kind: ENTRY.epochStart, payload: encodeEpochStart(1, withVoting(members, "byDisk")) };
  const transaction = (change: Change) => ({
    kind: ENTRY.transaction,
    payload: encodeTransaction({ sessionHigh: 0, sessionLow: 0, xid: 0, timeMs: Date.UTC(2027, 0), change }),
  });
  const announced = transaction({ type: "format", format: 4, fromMs: Date.UTC(2027, 1) });
  const cancelled = transaction({ type: "format", format: 3, fromMs: undefined });
  const changed = transaction({ type: "format", format: 4, fromMs: undefined });
  const other = transaction({ type: "failure", code: -101 });

  it.each([
    ["went by id if the format changed after it", [start, announced, other, changed, other], "byId"],
    ["stays as it is if the format changed before it", [start, changed, start, other], undefined],
    ["stays as it is if the format was only announced", [start, announced, cancelled], undefined],
    ["is left alone if a later one says how votes go", [start, marked, changed], "byDisk"],
  ])("%s", async (_, written, voting) => {
    const engine = openMemoryEngine({ tables: STATE_TABLES });
    const epochs = [];
    for (const { kind, payload } of written) {
      const { last } = engine.log;
      const opens = kind === ENTRY.epochStart;
      const zxid = opens ? { epoch: last.epoch + 1, counter: 0 } : { epoch: last.epoch, counter: last.counter + 1 };
      const entry = { ...zxid, index: last.index + 1, kind, payload };
      await engine.log.append([{ ...entry, chain: chainOf(last.chain, entry) }], 0);
      if (opens) epochs.push(rowOf(entry));
    }
    const newest = (await withVotingFound(epochs, engine)).at(-1);
    expect(newest && membersOfEpoch(newest)).toMatchObject({ disks: members.disks, voting });
  });
});
