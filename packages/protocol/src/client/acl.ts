/**
 * The rules for ACLs that need no server: what an entry is, which ids are well formed, which addresses an id matches,
 * and what is hidden from clients that may not see it. Who may do what is decided elsewhere.
 *
 * Source: client-protocol specification §8; ZooKeeper 3.9, DigestAuthenticationProvider, IPAuthenticationProvider.
 */
import { createHash } from "node:crypto";
import { Permission } from "./constants.ts";

/** Grants `perms` to every client that has the identity `id` in `scheme`. */
export interface Acl {
  readonly perms: number;
  readonly scheme: string;
  readonly id: string;
}

export const OPEN_ACL: readonly Acl[] = [{ perms: Permission.ALL, scheme: "world", id: "anyone" }];
export const CREATOR_ALL_ACL: readonly Acl[] = [{ perms: Permission.ALL, scheme: "auth", id: "" }];
export const READ_ACL: readonly Acl[] = [{ perms: Permission.READ, scheme: "world", id: "anyone" }];

/**
 * The digest scheme's id for `user:password`, which is `user:base64(hash of the whole)`. The user ends at the first
 * colon, and the password may contain more colons. Without a colon, everything is the user, and the whole is hashed all
 * the same.
 *
 * @param algorithm - Any algorithm that `node:crypto` knows. A server and its clients' tools must agree on it.
 */
export function digestId(auth: Uint8Array | string, algorithm = "sha1"): string {
  const bytes = typeof auth === "string" ? Buffer.from(auth) : Buffer.from(auth.buffer, auth.byteOffset, auth.length);
  const text = bytes.toString();
  const colon = text.indexOf(":");
  const user = colon < 0 ? text : text.slice(0, colon);
  return `${user}:${createHash(algorithm).update(bytes).digest("base64")}`;
}

/**
 * Whether the id is valid in a digest ACL. It needs two parts around ":" after empty parts at the end are dropped. So
 * `:b` and `a:b:` are valid, and `a:`, `a` and `a:b:c` are not. These are the semantics of Java's `String.split`.
 */
export function isDigestAclId(id: string): boolean {
  const parts = id.split(":");
  while (parts.length > 0 && parts.at(-1) === "") {
    parts.pop();
  }
  return parts.length === 2;
}

/**
 * Whether the id is valid in an ip ACL: an IPv4 or IPv6 address, followed by `/bits` if only the first bits must match.
 */
export function isIpAclId(id: string): boolean {
  return parseIpRange(id) !== undefined;
}

/**
 * Whether an address is in the range that an ip ACL's id names. An IPv4 address that is mapped into IPv6 counts as IPv4
 * on both sides. Otherwise the two families never match. A zone (`%eth0`) of the address is ignored. False for
 * malformed input.
 */
export function ipMatches(address: string, aclId: string): boolean {
  const range = parseIpRange(aclId);
  const zone = address.indexOf("%");
  const bytes = parseAddress(zone < 0 ? address : address.slice(0, zone), true);
  if (range === undefined || bytes === undefined || bytes.length !== range.bytes.length) {
    return false;
  }
  return samePrefix(bytes, range.bytes, range.bits);
}

/** The ACL as clients without ADMIN see it: digest ids are cut to the user, followed by `:x`. */
export function redactDigests(acl: readonly Acl[]): readonly Acl[] {
  return acl.map((entry) => {
    if (entry.scheme !== "digest") {
      return entry;
    }
    const colon = entry.id.indexOf(":");
    return { ...entry, id: `${colon < 0 ? entry.id : entry.id.slice(0, colon)}:x` };
  });
}

interface IpRange {
  /** Four bytes or sixteen. */
  readonly bytes: readonly number[];
  readonly bits: number;
}

function parseIpRange(id: string): IpRange | undefined {
  const slash = id.indexOf("/");
  const text = slash < 0 ? id : id.slice(0, slash);
  const bytes = parseAddress(text, false);
  if (bytes === undefined) {
    return undefined;
  }
  const v6 = text.includes(":");
  const bitsMax = v6 ? 128 : 32;
  const bits = slash < 0 ? bitsMax : parseDecimal(id, slash + 1, id.length, bitsMax);
  if (bits === undefined) {
    return undefined;
  }
  if (v6 && bytes.length === 4) {
    // If a mapped range is no wider than all of IPv4, it is a range of IPv4. A wider one says nothing about IPv4.
    return bits >= 96 ? { bytes, bits: bits - 96 } : { bytes: [...MAPPED, ...bytes], bits };
  }
  return { bytes, bits };
}

const DOT = 0x2e;
const ZERO = 0x30;
const MAPPED = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff] as const;

/** Four bytes for IPv4, mapped or not. Sixteen bytes for any other address. */
function parseAddress(text: string, dottedTail: boolean): readonly number[] | undefined {
  if (!text.includes(":")) {
    return parseV4(text);
  }
  const bytes = parseV6(text, dottedTail);
  return bytes !== undefined && MAPPED.every((byte, i) => bytes[i] === byte) ? bytes.slice(12) : bytes;
}

function parseV4(text: string): readonly number[] | undefined {
  const bytes = [0, 0, 0, 0];
  for (let n = 0, start = 0; n < bytes.length; n++) {
    let end = start;
    while (end < text.length && (text.charCodeAt(end) !== DOT || n === bytes.length - 1)) end++;
    const byte = parseDecimal(text, start, end, 255);
    if (byte === undefined) {
      return undefined;
    }
    bytes[n] = byte;
    start = end + 1;
  }
  return bytes;
}

/** @param dottedTail - Accept `::ffff:1.2.3.4`. Sockets report such addresses, but ZooKeeper refuses them in an ACL. */
function parseV6(text: string, dottedTail: boolean): readonly number[] | undefined {
  const halves = text.split("::");
  if (halves.length > 2) {
    return undefined;
  }
  const [head, tail] = halves.map((half, i) =>
    half === "" && halves.length === 2 ? [] : parseGroups(half, dottedTail && i === halves.length - 1),
  );
  if (head === undefined || (halves.length === 2 && tail === undefined)) {
    return undefined;
  }
  if (tail === undefined) {
    return head.length === 16 ? head : undefined;
  }
  const gap = 16 - head.length - tail.length;
  return gap >= 2 ? [...head, ...new Array<number>(gap).fill(0), ...tail] : undefined;
}

/** The bytes of groups between single colons. */
function parseGroups(text: string, dottedTail: boolean): readonly number[] | undefined {
  const groups = text.split(":");
  const bytes: number[] = [];
  for (const [i, group] of groups.entries()) {
    const v4 = dottedTail && i === groups.length - 1 && group.includes(".") ? parseV4(group) : undefined;
    if (v4 !== undefined) {
      bytes.push(...v4);
    } else if (/^[0-9a-fA-F]{1,4}$/.test(group)) {
      const value = Number.parseInt(group, 16);
      bytes.push(value >> 8, value & 0xff);
    } else {
      return undefined;
    }
  }
  return bytes;
}

/** One to three digits. Each request checks every entry of its znode's ACL, so this makes no substring. */
function parseDecimal(text: string, start: number, end: number, max: number): number | undefined {
  if (end <= start || end > start + 3) {
    return undefined;
  }
  let value = 0;
  for (let at = start; at < end; at++) {
    const digit = text.charCodeAt(at) - ZERO;
    if (digit < 0 || digit > 9) {
      return undefined;
    }
    value = 10 * value + digit;
  }
  return value <= max ? value : undefined;
}

function samePrefix(a: readonly number[], b: readonly number[], bits: number): boolean {
  const whole = bits >> 3;
  for (let i = 0; i < whole; i++) {
    if (a[i] !== b[i]) {
      return false;
    }
  }
  const rest = bits & 7;
  return rest === 0 || (((a[whole] as number) ^ (b[whole] as number)) & (0xff00 >> rest) & 0xff) === 0;
}
