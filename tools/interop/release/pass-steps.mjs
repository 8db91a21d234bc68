/**
 * `pass-steps.mjs CLONE RECORD`: enters a pass into the clone's record for each step that is left, without running it.
 * It prints those steps, with the seconds that RECORD has for them.
 */
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const [clone, measured] = process.argv.slice(2);
const load = (name) => import(pathToFileURL(join(clone, "tools/release/src/ci", name)).href);
const { FULL } = await load("full.mjs");
const { stepsLeft } = await load("command.mjs");
const { digestsOf, keysOf } = await load("inputs.mjs");
const { readRecord, writeResult } = await load("record.mjs");

const keys = keysOf(FULL.steps, FULL.previous, digestsOf(clone));
const results = readRecord(measured);
const left = stepsLeft(FULL);
let total = 0;
for (const name of left) {
  const seconds = results.get(name)?.seconds;
  console.log(`${name.padEnd(30)} ${seconds === undefined ? "not recorded" : `${seconds} s`}`);
  total += seconds ?? 0;
  const result = { key: keys.get(name), commit: "rehearsal", seconds: 0, seed: "-", scale: 1 };
  writeResult(join(clone, FULL.record), [...keys.keys()], name, result);
}
const unrecorded = left.filter((name) => !results.has(name)).length;
const rest = unrecorded === 0 ? "" : `, and ${unrecorded} of them without a recorded time`;
console.log(`${left.length} steps were left, with ${Math.ceil(total / 60)} recorded minutes${rest}.`);
