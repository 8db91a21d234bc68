import { describe, expect, it } from "vitest";
import { type CountPair, type Counts, measureUntilDecided, risenCounts } from "./count-verdict.ts";

const BEFORE: Counts = {
  calls: { read: 4, write: 5, futex: 5, epoll_pwait: 4 },
  wakeUps: 7,
  messages: 5,
  promises: 11,
  heapBytes: 20_000,
  externalBytes: 0,
  multiBytes: 10_000,
  queueBytes: 10_000,
};

const pair = (change: Partial<Counts>): CountPair => ({
  before: { leader: BEFORE, follower: BEFORE },
  after: { leader: { ...BEFORE, ...change }, follower: BEFORE },
});

describe("a count has risen", () => {
  it.each<[string, Partial<Counts>]>([
    ["system calls", { calls: { ...BEFORE.calls, futex: 8 } }],
    ["system calls other than futex and epoll", { calls: { ...BEFORE.calls, fstat: 1 } }],
    ["wake-ups", { wakeUps: 9 }],
    ["peer messages sent", { messages: 6 }],
    ["promises", { promises: 12 }],
    ["heap bytes", { heapBytes: 24_000 }],
    ["heap bytes of a multi", { multiBytes: 11_500 }],
    ["heap bytes of a queue's claim", { queueBytes: 12_500 }],
    ["external bytes", { externalBytes: 512 }],
  ])("when each write takes more %s on one server", (name, change) => {
    expect(risenCounts([pair(change), pair(change)])).toEqual([`leader: ${name}`]);
  });

  it("but not by what batching and heartbeats add", () => {
    expect(
      risenCounts([
        pair({
          calls: { ...BEFORE.calls, futex: 6.5 },
          wakeUps: 8,
          messages: 5.3,
          heapBytes: 21_500,
          externalBytes: 100,
        }),
      ]),
    ).toEqual([]);
  });

  it("but not when it falls, or one system call replaces another", () => {
    expect(risenCounts([pair({ promises: 0, calls: { read: 4, writev: 5, futex: 5, epoll_pwait: 4 } })])).toEqual([]);
  });

  it("but not when the pairs show different counts rising", () => {
    expect(risenCounts([pair({ wakeUps: 20 }), pair({ messages: 20 })])).toEqual([]);
  });

  it("and a role without counts is an error", () => {
    expect(() => risenCounts([{ before: { leader: BEFORE }, after: {} }])).toThrow("no counts of the leader");
  });
});

describe("counts are measured", () => {
  const same = pair({});
  const risen = pair({ promises: 13 });

  it.each([
    ["once if none has risen", [same, risen, risen], 1, []],
    ["until a rise fails to repeat", [risen, same, risen], 2, []],
    ["three times before a rise is reported", [risen, risen, risen, same], 3, ["leader: promises"]],
  ])("%s", async (_name, results, times, verdict) => {
    const pairs = await measureUntilDecided(async () => results.shift() as CountPair);
    expect([pairs.length, risenCounts(pairs)]).toEqual([times, verdict]);
  });
});
