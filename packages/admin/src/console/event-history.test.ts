import type { MemberSample } from "@rookery/server";
import { describe, expect, it } from "vitest";
import { History, LEADER_PERIODS_MAX, MARKS_MAX } from "./event-history.ts";

const START = 1_000_000;

/** A sample of a healthy follower of server 2, after this many seconds. */
function at(seconds: number, change: Partial<MemberSample> = {}): MemberSample {
  const zero = { count: 0, sum: 0 };
  const quiet = { reads: 0, writes: 0, connections: 0, outstanding: 0, connectionsRefused: 0, requestsRefused: 0 };
  const well = { serving: true, missing: [], unfit: undefined, behindMs: 0, behind: 0, flushingMs: 0 };
  const role = { leader: 2, epoch: 1, roleSinceMs: START + 500, startedMs: START };
  const latencies = undefined as unknown as MemberSample["latencies"];
  return {
    atMs: START + seconds * 1000,
    ...role,
    ...well,
    ...quiet,
    latency: zero,
    flushes: zero,
    latencies,
    ...change,
  };
}

function told(history: History): string[] {
  return history.marks.map(({ at, text }) => `${(at - START) / 1000} ${text}`);
}

describe("the console's history", () => {
  it("records no election when this server joins a leader that it already knew of", () => {
    const history = new History();
    history.record(1, at(1, { serving: false, roleSinceMs: 0, epoch: 1 }));
    history.record(1, at(9, { roleSinceMs: START + 8500, epoch: 4 }));
    expect(history.reigns).toEqual([{ leader: 2, epoch: 4, from: START + 1000, to: undefined }]);
    expect(told(history)).toEqual(["0 server 1 started"]);
  });

  it("records leader changes and unreachable servers", () => {
    const history = new History();
    history.record(1, at(1));
    history.record(1, at(5, { leader: 0, missing: [2] }));
    history.record(1, at(7, { leader: 3, epoch: 2, roleSinceMs: START + 6200, missing: [2] }));
    history.record(1, at(9, { leader: 3, epoch: 2, roleSinceMs: START + 6200 }));
    expect(history.reigns.map(({ leader, from, to }) => [leader, from - START, to && to - START])).toEqual([
      [2, 500, 5000],
      [0, 5000, 6200],
      [3, 6200, undefined],
    ]);
    expect(told(history)).toEqual([
      "0 server 1 started",
      "5 server 2 is no longer the leader, and none is elected yet",
      "5 server 2 does not answer",
      "6.2 server 3 was elected",
      "9 server 2 is connected",
    ]);
  });

  it("merges the refusals of one minute, and dates a slow flush by its start", () => {
    const history = new History();
    history.record(1, at(1));
    history.record(1, at(2, { connectionsRefused: 1 }));
    history.record(1, at(3, { connectionsRefused: 5, requestsRefused: 2 }));
    history.record(1, at(90, { connectionsRefused: 6, requestsRefused: 2, flushingMs: 1500 }));
    expect(told(history).slice(1)).toEqual([
      "2 server 1 refused 7 connections or requests",
      "88.5 the disk of server 1 took more than a second for a write",
      "90 server 1 refused a connection or request",
    ]);
  });

  it("keeps a bounded number of records", () => {
    const history = new History();
    for (let epoch = 1; epoch <= 2 * MARKS_MAX; epoch++)
      history.record(1, at(epoch, { epoch, roleSinceMs: START + epoch * 1000 }));
    expect(history.marks).toHaveLength(MARKS_MAX);
    expect(history.reigns).toHaveLength(LEADER_PERIODS_MAX);
    expect(history.reigns.at(-1)?.epoch).toBe(2 * MARKS_MAX);
  });
});
