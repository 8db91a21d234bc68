/** `pnpm test:integration [FILE]…`: builds what the selected tests need, and runs them. */
import { execFileSync, spawnSync } from "node:child_process";

/** A test file with this line reads the packages' declarations, which take as long to build as all the rest. */
const MARK = "^// needs: declarations$";

const args = process.argv.slice(2);
const search = ["grep", "--untracked", "--files-with-matches", MARK, "--", "*.integration.test.ts"];
const marked = execFileSync("git", search, { encoding: "utf8" }).trim().split("\n");
// The value of a flag cannot be told from a filter, so only the arguments before the first flag count.
const flagAt = args.findIndex((arg) => arg.startsWith("-"));
const filters = args.slice(0, flagAt === -1 ? undefined : flagAt);
const isSelected = (/** @type {string} */ file) => args.some((arg) => file.includes(arg) || arg.includes(file));

const tasks = filters.length === 0 || marked.some(isSelected) ? ["build", "declarations"] : ["build"];
for (const task of tasks) run("turbo/bin/turbo", "run", task, "--output-logs=errors-only");
run("vitest/vitest.mjs", "run", "--project", "integration", "--project", "integration-isolated", ...args);

/**
 * Runs a package's script with Node. On Windows its command is a batch file, which only a shell can start.
 * @param {string} script @param {string[]} rest
 */
function run(script, ...rest) {
  const { status, error } = spawnSync(process.execPath, [`node_modules/${script}`, ...rest], { stdio: "inherit" });
  if (error !== undefined) throw error;
  if (status !== 0) process.exit(status ?? 1);
}
