/**
 * The steps of `.ci/run`, which must take about ten minutes on two cores. It has all unit tests, the quick integration
 * tests, and a sample of each slower suite. The group `slow` of `.ci/full` has the rest of those.
 */
import { BUILD, BUILD_SIMULATOR, integrationFiles, OLDEST_NODE, ROOT, SIMULATE, UNSHALLOW } from "./common.mjs";
import { packageManagerOf } from "./queue.mjs";

/** @import { Step } from "./steps.mjs" */

const help = `Usage: .ci/run [STEP or GROUP]...

The merge gate. Every seed is fixed, no step compares times, and none is skipped. .ci/full has the other checks.
It needs node, npm, python3, gcc, java, mvn and micromamba. The steps install what else they need.
`;

/** Each of them is in tools/simulator/seeds.txt. */
const SEEDS = [
  "--seeds 1..40",
  "--tier 2 --seeds 1,1001,3000,10001",
  "--tier 2 --swarm operator --seeds 15,25,260,713",
  "--tier 3 --fixed",
];

// biome-ignore format: a line for each step
/** @type {Step[]} */
const steps = [
  // `pnpm check` writes the declarations, beside its other work.
  { ...BUILD, command: `pnpm exec turbo run build --output-logs=errors-only && ${BUILD_SIMULATOR}` },
  // It rewrites generated sources, which other steps read.
  { name: "check", load: "alone", minutes: 25, command: "pnpm check" },
  { name: "lint", load: "waiting", minutes: 25, command: "pnpm lint" },
  { name: "test", load: "wide", minutes: 25, node: "machine", command: `npx -y ${packageManagerOf(ROOT)} test` },
  // It counts two loads side by side. Their counts do not depend on the machine's load.
  { name: "instructions", load: "wide", minutes: 40, command: `${UNSHALLOW}; pnpm bench instructions` },
  // These two fill both cores, but so much of them is waiting that others run beside them.
  { name: "integration", load: "busy", minutes: 25, holds: "fixed ports", command: `pnpm test:integration ${integrationFiles("quick")}` },
  { name: "compat", load: "busy", minutes: 15, holds: "fixed ports", command: "pnpm compat --quick documented data/killed data/ensemble data/sqlite" },
  { name: "behaviour", load: "busy", minutes: 15, command: "tools/behaviour/run.sh rookery --exclude '**/{hostile,restart}.*'" },
  { name: "seeds", load: "busy", minutes: 15, command: SEEDS.map((flags) => `${SIMULATE} ${flags}`).join(" && ") },
  { name: "oldest-node", load: "busy", minutes: 15, node: OLDEST_NODE, command: "pnpm exec vitest run packages/server/src/server.test.ts packages/recipes/src/locks/mutex.test.ts" },
];

/** @type {import("./command.mjs").Plan} */
export const GATE = { root: ROOT, script: ".ci/run", help, steps };
