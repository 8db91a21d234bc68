/** The page of log codes. */
import { slug } from "github-slugger";
import type { Topic } from "../log-codes/topic.ts";
import { tableOf } from "./table.ts";

const GENERATED = "<!-- Generated from apps/docs/src/log-codes by `pnpm generate`. -->";

const INTRO = `${GENERATED}

# Log codes and error messages

The server logs JSON lines to standard error, from level \`warn\` up. [Other log levels](monitoring.md#log-levels-and-debug-logging) log more.

\`\`\`json
{"level":"warn","time":"2026-03-01T10:00:00.000Z","pid":41,"code":"SLOW_FSYNC","flushMs":1450,"limit":1000,"msg":"slow fsync delayed clients (fsync.warningthresholdms)"}
\`\`\`

Every line from \`info\` up has a \`code\`. Codes are stable across releases, while the text in \`msg\` may change, so match alerts on \`code\`. The other fields identify the client, server or file.

The tables list every code with its text. Rows without a code are errors that a command prints as plain text, or that appear in the \`reason\` or \`err\` field of a log line.`;

export function logCodesPage(topics: readonly Topic[]): string {
  return `${[INTRO, ...topics.flatMap(sectionOf)].join("\n\n")}\n`;
}

/** The page's name up to release 1.4. It has the same headings, so that a link to one of them leads on. */
export function formerLogCodesPage(topics: readonly Topic[]): string {
  const intro = `${GENERATED}

# This page has moved

See [Log codes](log-codes.md) for a log line, and [Troubleshooting](symptoms.md) for a symptom.`;
  const sections = topics.map(({ heading }) => `## ${heading}\n\nSee [Log codes](log-codes.md#${slug(heading)}).`);
  return `${[intro, ...sections].join("\n\n")}\n`;
}

function sectionOf({ heading, intro, messages }: Topic): readonly string[] {
  const columns = (["meaning", "action"] as const).filter((name) => messages.some((message) => message[name]));
  const head = ["Message", ...columns.map((name) => (name === "meaning" ? "Meaning" : "Action"))];
  const rows = messages.map((message) => [
    message.code === undefined ? message.text : `\`${message.code}\` ${message.text}`,
    ...columns.map((name) => message[name] ?? ""),
  ]);
  return [`## ${heading}`, ...(intro === undefined ? [] : [intro]), tableOf(head, rows)];
}
