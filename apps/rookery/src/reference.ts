/** CONFIGURATION.md, made from the table of settings (`pnpm generate`). */

import type { Group, Setting } from "./settings/setting.ts";
import { flagOf, NUMBERED, NUMBERED_KEYS, SETTING_KEYS, SETTINGS, variableOf } from "./settings.ts";

export function reference(): string {
  const groups = new Map<Group, string[]>();
  for (const key of SETTING_KEYS) {
    const setting: Setting = SETTINGS[key];
    const rows = groups.get(setting.group) ?? [];
    groups.set(setting.group, rows);
    const names = `\`${key}\`${setting.ours ? " ◆" : ""}<br>\`${flagOf(key)}\`<br>\`${variableOf(key)}\``;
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

# Configuration of \`rookery serve\`

Every setting can be said in four places. The first that speaks counts:

1. a flag: \`--tick-time 2000\`;
2. a variable: \`ROOKERY_TICK_TIME=2000\`;
3. a line in the configuration file, \`tickTime=2000\`, which is ZooKeeper's \`zoo.cfg\` (\`--config FILE\` or
   \`ROOKERY_CONFIG=FILE\`);
4. a flag for ZooKeeper's JVM: \`-Djute.maxbuffer=4194304\`.

Names follow from the key: a dash, or an underscore, takes the place of each dot and stands before each word that begins
with a capital. A flag with two values, such as \`--enforce-quota\`, means \`true\` (or \`yes\`) when it stands alone. An
empty variable says nothing.

All values are checked, also those that others hide. Whatever is wrong is reported at once, with its place and what is
allowed, and the server does not start (exit code 2). \`rookery serve --show-config\` prints what counts, where it
comes from, and what a start would warn of.

Quotes around a value are taken off. Variables, \`~\` and comments behind a value mean nothing outside of a shell: a
\`dataDir\` with one of them is refused, with what to write, unless a server has its data there already; behind a comment it
is warned of. So is a key, a variable or a four-letter word that nobody knows; \`--strict-config\` refuses those.

Settings marked ◆ are Rookery's own; ZooKeeper has no such key.
`;

const ZOOKEEPER = `## Ensembles

Every server is told the same \`server.N\` lines, itself included, and by \`myid\` which of them it is: in the file \`myid\`
in its \`dataDir\`, as with ZooKeeper, or as a setting. The lines can stand in the configuration file, in the file that
\`dynamicConfigFile\` names, in a variable, \`ROOKERY_SERVERS="1=10.0.0.1:2888:3888;2181 2=10.0.0.2:2888:3888;2181"\`, or
behind repeated flags, \`--server '1=10.0.0.1:2888:3888;2181'\`. They are not mixed: the lines of the strongest place count.
The client port of the own line is this server's; a \`clientPort\` that says something else is refused. A single line
describes a standalone server, unless \`standaloneEnabled\` is false.

An ensemble that could never work is refused before anything is touched: nobody who votes, two lines for one id, two
servers at one address, a \`myid\` that is in no line, weights that are all 0, a group that leaves a
voter out. Two voters, or an even number of them, are worth a warning. Ids are best from 1 to 255; 0 and higher ones have another
number in log lines, and a warning says which.

A server whose own name is not known yet, or whose port its predecessor still has, tries again every second, as often as
\`electionPortBindRetry\` says.

A new ensemble begins when all its voters have been there once. A server whose disk was emptied, or put back to an older day,
may have forgotten what it acknowledged: it does not take part, says so and ends. An empty file named \`initialize\` in its
\`dataDir\`, as with ZooKeeper, vouches for one that is empty but for \`myid\`, also of a new voter; it is deleted when the
server has been let in.

Servers speak a protocol of their own with each other: Apache ZooKeeper's cannot be members of the same ensemble. Whoever
may speak on the first port of a line can do anything to the data: set \`sslQuorum\` or \`quorum.auth.enableSasl\`, or keep these ports on a network of their own.

## ZooKeeper's other keys

An existing \`zoo.cfg\` works as it is, of a standalone server and of an ensemble.

- Keys that say how the Java server does its work (\`snapCount\`, \`autopurge.*\`, \`commitProcessor.*\`,
  \`cnxTimeout\`, \`tcpKeepAlive\` …) are accepted and have no effect. One line each says at the start what there is in their place, and
  so does \`--show-config\`. What is said of ensembles (\`initLimit\`, \`syncLimit\` …) to a server that runs alone is told at level info.
- Keys that would change what the server does, if it could do that yet, are refused with what to do: \`oraclePath\` and others. \`electionAlg\` must be 3.
- A wrong value that ZooKeeper starts with counts as it does there, with a warning: \`skipACL=true\` is \`no\`, \`audit.enable=yes\` is \`false\`, and
  \`jute.maxbuffer=4M\` is the default. A check of host names stays on. \`--strict-config\` refuses these values. An empty value, as in \`superUser=\`, sets nothing.
- \`zookeeper.KEY\` in the file has no effect in ZooKeeper. Here it counts as \`KEY\`, with a warning. \`zookeeper.skipACL\` never counts.
- A key that neither knows has no effect, and a warning names the key that may have been meant. A misspelt \`dataDir\` is refused.

The file has the format of \`java.util.Properties\`: \`key=value\`, \`key: value\` or \`key value\`, comments after \`#\` or
\`!\` at the beginning of a line, and a backslash that joins a line with the next or begins an escape: write
\`C:/data\`. It is UTF-8, or UTF-16 as Notepad and PowerShell save it; a line that is neither is read as ISO-8859-1.

A \`dataDir\` in which ZooKeeper keeps its own data (\`version-2/\`) is refused rather than shown as an empty tree.

## Flags for a JVM

System properties count in \`JAVA_TOOL_OPTIONS\`, \`JDK_JAVA_OPTIONS\`, \`KAFKA_OPTS\`, \`EXTRA_ARGS\`, \`SERVER_JVMFLAGS\`, \`JVMFLAGS\` and
\`_JAVA_OPTIONS\`. The later variable wins. One line at the start names the flags that have no effect.

\`zookeeper-env.sh\` and \`java.env\` beside the configuration file may set these variables. The scripts are read and never run.
Assignments, variables and included files count. A flag that depends on a condition or a command is left out, with a warning.

## Signals

SIGTERM and SIGINT stop the server, and a second one ends it at once. SIGHUP is ignored, unless standard output is a terminal.

## Logs

JSON lines on standard error, from level \`warn\` up. Standard output carries one line for people, when the server is ready.
Under systemd (\`Type=notify\`, \`NotifyAccess=all\`) readiness is reported as well.
`;
