/** The data directories of a run. */

import { mkdirSync, statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { resolve } from "node:path";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { UsageError } from "@rookery/testkit/flags";
import { progress } from "../report/progress.ts";

const TMPFS = 0x0102_1994;

/**
 * A new directory for data, in the one given, which is made if it is not there, or the system's own for such things.
 */
export function makeDirectory(parent: string | undefined, flag = "--data"): string {
  const within = parent === undefined ? tmpdir() : fromCaller(parent);
  try {
    mkdirSync(within, { recursive: true });
  } catch (error) {
    throw new UsageError(`${flag} cannot be ${within}: ${(error as Error).message}`);
  }
  if (statfsSync(within).type === TMPFS)
    progress(`${within} is in memory, where durable writes cost nothing: see ${flag}`);
  return temporaryDirectory("rookery-bench-", within);
}

/** A path as whoever typed the command means it: pnpm runs scripts in the package's directory. */
export function fromCaller(path: string): string {
  return resolve(process.env.INIT_CWD ?? process.cwd(), path);
}
