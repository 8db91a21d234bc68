import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it } from "vitest";
import { keyOf, MIB, SmallDisk } from "../../test/small-disk.ts";

// kills mutation: log-leaves-space
it("a log whose limit exceeds the disk stays long, and leaves space for a compaction", {
  timeout: 240_000,
}, async () => {
  await using disk = await new SmallDisk(testDirectory(), 280 * MIB).open({ segmentBytes: 8 * MIB });
  const { log } = disk.engine;
  const value = Buffer.alloc(MIB, 1);
  for (let row = 0; row < 30; row++) await disk.write([[keyOf(row), value]]);
  let keptMin = Number.POSITIVE_INFINITY;
  for (let writes = 0; writes < 300; writes++) {
    await disk.write([[keyOf(0), value]]);
    await log.trim(log.surplus as number);
    if (writes > 100) keptMin = Math.min(keptMin, log.last.index - log.firstIndex + 1);
  }
  expect(keptMin, "entries of 1 MiB").toBeGreaterThanOrEqual(100);
  expect(await disk.engine.compact?.()).toBeUndefined();
});

// kills mutation: reuse-before-shrinking
it("a log whose limit exceeds the disk stays long also where it reuses segments", { timeout: 240_000 }, async () => {
  await using disk = await new SmallDisk(testDirectory(), 210 * MIB).open({ segmentBytes: 16 * MIB });
  const { log } = disk.engine;
  let keptMin = Number.POSITIVE_INFINITY;
  for (let writes = 0; writes < 260; writes++) {
    await disk.append([[keyOf(0), Buffer.alloc(MIB)]]);
    await disk.commit([]);
    await log.trim(log.surplus as number);
    if (writes > 100) keptMin = Math.min(keptMin, log.last.index - log.firstIndex + 1);
  }
  expect(keptMin, "entries of 1 MiB").toBeGreaterThanOrEqual(100);
});
