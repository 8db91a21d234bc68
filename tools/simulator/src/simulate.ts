/** The command line: `pnpm simulate --help`. */
import { readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { minimize } from "./minimize.ts";
import { modelCommand } from "./model/command.ts";
import { type Plan, planOf } from "./plan.ts";
import { run } from "./run.ts";
import { parse, print } from "./script.ts";
import { fixedRanges, parseRanges, quickRanges, seedsFor, seedsIn } from "./seeds.ts";
import { isSwarm, MEMBERS_SWARMS, MODEL_SWARM, SWARMS } from "./swarms.ts";
import { reportUnreached } from "./unreached.ts";
import type { Violation } from "./violation.ts";
import type { Result } from "./world.ts";

const HELP = `Runs whole ensembles under faults, on a clock, network and disk of its own, while checkers watch.

  --seeds A..B     these seeds, 1..1000 by default; commas separate several ranges, and A..B/N is every Nth
  --fixed          the seeds of the tier or swarm in seeds.txt: a broad sample, and every seed that once failed
  --quick          only the first fifth of each range, and at least six seeds
  --seed N         this one; its transcript is printed when it fails
  --script FILE    a plan from a file, as a failure prints it
  --minutes M      fresh seeds for so much CPU time, from --seeds' first on
  --tier 1|2|3     1: cores alone, the default; 2: whole members, their clients and storage; 3: takeovers of ZooKeeper
  --swarm NAME     the plans of a family that looks for something: ${Object.keys(SWARMS).join(", ")}
                   ${MODEL_SWARM}: short runs whose traces spin validates against the model; needs gcc
                   in tier 2: operator (random edits, clones, restores, and the remedies that servers print),
                   background (containers and TTL znodes, read-only mode, local sessions, a discarded state, full logs,
                   slow links),
                   fleet (herds of readers, admission gates, CPU cost and bandwidth), elections (clients that stay
                   connected, stale connections), standalone (one server, paused again and again), connections (stalled
                   and refused connections, full windows, crash loops, stranded observers, hung disks on idle servers),
                   tolerance (as many voters are stopped as the servers report that they tolerate)
  --events N       end each run without a verdict after so many events
  --minimize       cut each failing plan down, print it and write it to a file
  --twice N        run every Nth seed twice and compare, 50 by default; 0: never
  --transcript     print the transcript even if nothing fails
  --lines N        of a transcript, print the last N lines, 150 by default
  --failures N     stop after so many failures, 1 by default
  --unreached DIR  run nothing, and list the branches of consensus and member that no run with NODE_V8_COVERAGE=DIR reached
`;

interface Totals {
  seeds: number;
  events: number;
  commits: number;
  elections: number;
  bumps: number;
  changes: number;
  snapshots: number;
  reads: number;
  failures: number;
}

const { values } = parseArgs({
  options: {
    seeds: { type: "string" },
    fixed: { type: "boolean", default: false },
    quick: { type: "boolean", default: false },
    seed: { type: "string" },
    script: { type: "string" },
    minutes: { type: "string" },
    tier: { type: "string", default: "1" },
    swarm: { type: "string" },
    events: { type: "string" },
    minimize: { type: "boolean", default: false },
    twice: { type: "string", default: "50" },
    transcript: { type: "boolean", default: false },
    lines: { type: "string", default: "150" },
    failures: { type: "string", default: "1" },
    unreached: { type: "string" },
    help: { type: "boolean", default: false },
  },
});

const swarm = values.swarm === undefined ? undefined : SWARMS[values.swarm];
const eventsMax = values.events === undefined ? Number.POSITIVE_INFINITY : Number(values.events);

process.exitCode = await main();

async function main(): Promise<number> {
  if (values.help) {
    console.log(HELP);
    return 0;
  }
  if (values.unreached !== undefined) return unreached(values.unreached);
  if (values.swarm !== undefined && !isSwarm(values.swarm, values.tier)) {
    console.error(`There is no swarm ${values.swarm} in tier ${values.tier}.`);
    return 2;
  }
  if (!["1", "2", "3"].includes(values.tier)) {
    console.error(`There is no tier ${values.tier}.`);
    return 2;
  }
  let seeds: Iterable<number>;
  try {
    seeds = chosenSeeds();
  } catch (error) {
    console.error((error as Error).message);
    return 2;
  }
  if (values.tier === "2") return members(seeds);
  if (values.swarm === MODEL_SWARM) {
    const { seed, transcript, failures } = values;
    return modelCommand({ seeds, isSingle: seed !== undefined, transcript, failuresMax: Number(failures) });
  }
  if (values.tier === "3") return takeovers(seeds);
  if (values.script !== undefined) return one(parse(readFileSync(values.script, "utf8")));
  if (values.seed !== undefined) return one(planOf(Number(values.seed), swarm));
  return many(seeds);
}

function unreached(directory: string): number {
  try {
    console.log(reportUnreached(directory, new URL(".", import.meta.url).href));
    return 0;
  } catch (error) {
    console.error((error as Error).message);
    return 2;
  }
}

function chosenSeeds(): Iterable<number> {
  if (values.seed !== undefined && !/^\d+$/.test(values.seed)) throw new RangeError("--seed takes one whole number");
  if (values.fixed && (values.seed ?? values.seeds ?? values.minutes ?? values.script) !== undefined)
    throw new RangeError("--fixed cannot be combined with --seed, --seeds, --minutes or --script");
  const ranges = values.fixed
    ? fixedRanges(values.swarm ?? values.tier)
    : parseRanges(values.seed ?? values.seeds ?? "1..1000");
  if (ranges.length === 0) throw new RangeError(`seeds.txt has no seeds of the swarm ${values.swarm}`);
  const minutes = Number(values.minutes ?? 0);
  if (minutes > 0 && values.quick) throw new RangeError("--quick and --minutes both limit the seeds; use only one");
  if (minutes > 0) return seedsFor(minutes, ranges[0]?.[0] ?? 1);
  return seedsIn(values.quick ? quickRanges(ranges) : ranges);
}

/** Loads the members only when they are asked for, since they need the server, its storage and the tree. */
async function members(seeds: Iterable<number>): Promise<number> {
  const { membersCommand } = await import("./members/command.ts");
  return membersCommand({ ...runOptions(seeds), swarm: MEMBERS_SWARMS.find((name) => name === values.swarm) });
}

async function takeovers(seeds: Iterable<number>): Promise<number> {
  const { takeoverCommand } = await import("./takeover/command.ts");
  return takeoverCommand(runOptions(seeds));
}

function runOptions(seeds: Iterable<number>) {
  return {
    seeds,
    isSingle: values.seed !== undefined,
    twice: Number(values.twice),
    lines: Number(values.lines),
    transcript: values.transcript,
    failuresMax: Number(values.failures),
  };
}

/** Runs one plan. Prints its transcript if the plan fails, or if that was asked for. */
function one(plan: Plan): number {
  const result = run(plan, { eventsMax });
  const { violation } = result;
  if (violation !== undefined) {
    console.log(`seed ${plan.seed} FAILED at ${result.ms} ms: ${violation.rule}: ${violation.message}`);
    report(plan, violation);
    return 1;
  }
  if (values.transcript) showTranscript(plan);
  console.log(`seed ${plan.seed}: ${summary(totalsOf(result))}`);
  return 0;
}

function many(seeds: Iterable<number>): number {
  const twice = Number(values.twice);
  const failuresMax = Number(values.failures);
  const totals: Totals = {
    seeds: 0,
    events: 0,
    commits: 0,
    elections: 0,
    bumps: 0,
    changes: 0,
    snapshots: 0,
    reads: 0,
    failures: 0,
  };
  let printedAtMs = Date.now();
  for (const seed of seeds) {
    const plan = planOf(seed, swarm);
    const again = twice > 0 && seed % twice === 0;
    const result = run(plan, { hash: again, eventsMax });
    add(totals, result);
    let failure: string | undefined;
    if (result.violation !== undefined) failure = `${result.violation.rule}: ${result.violation.message}`;
    else if (again && run(plan, { hash: true, eventsMax }).hash !== result.hash) failure = "two runs differ";
    if (failure !== undefined) {
      totals.failures++;
      console.log(`seed ${seed} FAILED at ${result.ms} ms: ${failure}`);
      console.log(`replay: pnpm simulate --seed ${seed}${swarm === undefined ? "" : ` --swarm "${values.swarm}"`}`);
      if (values.minimize && result.violation !== undefined) report(plan, result.violation);
      if (totals.failures >= failuresMax) break;
    }
    if (Date.now() - printedAtMs >= 10_000) {
      printedAtMs = Date.now();
      console.log(`${summary(totals)}, ${rate(totals)}`);
    }
  }
  console.log(`${summary(totals)}, ${rate(totals)}`);
  return totals.failures === 0 ? 0 : 1;
}

/** Prints a failure with the end of its transcript. If asked for, minimizes the plan first, and writes it to a file. */
function report(plan: Plan, violation: Violation): void {
  if (!values.minimize) {
    showTranscript(plan);
    return;
  }
  const { plan: shown, runs } = minimize(plan, violation.rule);
  console.log(`cut down in ${runs} runs: ${plan.faults.length} faults to ${shown.faults.length}`);
  showTranscript(shown);
  const last = run(shown).violation ?? violation;
  const message = last.message.split("\n");
  const text = print(shown, [`Seed ${plan.seed}. ${last.rule}: ${message[0]}`]);
  const file = join(tmpdir(), `simulate-${plan.seed}.txt`);
  writeFileSync(file, text);
  console.log(`\n${text}\n${last.rule}: ${last.message}\nThe plan is in ${file}; replay it with --script ${file}`);
}

function showTranscript(plan: Plan): void {
  const lines: string[] = [];
  run(plan, { trace: (line) => lines.push(line) });
  const count = Number(values.lines);
  if (count === 0) return;
  if (lines.length > count) console.log(`… ${lines.length - count} lines before`);
  console.log(lines.slice(-count).join("\n"));
}

function totalsOf(result: Result): Totals {
  const { events, commits, elections, bumps, changes, snapshots, reads } = result;
  return { seeds: 1, events, commits, elections, bumps, changes, snapshots, reads, failures: 0 };
}

function add(totals: Totals, result: Result): void {
  for (const [key, value] of Object.entries(totalsOf(result))) totals[key as keyof Totals] += value;
}

function summary(totals: Totals): string {
  const { seeds, events, commits, elections, bumps, changes, snapshots, reads, failures } = totals;
  return (
    `${seeds} seeds, ${events} events, ${commits} commits, ${elections} elections (${bumps} bumps), ` +
    `${changes} changes of members, ${snapshots} snapshots, ${reads} reads, ${failures} failures`
  );
}

function rate({ events }: Totals): string {
  const { user, system } = process.cpuUsage();
  const seconds = Math.max(0.001, (user + system) / 1e6);
  return `${Math.round(events / seconds / 1000)}k events/s of processor time`;
}
