/** The results of a scenario, and the summary of all, as text. */
import { type Column, type Reading, readingsOf } from "../measure/figures.ts";
import { amount, count, layOut } from "../report/table.ts";
import { COLD_SHARE } from "../system/usage.ts";
import { INCIDENTS, type Incidents, totalOf } from "./incidents.ts";
import type { Result } from "./job.ts";
import { describeScenario, type Scenario } from "./scenario.ts";
import { areServersStarved, isStarved } from "./starvation.ts";
import type { Outcome, Verdict } from "./verdict.ts";

export interface Comparison {
  readonly scenario: Scenario;
  readonly zookeeper: Outcome;
  readonly rookery: Outcome;
  readonly verdict: Verdict;
}

interface Cell {
  readonly text: string;
  /** Absent where a ratio would say nothing. */
  readonly value?: number;
}

export function scenarioTable({ scenario, zookeeper, rookery, verdict }: Comparison): string {
  const sides = Object.entries({ ZooKeeper: zookeeper, Rookery: rookery }).flatMap(([name, result]) =>
    typeof result === "object" ? [{ name, result, cells: cellsOf(result) }] : [],
  );
  const isComplete = sides.every(({ result }) => result.incidents.stalls === 0);
  const rows = [...new Set(sides.flatMap(({ cells }) => [...cells.keys()]))].map((label) => {
    const cells = sides.map(({ cells }) => cells.get(label));
    const [theirs, ours] = cells.map((cell) => cell?.value);
    const ratio = isComplete && theirs && ours !== undefined ? (ours / theirs).toFixed(2) : "";
    return [`  ${label}`, ...cells.map((cell) => cell?.text ?? "–"), ratio];
  });
  const header = ["", ...sides.map(({ name }) => name), sides.length === 2 ? "Rookery ÷ ZooKeeper" : ""];
  const notes = sides.flatMap(({ name, result }) => {
    const starved = isStarved(result.generator, scenario.sessionTimeoutMs) ? ["the generator was starved"] : [];
    if (areServersStarved(result.cpu)) starved.push("the servers were starved");
    return [...starved, ...result.details].map((note) => `  ${name}: ${note}\n`);
  });
  const title = `${scenario.name}: ${scenario.about}\n${describeScenario(scenario)}\n`;
  return `\n${title}${layOut([header, ...rows])}${notes.join("")}  ${verdict.type}: ${verdict.reason}\n`;
}

const COLUMNS: readonly Column<Result>[] = [
  ["incidents", "less", ({ incidents, warmUpIncidents }) => totalOf(incidents) - warmUpIncidents],
  ["requests/s", "more", ({ steady }) => steady?.perSecond],
  ["CPU time per request, µs", "less", ({ steady }) => steady?.processUs],
  // Only without a load are the steps the same work for both systems.
  ["CPU time, s", "less", ({ cpu, steady }) => (steady ? undefined : cpu.processMs / 1000)],
  ["busiest thread, s", "less", ({ cpu, steady }) => (steady ? undefined : cpu.busiestThreadMs / 1000)],
  ["recovery, s", "less", ({ steps }) => steps.find(({ step }) => step.endsWith(" leader"))?.seconds ?? undefined],
  ["slowest quiet request, ms", "less", (result) => Math.max(result.slowestReadMs, result.slowestWriteMs)],
];

/** None unless both systems have a result. A run that stalled has skipped steps, so only its incidents compare. */
export function readingsOfScenario({ scenario, zookeeper, rookery }: Comparison): Reading[] {
  if (typeof zookeeper !== "object" || typeof rookery !== "object") return [];
  const isCold = zookeeper.cpu.compilerShare > COLD_SHARE;
  const columns = zookeeper.incidents.stalls + rookery.incidents.stalls > 0 ? COLUMNS.slice(0, 1) : COLUMNS;
  return readingsOf(scenario.name, [zookeeper, rookery], columns).map((reading) => ({ ...reading, isCold }));
}

export function summary(comparisons: readonly Comparison[]): string {
  const width = Math.max(...comparisons.map(({ scenario }) => scenario.name.length));
  const lines = comparisons.map(
    ({ scenario, verdict }) => `${scenario.name.padEnd(width)}  ${verdict.type}: ${verdict.reason.split("\n")[0]}\n`,
  );
  return `\n${lines.join("")}`;
}

function cellsOf(result: Result): ReadonlyMap<string, Cell> {
  const { cpu, generator, steady } = result;
  const plain = (value: number): Cell => ({ text: amount(value), value });
  const cost = (value: number, compilerShare: number): Cell =>
    compilerShare > COLD_SHARE ? { text: `${amount(value)} (cold)` } : plain(value);
  const percent = (share: number) => `${Math.round(share * 100)} %`;
  const cells = new Map<string, Cell>();
  for (const [kind, label] of Object.entries(INCIDENTS)) {
    cells.set(label, { text: count(result.incidents[kind as keyof Incidents]) });
  }
  cells.set("incidents before the steps", { text: count(result.warmUpIncidents) });
  cells.set("disconnects by the scenario", { text: count(result.expectedDisconnects) });
  cells.set("failed connection attempts", { text: count(result.failedAttempts) });
  cells.set("set-up, s", plain(result.setUpSeconds));
  for (const [index, { step, seconds }] of result.steps.entries()) {
    cells.set(`time to converge ${index + 1}: ${step}, s`, seconds === null ? { text: "–" } : plain(seconds));
  }
  if (result.loadPerSecond > 0) cells.set("load through all steps, requests/s", plain(result.loadPerSecond));
  if (steady !== undefined) {
    cells.set("steady load, requests/s", plain(steady.perSecond));
    cells.set("  CPU time per request, µs", cost(steady.processUs, cpu.compilerShare));
    cells.set("  of the busiest thread, µs", cost(steady.busiestThreadUs, cpu.compilerShare));
  }
  cells.set("slowest quiet read, ms", plain(result.slowestReadMs));
  cells.set("slowest quiet write, ms", plain(result.slowestWriteMs));
  cells.set("peak anonymous memory, MiB", plain(result.anonymousMib));
  cells.set("peak resident memory, MiB", plain(result.residentMib));
  // Under a load, the steps are no fixed amount of work.
  const total = (ms: number) =>
    result.loadPerSecond > 0 ? { text: amount(ms / 1000) } : cost(ms / 1000, cpu.compilerShare);
  cells.set("CPU time of all servers, s", total(cpu.processMs));
  cells.set("CPU time of the busiest thread, s", total(cpu.busiestThreadMs));
  cells.set("  its wait for a core, s", { text: amount(cpu.busiestThreadWaitMs / 1000) });
  for (const { shape, processUs, busiestThreadUs, compilerShare } of result.readerCosts) {
    cells.set(`CPU per reader of ${shape}, µs`, cost(processUs, compilerShare));
    cells.set(`  busiest thread, ${shape}`, cost(busiestThreadUs, compilerShare));
  }
  cells.set("generator: running, waiting for a core", {
    text: `${percent(generator.runShare)}, ${percent(generator.waitShare)}`,
  });
  cells.set("generator: longest delay, ms", { text: amount(generator.longestDelayMs) });
  return cells;
}
