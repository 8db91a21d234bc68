/** The generated parts of the benchmarks page and of the README. */
import { amount, median, type Samples, spread } from "../report/comparison.ts";
import { chartOf } from "./chart.ts";
import {
  CPU_PER_REQUEST,
  CPU_SECONDS,
  INCIDENTS,
  type Measurement,
  OPERATIONS,
  outcomeOf,
  type PartName,
  type Recorded,
  type Results,
} from "./results.ts";

/** Paths are relative to the repository's root. */
export const RESULTS_FILE = "apps/docs/results.json";

/** The content that each file must have for these results, by its path. */
export function pagesOf(results: Results, read: (path: string) => string): ReadonlyMap<string, string> {
  const pages = ["apps/docs/pages/benchmarks.md", "README.md"];
  return new Map([
    ...pages.map((path) => [path, withResults(read(path), results)] as const),
    ["apps/docs/pages/benchmarks.svg", chartOf(results)],
  ]);
}

const LAYOUTS: Readonly<Record<PartName, (figures: readonly Recorded[]) => string>> = {
  throughput: grid,
  tls: grid,
  zones: grid,
  disk: grid,
  fleet: grid,
  failover: list,
  memory: list,
  locks: list,
};

/** Replaces what stands between each `<!-- results: NAME -->` and the next `<!-- end -->`. */
export function withResults(page: string, results: Results): string {
  const section = (name: string): string => {
    if (name === "summary") return summary(results);
    if (name === "method") return method(results);
    if (!Object.hasOwn(LAYOUTS, name)) throw new Error(`unknown results "${name}"`);
    const part = results[name as PartName];
    if (part === undefined) return "Not measured yet.";
    return `${LAYOUTS[name as PartName](part.figures)}\n\n\`pnpm bench ${part.command}\``;
  };
  return page.replace(
    /<!-- results: (\w+) -->\n[\s\S]*?<!-- end -->/g,
    (_, name: string) => `<!-- results: ${name} -->\n\n${section(name)}\n\n<!-- end -->`,
  );
}

/** A row for each load, and a column for each unit. */
function grid(figures: readonly Recorded[]): string {
  const units = unique(figures.map(({ unit }) => unit));
  const rows = unique(figures.map(({ name }) => name)).map((name) => {
    const row = figures.filter((figure) => figure.name === name);
    const cells = units.map((unit) => row.find((figure) => figure.unit === unit));
    return [labelOf(name, row), ...cells.map((figure) => (figure ? marked(change(figure), figure) : ""))];
  });
  return table(["", ...units], rows);
}

/** A row for each figure, and a column for each system. */
function list(figures: readonly Recorded[]): string {
  const hasEtcd = figures.some(({ etcd }) => etcd);
  const cell = (samples: Samples) => withoutZeroDecimals(spread(samples));
  return table(
    ["", "ZooKeeper", ...(hasEtcd ? ["etcd"] : []), "Rookery"],
    figures.map((figure) => [
      labelOf(`${figure.name}: ${figure.unit}`, [figure]),
      cell(figure.reference),
      ...(hasEtcd ? [figure.etcd ? cell(figure.etcd) : ""] : []),
      marked(cell(figure.ours), figure),
    ]),
  );
}

type Headline = readonly [text: string, part: PartName, name: string, unit: string];

/** Each appears in the summary whatever its result. After a measurement, only a loss may be added. */
const HEADLINES: readonly Headline[] = [
  ["Many writers on three servers", "throughput", "three servers, pipelined writes", OPERATIONS],
  ["Mostly reads, on one server", "throughput", "one server, mixed, 90 % reads", OPERATIONS],
  ["One writer on three servers", "throughput", "three servers, one writer", OPERATIONS],
  ["One writer across availability zones", "zones", "three servers, one writer", OPERATIONS],
  ["Writes to a large tree on a slow disk", "disk", "writes, full speed", OPERATIONS],
  ["Writing values of 500 KB", "fleet", "flood-large", "Load, requests/s"],
  ["ClickHouse's writes", "fleet", "clickhouse", "Load, requests/s"],
  ["Recovery from a leader's restart, while ClickHouse writes", "fleet", "clickhouse", "Recovery, s"],
  ["16 clients competing for a lock", "locks", "16 contenders", "handovers/s"],
  ["Pause when the leader is killed", "failover", "leader killed", "first write acknowledged after, ms"],
  ["Restart with a million znodes", "memory", "restart", "first reply after, s"],
  ["Delay of a watch event", "locks", "write to watch event", "p50, ms"],
  ["CPU time for 1,000 Solr clients", "fleet", "solr", CPU_SECONDS],
  ["CPU time per ClickHouse write", "fleet", "clickhouse", CPU_PER_REQUEST],
  ["CPU time to list 1,000 children", "fleet", "busy-storm", CPU_PER_REQUEST],
  ["Write latency (p99) while 1,500 clients reconnect", "fleet", "busy-storm", "Quiet writes, p99, ms"],
  ["Write latency (p99) beside 1,000 Solr clients", "fleet", "solr", "Quiet writes, p99, ms"],
  ["Write latency (p99) beside ClickHouse's writes", "fleet", "clickhouse", "Quiet writes, p99, ms"],
  ["Write latency (p99) while 1,200 TLS clients reconnect", "fleet", "tls-storm", "Quiet writes, p99, ms"],
  ["Write latency (p99) on a slow disk, at 5,000 a second", "disk", "writes, 5000 a second", "p99, ms"],
  ["CPU time of the busiest thread, with 1,000 Solr clients", "fleet", "solr", "Busiest thread, s"],
  ["CPU time per value of 500 KB", "fleet", "flood-large", CPU_PER_REQUEST],
  ["Memory while creating a million znodes", "memory", "filling from a cold start", "resident memory, MiB"],
];

/** One table of the wins and the losses. It names every kind of loss that the full tables mark. */
function summary(results: Results): string {
  const headlines = HEADLINES.flatMap(([text, part, name, unit]) => {
    const figures = results[part]?.figures;
    const figure = figures?.find((one) => one.name === name && one.unit === unit);
    if (figures !== undefined && figure === undefined) throw new Error(`${part} has no figure "${name}: ${unit}"`);
    return figure ? [{ text, part: part as string, figure }] : [];
  });
  const having = (outcome: string) => headlines.filter(({ figure }) => outcomeOf(figure) === outcome);
  const losses = having("loss");
  for (const [part, { figures }] of Object.entries(results)) {
    for (const figure of figures) {
      const isNamed = losses.some((one) => one.part === part && one.figure.unit === figure.unit);
      if (outcomeOf(figure) === "loss" && !isNamed) losses.push({ text: situationOf(part, figure), part, figure });
    }
  }
  const rows = [...having("win"), ...losses].map(({ text, figure }) => [
    text,
    withUnit(figure.reference, figure),
    withUnit(figure.ours, figure),
    outcomeOf(figure) === "win" ? "better" : "**worse**",
  ]);
  const unclear = having("unclear").map(({ text }) => text);
  return [
    `${table(["Situation", "ZooKeeper", "Rookery", "Rookery is"], rows)}\n`,
    `- **No clear difference:** ${unclear.join("; ") || "nothing"}.`,
    `- **Thousands of clients:** ${incidentsText(results.fleet)}.`,
  ].join("\n");
}

/** What tells a part's loads from those of the same name in another part. */
const CONDITIONS: Readonly<Record<string, string>> = {
  tls: " with TLS",
  zones: " across availability zones",
  disk: " on a slow disk",
};

/** Names a figure that has no headline. */
function situationOf(part: string, { name, unit }: Recorded): string {
  const quantity = unit === OPERATIONS ? "Throughput" : unit.replace(/, [^,]+$/, "");
  return `${quantity.replace(/^p[\d.]+$/, "Latency ($&)")}${CONDITIONS[part] ?? ""}: ${name}`;
}

function withUnit(samples: Samples, { unit }: Recorded): string {
  return `${amount(median(samples))} ${unit === OPERATIONS ? "ops/s" : unit.split(", ").at(-1)}`;
}

function incidentsText(fleet: Measurement | undefined): string {
  if (fleet === undefined) return "not measured yet";
  const counts = fleet.figures.filter(({ unit }) => unit === INCIDENTS);
  const sum = (side: "reference" | "ours") => counts.reduce((total, figure) => total + median(figure[side]), 0);
  return `${sum("ours")} unexpected elections, lost sessions, disconnects or errors in ${counts.length} scenarios; ZooKeeper had ${sum("reference")}`;
}

/** One line for each combination of build and machine, so results of different runs never pass for one set. */
function method(results: Results): string {
  const parts = Object.entries(results).map(([name, { build, machine }]) => {
    const { date, cores, processor, memoryGib, system, node, java } = machine;
    const details = [memoryGib && `${memoryGib} GiB`, system, node && `Node ${node}`, java].filter(Boolean);
    return { name, build, text: `on ${date}, with ${[`${cores} cores (${processor})`, ...details].join(", ")}` };
  });
  const runs = unique(parts.map(({ build, text }) => `${build}\n${text}`)).map((run) =>
    parts.filter(({ build, text }) => run === `${build}\n${text}`),
  );
  if (runs.length === 1) return `All results are from one build, and were measured ${parts[0]?.text}.`;
  const lines = runs.map((run) => `- ${run.map(({ name }) => name).join(", ")}: ${run[0]?.text}`);
  return `These results are from different builds or runs:\n\n${lines.join("\n")}`;
}

function change({ reference, ours }: Recorded): string {
  return withoutZeroDecimals(`${amount(median(reference))} → ${amount(median(ours))}`);
}

/** Counts are small integers. */
function withoutZeroDecimals(text: string): string {
  return text.replace(/\.00?\b/g, "");
}

function labelOf(text: string, figures: readonly Recorded[]): string {
  return figures.some(({ isCold }) => isCold) ? `${text} †` : text;
}

function marked(text: string, figure: Recorded): string {
  return outcomeOf(figure) === "loss" ? `**${text}**` : text;
}

function table(heading: readonly string[], rows: readonly (readonly string[])[]): string {
  const rule = heading.map((_, column) => (column === 0 ? "---" : "---:"));
  return [heading, rule, ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

function unique(texts: readonly string[]): readonly string[] {
  return [...new Set(texts)];
}
