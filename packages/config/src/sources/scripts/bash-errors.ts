/**
 * Finds the first error in the output of a shell that has reached its end. Bash continues after most errors, such as a
 * missing include or `JVMFLAGS=-Da -Db` without quotes, and the flags of that line would be lost.
 */
import { existsSync } from "node:fs";

/** A limit or a locale bears on no flag. */
const HARMLESS = /: (ulimit|warning: setlocale): .*/g;
/** Matches `/a/java.env: line 3: text`, and captures the origin, the line and the text. */
const OF_BASH = /^(.+?): line (\d+): (.*)/m;
/** Matches what a program such as cat prints for a file that it cannot read. Its other output need not be an error. */
const OF_PROGRAM = /Permission denied|No such file/;
/** The causes that can be shown. The rest of a message may be a password. */
const CAUSE = /syntax error|unexpected EOF|command not found|Permission denied|No such file/;

/** The rest of a sentence that begins with "The script". */
export function errorIn(messages: string): string | undefined {
  const output = messages.replace(HARMLESS, "");
  const [, origin = "", line, text = OF_PROGRAM.exec(output)?.[0]] = OF_BASH.exec(output) ?? [];
  if (text === undefined) return undefined;
  // A script that came through a pipe has no name in the message.
  const file = existsSync(origin) && !origin.startsWith("/dev/") ? ` of ${origin}` : "";
  const place = line === undefined ? "" : ` in line ${line}${file}`;
  return `has an error${place} (${CAUSE.exec(text)?.[0] ?? "run it in bash to see it"})`;
}
