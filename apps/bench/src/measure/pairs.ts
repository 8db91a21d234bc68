/**
 * The method of every comparison. All systems keep running and warm, and take turns in short slices of the same load,
 * so whatever else the machine does falls on them alike. A round gives each system one slice, in random order.
 */
import { type readFlags, seconds, text, whether, wholeNumber } from "@rookery/testkit/flags";
import { progress } from "../report/progress.ts";
import { COLD_SHARE, type Cpu, cpuBetween, type Threads, type Usage } from "../system/usage.ts";
import { type Figure, figuresOf, type Reading, STARTS } from "./figures.ts";
import { Histogram } from "./histogram.ts";

export const START_FLAGS = {
  starts: wholeNumber(`fresh starts of all systems; a verdict needs ${STARTS}`, STARTS, 1, 99),
  data: text("directory for the servers' data (the system's temporary directory)", "directory"),
  json: whether("print one JSON line instead of a table"),
};

export const PAIR_FLAGS = {
  ...START_FLAGS,
  seconds: seconds("seconds that count, for each system, case and start", 6, 0.2),
  steady: seconds("longest warm-up of a JVM for a case", 120, 0),
};
export type PairOptions = ReturnType<typeof readFlags<typeof PAIR_FLAGS>>;

export interface Slice {
  readonly ms: number;
  /** Of each operation. */
  readonly latencies: Histogram;
  /** What else was measured meanwhile, by name. */
  readonly more?: Readonly<Record<string, number>>;
}

/** A system, with the clients of one load. */
export interface Loaded {
  readonly usage: Pick<Usage, "sample">;
  /** Makes a system that stands still between its slices ready for the next. Nothing counts until it resolves. */
  resume?(): Promise<unknown>;
  /** Loads it for about so long. Resolves when nothing is under way any more. */
  slice(ms: number): Promise<Slice>;
}

export interface Quantity extends Pick<Reading, "unit" | "better"> {
  of(slice: Slice & Cpu): number;
}

export const RATE: Quantity = { unit: "operations/s", better: "more", of: (s) => (1000 * s.latencies.count) / s.ms };
export const CPU: Quantity = {
  unit: "CPU time, µs",
  better: "less",
  of: (s) => (1000 * s.processMs) / s.latencies.count,
};
export const P50: Quantity = { unit: "p50, ms", better: "less", of: (s) => s.latencies.percentileUs(0.5) / 1000 };

export interface Comparison {
  readonly name: string;
  readonly quantities: readonly Quantity[];
  /** Longer than the default where work recurs more rarely, since a median would ignore it. */
  readonly sliceMs?: number;
  /** The load leaves the machine idle, so the systems need not take turns. */
  readonly isQuiet?: boolean;
}

const SLICE_MS = 200;
/** Within a long slice, a thread may begin and end, as ZooKeeper's for a snapshot does. */
const SAMPLE_MS = 500;
/** One turn of the warm-up. */
const WARM_UP_MS = 4000;
const P99_SAMPLES_MIN = 10_000;

/** @param measure - Starts all systems, measures, and stops them. */
export async function fromFreshStarts(starts: number, measure: () => Promise<readonly Reading[]>): Promise<Figure[]> {
  const readings: (readonly Reading[])[] = [];
  while (readings.length < starts) {
    progress(`start ${readings.length + 1} of ${starts}`);
    readings.push(await measure());
  }
  return figuresOf(readings);
}

/** One after the other. The results are in the order of the items. */
export async function inRandomOrder<T, Result>(items: readonly T[], run: (item: T) => Promise<Result>) {
  const results: Result[] = [];
  for (const left = [...items.keys()]; left.length > 0;) {
    const [at = 0] = left.splice(Math.floor(Math.random() * left.length), 1);
    results[at] = await run(items[at] as T);
  }
  return results;
}

/** A reading of each quantity in each round, and the p99 of all rounds if they have enough samples. */
export async function measurePairs(
  { name, quantities, sliceMs = SLICE_MS, isQuiet }: Comparison,
  systems: readonly Loaded[],
  { seconds, steady }: Pick<PairOptions, "seconds" | "steady">,
): Promise<Reading[]> {
  const warmUpMs = await warmUp(name, systems, steady, isQuiet);
  const rounds: (Slice & Cpu)[][] = [];
  const addRound = async () => rounds.push(await measureRound(systems, sliceMs, isQuiet));
  const bySystem = () => systems.map((_, at) => rounds.map((round) => round[at] as Slice & Cpu));
  const compiles = () => bySystem().some((slices) => compilerShareOf(slices) > COLD_SHARE);
  while (rounds.length * sliceMs < seconds * 1000) await addRound();
  // A JVM compiles in bursts, so it may have begun again. The oldest rounds then count as warm-up.
  for (let ms = warmUpMs; compiles() && ms < steady * 1000; ms += sliceMs) {
    if (ms === warmUpMs) progress(`${name}: measuring on, since a JVM compiles again`);
    rounds.shift();
    await addRound();
  }

  const isCold = compiles();
  const readings = quantities.flatMap(({ unit, better, of }) =>
    rounds.map((round): Reading => ({ name, unit, better, values: round.map(of), isCold })),
  );
  const totals = bySystem().map((slices) => Histogram.sum(slices.map(({ latencies }) => latencies)));
  if (totals.some(({ count }) => count < P99_SAMPLES_MIN)) return readings;
  const values = totals.map((latencies) => latencies.percentileUs(0.99) / 1000);
  return [...readings, { name, unit: "p99, ms", better: "less", values, isCold }];
}

/**
 * Resolves to the milliseconds until no JVM compiled. Every system gets that time, since V8 and each system's clients
 * warm up too.
 */
async function warmUp(name: string, systems: readonly Loaded[], secondsMax: number, isQuiet = false): Promise<number> {
  progress(`${name}: warming up`);
  let cold = systems;
  let ms = 0;
  do {
    const slices = await measureRound(systems, WARM_UP_MS, isQuiet);
    cold = systems.filter((one, at) => cold.includes(one) && (slices[at] as Cpu).compilerShare > COLD_SHARE);
    ms += WARM_UP_MS;
  } while (cold.length > 0 && ms < secondsMax * 1000);
  progress(`${name}: measuring after ${ms / 1000} s${cold.length > 0 ? ", although a JVM still compiles" : ""}`);
  return ms;
}

/** A system's CPU time is that of the whole round, so work that it defers into another's slice counts. */
async function measureRound(systems: readonly Loaded[], ms: number, isQuiet = false) {
  const before = new Map(systems.map((system) => [system, system.usage.sample()]));
  const run = async (system: Loaded) => {
    if (system.resume !== undefined) {
      await system.resume();
      before.set(system, system.usage.sample());
    }
    const sampler = setInterval(() => system.usage.sample(), SAMPLE_MS);
    return system.slice(ms).finally(() => clearInterval(sampler));
  };
  const slices = await (isQuiet ? Promise.all(systems.map(run)) : inRandomOrder(systems, run));
  return systems.map((system, at) => ({
    ...(slices[at] as Slice),
    ...cpuBetween(before.get(system) as Threads, system.usage.sample()),
  }));
}

function compilerShareOf(slices: readonly Cpu[]): number {
  const sum = (of: (slice: Cpu) => number) => slices.reduce((total, slice) => total + of(slice), 0);
  return sum(({ processMs, compilerShare }) => processMs * compilerShare) / sum(({ processMs }) => processMs);
}
