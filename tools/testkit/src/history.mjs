/** Earlier commits, from the repository's own history. */
import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "./cleanup.mjs";
import { outputOf, run } from "./process.mjs";
import { REPOSITORY } from "./repository.mjs";

const SLOW = { cwd: REPOSITORY, timeoutMs: 900_000 };
/** What to install and to run for each kind of build. */
const BUILDS = {
  server: {
    cache: "builds",
    filter: ["--filter=rookery..."],
    script: ["exec", "turbo", "run", "build", "--filter=rookery"],
  },
  everything: { cache: "releases", filter: [], script: ["run", "build"] },
};
/** @type {Promise<unknown> | undefined} */
let unshallowed;

/** @param {readonly string[]} args */
export function git(...args) {
  return outputOf(["git", ...args], SLOW);
}

/** The full id of a commit. A shallow clone that lacks it fetches the history. @param {string} commit */
export async function resolveCommit(commit) {
  const find = () => run(["git", "rev-parse", "--verify", "--quiet", "--end-of-options", `${commit}^{commit}`], SLOW);
  if ((await find()).status !== 0 && (await git("rev-parse", "--is-shallow-repository")).trim() === "true") {
    unshallowed ??= git("fetch", "--quiet", "--unshallow");
    await unshallowed;
  }
  const { status, stdout } = await find();
  if (status !== 0) throw new Error(`${commit} is no commit of this repository`);
  return stdout.trim();
}

/**
 * The root of a built checkout of the commit. It is built once, and kept in `.cache`.
 * @param {string} commit @param {keyof typeof BUILDS} kind @param {() => void} [onBuild] Called before a build.
 */
export async function checkoutOf(commit, kind, onBuild) {
  const { cache, filter, script } = BUILDS[kind];
  const parent = join(REPOSITORY, ".cache", cache);
  const root = join(parent, await resolveCommit(commit));
  if (existsSync(root)) return root;
  onBuild?.();
  mkdirSync(parent, { recursive: true });
  const partial = temporaryDirectory("partial-", parent);
  const options = { ...SLOW, cwd: partial };
  await git("archive", "--output", join(partial, "sources.tar"), commit);
  await outputOf(["tar", "-xf", "sources.tar"], options);
  rmSync(join(partial, "sources.tar"));
  // In a repository of its own, because turbo would take the files for ignored ones of the outer repository.
  await outputOf(["git", "init", "--quiet"], options);
  await outputOf(["pnpm", "install", "--frozen-lockfile", "--prefer-offline", "--ignore-scripts", ...filter], options);
  await outputOf(["pnpm", ...script], options);
  if (!existsSync(root)) renameSync(partial, root);
  return root;
}
