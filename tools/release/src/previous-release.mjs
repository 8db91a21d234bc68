/** Which release the checkout follows. As a program, it prints the commit: `previous-release.mjs [RELEASES]`. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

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
  const own = JSON.parse(readFileSync(join(root, "package.json"), "utf8")).version;
  const hasChangeset = readdirSync(join(root, ".changeset")).some((name) => /(?<!^README)\.md$/.test(name));
  return recordedReleases(directory).findLast(({ version }) => hasChangeset || version !== own)?.commit;
}

if (process.argv[1] === fileURLToPath(import.meta.url))
  console.log(previousRelease(fileURLToPath(new URL("../../..", import.meta.url)), process.argv[2]) ?? "");
