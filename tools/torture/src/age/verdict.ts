/**
 * Decides whether something grows. The first half of a run fills the caches and the log. A size grows if its minimum in
 * the last quarter exceeds its minimum in the third quarter by more than a tolerance. Minima leave out what is in
 * flight, and what fills and empties in cycles.
 */

type Kind = "heap" | "buffers" | "timers" | "anonymous" | "descriptors" | "files" | "disk";
export type Sizes = Readonly<Partial<Record<Kind, number>>>;
/** The sizes of each thread or directory. */
export type Reading = Readonly<Record<string, Sizes>>;

export interface Sample {
  /** How much of the run was over, from 0 to 1. */
  readonly progress: number;
  readonly reading: Reading;
}

export interface Trend {
  readonly name: string;
  readonly before: number;
  readonly after: number;
  readonly grows: boolean;
}

/** A trend for each size that has a tolerance. @throws If a quarter has no sample of such a size. */
export function trendsOf(samples: readonly Sample[], tolerances: Sizes): Trend[] {
  const last = samples.at(-1);
  if (last === undefined) throw new Error("there are no samples");
  const third = samples.filter(({ progress }) => progress > 0.5 && progress <= 0.75);
  const fourth = samples.filter(({ progress }) => progress > 0.75);
  const trends: Trend[] = [];
  for (const [owner, sizes] of Object.entries(last.reading)) {
    for (const [kind, tolerance] of Object.entries(tolerances) as [Kind, number][]) {
      if (sizes[kind] === undefined) continue;
      const before = minimumOf(third, owner, kind);
      const after = minimumOf(fourth, owner, kind);
      trends.push({ name: `${owner} ${kind}`, before, after, grows: after - before > tolerance });
    }
  }
  return trends;
}

/** Prints the trends. @throws If something grows. */
export function assertNoGrowth(samples: readonly Sample[], tolerances: Sizes): void {
  const trends = trendsOf(samples, tolerances);
  console.log(row("minimum", "3rd quarter", "4th quarter", "change"));
  for (const { name, before, after } of trends) console.log(row(name, before, after, after - before));
  const growing = trends.filter(({ grows }) => grows).map(({ name }) => name);
  if (growing.length > 0) throw new Error(`these grow: ${growing.join(", ")}`);
}

function minimumOf(samples: readonly Sample[], owner: string, kind: Kind): number {
  const minimum = Math.min(...samples.map(({ reading }) => reading[owner]?.[kind] ?? Number.NaN));
  if (!Number.isFinite(minimum)) throw new Error(`samples of ${owner} ${kind} are missing`);
  return minimum;
}

function row(name: string, ...cells: readonly (string | number)[]): string {
  return `  ${name.padEnd(28)}${cells.map((cell) => `${cell}`.padStart(13)).join("")}`;
}
