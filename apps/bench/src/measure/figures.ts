/** From the rounds of several fresh starts to ratios and verdicts. Nothing here measures. */

/** One round's values of one quantity. The first system is the reference, and the last one is judged. */
export interface Reading {
  readonly name: string;
  readonly unit: string;
  readonly better: "more" | "less";
  readonly values: readonly number[];
  /** Whether a JVM was still compiling. */
  readonly isCold?: boolean;
}

/** A quantity over all rounds. Its `values` are the medians. */
export interface Figure extends Reading {
  /** The median of the rounds' ratios, and its interval. Absent if a reference was 0. */
  readonly ratio?: readonly [median: number, low: number, high: number];
  /** Absent with fewer than {@link STARTS} starts. "Level" needs the whole interval within the margin. */
  readonly verdict?: "better" | "worse" | "level" | "unclear";
}

/** No two processes of one build are quite as fast, so a verdict needs several. */
export const STARTS = 3;
/** In every start, the larger value must exceed the smaller by this factor. */
export const MARGIN = 1.1;

export type Column<Result> = readonly [
  unit: string,
  better: Reading["better"],
  of: (result: Result) => number | undefined,
];

/** A reading for each column that every system has. @param results - One round's, for each system. */
export function readingsOf<Result>(
  name: string,
  results: readonly Result[],
  columns: readonly Column<Result>[],
): Reading[] {
  return columns.flatMap(([unit, better, of]) => {
    const values = results.map(of);
    return values.every((value) => value !== undefined) ? { name, unit, better, values } : [];
  });
}

/** A figure for each quantity that every start has. @param starts - The readings of each. */
export function figuresOf(starts: readonly (readonly Reading[])[], margin = MARGIN, startsMin = STARTS): Figure[] {
  const keyOf = ({ name, unit }: Reading) => `${name}\n${unit}`;
  const quantities = new Map(starts.flat().map((reading) => [keyOf(reading), reading]));
  return [...quantities].flatMap(([key, { name, unit, better, values }]) => {
    const byStart = starts.map((readings) => readings.filter((reading) => keyOf(reading) === key));
    if (byStart.some((rounds) => rounds.length === 0)) return [];
    const rounds = byStart.flat();
    const ratios = rounds.map(ratioOf);
    const ratioByStart = byStart.map((each) => median(each.map(ratioOf)));
    // Rounds of one start are not independent, so the interval also spans the starts.
    const ends = [...intervalOf(ratios), ...ratioByStart];
    return {
      name,
      unit,
      better,
      values: values.map((_, system) => median(rounds.map((round) => round.values[system] as number))),
      ...(ratios.every(Number.isFinite) && { ratio: [median(ratios), Math.min(...ends), Math.max(...ends)] as const }),
      ...(starts.length >= startsMin && { verdict: verdictOf(ratioByStart, ends, better, margin) }),
      ...(rounds.some(({ isCold }) => isCold) && { isCold: true }),
    };
  });
}

/** The figures that can still be worse when all starts are done. */
export function alwaysWorse(starts: readonly (readonly Reading[])[], margin: number): Figure[] {
  return figuresOf(starts, margin, 1).filter(({ verdict }) => verdict === "worse");
}

export function median(samples: readonly number[]): number {
  const sorted = samples.toSorted((a, b) => a - b);
  return ((sorted[(sorted.length - 1) >> 1] ?? Number.NaN) + (sorted[sorted.length >> 1] ?? Number.NaN)) / 2;
}

/** Counts, such as disconnects, can be 0 on both sides. */
function ratioOf({ values }: Reading): number {
  const reference = values[0] as number;
  const judged = values.at(-1) as number;
  return reference === judged ? 1 : judged / reference;
}

function verdictOf(
  ratios: readonly number[],
  intervalEnds: readonly number[],
  better: Reading["better"],
  margin: number,
): NonNullable<Figure["verdict"]> {
  if (ratios.every((ratio) => ratio > margin)) return better === "more" ? "better" : "worse";
  if (ratios.every((ratio) => ratio < 1 / margin)) return better === "more" ? "worse" : "better";
  return intervalEnds.every((ratio) => ratio <= margin && ratio >= 1 / margin) ? "level" : "unclear";
}

/** The 95 % interval of the median, by the sign test. Fewer than six samples have none, and give their range. */
function intervalOf(samples: readonly number[]): readonly [number, number] {
  const sorted = samples.toSorted((a, b) => a - b);
  const cut = Math.max(0, Math.floor((sorted.length - 1 - 1.96 * Math.sqrt(sorted.length)) / 2));
  return [sorted[cut] as number, sorted.at(-1 - cut) as number];
}
