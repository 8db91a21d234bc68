/** Selects checks and runs them side by side. */
import { existsSync, mkdtempSync, realpathSync, statfsSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { Context } from "./context.ts";

export interface Check {
  /** Such as `data/ed334a1/killed`. */
  readonly name: string;
  /** It runs only with `--all`, or when it is named. */
  readonly needsAll?: boolean;
  /** It depends on real time, so no other check runs beside it. */
  readonly runsAlone?: boolean;
  /** `--quick` skips it. */
  readonly isExhaustive?: boolean;
  /** Why it cannot run here. */
  readonly skipped?: string | undefined;
  /** Reports a break by `context.report`, or by throwing. */
  run(context: Context): Promise<void>;
}

/** Most checks wait for other processes much of their time. */
export const JOBS = Math.min(2 * availableParallelism() + 1, 12);
const CHECK_TIMEOUT_MS = 1_200_000;
const PROBLEMS_SHOWN_MAX = 20;
const PROBLEM_CHARS_MAX = 2000;

/** Whether each part of the selector, such as `data/killed`, is a part of the check's name. */
export function matches({ name }: Check, selector: string): boolean {
  return selector.split("/").every((part) => name.split("/").includes(part));
}

/** Prints a line for each check as it ends, and one for each problem. @returns The names of those that failed. */
export async function runChecks(checks: readonly Check[], root: string, jobs: number): Promise<string[]> {
  const scratch = realpathSync(temporaryDirectory("rookery-compat-", scratchParent()));
  const failed = new Set<Check>();
  async function work(waiting: Check[]) {
    for (let check = waiting.shift(); check !== undefined; check = waiting.shift()) {
      const startedMs = performance.now();
      const problems = await problemsOf(check, new Context(root, mkdtempSync(join(scratch, "check-"))));
      if (problems.length > 0) failed.add(check);
      console.log(`${problems.length > 0 ? "FAIL" : "ok  "} ${check.name} (${secondsSince(startedMs)} s)`);
      for (const problem of problems.slice(0, PROBLEMS_SHOWN_MAX))
        console.log(`     ${problem.slice(0, PROBLEM_CHARS_MAX).replaceAll("\n", "\n       ")}`);
      if (problems.length > PROBLEMS_SHOWN_MAX) console.log(`     and ${problems.length - PROBLEMS_SHOWN_MAX} more`);
    }
  }
  const together = checks.filter(({ runsAlone }) => !runsAlone);
  await Promise.all(Array.from({ length: jobs }, () => work(together)));
  await work(checks.filter(({ runsAlone }) => runsAlone));
  return checks.filter((check) => failed.has(check)).map(({ name }) => name);
}

export function secondsSince(startedMs: number): number {
  return Math.round((performance.now() - startedMs) / 1000);
}

async function problemsOf(check: Check, context: Context): Promise<readonly string[]> {
  const late = new Promise((_, reject) => {
    const timer = setTimeout(reject, CHECK_TIMEOUT_MS, new Error(`did not end within ${CHECK_TIMEOUT_MS / 1000} s`));
    context.defer(() => clearTimeout(timer));
  });
  try {
    await Promise.race([check.run(context), late]);
  } catch (error) {
    context.report(error instanceof Error ? error.message : String(error));
  }
  await context.end();
  return context.problems;
}

/** In memory if there is space: servers write log segments of 64 MiB, and the speed of the disk is not under test. */
function scratchParent(): string {
  const memory = existsSync("/dev/shm") ? statfsSync("/dev/shm") : undefined;
  return memory !== undefined && memory.bavail * memory.bsize > 2 ** 32 ? "/dev/shm" : tmpdir();
}
