import { describe, expect, it, onTestFinished, vi } from "vitest";
import { Cluster, type ClusterOptions, ensembleOf } from "../test/cluster.ts";
import type { Core } from "./core.ts";
import { encodeEpochStart } from "./epoch-table.ts";
import { Leader } from "./leader.ts";
import { membersOfEpoch, withVoting } from "./logged.ts";
import { Translation } from "./translation.ts";
import type { MemberSpec } from "./types.ts";

function ensemble(voters: number, options: Partial<ClusterOptions> = {}): Cluster {
  const cluster = new Cluster({ members: ensembleOf(voters), replacesDisks: true, ...options });
  cluster.start();
  cluster.elect();
  cluster.advance(500);
  return cluster;
}

function lose(cluster: Cluster, ...sids: number[]): void {
  for (const sid of sids) {
    if (cluster.server(sid).core !== undefined) cluster.crash(sid);
    cluster.wipe(sid);
  }
}

function followersOf(cluster: Cluster): number[] {
  return cluster.sids.filter((sid) => sid !== cluster.leader);
}

/** Whether the disk that this server has now has the server's vote, as far as the leader knows. */
function votes(cluster: Cluster, sid: number): boolean {
  return cluster.core(cluster.leader).learners.get(sid)?.voter === true;
}

describe("a server whose disk was lost (§13.4)", () => {
  it("a server that lost its disk rejoins by itself, and its new disk gets the vote of the lost one", () => {
    const cluster = ensemble(3);
    const [lost, other] = followersOf(cluster) as [number, number];
    lose(cluster, lost);
    cluster.propose(cluster.leader, "a");
    cluster.advance(100);
    cluster.start(lost);
    cluster.advanceUntil(() => votes(cluster, lost) && cluster.core(lost).promises.belongs);
    expect(cluster.core(lost).role).toMatchObject({ role: "following", canServe: true });
    cluster.crash(other);
    cluster.propose(cluster.leader, "b");
    cluster.advance(100);
    expect(cluster.values(lost)).toEqual(["a", "b"]);
  });

  it("a leader that lost its disk rejoins by itself, too", () => {
    const cluster = ensemble(3);
    const { leader } = cluster;
    lose(cluster, leader);
    cluster.start(leader);
    cluster.advanceUntil(() => cluster.leader > 0 && cluster.leader !== leader && votes(cluster, leader));
  });

  it("a replacement disk has no vote before an entry gives it one: only the old disk counts in the old configuration", () => {
    const cluster = ensemble(3);
    const { leader } = cluster;
    const [lost, other] = followersOf(cluster) as [number, number];
    lose(cluster, lost);
    cluster.start(lost);
    cluster.advanceUntil(() => cluster.core(lost).role.canServe);
    cluster.crash(other);
    cluster.propose(leader, "a");
    cluster.advance(5000);
    expect(cluster.leader).toBe(0);
    expect(cluster.acknowledged).toEqual([]);
  });

  it("two of five servers that lost their disks rejoin at once", () => {
    const cluster = ensemble(5);
    const [one, two] = followersOf(cluster) as [number, number];
    lose(cluster, one, two);
    cluster.start(one, two);
    cluster.advanceUntil(() => votes(cluster, one) && votes(cluster, two));
  });

  it("with two of three disks lost, nobody is elected, and every server knows whose disks are missing", () => {
    const cluster = ensemble(3);
    const [kept, ...lost] = [cluster.leader, ...followersOf(cluster)] as [number, number, number];
    cluster.propose(kept, "a");
    cluster.advance(100);
    cluster.crash(kept);
    lose(cluster, ...lost);
    cluster.start();
    cluster.advance(60_000);
    expect(cluster.leader).toBe(0);
    const expected = lost.map((sid) => ({ sid, why: "noLeader" }));
    for (const sid of cluster.sids) expect(cluster.core(sid).lostDisks).toEqual(expected);
  });

  // kills mutation: observer-reports-lost
  it("an observer knows whose disks are missing, also if no voter with data is left", () => {
    const cluster = ensemble(3, { members: ensembleOf(3, 1) });
    const voters = [1, 2, 3];
    lose(cluster, ...voters);
    cluster.start(1, 2);
    cluster.advance(5000);
    expect(cluster.core(4).lostDisks.map(({ sid }) => sid)).toEqual([1, 2]);
  });

  // kills mutation: former-guest-judges
  it("a replacement disk that has got its vote reports the empty voters of its lines, as it does after a restart", () => {
    const given = { 1: ensembleOf(3), 2: ensembleOf(3), 3: ensembleOf(3) };
    const cluster = new Cluster({ members: ensembleOf(4), given, replacesDisks: true });
    cluster.start(1, 2, 3);
    cluster.elect();
    cluster.advance(500);
    lose(cluster, 1);
    given[1] = ensembleOf(4);
    cluster.start(1);
    cluster.advanceUntil(() => cluster.core(1).promises.belongs);
    cluster.crash(2);
    cluster.crash(3);
    cluster.start(4);
    const reported = () => {
      cluster.advance(5000);
      return cluster.core(1).lostDisks.map(({ sid }) => sid);
    };
    expect(reported()).toEqual([4]);
    cluster.crash(1);
    cluster.start(1);
    expect(reported()).toEqual([4]);
  });

  it("a replacement disk that is emptied again while it gets its vote gets it once more", () => {
    const cluster = ensemble(3);
    const [lost] = followersOf(cluster) as [number];
    for (let times = 0; times < 3; times++) {
      lose(cluster, lost);
      cluster.start(lost);
      cluster.advanceUntil(() => cluster.core(cluster.leader).configurationRows.length > 1 || votes(cluster, lost));
    }
    cluster.advanceUntil(() => votes(cluster, lost) && cluster.core(lost).promises.belongs);
    expect(cluster.core(cluster.leader).lostDisks).toEqual([]);
  });

  it("an old disk that returns after its replacement has no vote until it is synchronised", () => {
    const cluster = ensemble(3);
    const [lost, other] = followersOf(cluster) as [number, number];
    const { leader } = cluster;
    cluster.saveDisk(lost);
    lose(cluster, lost);
    cluster.start(lost);
    cluster.advanceUntil(() => cluster.core(lost).promises.belongs);
    cluster.crash(other);
    cluster.propose(leader, "a");
    cluster.advance(100);
    expect(cluster.acknowledged).toHaveLength(1);
    cluster.crash(leader);
    cluster.crash(lost);
    cluster.restoreDisk(lost);
    cluster.start(lost, other);
    cluster.advance(30_000);
    expect(cluster.leader).toBe(0);
    cluster.start(leader);
    cluster.advanceUntil(() => cluster.leader > 0 && votes(cluster, lost));
    cluster.advance(500);
    for (const sid of cluster.sids) expect(cluster.values(sid)).toEqual(["a"]);
  });

  it("a replacement disk is refused where replacement is off, and the leader reports that", () => {
    const cluster = ensemble(3, { replacesDisks: false });
    const [lost] = followersOf(cluster) as [number];
    lose(cluster, lost);
    cluster.start(lost);
    cluster.advance(5000);
    expect(cluster.running).not.toContain(lost);
  });
});

describe("a server that a change of members has added", () => {
  const voters = (...sids: number[]): MemberSpec[] => ensembleOf(4).filter(({ sid }) => sids.includes(sid));

  it.each([true, false])(
    "a server that a reconfig has added can get another, vouched disk where disks are replaced: %s",
    (replacesDisks) => {
      const given = Object.fromEntries([1, 2, 3].map((sid) => [sid, ensembleOf(3)]));
      const cluster = ensemble(4, { given, guests: true, replacesDisks });
      cluster.advanceUntil(() => cluster.reconfigure(cluster.leader, voters(1, 2, 3, 4)).accepted);
      cluster.advanceUntil(() => votes(cluster, 4) && cluster.core(4).promises.belongs);
      cluster.propose(cluster.leader, "a");
      cluster.advance(100);
      lose(cluster, 4);
      cluster.propose(cluster.leader, "b");
      cluster.vouch(4);
      cluster.start(4);
      cluster.advanceUntil(() => votes(cluster, 4) && cluster.core(4).role.canServe);
      cluster.advance(500);
      expect(cluster.core(4).role.role).toBe("following");
      expect(cluster.values(4)).toEqual(["a", "b"]);
    },
  );
});

describe("an ensemble that grew from one server", () => {
  it("an ensemble that grew from one server elects nobody from a new disk and a lagging one", () => {
    const cluster = new Cluster({ members: ensembleOf(3), given: { 1: ensembleOf(1) } });
    cluster.start(1);
    cluster.elect();
    cluster.propose(1, "a");
    cluster.advance(100);
    cluster.crash(1);
    const grown = new Map(cluster.servers);
    const whole = new Cluster({ members: ensembleOf(3) });
    whole.server(1).disk = (grown.get(1) as ReturnType<Cluster["server"]>).disk;
    whole.vouch(2);
    whole.vouch(3);
    whole.start();
    whole.elect();
    whole.advance(500);
    expect(whole.values(3)).toEqual(["a"]);
    for (const sid of [2, 3]) whole.server(sid).vouched = false;
    whole.crash(1);
    whole.propose(whole.elect(), "b");
    whole.advance(100);
    expect(whole.acknowledged.map(({ text }) => text)).toEqual(["b"]);
    for (const sid of [2, 3]) whole.crash(sid);
    whole.wipe(3);
    whole.vouch(3);
    whole.start(1, 3);
    whole.advance(60_000);
    expect(whole.leader).toBe(0);
    whole.start(2);
    whole.elect();
    whole.advance(3000);
    expect(whole.values(1)).toEqual(["a", "b"]);
  });
});

describe("a server with all the data, while the first of two empty ones hangs before it has any", () => {
  /** Server 1 is elected with the promise of server 2, whose disk then hangs. */
  function synchronising(): Cluster {
    const standalone = new Cluster({ members: ensembleOf(1) });
    standalone.start();
    standalone.propose(standalone.elect(), "a");
    standalone.advance(100);
    standalone.crash(1);
    const cluster = new Cluster({ members: ensembleOf(3) });
    cluster.server(1).disk = standalone.server(1).disk;
    for (const sid of [2, 3]) cluster.vouch(sid);
    cluster.start(1, 2);
    cluster.advanceUntil(() => cluster.core(1).role.phase === "synchronization");
    cluster.server(2).diskMs = Number.POSITIVE_INFINITY;
    cluster.advance(500);
    return cluster;
  }

  // kills mutation: first-disks
  it("a server with all the data serves with the second of two empty servers while the first hangs", () => {
    const cluster = synchronising();
    cluster.start(3);
    cluster.advance(1000);
    expect(cluster.leader).toBe(1);
    expect(cluster.values(3)).toEqual(["a"]);
  });

  // kills mutation: first-disks-unnamed
  it("a server with all the data does not serve with a disk that replaces a hung empty server's", () => {
    voteById();
    const cluster = synchronising();
    lose(cluster, 2);
    cluster.start(2);
    cluster.advance(1000);
    expect(cluster.core(2).last.index).toBe(0);
  });

  // kills mutation: first-disks-end
  it("a server with all the data makes a new disk wait as usual once it has committed", () => {
    voteById();
    const cluster = synchronising();
    cluster.start(3);
    cluster.advanceUntil(() => cluster.core(3).role.canServe);
    lose(cluster, 3);
    cluster.start(3);
    cluster.advance(1000);
    expect(cluster.core(3).last.index).toBe(0);
  });
});

/**
 * Until the returned function is called, leaders write their epoch starts as old releases did, whose votes went by id.
 */
function voteById(): () => void {
  const { epochStart } = Translation.prototype;
  const spies = [
    vi.spyOn(Leader.prototype, "nameDisks").mockReturnValue(),
    vi.spyOn(Translation.prototype, "epochStart").mockImplementation(function (this: Translation, leader, name) {
      const members = epochStart.call(this, leader, name).subarray(1);
      const named = membersOfEpoch({ epoch: 1, leader, startIndex: 1, members });
      return encodeEpochStart(leader, named && withVoting(named, "byId"));
    }),
  ];
  const end = () => {
    for (const spy of spies) spy.mockRestore();
  };
  onTestFinished(end);
  return end;
}

// kills mutation: stale-names
it("disks that were replaced while votes went by id have the votes, and the next epoch names them (§13.6)", () => {
  const end = voteById();
  const cluster = ensemble(3);
  cluster.propose(cluster.leader, "a");
  for (const sid of followersOf(cluster)) {
    lose(cluster, sid);
    cluster.vouch(sid);
    cluster.start(sid);
    cluster.advanceUntil(() => cluster.core(sid).role.canServe);
  }
  for (const sid of cluster.sids) cluster.crash(sid);
  end();
  cluster.start();
  cluster.propose(cluster.elect(), "b");
  cluster.advance(8000);
  const present = cluster.sids.map((sid) => ({ sid, nonce: cluster.core(sid).promises.nonce }));
  for (const sid of cluster.sids) {
    expect(cluster.values(sid)).toEqual(["a", "b"]);
    expect(cluster.core(sid).configurations.at(-1)?.disks).toEqual(present);
  }
});

describe("a vouched disk, while the log names no disk for its vote (§13.6)", () => {
  function byId(): Cluster {
    voteById();
    return ensemble(3);
  }

  /** The same core, with a clock that is `ms` behind the cluster's. */
  function behind(core: Core, ms: number): Core {
    const timed = ["receive", "linkUp", "linkDown", "tick", "propose", "stored", "applied"];
    return new Proxy(core, {
      get(target, name: keyof Core) {
        if (name === "nextWakeup") return target.nextWakeup + ms;
        const member: unknown = target[name];
        if (typeof member !== "function") return member;
        if (!timed.includes(name)) return member.bind(target);
        return (now: number, ...rest: unknown[]) => member.call(target, now - ms, ...rest);
      },
    });
  }

  // kills mutation: newcomer-waits
  it("a vouched disk commits nothing with a suspended leader whose successor the lost disk has elected", () => {
    const cluster = byId();
    const deposed = cluster.leader;
    const others = followersOf(cluster);
    const suspended = cluster.core(deposed);
    cluster.sever([deposed], others);
    cluster.server(deposed).core = undefined;
    cluster.propose(cluster.elect(), "a");
    cluster.advance(100);
    const [lost, intact] = others as [number, number];
    cluster.crash(intact);
    lose(cluster, lost);
    cluster.vouch(lost);
    cluster.server(deposed).core = behind(suspended, cluster.now - suspended.nextWakeup);
    cluster.heal();
    cluster.start(lost);
    expect(cluster.propose(deposed, "b").accepted).toBe(true);
    cluster.advance(1000);
    expect(cluster.core(lost).role).toMatchObject({ leader: deposed, canServe: false });
    expect(cluster.acknowledged.map(({ text }) => text)).toEqual(["a"]);
    cluster.start(intact);
    cluster.advanceUntil(() => cluster.core(lost).role.canServe);
    for (const sid of [lost, intact]) expect(cluster.values(sid)).toEqual(["a"]);
  });

  // kills mutation: epoch-for-newcomer
  it("a vouched disk serves soon in an idle ensemble, under the same leader", () => {
    const cluster = byId();
    const { leader } = cluster;
    const [lost] = followersOf(cluster) as [number];
    lose(cluster, lost);
    cluster.vouch(lost);
    cluster.start(lost);
    cluster.advance(1000);
    expect(cluster.core(lost).role).toMatchObject({ leader, canServe: true });
    expect(votes(cluster, lost)).toBe(true);
  });

  // kills mutation: relayed-level-of-old-disk
  it("a vouched disk serves under a leader that, as a follower, got a late heartbeat about the lost disk", () => {
    const cluster = byId();
    const { leader } = cluster;
    const [lost, successor] = followersOf(cluster) as [number, number];
    cluster.hold(leader, successor);
    cluster.advance(500);
    lose(cluster, lost);
    cluster.vouch(lost);
    cluster.sever([leader], [lost]);
    cluster.start(lost);
    cluster.advance(100);
    expect(cluster.core(successor).witnessed.has(lost)).toBe(false);
    cluster.release(leader, successor);
    // Only the successor gets this entry onto its disk, so it wins the next election.
    cluster.setDisk(leader, Number.POSITIVE_INFINITY);
    cluster.propose(leader, "a");
    cluster.advance(300);
    expect(cluster.core(successor).witnessed.has(lost)).toBe(true);
    cluster.crash(leader);
    cluster.heal();
    cluster.start(leader);
    cluster.advanceUntil(() => cluster.core(lost).role.canServe);
    expect([cluster.leader, cluster.values(lost)]).toEqual([successor, ["a"]]);
  });

  it("a vouched disk waits for a commit of the others, and not only for their answers", () => {
    const cluster = byId();
    const [lost, slow] = followersOf(cluster) as [number, number];
    lose(cluster, lost);
    cluster.vouch(lost);
    cluster.server(slow).diskMs = 500;
    cluster.start(lost);
    cluster.advance(900);
    expect(cluster.core(lost).last.index).toBe(0);
    cluster.advanceUntil(() => cluster.core(lost).role.canServe, 2000);
  });

  it("a vouched disk elects as soon as it has served, even if its leader is gone in the next instant", () => {
    const cluster = byId();
    const { leader } = cluster;
    const [lost] = followersOf(cluster) as [number];
    lose(cluster, lost);
    cluster.vouch(lost);
    cluster.start(lost);
    const core = cluster.core(lost);
    const takeEffects = core.takeEffects.bind(core);
    core.takeEffects = () => {
      const effects = takeEffects();
      if (effects?.role?.canServe === true && cluster.running.includes(leader)) cluster.crash(leader);
      return effects;
    };
    cluster.advanceUntil(() => !cluster.running.includes(leader));
    expect(cluster.elect()).not.toBe(leader);
  });
});
