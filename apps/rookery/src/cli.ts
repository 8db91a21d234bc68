/** The code that dist/main.js starts (see launcher/main.js). It runs the command line and leaves with its exit code. */
import { writeFileSync } from "node:fs";
import manifest from "../package.json" with { type: "json" };
import { finishOutput } from "./standard-streams.ts";

/** The commands that operators run in a server's container. */
const BESIDE_SERVER = [
  "backup",
  "export",
  "verify",
  "state",
  "log",
  "shell",
  "status",
  "compact",
  "transfer-leadership",
];

/** `mayRestart`: the process runs nothing but our launcher, so a server may start over with other flags for Node. */
export async function main({ mayRestart = false } = {}): Promise<void> {
  if (mayRestart && process.argv[2] === "serve") await (await import("./heap-limit.ts")).fitHeapLimit();
  // The reader may have stopped, as in `rookery serve | head -1`, or the disk of a log may be full. Neither may stop
  // the server.
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => {});
  if (process.argv[2] === "serve") (await import("./heap-headroom.ts")).keepHeapHeadroom();
  if (BESIDE_SERVER.includes(process.argv[2] ?? "")) becomeOomVictim();
  const code = await run(process.argv.slice(2));
  await finishOutput();
  process.exit(code);
}

/** When memory runs out, Linux kills the largest process, which is the server. This makes it choose the command. */
function becomeOomVictim(): void {
  try {
    writeFileSync("/proc/self/oom_score_adj", "1000", { flag: "r+" });
  } catch {
    // Other systems have no such file.
  }
}

/** The shell does not load the settings of a server: they take longer to load than most of its commands take to run. */
async function run(words: readonly string[]): Promise<number> {
  const shell = shellArguments(words);
  return shell === undefined
    ? (await import("./program.ts")).run(words)
    : (await import("@rookery/shell")).runShell(shell, { version: manifest.version });
}

/** The arguments after `rookery shell`. Undefined for another command, or if they ask for help. */
function shellArguments(words: readonly string[]): readonly string[] | undefined {
  const [name, first = ""] = words;
  return name === "shell" && first !== "--help" && first !== "-h" ? words.slice(1) : undefined;
}
