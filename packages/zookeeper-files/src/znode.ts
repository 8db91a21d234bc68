/** A znode as a ZooKeeper server stores it. Source: ZooKeeper 3.9, DataNode and StatPersisted. */
import type { JuteReader } from "@rookery/protocol/client";
import { KIND, type Kind, type NewZnode, type StoredZnode } from "@rookery/tree";
import { STAT } from "@rookery/tree/internal";

/** Offsets of a znode's fields as a snapshot stores them, and the size of them all. */
export const STORED = {
  czxid: 0, mzxid: 8, ctime: 16, mtime: 24, version: 32, cversion: 36, aversion: 40, owner: 44, pzxid: 52, bytes: 60,
} as const; // biome-ignore format: one row of the layout a line would hide its shape

export const CONTAINER_OWNER = -(2n ** 63n);
export const TTL_MARK = 0xffn << 56n;
export const TTL_MAX = (1n << 40n) - 1n;

export class ZkNode implements NewZnode {
  data: Uint8Array | null;
  acl: Uint8Array;
  /** The fields that {@link STORED} describes. No other znode uses these bytes. */
  readonly stored: Buffer;
  children: Map<string, ZkNode> | undefined;

  constructor(data: Uint8Array | null, acl: Uint8Array, stored: Buffer) {
    this.data = data;
    this.acl = acl;
    this.stored = stored;
  }

  get storedOwner(): bigint {
    return this.stored.readBigInt64BE(STORED.owner);
  }

  get kind(): Kind {
    const owner = this.storedOwner;
    if (owner === 0n) return KIND.persistent;
    if (owner === CONTAINER_OWNER) return KIND.container;
    return BigInt.asUintN(64, owner) >> 56n === 0xffn ? KIND.ttl : KIND.ephemeral;
  }

  get owner(): bigint {
    return this.kind === KIND.ephemeral ? this.storedOwner : 0n;
  }

  get ttlMs(): number {
    return this.kind === KIND.ttl ? Number(this.storedOwner & TTL_MAX) : 0;
  }

  get created(): number {
    return this.stored.readInt32BE(STORED.cversion);
  }

  get pzxid(): bigint {
    return this.stored.readBigInt64BE(STORED.pzxid);
  }

  get dataLength(): number {
    return this.data?.length ?? 0;
  }

  wire(): Buffer {
    const { data, dataLength, stored } = this;
    const wire = Buffer.allocUnsafe(4 + dataLength + STAT.bytes);
    wire.writeInt32BE(data === null ? -1 : dataLength, 0);
    if (data !== null) wire.set(data, 4);
    const at = 4 + dataLength;
    // Up to aversion, both layouts are the same.
    stored.copy(wire, at, 0, STORED.owner);
    wire.writeBigInt64BE(this.owner, at + STAT.ephemeralOwner);
    wire.writeInt32BE(dataLength, at + STAT.dataLength);
    wire.writeInt32BE(0, at + STAT.numChildren);
    stored.copy(wire, at + STAT.pzxid, STORED.pzxid, STORED.bytes);
    return wire;
  }

  /** The znode as clients see it at `path`. */
  as(path: string, children: number = this.children?.size ?? 0): StoredZnode {
    const { kind, data, acl, owner, ttlMs, created, dataLength } = this;
    const stat = this.wire().subarray(4 + dataLength);
    stat.writeInt32BE(children, STAT.numChildren);
    stat.writeInt32BE((2 * created - children) | 0, STAT.cversion);
    return { path, kind, data: data && Buffer.from(data), acl, owner, ttlMs, created, stat };
  }
}

export function emptyNode(acl: Uint8Array = OPEN_ACL): ZkNode {
  return new ZkNode(new Uint8Array(0), acl, Buffer.alloc(STORED.bytes));
}

/** Reads a `vector<ACL>` and returns its bytes. A null vector means the open ACL, as in ZooKeeper. */
export function aclIn(body: JuteReader): Uint8Array {
  const from = body.position;
  const count = body.count(12);
  for (let left = count; left > 0; left--) {
    body.int();
    body.skipBuffer();
    body.skipBuffer();
  }
  return count < 0 ? OPEN_ACL : Uint8Array.from(body.source.subarray(from, body.position));
}

/** The ACL that gives these rights to world:anyone, as a `vector<ACL>`. */
function worldAcl(rights: number): Uint8Array {
  return Buffer.concat([
    Buffer.of(0, 0, 0, 1, 0, 0, 0, rights, 0, 0, 0, 5),
    Buffer.from("world"),
    Buffer.of(0, 0, 0, 6),
    Buffer.from("anyone"),
  ]);
}

export const OPEN_ACL: Uint8Array = worldAcl(31);
export const READ_ONLY_ACL: Uint8Array = worldAcl(1);

export function parentOf(path: string): string {
  return path.slice(0, Math.max(path.lastIndexOf("/"), 0));
}
