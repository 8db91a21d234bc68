/**
 * Looks for corruption of LMDB's free list. The run is a child process: LMDB reports some faults only on standard
 * error, or by a signal.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { type ChurnOptions, churn } from "./run.ts";

const HELP = `Usage: pnpm --filter @rookery/torture churn [--minutes 120] [--seed 1] [--cpu-percent 100] [--directory DIR]

Writes and deletes rows beside long readers. Checks every reader and the state against a model, and accounts for every page.
Needs about 4 GiB in DIR (default: the temporary directory). The data of a failed run is kept.`;

if (process.env.CHURN_OPTIONS === undefined) process.exitCode = await main();
else await churn(JSON.parse(process.env.CHURN_OPTIONS) as ChurnOptions);

async function main(): Promise<number> {
  let options: ChurnOptions | undefined;
  try {
    options = parse();
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${HELP}`);
    return 2;
  }
  console.log(options === undefined ? HELP : JSON.stringify(options));
  if (options === undefined) return 0;
  const child = spawn(process.execPath, [process.argv[1] as string], {
    env: { ...process.env, CHURN_OPTIONS: JSON.stringify(options) },
    stdio: ["ignore", "inherit", "pipe"],
  });
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => child.kill(signal));
  let errorBytes = 0;
  child.stderr.on("data", (chunk: Buffer) => {
    errorBytes += chunk.length;
    if (errorBytes < 2 ** 20) process.stderr.write(chunk);
  });
  const [code, signal] = await once(child, "close");
  if (code !== 0 || errorBytes > 0) {
    console.log(`\nFAILED: exit ${signal ?? code}, ${errorBytes} bytes on standard error. Data: ${options.directory}`);
    return 1;
  }
  rmSync(options.directory, { recursive: true });
  console.log("PASSED");
  return 0;
}

/** Undefined for `--help`. */
function parse(): ChurnOptions | undefined {
  const text = (fallback: string) => ({ type: "string", default: fallback }) as const;
  const flags = { minutes: text("120"), seed: text("1"), "cpu-percent": text("100"), directory: text(tmpdir()) };
  const { values } = parseArgs({ options: { ...flags, help: { type: "boolean" } } });
  if (values.help) return undefined;
  const number = (name: "minutes" | "seed" | "cpu-percent", most: number): number => {
    const value = Number(values[name]);
    if (value > 0 && value <= most) return value;
    throw new Error(`--${name} must be above 0 and at most ${most}, not "${values[name]}"`);
  };
  const numbers = { minutes: number("minutes", 10_000), seed: number("seed", 2 ** 32 - 1) };
  const cpuShare = number("cpu-percent", 400) / 100;
  return { ...numbers, cpuShare, directory: mkdtempSync(join(values.directory, "rookery-churn-")) };
}
