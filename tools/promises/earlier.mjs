/** Servers of earlier releases, built from the repository's own history. `apps/bench` keeps its builds in the same place. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";

const builds = resolve(".cache", "builds");
const program = join("apps", "rookery", "dist", "main.js");

/** The program of the server as of this commit. Built once, which takes a minute. */
export function builtAt(commit) {
  const run = (command, ...words) =>
    execFileSync(command, words, { encoding: "utf8", stdio: ["ignore", "pipe", "inherit"], timeout: 900_000 });
  if (run("git", "rev-parse", "--is-shallow-repository").trim() === "true")
    run("git", "fetch", "--quiet", "--unshallow");
  const folder = join(builds, run("git", "rev-parse", `${commit}^{commit}`).trim());
  if (existsSync(join(folder, program))) return join(folder, program);
  mkdirSync(builds, { recursive: true });
  const fresh = mkdtempSync(join(builds, "new-"));
  try {
    const archive = join(fresh, "sources.tar");
    run("git", "archive", "--output", archive, commit);
    run("tar", "-xf", archive, "-C", fresh);
    rmSync(archive);
    // A repository of its own: turbo would take the files for ignored ones of the outer repository.
    run("git", "init", "--quiet", fresh);
    const install = ["install", "--frozen-lockfile", "--prefer-offline", "--ignore-scripts", "--filter", "rookery..."];
    run("pnpm", "--dir", fresh, ...install);
    run("pnpm", "--dir", fresh, "exec", "turbo", "run", "build", "--filter=rookery", "--output-logs=errors-only");
    rmSync(folder, { recursive: true, force: true });
    renameSync(fresh, folder);
  } finally {
    rmSync(fresh, { recursive: true, force: true });
  }
  return join(folder, program);
}
