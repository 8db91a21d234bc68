/**
 * Splits a line that was typed into the shell as zkCli does: ASCII blanks separate words, quotes keep blanks, and
 * nothing escapes a quote. Any other space, such as U+00A0 or U+3000, is a part of its word.
 */
import { RefusedLine } from "./failure.ts";

/** A quote opens only at the start of a word, so `it's` is one word. */
const TOKEN = /(?:"[^"]*"?|'[^']*'?|[^\t-\r ])[^\t-\r ]*/g;

/** The words as they are typed, with their quotes. The last one may lack its closing quote. */
export function tokensOf(line: string): readonly string[] {
  return line.match(TOKEN) ?? [];
}

/** @throws RefusedLine for a quote that does not enclose its word. zkCli would cut the word there. */
export function splitLine(line: string): readonly string[] {
  return tokensOf(line).map((token, at) => {
    if (!/^["']/.test(token)) return token;
    if (token.indexOf(token.charAt(0), 1) === token.length - 1) return token.slice(1, -1);
    throw new RefusedLine(
      `The quote that begins word ${at + 1} must close at its end. Nothing escapes a quote: put the other kind around it.`,
    );
  });
}

/** Quotes a word so that {@link splitLine} reads it back. Undefined if no quotes can hold it. */
export function quoted(word: string): string | undefined {
  if (word !== "" && !/\s/.test(word) && !/^["']/.test(word)) return word;
  if (!word.includes('"')) return `"${word}"`;
  return word.includes("'") ? undefined : `'${word}'`;
}
