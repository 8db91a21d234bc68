/** What the table of settings says about protections: which keys decide one, and which values weaken it. */
import type { Setting } from "./settings/setting.ts";
import { isSetting, SETTING_KEYS, SETTINGS } from "./settings.ts";
import { classifyZookeeperKey, decidesAccess } from "./zookeeper-keys.ts";

/**
 * Matches `DigestAuthenticationProvider.superDigest` and `X509AuthenticationProvider.superUser`. The table marks these
 * as restrictions because they hold credentials, but each adds a superuser.
 */
const ADDS_SUPERUSER = /\.(superDigest|superUser)$/;
const FOUR_LETTER_WORDS = "4lw.commands.whitelist";
/** Matches `ssl.protocol` and `ssl.enabledProtocols`. */
const PROTOCOLS_KEY = /protocols?$/i;
/** Matches `TLSv1` and `TLSv1.3,TLSv1.1`, but not `TLSv1.2`. */
const OLD_TLS = /(^|,)\s*TLSv1(\.1)?\s*(,|$)/;

export const PROTECTIVE_KEYS = SETTING_KEYS.filter((key) => SETTINGS[key].protection !== "none");

/** Whether a setting, or one of ZooKeeper's keys that this server refuses, decides a protection. */
export function isProtective(key: string | undefined): boolean {
  return key !== undefined && protectionOf(key) !== "none";
}

export function isWeakening(key: string, value: string): boolean {
  if (!isProtective(key) || allowsOnlyDefaultWords(key, value)) return false;
  // A switch that restricts protects while it is on. One that permits, such as `skipACL`, protects while it is off.
  const on = valueForOn(key);
  if (on !== undefined) return (value.toLowerCase() === on) !== (protectionOf(key) === "restricts");

  const grantsAccess = protectionOf(key) === "permits" || ADDS_SUPERUSER.test(key);
  const clearsProtection = value === "";
  const allowsOldTls = PROTOCOLS_KEY.test(key) && OLD_TLS.test(value);
  return grantsAccess || clearsProtection || allowsOldTls;
}

function protectionOf(key: string): Setting["protection"] {
  if (isSetting(key)) return SETTINGS[key].protection;
  return decidesAccess(key) && classifyZookeeperKey(key, "")?.type === "refuse" ? "restricts" : "none";
}

/** A list of four-letter words that adds nothing to the default is harmless. */
function allowsOnlyDefaultWords(key: string, value: string): boolean {
  if (key !== FOUR_LETTER_WORDS) return false;
  const defaults = SETTINGS[FOUR_LETTER_WORDS].fallback.split(",");
  return value.split(",").every((word) => defaults.includes(word));
}

/** The value that turns a switch on. `clientAuth` counts as a switch, since only `need` keeps anybody out. */
function valueForOn(key: string): string | undefined {
  if (!isSetting(key)) return undefined;
  const { bare }: Setting = SETTINGS[key];
  return key.endsWith(".clientAuth") ? "need" : bare;
}
