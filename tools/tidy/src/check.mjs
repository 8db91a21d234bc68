/** `pnpm check`: runs every step, also after one has failed, so that one run shows all problems. */
import { exec } from "node:child_process";

/** Lanes run side by side, and the steps of a lane in order. */
const LANES = [
  ["biome check --error-on-warnings .", "pnpm --silent types"],
  ["knip --no-config-hints", "pnpm --silent build", "turbo run api publishable --continue --output-logs=errors-only"],
];
/** This step needs the build, and it writes generated files that the others read. */
const LAST = "pnpm --silent tidy";

/** @type {string[]} */
const failed = [];
await Promise.all(
  LANES.map(async (lane) => {
    for (const command of lane) await run(command);
  }),
);
await run(LAST);
if (failed.length > 0) {
  console.error(`\nThese failed:\n  ${failed.join("\n  ")}`);
  process.exitCode = 1;
}

/** Prints how a step ended, and its output if it failed. @param {string} command @returns {Promise<void>} */
function run(command) {
  const began = performance.now();
  return new Promise((resolve) => {
    exec(command, { maxBuffer: 64 << 20 }, (error, stdout, stderr) => {
      const seconds = Math.round((performance.now() - began) / 1000);
      console.log(`${error === null ? "passed" : "FAILED"} in ${seconds} s: ${command}`);
      if (error !== null) {
        failed.push(command);
        console.log(stdout + stderr);
      }
      resolve();
    });
  });
}
