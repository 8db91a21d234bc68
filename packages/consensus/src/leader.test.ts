import { beforeEach, describe, expect, it } from "vitest";
import { Cluster, ensembleOf } from "../test/cluster.ts";
import { ack, ackEpoch, history, join, Lone, type LoneOptions, looking, rowsOf, TIMEOUTS } from "../test/lone.ts";
import { type Entry, GENESIS, type Limits } from "./types.ts";

const log = history({ epoch: 1, leader: 2, writes: 2 }, { epoch: 2, leader: 3, writes: 1 });
const END = { epoch: 2, counter: 1 };
const bytes = (text: string) => new TextEncoder().encode(text);

/** Server 5 of five. It has won an election, and its log ends at {@link END}. */
function prospective(options: Partial<LoneOptions> = {}): Lone {
  const lone = new Lone({ sid: 5, members: ensembleOf(5), log, ...options });
  for (const from of [1, 2, 3, 4]) lone.hear(from, looking(5, 1, END));
  lone.sent = [];
  return lone;
}

/** Server 3 of three, which leads epoch 1. It is established, and both followers hold everything. */
function established(limits: Partial<Limits> = {}, observers = 0): Lone {
  const lone = new Lone({ sid: 3, members: ensembleOf(3, observers), limits });
  lone.lead([1, 2]);
  expect(lone.core.role).toMatchObject({ role: "leading", canPropose: true });
  return lone;
}

function propose(lone: Lone, ...texts: readonly string[]): void {
  for (const text of texts) lone.core.propose(lone.now, bytes(text));
  lone.flush();
}

describe("discovery", () => {
  it("P1 the epoch is one more than any that a quorum has accepted", () => {
    const lone = prospective();
    lone.hear(1, join(7, 4));
    expect(lone.stores).toEqual([]);
    lone.hear(2, join(4, 4));
    expect(lone.stores).toMatchObject([{ type: "promise", promises: { acceptedEpoch: 8, acceptedLeader: 5 } }]);
  });

  it("P1 no epoch is claimed with fewer joins than a quorum, and repeated joins count once", () => {
    const lone = prospective();
    lone.hear(1, join());
    lone.hear(1, join());
    expect(lone.stores).toEqual([]);
  });

  it("P1 a join that has promised more in the meantime leads to a higher claim", () => {
    const lone = prospective();
    for (const from of [1, 2]) lone.hear(from, join(2, 3));
    lone.hear(3, join(9, 4));
    expect(lone.core.promises.acceptedEpoch).toBe(10);
  });

  it("P2 a join that has promised the claimed epoch to another leads to a higher claim, and one that has promised it to this leader does not", () => {
    const lone = prospective();
    for (const from of [1, 2]) lone.hear(from, join(2, 3));
    lone.persist();
    lone.hear(3, join(3, 5));
    expect(lone.core.promises.acceptedEpoch).toBe(3);
    lone.hear(3, join(3, 4));
    expect(lone.core.promises.acceptedEpoch).toBe(4);
  });

  it("§5.3 the new epoch is offered when the own promise is on the disk, and not before", () => {
    const lone = prospective();
    for (const from of [1, 2, 3]) lone.hear(from, join(2, 3));
    expect(lone.taken("newEpoch")).toEqual([]);
    lone.persist();
    expect(lone.taken("newEpoch").map(({ to, message }) => [to, message.epoch, message.last.index])).toEqual([
      [1, 3, log.length],
      [2, 3, log.length],
      [3, 3, log.length],
    ]);
  });

  describe("P3 an acknowledgement", () => {
    let lone: Lone;

    beforeEach(() => {
      lone = prospective();
      for (const from of [1, 2]) lone.hear(from, join(2, 3));
      lone.persist();
    });

    it("a quorum of promises elects the leader, and only then is the epoch opened in the log", () => {
      lone.hear(1, ackEpoch(3, log));
      expect(lone.core.last.index).toBe(log.length);
      lone.hear(2, ackEpoch(3, log));
      expect(lone.core.last).toMatchObject({ index: log.length + 1, epoch: 3, counter: 0 });
    });

    // kills mutation: new-epoch-established
    it("an elected leader admits a server with a longer log, before the start of the epoch is committed", () => {
      for (const from of [1, 2]) lone.hear(from, ackEpoch(3, log));
      const longer = history({ epoch: 1, leader: 2, writes: 2 }, { epoch: 2, leader: 3, writes: 4 });
      lone.sent = [];
      lone.hear(3, join(2, 3, longer.at(-1)));
      expect(lone.core.role.phase).toBe("synchronization");
      expect(lone.taken("newEpoch")).toMatchObject([{ to: 3, message: { epoch: 3, established: true } }]);
      lone.hear(3, ackEpoch(3, longer));
      expect(lone.core.learners.get(3)).toMatchObject({ voter: true, match: log.length });
    });

    it("a repeated AckEpoch counts once", () => {
      lone.hear(1, ackEpoch(3, log));
      lone.hear(1, ackEpoch(3, log));
      expect(lone.core.last.index).toBe(log.length);
    });

    it("an AckEpoch from before the leader's restart is ignored", () => {
      for (const from of [1, 2]) lone.hear(from, ackEpoch(3, log, 1234));
      expect(lone.core.last.index).toBe(log.length);
    });

    it("an AckEpoch of another epoch is ignored", () => {
      for (const from of [1, 2]) lone.hear(from, ackEpoch(2, log));
      expect(lone.core.last.index).toBe(log.length);
    });

    it("I10 an AckEpoch with a newer log makes the leader step down", () => {
      lone.hear(
        1,
        ackEpoch(3, [
          ...log,
          ...history({ epoch: 1, leader: 2, writes: 2 }, { epoch: 2, leader: 3, writes: 2 }).slice(-1),
        ]),
      );
      expect(lone.core.role.role).toBe("looking");
      expect(lone.core.last.index).toBe(log.length);
    });

    it("an observer's AckEpoch does not count", () => {
      const five = ensembleOf(5, 2);
      const other = prospective({ members: five });
      for (const from of [6, 7]) other.hear(from, join());
      expect(other.stores).toEqual([]);
      for (const from of [1, 2]) other.hear(from, join());
      other.persist();
      for (const from of [6, 7]) other.hear(from, ackEpoch(3, log));
      expect(lone.core.last.index).toBe(log.length);
    });
  });

  it("P4 a prospective leader gives up if it is not elected within four election timeouts", () => {
    const lone = prospective();
    for (const from of [1, 2]) lone.hear(from, join(2, 3));
    lone.persist();
    lone.hear(1, ackEpoch(3, log));
    lone.wait(3 * lone.electionMs);
    expect(lone.core.role.role).toBe("leading");
    lone.wait(2 * lone.electionMs);
    expect(lone.core.role.role).toBe("looking");
  });

  /** An elected leader with two empty followers. `wait` returns its role after they have acknowledged `durable`. */
  function synchronising(firstIndex: number) {
    const lone = prospective();
    for (const from of [1, 2]) lone.hear(from, join(2, 3));
    lone.persist();
    lone.core.trimmed(firstIndex);
    for (const from of [1, 2]) lone.hear(from, ackEpoch(3));
    const wait = (ms: number, durable = 0) => {
      for (let spent = 0; spent < ms; spent += 1000) {
        lone.wait(1000);
        for (const from of [1, 2]) lone.hear(from, ack(3, durable, lone.now));
      }
      return lone.core.role.role;
    };
    return { lone, wait };
  }

  it("§7.4 an elected leader that synchronises no quorum gives up after syncMs without progress, and not before", () => {
    const { wait } = synchronising(1);
    const ms = TIMEOUTS.syncMs - 2000;
    expect([wait(ms), wait(ms, 1), wait(4000, 1)]).toEqual(["leading", "leading", "looking"]);
  });

  // kills mutation: kept-out-voter-shortens-wait
  it("§7.4 it gives up after T while a voter has promised its epoch to another leader", () => {
    const { lone, wait } = synchronising(1);
    lone.hear(3, join(3, 4));
    expect([wait(4 * TIMEOUTS.electionMs - 1000), wait(2000)]).toEqual(["leading", "looking"]);
  });

  // kills mutation: snapshot-is-progress
  it("§7.4 a snapshot is progress for as long as it takes, but not after a transfer has failed", () => {
    const { lone, wait } = synchronising(3);
    expect(wait(3 * TIMEOUTS.syncMs)).toBe("leading");
    for (const to of [1, 2]) lone.core.snapshotFailed(lone.now, to);
    expect(wait(TIMEOUTS.syncMs + 2000)).toBe("looking");
  });
});

describe("synchronization (§7.2)", () => {
  /** The first `append` that a leader in epoch 1 sends to a follower with the log `theirs`. */
  function firstTo(theirs: readonly Entry[]): { prev: number; entries: number[] } | undefined {
    const lone = new Lone({ sid: 3, log: [] });
    lone.lead([1]);
    const texts = ["a", "b", "c"];
    propose(lone, ...texts);
    lone.persist();
    lone.sent = [];
    lone.hear(2, join(0, 0, theirs.at(-1) ?? GENESIS));
    lone.hear(2, ackEpoch(1, theirs));
    const [first] = lone.taken("append").filter(({ to }) => to === 2);
    return first && { prev: first.message.prev.index, entries: first.message.entries.map(({ index }) => index) };
  }

  /** The first two entries of that leader. */
  function ownLog(): Entry[] {
    const lone = new Lone({ sid: 3, log: [] });
    lone.lead([1]);
    propose(lone, "a");
    return [1, 2].map((index) => lone.core.entry(index) as Entry);
  }

  it("DIFF: what is missing is sent from the match point on", () => {
    expect(firstTo([])).toEqual({ prev: 0, entries: [1, 2, 3, 4] });
    expect(firstTo(ownLog())).toEqual({ prev: 2, entries: [3, 4] });
  });

  it("a log with other entries in the same epoch matches only up to its start", () => {
    expect(firstTo(history({ epoch: 1, leader: 3, writes: 1 }))).toEqual({ prev: 1, entries: [2, 3, 4] });
  });

  it("TRUNC: a follower's entries of another epoch are overwritten", () => {
    const other = history({ epoch: 1, leader: 2, writes: 5 });
    expect(firstTo(other)).toEqual({ prev: 0, entries: [1, 2, 3, 4] });
  });

  it("SNAP: a follower behind the log's first entry is sent a snapshot, and entries once it has arrived", () => {
    const lone = new Lone({ sid: 3 });
    lone.lead([2]);
    propose(lone, "a", "b", "c");
    lone.persist();
    lone.hear(2, ack(1, 4));
    lone.apply(4);
    lone.core.trimmed(4);
    lone.sent = [];
    lone.hear(1, join());
    lone.hear(1, { ...ackEpoch(1), epochs: [] });
    expect(lone.snapshots).toEqual([1]);
    expect(lone.taken("append").filter(({ to }) => to === 1)).toEqual([]);
    lone.core.snapshotSent(lone.now, 1, lone.core.last);
    lone.flush();
    propose(lone, "d");
    expect(lone.taken("append").filter(({ to }) => to === 1)).toEqual([]);
    lone.hear(1, ack(1, 4));
    expect(lone.taken("append").filter(({ to }) => to === 1)).toMatchObject([{ message: { prev: { index: 4 } } }]);
  });

  it("SNAP: entries that are not in memory are read from the log, and a snapshot is sent when they cannot be", () => {
    const lone = new Lone({ sid: 3, log: history({ epoch: 1, leader: 2, writes: 2 }) });
    for (const from of [1, 2]) lone.hear(from, looking(3, 1, { epoch: 1, counter: 2 }));
    for (const from of [1, 2]) lone.hear(from, join());
    lone.persist();
    for (const from of [1, 2]) lone.hear(from, ackEpoch(2));
    expect(lone.logReads).toMatchObject([
      { from: 1, to: 3 },
      { from: 1, to: 3 },
    ]);
    const [first, second] = lone.logReads.map(({ id }) => id) as [number, number];
    lone.core.logRead(lone.now, first, history({ epoch: 1, leader: 2, writes: 2 }));
    lone.core.logReadFailed(lone.now, second);
    lone.flush();
    expect(lone.taken("append").map(({ to, message }) => [to, message.entries.map(({ index }) => index)])).toEqual([
      [1, [1, 2, 3]],
      [1, [4]],
    ]);
    expect(lone.snapshots).toEqual([2]);
  });

  // kills mutation: outdated-log-read
  it("a leader sends no snapshot for unreadable entries that the learner has got meanwhile", () => {
    const lone = new Lone({ sid: 3, log: history({ epoch: 1, leader: 2, writes: 2 }) });
    for (const from of [1, 2]) lone.hear(from, looking(3, 1, { epoch: 1, counter: 2 }));
    for (const from of [1, 2]) lone.hear(from, join());
    lone.persist();
    for (const from of [1, 2]) lone.hear(from, ackEpoch(2));
    const [{ id } = { id: 0 }] = lone.logReads;
    lone.hear(1, ack(2, 3));
    lone.core.logReadFailed(lone.now, id);
    lone.flush();
    expect(lone.snapshots).toEqual([]);
    expect(lone.taken("append")).toMatchObject([{ to: 1, message: { entries: [{ index: 4 }] } }]);
  });

  it("a leader cancels snapshots that are no longer needed", () => {
    const lone = new Lone({ sid: 3 });
    lone.lead([2]);
    propose(lone, "a", "b");
    lone.persist();
    lone.hear(2, ack(1, 3));
    lone.apply(3);
    lone.core.trimmed(3);
    lone.hear(1, join());
    lone.hear(1, { ...ackEpoch(1), epochs: [] });
    expect(lone.snapshots).toEqual([1]);
    lone.core.linkDown(lone.now, 1);
    lone.flush();
    expect(lone.snapshotsCancelled).toEqual([1]);
  });
});

describe("commitment", () => {
  it("B1 proposals get ascending indexes and zxids, one write and one append a follower for all of a turn", () => {
    const lone = established();
    lone.stores = [];
    propose(lone, "a", "b", "c");
    expect(lone.stores).toMatchObject([{ type: "append", entries: [{ counter: 1 }, { counter: 2 }, { counter: 3 }] }]);
    expect(lone.taken("append").map(({ to, message }) => [to, message.entries.map(({ index }) => index)])).toEqual([
      [1, [2, 3, 4]],
      [2, [2, 3, 4]],
    ]);
  });

  it("B2 an entry is committed when a quorum holds it durably: one follower and the leader's own disk", () => {
    const lone = established();
    propose(lone, "a", "b");
    lone.hear(1, ack(1, 3));
    expect(lone.core.commit).toBe(1);
    lone.persist();
    expect(lone.core.commit).toBe(3);
  });

  it("§5.3 the leader does not count itself before its own write is durable, but need not count itself", () => {
    const lone = established();
    propose(lone, "a");
    lone.hear(1, ack(1, 2));
    expect(lone.core.commit).toBe(1);
    lone.hear(2, ack(1, 2));
    expect(lone.core.commit).toBe(2);
  });

  it("B2 observers do not count for a commit", () => {
    const lone = established({}, 2);
    for (const from of [4, 5]) {
      lone.hear(from, join());
      lone.hear(from, ackEpoch(1));
    }
    propose(lone, "a");
    lone.persist();
    for (const from of [4, 5]) lone.hear(from, ack(1, 2));
    expect(lone.core.commit).toBe(1);
  });

  it("§9 observers are sent what is committed, and not before", () => {
    const lone = established({}, 1);
    lone.hear(4, join());
    lone.hear(4, ackEpoch(1));
    const sentToObserver = () =>
      lone
        .taken("append")
        .filter(({ to }) => to === 4)
        .flatMap(({ message }) => message.entries.map(({ index }) => index));
    expect(sentToObserver()).toEqual([1]);
    propose(lone, "a");
    lone.persist();
    expect(sentToObserver()).toEqual([]);
    lone.hear(1, ack(1, 2));
    expect(sentToObserver()).toEqual([2]);
  });

  it("B2 acknowledgements of another epoch do not count", () => {
    const lone = established();
    propose(lone, "a");
    lone.persist();
    lone.hear(1, ack(2, 2));
    lone.hear(2, ack(0, 2));
    expect(lone.core.commit).toBe(1);
  });

  it("B2 an entry of an older epoch is not committed by being on a quorum's disks, but with the start of the leader's own epoch (figure 8 of the Raft paper)", () => {
    const lone = prospective();
    for (const from of [1, 2]) lone.hear(from, join(2, 3));
    lone.persist();
    for (const from of [1, 2]) lone.hear(from, ackEpoch(3, log));
    lone.persist();
    for (const from of [1, 2]) lone.hear(from, ack(3, log.length));
    expect(lone.core.commit).toBe(0);
    expect(lone.core.role.phase).toBe("synchronization");
    for (const from of [1, 2]) lone.hear(from, ack(3, log.length + 1));
    expect(lone.core.commit).toBe(log.length + 1);
    expect(lone.core.role.phase).toBe("broadcast");
  });

  it("I8 nothing can be proposed before everything up to the epoch's start is applied", () => {
    const lone = new Lone({ sid: 3 });
    lone.claim([1, 2]);
    for (const from of [1, 2]) lone.hear(from, ackEpoch(1));
    lone.persist();
    for (const from of [1, 2]) lone.hear(from, ack(1, 1));
    expect(lone.core.role).toMatchObject({ phase: "broadcast", canServe: false, canPropose: false });
    expect(lone.core.propose(lone.now, bytes("a"))).toEqual({ accepted: false, reason: "notLeader" });
    lone.apply();
    expect(lone.core.propose(lone.now, bytes("a")).accepted).toBe(true);
  });

  it("a follower refuses proposals", () => {
    const lone = new Lone({ sid: 1 });
    lone.led(2, 1, GENESIS);
    expect(lone.core.propose(lone.now, bytes("a"))).toEqual({ accepted: false, reason: "notLeader" });
  });

  it("B3 a leader asks about unacknowledged entries, and resends them only if they are missing", () => {
    const lone = established();
    propose(lone, "a");
    lone.persist();
    lone.hear(1, ack(1, 2, lone.now));
    lone.sent = [];
    for (let beats = 0; beats < 8; beats++) {
      lone.wait(lone.heartbeatMs);
      for (const from of [1, 2]) lone.hear(from, ack(1, from === 1 ? 2 : 1, lone.now));
    }
    const asked = lone.taken("append");
    expect(asked.length).toBeLessThan(5);
    expect(asked).toMatchObject(asked.map(() => ({ to: 2, message: { prev: { index: 2 }, entries: [] } })));
    const theirs = history({ epoch: 1, leader: 3, writes: 0 });
    lone.hear(2, ack(1, 1, lone.now, { reject: { last: theirs.at(-1) as Entry, epochs: rowsOf(theirs) } }));
    expect(lone.taken("append")).toMatchObject([{ to: 2, message: { entries: [{ index: 2 }] } }]);
  });

  it("B3 nothing is resent to a learner that was silent for long while its connection was open", () => {
    const lone = established();
    propose(lone, "a");
    lone.persist();
    for (let beats = 0; beats < 12; beats++) {
      lone.wait(lone.heartbeatMs);
      lone.hear(1, ack(1, 2, lone.now));
    }
    expect(lone.core.learners.get(2)?.active).toBe(false);
    lone.sent = [];
    lone.hear(2, ack(1, 1, lone.now));
    expect(lone.core.learners.get(2)?.active).toBe(true);
    expect(lone.taken("append").filter(({ message }) => message.entries.length > 0)).toEqual([]);
  });

  // kills mutation: progress-of-same-disk
  it("a server that returns with another disk is credited with none of the earlier disk's entries", () => {
    const lone = established({}, 1);
    lone.hear(4, ackEpoch(1));
    lone.hear(4, ack(1, 1, lone.now));
    expect(lone.core.learners.get(4)).toMatchObject({ match: 1, disk: 401 });
    lone.hear(4, { ...ackEpoch(1), disk: 7 });
    expect(lone.core.learners.get(4)).toMatchObject({ match: 0, disk: 7 });
  });

  it("a late acknowledgement of a lost disk does not count for the disk that has come since", () => {
    const lone = established({}, 1);
    propose(lone, "a");
    lone.persist();
    const sentAt = lone.now;
    lone.hear(4, ackEpoch(1));
    lone.wait(10);
    lone.core.linkDown(lone.now, 4);
    lone.core.linkUp(lone.now, 4);
    const hail = { type: "hail", nonce: 7, configHash: 1, founders: [], belongs: true, vouched: true } as const;
    lone.hear(4, hail);
    lone.sent = [];
    lone.hear(4, { ...join(), disk: 7 });
    const { leaderBoot } = lone.taken("newEpoch")[0]?.message ?? { leaderBoot: 0 };
    lone.hear(4, { ...ackEpoch(1, [], leaderBoot), disk: 7 });
    lone.hear(4, ack(1, 2, sentAt));
    expect(lone.core.learners.get(4)).toMatchObject({ match: 0, disk: 7 });
  });

  // kills mutation: note-new-disk
  it("a server with a new disk does not count as in sync, whatever late messages its lost disk has sent", () => {
    const lone = established({}, 1);
    lone.hear(4, { ...join(), disk: 9 });
    lone.hear(4, { ...ackEpoch(1), disk: 9 });
    expect(lone.core.learners.get(4)).toMatchObject({ active: true, disk: 9 });
    lone.core.linkDown(lone.now, 4);
    lone.core.linkUp(lone.now, 4);
    lone.hear(4, { type: "hail", nonce: 7, configHash: 1, founders: [], belongs: false, vouched: false });
    lone.hear(4, ack(1, 1, lone.now));
    expect(lone.core.learners.get(4)).toBeUndefined();
  });

  it("B3 a rejection changes what is sent next, and acknowledges nothing", () => {
    const lone = established();
    propose(lone, "a", "b");
    lone.persist();
    lone.sent = [];
    const theirs = [1, 2].map((index) => lone.core.entry(index) as Entry);
    const reject = { last: theirs.at(-1) as Entry, epochs: rowsOf(theirs) };
    lone.hear(1, ack(1, 1, 1, { reject }));
    expect(lone.taken("append").find(({ to }) => to === 1)?.message).toMatchObject({ prev: { index: 2 } });
    expect(lone.core.commit).toBe(1);
  });

  it("an acknowledgement beyond the log is a bug, and stops", () => {
    const lone = established();
    expect(() => lone.hear(1, ack(1, 99))).toThrow(/acknowledged 99/);
  });
});

describe("a leader whose quorum is gone", () => {
  it("§6.1 a leader steps down when no quorum has been heard for the election timeout, and not before", () => {
    const lone = established();
    lone.wait(lone.electionMs - lone.heartbeatMs);
    expect(lone.core.role.role).toBe("leading");
    lone.wait(2 * lone.heartbeatMs);
    expect(lone.core.role).toMatchObject({ role: "looking", canServe: false, canPropose: false });
  });

  it("§6.1 a leader stays while one of two followers answers", () => {
    const lone = established();
    for (let times = 0; times < 30; times++) {
      lone.wait(lone.heartbeatMs);
      lone.hear(1, ack(1, 1, lone.now));
    }
    expect(lone.core.role.role).toBe("leading");
  });

  it("§6.1 a leader steps down at once after its own pause, although answers from before the pause are waiting", () => {
    const lone = established();
    const before = lone.now;
    lone.core.receive(before + 5 * lone.electionMs, 1, ack(1, 1, before));
    lone.core.receive(before + 5 * lone.electionMs, 2, ack(1, 1, before));
    lone.wait(5 * lone.electionMs);
    expect(lone.core.role).toMatchObject({ role: "looking", canServe: false });
  });

  it("§6.1 observers do not keep a leader from stepping down", () => {
    const lone = established({}, 2);
    for (const from of [4, 5]) {
      lone.hear(from, join());
      lone.hear(from, ackEpoch(1));
    }
    for (let times = 0; times < 30; times++) {
      lone.wait(lone.heartbeatMs);
      for (const from of [4, 5]) lone.hear(from, ack(1, 1, lone.now));
    }
    expect(lone.core.role.role).not.toBe("leading");
  });
});

describe("a learner that is not heard (I14)", () => {
  /** A leader of three servers that has heard only server 2 for an election timeout. Nothing is left to be sent. */
  function halfHeard(): Lone {
    const lone = established();
    for (let waited = 0; waited <= lone.electionMs; waited += lone.heartbeatMs) {
      lone.wait(lone.heartbeatMs);
      lone.hear(2, ack(1, 1, lone.now));
    }
    lone.sent = [];
    return lone;
  }
  const toFirst = (lone: Lone) => lone.sent.filter(({ to }) => to === 1);

  it("a silent learner is sent no heartbeats, entries, rounds of reads or offers of the epoch, so that it leaves", () => {
    const lone = halfHeard();
    propose(lone, "a");
    lone.core.readIndex(lone.now, 7);
    lone.flush();
    lone.wait(lone.heartbeatMs);
    expect(lone.sent.length).toBeGreaterThan(0);
    expect(toFirst(lone)).toEqual([]);
  });

  it("a silent learner gets messages again when it rejoins, or is heard after all", () => {
    const joined = halfHeard();
    joined.hear(1, join(1, 3, joined.core.last));
    expect(toFirst(joined).map(({ message }) => message.type)).toEqual(["newEpoch"]);
    joined.hear(1, { ...ackEpoch(1), last: joined.core.last, epochs: joined.core.epochs });
    joined.wait(joined.heartbeatMs);
    expect(toFirst(joined).map(({ message }) => message.type)).toContain("heartbeat");
    const late = halfHeard();
    late.hear(1, ack(1, 1, late.now));
    late.wait(late.heartbeatMs);
    expect(toFirst(late).map(({ message }) => message.type)).toContain("heartbeat");
  });
});

describe("the bounds of a leader (§4.5)", () => {
  it("uncommittedEntries: a proposal beyond is refused as overloaded until something is committed", () => {
    const lone = established({ uncommittedEntries: 2 });
    propose(lone, "a", "b");
    expect(lone.core.propose(lone.now, bytes("c"))).toEqual({ accepted: false, reason: "overloaded" });
    lone.persist();
    lone.hear(1, ack(1, 2));
    expect(lone.core.propose(lone.now, bytes("c")).accepted).toBe(true);
  });

  it("uncommittedBytes: a proposal beyond is refused as overloaded until something is committed", () => {
    const lone = established({ uncommittedBytes: 10 });
    propose(lone, "12345678");
    expect(lone.core.uncommittedBytes).toBe(8);
    expect(lone.core.propose(lone.now, bytes("123"))).toEqual({ accepted: false, reason: "overloaded" });
    expect(lone.core.propose(lone.now, bytes("12")).accepted).toBe(true);
    lone.flush();
    lone.persist();
    lone.hear(1, ack(1, 3));
    expect(lone.core.uncommittedBytes).toBe(0);
    expect(lone.core.propose(lone.now, bytes("123")).accepted).toBe(true);
  });

  it("uncommittedEntries: the leader's own disk may lag so far behind what the others have committed, and no further", () => {
    const lone = established({ uncommittedEntries: 2 });
    propose(lone, "a", "b");
    for (const from of [1, 2]) lone.hear(from, ack(1, 3));
    expect(lone.core.commit).toBe(3);
    expect(lone.core.propose(lone.now, bytes("c"))).toEqual({ accepted: false, reason: "overloaded" });
    lone.persist();
    expect(lone.core.propose(lone.now, bytes("c")).accepted).toBe(true);
  });

  it("uncommittedBytes: the leader's own disk may lag so far behind what the others have committed, and no further", () => {
    const lone = established({ uncommittedBytes: 10 });
    propose(lone, "12345678");
    for (const from of [1, 2]) lone.hear(from, ack(1, 2));
    expect(lone.core.commit).toBe(2);
    expect(lone.core.propose(lone.now, bytes("123"))).toEqual({ accepted: false, reason: "overloaded" });
    lone.persist();
    expect(lone.core.propose(lone.now, bytes("123")).accepted).toBe(true);
  });

  it("a refused proposer is notified once there is capacity, whatever freed it", () => {
    const lone = established({ uncommittedBytes: 10 });
    propose(lone, "12345678");
    expect(lone.core.mayPropose(5)).toBe("later");
    // The other servers commit the entry. The leader's own disk does not hold it yet.
    for (const from of [1, 2]) lone.hear(from, ack(1, 2));
    expect(lone.capacityEffects).toBe(0);
    lone.persist();
    expect(lone.capacityEffects).toBe(1);
    expect(lone.core.mayPropose(5)).toBe("yes");
    lone.wait(lone.heartbeatMs);
    expect(lone.capacityEffects).toBe(1);
  });

  it("a proposer that was refused while the next epoch was being opened is notified when it is open", () => {
    const lone = established();
    lone.hear(1, join(5, 1));
    expect(lone.core.mayPropose(1)).toBe("later");
    lone.persist();
    lone.hear(1, ackEpoch(6, [], undefined, 0));
    lone.persist();
    lone.hear(1, ack(6, lone.core.last.index));
    expect(lone.capacityEffects).toBe(0);
    lone.apply();
    expect(lone.capacityEffects).toBe(1);
  });

  it("an admitted proposal is accepted although it has become longer than estimated", () => {
    const lone = established({ uncommittedBytes: 10 });
    propose(lone, "1234");
    expect(lone.core.mayPropose(6)).toBe("yes");
    expect(lone.core.propose(lone.now, bytes("12345678"), undefined, 6).accepted).toBe(true);
    expect(lone.core.mayPropose(1)).toBe("later");
  });

  it("a proposal that can never fit is refused permanently", () => {
    const lone = established({ uncommittedBytes: 10 });
    expect(lone.core.mayPropose(11)).toBe("never");
    expect(lone.core.propose(lone.now, bytes("12345678901"))).toEqual({ accepted: false, reason: "tooLarge" });
    expect(lone.core.mayPropose(10)).toBe("yes");
  });

  it("appendEntries: an append with more entries is split", () => {
    const lone = established({ appendEntries: 2 });
    propose(lone, "a", "b", "c");
    expect(lone.taken("append").map(({ to, message }) => [to, message.entries.length])).toEqual([
      [1, 2],
      [1, 1],
      [2, 2],
      [2, 1],
    ]);
  });

  it("appendBytes: a longer append is split, and an entry above the bound is sent alone", () => {
    const lone = established({ appendBytes: 4 });
    propose(lone, "aa", "bb", "123456", "c");
    const sizes = lone
      .taken("append")
      .filter(({ to }) => to === 1)
      .map(({ message }) => message.entries.length);
    expect(sizes).toEqual([2, 1, 1]);
  });

  it("windowEntries: a learner that does not acknowledge is sent no more, and the others are", () => {
    const lone = established({ windowEntries: 3, appendEntries: 1 });
    for (const text of ["a", "b", "c", "d", "e"]) {
      propose(lone, text);
      lone.persist();
      lone.hear(2, ack(1, lone.core.last.index));
    }
    const sent = lone.taken("append").flatMap(({ to, message }) => message.entries.map(({ index }) => [to, index]));
    expect(sent.filter(([to]) => to === 1).map(([, index]) => index)).toEqual([2, 3, 4]);
    expect(sent.filter(([to]) => to === 2).map(([, index]) => index)).toEqual([2, 3, 4, 5, 6]);
    expect(lone.core.commit).toBe(6);
    lone.hear(1, ack(1, 3));
    expect(
      lone
        .taken("append")
        .filter(({ to }) => to === 1)
        .flatMap(({ message }) => message.entries.map(({ index }) => index)),
    ).toEqual([5, 6]);
  });

  it("windowBytes: a learner that does not acknowledge is sent no more", () => {
    const lone = established({ windowBytes: 60, appendEntries: 1 });
    for (let count = 0; count < 5; count++) propose(lone, "12345678");
    expect(lone.taken("append").filter(({ to }) => to === 1)).toHaveLength(2);
  });

  it("a link that is paused is sent no entries until it is resumed", () => {
    const lone = established();
    lone.core.pause(1);
    propose(lone, "a");
    expect(lone.taken("append").map(({ to }) => to)).toEqual([2]);
    lone.core.resume(lone.now, 1);
    lone.flush();
    expect(lone.taken("append").map(({ to }) => to)).toEqual([1]);
  });

  it("logReads: only so many reads run at a time, and the next begins when one is answered", () => {
    const lone = new Lone({ sid: 5, members: ensembleOf(5), log, limits: { logReads: 1 } });
    for (const from of [1, 2, 3, 4]) lone.hear(from, looking(5, 1, END));
    for (const from of [1, 2, 3]) lone.hear(from, join());
    lone.persist();
    for (const from of [1, 2, 3]) lone.hear(from, ackEpoch(3));
    expect(lone.logReads).toHaveLength(1);
    lone.core.logRead(lone.now, lone.logReads[0]?.id ?? 0, log);
    lone.flush();
    expect(lone.logReads).toHaveLength(2);
  });

  it("snapshotSends: only so many transfers run at a time, voters first, and a failed one is retried after a heartbeat", () => {
    // Server 1 is the observer.
    const members = ensembleOf(6).map((member) =>
      member.sid === 1 ? { ...member, role: "observer" as const } : member,
    );
    const lone = new Lone({ sid: 6, members, limits: { snapshotSends: 1 } });
    lone.lead([4, 5]);
    propose(lone, "a", "b");
    lone.persist();
    for (const from of [4, 5]) lone.hear(from, ack(1, 3));
    lone.apply(3);
    lone.core.trimmed(4);
    for (const from of [1, 2, 3]) {
      lone.core.receive(lone.now, from, join());
      lone.core.receive(lone.now, from, { ...ackEpoch(1), epochs: [], disk: from * 100 + 1 });
    }
    lone.flush();
    expect(lone.snapshots).toEqual([2]);
    lone.core.snapshotSent(lone.now, 2, lone.core.last);
    lone.flush();
    expect(lone.snapshots).toEqual([2, 3]);
    lone.core.snapshotFailed(lone.now, 3);
    lone.flush();
    expect(lone.snapshots).toEqual([2, 3, 1]);
    lone.wait(lone.heartbeatMs);
    lone.core.snapshotFailed(lone.now, 1);
    lone.flush();
    expect(lone.snapshots).toEqual([2, 3, 1, 3]);
  });

  // kills mutation: rejoin-ends-snapshot
  it("a learner that rejoins with a snapshot installed gets entries, and no further snapshot", () => {
    const lone = new Lone({ sid: 3, members: ensembleOf(3) });
    lone.lead([2]);
    propose(lone, "a", "b");
    lone.persist();
    lone.hear(2, ack(1, 3));
    lone.apply(3);
    lone.core.trimmed(4);
    lone.hear(1, join());
    lone.hear(1, ackEpoch(1));
    expect(lone.snapshots).toEqual([1]);
    lone.hear(1, join());
    lone.hear(1, { ...ackEpoch(1), last: lone.core.last, epochs: lone.core.epochs });
    expect(lone.snapshotsCancelled).toEqual([1]);
    lone.taken("append");
    propose(lone, "c");
    expect(lone.taken("append").filter(({ to }) => to === 1)).toMatchObject([{ message: { prev: { index: 3 } } }]);
  });

  it("a learner that threw its snapshot away, having left and rejoined over the same link, is sent another", () => {
    const lone = new Lone({ sid: 3, members: ensembleOf(3) });
    lone.lead([2]);
    propose(lone, "a", "b");
    lone.persist();
    lone.hear(2, ack(1, 3));
    lone.apply(3);
    lone.core.trimmed(4);
    lone.hear(1, join());
    lone.hear(1, { ...ackEpoch(1), epochs: [] });
    lone.core.snapshotSent(lone.now, 1, lone.core.last);
    lone.hear(1, join());
    lone.hear(1, { ...ackEpoch(1), epochs: [] });
    lone.wait(lone.heartbeatMs);
    expect(lone.snapshots).toEqual([1, 1]);
  });

  it("counterMax: no proposal gets a counter beyond, or the last, which a change of members ends with; the next epoch is opened before", () => {
    const lone = established({ counterMax: 8 });
    const accepted: number[] = [];
    for (let count = 0; count < 20; count++) {
      const proposal = lone.core.propose(lone.now, bytes("a"));
      if (proposal.accepted) accepted.push(proposal.entry.counter);
    }
    expect(accepted).toEqual([1, 2, 3, 4, 5, 6, 7]);
    lone.flush();
    expect(lone.core.promises.acceptedEpoch).toBe(2);
  });
});

describe("an epoch that is left in place (D8, §10)", () => {
  it("a leader whose counter runs out opens the next epoch with its clients served all the while", () => {
    const cluster = new Cluster({ members: ensembleOf(3), limits: { counterMax: 8 } });
    cluster.start();
    const leader = cluster.elect();
    cluster.advance(50);
    for (let count = 0; count < 60; count++) {
      cluster.propose(leader, `w${count}`);
      for (let ms = 0; ms < 5; ms++) {
        cluster.advance(1);
        for (const sid of cluster.sids) expect(cluster.core(sid).role.canServe).toBe(true);
      }
    }
    expect(cluster.leader).toBe(leader);
    expect(cluster.core(leader).role.epoch).toBeGreaterThan(4);
    expect(Math.max(...cluster.onDisk(1).map(({ counter }) => counter))).toBeLessThanOrEqual(8);
    const written = cluster.acknowledged.map(({ text }) => text);
    expect(written.length).toBeGreaterThan(30);
    for (const sid of cluster.sids) expect(cluster.values(sid)).toEqual(expect.arrayContaining(written));
  });

  it("a proposal while the next epoch is being opened is refused as overloaded, since waiting helps", () => {
    const lone = established();
    lone.hear(1, join(7, 2, lone.core.last));
    expect(lone.core.propose(lone.now, bytes("a"))).toEqual({ accepted: false, reason: "overloaded" });
  });

  it("a rejoining server that has promised a higher epoch makes the leader open a higher one, and no follower leaves", () => {
    const lone = established();
    lone.hear(1, join(7, 2, lone.core.last));
    expect(lone.core.promises).toMatchObject({ acceptedEpoch: 8, acceptedLeader: 3 });
    lone.persist();
    expect(lone.taken("newEpoch").map(({ to, message }) => [to, message.epoch, message.established])).toEqual([
      [1, 8, false],
      [2, 8, false],
    ]);
    expect(lone.core.role).toMatchObject({ role: "leading", canServe: true, canPropose: false });
    const theirs = history({ epoch: 1, leader: 3, writes: 0 });
    for (const from of [1, 2]) lone.hear(from, ackEpoch(8, theirs));
    expect(lone.core.last).toMatchObject({ epoch: 8, counter: 0, index: 2 });
  });

  it("a leader opens a new epoch in place at most once in two election timeouts, however high the joiners' promises", () => {
    const lone = established();
    lone.hear(1, join(7, 2, lone.core.last));
    lone.persist();
    const theirs = history({ epoch: 1, leader: 3, writes: 0 });
    for (const from of [1, 2]) lone.hear(from, ackEpoch(8, theirs));
    lone.persist();
    for (const from of [1, 2]) lone.hear(from, ack(8, 2));
    lone.apply();
    lone.hear(1, join(20, 2, lone.core.last));
    expect(lone.core.promises.acceptedEpoch).toBe(8);
    for (let spent = 0; spent < 2 * lone.electionMs; spent += lone.heartbeatMs) {
      lone.wait(lone.heartbeatMs);
      for (const from of [1, 2]) lone.hear(from, ack(8, 2, lone.now));
    }
    expect(lone.core.promises.acceptedEpoch).toBe(21);
  });

  it("I10 a new epoch in place is an election like any other: a follower with a newer log makes the leader step down", () => {
    const lone = established();
    lone.hear(1, join(7, 2, lone.core.last));
    lone.persist();
    const newer = history({ epoch: 1, leader: 3, writes: 0 }, { epoch: 7, leader: 2, writes: 0 });
    lone.hear(2, ackEpoch(8, newer));
    expect(lone.core.role.role).toBe("looking");
  });

  it("entries of the old epoch are committed with the start of the new one, and not by earlier acknowledgements", () => {
    const lone = established();
    propose(lone, "a");
    lone.hear(1, join(7, 2, GENESIS));
    lone.persist();
    const theirs = history({ epoch: 1, leader: 3, writes: 0 });
    for (const from of [1, 2]) lone.hear(from, ackEpoch(8, theirs));
    lone.persist();
    lone.hear(1, ack(1, 2));
    lone.hear(1, ack(8, 2));
    expect(lone.core.commit).toBe(1);
    lone.hear(1, ack(8, 3));
    expect(lone.core.commit).toBe(3);
  });

  it("a leader to which no quorum promises the next epoch steps down", () => {
    const lone = established();
    lone.hear(1, join(7, 2, lone.core.last));
    lone.persist();
    for (let spent = 0; spent <= 4 * lone.electionMs; spent += lone.heartbeatMs) {
      lone.wait(lone.heartbeatMs);
      lone.hear(2, ack(1, 1, lone.now));
    }
    expect(lone.core.role.role).not.toBe("leading");
  });
});

describe("handing over (§6.2)", () => {
  it("the leadership is transferred only to a voter that holds every entry", () => {
    const lone = established();
    propose(lone, "a");
    lone.persist();
    lone.hear(2, ack(1, 2));
    lone.core.transfer(lone.now, 1);
    lone.flush();
    expect(lone.taken("transferLead")).toEqual([]);
    expect(lone.core.propose(lone.now, bytes("b"))).toEqual({ accepted: false, reason: "draining" });
    lone.hear(1, ack(1, 2));
    expect(lone.taken("transferLead")).toMatchObject([{ to: 1, message: { epoch: 1 } }]);
    expect(lone.core.role).toMatchObject({ role: "following", leader: 1 });
  });

  it("a leadership transfer waits until everything is committed", () => {
    const lone = established();
    propose(lone, "a");
    lone.hear(1, ack(1, 2));
    lone.core.transfer(lone.now);
    lone.flush();
    expect(lone.taken("transferLead")).toEqual([]);
    expect(lone.core.role.role).toBe("leading");
    lone.persist();
    expect(lone.taken("transferLead")).toMatchObject([{ to: 1 }]);
  });

  it("a leadership transfer does not go to a voter that has not been heard for two heartbeats", () => {
    const lone = established();
    lone.wait(lone.heartbeatMs);
    lone.hear(2, ack(1, 1, lone.now));
    lone.wait(lone.heartbeatMs + 1);
    lone.hear(2, ack(1, 1, lone.now));
    lone.core.transfer(lone.now, 1);
    lone.flush();
    expect(lone.taken("transferLead")).toEqual([]);
    lone.hear(1, ack(1, 1, lone.now));
    expect(lone.taken("transferLead")).toMatchObject([{ to: 1 }]);
  });

  it("a leadership transfer never goes to an observer", () => {
    const lone = established({}, 1);
    lone.hear(4, join());
    lone.hear(4, ackEpoch(1, history({ epoch: 1, leader: 3, writes: 0 })));
    lone.core.transfer(lone.now, 4);
    lone.flush();
    expect(lone.taken("transferLead")).toEqual([]);
  });

  it("a leadership transfer is abandoned after the election timeout, and proposals are accepted again", () => {
    const lone = established();
    propose(lone, "a");
    lone.persist();
    lone.hear(2, ack(1, 2));
    lone.core.transfer(lone.now, 1);
    lone.flush();
    for (let spent = 0; spent < lone.electionMs; spent += lone.heartbeatMs) {
      lone.wait(lone.heartbeatMs);
      lone.hear(2, ack(1, 2, lone.now));
    }
    expect(lone.core.role.role).toBe("leading");
    expect(lone.core.propose(lone.now, bytes("b")).accepted).toBe(true);
  });

  it("a leadership transfer needs no election: the receiver claims the next epoch at once and calls the others", () => {
    const cluster = new Cluster({ members: ensembleOf(5) });
    cluster.start();
    const leader = cluster.elect();
    cluster.propose(leader, "a");
    cluster.advance(1000);
    cluster.transfer(leader, 2);
    cluster.advance(15);
    expect(cluster.leader).toBe(2);
    for (const sid of cluster.sids)
      expect(cluster.core(sid).role).toMatchObject({ leader: 2, epoch: 2, canServe: true });
    expect(cluster.values(2)).toEqual(["a"]);
  });

  it("a server ignores a request to take over that comes from another epoch", () => {
    const lone = new Lone({ sid: 1 });
    lone.led(2, 3, GENESIS);
    lone.hear(2, { type: "transferLead", epoch: 2 });
    lone.hear(3, { type: "transferLead", epoch: 3 });
    expect(lone.core.role.role).toBe("following");
  });
});
