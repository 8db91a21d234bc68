/** The recorded results, from which the manual's tables, its chart and the README's figures are generated. */
import { type Figure, type Samples, timesBetter } from "../report/comparison.ts";
import type { machine } from "../system/machine.ts";

/** `reference` is ZooKeeper's. */
export interface Recorded extends Figure {
  readonly etcd?: Samples;
  /** ZooKeeper's warm-up had not finished, so a win over it proves nothing. */
  readonly isCold?: true;
}

export interface Measurement {
  /** The arguments of `pnpm bench`. */
  readonly command: string;
  /** What `rookery --version` printed. */
  readonly build: string;
  readonly machine: Partial<ReturnType<typeof machine>>;
  readonly figures: readonly Recorded[];
}

export type PartName = "throughput" | "disk" | "failover" | "fleet" | "memory" | "locks" | "zones" | "tls";
export type Results = Readonly<Partial<Record<PartName, Measurement>>>;

/** The units by which the README and the chart find their figures. */
export const OPERATIONS = "Operations/s";
export const CPU_SECONDS = "CPU time, s";
export const CPU_PER_REQUEST = "CPU per request, µs";
export const INCIDENTS = "Incidents";

/** Two runs of the same load have differed by this factor, so a smaller one shows no difference. */
export const NOISE = 1.4;

export function outcomeOf(figure: Recorded): "win" | "loss" | "unclear" {
  const ratio = timesBetter(figure) ?? ratioWithZero(figure);
  if (ratio < 1 / NOISE) return "loss";
  return ratio > NOISE && !figure.isCold ? "win" : "unclear";
}

/** For counts, such as disconnects: none is better than any. */
function ratioWithZero({ better, reference, ours }: Figure): number {
  const [theirs, own] = [reference, ours].map((samples) => samples.some((value) => value > 0));
  if (theirs === own) return 1;
  return own === (better === "more") ? Number.POSITIVE_INFINITY : 0;
}

/** One line for each figure, with six significant digits, so that a diff of two measurements can be read. */
export function serialize(results: Results): string {
  const rounded = (_key: string, value: unknown) => (typeof value === "number" ? Number(value.toPrecision(6)) : value);
  const parts = Object.entries(results).map(([name, { figures, ...about }]) => {
    const fields = Object.entries(about).map(([key, value]) => `    "${key}": ${JSON.stringify(value)},\n`);
    const lines = figures.map((figure) => `      ${JSON.stringify(figure, rounded)}`);
    return `  "${name}": {\n${fields.join("")}    "figures": [\n${lines.join(",\n")}\n    ]\n  }`;
  });
  return `{\n${parts.join(",\n")}\n}\n`;
}
