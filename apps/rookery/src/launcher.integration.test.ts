import { spawnSync } from "node:child_process";
import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it } from "vitest";

const MAIN = fileURLToPath(new URL("../dist/main.js", import.meta.url));
const RESTARTED = 42;
/** With this heap a server wants other flags on any machine. The exit stands for the restart, which Node 20 lacks. */
const SMALL_HEAP = `
const Module = require("node:module");
const v8 = require("node:v8");
const statistics = v8.getHeapStatistics();
v8.getHeapStatistics = () => ({ ...statistics, heap_size_limit: 128 * 2 ** 20 });
Module.syncBuiltinESMExports();
process.execve = () => process.exit(${RESTARTED});
const link = require("node:path").join(__dirname, "rookery");
`;

it.runIf(process.platform === "linux").each([
  ["is the program, behind a link", "process.argv[1] = link; Module.runMain();", RESTARTED],
  ["is required by a script", "require(link);", 0],
  ["is imported by a script", "import(link);", 0],
  ["is loaded as the main module by a process manager", "Module._load(link, null, true);", 0],
])("a server restarts only its own launcher, which here %s", { timeout: 120_000 }, (_, load, status) => {
  const directory = testDirectory();
  symlinkSync(MAIN, join(directory, "rookery"));
  writeFileSync(join(directory, "start.cjs"), `${SMALL_HEAP}${load}`);
  const ended = spawnSync(process.execPath, ["start.cjs", "serve", "--show-config"], { cwd: directory, env: {} });
  expect(ended.status, `${ended.stderr}`).toBe(status);
});

/**
 * Runs the launcher as after a restart. In place of its exit, a thread with a heap of 100 + 12 MiB prints its limit.
 */
const THREAD_AT_EXIT = `
const { Worker } = require("node:worker_threads");
const resourceLimits = { maxOldGenerationSizeMb: 100, maxYoungGenerationSizeMb: 12 };
const report = 'console.error(require("node:v8").getHeapStatistics().heap_size_limit / 2 ** 20)';
process.exit = () => new Worker(report, { eval: true, execArgv: [], resourceLimits });
process.execve = () => {};
process.argv[1] = ${JSON.stringify(MAIN)};
require("node:module").runMain();
`;

it("the young generation of a restart does not replace a thread's own limit", { timeout: 120_000 }, () => {
  const directory = testDirectory();
  writeFileSync(join(directory, "start.cjs"), THREAD_AT_EXIT);
  const words = ["--max-semi-space-size=16", "start.cjs", "serve", "--show-config"];
  const { stderr } = spawnSync(process.execPath, words, { cwd: directory, env: {}, encoding: "utf8" });
  expect(stderr).toMatch(/^112$/m);
});
