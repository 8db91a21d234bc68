/** How a system property bears on security, by the marks in the table of settings. */
import { cleanValue, isSetting, securityOf } from "../../keys.ts";
import { listOfKey } from "../../settings/sasl.ts";
import type { Setting } from "../../settings/setting.ts";
import { SETTINGS } from "../../settings.ts";
import { isPropertyName } from "../../system-properties.ts";
import { propertyOf } from "../../text/jvm-flags.ts";
import type { Flag, Script } from "./context.ts";

type Effect = "protects" | "weakens" | "none";

/**
 * Matches `DigestAuthenticationProvider.superDigest` and `X509AuthenticationProvider.superUser`. The table marks these
 * as protections because they hold credentials, but each adds a superuser.
 */
const ADDS_SUPERUSER = /\.(superDigest|superUser)$/;
const FOUR_LETTER_WORDS = "4lw.commands.whitelist";
/** Matches `ssl.protocol` and `ssl.enabledProtocols`. */
const PROTOCOLS_KEY = /protocols?$/i;
/** Matches `TLSv1` and `TLSv1.3,TLSv1.1`, but not `TLSv1.2`. */
const OLD_TLS = /(^|,)\s*TLSv1(\.1)?\s*(,|$)/;
/** Matches in `-Da.b=true`, `-Da.b="true"` and `-Da.b=$C`. It captures the name, and the value if that is literal. */
const NAMED_PROPERTY = /(?<![\w./])-D([\w.-]+)(?:=\\?["']?([\w./:,*-]+)(?![^\s"'\\;)]))?/g;
/** Matches comments, as in `A=b # -Dc`, and the flags of ZooKeeper's shell, as in `CLIENT_JVMFLAGS="-Da -Db"`. */
const NOT_FOR_SERVER = /^\s*#.*|\s#[^"']*$|\bCLIENT_JVMFLAGS\+?=("[^"]*|\S*)/g;
/** Matches the first part of `zookeeper.skipACL`. */
const PROPERTY_PREFIX = /^zookeeper\./;

/** @param text - Undefined for an unknown value. That `protects` if some value would. */
export function effectOf(name: string, text: string | undefined): Effect {
  const key = keyOf(name);
  const security = isPropertyName(name) ? securityOf(key) : undefined;
  if (security === undefined) return "none";
  // This is decided before any script runs.
  if (key === "ignoreEnvScripts") return "none";

  const value = text === undefined ? undefined : cleanValue(text).value;
  if (isSwitch(key)) return effectOfSwitch(key, value);
  if (allowsOnlyDefaultWords(key, value)) return "none";

  const grantsAccess = security === "permits" || ADDS_SUPERUSER.test(key);
  const clearsProtection = value === "";
  const allowsOldTls = PROTOCOLS_KEY.test(key) && OLD_TLS.test(value ?? "");
  return grantsAccess || clearsProtection || allowsOldTls ? "weakens" : "protects";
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
  return !isSetting(key) || securityOf(key) !== undefined;
}

/** The `-D` flags in a script's text, whether or not bash reaches them. `value` is undefined unless it is literal. */
function* propertiesNamedIn({ path, text }: Script) {
  for (const [at, line] of text.split("\n").entries()) {
    for (const [, name = "", value] of line.replace(NOT_FOR_SERVER, "").matchAll(NAMED_PROPERTY)) {
      yield { name, value, place: `${path}:${at + 1}` };
    }
  }
}

/** A switch that restricts protects while it is on. One that permits, such as `skipACL`, protects while it is off. */
function effectOfSwitch(key: string, value: string | undefined): Effect {
  if (value === undefined) return "protects";
  const isOn = value.toLowerCase() === valueForOn(key);
  const protectsWhenOn = securityOf(key) === "restricts";
  return isOn === protectsWhenOn ? "protects" : "weakens";
}

/** A list of four-letter words that adds nothing to the default is harmless. */
function allowsOnlyDefaultWords(key: string, value: string | undefined): boolean {
  if (key !== FOUR_LETTER_WORDS || value === undefined) return false;
  const defaults = SETTINGS[FOUR_LETTER_WORDS].fallback.split(",");
  return value.split(",").every((word) => defaults.includes(word));
}

/** The key of the setting that a property would set. */
function keyOf(name: string): string {
  const key = name.replace(PROPERTY_PREFIX, "");
  return listOfKey(key) ?? key;
}

function isSwitch(key: string): boolean {
  return valueForOn(key) !== undefined;
}

/** Undefined for a key that is no switch. */
function defaultOfSwitch(key: string): string | undefined {
  return isSetting(key) && isSwitch(key) ? SETTINGS[key].fallback : undefined;
}

/** The value that turns a switch on. `clientAuth` counts as a switch, since only `need` keeps anybody out. */
function valueForOn(key: string): string | undefined {
  if (!isSetting(key)) return undefined;
  const { bare }: Setting = SETTINGS[key];
  return key.endsWith(".clientAuth") ? "need" : bare;
}
