import { describe, expect, it } from "vitest";
import { planOf } from "./plan.ts";
import { SimulatedWorld } from "./world.ts";

describe("takeovers under faults", { timeout: 120_000 }, () => {
  it("keep every rule through cutovers, releases and rollbacks", () => {
    const results = Array.from({ length: 12 }, (_, at) => new SimulatedWorld(planOf(at + 1)).run());
    expect(results.flatMap(({ violation }) => violation ?? [])).toEqual([]);
    for (const name of ["cutovers", "releases", "rollbacks"] as const)
      expect(
        results.some(({ counts }) => counts[name] > 0),
        name,
      ).toBe(true);
  });

  it("do the same in two runs of one seed", () => {
    expect(new SimulatedWorld(planOf(7)).run()).toEqual(new SimulatedWorld(planOf(7)).run());
  });
});
