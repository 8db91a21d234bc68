/**
 * Reads the error messages of a shell that has reached its end. Bash continues after a file that it cannot parse or may
 * not read, and the flags in that file would be lost. So these two errors make a run unfinished. Any other error, such
 * as a missing program or a missing include, is only a failed command.
 */
import { existsSync, readFileSync, statSync } from "node:fs";
import type { Script } from "./context.ts";

export interface ShellErrors {
  /** The rest of a sentence that begins with "The script". */
  readonly whyUnfinished?: string;
  /** The places of commands that failed. The messages themselves may contain passwords. */
  readonly failedAt: readonly string[];
}

/** A message with a line number. `origin` is what stands before that, which is usually a script's path. */
type Located = { readonly origin: string; readonly line: string; readonly text: string };

/** Matches `/a/java.env: line 3: text` and `cat: text`. It captures any origin and line number, and the text. */
const MESSAGE = /^(?:(.+?): line (\d+)|.+?): (.*)/gm;
/** Matches `syntax error near …` and `unexpected EOF while …`, but not awk's `syntax error at or near …`. */
const SYNTAX_ERROR = /^(syntax error(?! at)|unexpected EOF)/;
/** Matches the origins `/a/java.env: eval` and `bash: -c`. Such an error ends one command, and not the script. */
const INLINE_CODE = /: (eval|-c)$/;
/** Matches `. file`, `source file` and `read A <file`, but not `cat <<END`. */
const READS_FILE = /(^|[\s;&|\\])(\.|source)\s|(?<!<)<(?!<)/;
/** Matches `secret: Permission denied` and `secret: No such file or directory`. */
const FILE_ERROR = /Permission denied|No such file/;

export function errorsIn(messages: string, scripts: readonly Script[]): ShellErrors {
  const anyScript = scripts.map(({ path }) => path).join();
  const failedAt = new Set<string>();
  for (const [, origin = "", line, text = ""] of messages.matchAll(MESSAGE)) {
    if (line === undefined) {
      // This is another program's output, which need not be an error.
      if (FILE_ERROR.test(text)) failedAt.add(anyScript);
      continue;
    }
    const message = { origin, line, text };
    const place = isScriptFile(origin) ? `${origin}:${line}` : anyScript;
    if (isSyntaxError(message)) return { whyUnfinished: `has a syntax error at ${place}`, failedAt: [] };
    if (isDeniedRead(message, scripts)) return { whyUnfinished: `cannot read a file at ${place}`, failedAt: [] };
    failedAt.add(place);
  }
  return { failedAt: [...failedAt] };
}

function isSyntaxError({ origin, text }: Located): boolean {
  return SYNTAX_ERROR.test(text) && !INLINE_CODE.test(origin);
}

/** Bash has the same message for a file that it may not write or execute, so the line must show a read. */
function isDeniedRead({ origin, line, text }: Located, scripts: readonly Script[]): boolean {
  if (!text.endsWith("Permission denied")) return false;
  if (isOwnProgram(origin)) return true;
  // A script that came through a pipe has no name in the message, so it may be any of them.
  const sources = isScriptFile(origin) ? [readFileSync(origin, "utf8")] : scripts.map((script) => script.text);
  const lines = sources.map((source) => source.split("\n")[Number(line) - 1] ?? "");
  return lines.some((command) => READS_FILE.test(command));
}

/** Other programs, and eval, also report line numbers. Their names are no files. */
function isScriptFile(origin: string): boolean {
  return !isOwnProgram(origin) && existsSync(origin) && statSync(origin).isFile();
}

/** The program that sources the scripts runs under this name. */
function isOwnProgram(origin: string): boolean {
  return origin.endsWith("/zkServer.sh");
}
