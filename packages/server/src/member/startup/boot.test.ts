import type { EpochRow } from "@rookery/consensus";
import { ENTRY, encodeEpochStart, GENESIS_ROW, writeEpochs } from "@rookery/consensus/internal";
import { chainOf, GENESIS, openMemoryEngine } from "@rookery/storage";
import { STATE_TABLES } from "@rookery/tree";
import { describe, expect, it } from "vitest";
import { Cluster, requests } from "../../../test/cluster.ts";
import { ask, rig } from "../../../test/harness.ts";
import { SILENT } from "../../logger.ts";
import { bootOf, configHash, configurationOf } from "./boot.ts";

const LIFE = { bootId: 1, jitterSeed: 1, vouched: false };

describe("bootstrapping an ensemble", () => {
  it("a bootstrap waits for every voter, however long, and for no observer", async () => {
    const cluster = new Cluster({ voters: 3, observers: 1 });
    for (const sid of [1, 2]) await cluster.restart(sid);
    await cluster.advance(60_000);
    expect(cluster.leader).toBe(0);
    await cluster.restart(3);
    await cluster.untilAllServe();
  });

  it("a bootstrap gives all members one cluster id, which they keep", async () => {
    const cluster = await Cluster.start();
    await cluster.settle();
    const ids = cluster.sids.map((sid) => cluster.engine(sid).meta.clusterId);
    expect(ids[0]).toMatch(/^(?!0{16})[0-9a-f]{16}$/);
    expect(new Set(ids).size).toBe(1);
    cluster.crash(1);
    await cluster.restart(1);
    await cluster.untilAllServe();
    expect(cluster.engine(1).meta.clusterId).toBe(ids[0]);
  });

  it("voters that disagree on who votes do not bootstrap", async () => {
    const cluster = new Cluster();
    const members = [1, 2, 3].map((sid) => ({
      sid,
      role: "participant" as const,
      host: `10.0.0.${sid}`,
      peerPort: 2888,
      electionPort: 3888,
      clientHost: undefined,
      clientPort: undefined,
      weight: sid,
      group: 0,
    }));
    for (const sid of [1, 2]) await cluster.restart(sid);
    await cluster.restart(3, { members });
    await cluster.advance(60_000);
    expect(cluster.leader).toBe(0);
    expect(cluster.sids.map((sid) => cluster.engine(sid).log.last.index)).toEqual([0, 0, 0]);
  });

  it("a bootstrap survives a crash of all servers", async () => {
    for (const survives of [false, true]) {
      const cluster = new Cluster();
      for (const sid of cluster.sids) {
        cluster.engine(sid).hold();
        await cluster.restart(sid);
      }
      await cluster.advance(1000);
      for (const sid of cluster.sids) cluster.crash(sid, { meta: survives === (sid !== 2) });
      for (const sid of cluster.sids) await cluster.restart(sid);
      await cluster.untilAllServe();
    }
  });
});

describe("a voter whose disk was emptied", () => {
  it("an emptied voter rejoins by itself, also twice, and the server lines still define the members", async () => {
    const told: string[] = [];
    const info = (_: unknown, text?: string) => void told.push(text ?? "");
    const cluster = await Cluster.start({ logger: { ...SILENT, info } });
    const [emptied, other] = cluster.followers as [number, number];
    const client = await cluster.open(other);
    await cluster.ask(client, requests.create(1, "/a"));
    for (const times of [1, 2]) {
      cluster.crash(emptied);
      cluster.replaceDisk(emptied);
      await cluster.restart(emptied);
      const isReplaced = () => cluster.member(cluster.leader).base.stats.metrics.disks_replaced === times;
      await cluster.until(() => isReplaced() && cluster.member(emptied).role.mode === "follower", 10_000);
    }
    expect(told).toContain("a server's replacement disk has caught up and now has its vote");
    expect(cluster.member(emptied).membership.isLogged).toBe(false);
    const reader = await cluster.open(emptied);
    expect(await cluster.ask(reader, requests.exists(1, "/a"))).toEqual(["1: ok"]);
    cluster.crash(other);
    expect(await cluster.ask(reader, requests.create(2, "/b"))).toEqual(["2: /b"]);
    cluster.crash(emptied);
    for (const sid of [emptied, other]) await cluster.restart(sid);
    await cluster.untilAllServe();
  });

  it("an emptied voter is refused with a reason if disk replacement is off, and no data is lost", async () => {
    const cluster = await Cluster.start({ options: { replaceDisks: false } });
    const [emptied, other] = cluster.followers as [number, number];
    const client = await cluster.open(other);
    await cluster.ask(client, requests.create(1, "/a"));
    cluster.crash(emptied);
    cluster.replaceDisk(emptied);
    await cluster.restart(emptied);
    await cluster.until(() => cluster.failure(emptied) !== undefined, 5000);
    expect(cluster.failure(emptied)).toMatchObject({ name: "ConsensusError", code: "emptied" });
    expect(await cluster.ask(client, requests.create(2, "/b"))).toEqual(["2: /b"]);
  });

  it("an emptied voter forms no quorum with a server that lacks acknowledged writes", async () => {
    const cluster = await Cluster.start();
    const [behind, other] = cluster.followers as [number, number];
    const { leader } = cluster;
    const client = await cluster.open(leader);
    cluster.crash(behind);
    expect(await cluster.ask(client, requests.create(1, "/a"))).toEqual(["1: /a"]);
    for (const sid of [leader, other]) cluster.crash(sid);
    cluster.replaceDisk(other);
    for (const sid of [behind, other]) await cluster.restart(sid);
    await cluster.advance(60_000);
    expect(cluster.leader).toBe(0);
    // The old leader has the entry. With it back, there is a quorum in which somebody has the entry.
    await cluster.restart(leader);
    await cluster.until(() => cluster.leader > 0);
    const reader = await cluster.open(behind);
    expect(await cluster.ask(reader, requests.exists(1, "/a"))).toEqual(["1: ok"]);
  });

  it("an emptied voter is admitted for good when its operator vouches for it", async () => {
    const cluster = await Cluster.start();
    const [emptied, other] = cluster.followers as [number, number];
    const client = await cluster.open(other);
    await cluster.ask(client, requests.create(1, "/a", "kept"));
    cluster.crash(emptied);
    cluster.replaceDisk(emptied);
    await cluster.restart(emptied, { vouched: true });
    await cluster.untilAllServe();
    const reader = await cluster.open(emptied);
    expect(await cluster.ask(reader, requests.get(1, "/a"))).toEqual(['1: "kept"']);
    cluster.crash(emptied);
    await cluster.restart(emptied);
    await cluster.untilAllServe();
    expect(client.closed).toBe("");
  });
});

describe("an observer whose disk was emptied", () => {
  it("an emptied observer resynchronises without an operator, since it has acknowledged nothing", async () => {
    const cluster = await Cluster.start({ voters: 3, observers: 1 });
    const client = await cluster.open(cluster.leader);
    await cluster.ask(client, requests.create(1, "/a", "kept"));
    cluster.crash(4);
    cluster.replaceDisk(4);
    await cluster.restart(4);
    await cluster.untilAllServe();
    const reader = await cluster.open(4);
    expect(await cluster.ask(reader, requests.get(1, "/a"))).toEqual(['1: "kept"']);
  });
});

describe("a voter whose disk was restored from an old copy", () => {
  it("a voter with an old copy of its disk is refused with a reason", async () => {
    const cluster = await Cluster.start();
    const [restored, other] = cluster.followers as [number, number];
    const client = await cluster.open(other);
    await cluster.ask(client, requests.create(1, "/a"));
    const backup = cluster.backup(restored);
    await cluster.ask(client, requests.create(2, "/b"), requests.create(3, "/c"));
    await cluster.advance(2000);
    cluster.crash(restored);
    cluster.replaceDisk(restored, backup);
    await cluster.restart(restored);
    await cluster.until(() => cluster.failure(restored) !== undefined, 5000);
    expect(cluster.failure(restored)).toMatchObject({ name: "ConsensusError", code: "rolledBack" });
    expect(await cluster.ask(client, requests.create(4, "/d"))).toEqual(["4: /d"]);
  });

  it("a voter whose disk has lost its accepted epoch is refused", async () => {
    const cluster = await Cluster.start();
    const [restored] = cluster.followers as [number];
    const backup = cluster.backup(restored);
    cluster.crash(cluster.leader);
    await cluster.untilAllServe();
    await cluster.advance(2000);
    cluster.crash(restored);
    cluster.replaceDisk(restored, backup);
    for (const sid of cluster.sids) {
      if (!cluster.isRunning(sid) && sid !== restored) await cluster.restart(sid);
    }
    await cluster.untilAllServe();
    await cluster.restart(restored);
    await cluster.until(() => cluster.failure(restored) !== undefined, 5000);
    expect(cluster.failure(restored)).toMatchObject({ code: "rolledBack" });
  });

  it("a voter with an old copy of its disk is accepted if nothing has changed since", async () => {
    const cluster = await Cluster.start();
    const [restored] = cluster.followers as [number];
    await cluster.advance(10_000);
    const backup = cluster.backup(restored);
    cluster.crash(restored);
    cluster.replaceDisk(restored, backup);
    await cluster.restart(restored);
    await cluster.untilAllServe();
  });
});

describe("a standalone server", () => {
  it("a restarted standalone server begins a new epoch with all data, sessions and ephemerals", async () => {
    const first = await rig();
    const client = await first.connect();
    first.send(client, ask.create(1, "/a", "kept"), ask.create(2, "/e", "", 1));
    await first.runtime.settle();
    const { epoch } = first.member.base.tree.applied;
    const second = await rig({}, first.engine.crash());
    expect(second.member.base.tree.applied).toMatchObject({ epoch: epoch + 1, counter: 0 });
    expect(second.member.base.tree.find("/a")?.data()?.toString()).toBe("kept");
    const again = await second.connect({ id: client.sessionId, password: client.password });
    expect(again.take()).toEqual(["opened"]);
    second.send(again, ask.set(1, "/e", "x"), ask.create(2, "/b"));
    await second.runtime.settle();
    expect(again.take()).toEqual(["1: zxid 1 err 0 +68", "2: zxid 2 err 0 +6"]);
  });

  it("a standalone server records itself as the only initial member", async () => {
    const { engine, member } = await rig();
    expect(engine.meta).toMatchObject({ belongs: true, acceptedEpoch: 1, acceptedLeader: 1 });
    expect(engine.meta.founders).toEqual([{ sid: 1, nonce: engine.meta.nonce }]);
    expect(member.role.mode).toBe("standalone");
  });
});

describe("the boot state of the consensus", () => {
  it("the boot state has the epochs of the state, and those that begin later in the log", async () => {
    const engine = openMemoryEngine({ tables: STATE_TABLES });
    let last = GENESIS;
    for (const [epoch, counter] of [
      [1, 0],
      [1, 1],
      [4, 0],
      [4, 1],
      [9, 0],
    ] as const) {
      const kind = counter === 0 ? ENTRY.epochStart : ENTRY.transaction;
      const payload = counter === 0 ? encodeEpochStart(epoch) : Buffer.from("x");
      const entry = { index: last.index + 1, epoch, counter, kind, payload };
      last = { ...entry, chain: chainOf(last.chain, entry) };
      await engine.log.append([last as never], 0);
    }
    await engine.state.commit([], (await engine.log.read(3, { entriesMax: 1, bytesMax: 1 }))[0] as never);
    const rows: EpochRow[] = [
      GENESIS_ROW,
      { epoch: 1, leader: 1, startIndex: 1 },
      { epoch: 4, leader: 4, startIndex: 3 },
    ];
    const boot = await bootOf(engine, { consensus: writeEpochs(rows) }, LIFE);
    const [marked] = await engine.log.read(4, { entriesMax: 1, bytesMax: 1 });
    expect(boot.epochs).toEqual([
      ...rows.slice(0, 2),
      { ...rows[2], mark: marked?.chain },
      { epoch: 9, leader: 9, startIndex: 5 },
    ]);
    expect(boot).toMatchObject({
      ...LIFE,
      firstIndex: 1,
      last: { index: 5, epoch: 9 },
      applied: { index: 3, epoch: 4 },
    });
  });

  it("the boot state of an empty disk has only the genesis epoch", async () => {
    const boot = await bootOf(openMemoryEngine({ tables: STATE_TABLES }), { consensus: new Uint8Array() }, LIFE);
    expect(boot.epochs).toEqual([GENESIS_ROW]);
    expect(boot.promises).toMatchObject({ acceptedEpoch: 0, founders: [], belongs: false });
  });
});

describe("a configuration", () => {
  const member = { role: "participant" as const, weight: 1, group: 0 };

  it("a configuration does not depend on the order of its servers", () => {
    const a = configurationOf([
      { sid: 2, ...member },
      { sid: 1, ...member },
    ]);
    const b = configurationOf([
      { sid: 1, ...member },
      { sid: 2, ...member },
    ]);
    expect(a).toEqual(b);
    expect(configHash(a)).toBe(configHash(b));
  });

  it("a configuration's hash changes with any role, weight, group or server", () => {
    const hashes = [
      [{ sid: 1, ...member }],
      [{ sid: 2, ...member }],
      [{ sid: 1, ...member, role: "observer" as const }],
      [{ sid: 1, ...member, weight: 2 }],
      [{ sid: 1, ...member, group: 1 }],
      [
        { sid: 1, ...member },
        { sid: 2, ...member },
      ],
    ].map((members) => configHash(configurationOf(members)));
    expect(new Set(hashes).size).toBe(hashes.length);
  });
});
