/**
 * `DISK_ROUNDS=200 SEED=7 pnpm exec vitest run small-disks` runs seeded rounds in place of the fixed one.
 * `DISK_TYPES=ext4,xfs,btrfs DISK_VOLUMES=1,2` runs it on those file systems in place of tmpfs, and with the log on a
 * second volume.
 */
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, it } from "vitest";
import { canMountAt, type Round, roundOf, SmallDisks } from "../../test/small-disks.ts";
import { FILE_SYSTEMS } from "../../test/volumes.ts";

const count = Number(process.env.DISK_ROUNDS ?? 0);
const first = Number(process.env.SEED ?? 1);
const types = (process.env.DISK_TYPES ?? "tmpfs").split(",").map((name) => {
  const type = FILE_SYSTEMS.find((known) => known === name);
  if (type === undefined) throw new Error(`DISK_TYPES may name ${FILE_SYSTEMS.join(", ")}, but not "${name}"`);
  return type;
});
const layouts = types.flatMap((type) =>
  (process.env.DISK_VOLUMES ?? "1").split(",").map((volumes) => [type, Number(volumes)] as const),
);
const EVERY_FAULT: Round = {
  znodeBytes: 10_000,
  stallsBackup: true,
  losesFollower: true,
  kill: "deleting",
  killsCompacting: true,
};

describe.each(layouts)("an ensemble on small %s disks, %i for each server,", (type, volumes) => {
  it("an ensemble recovers by itself each time its disks are filled and emptied", {
    timeout: 300_000 * (count + 1),
  }, async ({ skip }) => {
    const directory = testDirectory();
    skip(count === 0 && !canMountAt(directory), "it needs the right to mount a tmpfs");
    await using disks = new SmallDisks();
    await disks.start(directory, type, volumes);
    for (let seed = first; seed < first + Math.max(1, count); seed++) {
      const round = count === 0 ? EVERY_FAULT : roundOf(seed);
      await disks.run(seed, round).catch((cause) => {
        throw new Error(`seed ${seed}, ${JSON.stringify(round)}\n${disks.logs}`, { cause });
      });
      if (count > 0) console.log(`seed ${seed} recovered: ${JSON.stringify(round)}`);
    }
  });
});
