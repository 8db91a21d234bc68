/** How a system property bears on security, by the marks in the table of settings. */
import { cleanValue, isSetting, securityOf } from "../../keys.ts";
import { listOfKey } from "../../settings/sasl.ts";
import type { Setting } from "../../settings/setting.ts";
import { SETTINGS } from "../../settings.ts";
import { isPropertyName } from "../../system-properties.ts";
import { propertyOf } from "../../text/jvm-flags.ts";
import type { Script } from "./bash.ts";

type Words = readonly { readonly word: string }[];
/** The table marks these as protections because they hold credentials, but each adds a superuser. */
const ADDS_SUPERUSER = /\.(superDigest|superUser)$/;
/** A list that adds nothing to the default is harmless. */
const WORDS = "4lw.commands.whitelist";
const OLD_TLS = /(^|,)\s*TLSv1(\.1)?\s*(,|$)/;
/** A flag, with its value if that is literal. */
const NAMED = /(?<![\w./])-D([\w.-]+)(?:=\\?["']?([\w./:,*-]+)(?![^\s"'\\;)]))?/g;
const IRRELEVANT = /^\s*#.*|\s#[^"']*$|\bCLIENT_JVMFLAGS\+?=("[^"]*|\S*)/g;

/** @param text - Undefined for an unknown value. That `protects` if some value would. */
export function effectOf(name: string, text: string | undefined): "protects" | "weakens" | "none" {
  const key = keyOf(name);
  const security = isPropertyName(name) ? securityOf(key) : undefined;
  if (security === undefined || key === "ignoreEnvScripts") return "none";
  const value = text === undefined ? undefined : cleanValue(text).value;
  const on = valueForOn(key);
  if (on !== undefined)
    return value === undefined || (value.toLowerCase() === on) === (security === "restricts") ? "protects" : "weakens";
  if (key === WORDS && value?.split(",").every((word) => SETTINGS[WORDS].fallback.split(",").includes(word)))
    return "none";
  if (security === "permits" || ADDS_SUPERUSER.test(key) || value === "") return "weakens";
  return /protocols?$/i.test(key) && OLD_TLS.test(value ?? "") ? "weakens" : "protects";
}

/** The protections that a script names and that are not in force, without their values, which may be passwords. */
export function* protectionsOff({ path, text }: Script, flags: Words, settings: ReadonlyMap<string, string>) {
  const properties = new Map(flags.map(({ word }) => propertyOf(word) ?? ["", ""]));
  for (const [at, line] of text.split("\n").entries())
    for (const [, name = "", value] of line.replace(IRRELEVANT, "").matchAll(NAMED)) {
      const key = keyOf(name);
      const fallback = isSetting(key) && valueForOn(key) !== undefined ? SETTINGS[key].fallback : undefined;
      const effective = settings.get(key) ?? properties.get(name) ?? fallback ?? "";
      if (effectOf(name, value) === "protects" && effectOf(name, effective) !== "protects")
        yield `-D${name} (${path}:${at + 1})`;
    }
}

/** A property with two values that may bear on security. Any unknown one may, because a JAAS file can refer to it. */
export function changedProperty(flags: Words): string | undefined {
  const properties = flags.map(({ word }) => propertyOf(word)).filter((property) => property !== undefined);
  const last = new Map(properties);
  const isHarmless = (key: string) => isSetting(key) && securityOf(key) === undefined;
  return properties.find(([name, value]) => last.get(name) !== value && !isHarmless(keyOf(name)))?.[0];
}

function keyOf(name: string): string {
  const key = name.replace(/^zookeeper\./, "");
  return listOfKey(key) ?? key;
}

function valueForOn(key: string): string | undefined {
  if (!isSetting(key)) return undefined;
  const { bare }: Setting = SETTINGS[key];
  return key.endsWith(".clientAuth") ? "need" : bare;
}
