/**
 * The data tree of a ZooKeeper server, built from its snapshot and its transactions. Snapshots are fuzzy: the server
 * keeps applying transactions while it writes one. So the snapshot may hold parts of transactions that the log repeats.
 * The rules here make the tree exact once all transactions are applied.
 * Source: ZooKeeper 3.9, DataTree.
 */
import { JuteReader, OpCode } from "@rookery/protocol/client";
import { KIND, type Kind, type NewZnode, type StoredZnode } from "@rookery/tree";
import { STAT } from "@rookery/tree/internal";

/** Offsets of a znode's fields as a snapshot stores them, and the size of them all. */
export const STORED = {
  czxid: 0, mzxid: 8, ctime: 16, mtime: 24, version: 32, cversion: 36, aversion: 40, owner: 44, pzxid: 52, bytes: 60,
} as const; // biome-ignore format: one row of the layout a line would hide its shape

export const CONTAINER_OWNER = -(2n ** 63n);
export const TTL_MARK = 0xffn << 56n;
const TTL_MAX = (1n << 40n) - 1n;
const QUOTA = "/zookeeper/quota";
const CONFIG = "/zookeeper/config";
const LIMITS = "/zookeeper_limits";
const STATS = "/zookeeper_stats";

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
    const wire = Buffer.alloc(4 + dataLength + STAT.bytes);
    wire.writeInt32BE(data === null ? -1 : dataLength, 0);
    if (data !== null) wire.set(data, 4);
    const at = 4 + dataLength;
    // Up to aversion, both layouts are the same.
    stored.copy(wire, at, 0, STORED.owner);
    wire.writeBigInt64BE(this.owner, at + STAT.ephemeralOwner);
    wire.writeInt32BE(dataLength, at + STAT.dataLength);
    stored.copy(wire, at + STAT.pzxid, STORED.pzxid, STORED.bytes);
    return wire;
  }

  /** The znode as clients see it at `path`. */
  as(path: string): StoredZnode {
    const { kind, data, acl, owner, ttlMs, created, dataLength } = this;
    const stat = this.wire().subarray(4 + dataLength);
    const children = this.children?.size ?? 0;
    stat.writeInt32BE(children, STAT.numChildren);
    stat.writeInt32BE((2 * created - children) | 0, STAT.cversion);
    return { path, kind, data: data && Buffer.from(data), acl, owner, ttlMs, created, stat };
  }
}

/** One transaction of a log. */
export interface ZkTransaction {
  readonly session: bigint;
  readonly cxid: number;
  readonly zxid: bigint;
  readonly timeMs: bigint;
  readonly type: number;
  readonly body: Buffer;
}

export class ZkTree {
  root: ZkNode = emptyNode();
  readonly sessions = new Map<bigint, number>();
  /** Zxid of the last transaction that was applied, or of the snapshot. */
  zxid = 0n;
  /** The highest zxid found in the fuzzy snapshot. A later delete or ACL change may have left no zxid in it. */
  snapshotReach = 0n;
  /** The digest that ZooKeeper has written for the tree as of a zxid. Undefined if it has written none. */
  written: { readonly zxid: bigint; readonly digest: bigint } | undefined;
  /** An aversion of the root whose ACL no operator has set. Only a snapshot of Rookery's has one. */
  unconfirmedRoot: number | undefined;
  /** The ephemeral znodes of each session. A closeSession without a list of paths deletes them all. */
  readonly #ephemerals = new Map<bigint, Set<string>>();

  find(path: string): ZkNode | undefined {
    let node: ZkNode | undefined = this.root;
    for (let at = 1; node !== undefined && at < path.length; ) {
      const slash = path.indexOf("/", at);
      const end = slash < 0 ? path.length : slash;
      node = node.children?.get(path.slice(at, end));
      at = end + 1;
    }
    return node;
  }

  /** Adds a znode as a snapshot has it. Returns false when the parent is missing. */
  put(path: string, node: ZkNode): boolean {
    if (path === "") {
      this.root = node;
      return true;
    }
    const parent = this.find(parentOf(path));
    if (parent === undefined) return false;
    parent.children ??= new Map();
    parent.children.set(nameOf(path), node);
    if (node.kind === KIND.ephemeral) this.#ephemeralsOf(node.owner).add(path);
    return true;
  }

  /** Throws `ProtocolError` when the body is not what its type says. */
  apply(transaction: ZkTransaction): void {
    this.#apply(transaction, transaction.type, new JuteReader(transaction.body));
    if (transaction.zxid > this.zxid) this.zxid = transaction.zxid;
  }

  #apply(transaction: ZkTransaction, type: number, body: JuteReader): void {
    const { session, zxid, timeMs } = transaction;
    switch (type) {
      case OpCode.create:
      case OpCode.create2:
      case OpCode.createContainer:
      case OpCode.createTTL: {
        const path = body.text();
        const data = copied(body.buffer());
        const acl = aclIn(body);
        const isPlain = type === OpCode.create || type === OpCode.create2;
        const isEphemeral = isPlain && body.bool();
        const cversion = body.int();
        let owner = isEphemeral ? session : 0n;
        if (type === OpCode.createContainer) owner = CONTAINER_OWNER;
        if (type === OpCode.createTTL) owner = BigInt.asIntN(64, TTL_MARK | (body.long() & TTL_MAX));
        this.#create(path, data, acl, owner, cversion, zxid, timeMs);
        return;
      }
      case OpCode.delete:
      case OpCode.deleteContainer:
        this.#delete(body.text(), zxid);
        return;
      case OpCode.setData:
      case OpCode.reconfig: {
        const node = this.find(body.text());
        if (node === undefined) return;
        node.data = copied(body.buffer());
        node.stored.writeInt32BE(body.int(), STORED.version);
        node.stored.writeBigInt64BE(zxid, STORED.mzxid);
        node.stored.writeBigInt64BE(timeMs, STORED.mtime);
        return;
      }
      case OpCode.setACL: {
        const node = this.find(body.text());
        if (node === undefined) return;
        node.acl = aclIn(body);
        node.stored.writeInt32BE(body.int(), STORED.aversion);
        return;
      }
      case OpCode.createSession:
        this.sessions.set(session, body.int());
        return;
      case OpCode.closeSession: {
        // Older servers write no list of paths. A digest may follow directly: its version, which is 2, and eight bytes.
        const hasList = body.remaining > 0 && !(body.remaining === 12 && body.source.readInt32BE(body.position) === 2);
        const paths = new Set(this.#ephemerals.get(session));
        for (let left = hasList ? body.count() : 0; left > 0; left--) paths.add(body.text());
        for (const path of paths) this.#delete(path, zxid);
        this.#ephemerals.delete(session);
        this.sessions.delete(session);
        return;
      }
      case OpCode.multi:
        this.#applyAll(transaction, body);
        return;
      case OpCode.check:
      case ERROR:
        return;
      default:
        throw new Error(`transaction 0x${zxid.toString(16)} is of type ${type}, which is not known`);
    }
  }

  #applyAll(transaction: ZkTransaction, body: JuteReader): void {
    const parts: { readonly type: number; readonly body: Uint8Array }[] = [];
    for (let left = body.count(8); left > 0; left--) {
      const type = body.int();
      parts.push({ type, body: body.buffer() ?? new Uint8Array(0) });
    }
    // If one part has failed, the whole multi has no effect.
    if (parts.some(({ type }) => type === ERROR)) return;
    for (const { type, body } of parts) {
      this.#apply(transaction, type, new JuteReader(Buffer.from(body.buffer, body.byteOffset, body.length)));
    }
  }

  #create(
    path: string,
    data: Uint8Array | null,
    acl: Uint8Array,
    owner: bigint,
    parentCversion: number,
    zxid: bigint,
    timeMs: bigint,
  ): void {
    const parent = this.find(parentOf(path));
    if (parent === undefined) return;
    // Logs of ZooKeeper 3.4 have −1 here, which means one more than the parent's present value.
    const cversion = parentCversion === -1 ? parent.created + 1 : parentCversion;
    if (cversion > parent.created) {
      parent.stored.writeInt32BE(cversion, STORED.cversion);
      parent.stored.writeBigInt64BE(zxid, STORED.pzxid);
    }
    const there = parent.children?.get(nameOf(path));
    if (there !== undefined) {
      there.acl = acl;
      return;
    }
    const stored = Buffer.alloc(STORED.bytes);
    for (const field of [STORED.czxid, STORED.mzxid, STORED.pzxid]) stored.writeBigInt64BE(zxid, field);
    for (const field of [STORED.ctime, STORED.mtime]) stored.writeBigInt64BE(timeMs, field);
    stored.writeBigInt64BE(owner, STORED.owner);
    this.put(path, new ZkNode(data, acl, stored));
  }

  #delete(path: string, zxid: bigint): void {
    const parent = this.find(parentOf(path));
    if (parent === undefined) return;
    if (zxid > parent.pzxid) parent.stored.writeBigInt64BE(zxid, STORED.pzxid);
    const node = parent.children?.get(nameOf(path));
    if (node === undefined) return;
    parent.children?.delete(nameOf(path));
    if (node.kind === KIND.ephemeral) this.#ephemerals.get(node.owner)?.delete(path);
  }

  #ephemeralsOf(session: bigint): Set<string> {
    let paths = this.#ephemerals.get(session);
    if (paths === undefined) {
      paths = new Set();
      this.#ephemerals.set(session, paths);
    }
    return paths;
  }

  /**
   * Does what a ZooKeeper server does at its start. Deletes the ephemerals of sessions that are gone, and recounts the
   * quota usage. Also empties the configuration, which holds nothing until the servers write theirs. Its ACL stays.
   */
  settle(): void {
    for (const [session, paths] of this.#ephemerals) {
      if (!this.sessions.has(session)) {
        for (const path of Array.from(paths)) this.#delete(path, 0n);
      }
    }
    for (const path of ["/zookeeper", QUOTA, CONFIG]) {
      if (this.find(path) === undefined) this.put(path, emptyNode(path === CONFIG ? READ_ONLY_ACL : OPEN_ACL));
    }
    // mutation: keep-config-acl
    const config = this.find(CONFIG) as ZkNode;
    config.data = new Uint8Array(0);
    // Each server wrote its own values here at its start.
    for (const field of [STORED.mzxid, STORED.mtime]) config.stored.writeBigInt64BE(0n, field);
    this.countQuotas();
  }

  /** Recounts the quota usage. No transaction records it. */
  countQuotas(): void {
    const top = this.find(QUOTA);
    if (top !== undefined) this.#recount(top, QUOTA);
  }

  #recount(node: ZkNode, path: string): void {
    for (const [name, child] of node.children ?? []) {
      if (`/${name}` === STATS && path !== QUOTA) {
        const { count, bytes } = usageOf(this.find(path.slice(QUOTA.length)));
        child.data = Buffer.from(`count=${count},bytes=${bytes}`);
      } else if (`/${name}` !== LIMITS) {
        this.#recount(child, `${path}/${name}`);
      }
    }
  }
}

function usageOf(top: ZkNode | undefined): { readonly count: number; readonly bytes: number } {
  let count = 0;
  let bytes = 0;
  const open = top === undefined ? [] : [top];
  for (let node = open.pop(); node !== undefined; node = open.pop()) {
    count++;
    bytes += node.dataLength;
    for (const child of node.children?.values() ?? []) open.push(child);
  }
  return { count, bytes };
}

const ERROR = -1;

function emptyNode(acl = OPEN_ACL): ZkNode {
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

function copied(bytes: Uint8Array | null): Uint8Array | null {
  return bytes === null ? null : Uint8Array.from(bytes);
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
const READ_ONLY_ACL: Uint8Array = worldAcl(1);

export function parentOf(path: string): string {
  return path.slice(0, Math.max(path.lastIndexOf("/"), 0));
}

function nameOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}
