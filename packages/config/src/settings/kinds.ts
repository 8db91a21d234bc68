/** The kinds of values: how they are read from text, and how messages describe them. */

import { getHashes } from "node:crypto";
import { isIPv6 } from "node:net";
import { FOUR_LETTER_WORDS, LOG_LEVELS, logLevelOf } from "@rookery/server/internal/settings";
import * as z from "zod";
import type { Kind, Schema } from "./setting.ts";

const INT32_MAX = 2 ** 31 - 1;

const UNITS: Readonly<Record<string, string>> = {
  port: "a port number",
  ms: "a whole number of milliseconds",
  bytes: "a whole number of bytes",
  ticks: "a whole number of ticks",
};

export function kind<T>(schema: z.ZodType<T, string>, allowed: string, placeholder: string): Kind<T> {
  return { schema, allowed, placeholder };
}

export function wholeNumber(unit: string, min: number, max = INT32_MAX): Kind<number> {
  const schema = z
    .string()
    .regex(/^[+-]?\d+$/)
    .transform(Number)
    .pipe(z.number().min(min).max(max));
  return { ...kind(schema, `${UNITS[unit] ?? "a whole number"} from ${min} to ${max}`, unit), numeric: true };
}

/** Reads numbers as Java's `Integer.getInteger` reads system properties: decimal, or hexadecimal after 0x. */
export function javaInteger(unit: string, min: number): Kind<number> {
  const { allowed } = wholeNumber(unit, min);
  const schema = z
    .string()
    .regex(/^(\d+|0[xX][0-9a-fA-F]+)$/)
    .transform(Number)
    .pipe(z.number().min(min).max(INT32_MAX));
  return { ...kind(schema, `${allowed}, or hexadecimal after 0x`, unit), numeric: true };
}

/** Also accepts -1, which in ZooKeeper selects the default. */
export function orMinusOne(of: Kind<number>, meaning: string): Kind<number> {
  const schema: Schema<number> = {
    safeParse: (text) => (text === "-1" ? { success: true, data: -1 } : of.schema.safeParse(text)),
  };
  return { ...of, schema, allowed: `${of.allowed}, or -1 for ${meaning}` };
}

export function fromMinusOne(value: number): number | undefined {
  return value === -1 ? undefined : value;
}

export function fromNoLimit(value: number): number {
  return value === -1 ? 0 : value;
}

export function isYes(value: "yes" | "no"): boolean {
  return value === "yes";
}

export function trueOrFalse(): Kind<boolean> {
  const schema = z
    .string()
    .toLowerCase()
    .pipe(z.enum(["true", "false"]))
    .transform((text) => text === "true");
  return { ...kind(schema, "true or false", "true|false"), bare: "true", choices: ["true", "false"] };
}

/** For a switch that ZooKeeper compares with `true` in lower case, so that it reads `TRUE` as false. */
export function exactTrueOrFalse(): Kind<boolean> {
  const schema = z.enum(["true", "false"]).transform((text) => text === "true");
  return { ...trueOrFalse(), schema, allowed: "true or false, in lower case" };
}

export function oneOf<const T extends string>(choices: readonly T[], bare?: T): Kind<T> {
  const made = kind(z.enum(choices), inWords(choices, "or"), choices.join("|"));
  return { ...made, choices, ...(bare === undefined ? {} : { bare }) };
}

/** Ignores case. Not for `yes` and `no`: ZooKeeper reads `skipACL=YES` as no. */
export function anyCase<T extends string>(of: Kind<T>): Kind<T> {
  return { ...of, schema: { safeParse: (text) => of.schema.safeParse(text.toLowerCase()) } };
}

export function logLevel(): Kind<(typeof LOG_LEVELS)[number]> {
  const levels = oneOf(LOG_LEVELS);
  return { ...levels, schema: { safeParse: (text) => levels.schema.safeParse(logLevelOf(text) ?? text) } };
}

/** Providers can bring schemes of their own, so any name may be one. */
export function schemes(): Kind<readonly string[]> {
  const schema = z
    .string()
    .transform(commaSeparated)
    .pipe(z.array(z.string().regex(/^[\w.-]+$/)).min(1));
  return kind(schema, "a comma-separated list of schemes, such as sasl and x509", "schemes");
}

export function names(): Kind<readonly string[]> {
  const schema = z.string().transform(commaSeparated).pipe(z.array(z.string()).min(1));
  return kind(schema, "a comma-separated list of names", "names");
}

/**
 * Accepts any four-letter words. Unknown ones only cause a warning, since a list may serve several versions of
 * ZooKeeper.
 */
export function fourLetterWords(): Kind<readonly string[] | "*"> {
  const list = z.string().transform(commaSeparated);
  return kind(
    list.transform((words) => (words.includes("*") ? "*" : words)),
    `* for all, or a comma-separated list of ${inWords(FOUR_LETTER_WORDS, "and")}`,
    "words",
  );
}

/** Words of ZooKeeper's that this server does not answer. Naming them is no mistake. */
const UNANSWERED_WORDS: readonly string[] = ["lsnp", "orst"];

export function unknownWords(words: readonly string[] | "*"): readonly string[] {
  const known: readonly string[] = [...FOUR_LETTER_WORDS, ...UNANSWERED_WORDS];
  return words === "*" ? [] : words.filter((word) => !known.includes(word));
}

export function knownWords(words: readonly string[] | "*"): readonly string[] | "*" {
  return words === "*" ? "*" : words.filter((word) => (FOUR_LETTER_WORDS as readonly string[]).includes(word));
}

/** An IPv6 address may stand in brackets. */
export function hostName(): Kind<string> {
  const schema = z
    .string()
    .transform((text) => text.replace(/^\[(.*)\]$/, "$1"))
    .pipe(z.string().refine((host) => isIPv6(host) || /^[^\s/:"'`$#;,~]+$/.test(host)));
  return kind(schema, "a host name or an IP address, without a port", "host");
}

/** A number of bytes as people write it, such as `64m`: k, m and g stand for 1024, 1024² and 1024³ bytes. */
export function byteCount(min = 1): Kind<number> {
  const schema = z
    .string()
    .regex(/^\d+[kmgKMG]?$/)
    .transform((text) => Number.parseInt(text, 10) * 1024 ** ("kmg".indexOf(text.slice(-1).toLowerCase()) + 1))
    .pipe(z.number().min(min).max(Number.MAX_SAFE_INTEGER));
  const least = min === 1 ? "1" : inBytes(min);
  return kind(schema, `a number of bytes, at least ${least}, that may end in k, m or g (powers of 1024)`, "bytes");
}

export function inBytes(bytes: number): string {
  return bytes % 2 ** 20 === 0 ? `${bytes / 2 ** 20}m` : `${bytes}`;
}

/**
 * The names of hashes differ between Java and Node in case and in a dash: SHA-256 is sha256 (newer Nodes know both),
 * SHA3-256 is sha3-256.
 */
export function digestAlgorithm(): Kind<string> {
  const known = new Set(getHashes());
  const schema = z
    .string()
    .transform((name) => name.toLowerCase().replace(/^sha-/, "sha"))
    .pipe(z.string().refine((name) => known.has(name)));
  return kind(schema, "the name of a hash, such as SHA1, SHA-256 or SHA3-256", "hash");
}

function commaSeparated(text: string): readonly string[] {
  return text
    .split(",")
    .map((item) => item.trim())
    .filter((item) => item !== "");
}

export function shownWords(words: readonly string[] | "*"): string {
  return words === "*" ? "*" : words.join(",");
}

function inWords(items: readonly string[], last: "and" | "or"): string {
  return items.length < 2 ? items.join("") : `${items.slice(0, -1).join(", ")} ${last} ${items.at(-1)}`;
}
