/**
 * Finds the packages that the binary needs in an installed workspace. So a release has the versions of the lock file.
 */
import { existsSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { dirname, join, resolve, sep } from "node:path";

/**
 * @typedef {object} Package
 * @property {string} directory where it is, without links
 * @property {string} name
 * @property {string} version
 * @property {string} [license]
 * @property {string | { name?: string }} [author]
 * @property {Readonly<Record<string, string>>} [dependencies]
 * @property {Readonly<Record<string, string>>} [optionalDependencies]
 */

/** The range of a sibling that the package `rookery` re-exports, and that the binary never loads. */
const RE_EXPORTED = "workspace:~";

/** @param {string} directory @returns {Package} */
export function packageIn(directory) {
  return { ...JSON.parse(readFileSync(join(directory, "package.json"), "utf8")), directory: realpathSync(directory) };
}

/** @param {Package} one */
export function isOurs({ directory }) {
  return !directory.split(sep).includes("node_modules");
}

/**
 * Lays out these packages and their dependencies so that Node resolves them. A second version of a package is nested
 * below its dependent.
 *
 * @param {readonly Package[]} roots
 * @returns {ReadonlyMap<string, Package>} by paths such as `node_modules/pino`
 */
export function layOut(roots) {
  const layout = new Map(roots.map((root) => [join("node_modules", root.name), root]));
  // The loop also visits the entries that it adds.
  for (const [location, user] of layout) {
    for (const needed of neededBy(user)) {
      const seen = searched(location, needed.name).find((path) => layout.has(path));
      if (seen === undefined) layout.set(join("node_modules", needed.name), needed);
      else if (layout.get(seen)?.directory !== needed.directory)
        layout.set(join(location, "node_modules", needed.name), needed);
    }
  }
  return layout;
}

/**
 * The packages that a bundler has put into `dist`, as its source maps name them.
 * @param {Package} one
 * @returns {Package[]}
 */
export function bundledIn({ directory }) {
  const dist = join(directory, "dist");
  const directories = readdirSync(dist, { recursive: true, encoding: "utf8" })
    .filter((path) => /\.m?js\.map$/.test(path))
    .flatMap((path) => {
      /** @type {{ sources: string[] }} */
      const { sources } = JSON.parse(readFileSync(join(dist, path), "utf8"));
      return sources.map((source) => resolve(dist, dirname(path), source));
    })
    .flatMap((source) => /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(source.replaceAll(sep, "/")) ?? []);
  return [...new Set(directories)].map(packageIn);
}

/** An optional package is missing if it is for another platform. @param {Package} user @returns {Package[]} */
function neededBy({ name: user, directory, dependencies = {}, optionalDependencies = {} }) {
  return Object.entries({ ...dependencies, ...optionalDependencies }).flatMap(([name, range]) => {
    if (range === RE_EXPORTED) return [];
    const found = searched(directory, name).find((path) => existsSync(path));
    if (found !== undefined) return [packageIn(found)];
    if (name in optionalDependencies) return [];
    throw new Error(`${user} needs ${name}, which is not installed: run pnpm install`);
  });
}

/**
 * Where Node looks for a package, the nearest place first.
 * @param {string} from
 * @param {string} name
 * @returns {string[]}
 */
function searched(from, name) {
  return [join(from, "node_modules", name), ...(dirname(from) === from ? [] : searched(dirname(from), name))];
}
