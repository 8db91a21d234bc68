/** Checks that a checkout is a complete release, and tags it. packaging/README.md has the procedure. */
import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import { RELEASES, recordedReleases } from "./previous-release.mjs";

/**
 * @param {string} root The repository.
 * @param {string} version What a build of it reports.
 * @param {readonly string[]} stepsLeft The steps of `.ci/full` that have not passed with these sources.
 * @returns {string} The tag. It may exist already, but only at HEAD.
 */
export function tagRelease(root, version, stepsLeft) {
  /** @param {string[]} args */
  const git = (...args) => execFileSync("git", args, { cwd: root, encoding: "utf8" }).trim();
  if (git("status", "--porcelain") !== "") throw new Error("the checkout has uncommitted changes");
  if (version.includes("+")) throw new Error(`these sources build ${version}: run pnpm release:version first`);
  const commit = recordedCommit(root, version);
  if (commit === undefined) throw new Error(`${RELEASES} lacks ${version}: run pnpm compat add HEAD, and commit`);
  // The compatibility checks build that commit. A rebase or a squash would have replaced it.
  if (spawnSync("git", ["merge-base", "--is-ancestor", commit, "HEAD"], { cwd: root }).status !== 0)
    throw new Error(`${RELEASES}/${commit} names a commit that is not in this branch's history`);
  if (stepsLeft.length > 0)
    throw new Error(`run .ci/full and commit its record, because these steps are left: ${stepsLeft.join(" ")}`);

  const tag = `v${version}`;
  if (git("tag", "--list", tag) === "") git("tag", "--annotate", "--message", `Rookery ${version}`, tag);
  else if (git("rev-parse", `${tag}^{commit}`) !== git("rev-parse", "HEAD"))
    throw new Error(`${tag} is the tag of another commit`);
  return tag;
}

/**
 * Throws if the version has been recorded as a release. Other sources would then be built and tagged under its number.
 *
 * @param {string} root @param {string} version
 */
export function assertUnreleased(root, version) {
  if (recordedCommit(root, version) !== undefined)
    throw new Error(`${version} is released already: discard this run's changes, and add a changeset for "rookery"`);
}

/** @param {string} root @param {string} version */
function recordedCommit(root, version) {
  return recordedReleases(join(root, RELEASES)).find((release) => release.version === version)?.commit;
}
