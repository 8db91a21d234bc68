/** The packages that go to a registry. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/**
 * @typedef {object} Published
 * @property {string} directory Its path below the root.
 * @property {string} name
 * @property {string} version
 * @property {readonly string[]} needs Its dependencies and peers.
 */

export const BINARY = "apps/rookery";

/** Each package comes after those that it needs. @param {string} root @returns {Published[]} */
export function publishedIn(root) {
  const all = [BINARY, ...readdirSync(join(root, "packages")).map((name) => `packages/${name}`)].map((directory) => {
    const manifest = JSON.parse(readFileSync(join(root, directory, "package.json"), "utf8"));
    const needs = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies });
    return { directory, name: manifest.name, version: manifest.version, needs };
  });
  /** @param {Published} one @returns {Published[]} */
  const withNeeded = (one) => [...all.filter(({ name }) => one.needs.includes(name)).flatMap(withNeeded), one];
  return [...new Set(all.flatMap(withNeeded))];
}

/** Such as `@rookery/client@1.4.3`, which is also how changesets names a tag. @param {Published} one */
export function specOf({ name, version }) {
  return `${name}@${version}`;
}
