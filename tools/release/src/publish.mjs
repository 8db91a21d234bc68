/**
 * `pnpm release:publish`: publishes each version of a tagged release that npm's registry lacks. A package goes out
 * after those that it needs, so a run that fails leaves nothing broken, and can be repeated.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { siteOf, withAbsoluteLinks } from "./links.mjs";
import { publishedIn, specOf } from "./published.mjs";
import { taggedCommit } from "./tagging.mjs";

/** @import { Published } from "./published.mjs" */

process.chdir(fileURLToPath(new URL("../../..", import.meta.url)));
const scratch = mkdtempSync(join(tmpdir(), "rookery-publish-"));
try {
  const { repository } = JSON.parse(readFileSync("package.json", "utf8"));
  const source = { repository, site: siteOf(repository), commit: taggedCommit(".") };
  const missing = publishedIn(".").filter((one) => !isInRegistry(one));
  if (missing.length > 0) build(missing);
  for (const one of missing) {
    // npm would warn of each setting that pnpm hands to its scripts.
    const flags = ["--access=public", "--ignore-scripts", "--loglevel=error"];
    execFileSync("npm", ["publish", ...flags], { cwd: prepare(one, source), stdio: "inherit" });
  }
  console.log(`Published: ${missing.map(specOf).join(" ") || "nothing, since the registry has every version"}`);
} catch (error) {
  console.error(`release:publish: ${/** @type {Error} */ (error).message}`);
  process.exitCode = 1;
} finally {
  rmSync(scratch, { recursive: true });
}

/** The declarations come second, because a build clears them. @param {readonly Published[]} packages */
function build(packages) {
  const filters = packages.map(({ name }) => `--filter=${name}`);
  for (const task of [["build", ...filters], ["declarations"]]) {
    execFileSync("pnpm", ["exec", "turbo", "run", ...task, "--output-logs=errors-only"], { stdio: "inherit" });
  }
}

/** @param {Published} one */
function isInRegistry(one) {
  return lookUp(specOf(one), "version") === one.version;
}

/**
 * An earlier `rookery` accepts each patch of the recipes, and pins its client. A patch that asked for today's client
 * would conflict with that pin, so it keeps the peers of its minor version.
 *
 * @param {Published} one @returns {object | undefined}
 */
function keptPeers({ name, version }) {
  if (name !== "@rookery/recipes") return undefined;
  return lookUp(`${name}@${version.replace(/\d+$/, "x")}`, "peerDependencies");
}

/** The field of a version in the registry, if one matches. @param {string} spec @param {string} field */
function lookUp(spec, field) {
  const args = ["view", "--prefer-online", "--json", "--loglevel=error", spec, field];
  const { status, stdout, stderr, error } = spawnSync("npm", args, { cwd: scratch, encoding: "utf8" });
  if (error !== undefined) throw error;
  if (status !== 0 && !stderr.includes("E404")) throw new Error(`cannot look up ${spec}:\n${stderr}`);
  // npm prints a list if several versions match.
  return status === 0 && stdout.trim() !== "" ? [JSON.parse(stdout)].flat()[0] : undefined;
}

/**
 * A directory with the package as pnpm packs it, and with its place in the repository in its manifest and its links.
 *
 * @param {Published} one @param {{ repository: object, site: string, commit: string }} source
 */
function prepare(one, { repository, site, commit }) {
  const { directory } = one;
  const parent = mkdtempSync(join(scratch, "package-"));
  execFileSync("pnpm", ["pack", "--out", join(parent, "packed.tgz")], { cwd: directory, encoding: "utf8" });
  execFileSync("tar", ["-xzf", "packed.tgz"], { cwd: parent });
  const unpacked = join(parent, "package");
  /** @param {string} path @param {(text: string) => string} change */
  const edit = (path, change) =>
    writeFileSync(join(unpacked, path), change(readFileSync(join(unpacked, path), "utf8")));
  edit("package.json", (text) => {
    const manifest = JSON.parse(text);
    manifest.repository = { ...repository, directory };
    manifest.peerDependencies = keptPeers(one) ?? manifest.peerDependencies;
    return `${JSON.stringify(manifest, undefined, 2)}\n`;
  });
  const paths = readdirSync(unpacked, { recursive: true, encoding: "utf8" });
  for (const path of paths.filter((each) => each.endsWith(".md"))) {
    edit(path, (text) => withAbsoluteLinks(text, `${directory}/${path}`, { site, commit, exists: existsSync }));
  }
  return unpacked;
}
