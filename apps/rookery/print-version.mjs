/**
 * Prints the version that a build of these sources reports. `--release` first records them as a release.
 * `--pinned-in ROOT` prints instead the directories of the packages that this version stands for.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { buildVersion, pinnedPackages, RELEASED_DIGEST, sourcesDigest } from "./build-version.mjs";

const root = fileURLToPath(new URL("../..", import.meta.url));
const { values } = parseArgs({ options: { release: { type: "boolean" }, "pinned-in": { type: "string" } } });
if (values.release) writeFileSync(join(root, RELEASED_DIGEST), `${sourcesDigest(root)}\n`);
const pinnedIn = values["pinned-in"];
console.log(pinnedIn === undefined ? buildVersion(root) : pinnedPackages(pinnedIn).join("\n"));
