/** Retention by a span of time, under seeded schedules of several servers. */
import { stream } from "@rookery/stage/chance";
import { expect, it } from "vitest";
import { clockAt, Ensemble, newDisk, seenIn } from "../../test/ensemble.ts";
import { restore } from "../restore.ts";
import { memoryStore } from "../store/memory-store.ts";
import { backUp } from "./back-up.ts";
import { BackupDirectory } from "./backup-directory.ts";
import { restoreFromDirectory } from "./restore-from-directory.ts";

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const BEGIN = Date.UTC(2027, 0, 31);
const CLUSTER_ID = "1".padStart(16, "0");
const KEEP_MS = 3 * DAY;
/** The longest pause between two runs. It is above a day, so that a full backup may follow another at once. */
const PAUSE_MAX_MS = 30 * HOUR;
/** The span, a day between full backups, and a pause before each of the two that are due. */
const AGE_MAX_MS = 7 * DAY;

// kills mutation: span-keeps-its-base
// kills mutation: span-has-no-hole
// kills mutation: span-prunes
it.each([1, 2, 3, 4, 5, 6])(
  "every point in time of the span can be restored, and older files go: seed %i",
  async (seed) => {
    const chance = stream(seed);
    const below = (limit: number) => chance.below(limit);
    const servers = 1 + (seed % 3);
    const disks = Array.from({ length: servers }, (_, at) => newDisk(at + 1, CLUSTER_ID));
    const ensemble = await Ensemble.found(disks, BEGIN);
    const directory = new BackupDirectory(memoryStore(new Map()));
    await ensemble.write("/orders", "first", BEGIN);
    for (let nowMs = BEGIN; nowMs < BEGIN + 14 * DAY;) {
      await backUp(directory, ensemble.sourceAt(below(servers), nowMs), { keepMs: KEEP_MS, nowMs });
      // Full backups from other schedules must not shorten the span.
      while (below(3) === 0) await backUp(directory, ensemble.sourceAt(below(servers), ++nowMs));
      const sinceMs = Math.max(BEGIN, nowMs - KEEP_MS);
      for (const timeMs of [sinceMs, sinceMs + below(nowMs - sinceMs), nowMs]) {
        const restored = await restoreFromDirectory(
          directory,
          async (parts) => {
            const disk = newDisk(9, "9".repeat(16));
            await restore(disk, parts, { timeMs }, () => {}, clockAt(BEGIN));
            return seenIn(disk);
          },
          { timeMs },
        );
        expect(restored).toEqual(ensemble.seenAt(timeMs));
      }
      const { backups } = await directory.contents();
      expect(nowMs - Math.min(...backups.map(({ untilMs }) => untilMs))).toBeLessThanOrEqual(AGE_MAX_MS);
      for (let writes = 2; writes > 0; writes--) {
        nowMs += 1 + below(PAUSE_MAX_MS / 3);
        await ensemble.write("/orders", `${nowMs}`, nowMs);
      }
      nowMs += 1 + below(PAUSE_MAX_MS / 3);
    }
  },
);

it("a run whose clock is far ahead leaves the history", async () => {
  const ensemble = await Ensemble.found([newDisk(1, CLUSTER_ID)], BEGIN);
  const directory = new BackupDirectory(memoryStore(new Map()));
  for (const day of [0, 4, 8, 12, 42]) {
    const nowMs = BEGIN + day * DAY;
    await ensemble.write("/orders", `${day}`, nowMs);
    const { removed } = await backUp(directory, ensemble.sourceAt(0, nowMs), { keepMs: 14 * DAY, nowMs });
    expect(removed).toEqual([]);
  }
});

it("a stopped member gets one full backup, however old its last change is", async () => {
  const ensemble = await Ensemble.found([newDisk(1, CLUSTER_ID)], BEGIN);
  const directory = new BackupDirectory(memoryStore(new Map()));
  await ensemble.write("/orders", "first", BEGIN);
  const stopped = await ensemble.crashWithTail(0, 1, BEGIN);
  const runAt = (nowMs: number) => backUp(directory, stopped(nowMs), { keepMs: KEEP_MS, nowMs });
  await runAt(BEGIN + 2 * DAY);
  await expect(runAt(BEGIN + 2 * DAY + HOUR)).rejects.toThrow("already has that data");
  expect((await directory.contents()).backups).toHaveLength(1);
});
