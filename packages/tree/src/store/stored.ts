/**
 * A stored state without a tree around it. {@link znodeReader} reads its rows as znodes, and
 * {@link rowsOfState} makes the rows of a new state from znodes that come from elsewhere. Backups, exports and imports
 * use this. They see a whole state once, in the order of its keys.
 */

import type { StateChange, StateReader } from "@rookery/storage";
import { AclList, OPEN_ACL_BYTES } from "../acl.ts";
import { dueOf } from "../writes/due.ts";
import { decodeRecord, encodeRecord, KIND, type Kind, longNameOf, Znode } from "../znode.ts";
import { type Counters, headerIn, headerRow } from "./meta.ts";
import { ALL_KEYS } from "./scanner.ts";
import {
  aclBytesKey,
  aclIdKey,
  CONSENSUS_KEY,
  childRange,
  dueKey,
  ephemeralKey,
  FORMAT_WITHOUT_MEMBERS,
  nameInKey,
  nodeKey,
  parentInKey,
  readId,
  rowOfUnconfirmedRoot,
  sessionIn,
  sessionKey,
  sessionValue,
  TABLE,
} from "./schema.ts";

/** One znode as it is stored in a state. */
export interface StoredZnode {
  readonly path: string;
  readonly kind: Kind;
  readonly data: Buffer | null;
  /** `vector<ACL>` of the client wire. */
  readonly acl: Uint8Array;
  /** Session id of an ephemeral, else 0n. */
  readonly owner: bigint;
  readonly ttlMs: number;
  /** How many children were ever created. This is what ZooKeeper stores as cversion. */
  readonly created: number;
  /** 68 bytes, in the form of the client wire. */
  readonly stat: Buffer;
}

export interface NumberedZnode extends StoredZnode {
  readonly aclId: number;
}

/** The id of the open ACL, which has no row. */
export const OPEN_ACL_ID = 1;
/** The keys of {@link TABLE.acl} that lead from an id to its list. */
export const ACL_LISTS = { from: Uint8Array.of(0), to: Uint8Array.of(1) };

/** Reads a row within {@link ACL_LISTS}. The bytes are a view. */
export function aclListIn(key: Uint8Array, value: Uint8Array): { readonly id: number; readonly bytes: Uint8Array } {
  return { id: readId(Buffer.from(key), 1), bytes: value.subarray(4) };
}

/** A copy of the list with this id. */
export function aclBytesIn(state: StateReader, id: number): Uint8Array | undefined {
  const value = state.get(TABLE.acl, aclIdKey(id));
  return value && Buffer.from(value.subarray(4));
}

/** How much a state holds. `dataBytes` counts paths and data. */
export function countersIn(state: Pick<StateReader, "get">): NewState["totals"] {
  return headerIn(state)?.counters ?? { nodeCount: 0, ephemeralCount: 0, dataBytes: 0 };
}

/** Visits the names of a znode's children, in no particular order. */
export function scanChildNames(state: StateReader, id: number, visit: (name: string) => void): void {
  state.scan(TABLE.node, childRange(id), (key, value) => visit(nameInKey(key) ?? longNameOf(value)));
}

export function sessionOfRow(key: Uint8Array, value: Uint8Array): [id: bigint, timeoutMs: number] {
  return [Buffer.from(key).readBigInt64BE(0), sessionIn(value).timeoutMs];
}

/** Keeps the paths of the parents whose children are still to come. A tree may have millions of them. */
export interface ParentPaths {
  add(id: number, path: string): void;
  /** The ids of the calls ascend. */
  take(id: number): string | undefined;
}

/** Makes a reader for one pass over the table of znodes, in the order of its keys. Its results hold copies. */
export function znodeReader(
  parents: ParentPaths,
  aclOf: (id: number) => Uint8Array | undefined,
): (key: Uint8Array, value: Uint8Array) => NumberedZnode {
  // The path of the root is empty here, so that a slash and a name behind it make a path.
  let above: { readonly id: number; readonly path: string | undefined } = { id: 0, path: "" };
  let list: { readonly id: number; readonly acl: Uint8Array | undefined } = { id: OPEN_ACL_ID, acl: OPEN_ACL_BYTES };
  return (key, value) => {
    const parent = parentInKey(key);
    // The children of one parent are adjacent.
    if (parent !== above.id) above = { id: parent, path: parents.take(parent) };
    if (above.path === undefined) throw new Error(`the state holds a znode below id ${parent}, which is absent`);
    const name = nameInKey(key) ?? longNameOf(value);
    const path = name === "" ? "/" : `${above.path}/${name}`;
    const node = new Znode(path, name, parent, OPEN);
    const { aclId } = decodeRecord(node, value, Buffer.allocUnsafe);
    if (node.numChildren > 0) parents.add(node.id, name === "" ? "" : path);
    if (aclId !== list.id) list = { id: aclId, acl: aclId === OPEN_ACL_ID ? OPEN_ACL_BYTES : aclOf(aclId) };
    const { acl } = list;
    if (acl === undefined) throw new Error(`${path} has ACL ${aclId}, which the state does not hold`);
    const { kind, owner, ttlMs, storedCversion: created } = node;
    return { path, kind, data: node.data(), acl, aclId, owner, ttlMs, created, stat: node.wire.subarray(node.stat) };
  };
}

/** A znode from which a new state is made. */
export interface NewZnode {
  readonly kind: Kind;
  readonly owner: bigint;
  readonly ttlMs: number;
  /** `vector<ACL>` of the client wire. */
  readonly acl: Uint8Array;
  readonly created: number;
  /** Length of the data in bytes. */
  readonly dataLength: number;
  /**
   * Makes the body of a getData reply: length of the data, the data, the Stat. {@link rowsOfState} fills in numChildren
   * and cversion.
   */
  wire(): Buffer;
}

/** A znode with its place in a new state. */
export interface PlacedZnode {
  readonly id: number;
  /** 0 for the root. */
  readonly parentId: number;
  readonly path: string;
  readonly aclId: number;
  readonly children: number;
  readonly znode: NewZnode;
}

export interface NewState {
  readonly totals: Pick<Counters, "nodeCount" | "ephemeralCount" | "dataBytes">;
  /** In the order of their keys, with ids that count up from 1. */
  znodes(): Iterable<PlacedZnode>;
  readonly listCount: number;
  /** The ACL lists, with ids that count up from the one after {@link OPEN_ACL_ID}. */
  lists(): Iterable<{ readonly id: number; readonly uses: number; readonly bytes: Uint8Array }>;
  /** Timeouts by session. */
  readonly sessions: ReadonlyMap<bigint, number>;
  /** The hashes of the sessions' passwords, for those that have one. */
  readonly passwordHashes?: ReadonlyMap<bigint, Uint8Array> | undefined;
  /** What consensus keeps with the state. */
  readonly consensus: Uint8Array;
  /** An aversion of the root whose ACL no operator has set. */
  readonly unconfirmedRoot?: number | undefined;
}

/** The {@link NewState.passwordHashes} of a stored state. */
export function passwordHashesIn(state: StateReader): ReadonlyMap<bigint, Uint8Array> {
  const hashes = new Map<bigint, Uint8Array>();
  state.scan(TABLE.session, ALL_KEYS, (key, value) => {
    const { passwordHash } = sessionIn(value);
    if (passwordHash !== undefined) hashes.set(Buffer.from(key).readBigInt64BE(0), passwordHash);
  });
  return hashes;
}

/** Sorts rows by table and key. There may be more of them than memory holds. */
export interface RowSorter {
  add(table: number, key: Uint8Array, value: Uint8Array): void;
  sorted(): Iterable<StateChange>;
}

/**
 * The rows of a state, in the order in which an installation takes them. They contain no digest; the tree finds it
 * later.
 * @param later - Gets the rows of the tables after that of the znodes.
 */
export function* rowsOfState(state: NewState, later: RowSorter): Generator<StateChange, void> {
  const { totals, sessions, passwordHashes, consensus, unconfirmedRoot } = state;
  yield { table: TABLE.meta, key: CONSENSUS_KEY, value: consensus };
  const counters = { ...totals, nextNodeId: totals.nodeCount + 1, lastSession: newestOf(sessions.keys()) };
  yield headerRow(FORMAT_WITHOUT_MEMBERS, {
    counters,
    nextAclId: OPEN_ACL_ID + 1 + state.listCount,
    digest: undefined,
  });
  if (unconfirmedRoot !== undefined) yield rowOfUnconfirmedRoot(unconfirmedRoot);
  for (const znode of state.znodes()) yield rowOfZnode(znode, later);
  for (const { id, uses, bytes } of state.lists()) {
    const value = Buffer.allocUnsafe(4 + bytes.length);
    value.writeUInt32BE(uses, 0);
    value.set(bytes, 4);
    const key = aclIdKey(id);
    yield { table: TABLE.acl, key, value };
    later.add(TABLE.acl, aclBytesKey(bytes), key.subarray(1));
  }
  for (const [id, timeoutMs] of sessions) {
    later.add(TABLE.session, sessionKey(id), sessionValue(timeoutMs, passwordHashes?.get(id)));
  }
  yield* later.sorted();
}

function rowOfZnode({ id, parentId, path, aclId, children, znode }: PlacedZnode, later: RowSorter): StateChange {
  const name = path.slice(path.lastIndexOf("/") + 1);
  const { key, longName } = nodeKey(parentId, name);
  const node = new Znode(path, name, parentId, OPEN);
  node.id = id;
  node.kind = znode.kind;
  node.owner = znode.owner;
  node.ttlMs = znode.ttlMs;
  node.storedCversion = znode.created;
  node.wire = znode.wire();
  node.writeChildren(children);
  const dueMs = dueOf(node);
  if (node.kind === KIND.ephemeral) later.add(TABLE.ephemeral, ephemeralKey(node.owner, id), Buffer.from(path));
  if (dueMs !== 0) later.add(TABLE.due, dueKey(dueMs, id), Buffer.from(path));
  return { table: TABLE.node, key, value: encodeRecord(node, aclId, dueMs, longName) };
}

/**
 * The session that was created last, whichever server created it: the lower 56 bits of an id go up with time. 0n if
 * there is none.
 */
function newestOf(sessions: Iterable<bigint>): bigint {
  let newest = 0n;
  for (const id of sessions) {
    if (BigInt.asUintN(56, id) > BigInt.asUintN(56, newest)) newest = id;
  }
  return newest;
}

const OPEN = new AclList(OPEN_ACL_ID, OPEN_ACL_BYTES);
