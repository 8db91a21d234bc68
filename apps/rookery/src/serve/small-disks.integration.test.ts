/** `DISK_ROUNDS=200 SEED=7 pnpm exec vitest run small-disks` runs seeded rounds in place of the fixed one. */
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, it } from "vitest";
import { canMountAt, type Round, roundOf, SmallDisks } from "../../test/small-disks.ts";

const count = Number(process.env.DISK_ROUNDS ?? 0);
const first = Number(process.env.SEED ?? 1);
const EVERY_FAULT: Round = {
  znodeBytes: 10_000,
  stallsBackup: true,
  losesFollower: true,
  kill: "deleting",
  killsCompacting: true,
};

describe("an ensemble on small disks", () => {
  it("recovers by itself each time it is filled and emptied", { timeout: 300_000 * (count + 1) }, async ({ skip }) => {
    const directory = testDirectory();
    skip(!canMountAt(directory), "it needs the right to mount a tmpfs");
    await using disks = new SmallDisks();
    await disks.start(directory);
    for (let seed = first; seed < first + Math.max(1, count); seed++) {
      const round = count === 0 ? EVERY_FAULT : roundOf(seed);
      await disks.run(seed, round).catch((cause) => {
        throw new Error(`seed ${seed}, ${JSON.stringify(round)}\n${disks.logs}`, { cause });
      });
      if (count > 0) console.log(`seed ${seed} recovered: ${JSON.stringify(round)}`);
    }
  });
});
