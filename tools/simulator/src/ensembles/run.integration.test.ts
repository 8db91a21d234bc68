import { describe, expect, it } from "vitest";
import { runEnsembles, storyOf } from "./run.ts";

/** A run takes a third of a second, and far longer on a busy machine. */
const RUN_MS = 300_000;

describe("ensembles whose operator reuses ids and addresses", { timeout: RUN_MS }, () => {
  it.each([1, 2, 3, 4, 5, 6, 1005, 1006, 1007].map((seed) => [storyOf(seed).name, seed] as const))(
    "keep every rule in the story %s: seed %i",
    async (_, seed) => {
      const { violation, counts } = await runEnsembles(seed);
      expect(violation).toBeUndefined();
      expect(counts.writes).toBeGreaterThan(0);
    },
  );

  it("do the same in two runs of one seed", async () => {
    expect(await runEnsembles(7)).toEqual(await runEnsembles(7));
  });
});
