/**
 * The script `prepack` of each published package. Without it, packing a package that is not built would succeed with no
 * code in it.
 */
import { existsSync, readFileSync } from "node:fs";

const { name, bin, exports } = JSON.parse(readFileSync("package.json", "utf8"));
// A path before a colon is the name of an entry point, not its file.
const entryFiles = JSON.stringify([bin, exports]).match(/dist\/[^"*]+(?="(?!:))/g) ?? [];
const missing = entryFiles.find((path) => !existsSync(path));
if (missing !== undefined) {
  console.error(
    `${name} cannot be packed, because ${missing} is missing. Run "pnpm build" in the repository's root first.`,
  );
  process.exitCode = 1;
}
