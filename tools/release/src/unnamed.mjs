/**
 * A change in the server's behaviour names only `rookery`, wherever its code is. A registry's users get that code only
 * if its package has a new version too.
 */
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { BINARY, publishedIn } from "./published.mjs";

/** @import { Changeset } from "./changesets.mjs" */

const PRINT_VERSION = fileURLToPath(new URL(`../../../${BINARY}/print-version.mjs`, import.meta.url));

/**
 * The names of the binary's packages that have changed since they got their versions, and that no changeset names.
 * There are none unless the changesets release the binary.
 *
 * @param {string} root @param {readonly Changeset[]} changesets @returns {string[]}
 */
export function unnamedChanges(root, changesets) {
  const directories = execFileSync(process.execPath, [PRINT_VERSION, "--pinned-in", root], { encoding: "utf8" }).split(
    "\n",
  );
  const pinned = publishedIn(root).filter(({ directory }) => directories.includes(directory));
  const unnamed = pinned.filter(({ name }) => !changesets.some(({ sizes }) => sizes.has(name)));
  if (unnamed.length === pinned.length) return [];
  return unnamed.filter(({ directory }) => hasChanged(root, directory)).map(({ name }) => name);
}

/** @param {string} root @param {string} directory */
function hasChanged(root, directory) {
  /** @param {string[]} args */
  const git = (...args) => execFileSync("git", args, { cwd: root, encoding: "utf8" }).trim();
  const versioned = git("log", "-1", "--format=%H", '-G^  "version":', "--", `${directory}/package.json`);
  const built = ["src", "package.json", "tsup.config.ts"].map((path) => `${directory}/${path}`);
  return git("diff", "--name-only", versioned, "--", ...built, ":!*.test.ts") !== "";
}
