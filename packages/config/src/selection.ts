/** The effective value of each setting, and its origin. */
import { validateKerberosRules } from "@rookery/credentials";
import { type Assignment, type Finding, ignoredSetting, problem, redacted, strictProblem, warning } from "./input.ts";
import { isProtective } from "./protections.ts";
import type { Setting } from "./settings/setting.ts";
import { SETTINGS, type SettingKey, type Values } from "./settings.ts";
import { asJavaReads } from "./system-properties.ts";
import { isCommented, likelyMistakeIn } from "./text/as-typed.ts";

export class Selection {
  readonly #values: Partial<Record<SettingKey, unknown>> = {};
  readonly #origins = new Map<SettingKey, Assignment>();
  readonly values = this.#values as Values;
  readonly origins: ReadonlyMap<SettingKey, Assignment> = this.#origins;

  /** Validates one value. A valid one overrides earlier values. */
  offer(key: SettingKey, given: Assignment): readonly Finding[] {
    // Flags and variables are Rookery's own: ZooKeeper has never started with them.
    const isZooKeepers = given.source === "file" || given.source === "jvm";
    const { allowed, secret }: Setting = SETTINGS[key];
    // Any text is a valid name, path or list, so the words of a comment would become part of it. A password may have a
    // #.
    const hasComment = isProtective(key) && secret !== true && hasCommentIn(key, given.value);
    if (!hasComment && this.#take(key, given)) return [];
    const mistake =
      key === "security.auth_to_local" && !hasComment
        ? validateKerberosRules(given.value)
        : likelyMistakeIn(given.value);
    const message = `must be ${allowed}${mistake === undefined ? "" : `; ${mistake}`}`;
    const wrong = { ...given, key, secret: secret === true };
    const read = isZooKeepers ? asJavaReads(key, given.value) : undefined;
    if (read === undefined) return [problem(wrong, message)];
    const { value } = read;
    if (value === undefined) this.drop(key);
    else if (!this.#take(key, { ...given, value })) return [problem(wrong, message)];
    if (value === undefined && given.value === "") return [ignoredSetting({ ...given, harmless: true }, "it is empty")];
    const input = `${key}=${redacted(given.value)} is treated as ${value ?? "not set"}: it ${message} (${given.place})`;
    return [strictProblem({ ...wrong, message }, warning("SETTING_COERCED", input))];
  }

  /** Reverts a setting to its default. */
  drop(key: SettingKey): void {
    delete this.#values[key];
    this.#origins.delete(key);
  }

  /** Reports a problem with a setting's effective value. Nothing is reported for a default. */
  blame(key: SettingKey, message: string): readonly Finding[] {
    const given = this.#origins.get(key);
    return given === undefined ? [] : [problem(given, message)];
  }

  #take(key: SettingKey, given: Assignment): boolean {
    const { schema }: Setting = SETTINGS[key];
    const result = schema.safeParse(given.value);
    if (!result.success) return false;
    this.#values[key] = result.data;
    this.#origins.set(key, given);
    return true;
  }
}

/** A certificate's subject may have a number sign, as in `CN=Team #1`. */
function hasCommentIn(key: SettingKey, value: string): boolean {
  return key === "X509AuthenticationProvider.superUser" ? /\s#(\s|$)/.test(value) : isCommented(value);
}
