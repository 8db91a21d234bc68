/**
 * The packages that are published. Tools take all of them in one process, since most of a tool's time goes into
 * starting and reading libraries.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

/** @typedef {{ readonly directory: string, readonly manifest: import("./checks.mjs").Manifest }} Published */

export const root = fileURLToPath(new URL("../../..", import.meta.url));

/** The shell and the admin port bundle a part of this package, so it is only among their `devDependencies`. */
const BUNDLED = "@rookery/recipes";

/** In dependency order. Directories are absolute. @returns {readonly Published[]} */
export function published() {
  /** @type {Published[]} */
  const all = ["packages", "apps"]
    .flatMap((shelf) => readdirSync(join(root, shelf)).map((name) => join(root, shelf, name)))
    .filter((directory) => existsSync(join(directory, "package.json")))
    .map((directory) => ({ directory, manifest: JSON.parse(readFileSync(join(directory, "package.json"), "utf8")) }))
    .filter(({ manifest }) => manifest.private !== true);
  /** @param {Published} one @returns {Published[]} */
  const withBelow = (one) => {
    const { dependencies, peerDependencies, devDependencies = {} } = one.manifest;
    const needed = { ...dependencies, ...peerDependencies, ...(BUNDLED in devDependencies && { [BUNDLED]: "" }) };
    return [...all.filter(({ manifest }) => manifest.name in needed).flatMap(withBelow), one];
  };
  return [...new Set(all.flatMap(withBelow))];
}

/**
 * The entry points that a package compiles from its own sources, each with the path of its declarations.
 *
 * @param {Published} one
 */
export function entriesOf({ directory, manifest }) {
  return Object.entries(manifest.exports ?? {}).flatMap(([entry, conditions]) =>
    typeof conditions === "string" || conditions["@rookery/source"] === undefined || conditions.types === undefined
      ? []
      : [{ entry, types: join(directory, conditions.types) }],
  );
}
