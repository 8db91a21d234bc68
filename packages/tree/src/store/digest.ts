/**
 * The digest of a state: one number that members compare to know whether they hold the same. It is a sum of
 * hashes, one for each znode, ACL list and session. So the order does not matter, and a change only
 * replaces the old hash of the changed thing by its new one.
 *
 * The digest finds bugs and corruption. It is not resistant to deliberate collisions.
 */
import { crc32 } from "node:zlib";
import type { StateReader } from "@rookery/storage";
import { AclList, OPEN_ACL_BYTES } from "../acl.ts";
import { decodeRecord, longNameOf, STAT, Znode } from "../znode.ts";
import { ALL_KEYS, type Scanner } from "./scanner.ts";
import { nameInKey, parentInKey, readId, sessionIn, TABLE } from "./schema.ts";

/** The sum modulo 2^53, in two lanes with separate hashes. Every integer of 53 bits is a safe one. */
export class Digest {
  /** The upper 21 bits. */
  high = 0;
  /** The lower 32 bits, signed. V8 keeps such a number without an object of its own. */
  low = 0;

  get value(): number {
    return this.high * 2 ** 32 + (this.low >>> 0);
  }

  copy(): Digest {
    const copy = new Digest();
    copy.add(this);
    return copy;
  }

  add({ high, low }: Digest): void {
    this.move(high, low, 1);
  }

  subtract({ high, low }: Digest): void {
    this.move(high, low, -1);
  }

  /** Adds (`sign` 1) or subtracts (−1) the hash that {@link hashNode} last found for a znode. */
  countNode({ hashHigh, hashLow }: Pick<Znode, "hashHigh" | "hashLow">, sign: 1 | -1): void {
    this.move(hashHigh, hashLow, sign);
  }

  countAcl(id: number, bytes: Uint8Array, sign: 1 | -1): void {
    this.count(absorb(SEED_ACL, id), crc32(bytes), sign);
  }

  countSession(id: bigint, timeoutMs: number, sign: 1 | -1): void {
    const high = Number(BigInt.asIntN(32, id >> 32n));
    const low = Number(BigInt.asIntN(32, id));
    this.count(absorb(SEED_SESSION, high), absorb(absorb(SEED_SESSION, low), timeoutMs), sign);
  }

  private count(a: number, b: number, sign: 1 | -1): void {
    const high = finalize(a, b);
    this.move(high & HIGH_MASK, finalize(b, high), sign);
  }

  private move(high: number, low: number, sign: 1 | -1): void {
    this.high = (this.high + sign * high) & HIGH_MASK;
    this.low = (this.low + sign * low) | 0;
  }
}

/** Finds the hash of a znode as it is now: of its key, kind and ids, its Stat and its data. */
export function hashNode(node: Znode, aclId: number): void {
  const { wire, name, parentId, ttlMs } = node;
  const isShort = wire.length <= copy.length;
  copy.set(isShort ? wire : wire.subarray(wire.length - STAT.bytes));
  const stat = isShort ? wire.length - STAT.bytes : 0;
  node.dataHash ??= isShort ? hashShortData(stat) : hashLongData(wire);
  let text = 0;
  for (let at = 0; at < name.length; at++) text = Math.imul(text ^ name.charCodeAt(at), PRIME);
  let a = absorb(absorb(absorb(SEED_NODE + node.kind, text), node.id), aclId);
  let b = absorb(absorb(node.dataHash, parentId), ttlMs === 0 ? 0 : absorb(absorb(SEED_NODE, ttlMs / 2 ** 32), ttlMs));
  const end = stat + STAT.bytes - 4;
  for (let at = stat; at < end; at += 8) {
    a = absorb(a, wordsOfCopy.getInt32(at));
    b = absorb(b, wordsOfCopy.getInt32(at + 4));
  }
  a = finalize(absorb(a, wordsOfCopy.getInt32(end)), b);
  node.hashHigh = a & HIGH_MASK;
  node.hashLow = finalize(b, a);
}

const HIGH_MASK = 0x1f_ffff;
/** The start values of the hashes. For znodes, the kind is added. */
const SEED_NODE = 1;
const SEED_ACL = 17;
const SEED_SESSION = 33;
/** The prime of FNV-1a, 32 bits. */
const PRIME = 0x0100_0193;
/**
 * The longest data that is hashed here. A native call costs 0.2 µs before its first byte, including the view of the
 * data that it needs.
 */
const SHORT_DATA_BYTES_MAX = 512;
/**
 * The znode that is being hashed, or its Stat alone if it is long. A view reads a word at once, and a view of each
 * znode would cost more.
 */
const copy = new Uint8Array(4 + SHORT_DATA_BYTES_MAX + STAT.bytes);
const wordsOfCopy = new DataView(copy.buffer);

/**
 * Mixes a word into a hash. The result is one-to-one in both arguments, so a difference in a single word always shows.
 * `hash` must have absorbed something already, or the two arguments could be exchanged. The multipliers are
 * MurmurHash3's.
 */
function absorb(hash: number, word: number): number {
  const mixed = Math.imul(hash ^ word, 0x85eb_ca6b);
  return mixed ^ (mixed >>> 15);
}

/** The last step of a hash. Each word went into one half alone, so this makes one half depend on the other. */
function finalize(hash: number, other: number): number {
  const mixed = Math.imul(hash ^ (other << 16) ^ (other >>> 16), 0xc2b2_ae35);
  return mixed ^ (mixed >>> 13);
}

/**
 * The hash of the data in {@link copy}. Null and empty data have different hashes, since the word of their length
 * differs.
 */
function hashShortData(end: number): number {
  let a = absorb(SEED_NODE, wordsOfCopy.getInt32(0));
  let b = 0;
  let at = 4;
  for (; at + 8 <= end; at += 8) {
    a = absorb(a, wordsOfCopy.getInt32(at));
    b = absorb(b, wordsOfCopy.getInt32(at + 4));
  }
  for (; at < end; at++) a = absorb(a, copy[at] as number);
  return finalize(a, b);
}

function hashLongData(wire: Buffer): number {
  return absorb(crc32(wire.subarray(4, wire.length - STAT.bytes)), wire.readInt32BE(0));
}

/**
 * The digest of everything that a store or a snapshot holds, found from its tables alone.
 * The rows must not change meanwhile.
 */
export function* countState(state: StateReader, scanner: Scanner, onZnode?: () => void): Generator<undefined, Digest> {
  const sum = new Digest();
  const acl = new AclList(1, OPEN_ACL_BYTES);
  yield* scanner.rows(state, TABLE.node, ALL_KEYS, (key, value) => {
    const node = new Znode("", nameInKey(key) ?? longNameOf(value), parentInKey(key), acl);
    hashNode(node, decodeRecord(node, value).aclId);
    sum.countNode(node, 1);
    onZnode?.();
  });
  yield* scanner.rows(state, TABLE.acl, ALL_KEYS, (key, value) => {
    // The other rows of this table lead from a list to its id.
    if (key[0] === 0) sum.countAcl(readId(Buffer.from(key), 1), value.subarray(4), 1);
  });
  yield* scanner.rows(state, TABLE.session, ALL_KEYS, (key, value) => {
    sum.countSession(Buffer.from(key).readBigInt64BE(0), sessionIn(value).timeoutMs, 1);
  });
  return sum;
}
