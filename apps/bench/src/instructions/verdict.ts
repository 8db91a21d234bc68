/** When a count of instructions has risen, and the tables that show it. Nothing here measures. */
import { count } from "../report/table.ts";
import { type Profile, sumOf } from "./profile.ts";

/** One request on one server, in two builds. */
export interface Comparison {
  readonly name: string;
  readonly before: Profile;
  readonly after: Profile;
}

/** Half of the 5 % that must not pass. Two counts of one build differ by up to 2.3 %. */
const MARGIN = 1.025;

export function hasRisen({ before, after }: Comparison): boolean {
  return sumOf(after) > MARGIN * sumOf(before);
}

export function summaryRows(comparisons: readonly Comparison[]): string[][] {
  const rows = comparisons.map((comparison) => {
    const before = sumOf(comparison.before);
    const after = sumOf(comparison.after);
    const verdict = hasRisen(comparison) ? "risen" : "ok";
    return [comparison.name, rounded(before), rounded(after), (after / before).toFixed(3), verdict];
  });
  return [["Instructions of a request", "before", "work tree", "ratio", "verdict"], ...rows];
}

/** The functions that take the most instructions in either build. */
export function functionRows({ name, before, after }: Comparison, rowsMax: number): string[][] {
  const costs = [...new Set([...before.keys(), ...after.keys()])].map((key) => ({
    key,
    both: [before.get(key) ?? 0, after.get(key) ?? 0],
  }));
  costs.sort((a, b) => Math.max(...b.both) - Math.max(...a.both));
  // A C++ template's name can fill several lines.
  const rows = costs.slice(0, rowsMax).map(({ key, both }) => [key.slice(0, 80), ...both.map(rounded)]);
  return [[name, "before", "work tree"], ...rows];
}

function rounded(instructions: number): string {
  return count(Math.round(instructions));
}
