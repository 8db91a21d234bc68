/** The key of a step: a hash of the previous minor release, and of its command, its Node and its subject's files. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { lstatSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { withoutVersions } from "../versions.mjs";
import { commandOf, IMAGE_NODE } from "./steps.mjs";

/** @import { Step } from "./steps.mjs" */

/** Setting a version changes these, and must not outdate the checks of the same sources. */
const RELEASE_NOTES = /(^|\/)CHANGELOG\.md$|^\.changeset\/|\/released-sources\.sha256$/;

/**
 * The digest of each file that git tracks or would track, as it is in the checkout.
 *
 * @param {string} root @returns {Map<string, string>}
 */
export function digestsOf(root) {
  const list = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
  const paths = execFileSync("git", list, { cwd: root, encoding: "utf8", maxBuffer: 64 << 20 }).split("\0");
  const digests = new Map();
  for (const path of paths.sort()) {
    const file = join(root, path);
    const stats = lstatSync(file, { throwIfNoEntry: false });
    if (stats === undefined || stats.isDirectory() || RELEASE_NOTES.test(path)) continue;
    const text = stats.isSymbolicLink() ? readlinkSync(file) : readFileSync(file, "latin1");
    digests.set(path, digestOf([`${stats.mode & 0o100}`, withoutVersions(path, text)]));
  }
  return digests;
}

/**
 * @param {readonly Step[]} steps
 * @param {string} previous The last release before this minor version. A pass never counts for the next one.
 * @param {ReadonlyMap<string, string>} digests
 * @returns {Map<string, string>} Each step's key, by its name.
 */
export function keysOf(steps, previous, digests) {
  return new Map(
    steps.map((step) => {
      const { name, subject = [], node = IMAGE_NODE } = step;
      const files = [...digests].filter(([path]) => subject.some((rule) => rule(path))).flat();
      return [name, digestOf([previous, commandOf(step, { seed: 1, scale: 1 }), node, ...files])];
    }),
  );
}

/** @param {readonly string[]} parts */
function digestOf(parts) {
  return createHash("sha256").update(parts.join("\0")).digest("hex").slice(0, 16);
}
