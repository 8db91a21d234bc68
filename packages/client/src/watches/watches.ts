/**
 * The watches of a session, by absolute path. The server keeps one watch per connection, path and kind. Only this
 * client knows which watchers rely on a server-side watch, and which must be set again on another connection.
 * Source: client-protocol specification §6.
 */
import { EventType } from "@rookery/protocol/internal";
import type { GapEvent, NodeEvent } from "../types.ts";

/** The kinds of one-shot watches on the server. */
export type OneShotKind = "data" | "exist" | "child";
export type PersistentKind = "persistent" | "recursive";
export type WatchKind = OneShotKind | PersistentKind;

/** Receives the events of a watch. Paths are absolute. */
export interface Watcher {
  onEvent(type: NodeEvent["type"], path: string): void;
  onGap(path: string, reason: GapEvent["reason"]): void;
}

type Table = Map<string, Set<Watcher>>;

/** The lists of a setWatches2. */
export interface WatchLists {
  readonly data: readonly string[];
  readonly exist: readonly string[];
  readonly child: readonly string[];
  readonly persistent: readonly string[];
  readonly recursive: readonly string[];
}

/** The bytes of the length in front of each string. */
const LENGTH_BYTES = 4;

const KINDS = ["data", "exist", "child", "persistent", "recursive"] as const;

export class Watches {
  private readonly tables: Record<WatchKind, Table> = {
    data: new Map(),
    exist: new Map(),
    child: new Map(),
    persistent: new Map(),
    recursive: new Map(),
  };

  /** Returns how many watchers now rely on this server-side watch. */
  add(kind: WatchKind, path: string, watcher: Watcher): number {
    const table = this.tables[kind];
    const watchers = table.get(path);
    if (watchers !== undefined) return watchers.add(watcher).size;
    table.set(path, new Set([watcher]));
    return 1;
  }

  /** Returns true if no watcher relies on this server-side watch any more, so that the server can drop it. */
  remove(kind: WatchKind, path: string, watcher: Watcher): boolean {
    const table = this.tables[kind];
    const watchers = table.get(path);
    if (watchers === undefined || !watchers.delete(watcher) || watchers.size > 0) return false;
    table.delete(path);
    return true;
  }

  has(kind: WatchKind, path: string): boolean {
    return this.tables[kind].has(path);
  }

  get size(): number {
    let size = 0;
    for (const kind of KINDS) {
      for (const watchers of this.tables[kind].values()) size += watchers.size;
    }
    return size;
  }

  /** Dispatches an event from the server, and removes the one-shot watches that it triggers. */
  fire(type: number, path: string): void {
    const { data, exist, child } = this.tables;
    switch (type) {
      case EventType.NodeCreated:
        this.notify("created", path, take(data, path), take(exist, path));
        return;
      case EventType.NodeDataChanged:
        this.notify("changed", path, take(data, path), take(exist, path));
        return;
      case EventType.NodeDeleted:
        this.notify("deleted", path, take(data, path), take(exist, path), take(child, path));
        return;
      case EventType.NodeChildrenChanged:
        this.notify("childrenChanged", path, take(child, path));
        return;
    }
  }

  private notify(
    type: NodeEvent["type"],
    path: string,
    ...oneShot: readonly (ReadonlySet<Watcher> | undefined)[]
  ): void {
    // A watcher that waits for several kinds is notified once.
    const notified = new Set<Watcher>();
    for (const watchers of oneShot) {
      if (watchers !== undefined) {
        for (const watcher of watchers) notified.add(watcher);
      }
    }
    const { persistent, recursive } = this.tables;
    for (const watcher of persistent.get(path) ?? []) notified.add(watcher);
    if (recursive.size > 0 && type !== "childrenChanged") {
      for (let at: string | undefined = path; at !== undefined; at = above(at)) {
        for (const watcher of recursive.get(at) ?? []) notified.add(watcher);
      }
    }
    for (const watcher of notified) watcher.onEvent(type, path);
  }

  /** Notifies the persistent watches on these paths that they may have missed events. */
  notifyGap(reason: GapEvent["reason"], lists: Pick<WatchLists, "persistent" | "recursive">): void {
    for (const kind of ["persistent", "recursive"] as const) {
      for (const path of lists[kind]) {
        for (const watcher of Array.from(this.tables[kind].get(path) ?? [])) watcher.onGap(path, reason);
      }
    }
  }

  /** Ends the one-shot watches when their session expires, and all watches when the client is closed. */
  drop(reason: "expired" | "closed"): void {
    const kinds = reason === "closed" ? KINDS : (["data", "exist", "child"] as const);
    const dropped: [string, Set<Watcher>][] = [];
    for (const kind of kinds) {
      dropped.push(...this.tables[kind]);
      this.tables[kind].clear();
    }
    for (const [path, watchers] of dropped) {
      for (const watcher of watchers) watcher.onGap(path, reason);
    }
  }

  /**
   * All watches that a new connection must set, in batches. The paths of a batch take at most `bytesMax`, unless it is
   * a single longer path.
   */
  lists(bytesMax: number): WatchLists[] {
    const parts: WatchLists[] = [];
    let part = emptyLists();
    let bytes = 0;
    for (const kind of KINDS) {
      for (const path of this.tables[kind].keys()) {
        const more = LENGTH_BYTES + Buffer.byteLength(path);
        if (bytes > 0 && bytes + more > bytesMax) {
          parts.push(part);
          part = emptyLists();
          bytes = 0;
        }
        part[kind].push(path);
        bytes += more;
      }
    }
    if (bytes > 0) parts.push(part);
    return parts;
  }

  /** The server-side watches of these kinds for one path. Undefined if no watcher relies on them. */
  listsOf(path: string, kinds: readonly WatchKind[]): WatchLists | undefined {
    const lists = emptyLists();
    const held = kinds.filter((kind) => this.has(kind, path));
    for (const kind of held) lists[kind].push(path);
    return held.length > 0 ? lists : undefined;
  }
}

function take(table: Table, path: string): ReadonlySet<Watcher> | undefined {
  const watchers = table.get(path);
  if (watchers !== undefined) table.delete(path);
  return watchers;
}

function above(path: string): string | undefined {
  if (path === "/") return undefined;
  const slash = path.lastIndexOf("/");
  return slash === 0 ? "/" : path.slice(0, slash);
}

function emptyLists(): { [Kind in keyof WatchLists]: string[] } {
  return { data: [], exist: [], child: [], persistent: [], recursive: [] };
}
