/** Lets servers grow old, and fails if they grow or stop working. */
import { join, resolve } from "node:path";
import { exitOnSignals, temporaryDirectory } from "@rookery/testkit/cleanup";
import {
  describeFlags,
  readFlags,
  seconds,
  someOf,
  text,
  UsageError,
  type Values,
  whether,
  wholeNumber,
} from "@rookery/testkit/flags";
import { NotRun } from "@rookery/testkit/process";
import { runBornOld } from "./born-old.ts";
import { runBusy } from "./busy.ts";

const PARTS = { busy: runBusy, "born-old": runBornOld };
const FLAGS = {
  parts: someOf("the parts to run", Object.keys(PARTS)),
  rounds: wholeNumber("of the busy part", 24, 4, 100_000),
  minutes: wholeNumber("of the busy part, in place of a number of rounds", 0, 0, 10_000),
  "round-seconds": seconds("that a round of the busy part takes at least", 0, 0),
  "memory-mib": wholeNumber("of each server in the busy part; 0 sets no limit, and needs no root", 256, 0, 2 ** 20),
  "first-port": wholeNumber("of 15 ports; 0 takes free ones", 0, 0, 65_000),
  directory: text("a new directory, which keeps the data and the servers' output", "path"),
  snapshots: whether("writes heap snapshots there, halfway through the busy part and at its end; needs more memory"),
};

exitOnSignals();
process.exit(await main(process.argv.slice(2)));

async function main(words: readonly string[]): Promise<number> {
  if (words.includes("--help")) {
    console.log(`pnpm --filter @rookery/torture age [flags]: lets servers grow old\n\n${describeFlags(FLAGS)}`);
    return 0;
  }
  try {
    await run(readFlags(words, FLAGS));
    console.log("PASSED");
    return 0;
  } catch (error) {
    console.error(`${error instanceof NotRun ? "not run" : "FAILED"}: ${(error as Error).message}`);
    if (error instanceof NotRun) return process.env.CI === "true" ? 1 : 77;
    return error instanceof UsageError ? 2 : 1;
  }
}

async function run(flags: Values<typeof FLAGS>): Promise<void> {
  const directory = resolve(flags.directory ?? temporaryDirectory("rookery-age-"));
  for (const [name, runPart] of Object.entries(PARTS)) {
    if (!flags.parts.includes(name)) continue;
    console.log(`${name}:`);
    await runPart({
      directory: join(directory, name),
      firstPort: flags["first-port"],
      memoryMib: flags["memory-mib"],
      rounds: flags.rounds,
      minutes: flags.minutes,
      roundSeconds: flags["round-seconds"],
      snapshots: flags.snapshots,
    });
  }
}
