/** What a step of `.ci/run` or `.ci/full` is, which steps a command line names, and which may start now. */

/**
 * @typedef {object} Step
 * @property {string} name Its group is the part before the slash.
 * @property {Load} load
 * @property {number} minutes After this time it counts as hung. SCALE multiplies it if it changes the command.
 * @property {string | ((search: Search) => string)} command For bash, in the repository's root.
 * @property {readonly Rule[]} [subject] What it exists to test, and its own programs. Only these files outdate a pass.
 * @property {string} [node] A version of Node, or "machine". By default, the image's.
 * @property {string} [holds] What it cannot share with another step, such as fixed ports.
 * @property {boolean} [isRequired] Later steps need it. It is always selected, never recorded, and a failure ends the
 *   run.
 *
 * @typedef {"alone" | "wide" | "busy" | "waiting" | "background"} Load Whether it needs the machine to itself, keeps
 *   every core busy, keeps one core busy, or mostly waits. A background step computes without a deadline, so it runs at
 *   the lowest priority, in the time that the others leave.
 * @typedef {{ seed: number, scale: number }} Search
 * @typedef {(path: string) => boolean} Rule
 */

/** A full version, because a new release may be listed before its binaries are. The Dockerfile has the major. */
export const IMAGE_NODE = "26.15.1";

/** Even these take some CPU time from the busy steps. */
const WAITING_MAX = 2;

/** @param {Step} step @param {Search} search */
export function commandOf({ command }, search) {
  return typeof command === "string" ? command : command(search);
}

/**
 * Whether the step's command changes with the seed, or with the scale. @param {Step} step @param {keyof Search} what
 */
export function uses(step, what) {
  const search = { seed: 1, scale: 1 };
  return commandOf(step, search) !== commandOf(step, { ...search, [what]: 2 });
}

/**
 * The steps and groups with these names, or all steps. @param {readonly Step[]} steps @param {readonly string[]} names
 */
export function select(steps, names) {
  /** @param {Step} step @param {string} name */
  const isNamed = (step, name) => step.name === name || step.name.startsWith(`${name}/`);
  const unknown = names.find((name) => !steps.some((step) => isNamed(step, name)));
  if (unknown !== undefined)
    throw new Error(`unknown step "${unknown}". The steps are: ${steps.map(({ name }) => name).join(" ")}`);
  return steps.filter((step) => step.isRequired || names.length === 0 || names.some((name) => isNamed(step, name)));
}

/**
 * The first pending step that fits beside those that run. None overtakes a step that runs alone.
 *
 * @param {readonly Step[]} pending @param {readonly Step[]} running @param {number} cores
 */
export function nextStep(pending, running, cores) {
  if (running.some(({ load }) => load === "alone")) return undefined;
  /** @param {Step} step */
  const coresOf = ({ load }) => (load === "wide" ? cores : load === "busy" ? 1 : 0);
  const freeCores = running.reduce((free, step) => free - coresOf(step), cores);
  /** @param {Step} step */
  const fits = (step) => {
    if (coresOf(step) > 0) return coresOf(step) <= freeCores;
    return running.filter(({ load }) => load === step.load).length < (step.load === "waiting" ? WAITING_MAX : cores);
  };
  for (const step of pending) {
    if (step.load === "alone") return running.length === 0 ? step : undefined;
    if (step.holds !== undefined && running.some(({ holds }) => holds === step.holds)) continue;
    if (fits(step)) return step;
  }
  return undefined;
}
