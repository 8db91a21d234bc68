/**
 * Decides whether a start script may run. One that exists and may not stops the start, since it may set a protection.
 */
import { existsSync, lstatSync, statSync } from "node:fs";
import { basename } from "node:path";
import { NOT_TEXT } from "@rookery/credentials/internal";
import { type Finding, warning } from "../../input.ts";
import type { Script, ScriptContext } from "./context.ts";
import { belongsToStranger, isWorldWritable } from "./ownership.ts";
import { refusal } from "./refusal.ts";

export interface Admission {
  /** Present if the script is to be run. */
  readonly script?: Script;
  readonly findings: readonly Finding[];
}

export const NO_SCRIPT: Admission = { findings: [] };

/** Matches `JAVA_OPTS=-Xmx1g` and `-Dzookeeper.skipACL=no`. A zero byte may hide either. */
const JVM_MENTION = /JAVA_OPTS|-Dzookeeper\.|\0/;
/** Matches a line with a zero byte that is no comment, as in UTF-16 without a byte-order mark. */
const UNDECODED_LINE = /^(?![ \t]*#).*\0/m;

export function admit(path: string, context: ScriptContext): Admission {
  const exists = existsSync(path);
  if (context.isCalledByScript || (exists && !statSync(path).isFile())) return NO_SCRIPT;
  const file = context.read(path);
  // A link to a missing file counts as a script that cannot be read.
  if (file.text === undefined && file.missing && !lstatSync(path, { throwIfNoEntry: false })) return NO_SCRIPT;
  // Other programs have files with the name of Debian's script too.
  if (basename(path) === "environment" && file.text !== undefined && !JVM_MENTION.test(file.text)) return NO_SCRIPT;
  if (context.isIgnored)
    return { findings: [warning("JVM_SCRIPT_NOT_RUN", `ignoreEnvScripts is set, so this script is not run: ${path}`)] };

  const refuse = (why: string) => ({ findings: [refusal(path, why)] });
  if (file.text === undefined) return refuse(`cannot be read: ${file.reason}`);
  if (UNDECODED_LINE.test(file.text)) return refuse(NOT_TEXT);
  if (exists && belongsToStranger(path, context.configPath))
    return refuse("belongs to another user, in a directory that everybody can write to");

  const script = { path, text: textForBash(file.text) };
  const hasPosixModes = process.getuid !== undefined;
  if (!exists || !hasPosixModes || !isWorldWritable(path)) return { script, findings: [] };
  const text = `every user can change this script, which the server runs: chmod o-w ${path}`;
  return { script, findings: [warning("JVM_SCRIPT_WRITABLE", text)] };
}

/** Bash ends a line only at `\n`, and would take a `\r` for a part of a word. */
function textForBash(text: string): string {
  return text.replace(/\r*\n\r?|\r/g, "\n").replace(/^\uFEFF|\0/gm, "");
}
