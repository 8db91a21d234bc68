/** Decides whether a start script may run, and whether the start can go on without one that does not. */
import { existsSync, statSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { type Finding, warning } from "../../input.ts";
import { includedWords } from "./commands.ts";
import type { Script, ScriptContext } from "./context.ts";
import { belongsToStranger, isWorldWritable } from "./ownership.ts";
import { plainValues } from "./plain.ts";
import { protectionsOff } from "./protection.ts";
import { refusal } from "./refusal.ts";

interface Verdict {
  /** Present if the script is to be run. */
  readonly script?: Script;
  readonly findings: readonly Finding[];
}

export interface Admission extends Verdict {
  /** The script and the files that it includes. They are searched for protections even if they are not run. */
  readonly seen: readonly Script[];
}

export const NO_SCRIPT: Admission = { seen: [], findings: [] };

/** What an editor may add: a byte order mark, a `\r` on either side of a `\n`, and the zero bytes of UTF-16. */
const ENCODING_MARKS = /^[\uFEFF\r]|\r$|\0/gm;
/** Matches `JAVA_OPTS=-Xmx1g` and `-Dzookeeper.skipACL=no`. */
const JVM_MENTION = /JAVA_OPTS|-Dzookeeper\./;
/** Matches `@jvm.options` and `-XX:VMOptionsFile=jvm.options`. */
const OPTIONS_FILE = /@|VMOptionsFile/;
/** Matches the line `  # . old.env`. */
const COMMENT_LINE = /^\s*#.*/gm;
/** Matches the quotes and the semicolon of `"tls.env";`. */
const PUNCTUATION = /["';]/g;
/** Matches the variable in `$ZOOCFGDIR/tls.env` and `${ZOOCFGDIR}/tls.env`. */
const CONFIG_DIRECTORY = /^\$\{?ZOOCFGDIR\}?/;

/** @param names - The variables in which this script can leave flags. */
export function admit(path: string, names: readonly string[], context: ScriptContext): Admission {
  const { read } = context;
  const isOtherThanFile = existsSync(path) && !statSync(path).isFile();
  if (isOtherThanFile) return NO_SCRIPT;
  const file = read(path);
  const isReadable = file.text !== undefined;
  if (!isReadable && file.missing) return NO_SCRIPT;

  const script = { path, text: textForBash(file.text ?? "") };
  // Other programs have files with the name `environment` too.
  const isOfOtherProgram = isDebianEnvironment(path) && isReadable && !JVM_MENTION.test(script.text);
  if (isOfOtherProgram) return NO_SCRIPT;

  const seen = [script, ...includedBy(script, context)];
  const hasRunAlready = context.isSourced && !isDebianEnvironment(path);
  if (hasRunAlready) return { seen, findings: [] };
  if (context.isIgnored) {
    const finding = warning("JVM_SCRIPT_NOT_RUN", `ignoreEnvScripts is set, so this script is not run: ${path}`);
    return { seen, findings: [finding] };
  }
  if (!isReadable) return { seen, findings: [judgeUnreadable(path, file.reason)] };
  return { seen, ...judgeOwnership(script, names, context) };
}

/** In a text without any `\n`, each `\r` ends a line. Bash would take all of it for one command or comment. */
function textForBash(text: string): string {
  const lines = text.includes("\n") ? text : text.replaceAll("\r", "\n");
  return lines.replace(ENCODING_MARKS, "");
}

function isDebianEnvironment(path: string): boolean {
  return basename(path) === "environment";
}

/** A script that cannot be read may set any protection. */
function judgeUnreadable(path: string, reason: string): Finding {
  // A file of this name may as well be a systemd unit's EnvironmentFile, which only root needs to read.
  if (isDebianEnvironment(path))
    return warning("JVM_SCRIPT_UNREADABLE", `this file cannot be read, so any JAVA_OPTS in it are missing: ${path}`);
  return refusal(path, `cannot be read: ${reason}`);
}

function judgeOwnership(script: Script, names: readonly string[], context: ScriptContext): Verdict {
  const { path } = script;
  // A file that only the caller's `read` knows has no owner.
  if (!existsSync(path)) return { script, findings: [] };
  if (belongsToStranger(path, context.configPath)) return { findings: [judgeStrangers(script, names, context)] };

  const hasPosixModes = process.getuid !== undefined;
  if (hasPosixModes && isWorldWritable(path)) {
    const text = `every user can change this script, which the server runs: chmod o-w ${path}`;
    return { script, findings: [warning("JVM_SCRIPT_WRITABLE", text)] };
  }
  return { script, findings: [] };
}

/**
 * A stranger's script is never run, and none of its flags applies. The operator may rely on it all the same, so the
 * start goes on only if its text shows that no protection is lost.
 */
function judgeStrangers(script: Script, names: readonly string[], context: ScriptContext): Finding {
  const hasUnknownFlags = plainValues([script], context.given, names).obstacle !== undefined;
  const mayNameOptionsFile = OPTIONS_FILE.test(script.text);
  const namesProtectionThatIsOff = protectionsOff(script, context.inherited, context.settings).length > 0;

  const why = "belongs to another user, in a directory that everybody can write to";
  if (hasUnknownFlags || mayNameOptionsFile || namesProtectionThatIsOff) return refusal(script.path, why);
  return warning("JVM_SCRIPT_UNTRUSTED", `another user's script is not run: ${script.path} ${why}`);
}

/** The files that a script includes by a literal path, or from its own directory. */
function includedBy(script: Script, { read }: ScriptContext): Script[] {
  return includedWords(script.text.replace(COMMENT_LINE, ""))
    .map((word) => word.replace(PUNCTUATION, "").replace(CONFIG_DIRECTORY, "."))
    .map((path) => resolve(dirname(script.path), path))
    .filter(isFileWithContent)
    .map((path) => ({ path, text: read(path).text ?? "" }));
}

/** The files of /proc have no size, and reading one may block. */
function isFileWithContent(path: string): boolean {
  if (!existsSync(path)) return false;
  const stats = statSync(path);
  return stats.isFile() && stats.size > 0;
}
