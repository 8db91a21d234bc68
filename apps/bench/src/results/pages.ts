/** The generated parts of the benchmarks page and of the README. */
import { amount, markdownTable, rowsOf, verdictText } from "../report/table.ts";
import { breadthTables } from "./breadth.ts";
import { chartOf, HEADINGS } from "./chart.ts";
import { PARTS, type PartName, type Results } from "./results.ts";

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

/** Replaces what stands between each `<!-- results: NAME -->` and the next `<!-- end -->`. */
export function withResults(page: string, results: Results): string {
  const section = (name: string): string => {
    if (name === "summary") return summary(results);
    if (name === "method") return method(results);
    if (!Object.hasOwn(PARTS, name)) throw new Error(`unknown results "${name}"`);
    const part = results[name as PartName];
    if (part === undefined) return "Not measured yet.";
    const command = `\`pnpm bench ${part.command}\``;
    if (name === "breadth") return `${breadthTables(part.figures)}\n\n${command}`;
    if (part.figures.every(({ values }) => values.length === 1)) {
      const rows = rowsOf(part.figures).map((row) => row.slice(0, 3));
      return `${table(["", "", "Rookery"], rows, 2)}\n\n${command}`;
    }
    const systems = ["ZooKeeper", ...(part.command.includes("--etcd") ? ["etcd"] : []), "Rookery"];
    const heading = ["", "", ...systems, "Rookery ÷ ZooKeeper", "Rookery is"];
    return `${table(heading, rowsOf(part.figures), 2)}\n\n${command}`;
  };
  return page.replace(
    /<!-- results: (\w+) -->\n[\s\S]*?<!-- end -->/g,
    (_, name: string) => `<!-- results: ${name} -->\n\n${section(name)}\n\n<!-- end -->`,
  );
}

/** The README's rows. They are chosen before the measurement, and appear whatever their result. */
const HEADLINES: readonly (readonly [text: string, part: PartName, name: string, unit: string])[] = [
  ["One write, across availability zones", "zones", "three servers, one writer", "p50, ms"],
  ["One write, on a local network", "ensemble", "three servers, one writer", "p50, ms"],
  ["Pipelined writes, on three servers", "ensemble", "three servers, pipelined writes", "operations/s"],
  ["Pipelined requests, mostly reads, on one server", "standalone", "one server, 90 % reads", "operations/s"],
  ["ClickHouse's writes", "fleet", "clickhouse-replicas", "requests/s"],
  ["Pipelined writes to a large tree on a slow disk", "disk", "slow disk, full speed", "operations/s"],
  ["Pause when the leader is killed", "failover", "leader killed", "first write, ms"],
  ["Restart with a million znodes", "memory", "restart", "first reply, s"],
  ["A client's slowest request while 1,200 TLS clients reconnect", "fleet", "tls-storm", "slowest quiet request, ms"],
];

function summary(results: Results): string {
  const rows = HEADLINES.map(([text, part, name, unit]) => {
    const figure = results[part]?.figures.find((one) => one.name === name && one.unit === unit);
    if (figure === undefined) return [text, "", "", "not measured yet"];
    return [text, ...figure.values.map((value) => `${amount(value)} ${unit.split(", ").at(-1)}`), verdictText(figure)];
  });
  return table(["Situation", "ZooKeeper", "Rookery", "Rookery is"], rows, 1);
}

/** One line for each combination of build and machine, so results of different runs never pass for one set. */
function method(results: Results): string {
  const parts = Object.entries(results).map(([name, { build, machine }]) => {
    const { date, cores, processor, memoryGib, system, node, java } = machine;
    const details = [memoryGib && `${memoryGib} GiB`, system, node && `Node ${node}`, java].filter(Boolean);
    const host = [`${cores} cores (${processor})`, ...details].join(", ");
    return { heading: HEADINGS[name as PartName], run: [build, host].join("\n"), date, host };
  });
  const runs = unique(parts.map(({ run }) => run)).map((run) => parts.filter((part) => part.run === run));
  if (runs.length === 1) {
    return `All results are from one build, and were measured ${datesOf(parts)}, with ${parts[0]?.host}.`;
  }
  const lists = unique(parts.map(({ host }) => host)).map((host) => {
    const lines = runs
      .filter(([first]) => first?.host === host)
      .map((run) => `- Measured ${datesOf(run)}: ${run.map(({ heading }) => heading).join("; ")}`);
    return `With ${host}:\n\n${lines.join("\n")}`;
  });
  return ["These results are from different builds or runs.", ...lists].join("\n\n");
}

function datesOf(parts: readonly { readonly date: string | undefined }[]): string {
  const dates = unique(parts.flatMap(({ date }) => date ?? [])).toSorted();
  return dates.length === 1 ? `on ${dates[0]}` : `from ${dates[0]} to ${dates.at(-1)}`;
}

/** @param labels - So many columns are text, and the others are aligned to the right. */
function table(heading: readonly string[], rows: readonly (readonly string[])[], labels: number): string {
  const marked = rows.map((row) => row.map((cell) => cell.replace(/^worse/, "**$&**")));
  return markdownTable([heading, ...marked], labels);
}

function unique(texts: readonly string[]): readonly string[] {
  return [...new Set(texts)];
}
