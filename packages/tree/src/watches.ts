/**
 * Knows which client wants to hear of which path. There are two tables, one for data and one for children. Each leads from a path
 * to its watchers, and from each watcher to the modes of its registration. A one-shot registration goes when it fires. Source of
 * the trigger rules: ZooKeeper 3.9, DataTree and WatchManager.
 */
import { EventType, WatcherType } from "@rookery/protocol/client";
import type { AclList } from "./acl.ts";
import { cutAt, Prefixes } from "./prefixes.ts";
import { keyOf, LargeMap } from "./text-keys.ts";

const STANDARD = 1;
const PERSISTENT = 2;
const RECURSIVE = 4;

/** A client's connection, as far as watches are concerned. */
export interface Watcher {
  /** Sends an event. `acl` is the list of the znode whose READ permission decides whether the client may get the event. */
  notify(type: number, path: string, epoch: number, counter: number, acl: AclList): void;
  /** Called when a request of the watcher is refused, or a part of it. */
  refused?(bound: ReadBound): void;
  /** Whether the watcher's own limits allow so many more registrations. `isRestored`: it had them before a reconnect. */
  mayWatch?(count: number, isRestored: boolean): boolean;
}

/** The bounds at which a read is refused. */
export type ReadBound = "watchBytesMax" | "watchesPerConnection" | "multiReadBytes" | "longReplyBytesMax";

/** All registrations at one path: the modes of each watcher. Most paths have one watcher, and a Map would take half of their memory. */
class Registered {
  readonly path: string;
  private only: Watcher | undefined = undefined;
  private modesOfOnly = 0;
  /** Has all watchers, once there have been two. */
  private several: Map<Watcher, number> | undefined = undefined;

  constructor(path: string) {
    this.path = path;
  }

  get isEmpty(): boolean {
    return this.several === undefined ? this.only === undefined : this.several.size === 0;
  }

  modesOf(watcher: Watcher): number {
    return watcher === this.only ? this.modesOfOnly : (this.several?.get(watcher) ?? 0);
  }

  /** @param modes - 0 removes the watcher. */
  set(watcher: Watcher, modes: number): void {
    if (this.several === undefined && (this.only ?? watcher) === watcher) {
      this.only = modes === 0 ? undefined : watcher;
      this.modesOfOnly = modes;
      return;
    }
    this.several ??= new Map(this.all());
    this.only = undefined;
    if (modes === 0) this.several.delete(watcher);
    else this.several.set(watcher, modes);
  }

  all(): Iterable<readonly [Watcher, number]> {
    return this.several ?? (this.only === undefined ? [] : [[this.only, this.modesOfOnly]]);
  }

  *watchers(): IterableIterator<Watcher> {
    for (const [watcher] of this.all()) yield watcher;
  }
}

/** The registrations by {@link keyOf} their path. */
type Table = LargeMap<Registered>;

/** How much a member lets its clients register. */
export interface WatchLimits {
  /** Estimated memory of all registrations, in bytes. */
  readonly bytesMax: number;
  /** How many registrations one watcher may have. */
  readonly perWatcherMax: number;
}

const NO_LIMITS: WatchLimits = { bytesMax: Number.POSITIVE_INFINITY, perWatcherMax: Number.POSITIVE_INFINITY };
/** Estimated memory of a registration, without its path. It is an upper bound, and the unit of `watchBytesMax`. */
const REGISTRATION_COST = 300;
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

/** The wish of one watcher to hear of a path. */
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
  private readonly data: Table = new LargeMap();
  private readonly child: Table = new LargeMap();
  /** The registrations of each watcher, per table. So the end of a connection costs only what that connection held. */
  private readonly held = new Map<Watcher, { readonly data: Table; readonly child: Table }>();
  /** The paths at which somebody is registered recursively. */
  private readonly recursive = new Prefixes();
  private registrations = 0;
  private registeredBytes = 0;
  private readonly limits: WatchLimits;

  constructor(limits: WatchLimits = NO_LIMITS) {
    this.limits = limits;
  }

  /** @deprecated Use `hasCapacity`. */
  hasRoom(watcher: Watcher, paths: number, characters: number, isRestored = false): boolean {
    return this.hasCapacity(watcher, paths, characters, isRestored);
  }

  /** Whether the watcher may be registered at `paths` more paths, which have `characters` characters together. If not, it is notified. */
  hasCapacity(watcher: Watcher, paths: number, characters: number, isRestored = false): boolean {
    const { bytesMax, perWatcherMax } = this.limits;
    if (this.registeredBytes + paths * REGISTRATION_COST + 2 * characters > bytesMax) {
      watcher.refused?.("watchBytesMax");
      return false;
    }
    if (this.registrations + paths <= perWatcherMax || this.countOf(watcher) + paths <= perWatcherMax)
      return watcher.mayWatch?.(paths, isRestored) ?? true;
    watcher.refused?.("watchesPerConnection");
    return false;
  }

  /** Estimated memory of all registrations, in bytes. */
  get bytes(): number {
    return this.registeredBytes;
  }

  addData(path: string, watcher: Watcher): void {
    this.add(this.data, path, watcher, STANDARD);
  }

  addChild(path: string, watcher: Watcher): void {
    this.add(this.child, path, watcher, STANDARD);
  }

  addPersistent(path: string, watcher: Watcher): void {
    this.add(this.data, path, watcher, PERSISTENT);
    this.add(this.child, path, watcher, PERSISTENT);
  }

  addPersistentRecursive(path: string, watcher: Watcher): void {
    this.add(this.data, path, watcher, RECURSIVE);
  }

  onCreated(path: string, parent: string, acl: AclList, parentAcl: AclList, epoch: number, counter: number): void {
    if (this.registrations === 0) return;
    this.fired.created.add(this.triggerData(EventType.NodeCreated, path, acl, epoch, counter, undefined));
    this.fired.children.add(
      this.triggerChild(EventType.NodeChildrenChanged, parent, parentAcl, epoch, counter, undefined),
    );
  }

  onDeleted(path: string, parent: string, acl: AclList, parentAcl: AclList, epoch: number, counter: number): void {
    if (this.registrations === 0) return;
    const notified = new Set<Watcher>();
    this.fired.deleted.add(this.triggerData(EventType.NodeDeleted, path, acl, epoch, counter, notified));
    this.fired.deleted.add(this.triggerChild(EventType.NodeDeleted, path, acl, epoch, counter, notified));
    this.fired.children.add(
      this.triggerChild(EventType.NodeChildrenChanged, parent, parentAcl, epoch, counter, undefined),
    );
  }

  onDataChanged(path: string, acl: AclList, epoch: number, counter: number): void {
    if (this.registrations === 0) return;
    this.fired.changed.add(this.triggerData(EventType.NodeDataChanged, path, acl, epoch, counter, undefined));
  }

  /** Whether the watcher has a registration of this WatcherType at exactly this path. Undefined for an unknown type. */
  has(path: string, watcher: Watcher, type: number): boolean | undefined {
    const key = keyOf(path);
    const data = this.data.get(key)?.modesOf(watcher) ?? 0;
    const child = this.child.get(key)?.modesOf(watcher) ?? 0;
    switch (type) {
      case WatcherType.Children:
        return (child & STANDARD) !== 0;
      case WatcherType.Data:
        return (data & STANDARD) !== 0;
      case WatcherType.Any:
        return (data | child) !== 0;
      case WatcherType.Persistent:
        return (data & PERSISTENT) !== 0;
      case WatcherType.PersistentRecursive:
        return (data & RECURSIVE) !== 0;
      default:
        return undefined;
    }
  }

  /** Removes the registrations of this WatcherType. False when there were none, undefined for an unknown type. */
  remove(path: string, watcher: Watcher, type: number): boolean | undefined {
    const had = this.has(path, watcher, type);
    if (had !== true) return had;
    switch (type) {
      case WatcherType.Children:
        this.drop(this.child, path, watcher, STANDARD);
        break;
      case WatcherType.Data:
        this.drop(this.data, path, watcher, STANDARD);
        break;
      case WatcherType.Any:
        this.drop(this.data, path, watcher, STANDARD | PERSISTENT | RECURSIVE);
        this.drop(this.child, path, watcher, STANDARD | PERSISTENT | RECURSIVE);
        break;
      case WatcherType.Persistent:
        this.drop(this.data, path, watcher, PERSISTENT);
        this.drop(this.child, path, watcher, PERSISTENT);
        break;
      default:
        this.drop(this.data, path, watcher, RECURSIVE);
    }
    return true;
  }

  /** Removes all registrations of a watcher, whose connection has closed. */
  forget(watcher: Watcher): void {
    const steps = this.forgetting(watcher);
    while (steps.next().done !== true);
  }

  /**
   * Like {@link forget}, with some registrations per step. Meanwhile the watcher must not
   * register anything, and events to it do not matter.
   */
  *forgetting(watcher: Watcher): Generator<undefined, void> {
    const held = this.held.get(watcher);
    if (held === undefined) return;
    let left = FORGOTTEN_PER_STEP;
    for (const [table, registrations] of [
      [this.data, held.data],
      [this.child, held.child],
    ] as const) {
      for (const { path } of registrations.values()) {
        this.drop(table, path, watcher, STANDARD | PERSISTENT | RECURSIVE);
        if (--left > 0) continue;
        left = FORGOTTEN_PER_STEP;
        yield;
      }
    }
    this.held.delete(watcher);
  }

  resetCounters(): void {
    this.fired = noCounts();
  }

  /** How many registrations a watcher has in both tables. */
  countOf(watcher: Watcher): number {
    const held = this.held.get(watcher);
    return held === undefined ? 0 : held.data.size + held.child.size;
  }

  /** How many registrations there are in both tables. */
  get count(): number {
    return this.registrations;
  }

  /** Counts the data table only, as ZooKeeper does in its reports. */
  summary(): { readonly watchers: number; readonly paths: number; readonly total: number } {
    let watchers = 0;
    let total = 0;
    for (const { data } of this.held.values()) {
      if (data.size > 0) watchers++;
      total += data.size;
    }
    return { watchers, paths: this.data.size, total };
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
    for (const { path } of this.held.get(watcher)?.data.values() ?? []) yield path;
  }

  /** The registrations that a change at this path would reach. */
  *at(path: string): IterableIterator<Registration> {
    for (const [watcher, modes] of this.data.get(keyOf(path))?.all() ?? []) {
      if ((modes & STANDARD) !== 0) yield { watcher, path, kind: "data" };
      if ((modes & PERSISTENT) !== 0) yield { watcher, path, kind: "persistent" };
    }
    for (const [watcher, modes] of this.child.get(keyOf(path))?.all() ?? [])
      if ((modes & STANDARD) !== 0) yield { watcher, path, kind: "children" };
    for (const length of this.recursive.lengths) {
      const above = cutAt(path, length);
      const registered = above === undefined ? undefined : this.data.get(keyOf(above));
      for (const [watcher, modes] of registered?.all() ?? [])
        if ((modes & RECURSIVE) !== 0) yield { watcher, path: above as string, kind: "recursive" };
    }
  }

  /** All registrations of the data table, path by path. Some may come and go meanwhile. */
  *dataWatches(): IterableIterator<[string, IterableIterator<Watcher>]> {
    for (const at of this.data.values()) yield [at.path, at.watchers()];
  }

  private add(table: Table, path: string, watcher: Watcher, mode: number): void {
    const key = keyOf(path);
    let at = table.get(key);
    if (at === undefined) {
      at = new Registered(path);
      table.set(key, at);
    }
    const before = at.modesOf(watcher);
    if ((before & mode) !== 0) return;
    at.set(watcher, before | mode);
    if (mode === RECURSIVE) this.recursive.add(path);
    if (before !== 0) return;
    this.registrations++;
    this.registeredBytes += REGISTRATION_COST + 2 * path.length;
    let held = this.held.get(watcher);
    if (held === undefined) {
      held = { data: new LargeMap(), child: new LargeMap() };
      this.held.set(watcher, held);
    }
    (table === this.data ? held.data : held.child).set(key, at);
  }

  private drop(table: Table, path: string, watcher: Watcher, modes: number): void {
    const key = keyOf(path);
    const at = table.get(key);
    const before = at?.modesOf(watcher) ?? 0;
    if (at === undefined || before === 0) return;
    const after = before & ~modes;
    if ((before & RECURSIVE) !== 0 && (after & RECURSIVE) === 0) this.recursive.delete(path);
    at.set(watcher, after);
    if (after !== 0) return;
    if (at.isEmpty) table.delete(key);
    this.registrations--;
    this.registeredBytes -= REGISTRATION_COST + 2 * path.length;
    const held = this.held.get(watcher);
    if (held !== undefined) (table === this.data ? held.data : held.child).delete(key);
  }

  /** Sends one event to each watcher that is registered at the path, or recursively at it or above it. Returns how many that are. */
  private triggerData(
    type: number,
    path: string,
    acl: AclList,
    epoch: number,
    counter: number,
    notified: Set<Watcher> | undefined,
  ): number {
    const at = this.data.get(keyOf(path));
    if (this.recursive.lengths.length === 0)
      return at === undefined ? 0 : this.fire(this.data, at, type, path, acl, epoch, counter, notified, undefined);
    const once = notified ?? new Set<Watcher>();
    let count = at === undefined ? 0 : this.fire(this.data, at, type, path, acl, epoch, counter, once, undefined);
    for (const length of this.recursive.lengths) {
      const above = length < path.length ? cutAt(path, length) : undefined;
      const registered = above === undefined ? undefined : this.data.get(keyOf(above));
      if (registered === undefined) continue;
      for (const [watcher, modes] of registered.all()) {
        if ((modes & RECURSIVE) === 0 || once.has(watcher)) continue;
        once.add(watcher);
        count++;
        watcher.notify(type, path, epoch, counter, acl);
      }
    }
    return count;
  }

  private triggerChild(
    type: number,
    path: string,
    acl: AclList,
    epoch: number,
    counter: number,
    notified: Set<Watcher> | undefined,
  ): number {
    const at = this.child.get(keyOf(path));
    return at === undefined ? 0 : this.fire(this.child, at, type, path, acl, epoch, counter, undefined, notified);
  }

  /** Notifies all watchers at one path except those in `skip`, and adds them to `notified`. Removes all one-shot registrations there. */
  private fire(
    table: Table,
    at: Registered,
    type: number,
    path: string,
    acl: AclList,
    epoch: number,
    counter: number,
    notified: Set<Watcher> | undefined,
    skip: Set<Watcher> | undefined,
  ): number {
    let count = 0;
    for (const [watcher, modes] of [...at.all()]) {
      if ((modes & STANDARD) !== 0) this.drop(table, path, watcher, STANDARD);
      if (skip?.has(watcher)) continue;
      notified?.add(watcher);
      count++;
      watcher.notify(type, path, epoch, counter, acl);
    }
    return count;
  }
}

function noCounts(): WatchCounts {
  return {
    created: new WatchCount(),
    deleted: new WatchCount(),
    changed: new WatchCount(),
    children: new WatchCount(),
  };
}
