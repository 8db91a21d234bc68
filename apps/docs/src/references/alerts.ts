/** The page of alerts, from the rules that Prometheus loads. */

const INTRO = `<!-- Generated from packages/admin/monitoring/alerts.yml by \`pnpm generate\`. -->

# Alerts

These are the rules of [alerts.yml](../../../packages/admin/monitoring/alerts.yml). They expect a scrape job named \`rookery\`, which the expressions below leave out. In a summary, Prometheus fills in the words in code type, such as \`instance\` for the server. [Monitoring](monitoring.md#prometheus) explains how to load them.`;

/** @param rules - The text of alerts.yml, in which each value is on the line of its key, or folded below it. */
export function alertsPage(rules: string): string {
  const sections = rules
    .split(/^ *- alert: /m)
    .slice(1)
    .map(sectionOf);
  return `${[INTRO, ...sections].join("\n\n")}\n`;
}

function sectionOf(rule: string): string {
  const [name] = rule.split("\n");
  const field = (key: string, pattern: RegExp): string => {
    const value = pattern.exec(rule)?.[1];
    if (value === undefined) throw new Error(`the alert ${name} has no ${key}`);
    return value;
  };
  const severity = field("severity", /severity: (\w+)/);
  const summary = field("summary", /^ *summary: "(.*)"$/m).replace(/\{\{ \$(?:labels\.)?(\w+).*?\}\}/g, "`$1`");
  const action = field("action", /^ *action: "(.*)"$/m);
  const expression = field("expr", /^ *expr: (?:>-)?([\s\S]*?)\n *(?:for|labels):/m)
    .replace(/\{job="rookery"\}|job="rookery",/g, "")
    .replace(/\s+/g, " ")
    .replace(/ (and|or) /g, "\n$1 ")
    .trim();
  const duration = /^ *for: (\w+)$/m.exec(rule)?.[1];
  return `## ${name}

**${summary}.** ${action}

The severity is ${severity}. The alert fires ${duration === undefined ? "as soon as this holds" : `when this has held for ${duration}`}:

\`\`\`promql
${expression}
\`\`\``;
}
