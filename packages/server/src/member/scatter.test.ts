import { describe, expect, it } from "vitest";
import { Scatter } from "./scatter.ts";

/** The sizes of the commits that 20,000 entries cause. A commit is made at 4,096 znodes at the latest. */
function commitsOf(znodeOf: (entry: number) => number, perSecond = 1000): number[] {
  const scatter = new Scatter(256);
  const [sizes, changed] = [[] as number[], new Set<number>()];
  for (let entry = 0, entries = 1; entry < 20_000; entry++, entries++) {
    changed.add(znodeOf(entry));
    if (scatter.isCommitDue(entries, changed.size, (1000 * entries) / perSecond) || changed.size >= 4096) {
      sizes.push(changed.size);
      changed.clear();
      scatter.reset();
      entries = 0;
    }
  }
  return sizes;
}

function randomOf(count: number): () => number {
  let state = 1;
  return () => {
    state = (state * 48_271) % 2_147_483_647;
    return state % count;
  };
}

describe("changes", () => {
  it.each([
    ["meet random znodes of a million", randomOf(1_000_000)],
    ["meet each znode three times in a row", (entry: number) => Math.floor(entry / 3)],
    ["meet one znode every other time", (entry: number) => (entry % 2 === 0 ? 0 : entry)],
    [
      "come in waves, of which each fourth meets the znodes of the third",
      (entry: number) => entry - (entry % 64 >= 48 ? 16 : 0),
    ],
  ])("are committed in small pieces when they %s", (_, znodeOf) => {
    const sizes = commitsOf(znodeOf);
    expect(sizes.length).toBeGreaterThan(20);
    expect(Math.max(...sizes)).toBeLessThan(320);
  });

  it("wait when a thousand znodes are written again and again", () => {
    expect(commitsOf(randomOf(1000), 3000)).toEqual([]);
  });

  it("are committed 64 znodes at a time while they stay scattered", () => {
    const sizes = commitsOf(randomOf(1_000_000));
    expect(sizes.filter((size) => size === 64).length).toBeGreaterThan(0.95 * sizes.length);
  });

  it("cause at most twenty commits a second", () => {
    expect(commitsOf(randomOf(1_000_000), 10_000).length).toBeLessThanOrEqual(40);
  });

  // kills mutation: scatter-resampled
  it("wait again once they are no longer scattered", () => {
    const sizes = commitsOf((entry) => (entry < 2000 ? entry : entry % 200));
    expect(sizes).toHaveLength(64);
  });
});
