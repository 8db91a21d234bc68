/**
 * One znode in memory. Its bytes are kept in the form of the client wire, data then Stat, so that a read is one copy.
 * The other fields hold what decisions need and the wire does not show.
 */
import { intAt } from "@rookery/protocol/internal";
import type { AclList } from "./acl.ts";
import { readId, writeId } from "./store/schema.ts";
import { allocateWire, RECORD_HEADER_BYTES as HEADER_BYTES, withHeadroom } from "./store/znode-memory.ts";
import type { TextMap, TextSet } from "./text-keys.ts";

/** Layout of Stat, 68 bytes. Source: zookeeper.jute, Stat. */
export const STAT = {
  czxid: 0, mzxid: 8, ctime: 16, mtime: 24, version: 32, cversion: 36, aversion: 40,
  ephemeralOwner: 44, dataLength: 52, numChildren: 56, pzxid: 60, bytes: 68,
} as const; // biome-ignore format: one row of the layout a line would hide its shape

/**
 * Replies refer to data of this length or more instead of copying it. **Invariant**: such data is never overwritten,
 * since a socket may still be sending it.
 */
export const SHARED_BYTES_MIN = 4096;

/** The values are those of `NodeKind` in transaction.proto. */
export const KIND = { persistent: 0, ephemeral: 1, container: 2, ttl: 3 } as const;
export type Kind = (typeof KIND)[keyof typeof KIND];

/**
 * A znode as it will be once every proposed transaction has been applied. Outdated when the entry with `index` has been
 * applied.
 */
export class Speculation {
  /** The token of the preparer that wrote this. For any other preparer, nothing in here is true. */
  by: unknown;
  index = 0;
  exists = false;
  version = 0;
  aversion = 0;
  cversion = 0;
  numChildren = 0;
  kind: Kind = KIND.persistent;
  /** Session id of an ephemeral, else 0n. */
  owner = 0n;
  acl: AclList;

  constructor(acl: AclList) {
    this.acl = acl;
  }

  /** A multi copies one for each znode, and `Object.assign` would be slow. */
  copy(from: Speculation): this {
    this.by = from.by;
    this.index = from.index;
    this.exists = from.exists;
    this.version = from.version;
    this.aversion = from.aversion;
    this.cversion = from.cversion;
    this.numChildren = from.numChildren;
    this.kind = from.kind;
    this.owner = from.owner;
    this.acl = from.acl;
    return this;
  }
}

/**
 * Flags of a znode whose record in the store may be out of date. One flag means changes that no commit holds yet. The
 * other means that the znode is part of the commit in flight.
 *
 * The two swap their meanings with each commit, so that a commit can begin without visiting all its znodes.
 */
export const CHANGED_EVEN = 1;
export const CHANGED_ODD = 2;
/**
 * The last transaction changed the znode, and the digest does not count it as it is
 * now. A znode with this flag also has a flag of change.
 */
export const TOUCHED = 4;
/** The commit in flight has the znode's record. */
export const RECORDED = 8;

/**
 * A value of `hashHigh`. The digest counts the znode, but its hash has not been needed since it was read from the
 * store.
 */
export const UNHASHED = -1;

export class Znode {
  readonly path: string;
  readonly name: string;
  readonly parentId: number;
  id = 0;
  /** False for a placeholder. Nothing exists at its path, or the commit that deletes the znode there is not done. */
  exists = false;
  /** Data length, data, Stat: the body of a getData reply. */
  wire: Buffer = EMPTY_WIRE;
  /** A record that was given to the store shares the memory of `wire`. So a change of the Stat needs a copy first. */
  isWireLent = false;
  /**
   * The hash of the data, once the digest has needed it. So a change of the Stat alone does not hash the data again.
   */
  dataHash: number | undefined;
  /**
   * The hash that the digest counts for this znode, in its two lanes, or {@link UNHASHED}. Both are 0 if the znode does
   * not exist.
   */
  hashHigh = 0;
  hashLow = 0;
  acl: AclList;
  kind: Kind = KIND.persistent;
  /** Session id of an ephemeral, else 0n. */
  owner = 0n;
  ttlMs = 0;
  /**
   * How many children were ever created. Sequential znodes get their numbers from it. The cversion that clients see is
   * twice this number, less the present number of children.
   */
  storedCversion = 0;
  /** The names of all children, if they are held in memory. */
  children: TextSet | undefined;
  /** Children that were created (true) or deleted (false) without the store knowing, if `children` is not held. */
  childChanges: TextMap<boolean> | undefined;
  childChangesCommitting: TextMap<boolean> | undefined;
  speculation: Speculation | undefined;
  /** {@link CHANGED_EVEN}, {@link CHANGED_ODD}, {@link TOUCHED} and {@link RECORDED}. */
  flags = 0;
  /** The znode was read since the cache's CLOCK hand last passed. */
  hot = true;
  /** The znode stays in the cache after a commit has written it. */
  isAdmitted = false;
  /** The id under which the store holds a record at this key, or 0. A deleted and re-created path changes its id. */
  storedId = 0;
  /** The due time that the store holds for `storedId`, or 0. */
  storedDueMs = 0;
  storedOwner = 0n;
  /**
   * Length of the data in that record, or −1 if there is none. `priorLength` is the same for the
   * record before, while the commit in flight replaces that.
   */
  storedLength = -1;
  priorLength = -1;
  /** How many bytes the znode adds to the cache's estimate, and how many of them are on the heap. */
  cost = 0;
  heapCost = 0;

  constructor(path: string, name: string, parentId: number, acl: AclList) {
    this.path = path;
    this.name = name;
    this.parentId = parentId;
    this.acl = acl;
  }

  get stat(): number {
    return this.wire.length - STAT.bytes;
  }

  get version(): number {
    return intAt(this.wire, this.wire.length - STAT.bytes + STAT.version);
  }

  get aversion(): number {
    return intAt(this.wire, this.wire.length - STAT.bytes + STAT.aversion);
  }

  get numChildren(): number {
    return intAt(this.wire, this.wire.length - STAT.bytes + STAT.numChildren);
  }

  get dataLength(): number {
    return this.wire.length - STAT.bytes - 4;
  }

  /** The epoch of the last change of the data. */
  get modifiedIn(): number {
    return this.wire.readUInt32BE(this.stat + STAT.mzxid);
  }

  get mtimeMs(): number {
    const at = this.wire.length - STAT.bytes + STAT.mtime;
    return this.wire.readInt32BE(at) * 2 ** 32 + this.wire.readUInt32BE(at + 4);
  }

  /** A copy of the data, or null. */
  data(): Buffer | null {
    return this.wire.readInt32BE(0) < 0 ? null : Buffer.from(this.wire.subarray(4, this.wire.length - STAT.bytes));
  }

  writeZxid(field: number, epoch: number, counter: number): void {
    const at = this.ownStat() + field;
    putInt(this.wire, at, epoch);
    putInt(this.wire, at + 4, counter);
  }

  /** Whether a 64-bit field of the Stat is greater than a value that is given in halves. Both are signed. */
  isNewer(field: number, high: number, low: number): boolean {
    const at = this.wire.length - STAT.bytes + field;
    const mine = this.wire.readInt32BE(at);
    return mine !== high ? mine > high : this.wire.readUInt32BE(at + 4) > low;
  }

  writeTime(field: number, ms: number): void {
    const at = this.ownStat() + field;
    putInt(this.wire, at, Math.floor(ms / 2 ** 32));
    putInt(this.wire, at + 4, ms | 0);
  }

  writeInt(field: number, value: number): void {
    const at = this.ownStat() + field;
    putInt(this.wire, at, value);
  }

  /** Replaces the data. The Stat stays, except for dataLength. */
  replaceData(data: Uint8Array | null | undefined): void {
    this.dataHash = undefined;
    const length = data === null || data === undefined ? 0 : data.length;
    // mutation: shared-value-overwritten
    if (length !== this.wire.length - STAT.bytes - 4 || length >= SHARED_BYTES_MIN) {
      const next = allocateWire(4 + length + STAT.bytes);
      this.wire.copy(next, 4 + length, this.wire.length - STAT.bytes);
      this.wire = next;
      this.isWireLent = false;
      next.writeInt32BE(length, 4 + length + STAT.dataLength);
    }
    putInt(this.wire, 0, data === null || data === undefined ? -1 : length);
    if (length > 0) this.wire.set(data as Uint8Array, 4);
  }

  /** Sets numChildren and, with `storedCversion`, the visible cversion. */
  writeChildren(numChildren: number): void {
    const at = this.ownStat();
    putInt(this.wire, at + STAT.numChildren, numChildren);
    putInt(this.wire, at + STAT.cversion, 2 * this.storedCversion - numChildren);
  }

  /** Where the Stat begins in `wire`, which may be written after this call. */
  private ownStat(): number {
    if (this.isWireLent) {
      const copy = allocateWire(this.wire.length);
      copy.set(this.wire);
      this.wire = copy;
      this.isWireLent = false;
    }
    return this.wire.length - STAT.bytes;
  }
}

const EMPTY_WIRE = Buffer.alloc(4 + STAT.bytes);

/** The bytes of a new znode: its data, and a Stat in which everything but dataLength is 0. */
export function newWire(data: Uint8Array | null | undefined): Buffer {
  return fillWire(allocateWire(4 + (data?.length ?? 0) + STAT.bytes), data);
}

/** The length of the record of a znode whose key holds its name. */
export function recordBytesOf(dataBytes: number): number {
  return HEADER_BYTES + 4 + dataBytes + STAT.bytes;
}

/** Like {@link newWire}, within a record of {@link recordBytesOf}. {@link writeHeader} completes the record. */
export function newWireIn(record: Buffer, data: Uint8Array | null | undefined): Buffer {
  return fillWire(record.subarray(HEADER_BYTES), data);
}

function fillWire(wire: Buffer, data: Uint8Array | null | undefined): Buffer {
  const length = data?.length ?? 0;
  for (let at = 4 + length; at < wire.length; at++) wire[at] = 0;
  putInt(wire, 0, data === null || data === undefined ? -1 : length);
  if (length > 0) wire.set(data as Uint8Array, 4);
  putInt(wire, 4 + length + STAT.dataLength, length);
  return wire;
}

/**
 * The stored record: layout version u8, kind u8, id u48, ACL id u48, stored cversion i32, owner i64 or TTL u64,
 * due u48, bytes of a long name u32, the long name, then the wire form.
 */
const RECORD_LAYOUT = 1;

/** The record never changes afterwards. That of a large znode shares the znode's memory. */
export function encodeRecord(node: Znode, aclId: number, dueMs: number, longName: Buffer | undefined): Buffer {
  const nameBytes = longName === undefined ? 0 : longName.length;
  // Shorter data is overwritten in place.
  const mayLend = node.dataLength >= SHARED_BYTES_MIN && longName === undefined && !node.isWireLent;
  const lent = mayLend ? withHeadroom(node.wire) : undefined;
  const out = lent ?? Buffer.allocUnsafe(HEADER_BYTES + nameBytes + node.wire.length);
  writeHeader(out, node, aclId, dueMs, nameBytes);
  if (longName !== undefined) longName.copy(out, HEADER_BYTES);
  if (lent === undefined) node.wire.copy(out, HEADER_BYTES + nameBytes);
  else node.isWireLent = true;
  return out;
}

export function writeHeader(out: Buffer, node: Znode, aclId: number, dueMs: number, nameBytes: number): void {
  out[0] = RECORD_LAYOUT;
  out[1] = node.kind;
  writeId(out, node.id, 2);
  writeId(out, aclId, 8);
  out.writeInt32BE(node.storedCversion, 14);
  if (node.kind === KIND.ttl) {
    out.writeUInt32BE(Math.floor(node.ttlMs / 2 ** 32), 18);
    out.writeUInt32BE(node.ttlMs % 2 ** 32, 22);
  } else if (node.kind === KIND.ephemeral) {
    out.writeBigInt64BE(node.owner, 18);
  } else {
    putInt(out, 18, 0);
    putInt(out, 22, 0);
  }
  writeId(out, dueMs, 26);
  out.writeUInt32BE(nameBytes, 32);
}

export interface DecodedRecord {
  readonly aclId: number;
  readonly dueMs: number;
}

/**
 * Fills `node` from a stored record; copies what it keeps.
 * @param allocate - Node's pool is quicker than the default, but only a short-lived znode may pin it.
 */
export function decodeRecord(node: Znode, value: Uint8Array, allocate = allocateWire): DecodedRecord {
  const from = Buffer.isBuffer(value) ? value : Buffer.from(value.buffer, value.byteOffset, value.length);
  if (from[0] !== RECORD_LAYOUT)
    throw new Error(`znode record of ${node.path} has layout ${from[0]}, not ${RECORD_LAYOUT}`);
  node.kind = from[1] as Kind;
  node.id = readId(from, 2);
  node.storedCversion = from.readInt32BE(14);
  if (node.kind === KIND.ttl) node.ttlMs = from.readUInt32BE(18) * 2 ** 32 + from.readUInt32BE(22);
  else if (node.kind === KIND.ephemeral) node.owner = from.readBigInt64BE(18);
  const start = HEADER_BYTES + from.readUInt32BE(32);
  const wire = allocate(from.length - start);
  from.copy(wire, 0, start);
  node.wire = wire;
  node.exists = true;
  node.hashHigh = UNHASHED;
  node.storedId = node.id;
  node.storedOwner = node.owner;
  node.storedLength = node.dataLength;
  return { aclId: readId(from, 8), dueMs: readId(from, 26) };
}

/** The ids of a stored record's znode and ACL list. */
export function headOfRecord(value: Uint8Array): { readonly id: number; readonly aclId: number } {
  return { id: readId(value, 2), aclId: readId(value, 8) };
}

/** The long name in a stored record whose key holds only its hash. */
export function longNameOf(value: Uint8Array): string {
  const from = Buffer.from(value.buffer, value.byteOffset, value.length);
  return from.toString("utf8", HEADER_BYTES, HEADER_BYTES + from.readUInt32BE(32));
}

/** The id in a stored record. */
export function idIn(value: Uint8Array): number {
  return readId(value, 2);
}

/** The session of the ephemeral in a stored record. Undefined for other znodes. */
export function ownerIn(value: Uint8Array): bigint | undefined {
  if (value[1] !== KIND.ephemeral) return undefined;
  return (BigInt(intAt(value, 18)) << 32n) | BigInt(intAt(value, 22) >>> 0);
}

export function dataLengthIn(value: Uint8Array): number {
  return intAt(value, value.length - STAT.bytes + STAT.dataLength);
}

export function hasChildrenIn(value: Uint8Array): boolean {
  return intAt(value, value.length - STAT.bytes + STAT.numChildren) > 0;
}

/** Writes the low 32 bits of `value`. */
function putInt(into: Uint8Array, at: number, value: number): void {
  into[at] = value >>> 24;
  into[at + 1] = value >>> 16;
  into[at + 2] = value >>> 8;
  into[at + 3] = value;
}
