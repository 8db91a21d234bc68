/** `breadth`: every operation, recipe and command beside its peer, with a small and a large input. */
import { type Flag, readFlags, seconds, UsageError, whether, wholeNumber } from "@rookery/testkit/flags";
import { NotRun } from "@rookery/testkit/process";
import { type Figure, figuresOf } from "../measure/figures.ts";
import { START_FLAGS } from "../measure/pairs.ts";
import { peersFlag } from "../peers/peers.ts";
import { progress } from "../report/progress.ts";
import { layOut } from "../report/table.ts";
import { describeMachine, machine } from "../system/machine.ts";
import { countRow, type Effort, type Side, timeRow, withGiven } from "./measure.ts";
import {
  CPU_UNIT,
  cellsOf,
  figuresOfOutcome,
  GROWTH_MAX,
  growthOf,
  HEADING,
  type Outcome,
  ratioOf,
} from "./outcome.ts";
import { PARTS, type Part } from "./parts.ts";
import type { Counts } from "./relay.ts";
import { type Closable, nameAt, type Row } from "./row.ts";

const ROWS: Flag<RegExp> = {
  placeholder: "regex",
  help: "only the rows that match, as --list prints them (all)",
  fallback: /(?:)/,
  read(text) {
    try {
      return new RegExp(text);
    } catch {
      throw new UsageError("a regular expression");
    }
  },
};

export const BREADTH_FLAGS = {
  rows: ROWS,
  list: whether("print the names of the rows, and measure nothing"),
  size: wholeNumber("run the rows at this size instead of their own two", 0, 1, 10_000_000),
  peers: peersFlag(),
  rounds: wholeNumber("rounds that count, for each row", 3, 1, 99),
  seconds: seconds("CPU time of all processes in a round of one side", 0.05, 0.01),
  steady: seconds("longest warm-up of a server, in its CPU time; 0 also skips that of the libraries", 30, 0),
  data: START_FLAGS.data,
  json: START_FLAGS.json,
};
type Options = ReturnType<typeof readFlags<typeof BREADTH_FLAGS>>;

/** Short rounds are cheap and rough. A row that seems to be behind or to grow is measured again, in longer rounds. */
const SECOND_LOOK = { ratio: 1.2, length: 5, rounds: 7 };
const WARM_UP: Effort = { roundMs: 400, rounds: 3 };

export async function breadth(words: readonly string[]): Promise<number> {
  const options = readFlags(words, BREADTH_FLAGS);
  const chosen = Object.entries(PARTS).flatMap(([name, part]: [string, Part]) => {
    const cases = part.rows.flatMap((row) => casesOf(name, row, options));
    return cases.length === 0 ? [] : { part, cases };
  });
  if (chosen.length === 0) throw new UsageError("no row matches --rows: see --list");
  if (options.list) {
    console.log(chosen.flatMap(({ cases }) => cases.map(({ name }) => name)).join("\n"));
    return 0;
  }

  const outcomes: Outcome[] = [];
  for (const { part, cases } of chosen) outcomes.push(...(await measurePart(part, cases, options)));
  const legend = "For one operation. Each cell has the peer first, and Rookery last.";
  const table = `\n${layOut([HEADING, ...outcomes.map(cellsOf)])}\n${legend}\n${describeMachine()}`;
  console.log(
    options.json ? JSON.stringify({ machine: machine(), figures: outcomes.flatMap(figuresOfOutcome) }) : table,
  );
  const failed = chosen.flatMap(({ cases }) => cases).length - outcomes.length;
  if (failed > 0) progress(`${failed} rows failed`);
  return failed > 0 ? 1 : 0;
}

interface Case {
  readonly name: string;
  readonly row: Row;
  readonly size: number;
}

function casesOf(part: string, row: Row, { rows, size }: Options): Case[] {
  const cases = row.sizes.map((size) => ({ name: `${part}: ${nameAt(row, size)}`, row, size }));
  const matching = cases.filter(({ name }) => rows.test(name));
  return size === 0 || matching.length === 0 ? matching : [{ name: `${part}: ${nameAt(row, size)}`, row, size }];
}

async function measurePart(part: Part, cases: readonly Case[], options: Options): Promise<Outcome[]> {
  const held: Closable[] = [];
  const later = <T extends Closable>(thing: T) => {
    held.push(thing);
    return thing;
  };
  try {
    const sides = await part.open({ ...options, later });
    await warmUp(part, sides, options);
    const effort = part.isCold
      ? { roundMs: 0, rounds: 1 }
      : { roundMs: 1000 * options.seconds, rounds: options.rounds };
    const outcomes: Outcome[] = [];
    for (const one of cases) {
      try {
        const outcome = await measureCase(one, one.row.alone === undefined ? sides : sides.slice(-1), effort);
        progress(cellsOf(outcome).filter(Boolean).join("  "));
        outcomes.push(outcome);
      } catch (error) {
        if (error instanceof NotRun) throw error;
        progress(`${one.name} failed: ${(error as Error).message}`);
      }
    }
    return outcomes;
  } finally {
    for (const thing of held.reverse()) await thing.close();
  }
}

async function measureCase({ name, row, size }: Case, sides: readonly Side[], effort: Effort): Promise<Outcome> {
  const time = async (size: number, paths: readonly string[], sides: readonly Side[], effort: Effort) => {
    const rounds = await timeRow(row, size, paths, sides, effort);
    return figuresOf([rounds.map((values) => ({ name, unit: CPU_UNIT, better: "less", values }))])[0] as Figure;
  };
  const ours = sides.slice(-1);
  const tenth = Math.round(size / 10);
  const hasGrowth = tenth >= row.sizes[0] && effort.roundMs > 0;
  const base = hasGrowth && (await withGiven(row, tenth, ours, (paths) => time(tenth, paths, ours, effort)));
  const outcomeOf = (cpu: Figure): Outcome => ({
    cpu,
    ...(base && { growth: growthOf(cpu.values.at(-1) as number, base.values[0] as number, row.isLinear) }),
    ...(row.buys !== undefined && { buys: row.buys }),
  });

  return withGiven(row, size, sides, async (paths) => {
    const first = outcomeOf(await time(size, paths, sides, effort));
    const isDoubtful = (ratioOf(first.cpu) ?? 0) > SECOND_LOOK.ratio || (first.growth ?? 0) > GROWTH_MAX;
    const longer = {
      roundMs: SECOND_LOOK.length * effort.roundMs,
      rounds: Math.max(SECOND_LOOK.rounds, effort.rounds),
    };
    const outcome = isDoubtful ? outcomeOf(await time(size, paths, sides, longer)) : first;
    if (row.isUncounted) return outcome;
    const counts: Counts[] = [];
    for (const [at, side] of sides.entries()) counts.push(await countRow(row, size, paths[at] as string, side));
    return { ...outcome, counts };
  });
}

/** Runs the code that most rows share, in the libraries and in their server. */
async function warmUp(part: Part, sides: readonly Side[], { steady }: Options): Promise<void> {
  for (const row of part.rows.filter(({ name }) => steady > 0 && part.warmUp?.includes(name))) {
    progress(`warming up with ${row.name}`);
    const [size] = row.sizes;
    await withGiven(row, size, sides, (paths) => timeRow(row, size, paths, sides, WARM_UP));
  }
}
