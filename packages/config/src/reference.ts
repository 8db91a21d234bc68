/** CONFIGURATION.md, made from the table of settings (`pnpm generate`). */

import type { Group, Setting } from "./settings/setting.ts";
import { flagOf, NUMBERED, NUMBERED_KEYS, SETTING_KEYS, SETTINGS, variableOf } from "./settings.ts";

export function reference(): string {
  const groups = new Map<Group, string[]>();
  for (const key of SETTING_KEYS) {
    const setting: Setting = SETTINGS[key];
    const rows = groups.get(setting.group) ?? [];
    groups.set(setting.group, rows);
    const names = `\`${key}\`${setting.ours ? " ◆" : ""}${setting.protection === "none" ? "" : " ▲"}<br>\`${flagOf(key)}\`<br>\`${variableOf(key)}\``;
    const row = [names, cell(setting.help), cell(capitalised(setting.allowed)), cell(setting.fallback)];
    rows.push(`| ${row.join(" | ")} |`);
  }
  groups.get("Ensemble")?.unshift(...NUMBERED_KEYS.map(numberedRow));
  const tables = [...groups].map(
    ([group, rows]) =>
      `## ${group}\n\n| Setting | What it does | Value | Default |\n| --- | --- | --- | --- |\n${rows.join("\n")}\n`,
  );
  return `${INTRODUCTION}\n${tables.join("\n")}\n${ZOOKEEPER}`;
}

/** The row of a setting that can be given several times, with a number. */
function numberedRow(family: (typeof NUMBERED_KEYS)[number]): string {
  const { flag, variable, example, help, allowed, fallback } = NUMBERED[family];
  const names = `\`${family}.N\`<br>\`${flag} '${cell(example)}'\`<br>\`${variable}\``;
  return `| ${[names, cell(help), cell(capitalised(allowed)), cell(fallback)].join(" | ")} |`;
}

function cell(text: string): string {
  return text.replaceAll("|", "\\|");
}

function capitalised(text: string): string {
  return text.slice(0, 1).toUpperCase() + text.slice(1);
}

const INTRODUCTION = `<!-- Made by \`rookery settings\` from src/settings.ts; \`pnpm generate\` writes it. -->

# Settings

This is the configuration reference of \`rookery serve\`.

## Flags, environment variables and zoo.cfg

A setting can come from four sources, in this order of precedence:

1. a flag: \`--tick-time 2000\`
2. an environment variable: \`ROOKERY_TICK_TIME=2000\`
3. a line in ZooKeeper's \`zoo.cfg\`, named by \`--config FILE\` or \`ROOKERY_CONFIG=FILE\`: \`tickTime=2000\`
4. a flag for ZooKeeper's JVM: \`-Djute.maxbuffer=4194304\`

\`rookery serve --show-config\` prints the values in force, their origins, and the warnings of a start.

- A switch without a value, such as \`--enforce-quota\`, means \`true\` or \`yes\`. An empty environment variable sets nothing.
- All values are checked, even overridden ones. The server reports all invalid values together, and exits with code 2.
- An unknown key, variable or four-letter word causes a warning. \`--strict-config\` refuses it.
- The name of a removed setting is always refused. The message says what replaces it.
- Quotes around a value are removed. Variables, \`~\` and trailing comments are not interpreted. A path with one of them is refused.
- A \`dataDir\` or \`dataLogDir\` without data is also refused if the same path with its quotes, or without its last words, has data. The message names that directory.
- Settings marked ◆ are Rookery's own.
- Settings marked ▲ protect access, the audit trail or the durability of data. [A mistake in one](../docs/pages/security.md#invalid-settings) stops the start,
  whatever its source: an invalid value, a misspelt key, or a missing counterpart.
`;

const ZOOKEEPER = `## Server lines

Every server gets the same \`server.N\` lines, including its own. The file \`myid\` in its \`dataDir\`, or that setting, says which is its own.
[Ensembles](../docs/pages/ensemble.md) covers the first start, changes and lost disks.

- The lines can be in the configuration file, in \`dynamicConfigFile\`, in repeated flags \`--server\`, or in one environment variable:
  \`ROOKERY_MEMBERS="1=10.0.0.1:2888:3888;2181 2=10.0.0.2:2888:3888;2181"\`. Only the source with the highest precedence counts.
- The server's own line gives its client port. A different \`clientPort\` is refused.
- A single line describes a standalone server, unless \`standaloneEnabled\` is false.
- A start refuses an ensemble that cannot work: no voter, two lines for one id, two servers at one address, a \`myid\` without a line,
  weights that are all 0, or a voter in no group. An even number of voters causes a warning.
- Ids should be 1 to 255. Any other id gets another number in log lines, which a warning names.
- The server deletes the file \`initialize\` once the ensemble has let it in.

## ZooKeeper's other keys

An existing \`zoo.cfg\` works as it is, unless it has a mistake in a ▲ setting.

- Keys for the Java server's internals (\`snapCount\`, \`autopurge.*\`, \`commitProcessor.*\`, \`cnxTimeout\`, \`tcpKeepAlive\` …) have no effect.
  A start says what replaces each. A single server mentions the keys of ensembles (\`initLimit\`, \`syncLimit\` …) at level \`info\`.
- Keys for behaviour that Rookery lacks, such as \`oraclePath\`, are refused with advice. \`electionAlg\` must be 3.
- Outside the ▲ settings, a wrong value that ZooKeeper starts with counts as it does there, with a warning: \`leaderServes=false\` is \`yes\`, and
  \`jute.maxbuffer=4M\` is the default. \`--strict-config\` refuses these values.
- An empty value, as in \`superUser=\`, sets nothing. An empty ▲ switch is refused.
- \`zookeeper.KEY\` in the file has no effect in ZooKeeper. Here it counts as \`KEY\`, with a warning. It is refused for a ▲ setting.
- The warning for an unknown key names the nearest known one. A misspelt \`dataDir\` is refused.
- A \`dataDir\` with ZooKeeper's own data (\`version-2/\`) is refused, so that it is not shown as an empty tree.

The file has the format of \`java.util.Properties\`: \`key=value\`, \`key: value\` or \`key value\`. A line that begins with \`#\` or \`!\` is a comment.
A backslash joins lines or begins an escape, so write \`C:/data\`. The encoding is UTF-8, or UTF-16 with a byte-order mark.
Other bytes are refused outside comments, also in \`myid\`, JAAS files, password files, flags and environment variables.

## JVM flags

System properties count in \`JAVA_TOOL_OPTIONS\`, \`JDK_JAVA_OPTIONS\`, \`KAFKA_OPTS\`, \`EXTRA_ARGS\`, \`SERVER_JVMFLAGS\`, \`JVMFLAGS\` and
\`_JAVA_OPTIONS\`. The later variable wins. One line at the start names the flags that have no effect.
A word without a dash after a \`-D\` flag is refused, and so is a space that is not ASCII: a part of a value would be lost.

Bash [runs](../docs/pages/security.md#javaenv-and-zookeeper-envsh) \`zookeeper-env.sh\` and \`java.env\` beside the configuration file, which may set these
variables. \`@FILE\` and \`-XX:VMOptionsFile=FILE\` are expanded as in Java.

## Signals and logs

SIGTERM and SIGINT stop the server, and a second one ends it at once. SIGHUP is ignored, unless standard output is a terminal.
SIGUSR1 and SIGUSR2 are ignored, and SIGQUIT logs a diagnostic report.

Log lines are JSON on standard error, from level \`warn\` up. Standard output gets one line when the server is ready.
The server also reports readiness to systemd (\`Type=notify\`, \`NotifyAccess=all\`).
`;
