/** A step of `pnpm release:version`: writes the binary's new version into the files that repeat it. */
import { readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { packageIn } from "./packages.mjs";
import { assertUnreleased } from "./tagging.mjs";
import { COPIES, withVersion } from "./versions.mjs";

process.chdir(fileURLToPath(new URL("../../..", import.meta.url)));
const { version } = packageIn("apps/rookery");
try {
  assertUnreleased(".", version);
} catch (error) {
  console.error(`release:version: ${/** @type {Error} */ (error).message}`);
  process.exit(1);
}
for (const [path, copy] of Object.entries(COPIES)) {
  writeFileSync(path, withVersion(readFileSync(path, "utf8"), copy, version, new Date()));
}
