/** `pnpm lint [LINTER]…`: runs linters on the git repository whose root is the working directory. By default, all. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { environmentFor } from "./lint-tools.mjs";
import { filesFor, LINTERS } from "./linters.mjs";

const tidy = join(import.meta.dirname, "..");
const names = LINTERS.map(({ name }) => name);
const chosen = process.argv.slice(2);
const unknown = chosen.find((name) => !names.includes(name));
if (unknown !== undefined) {
  console.error(`unknown linter "${unknown}". The linters are: ${names.join(" ")}`);
  process.exit(2);
}

for (const linter of LINTERS.filter(({ name }) => chosen.length === 0 || chosen.includes(name))) {
  const files = filesFor(linter, process.cwd());
  // Without a file, nothing is installed.
  const hasPassed = files.length === 0 || passes(linter, files);
  console.log(`${linter.name} ${hasPassed ? "passed" : "FAILED"}: ${files.length} files`);
  if (!hasPassed) process.exitCode = 1;
}

/** @param {import("./linters.mjs").Linter} linter @param {readonly string[]} files */
function passes({ name, tools = [], command }, files) {
  /** @type {NodeJS.ProcessEnv} */
  let env = { ...process.env, tidy };
  try {
    for (const tool of tools) env = environmentFor(tool, join(tidy, ".cache"), env);
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    return false;
  }
  return spawnSync("bash", ["-c", command, name, ...files], { env, stdio: "inherit" }).status === 0;
}
