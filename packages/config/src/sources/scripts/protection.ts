/** How a system property bears on protections, by the marks in the table of settings. */
import { cleanValue } from "../../keys.ts";
import { defaultOfSwitch, type Effect, effectOfValue, isProtective } from "../../protections.ts";
import { listOfKey } from "../../settings/sasl.ts";
import { isSetting } from "../../settings.ts";
import { isPropertyName } from "../../system-properties.ts";
import { propertyOf } from "../../text/jvm-flags.ts";
import type { Flag, Script } from "./context.ts";

/** Matches in `-Da.b=true`, `-Da.b="true"` and `-Da.b=$C`. It captures the name, and the value if that is literal. */
const NAMED_PROPERTY = /(?<![\w./])-D([\w.-]+)(?:=\\?["']?([\w./:,*-]+)(?![^\s"'\\;)]))?/g;
/** Matches comments, as in `A=b # -Dc`, and the flags of ZooKeeper's shell, as in `CLIENT_JVMFLAGS="-Da -Db"`. */
const NOT_FOR_SERVER = /^\s*#.*|\s#[^"']*$|\bCLIENT_JVMFLAGS\+?=("[^"]*|\S*)/g;
/** Matches the first part of `zookeeper.skipACL`. */
const PROPERTY_PREFIX = /^zookeeper\./;

/** @param text - Undefined for an unknown value. That `protects` if some value would. */
export function effectOf(name: string, text: string | undefined): Effect {
  const key = keyOf(name);
  // ignoreEnvScripts is decided before any script runs.
  if (!isPropertyName(name) || key === "ignoreEnvScripts") return "none";
  return effectOfValue(key, text === undefined ? undefined : cleanValue(text).value);
}

export function weakens({ word }: Pick<Flag, "word">): boolean {
  const property = propertyOf(word);
  return property !== undefined && effectOf(...property) === "weakens";
}

/** The protections that a script names and that are not in force, without their values, which may be passwords. */
export function protectionsOff(
  script: Script,
  flags: readonly Pick<Flag, "word">[],
  settings: ReadonlyMap<string, string>,
): string[] {
  const properties = new Map(flags.map(({ word }) => propertyOf(word)).filter((property) => property !== undefined));
  const isInForce = (name: string) => {
    const key = keyOf(name);
    const effective = settings.get(key) ?? properties.get(name) ?? defaultOfSwitch(key) ?? "";
    return effectOf(name, effective) === "protects";
  };
  return [...propertiesNamedIn(script)]
    .filter(({ name, value }) => effectOf(name, value) === "protects")
    .filter(({ name }) => !isInForce(name))
    .map(({ name, place }) => `-D${name} (${place})`);
}

/** Any property that is no setting may, because a JAAS file can take a password from it. */
export function mayBearOnSecurity(name: string): boolean {
  const key = keyOf(name);
  return !isSetting(key) || isProtective(key);
}

/** The `-D` flags in a script's text, whether or not bash reaches them. `value` is undefined unless it is literal. */
function* propertiesNamedIn({ path, text }: Script) {
  for (const [at, line] of text.split("\n").entries()) {
    for (const [, name = "", value] of line.replace(NOT_FOR_SERVER, "").matchAll(NAMED_PROPERTY)) {
      yield { name, value, place: `${path}:${at + 1}` };
    }
  }
}

/** The key of the setting that a property would set. */
function keyOf(name: string): string {
  const key = name.replace(PROPERTY_PREFIX, "");
  return listOfKey(key) ?? key;
}
