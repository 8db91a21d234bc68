/**
 * `pnpm release:version`: turns the changesets into versions and changelogs. Its last line names the release: the
 * binary's new version, or else the packages that have one.
 */
import { execFileSync, execSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { withNewestOrdered } from "./changelog.mjs";
import { pendingChangesets, releaseProblems } from "./changesets.mjs";
import { BINARY, publishedIn, specOf } from "./published.mjs";
import { unnamedChanges } from "./unnamed.mjs";
import { COPIES, withVersion } from "./versions.mjs";

/** These list all their changes. The other packages are parts of the binary, and list only those of their API. */
const SELF_CONTAINED = [BINARY, "packages/client", "packages/node-zookeeper-client", "packages/recipes"];
const NOTE =
  "[Rookery's changelog](../../apps/rookery/CHANGELOG.md) has the changes in behaviour and any security fixes.";

process.chdir(fileURLToPath(new URL("../../..", import.meta.url)));
try {
  console.log(setVersions());
} catch (error) {
  console.error(`release:version: ${/** @type {Error} */ (error).message}`);
  process.exitCode = 1;
}

function setVersions() {
  const changesets = pendingChangesets(".");
  const problems = releaseProblems(changesets);
  if (problems.length > 0) throw new Error(problems.join("\n"));
  const patches = unnamedChanges(".", changesets).map((name) => `"${name}": patch\n`);
  if (patches.length > 0) writeFileSync(".changeset/unnamed-changes.md", `---\n${patches.join("")}---\n`);
  const before = publishedIn(".").map(specOf);
  execSync("changeset version", { stdio: "inherit" });
  const released = publishedIn(".").filter((one) => !before.includes(specOf(one)));
  for (const { directory } of released) orderChangelog(directory);

  const binary = released.find(({ directory }) => directory === BINARY);
  if (binary !== undefined) {
    for (const [path, copy] of Object.entries(COPIES)) {
      writeFileSync(path, withVersion(readFileSync(path, "utf8"), copy, binary.version, new Date()));
    }
    return printVersion("--release");
  }
  // Other sources must never be built under the number of a release.
  if (printVersion().includes("+")) {
    throw new Error("the binary's sources have changed: discard this run's changes, and add a changeset for them");
  }
  return released.map(specOf).join(" ");
}

/** @param {string} directory */
function orderChangelog(directory) {
  const path = `${directory}/CHANGELOG.md`;
  if (!existsSync(path)) return;
  const note = SELF_CONTAINED.includes(directory) ? undefined : NOTE;
  writeFileSync(path, withNewestOrdered(readFileSync(path, "utf8"), note));
}

/** @param {string[]} flags */
function printVersion(...flags) {
  return execFileSync(process.execPath, [`${BINARY}/print-version.mjs`, ...flags], { encoding: "utf8" }).trim();
}
