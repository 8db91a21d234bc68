/** A step of `pnpm release:version`: orders the entries that changesets has written. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { withNewestOrdered } from "./changelog.mjs";

/** These list all their changes. The other packages are parts of the binary, and list only those of their API. */
const SELF_CONTAINED = ["apps/rookery", "packages/client", "packages/node-zookeeper-client", "packages/recipes"];
const NOTE =
  "[Rookery's changelog](../../apps/rookery/CHANGELOG.md) has the changes in behaviour and any security fixes.";

process.chdir(fileURLToPath(new URL("../../..", import.meta.url)));
for (const directory of ["apps/rookery", ...readdirSync("packages").map((name) => `packages/${name}`)]) {
  const path = `${directory}/CHANGELOG.md`;
  if (!existsSync(path)) continue;
  const note = SELF_CONTAINED.includes(directory) ? undefined : NOTE;
  writeFileSync(path, withNewestOrdered(readFileSync(path, "utf8"), note));
}
