/**
 * Makes the directory that the archive, the Debian package and the image all hold: scripts, Node, the packages, and
 * their list.
 */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { legalFilesOf } from "./licenses.mjs";
import { bundledIn, isOurs, layOut, packageIn } from "./packages.mjs";
import { sbomOf } from "./sbom.mjs";
import { fetchLocked, retarget } from "./target.mjs";

/**
 * @import { Package } from "./packages.mjs"
 * @import { Target } from "./target.mjs"
 */

/** The packages in the console's bundle, which has no source map to list them. */
const IN_CONSOLE = ["preact", "uplot"];

/**
 * @param {string} repository a built clone @param {string} directory @param {Target} target
 * @param {string} work for downloads
 */
export function makeDirectory(repository, directory, target, work) {
  const product = packageIn(join(repository, "apps/rookery"));
  const installed = layOut([product, packageIn(join(repository, "apps/container"))]);
  const layout = retarget(installed, target.arch, (name, version) => fetchLocked(name, version, repository, work));
  for (const [location, one] of layout) copyPackage(one, join(directory, "lib", location));
  const bundled = [
    ...[...layout.values()].filter(isOurs).flatMap(bundledIn),
    ...IN_CONSOLE.map((name) => packageIn(join(repository, "apps/console/node_modules", name))),
  ];
  const foreign = [...layout.values(), ...bundled].filter((one) => !isOurs(one));
  for (const [path, content] of legalFilesOf(foreign, repository)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), content);
  }
  copyNode(target, directory);
  cpSync(join(repository, "packaging/bin"), join(directory, "bin"), { recursive: true });
  cpSync(join(repository, "LICENSE"), join(directory, "LICENSE"));
  const sbom = sbomOf(product, [...layout.values(), ...bundled], process.versions.node);
  writeFileSync(join(directory, "sbom.cdx.json"), `${JSON.stringify(sbom, undefined, 2)}\n`);
  execFileSync("chmod", ["-R", "u=rwX,go=rX", directory]);
}

/** @param {Package} one @param {string} directory */
function copyPackage(one, directory) {
  const names = isOurs(one) ? ["package.json", "dist"] : readdirSync(one.directory);
  for (const name of names.filter((each) => !["node_modules", "test", "docs", "benchmarks"].includes(each)))
    cpSync(join(one.directory, name), join(directory, name), { recursive: true, filter: isUsed });
}

/**
 * Types, maps, C sources, and native code for another Node or another C library are never loaded.
 * @param {string} path
 */
function isUsed(path) {
  const name = basename(path);
  const abi = /\.abi(\d+)\..*node$/.exec(name)?.[1] ?? process.versions.modules;
  return abi === process.versions.modules && !/\.(d\.[cm]?ts|map|c|h|cpp|musl\.node)$/.test(name);
}

/** Bundles Node, since those of distributions are often too old. @param {Target} target @param {string} directory */
function copyNode({ node, variables }, directory) {
  const shares = Object.entries(variables).some(
    ([name, value]) => name.startsWith("node_shared") && `${value}` === "true",
  );
  const license = ["LICENSE", "share/doc/node/LICENSE", "share/doc/nodejs/LICENSE", "share/doc/nodejs/copyright"]
    .map((path) => join(dirname(node), "..", path))
    .find((path) => existsSync(path));
  if (shares || license === undefined) {
    const why = shares ? "needs libraries of this system" : "has no LICENSE beside its folder";
    throw new Error(`${node} ${why}, so it cannot be passed on. Use a Node from nodejs.org`);
  }
  cpSync(node, join(directory, "lib/node"));
  cpSync(license, join(directory, "licenses/node/LICENSE"));
}
