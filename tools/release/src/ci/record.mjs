/** The latest result of each step of `.ci/full`. Only the runner writes the file. */
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";

/**
 * @typedef {object} Result
 * @property {string} key The one with which the step passed, or FAILED.
 * @property {string} commit With a `+` if the checkout had other changes.
 * @property {number} seconds
 * @property {string} seed The first one, or the range that a search reached. `-` if the step takes none.
 * @property {number} scale The file has this column only if it is not 1.
 */

export const FAILED = "failed";
/** The name of the row that `--begin` writes. Its key is the previous minor release. */
export const CANDIDATE = "candidate";

const HEADER = "# Written by .ci/full. Do not edit.\n# step\tkey\tcommit\tseconds\tseed\tscale\n";
const ROW = /^(\S+)\t(\w+)\t(\S+)\t(\d+)\t(-|\d+(?:\.\.\d+)?)(?:\t(\d+))?$/;

/** @param {string} file @returns {Map<string, Result>} */
export function readRecord(file) {
  const results = new Map();
  for (const [at, line] of (existsSync(file) ? readFileSync(file, "utf8") : "").split(/\r?\n/).entries()) {
    if (line === "" || line.startsWith("#")) continue;
    const [, name, key, commit, seconds, seed, scale = 1] = ROW.exec(line) ?? [];
    if (name === undefined)
      throw new Error(
        `${file}:${at + 1}: expected a step, key, commit, seconds and seed. Delete the line to run its step`,
      );
    results.set(name, { key, commit, seconds: Number(seconds), seed, scale: Number(scale) });
  }
  return results;
}

/**
 * Replaces one result, and drops those of steps that are gone.
 *
 * @param {string} file @param {readonly string[]} names All steps. @param {string} name @param {Result} result
 */
export function writeResult(file, names, name, result) {
  const results = readRecord(file).set(name, result);
  const rows = [CANDIDATE, ...names].flatMap((step) => {
    const row = results.get(step);
    if (row === undefined) return [];
    const { key, commit, seconds, seed, scale } = row;
    return `${[step, key, commit, seconds, seed, ...(scale === 1 ? [] : [scale])].join("\t")}\n`;
  });
  writeFileSync(`${file}.new`, HEADER + rows.join(""));
  renameSync(`${file}.new`, file);
}

/** @param {Result | undefined} result @param {string | undefined} key The step's key now. */
export function statusOf(result, key) {
  if (result === undefined) return "never run";
  if (result.key === FAILED) return "failed";
  return result.key === key ? "passed" : "stale";
}
