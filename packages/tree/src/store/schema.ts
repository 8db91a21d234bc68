/**
 * How the tree lies in a state store: the tables, the keys, and the record of a znode. Each znode has one record. Its
 * key is made of the parent's id and the znode's name. So a path costs one read per level, a create is one put, and
 * listing children is one range scan. Ids are never reused.
 */
import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { intAt } from "@rookery/protocol/internal";
import type { StateChange } from "@rookery/storage";

/** Names of the tables, in the order of {@link TABLE}. An engine is opened with these. */
export const STATE_TABLES: readonly string[] = ["meta", "node", "acl", "session", "ephemeral", "due"];

export const TABLE = { meta: 0, node: 1, acl: 2, session: 3, ephemeral: 4, due: 5 } as const;

/** The version of everything below. A state with a higher version is refused. */
export const TREE_FORMAT = 3;
/**
 * A state has format 3 only if it has {@link MEMBERS_KEY}. Releases that do not know that key must not open it, since
 * they would count the votes of the wrong servers.
 */
export const FORMAT_WITHOUT_MEMBERS = 2;
/** From this format on the meta record ends with the digest. */
export const DIGEST_SINCE_FORMAT = 2;

/**
 * Keys of {@link TABLE.meta}: one for the tree's counters and digest, one for what consensus keeps with the state, and
 * one for the members of the ensemble, if a reconfiguration has set them.
 */
export const META_KEY: Uint8Array = Buffer.from("tree");
export const CONSENSUS_KEY: Uint8Array = Buffer.from("consensus");
export const MEMBERS_KEY: Uint8Array = Buffer.from("members");
/** The ensemble's format, as JSON. */
export const FORMATS_KEY: Uint8Array = Buffer.from("formats");
/** The members as the start of an epoch records them. */
export const EPOCH_MEMBERS_KEY: Uint8Array = Buffer.from("epochMembers");
/** The marks of the epochs, in the encoding of the consensus. */
export const MARKS_KEY: Uint8Array = Buffer.from("marks");
/** The longest lease that a leader may give, in milliseconds, as decimal text. */
export const LEASE_KEY: Uint8Array = Buffer.from("lease");
/** Exists while the state is that of a new disk which has never caught up. */
export const FILLING_KEY: Uint8Array = Buffer.from("filling");

/** From which ensembles the state was restored, as JSON. The tree leaves it alone. */
export const LINEAGE_KEY: Uint8Array = Buffer.from("lineage");

/**
 * The last aversion of the root whose ACL was not set by an operator. Earlier releases leave it alone, and an ACL that
 * they set has another aversion.
 */
const UNCONFIRMED_ROOT_KEY: Uint8Array = Buffer.from("unconfirmedRoot");

/** The row that records that no operator has set the root's ACL of this aversion. */
export function rowOfUnconfirmedRoot(aversion: number): StateChange {
  return { table: TABLE.meta, key: UNCONFIRMED_ROOT_KEY, value: Buffer.from(`${aversion}`) };
}

/** The aversion in a state's {@link rowOfUnconfirmedRoot}, if it has one. */
export function unconfirmedRootIn(state: {
  get(table: number, key: Uint8Array): Uint8Array | undefined;
}): number | undefined {
  const value = state.get(TABLE.meta, UNCONFIRMED_ROOT_KEY);
  return value === undefined ? undefined : Number(Buffer.from(value).toString());
}

/** Reads the value of {@link FORMATS_KEY}. */
export function formatIn(value: Uint8Array): number | undefined {
  return (JSON.parse(Buffer.from(value).toString()) as { readonly allowed?: number }).allowed;
}

/** The row that records the ensemble's format. */
export function rowOfFormat(format: number): StateChange {
  return { table: TABLE.meta, key: FORMATS_KEY, value: Buffer.from(JSON.stringify({ allowed: format })) };
}

/**
 * How many bytes the id of a znode or an ACL takes in keys and records. That is enough for 2^48 of each over a tree's
 * life. An ACL takes a new id whenever its last user has let it go and another brings it back, so 2^32 ids would be
 * used up in weeks.
 */
export const ID_BYTES = 6;
/** The longest name that a key holds as such. A longer name is replaced by a NUL and its SHA-256. Names hold no NUL. */
export const NAME_KEY_BYTES_MAX = 1800;

export function writeId(out: Buffer, id: number, at: number): void {
  // Node's `writeUIntBE` spends most of its instructions on checking its arguments.
  const high = Math.floor(id / 2 ** 32);
  if (high >>> 16 !== 0) throw new RangeError(`${id} does not fit into ${ID_BYTES} bytes`);
  out[at] = high >>> 8;
  out[at + 1] = high;
  out[at + 2] = id >>> 24;
  out[at + 3] = id >>> 16;
  out[at + 4] = id >>> 8;
  out[at + 5] = id;
}

export function readId(from: Uint8Array, at: number): number {
  return (intAt(from, at) >>> 16) * 2 ** 32 + (intAt(from, at + 2) >>> 0);
}

export interface NodeKey {
  readonly key: Buffer;
  /** The bytes of the name, if the key holds only their hash. */
  readonly longName: Buffer | undefined;
}

/** Up to this length, a loop copies a name faster than the two native calls that measure and write it. */
const LOOPED_CHARS_MAX = 32;

/** Undefined unless the name is ASCII. */
function asciiKey(parentId: number, name: string): Buffer | undefined {
  const key = Buffer.allocUnsafe(ID_BYTES + name.length);
  let bits = 0;
  for (let at = 0; at < name.length; at++) {
    const char = name.charCodeAt(at);
    key[ID_BYTES + at] = char;
    bits |= char;
  }
  writeId(key, parentId, 0);
  return bits < 0x80 ? key : undefined;
}

export function nodeKey(parentId: number, name: string): NodeKey {
  const ascii = name.length <= LOOPED_CHARS_MAX ? asciiKey(parentId, name) : undefined;
  if (ascii !== undefined) return { key: ascii, longName: undefined };
  const bytes = Buffer.byteLength(name);
  if (bytes <= NAME_KEY_BYTES_MAX) {
    const key = Buffer.allocUnsafe(ID_BYTES + bytes);
    writeId(key, parentId, 0);
    key.write(name, ID_BYTES, bytes, "utf8");
    return { key, longName: undefined };
  }
  const longName = Buffer.from(name);
  const key = Buffer.allocUnsafe(ID_BYTES + 33);
  writeId(key, parentId, 0);
  key[ID_BYTES] = 0;
  createHash("sha256")
    .update(longName)
    .digest()
    .copy(key, ID_BYTES + 1);
  return { key, longName };
}

/** The range of all children of a znode. */
export function childRange(parentId: number): { readonly from: Buffer; readonly to: Buffer } {
  const from = Buffer.allocUnsafe(ID_BYTES);
  from.writeUIntBE(parentId, 0, ID_BYTES);
  const to = Buffer.allocUnsafe(ID_BYTES);
  to.writeUIntBE(parentId + 1, 0, ID_BYTES);
  return { from, to };
}

/** The child's name, if the key holds it. Undefined if the key has a hash; the name then stands in the record. */
export function nameInKey(key: Uint8Array): string | undefined {
  if (isHashed(key)) return undefined;
  const bytes = Buffer.isBuffer(key) ? key : Buffer.from(key.buffer, key.byteOffset, key.length);
  return bytes.toString("utf8", ID_BYTES);
}

/** Whether the key of a znode has a hash in place of its name. */
export function isHashed(key: Uint8Array): boolean {
  return key.length > ID_BYTES && key[ID_BYTES] === 0;
}

export function parentInKey(key: Uint8Array): number {
  return readId(key, 0);
}

export function sessionKey(id: bigint): Buffer {
  const key = Buffer.allocUnsafe(8);
  key.writeBigInt64BE(id);
  return key;
}

/** A session's record: its timeout, and then the hash of its password, if it has one. */
export function sessionValue(timeoutMs: number, passwordHash?: Uint8Array): Buffer {
  const value = Buffer.alloc(4 + (passwordHash?.length ?? 0));
  value.writeUInt32BE(timeoutMs, 0);
  if (passwordHash !== undefined) value.set(passwordHash, 4);
  return value;
}

/** Reads a {@link sessionValue}. The result holds a copy. */
export function sessionIn(value: Uint8Array): { timeoutMs: number; passwordHash: Uint8Array | undefined } {
  const passwordHash = value.length > 4 ? Uint8Array.from(value.subarray(4)) : undefined;
  return { timeoutMs: Buffer.from(value).readUInt32BE(0), passwordHash };
}

export function ephemeralKey(owner: bigint, nodeId: number): Buffer {
  const key = Buffer.allocUnsafe(8 + ID_BYTES);
  key.writeBigInt64BE(owner);
  key.writeUIntBE(nodeId, 8, ID_BYTES);
  return key;
}

/**
 * The key of a container or TTL node in {@link TABLE.due}: the time from which it may be collected.
 *
 * How long a container without a child so far may stay is a setting, and not part of the state. Its key has
 * the time of its last change, plus {@link NEVER_USED}.
 */
export function dueKey(dueMs: number, nodeId: number): Buffer {
  const key = Buffer.allocUnsafe(ID_BYTES * 2);
  key.writeUIntBE(dueMs, 0, ID_BYTES);
  key.writeUIntBE(nodeId, ID_BYTES, ID_BYTES);
  return key;
}

/** Added to the time of containers that never had a child. That puts them behind everything that has a due time. */
export const NEVER_USED: number = 2 ** 47;

export function aclIdKey(id: number): Buffer {
  const key = Buffer.allocUnsafe(1 + ID_BYTES);
  key[0] = 0;
  writeId(key, id, 1);
  return key;
}

/** The key that leads from a list's bytes to its id. The bytes are hashed, since a list can be longer than a key. */
export function aclBytesKey(bytes: Uint8Array): Buffer {
  const key = Buffer.allocUnsafe(33);
  key[0] = 1;
  createHash("sha256").update(bytes).digest().copy(key, 1);
  return key;
}

/** The smallest key that is greater than this one. */
export function keyAfter(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}
