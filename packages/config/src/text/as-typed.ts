/**
 * Detects shell syntax in values. Quotes, ~, variables, comments and backslashes have a meaning in a shell or an
 * editor, but not in a configuration file or with `docker run --env-file`.
 */

/** Matches leading and trailing whitespace, including invisible characters from copy and paste. */
const INVISIBLE = /^[\s\u200b-\u200f\u2060\ufeff]+|[\s\u200b-\u200f\u2060\ufeff]+$/g;
/** Matches the start of a comment in the usual formats of configuration files, and captures its mark. */
const COMMENT = /\s([#\uff03;!]|\/[/*]|(?:<!)?--)/;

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
  const [, mark] = COMMENT.exec(value) ?? [];
  if (mark !== undefined)
    return `a ${mark} after a value is part of the value, not a comment: move the comment to its own line`;
  if (/["“”„]|^['‘’]|['‘’]$/.test(value)) return "quotes are part of the value here: remove them";
  if (/\$[\w{(]|%\w+%|`/.test(value)) return "environment variables are not expanded here";
  if (/^~/.test(value)) return "~ is not expanded here";
  if (/[;,]$/.test(value)) return `a value ends at the end of its line: remove the ${value.slice(-1)}`;
  return undefined;
}

export function isCommented(value: string): boolean {
  return COMMENT.test(value);
}
