/** Rookery as it was at another commit, built beside the working tree and kept there. */

import { existsSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { removeDirectory } from "@rookery/testkit/cleanup";
import { outputOf } from "@rookery/testkit/process";
import { makeDirectory } from "./processes.ts";
import { progress } from "./progress.ts";
import type { Git } from "./revision.ts";

const root = fileURLToPath(new URL("../../..", import.meta.url));
/** Not below apps/, where `pnpm test` would find the tests of the other commit. */
const builds = join(root, ".cache", "builds");
const GIT_TIMEOUT_MS = 60_000;
const BUILD_TIMEOUT_MS = 900_000;

export const git: Git = (...words) => outputOf(["git", "-C", root, ...words], { timeoutMs: GIT_TIMEOUT_MS });

/** @returns The program of the server as of this commit. */
export async function buildOf(commit: string): Promise<string> {
  const directory = join(builds, commit);
  const program = join("apps", "rookery", "dist", "main.js");
  if (existsSync(join(directory, program))) return join(directory, program);
  progress(`building ${commit.slice(0, 10)}, once`);
  const fresh = makeDirectory(builds);
  try {
    const archive = join(fresh, "sources.tar");
    await git("archive", "--output", archive, commit);
    await outputOf(["tar", "-xf", archive, "-C", fresh], { timeoutMs: GIT_TIMEOUT_MS });
    rmSync(archive);
    // A repository of its own: turbo would take the files for ignored ones of the outer repository.
    await outputOf(["git", "init", "--quiet", fresh], { timeoutMs: GIT_TIMEOUT_MS });
    const install = ["install", "--frozen-lockfile", "--prefer-offline", "--ignore-scripts", "--filter", "rookery..."];
    await outputOf(["pnpm", "--dir", fresh, ...install], { timeoutMs: BUILD_TIMEOUT_MS });
    const build = ["turbo", "run", "build", "--filter=rookery", "--output-logs=errors-only"];
    await outputOf(["pnpm", "--dir", fresh, "exec", ...build], { timeoutMs: BUILD_TIMEOUT_MS });
    rmSync(directory, { recursive: true, force: true });
    renameSync(fresh, directory);
  } finally {
    removeDirectory(fresh);
  }
  return join(directory, program);
}
