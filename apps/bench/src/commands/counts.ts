/** `counts`: what each server does for one write, beside the floor. */
import { readFlags, someOf, text, whether, wholeNumber } from "@rookery/testkit/flags";
import { git } from "@rookery/testkit/history";
import { type Counts, METRICS, type RoleCounts, SYSTEM_CALLS } from "../measure/count-verdict.ts";
import { COUNTABLE_FLOOR, COUNTING, countable, countWrites } from "../measure/counting.ts";
import { needStrace } from "../measure/meters.ts";
import { buildOf } from "../peers/builds.ts";
import { commitOf } from "../peers/revision.ts";
import { rookery } from "../peers/servers.ts";
import { amount, layOut } from "../report/comparison.ts";
import { progress } from "../report/progress.ts";
import { describeMachine, machine } from "../system/machine.ts";

export const COUNTS_FLAGS = {
  servers: someOf("sizes of the ensemble", ["1", "3"]),
  warm: wholeNumber("writes before anything is counted", COUNTING.warm, 0, 1_000_000),
  writes: wholeNumber("writes in each of the four phases", COUNTING.writes, 100, 20_000),
  against: text("commit to count in place of the floor", "commit"),
  data: text("directory for the servers' data (the system's temporary directory)", "directory"),
  json: whether("print one JSON line instead of a table"),
};

/** A system call that is rarer than this on every server has no row of its own. */
const CALLS_SHOWN_MIN = 0.05;

export async function counts(words: readonly string[]): Promise<number> {
  const options = readFlags(words, COUNTS_FLAGS);
  await needStrace();
  const { against, warm, writes } = options;
  const other =
    against === undefined ? COUNTABLE_FLOOR : countable(rookery(await buildOf(await commitOf(git, against)), against));
  const [ours, reference] = [{}, {}];
  for (const size of options.servers.map((word) => Number(word) as 1 | 3)) {
    for (const [side, results] of [
      [countable(rookery()), ours],
      [other, reference],
    ] as const) {
      progress(`counting: ${side.name}, ${size === 1 ? "one server" : "three servers"}`);
      Object.assign(results, ...(await countWrites([side], size, options)));
    }
  }
  process.stdout.write(
    options.json
      ? `${JSON.stringify({ machine: machine(), against: other.name, warm, writes, ours, reference })}\n`
      : `\n${countsTable(`Per write: Rookery (${other.name})`, ours, reference)}\n` +
          `One writer; ${writes} writes for each count, after ${warm}.\n${describeMachine()}\n`,
  );
  return 0;
}

/** A column for each role. The reference's counts are in parentheses. */
export function countsTable(title: string, ours: RoleCounts, reference: RoleCounts): string {
  const roles = Object.keys(ours);
  const row = (name: string, of: (counts: Counts) => number) => [
    name,
    ...roles.map((role) => `${amount(of(ours[role] as Counts))} (${amount(of(reference[role] as Counts))})`),
  ];
  const frequent = [...Object.values(ours), ...Object.values(reference)].flatMap(({ calls }) =>
    Object.entries(calls).flatMap(([name, count]) => (count >= CALLS_SHOWN_MIN ? [name] : [])),
  );
  const byName = [...new Set(frequent)].sort().map((name) => row(`  ${name}`, ({ calls }) => calls[name] ?? 0));
  const rows = METRICS.flatMap((metric) => [row(metric.name, metric.of), ...(metric === SYSTEM_CALLS ? byName : [])]);
  return layOut([[title, ...roles], ...rows]);
}
