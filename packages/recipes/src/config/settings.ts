/** The kinds of values in a configuration. Each kind reads its values from text, checks them and writes them. */

import { CoordinationError, checkOptions, type OptionRules, rules } from "@rookery/client";
import { NUMBER, syncResult, withMethods } from "../support/checks.ts";
import { isExactNumber, parseExact, stringifyExact } from "../support/json.ts";

export interface Setting<Value> {
  /** What is allowed, human-readable: `an integer from 1 to 64`. */
  readonly allowed: string;
  /** The value in force where there is no znode. Undefined if there must be a znode. */
  readonly default: Value | undefined;
  /** @throws Error whose message says what is wrong. */
  parse(text: string): Value;
  format(value: Value): string;
}

export interface NumberOptions {
  readonly default?: number | undefined;
  readonly min?: number | undefined;
  readonly max?: number | undefined;
  /** Default false. */
  readonly integer?: boolean | undefined;
}

const NUMBER_RULES: OptionRules<NumberOptions> = { default: NUMBER, min: NUMBER, max: NUMBER, integer: rules.boolean };
const STRING_RULES: OptionRules<StringOptions> = {
  default: rules.string,
  oneOf: rules.array,
  pattern: withMethods("a regular expression", "test"),
  lengthMin: rules.number(0),
  lengthMax: rules.number(0),
};
const JSON_RULES: OptionRules<JsonOptions<unknown>> = {
  default: rules.any,
  check: rules.function,
  allowed: rules.string,
};

/** A decimal number, as JavaScript writes it. */
export function number(options: NumberOptions = {}): Setting<number> {
  checkOptions("setting.number", options, NUMBER_RULES);
  const { min = Number.NEGATIVE_INFINITY, max = Number.POSITIVE_INFINITY, integer = false } = options;
  const from = min > Number.NEGATIVE_INFINITY ? ` from ${min}` : "";
  const to = max < Number.POSITIVE_INFINITY ? ` to ${max}` : "";
  return checked({
    allowed: `${integer ? "an integer" : "a number"}${from}${to}`,
    default: options.default,
    parse(text) {
      const value = /^\s*[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?\s*$/i.test(text) ? Number(text) : Number.NaN;
      if (!Number.isFinite(value) || (integer && !Number.isSafeInteger(value)))
        throw new Error(`${JSON.stringify(text)} is not ${integer ? "an integer" : "a number"}`);
      if (!isExactNumber(text.trim())) throw new Error(`${text.trim()} would become ${value}`);
      if (value < min) throw new Error(`${value} is less than ${min}`);
      if (value > max) throw new Error(`${value} is more than ${max}`);
      return value;
    },
    format: (value) => String(value),
  });
}

export interface StringOptions<Value extends string = string> {
  readonly default?: NoInfer<Value> | undefined;
  /** All values that are allowed. */
  readonly oneOf?: readonly Value[] | undefined;
  readonly pattern?: RegExp | undefined;
  /** The length in characters. */
  readonly lengthMin?: number | undefined;
  readonly lengthMax?: number | undefined;
}

/** Text, used as it is stored. */
export function string<const Value extends string = string>(options: StringOptions<Value> = {}): Setting<Value> {
  checkOptions("setting.string", options, STRING_RULES);
  const { oneOf, pattern, lengthMin = 0, lengthMax = Number.POSITIVE_INFINITY } = options;
  const limits = [
    pattern && `that matches ${pattern}`,
    lengthMin > 0 && `of at least ${lengthMin} characters`,
    lengthMax < Number.POSITIVE_INFINITY && `of at most ${lengthMax} characters`,
  ].filter((limit) => typeof limit === "string");
  return checked({
    allowed: oneOf
      ? `one of ${oneOf.map((one) => JSON.stringify(one)).join(", ")}`
      : ["text", limits.join(", ")].join(" ").trim(),
    default: options.default,
    parse(text) {
      if (oneOf !== undefined && !(oneOf as readonly string[]).includes(text))
        throw new Error(`${JSON.stringify(text)} is none of those allowed`);
      if (pattern !== undefined && text.search(pattern) < 0)
        throw new Error(`${JSON.stringify(text)} does not match ${pattern}`);
      if (text.length < lengthMin || text.length > lengthMax) throw new Error(`it has ${text.length} characters`);
      return text as Value;
    },
    format(value) {
      if (typeof value !== "string") throw new Error(`${JSON.stringify(value)} is not text`);
      return value;
    },
  });
}

/** `true` or `false`. */
export function boolean(options: { readonly default?: boolean | undefined } = {}): Setting<boolean> {
  checkOptions("setting.boolean", options, { default: rules.boolean });
  return checked({
    allowed: "true or false",
    default: options.default,
    parse(text) {
      const word = text.trim();
      if (word !== "true" && word !== "false") throw new Error(`${JSON.stringify(text)} is neither true nor false`);
      return word === "true";
    },
    format: (value) => String(value),
  });
}

export interface JsonOptions<Value> {
  readonly default?: Value | undefined;
  /**
   * Returns the value that was read, or another one made of it. Throws an error that says what is wrong. Default:
   * accepts any value.
   */
  readonly check?: ((value: unknown) => Value) | undefined;
  /** What is allowed, human-readable. Default: `JSON`. */
  readonly allowed?: string | undefined;
}

/** A JSON value, deeply frozen. It refuses what `jsonCodec` does, such as a `Set` or a 64-bit number. */
export function json<Value>(options: JsonOptions<Value> = {}): Setting<Value> {
  checkOptions("setting.json", options, JSON_RULES);
  const { check = (value) => value as Value, allowed = "JSON" } = options;
  return checked<Value>({
    allowed,
    default: options.default,
    parse: (text) => freeze(syncResult("The result of check", check(parseExact(text)))),
    format: stringifyExact,
  });
}

/** Validates the setting's default. */
function checked<Value>(setting: Setting<Value>): Setting<Value> {
  if (setting.default === undefined) return setting;
  try {
    return { ...setting, default: setting.parse(setting.format(setting.default)) };
  } catch (error) {
    const text = `the default: ${(error as Error).message}; it must be ${setting.allowed}.`;
    throw new CoordinationError("BAD_ARGUMENTS", text, { cause: error });
  }
}

function freeze<Value>(value: Value): Value {
  if (typeof value !== "object" || value === null || Object.isFrozen(value)) return value;
  for (const part of Object.values(value)) freeze(part);
  return Object.freeze(value);
}
