/** `pnpm release:tag`: tags HEAD, if it is a complete release, and prints the tags. They are not pushed. */
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { stepsLeft } from "./ci/command.mjs";
import { FULL } from "./ci/full.mjs";
import { tagRelease } from "./tagging.mjs";

process.chdir(fileURLToPath(new URL("../../..", import.meta.url)));
try {
  const version = execFileSync(process.execPath, ["apps/rookery/print-version.mjs"], { encoding: "utf8" });
  console.log(tagRelease(".", version.trim(), stepsLeft(FULL)).join("\n"));
} catch (error) {
  console.error(`release:tag: ${/** @type {Error} */ (error).message}`);
  process.exitCode = 1;
}
