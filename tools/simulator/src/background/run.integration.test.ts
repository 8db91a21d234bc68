import { describe, expect, it } from "vitest";
import { backgroundStoryOf, runBackground } from "./run.ts";

/** A run takes a third of a second, and far longer on a busy machine. */
const RUN_MS = 300_000;

describe("servers that act without a request", { timeout: RUN_MS }, () => {
  it.each([1, 2, 1014, 10_001, 20_005, 30_007].map((seed) => [backgroundStoryOf(seed).name, seed] as const))(
    "keep every rule in the story %s: seed %i",
    async (_, seed) => {
      expect((await runBackground(seed)).violation).toBeUndefined();
    },
  );

  it("discard a state that does not fit, in the same way in two runs of one seed", async () => {
    const result = await runBackground(3);
    expect(result).toMatchObject({ violation: undefined, counts: { discarded: 1 } });
    expect(await runBackground(3)).toEqual(result);
  });

  it("count the subtrees of new quotas exactly", async () => {
    const { violation, counts } = await runBackground(40_004);
    expect(violation).toBeUndefined();
    // The story ends with twelve counts, so more than that were made under load.
    expect(counts.counted).toBeGreaterThan(12);
  });

  it("delete only the znodes that are due", async () => {
    const { violation, counts } = await runBackground(4);
    expect(violation).toBeUndefined();
    expect(counts.deleted).toBeGreaterThan(0);
  });
});
