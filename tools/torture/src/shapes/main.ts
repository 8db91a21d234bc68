/** Checks that no shape of a tree costs other clients their connections, or a server more memory than it has. */
import { exitOnSignals } from "@rookery/testkit/cleanup";
import {
  describeFlags,
  readFlags,
  someOf,
  UsageError,
  type Values,
  whether,
  wholeNumber,
} from "@rookery/testkit/flags";
import { NotRun } from "@rookery/testkit/process";
import { SHAPES } from "./shapes.ts";
import { Stage } from "./stage.ts";

const FLAGS = {
  shapes: someOf("the shapes to run", Object.keys(SHAPES)),
  znodes: wholeNumber("of each shape", 1_000_000, 10_000, 1e7),
  parents: wholeNumber("that share the ephemerals", 1, 1, 1e7),
  servers: wholeNumber("in the ensemble", 1, 1, 5),
  "memory-mib": wholeNumber("of each server", 1024, 256, 1 << 20),
  scattered: whether("creates the names in no order"),
  audit: whether("writes an audit log"),
};

exitOnSignals();
process.exit(await main(process.argv.slice(2)));

async function main(words: readonly string[]): Promise<number> {
  if (words.includes("--help")) {
    console.log(`pnpm --filter @rookery/torture shapes [flags]: uses lopsided trees\n\n${describeFlags(FLAGS)}`);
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
  const settings = flags.audit ? { "audit.enable": true, "audit.file": "audit.log" } : {};
  for (const [name, runShape] of Object.entries(SHAPES)) {
    if (!flags.shapes.includes(name)) continue;
    console.log(`${name}:`);
    const stage = new Stage();
    try {
      await stage.open({ servers: flags.servers, memoryMib: flags["memory-mib"], settings });
      await runShape(stage, flags);
    } finally {
      await stage.close();
    }
  }
}
