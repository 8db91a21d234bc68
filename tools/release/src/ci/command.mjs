/** The command line of `.ci/run` and `.ci/full`. */
import { execFileSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { digestsOf, keysOf } from "./inputs.mjs";
import { runQueue } from "./queue.mjs";
import { CANDIDATE, FAILED, readRecord, statusOf, writeResult } from "./record.mjs";
import { commandOf, select, uses } from "./steps.mjs";

/**
 * @import { Search, Step } from "./steps.mjs"
 * @typedef {object} Plan
 * @property {string} root The repository.
 * @property {string} script Such as `.ci/full`.
 * @property {string} help
 * @property {readonly Step[]} steps They start in this order, as far as they fit.
 * @property {string} [record] Its path below the root. Without one, every selected step runs.
 * @property {string} [previous] The last release before the candidate's minor version.
 */

/** These make the suites test something else than this checkout's defaults, so such a run is not recorded. */
const OTHER_SUBJECTS = [
  "TARGET",
  "SERVERS",
  "IMAGE",
  "ROOKERY_MAIN",
  "ROOKERY_IO_THREADS",
  "ZOOKEEPER_LIB",
  "SNAPSHOTS",
  "SAMPLE",
  "ROUNDS",
  "GAP_MS_MAX",
  "RESUME_SECONDS_MAX",
  "UPDATE_TRANSCRIPTS",
];
/** How the simulator names the seed that has failed. */
const FAILING_SEED = /^replay: pnpm simulate .*--seed (\d+)/m;

/** @param {Plan} plan @param {string[]} args @returns {Promise<number>} The exit status. */
export async function main(plan, args) {
  try {
    const flag = /** @type {const} */ ({ type: "boolean" });
    const options = { help: { ...flag, short: "h" }, begin: flag, status: flag, again: flag };
    const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
    const steps = select(plan.steps, positionals);
    if (values.help) return printHelp(plan, steps);
    if (values.begin) return begin(plan);
    return values.status ? printStatus(plan, steps) : await run(plan, steps, values.again === true);
  } catch (error) {
    console.error(`${plan.script}: ${/** @type {Error} */ (error).message}`);
    return 2;
  }
}

/**
 * The names of the steps that have not passed on the release candidate, or whose subjects have changed since.
 *
 * @param {Plan} plan
 */
export function stepsLeft(plan) {
  if (readRecord(join(plan.root, `${plan.record}`)).get(CANDIDATE)?.key !== plan.previous)
    throw new Error(`no release candidate has been checked: run ${plan.script} --begin, and then ${plan.script}`);
  return [...statusesOf(plan)].flatMap(([name, { status }]) => (status === "passed" ? [] : name));
}

/** A pass from before the candidate says little about it. Failures stay, with their seeds. @param {Plan} plan */
function begin(plan) {
  const failed = [...statusesOf(plan)].flatMap(([name, { status }]) => (status === "failed" ? name : []));
  const result = { key: `${plan.previous}`, commit: commitOf(plan), seconds: 0, seed: "-", scale: 1 };
  writeResult(join(plan.root, `${plan.record}`), failed, CANDIDATE, result);
  console.log(`${result.commit} is the release candidate. Every step is left.`);
  return 0;
}

/** @param {Plan} plan */
function statusesOf(plan) {
  if (plan.record === undefined) throw new Error("has no record, and always runs every step");
  const results = readRecord(join(plan.root, plan.record));
  const keys = keysNow(plan);
  return new Map(
    plan.steps.flatMap(({ name, isRequired }) => {
      const result = results.get(name);
      const key = keys.get(name);
      return isRequired ? [] : [/** @type {const} */ ([name, { result, key, status: statusOf(result, key) }])];
    }),
  );
}

/** @param {Plan} plan */
function keysNow({ root, steps, previous = "" }) {
  return keysOf(steps, previous, digestsOf(root));
}

/** @param {Plan} plan @param {readonly Step[]} steps */
function printHelp({ help }, steps) {
  console.log(help);
  for (const step of steps)
    console.log(`  ${step.name.padEnd(30)} ${step.load.padEnd(8)} ${commandOf(step, { seed: 1, scale: 1 })}`);
  return 0;
}

/** @param {Plan} plan @param {readonly Step[]} steps */
function printStatus(plan, steps) {
  const rows = [...statusesOf(plan)].filter(([name]) => steps.some((step) => step.name === name));
  for (const [name, { status, result }] of rows) {
    const last = result && `${result.commit.padEnd(10)} ${`${result.seconds}`.padStart(5)} s  seed ${result.seed}`;
    console.log(`${name.padEnd(30)} ${status.padEnd(10)} ${last ?? ""}`.trimEnd());
  }
  const left = rows.filter(([, { status }]) => status !== "passed").length;
  console.log(`\n${left} of ${rows.length} steps are left.`);
  return left === 0 ? 0 : 1;
}

/** @param {Plan} plan @param {readonly Step[]} selected @param {boolean} again */
async function run(plan, selected, again) {
  const beganMs = performance.now();
  const seed = numberIn("SEED", 999_999_999);
  const scale = numberIn("SCALE", 50);
  const variables = OTHER_SUBJECTS.flatMap((name) => (process.env[name] ? `${name}=${process.env[name]} ` : []));
  const before = plan.record === undefined || variables.length > 0 ? undefined : statusesOf(plan);
  if (plan.record !== undefined && before === undefined) console.log(`With ${variables.join("")}nothing is recorded.`);
  const skips = !again && seed === undefined && scale === undefined;
  const steps = selected.filter(({ name }) => !(skips && before?.get(name)?.status === "passed"));
  if (steps.length < selected.length && steps.every(({ isRequired }) => isRequired)) {
    console.log("These steps have passed, and their subjects are unchanged. --again runs them anyway.");
    return 0;
  }

  const fresh = randomInt(1e6, 9e8);
  /** The search with which the step has failed, if it has. @param {Step} step */
  const failedSearchOf = ({ name }) => {
    const last = before?.get(name)?.result;
    return last?.key === FAILED ? { seed: Number.parseInt(last.seed, 10) || fresh, scale: last.scale } : undefined;
  };
  /** @param {Step} step */
  const searchOf = (step) => ({
    seed: seed ?? failedSearchOf(step)?.seed ?? fresh,
    scale: uses(step, "scale") ? (scale ?? failedSearchOf(step)?.scale ?? 1) : 1,
  });
  /** Only a run that repeats a failure may replace it in the record. @param {Step} step */
  const missesFailure = (step) => {
    const failed = failedSearchOf(step);
    const now = searchOf(step);
    if (failed === undefined) return false;
    return (uses(step, "seed") && now.seed !== failed.seed) || (uses(step, "scale") && now.scale < failed.scale);
  };
  /** @param {Step} step */
  const jobOf = (step) => ({ command: commandOf(step, searchOf(step)), minutes: step.minutes * searchOf(step).scale });
  const commit = before && commitOf(plan);
  /** @type {Map<Step, { line: string, hasPassed: boolean, search: Search }>} */
  const outcomes = new Map();
  const isInterrupted = await runQueue(plan.root, steps, jobOf, (step, { failure, seconds, output }) => {
    const { name } = step;
    let verdict = failure === undefined ? "passed" : `FAILED: ${failure}`;
    const search = searchOf(step);
    // A search that is limited by minutes might not get as far as its failing seed again.
    if (failure !== undefined) search.seed = Number(FAILING_SEED.exec(output)?.[1] ?? search.seed);
    const key = before?.get(name)?.key;
    if (key !== undefined && commit !== undefined) {
      const reached = failure === undefined ? seedsReached(search.seed, output) : `${search.seed}`;
      const seeds = uses(step, "seed") ? reached : "-";
      const result = { key: failure === undefined ? key : FAILED, commit, seconds, seed: seeds, scale: search.scale };
      const names = plan.steps.map((each) => each.name);
      if (missesFailure(step)) verdict += ", but is not recorded, because it has failed with another seed or scale";
      else if (keysNow(plan).get(name) === key) writeResult(join(plan.root, `${plan.record}`), names, name, result);
      else verdict += ", but is not recorded, because its subject changed during the run";
    }
    const line = `${name.padEnd(30)} ${`${seconds}`.padStart(5)} s  ${verdict}`;
    outcomes.set(step, { line, hasPassed: failure === undefined, search });
    console.log(`\n=== ${name}: ${jobOf(step).command}\n${output}=== ${line.replace(/ +/g, " ")}`);
  });
  if (isInterrupted) return 130;

  console.log("\n=== Summary");
  for (const step of steps) console.log(outcomes.get(step)?.line ?? `${step.name.padEnd(39)} not started`);
  console.log(`${"total".padEnd(30)} ${`${Math.round((performance.now() - beganMs) / 1000)}`.padStart(5)} s\n`);
  const failed = steps.filter((step) => !outcomes.get(step)?.hasPassed);
  for (const [step, { hasPassed, search }] of outcomes) {
    if (hasPassed) continue;
    const seeded = uses(step, "seed") ? `SEED=${search.seed} ` : "";
    const scaled = search.scale === 1 ? "" : `SCALE=${search.scale} `;
    console.log(`Replay: ${seeded}${scaled}${variables.join("")}${plan.script} ${step.name}`);
  }
  console.log(`steps: ${steps.length - failed.length} passed, ${failed.length} failed`);
  return failed.length === 0 ? 0 : 1;
}

/**
 * The simulator's last line says how many seeds its minutes were enough for. @param {number} first
 * @param {string} output
 */
function seedsReached(first, output) {
  const count = /(?:^|\n)(\d+) seeds, \d+ events.*\n$/.exec(output.slice(-2000))?.[1];
  return count === undefined ? `${first}` : `${first}..${first + Number(count) - 1}`;
}

/** @param {Plan} plan */
function commitOf({ root, record }) {
  /** @param {string[]} args */
  const git = (...args) => execFileSync("git", args, { cwd: root, encoding: "utf8" }).trim();
  return git("rev-parse", "--short=8", "HEAD") + (git("status", "--porcelain", "--", `:!${record}`) === "" ? "" : "+");
}

/** @param {string} variable @param {number} max */
function numberIn(variable, max) {
  const text = process.env[variable];
  if (!text) return undefined;
  if (!/^[1-9]\d*$/.test(text) || Number(text) > max)
    throw new Error(`${variable} must be a number from 1 to ${max}, not "${text}"`);
  return Number(text);
}
