/**
 * Keys that sort paths depth first, and siblings as a state sorts them. A key has the path's bytes, with NUL for each
 * slash. ZooKeeper allows no control character in a name.
 */
import { createHash } from "node:crypto";
import { NAME_KEY_BYTES_MAX } from "@rookery/tree/internal";
import { isAscii } from "../charsets.ts";

const SEPARATOR = "\0";
/** A state sorts long names by their SHA-256, before all others. In a key, this mark and the hash precede the name. */
const LONG_MARK = "\x01";
const LONG_PREFIX_CHARS = 65;

export function pathKey(path: string): string {
  const bytes = isAscii(path) ? path : Buffer.from(path).toString("latin1");
  if (bytes.length <= NAME_KEY_BYTES_MAX) return bytes.replaceAll("/", SEPARATOR);
  return bytes.split("/").map(withHashIfLong).join(SEPARATOR);
}

/** Whether the znode of `key` lies below that of `top`. */
export function isBelow(key: string, top: string): boolean {
  return key.charCodeAt(top.length) === 0 && key.startsWith(top);
}

/** The path from the znode of `top` down to that of `key`. It begins with a slash. */
export function pathBelow(key: string, top: string): string {
  const rest = key.slice(top.length + 1);
  const isPlain = rest.length <= NAME_KEY_BYTES_MAX && !rest.includes(SEPARATOR);
  const bytes = isPlain ? rest : rest.split(SEPARATOR).map(withoutHash).join("/");
  return `/${isAscii(bytes) ? bytes : Buffer.from(bytes, "latin1").toString()}`;
}

function withHashIfLong(name: string): string {
  if (name.length <= NAME_KEY_BYTES_MAX) return name;
  return `${LONG_MARK}${createHash("sha256").update(name, "latin1").digest("hex")}${name}`;
}

function withoutHash(name: string): string {
  return name.length > NAME_KEY_BYTES_MAX ? name.slice(LONG_PREFIX_CHARS) : name;
}
