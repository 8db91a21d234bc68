import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it, vi } from "vitest";
import { differences, keyOf, MIB, SmallDisk } from "../../test/small-disk.ts";
import { StateCopy } from "./state-copy.ts";

// kills mutation: copy-gets-its-time
it("a compaction ends although repeating each commit takes all the time", { timeout: 120_000 }, async () => {
  await using disk = await new SmallDisk(testDirectory(), 1024 * MIB).open();
  for (let row = 0; row < 60; row++) await disk.write([[keyOf(row), Buffer.alloc(MIB / 4, row)]]);
  const realNow = performance.now.bind(performance);
  let aheadMs = 0;
  using _clock = vi.spyOn(performance, "now").mockImplementation(() => realNow() + aheadMs);
  const { change } = StateCopy.prototype;
  let repeats = 0;
  using _slow = vi.spyOn(StateCopy.prototype, "change").mockImplementation(async function (this: StateCopy, changes) {
    await change.call(this, changes);
    repeats++;
    aheadMs += 100_000;
  });

  let isDone = false;
  const compaction = disk.engine.compact?.().finally(() => {
    isDone = true;
  });
  for (let version = 0; !isDone; version++) await disk.write([[keyOf(0), Buffer.from(`${version}`)]]);
  expect(await compaction).toBeUndefined();
  // The first one lets all 60 steps run. The second may begin before the copy replaces the state.
  expect(repeats).toBeGreaterThan(0);
  expect(repeats).toBeLessThanOrEqual(2);
  expect(differences(disk.engine.state, disk.rows)).toEqual([]);
});
