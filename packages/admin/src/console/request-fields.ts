/**
 * Parses the values of the page's requests from a query or a JSON body. Each value is validated here, so handlers see
 * only valid ones.
 */

import { pathProblem } from "@rookery/protocol/internal";
import type { SeenZnode } from "@rookery/server";
import type { AclEntry, Bytes } from "./api.ts";
import { Refused } from "./refusal.ts";

type Fields = Readonly<Record<string, unknown>>;

export function fieldsOf(body: unknown): Fields {
  if (typeof body !== "object" || body === null || Array.isArray(body))
    throw invalidField("The body must be a JSON object.");
  return body as Fields;
}

export function textIn(fields: Fields, name: string, max = 1 << 20): string {
  const value = fields[name];
  if (typeof value !== "string" || value.length > max)
    throw invalidField(`${name} must be a text of at most ${max} characters.`);
  return value;
}

/** @param suffix - What the server is going to append. */
export function pathIn(fields: Fields, suffix = ""): string {
  const path = textIn(fields, "path");
  const problem = pathProblem(path + suffix);
  if (problem !== undefined) throw invalidField(problem);
  return path;
}

export function wholeIn(fields: Fields, name: string, min: number, max: number): number {
  const value = fields[name];
  if (!Number.isInteger(value) || (value as number) < min || (value as number) > max)
    throw invalidField(`${name} must be a whole number from ${min} to ${max}.`);
  return value as number;
}

/** The znode that the visitor saw. Its version is negative after 2³¹ changes, but never −1, which would match any. */
export function seenIn(fields: Fields, name: "version" | "aversion"): SeenZnode {
  if (fields[name] === -1) throw invalidField(`${name} must be a version that the znode has had, not -1.`);
  const version = wholeIn(fields, name, -(2 ** 31), 2 ** 31 - 1);
  const { czxid } = fields;
  if (typeof czxid !== "string" || !/^[0-9a-f]{1,16}$/.test(czxid))
    throw invalidField("czxid must be a hexadecimal number. Reload the page.");
  return { czxid: BigInt.asIntN(64, BigInt(`0x${czxid}`)), version };
}

export function oneOf<T extends string>(fields: Fields, name: string, allowed: readonly T[]): T {
  const value = fields[name] as T;
  if (!allowed.includes(value)) throw invalidField(`${name} must be one of ${allowed.join(", ")}.`);
  return value;
}

export function dataIn(fields: Fields): Buffer {
  const data = fieldsOf(fields.data);
  const form = oneOf(data, "form", ["text", "base64"]);
  const value = textIn(data, "value", 64 << 20);
  if (form === "text") return Buffer.from(value, "utf8");
  if (!/^[A-Za-z0-9+/]*={0,2}$/.test(value) || value.length % 4 !== 0) throw invalidField("data is not valid base64.");
  return Buffer.from(value, "base64");
}

const ACL_ENTRIES_MAX = 1000;

export function aclIn(fields: Fields): readonly AclEntry[] {
  const { acl } = fields;
  if (!Array.isArray(acl) || acl.length === 0 || acl.length > ACL_ENTRIES_MAX)
    throw invalidField(`acl must be a list of 1 to ${ACL_ENTRIES_MAX} entries.`);
  return acl.map((each) => {
    const entry = fieldsOf(each);
    return {
      scheme: textIn(entry, "scheme", 100),
      id: textIn(entry, "id", 65_536),
      perms: wholeIn(entry, "perms", 0, 31),
    };
  });
}

/**
 * Text if the bytes are UTF-8 that can be shown and typed, otherwise base64. Bytes that are shown must come back
 * unchanged.
 */
export function bytesOf(data: Buffer): Bytes {
  try {
    const value = UTF8.decode(data);
    if (!UNTYPED.test(value)) return { form: "text", value };
  } catch {
    // The bytes are not UTF-8.
  }
  return { form: "base64", value: data.toString("base64") };
}

const UTF8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
/** A text field would drop or change these control characters, including a carriage return. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
const UNTYPED = /[\x00-\x08\x0b-\x1f\x7f\ufeff]/;

function invalidField(error: string): Refused {
  return new Refused("bad request", error);
}
