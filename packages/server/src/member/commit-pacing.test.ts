import { expect, it } from "vitest";
import { type CommitFacts, commitReasonOf, dirtyShareAt } from "./commit-pacing.ts";

const FEW: CommitFacts = {
  waitedMs: 4999,
  isStuck: false,
  znodes: 99,
  znodesMax: 100,
  storedZnodes: 99,
  objects: 5999,
  bytes: 999,
  bytesMax: 1000,
  replayMicros: 0,
  isReplaying: false,
  isDiskShort: false,
};

it.each([
  [{}, undefined],
  [{ waitedMs: 5000 }, "age"],
  [{ znodes: 100 }, "memory"],
  [{ bytes: 1000 }, "memory"],
  [{ replayMicros: 746_400 }, undefined],
  [{ replayMicros: 746_436 }, "replay time"],
  [{ replayMicros: 746_436, isReplaying: true }, undefined],
  [{ replayMicros: 746_436, storedZnodes: 98 }, undefined],
  [{ znodes: 100, isReplaying: true }, "memory"],
  [{ objects: 6000 }, "latency"],
  [{ objects: 6000, isReplaying: true }, undefined],
  [{ isDiskShort: true }, "disk space"],
  [{ isStuck: true, isDiskShort: true, waitedMs: 999 }, undefined],
  [{ isStuck: true, waitedMs: 1000 }, "retry"],
])("with %j, the reason for a state commit is %s", (facts, reason) => {
  expect(commitReasonOf({ ...FEW, ...facts })).toBe(reason);
});

it("a commit leaves later changes half of their limit at first, and never all of it", () => {
  expect([0, 2000, 6000].map((ms) => dirtyShareAt(ms, 2000))).toEqual([0.5, 0.75, 0.875]);
  expect(dirtyShareAt(3_600_000, 0)).toBeLessThan(1);
});
