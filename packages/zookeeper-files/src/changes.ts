/**
 * What ZooKeeper's transactions do, as changes of one znode each. Snapshots are fuzzy: the server keeps applying
 * transactions while it writes one. So the snapshot may hold parts of transactions that the log repeats. The rules here
 * make the tree exact once all transactions are applied.
 * Source: ZooKeeper 3.9, DataTree.
 */
import { JuteReader, OpCode } from "@rookery/protocol/client";
import { aclIn, CONTAINER_OWNER, parentOf, STORED, TTL_MARK, TTL_MAX, ZkNode } from "./znode.ts";

/** One transaction of a log. */
export interface ZkTransaction {
  readonly session: bigint;
  readonly cxid: number;
  readonly zxid: bigint;
  readonly timeMs: bigint;
  readonly type: number;
  readonly body: Buffer;
}

export const CHANGE = { create: 1, delete: 2, setData: 3, setAcl: 4, childCreated: 5, childDeleted: 6 } as const;

/** A change of one znode. Its effect depends on that znode alone. Its buffers may be views of the transaction. */
export interface ZnodeChange {
  readonly type: (typeof CHANGE)[keyof typeof CHANGE];
  readonly zxid: bigint;
  readonly timeMs: bigint;
  /** The new version, aversion or cversion. */
  readonly version: number;
  /** The stored ephemeralOwner of a new znode. */
  readonly owner: bigint;
  readonly data: Uint8Array | null;
  readonly acl: Uint8Array;
}

/** Takes the changes of a transaction, in their order. The root's path is empty. */
export interface ChangeSink {
  readonly sessions: Map<bigint, number>;
  /** A change has no effect while the znode's parent is absent. */
  change(path: string, change: ZnodeChange): void;
  /** Deletes the ephemerals that the session has at this point. */
  closeSession(session: bigint, zxid: bigint): void;
}

const ERROR = -1;
const NO_ACL = new Uint8Array(0);

/** Throws `ProtocolError` when the body is not what its type says. */
export function applyTo(sink: ChangeSink, transaction: ZkTransaction): void {
  applyPart(sink, transaction, transaction.type, new JuteReader(transaction.body));
}

/** Returns the znode after the change, or undefined if there is none. An existing znode is changed in place. */
export function changed(node: ZkNode | undefined, change: ZnodeChange): ZkNode | undefined {
  const { type, zxid, version } = change;
  if (node === undefined) return type === CHANGE.create ? created(change) : undefined;
  const { stored } = node;
  switch (type) {
    case CHANGE.create:
      // The snapshot has the znode, and may lack its ACL: the lists are written before the znodes.
      node.acl = change.acl;
      return node;
    case CHANGE.delete:
      return undefined;
    case CHANGE.setData:
      node.data = copied(change.data);
      stored.writeInt32BE(version, STORED.version);
      stored.writeBigInt64BE(zxid, STORED.mzxid);
      stored.writeBigInt64BE(change.timeMs, STORED.mtime);
      return node;
    case CHANGE.setAcl:
      node.acl = change.acl;
      stored.writeInt32BE(version, STORED.aversion);
      return node;
    case CHANGE.childCreated: {
      // Logs of ZooKeeper 3.4 have −1 here, which means one more than the parent's present value.
      const cversion = version === -1 ? node.created + 1 : version;
      if (cversion <= node.created) return node;
      stored.writeInt32BE(cversion, STORED.cversion);
      stored.writeBigInt64BE(zxid, STORED.pzxid);
      return node;
    }
    case CHANGE.childDeleted:
      if (zxid > node.pzxid) stored.writeBigInt64BE(zxid, STORED.pzxid);
      return node;
  }
}

export function changeOf(type: ZnodeChange["type"], zxid: bigint, version = 0): ZnodeChange {
  return { type, zxid, timeMs: 0n, version, owner: 0n, data: null, acl: NO_ACL };
}

export function deleteIn(sink: ChangeSink, path: string, zxid: bigint): void {
  if (isRoot(path)) return;
  sink.change(parentOf(path), changeOf(CHANGE.childDeleted, zxid));
  sink.change(path, changeOf(CHANGE.delete, zxid));
}

function applyPart(sink: ChangeSink, transaction: ZkTransaction, type: number, body: JuteReader): void {
  const { session, zxid, timeMs } = transaction;
  switch (type) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL:
      applyCreate(sink, transaction, type, body);
      return;
    case OpCode.delete:
    case OpCode.deleteContainer:
      deleteIn(sink, body.text(), zxid);
      return;
    case OpCode.setData:
    case OpCode.reconfig: {
      const path = pathIn(body);
      const data = body.buffer();
      sink.change(path, { type: CHANGE.setData, zxid, timeMs, version: body.int(), owner: 0n, data, acl: NO_ACL });
      return;
    }
    case OpCode.setACL: {
      const path = pathIn(body);
      const acl = aclIn(body);
      sink.change(path, { type: CHANGE.setAcl, zxid, timeMs, version: body.int(), owner: 0n, data: null, acl });
      return;
    }
    case OpCode.createSession:
      sink.sessions.set(session, body.int());
      return;
    case OpCode.closeSession: {
      // Older servers write no list of paths. A digest may follow directly: its version, which is 2, and eight bytes.
      const hasList = body.remaining > 0 && !(body.remaining === 12 && body.source.readInt32BE(body.position) === 2);
      sink.closeSession(session, zxid);
      for (let left = hasList ? body.count() : 0; left > 0; left--) deleteIn(sink, body.text(), zxid);
      sink.sessions.delete(session);
      return;
    }
    case OpCode.multi:
      applyMulti(sink, transaction, body);
      return;
    case OpCode.check:
    case ERROR:
      return;
    default:
      throw new Error(`transaction 0x${zxid.toString(16)} is of type ${type}, which is not known`);
  }
}

function applyCreate(sink: ChangeSink, { session, zxid, timeMs }: ZkTransaction, type: number, body: JuteReader): void {
  const path = body.text();
  const data = body.buffer();
  const acl = aclIn(body);
  const isEphemeral = (type === OpCode.create || type === OpCode.create2) && body.bool();
  const cversion = body.int();
  let owner = isEphemeral ? session : 0n;
  if (type === OpCode.createContainer) owner = CONTAINER_OWNER;
  if (type === OpCode.createTTL) owner = BigInt.asIntN(64, TTL_MARK | (body.long() & TTL_MAX));
  if (isRoot(path)) return;
  sink.change(parentOf(path), changeOf(CHANGE.childCreated, zxid, cversion));
  sink.change(path, { type: CHANGE.create, zxid, timeMs, version: 0, owner, data, acl });
}

function applyMulti(sink: ChangeSink, transaction: ZkTransaction, body: JuteReader): void {
  const parts: { readonly type: number; readonly body: Uint8Array }[] = [];
  for (let left = body.count(8); left > 0; left--) {
    const type = body.int();
    parts.push({ type, body: body.buffer() ?? new Uint8Array(0) });
  }
  // If one part has failed, the whole multi has no effect.
  if (parts.some(({ type }) => type === ERROR)) return;
  for (const { type, body } of parts) {
    applyPart(sink, transaction, type, new JuteReader(Buffer.from(body.buffer, body.byteOffset, body.length)));
  }
}

function created({ zxid, timeMs, owner, data, acl }: ZnodeChange): ZkNode {
  const stored = Buffer.allocUnsafe(STORED.bytes).fill(0);
  for (const field of [STORED.czxid, STORED.mzxid, STORED.pzxid]) stored.writeBigInt64BE(zxid, field);
  for (const field of [STORED.ctime, STORED.mtime]) stored.writeBigInt64BE(timeMs, field);
  stored.writeBigInt64BE(owner, STORED.owner);
  return new ZkNode(copied(data), acl, stored);
}

function pathIn(body: JuteReader): string {
  const path = body.text();
  return isRoot(path) ? "" : path;
}

function isRoot(path: string): boolean {
  return path === "/" || path === "";
}

function copied(bytes: Uint8Array | null): Uint8Array | null {
  return bytes === null ? null : Buffer.from(bytes);
}
