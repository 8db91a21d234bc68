/** The recorded results, from which the manual's tables, its chart and the README's figures are generated. */
import type { Figure } from "../measure/figures.ts";
import type { machine } from "../system/machine.ts";

/** The parts of the published measurement: the command of each, and about how many minutes it takes on two cores. */
export const PARTS = {
  standalone: ["requests --servers 1 --cases writes,single,mixed,reads,one", 8],
  ensemble: ["requests --servers 3 --cases writes,single,one,paced,idle,sessions", 13],
  zones: ["requests --servers 3 --delay 1 --cases single,one", 8],
  tls: ["requests --servers 1 --tls --cases writes,single", 5],
  disk: ["disk", 14],
  beyondMemory: ["disk --peers rookery --memory 512 --size 1000 --seconds 5", 6],
  failover: ["failover", 4],
  fleet: ["fleet --starts 3 --scenarios solr,clickhouse-replicas,tls-storm,flood-large --warm 10 --steady 90", 28],
  memory: ["memory", 4],
  locks: ["locks --etcd --steady 60", 20],
  zoneLocks: ["locks --delay 1 --steady 60", 15],
  node: ["locks --node --steady 30", 8],
  breadth: ["breadth", 26],
} as const;

export interface Measurement {
  /** The arguments of `pnpm bench`. */
  readonly command: string;
  /** What `rookery --version` printed. */
  readonly build: string;
  readonly machine: Partial<ReturnType<typeof machine>>;
  readonly figures: readonly Figure[];
}

export type PartName = keyof typeof PARTS;
export type Results = Readonly<Partial<Record<PartName, Measurement>>>;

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
