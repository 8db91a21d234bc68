/** Earlier commits, from the repository's own history. */
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "./cleanup.mjs";
import { outputOf, run } from "./process.mjs";
import { REPOSITORY } from "./repository.mjs";

const SLOW = { cwd: REPOSITORY, timeoutMs: 900_000 };
/** Where each kind of build is kept, and its packages. */
const BUILDS = {
  server: { cache: "builds", filter: ["--filter=rookery..."] },
  everything: { cache: "releases", filter: [] },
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
  const { cache, filter } = BUILDS[kind];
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
  if (kind === "server") skipDeclarations(partial);
  await outputOf(["pnpm", "--config.verify-deps-before-run=false", ...filter, "run", "build"], options);
  if (!existsSync(root)) renameSync(partial, root);
  return root;
}

/** The builds of early commits also write declarations, which take most of the time. @param {string} root */
function skipDeclarations(root) {
  for (const name of readdirSync(join(root, "packages"))) {
    const manifest = join(root, "packages", name, "package.json");
    writeFileSync(manifest, readFileSync(manifest, "utf8").replace(" && tsc -p tsconfig.build.json", ""));
  }
}
