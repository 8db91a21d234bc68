/** Turns a program's values into text that ZooKeeper paths and JSON can hold. */
import { checkArgument, rules } from "./options/validation.ts";

/** Captures a surrogate without its partner, which has no UTF-8 encoding. */
const LONE_SURROGATE = /(\p{Surrogate})/u;

/**
 * Turns any string, such as a URL or an account's name, into one valid segment of a path. Different strings give
 * different segments.
 *
 * The encoding is that of `encodeURIComponent`, with three additions: `.` and `..` have their dots encoded, the empty
 * string becomes `%`, and a lone surrogate becomes `%uXXXX`. It never changes, since processes must agree on a lock's
 * path.
 */
export function pathSegment(key: string): string {
  checkArgument("The key of pathSegment", key, rules.string);
  if (key === "") return "%";
  if (key === "." || key === "..") return "%2E".repeat(key.length);
  return key
    .split(LONE_SURROGATE)
    .map((part, at) => (at % 2 === 0 ? encodeURIComponent(part) : `%u${part.charCodeAt(0).toString(16).toUpperCase()}`))
    .join("");
}

/**
 * A replacer for `JSON.stringify` that writes bigints as decimal strings, which `BigInt` reads back. Zxids, session ids
 * and fencing tokens are bigints: `JSON.stringify({ stat, token }, jsonReplacer)`.
 */
export function jsonReplacer(_key: string, value: unknown): unknown {
  return typeof value === "bigint" ? String(value) : value;
}
