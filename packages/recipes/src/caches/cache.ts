/**
 * A part of the tree held in memory. A persistent watch reports what may have changed, reads fetch the current state,
 * and listeners are notified of the differences. The three caches are subclasses that differ in scope.
 *
 * **Invariant**: an older state of a znode never replaces a newer one. Each znode has at most one read in flight. A
 * change during a read causes another read, and a session's reads are answered in order.
 * **Invariant**: a change is emitted after it has been applied, and changes are emitted in the order in which they were
 * applied.
 */

import type { EventEmitter } from "node:events";
import {
  type Client,
  CoordinationError,
  type GapEvent,
  isCoordinationError,
  type OptionRules,
  rules,
  type SessionState,
  type Stat,
  type Watch,
  type WatchEvent,
} from "@rookery/client";
import { detached } from "../support/async-context.ts";
import { pause } from "../support/auto-reset-event.ts";
import { awaitCleanUp } from "../support/await-clean-up.ts";
import { expectedCodes, hasEnded, isInterruption, retryTransient } from "../support/calls.ts";
import { POSITIVE_INTEGER, syncResult } from "../support/checks.ts";
import { pagedListing } from "../support/children.ts";
import { Deferred } from "../support/deferred.ts";
import { type Changes, type ChangesOptions, Feed } from "../support/feed.ts";
import { backgroundEmitter } from "../support/listeners.ts";
import { notify, reportProblem } from "../support/notify.ts";
import { backoffMs, Recovery } from "../support/recovery.ts";
import { about, type WaitOptions, within } from "../support/waiting.ts";

export interface CachedNode {
  readonly path: string;
  /**
   * Undefined if data is not cached, or if there was no space for it in the cache. All readers share this buffer: do
   * not write to it.
   */
  readonly data: Buffer | undefined;
  /**
   * The Stat of the last read. Fields that a change of the data or the ACL does not touch (`pzxid`, `numChildren` …)
   * may be older.
   */
  readonly stat: Stat;
}

/**
 * A difference between a znode and its cached state. A znode that was deleted and created again is reported as two
 * changes.
 */
export type NodeChange =
  | { readonly type: "created"; readonly path: string; readonly node: CachedNode; readonly previous?: undefined }
  | { readonly type: "changed"; readonly path: string; readonly node: CachedNode; readonly previous: CachedNode }
  | { readonly type: "deleted"; readonly path: string; readonly node?: undefined; readonly previous: CachedNode };

/**
 * - `initialized`: everything has been read for the first time. The changes before this one report what was found.
 * - `resynchronized`: events may have been missed, and everything has been read again. The changes before this one are
 *   the differences.
 */
export type CacheChange =
  NodeChange | { readonly type: "initialized" } | { readonly type: "resynchronized"; readonly reason: ResyncReason };

/**
 * The reason of a watch's gap, or `overflow`: more than `nodesMax` znodes changed at a time; or `refused`: a znode that
 * could not be read is readable again.
 */
export type ResyncReason = Exclude<GapEvent["reason"], "closed"> | "refused";

/**
 * - `loading`: the first read of everything is not complete.
 * - `live`: a change is in the cache as soon as this session's server reports it.
 * - `stale`: there is no connection, or the cache is reading what it missed without one. What is cached may be old.
 * - `closed`: `close` was called, or the client was closed.
 * - `failed`: an error ended the cache. `ready` and the iterators throw it. What is cached stays and may be old.
 */
export type CacheState = "loading" | "live" | "stale" | "closed" | "failed";

export interface CacheOptions {
  /** Whether data is cached. False reads and holds only the Stats, and `data` is undefined. Default true. */
  readonly data?: boolean | undefined;
  /**
   * Decompresses the data, as the client's `get` does with this option. A znode with other data is cached without it,
   * and is reported as a `problem`. Default false.
   */
  readonly gzip?: boolean | undefined;
  /**
   * The bound for all cached data together, in bytes. Data that does not fit is left out until there is space. Data
   * that is cached already stays. When data is read later, the znode is reported as `changed`. Default: no bound.
   */
  readonly dataBytesMax?: number | undefined;
  /** The cache fails with `OVERLOADED` when there are more znodes than this. A positive integer, default 1_000_000. */
  readonly nodesMax?: number | undefined;
  /** How many reads are under way at a time. A positive integer, default 32. */
  readonly readsMax?: number | undefined;
}

export interface CacheEvents {
  /** The changes that the iterators get, emitted synchronously. */
  change: [change: CacheChange];
  /**
   * A znode could not be read, for example because of its ACL. It stays cached as it was seen last, and is tried again
   * after a backoff.
   */
  problem: [error: CoordinationError];
}

/** @internal Which znodes a kind of cache covers. */
export interface Scope {
  /** How many levels below the root are cached; 0 is the root alone. */
  readonly depthMax: number;
  /** Whether the root itself is cached. */
  readonly root: boolean;
  readonly include: ((path: string) => boolean) | undefined;
}

const NODES_MAX = 1_000_000;
const READS_MAX = 32;
/** How many znodes without cached data are checked each time that space is freed. */
const FILL_CHECKS_MAX = 64;

interface Entry {
  readonly node: CachedNode;
  /** The number of the last walk that saw the znode. */
  walk: number;
}

/** A read in flight. */
interface Read {
  /** Whether the read belongs to the walk, which needs the names of the children, too. */
  readonly isDeep: boolean;
  /**
   * True if the read began before the present walk. Its result may be older than what the walk finds, and is ignored.
   */
  isStale: boolean;
  /** Set if the znode changed during this read, and must be read again. True if its children must be read, too. */
  next: boolean | undefined;
}

export const CACHE_RULES: OptionRules<CacheOptions> = {
  data: rules.boolean,
  gzip: rules.boolean,
  dataBytesMax: rules.number(0),
  nodesMax: POSITIVE_INTEGER,
  readsMax: POSITIVE_INTEGER,
};

/** What the caches have in common. */
export abstract class Cache implements AsyncDisposable {
  readonly path: string;
  readonly events: EventEmitter<CacheEvents> = backgroundEmitter<CacheEvents>("A cache", {
    change: true,
    problem: true,
  });
  private readonly client: Client;
  private readonly scope: Scope;
  private readonly withData: boolean;
  private readonly gzip: boolean;
  private readonly dataBytesMax: number;
  private readonly nodesMax: number;
  private readonly readsMax: number;
  private readonly feed = new Feed<CacheChange>();
  private readonly initialized = new Deferred<void>();
  private readonly closing = new AbortController();
  private readonly entries = new Map<string, Entry>();
  /** The paths of the cached children of each parent, whether or not the parent itself is cached. */
  private readonly below = new Map<string, Set<string>>();
  /** The paths to read, in this order. True if the children must be read, too. */
  private readonly pending = new Map<string, boolean>();
  private order: IterableIterator<string> | undefined;
  private readonly reading = new Map<string, Read>();
  /** How many reads with children the present walk still waits for. */
  private walkLeft = 0;
  private walk = 0;
  private walkReason: ResyncReason = "reconnected";
  private wasInitialized = false;
  /** Whether `ready` has been called, so that its caller receives a failure. */
  private isAwaited = false;
  private dataBytes = 0;
  /** Znodes whose data did not fit, in the order in which they are retried. */
  private readonly leftOut = new Set<string>();
  /** Znodes whose last read has failed, in the order in which they are retried. */
  private readonly unread = new Set<string>();
  private isRetrying = false;
  private copy: ReadonlyMap<string, CachedNode> | undefined;
  private readonly watch: Promise<Watch | undefined>;
  private current: CacheState = "loading";

  /** @internal */
  protected constructor(client: Client, path: string, options: CacheOptions, scope: Scope) {
    const {
      data = true,
      dataBytesMax = Number.POSITIVE_INFINITY,
      nodesMax = NODES_MAX,
      readsMax = READS_MAX,
    } = options;
    this.client = client;
    this.path = path;
    this.scope = scope;
    this.withData = data;
    this.gzip = options.gzip ?? false;
    this.dataBytesMax = dataBytesMax;
    this.nodesMax = nodesMax;
    this.readsMax = readsMax;
    this.events.setMaxListeners(0);
    client.events.on("state", this.onState);
    this.watch = detached(() => this.open());
  }

  get state(): CacheState {
    return this.current;
  }

  /**
   * Resolves when everything has been read for the first time.
   *
   * @throws CoordinationError `TIMEOUT`, `ABORTED`: the cache itself goes on; `CLOSED`; the error that the cache failed
   *   with, for example `UNIMPLEMENTED` by servers before ZooKeeper 3.6, which have no persistent watches.
   */
  ready(options: WaitOptions = {}): Promise<void> {
    this.isAwaited = true;
    return within(about(this.client, "reading", this.path), options, this.initialized.promise);
  }

  /**
   * The changes from now on. The iterator ends when the cache or its client is closed, and throws the error that the
   * cache failed with. A reader that lags by more than `bufferMax` gets a `resync`, which stands for all changes that
   * it has missed.
   */
  changes(options: ChangesOptions = {}): Changes<CacheChange> {
    return this.feed.changes(options);
  }

  /**
   * Ends the cache at once. Resolves when the server has removed the watch, if there is a connection. What is cached
   * stays.
   */
  async close(): Promise<void> {
    this.end("closed");
    await this.unwatch();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  // ── What is cached ─────────────────────────────────────────────────────────────────────────────────────────

  protected nodeAt(path: string): CachedNode | undefined {
    return this.entries.get(path)?.node;
  }

  protected childrenAt(path: string): string[] {
    return [...(this.below.get(path) ?? [])];
  }

  protected get count(): number {
    return this.entries.size;
  }

  /** All cached znodes as they are now, by path. The same object while nothing changes. */
  protected copyNow(): ReadonlyMap<string, CachedNode> {
    this.copy ??= new Map([...this.entries].map(([path, { node }]) => [path, node]));
    return this.copy;
  }

  private apply(path: string, data: Buffer | undefined, stat: Stat): void {
    const previous = this.entries.get(path)?.node;
    const isComplete = previous?.data !== undefined || data === undefined;
    if (previous !== undefined && isSame(previous.stat, stat) && (isComplete || data.length > this.freeBytes)) {
      this.entries.set(path, { node: Object.freeze({ ...previous, stat }), walk: this.walk });
      this.copy = undefined;
      return;
    }
    // The znode was deleted and created again, so its old descendants were deleted first.
    if (previous !== undefined && previous.stat.czxid !== stat.czxid) this.remove(path);
    const before = this.entries.get(path)?.node;
    const kept = data !== undefined && data.length <= this.freeBytes + (before?.data?.length ?? 0) ? data : undefined;
    const node: CachedNode = Object.freeze({ path, data: kept, stat: Object.freeze(stat) });
    this.dataBytes += (kept?.length ?? 0) - (before?.data?.length ?? 0);
    if (before === undefined) {
      if (this.entries.size >= this.nodesMax) {
        this.end(
          "failed",
          new CoordinationError("OVERLOADED", `${this.path} has more than ${this.nodesMax} znodes`, { path }),
        );
        return;
      }
      this.index(path);
    }
    this.entries.set(path, { node, walk: this.walk });
    if (data !== undefined && kept === undefined) this.leftOut.add(path);
    else this.leftOut.delete(path);
    this.notify(
      before === undefined ? { type: "created", path, node } : { type: "changed", path, node, previous: before },
    );
    if ((kept?.length ?? 0) < (before?.data?.length ?? 0)) this.fillFreeBytes();
  }

  private get freeBytes(): number {
    return this.dataBytesMax - this.dataBytes;
  }

  /**
   * Reads data that was left out, as far as there is space. Data that does not fit after all waits for the next time.
   */
  private fillFreeBytes(): void {
    if (this.hasEnded) return;
    let { freeBytes } = this;
    let checksLeft = Math.min(this.leftOut.size, FILL_CHECKS_MAX);
    for (const path of this.leftOut) {
      if (freeBytes <= 0 || checksLeft-- === 0) return;
      const length = this.entries.get(path)?.node.stat.dataLength ?? 0;
      if (length <= freeBytes) {
        freeBytes -= length;
        this.want(path, false);
      }
      this.leftOut.delete(path);
      this.leftOut.add(path);
    }
  }

  /** Removes a znode and its descendants, descendants first. */
  private remove(path: string): void {
    for (const child of this.below.get(path) ?? []) this.remove(child);
    const previous = this.entries.get(path)?.node;
    if (previous === undefined) return;
    this.entries.delete(path);
    this.leftOut.delete(path);
    this.dataBytes -= previous.data?.length ?? 0;
    const parent = parentOf(path);
    const siblings = this.below.get(parent);
    siblings?.delete(path);
    if (siblings?.size === 0) this.below.delete(parent);
    this.notify({ type: "deleted", path, previous });
    if (previous.data !== undefined) this.fillFreeBytes();
  }

  private index(path: string): void {
    if (path === this.path) return;
    const parent = parentOf(path);
    const siblings = this.below.get(parent);
    if (siblings === undefined) this.below.set(parent, new Set([path]));
    else siblings.add(path);
  }

  private notify(change: CacheChange): void {
    this.copy = undefined;
    if (this.hasEnded) return;
    this.feed.put(change);
    notify(this.events, "change", change);
  }

  private get hasEnded(): boolean {
    return this.current === "closed" || this.current === "failed";
  }

  // ── What the watch says ────────────────────────────────────────────────────────────────────────────────────

  private async open(): Promise<Watch | undefined> {
    // Let the constructor end first, and let its caller add listeners.
    await undefined;
    const { client, path, scope, closing } = this;
    const onEvent = (event: WatchEvent) => detached(() => this.onEvent(event));
    const set = () => client.watch(path, { recursive: scope.depthMax > 0, onEvent });
    try {
      const watch = await new Recovery(client, this.reportProblem).run(closing.signal, set);
      // If the cache was closed while the watch was being set, `close` waits for the watch and ends it.
      if (!this.hasEnded) this.startWalk("reconnected");
      return watch;
    } catch (error) {
      this.fail(error);
      return undefined;
    }
  }

  /** Removes the watch. Without a connection this happens in the background, as soon as the watch has been set. */
  private async unwatch(): Promise<void> {
    const done = this.watch.then((watch) => watch?.close());
    if (this.client.state === "connected" || this.client.state === "read-only")
      await awaitCleanUp(this.client, `closing ${this.path}`, undefined, done);
    else done.catch(() => {});
  }

  private onEvent(event: WatchEvent): void {
    if (this.hasEnded) return;
    if (event.type === "gap") {
      if (event.reason === "closed") void this.onClientEnd();
      else this.startWalk(event.reason);
      return;
    }
    const { type, path } = event;
    if (type === "childrenChanged" || !this.covers(path)) return;
    // A read under way may find a state that is older than this event, so read again.
    if (type === "deleted" && !this.reading.has(path)) this.remove(path);
    else this.want(path, false);
  }

  /** Learns why the client has ended, from the error of a call. */
  private async onClientEnd(): Promise<void> {
    try {
      await this.client.exists(this.path);
    } catch (error) {
      this.fail(error);
    }
  }

  private readonly onState = (state: SessionState) => {
    // A gap follows as soon as the watch is set again.
    if (this.current === "live" && state !== "connected" && state !== "read-only") this.current = "stale";
  };

  private covers(path: string): boolean {
    const { scope } = this;
    if (path === this.path) return scope.root;
    const prefix = this.path === "/" ? "/" : `${this.path}/`;
    if (!path.startsWith(prefix)) return false;
    const names = path.slice(prefix.length).split("/");
    if (names.length > scope.depthMax) return false;
    if (scope.include === undefined) return true;
    let at = prefix.slice(0, -1);
    for (const name of names) {
      at += `/${name}`;
      if (!this.isIncluded(at)) return false;
    }
    return true;
  }

  /** The cache cannot know what it should hold if `include` fails, and so fails too. */
  private isIncluded(path: string): boolean {
    try {
      return Boolean(syncResult("The result of include", this.scope.include?.(path)));
    } catch (error) {
      this.fail(error);
      return false;
    }
  }

  private depthOf(path: string): number {
    if (path === this.path) return 0;
    return path.slice(this.path === "/" ? 0 : this.path.length).split("/").length - 1;
  }

  // ── Reading ────────────────────────────────────────────────────────────────────────────────────────────────

  /** Reads everything again. A znode that the walk has not seen by its end does not exist any more. */
  private startWalk(reason: ResyncReason): void {
    this.walk++;
    this.walkReason = reason;
    this.walkLeft = 0;
    for (const read of this.reading.values()) {
      read.isStale = true;
      read.next = undefined;
    }
    this.pending.clear();
    this.unread.clear();
    this.order = undefined;
    if (this.current === "live") this.current = "stale";
    this.want(this.path, true);
  }

  private want(path: string, deep: boolean): void {
    const read = this.reading.get(path);
    const known = read === undefined ? this.pending.get(path) : read.next;
    if (deep && known !== true) this.walkLeft++;
    const next = deep || known === true;
    if (read !== undefined) {
      read.next = next;
      return;
    }
    this.pending.set(path, next);
    // More reads are pending than `nodesMax`. Reading everything once is cheaper.
    if (!deep && this.pending.size > this.nodesMax) this.startWalk("overflow");
    else this.pump();
  }

  private pump(): void {
    while (this.reading.size < this.readsMax && this.pending.size > 0) {
      this.order ??= this.pending.keys();
      const { done, value } = this.order.next();
      if (done === true) {
        this.order = undefined;
        continue;
      }
      const read: Read = { isDeep: this.pending.get(value) === true, isStale: false, next: undefined };
      this.pending.delete(value);
      this.reading.set(value, read);
      void this.read(value, read);
    }
  }

  private async read(path: string, read: Read): Promise<void> {
    try {
      // Both requests are pipelined, in this order.
      const found = this.readNode(path);
      const listed = read.isDeep && this.depthOf(path) < this.scope.depthMax ? this.readChildren(path) : undefined;
      await Promise.all([found, listed]);
      if (!this.hasEnded && !read.isStale) this.onRead(path, read, await found, await listed);
    } catch (error) {
      if (!this.hasEnded && !read.isStale) this.onReadFailure(path, read, error);
    }
    this.reading.delete(path);
    if (this.hasEnded) return;
    if (read.next !== undefined) this.pending.set(path, read.next);
    this.pump();
  }

  private async readNode(path: string): Promise<{ readonly data?: Buffer; readonly stat: Stat } | undefined> {
    if (path === this.path && !this.scope.root) return undefined;
    const { signal } = this.closing;
    return this.retryOverloaded(async () => {
      try {
        if (this.withData) return await this.client.get(path, { gzip: this.gzip, signal, expectedCodes });
      } catch (error) {
        if (!this.gzip || !isCoordinationError(error, "MARSHALLING_ERROR")) throw error;
        this.reportProblem(error);
      }
      const stat = await this.client.exists(path, { signal });
      if (stat === undefined) throw new CoordinationError("NO_NODE", `${path}: there is no such znode`, { path });
      return { stat };
    });
  }

  private async readChildren(path: string): Promise<readonly string[]> {
    const { signal } = this.closing;
    // The watch reports the children that come or go between two pages.
    return this.retryOverloaded(async () => (await pagedListing(this.client, path, undefined, signal)).children);
  }

  /** Retries a call while the server is overloaded. After a broken connection, everything is read again anyway. */
  private retryOverloaded<T>(act: () => Promise<T>): Promise<T> {
    return retryTransient(this.client, this.closing.signal, act, (error) =>
      isCoordinationError(error, "TIMEOUT", "THROTTLED", "OVERLOADED"),
    );
  }

  private onRead(
    path: string,
    read: Read,
    found: { readonly data?: Buffer; readonly stat: Stat } | undefined,
    children: readonly string[] | undefined,
  ): void {
    if (found !== undefined) this.apply(path, found.data, found.stat);
    if (!read.isDeep || this.hasEnded) return;
    for (const name of children ?? []) {
      const child = path === "/" ? `/${name}` : `${path}/${name}`;
      if (this.covers(child)) this.want(child, true);
    }
    if (!this.hasEnded) this.onWalked();
  }

  private onReadFailure(path: string, read: Read, error: unknown): void {
    if (isCoordinationError(error, "NO_NODE")) this.remove(path);
    else {
      const isFirst = path === this.path && !this.wasInitialized;
      try {
        new Recovery(this.client, this.reportProblem, { isStarted: !isFirst }).onFailure(error, this.closing.signal);
      } catch {
        // If the client has ended, a gap follows.
        if (!hasEnded(this.client, error)) this.fail(error);
        return;
      }
      this.keep(path);
      this.unread.add(path);
      if (!this.isRetrying) void this.retryUnread();
      // The walk stays incomplete. The next connection or the retry starts another.
      if (isFirst || isInterruption(error)) return;
    }
    if (read.isDeep) this.onWalked();
  }

  /**
   * Tries the znodes whose read has failed, some at a time, since no event reports the end of a refusal. Once one can
   * be read, everything is: servers send no events for znodes that a client may not read.
   */
  private async retryUnread(): Promise<void> {
    const { unread, client, closing } = this;
    this.isRetrying = true;
    for (let failures = 0; unread.size > 0 && !this.hasEnded; failures++) {
      await pause(backoffMs(failures), closing.signal).catch(() => {});
      if (this.hasEnded || (client.state !== "connected" && client.state !== "read-only")) continue;
      const { walk } = this;
      const paths = [...unread].slice(0, this.readsMax);
      for (const path of paths) {
        if (unread.delete(path)) unread.add(path);
      }
      const results = await Promise.all(paths.map((path) => this.isReadable(path)));
      if (results.includes(true) && walk === this.walk && !this.hasEnded) this.startWalk("refused");
    }
    this.isRetrying = false;
  }

  private async isReadable(path: string): Promise<boolean> {
    try {
      await this.readNode(path);
      if (this.depthOf(path) < this.scope.depthMax) await this.readChildren(path);
      return true;
    } catch (error) {
      return isCoordinationError(error, "NO_NODE");
    }
  }

  private readonly reportProblem = (error: Error): void =>
    reportProblem(this.events as EventEmitter<{ problem: [unknown] }>, error, error);

  /** Marks a znode and all below it as seen. What cannot be read counts as unchanged. */
  private keep(path: string): void {
    const entry = this.entries.get(path);
    if (entry !== undefined) entry.walk = this.walk;
    for (const child of this.below.get(path) ?? []) this.keep(child);
  }

  private onWalked(): void {
    this.walkLeft--;
    if (this.walkLeft > 0) return;
    for (const [path, { walk }] of this.entries) {
      if (walk !== this.walk) this.remove(path);
    }
    const { state } = this.client;
    this.current = state === "connected" || state === "read-only" ? "live" : "stale";
    if (this.wasInitialized) {
      this.notify({ type: "resynchronized", reason: this.walkReason });
      return;
    }
    this.wasInitialized = true;
    this.notify({ type: "initialized" });
    this.initialized.resolve();
  }

  // ── End ────────────────────────────────────────────────────────────────────────────────────────────────────

  private fail(error: unknown): void {
    if (isCoordinationError(error, "CLOSED")) this.end("closed", error);
    else this.end("failed", error as Error);
  }

  private end(state: "closed" | "failed", error?: Error): void {
    if (this.hasEnded) return;
    this.current = state;
    this.client.events.off("state", this.onState);
    this.pending.clear();
    this.closing.abort(error);
    this.initialized.reject(error ?? new CoordinationError("CLOSED", `the cache of ${this.path} is closed`));
    this.feed.close(state === "failed" ? error : undefined, this.isAwaited && !this.wasInitialized);
    // If the server cannot be reached now, the watch ends with the connection.
    if (state === "failed") this.unwatch().catch(() => {});
  }
}

function isSame(one: Stat, other: Stat): boolean {
  return one.czxid === other.czxid && one.mzxid === other.mzxid;
}

/** The parent of a path. The root has none. */
function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/")) || "/";
}
