/**
 * The types that the steps of `configuration.ts` share: the given settings, their sources, and the findings about them.
 */

import type { NumberedKey, SettingKey } from "./settings.ts";
import type { PropertyEntry } from "./text/properties.ts";

export interface ConfigurationInput {
  /** Options of the command line by setting; `true` for a flag without a value. */
  readonly flags: Readonly<Partial<Record<SettingKey, string | true>>>;
  /** `--server`, `--weight` and `--group`, each as `N=…`. */
  readonly numberedFlags?: Readonly<Partial<Record<NumberedKey, readonly string[]>>>;
  readonly variables: Readonly<Record<string, string | undefined>>;
  readonly file: NamedFile | undefined;
  /** Reads the files that settings lead to, such as myid and java.env. Bash runs a script that it finds. */
  readonly read: (path: string) => FileRead;
  /** The files in a directory, for `includedir` in krb5.conf. */
  readonly list?: (directory: string) => readonly string[] | undefined;
  /** Whether this server or ZooKeeper keeps its data in a directory already. */
  readonly holdsData?: (directory: string) => boolean;
  /** The settings describe other servers, not this process, so `myid` is not read. */
  readonly isOutsider?: boolean | undefined;
  /** This process starts or previews a server, so root runs the start scripts itself, and not as their owner. */
  readonly isServer?: boolean | undefined;
  /** The command can do without the server's id, so the file `myid` is not looked for. */
  readonly isMyidOptional?: boolean | undefined;
}

export interface TextFile {
  readonly text: string;
  /**
   * The file begins with UTF-8's byte-order mark, which `text` lacks. ZooKeeper takes it for a part of the first key.
   */
  readonly hasBom?: true;
}

export interface NamedFile extends TextFile {
  readonly path: string;
}

/** A file's text, or why the file cannot be read. `reason` completes a sentence that begins with the file. */
export type FileRead = TextFile | { readonly text: undefined; readonly missing: boolean; readonly reason: string };

/** The sources of settings, in ascending precedence. */
export const SOURCES = ["jvm", "file", "variable", "flag"] as const;

export type Source = (typeof SOURCES)[number];

/** One value from one source. */
export interface Assignment {
  readonly key: string;
  readonly value: string;
  /** Such as `zoo.cfg:3`, `flag --tick-time` or `variable ROOKERY_TICK_TIME`. */
  readonly place: string;
  readonly source: Source;
  /** The value as ZooKeeper takes it, if quotes or invisible characters were removed from it. */
  readonly quoted?: string;
  /** The entry of the file that the value comes from. */
  readonly entry?: PropertyEntry;
  /** For a value without effect: what takes its place, or what to do. */
  readonly why?: string;
  /** The value is harmless to ignore, so there is no warning at startup. */
  readonly harmless?: true;
}

export interface Problem extends Assignment {
  /** Completes a sentence that begins with the key. */
  readonly message: string;
  /** The value must not be shown. */
  readonly secret?: boolean;
  /** For an unknown key: the closest known one. */
  readonly near?: string | undefined;
  /** The same settings may work at the next attempt, as after a script's timeout. */
  readonly isTransient?: boolean;
}

/** A line that a start logs. `code` is its stable log code. */
export interface Notice {
  readonly type: "warning" | "note";
  readonly code: string;
  readonly text: string;
}

/** A result of a step. Steps yield their findings, and only `configure` collects them. */
export type Finding =
  | { readonly type: "problem"; readonly problem: Problem }
  | { readonly type: "doubt"; readonly problem: Problem; readonly warning: Notice }
  | Notice
  | { readonly type: "idle"; readonly given: Assignment };

/** One item in the list of a source. */
export type SourceItem = Assignment | Finding;

/** The server does not start. */
export function problem(given: Omit<Problem, "message">, message: string): Finding {
  return { type: "problem", problem: { ...given, message } };
}

/** A mistake with which ZooKeeper starts. It is a problem with `strictConfig`, and otherwise a warning. */
export function strictProblem(problem: Problem, warning: Notice): Finding {
  return { type: "doubt", problem, warning };
}

export function warning(code: string, text: string): Notice {
  return { type: "warning", code, text };
}

/** Logged at the level info. */
export function note(code: string, text: string): Notice {
  return { type: "note", code, text };
}

/** A value that has no effect. */
export function ignoredSetting(given: Assignment, why?: string): Finding {
  return { type: "idle", given: why === undefined ? given : { ...given, why } };
}

const SECRET = "pas+|pw|digest|secret|credential";

/** Whether the value of an unknown key must be hidden. Misspelt keys of secrets count too. */
export function isSecret(key: string): boolean {
  return new RegExp(SECRET, "i").test(key);
}

/**
 * Formats a value for messages. A trailing backslash joins the next line to the value; if that line is a secret, it is
 * hidden.
 */
export function redacted(value: string): string {
  return value.replace(new RegExp(`([\\w.]*(?:${SECRET})[\\w.]*\\s*[=:]\\s*)\\S[^]*`, "i"), "$1(hidden)");
}
