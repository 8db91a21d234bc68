/** `pnpm wording [PATH…]`: runs the wording check alone, on the files below the given paths or on all. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "./published.mjs";
import { isReadByUsers, usualTerms } from "./wording.mjs";

const listing = ["ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", ...process.argv.slice(2)];
const paths = execFileSync("git", listing, { cwd: root, encoding: "utf8" })
  .split("\0")
  .filter((path) => isReadByUsers(path) && existsSync(join(root, path)));
const problems = usualTerms(new Map(paths.map((path) => [path, readFileSync(join(root, path), "utf8")])));
for (const problem of problems) console.error(problem);
process.exitCode = problems.length === 0 ? 0 : 1;
