/**
 * The replicated state: what committed transactions do to znodes and sessions. Every member computes it from the same
 * transactions, byte for byte. The cache, the digest, the commits, the start and the other parts have files of their
 * own. The tree creates them, and delegates to them.
 */

import type { LogPosition, StateChange, StateSnapshot, StateStore } from "@rookery/storage";
import type { AclList } from "./acl.ts";
import { Children } from "./children/children.ts";
import { CreationOrders } from "./children/creation-order.ts";
import { type Listed, namesToRead } from "./children/listing.ts";
import { Listings } from "./children/listings.ts";
import { type PageStart, pageOf } from "./children/page.ts";
import { Tallies } from "./reads/tallies.ts";
import { measure, type Size, type Weight, weigh } from "./reads/weights.ts";
import type { TreeSession } from "./session.ts";
import { bootstrap, open } from "./start.ts";
import { endOf, Pace } from "./steps.ts";
import { AclRegister } from "./store/acl-register.ts";
import { BufferedStore } from "./store/buffered-store.ts";
import { ZnodeCache } from "./store/cache.ts";
import { ClosedSession, type PackedZnode } from "./store/closed-session.ts";
import { Commits } from "./store/commits.ts";
import { headerIn, Meta } from "./store/meta.ts";
import { holds, type Prefetch, prefetch, type Wanted } from "./store/prefetch.ts";
import { Scanner } from "./store/scanner.ts";
import { nodeKey, sessionValue } from "./store/schema.ts";
import { type RecordedDigest, StateDigest } from "./store/state-digest.ts";
import { TextSet } from "./text-keys.ts";
import { type WatchLimits, WatchManager } from "./watches.ts";
import { Collector } from "./writes/collector.ts";
import { countedBy, Quotas } from "./writes/quotas.ts";
import { KIND, type Kind, newWire, newWireIn, recordBytesOf, STAT, TOUCHED, writeHeader, Znode } from "./znode.ts";

/** How often a request may wait for the disk before it is answered over several time slices. */
const STALLS_AT_ONCE = 3;

/** A new znode with more data gets an object. Its bytes then cost more than the object does. */
const ROW_DATA_BYTES_MAX = 1024;

/** Orders of children by creation may take this share of `cacheBytesMax`. */
const ORDERS_SHARE = 1 / 8;

export interface TreeOptions {
  /** How much memory znodes may take that could be dropped, in estimated bytes. */
  readonly cacheBytesMax: number;
  /**
   * How much of that their objects, paths and names may take, which each full garbage collection must mark. With this
   * bound, a cache beyond a small size admits only znodes that are used repeatedly. None by default.
   */
  readonly cacheHeapBytesMax?: number;
  /**
   * How many names of children are held in memory per znode. If a znode has more, listing
   * reads the store. {@link CHILDREN_HELD_MAX} by default.
   */
  readonly childrenHeldMax?: number;
  /** How many bytes of encoded child lists are kept for their next reader. 32 MiB by default. */
  readonly replyCacheBytesMax?: number;
  /** How much long work does between two time slices, in znodes changed or read. {@link STEP} by default. */
  readonly step?: number;
  /** Limits for what clients watch. None by default. */
  readonly watches?: WatchLimits;
  /**
   * A monotonic clock, in milliseconds. With it, long work pauses after each read that has waited for the disk. No
   * result depends on it.
   */
  readonly clock?: () => number;
}

/** What a commit must write, and up to which transaction the state then reaches. */
export interface TreeCommit {
  readonly changes: readonly StateChange[];
  readonly applied: LogPosition;
}

/** This takes between half a millisecond and three, depending on the work. */
const STEP = 1000;
/** How many steps' worth of names are read from the store at once, even for a caller that could wait. */
const LISTED_AT_ONCE_STEPS = 16;
/** Held names are encoded in one time slice, so they must be few enough for that. */
const CHILDREN_HELD_MAX = LISTED_AT_ONCE_STEPS * STEP;
const REPLY_CACHE_BYTES_MAX = 32 << 20;

export class Tree {
  /** See {@link TreeOptions.step}. */
  readonly step: number;
  readonly watches: WatchManager;
  readonly sessions = new Map<bigint, TreeSession>();
  readonly quotas: Quotas;
  readonly openAcl: AclList;
  /** The last transaction that is applied as a whole. Only {@link advance} and {@link finish} change it. */
  applied: LogPosition;
  /**
   * Of all sessions that were ever created, the id with the highest number behind the server's byte, or 0n. It keeps a
   * clock that was set back from producing the same ids again.
   */
  lastSession = 0n;
  /** How many znodes exist. */
  nodeCount = 0;
  ephemeralCount = 0;
  /** Bytes of all paths and data. */
  dataBytes = 0;

  /** Counts of the subtrees that a client asked about, or that have a quota. */
  readonly tallies: Tallies;
  /** @internal */
  readonly creationOrders: CreationOrders;
  /** @internal */
  readonly listings: Listings;
  private readonly store: BufferedStore;
  private readonly acls: AclRegister;
  private readonly cache: ZnodeCache;
  private readonly commits: Commits;
  private readonly children: Children;
  private readonly collector: Collector;
  /** The transaction that is being applied. Equal to {@link applied} between transactions. */
  private at: LogPosition;
  private holders = 0;
  /** The work of {@link packingEphemerals}, and up to which entry the tree was applied then. */
  private packing:
    | { readonly index: number; readonly closed: ClosedSession; readonly steps: Iterator<undefined, void> }
    | undefined;
  private nextNodeId = 1;
  private readonly meta: Meta;
  private readonly digests = new StateDigest();

  constructor(store: StateStore, options: TreeOptions) {
    this.store = new BufferedStore(store);
    this.applied = store.applied;
    this.at = this.applied;
    this.step = options.step ?? STEP;
    this.watches = new WatchManager(options.watches);
    this.acls = new AclRegister(this.store, this.digests.sum);
    this.openAcl = this.acls.open;
    this.cache = new ZnodeCache(this.store, this.acls, this, options.cacheBytesMax);
    this.cache.heapBytesMax = options.cacheHeapBytesMax ?? Number.POSITIVE_INFINITY;
    if (options.clock !== undefined) this.cache.clock = options.clock;
    this.commits = new Commits(this.store, this.acls, this.cache, this.step);
    this.listings = new Listings(
      this.store,
      this.cache,
      this.step,
      options.replyCacheBytesMax ?? REPLY_CACHE_BYTES_MAX,
    );
    const heldMax = options.childrenHeldMax ?? CHILDREN_HELD_MAX;
    this.children = new Children(this.store, this.cache, this.commits, this.listings, heldMax);
    this.creationOrders = new CreationOrders(this, this.cache, options.cacheBytesMax * ORDERS_SHARE);
    this.collector = new Collector(this.store, this.cache, this.commits);
    this.quotas = new Quotas(this);
    this.tallies = new Tallies(
      store,
      () => this.scanner(),
      (path, snapshot) => this.commits.unstored(path, snapshot),
    );
    const header = headerIn(store);
    this.meta = new Meta(header === undefined ? undefined : this.store);
    const { acls, cache, commits, children, digests, sessions } = this;
    const parts = { store: this.store, acls, cache, commits, children, digests, sessions };
    const counters = header === undefined ? bootstrap(parts) : open(parts, header);
    this.nextNodeId = counters.nextNodeId;
    this.nodeCount = counters.nodeCount;
    this.ephemeralCount = counters.ephemeralCount;
    this.dataBytes = counters.dataBytes;
    this.lastSession = counters.lastSession;
    if (header !== undefined) this.quotas.load();
    this.digests.mark();
    this.digests.keepRecentFrom(this.applied);
  }

  /** Estimated bytes of all znodes in memory. */
  get cacheBytes(): number {
    return this.cache.bytes;
  }

  /** How much has been read from the store, as a measure of time. It only grows. */
  get fetchedBytes(): number {
    return this.cache.fetchedBytes;
  }

  /** Estimated bytes of the records, paths and ACL lists that no commit holds or is writing. */
  get dirtyBytes(): number {
    return this.commits.dirtyBytes;
  }

  // ── Lookup ─────────────────────────────────────────────────────────────────────────────────────────────────

  /** The znode at exactly this path, or undefined. The empty string is the root, as in ZooKeeper. */
  find(path: string): Znode | undefined {
    return this.cache.find(path);
  }

  /** Like {@link find}, for a reply that is written at once. A znode that is rarely read does not enter the cache. */
  read(path: string): Znode | undefined {
    return this.cache.read(path);
  }

  /**
   * Like {@link find}, but may return a placeholder. It carries what has been proposed for a path at which nothing
   * exists.
   */
  peek(path: string): Znode | undefined {
    return this.cache.peek(path);
  }

  /**
   * Like {@link peek}, for a path that is no slice of a longer string. The tree keeps it without a copy.
   * @internal
   */
  peekDecoded(path: string): Znode | undefined {
    return this.cache.peek(path, true);
  }

  /**
   * Like {@link peekDecoded}, for a caller that has looked up the path's parent.
   * @param slash - The last one in the path.
   * @internal
   */
  peekChild(parent: Znode, path: string, slash: number): Znode | undefined {
    return this.cache.peekChild(parent, path, slash);
  }

  /** @internal Whether the root has this child. Its data is not read. */
  hasTopLevel(name: string): boolean {
    return this.cache.hasTopLevel(name);
  }

  /** Makes a placeholder for a path that {@link peek} does not know. */
  placeholder(path: string, parent: Znode): Znode {
    return this.cache.placeholder(path, parent);
  }

  /** The names of the children, in no order. The set is the tree's own, so it must not be changed. */
  childrenOf(node: Znode): ReadonlySet<string> {
    return this.children.of(node);
  }

  /** A child of the znode at `path`. If it is not in memory, it is read past the cache. */
  visitChild(path: string, name: string): Znode | undefined {
    const parent = this.cache.find(path);
    const child = parent && this.cache.visit(path === "/" ? `/${name}` : `${path}/${name}`, name, parent);
    return child?.exists === true ? child : undefined;
  }

  /** Reports each child that is created or deleted at `path`, until the function that is returned is called. */
  followChildren(path: string, changed: (name: string) => void): () => void {
    return this.listings.follow(path, changed);
  }

  /** @internal Holds the names of a short list in memory, where {@link pageOf} finds them fastest. */
  holdShortList(node: Znode): void {
    this.children.holdWhileShort(node, this.step);
  }

  /** Some of the children's names, in a lasting order (see {@link pageOf}). */
  pageOf(node: Znode, start: PageStart, limit: number): readonly string[] {
    return pageOf(this.store, node, start, limit);
  }

  /**
   * Brings a page's names into the page cache, so that {@link pageOf} need not wait for the disk. It yields only if it
   * has waited.
   */
  *fetchingPage(node: Znode, start: PageStart, limit: number): Generator<undefined, void> {
    yield* this.listings.fetchingPage(node, start, limit, false);
  }

  private scanner(rowsPerStep = this.step): Scanner {
    return new Scanner(rowsPerStep, this.cache.clock);
  }

  /**
   * Whether the names must be read from the store, and are too many or too slow for a time slice. In that case
   * {@link listing} reads them. Otherwise they have been fetched for {@link childrenOf}.
   * @param before - How many names have been read in this time slice already.
   */
  isLongList(node: Znode, before = 0): boolean {
    const names = namesToRead(node);
    return names > 0 && (before + names > LISTED_AT_ONCE_STEPS * this.step || !this.children.fetchAtOnce(node));
  }

  /** The names of all children as of the last step, in the wire's form. Undefined if the znode is gone by then. */
  listing(node: Znode): Generator<undefined, Listed | undefined> {
    return this.listings.reading(node);
  }

  /**
   * Like {@link listing}, for several znodes by their paths, all as of the last step. Short lists and znodes that are
   * gone are left out, and so is everything after more than `bytesMax`.
   */
  listingAll(paths: Iterable<string>, bytesMax: number): Generator<undefined, ReadonlyMap<string, Listed>> {
    return this.listings.readingAll(paths, bytesMax);
  }

  /**
   * Like {@link countDescendants}, but undefined when that is too much for a time slice. In that case
   * {@link Tallies.counting} finds it.
   */
  countAtOnce(node: Znode): number | undefined {
    if (node === this.cache.root) return this.nodeCount - 1;
    const known = this.tallies.get(node.path);
    if (known !== undefined) return known.count;
    return node.numChildren === 0 ? 0 : undefined;
  }

  /** How many znodes lie below `node`, without itself. */
  countDescendants(node: Znode): number {
    const known = this.countAtOnce(node);
    if (known !== undefined) return known;
    let count = 0;
    this.visitDescendants(node, () => {
      count++;
    });
    return count;
  }

  /**
   * Visits every znode below `node`. Those that are not in memory are read past the cache, since a count must not empty
   * it.
   */
  visitDescendants(node: Znode, visit: (descendant: Znode) => void): void {
    const waiting: Znode[] = [node];
    for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
      if (next.numChildren === 0) continue;
      const prefix = next.path === "/" ? "/" : `${next.path}/`;
      for (const name of this.childrenOf(next)) {
        const path = prefix + name;
        const child = this.cache.visit(path, name, next);
        if (child === undefined || !child.exists) throw new Error(`${path} is listed and absent`);
        visit(child);
        waiting.push(child);
      }
    }
  }

  /**
   * The heaviest subtrees, at most `count` of them. Each step does a part of the walk, and sees the last commit. A
   * snapshot would be exact, but would pin pages just when the disk is full.
   */
  heaviest(count: number): Generator<undefined, readonly Weight[]> {
    return weigh(this.store.committed, this.scanner(), count);
  }

  /** The znodes with the most data, at most `count` of them. It walks as {@link heaviest} does. */
  largest(count: number): Generator<undefined, readonly Size[]> {
    return measure(this.store.committed, this.scanner(), count);
  }

  /** Paths of containers and TTL nodes that may be removed at `nowMs`, at most `limit` of them. */
  collectable(nowMs: number, containerNeverUsedMs: number, limit: number): string[] {
    return endOf(this.collecting(nowMs, containerNeverUsedMs, limit));
  }

  /**
   * Like {@link collectable}, one part per step. What is applied between the steps may leave paths in it that must
   * stay.
   */
  collecting(nowMs: number, containerNeverUsedMs: number, limit: number): Generator<undefined, string[]> {
    return this.collector.collecting(nowMs, containerNeverUsedMs, limit, this.step);
  }

  /** Whether a znode that {@link collectable} found a while ago may still be removed. */
  mayCollect(node: Znode, nowMs: number): boolean {
    return this.collector.mayCollect(node, nowMs);
  }

  /** Whether `test` holds for every distinct ACL in the tree. It is false if there are more than `limit`. */
  everyAcl(test: (list: AclList) => boolean, limit: number): boolean {
    return this.acls.every(test, limit);
  }

  /** Grows whenever a znode gets an ACL that no other znode has. */
  get aclGeneration(): number {
    return this.acls.nextId;
  }

  /**
   * The registered list with these bytes. Without one, a new list is registered with a new id. Empty bytes mean the
   * open list.
   */
  aclOf(bytes: Uint8Array): AclList {
    return this.acls.of(bytes);
  }

  /**
   * The registered list with these bytes, or one that is not registered. A proposal must not take an id, since it may
   * fail.
   */
  proposedAcl(bytes: Uint8Array): AclList {
    return this.acls.proposed(bytes);
  }

  /** True while an answer that takes several time slices must see one state. Meanwhile nothing may be applied. */
  get isHeld(): boolean {
    return this.holders > 0;
  }

  /** Takes the steps while {@link isHeld} is true. */
  *holding<T>(steps: Generator<undefined, T>): Generator<undefined, T> {
    this.holders++;
    try {
      return yield* steps;
    } finally {
      this.holders--;
    }
  }

  /** Reads these znodes into memory, so that {@link holding} need not wait for the store. */
  *fetching(paths: Iterable<string>): Generator<undefined, void> {
    const pace = new Pace(this.step, this);
    for (const path of paths) {
      this.shed();
      this.find(path);
      if (pace.isStep()) yield;
    }
  }

  /**
   * Reads the ephemerals of a session past the cache, for {@link closingInBulk} in the next transaction. The tree may be
   * read between the steps, but nothing may be applied. Another call continues where this one was left.
   * @internal
   */
  *packingEphemerals(session: TreeSession): Generator<undefined, ClosedSession> {
    const { index } = this.applied;
    if (this.packing?.index !== index || this.packing.closed.id !== session.id) {
      const closed = new ClosedSession(session.id);
      this.packing = { index, closed, steps: this.readingInto(closed, session) };
    }
    const { closed, steps } = this.packing;
    while (steps.next().done !== true) yield;
    return closed;
  }

  private *readingInto(closed: ClosedSession, { id, ephemerals }: TreeSession): Generator<undefined, void> {
    this.settle();
    const pace = new Pace(this.step, this);
    for (const path of ephemerals) {
      const node = this.cache.visit(path, nameOf(path), this.existing(parentOf(path)));
      if (node?.exists !== true || node.owner !== id) throw new Error(`${path} is no ephemeral of its session ${id}`);
      closed.add(node);
      if (!pace.isStep()) continue;
      yield;
      this.shed();
    }
  }

  /** Whether reads of the store have lately blocked on a slow disk. Callers should {@link prefetch} then. */
  get isCold(): boolean {
    return this.store.committed.isCold === true;
  }

  /** Whether these znodes can be read without the store. */
  holds(wanted: readonly Wanted[]): boolean {
    return holds(this.store, this.cache, wanted);
  }

  /** Resolves when these znodes can be read without waiting for the disk. */
  prefetch(wanted: readonly Wanted[], job: Prefetch): Promise<void> {
    return prefetch(this.store, this.cache, wanted, job);
  }

  /**
   * Reads znodes into the cache within this time slice. Gives up, and returns false, if that keeps waiting for the
   * disk.
   */
  fetchesAtOnce(paths: readonly string[]): boolean {
    const stallsMax = this.cache.stalls + STALLS_AT_ONCE;
    for (const path of paths) {
      this.find(path);
      if (this.cache.stalls >= stallsMax) return false;
    }
    return true;
  }

  // ── Changes: called only by apply, for committed transactions ──────────────────────────────────────────────

  /**
   * Goes on to the next entry of the log. For an entry that is no transaction, such as the start of an epoch, there is
   * nothing else to apply. Throws when an entry was left out, or when the zxid is not above the one before.
   */
  advance(position: LogPosition): void {
    this.begin(position);
    this.finish();
  }

  /** Begins a transaction. Until {@link finish}, only the code that applies it may read the tree. */
  begin(position: LogPosition): void {
    if (this.busy) throw new Error(`entry ${position.index} applied in the middle of ${this.at.index}`);
    const { index, epoch, counter } = this.applied;
    if (position.index !== index + 1) throw new Error(`entry ${position.index} applied after ${index}`);
    if (position.epoch < epoch || (position.epoch === epoch && position.counter <= counter))
      throw new Error(`zxid ${position.epoch}/${position.counter} applied after ${epoch}/${counter}`);
    this.settle();
    this.shed();
    this.at = position;
  }

  /**
   * Called between two time slices of a transaction. It brings the digest up to date, so that this work is not left for
   * the end.
   */
  rest(): void {
    this.settle();
  }

  finish(): void {
    this.applied = this.at;
  }

  /**
   * True while a transaction has begun and is not applied as a whole. Meanwhile reads, prepares and commits are
   * forbidden.
   */
  get busy(): boolean {
    return this.at !== this.applied;
  }

  /**
   * A small persistent znode becomes a row of the store at once, and gets an object in the cache only when it is read
   * or changed. So the znode that is returned is to be read at once, and not kept.
   */
  createNode(
    path: string,
    data: Uint8Array | null | undefined,
    acl: AclList,
    kind: Kind,
    owner: bigint,
    ttlMs: number,
    parentCversion: number,
    timeMs: number,
  ): Znode {
    const { epoch, counter } = this.at;
    const parent = this.existing(parentOf(path));
    const name = nameOf(path);
    const { key, longName } = nodeKey(parent.id, name);
    const held = this.cache.held(path);
    if (held?.exists ?? this.store.buffered(key) != null) throw new Error(`create of ${path}, which exists`);
    const session = kind === KIND.ephemeral ? this.sessions.get(owner) : undefined;
    if (kind === KIND.ephemeral && session === undefined)
      throw new Error(`create of ${path} by session ${owner}, which is absent at index ${this.at.index}`);
    const dataBytes = data?.length ?? 0;
    // The znode that shows a quota's usage gets other data at once, and a row never changes.
    // mutation: usage-is-no-row
    const fitsRow = dataBytes <= ROW_DATA_BYTES_MAX && longName === undefined && countedBy(path) === undefined;
    const isRow = fitsRow && this.mayBeRow(kind, held);
    const record = isRow ? this.store.rows.create(key, recordBytesOf(dataBytes)) : undefined;
    const node = isRow ? new Znode(path, name, parent.id, acl) : this.slotFor(path, parent, held);
    this.touch(parent);
    node.exists = true;
    node.id = this.nextNodeId++;
    node.wire = record === undefined ? newWire(data) : newWireIn(record, data);
    node.dataHash = undefined;
    this.cache.setAcl(node, acl);
    node.kind = kind;
    node.owner = kind === KIND.ephemeral ? owner : 0n;
    node.ttlMs = kind === KIND.ttl ? ttlMs : 0;
    node.storedCversion = 0;
    node.children = undefined;
    node.writeZxid(STAT.czxid, epoch, counter);
    node.writeZxid(STAT.mzxid, epoch, counter);
    node.writeZxid(STAT.pzxid, epoch, counter);
    node.writeTime(STAT.ctime, timeMs);
    node.writeTime(STAT.mtime, timeMs);
    if (session !== undefined) {
      node.wire.writeBigInt64BE(owner, node.stat + STAT.ephemeralOwner);
      session.ephemerals.add(path);
      this.ephemeralCount++;
    }
    this.acls.use(acl, 1);
    this.nodeCount++;
    this.dataBytes += path.length + dataBytes;
    if (this.tallies.inUse) this.tallies.charge(path, 1, dataBytes);
    if (record === undefined) {
      this.commits.grow(node, node.wire.length);
      this.commits.mark(node);
      this.cache.recost(node);
    } else {
      writeHeader(record, node, acl.id, 0, 0);
      this.digests.countRow(node, 1);
      this.commits.markRow(parent, 1, dataBytes);
      if (held !== undefined) this.cache.forget(held);
    }

    parent.storedCversion = parentCversion;
    this.children.onChanged(parent, name, true, isRow);
    parent.writeZxid(STAT.pzxid, epoch, counter);
    this.quotas.onCreated(node, parent);
    this.watches.onCreated(path, parent.path, acl, parent.acl, epoch, counter);
    return node;
  }

  /** Whether a create or delete may go straight to the memtable. Other kinds of znodes have rows in other tables too. */
  private mayBeRow(kind: Kind, held: Znode | undefined): boolean {
    return kind === KIND.persistent && !this.store.rows.isFull && this.isSettled(held);
  }

  /** An object must stay while it has an uncommitted change, or carries a later proposal. */
  private isSettled(held: Znode | undefined): boolean {
    // mutation: row-needs-settled-znode
    return held === undefined || (held.flags === 0 && (held.speculation?.index ?? 0) <= this.at.index);
  }

  /** The cached object for a znode that is about to be created. */
  private slotFor(path: string, parent: Znode, held: Znode | undefined): Znode {
    let slot = held ?? this.placeholder(path, parent);
    if (slot.parentId !== parent.id) {
      // The placeholder was made before its present parent existed. With the old parent's id, its key would be wrong.
      this.cache.uncache(slot);
      const { speculation } = slot;
      slot = this.placeholder(path, parent);
      slot.speculation = speculation;
    }
    this.touch(slot);
    return slot;
  }

  deleteNode(path: string): void {
    const node = this.existing(path, true);
    if (node.numChildren !== 0) throw new Error(`delete of ${path}, which has children`);
    this.quotas.onDeleting(path, node.dataLength);
    this.deleteObject(node);
  }

  private deleteObject(node: Znode): void {
    const { path } = node;
    const parent = this.existing(parentOf(path));
    const isRow = this.mayBeRow(node.kind, node);
    if (isRow) {
      this.digests.countRow(node, -1);
      this.commits.markRow(parent, -1, node.dataLength);
      this.store.rows.delete(nodeKey(parent.id, node.name).key);
      this.cache.forget(node);
    } else {
      this.touch(node);
      this.commits.mark(node);
    }
    node.exists = false;
    node.children = undefined;
    node.childChanges = undefined;
    node.childChangesCommitting = undefined;
    if (node.kind === KIND.ephemeral) {
      this.sessions.get(node.owner)?.ephemerals.delete(path);
      this.ephemeralCount--;
    }
    this.unlink(path, node.name, parent, node.acl, node.dataLength, isRow);
  }

  /**
   * Ends a session and deletes all its ephemerals. Those that the store has as they are get no object. The session's set
   * of paths stays as it is.
   * @param isStep - Counts a delete, and returns whether a step is full.
   * @internal
   */
  *closingInBulk(session: TreeSession, isStep: () => boolean): Generator<undefined, void> {
    const closed = yield* this.packingEphemerals(session);
    this.closeSession(session.id);
    this.store.close(closed);
    const znodes = closed.znodes();
    for (const path of session.ephemerals) {
      const packed = znodes.next().value as PackedZnode;
      const held = this.cache.held(path);
      this.quotas.onDeleting(path, packed.dataLength);
      if (held === undefined || this.isSettled(held)) this.deletePacked(path, packed, held);
      else this.deleteObject(held);
      if (!isStep()) continue;
      this.settle();
      yield;
    }
    this.packing = undefined;
  }

  /** @internal Whether a large session's ephemerals are being read or deleted. Nothing else is applied meanwhile. */
  get isClosingInBulk(): boolean {
    return this.packing !== undefined;
  }

  private deletePacked(path: string, packed: PackedZnode, held: Znode | undefined): void {
    const { aclId, dataLength } = packed;
    const parent = this.existing(parentOf(path));
    this.digests.sum.countNode(packed, -1);
    this.commits.markRow(parent, -1, dataLength);
    if (held !== undefined) {
      this.cache.forget(held);
      held.exists = false;
    }
    this.ephemeralCount--;
    this.unlink(path, nameOf(path), parent, this.acls.fetch(aclId), dataLength, true);
  }

  /** What a delete changes apart from the znode itself. */
  private unlink(path: string, name: string, parent: Znode, acl: AclList, dataLength: number, isRow: boolean): void {
    const { epoch, counter } = this.at;
    this.touch(parent);
    this.nodeCount--;
    this.dataBytes -= path.length + dataLength;
    if (this.tallies.inUse) this.tallies.charge(path, -1, -dataLength);
    this.acls.use(acl, -1);
    this.children.onChanged(parent, name, false, isRow);
    parent.writeZxid(STAT.pzxid, epoch, counter);
    this.watches.onDeleted(path, parent.path, acl, parent.acl, epoch, counter);
  }

  setData(path: string, data: Uint8Array | null | undefined, version: number, timeMs: number): Znode {
    const { epoch, counter } = this.at;
    const node = this.existing(path, true);
    const before = node.dataLength;
    this.touch(node);
    node.replaceData(data);
    node.writeZxid(STAT.mzxid, epoch, counter);
    node.writeTime(STAT.mtime, timeMs);
    node.writeInt(STAT.version, version);
    const grown = node.dataLength - before;
    if (grown !== 0) {
      this.dataBytes += grown;
      if (this.tallies.inUse) this.tallies.charge(path, 0, grown);
      this.cache.recost(node);
      this.commits.grow(node, grown);
    }
    this.commits.mark(node);
    this.quotas.onDataSet(node, grown);
    this.watches.onDataChanged(path, node.acl, epoch, counter);
    return node;
  }

  setAcl(path: string, acl: AclList, aversion: number, unconfirmed = false): Znode {
    const node = this.existing(path);
    if (unconfirmed) this.meta.unconfirmedRoot.set(aversion);
    this.touch(node);
    this.acls.use(node.acl, -1);
    this.acls.use(acl, 1);
    this.cache.setAcl(node, acl);
    node.writeInt(STAT.aversion, aversion);
    this.commits.mark(node);
    return node;
  }

  /**
   * Whether the root's ACL was last set by a client that was no operator. The ACL applies like any other, but it names
   * no operators. One that came from ZooKeeper or from an earlier release counts as an operator's.
   */
  get isRootUnconfirmed(): boolean {
    return this.cache.root.aversion === this.meta.unconfirmedRoot.value;
  }

  /** Replaces data without a new version or time, and without an event. Only quota usage does so. */
  refreshData(node: Znode, data: Uint8Array): void {
    this.dataBytes += data.length - node.dataLength;
    if (this.tallies.inUse) this.tallies.charge(node.path, 0, data.length - node.dataLength);
    this.touch(node);
    node.replaceData(data);
    this.commits.mark(node);
    this.cache.recost(node);
  }

  /**
   * Creates a session. If the session exists, only its timeout changes. That happens when two servers make the same
   * local session a global one. Source: ZooKeeper 3.9, LearnerSessionTracker.commitSession.
   */
  createSession(id: bigint, timeoutMs: number, passwordHash?: Uint8Array): void {
    let session = this.sessions.get(id);
    if (session === undefined) {
      if (BigInt.asUintN(56, id) >= BigInt.asUintN(56, this.lastSession)) this.lastSession = id;
      session = {
        id,
        timeoutMs,
        passwordHash: passwordHash && Uint8Array.from(passwordHash),
        ephemerals: new TextSet(),
      };
      this.sessions.set(id, session);
    } else {
      this.digests.sum.countSession(id, session.timeoutMs, -1);
      session.timeoutMs = timeoutMs;
    }
    this.digests.sum.countSession(id, timeoutMs, 1);
    this.commits.markSession(id, sessionValue(timeoutMs, session.passwordHash));
  }

  closeSession(id: bigint): void {
    const session = this.sessions.get(id);
    if (session === undefined) return;
    this.digests.sum.countSession(id, session.timeoutMs, -1);
    this.sessions.delete(id);
    this.commits.markSession(id, undefined);
  }

  /**
   * What consensus keeps with the state, as of the last commit or the last {@link setConsensus}. Empty if there never
   * was anything.
   */
  get consensus(): Uint8Array {
    return this.meta.consensus.value;
  }

  /** The bytes go with the next commit. They belong to the tree from now on. */
  setConsensus(bytes: Uint8Array): void {
    this.meta.consensus.set(bytes);
  }

  /** Who belongs to the ensemble, in the form of the caller. Undefined unless a reconfiguration has set it. */
  get members(): Uint8Array | undefined {
    return this.meta.members.value;
  }

  /** The bytes go with the next commit. They belong to the tree from now on. Undefined takes them out of the state. */
  setMembers(bytes: Uint8Array | undefined): void {
    this.meta.members.set(bytes);
  }

  /** The format of the ensemble's data and messages. Undefined in old data, until a leader has logged it. */
  get format(): number | undefined {
    return this.meta.format.value;
  }

  /** It is stored with the next commit. */
  setFormat(format: number): void {
    this.meta.format.set(format);
  }

  /**
   * The members that the start of an epoch has recorded, in the caller's encoding. Undefined if no epoch has.
   */
  get epochMembers(): Uint8Array | undefined {
    return this.meta.epochMembers.value;
  }

  /** The bytes go with the next commit. They belong to the tree from now on. */
  setEpochMembers(bytes: Uint8Array): void {
    this.meta.epochMembers.set(bytes);
  }

  /** What tells the epochs apart from those of a copy, in the caller's encoding. */
  get marks(): Uint8Array | undefined {
    return this.meta.marks.value;
  }

  /** The bytes go with the next commit. They belong to the tree from now on. */
  setMarks(bytes: Uint8Array): void {
    this.meta.marks.set(bytes);
  }

  /** The longest lease that a leader may give, in milliseconds. Undefined until a leader has logged it. */
  get leaseMs(): number | undefined {
    return this.meta.leaseMs.value;
  }

  /** It is stored with the next commit. */
  setLeaseMs(ms: number): void {
    this.meta.leaseMs.set(ms);
  }

  /** Whether this is the state of a new disk which has never caught up. */
  get isFilling(): boolean {
    return this.meta.isFilling.value;
  }

  /** It is stored with the next commit. */
  setFilling(isFilling: boolean): void {
    if (isFilling !== this.isFilling) this.meta.isFilling.set(isFilling);
  }

  private existing(path: string, isDecoded = false): Znode {
    const node = this.cache.find(path, isDecoded);
    if (node === undefined)
      throw new Error(`a committed transaction names ${path}, which is absent at index ${this.at.index}`);
    return node;
  }

  // ── Digest ─────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * The digest of the applied state, from 0 to 2^53 − 1. At the same index it is the same on every member. Undefined
   * for a state that was written without a digest, until {@link recount} is done.
   */
  get digest(): number | undefined {
    if (this.busy) return this.digestOf(this.applied.index);
    this.settle();
    return this.digests.known?.value;
  }

  /**
   * The digest as of an entry of the log. It is known for the last 1,024 applied entries, but for none from
   * before the tree was opened or its digest became known.
   */
  digestOf(index: number): number | undefined {
    this.settle();
    return this.digests.of(index, this.applied);
  }

  /** The digests as of every 128th zxid applied since the tree was opened, oldest first, at most 1,024. */
  get digestLog(): readonly RecordedDigest[] {
    this.settle();
    return this.digests.log;
  }

  /**
   * Finds the digest of a state that was written without one. Each call of the generator does one step, and the tree
   * continues meanwhile. The caller closes the snapshot when the generator is done or given up.
   * @param snapshot - A snapshot of this tree's store, taken while no commit was in flight. Throws for any other.
   */
  *recount(snapshot: StateSnapshot, rowsPerStep = 1000, onZnode?: () => void): Generator<undefined, void> {
    if (snapshot.applied.index !== this.commits.index)
      throw new Error(
        `a snapshot at index ${snapshot.applied.index} is not that of the commit at ${this.commits.index}`,
      );
    yield* this.digests.recount(snapshot, this.scanner(rowsPerStep), onZnode);
    this.digests.keepRecentFrom(this.applied);
  }

  /**
   * Must be called before a znode changes. It makes sure that the old hash is known, and that the digest will count the
   * znode again. If a commit is being taken, it records the znode there as it was.
   */
  private touch(node: Znode): void {
    if ((node.flags & TOUCHED) !== 0) return;
    this.commits.beforeChange(node);
    this.digests.touch(node);
  }

  private settle(): void {
    this.digests.settle(this.applied);
  }

  // ── Commits ────────────────────────────────────────────────────────────────────────────────────────────────

  /** How many changed znodes no commit holds or is writing. */
  get dirtyCount(): number {
    return this.commits.dirtyCount;
  }

  /** How many of them a replay of the log may have to read from the store. That leaves out small new znodes. */
  get dirtyStoredCount(): number {
    return this.commits.dirtyStoredCount;
  }

  /** @internal How many of them are objects, and not rows of the memtable. */
  get dirtyObjectCount(): number {
    return this.commits.dirtyObjectCount;
  }

  /** Up to which entry the commit that was taken last has the state. The store may not have that commit yet. */
  get commitIndex(): number {
    return this.commits.index;
  }

  /** Takes everything that changed since the last commit. {@link commitDone} must have been called for that one. */
  takeCommit(): TreeCommit {
    return endOf(this.takingCommit());
  }

  /**
   * Like {@link takeCommit}, one part per step. The commit has the state as of the first step, whatever is applied
   * meanwhile.
   */
  *takingCommit(): Generator<undefined, TreeCommit> {
    if (this.commits.isInFlight) throw new Error("a commit is in flight");
    if (this.busy) throw new Error(`a commit in the middle of entry ${this.at.index}`);
    this.settle();
    const { applied, nextNodeId, nodeCount, ephemeralCount, dataBytes, lastSession } = this;
    const counters = { nextNodeId, nodeCount, ephemeralCount, dataBytes, lastSession };
    const meta = this.meta.take({ counters, nextAclId: this.acls.nextId, digest: this.digests.known });
    this.digests.mark();
    return { changes: yield* this.commits.taking(applied.index, meta), applied };
  }

  /** Must be called when the commit taken last is durable and visible in the store. */
  commitDone(): void {
    endOf(this.endingCommit());
  }

  /** Like {@link commitDone}, one part per step. The next commit must wait for the last step. */
  *endingCommit(): Generator<undefined, void> {
    yield* this.commits.ending();
    for (this.shed(); this.cache.isSweeping; this.shed()) yield;
  }

  /**
   * Called between operations. Evicts znodes that were not read since the CLOCK hand last passed. Ends when the
   * estimate is below its bound, or when the hand has used up the steps that insertions have earned.
   */
  shed(): void {
    this.cache.shed();
  }

  /** Changes the limits of {@link TreeOptions}. The caches shrink as they are used. */
  resize(cacheBytesMax: number, replyCacheBytesMax: number): void {
    this.cache.bytesMax = cacheBytesMax;
    this.creationOrders.bytesMax = cacheBytesMax * ORDERS_SHARE;
    this.listings.kept.bytesMax = replyCacheBytesMax;
  }
}

function nameOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

export function parentOf(path: string): string {
  const slash = path.lastIndexOf("/");
  return slash <= 0 ? "/" : path.slice(0, slash);
}
