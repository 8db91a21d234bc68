/** What the steps of `.ci/run` and `.ci/full` share. */
import { fileURLToPath } from "node:url";

export const ROOT = fileURLToPath(new URL("../../../..", import.meta.url));

export const BUILD_SIMULATOR = "pnpm --filter @rookery/simulator exec tsup --silent";

/**
 * A build clears the files that another step would be running, so all builds come first. Later ones are cache hits.
 * @type {import("./steps.mjs").Step}
 */
export const BUILD = {
  name: "build",
  load: "alone",
  minutes: 15,
  command: `pnpm build && ${BUILD_SIMULATOR}`,
  isRequired: true,
};

/** `pnpm simulate`, without its build. */
export const SIMULATE = "node --enable-source-maps tools/simulator/dist/simulate.js";

/** The unit tests of what is published. */
export const UNIT_TESTS = "pnpm exec vitest run --project 'unit*' packages apps/rookery";

/** The integration test files that take more than ten seconds, one path on each line. */
export const SLOW_TESTS = ".ci/slow-tests.txt";

/**
 * For bash: the integration test files that are in {@link SLOW_TESTS}, or all others.
 * @param {"quick" | "slow"} speed @param {string} [filter] A further stage of the pipeline.
 */
export function integrationFiles(speed, filter = "cat") {
  const all = "git ls-files --cached --others --exclude-standard '*.integration.test.ts'";
  return `$(${all} | grep ${speed === "quick" ? "-v " : ""}-xFf ${SLOW_TESTS} | ${filter})`;
}

/** The oldest version in the packages' `engines`. */
export const OLDEST_NODE = "20.19.0";

/** A comparison with an earlier commit needs the history. */
export const UNSHALLOW = '[ "$(git rev-parse --is-shallow-repository)" = false ] || git fetch --quiet --unshallow';
