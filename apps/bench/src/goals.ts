/** `goals`: how far Rookery is ahead of Apache ZooKeeper in the cases that have a goal, on one server and on three. */
import { readFlags, seconds, text, whether, wholeNumber } from "@rookery/testkit/flags";
import { CASES, type Case } from "./cases.ts";
import { amount, layOut, median, times } from "./comparison.ts";
import { describeMachine, machine } from "./machine.ts";
import { peerOf } from "./peers.ts";
import { type Run, type Side, takeTurns } from "./turns.ts";

interface Goal {
  readonly servers: 1 | 3;
  readonly what: Case;
  /** How many times ZooKeeper's operations a second are wanted. */
  readonly more: number;
  /** How many times less CPU time for an operation is wanted, over all servers. */
  readonly leaner?: number;
}

const GOALS: readonly Goal[] = [
  { servers: 1, what: CASES.reads, more: 8 },
  { servers: 1, what: CASES.writes, more: 4, leaner: 6 },
  { servers: 1, what: CASES.single, more: 1.6 },
  { servers: 1, what: CASES.mixed, more: 5 },
  { servers: 3, what: CASES.writes, more: 4 },
  { servers: 3, what: CASES.single, more: 2.5 },
];

export const GOALS_FLAGS = {
  rounds: wholeNumber("runs of each case on each server", 3, 1, 99),
  seconds: seconds("seconds that count in each run", 4, 1),
  data: text("folder for all servers' data (the system's temporary folder)", "folder"),
  json: whether("print one JSON line instead of a table"),
};

const WARM_SECONDS = 2;
const SETTLE_SECONDS = 0.5;

interface Outcome {
  readonly goal: Goal;
  readonly runs: readonly Run[];
}

export async function goals(words: readonly string[]): Promise<number> {
  const options = readFlags(words, GOALS_FLAGS);
  const subjects = { reference: await peerOf("zookeeper", "1000m"), ours: await peerOf("rookery", "1000m") };
  const outcomes: Outcome[] = [];
  for (const servers of [1, 3] as const) {
    const wanted = GOALS.filter((goal) => goal.servers === servers);
    const turns = { ...options, servers, warm: WARM_SECONDS, settle: SETTLE_SECONDS, size: 128, keys: 1000 };
    const runs = await takeTurns(
      { ...turns, generator: undefined },
      wanted.map(({ what }) => what),
      subjects,
    );
    for (const goal of wanted) outcomes.push({ goal, runs: runs.filter((run) => run.case === goal.what.name) });
  }
  const rows = outcomes.map(measured);
  if (options.json) {
    process.stdout.write(`${JSON.stringify({ machine: machine(), goals: rows })}\n`);
  } else {
    const heading = ["", "ops/s", "times more", "goal", "CPU, µs", "times less", "goal", "p99, ms", "times less"];
    process.stdout.write(
      `\n${layOut([heading, ...rows.map(rowOf)])}\n` +
        `${subjects.reference.name} → ${subjects.ours.name}: medians of ${options.rounds}. CPU time is for an operation, over all servers.\n` +
        `${describeMachine()}\n`,
    );
  }
  return outcomes.some(({ runs }) => runs.some(({ report }) => report.errors > 0)) ? 1 : 0;
}

interface Pair {
  readonly reference: number;
  readonly ours: number;
}

interface Measured {
  readonly name: string;
  readonly operations: Pair;
  readonly cpuUs: Pair;
  readonly p99Ms: Pair;
  readonly more: number;
  readonly leaner: number | undefined;
}

function measured({ goal: { servers, what, more, leaner }, runs }: Outcome): Measured {
  const pair = (read: (run: Run) => number): Pair => {
    const of = (side: Side) => median(runs.filter((run) => run.side === side).map(read));
    return { reference: of("reference"), ours: of("ours") };
  };
  return {
    name: `${servers === 1 ? "one server" : "three servers"}, ${what.name}`,
    operations: pair(({ report }) => report.ops_per_s),
    cpuUs: pair(({ cpu }) => cpu.reduce((sum, { user, system }) => sum + user + system, 0)),
    p99Ms: pair(({ report }) => Math.max(report.read_us.p99, report.write_us.p99) / 1000),
    more,
    leaner,
  };
}

function rowOf({ name, operations, cpuUs, p99Ms, more, leaner }: Measured): readonly string[] {
  const change = ({ reference, ours }: Pair) => `${amount(reference)} → ${amount(ours)}`;
  return [
    name,
    change(operations),
    times(operations.ours / operations.reference),
    `${more}`,
    change(cpuUs),
    times(cpuUs.reference / cpuUs.ours),
    leaner === undefined ? "" : `${leaner}`,
    change(p99Ms),
    times(p99Ms.reference / p99Ms.ours),
  ];
}
