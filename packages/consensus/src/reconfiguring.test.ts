import { describe, expect, it } from "vitest";
import { Cluster, type ClusterOptions, ensembleOf } from "../test/cluster.ts";
import { ack, ackEpoch, join, Lone, TIMEOUTS } from "../test/lone.ts";
import { NO_DISK } from "./roster.ts";
import type { MemberSpec } from "./types.ts";

function voters(...sids: number[]): MemberSpec[] {
  return sids.map((sid) => ({ sid, role: "participant", weight: 1, group: 0 }));
}

/** Servers 1 to `founders` are an ensemble. The others start with lines that name all, and follow as guests. */
function ensemble(founders: number, all = founders, options: Partial<ClusterOptions> = {}): Cluster {
  const given = Object.fromEntries(ensembleOf(founders).map(({ sid }) => [sid, ensembleOf(founders)]));
  const cluster = new Cluster({ members: ensembleOf(all), given, guests: true, ...options });
  cluster.start();
  cluster.elect();
  cluster.advanceUntil(() => cluster.sids.every((sid) => cluster.core(sid).role.canServe));
  cluster.advance(500);
  return cluster;
}

/** The servers of each configuration that may count, as `sid` sees it. */
function countedBy(cluster: Cluster, sid: number): number[][] {
  return cluster.core(sid).configurations.map(({ members }) => members.map((member) => member.sid));
}

/** Changes the members, and waits until that has come to its end and a member of theirs leads. */
function change(cluster: Cluster, ...sids: number[]): void {
  cluster.advanceUntil(() => cluster.leader > 0 && cluster.reconfigure(cluster.leader, voters(...sids)).accepted);
  cluster.advanceUntil(() => sids.includes(cluster.leader) && countedBy(cluster, cluster.leader).length === 1);
}

describe("changing the members (§11.3)", () => {
  it("a server that no configuration names follows without a vote, and gets one", () => {
    const cluster = ensemble(3, 4);
    expect(cluster.core(4).role.role).toBe("observing");
    change(cluster, 1, 2, 3, 4);
    cluster.advance(500);
    for (const sid of cluster.sids) expect(countedBy(cluster, sid)).toEqual([[1, 2, 3, 4]]);
    expect(cluster.core(4).role.role).toBe("following");
    expect(cluster.core(4).promises.belongs).toBe(true);
    cluster.crash(1);
    cluster.crash(4);
    cluster.advance(5000);
    expect(cluster.leader).toBe(0);
    cluster.start(4);
    expect(cluster.elect()).toBeGreaterThan(0);
  });

  it("a leader that has lost its vote finishes a further change, however few counters its epoch has left", () => {
    for (let writes = 0; writes < 16; writes++) {
      const cluster = ensemble(3, 3, { limits: { counterMax: 16 } });
      const { leader } = cluster;
      const [stays = 0, leaves = 0] = cluster.sids.filter((sid) => sid !== leader);
      cluster.reconfigure(leader, voters(stays, leaves));
      cluster.advanceUntil(() => countedBy(cluster, leader).length === 1);
      for (let at = 0; at < writes; at++) cluster.propose(leader, `w${at}`);
      change(cluster, stays);
      expect(countedBy(cluster, stays)).toEqual([[stays]]);
    }
  });

  it("an observer that gets a vote belongs with the initial members of its ensemble", () => {
    const members = ensembleOf(3, 1);
    const cluster = new Cluster({ members, guests: true });
    cluster.start();
    cluster.elect();
    cluster.advance(500);
    change(cluster, 1, 2, 3, 4);
    cluster.advance(500);
    const { belongs, founders } = cluster.core(4).promises;
    expect({ belongs, founders }).toEqual({ belongs: true, founders: cluster.core(1).promises.founders });
  });

  it("three servers are replaced one by one, and nothing is lost", () => {
    const cluster = ensemble(3, 6);
    cluster.propose(cluster.leader, "a");
    change(cluster, 2, 3, 4);
    change(cluster, 3, 4, 5);
    change(cluster, 4, 5, 6);
    for (const sid of [1, 2, 3]) cluster.crash(sid);
    cluster.propose(cluster.elect(), "b");
    cluster.advance(100);
    for (const sid of [4, 5, 6]) expect(cluster.values(sid)).toEqual(["a", "b"]);
  });

  it("a leader that has no vote any more hands over, and follows as a guest", () => {
    const cluster = ensemble(3, 6);
    const { leader } = cluster;
    change(cluster, 4, 5, 6);
    cluster.advance(500);
    expect(cluster.core(leader).role).toMatchObject({ role: "observing", leader: cluster.leader, canServe: true });
  });

  it("during a reconfig, a quorum of the old members and one of the new ones are needed", () => {
    const cluster = ensemble(3, 6);
    const { leader } = cluster;
    cluster.cut([1, 2, 3], [4, 5, 6]);
    cluster.reconfigure(leader, voters(4, 5, 6));
    const { index } = cluster.core(leader).last;
    cluster.advance(1000);
    expect(cluster.core(leader).commit).toBeLessThan(index);
    expect(countedBy(cluster, leader)).toEqual([
      [1, 2, 3],
      [4, 5, 6],
    ]);
    cluster.heal();
    cluster.advanceUntil(() => cluster.leader > 3);
  });

  it("a new leader completes the reconfig that the previous one began", () => {
    const cluster = ensemble(3, 4);
    const { leader } = cluster;
    cluster.reconfigure(leader, voters(1, 2, 3, 4));
    cluster.advanceUntil(() => cluster.sids.every((sid) => countedBy(cluster, sid).length === 2));
    cluster.crash(leader);
    const next = cluster.elect();
    cluster.advance(100);
    expect(countedBy(cluster, next)).toEqual([[1, 2, 3, 4]]);
  });

  it("D9: a configuration that is truncated from the log no longer counts", () => {
    const cluster = ensemble(3, 4);
    const { leader } = cluster;
    const others = cluster.sids.filter((sid) => sid !== leader);
    cluster.cut([leader], others);
    cluster.reconfigure(leader, voters(leader));
    expect(countedBy(cluster, leader)).toEqual([[1, 2, 3], [leader]]);
    cluster.advanceUntil(() => others.includes(cluster.leader));
    cluster.heal();
    cluster.advance(3000);
    expect(countedBy(cluster, leader)).toEqual([[1, 2, 3]]);
    expect(cluster.core(leader).role.role).toBe("following");
  });

  it("D9: the members are the same after all have started again, whatever their server lines say", () => {
    const cluster = ensemble(3, 5);
    change(cluster, 3, 4, 5);
    cluster.advance(500);
    for (const sid of cluster.sids) cluster.crash(sid);
    cluster.start(4, 5);
    expect([4, 5]).toContain(cluster.elect());
    expect(countedBy(cluster, cluster.leader)).toEqual([[3, 4, 5]]);
  });

  it("§7.5: a snapshot brings the members", () => {
    const cluster = ensemble(3, 5);
    cluster.crash(5);
    change(cluster, 1, 2, 3, 4);
    cluster.propose(cluster.leader, "a");
    cluster.advance(100);
    for (const sid of cluster.running) cluster.trim(sid, cluster.core(sid).commit);
    cluster.start(5);
    cluster.advanceUntil(() => cluster.core(5).role.canServe);
    expect(cluster.onDisk(5)).toEqual([]);
    expect(countedBy(cluster, 5)).toEqual([[1, 2, 3, 4]]);
  });

  it("E5: a removed server leads once more if it alone has the end of the log", () => {
    const cluster = ensemble(1, 4);
    cluster.reconfigure(1, voters(2, 3, 4));
    const done = () => cluster.core(1).configurationRows.length === 2;
    cluster.advanceUntil(done);
    cluster.cut([1], [2, 3, 4]);
    cluster.advance(10);
    cluster.crash(1);
    cluster.heal();
    cluster.advance(10_000);
    expect(cluster.leader).toBe(0);
    cluster.start(1);
    cluster.advanceUntil(() => cluster.leader > 1);
    expect(countedBy(cluster, cluster.leader)).toEqual([[2, 3, 4]]);
  });

  it("a voter that missed a reconfig finds the new members", () => {
    const cluster = ensemble(3, 5);
    const sleeper = [1, 2, 3].find((sid) => sid !== cluster.leader) as number;
    cluster.crash(sleeper);
    change(cluster, sleeper, 4, 5);
    cluster.start(sleeper);
    cluster.advanceUntil(() => cluster.core(sleeper).role.canServe);
    expect(countedBy(cluster, sleeper)).toEqual([[sleeper, 4, 5].sort()]);
  });

  // kills mutation: early-decision-resumes
  it.each([
    [4, [3]],
    [4, [3, 4]],
    [5, [3]],
  ])("E3: %i voters elect a leader beside one that missed their reconfig, and cannot reach %j", (size, unreached) => {
    const cluster = ensemble(3, size);
    expect(cluster.leader).toBe(3);
    cluster.sever([1], unreached);
    cluster.advance(3000);
    expect(cluster.reconfigure(3, ensembleOf(size)).accepted).toBe(true);
    cluster.advance(3000);
    cluster.crash(3);
    cluster.start(3);
    cluster.advance(2 * TIMEOUTS.electionMs);
    expect(cluster.leader).toBe(size);
  });

  it("E4: a server finds a leader that its server lines name as an observer", () => {
    const [first, second, third] = ensembleOf(3) as [MemberSpec, MemberSpec, MemberSpec];
    const older = [first, { ...second, role: "observer" as const }, third];
    const cluster = ensemble(1, 3, { given: { 1: [first], 3: older } });
    change(cluster, 2);
    cluster.crash(1);
    cluster.crash(3);
    cluster.wipe(3);
    cluster.start(3);
    cluster.advanceUntil(() => cluster.core(3).role.canServe);
    expect(cluster.core(3).role.leader).toBe(2);
  });

  it("a removed server disturbs nobody, and has no vote", () => {
    const cluster = ensemble(3);
    const removed = [1, 2, 3].find((sid) => sid !== cluster.leader) as number;
    const rest = [1, 2, 3].filter((sid) => sid !== removed);
    change(cluster, ...rest);
    const { leader } = cluster;
    const { epoch } = cluster.core(leader).role;
    cluster.crash(removed);
    cluster.advance(100);
    cluster.start(removed);
    cluster.advance(10_000);
    expect(cluster.core(leader).role).toMatchObject({ role: "leading", epoch });
    expect(cluster.core(removed).role).toMatchObject({ role: "observing", canServe: true });
    cluster.crash(rest.find((sid) => sid !== leader) as number);
    cluster.advance(10_000);
    expect(cluster.leader).toBe(0);
  });

  it("without guests, a removed server learns that it is removed, and is then left alone", () => {
    const cluster = ensemble(3, 3, { guests: false });
    const removed = [1, 2, 3].find((sid) => sid !== cluster.leader) as number;
    change(cluster, ...[1, 2, 3].filter((sid) => sid !== removed));
    cluster.advance(5000);
    expect(countedBy(cluster, removed)).toHaveLength(1);
    expect(cluster.core(removed).role.canServe).toBe(false);
    expect(cluster.core(cluster.leader).learners.has(removed)).toBe(false);
  });
});

describe("a voter that is away when it is added", () => {
  /** Servers 1 to 3 are an ensemble that does not replace disks by itself. Server 4 has never been started. */
  function joined(): Cluster {
    const members = ensembleOf(4);
    const given = Object.fromEntries([1, 2, 3].map((sid) => [sid, ensembleOf(3)]));
    const cluster = new Cluster({ members, given, guests: true });
    cluster.start(1, 2, 3);
    cluster.elect();
    cluster.advance(500);
    change(cluster, 1, 2, 3, 4);
    cluster.advance(500);
    return cluster;
  }

  // kills mutation: add-absent-voter
  it("an absent new voter counts only in the size of a quorum, and its first disk gets the vote", () => {
    const cluster = joined();
    const disks = () =>
      cluster
        .core(cluster.leader)
        .configurations.at(-1)
        ?.disks?.map(({ nonce }) => nonce);
    expect(disks()?.[3]).toBe(NO_DISK);
    cluster.propose(cluster.leader, "a");
    cluster.start(4);
    cluster.advanceUntil(() => cluster.core(4).promises.belongs);
    cluster.advance(500);
    expect([disks()?.[3], cluster.core(4).role.role]).toEqual([cluster.core(4).promises.nonce, "following"]);
    cluster.crash([1, 2, 3].find((sid) => sid !== cluster.leader) as number);
    cluster.propose(cluster.elect(), "b");
    cluster.advance(100);
    expect(cluster.values(4)).toEqual(["a", "b"]);
  });

  // kills mutation: absent-voter-has-no-disk
  it("an absent new voter may come with another disk than the one with which it was a guest", () => {
    const cluster = ensemble(3, 4);
    cluster.crash(4);
    cluster.advance(3000);
    change(cluster, 1, 2, 3, 4);
    cluster.wipe(4);
    cluster.start(4);
    cluster.advanceUntil(() => cluster.core(4).promises.belongs);
    expect(cluster.core(4).role.role).toBe("following");
  });

  it("an absent new voter costs the quorum when one more is away, as in ZooKeeper", () => {
    const cluster = joined();
    cluster.crash([1, 2, 3].find((sid) => sid !== cluster.leader) as number);
    cluster.advance(5000);
    expect(cluster.leader).toBe(0);
  });

  it("an absent new voter that was a member before has its vote with its earlier disk", () => {
    const cluster = ensemble(3, 4);
    change(cluster, 1, 2, 3, 4);
    change(cluster, 1, 2, 3);
    cluster.advance(500);
    cluster.crash(4);
    cluster.advance(3000);
    change(cluster, 1, 2, 3, 4);
    const before = cluster.core(cluster.leader).configurationRows.at(-1)?.index;
    cluster.start(4);
    cluster.advanceUntil(() => cluster.core(4).role.role === "following" && cluster.core(4).role.canServe);
    cluster.advance(500);
    expect(cluster.core(cluster.leader).configurationRows.at(-1)?.index).toBe(before);
  });
});

describe("a change of members is refused", () => {
  it("a reconfig is refused by a server that does not lead", () => {
    const cluster = ensemble(3);
    const follower = [1, 2, 3].find((sid) => sid !== cluster.leader) as number;
    expect(cluster.reconfigure(follower, voters(1, 2))).toEqual({ accepted: false, reason: "notLeader" });
  });

  it("a reconfig is refused until the end of the previous one is committed", () => {
    const cluster = ensemble(3, 4);
    const { leader } = cluster;
    cluster.reconfigure(leader, voters(1, 2, 3, 4));
    expect(cluster.reconfigure(leader, voters(1, 2, 3))).toEqual({ accepted: false, reason: "inProgress" });
    cluster.advanceUntil(() => cluster.core(leader).configurationRows.length === 2);
    expect(cluster.core(leader).mayReconfigure(cluster.now, voters(1, 2, 3))).toBe("inProgress");
    cluster.advance(100);
    expect(cluster.core(leader).mayReconfigure(cluster.now, voters(1, 2, 3))).toBe("yes");
  });

  it("a reconfig is refused when too few of the new members are connected", () => {
    const cluster = ensemble(3, 6);
    const { leader } = cluster;
    const may = (...sids: number[]) => cluster.core(leader).mayReconfigure(cluster.now, voters(...sids));
    cluster.crash(5);
    cluster.crash(6);
    expect(may(1, 2, 3, 5)).toBe("yes");
    expect(may(1, 2, 5, 6)).toBe("noQuorum");
    expect(may(1, 2, 3, 4)).toBe("yes");
    const absent = [1, 2, 3].find((sid) => sid !== leader) as number;
    cluster.crash(absent);
    expect(may(1, 2, 3)).toBe("yes");
    expect(may(leader, absent)).toBe("noQuorum");
    expect(may()).toBe("noQuorum");
  });

  it("a reconfig is refused when the log has no capacity, and the effect `room` reports when it has", () => {
    const cluster = ensemble(1, 2, { limits: { uncommittedEntries: 1 } });
    cluster.setDisk(1, Number.POSITIVE_INFINITY);
    cluster.propose(1, "a");
    expect(cluster.reconfigure(1, voters(1, 2))).toEqual({ accepted: false, reason: "later" });
    cluster.setDisk(1, 1);
    cluster.advance(10);
    expect(cluster.reconfigure(1, voters(1, 2)).accepted).toBe(true);
  });
});

describe("a vote belongs to a disk, and not to a server id (§13.4)", () => {
  it("a server whose disk was emptied after it got its vote is refused", () => {
    const cluster = ensemble(3, 4);
    change(cluster, 1, 2, 3, 4);
    cluster.advance(100);
    cluster.crash(4);
    cluster.wipe(4);
    cluster.start(4);
    cluster.advance(5000);
    expect(cluster.running).toEqual([1, 2, 3]);
  });

  it("only a server that has served refuses an empty disk, which may have got the vote meanwhile", () => {
    const lone = new Lone({ sid: 1, members: ensembleOf(3), guests: true });
    const stranger = { type: "hail", nonce: 999, configHash: 1, founders: [], belongs: false } as const;
    lone.hear(3, stranger);
    expect(lone.sent.filter(({ message }) => message.type === "refuse")).toEqual([]);
    lone.lead([2]);
    lone.hear(3, stranger);
    expect(lone.taken("refuse")).toMatchObject([{ to: 3, message: { reason: "emptied" } }]);
  });

  it("a removed id with another disk follows as a guest where disks are replaced, and can get a vote again", () => {
    const cluster = ensemble(3, 4, { replacesDisks: true });
    change(cluster, 1, 2, 3, 4);
    change(cluster, 1, 2, 3);
    cluster.advance(500);
    cluster.crash(4);
    cluster.wipe(4);
    cluster.start(4);
    cluster.advanceUntil(() => cluster.core(4).role.canServe);
    expect(cluster.core(4).role.role).toBe("observing");
    change(cluster, 1, 2, 3, 4);
    cluster.advance(500);
    expect(cluster.core(4).role.role).toBe("following");
  });

  it("a removed id with another disk needs its operator to vouch for it, and can then get a vote again", () => {
    const cluster = ensemble(3, 4);
    change(cluster, 1, 2, 3, 4);
    change(cluster, 1, 2, 3);
    cluster.crash(4);
    cluster.wipe(4);
    cluster.start(4);
    cluster.advance(5000);
    expect(cluster.running).toEqual([1, 2, 3]);
    cluster.vouch(4);
    cluster.start(4);
    cluster.advanceUntil(() => cluster.core(4).role.canServe);
    expect(cluster.core(4).role.role).toBe("observing");
    change(cluster, 1, 2, 3, 4);
  });

  it("a new disk that its operator vouches for is let in by a member that its server lines do not know", () => {
    const founders = [{ sid: 4, nonce: 401 }];
    const fresh = { sid: 1, promises: { founders: [], belongs: false }, vouched: true, links: [2, 4] };
    const hail = { type: "hail", nonce: 401, configHash: 1, founders, belongs: true } as const;
    for (const guests of [false, true]) {
      const lone = new Lone({ ...fresh, guests });
      lone.hear(4, hail);
      lone.persist();
      expect(lone.core.belongs).toBe(guests);
    }
  });

  // kills mutation: vouched-ignores-invitation
  it("a new disk that its operator vouches for is let in by an invitation too, and is no guest", () => {
    const founders = [{ sid: 2, nonce: 201 }];
    const lone = new Lone({ sid: 1, promises: { founders: [], belongs: false }, vouched: true, guests: true });
    lone.hear(2, { type: "hail", nonce: 201, configHash: 1, founders, belongs: true, guest: true });
    lone.persist();
    expect(lone.core.promises).toMatchObject({ founders, belongs: true });
  });

  it("a guest that never had a vote may come with an empty disk as often as it likes", () => {
    const cluster = ensemble(3, 4);
    cluster.crash(4);
    cluster.wipe(4);
    cluster.start(4);
    cluster.advanceUntil(() => cluster.core(4).role.canServe);
    change(cluster, 1, 2, 3, 4);
  });

  it("an acknowledgement counts only from the disk that the entry names", () => {
    const lone = new Lone({ sid: 1, members: ensembleOf(2), links: [2, 3], guests: true });
    const epoch = lone.lead([2]);
    const guest = 301;
    lone.hear(3, { ...join(), guest });
    lone.hear(3, { ...ackEpoch(epoch), guest, disk: guest });
    lone.hear(3, ack(epoch, lone.core.last.index, lone.now, { guest }));
    expect(lone.core.reconfigure(lone.now, { members: voters(1, 3) }).accepted).toBe(true);
    lone.flush();
    lone.persist();
    const { index } = lone.core.last;
    lone.hear(2, ack(epoch, index, lone.now));
    lone.hear(3, ack(epoch, index, lone.now, { guest: 302 }));
    expect(lone.core.commit).toBeLessThan(index);
    lone.hear(3, ack(epoch, index, lone.now, { guest }));
    expect(lone.core.commit).toBe(index);
  });

  // kills mutation: levels-of-committed-voters
  it("what a disk acknowledges before its vote is committed is not reported to others, which may know another disk", () => {
    const lone = new Lone({ sid: 1, members: ensembleOf(2), links: [2, 3], guests: true });
    const epoch = lone.lead([2]);
    const guest = 301;
    lone.hear(3, { ...join(), guest });
    lone.hear(3, { ...ackEpoch(epoch), guest, disk: guest });
    lone.hear(3, ack(epoch, lone.core.last.index, lone.now, { guest }));
    expect(lone.core.reconfigure(lone.now, { members: voters(1, 2, 3) }).accepted).toBe(true);
    const told = (): number[] => {
      lone.sent = [];
      lone.wait(TIMEOUTS.heartbeatMs);
      return lone.taken("heartbeat")[0]?.message.levels.map(({ sid }) => sid) ?? [];
    };
    expect(told()).toEqual([1, 2]);
    lone.persist();
    for (const [sid, disk] of [[2], [3, guest]] as const)
      lone.hear(sid, ack(epoch, lone.core.last.index, lone.now, { guest: disk }));
    expect(told()).toEqual([1, 2, 3]);
  });

  it("a guest elects nobody with those that do not know its disk", () => {
    const cluster = ensemble(3, 4);
    const { leader } = cluster;
    cluster.crash(leader);
    cluster.crash([1, 2, 3].find((sid) => sid !== leader) as number);
    cluster.advance(10_000);
    expect(cluster.leader).toBe(0);
  });
});
