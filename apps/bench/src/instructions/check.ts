/** The case `instructions` of `check`: whether a request takes more instructions than in an earlier build. */
import { appendFileSync } from "node:fs";
import type { Subject } from "../peers/servers.ts";
import { progress } from "../report/progress.ts";
import { layOut, markdownTable } from "../report/table.ts";
import { countInstructions } from "./count.ts";
import { LOADS, type Load } from "./loads.ts";
import { type Comparison, functionRows, hasRisen, summaryRows } from "./verdict.ts";

export interface InstructionOptions {
  readonly loads: readonly string[];
  /** How many of the costliest functions are listed for each load. */
  readonly functions: number;
  readonly data: string | undefined;
}

/** Prints the counts, and resolves to whether one has risen. */
export async function checkInstructions(
  builds: readonly [before: Subject, after: Subject],
  { loads, functions, data }: InstructionOptions,
): Promise<boolean> {
  const comparisons: Comparison[] = [];
  for (const key of loads) {
    const load = LOADS[key] as Load;
    progress(`instructions: ${key}`);
    // The counts do not depend on the machine's load, so the builds need not take turns.
    const count = (build: Subject) => countInstructions(build, load, data);
    const [before, after] = await Promise.all([count(builds[0]), count(builds[1])]);
    for (const mode of [...after.keys()].sort()) {
      const name = load.servers === 1 ? load.name : `${load.name}, ${mode}`;
      comparisons.push({ name, before: before.get(mode) ?? new Map(), after: after.get(mode) ?? new Map() });
    }
  }
  if (functions > 0) {
    for (const comparison of comparisons) console.log(`\n${layOut(functionRows(comparison, functions))}`);
  }
  return printVerdict(comparisons);
}

/** Prints the counts, also to GitHub's summary, and returns whether one has risen. */
export function printVerdict(comparisons: readonly Comparison[]): boolean {
  const rows = summaryRows(comparisons);
  console.log(`\n${layOut(rows)}`);
  const summary = process.env.GITHUB_STEP_SUMMARY;
  if (summary !== undefined) appendFileSync(summary, `\n${markdownTable(rows)}\n`);
  return comparisons.some(hasRisen);
}
