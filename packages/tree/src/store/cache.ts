/**
 * The znodes in memory. A lookup reads the others from the store. When they take too much memory, those that nobody has
 * read for a while leave again.
 *
 * The page cache holds the rows anyway, and each full garbage collection must mark every znode that is held here. So
 * the objects may have a bound of their own. With it, a znode stays beyond a small size only if it is used repeatedly.
 *
 * - **Invariant**: a znode that changed since the last commit, or is in the commit in flight, is never evicted. So a
 *   lookup never sees an older state than the applied one.
 * - **Invariant**: any other znode has no child change that the store lacks.
 * - **Invariant**: nothing is evicted in the middle of an operation, only by {@link ZnodeCache.shed} and
 *   {@link ZnodeCache.unpin}. So a znode that an operation has looked up is still in the cache when the operation
 *   changes it. An operation that writes a row calls {@link ZnodeCache.forget} for that path.
 */

import { Buffer } from "node:buffer";
import type { LogPosition, StateReader } from "@rookery/storage";
import type { AclList } from "../acl.ts";
import { FETCH_BYTES, STALL_BYTES, STALL_MS } from "../steps.ts";
import { copyOf, keyOf, LargeMap } from "../text-keys.ts";
import { decodeRecord, Znode } from "../znode.ts";
import type { AclRegister } from "./acl-register.ts";
import { RecentUses } from "./recent-uses.ts";
import { keyAfter, nodeKey, TABLE } from "./schema.ts";

/** Estimated memory of a znode, beside its bytes and path, and of a child's name that is held. */
export const ZNODE_COST = 400;
const CHILD_COST = 80;
/** Up to this size, and this share of its limit, a cache with a bound on its objects admits every znode. */
const OPEN = { bytes: 32 << 20, share: 1 / 4 };
/** Any other cache does so until it is nearly full. */
const OPEN_SHARE_UNBOUNDED = 15 / 16;
/**
 * How many entries the CLOCK hand visits for each insertion, and how many at most at a
 * time. So no operation stalls for what others brought in.
 */
const SWEEP_STEPS = 64;
const SWEEP_STEPS_MAX = 4096;

/**
 * What the cache needs to know of the tree. What has been proposed beyond `applied` is kept with the znodes in memory.
 */
export interface Progress {
  readonly applied: LogPosition;
}

export class ZnodeCache {
  /** The root never leaves. */
  readonly root: Znode;
  /** How much has been read from the store, as a measure of time. It only grows. */
  fetchedBytes = 0;
  /** Estimated memory of the children's orders by creation, which counts against the same limit. */
  orderBytes = 0;
  /** How many reads of the store have waited for the disk. */
  stalls = 0;
  /** Milliseconds. It only decides where long work pauses. */
  clock: () => number = () => 0;
  private readonly store: StateReader;
  private readonly acls: AclRegister;
  private readonly progress: Progress;
  bytesMax: number;
  /** See `TreeOptions.cacheHeapBytesMax`. */
  heapBytesMax = Number.POSITIVE_INFINITY;
  private readonly nodes: LargeMap<Znode> = new LargeMap(() => {
    // The old Map would keep deleted znodes alive, and show the CLOCK hand stale znodes whose paths were reused.
    this.hand = this.nodes.values();
  });
  /** Estimated bytes of the znodes, without their ACL lists. */
  private nodeBytes = 0;
  /** The part of them that is on the heap, and the part of that which waits for a commit. */
  private heapBytes = 0;
  private pinnedBytes = 0;
  private readonly recent = new RecentUses();
  private hand: IterableIterator<Znode> = this.nodes.values();
  /** How many steps the CLOCK hand has earned by insertions since it last moved. */
  private sweepSteps = 0;
  /** How many steps the hand has made since it last dropped something. */
  private sweptInVain = 0;

  /** @param bytesMax - How much memory znodes may take that could be dropped, in estimated bytes. */
  constructor(store: StateReader, acls: AclRegister, progress: Progress, bytesMax: number) {
    this.store = store;
    this.acls = acls;
    this.progress = progress;
    this.bytesMax = bytesMax;
    this.root = new Znode("/", "", 0, acls.open);
    this.nodes.set("/", this.root);
  }

  /** Estimated bytes of all znodes in memory. */
  get bytes(): number {
    return this.nodeBytes + this.acls.heldBytes + this.orderBytes;
  }

  /**
   * The znode at exactly this path, or undefined. The empty string is the root, as in ZooKeeper.
   * @param isDecoded - The path is no slice of a longer string, so the cache may keep it without a copy.
   */
  find(path: string, isDecoded = false): Znode | undefined {
    const node = this.nodes.get(keyOf(path));
    if (node === undefined) return this.fetch(path, false, isDecoded);
    node.hot = true;
    return node.exists ? node : undefined;
  }

  /** Like {@link find}, for a caller that neither changes nor keeps the znode. It may be read past the cache. */
  read(path: string): Znode | undefined {
    const node = this.nodes.get(keyOf(path));
    if (node === undefined) return this.fetch(path, true, false);
    node.hot = true;
    node.isAdmitted = true;
    return node.exists ? node : undefined;
  }

  /** Like {@link find}, but may return a placeholder. */
  peek(path: string, isDecoded = false): Znode | undefined {
    const node = this.nodes.get(keyOf(path));
    if (node === undefined) return this.fetch(path, false, isDecoded);
    node.hot = true;
    return node;
  }

  /**
   * Like {@link peek}, for a caller that has looked up the path's parent. The cache may keep the path without a copy.
   * @param slash - The last one in the path.
   */
  peekChild(parent: Znode, path: string, slash: number): Znode | undefined {
    const node = this.nodes.get(keyOf(path));
    if (node === undefined) return this.fetchChild(parent, path, slash, false, true);
    node.hot = true;
    return node;
  }

  /** Whether the root has this child. It reads no value, and adds nothing to the cache. */
  hasTopLevel(name: string): boolean {
    const node = this.held(`/${name}`);
    if (node !== undefined) return node.exists;
    if (!mayBeStored(name, this.root)) return false;
    const { key } = nodeKey(this.root.id, name);
    let isStored = false;
    this.store.scanKeys(TABLE.node, { from: key, to: keyAfter(key) }, () => {
      isStored = true;
    });
    return isStored;
  }

  /** What is in memory for a path: a znode, a placeholder, or nothing. The store is not asked. */
  held(path: string): Znode | undefined {
    return this.nodes.get(keyOf(path));
  }

  /**
   * The first level of a path that a lookup would read from the store: the parent's id, and where the name begins in
   * the path.
   */
  firstMissing(path: string): { readonly parentId: number; readonly start: number } | undefined {
    if (!path.startsWith("/") || this.held(path) !== undefined) return undefined;
    // As in `fetch`, a parent in memory makes the levels above it needless.
    const last = path.lastIndexOf("/");
    const above = this.held(path.slice(0, last));
    let parent = above ?? this.root;
    if (!parent.exists) return undefined;
    for (let start = above === undefined ? 1 : last + 1; ;) {
      const slash = path.indexOf("/", start);
      const prefix = slash < 0 ? path : path.slice(0, slash);
      const node = this.held(prefix);
      if (node === undefined)
        return mayBeStored(prefix.slice(start), parent) ? { parentId: parent.id, start } : undefined;
      if (!node.exists || slash < 0) return undefined;
      parent = node;
      start = slash + 1;
    }
  }

  /** Makes a placeholder for a path that {@link peek} does not know. */
  placeholder(path: string, parent: Znode): Znode {
    const node = new Znode(path, path.slice(path.lastIndexOf("/") + 1), parent.id, this.acls.open);
    this.remember(node);
    return node;
  }

  /** A child that is listed below `parent`. If it is not in memory, it is read past the cache. */
  visit(path: string, name: string, parent: Znode): Znode | undefined {
    return this.nodes.get(keyOf(path)) ?? this.load(path, name, parent);
  }

  private fetch(path: string, mayBypass: boolean, isDecoded: boolean): Znode | undefined {
    if (path === "") return this.root;
    const slash = path.lastIndexOf("/");
    if (slash < 0) return undefined;
    const above = slash === 0 ? "/" : path.slice(0, slash);
    const parent = this.nodes.get(keyOf(above)) ?? this.descend(above);
    return parent && this.fetchChild(parent, path, slash, mayBypass, isDecoded);
  }

  private fetchChild(
    parent: Znode,
    path: string,
    slash: number,
    mayBypass: boolean,
    isDecoded: boolean,
  ): Znode | undefined {
    // The parent of "//name" is written "/". Still, "//name" is not another name for "/name".
    if (slash === 1 || !parent.exists) return undefined;
    parent.hot = true;
    const name = path.slice(slash + 1);
    if (mayBypass && !this.admits(parent.id, name)) return this.load(path, name, parent);
    const node = this.load(path, name, parent, isDecoded ? String : copyOf);
    if (node === undefined) return undefined;
    node.isAdmitted = mayBypass;
    this.remember(node);
    return node;
  }

  private admits(parentId: number, name: string): boolean {
    return this.isOpen || this.recent.repeats(parentId, name);
  }

  private get isOpen(): boolean {
    const openBytes = Number.isFinite(this.heapBytesMax)
      ? Math.min(OPEN.bytes, OPEN.share * this.bytesMax)
      : OPEN_SHARE_UNBOUNDED * this.bytesMax;
    return this.bytes < openBytes;
  }

  /**
   * Finds the znode at a path whose parent is not in memory, from the root down and no further than znodes exist.
   * Clients send paths with half a million levels. From the bottom up, each level would cost a lookup of a path about
   * as long.
   */
  private descend(path: string): Znode | undefined {
    // The first character is skipped below, which would make "xa" another name for "/a".
    if (!path.startsWith("/")) return undefined;
    let parent = this.root;
    // A copy for each level would be quadratic. So levels share a copy that is at most twice as long as their paths.
    let shared = "";
    const share = ({ length }: string) => {
      if (length > shared.length) shared = copyOf(path.slice(0, 2 * length));
      return shared.slice(0, length);
    };
    for (let start = 1; ;) {
      const slash = path.indexOf("/", start);
      // An empty component. "//name" and "/name" are not the same path.
      if (slash === start) return undefined;
      const prefix = slash < 0 ? path : path.slice(0, slash);
      let node = this.nodes.get(keyOf(prefix));
      if (node === undefined) {
        node = this.load(prefix, prefix.slice(start), parent, share);
        if (node !== undefined) this.remember(node);
      }
      if (node === undefined || !node.exists || slash < 0) return node;
      parent = node;
      start = slash + 1;
    }
  }

  /**
   * Reads a child from the store, without putting it into the cache. Only for names that the cache does not hold.
   * @param copy - For a znode that will be cached. Its path may be a slice of a far longer string, which it would keep
   * alive.
   */
  private load(path: string, name: string, parent: Znode, copy?: (path: string) => string): Znode | undefined {
    if (!mayBeStored(name, parent)) return undefined;
    const beganMs = this.clock();
    const value = this.store.get(TABLE.node, nodeKey(parent.id, name).key);
    if (this.clock() - beganMs >= STALL_MS) {
      this.stalls++;
      this.fetchedBytes += STALL_BYTES;
    }
    this.fetchedBytes += FETCH_BYTES + (value?.length ?? 0);
    if (value === undefined) return undefined;
    const own = copy?.(path) ?? path;
    const node = new Znode(own, copy === undefined ? name : own.slice(-name.length), parent.id, this.acls.open);
    const { aclId, dueMs } = decodeRecord(node, value, copy === undefined ? Buffer.allocUnsafe : undefined);
    node.storedDueMs = dueMs;
    node.acl = this.acls.fetch(aclId);
    return node;
  }

  remember(node: Znode): void {
    this.nodes.set(keyOf(node.path), node);
    this.acls.hold(node.acl, 1);
    this.recost(node);
    this.sweepSteps += SWEEP_STEPS;
  }

  /** Must be called when a znode's bytes, or the names that it holds, have changed. */
  recost(node: Znode): void {
    const heapCost = objectCostOf(node) + (node.children === undefined ? 0 : node.children.size * CHILD_COST);
    const cost = heapCost + node.wire.length;
    this.heapBytes += heapCost - node.heapCost;
    node.heapCost = heapCost;
    this.nodeBytes += cost - node.cost;
    // An entry that grows must be able to push others out. Otherwise listing alone would fill the memory.
    if (cost > node.cost) this.sweepSteps += SWEEP_STEPS;
    node.cost = cost;
  }

  /** Like {@link recost}, when `parent` holds one name more (1) or less (−1). */
  countChild(parent: Znode, by: 1 | -1): void {
    const cost = by * CHILD_COST;
    parent.cost += cost;
    parent.heapCost += cost;
    this.nodeBytes += cost;
    this.heapBytes += cost;
  }

  /** The znode has left the cache, and does not count there any more. */
  uncache(node: Znode): void {
    if (node.cost === 0) return;
    this.nodeBytes -= node.cost;
    this.heapBytes -= node.heapCost;
    node.cost = 0;
    node.heapCost = 0;
    this.acls.hold(node.acl, -1);
  }

  setAcl(node: Znode, acl: AclList): void {
    if (node.cost !== 0 || node === this.root) {
      this.acls.hold(acl, 1);
      this.acls.hold(node.acl, -1);
    }
    node.acl = acl;
  }

  /** A znode that the store had as it was has changed. */
  pin(node: Znode): void {
    this.pinnedBytes += objectCostOf(node);
  }

  /** The store has the znode as it is. It stays if it is admitted, or something is proposed for its path. */
  unpin(node: Znode): void {
    this.pinnedBytes -= objectCostOf(node);
    if (this.isProposed(node)) return;
    node.speculation = undefined;
    if (!node.exists) {
      this.forget(node);
      return;
    }
    node.isAdmitted ||= node === this.root || this.admits(node.parentId, node.name);
    if (!node.isAdmitted) this.forget(node);
  }

  private isProposed({ speculation }: Znode): boolean {
    return speculation !== undefined && speculation.index > this.progress.applied.index;
  }

  /** Drops a znode that has no uncommitted change, and for which nothing more is proposed. */
  forget(node: Znode): void {
    if (this.nodes.get(keyOf(node.path)) !== node) return;
    this.nodes.delete(keyOf(node.path));
    this.uncache(node);
    // An iterator that stands still keeps every table that its Map has replaced since, with all deleted znodes in them.
    this.moveHand();
  }

  /** That many znodes may be dropped from now on, since a commit has them. */
  release(count: number): void {
    this.sweepSteps += SWEEP_STEPS + count;
  }

  /** Whether {@link shed} has more to do. */
  get isSweeping(): boolean {
    return this.sweepSteps > 0;
  }

  /**
   * Called between operations. Evicts znodes that were not read since the CLOCK hand last passed. Ends when the
   * estimate is below its bound, or when the hand has used up the steps that insertions have earned.
   */
  shed(): void {
    this.acls.shed();
    if (this.isOverfull) this.sweep();
    else this.sweepSteps = 0;
  }

  private get isOverfull(): boolean {
    return this.bytes > this.bytesMax || this.heapBytes - this.pinnedBytes > this.heapBytesMax;
  }

  /** The next znode, or undefined at the end of a round. */
  private moveHand(): Znode | undefined {
    const next = this.hand.next();
    if (next.done !== true) return next.value;
    this.hand = this.nodes.values();
    return undefined;
  }

  private sweep(): void {
    let steps = Math.min(this.sweepSteps, SWEEP_STEPS_MAX);
    this.sweepSteps -= steps;
    for (; steps > 0 && this.isOverfull; steps--) {
      const node = this.moveHand();
      if (node === undefined) continue;
      this.sweptInVain++;
      if (node.hot) {
        node.hot = false;
        continue;
      }
      if (node.flags !== 0 || node === this.root || this.isProposed(node)) continue;
      this.nodes.delete(keyOf(node.path));
      this.uncache(node);
      this.sweptInVain = 0;
    }
    // The hand has gone around twice and found nothing to evict. It now moves only for new insertions.
    if (this.sweptInVain <= 2 * this.nodes.size) return;
    this.sweptInVain = 0;
    this.sweepSteps = 0;
  }
}

function objectCostOf(node: Znode): number {
  return ZNODE_COST + 2 * node.path.length;
}

/** False if the parent shows that it has no such child. */
function mayBeStored(name: string, parent: Znode): boolean {
  if (parent.numChildren === 0) return false;
  // The key of a name that starts with NUL could be the key of a long name.
  if (name === "" || name.charCodeAt(0) === 0) return false;
  if (parent.children !== undefined && !parent.children.has(name)) return false;
  return (parent.childChanges?.get(name) ?? parent.childChangesCommitting?.get(name)) !== false;
}
