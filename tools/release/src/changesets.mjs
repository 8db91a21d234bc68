/** The pending changesets, and the rules that they must keep. `.changeset/README.md` explains the rules. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/**
 * @typedef {object} Changeset
 * @property {string} file Its path below the root.
 * @property {ReadonlyMap<string, string>} sizes `patch`, `minor` or `major`, by the names of the packages.
 */

/** These share a version, so a changeset for either releases both. */
const BINARY = ["rookery", "@rookery/server"];

/** @param {string} root @returns {Changeset[]} */
export function pendingChangesets(root) {
  return readdirSync(join(root, ".changeset"))
    .filter((name) => /(?<!^README)\.md$/.test(name))
    .map((name) => `.changeset/${name}`)
    .map((file) => ({ file, sizes: sizesIn(readFileSync(join(root, file), "utf8")) }));
}

/**
 * `.ci/full` runs before any dependency is installed, so it cannot use the parser of changesets. @param {string} text
 */
export function sizesIn(text) {
  const frontMatter = /^\s*---([\s\S]*?)---/.exec(text)?.[1] ?? "";
  const entries = frontMatter.matchAll(/([@\w/.-]+)["']?\s*:\s*["']?(patch|minor|major)\b/g);
  return new Map([...entries].map(([, name = "", size = ""]) => [name, size]));
}

/** The packages that get more than a patch. @param {readonly Changeset[]} changesets */
export function beyondPatch(changesets) {
  return changesets.flatMap(({ sizes }) => [...sizes].flatMap(([name, size]) => (size === "patch" ? [] : name)));
}

/**
 * Each package gets the complete text of a changeset, so a shared one would describe the other packages too. Only
 * `rookery` contains them all.
 *
 * @param {readonly Changeset[]} changesets @returns {string[]}
 */
export function sharedChangesets(changesets) {
  return changesets.flatMap(({ file, sizes }) => {
    const names = [...sizes.keys()].filter((name) => name !== "rookery");
    return names.length < 2 ? [] : `${file} names ${names.join(" and ")}: write a changeset for each`;
  });
}

/** Why these changesets cannot be released. @param {readonly Changeset[]} changesets @returns {string[]} */
export function releaseProblems(changesets) {
  if (changesets.every(({ sizes }) => sizes.size === 0)) return ["no changeset names a package: run pnpm changeset"];
  const problems = sharedChangesets(changesets);
  // Once the changesets are gone, only the binary's version shows that the release needs every check.
  const names = beyondPatch(changesets);
  if (names.length > 0 && !names.some((name) => BINARY.includes(name))) {
    problems.push(`${names[0]} gets more than a patch, which needs a minor release: add a minor changeset for rookery`);
  }
  return problems;
}
