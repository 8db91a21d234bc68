/** Reads the flags of a JVM, such as `-Dzookeeper.superUser=admin -Djute.maxbuffer=4194304`. */
import { unescape as unescaped } from "node:querystring";
import { isUndecoded, NOT_TEXT } from "@rookery/credentials/internal";

type Property = readonly [name: string, value: string];

/** A quotation never extends over the next property, so an apostrophe in a password cannot hide one. */
const QUOTED = /"(?:(?!\s-D)[^"])*"|'(?:(?!\s-D)[^'])*'/g;
const WORD = new RegExp(`(?:${QUOTED.source}|[^\\t-\\r ])+`, "g");

/** Quotes may stand around a word or around a value. */
export function wordsOf(flags: string): readonly string[] {
  return quotedWordsOf(flags).map((word) => word.replace(QUOTED, (quoted) => quoted.slice(1, -1)));
}

/** The words with their quotes. */
export function quotedWordsOf(flags: string): readonly string[] {
  return flags.match(WORD) ?? [];
}

/**
 * Why a word cannot be what its author meant, as the rest of a sentence. It has no part of the word, which may be a
 * password. The parameters are those of `Array.map`.
 */
export function faultOfFlag(word: string, at: number, words: readonly string[]): string | undefined {
  if (isUndecoded(word)) return NOT_TEXT;
  if (/[^\S\t-\r ]/.test(word)) return "has a space that is not ASCII, at which Java does not split: replace it";
  const [before] = propertyOf(words[at - 1] ?? "") ?? [];
  if (before === undefined || /^[-@]/.test(word)) return undefined;
  return `follows -D${before} and begins with no plain dash: remove it, or put the value into quotes`;
}

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", f: "\f" };

/** The arguments in an `@file`. Source: java(1), "java Command-Line Argument Files". */
export function argumentsOf(text: string): readonly string[] {
  const quoted = /(["'])((?:\\[\r\n]\s*|\\.|(?!\1).)*)\1?/g;
  const words = text.match(new RegExp(`#.*|(?:${quoted.source}|[^\\t-\\r #])+`, "g")) ?? [];
  const decoded = (part: string) => part.replace(/\\(?:[\r\n]\s*|(.))/g, (_, sign = "") => ESCAPES[sign] ?? sign);
  return words.filter((word) => word[0] !== "#").map((word) => word.replace(quoted, (_, __, part) => decoded(part)));
}

export function propertyOf(word: string): Property | undefined {
  const [, name, value = ""] = /^-D([^=]+)(?:=([\s\S]*))?$/.exec(word) ?? [];
  return name === undefined ? undefined : [name, value];
}

/**
 * The path that `java.security.auth.login.config` names. Java also takes a `file:` URL, and a second `=` before either.
 */
export function jaasFilePath(value: string): string {
  const place = value.replace(/^=/, "");
  const [, path] = /^file:(?:\/\/(?:localhost)?(?=\/))?(.*)$/is.exec(place) ?? [];
  return path === undefined ? place : unescaped(path);
}
