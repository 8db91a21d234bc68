/** Rules for keys and values that all sources share. */
import { trimmed, unquoted } from "./as-typed.ts";
import { type Assignment, type Finding, isSecret, problem, SOURCES, strictProblem, warning } from "./input.ts";
import type { Setting } from "./settings/setting.ts";
import { NUMBERED_KEYS, type NumberedKey, SETTINGS, type SettingKey } from "./settings.ts";
import { removalOf } from "./text/removed-names.ts";
import { classifyZookeeperKey, decidesAccess } from "./zookeeper-keys.ts";

/** The value without surrounding whitespace and quotes. */
export function cleanValue(text: string): Pick<Assignment, "value" | "quoted"> {
  const quoted = trimmed(text);
  const value = unquoted(quoted);
  return value === quoted ? { value } : { value, quoted };
}

/**
 * The family of a numbered key, such as `server` for `server.1`. SASL has settings of the same form, such as
 * server.principal.
 */
export function familyOf(key: string): NumberedKey | undefined {
  return NUMBERED_KEYS.find((family) => key.startsWith(`${family}.`) && classifyZookeeperKey(key, "") === undefined);
}

/** The effective lines: only those of the source with the highest precedence. */
export function highestPrecedence(lines: readonly Assignment[]): readonly Assignment[] {
  const source = SOURCES.findLast((source) => lines.some((line) => line.source === source));
  return lines.filter((line) => line.source === source);
}

/** The finding for an unknown key. ZooKeeper turns such a key into a system property, and starts. */
export function unknownKey(given: Assignment, near: string | undefined): Finding {
  const hint = near === undefined ? "" : `: did you mean ${near}?`;
  return strictProblem(
    { ...given, near, message: `is not a setting${hint}`, secret: isSecret(given.key) },
    warning("SETTING_UNKNOWN", `${given.key} is not a setting and has no effect${hint} (${given.place})`),
  );
}

/** The refusal of a removed key or variable, or undefined. Its value is hidden, since it may be credentials. */
export function removedKey(given: Assignment): Finding | undefined {
  const removal = removalOf(given.key);
  return removal === undefined ? undefined : problem({ ...given, secret: true }, removal);
}

export function isRemoved(key: string): boolean {
  return removalOf(key) !== undefined;
}

export function isSetting(key: string): key is SettingKey {
  return Object.hasOwn(SETTINGS, key);
}

/** How a setting, or one of ZooKeeper's keys that this server refuses, bears on security. */
export function securityOf(key: string): Setting["security"] {
  if (isSetting(key)) return (SETTINGS[key] as Setting).security;
  return decidesAccess(key) && classifyZookeeperKey(key, "")?.type === "refuse" ? "restricts" : undefined;
}

/** Whether a misspelt key was meant to turn on the protection `near`. */
export function wouldProtect(near: string | undefined, value: string): near is SettingKey {
  const setting: Setting | undefined = near !== undefined && isSetting(near) ? SETTINGS[near] : undefined;
  // Host names are verified by default.
  return setting?.security === "restricts" && setting.bare === value.toLowerCase() && setting.fallback !== "true";
}
