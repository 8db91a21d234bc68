/** The step runner of `.ci/run` and `.ci/full`. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { run } from "@rookery/testkit/process";
import { expect, it } from "vitest";
import { root } from "./published.mjs";

/** Runs a script with these declarations. `ran` has the words that its steps have printed as `ran WORD`. */
async function ci(declarations: string, ...args: string[]) {
  const script = join(temporaryDirectory("rookery-ci-"), "demo");
  writeFileSync(script, `source "${root}/.ci/steps.sh"\nreplay_with="SEED=7 "\n${declarations}\nrun_steps "$@"\n`);
  const ended = await run(["bash", script, ...args]);
  return { ...ended, ran: [...ended.stdout.matchAll(/^ran (\w+)$/gm)].map(([, word]) => word) };
}

const STEPS = `stage; step 1 a/one 9 'echo ran one'; step 1 a/two 9 'echo ran two'; stage; step 1 b 9 'echo ran b'`;

it("goes on after a failure, a missing program and a hang, and says how to replay each", async () => {
  const { code, stdout, ran } = await ci(
    `stage; step 1 bad 9 'exit 3'; step 2 hung 0.01 'sleep 600'; step 2 lacking 9 'echo not run: needs x; exit 77'; ${STEPS}`,
  );
  expect({ code, ran }).toEqual({ code: 1, ran: ["one", "two", "b"] });
  expect(stdout).toMatch(/bad .*FAILED with status 3\nhung .*timed out.*\nlacking .*FAILED: not run: needs x\n/);
  const replays = ["bad", "hung", "lacking"].map((name) => `Replay: SEED=7 .ci/demo ${name}\n`);
  expect(stdout).toContain(`${replays.join("")}steps: 3 passed, 3 failed\n`);
});

it.each([
  [["a"], ["one", "two"]],
  [
    ["b", "a/two"],
    ["two", "b"],
  ],
])("runs only the steps %j", async (args, ran) => {
  expect(await ci(STEPS, ...args)).toMatchObject({ code: 0, ran });
});

it("refuses an unknown step before it runs any", async () => {
  const stderr = '.ci/demo: unknown step "c". The steps are: a/one a/two b\n';
  expect(await ci(STEPS, "b", "c")).toMatchObject({ code: 2, ran: [], stderr });
});

it("splits the steps into jobs that end in time, each with its build, and runs none", async () => {
  const steps = `stage; step 1 build 2 false; ${STEPS}`;
  expect(await ci(steps, "--split", "20")).toMatchObject({ code: 0, stdout: "a/one a/two\nb\n" });
  expect(await ci(steps, "--split", "19")).toMatchObject({ code: 0, stdout: "a/one\na/two\nb\n" });
  const stderr = ".ci/demo: a/one may take more than 10 minutes\n";
  expect(await ci(steps, "--split", "10")).toMatchObject({ code: 2, stderr });
});

it("gives no step of .ci/full more than 30 minutes, unless SCALE asks for more", async () => {
  // A job has 15 minutes for its build.
  const split = (SCALE: string) => run([join(root, ".ci/full"), "--split", "45"], { env: { SCALE } });
  expect(await split("1")).toMatchObject({ code: 0, stderr: "" });
  expect(await split("2")).toMatchObject({ code: 2, stderr: expect.stringContaining("may take more than 45") });
});

it("stops after a failed build, which every selection includes", async () => {
  expect(await ci(`stage; step 1 build 9 false; ${STEPS}`, "b")).toMatchObject({ code: 1, ran: [] });
});

// In these two, `sleep` inherits the script's output as descriptor 3, and `ci` waits until that is closed.
it("ends the processes that a step leaves behind", async () => {
  expect(await ci("exec 3>&1; stage; step 1 a 9 'sleep 600 &'")).toMatchObject({ code: 0 });
});

it.each(["HUP", "TERM"])("ends its steps and fails on SIG%s", async (signal) => {
  const steps = `exec 3>&1; stage; step 1 a 9 "kill -${signal} $$; sleep 600"; ${STEPS}`;
  expect(await ci(steps)).toMatchObject({ code: 130, ran: [] });
});
