/** Leaders and elections under links and disks that are slow, or half broken. */
import { describe, expect, it } from "vitest";
import { Cluster, ensembleOf } from "../test/cluster.ts";
import { TIMEOUTS } from "../test/lone.ts";
import { Stall } from "./stall.ts";

/** The last server leads. */
function started(limits = {}, timeouts = TIMEOUTS, voters = 3): Cluster {
  const cluster = new Cluster({ members: ensembleOf(voters), limits, timeouts });
  cluster.start();
  cluster.elect();
  cluster.advance(1000);
  return cluster;
}

function dropEntriesOf(cluster: Cluster, sid: number): void {
  cluster.drops = (message, from) =>
    from === sid && message.type === "append" && message.entries.some(({ payload }) => payload.length > 1400);
}

describe("a leader whose heartbeats arrive", () => {
  it("§6.3 gives way if its entries do not, although its log is the longest", () => {
    const cluster = started();
    dropEntriesOf(cluster, 3);
    cluster.propose(3, "x".repeat(2000));
    cluster.advanceUntil(() => cluster.leader === 2, 10_000);
    cluster.propose(cluster.elect(), "a");
    cluster.advance(10_000);
    expect([cluster.leader, cluster.values(1), cluster.values(3)]).toEqual([2, ["a"], ["a"]]);
  });

  it("§6.3 gives way if its entries do not, although it is elected again and again", () => {
    const cluster = started();
    dropEntriesOf(cluster, 3);
    cluster.propose(3, "x".repeat(2000));
    for (let round = 0; round < 4; round++) {
      cluster.advance(3000);
      if (cluster.core(3).role.role !== "leading") break;
      cluster.sever([3], [1], [2]);
      cluster.advance(2500);
      cluster.heal();
    }
    cluster.advanceUntil(() => cluster.leader === 2, 2000);
  });

  it("§6.3 waits twice as long after each failure, and as at first after leading or following calmly", () => {
    const cluster = started();
    const waited = [{}, { leadsMs: 40_000 }, { followsMs: 200_000 }, {}].map(({ followsMs = 2000, leadsMs = 0 }) => {
      dropEntriesOf(cluster, 3);
      cluster.propose(3, "x".repeat(2000));
      const fromMs = cluster.now;
      cluster.advanceUntil(() => cluster.leader !== 3);
      const timeouts = Math.round((cluster.now - fromMs) / TIMEOUTS.electionMs);
      cluster.advance(followsMs);
      cluster.transfer(cluster.elect(), 3);
      cluster.advance(1000 + leadsMs);
      return timeouts;
    });
    expect(waited).toEqual([4, 8, 4, 4]);
  });

  it("§6.3 keeps a doubled syncLimit until commits have been timely for that long", () => {
    const stall = new Stall({ ...TIMEOUTS, commitMs: 60_000 });
    stall.onFailure("a commit");
    const limits = [119_000, 2000].map((forMs) => {
      for (let ms = 0; ms < forMs; ms += TIMEOUTS.heartbeatMs) stall.onHeartbeat(59_000);
      return stall.writeLimitMs;
    });
    expect(limits).toEqual([120_000, 60_000]);
  });

  it("§6.3 gives way if entries are committed all the time, but ever later", () => {
    const cluster = started({ appendEntries: 1, windowEntries: 1 });
    for (const sid of [1, 2]) cluster.setDisk(sid, 1000);
    for (let n = 0; n < 60 && cluster.leader === 3; n++) {
      cluster.propose(3, "a");
      cluster.advance(250);
    }
    expect(cluster.core(3).role.role).not.toBe("leading");
  });

  // kills mutation: write-limit
  it.each([
    ["stays through a burst that ends within", 15, true],
    ["gives way in a burst that outlasts", 25, false],
  ])("§6.3 %s syncLimit", (_, seconds, stays) => {
    const cluster = started({ appendEntries: 1, windowEntries: 1 }, { ...TIMEOUTS, commitMs: 20_000 });
    const { epoch } = cluster.core(3).role;
    for (const sid of [1, 2]) cluster.setDisk(sid, 1000);
    for (let n = 0; n < seconds; n++) cluster.propose(3, "a");
    cluster.advance(40_000);
    expect(cluster.core(3).role.epoch === epoch).toBe(stays);
  });

  // kills mutation: stall-needs-able-quorum
  it("§6.3 stays if the others could not commit either", () => {
    const cluster = started();
    const { epoch } = cluster.core(3).role;
    for (const sid of [1, 2]) {
      cluster.setDisk(sid, 30_000);
      cluster.core(sid).setHealthy(cluster.now, false);
    }
    cluster.propose(3, "a");
    cluster.advance(31_000);
    expect([cluster.leader, cluster.core(3).role.epoch, cluster.values(3)]).toEqual([3, epoch, ["a"]]);
  });

  it("§6.3 is found in the end if all disks are slow, and no driver reports that", () => {
    const cluster = started();
    for (const sid of cluster.sids) cluster.setDisk(sid, 10_000);
    cluster.propose(3, "a");
    expect(() => cluster.advanceUntil(() => cluster.values(1).length > 0, 300_000)).not.toThrow();
  });

  // kills mutation: stall-counts-unheard-voters
  it.each([
    ["gives way if its disk hangs, and a voter that it cannot reach looks for a leader", false, 2],
    ["stays if its disk hangs, and the other voter is down", true, 3],
  ])("§6.3 %s", (_, isDown, leader) => {
    const cluster = started();
    if (isDown) cluster.crash(1);
    else cluster.sever([3], [1]);
    cluster.setDisk(3, Number.POSITIVE_INFINITY);
    cluster.propose(3, "a");
    cluster.advance(15_000);
    expect(cluster.leader).toBe(leader);
  });

  it.each([
    ["gives way if its disk is full, and a voter that it cannot reach looks for a leader", false, false, 2],
    ["stays if its disk is full, and the other voter is down", false, true, 3],
    ["stays if it is unhealthy but commits, and no transfer is possible", true, false, 3],
  ])("§6.3 %s", (_, hasSpace, isDown, leader) => {
    const cluster = started();
    if (isDown) cluster.crash(1);
    else cluster.sever([3], [1]);
    cluster.advance(5000);
    cluster.core(3).setHealthy(cluster.now, false);
    cluster.core(3).setHasDiskSpace(cluster.now, hasSpace);
    cluster.advance(15_000);
    expect(cluster.leader).toBe(leader);
  });

  it.each([
    ["gives way if its quorum lacks disk space, and voters that it cannot reach have some", [1], 2],
    ["stays if every quorum lacks disk space", [1, 2], 5],
  ])("§6.3 %s", (_, full, leader) => {
    const cluster = started({}, TIMEOUTS, 5);
    cluster.sever([5], [3, 4]);
    for (const sid of full) cluster.core(sid).setHasDiskSpace(cluster.now, false);
    cluster.advance(5000);
    expect(cluster.core(5).lacksDiskSpace).toBe(true);
    cluster.advance(15_000);
    expect([cluster.leader, cluster.core(leader).lacksDiskSpace]).toEqual([leader, leader === 5]);
  });

  it("§6.3 stays if only a follower without disk space reaches the other voters", () => {
    const cluster = started({}, TIMEOUTS, 5);
    cluster.sever([2, 5], [3, 4]);
    cluster.core(1).setHasDiskSpace(cluster.now, false);
    expect(() => cluster.advanceUntil(() => cluster.leader !== 5, 60_000)).toThrow();
    expect(cluster.leader).toBe(5);
  });

  it("§6.3 gives way ever more rarely while no successor can take writes either", () => {
    const cluster = started({}, TIMEOUTS, 5);
    cluster.drops = (_message, _from, to) => to <= 2;
    cluster.core(5).setHasDiskSpace(cluster.now, false);
    cluster.core(5).setHealthy(cluster.now, false);
    const epochsIn = (ms: number): number => {
      const before = cluster.core(5).last.epoch;
      cluster.advance(ms);
      return cluster.core(5).last.epoch - before;
    };
    const early = epochsIn(200_000);
    const late = epochsIn(200_000);
    expect(late).toBeLessThan(early / 2);
  });

  it("§6.3 stays if the only voter that has an entry falls silent, and the other one's disk hangs", () => {
    const cluster = started();
    cluster.setDisk(1, Number.POSITIVE_INFINITY);
    cluster.drops = (message, from) => from === 2 && message.type === "appendAck";
    cluster.propose(3, "a");
    cluster.advance(30_000);
    expect(cluster.leader).toBe(3);
  });
});

// kills mutation: late-promise-ends
it("E5 voters whose disks have recovered replace a candidate with the longest log whose disk still hangs", () => {
  const cluster = started();
  cluster.crash(3);
  for (const sid of [1, 2]) cluster.setDisk(sid, Number.POSITIVE_INFINITY);
  cluster.advance(10_000);
  cluster.start(3);
  cluster.setDisk(3, Number.POSITIVE_INFINITY);
  cluster.advance(10_000);
  for (const sid of [1, 2]) cluster.setDisk(sid, 1);
  expect(cluster.elect()).toBe(2);
});

describe("equally slow disks", () => {
  it.each([
    { flushMs: 1500, withinMs: 10_000 },
    { flushMs: 5000, withinMs: 60_000 },
    { flushMs: 10_000, withinMs: 120_000 },
  ])("P5 elect a leader within $withinMs ms if a flush takes $flushMs ms", ({ flushMs, withinMs }) => {
    const cluster = started();
    for (const sid of cluster.sids) cluster.setDisk(sid, flushMs);
    cluster.crash(3);
    expect(() => cluster.advanceUntil(() => cluster.leader !== 0, withinMs)).not.toThrow();
  });

  // kills mutation: equally-slow-leader-stays
  // kills mutation: equally-slow-ends-transfer
  it("§6.2 keep their leader although it is the first to be unhealthy, and the last to recover", () => {
    const cluster = started();
    const setHealthy = (sids: number[], isHealthy: boolean) => {
      for (const sid of sids) cluster.core(sid).setHealthy(cluster.now, isHealthy);
      cluster.advance(250);
    };
    for (const sid of cluster.sids) cluster.setDisk(sid, 3000);
    cluster.propose(3, "a");
    cluster.advance(2100);
    setHealthy([3], false);
    setHealthy([1, 2], false);
    cluster.advance(2500);
    setHealthy([1, 2], true);
    setHealthy([3], true);
    expect([cluster.leader, cluster.values(3)]).toEqual([3, ["a"]]);
  });
});

it("P5 a candidate waits longer at each claim, until the promise of a slow voter fits", () => {
  const cluster = started();
  cluster.setDisk(1, 12_000);
  cluster.core(1).setHealthy(cluster.now, false);
  cluster.crash(3);
  expect(cluster.elect()).toBe(2);
});
