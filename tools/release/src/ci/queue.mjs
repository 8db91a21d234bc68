/** Runs steps as processes, as many at a time as fit. */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { closeSync, existsSync, mkdtempSync, openSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { IMAGE_NODE, nextStep } from "./steps.mjs";

/**
 * @import { Step } from "./steps.mjs"
 * @typedef {{ command: string, minutes: number }} Job
 * @typedef {{ failure: string | undefined, seconds: number, output: string }} Ended
 */

/** How long a step may clean up after SIGTERM. */
const GRACE_MS = 20_000;
/** The exit status of a suite that lacks a program. */
const NOT_RUN = 77;
/** Linux may share the cores equally among sessions, each step is one, and `renice` counts only within it. */
const LOWEST_PRIORITY = "{ renice 19 $$; echo 19 >/proc/self/autogroup; } &>/dev/null";

/** With CI=true, the suites install the system packages that they need. Some suites read SEED and SCALE themselves. */
const ENVIRONMENT = {
  CI: "true",
  DO_NOT_TRACK: "1",
  TURBO_TELEMETRY_DISABLED: "1",
  npm_config_update_notifier: "false",
  npm_config_fetch_retries: "5",
  SEED: undefined,
  SCALE: undefined,
};

/**
 * Resolves when every process has ended, to whether a signal has interrupted the run.
 *
 * @param {string} root @param {readonly Step[]} steps @param {(step: Step) => Job} jobOf
 * @param {(step: Step, ended: Ended) => void} onEnd Not called for an interrupted step, which has no result.
 */
export async function runQueue(root, steps, jobOf, onEnd) {
  const paths = pathsOf(root, steps);
  const logs = mkdtempSync(join(tmpdir(), "rookery-ci-"));
  const interrupt = new AbortController();
  for (const signal of ["SIGHUP", "SIGINT", "SIGTERM"]) process.on(signal, () => interrupt.abort());
  let pending = steps;
  /** @type {Map<Step, Promise<readonly [Step, Ended]>>} */
  const running = new Map();
  try {
    while (!interrupt.signal.aborted && pending.length + running.size > 0) {
      const step = nextStep(pending, [...running.keys()], availableParallelism());
      if (step === undefined) {
        const [done, ended] = await Promise.race(running.values());
        running.delete(done);
        if (!interrupt.signal.aborted) onEnd(done, ended);
        if (done.isRequired && ended.failure !== undefined) pending = [];
        continue;
      }
      pending = pending.filter((other) => other !== step);
      console.log(`=== ${step.name}: started`);
      const env = { ...process.env, ...ENVIRONMENT, PATH: paths.get(step.node ?? IMAGE_NODE) };
      const log = join(logs, step.name.replaceAll("/", "-"));
      const job = jobOf(step);
      const command = step.load === "background" ? `${LOWEST_PRIORITY}; ${job.command}` : job.command;
      const ending = run({ ...job, command }, { cwd: root, env }, log, interrupt.signal);
      running.set(
        step,
        ending.then((ended) => [step, ended]),
      );
    }
    return interrupt.signal.aborted;
  } finally {
    interrupt.abort();
    await Promise.allSettled(running.values());
    rmSync(logs, { recursive: true });
  }
}

/**
 * The output goes to a file, because a process that the step leaves behind would keep a pipe open.
 *
 * @param {Job} job @param {{ cwd: string, env: NodeJS.ProcessEnv }} options @param {string} log
 * @param {AbortSignal} interrupt @returns {Promise<Ended>}
 */
async function run({ command, minutes }, options, log, interrupt) {
  const beganMs = performance.now();
  const descriptor = openSync(log, "w");
  const child = spawn("bash", ["-c", command], {
    ...options,
    detached: true,
    stdio: ["ignore", descriptor, descriptor],
  });
  closeSync(descriptor);
  /** @param {NodeJS.Signals} signal */
  const signalGroup = (signal) => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, signal);
    } catch {
      // The whole group has ended.
    }
  };
  /** @type {NodeJS.Timeout | undefined} */
  let grace;
  const stop = () => {
    signalGroup("SIGTERM");
    grace ??= setTimeout(signalGroup, GRACE_MS, "SIGKILL");
  };
  const hang = setTimeout(stop, minutes * 60_000);
  interrupt.addEventListener("abort", stop);
  const status = await new Promise((resolve) => {
    child.on("exit", (code, signal) => resolve(code ?? signal)).on("error", ({ message }) => resolve(message));
  });
  interrupt.removeEventListener("abort", stop);
  clearTimeout(hang);
  clearTimeout(grace);
  // What the step has left running would disturb later ones.
  signalGroup("SIGTERM");

  const output = readFileSync(log, "utf8");
  let failure;
  if (grace !== undefined) failure = `timed out after ${minutes} minutes`;
  else if (status === NOT_RUN) failure = /^.*not run.*$/m.exec(output)?.[0] ?? "not run";
  else if (status !== 0) failure = `exit status ${status}`;
  return { failure, seconds: Math.round((performance.now() - beganMs) / 1000), output };
}

/**
 * A PATH with the workspace's pnpm, for each version of Node that the steps need. The npm package `node` has each
 * version as a program. Steps do not run within npx, whose environment would make an npx in a step run the wrong
 * package.
 *
 * @param {string} root @param {readonly Step[]} steps
 */
function pathsOf(root, steps) {
  /** @param {string} spec @param {string} program */
  const directoryOf = (spec, program) => {
    const args = ["--yes", "--package", spec, "--", "sh", "-c", `command -v ${program}`];
    const env = { ...process.env, ...ENVIRONMENT };
    return dirname(execFileSync("npx", args, { cwd: tmpdir(), env, encoding: "utf8", timeout: 900_000 }).trim());
  };
  const pnpm = packageManagerOf(root);
  const installed = () => `pnpm@${spawnSync("pnpm", ["--version"], { cwd: root, encoding: "utf8" }).stdout?.trim()}`;
  const added = pnpm === undefined || pnpm === installed() ? [] : [directoryOf(pnpm, "pnpm")];
  const machine = [...added, process.env.PATH].join(delimiter);
  const versions = new Set(steps.map(({ node = IMAGE_NODE }) => node));
  return new Map(
    [...versions].map((node) => [
      node,
      node === "machine" ? machine : `${distributedBin(directoryOf(`node@${node}`, "node"))}${delimiter}${machine}`,
    ]),
  );
}

/**
 * The package `node` has only a hard link to the program. `pnpm release` needs the licence and the headers too, which
 * are in the package of the platform.
 *
 * @param {string} links The `node_modules/.bin` that has `node`.
 */
function distributedBin(links) {
  const packages = join(links, "../node/node_modules");
  const bins = existsSync(packages) ? readdirSync(packages).map((name) => join(packages, name, "bin")) : [];
  return bins.find((bin) => existsSync(join(bin, "node"))) ?? links;
}

/** Such as `pnpm@10.0.0`. @param {string} root @returns {string | undefined} */
export function packageManagerOf(root) {
  return JSON.parse(readFileSync(join(root, "package.json"), "utf8")).packageManager?.split("+")[0];
}
