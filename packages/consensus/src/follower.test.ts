import { beforeEach, describe, expect, it } from "vitest";
import { chainOf, ensembleOf } from "../test/cluster.ts";
import {
  append,
  heartbeat,
  history,
  Lone,
  leading,
  looking,
  newEpoch,
  positionOf,
  rowsOf,
  TIMEOUTS,
} from "../test/lone.ts";
import { type Entry, GENESIS, type StoreOperation, UNKNOWN_CHAIN } from "./types.ts";

/** The log of the leader, server 2: epoch 1 with three writes, then epoch 2 with two. */
const leaderLog = history({ epoch: 1, leader: 3, writes: 3 }, { epoch: 2, leader: 2, writes: 2 });
const at = (index: number) => leaderLog[index - 1] as Entry;

describe("a follower's promise", () => {
  let lone: Lone;

  beforeEach(() => {
    lone = new Lone({ sid: 1, log: leaderLog.slice(0, 3) });
    lone.find(2);
    lone.sent = [];
  });

  it("P2 a follower promises a higher epoch to the leader that it follows", () => {
    lone.hear(2, newEpoch(5, at(4)));
    expect(lone.stores).toMatchObject([{ type: "promise", promises: { acceptedEpoch: 5, acceptedLeader: 2 } }]);
    lone.persist();
    expect(lone.taken("ackEpoch")).toMatchObject([{ to: 2, message: { epoch: 5, leaderBoot: 5, last: { index: 3 } } }]);
  });

  it("a follower wakes to repeat its promise only until the leader has answered", () => {
    lone.hear(2, newEpoch(2, at(4)));
    lone.persist();
    expect(lone.core.nextWakeup).toBeLessThan(lone.now + 2 * TIMEOUTS.heartbeatMs);
    lone.hear(2, append(2, at(3), [at(4)]));
    expect(lone.core.nextWakeup).toBe(lone.now + TIMEOUTS.electionMs);
  });

  it("§5.3 a promise is not acknowledged before it is durable", () => {
    lone.hear(2, newEpoch(5, at(4)));
    lone.hear(2, newEpoch(5, at(4)));
    expect(lone.taken("ackEpoch")).toEqual([]);
    lone.persist();
    expect(lone.taken("ackEpoch")).toHaveLength(1);
  });

  it("§5.3 a promise is not acknowledged before it is durable, also if the follower has left and rejoined the leader", () => {
    lone.hear(2, newEpoch(5, at(4)));
    lone.core.linkDown(lone.now, 2);
    lone.core.linkUp(lone.now, 2);
    lone.find(2, 5);
    lone.hear(2, newEpoch(5, at(4)));
    expect(lone.taken("ackEpoch")).toEqual([]);
    lone.persist();
    expect(lone.taken("ackEpoch").length).toBeGreaterThan(0);
  });

  it("§5.3 a promise is not acknowledged while a part of the log that it reports is not durable", () => {
    lone.led(2, 2, at(4));
    lone.hear(2, append(2, at(3), [at(4)]));
    lone.sent = [];
    lone.hear(2, newEpoch(3, at(4), false));
    lone.hear(2, newEpoch(3, at(4), false));
    expect(lone.taken("ackEpoch")).toEqual([]);
    lone.persist();
    expect(lone.taken("ackEpoch")[0]?.message.last.index).toBe(4);
  });

  it("P2 a promise is repeated to the same leader without another write", () => {
    lone.hear(2, newEpoch(5, at(4)));
    lone.persist();
    const writes = lone.stores.length;
    lone.sent = [];
    lone.hear(2, newEpoch(5, at(4)));
    expect(lone.taken("ackEpoch")).toMatchObject([{ to: 2, message: { epoch: 5 } }]);
    expect(lone.stores).toHaveLength(writes);
  });

  it("P2 a promise is refused to a second leader of the same epoch, and the next join reports the first promise", () => {
    const promised = new Lone({ sid: 1, promises: { acceptedEpoch: 5, acceptedLeader: 3 } });
    promised.find(2, 5);
    promised.sent = [];
    promised.hear(2, newEpoch(5));
    promised.persist();
    expect(promised.stores).toEqual([]);
    expect(promised.taken("ackEpoch")).toEqual([]);
    promised.wait(2 * promised.heartbeatMs);
    expect(promised.sent.slice(0, 1)).toMatchObject([
      { to: 2, message: { type: "join", acceptedEpoch: 5, acceptedLeader: 3 } },
    ]);
  });

  it("P2 a promise is refused for a lower epoch", () => {
    const promised = new Lone({ sid: 1, promises: { acceptedEpoch: 5, acceptedLeader: 2 } });
    promised.find(2, 4);
    promised.sent = [];
    promised.hear(2, newEpoch(4));
    promised.persist();
    expect(promised.taken("ackEpoch")).toEqual([]);
    expect(promised.core.promises.acceptedEpoch).toBe(5);
  });

  it("P2 a promise is refused to a server that the follower does not follow", () => {
    lone.hear(3, newEpoch(9, at(6)));
    lone.persist();
    expect(lone.stores).toEqual([]);
    expect(lone.sent).toEqual([]);
  });

  it("I10 a follower refuses its promise to a prospective leader with an older log, and leaves it", () => {
    lone.hear(2, newEpoch(5, at(2), false));
    lone.persist();
    expect(lone.stores).toEqual([]);
    expect(lone.core.role.role).toBe("looking");
  });

  it("I10 a promise is given to an elected leader whose log was older at its election: the rest was never committed", () => {
    lone.hear(2, newEpoch(5, at(2), true));
    lone.persist();
    expect(lone.taken("ackEpoch")).toHaveLength(1);
  });

  it("P2 a member that follows another leader gives no promise, whatever the epoch", () => {
    lone.led(2, 2, at(4));
    lone.sent = [];
    lone.hear(3, leading(3, 9));
    lone.hear(3, newEpoch(9, at(6)));
    expect(lone.core.role).toMatchObject({ role: "following", leader: 2 });
    expect(lone.taken("ackEpoch")).toEqual([]);
  });
});

describe("a follower's log", () => {
  let lone: Lone;

  function follow(log: readonly Entry[], applied = 0): void {
    lone = new Lone({ sid: 1, log, applied });
    lone.led(2, 3, at(6));
    lone.sent = [];
    lone.stores = [];
  }

  const kinds = () => lone.stores.map(({ type }) => type);
  const lastAck = () => lone.taken("appendAck").at(-1)?.message;

  it("S1 a follower takes entries only from its leader, and only of its epoch", () => {
    follow(leaderLog.slice(0, 3));
    lone.hear(3, append(3, at(3), [at(4)], 4));
    lone.hear(2, append(2, at(3), [at(4)], 4));
    lone.hear(2, heartbeat(2, 3));
    expect(lone.stores).toEqual([]);
    expect(lone.sent).toEqual([]);
    expect(lone.core.commit).toBe(0);
  });

  it("S1 a follower takes no entries while its promise is not durable", () => {
    lone = new Lone({ sid: 1, log: leaderLog.slice(0, 3) });
    lone.find(2);
    lone.hear(2, newEpoch(3, at(6)));
    lone.hear(2, append(3, at(3), [at(4)], 4));
    expect(lone.core.last.index).toBe(3);
  });

  it("S1 an append with an unknown predecessor is rejected, with what the leader needs to find the match point", () => {
    follow(leaderLog.slice(0, 3));
    lone.hear(2, append(3, at(4), [at(5)]));
    expect(lastAck()).toMatchObject({
      durable: 0,
      reject: { last: { index: 3 }, epochs: rowsOf(leaderLog.slice(0, 3)) },
    });
    expect(lone.core.last.index).toBe(3);
  });

  it("S1 an append whose predecessor has another zxid is rejected", () => {
    follow(leaderLog.slice(0, 3));
    const reject = { last: positionOf(at(3)), epochs: rowsOf(leaderLog.slice(0, 3)) };
    lone.hear(2, append(3, { ...at(3), epoch: 2, counter: 2 }, [at(4)]));
    expect(lastAck()?.reject).toEqual(reject);
    expect(lone.core.last.index).toBe(3);
  });

  it("§4.5 a follower rejects at most once a heartbeat, so that rejections do not multiply", () => {
    follow(leaderLog.slice(0, 3));
    const reject = { last: positionOf(at(3)), epochs: rowsOf(leaderLog.slice(0, 3)) };
    const rejects = () => lone.taken("appendAck").flatMap(({ message }) => message.reject ?? []);
    for (let times = 0; times < 5; times++) lone.hear(2, append(3, at(5), [at(6)]));
    expect(rejects()).toEqual([reject]);
    lone.wait(TIMEOUTS.heartbeatMs);
    lone.hear(2, append(3, at(5), [at(6)]));
    expect(rejects()).toEqual([reject]);
  });

  it("S2 a follower skips the entries that it has, and appends the rest", () => {
    follow(leaderLog.slice(0, 4));
    lone.hear(2, append(3, at(2), [at(3), at(4), at(5)]));
    expect(lone.stores).toMatchObject([{ type: "append", entries: [{ index: 5 }] }]);
  });

  it("S2 the first conflict cuts the log, and the rest is appended", () => {
    const other = history({ epoch: 1, leader: 3, writes: 5 });
    follow(other, 3);
    lone.hear(2, append(3, at(4), [at(5), at(6)]));
    expect(kinds()).toEqual(["truncate", "append"]);
    expect(lone.stores[0]).toMatchObject({ index: 4 });
    lone.persist();
    expect(lone.core.last).toMatchObject(positionOf(at(6)));
    expect(lone.core.epochs).toEqual(rowsOf(leaderLog.slice(0, 6)));
    expect(lastAck()?.durable).toBe(6);
  });

  it("S2 an append that ends before a conflict cuts nothing: the leader may have sent only a part", () => {
    const other = history({ epoch: 1, leader: 3, writes: 5 });
    follow(other, 3);
    lone.hear(2, append(3, at(2), [at(3), at(4)]));
    expect(lone.stores).toEqual([]);
    expect(lone.core.last.index).toBe(6);
  });

  describe("S5 a leader with another history", () => {
    const longer = history({ epoch: 1, leader: 3, writes: 5 });
    /** The leader's epochs, with other writes in the second, as a copy of the disks has them. */
    const twin = leaderLog.slice(0, 5);
    for (const entry of leaderLog.slice(5)) {
      const other = { ...entry, payload: Uint8Array.of(7) };
      twin.push({ ...other, chain: chainOf((twin.at(-1) as Entry).chain, other) });
    }
    const next = history({ epoch: 1, leader: 3, writes: 3 }, { epoch: 2, leader: 2, writes: 9 });
    const snapshot = () => lone.core.install(lone.now, 2, positionOf(next[11] as Entry), rowsOf(next));
    const hears =
      (prev: Entry, ...entries: Entry[]) =>
      () =>
        lone.hear(2, append(3, prev, entries));

    // kills mutation: commit-hint-counts, snapshot-lacks-committed, marks-differ, same-zxid-other-chain, chain-continues
    it.each([
      ["an entry in place of an applied one", { log: longer, applied: 5 }, hears(at(4), at(5), at(6))],
      [
        "an entry in place of one that was committed before a crash",
        { log: longer, commitHint: 5 },
        hears(at(4), at(5)),
      ],
      ["a snapshot without a committed entry", { log: longer, applied: 5 }, snapshot],
      ["a snapshot with other entries in the same epoch", { log: twin, applied: 6 }, snapshot],
      ["another predecessor under the same zxid", { log: twin }, hears(at(7))],
      ["another entry under the same zxid", { log: twin }, hears(at(5), at(6))],
      [
        "an entry that continues another log",
        { log: twin },
        hears({ ...at(7), chain: UNKNOWN_CHAIN }, next[7] as Entry),
      ],
    ])("is left when it sends %s, and is ignored until it connects again", (_, options, act) => {
      lone = new Lone({ sid: 1, ...options });
      lone.led(2, 3, at(6));
      lone.stores = [];
      act();
      lone.flush();
      expect([lone.forked, lone.fatal, lone.stores]).toEqual([2, undefined, []]);
      lone.hear(2, leading(2, 3));
      expect(lone.core.role.role).toBe("looking");
      lone.core.linkDown(lone.now, 2);
      lone.core.linkUp(lone.now, 2);
      lone.hear(2, leading(2, 3));
      expect(lone.core.role.role).toBe("following");
    });

    it("may replace entries that are not known to be committed by a snapshot", () => {
      follow(longer, 4);
      expect(snapshot()).toBe(true);
    });
  });

  it("S3 a follower commits no further than its log is known to match the leader's, whatever the leader has committed", () => {
    const other = history({ epoch: 1, leader: 3, writes: 5 });
    follow(other);
    lone.hear(2, heartbeat(3, 6));
    expect(lone.core.commit).toBe(0);
    lone.hear(2, append(3, at(2), [at(3)], 6));
    expect(lone.core.commit).toBe(3);
    expect(lone.deliveredTo).toBe(3);
  });

  it("S3 on a heartbeat, a follower commits the entries that it has verified before", () => {
    follow(leaderLog.slice(0, 3));
    lone.hear(2, append(3, at(3), [at(4), at(5)], 3));
    expect(lone.core.commit).toBe(3);
    lone.hear(2, heartbeat(3, 5));
    expect(lone.core.commit).toBe(5);
    lone.hear(2, heartbeat(3, 4));
    expect(lone.core.commit).toBe(5);
  });

  it("I12 a follower acknowledges only what is durable and known to match the leader's log", () => {
    const other = history({ epoch: 1, leader: 3, writes: 5 });
    follow(other);
    lone.hear(2, heartbeat(3));
    expect(lastAck()?.durable).toBe(0);
    lone.hear(2, append(3, at(2), [at(3), at(4)]));
    expect(lastAck()?.durable).toBe(4);
    lone.hear(2, append(3, at(4), [at(5)]));
    expect(lastAck()?.durable ?? 4).toBe(4);
    lone.persist();
    expect(lastAck()?.durable).toBe(5);
  });

  it("B3 a repeated append is acknowledged again: the acknowledgement may have been lost", () => {
    follow(leaderLog.slice(0, 3));
    lone.hear(2, append(3, at(3), [at(4)]));
    lone.persist();
    lone.sent = [];
    lone.hear(2, append(3, at(3), [at(4)]));
    expect(lastAck()?.durable).toBe(4);
    expect(kinds()).toEqual(["append"]);
  });

  it("a follower forgets which entries it had verified when its leader restarts", () => {
    follow(leaderLog.slice(0, 3));
    lone.hear(2, append(3, at(3), [at(4)]));
    lone.persist();
    lone.hear(2, newEpoch(4, at(6), true, 6));
    lone.persist();
    lone.sent = [];
    lone.hear(2, heartbeat(4, 4));
    expect(lastAck()?.durable).toBe(0);
    expect(lone.core.commit).toBe(0);
  });

  it("D10 an answer to a round of reads from before the leader's restart does not count afterwards", () => {
    follow(leaderLog.slice(0, 3));
    lone.hear(2, heartbeat(3, 0, { readSeq: 500 }));
    lone.hear(2, newEpoch(4, at(6), true, 6));
    lone.persist();
    lone.sent = [];
    lone.hear(2, heartbeat(4, 0, { readSeq: 1 }));
    expect(lastAck()?.readSeq).toBe(1);
  });
});

describe("a follower whose leader was deposed and elected again, without a restart", () => {
  // kills mutation: verified-across-epochs
  it("S3 a follower replaces the entries that its re-elected leader has truncated, instead of committing them", () => {
    const start = { epoch: 1, leader: 2, writes: 0 };
    const before = history({ ...start, writes: 2 });
    const after = history(start, { epoch: 2, leader: 3, writes: 0 }, { epoch: 3, leader: 2, writes: 0 });
    const lone = new Lone({ sid: 1, members: ensembleOf(5) });
    lone.led(2, 1, GENESIS);
    lone.hear(2, append(1, GENESIS, before, 1));
    lone.persist();
    // The leader answers a delayed `join`. Its votes in both elections were lost.
    lone.hear(2, newEpoch(3, after.at(-1)));
    lone.persist();
    lone.hear(2, append(3, GENESIS, after, 3));
    lone.persist();
    expect(lone.core.commit).toBe(3);
    expect([2, 3].map((index) => lone.core.entry(index))).toEqual(after.slice(1));
  });
});

describe("a follower's clients", () => {
  it("S4 a follower serves clients when the start of the epoch is committed and applied, and not before", () => {
    const lone = new Lone({ sid: 1, log: leaderLog.slice(0, 4), applied: 4 });
    lone.led(2, 2, at(4));
    lone.hear(2, append(2, at(4), [at(5)], 4));
    expect(lone.core.role).toMatchObject({ phase: "synchronization", canServe: false });
    lone.hear(2, heartbeat(2, 5));
    expect(lone.core.role.canServe).toBe(false);
    lone.apply(5);
    expect(lone.core.role).toMatchObject({ phase: "broadcast", canServe: true, canPropose: false });
  });

  it("S4 a follower goes on serving while the same leader opens another epoch in place", () => {
    const lone = new Lone({ sid: 1, log: leaderLog.slice(0, 5), applied: 5 });
    lone.led(2, 2, at(4));
    expect(lone.core.role.canServe).toBe(false);
    lone.hear(2, append(2, at(5), [], 5));
    expect(lone.core.role.canServe).toBe(true);
    lone.hear(2, newEpoch(3, at(5), false));
    lone.persist();
    expect(lone.core.role).toMatchObject({ epoch: 3, canServe: true });
  });
});

describe("a follower leaves", () => {
  let lone: Lone;

  beforeEach(() => {
    lone = new Lone({ sid: 1 });
    lone.led(2, 1, GENESIS);
  });

  it.each([0, 1])("§6.1 a follower leaves a silent leader, and not one that sends anything (dated: %i)", (dated) => {
    for (let times = 0; times < 5; times++) {
      lone.wait(lone.electionMs - 1);
      lone.hear(2, heartbeat(1, 0, { sentAt: dated * lone.now }));
    }
    expect(lone.core.role.role).toBe("following");
    lone.wait(lone.electionMs - 1);
    expect(lone.core.role.role).toBe("following");
    lone.wait(1);
    expect(lone.core.role.role).toBe("looking");
  });

  it("§6.1 a follower leaves its leader at once when the connection breaks", () => {
    lone.core.linkDown(lone.now, 3);
    lone.flush();
    expect(lone.core.role.role).toBe("following");
    lone.core.linkDown(lone.now, 2);
    lone.flush();
    expect(lone.core.role.role).toBe("looking");
  });

  it("E6 a follower leaves a leader that is looking for a leader itself", () => {
    lone.hear(2, looking(2, 3));
    expect(lone.core.role.role).toBe("looking");
  });

  it("E6 a follower leaves a candidate that does not answer within the election timeout", () => {
    const waiting = new Lone({ sid: 1 });
    waiting.find(2);
    waiting.wait(waiting.electionMs - 1);
    expect(waiting.core.role).toMatchObject({ role: "following", phase: "discovery" });
    expect(waiting.taken("join").length).toBeGreaterThan(4);
    waiting.wait(1);
    expect(waiting.core.role.role).toBe("looking");
  });
});

describe("an observer", () => {
  it("§9 an observer promises and acknowledges like a follower", () => {
    const lone = new Lone({ sid: 4, members: ensembleOf(3, 1) });
    lone.led(2, 2, at(4));
    lone.hear(2, append(2, GENESIS, leaderLog.slice(0, 5), 5));
    lone.persist();
    lone.apply(5);
    expect(lone.core.role).toMatchObject({ role: "observing", canServe: true });
    expect(lone.taken("appendAck").at(-1)?.message.durable).toBe(5);
  });
});

describe("a snapshot of the leader's", () => {
  const rows = rowsOf(leaderLog);
  let lone: Lone;

  function follow(log: readonly Entry[], applied = 0): void {
    lone = new Lone({ sid: 1, log, applied });
    lone.led(2, 3, at(6));
    lone.sent = [];
    lone.stores = [];
  }

  it("a snapshot replaces the log and the state, and counts when it is durable", () => {
    follow([]);
    expect(lone.core.install(lone.now, 2, positionOf(at(6)), rows)).toBe(true);
    lone.flush();
    expect(lone.stores.map(({ type }: StoreOperation) => type)).toEqual(["install"]);
    expect(lone.taken("appendAck").every(({ message }) => message.durable === 0)).toBe(true);
    lone.persist();
    expect(lone.taken("appendAck").at(-1)?.message.durable).toBe(6);
    expect([lone.core.commit, lone.core.last.index]).toEqual([6, 6]);
  });

  it("a snapshot is discarded when entries have overtaken it", () => {
    follow(leaderLog.slice(0, 3));
    lone.hear(2, append(3, at(3), [at(4), at(5), at(6)], 6));
    expect(lone.core.install(lone.now, 2, positionOf(at(5)), rowsOf(leaderLog.slice(0, 5)))).toBe(false);
    expect(lone.core.install(lone.now, 2, positionOf(at(6)), rows)).toBe(false);
  });

  it("I7 a snapshot never removes entries that the follower has committed", () => {
    follow(leaderLog, 6);
    expect(lone.core.install(lone.now, 2, positionOf(at(6)), rows)).toBe(false);
    expect(lone.core.install(lone.now, 2, positionOf(at(4)), rowsOf(leaderLog.slice(0, 4)))).toBe(false);
    follow(history({ epoch: 1, leader: 3, writes: 5 }), 6);
    expect(lone.core.install(lone.now, 2, positionOf(at(6)), rowsOf(leaderLog.slice(0, 6)))).toBe(false);
  });

  // kills mutation: snapshot-of-unrelated-log
  it("I7 a snapshot whose rows share no epoch with the log removes no entries beyond its end", () => {
    const installsOver = (writes: number) => {
      follow(history({ epoch: 1, leader: 3, writes }));
      return lone.core.install(lone.now, 2, positionOf(at(6)), rowsOf(leaderLog.slice(0, 6)).slice(-1));
    };
    expect([installsOver(5), installsOver(6)]).toEqual([true, false]);
  });

  it("a snapshot is discarded when it comes from a server that is no longer the leader", () => {
    follow([]);
    expect(lone.core.install(lone.now, 3, positionOf(at(6)), rows)).toBe(false);
    lone.core.linkDown(lone.now, 2);
    lone.led(3, 4, at(6));
    expect(lone.core.install(lone.now, 2, positionOf(at(6)), rows)).toBe(false);
    lone.flush();
    expect(lone.stores.filter(({ type }) => type === "install")).toEqual([]);
    expect(lone.core.install(lone.now, 3, positionOf(at(6)), rows)).toBe(true);
  });

  it("a snapshot is discarded by a server without a leader", () => {
    const looking = new Lone({ sid: 1 });
    expect(looking.core.install(looking.now, 2, positionOf(at(6)), rows)).toBe(false);
  });
});

describe("D12 a disk that fails", () => {
  it("a disk failure stops the server: nothing is sent, written or acknowledged after it", () => {
    const lone = new Lone({ sid: 1, log: leaderLog.slice(0, 3) });
    lone.led(2, 3, at(6));
    lone.hear(2, append(3, at(3), [at(4)]));
    lone.sent = [];
    lone.stores = [];
    lone.core.storageFailed(lone.now, "input/output error");
    lone.flush();
    expect(lone.fatal).toEqual({ code: "storage", message: "input/output error" });
    lone.core.stored(lone.now, 99);
    lone.hear(2, append(3, at(4), [at(5)]));
    lone.hear(2, heartbeat(3, 5));
    expect(lone.core.nextWakeup).toBe(Number.POSITIVE_INFINITY);
    expect([lone.sent, lone.stores]).toEqual([[], []]);
  });
});

describe("a follower that rejoins", () => {
  // kills mutation: serve-when-caught-up
  it("a follower that rejoins serves no client before it has applied what its leader had committed by then", () => {
    const lone = new Lone({ sid: 1, log: leaderLog.slice(0, 5), applied: 5 });
    lone.led(2, 2, at(4));
    expect(lone.core.leaderCommit).toBe(0);
    lone.hear(2, heartbeat(2, 7));
    expect(lone.core.role.canServe).toBe(false);
    expect(lone.core.leaderCommit).toBe(7);
    lone.hear(2, append(2, at(5), [at(6)], 7));
    lone.apply();
    expect(lone.core.role.canServe).toBe(false);
    lone.hear(2, append(2, at(6), [at(7)], 7));
    lone.apply();
    expect(lone.core.role.canServe).toBe(true);
  });
});
