/**
 * Runs each script through zkCli and through `rookery shell`, and compares standard output, standard error and the exit
 * code. A file of `scripts/` is one process of each; its name says what it is about. Every script deletes what it has
 * created.
 *
 * node compare.mjs <program that serves a zoo.cfg> <directory of jars> [part of a name]
 */

import { readdirSync, readFileSync } from "node:fs";
import { exitOnSignals } from "@rookery/testkit/cleanup";
import { run } from "@rookery/testkit/process";
import { rookeryCommand, startServer } from "@rookery/testkit/server";

const [serve = "", jars, only = ""] = process.argv.slice(2);
exitOnSignals();
const { address, process: target } = await startServer({
  program: (config) => [serve, config],
  settings: { tickTime: 1000, "znode.container.checkIntervalMs": 60_000, extendedTypesEnabled: true },
  env: { ...process.env, JAVA_TOOL_OPTIONS: "-Dzookeeper.extendedTypesEnabled=true" },
});
const directory = new URL("scripts/", import.meta.url);
const java = [
  "-XX:TieredStopAtLevel=1",
  "-XX:+UseSerialGC",
  "-Xshare:auto",
  "-cp",
  `${jars}/*`,
  "org.apache.zookeeper.ZooKeeperMain",
];

const WAIT = "-waitforconnection";

/**
 * Single commands, whose exit codes scripts look at; each side writes its own letter for @.
 * @type {readonly (readonly string[])[]}
 */
const SINGLE = [
  ["ls", "/"],
  [WAIT, "ls", "/"],
  ["get", "/nowhere"],
  ["nonsense"],
  ["create", "/single-@", "two words"],
  ["-timeout", "10000", "delete", "/single-@"],
];

/** What differs from one run to the next. @param {string} text */
function steady(text) {
  return text
    .replace(/\b([cmp]Zxid|ephemeralOwner) = 0x[1-9a-f][0-9a-f]*/g, "$1 = 0x…")
    .replace(/^([cm]time) = \w{3} \w{3} \d\d \d\d:\d\d:\d\d \S+ \d{4}$/gm, "$1 = …")
    .replace(/ zxid: \d+/g, " zxid: …")
    .replace(/^version=[0-9a-f]+$/gm, "version=…")
    .replace(/\/single-[ab]/g, "/single-@");
}

/** What differs on purpose; apps/docs/pages/shell.md says why. @param {string} text */
function agreed(text) {
  return (
    text
      .replace(/^org\.apache\.commons\.cli\.\w+: /gm, "")
      .replace(/^ZooKeeper -server host:port -client-configuration .*\n(\t.*\n)+/gm, "")
      .replace(/^(ZooKeeper CLI version: )3\.\d+\.\d+.*$/gm, "$1")
      .replace(/^KeeperErrorCode = InvalidACL.*\n/gm, "")
      .replace(/^(Acl is not valid : ).*$/gm, "$1…")
      // Ours makes parents on request, and names the first one that is missing.
      .replace(/^(create .*) \[-p\]/gm, "$1")
      .replace(/^(Node does not exist: \/missing)\/a$/gm, "$1")
  );
}

/**
 * zkCli prints events from a thread of its own, so they stand anywhere among the answers; and what is deleted together
 * goes in any order. The event of the shell's own end does not count, since zkCli may have ended before it prints that.
 * For the same reason, the event of the connection counts only if zkCli waits for it.
 *
 * @param {string} text
 * @param {boolean} waits
 */
function apart(text, waits) {
  /** @type {string[]} */
  const events = [];
  const answers = text
    .replace(/\nWatchedEvent state:Closed .*\n$/, "")
    .replace(/\nWATCHER::\n|\nWatchedEvent (.*)\n/g, (_, event) => {
      if (event !== undefined && (waits || !event.startsWith("state:SyncConnected type:None "))) events.push(event);
      return "";
    });
  return { answers, events: events.sort() };
}

/** @param {import("@rookery/testkit/process").Command} command @param {string} input */
async function outcomeOf(command, input) {
  const { stdout, stderr, code } = await run(command, { input, timeoutMs: 180_000 });
  return { ...apart(steady(agreed(stdout)), command.includes(WAIT)), problems: steady(agreed(stderr)), code };
}

/** @param {string} name @param {readonly string[]} words @param {string} input */
async function compare(name, words, input) {
  const started = performance.now();
  const server = ["-server", address];
  const as = (/** @type {string} */ side) => words.map((word) => word.replace("@", side));
  const theirs = await outcomeOf(["java", ...java, ...server, ...as("a")], input);
  const ours = await outcomeOf(rookeryCommand(["shell", ...server, ...as("b")]), input);
  /** @type {string[]} */
  const problems = [];
  for (const part of /** @type {const} */ (["answers", "events", "problems", "code"])) {
    const [expected, got] = [theirs[part], ours[part]].map((value) =>
      typeof value === "string" ? value : JSON.stringify(value, null, 1),
    );
    if (expected !== got) problems.push(`  ${part}:\n${differences(`${expected}`, `${got}`)}`);
  }
  const ms = Math.round(performance.now() - started);
  console.log(`${problems.length === 0 ? "ok    " : "FAILED"} ${name} (${ms} ms)`);
  for (const problem of problems) console.log(problem);
  return problems.length === 0;
}

/** The lines from the first that differs. @param {string} expected @param {string} got */
function differences(expected, got) {
  const theirs = expected.split("\n");
  const ours = got.split("\n");
  const from = theirs.findIndex((line, at) => line !== ours[at]);
  const first = from < 0 ? theirs.length : from;
  const show = (/** @type {string[]} */ lines) =>
    lines
      .slice(Math.max(0, first - 2), first + 12)
      .map((line) => `      ${line}`)
      .join("\n");
  return `    zkCli, line ${first + 1}:\n${show(theirs)}\n    rookery shell:\n${show(ours)}`;
}

let failed = 0;
let count = 0;
for (const file of readdirSync(directory).sort()) {
  if (!file.includes(only)) continue;
  count++;
  const input = readFileSync(new URL(file, directory), "utf8");
  if (!(await compare(file.replace(/\.\w+$/, ""), [WAIT], input))) failed++;
}
for (const words of SINGLE) {
  const name = words.join(" ");
  if (!name.includes(only)) continue;
  count++;
  if (!(await compare(name, words, ""))) failed++;
}
console.log(`${count - failed} of ${count} scripts say the same in both`);
if (failed > 0) console.log(target.output.split("\n").slice(-5).join("\n"));
process.exit(failed === 0 && count > 0 ? 0 : 1);
