/** The three kinds of caches: one znode, the children of one znode, and a znode with all below it. */

import { type Client, type OptionRules, rules } from "@rookery/client";
import { checkRecipe, POSITIVE_INTEGER } from "../support/checks.ts";
import { CACHE_RULES, Cache, type CachedNode, type CacheOptions } from "./cache.ts";

const CHILDREN_RULES: OptionRules<ChildrenCacheOptions> = { ...CACHE_RULES, include: rules.function };
const TREE_RULES: OptionRules<TreeCacheOptions> = { ...CHILDREN_RULES, depthMax: POSITIVE_INTEGER };

/**
 * Caches one znode, whether or not it exists.
 *
 * ```ts
 * await using cache = new NodeCache(zk, "/config");
 * await cache.ready();
 * for await (const change of cache.changes()) console.log(change.type, cache.node?.data?.toString());
 * ```
 *
 * The guarantees are the same for all three caches. A cache shows each znode only in states that it has really had, and
 * never an earlier state after a later one. Two changes in quick succession may be reported as one. Znodes are read one
 * by one, so the changes that one transaction makes to several znodes may show one after the other. While there is no
 * connection, the cache shows what it saw last (`state` is `stale`). After that, also in another session, it reads
 * everything again, reports the differences, and then `resynchronized`.
 *
 * A cache needs ZooKeeper 3.6 or later. Servers before 3.9 keep only one kind of watch per path and connection. With
 * those, this cache and a {@link TreeCache} of the same path need separate clients.
 */
export class NodeCache extends Cache {
  constructor(client: Client, path: string, options: CacheOptions = {}) {
    checkRecipe("NodeCache", client, path, options, CACHE_RULES);
    super(client, path, options, { depthMax: 0, root: true, include: undefined });
  }

  /**
   * Undefined if there is no such znode, or if it was not read yet. Immutable, except for its data, which you must not
   * write to.
   */
  get node(): CachedNode | undefined {
    return this.nodeAt(this.path);
  }
}

export interface ChildrenCacheOptions extends CacheOptions {
  /** Decides by name which children are cached. The others are neither read nor reported. Default: all. */
  readonly include?: ((name: string) => boolean) | undefined;
}

/**
 * Caches the children of a znode with their data, whether or not the znode exists. See {@link NodeCache} for the
 * guarantees.
 */
export class ChildrenCache extends Cache {
  constructor(client: Client, path: string, options: ChildrenCacheOptions = {}) {
    checkRecipe("ChildrenCache", client, path, options, CHILDREN_RULES);
    const { include, ...rest } = options;
    const byPath = include && ((at: string) => include(at.slice(at.lastIndexOf("/") + 1)));
    super(client, path, rest, { depthMax: 1, root: false, include: byPath });
  }

  /** How many children are cached. */
  get size(): number {
    return this.count;
  }

  get(name: string): CachedNode | undefined {
    return this.nodeAt(this.path === "/" ? `/${name}` : `${this.path}/${name}`);
  }

  /** All children at this moment, by name and sorted. Later changes do not show in it. */
  snapshot(): ReadonlyMap<string, CachedNode> {
    const copy = this.copyNow();
    const from = this.path === "/" ? 1 : this.path.length + 1;
    const sorted =
      SORTED.get(copy) ?? [...copy.values()].map((node) => [node.path.slice(from), node] as const).sort(byKey);
    SORTED.set(copy, sorted);
    return new Map(sorted);
  }
}

export interface TreeCacheOptions extends CacheOptions {
  /** How many levels below the root are cached, a positive integer. Default: all. */
  readonly depthMax?: number | undefined;
  /** Decides by path whether a znode below the root is cached. If it is not, nothing below it is. Default: all. */
  readonly include?: ((path: string) => boolean) | undefined;
}

/** Caches a znode and all below it, whether or not it exists. See {@link NodeCache} for the guarantees. */
export class TreeCache extends Cache {
  constructor(client: Client, path: string, options: TreeCacheOptions = {}) {
    checkRecipe("TreeCache", client, path, options, TREE_RULES);
    const { depthMax, include, ...rest } = options;
    super(client, path, rest, { depthMax: depthMax ?? Number.POSITIVE_INFINITY, root: true, include });
  }

  /** How many znodes are cached. */
  get size(): number {
    return this.count;
  }

  get(path: string): CachedNode | undefined {
    return this.nodeAt(path);
  }

  /** The names of the cached children of a znode, sorted. */
  children(path: string): string[] {
    const from = path === "/" ? 1 : path.length + 1;
    return this.childrenAt(path)
      .map((child) => child.slice(from))
      .sort();
  }

  /** All znodes at this moment, by path. Later changes do not show in it. The same object while nothing changes. */
  snapshot(): ReadonlyMap<string, CachedNode> {
    return this.copyNow();
  }
}

/** The sorted children, by the copy from which they were taken. A copy lasts until the next change. */
const SORTED = new WeakMap<object, readonly (readonly [string, CachedNode])[]>();

function byKey([one]: readonly [string, unknown], [other]: readonly [string, unknown]): number {
  return one < other ? -1 : 1;
}
