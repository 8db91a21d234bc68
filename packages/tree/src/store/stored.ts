/**
 * A stored state without a tree around it. {@link StoredState} reads its rows as znodes, and
 * {@link rowsOfState} makes the rows of a new state from znodes that come from elsewhere. Backups, exports and imports
 * use this. They see a whole state once, in the order of its keys.
 */

import type { StateChange, StateReader } from "@rookery/storage";
import { AclList, OPEN_ACL_BYTES } from "../acl.ts";
import { dueOf } from "../writes/due.ts";
import { decodeRecord, encodeRecord, KIND, type Kind, longNameOf, Znode } from "../znode.ts";
import { headerRow } from "./meta.ts";
import { ALL_KEYS } from "./scanner.ts";
import {
  aclBytesKey,
  aclIdKey,
  CONSENSUS_KEY,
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

/** Reads the rows of a state as znodes. It keeps the paths of all znodes that have children, and every ACL list. */
export class StoredState {
  /** Timeouts by session. */
  readonly sessions = new Map<bigint, number>();
  readonly #znode = this.znodeReader();
  readonly #lists = new Map<number, Uint8Array>([[1, OPEN_ACL_BYTES]]);

  /**
   * Takes in a row of the tables of ACL lists and sessions. They must be known before the first znode. Ignores other
   * tables.
   */
  learn(table: number, key: Uint8Array, value: Uint8Array): void {
    const bytes = Buffer.from(key.buffer, key.byteOffset, key.length);
    if (table === TABLE.acl && key[0] === 0) this.#lists.set(readId(bytes, 1), Uint8Array.from(value.subarray(4)));
    else if (table === TABLE.session) {
      this.sessions.set(bytes.readBigInt64BE(0), sessionIn(value).timeoutMs);
    }
  }

  /** Reads a row of the table of znodes. The rows must come in the order of their keys. The result holds copies. */
  znode(key: Uint8Array, value: Uint8Array): StoredZnode {
    return this.#znode(key, value);
  }

  /**
   * Like {@link StoredState.znode}, for one pass over the table. Several passes may be under way at once. Each keeps
   * only the paths of the parents whose children are still to come.
   */
  znodeReader(): (key: Uint8Array, value: Uint8Array) => StoredZnode {
    // The path of the root is empty here, so that a slash and a name behind it make a path.
    const parents = new Map<number, string>([[0, ""]]);
    let lastParent = 0;
    return (key, value) => {
      const parent = parentInKey(key);
      // The children of one parent are adjacent.
      if (parent > lastParent && lastParent !== 0) parents.delete(lastParent);
      lastParent = parent;
      const above = parents.get(parent);
      if (above === undefined) throw new Error(`the state holds a znode below id ${parent}, which is absent`);
      const name = nameInKey(key) ?? longNameOf(value);
      const path = name === "" ? "/" : `${above}/${name}`;
      const node = new Znode(path, name, parent, OPEN);
      const { aclId } = decodeRecord(node, value);
      if (node.numChildren > 0) parents.set(node.id, name === "" ? "" : path);
      const acl = this.#lists.get(aclId);
      if (acl === undefined) throw new Error(`${path} has ACL ${aclId}, which the state does not hold`);
      const { kind, owner, ttlMs, storedCversion: created } = node;
      return { path, kind, data: node.data(), acl, owner, ttlMs, created, stat: node.wire.subarray(node.stat) };
    };
  }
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
  readonly children: ReadonlyMap<string, NewZnode> | undefined;
}

export interface NewState {
  readonly root: NewZnode;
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

interface Numbered {
  readonly id: number;
  readonly path: string;
  readonly znode: NewZnode;
}

/**
 * The rows of a state, in the order in which an installation takes them. They contain no digest; the tree finds it
 * later.
 */
export function* rowsOfState(state: NewState): Generator<StateChange, void> {
  const { root, sessions, passwordHashes, consensus, unconfirmedRoot } = state;
  const lists = new Map<string, AclList>();
  // Most neighbours share one list, and its text takes longer than the rest of a row.
  let lastAcl: Uint8Array | undefined;
  let lastText = "";
  const textOf = (acl: Uint8Array): string => {
    if (acl !== lastAcl) {
      lastText = Buffer.from(acl.buffer, acl.byteOffset, acl.length).toString("latin1");
      lastAcl = acl;
    }
    return lastText;
  };
  const listOf = (acl: Uint8Array): AclList => lists.get(textOf(acl)) ?? OPEN;
  const uses = new Map<string, number>();
  let nodeCount = 0;
  let ephemeralCount = 0;
  let dataBytes = 0;
  for (const { path, znode } of everyZnode(root)) {
    nodeCount++;
    if (znode.kind === KIND.ephemeral) ephemeralCount++;
    dataBytes += path.length + znode.dataLength;
    const key = textOf(znode.acl);
    if (key === OPEN_KEY) continue;
    uses.set(key, (uses.get(key) ?? 0) + 1);
  }
  // The ids must not depend on the order in which the znodes were read.
  for (const key of [...uses.keys()].sort()) {
    const list = new AclList(lists.size + 2, Uint8Array.from(Buffer.from(key, "latin1")));
    list.uses = uses.get(key) as number;
    lists.set(key, list);
  }
  yield { table: TABLE.meta, key: CONSENSUS_KEY, value: consensus };
  const lastSession = newestOf(sessions.keys());
  const counters = { nextNodeId: nodeCount + 1, nodeCount, ephemeralCount, dataBytes, lastSession };
  yield headerRow(FORMAT_WITHOUT_MEMBERS, { counters, nextAclId: lists.size + 2, digest: undefined });
  if (unconfirmedRoot !== undefined) yield rowOfUnconfirmedRoot(unconfirmedRoot);

  const ephemerals: StateChange[] = [];
  const due: StateChange[] = [];
  let nextId = 1;
  const { key: rootKey } = nodeKey(0, "");
  let level: Numbered[] = [{ id: nextId++, path: "/", znode: root }];
  yield record(root, rootKey, undefined, "/", "", 0, 1);
  // The walk goes level by level. So a parent's id is below the ids of its children, and the rows come in the
  // order of their keys, which begin with the parent's id.
  while (level.length > 0) {
    const next: Numbered[] = [];
    for (const { id: parentId, path: above, znode } of level) {
      if (znode.children === undefined) continue;
      const children = [...znode.children].map(([name, child]) => ({ name, child, ...nodeKey(parentId, name) }));
      children.sort((a, b) => Buffer.compare(a.key, b.key));
      for (const { name, child, key, longName } of children) {
        const id = nextId++;
        const path = above === "/" ? `/${name}` : `${above}/${name}`;
        yield record(child, key, longName, path, name, parentId, id);
        if (child.children !== undefined) next.push({ id, path, znode: child });
      }
    }
    level = next;
  }
  const byId = [...lists.values()];
  for (const { id, uses, bytes } of byId) {
    const value = Buffer.alloc(4 + bytes.length);
    value.writeUInt32BE(uses, 0);
    value.set(bytes, 4);
    yield { table: TABLE.acl, key: aclIdKey(id), value };
  }
  yield* sorted(
    byId.map(({ id, bytes }) => {
      const value = Buffer.alloc(6);
      value.writeUIntBE(id, 0, 6);
      return { table: TABLE.acl, key: aclBytesKey(bytes), value };
    }),
  );
  yield* sorted(
    [...sessions].map(([id, timeoutMs]) => ({
      table: TABLE.session,
      key: sessionKey(id),
      value: sessionValue(timeoutMs, passwordHashes?.get(id)),
    })),
  );
  yield* sorted(ephemerals);
  yield* sorted(due);

  function record(
    from: NewZnode,
    key: Buffer,
    longName: Buffer | undefined,
    path: string,
    name: string,
    parentId: number,
    id: number,
  ): StateChange {
    const node = new Znode(path, name, parentId, listOf(from.acl));
    node.id = id;
    node.kind = from.kind;
    node.owner = from.owner;
    node.ttlMs = from.ttlMs;
    node.storedCversion = from.created;
    node.wire = from.wire();
    node.writeChildren(from.children?.size ?? 0);
    const dueMs = dueOf(node);
    if (node.kind === KIND.ephemeral)
      ephemerals.push({ table: TABLE.ephemeral, key: ephemeralKey(node.owner, id), value: Buffer.from(path) });
    if (dueMs !== 0) due.push({ table: TABLE.due, key: dueKey(dueMs, id), value: Buffer.from(path) });
    return { table: TABLE.node, key, value: encodeRecord(node, node.acl.id, dueMs, longName) };
  }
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

function* everyZnode(root: NewZnode): Generator<{ readonly path: string; readonly znode: NewZnode }> {
  const open = [{ path: "/", znode: root }];
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    yield next;
    const prefix = next.path === "/" ? "/" : `${next.path}/`;
    for (const [name, znode] of next.znode.children ?? []) open.push({ path: prefix + name, znode });
  }
}

function sorted(rows: StateChange[]): StateChange[] {
  return rows.sort((a, b) => Buffer.compare(a.key, b.key));
}

const OPEN = new AclList(1, OPEN_ACL_BYTES);
const OPEN_KEY = Buffer.from(OPEN_ACL_BYTES).toString("latin1");
