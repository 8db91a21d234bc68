import { describe, expect, it, vi } from "vitest";
import { realFiles } from "../directory/files.ts";
import type { LogUsage } from "../log/log.ts";
import { NO_RUNS } from "../runs/run-set.ts";
import { wantsNewExtents } from "./budget.ts";
import type { SpaceConsumers } from "./consumers.ts";
import { DiskSpace } from "./disk-space.ts";
import type { Disks } from "./disks.ts";

const MIB = 1024 * 1024;

/** A state of 1,000 MiB, and a log with one empty segment. The caller may change `mebibytes`. */
async function budgetOf(mebibytes: { state: number; log: number; uncommitted?: number }, disks: Partial<Disks> = {}) {
  const files = {
    ...realFiles,
    size: async () => 1000 * MIB,
    freeBytes: async (path: string) => (path.endsWith("log") ? mebibytes.log : mebibytes.state) * MIB,
  };
  const usage: LogUsage = {
    pool: { spareBytes: 0, comingBytes: 0, unwrittenBytes: 0, leavingBytes: 0, wasRefused: false },
    active: { recordBytes: 0, unusedBytes: 64 * MIB },
    reservedBytes: 0,
    preallocatedBytes: 64 * MIB,
    claimedBytes: 0,
    isOneSegment: false,
  };
  const log = {
    usage,
    short: false,
    bytes: 64 * MIB,
    bytesAfter: () => (mebibytes.uncommitted ?? 0) * MIB,
    sealedUpTo: () => ({ bytes: 0, index: 0 }),
    releasableBytes: () => 0,
    prepare: async () => {},
    removed: async () => {},
  };
  const consumers = {
    name: "data",
    log,
    state: {
      pages: { usedBytes: 1000 * MIB, freeBytes: 0 },
      runs: NO_RUNS,
      tables: { pageBytes: 4096 },
      rows: 0,
      applied: { index: 0 },
      claimedBytes: 0,
      sweep: async () => {},
    },
    readers: { enforce: () => {} },
    compactor: { copiedBytes: 0, endedMs: Number.NEGATIVE_INFINITY, compact: vi.fn(async () => undefined) },
  };
  const budget = new DiskSpace(consumers as unknown as SpaceConsumers, {
    files,
    segmentBytes: 64 * MIB,
    lowBytes: 64 * MIB,
    intervalMs: 0,
    logger: undefined,
    isOneDisk: false,
    copiesOnWrite: false,
    logCopiesOnWrite: false,
    retainsExtents: false,
    ...disks,
  });
  await budget.begin();
  return { budget, log, compactor: consumers.compactor };
}

it("commits are small while a compaction repeats them on a large copy", async () => {
  const { budget, compactor } = await budgetOf({ state: 5000, log: 5000 });
  expect(budget.commitRowsMax).toBeGreaterThan(65_536);
  compactor.copiedBytes = 128 * MIB;
  budget.committed();
  expect(budget.commitRowsMax).toBe(4096);
});

describe("with the log on a disk of its own", () => {
  it("a small log disk limits neither a compaction nor the state's commits", async () => {
    const { budget } = await budgetOf({ state: 5000, log: 150 });
    expect([budget.space, budget.freeBytes / MIB, budget.logFreeBytes / MIB]).toEqual(["ok", 5000, 150]);
    expect(await budget.compactions.compact()).toBeUndefined();
    expect(await budget.compactions.hasSpaceForCopy(1000 * MIB)).toBe(true);
    expect(await budget.meter.freeForState()).toBe(5000 * MIB);
  });

  // kills mutation: each-disk-has-a-reserve
  it.each([
    ["the log's", 5000, 60, true],
    ["the state's", 60, 5000, false],
  ])(
    "with a separate log disk, new data is refused when %s disk reaches its reserve",
    async (_, state, logFree, isTrimmed) => {
      const { budget, log } = await budgetOf({ state, log: logFree });
      expect([budget.space, log.short]).toEqual(["low", isTrimmed]);
    },
  );

  it("with a separate log disk, the log takes deletes for a state on a full disk, until it is a segment ahead", async () => {
    const near = await budgetOf({ state: 10, log: 5000, uncommitted: 30 });
    const far = await budgetOf({ state: 10, log: 5000, uncommitted: 70 });
    expect([near.budget.nextSegmentBytes(false), far.budget.nextSegmentBytes(false)]).toEqual([64 * MIB, 0]);
  });

  it("with a separate log disk, removing the state makes no space for a snapshot when it is the log's disk that is full", async () => {
    expect(await (await budgetOf({ state: 500, log: 10 })).budget.fitsInPlaceOfState(800 * MIB)).toBe(false);
    expect(await (await budgetOf({ state: 500, log: 100 })).budget.fitsInPlaceOfState(800 * MIB)).toBe(true);
  });
});

describe("on a file system that retains extents", () => {
  const BTRFS = { isOneDisk: true, copiesOnWrite: true, logCopiesOnWrite: true, retainsExtents: true };

  // kills mutation: space-for-retained-extents
  it.each([
    [1400, "ok"],
    [1200, "low"],
  ])("where extents are retained, %i MiB of free space beside a state of 1,000 MiB are %s", async (state, space) => {
    expect((await budgetOf({ state, log: state }, BTRFS)).budget.space).toBe(space);
  });

  // kills mutation: compaction-frees-extents
  it("where extents are retained, a compaction is due shortly before new data is refused, if overwrites have taken the space", () => {
    const limits = { segmentBytes: 64 * MIB, lowBytes: 64 * MIB };
    const isDue = (retained: number, free: number) =>
      wantsNewExtents(
        retained * MIB,
        { freeBytes: free * MIB, reusableBytes: 0, owedBytes: 0, copyBytes: 1250 * MIB },
        limits,
      );
    expect([isDue(500, 1400), isDue(500, 2000), isDue(10, 1400)]).toEqual([true, false, false]);
  });
});
