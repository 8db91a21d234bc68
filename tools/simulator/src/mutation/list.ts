/** Parses `mutations.txt`. The README describes its format. */
import { readFileSync, writeFileSync } from "node:fs";
import { parseRanges } from "../seeds.ts";
import { isSwarm } from "../swarms.ts";

export interface Edit {
  /** Names a marker comment in the sources. */
  readonly marker: string;
  /** What to do to the marked code: see `rewrite`. */
  readonly operator: string;
}

const FIELDS = ["test", "hangs", "tier", "seeds", "swarm", "rules", "script", "redundant"] as const;
type Field = (typeof FIELDS)[number];

export interface Mutation extends Readonly<Partial<Record<Field, string>>> {
  /** What is wrong with the mutated code. */
  readonly name: string;
  readonly edits: readonly [Edit, ...Edit[]];
}

export function parseMutations(text: string): Mutation[] {
  const entries = text.replace(/^#.*$/gm, "").split(/\n(?=\S)/);
  return entries.filter((entry) => entry.trim() !== "").map(parseEntry);
}

export function readMutations(repository: string): Mutation[] {
  return parseMutations(readFileSync(fileIn(repository), "utf8"));
}

export function writeKiller(repository: string, mutation: Mutation, killer: number): void {
  writeFileSync(fileIn(repository), withKiller(readFileSync(fileIn(repository), "utf8"), mutation, killer));
}

/** Makes this seed the first that the mutation tries. It replaces earlier killers, and the ranges stay. */
export function withKiller(text: string, { name, seeds = "" }: Mutation, killer: number): string {
  const ranges = seeds.split(",").filter((part) => part.includes(".."));
  const tried = ranges[0]?.startsWith(`${killer}..`) ? ranges : [killer, ...ranges];
  const update = (line: string) => line.replace(/(?<= \| seeds )\S+/, tried.join(","));
  return text.replace(/^.+$/gm, (line) => (line.startsWith(`${name} | `) ? update(line) : line));
}

function fileIn(repository: string): string {
  return `${repository}/tools/simulator/mutations.txt`;
}

function parseEntry(entry: string): Mutation {
  const [head = "", ...lines] = entry.trim().split(/\s*\n\s*/);
  const [name = "", ...parts] = head.split(" | ");
  const invalid = (problem: string) => new SyntaxError(`mutations.txt: "${name}": ${problem}`);

  const fields: Partial<Record<Field, string>> = {};
  for (const part of parts) {
    const field = FIELDS.find((field) => field === part.split(" ")[0]);
    if (field === undefined) throw invalid(`unknown field "${part}"`);
    fields[field] = part.slice(field.length).trim();
  }
  const { test, hangs, seeds, tier = "1", swarm } = fields;
  if (hangs !== undefined && test === undefined) throw invalid("`hangs` needs `test`");
  if (test === undefined ? seeds === undefined : parts.length > (hangs === undefined ? 1 : 2))
    throw invalid("needs either `seeds` or only `test`");
  if (seeds !== undefined && parseRanges(seeds).every(([first, last]) => first === last))
    throw invalid("needs a range of seeds, because a single seed loses its power when the order of events changes");
  if (!["1", "2", "3"].includes(tier)) throw invalid(`there is no tier ${tier}`);
  if (swarm !== undefined && !isSwarm(swarm, tier)) throw invalid(`there is no swarm ${swarm}`);
  if (tier !== "1" && fields.script !== undefined) throw invalid(`tier ${tier} has no scripts`);

  const [first, ...others] = lines.map((line) => {
    const [, marker, operator] = /^([\w-]+): (.+)$/.exec(line) ?? [];
    if (marker === undefined || operator === undefined) throw invalid(`expected "marker: operator", not "${line}"`);
    return { marker, operator };
  });
  if (first === undefined) throw invalid("changes nothing");
  return { name, ...fields, edits: [first, ...others] };
}
