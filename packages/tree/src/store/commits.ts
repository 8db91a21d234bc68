/**
 * What changed since the last commit, and the commit in flight. A commit is taken over several steps while transactions
 * continue. It has the state as of its first step, so whatever changes again meanwhile is recorded before it does.
 */
import type { StateChange, StateSnapshot } from "@rookery/storage";
import type { Tally } from "../reads/tallies.ts";
import { TextMap } from "../text-keys.ts";
import { dueOf } from "../writes/due.ts";
import { CHANGED_EVEN, CHANGED_ODD, encodeRecord, KIND, RECORDED, type Znode } from "../znode.ts";
import type { AclRegister } from "./acl-register.ts";
import type { BufferedStore } from "./buffered-store.ts";
import { ZNODE_COST, type ZnodeCache } from "./cache.ts";
import { dueKey, ephemeralKey, nodeKey, sessionKey, TABLE } from "./schema.ts";
import { withSpareBytes } from "./znode-memory.ts";

const BOTH = CHANGED_EVEN | CHANGED_ODD;

type Growth = Pick<Tally, "count" | "bytes">;

export class Commits {
  private readonly store: BufferedStore;
  private readonly acls: AclRegister;
  private readonly cache: ZnodeCache;
  private readonly step: number;
  /** Up to which entry the commit that was taken last has the state, or the store when it was opened. */
  index: number;
  /** The flag of znodes that changed since the last commit. Znodes in the commit in flight have the other flag. */
  private changed: typeof CHANGED_EVEN | typeof CHANGED_ODD = CHANGED_EVEN;
  /**
   * The changes of the commit that is being taken. Before a znode of that commit changes again, its record is added
   * here.
   */
  private recording: StateChange[] | undefined;
  private dirtyNodes: Znode[] = [];
  private committingNodes: Znode[] = [];
  /** What the rows in each memtable add below their parents. A row does not know its path. */
  private dirtyRows = new Map<Znode, Growth>();
  private committingRows = new Map<Znode, Growth>();
  /** Estimated bytes of the records and paths that no commit holds or is writing. */
  private nodeBytes = 0;
  /** The records of the sessions that changed. Undefined for those that ended. */
  private dirtySessions = new Map<bigint, Uint8Array | undefined>();

  constructor(store: BufferedStore, acls: AclRegister, cache: ZnodeCache, step: number) {
    this.store = store;
    this.acls = acls;
    this.cache = cache;
    // Clients wait for each step of a commit, and a thousand znodes take three milliseconds.
    this.step = Math.ceil(step / 8);
    this.index = store.committed.applied.index;
  }

  /** How many changed znodes no commit holds or is writing. */
  get dirtyCount(): number {
    return this.dirtyNodes.length + this.store.rows.count + this.store.closedCount;
  }

  /** How many of them a replay of the log may have to read from the store. */
  get dirtyStoredCount(): number {
    return this.dirtyNodes.length + this.store.rows.hidingCount + this.store.closedCount;
  }

  get dirtyObjectCount(): number {
    return this.dirtyNodes.length;
  }

  /** Estimated bytes of the records, paths and ACL lists that no commit holds or is writing. */
  get dirtyBytes(): number {
    return this.nodeBytes + this.store.rows.usedBytes + this.acls.dirtyBytes;
  }

  /**
   * The znodes that no finished commit holds as they are, in two lists. One that changed during the commit in flight
   * comes twice.
   */
  unsettled(): readonly (readonly Znode[])[] {
    return [this.dirtyNodes, this.committingNodes];
  }

  // ── Changes ────────────────────────────────────────────────────────────────────────────────────────────────

  /** Must be called before a znode changes. A commit that is being taken records it as it was. */
  beforeChange(node: Znode): void {
    if (this.recording !== undefined && this.isUnrecorded(node)) this.recordNode(node, this.recording);
  }

  /** A znode has changed. */
  mark(node: Znode): void {
    if ((node.flags & this.changed) !== 0) return;
    if ((node.flags & BOTH) === 0) this.cache.pin(node);
    node.flags |= this.changed;
    this.dirtyNodes.push(node);
    this.nodeBytes += node.wire.length + 2 * node.path.length + ZNODE_COST;
  }

  /** A znode has grown by `bytes`. If it is not marked yet, {@link mark} will count them. */
  grow(node: Znode, bytes: number): void {
    if ((node.flags & this.changed) !== 0) this.nodeBytes += bytes;
  }

  /** A child of `parent` with so many bytes of data has been created (1) or deleted (−1) as a row. */
  markRow(parent: Znode, sign: 1 | -1, dataBytes: number): void {
    let growth = this.dirtyRows.get(parent);
    if (growth === undefined) {
      growth = { count: 0, bytes: 0 };
      this.dirtyRows.set(parent, growth);
    }
    growth.count += sign;
    growth.bytes += sign * dataBytes;
  }

  /** @param value - The session's record, or undefined if it has ended. */
  markSession(id: bigint, value: Uint8Array | undefined): void {
    this.dirtySessions.set(id, value);
  }

  /**
   * Finds the children of `parent` that were created or deleted since the store's last commit, for a znode that stops
   * holding all names.
   */
  rebuildChildChanges(parent: Znode): void {
    parent.childChanges = new TextMap();
    parent.childChangesCommitting = new TextMap();
    for (const node of this.committingNodes) {
      // Once the commit has ended for a znode, a newer row may have taken its place.
      // mutation: ended-znode-is-no-change
      if ((node.flags & this.committing) === 0) continue;
      if (node.parentId === parent.id && node.path !== "/") parent.childChangesCommitting.set(node.name, node.exists);
    }
    for (const node of this.dirtyNodes) {
      if (node.parentId === parent.id && node.path !== "/") parent.childChanges.set(node.name, node.exists);
    }
  }

  /** What the changes that a snapshot lacks add to the count and the bytes below a path. */
  unstored(path: string, { applied }: StateSnapshot): Growth {
    const hasCommit = applied.index === this.index;
    const prefix = path === "/" ? path : `${path}/`;
    let count = 0;
    let bytes = 0;
    const add = (node: Znode) => {
      if (node.path.length <= prefix.length || !node.path.startsWith(prefix)) return;
      const stored = hasCommit || (node.flags & RECORDED) === 0 ? node.storedLength : node.priorLength;
      if (stored >= 0) {
        count--;
        bytes -= stored;
      }
      if (!node.exists) return;
      count++;
      bytes += node.dataLength;
    };
    // A znode that has changed again since the commit in flight began is in both lists. One for which the commit has
    // ended is in the store, or a row has replaced it there.
    for (const node of this.committingNodes) {
      if ((node.flags & BOTH) === this.committing) add(node);
    }
    for (const node of this.dirtyNodes) add(node);
    // mutation: count-has-rows
    const unstoredRows = hasCommit ? [this.dirtyRows] : [this.dirtyRows, this.committingRows];
    for (const rows of unstoredRows) {
      for (const [parent, growth] of rows) {
        if (parent.path !== path && !parent.path.startsWith(prefix)) continue;
        count += growth.count;
        bytes += growth.bytes;
      }
    }
    return { count, bytes };
  }

  // ── The commit in flight ───────────────────────────────────────────────────────────────────────────────────

  /** Whether a commit has been taken and is not done. */
  get isInFlight(): boolean {
    return this.committingNodes.length !== 0 || this.recording !== undefined;
  }

  /**
   * Takes everything that changed since the last commit, one part per step.
   * @param index - The entry up to which the state is applied now.
   * @param meta - The records that are about the tree as a whole, as of now.
   */
  *taking(index: number, meta: readonly StateChange[]): Generator<undefined, readonly StateChange[]> {
    const changes: StateChange[] = [];
    this.recording = changes;
    this.index = index;
    const { dirtyNodes: nodes, dirtySessions: sessions } = this;
    this.committingNodes = nodes;
    this.dirtyNodes = [];
    this.committingRows = this.dirtyRows;
    this.dirtyRows = new Map();
    this.dirtySessions = new Map();
    this.nodeBytes = 0;
    this.changed ^= BOTH;
    this.acls.beginCommit(changes);
    const rows = yield* this.store.taking(this.step);
    let left = this.step;
    for (const node of nodes) {
      if (this.isUnrecorded(node)) this.recordNode(node, changes);
      // A large znode counts for more, since it is copied as a whole.
      left -= 1 + (node.wire.length >>> 12);
      if (left > 0) continue;
      left = this.step;
      yield;
    }
    left = yield* this.acls.recordAll(left, this.step);
    for (const [id, value] of sessions) {
      changes.push({ table: TABLE.session, key: sessionKey(id), value });
      if (--left > 0) continue;
      left = this.step;
      yield;
    }
    changes.push(...meta);
    this.recording = undefined;
    // The rows go first, since a changed znode is newer than its row.
    return this.acls.takeRemoved().concat(rows, changes);
  }

  /** The commit is durable and visible in the store. Its znodes may leave the cache, one part per step. */
  *ending(): Generator<undefined, void> {
    const nodes = this.committingNodes;
    const { committing } = this;
    this.store.endCommit();
    this.committingRows.clear();
    this.cache.release(nodes.length);
    let left = this.step;
    for (const node of nodes) {
      node.flags &= ~(committing | RECORDED);
      node.childChangesCommitting = undefined;
      if ((node.flags & BOTH) === 0) this.cache.unpin(node);
      if (--left > 0) continue;
      left = this.step;
      yield;
    }
    this.committingNodes = [];
    this.acls.endCommit();
  }

  /** The flag of znodes that are in the commit in flight. */
  private get committing(): number {
    return this.changed ^ BOTH;
  }

  private isUnrecorded(node: Znode): boolean {
    return (node.flags & (this.committing | RECORDED)) === this.committing;
  }

  private recordNode(node: Znode, changes: StateChange[]): void {
    node.flags |= RECORDED;
    node.childChangesCommitting = node.childChanges;
    node.childChanges = undefined;
    const { storedId, storedDueMs, storedOwner } = node;
    const id = node.exists ? node.id : 0;
    if (storedId === 0 && id === 0) {
      node.priorLength = -1;
      return;
    }
    const { key, longName } = nodeKey(node.parentId, node.name);
    const dueMs = id === 0 ? 0 : dueOf(node);
    if (storedId !== 0 && storedOwner !== 0n && storedId !== id) {
      changes.push({ table: TABLE.ephemeral, key: ephemeralKey(storedOwner, storedId), value: undefined });
    }
    if (storedDueMs !== 0 && (storedId !== id || storedDueMs !== dueMs)) {
      changes.push({ table: TABLE.due, key: dueKey(storedDueMs, storedId), value: undefined });
    }
    if (id === 0) {
      changes.push({ table: TABLE.node, key, value: undefined });
    } else {
      const wasLent = node.isWireLent;
      const value = encodeRecord(node, node.acl.id, dueMs, longName);
      const change = { table: TABLE.node, key, value };
      changes.push(node.isWireLent && !wasLent ? withSpareBytes(change) : change);
      if (node.kind === KIND.ephemeral && storedId !== id) {
        changes.push({ table: TABLE.ephemeral, key: ephemeralKey(node.owner, id), value: Buffer.from(node.path) });
      }
      if (dueMs !== 0 && (storedId !== id || storedDueMs !== dueMs)) {
        changes.push({ table: TABLE.due, key: dueKey(dueMs, id), value: Buffer.from(node.path) });
      }
    }
    node.priorLength = node.storedLength;
    node.storedLength = id === 0 ? -1 : node.dataLength;
    node.storedId = id;
    node.storedDueMs = dueMs;
    node.storedOwner = id === 0 ? 0n : node.owner;
  }
}
