/** Rules for keys and values that all sources share. */
import { closest } from "@rookery/protocol/internal";
import { type Assignment, type Finding, isSecret, problem, SOURCES, strictProblem, warning } from "./input.ts";
import { isProtective } from "./protections.ts";
import { LIST_KEYS } from "./settings/sasl.ts";
import { isSetting, NUMBERED_KEYS, type NumberedKey, SETTING_KEYS } from "./settings.ts";
import { trimmed, unquoted } from "./text/as-typed.ts";
import { removalOf } from "./text/removed-names.ts";
import { classifyZookeeperKey, ZOOKEEPER_KEYS } from "./zookeeper-keys.ts";

/** The value without surrounding whitespace and quotes. */
export function cleanValue(text: string): Pick<Assignment, "value" | "quoted"> {
  const quoted = text.replace(/^[\t-\r ]+|[\t-\r ]+$/g, "");
  const value = unquoted(trimmed(text));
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

/** The known key that an unknown one resembles. It may be written as a flag, a variable or a system property. */
export function suggestionFor(name: string): string | undefined {
  const [, first = "", rest = ""] = /^(?:-D|--)?([a-z]*)[._]?(.*)$/is.exec(name) ?? [];
  const key = closest(first, ["zookeeper", "rookery"]) === undefined ? name.replace(/^(-D|--)/, "") : rest;
  const numbered = NUMBERED_KEYS.map((family) => `${family}${/\.\d+$/.exec(key)?.[0] ?? ".N"}`);
  const known = [...SETTING_KEYS, ...ZOOKEEPER_KEYS];
  return (
    closest(key, [...known, ...numbered]) ??
    known.find((one) => lettersOf(one) === lettersOf(key)) ??
    closest(key.replace(/\.[^.]*$/, ""), LIST_KEYS)
  );
}

function lettersOf(name: string): string {
  return name.replace(/[._-]/g, "").toLowerCase();
}

/**
 * The finding for an unknown key. ZooKeeper turns such a key into a system property, and starts. So does this server,
 * unless the key resembles a protective one.
 * @param spelling - How the source of the key writes `near`.
 */
export function unknownKey(given: Assignment, near: string | undefined, spelling = near): Finding {
  const hint = spelling === undefined ? "" : `: did you mean ${spelling}?`;
  const wrong = { ...given, near, secret: isSecret(given.key) || isSecret(near ?? "") };
  const message = `is not a setting${hint}`;
  if (isProtective(near)) return problem(wrong, message);
  return strictProblem(
    { ...wrong, message },
    warning("SETTING_UNKNOWN", `${given.key} is not a setting and has no effect${hint} (${given.place})`),
  );
}

/**
 * The protective setting that a key is a misspelling of. ZooKeeper's families of keys, such as `sasl.*` and
 * `kerberos.*`, must not hide one.
 */
export function misspeltProtection(name: string): string | undefined {
  const near = suggestionFor(name);
  return near !== undefined && isSetting(near) && isProtective(near) ? near : undefined;
}

/** The refusal of a removed key or variable, or undefined. Its value is hidden, since it may be credentials. */
export function removedKey(given: Assignment): Finding | undefined {
  const removal = removalOf(given.key);
  return removal === undefined ? undefined : problem({ ...given, secret: true }, removal);
}

export function isRemoved(key: string): boolean {
  return removalOf(key) !== undefined;
}
