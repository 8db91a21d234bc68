/** Which seeds a command runs: ranges from the command line, or the fixed ones in `seeds.txt`. */
import { readFileSync } from "node:fs";

export type Range = readonly [first: number, last: number, step: number];

/** Parses seeds and ranges such as `7,20..29`. `2008..2998/10` is every tenth seed of its range. */
export function parseRanges(text: string): Range[] {
  return text.split(",").map((part) => {
    const [, first, last = first, step = "1"] = /^(\d{1,15})(?:\.\.(\d{1,15})(?:\/([1-9]\d*))?)?$/.exec(part) ?? [];
    if (first === undefined || Number(last) < Number(first))
      throw new RangeError(`"${part}" is neither a seed nor an ascending range such as 1..100`);
    return [Number(first), Number(last), Number(step)];
  });
}

/** The fixed seeds of a tier, or of a swarm. */
export function fixedRanges(
  group: string,
  text = readFileSync(new URL("../seeds.txt", import.meta.url), "utf8"),
): Range[] {
  return text.split("\n").flatMap((line, at) => {
    if (/^(#|$)/.test(line)) return [];
    const [, own, seeds] = /^([123]|[a-z]+) +(\S+) +[^\s\d]/.exec(line) ?? [];
    if (seeds === undefined) throw new RangeError(`seeds.txt:${at + 1}: expected a tier, seeds and a reason`);
    return own === group ? parseRanges(seeds) : [];
  });
}

/** The first fifth of each range, and at least six seeds of it. So every seed that is listed alone stays. */
export function quickRanges(ranges: readonly Range[]): Range[] {
  return ranges.map(([first, last, step]) => {
    const count = Math.max(6, Math.ceil((last - first + 1) / step / 5));
    return [first, Math.min(last, first + (count - 1) * step), step];
  });
}

export function* seedsIn(ranges: readonly Range[]): Generator<number> {
  for (const [first, last, step] of ranges) {
    for (let seed = first; seed <= last; seed += step) yield seed;
  }
}

/**
 * Counts up from a seed until the process has used this much CPU time, so that a busy machine searches as far as a
 * quiet one. The time decides how many seeds run, and never what happens in a run.
 */
export function* seedsFor(minutes: number, first: number): Generator<number> {
  const before = process.cpuUsage();
  for (let seed = first; process.cpuUsage(before).user < minutes * 60e6; seed++) yield seed;
}
