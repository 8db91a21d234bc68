/** `results`: measures all that the manual publishes, records it, and rewrites the pages. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { atExit } from "@rookery/testkit/cleanup";
import { readFlags, someOf, whether } from "@rookery/testkit/flags";
import { outputOf } from "@rookery/testkit/process";
import { rookeryCommand } from "@rookery/testkit/server";
import { progress } from "../report/progress.ts";
import { pagesOf, RESULTS_FILE } from "./pages.ts";
import { type Measurement, PARTS, type PartName, type Results, serialize } from "./results.ts";

const NAMES = Object.keys(PARTS) as PartName[];
/** Both are relative to the bundle. */
const MAIN = fileURLToPath(new URL("main.js", import.meta.url));
const ROOT = fileURLToPath(new URL("../../..", import.meta.url));

export const RESULTS_FLAGS = {
  parts: {
    ...someOf("", NAMES, []),
    help: `what to measure, of ${NAMES.join(", ")} (all that this build lacks)`,
  },
  pages: whether("measure nothing, and only rewrite the pages from the recorded results"),
};

export async function results(words: readonly string[]): Promise<number> {
  const options = readFlags(words, RESULTS_FLAGS);
  const failed = options.pages ? [] : await measureAll(options.parts as readonly PartName[]);
  for (const [path, content] of pagesOf(recorded(), read)) writeFileSync(join(ROOT, path), content);
  if (failed.length > 0) progress(`failed, and not recorded: ${failed.join(", ")}`);
  return failed.length > 0 ? 1 : 0;
}

/** Records each part when it ends, so that an interrupted run resumes. Resolves to the parts that failed. */
async function measureAll(chosen: readonly PartName[]): Promise<readonly PartName[]> {
  const build = (await outputOf(rookeryCommand(["--version"]))).trim();
  const isRecorded = (name: PartName) =>
    recorded()[name]?.build === build && recorded()[name]?.command === PARTS[name][0];
  const names = chosen.length > 0 ? chosen : NAMES.filter((name) => !isRecorded(name));
  const failed: PartName[] = [];
  for (const [at, name] of names.entries()) {
    const minutes = names.slice(at).reduce((sum, later) => sum + PARTS[later][1], 0);
    progress(`part ${name} of ${build}; about ${minutes} min left`);
    try {
      const measurement = await measure(name, build);
      writeFileSync(join(ROOT, RESULTS_FILE), serialize({ ...recorded(), [name]: measurement }));
    } catch (error) {
      progress(`part ${name}: ${(error as Error).message}`);
      failed.push(name);
    }
  }
  return failed;
}

/** A part has its own process, since some enter a network namespace or switch all clients to TLS. */
async function measure(name: PartName, build: string): Promise<Measurement> {
  const [command] = PARTS[name];
  const child = spawn(process.execPath, [MAIN, ...command.split(" "), "--json"], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const stop = atExit(() => child.kill());
  const [stdout, [code]] = await Promise.all([text(child.stdout), once(child, "exit")]).finally(stop);
  try {
    // `fleet` exits with 1 if Rookery had more incidents, and that is a result.
    if (code !== 0 && !(code === 1 && stdout !== "")) throw new Error(`ended with ${code}`);
    // An installation of system packages may have printed earlier lines.
    const output = JSON.parse(stdout.trimEnd().split("\n").at(-1) ?? "");
    return { command, build, machine: output.machine, figures: output.figures };
  } catch (error) {
    // The output is all that is left of some minutes of measuring.
    process.stderr.write(stdout);
    throw error;
  }
}

function recorded(): Results {
  return JSON.parse(read(RESULTS_FILE));
}

function read(path: string): string {
  return readFileSync(join(ROOT, path), "utf8");
}
