/**
 * Knows which client watches which path, sends the events, and decides who gets the memory for watches. A one-shot
 * watch is removed when it fires. Source of the trigger rules: ZooKeeper 3.9, DataTree and WatchManager.
 *
 * ZooKeeper has one table for data and one for children. Here a watcher has one entry per path, with all its modes. The
 * counts are still ZooKeeper's: a registration is a watcher at a path in one of those tables.
 */
import { EventType, WatcherType } from "@rookery/protocol/internal";
import type { AclList } from "./acl.ts";
import { cutAt, Prefixes } from "./prefixes.ts";
import { idsOf, modesOf, NO_ENTRIES, snapshotOf } from "./watch-entries.ts";
import { type Holder, INDEX_BYTES_MAX, type WatchedPath, WatchIndex } from "./watch-index.ts";

const DATA = 1;
const CHILD = 2;
const PERSISTENT = 4;
const RECURSIVE = 8;
const DATA_TABLE = DATA | PERSISTENT | RECURSIVE;
const CHILD_TABLE = CHILD | PERSISTENT;
const ANY = DATA_TABLE | CHILD_TABLE;

const MODES_OF_TYPE: ReadonlyMap<number, number> = new Map([
  [WatcherType.Children, CHILD],
  [WatcherType.Data, DATA],
  [WatcherType.Any, ANY],
  [WatcherType.Persistent, PERSISTENT],
  [WatcherType.PersistentRecursive, RECURSIVE],
]);

/** A client's connection, as far as watches are concerned. */
export interface Watcher {
  /**
   * Sends an event. `acl` is the list of the znode whose READ permission decides whether the client may get the event.
   */
  notify(type: number, path: string, epoch: number, counter: number, acl: AclList): void;
  /** Called when a request of the watcher is refused, or a part of it. */
  refused?(bound: ReadBound): void;
  /**
   * Whether the watcher's own limits allow so many more registrations. `isRestored`: it had them before a reconnect.
   */
  mayWatch?(count: number, isRestored: boolean): boolean;
}

/** The bounds at which a read is refused. */
export type ReadBound = "watchBytesMax" | "watchesPerConnection" | "multiReadBytes" | "longReplyBytesMax";

/** How much a member lets its clients register. */
export interface WatchLimits {
  /** The memory of all registrations, in bytes. */
  readonly bytesMax: number;
  /** How many registrations one watcher may have. */
  readonly perWatcherMax: number;
  /**
   * Called for the largest holder when a smaller one needs its memory. It must end the watcher's connection and have
   * its watches forgotten. Without this function, the smaller one is refused.
   */
  evict?(watcher: Watcher, bytes: number): void;
}

const NO_LIMITS: WatchLimits = { bytesMax: Number.POSITIVE_INFINITY, perWatcherMax: Number.POSITIVE_INFINITY };
/**
 * The part of `bytesMax` that is kept for restored watches, for those that replace fired ones, and for watchers that
 * hold at most half of what the largest does.
 */
const RESERVE = 1 / 8;
/** By how much of `bytesMax` the watches of closed connections may exceed it, until they are forgotten. */
const OVERDRAFT = 1 / 4;
/** How many registrations are forgotten per step. */
const FORGOTTEN_PER_STEP = 2000;

/** How many watchers the events reached, for reports. Events that reached nobody do not count. */
export class WatchCount {
  count = 0;
  sum = 0;
  min = 0;
  max = 0;

  get average(): number {
    return this.count === 0 ? 0 : this.sum / this.count;
  }

  add(watchers: number): void {
    if (watchers === 0) return;
    if (this.count === 0 || watchers < this.min) this.min = watchers;
    if (watchers > this.max) this.max = watchers;
    this.count++;
    this.sum += watchers;
  }
}

/** One watcher's registration on a path. */
export interface Registration {
  readonly watcher: Watcher;
  /** Where the watcher is registered: at the path itself or, if recursively, perhaps above it. */
  readonly path: string;
  readonly kind: "data" | "children" | "persistent" | "recursive";
}

/** Counts by kind of event. */
export interface WatchCounts {
  readonly created: WatchCount;
  readonly deleted: WatchCount;
  readonly changed: WatchCount;
  readonly children: WatchCount;
}

export class WatchManager {
  fired: WatchCounts = noCounts();
  private readonly index = new WatchIndex<Watcher>();
  /** The paths that have a recursive watch. */
  private readonly recursive = new Prefixes();
  private registrations = 0;
  /** The data table: how many watchers and paths have a registration there, and how many registrations there are. */
  private readonly data = { watchers: 0, paths: 0, total: 0 };
  /** Numbers the events, so that a watcher gets each once, however many of its watches it concerns. */
  private event = 0;
  private readonly limits: WatchLimits;

  constructor(limits: WatchLimits = NO_LIMITS) {
    this.limits = limits;
  }

  /**
   * Whether the watcher may be registered at `paths` more paths, which have `characters` characters together. If not,
   * it is notified. To make capacity, a larger holder may be evicted.
   */
  hasCapacity(watcher: Watcher, paths: number, characters: number, isRestored = false): boolean {
    const { perWatcherMax } = this.limits;
    if (this.registrations + paths > perWatcherMax && this.countOf(watcher) + paths > perWatcherMax) {
      watcher.refused?.("watchesPerConnection");
      return false;
    }
    if (watcher.mayWatch?.(paths, isRestored) === false) return false;
    if (paths === 0 || this.findMemory(watcher, paths, characters, isRestored)) return true;
    watcher.refused?.("watchBytesMax");
    return false;
  }

  /** The memory of all registrations, in bytes. */
  get bytes(): number {
    return this.index.bytes;
  }

  addData(path: string, watcher: Watcher): void {
    this.add(path, watcher, DATA);
  }

  addChild(path: string, watcher: Watcher): void {
    this.add(path, watcher, CHILD);
  }

  addPersistent(path: string, watcher: Watcher): void {
    this.add(path, watcher, PERSISTENT);
  }

  addPersistentRecursive(path: string, watcher: Watcher): void {
    this.add(path, watcher, RECURSIVE);
  }

  onCreated(path: string, parent: string, acl: AclList, parentAcl: AclList, epoch: number, counter: number): void {
    if (this.registrations === 0) return;
    this.fired.created.add(this.triggerData(EventType.NodeCreated, path, acl, epoch, counter));
    this.triggerParent(parent, parentAcl, epoch, counter);
  }

  onDeleted(path: string, parent: string, acl: AclList, parentAcl: AclList, epoch: number, counter: number): void {
    if (this.registrations === 0) return;
    const type = EventType.NodeDeleted;
    this.fired.deleted.add(this.triggerData(type, path, acl, epoch, counter));
    this.fired.deleted.add(this.fire(path, CHILD_TABLE, type, path, acl, epoch, counter));
    this.triggerParent(parent, parentAcl, epoch, counter);
  }

  onDataChanged(path: string, acl: AclList, epoch: number, counter: number): void {
    if (this.registrations === 0) return;
    this.fired.changed.add(this.triggerData(EventType.NodeDataChanged, path, acl, epoch, counter));
  }

  /** Whether the watcher has a registration of this WatcherType at exactly this path. Undefined for an unknown type. */
  has(path: string, watcher: Watcher, type: number): boolean | undefined {
    const { index } = this;
    const modes = MODES_OF_TYPE.get(type);
    if (modes === undefined) return undefined;
    return (index.modesOf(index.find(path), index.holders.get(watcher)) & modes) !== 0;
  }

  /** Removes the registrations of this WatcherType. False when there were none, undefined for an unknown type. */
  remove(path: string, watcher: Watcher, type: number): boolean | undefined {
    const { index } = this;
    const modes = MODES_OF_TYPE.get(type);
    if (modes === undefined) return undefined;
    return this.drop(index.find(path), index.holders.get(watcher), modes);
  }

  /** Removes all registrations of a watcher, whose connection has closed. */
  forget(watcher: Watcher): void {
    const steps = this.forgetting(watcher);
    while (steps.next().done !== true);
  }

  /**
   * Like {@link forget}, with some registrations per step. Meanwhile the watcher must not register anything, and events
   * to it do not matter. Its memory counts as free from this call on.
   */
  forgetting(watcher: Watcher): Generator<undefined, void> {
    const holder = this.index.holders.get(watcher);
    if (holder !== undefined) this.index.markLeaving(holder);
    return this.dropping(holder);
  }

  resetCounters(): void {
    this.fired = noCounts();
  }

  /** How many registrations a watcher has in both tables. */
  countOf(watcher: Watcher): number {
    const holder = this.index.holders.get(watcher);
    return holder === undefined ? 0 : holder.dataCount + holder.childCount;
  }

  /** How many registrations there are in both tables. */
  get count(): number {
    return this.registrations;
  }

  /** Counts the data table only, as ZooKeeper does in its reports. */
  summary(): { readonly watchers: number; readonly paths: number; readonly total: number } {
    return { ...this.data };
  }

  /** The paths of the data table at which a watcher is registered, as many as `limit`. */
  dataPathsOf(watcher: Watcher, limit = Number.POSITIVE_INFINITY): readonly string[] {
    const paths: string[] = [];
    for (const path of this.eachDataPathOf(watcher)) {
      if (paths.length >= limit) break;
      paths.push(path);
    }
    return paths;
  }

  /** The same paths one by one. Registrations may come and go meanwhile. */
  *eachDataPathOf(watcher: Watcher): IterableIterator<string> {
    const { index } = this;
    for (const id of idsOf(index.holders.get(watcher)?.entries ?? NO_ENTRIES)) {
      const at = index.pathOf(id);
      if (at !== undefined && (index.modesOf(at, index.holders.get(watcher)) & DATA_TABLE) !== 0) yield at.path;
    }
  }

  /** The registrations that a change at this path would reach. */
  *at(path: string): IterableIterator<Registration> {
    const at = this.index.find(path);
    for (const watcher of this.watchersAt(at, DATA)) yield { watcher, path, kind: "data" };
    for (const watcher of this.watchersAt(at, PERSISTENT)) yield { watcher, path, kind: "persistent" };
    for (const watcher of this.watchersAt(at, CHILD)) yield { watcher, path, kind: "children" };
    for (const length of this.recursive.lengths) {
      const above = cutAt(path, length);
      if (above === undefined) continue;
      for (const watcher of this.watchersAt(this.index.find(above), RECURSIVE))
        yield { watcher, path: above, kind: "recursive" };
    }
  }

  /** All registrations of the data table, path by path. Some may come and go meanwhile. */
  *dataWatches(): IterableIterator<[string, readonly Watcher[]]> {
    for (const at of this.index.paths.values()) {
      if (at.dataCount > 0) yield [at.path, this.watchersAt(at, DATA_TABLE)];
    }
  }

  /**
   * Whether the watcher may take the memory for more watches. The largest holders are refused first, at the reserve. If
   * the reserve is used up too, they are evicted. So a leak in one client costs the others nothing.
   */
  private findMemory(watcher: Watcher, paths: number, characters: number, isRestored: boolean): boolean {
    const { index, limits } = this;
    const bytes = WatchIndex.costOf(paths, characters);
    const bytesMax = Math.min(limits.bytesMax, INDEX_BYTES_MAX / 2);
    if (index.bytes + bytes <= (1 - RESERVE) * bytesMax) return true;
    const holder = index.holders.get(watcher);
    const weight = (holder?.weight ?? 0) + bytes;
    const isGrowth = !isRestored && this.countOf(watcher) + paths > (holder?.countMax ?? 0);
    const needed = () => index.bytes - index.leavingBytes + bytes;
    const isSmall = () => 2 * weight <= (index.largest()?.weight ?? 0);
    // mutation: watch-reserve
    if (isGrowth && needed() > (1 - RESERVE) * bytesMax && !isSmall()) return false;
    while (needed() > bytesMax) {
      const largest = index.largest();
      // mutation: evict-larger-holder
      if (largest === undefined || largest.weight <= weight) return false;
      if (limits.evict === undefined) return false;
      index.markLeaving(largest);
      limits.evict(largest.watcher, largest.weight);
    }
    return index.bytes + bytes <= (1 + OVERDRAFT) * bytesMax;
  }

  private add(path: string, watcher: Watcher, mode: number): void {
    const at = this.index.pathFor(path);
    const holder = this.index.holderFor(watcher);
    const before = this.index.modesOf(at, holder);
    if ((before & mode) === 0) this.change(at, holder, before, before | mode);
  }

  /** Returns whether the holder had any of these modes at the path. */
  private drop(at: WatchedPath | undefined, holder: Holder<Watcher> | undefined, modes: number): boolean {
    const before = this.index.modesOf(at, holder);
    if (at === undefined || holder === undefined || (before & modes) === 0) return false;
    this.change(at, holder, before, before & ~modes);
    return true;
  }

  private change(at: WatchedPath, holder: Holder<Watcher>, before: number, after: number): void {
    this.index.set(at, holder, after);
    const data = changeOf(DATA_TABLE, before, after);
    const child = changeOf(CHILD_TABLE, before, after);
    this.data.watchers += Math.sign(holder.dataCount + data) - Math.sign(holder.dataCount);
    this.data.paths += Math.sign(at.dataCount + data) - Math.sign(at.dataCount);
    this.data.total += data;
    this.registrations += data + child;
    holder.dataCount += data;
    holder.childCount += child;
    holder.countMax = Math.max(holder.countMax, holder.dataCount + holder.childCount);
    at.dataCount += data;
    at.childCount += child;
    const recursive = changeOf(RECURSIVE, before, after);
    if (recursive > 0) this.recursive.add(at.path);
    if (recursive < 0) this.recursive.delete(at.path);
  }

  private *dropping(holder: Holder<Watcher> | undefined): Generator<undefined, void> {
    if (holder === undefined) return;
    const ids = idsOf(holder.entries);
    for (let from = 0; from < ids.length; from += FORGOTTEN_PER_STEP) {
      if (from > 0) yield;
      this.dropAt(ids.subarray(from, from + FORGOTTEN_PER_STEP), holder);
    }
  }

  private dropAt(pathIds: Int32Array, holder: Holder<Watcher>): void {
    // Events may have fired the holder's last watches, and its id may then belong to another.
    for (let n = 0; n < pathIds.length && holder.size > 0; n++)
      this.drop(this.index.pathOf(pathIds[n] as number), holder, ANY);
  }

  private watchersAt(at: WatchedPath | undefined, modes: number): readonly Watcher[] {
    const entries = snapshotOf(at?.entries ?? NO_ENTRIES);
    const watchers: Watcher[] = [];
    for (let n = 0; n < entries.length; n++) {
      const entry = entries[n] as number;
      if ((modesOf(entry) & modes) !== 0) watchers.push((this.index.holderOf(entry) as Holder<Watcher>).watcher);
    }
    return watchers;
  }

  /**
   * Begins an event, and sends it to the watchers at the path and to the recursive ones above it. Returns how many that
   * are.
   */
  private triggerData(type: number, path: string, acl: AclList, epoch: number, counter: number): number {
    this.event++;
    let count = this.fire(path, DATA_TABLE, type, path, acl, epoch, counter);
    for (const length of this.recursive.lengths) {
      const above = length < path.length ? cutAt(path, length) : undefined;
      if (above !== undefined) count += this.fire(above, RECURSIVE, type, path, acl, epoch, counter);
    }
    return count;
  }

  private triggerParent(parent: string, acl: AclList, epoch: number, counter: number): void {
    this.event++;
    const type = EventType.NodeChildrenChanged;
    this.fired.children.add(this.fire(parent, CHILD_TABLE, type, parent, acl, epoch, counter));
  }

  /**
   * Sends the current event to the watchers that have any of `modes` at `watched`, unless they have it already, and
   * removes the one-shot watches among these modes. A notified watcher may close its connection or another's.
   */
  private fire(
    watched: string,
    modes: number,
    type: number,
    path: string,
    acl: AclList,
    epoch: number,
    counter: number,
  ): number {
    const at = this.index.find(watched);
    if (at === undefined || (modes === CHILD_TABLE ? at.childCount : at.dataCount) === 0) return 0;
    const oneShot = modes & (DATA | CHILD);
    const entries = snapshotOf(at.entries);
    let count = 0;
    for (let n = 0; n < entries.length; n++) {
      const entry = entries[n] as number;
      const holder = (modesOf(entry) & modes) === 0 ? undefined : this.index.holderOf(entry);
      if (holder === undefined) continue;
      if ((modesOf(entry) & oneShot) !== 0) this.drop(at, holder, oneShot);
      if (holder.lastEvent === this.event) continue;
      holder.lastEvent = this.event;
      count++;
      holder.watcher.notify(type, path, epoch, counter, acl);
    }
    return count;
  }
}

/** 1 if `after` has any of `modes` and `before` has none, −1 in the opposite case, and otherwise 0. */
function changeOf(modes: number, before: number, after: number): number {
  return ((after & modes) === 0 ? 0 : 1) - ((before & modes) === 0 ? 0 : 1);
}

function noCounts(): WatchCounts {
  return {
    created: new WatchCount(),
    deleted: new WatchCount(),
    changed: new WatchCount(),
    children: new WatchCount(),
  };
}
