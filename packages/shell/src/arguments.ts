/**
 * Parses the options and arguments of a command as zkCli's parser (Apache Commons CLI) does, so that the same lines
 * work.
 */
import { Failure, RefusedLine } from "./failure.ts";

export interface OptionSpec {
  /** A word or two that describe the option's value. Undefined for an option that has no value. */
  readonly value?: string;
  readonly help: string;
  /** At most one of the options of a group may be given. */
  readonly group?: true;
  /** The allowed values, for completion. */
  readonly choices?: readonly string[];
}

/** The options by name, without hyphens. */
export type OptionSpecs = Readonly<Record<string, OptionSpec>>;

export interface Arguments {
  readonly options: ReadonlyMap<string, string>;
  /** The positional arguments, without the command's name. */
  readonly words: readonly string[];
}

/**
 * Options may appear anywhere. One-letter options may be combined (`-sw`), and their value may follow directly (`-v3`).
 * `-v=3` and `--` work as well. An argument that begins with a hyphen and is not an option is an error, unless it is a
 * negative number and the value of an option.
 */
export function parseArguments(specs: OptionSpecs, given: readonly string[]): Arguments {
  const options = new Map<string, string>();
  const words: string[] = [];
  let group: string | undefined;
  const specOf = (name: string) => (Object.hasOwn(specs, name) ? specs[name] : undefined);
  const isOption = (text: string) => {
    if (!text.startsWith("-") || text.length === 1) return false;
    const name = text.replace(/^--?/, "").replace(/=.*$/s, "");
    return specOf(name) !== undefined || (name !== "" && specOf(name[0] as string) !== undefined);
  };
  /**
   * Takes an option, and its value from `value` or from the next argument. Returns how many arguments it has consumed.
   */
  const take = (name: string, value: string | undefined, next: string | undefined): number => {
    const spec = specOf(name) as OptionSpec;
    if (spec.group === true) {
      if (group !== undefined && group !== name)
        throw new Failure(
          `The option '${name}' was specified but an option from this group has already been selected: '${group}'`,
        );
      group = name;
    }
    if (spec.value === undefined) {
      options.set(name, "");
      return 0;
    }
    if (value !== undefined) {
      setOnce(options, name, value);
      return 0;
    }
    if (next === undefined || (isOption(next) && !/^-\d+(\.\d+)?$/.test(next)))
      throw new Failure(`Missing argument for option: ${name}`);
    setOnce(options, name, next.replace(/^"(.*)"$/s, "$1"));
    return 1;
  };
  for (let at = 0; at < given.length; at++) {
    const text = given[at] as string;
    if (text === "--") {
      words.push(...given.slice(at + 1));
      break;
    }
    if (!text.startsWith("-") || text === "-") {
      words.push(text);
      continue;
    }
    const next = given[at + 1];
    const [, name = "", value] = /^--?([^=]*)(?:=(.*))?$/s.exec(text) ?? [];
    const isLong = text.startsWith("--");
    if (
      specOf(name) !== undefined &&
      (value === undefined || specOf(name)?.value !== undefined) &&
      (!isLong || name[1])
    )
      at += take(name, value, next);
    else if (isLong || specOf(name[0] ?? "") === undefined) throw unrecognized(text, specs);
    else {
      for (let letter = 1; letter < text.length; letter++) {
        const short = text[letter] as string;
        const spec = specOf(short);
        if (spec === undefined) throw unrecognized(text, specs);
        const rest = text.slice(letter + 1);
        at += take(short, rest === "" ? undefined : rest, next);
        if (spec.value !== undefined) break;
      }
    }
  }
  return { options, words };
}

/** zkCli would drop the second value, such as the second server of `reconfig -add A -add B`. */
function setOnce(options: Map<string, string>, name: string, value: string): void {
  if ((options.get(name) ?? value) !== value)
    throw new RefusedLine(`The option '${name}' has two values: give it once`);
  options.set(name, value);
}

function unrecognized(text: string, specs: OptionSpecs): Failure {
  const names = Object.keys(specs).map((name) => `-${name}`);
  const hint =
    names.length === 0
      ? "This command has no options."
      : `Options are ${names.join(", ")}; put an argument that begins with "-" after "--".`;
  return new Failure(`Unrecognized option: ${text}`, { hint });
}

/** Reads a whole number in the range of Java's int, as versions and limits are. */
export function intOf(text: string, what: string): number {
  const value = Number(text);
  if (!/^[+-]?\d+$/.test(text) || value < -(2 ** 31) || value >= 2 ** 31)
    throw new Failure(`${what} must be an integer, not "${text}"`);
  return value;
}
