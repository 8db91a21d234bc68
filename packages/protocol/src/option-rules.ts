/**
 * How every public entry point validates its input: a table of rules for its options, and one wording for what is
 * wrong. These functions return the problem, and each package throws it as its own type of error. Valid input allocates
 * nothing.
 *
 * Programs may pass an object with more fields than a call needs, such as a lease or a request's context. So a field
 * without a rule is ignored, unless it is a likely mistake: a near miss of a name that has a rule.
 */
import { closest, isNearMiss } from "./spelling.ts";

export interface Rule {
  /** Completes the sentence "it must be …". */
  readonly must: string;
  readonly allows: (value: unknown) => boolean;
  /** The option may not be left out. */
  readonly required?: boolean;
  /** The name is not an option of this call, and error messages do not suggest it. */
  readonly isForeign?: boolean;
  /** Why the call cannot do what this name asks for, or what to use instead. */
  readonly advice?: string;
}

type Rules = Readonly<Record<string, Rule | undefined>>;

/** Rules for the common types. */
export const commonRules = {
  boolean: rule("true or false", (value) => typeof value === "boolean"),
  string: rule("a string", (value) => typeof value === "string"),
  function: rule("a function", (value) => typeof value === "function"),
  bigint: rule("a bigint", (value) => typeof value === "bigint"),
  array: rule("an array", Array.isArray),
  object: rule("an object", isRecord),
  /** Accepts every value. For an option that the code which uses it validates. */
  any: rule("any value", () => true),
  ignored: { ...rule("any value", () => true), isForeign: true } as Rule,
  /**
   * Rejects an option that asks for unsupported behaviour. `false` and `null` are accepted, since they ask for nothing.
   */
  unsupported: (advice: string): Rule => ({
    ...rule("left out", (value) => value === false || value === null),
    isForeign: true,
    advice,
  }),
  integer: (least: number, most: number = Number.MAX_SAFE_INTEGER): Rule =>
    rule(
      most === Number.MAX_SAFE_INTEGER ? `an integer of at least ${least}` : `an integer from ${least} to ${most}`,
      (value) => Number.isInteger(value) && (value as number) >= least && (value as number) <= most,
    ),
  /** Without `most`, `Infinity` is allowed. */
  number: (least: number, most: number = Number.POSITIVE_INFINITY): Rule =>
    rule(
      most === Number.POSITIVE_INFINITY ? `${least} or more` : `from ${least} to ${most}`,
      (value) => typeof value === "number" && value >= least && value <= most,
    ),
  oneOf: (...values: readonly unknown[]): Rule =>
    rule(alternatives(values.map((value) => JSON.stringify(value))), (value) => values.includes(value)),
  either: (...choices: readonly Rule[]): Rule =>
    rule(choices.map(({ must }) => must).join(", or "), (value) => choices.some(({ allows }) => allows(value))),
  required: (given: Rule): Rule => ({ ...given, required: true }),
};

function rule(must: string, allows: (value: unknown) => boolean): Rule {
  return { must, allows };
}

/**
 * What is wrong with the options that were given to `what`, if anything. An option whose value is undefined counts as
 * left out. Rules that are `required` are checked by {@link missingOption}.
 */
export function optionsProblem(what: string, options: unknown, rules: Rules): string | undefined {
  if (options === undefined) return undefined;
  if (!isRecord(options))
    return `The options of ${what} are ${describeValue(options)}: they must be an object, with any of ${offered(rules).join(", ")}.`;
  // A signal that is passed in place of the options has no own keys, so the checks below would not notice it.
  if (typeof options.aborted === "boolean" && typeof options.addEventListener === "function")
    return `The options of ${what} are an AbortSignal: they must be an object, such as { signal }.`;
  for (const name in options) {
    const value = options[name];
    if (value === undefined) continue;
    const own = Object.hasOwn(rules, name) ? rules[name] : undefined;
    if (own?.allows(value) === true) continue;
    if (own !== undefined && own.advice === undefined) return valueProblem(name, value, own);
    // The fields of a class instance were not written as options of this call, so they are not checked for near misses.
    if (!isLiteral(options)) continue;
    const meant = own === undefined ? nearMissOf(name, rules) : name;
    if (meant === undefined || (meant !== name && options[meant] !== undefined)) continue;
    const { advice, isForeign, allows } = rules[meant] as Rule;
    if (isForeign === true && allows(value)) continue;
    const hint = advice ?? `Did you mean ${meant}? There are: ${offered(rules).join(", ")}.`;
    return `${name} is not an option of ${what}. ${hint}`;
  }
  return undefined;
}

/** How many names are remembered for one table of rules. */
const NEAR_MISSES_MAX = 256;
/**
 * A cache of near-miss results. A program passes the same fields with each call, and comparing spellings costs more
 * than a call. `null` stands for no near miss.
 */
const nearMisses = new WeakMap<Rules, Map<string, string | null>>();

/** The name with a rule that `name` is a near miss of. */
function nearMissOf(name: string, rules: Rules): string | undefined {
  const known = nearMisses.get(rules) ?? new Map<string, string | null>();
  let meant = known.get(name);
  if (meant === undefined) {
    meant = Object.keys(rules).find((other) => isNearMiss(name, other)) ?? null;
    if (known.size < NEAR_MISSES_MAX) nearMisses.set(rules, known.set(name, meant));
  }
  return meant ?? undefined;
}

/** Whether this is a plain object, of any realm. */
function isLiteral(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** Names the first `required` option that was left out. */
export function missingOption(what: string, options: unknown, rules: Rules): string | undefined {
  for (const name in rules) {
    const { required, must } = rules[name] as Rule;
    if (required === true && (options as Readonly<Record<string, unknown>> | undefined)?.[name] === undefined)
      return `${what} needs the option ${name}: it must be ${must}.`;
  }
  return undefined;
}

export function valueProblem(name: string, value: unknown, { must, allows }: Rule): string | undefined {
  return allows(value) ? undefined : `${name} is ${describeValue(value)}: it must be ${must}.`;
}

/** @param kind - Completes the sentence "NAME is not …". */
export function unknownName(name: string, kind: string, known: readonly string[]): string {
  return `${name} is not ${kind}.${suggestion(name, known)} There are: ${known.join(", ")}.`;
}

/** A sentence with a space in front, or nothing if no known name is similar. */
export function suggestion(name: string, known: readonly string[]): string {
  const lower = name.toLowerCase();
  // Units come last in a name, and are often left out or added: `timeout` for `timeoutMs`.
  const sharesStart = (other: string) =>
    Math.min(other.length, name.length) >= 3 &&
    (other.toLowerCase().startsWith(lower) || lower.startsWith(other.toLowerCase()));
  const meant = closest(name, known, 1) ?? known.find(sharesStart);
  return meant === undefined ? "" : ` Did you mean ${meant}?`;
}

function offered(rules: Rules): readonly string[] {
  return Object.keys(rules)
    .filter((name) => rules[name]?.isForeign !== true)
    .sort();
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Strings and objects may hold credentials, so only a short word or number in a string is quoted. */
function describeValue(value: unknown): string {
  if (typeof value === "string") return /^[\w .-]{0,20}$/.test(value) ? JSON.stringify(value) : "a string";
  if (typeof value === "function") return "a function";
  if (Array.isArray(value)) return "an array";
  return isRecord(value) ? "an object" : String(value);
}

function alternatives(words: readonly string[]): string {
  return words.length < 2 ? words.join("") : `${words.slice(0, -1).join(", ")} or ${words.at(-1)}`;
}
