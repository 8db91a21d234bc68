/** The operator's tools on a large, busy ensemble with default settings. */
import { mkdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { exitOnSignals, temporaryDirectory } from "@rookery/testkit/cleanup";
import { describeFlags, readFlags, someOf, text, UsageError, type Values, wholeNumber } from "@rookery/testkit/flags";
import { NotRun } from "@rookery/testkit/process";
import { BACKUP_INTERVAL_SECONDS, SERVER_MIB } from "./manual.ts";
import { runOperation } from "./operation.ts";
import { demandAllBounds } from "./report.ts";
import { runTakeover } from "./takeover.ts";
import { BATCH } from "./tree.ts";

const PARTS = { operation: runOperation, takeover: runTakeover };
const FLAGS = {
  parts: someOf("the parts to run", Object.keys(PARTS)),
  znodes: wholeNumber(`beside the large directory; rounded up to a multiple of ${BATCH}`, 1_000_000, 10_000, 1e8),
  "server-mib": wholeNumber(
    "of memory for each server of the operation, with its page cache",
    SERVER_MIB,
    256,
    1 << 20,
  ),
  "backup-interval-seconds": wholeNumber("between the first two backups, at least", BACKUP_INTERVAL_SECONDS, 0, 86_400),
  directory: text("a new directory, which keeps the backups and the servers' output", "path"),
};

exitOnSignals();
process.exit(await main(process.argv.slice(2)));

async function main(words: readonly string[]): Promise<number> {
  if (words.includes("--help")) {
    console.log(`pnpm --filter @rookery/torture size [flags]: operates a large ensemble\n\n${describeFlags(FLAGS)}`);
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
  const root = resolve(flags.directory ?? temporaryDirectory("rookery-size-"));
  for (const [name, runPart] of Object.entries(PARTS)) {
    if (!flags.parts.includes(name)) continue;
    console.log(`${name}:`);
    const directory = join(root, name);
    mkdirSync(directory, { recursive: true });
    await runPart({
      directory,
      znodes: BATCH * Math.ceil(flags.znodes / BATCH),
      serverMib: flags["server-mib"],
      backupIntervalSeconds: flags["backup-interval-seconds"],
    });
  }
  demandAllBounds();
}
