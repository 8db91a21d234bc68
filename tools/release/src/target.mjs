/** The CPU architecture that a release is for, with its Node and its native packages. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { packageIn } from "./packages.mjs";

/**
 * @import { Package } from "./packages.mjs"
 *
 * @typedef {object} Target
 * @property {string} arch As `process.arch` names it.
 * @property {string} node The program to bundle.
 * @property {Readonly<Record<string, unknown>>} variables How that Node was built, as in `process.config.variables`.
 */

/** @type {Target} */
export const THIS_MACHINE = { arch: process.arch, node: process.execPath, variables: process.config.variables };

/**
 * Reads the target from the headers of an unpacked Node for Linux, since its program may not run here.
 * @param {string} directory
 * @returns {Target}
 */
export function targetOf(directory) {
  const header = (/** @type {string} */ name) => readFileSync(join(directory, "include/node", name), "utf8");
  const parts = header("node_version.h").matchAll(/^#define NODE_(?:MAJOR|MINOR|PATCH)_VERSION (\d+)/gm);
  const version = [...parts].map(([, number]) => number).join(".");
  // The SBOM and the choice of native modules go by the running Node.
  if (version !== process.versions.node)
    throw new Error(`${directory} has Node ${version}, and this is ${process.versions.node}. Use one version for both`);
  // The file has settings such as 'target_arch': 'arm64', in either kind of quotes.
  const settings = header("config.gypi").matchAll(/["'](\w+)["']: ["'](\w+)["']/g);
  const variables = Object.fromEntries([...settings].map(([, name, value]) => [name, value]));
  const arch = variables.target_arch;
  if (arch !== "x64" && arch !== "arm64") throw new Error(`${directory} has a Node for ${arch}, not for x64 or arm64`);
  return { arch, node: resolve(directory, "bin/node"), variables };
}

/**
 * Replaces each native package by its sibling for `arch`, such as `@lmdb/lmdb-linux-arm64`. pnpm has installed only
 * those of this machine.
 *
 * @param {ReadonlyMap<string, Package>} layout @param {string} arch
 * @param {(name: string, version: string) => Package} fetch
 * @returns {ReadonlyMap<string, Package>}
 */
export function retarget(layout, arch, fetch) {
  const sibling = (/** @type {string} */ name) => name.replace(/(?<=-linux-)\w+$/, arch);
  return new Map(
    [...layout].map(([location, one]) => {
      const name = sibling(one.name);
      return name === one.name ? [location, one] : [sibling(location), fetch(name, one.version)];
    }),
  );
}

/**
 * Downloads a package of the lock file into `work`.
 * @param {string} name @param {string} version @param {string} repository @param {string} work
 */
export function fetchLocked(name, version, repository, work) {
  const cwd = join(work, "node_modules", name);
  mkdirSync(cwd, { recursive: true });
  const args = ["pack", "--loglevel=error", `${name}@${version}`];
  const tarball = resolve(work, execFileSync("npm", args, { cwd: work, encoding: "utf8" }).trim());
  checkIntegrity(`${name}@${version}`, readFileSync(tarball), readFileSync(join(repository, "pnpm-lock.yaml"), "utf8"));
  execFileSync("tar", ["-xzf", tarball, "--strip-components=1"], { cwd });
  return packageIn(cwd);
}

/** @param {string} id Such as `lmdb@3.5.9`. @param {Uint8Array} tarball @param {string} lockFile Its text. */
export function checkIntegrity(id, tarball, lockFile) {
  const hash = createHash("sha512").update(tarball).digest("base64");
  if (!lockFile.replaceAll("'", "").includes(` ${id}:\n    resolution: {integrity: sha512-${hash}`))
    throw new Error(`the download of ${id} does not have the checksum that pnpm-lock.yaml names`);
}
