import { describe, expect, it } from "vitest";
import { commandReference } from "./commands.ts";
import { metricsReference } from "./metrics.ts";
import { settingsAsSections } from "./settings.ts";

describe("the command reference", () => {
  const HELP: Readonly<Record<string, string>> = {
    "--help":
      "Commands:\n  serve [options]  run\n                   a server\n Other:\n  hand-over\n  takeover\n  help [command]\n\nExamples:\n  rookery dev\n",
    "serve --help": "General:\n  -c, --config\n\nWhere:\n  --client-port\n\nExamples:\n  rookery serve\n",
    "hand-over --help": "Usage: rookery hand-over\n",
    "takeover --help": "Commands:\n  go [options]  take all votes\n",
    "takeover go --help": "Usage: rookery takeover go\n",
    "shell -q help": "  ls  list\n\nhelp COMMAND has options.\n",
    "shell -q help ls": "ls path\n",
  };
  const reference = commandReference(async (args) => HELP[args.join(" ")] ?? Promise.reject(new Error(args.join(" "))));

  it("has a section for each command, subcommand and shell command", async () => {
    expect((await reference).match(/^#+ .*/gm)).toEqual([
      "## rookery",
      "## rookery serve",
      "## rookery hand-over",
      "## rookery takeover",
      "### rookery takeover go",
      "## Shell commands",
      "### ls",
    ]);
  });

  it("leaves the settings to their own page", async () => {
    expect(await reference).toContain("General:\n  -c, --config\n\nExamples:");
  });
});

describe("the metrics reference", () => {
  const family = (name: string, type: string, help: string, labels = "") =>
    `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${name}${labels} 1\n`;

  it("lists each metric under its type, with its labels, and the constant ones apart", () => {
    const reference = metricsReference(
      family("ack", "summary", "A | <b>.", '{key="2",quantile="0.5"}') +
        family("up", "gauge", "Up.") +
        family("old", "counter", "Always 0. Unused."),
    );
    expect(reference.match(/^## .*|^\| `.*|^`.*/gm)).toEqual([
      "## Gauges",
      "| `up` | Up. |",
      "## Counters",
      "## Summaries",
      "| `ack{key}` | A \\| &#60;b&#62;. |",
      "## Always 0",
      "`old`",
    ]);
  });

  it("names the metrics that have no description", () => {
    expect(() => metricsReference(family("new_count", "counter", "new count"))).toThrow(/description.*: new_count/);
  });
});

describe("a table of settings", () => {
  it("becomes a section for each setting, with all its cells", () => {
    const head = "| Setting | What it does | Value | Default |\n| --- | --- | --- | --- |\n";
    const sections = settingsAsSections(`${head}| \`a\` ◆<br>\`--a\`<br>\`A\` | Does it. | x\\|y | x |\n\nAfter.\n`);
    expect(sections.replace(/<\/?(?:div|span).*?>/g, "").split(/\n+/)).toEqual([
      "### `a`",
      "Does it. ◆",
      "- **Default** x",
      "- **Value** x|y",
      "- **Flag** `--a`",
      "- **Environment** `A`",
      "After.",
      "",
    ]);
  });
});
