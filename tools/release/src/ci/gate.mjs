/** The steps of `.ci/run`. */
import { BUILD, OLDEST_NODE, ROOT, SIMULATE, UNIT_TESTS, UNSHALLOW } from "./common.mjs";
import { packageManagerOf } from "./queue.mjs";

/** @import { Step } from "./steps.mjs" */

const help = `Usage: .ci/run [STEP or GROUP]...

The merge gate. Every seed is fixed, no step compares times, and none is skipped. .ci/full has the other checks.
It needs node, npm, python3, gcc, java, mvn, and helm or micromamba. The steps install what else they need.
`;

/** @param {string} name @param {number} minutes @param {string[]} runs @returns {Step} */
function seeds(name, minutes, ...runs) {
  const command = runs.map((flags) => `${SIMULATE} ${flags}`).join(" && ");
  return { name: `seeds/${name}`, load: "busy", minutes, command };
}

/** @type {Step[]} */
const steps = [
  BUILD,
  // It rewrites generated sources, which other steps read.
  { name: "check", load: "alone", minutes: 25, command: "pnpm check" },
  // An example's tests skip Redis if it is missing.
  {
    name: "install",
    load: "alone",
    minutes: 20,
    command:
      "source tools/interop/lib.sh; source tools/interop/sasl/kdc.sh; need_kdc; need redis-server redis-server; need valgrind valgrind; fetch_kazoo; fetch_jars",
  },
  { name: "test", load: "wide", minutes: 25, node: "machine", command: `npx -y ${packageManagerOf(ROOT)} test` },
  { name: "oldest-node", load: "wide", minutes: 25, node: OLDEST_NODE, command: UNIT_TESTS },
  // It runs two builds side by side. Their counts do not depend on the machine's load.
  {
    name: "instructions",
    load: "wide",
    minutes: 40,
    command: `${UNSHALLOW}; pnpm bench check --cases instructions --if-changed`,
  },
  { name: "kazoo", load: "waiting", minutes: 40, command: "tools/interop/kazoo/run.sh" },
  // These two fill both cores, but so much of them is waiting that the seeds run beside them.
  { name: "integration", load: "busy", minutes: 50, holds: "fixed ports", command: "pnpm test:integration" },
  { name: "compat", load: "busy", minutes: 30, holds: "fixed ports", command: "pnpm compat --quick" },
  { name: "behaviour", load: "busy", minutes: 30, command: "tools/behaviour/run.sh rookery" },
  seeds("tier2", 50, "--tier 2 --fixed --quick"),
  seeds("tier1", 20, "--fixed --quick", "--swarm hung --fixed"),
  seeds("fleet", 25, "--tier 2 --swarm fleet --fixed"),
  seeds("elections", 25, "--tier 2 --swarm elections --fixed", "--tier 2 --swarm standalone --fixed"),
  seeds("connections", 20, "--tier 2 --swarm connections --fixed --quick", "--tier 2 --swarm tolerance --fixed"),
  seeds("operator", 15, "--tier 2 --swarm operator --fixed"),
  seeds("takeovers", 15, "--tier 3 --fixed"),
  seeds("model", 15, "--swarm model --fixed"),
  // Its clients write as fast as they can, which would starve tests.
  { name: "takeover", load: "alone", minutes: 15, command: "tools/interop/takeover/run.sh release-3.9-3" },
];

/** @type {import("./command.mjs").Plan} */
export const GATE = { root: ROOT, script: ".ci/run", help, steps };
