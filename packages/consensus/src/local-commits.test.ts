/** B4: a follower that is a quorum with its leader commits what both hold durably. */
import { describe, expect, it } from "vitest";
import { Cluster, ensembleOf } from "../test/cluster.ts";
import { ack, append, history, Lone, newEpoch } from "../test/lone.ts";
import { type Entry, GENESIS, type MemberSpec } from "./types.ts";

const log = history({ epoch: 1, leader: 2, writes: 3 });
const at = (index: number) => log[index - 1] as Entry;
const announcing = (durable: number, ...args: Parameters<typeof append>) => ({ ...append(...args), durable });
const weighted = (...weights: number[]): MemberSpec[] =>
  ensembleOf(weights.length).map((member, index) => ({ ...member, weight: weights[index] as number }));

/** Server 1, which serves under leader 2 and has applied the start of epoch 1. */
function follower(options: Partial<ConstructorParameters<typeof Lone>[0]> = {}): Lone {
  const lone = new Lone({ sid: 1, ...options });
  lone.led(2, 1, GENESIS);
  lone.hear(2, append(1, GENESIS, [at(1)], 1));
  lone.persist();
  lone.apply();
  expect(lone.core.role.canServe).toBe(true);
  lone.sent = [];
  return lone;
}

describe("a follower", () => {
  it("a follower commits an entry when it is on its own disk and on the leader's, in either order", () => {
    const lone = follower();
    lone.hear(2, announcing(2, 1, at(1), [at(2), at(3)], 1));
    expect(lone.core.commit).toBe(1);
    lone.persist();
    expect(lone.core.commit).toBe(2);
    expect(lone.taken("appendAck")).toMatchObject([{ message: { durable: 3, commitsLocally: true } }]);
    lone.hear(2, announcing(3, 1, at(3), [], 1));
    expect([lone.deliveredTo, lone.core.leaderCommit]).toEqual([3, 3]);
  });

  it("a follower waits for the commit index of a leader that announces nothing", () => {
    const lone = follower();
    lone.hear(2, append(1, at(1), [at(2)], 1));
    lone.persist();
    expect(lone.core.commit).toBe(1);
  });

  it.each([
    ["five voters", ensembleOf(5), 1],
    ["four voters", ensembleOf(4), 1],
    ["three voters, of which the third weighs as much as both", weighted(1, 1, 2), 1],
    ["five voters, of which it and the leader weigh more than half", weighted(2, 2, 1, 1, 1), 2],
  ])("a follower asks the ordinary quorum predicate: %s", (_, members, commit) => {
    const lone = follower({ members });
    lone.hear(2, announcing(2, 1, at(1), [at(2)], 1));
    lone.persist();
    expect(lone.core.commit).toBe(commit);
  });

  // kills mutation: local-commit-own-vote
  it("a follower does not count a disk that has replaced a lost one and has no vote yet", () => {
    const lone = follower({ promises: { nonce: 999, belongs: false } });
    lone.hear(2, announcing(2, 1, at(1), [at(2)], 1));
    lone.persist();
    expect(lone.core.commit).toBe(1);
  });

  // kills mutation: announcement-of-own-epoch
  it("a follower forgets an announcement with the epoch in which it was made", () => {
    const lone = follower();
    lone.hear(2, announcing(4, 1, at(1), [], 1));
    // The leader has restarted, and has lost its entries to another leader in between.
    const next = history({ epoch: 1, leader: 2, writes: 0 }, { epoch: 3, leader: 2, writes: 0 });
    lone.hear(2, newEpoch(3, at(1), false, 6));
    lone.persist();
    lone.hear(2, append(3, at(1), next.slice(1), 1));
    lone.persist();
    expect([lone.core.durable, lone.core.commit]).toEqual([2, 1]);
  });
});

describe("a leader", () => {
  /** Server 3, with entry 2 on its way to the followers. Only server 1 commits locally. */
  function leader(members = ensembleOf(3)) {
    const lone = new Lone({ sid: members.length, members });
    const epoch = lone.lead(members.slice(0, -1).map(({ sid }) => sid));
    const acknowledge = (from: number, durable: number) =>
      lone.hear(from, ack(epoch, durable, lone.now, { commitsLocally: from === 1 }));
    const sent = () => lone.taken("append").map(({ to, message: { commit, durable } }) => ({ to, commit, durable }));
    acknowledge(1, 1);
    lone.core.propose(lone.now, new Uint8Array(1));
    lone.flush();
    sent();
    return { lone, acknowledge, sent };
  }

  it("a leader announces its durable index to a follower that asks, and sends the commit index only to the other", () => {
    const { lone, acknowledge, sent } = leader();
    lone.persist();
    expect(sent()).toEqual([{ to: 1, commit: 1, durable: 2 }]);
    acknowledge(1, 2);
    expect(sent()).toEqual([{ to: 2, commit: 2, durable: undefined }]);
  });

  it("a leader sends the commit index while its own disk is slow", () => {
    const { acknowledge, sent } = leader();
    acknowledge(1, 2);
    acknowledge(2, 2);
    expect(sent()).toEqual([
      { to: 1, commit: 2, durable: 1 },
      { to: 2, commit: 2, durable: undefined },
    ]);
  });

  // kills mutation: commit-despite-slow-disk
  it("a leader sends the commit index to a follower whose disk is slow", () => {
    const { lone, acknowledge, sent } = leader();
    lone.persist();
    sent();
    acknowledge(2, 2);
    expect(sent()).toContainEqual({ to: 1, commit: 2, durable: 2 });
  });

  it("a leader announces nothing to a follower that is no quorum with it by its own log", () => {
    const { lone, sent } = leader(ensembleOf(5));
    lone.persist();
    expect(sent()).toEqual([]);
  });
});

describe("an entry that a follower has committed before its leader", () => {
  /** Server 1 has applied "a". The leader has not heard of that, and server 2 has not heard of the entry. */
  function ahead(): Cluster {
    const cluster = new Cluster({ members: ensembleOf(3, 1), replacesDisks: true, guests: true });
    cluster.start();
    expect(cluster.elect()).toBe(3);
    cluster.advance(1000);
    cluster.hold(1, 3);
    cluster.hold(3, 2);
    cluster.propose(3, "a");
    cluster.advance(10);
    expect(cluster.sids.map((sid) => cluster.values(sid))).toEqual([["a"], [], [], []]);
    return cluster;
  }
  const everywhere = (cluster: Cluster) => cluster.running.every((sid) => cluster.values(sid).includes("a"));
  const resume = (cluster: Cluster) => {
    for (const [from, to] of [[1, 3] as const, [3, 2] as const]) {
      cluster.lose(from, to);
      cluster.release(from, to);
    }
  };

  it("an entry that a follower commits before its leader is covered by a linearizable read on the leader", () => {
    const cluster = ahead();
    cluster.read(3, 7);
    cluster.advance(10);
    cluster.lose(3, 2);
    cluster.release(3, 2);
    cluster.advanceUntil(() => cluster.answeredReads.has(7));
    expect(cluster.answeredReads.get(7)).toBe(cluster.core(1).commit);
  });

  it.each([
    ["the leader", 3],
    ["that follower", 1],
  ])("an entry that a follower commits before its leader survives the crash of %s", (_, sid) => {
    const cluster = ahead();
    cluster.crash(sid);
    resume(cluster);
    cluster.advanceUntil(() => everywhere(cluster));
  });

  it.each([
    ["the leader", 3],
    ["that follower", 1],
  ])(
    "an entry that a follower commits before its leader survives the loss of the disk of %s, while all servers restart",
    (_, sid) => {
      const cluster = ahead();
      for (const each of cluster.sids) cluster.crash(each);
      resume(cluster);
      cluster.wipe(sid);
      cluster.start();
      cluster.advanceUntil(() => everywhere(cluster));
    },
  );

  it("an entry that a follower commits before its leader survives a transfer of the leadership to the server that lacks it", () => {
    const cluster = ahead();
    cluster.transfer(3, 2);
    cluster.advance(10);
    resume(cluster);
    cluster.advanceUntil(() => cluster.leader === 2 && everywhere(cluster));
  });

  it("an entry that a follower commits before its leader survives the removal of that follower", () => {
    const cluster = ahead();
    expect(cluster.reconfigure(3, ensembleOf(3, 1).slice(1)).accepted).toBe(true);
    cluster.advance(10);
    // Server 1 holds the joint entry, and is in no quorum of the new members.
    expect(cluster.core(1).commit).toBe(cluster.core(1).durable - 1);
    resume(cluster);
    cluster.advanceUntil(() => everywhere(cluster) && cluster.core(3).configurations.length === 1);
  });
});
