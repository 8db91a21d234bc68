import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { planOf } from "./plan.ts";
import { run } from "./run.ts";
import { parse } from "./script.ts";
import { SWARMS } from "./swarms.ts";
import type { Result } from "./world.ts";

const scripts = fileURLToPath(new URL("../test/scripts/", import.meta.url));

/** Seeds whose runs have a few thousand events. */
const SMALL = [3, 7, 19];

/** The outcome of a seed. For a failure, the text says how to run it again. */
function outcome(seed: number, { violation }: Result, swarm: string): string {
  if (violation === undefined) return "ok";
  return `pnpm simulate --seed ${seed} --swarm "${swarm}": ${violation.rule}: ${violation.message}`;
}

describe("ensembles under faults", () => {
  it("keep every rule where one thing in particular is likely", () => {
    for (const [name, swarm] of Object.entries(SWARMS)) {
      for (let seed = 1; seed <= 3; seed++) {
        expect(`${name}: ${outcome(seed, run(planOf(seed, swarm)), name)}`).toBe(`${name}: ok`);
      }
    }
  }, 300_000);

  it("do the same to the last bit when a seed is run again, and when its messages pass as bytes", () => {
    const hashes = SMALL.map((seed) => {
      const plan = planOf(seed);
      const once = run({ ...plan, codec: false }, { hash: true });
      expect(run(planOf(seed), { hash: true })).toEqual(once);
      expect(run({ ...plan, codec: true }, { hash: true })).toEqual(once);
      return once.hash;
    });
    expect(new Set(hashes).size).toBe(hashes.length);
  }, 300_000);
});

describe("what once failed", () => {
  for (const name of readdirSync(scripts)) {
    const text = readFileSync(`${scripts}${name}`, "utf8");
    it(`stays fixed: ${name}, ${text.split("\n")[0]?.slice(2)}`, () => {
      const { violation } = run(parse(text));
      expect(violation && `${violation.rule}: ${violation.message}`).toBeUndefined();
    });
  }
});
