/** The metrics reference, from what a server exports in Prometheus' text format. */
import { escapeHtml } from "../markdown.ts";

interface Family {
  readonly name: string;
  readonly type: string;
  readonly help: string;
  readonly labels: readonly string[];
}

const TYPES = [
  ["gauge", "Gauges"],
  ["counter", "Counters"],
  ["summary", "Summaries"],
] as const;

const INTRO = `<!-- Generated from a running leader by \`pnpm generate\`. -->

# Metrics reference

These are all the metrics in \`/metrics\`. Its \`# HELP\` lines have the same descriptions.
[Monitoring](monitoring.md#prometheus) explains how to scrape them, and [Alerts](alerts.md) shows which to alert on.

- \`mntr\` prefixes each name with \`zk_\`. It lacks \`process_*\`, \`nodejs_*\`, \`jvm_memory_*\`, \`rookery_info\` and \`last_backup_*\`.
- In \`mntr\`, a summary such as \`updatelatency\` has the keys \`avg_\`, \`min_\`, \`max_\`, \`cnt_\`, \`sum_\`, and \`p50_\` to \`p999_\`. They cover the time since the last reset.
- Quantiles in \`/metrics\` cover the last one to two minutes by default, and are at most a sixteenth too high.
- A metric with the label \`key\` appears once it has a value.
- With TLS, \`certificate_expiry_timestamp_seconds\` has the earliest expiry of the server's certificates, their CAs and its CRLs. \`certificate_renewal_timestamp_seconds\` has the time at which one of them first has only 14 days or a sixth of its lifetime left, whichever is less.
- A [takeover](takeover.md#while-rookery-follows) and the [JMX exporter's names](jmx.md) add further metrics.`;

export function metricsPage(exposition: string): string {
  return `${INTRO}\n\n${metricsReference(exposition)}\n`;
}

/** @throws if a metric has no description. */
export function metricsReference(exposition: string): string {
  const families = familiesOf(exposition);
  // The server's fallback for a missing description is the name.
  const undescribed = families.filter(({ name, help }) => help === name.replaceAll("_", " "));
  if (undescribed.length > 0) {
    const names = undescribed.map(({ name }) => name).join(", ");
    throw new Error(`These metrics need a description in packages/admin/src/metrics/help.ts: ${names}`);
  }
  const unused = families.filter(({ help }) => help.startsWith("Always 0"));
  const tables = TYPES.map(([type, heading]) => {
    const rows = families.filter((family) => family.type === type && !unused.includes(family)).map(rowOf);
    return `## ${heading}\n\n| Metric | Description |\n| --- | --- |\n${rows.join("\n")}`;
  });
  const why =
    "[parts of ZooKeeper that Rookery does not have](../../../tools/behaviour/DIFFERENCES.md#metrics-that-stay-at-0)";
  const names = unused.map(({ name }) => `\`${name}\``).join(", ");
  return [...tables, `## Always 0\n\nThese measure ${why}, and exist so that dashboards load.\n\n${names}`].join(
    "\n\n",
  );
}

function familiesOf(exposition: string): readonly Family[] {
  const matches = exposition.matchAll(/^# HELP (\S+) (.*)\n# TYPE \S+ (\S+)\n[^\s{]+(?:\{(.*)\})?/gm);
  const families = [...matches].map(([, name = "", help = "", type = "", labels = ""]) => ({
    name,
    help,
    type,
    labels: [...labels.matchAll(/(\w+)="/g)].map(([, label = ""]) => label).filter((label) => label !== "quantile"),
  }));
  return [...new Map(families.map((family) => [family.name, family])).values()].sort((a, b) =>
    a.name < b.name ? -1 : 1,
  );
}

function rowOf({ name, help, labels }: Family): string {
  const braces = labels.length === 0 ? "" : `{${labels.join(",")}}`;
  return `| \`${name}${braces}\` | ${escapeHtml(help).replaceAll("|", "\\|")} |`;
}
