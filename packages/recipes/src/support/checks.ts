/**
 * Validation of arguments and options by the client's rules. A mistake fails at once, with an error that says what is
 * allowed.
 */
import { CoordinationError, checkArgument, checkOptions, type Rule, rules } from "@rookery/client";

export type RuleTable = Readonly<Record<string, Rule>>;

const CLIENT = withMethods("a client, which `await connect(…)` returns", "getChildren", "transaction");

/** A path that is not the root, since siblings are named after it. */
export const OWN_PATH: Rule = {
  must: "a path of its own, such as /app/name",
  allows: (value) => typeof value === "string" && /^(?:\/[^/]+)+$/.test(value),
};

export const PATH: Rule = {
  must: 'a path that begins with a "/", does not end with one, and has no "//"',
  allows: (value) => value === "/" || OWN_PATH.allows(value),
};

export const NAME: Rule = {
  must: "a name without slashes",
  allows: (value) => typeof value === "string" && value !== "" && !value.includes("/"),
};

export const POSITIVE_INTEGER: Rule = { ...rules.integer(1), must: "a positive integer" };
export const INFINITY: Rule = { must: "Infinity", allows: (value) => value === Number.POSITIVE_INFINITY };
export const NUMBER: Rule = { must: "a number", allows: (value) => typeof value === "number" && !Number.isNaN(value) };
export const CODEC: Rule = withMethods("a codec, with encode and decode", "encode", "decode");
export const STRATEGY: Rule = withMethods("a strategy, such as strategies.roundRobin()", "choose");
/**
 * For a call without a time limit. `timeoutMs` is ignored, so that one `WaitOptions` can serve all calls. `timeout` is
 * refused, since no call has it.
 */
export const WITHOUT_TIMEOUT = {
  timeoutMs: rules.ignored,
  timeout: rules.unsupported("It has no time limit."),
};
export const SIGNAL_RULES = { signal: rules.signal, ...WITHOUT_TIMEOUT } as const;
/** For a recipe that creates znodes, and takes no ACL for them. */
export const WITHOUT_ACL = { acl: rules.unsupported("Its znodes get the client's ACL: give acl to connect.") };
/** For a recipe whose format is fixed. */
export const WITHOUT_CODEC = { codec: rules.unsupported("It stores numbers in its own format.") };

/** A string is iterable, too, but would be taken apart into its characters. */
export const ITERABLE: Rule = {
  must: "an array or another iterable",
  allows: (value) => typeof value === "object" && value !== null && Symbol.iterator in value,
};

export function withMethods(must: string, ...names: readonly string[]): Rule {
  return { must, allows: (value) => names.every((name) => typeof Object(value)[name] === "function") };
}

/** Validates what every constructor of a recipe is given. @throws CoordinationError `BAD_ARGUMENTS` */
export function checkRecipe(
  what: string,
  client: unknown,
  path: string,
  options: unknown,
  table: RuleTable,
  pathRule: Rule = PATH,
): void {
  checkArgument(`The client of ${what}`, client, CLIENT);
  if (typeof path === "string" && path.startsWith("/") && path.includes("//")) {
    const text = `The path of ${what} has an empty segment: ${JSON.stringify(path)} contains "//".`;
    const advice = "pathSegment(key) of the client turns any string, such as a URL, into one segment.";
    throw new CoordinationError("BAD_ARGUMENTS", `${text} ${advice}`, { path });
  }
  checkArgument(`The path of ${what}`, path, pathRule, typeof path === "string" ? path : undefined);
  checkOptions(what, options, table, path);
  // Other unknown options are ignored. With this one, the caller would take bytes for decoded values.
  if (Object(options).codec !== undefined && !Object.hasOwn(table, "codec"))
    throw badArgument(
      `${what} takes no codec: its data are bytes. Call codec.decode(data), or use a SharedValue.`,
      path,
    );
}

/**
 * Checks that a callback which must be synchronous did not return a promise. A promise would pass for `true`, or be
 * stored as `{}`.
 *
 * @throws CoordinationError `BAD_ARGUMENTS`
 */
export function syncResult<T>(name: string, result: T): T {
  if (typeof (result as PromiseLike<unknown> | undefined)?.then !== "function") return result;
  // This error is reported in the place of the promise's own.
  Promise.resolve(result).catch(() => {});
  throw badArgument(`${name} is a promise: it must be the value itself, since it is not awaited.`);
}

export function badArgument(message: string, path?: string): CoordinationError {
  return new CoordinationError("BAD_ARGUMENTS", message, { path });
}
