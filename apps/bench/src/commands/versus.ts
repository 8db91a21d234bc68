/** `versus`: Apache ZooKeeper and Rookery side by side, or any two others, and a comparison of their results. */
import { readFlags, seconds, someOf, text, UsageError, whether, wholeNumber } from "@rookery/testkit/flags";
import { CASES, type Case, WORKLOADS } from "../load/cases.ts";
import type { Report } from "../measure/tally.ts";
import { type RoleCpu, type Run, type Side, STEADY_SECONDS_MAX, takeTurns } from "../measure/turns.ts";
import { warmUpCell } from "../measure/warm-up.ts";
import type { Peer } from "../peers/peer.ts";
import { PEERS_HELP, peerOf } from "../peers/peers.ts";
import { useTls } from "../peers/secure.ts";
import { type Figure, figureRows, layOut, timesBetter } from "../report/comparison.ts";
import { describeMachine, machine } from "../system/machine.ts";
import { DELAY_FLAG, describeDelay, withPeerDelay } from "../system/peer-delay.ts";
import { type CpuTime, makeDirectory } from "../system/processes.ts";
import { SlowDisk } from "../system/slow-disk.ts";

export const VERSUS_FLAGS = {
  servers: wholeNumber("servers of each kind: 1, or an ensemble of so many", 1, 1, 9),
  rounds: wholeNumber("runs of each case on each server", 3, 1, 99),
  seconds: seconds("seconds that count in each run", 5, 1),
  warm: seconds("seconds of load before that", 2, 0),
  steady: seconds("longest warm-up of a side for a case; it ends when throughput is steady", STEADY_SECONDS_MAX, 0),
  settle: seconds("seconds of rest after each run", 1, 0),
  against: text(`${PEERS_HELP} (zookeeper)`, "peer"),
  with: text("the same, for Rookery's side (rookery: this work tree)", "peer"),
  cases: someOf(`which of ${Object.keys(WORKLOADS).join(", ")}`, Object.keys(WORKLOADS), Object.keys(CASES)),
  size: wholeNumber("bytes of a value", 128, 0, 1_000_000),
  keys: wholeNumber("znodes read and written", 1000, 1, 10_000_000),
  heap: text("ZooKeeper's -Xmx, or default for the JVM's own choice (1000m, as zkServer.sh)", "size"),
  generator: text("another generator to use: takes -h -c -d -t -w -r -s -k, prints the same JSON", "path"),
  data: text("directory for both servers' data (the system's temporary directory)", "directory"),
  flush: wholeNumber(
    "microseconds of a flush, on a disk that is made for the run; 0: the disk of --data",
    0,
    0,
    100_000,
  ),
  iops: wholeNumber("reads and writes a second of the disk of --flush; 0: no limit", 0, 0, 1_000_000),
  delay: DELAY_FLAG,
  control: whether("ZooKeeper in Rookery's place as well: what the comparison makes of two that are the same"),
  tls: whether("all over TLS, with certificates of clients; ZooKeeper with Netty and OpenSSL"),
  json: whether("print one JSON line instead of a table"),
};

type Options = ReturnType<typeof readVersusFlags>;

export async function versus(words: readonly string[]): Promise<number> {
  const options = readVersusFlags(words);
  if (options.delay > 0 && [options.against, options.with].some((word) => word?.includes(":")))
    throw new UsageError("--delay applies to servers that the benchmark starts, not to host:port");
  if (options.tls) await useTls();
  const cases = options.cases.flatMap((name) => WORKLOADS[name] as readonly Case[]);
  const reference = await peerOf(options.against ?? "zookeeper", options.heap ?? "1000m");
  const ours = options.control ? reference : await peerOf(options.with ?? "rookery", options.heap ?? "1000m");
  return withPeerDelay(options.delay, (delayed) =>
    compare(options, cases, { reference: delayed(reference), ours: delayed(ours) }),
  );
}

async function compare(
  options: Options,
  cases: readonly Case[],
  subjects: Readonly<Record<Side, Peer>>,
): Promise<number> {
  const data = options.flush > 0 ? directoryOnSlowDisk(options) : options.data;
  const runs = await takeTurns({ ...options, data }, cases, subjects);
  report(options, subjects, runs);
  return runs.some((run) => run.report.errors > 0) ? 1 : 0;
}

function directoryOnSlowDisk({ flush, iops }: Options): string {
  const disk = new SlowDisk(makeDirectory(undefined));
  disk.limit({ latencyUs: flush, iops, megabytesPerSecond: 0 });
  return disk.directory;
}

function readVersusFlags(words: readonly string[]) {
  return readFlags(words, VERSUS_FLAGS);
}

/** Operations first, then the latency of what the case consists of. */
function figuresOf(name: string, runs: readonly Run[]): readonly Figure[] {
  const first = runs.find(({ report }) => report.ops_per_s > 0);
  if (first === undefined) return [];
  const of = (read: (report: Report) => number) => ({
    reference: runs.filter(({ side }) => side === "reference").map(({ report }) => read(report)),
    ours: runs.filter(({ side }) => side === "ours").map(({ report }) => read(report)),
  });
  const { reads_per_s, writes_per_s } = first.report;
  const both = reads_per_s > 0 && writes_per_s > 0;
  const figures: Figure[] = [{ name, unit: "ops/s", better: "more", ...of((report) => report.ops_per_s) }];
  if (reads_per_s > 0) {
    const unit = both ? "p99 of reads, ms" : "p99, ms";
    figures.push({ name, unit, better: "less", ...of((report) => report.read_us.p99 / 1000) });
  }
  if (writes_per_s > 0) {
    const unit = both ? "p99 of writes, ms" : "p99, ms";
    figures.push({ name, unit, better: "less", ...of((report) => report.write_us.p99 / 1000) });
  }
  return [...figures, ...cpuFigures(name, runs)];
}

/** Of all servers together, then of one in each role: its CPU time for an operation of the whole load. */
function cpuFigures(name: string, runs: readonly Run[]): readonly Figure[] {
  if (runs.some(({ cpu }) => cpu.length === 0)) return [];
  const figure = (unit: string, read: (cpu: readonly RoleCpu[]) => number): Figure => {
    const of = (side: Side) => runs.filter((run) => run.side === side).map(({ cpu }) => read(cpu));
    return { name, unit, better: "less", reference: of("reference"), ours: of("ours") };
  };
  const sum = (cpu: readonly RoleCpu[], read: (time: CpuTime) => number) =>
    cpu.reduce((total, time) => total + read(time), 0);
  const roles = [...new Set(runs.flatMap(({ cpu }) => cpu.map(({ role }) => role)))];
  const each = (role: string) => (cpu: readonly RoleCpu[]) => {
    const those = cpu.filter((time) => time.role === role);
    return sum(those, ({ user, system }) => user + system) / those.length;
  };
  return [
    figure("CPU per operation, µs", (cpu) => sum(cpu, ({ user, system }) => user + system)),
    figure("  of it user", (cpu) => sum(cpu, ({ user }) => user)),
    figure("  of it system", (cpu) => sum(cpu, ({ system }) => system)),
    ...(roles.length > 1
      ? roles.sort().map((role) => figure(role === "leader" ? "  the leader" : `  each ${role}`, each(role)))
      : []),
  ];
}

function figuresOfAll(runs: readonly Run[]): readonly Figure[] {
  const names = [...new Set(runs.map((run) => run.case))];
  return names.flatMap((name) =>
    figuresOf(
      name,
      runs.filter((run) => run.case === name),
    ),
  );
}

function report(options: Options, subjects: Readonly<Record<Side, Peer>>, runs: readonly Run[]): void {
  const figures = figuresOfAll(runs);
  const { servers, rounds, seconds, warm, size, keys } = options;
  if (options.json) {
    const compared = { reference: subjects.reference.name, ours: subjects.ours.name };
    const ratios = figures.map((figure) => ({ ...figure, timesBetter: timesBetter(figure) }));
    const { delay: delayMs, generator = "own" } = options;
    const settings = { servers, rounds, seconds, warm, size, keys, delayMs, generator };
    process.stdout.write(`${JSON.stringify({ machine: machine(), compared, settings, figures: ratios, runs })}\n`);
    return;
  }
  const heading = ["", subjects.reference.name, subjects.ours.name, "times better"];
  process.stdout.write(
    `\n${layOut([heading, ...figureRows(figures)])}\n` +
      `${servers === 1 ? "Standalone" : `Ensembles of ${servers}`}${options.tls ? ", over TLS" : ""}. Medians of ${rounds} (least–most), ${seconds} s each after ${warm} s; ${size}-byte values, ${keys.toLocaleString("en-US")} znodes.\n` +
      `${describeWarmUps(subjects, runs)}${describeIdle(subjects, runs)}${describeDelay(options.delay)}${describeMachine()}\n`,
  );
  for (const { case: name, side, report } of runs) {
    if (report.errors === 0) continue;
    const which = Object.keys(report.errors_by_name ?? {}).join(", ");
    process.stdout.write(`${report.errors} errors: ${name}, ${subjects[side].name}${which && `: ${which}`}\n`);
  }
}

function describeWarmUps(subjects: Readonly<Record<Side, Peer>>, runs: readonly Run[]): string {
  const of = (side: Side) => {
    const byCase = new Map(runs.filter((run) => run.side === side).map((run) => [run.case, warmUpCell(run.warmUp)]));
    return `${subjects[side].name} ${[...byCase.values()].join(", ")}`;
  };
  return `Seconds of warm-up for each case (+: still rising): ${of("reference")}; ${of("ours")}.\n`;
}

/** What the side that was not asked took from the one that was: if it is much, the comparison is not a fair one. */
function describeIdle(subjects: Readonly<Record<Side, Peer>>, runs: readonly Run[]): string {
  const idle = (side: Side) => {
    const cores = runs.filter((run) => run.side !== side).flatMap((run) => run.idleCores ?? []);
    return cores.length === 0 ? [] : [`${subjects[side].name} ${(Math.max(...cores) * 100).toFixed(1)} %`];
  };
  const said = [...idle("reference"), ...idle("ours")];
  return said.length === 0 ? "" : `Of a core, while not asked, at most: ${said.join(", ")}.\n`;
}
