import { describe, expect, it } from "vitest";
import { Cluster, chainOf, ensembleOf } from "../test/cluster.ts";
import {
  ack,
  ackEpoch,
  append,
  heartbeat,
  history,
  join,
  Lone,
  type LoneOptions,
  leading,
  looking,
  newEpoch,
  rowsOf,
} from "../test/lone.ts";
import { storedForm } from "./translation.ts";
import { type Entry, type Founder, GENESIS, type Hail } from "./types.ts";

const FOUNDERS: readonly Founder[] = [1, 2, 3].map((sid) => ({ sid, nonce: sid * 100 + 1 }));

function hail(sid: number, more: Partial<Hail> = {}): Hail {
  return { type: "hail", nonce: sid * 100 + 1, configHash: 1, founders: [], belongs: false, ...more };
}

/** Server 1 of three, with a new disk. */
function fresh(options: Partial<LoneOptions> = {}): Lone {
  return new Lone({ sid: 1, promises: { founders: [], belongs: false }, ...options });
}

describe("bootstrapping an ensemble (D11)", () => {
  it("in the first step of a bootstrap, when every voter is new, each records the disks of all", () => {
    const lone = fresh();
    lone.hear(2, hail(2));
    expect(lone.stores).toEqual([]);
    lone.hear(3, hail(3));
    expect(lone.stores).toMatchObject([{ type: "promise", promises: { founders: FOUNDERS, belongs: false } }]);
  });

  it("in the second step of a bootstrap, when every voter has recorded the same disks, it belongs and votes", () => {
    const lone = fresh();
    for (const sid of [2, 3]) lone.hear(sid, hail(sid));
    lone.persist();
    expect(lone.core.belongs).toBe(false);
    lone.hear(2, hail(2, { founders: FOUNDERS }));
    expect(lone.taken("notify")).toEqual([]);
    lone.hear(3, hail(3, { founders: FOUNDERS }));
    expect(lone.taken("notify")).toEqual([]);
    lone.persist();
    expect(lone.core.belongs).toBe(true);
    expect(lone.taken("notify").map(({ to }) => to)).toEqual([2, 3]);
  });

  it("a server announces its initial members only when they are durable", () => {
    const lone = fresh();
    for (const sid of [2, 3]) lone.hear(sid, hail(sid));
    lone.core.linkUp(lone.now, 2);
    lone.flush();
    expect(lone.taken("hail").at(-1)?.message.founders).toEqual([]);
    lone.persist();
    expect(lone.taken("hail").at(-1)?.message.founders).toEqual(FOUNDERS);
  });

  it("a voter's greeting is forgotten when its connection breaks, since its disk may have been emptied", () => {
    const lone = fresh();
    lone.hear(2, hail(2));
    lone.core.linkDown(lone.now, 2);
    lone.core.linkUp(lone.now, 2);
    lone.hear(3, hail(3));
    expect(lone.stores).toEqual([]);
  });

  it("servers with different configurations do not bootstrap together", () => {
    const lone = fresh();
    lone.hear(2, hail(2));
    lone.hear(3, hail(3, { configHash: 9 }));
    expect(lone.stores).toEqual([]);
    const cluster = new Cluster({ members: ensembleOf(3), configHashes: { 3: 9 } });
    cluster.start();
    cluster.advance(60_000);
    expect(cluster.leader).toBe(0);
  });

  it("a voter that another has recorded as an initial member records the same, also when the others have gone on", () => {
    const lone = fresh();
    lone.hear(2, hail(2, { founders: FOUNDERS }));
    expect(lone.stores).toMatchObject([{ promises: { founders: FOUNDERS, belongs: false } }]);
  });

  it("an initial member that was away while the others finished belongs as soon as it hears one of them", () => {
    const lone = fresh({ promises: { founders: FOUNDERS, belongs: false } });
    lone.hear(2, hail(2, { founders: FOUNDERS, belongs: true }));
    lone.persist();
    expect(lone.core.belongs).toBe(true);
  });

  it("a server that does not belong only greets periodically: it neither votes nor joins nor promises", () => {
    const lone = fresh();
    lone.sent = [];
    lone.hear(2, join());
    lone.hear(2, looking(2, 1));
    lone.hear(2, leading(2, 1));
    lone.hear(2, newEpoch(1));
    lone.hear(2, heartbeat(1));
    lone.wait(60_000);
    expect(new Set(lone.sent.map(({ message }) => message.type))).toEqual(new Set(["hail"]));
    expect(lone.sent.length).toBeLessThan(100);
    expect(lone.stores).toEqual([]);
  });

  it("a server belongs if its log is from before initial members were recorded", () => {
    const log = history({ epoch: 1, leader: 2, writes: 2 });
    const lone = fresh({ log });
    lone.persist();
    expect(lone.core.belongs).toBe(true);
    expect(lone.core.promises.founders).toEqual([{ sid: 1, nonce: 101 }]);
  });

  // kills mutation: observer-drops-first-step
  it.each([
    ["another bootstrap takes the initial members of the voters", [{ sid: 4, nonce: 401 }], FOUNDERS, false],
    ["the voters' bootstrap completes it", [...FOUNDERS, { sid: 4, nonce: 401 }], undefined, true],
  ])("an observer that has taken the first step of %s", (_, own, theirs, belongs) => {
    const founders = theirs ?? own;
    const lone = new Lone({
      sid: 4,
      members: ensembleOf(3, 1),
      promises: { nonce: 401, founders: own, belongs: false },
    });
    lone.hear(1, hail(1, { founders, belongs: true }));
    expect(lone.stores).toMatchObject([{ type: "promise", promises: { founders, belongs } }]);
  });

  // kills mutation: half-replaced-is-lost
  it("a server without a leader counts a disk as lost while its replacement is unfinished", () => {
    const lone = new Lone({ sid: 1 });
    const before = { version: { epoch: 1, counter: 1 }, members: ensembleOf(3), disks: FOUNDERS };
    const after = { ...before, disks: FOUNDERS.map((one) => (one.sid === 3 ? { sid: 3, nonce: 999 } : one)) };
    const [start] = history({ epoch: 1, leader: 2, writes: 0 }) as [Entry];
    const bare = { index: 2, epoch: 1, counter: 1, ...storedForm([before, after]) };
    lone.led(2, 1, GENESIS);
    lone.hear(2, append(1, GENESIS, [start, { ...bare, chain: chainOf(start.chain, bare) }]));
    lone.persist();
    lone.hear(3, hail(3, { nonce: 999, founders: FOUNDERS, belongs: true }));
    lone.core.linkDown(lone.now, 2);
    expect(lone.core.lostDisks).toEqual([{ sid: 3, why: "noLeader" }]);
  });

  // kills mutation: joined-restore-waits
  it.each([
    [true, "looking"],
    [false, "leading"],
  ])("a server whose log is another's restore (%s), and whose lines name only itself, is %s", (awaitsMembers, role) => {
    const log = history({ epoch: 1, leader: 2, writes: 1 });
    const lone = new Lone({ sid: 1, members: ensembleOf(1), log, awaitsMembers });
    lone.wait(lone.heartbeatMs);
    lone.persist();
    expect(lone.core.role.role).toBe(role);
  });

  it("a bootstrap does not wait for observers, which take part without being initial members", () => {
    const cluster = new Cluster({ members: ensembleOf(3, 1) });
    cluster.start(1, 2, 3);
    expect(cluster.elect()).toBe(3);
    cluster.start(4);
    cluster.advance(2000);
    expect(cluster.core(4).role).toMatchObject({ role: "observing", canServe: true });
  });

  it("a voter that starts late holds up the bootstrap, and nothing after it", () => {
    const cluster = new Cluster({ members: ensembleOf(3) });
    cluster.start(1, 2);
    cluster.advance(60_000);
    expect(cluster.leader).toBe(0);
    cluster.start(3);
    cluster.elect();
    for (const sid of cluster.sids) cluster.crash(sid);
    cluster.start(1, 2);
    expect(cluster.elect()).toBe(2);
  });
});

describe("a disk that was emptied (D11)", () => {
  it("an emptied disk is refused, and its server stops with advice", () => {
    const lone = fresh();
    lone.hear(2, { type: "refuse", reason: "emptied", epoch: 0, leader: 0, index: 0 });
    expect(lone.fatal?.code).toBe("emptied");
    expect(lone.fatal?.message).toContain("Vouch for this disk only if");
  });

  it("an emptied disk is detected and notified by a server that has recorded another identity for it", () => {
    const lone = new Lone({ sid: 1, promises: { founders: FOUNDERS, belongs: true } });
    lone.sent = [];
    lone.hear(2, hail(2, { nonce: 999 }));
    expect(lone.taken("refuse")).toMatchObject([{ to: 2, message: { reason: "emptied" } }]);
    lone.hear(2, hail(2));
    expect(lone.taken("refuse")).toEqual([]);
  });

  it("an emptied disk is also detected during the bootstrap", () => {
    const lone = fresh({ promises: { founders: FOUNDERS, belongs: false } });
    lone.hear(2, hail(2, { nonce: 999, founders: [] }));
    lone.hear(3, hail(3, { founders: FOUNDERS }));
    expect(lone.core.belongs).toBe(false);
    expect(lone.taken("refuse")).toMatchObject([{ to: 2 }]);
  });

  it("a late refusal does not stop a server that belongs", () => {
    const lone = new Lone({ sid: 1 });
    lone.hear(2, { type: "refuse", reason: "emptied", epoch: 0, leader: 0, index: 0 });
    expect(lone.fatal).toBeUndefined();
  });

  // kills mutation: refusal-of-other-disk
  it("a server is not stopped by the refusal of its earlier disk", () => {
    const witness = new Lone({ sid: 1, promises: { founders: FOUNDERS, belongs: true } });
    witness.sent = [];
    witness.hear(2, hail(2, { nonce: 999 }));
    const [refusal] = witness.taken("refuse");
    const lone = fresh({ sid: 2 });
    if (refusal === undefined) expect.fail("it refused nobody");
    lone.hear(1, refusal.message);
    expect(lone.fatal).toBeUndefined();
    lone.hear(1, { ...refusal.message, disk: lone.core.promises.nonce });
    expect(lone.fatal?.code).toBe("emptied");
  });

  it("an emptied disk elects nobody with the only other server that is left, so no write is lost", () => {
    const cluster = new Cluster({ members: ensembleOf(3) });
    cluster.start();
    cluster.elect();
    cluster.crash(1);
    cluster.propose(cluster.leader, "a");
    cluster.advance(100);
    cluster.powerOff(3);
    cluster.crash(2);
    cluster.wipe(2);
    cluster.start(1, 2);
    cluster.advance(60_000);
    expect(cluster.leader).toBe(0);
    expect(cluster.server(2).core).toBeUndefined();
    cluster.start(3);
    cluster.elect();
    cluster.advance(100);
    expect(cluster.values(1)).toEqual(["a"]);
  });

  it("an emptied disk takes part when its operator vouches for it, and is synchronised", () => {
    const cluster = new Cluster({ members: ensembleOf(3) });
    cluster.start();
    const leader = cluster.elect();
    cluster.propose(leader, "a");
    cluster.advance(300);
    cluster.crash(1);
    cluster.wipe(1);
    cluster.vouch(1);
    cluster.start(1);
    cluster.advance(3000);
    expect(cluster.core(1).role).toMatchObject({ role: "following", canServe: true });
    expect(cluster.values(1)).toEqual(["a"]);
  });
});

describe("an ensemble that grows", () => {
  /** Server 1 stood alone and has data. Servers 2 and 3 are new, and their operator vouches for them. */
  const grown = (): Cluster => {
    const alone = new Cluster({ members: ensembleOf(1) });
    alone.start();
    alone.propose(alone.elect(), "a");
    alone.advance(100);
    alone.crash(1);
    const cluster = new Cluster({ members: ensembleOf(3) });
    cluster.server(1).disk = alone.server(1).disk;
    for (const sid of [2, 3]) cluster.vouch(sid);
    return cluster;
  };

  it("a growing ensemble gets its data from the server that has it, whichever starts first", () => {
    for (const order of [
      [1, 2, 3],
      [3, 2, 1],
      [2, 3, 1],
    ] as const) {
      const cluster = grown();
      for (const sid of order) {
        cluster.start(sid);
        cluster.advance(100);
      }
      expect(cluster.elect()).toBe(1);
      cluster.advance(1000);
      for (const sid of [1, 2, 3]) expect(cluster.values(sid)).toEqual(["a"]);
    }
  });

  it("new servers do not bootstrap although they are a quorum, if they know of the server with the data", () => {
    const cluster = grown();
    cluster.start();
    cluster.advanceUntil(() => cluster.core(2).belongs && cluster.core(3).belongs);
    cluster.crash(1);
    cluster.advance(60_000);
    expect(cluster.leader).toBe(0);
    cluster.start(1);
    cluster.advanceUntil(
      () => cluster.leader === 1 && cluster.values(2).includes("a") && cluster.values(3).includes("a"),
    );
    cluster.advance(100);
    // The vouching is used up: servers 2 and 3 hold all data by now, and are voters like any other.
    cluster.crash(1);
    cluster.advanceUntil(() => [2, 3].includes(cluster.leader));
  });

  it("one disk that was replaced and one that missed a write elect nobody while the third is down, and nothing is lost", () => {
    const cluster = new Cluster({ members: ensembleOf(3) });
    cluster.start();
    cluster.elect();
    cluster.crash(1);
    cluster.propose(cluster.elect(), "a");
    cluster.advance(100);
    cluster.crash(2);
    cluster.crash(3);
    cluster.wipe(2);
    cluster.vouch(2);
    cluster.start(1, 2);
    cluster.advance(60_000);
    expect(cluster.leader).toBe(0);
    cluster.start(3);
    cluster.elect();
    cluster.advance(1000);
    for (const sid of [1, 2, 3]) expect(cluster.values(sid)).toEqual(["a"]);
  });
});

describe("without autocreate", () => {
  it("without autocreate, an empty disk bootstraps nothing unless its operator vouches for it", () => {
    const lone = fresh({ autocreate: false });
    for (const sid of [2, 3]) lone.hear(sid, hail(sid));
    lone.hear(2, hail(2, { founders: FOUNDERS }));
    expect(lone.stores).toEqual([]);
    const vouched = fresh({ autocreate: false, vouched: true });
    for (const sid of [2, 3]) vouched.hear(sid, hail(sid));
    expect(vouched.stores).toMatchObject([{ promises: { founders: FOUNDERS } }]);
  });

  it("without autocreate, a standalone server bootstraps nothing either", () => {
    const alone = { members: ensembleOf(1), autocreate: false };
    expect(fresh(alone).stores).toEqual([]);
    expect(fresh({ ...alone, vouched: true }).stores).not.toEqual([]);
  });
});

describe("a disk that was restored from an old copy", () => {
  const older = history({ epoch: 1, leader: 3, writes: 2 });

  it("a disk restored from an old copy is refused and not counted by a leader that saw it acknowledge more", () => {
    const lone = new Lone({ sid: 3 });
    lone.lead([1, 2]);
    lone.hear(1, ack(1, 1, lone.now));
    lone.wait(lone.heartbeatMs);
    lone.core.linkDown(lone.now, 1);
    lone.core.linkUp(lone.now, 1);
    lone.sent = [];
    lone.hear(1, join());
    expect(lone.taken("refuse")).toMatchObject([
      { to: 1, message: { reason: "rolledBack", epoch: 1, leader: 3, index: 1 } },
    ]);
    expect(lone.core.learners.get(1)?.active).toBe(false);
  });

  it("a restored disk is detected although it was put back before the next heartbeat", () => {
    const lone = new Lone({ sid: 3 });
    lone.lead([1, 2]);
    lone.hear(1, ack(1, 1, lone.now));
    lone.core.linkDown(lone.now, 1);
    lone.core.linkUp(lone.now, 1);
    lone.sent = [];
    lone.hear(1, join());
    expect(lone.taken("refuse")).toMatchObject([
      { to: 1, message: { reason: "rolledBack", epoch: 1, leader: 3, index: 1 } },
    ]);
  });

  it("a restored disk is detected by its forgotten promise alone", () => {
    const lone = new Lone({ sid: 3 });
    lone.claim([1, 2]);
    lone.hear(1, ackEpoch(1));
    lone.core.linkDown(lone.now, 1);
    lone.core.linkUp(lone.now, 1);
    lone.sent = [];
    lone.hear(1, join());
    expect(lone.taken("refuse")).toMatchObject([
      { to: 1, message: { reason: "rolledBack", epoch: 1, leader: 3, index: 0 } },
    ]);
  });

  it("a restored disk is detected by having promised the same epoch to another leader since", () => {
    const lone = new Lone({ sid: 3 });
    lone.lead([1, 2]);
    lone.sent = [];
    lone.hear(1, join(1, 1));
    expect(lone.taken("refuse")).toMatchObject([{ to: 1, message: { reason: "rolledBack", epoch: 1, leader: 3 } }]);
  });

  it("a restored disk stops its server if it has forgotten a promise, and promised that epoch to another since", () => {
    const refuse = (epoch: number, leader: number) =>
      ({ type: "refuse", reason: "rolledBack", epoch, leader, index: 0 }) as const;
    const lone = new Lone({ sid: 1, log: older });
    const { acceptedEpoch, acceptedLeader } = lone.core.promises;
    expect(acceptedEpoch).toBe(1);
    // Nothing is known of promises older than this disk's newest one, so this refusal proves nothing.
    lone.hear(2, refuse(0, 2));
    lone.hear(2, refuse(1, acceptedLeader));
    lone.led(2, 3, older.at(-1) as Entry);
    lone.hear(2, refuse(3, 2));
    // This refusal does not name the leader.
    lone.hear(2, refuse(2, 0));
    expect(lone.fatal).toBeUndefined();
    lone.hear(2, refuse(2, 2));
    expect(lone.fatal?.code).toBe("rolledBack");
    expect(lone.fatal?.message).toContain("of epoch 2 acknowledged to server 2");
  });

  it("a restored disk is detected by a follower that becomes leader, from what its leader had reported", () => {
    const [, second, third] = older as [Entry, Entry, Entry];
    const lone = new Lone({ sid: 3, log: older });
    lone.led(2, 2, third);
    lone.hear(2, heartbeat(2, 0, { levels: [{ sid: 1, index: 3 }] }));
    lone.core.linkDown(lone.now, 2);
    lone.flush();
    const own = lone.taken("notify").at(-1);
    if (own === undefined) expect.fail("it did not vote");
    lone.hear(1, own.message);
    expect(lone.core.role.role).toBe("leading");
    lone.hear(1, join(2, 2, second));
    expect(lone.taken("refuse")).toMatchObject([
      { to: 1, message: { reason: "rolledBack", epoch: 2, leader: 2, index: 3 } },
    ]);
    lone.hear(1, join(2, 2, third));
    expect(lone.taken("refuse")).toEqual([]);
  });

  // kills mutation: levels-need-current-log
  it("a follower that lacks entries does not take a disk for restored, since they may give the vote to another disk", () => {
    const lone = new Lone({ sid: 3, log: older });
    lone.led(2, 2, older[2] as Entry);
    lone.hear(2, heartbeat(2, 3, { levels: [{ sid: 1, index: 3 }] }));
    expect(lone.core.witnessed.get(1)).toBeUndefined();
    lone.hear(2, heartbeat(2, 0, { levels: [{ sid: 1, index: 3 }] }));
    expect(lone.core.witnessed.get(1)).toMatchObject({ index: 3 });
  });

  // kills mutation: needs-vouching
  it("a restored disk with another identity is judged by what was seen of its server, until an operator vouches for it", () => {
    const lone = new Lone({ sid: 3, log: older });
    lone.led(2, 2, older[2] as Entry);
    lone.hear(2, heartbeat(2, 0, { levels: [{ sid: 1, index: 3 }] }));
    const belongs = { founders: FOUNDERS, belongs: true };
    lone.hear(1, hail(1, { ...belongs, nonce: 998, vouched: false }));
    expect(lone.core.witnessed.get(1)).toMatchObject({ index: 3 });
    lone.hear(1, hail(1, { ...belongs, nonce: 999, vouched: true }));
    expect(lone.core.witnessed.get(1)).toBeUndefined();
  });

  it("a server that is told of a rollback stops only if its disk does lack what was seen", () => {
    const refuse = (index: number) => ({ type: "refuse", reason: "rolledBack", epoch: 1, leader: 3, index }) as const;
    const lone = new Lone({ sid: 1, log: older });
    lone.hear(2, refuse(3));
    expect(lone.fatal).toBeUndefined();
    lone.hear(2, refuse(4));
    expect(lone.fatal?.code).toBe("rolledBack");
    expect(lone.fatal?.message).toContain("entry 4 of epoch 1");
  });

  it("a restored disk has no vote once a vouched disk has replaced it", () => {
    const cluster = new Cluster({ members: ensembleOf(3) });
    cluster.start();
    const leader = cluster.elect();
    cluster.propose(leader, "a");
    cluster.advance(500);
    cluster.saveDisk(1);
    cluster.crash(1);
    cluster.wipe(1);
    cluster.vouch(1);
    cluster.start(1);
    cluster.advance(1000);
    cluster.propose(leader, "b");
    cluster.advance(500);
    expect(cluster.values(1)).toEqual(["a", "b"]);
    cluster.crash(1);
    cluster.server(1).vouched = false;
    cluster.restoreDisk(1);
    cluster.start(1);
    cluster.advance(3000);
    expect(cluster.core(1).role).toMatchObject({ role: "observing", canServe: true });
    expect(cluster.core(leader).learners.get(1)?.voter).toBe(false);
    expect(cluster.core(leader).lostDisks).toEqual([{ sid: 1, why: "off" }]);
  });

  it("a restored disk does not vote in a running ensemble, and the others go on", () => {
    const cluster = new Cluster({ members: ensembleOf(3) });
    cluster.start();
    const leader = cluster.elect();
    cluster.propose(leader, "a");
    cluster.advance(500);
    cluster.saveDisk(1);
    cluster.propose(leader, "b");
    cluster.advance(500);
    cluster.crash(1);
    cluster.restoreDisk(1);
    cluster.start(1);
    cluster.advance(3000);
    expect(cluster.server(1).core).toBeUndefined();
    cluster.propose(leader, "c");
    cluster.advance(10);
    expect(cluster.values(2)).toEqual(["a", "b", "c"]);
  });

  it("a restored disk detects itself if it knows no initial members, and a member has recorded exactly this disk", () => {
    const lone = fresh();
    lone.hear(2, hail(2, { founders: FOUNDERS, belongs: true }));
    expect(lone.fatal?.code).toBe("rolledBack");
    expect(lone.core.belongs).toBe(false);
  });

  it("a lagging disk is not taken for restored, however often its server restarts", () => {
    const cluster = new Cluster({ members: ensembleOf(3) });
    cluster.start();
    const leader = cluster.elect();
    for (let count = 0; count < 10; count++) {
      cluster.setDisk(1, 30);
      cluster.propose(leader, `w${count}`);
      cluster.advance(7 * count);
      cluster.crash(1);
      cluster.start(1);
      cluster.advance(400);
      expect(cluster.core(1).belongs).toBe(true);
      expect(cluster.core(1).role).toMatchObject({ role: "following", leader, canServe: true });
    }
    cluster.advance(1000);
    expect(cluster.values(1)).toEqual(cluster.values(leader));
    expect(rowsOf(cluster.onDisk(1)).length).toBeGreaterThan(1);
  });
});
