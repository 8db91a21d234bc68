/**
 * Detects shell syntax in values. Quotes, ~, variables, comments and backslashes have a meaning in a shell or an
 * editor, but not in a configuration file or with `docker run --env-file`.
 */
import { sep } from "node:path";

/** Matches leading and trailing whitespace, including invisible characters from copy and paste. */
const INVISIBLE = /^[\s\u200b-\u200f\u2060\ufeff]+|[\s\u200b-\u200f\u2060\ufeff]+$/g;

export function trimmed(text: string): string {
  return text.replace(INVISIBLE, "");
}

/** Removes the one pair of quotes that stands around the whole text. */
export function unquoted(text: string): string {
  const match = /^(?:"([^"]*)"|'([^']*)'|[“”„]([^“”„]*)[“”]|[‘’‚]([^‘’‚]*)[‘’])$/.exec(text);
  return match === null ? text : trimmed(match.slice(1).find((inner) => inner !== undefined) ?? "");
}

/**
 * What is probably wrong with a value. The result completes a sentence that begins with the value. Undefined if nothing
 * is odd.
 */
export function likelyMistakeIn(value: string): string | undefined {
  if (isCommented(value))
    return "a # after a value is part of the value, not a comment: move the comment to its own line";
  if (/["“”„]|^['‘’]|['‘’]$/.test(value)) return "quotes are part of the value here: remove them";
  if (/\$[\w{(]|%\w+%|`/.test(value)) return "environment variables are not expanded here";
  if (/^~/.test(value)) return "~ is not expanded here";
  if (/[;,]$/.test(value)) return `a value ends at the end of its line: remove the ${value.slice(-1)}`;
  return undefined;
}

export function isCommented(value: string): boolean {
  return /\s(#|\/\/)/.test(value);
}

/**
 * The path that a shell would have made of a value. Undefined if a variable is not known, or if something is still odd.
 */
export function shellExpansionOf(
  value: string,
  variables: Readonly<Record<string, string | undefined>>,
): string | undefined {
  const home = variables.HOME ?? variables.USERPROFILE;
  let known = true;
  const filled = value
    .replace(/^~(?=$|[/\\])/, () => home ?? "~")
    .replace(/\$(?:\{(\w+)\}|(\w+))|%(\w+)%/g, (match, ...names: (string | undefined)[]) => {
      const found = variables[names.slice(0, 3).find((name) => name !== undefined) ?? ""];
      if (found === undefined || found === "") known = false;
      return found ?? match;
    })
    .replace(/["“”„‘’]|[;,]$/g, "");
  return known && likelyMistakeIn(filled) === undefined ? filled : undefined;
}

/** Whether a path has a drive letter or a backslash, on a system where neither has a meaning in paths. */
export function isForeignPath(path: string): boolean {
  return sep === "/" && (/^[a-z]:/i.test(path) || path.includes("\\"));
}
