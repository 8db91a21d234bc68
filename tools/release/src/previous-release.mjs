/** Which release the checkout follows. As a program, it prints the commit: `previous-release.mjs [RELEASES]`. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { beyondPatch, pendingChangesets } from "./changesets.mjs";

export const RELEASES = "tools/compat/releases";

/** The releases that have a version, oldest first. @param {string} directory */
export function recordedReleases(directory) {
  /** @type {{ commit: string, version: string }[]} */
  const releases = readdirSync(directory).flatMap((commit) => {
    const path = join(directory, commit, "release.json");
    const version = existsSync(path) ? JSON.parse(readFileSync(path, "utf8")).version : undefined;
    return version === undefined ? [] : { commit, version };
  });
  return releases.sort((a, b) => a.version.localeCompare(b.version, "en", { numeric: true }));
}

/**
 * The commit of the newest release other than the checkout itself. A checkout stays the release whose version it has
 * until a changeset begins the next one, so the answer is the same from that changeset to the next release's tag.
 *
 * @param {string} root @param {string} [directory] That of the releases.
 */
export function previousRelease(root, directory = join(root, RELEASES)) {
  const own = versionOf(root);
  const hasChangeset = pendingChangesets(root).length > 0;
  return recordedReleases(directory).findLast(({ version }) => hasChangeset || version !== own)?.commit;
}

/**
 * The commit of the newest release before the checkout's minor version. A minor release and all its patches get the
 * same answer, until a changeset that is more than a patch begins the next minor release.
 *
 * @param {string} root
 */
export function previousMinor(root) {
  const own = minorOf(versionOf(root));
  const beginsNext = beyondPatch(pendingChangesets(root)).length > 0;
  return recordedReleases(join(root, RELEASES)).findLast(({ version }) => beginsNext || minorOf(version) !== own)
    ?.commit;
}

/** The directories of the patch releases' records, with a closing slash. @param {string} root */
export function patchRecords(root) {
  const patches = recordedReleases(join(root, RELEASES)).filter(({ version }) => version !== `${minorOf(version)}.0`);
  return patches.map(({ commit }) => `${RELEASES}/${commit}/`);
}

/** @param {string} root @returns {string} */
function versionOf(root) {
  return JSON.parse(readFileSync(join(root, "package.json"), "utf8")).version;
}

/** @param {string} version */
function minorOf(version) {
  return version.split(".", 2).join(".");
}

if (process.argv[1] === fileURLToPath(import.meta.url))
  console.log(previousRelease(fileURLToPath(new URL("../../..", import.meta.url)), process.argv[2]) ?? "");
