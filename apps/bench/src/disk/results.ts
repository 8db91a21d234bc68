/** The results of `disk` as a table, and its verdict. */
import { amount, layOut } from "../report/comparison.ts";
import type { PhaseResult } from "./phase.ts";

export type Step = { readonly name: string } & Partial<PhaseResult & Record<"firstWriteMs" | "diskMib", number>>;

export interface PeerResult {
  readonly peer: string;
  readonly steps: readonly Step[];
  /** Why it did not finish its steps. */
  readonly failure?: string;
}

type Metric = Exclude<keyof Step, "name">;

const INCIDENTS = ["elections", "disconnects", "errors"] as const;
const LABELS: readonly (readonly [Metric, string])[] = [
  ["diskMib", "MiB on disk"],
  ["perSecond", "requests a second"],
  ["pauseMs", "longest pause, ms"],
  ["p50Ms", "p50, ms"],
  ["p99Ms", "p99, ms"],
  ["diskWrites", "disk writes per request"],
  ["diskReads", "disk reads per request"],
  ["writtenBytes", "bytes written per request"],
  ["readBytes", "bytes read per request"],
  ["cpuUs", "CPU per request, µs"],
  ["firstWriteMs", "first write, ms"],
];

/** One column for each peer. */
export function tableOf(results: readonly PeerResult[]): string {
  const names = new Set(results.flatMap(({ steps }) => steps.map(({ name }) => name)));
  const rows = [...names].flatMap((name) => {
    const steps = results.map((result) => result.steps.find((step) => step.name === name));
    const metrics = LABELS.filter(([metric]) => steps.some((step) => step?.[metric]));
    return [[name], ...metrics.map(([metric, label]) => [`  ${label}`, ...steps.map((step) => cell(step?.[metric]))])];
  });
  return layOut([["", ...results.map(({ peer }) => peer)], ...rows]);
}

export function describeStep(step: Step): string {
  const metrics = LABELS.filter(([metric]) => step[metric]).map(([metric, label]) => `${label} ${cell(step[metric])}`);
  return `${step.name}: ${metrics.join("; ")}`;
}

/** One line for each incident, and for a failure. */
export function incidentsOf({ peer, steps, failure }: PeerResult): string[] {
  const counted = steps.flatMap((step) =>
    INCIDENTS.filter((kind) => step[kind]).map((kind) => `${step.name}: ${kind}: ${step[kind]}`),
  );
  return [...counted, ...(failure === undefined ? [] : [failure])].map((line) => `${peer}: ${line}`);
}

/** Only the last peer is judged. The others are there to compare it with. */
export function hasFailed(results: readonly PeerResult[]): boolean {
  return results.slice(-1).flatMap(incidentsOf).length > 0;
}

function cell(value: number | undefined): string {
  if (value === undefined || !Number.isFinite(value)) return "–";
  return value < 1 ? value.toFixed(3) : amount(value);
}
