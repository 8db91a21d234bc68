/** Lints the Python files and shell scripts of the git repository whose root is the working directory. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { environmentFor, filesFor, LINTERS } from "./linters.mjs";

for (const linter of LINTERS) {
  try {
    const env = environmentFor(linter, join(import.meta.dirname, "../.cache"));
    const files = filesFor(linter, process.cwd());
    const { status } = spawnSync(linter.name, [...linter.args, "--", ...files], { env, stdio: "inherit" });
    console.log(`${linter.name} ${status === 0 ? "passed" : "FAILED"}: ${files.length} files`);
    if (status !== 0) process.exitCode = 1;
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    process.exitCode = 1;
  }
}
