import { describe, expect, it } from "vitest";
import { Cluster, ensembleOf } from "../test/cluster.ts";
import { history, join, Lone, leading, looking, TIMEOUTS } from "../test/lone.ts";
import { compareVote } from "./zxid.ts";

const log = history({ epoch: 1, leader: 2, writes: 2 });
const END = { epoch: 1, counter: 2 };

describe("an election", () => {
  it("E1 a voter adopts a higher round, forgets the votes of the lower, and notifies all others", () => {
    const lone = new Lone({ sid: 2, members: ensembleOf(5) });
    lone.hear(1, looking(2, 1));
    lone.sent = [];
    lone.hear(3, looking(3, 7));
    expect(lone.taken("notify").map(({ to, message }) => [to, message.round, message.vote.sid])).toEqual([
      [1, 7, 3],
      [3, 7, 3],
      [4, 7, 3],
      [5, 7, 3],
    ]);
  });

  it("E1 a voter answers a vote of a lower round with its own, and does not count it", () => {
    const lone = new Lone({ sid: 3 });
    lone.hear(1, looking(1, 7));
    lone.sent = [];
    lone.hear(2, looking(3, 2));
    expect(lone.taken("notify")).toMatchObject([{ to: 2, message: { round: 7, vote: { sid: 3 } } }]);
    lone.wait(TIMEOUTS.finalizeMs * 2);
    expect(lone.core.role.role).toBe("looking");
  });

  it("E1 a voter begins a new round each time it looks for a leader", () => {
    const lone = new Lone({ sid: 1 });
    expect(lone.taken("notify").at(-1)?.message.round).toBe(1);
    lone.find(2);
    lone.core.linkDown(lone.now, 2);
    lone.flush();
    expect(lone.taken("notify").at(-1)?.message.round).toBe(2);
  });

  it("E1 a voter restarts a round without a result after some election timeouts, since it may wait for a deaf server", () => {
    const lone = new Lone({ sid: 1, members: ensembleOf(5) });
    lone.hear(2, looking(2, 1));
    lone.wait(2 * lone.electionMs);
    expect(lone.taken("notify").at(-1)?.message.round).toBe(1);
    lone.wait(4 * lone.electionMs);
    expect(lone.taken("notify").at(-1)?.message.round).toBe(2);
  });

  // kills mutation: only-candidate-stands
  it("E5 a voter is a candidate in every round after split votes, if no older log can win without it", () => {
    const lone = new Lone({ sid: 2, members: ensembleOf(2), log });
    for (let round = 10; round <= 200; round += 10) {
      lone.hear(1, looking(1, round));
      expect(lone.taken("notify").at(-1)?.message).toMatchObject({ round, vote: { sid: 2 } });
      lone.wait(lone.electionMs);
    }
  });

  // kills mutation: sits-out-once
  it.each([
    ["a voter that it is not connected to", [1], false],
    ["an unhealthy voter", [1, 3], true],
    ["a healthy voter", [1, 3], false],
  ])("E5 a voter leaves one round, but not two in a row, to an older log that needs %s", (_, links, isUnhealthy) => {
    const lone = new Lone({ sid: 2, members: ensembleOf(3), log, links });
    let votes = "";
    for (let round = 10; round <= 400; round += 10) {
      if (isUnhealthy) lone.hear(3, { ...looking(1, round - 10), unfit: true });
      lone.hear(1, looking(1, round));
      votes += lone.taken("notify").at(-1)?.message.vote.sid;
      lone.wait(lone.electionMs);
    }
    expect(votes).toContain("202");
    expect(votes).not.toContain("00");
  });

  // kills mutation: empty-round-is-filled
  it("E5 a voter that chance has kept out stands when the round has no candidate", () => {
    const lone = new Lone({ sid: 2, members: ensembleOf(3), log });
    const lastVote = () => lone.taken("notify").at(-1)?.message.vote.sid;
    let sittings = 0;
    for (let round = 10; round <= 200; round += 10) {
      lone.hear(1, { ...looking(1, round), vote: { epoch: 0, counter: 0, priority: 0, sid: 0 } });
      if (lastVote() === 0) sittings++;
      lone.wait(1.5 * lone.electionMs);
      expect(lastVote()).toBe(2);
    }
    expect(sittings).toBeGreaterThan(0);
  });

  // kills mutation: silent-link-is-no-link
  it("E5 after a connection that delivered nothing, a voter stands only when the next one delivers", () => {
    const lone = new Lone({ sid: 3, members: ensembleOf(5), log, links: [1, 2] });
    lone.core.linkDown(lone.now, 2);
    lone.core.linkUp(lone.now, 2);
    const nobody = { ...looking(1, 9), vote: { epoch: 0, counter: 0, priority: 0, sid: 0 } };
    lone.hear(1, nobody);
    expect(lone.taken("notify").at(-1)?.message.vote.sid).toBe(0);
    lone.hear(2, nobody);
    expect(lone.taken("notify").at(-1)?.message.vote.sid).toBe(3);
  });

  it("E2 a voter votes for no server that it has not heard from directly", () => {
    const lone = new Lone({ sid: 1, members: ensembleOf(5) });
    lone.hear(2, looking(5, 1, END));
    expect(lone.taken("notify").at(-1)?.message.vote.sid).toBe(1);
    lone.hear(5, looking(5, 1, END));
    expect(lone.taken("notify").at(-1)?.message.vote.sid).toBe(5);
  });

  it("E2 a voter votes for no server that is disconnected, or has been silent for too long", () => {
    const lone = new Lone({ sid: 1, members: ensembleOf(5) });
    lone.hear(5, { ...looking(1, 1), vote: { epoch: 0, counter: 0, priority: 0, sid: 1 } });
    lone.wait(4 * lone.electionMs + 1);
    lone.sent = [];
    lone.hear(2, looking(5, 1, END));
    expect(lone.core.role.role).toBe("looking");
    expect(lone.taken("notify").filter(({ message }) => message.vote.sid === 5)).toEqual([]);
    lone.hear(5, looking(5, 1));
    lone.core.linkDown(lone.now, 5);
    lone.flush();
    lone.sent = [];
    lone.hear(2, looking(5, 1, END));
    expect(lone.taken("notify").filter(({ message }) => message.vote.sid === 5)).toEqual([]);
  });

  it("E2 a voter votes for no server whose connection is gone, though its last messages arrive late", () => {
    const lone = new Lone({ sid: 1, members: ensembleOf(5), links: [2, 3, 4] });
    lone.sent = [];
    lone.hear(5, looking(5, 1, END));
    expect(lone.taken("notify").filter(({ message }) => message.vote.sid === 5)).toEqual([]);
  });

  it("E2 a vote for a server from before its restart does not elect it", () => {
    const lone = new Lone({ sid: 3 });
    for (const from of [1, 2]) lone.hear(from, looking(3, 1, END));
    lone.wait(TIMEOUTS.finalizeMs * 2);
    expect(lone.core.role.role).toBe("looking");
  });

  // kills mutation: follow-any-echoed
  it("E4 a non-voter follows any candidate whose vote it has echoed, and no other", () => {
    const lone = new Lone({ sid: 4, members: ensembleOf(3, 1) });
    for (const sid of [1, 2]) lone.hear(sid, { ...looking(sid, 1), asks: true });
    lone.hear(3, leading(3, 1, false));
    lone.hear(1, leading(1, 1, false));
    expect(lone.taken("join").map(({ to }) => to)).toEqual([1]);
  });

  it("E3 an election is decided at once when all reachable voters agree", () => {
    const lone = new Lone({ sid: 3 });
    lone.hear(1, looking(3, 1));
    expect(lone.core.role.role).toBe("looking");
    lone.hear(2, looking(3, 1));
    expect(lone.core.role.role).toBe("leading");
  });

  it("E3 an election waits briefly for a better vote when a quorum agrees and another voter is reachable", () => {
    const lone = new Lone({ sid: 3 });
    lone.hear(1, looking(3, 1));
    lone.wait(TIMEOUTS.finalizeMs - 1);
    expect(lone.core.role.role).toBe("looking");
    lone.wait(1);
    expect(lone.core.role.role).toBe("leading");
  });

  it("E3 an election needs fewer voters to agree once a connection has broken", () => {
    const lone = new Lone({ sid: 3 });
    lone.hear(1, looking(3, 1));
    lone.core.linkDown(lone.now, 2);
    lone.flush();
    expect(lone.core.role.role).toBe("leading");
  });

  it("E3 a minority decides nothing, however long it waits", () => {
    const lone = new Lone({ sid: 5, members: ensembleOf(5) });
    lone.hear(1, looking(5, 1));
    lone.wait(20 * lone.electionMs);
    expect(lone.core.role.role).toBe("looking");
  });

  it("E4 a voter repeats its vote with back-off, down to once an election timeout", () => {
    const lone = new Lone({ sid: 1, members: ensembleOf(3, 1) });
    lone.sent = [];
    lone.wait(60_000);
    const votes = lone.taken("notify").map(({ to }) => to);
    expect(new Set(votes)).toEqual(new Set([2, 3]));
    expect(votes.length).toBeGreaterThan(2 * 25);
    expect(votes.length).toBeLessThan(2 * 60);
  });

  it("E5 an observer is no candidate, and its vote does not count", () => {
    const observer = new Lone({ sid: 4, members: ensembleOf(3, 1) });
    expect(observer.taken("notify").every(({ message }) => message.vote.sid === 0)).toBe(true);
    const voter = new Lone({ sid: 3, members: ensembleOf(3, 1) });
    voter.hear(4, looking(3, 1));
    voter.wait(TIMEOUTS.finalizeMs * 2);
    expect(voter.core.role.role).toBe("looking");
  });

  it.each([
    ["an initial member takes", {}, "leading"],
    ["a newcomer ignores", { nonce: 999 }, "following"],
  ])("§13.6 %s a transfer of the leadership", (_, promises, role) => {
    const lone = new Lone({ sid: 1, vouched: true, promises });
    lone.led(2, 5, { ...END, index: 0, chain: 0 });
    lone.hear(2, { type: "transferLead", epoch: 5 });
    expect(lone.core.role.role).toBe(role);
  });

  it("E5 a member of weight 0 is no candidate", () => {
    const members = ensembleOf(3).map((member) => (member.sid === 3 ? { ...member, weight: 0 } : member));
    const cluster = new Cluster({ members });
    cluster.start();
    expect(cluster.elect()).toBe(2);
  });

  it("E6 a server joins the leader of an established epoch, whatever the votes are", () => {
    const lone = new Lone({ sid: 3, log });
    lone.sent = [];
    lone.hear(1, leading(1, 1, true));
    expect(lone.taken("join")).toMatchObject([{ to: 1 }]);
  });

  it("E6 a server joins a prospective leader only if it votes for it, or for nobody with so new a log", () => {
    const lone = new Lone({ sid: 2, log });
    lone.hear(1, leading(1, 1, false));
    expect(lone.core.role.role).toBe("looking");
    lone.hear(3, looking(3, 1, END));
    lone.hear(3, leading(3, 1, false));
    expect(lone.core.role).toMatchObject({ role: "following", leader: 3 });
    // The leader of a new epoch may need this member, since the disks of others take no writes.
    const other = new Lone({ sid: 2, log });
    other.hear(1, leading(1, 2, false));
    expect(other.core.role).toMatchObject({ role: "following", leader: 1 });
  });

  // kills mutation: follow-needed-claimant
  it("E6 a server joins a prospective leader with an equal log only if it needs that one, and ranks behind it", () => {
    const roleAfter = (claimant: number, links: number[]) => {
      const lone = new Lone({ sid: 2, log, links });
      lone.hear(claimant, { ...leading(claimant, 1, false), vote: looking(claimant, 1, END).vote });
      return lone.core.role.role;
    };
    expect(roleAfter(3, [3])).toBe("following");
    expect(roleAfter(3, [1, 3])).toBe("looking");
    expect(roleAfter(1, [1])).toBe("looking");
  });

  it("E6 a follower or leader answers a looking server with its state, and keeps its role", () => {
    const lone = new Lone({ sid: 1 });
    lone.find(2);
    lone.sent = [];
    lone.hear(3, looking(3, 9, END));
    expect(lone.taken("notify")).toMatchObject([{ to: 3, message: { state: "following", leader: 2 } }]);
    expect(lone.core.role.role).toBe("following");
  });

  it("E6 a prospective leader yields to a better vote after three heartbeats without an election, and not before", () => {
    const lone = new Lone({ sid: 3 });
    for (const from of [1, 2]) lone.hear(from, looking(3, 1));
    lone.hear(1, looking(1, 2, END));
    expect(lone.core.role.role).toBe("leading");
    lone.wait(3 * lone.heartbeatMs);
    lone.hear(1, looking(1, 2, { epoch: 0, counter: 0 }));
    expect(lone.core.role.role).toBe("leading");
    lone.hear(1, looking(1, 2, END));
    expect(lone.core.role.role).toBe("looking");
  });

  it("E6 a prospective leader yields to an established leader", () => {
    const lone = new Lone({ sid: 3 });
    for (const from of [1, 2]) lone.hear(from, looking(3, 1));
    lone.hear(1, leading(1, 1, true));
    expect(lone.core.role.role).toBe("looking");
  });

  it("E6 a prospective leader returns to the election when no quorum has promised in time", () => {
    const lone = new Lone({ sid: 3 });
    for (const from of [1, 2]) lone.hear(from, looking(3, 1));
    lone.wait(1.5 * lone.electionMs);
    expect(lone.core.role.role).toBe("looking");
  });

  it("E1 the times between votes differ from server to server, and are the same for the same seed", () => {
    const timesOf = (jitterSeed: number): number[] => {
      const lone = new Lone({ sid: 1, jitterSeed });
      const times: number[] = [];
      for (let count = 0; count < 6; count++) {
        times.push(lone.core.nextWakeup);
        lone.wait(lone.core.nextWakeup - lone.now);
      }
      return times;
    };
    expect(timesOf(5)).toEqual(timesOf(5));
    expect(timesOf(5)).not.toEqual(timesOf(6));
  });

  it("§6 among equal logs the priority decides, then the sid; a longer log wins against both", () => {
    const elect = (priorities: Record<number, number>): number => {
      const cluster = new Cluster({ members: ensembleOf(3), priorities });
      cluster.start();
      return cluster.elect();
    };
    expect(elect({})).toBe(3);
    expect(elect({ 1: 1 })).toBe(1);

    const cluster = new Cluster({ members: ensembleOf(3), priorities: { 3: 9 } });
    cluster.start();
    cluster.elect();
    cluster.crash(3);
    cluster.propose(cluster.elect(), "a");
    cluster.advance(50);
    cluster.crash(1);
    cluster.crash(2);
    cluster.start();
    expect(cluster.elect()).toBe(2);
  });

  it("E1 the vote of a leader that steps down counts with the followers that leave it because of that vote", () => {
    const lone = new Lone({ sid: 1 });
    lone.led(2, 1, log[2] ?? END_POSITION);
    lone.sent = [];
    lone.hear(2, looking(2, 5, END));
    const vote = lone.taken("notify").at(-1)?.message;
    expect(vote?.round).toBe(5);
    expect(vote && compareVote(vote.vote, { ...END, priority: 0, sid: 2 })).toBe(0);
  });

  it("P1 the join of a voter that counted the votes earlier is kept until this one knows that it leads", () => {
    const lone = new Lone({ sid: 3 });
    lone.hear(1, join());
    lone.hear(2, looking(3, 1));
    lone.hear(1, looking(3, 1));
    expect(lone.core.role.role).toBe("leading");
    expect(lone.stores).toMatchObject([{ type: "promise", promises: { acceptedEpoch: 1, acceptedLeader: 3 } }]);
  });

  it("an ensemble of one elects itself at once, when its promise and the start of its epoch are on the disk", () => {
    const lone = new Lone({ sid: 1, members: ensembleOf(1) });
    expect(lone.core.role).toMatchObject({ role: "leading", phase: "discovery" });
    lone.persist();
    expect(lone.core.role).toMatchObject({ phase: "synchronization", canServe: false });
    lone.persist();
    lone.apply();
    expect(lone.core.role).toMatchObject({ phase: "broadcast", canServe: true, canPropose: true });
  });
});

const END_POSITION = { index: 3, epoch: 1, counter: 2, chain: 0 };

describe("§6.1 elections do not disturb who works", () => {
  it("a server that was cut off and has tried many rounds joins the leader there is", () => {
    const cluster = new Cluster({ members: ensembleOf(5) });
    cluster.start();
    const leader = cluster.elect();
    cluster.advance(1000);
    cluster.cut([1], [2, 3, 4, 5]);
    cluster.advance(60_000);
    const { epoch } = cluster.core(leader).role;
    cluster.heal();
    cluster.advance(5000);
    expect(cluster.leader).toBe(leader);
    expect(cluster.core(leader).role.epoch).toBe(epoch);
    expect(cluster.core(1).role).toMatchObject({ role: "following", leader });
  });
});

describe("links that are cut for some", () => {
  // kills mutation: candidate-may-not-know, winner-announces
  it.each([1, 2, 3, 4])(
    "E3 four of five elect soon, whichever links are cut, with server %i 500 ms away",
    (distant) => {
      const pairs = [[1, 2], [1, 3], [1, 4], [2, 3], [2, 4], [3, 4]] as const; // biome-ignore format: pairs
      for (let choice = 0; choice < 2 ** pairs.length; choice++) {
        const severed = pairs.filter((_, at) => (choice >> at) % 2 === 1);
        const reachesQuorum = (sid: number) => severed.filter(([a, b]) => a === sid || b === sid).length < 2;
        if (![1, 2, 3, 4].some(reachesQuorum)) continue;
        const distantMs: Record<number, number> = {};
        const cluster = new Cluster({ members: ensembleOf(5), distantMs });
        cluster.start();
        expect(cluster.elect()).toBe(5);
        cluster.advance(100);
        distantMs[distant] = 500;
        for (const [a, b] of severed) cluster.sever([a], [b]);
        cluster.crash(5);
        cluster.advance(5000);
        expect(cluster.leader, `without the links ${severed.join(" ")}`).not.toBe(0);
      }
    },
  );

  it("E3 a voter that cannot hear the best candidate does not restart the round of the others", () => {
    const cluster = new Cluster({ members: ensembleOf(5), latencyMs: 5 });
    cluster.start();
    cluster.elect();
    cluster.advance(500);
    cluster.crash(5);
    cluster.sever([1], [4, 5]);
    cluster.sever([2], [5]);
    cluster.start(5);
    cluster.advance(TIMEOUTS.electionMs);
    expect(cluster.leader).toBe(5);
  });

  it("three of five that reach each other find a leader, though two of them also see somebody with a higher id", () => {
    const cluster = new Cluster({ members: ensembleOf(5) });
    cluster.start();
    cluster.propose(cluster.elect(), "a");
    cluster.advance(1000);
    for (const [a, b] of [[1, 4], [1, 5], [2, 5], [3, 4], [4, 5]] as const) cluster.sever([a], [b]); // biome-ignore format: pairs
    cluster.advance(6000);
    expect([1, 2, 3]).toContain(cluster.leader);
    expect(cluster.core(cluster.leader).role.canPropose).toBe(true);
  });

  it("a server without a connection to a quorum is no candidate, and becomes one as soon as it has one", () => {
    const lone = new Lone({ sid: 5, members: ensembleOf(5) });
    lone.hear(2, looking(2, 1));
    for (const peer of [1, 2, 3]) lone.core.linkDown(lone.now, peer);
    lone.wait(6 * lone.electionMs);
    expect(lone.taken("notify").at(-1)?.message.vote.sid).toBe(0);
    lone.core.linkUp(lone.now, 2);
    lone.flush();
    expect(lone.taken("notify").at(-1)?.message.vote.sid).toBe(5);
  });

  it("candidates that split the votes do not all stand again, so that one of them wins in the end", () => {
    // Servers 3 and 4 know server 5. Server 5 never gets a quorum of votes, since the log of server 4 is newer,
    // but it takes the vote of server 3 from the others.
    const cluster = new Cluster({ members: ensembleOf(5) });
    cluster.start();
    cluster.propose(cluster.elect(), "a");
    cluster.advance(1000);
    cluster.cut([4], [1, 2, 3, 5]);
    cluster.advance(10);
    cluster.heal();
    for (const [a, b] of [[1, 4], [1, 5], [2, 4], [2, 5], [3, 4]] as const) cluster.sever([a], [b]); // biome-ignore format: pairs
    cluster.advanceUntil(() => cluster.leader !== 0 && cluster.core(cluster.leader).role.canPropose, 120_000);
    expect([1, 2, 3, 5]).toContain(cluster.leader);
  });
});

describe("members that are unhealthy", () => {
  const makeUnhealthy = (cluster: Cluster, ...sids: readonly number[]) => {
    for (const sid of sids) cluster.core(sid).setHealthy(cluster.now, false);
  };

  it.each(["takes promises", "hangs"])(
    "unhealthy members leave the leadership to healthy ones: their disk %s",
    (disk) => {
      const cluster = new Cluster({ members: ensembleOf(3) });
      cluster.start();
      expect(cluster.elect()).toBe(3);
      cluster.advance(1000);
      if (disk === "hangs") cluster.server(3).diskMs = Number.POSITIVE_INFINITY;
      makeUnhealthy(cluster, 3);
      cluster.advance(100);
      expect([1, 2]).toContain(cluster.leader);
      cluster.crash(cluster.leader);
      cluster.start(...[1, 2].filter((sid) => !cluster.running.includes(sid)));
      cluster.advance(1000);
      expect([1, 2]).toContain(cluster.elect());
    },
  );

  it("unhealthy members do not win with uncommitted entries that only they hold", () => {
    const cluster = new Cluster({ members: ensembleOf(3) });
    cluster.start();
    expect(cluster.elect()).toBe(3);
    cluster.advance(1000);
    cluster.sever([3], [1, 2]);
    cluster.propose(3, "lost");
    cluster.crash(1);
    cluster.crash(2);
    cluster.advance(3000);
    expect(cluster.leader).toBe(0);
    makeUnhealthy(cluster, 3);
    cluster.start(1, 2);
    cluster.heal();
    expect([1, 2]).toContain(cluster.elect());
  });

  it("unhealthy members lead when they alone hold committed entries", () => {
    const cluster = new Cluster({ members: ensembleOf(3) });
    cluster.start();
    expect(cluster.elect()).toBe(3);
    cluster.advance(1000);
    cluster.sever([1], [2, 3]);
    cluster.propose(3, "kept");
    cluster.advance(100);
    cluster.crash(2);
    makeUnhealthy(cluster, 3);
    cluster.heal();
    cluster.advanceUntil(() => cluster.leader === 3 && cluster.values(1).includes("kept"));
  });

  it("an unhealthy member leads at once when no member is healthy", () => {
    const cluster = new Cluster({ members: ensembleOf(3) });
    cluster.start();
    const leader = cluster.elect();
    makeUnhealthy(cluster, ...cluster.sids.filter((sid) => sid !== leader));
    cluster.advance(100);
    makeUnhealthy(cluster, leader);
    cluster.advance(5000);
    expect(cluster.leader).toBe(leader);
    cluster.crash(leader);
    cluster.advance(500);
    expect(cluster.leader).not.toBe(0);
  });
});

describe("a voter whose disk hangs while the ensemble is idle", () => {
  function hung() {
    const cluster = new Cluster({ members: ensembleOf(3) });
    cluster.start(1, 2, 3);
    cluster.elect();
    cluster.transfer(3, 1);
    cluster.advanceUntil(() => cluster.leader === 1);
    cluster.advance(1000);
    cluster.setDisk(3, Number.POSITIVE_INFINITY);
    cluster.crash(1);
    cluster.start(1);
    return cluster;
  }

  // kills mutation: timed-out-claim-stands-back
  // kills mutation: stall-limit
  it("E5 a voter with a hung disk withdraws its candidacy after its claim has timed out", () => {
    const cluster = hung();
    cluster.advance(2 * TIMEOUTS.electionMs);
    expect(cluster.leader).toBe(2);
  });

  it("E5 a voter that has withdrawn is a candidate again once it has followed a leader", () => {
    const cluster = hung();
    cluster.advance(2 * TIMEOUTS.electionMs);
    cluster.setDisk(3, 1);
    cluster.advance(TIMEOUTS.electionMs);
    cluster.crash(2);
    expect(cluster.elect()).toBe(3);
  });

  it("a voter with a hung disk expects no leader after an election timeout", () => {
    const cluster = hung();
    cluster.advance(5 * TIMEOUTS.electionMs);
    expect(cluster.core(3).electionOutlook(() => true)).toBe("leftOut");
  });
});

describe("an observer", () => {
  function observed() {
    const cluster = new Cluster({ members: ensembleOf(3, 1) });
    cluster.start(1, 2, 3, 4);
    cluster.advanceUntil(() => cluster.sids.every((sid) => cluster.core(sid).role.canServe));
    return cluster;
  }

  // kills mutation: step-down-notifies-observers
  it("an observer stops serving as soon as its leader steps down", () => {
    const cluster = observed();
    cluster.cut([1, 2], [3, 4]);
    cluster.advanceUntil(() => !cluster.core(3).role.canServe);
    cluster.advance(5);
    expect(cluster.core(4).role.canServe).toBe(false);
  });

  // kills mutation: early-join-of-observer
  it.each(["a transfer", "a crash"])(
    "an observer serves within a few round trips of the next leader after %s",
    (event) => {
      const cluster = observed();
      if (event === "a transfer") cluster.transfer(3, 1);
      else cluster.crash(3);
      cluster.advanceUntil(() => cluster.leader !== 0 && cluster.leader !== 3);
      cluster.advance(20);
      expect(cluster.core(4).role).toMatchObject({ leader: cluster.leader, canServe: true });
    },
  );
});

describe("the outlook of a member that has lost its leader", () => {
  function lost(...groups: number[][]) {
    const cluster = new Cluster({ members: ensembleOf(5) });
    cluster.start(1, 2, 3, 4, 5);
    cluster.advanceUntil(() => cluster.sids.every((sid) => cluster.core(sid).role.canServe));
    cluster.sever(...groups);
    return cluster;
  }

  it("a member without a leader expects an election if the responsive voters are a quorum", () => {
    const core = lost([5], [1, 2, 3, 4]).core(1);
    expect([core.electionOutlook((sid) => sid <= 3), core.electionOutlook((sid) => sid <= 2)]).toEqual([
      "plausible",
      "noQuorum",
    ]);
  });

  it.each([
    {
      outlook: "noQuorum",
      groups: [
        [1, 2],
        [3, 4, 5],
      ],
    },
    { outlook: "leftOut", groups: [[1], [5]] },
  ])("the outlook of a member without a leader is $outlook after a partition into $groups", ({ outlook, groups }) => {
    const cluster = lost(...groups);
    cluster.advance(100);
    expect(cluster.core(1).electionOutlook(() => true)).toBe(outlook);
  });
});
