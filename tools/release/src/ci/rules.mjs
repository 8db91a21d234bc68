/** Rules that name the subjects of steps. */

/** @import { Rule } from "./steps.mjs" */

/** @type {Rule} */
export const isDocument = (path) => /\.md$|^apps\/docs\/(pages\/|results\.json$)/.test(path);

/** Tests, their helpers, benchmarks and the runner, whose commands are in the keys. @type {Rule} */
const isScaffolding = (path) =>
  /\.test\.ts$|^(packages|apps)\/[^/]+\/(test|bench)\/|^tools\/release\/src\/ci\//.test(path);

/** The files whose paths begin like one of these. @param {string[]} starts @returns {Rule} */
export function files(...starts) {
  return (path) => starts.some((start) => path.startsWith(start));
}

/** The same without documents and scaffolding. @param {string[]} starts @returns {Rule} */
export function sources(...starts) {
  const rule = files(...starts);
  return (path) => rule(path) && !isDocument(path) && !isScaffolding(path);
}

/** The test files whose paths contain one of these, as Vitest selects them. @param {string[]} parts @returns {Rule} */
export function tests(...parts) {
  return (path) => path.endsWith(".test.ts") && parts.some((part) => path.includes(part));
}
