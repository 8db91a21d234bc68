/** Checks that a checkout is a complete release, and tags it. packaging/README.md has the procedure. */
import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import { RELEASES, recordedReleases } from "./previous-release.mjs";
import { BINARY, publishedIn, specOf } from "./published.mjs";

/**
 * @param {string} root The repository.
 * @param {string} version What a build of it reports.
 * @param {readonly string[]} stepsLeft The steps of `.ci/full` that have not passed with these sources.
 * @returns {string[]} The tags. They may exist already, but only at HEAD.
 */
export function tagRelease(root, version, stepsLeft) {
  assertCommitted(root);
  if (version.includes("+")) throw new Error(`these sources build ${version}: run pnpm release:version first`);
  const commit = recordedReleases(join(root, RELEASES)).find((release) => release.version === version)?.commit;
  if (commit === undefined) throw new Error(`${RELEASES} lacks ${version}: run pnpm compat add HEAD, and commit`);
  // The compatibility checks build that commit. A rebase or a squash would have replaced it.
  if (spawnSync("git", ["merge-base", "--is-ancestor", commit, "HEAD"], { cwd: root }).status !== 0)
    throw new Error(`${RELEASES}/${commit} names a commit that is not in this branch's history`);
  if (stepsLeft.length > 0)
    throw new Error(`run .ci/full and commit its record, because these steps are left: ${stepsLeft.join(" ")}`);

  const tags = tagsOfRelease(root);
  const missing = notAtHead(root, tags);
  const taken = missing.find((tag) => git(root, "tag", "--list", tag) !== "");
  if (taken !== undefined) throw new Error(`${taken} is the tag of another commit`);
  for (const tag of missing) git(root, "tag", "--annotate", "--message", tag.replace(/^v/, "Rookery "), tag);
  return tags;
}

/** The commit of the checkout. Throws unless {@link tagRelease} has tagged it. @param {string} root */
export function taggedCommit(root) {
  assertCommitted(root);
  const missing = notAtHead(root, tagsOfRelease(root));
  if (missing.length > 0) throw new Error(`HEAD lacks the tag ${missing[0]}: check it out, or run pnpm release:tag`);
  return git(root, "rev-parse", "HEAD");
}

/**
 * `vVERSION` if the newest commit that set versions gave the binary one, and `NAME@VERSION` for each package that it
 * gave one.
 *
 * @param {string} root
 */
function tagsOfRelease(root) {
  const packages = publishedIn(root);
  const manifests = packages.map(({ directory }) => `${directory}/package.json`);
  const changed = git(root, "log", "-1", "--format=", "--name-only", '-G^  "version":', "--", ...manifests).split("\n");
  const released = packages.filter(({ directory }) => changed.includes(`${directory}/package.json`));
  const binary = released.filter(({ directory }) => directory === BINARY);
  return [...binary.map(({ version }) => `v${version}`), ...released.map(specOf)];
}

/** @param {string} root @param {readonly string[]} tags */
function notAtHead(root, tags) {
  const atHead = git(root, "tag", "--points-at", "HEAD").split("\n");
  return tags.filter((tag) => !atHead.includes(tag));
}

/** @param {string} root */
function assertCommitted(root) {
  if (git(root, "status", "--porcelain") !== "") throw new Error("the checkout has uncommitted changes");
}

/** @param {string} root @param {string[]} args */
function git(root, ...args) {
  return execFileSync("git", args, { cwd: root, encoding: "utf8" }).trim();
}
