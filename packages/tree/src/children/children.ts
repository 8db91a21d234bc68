/**
 * The names of a znode's children. Memory holds all of them, if they are few and a client has listed them.
 * Otherwise it holds only the changes that the store lacks.
 */
import type { StateReader } from "@rookery/storage";
import type { ZnodeCache } from "../store/cache.ts";
import type { Commits } from "../store/commits.ts";
import { childRange, isHashed, nameInKey, TABLE } from "../store/schema.ts";
import { copyOf, TextMap, TextSet } from "../text-keys.ts";
import { longNameOf, type Znode } from "../znode.ts";
import type { Listings } from "./listings.ts";

/**
 * A child's name is a substring of its path, and keeps all of it, which the bounds of the lists do not count. Up to
 * this length of the parent's path, that wastes too little to be worth a copy for each write.
 */
const SHARED_PATH_CHARS_MAX = 128;

/** Collects the keys of a scan. */
class StoredNames {
  readonly names = new TextSet();
  /** The keys that have a hash in place of their name. */
  readonly hashed: Uint8Array[] = [];

  readonly add = (key: Uint8Array): void => {
    const name = nameInKey(key);
    if (name === undefined) this.hashed.push(Uint8Array.from(key));
    else this.names.add(name);
  };
}

export class Children {
  private readonly store: StateReader;
  private readonly cache: ZnodeCache;
  private readonly commits: Commits;
  private readonly listings: Listings;
  private readonly heldMax: number;
  /** The znodes whose names are held only because a page was read. */
  private readonly paged = new WeakSet<Znode>();

  /** @param heldMax - How many names are held in memory per znode. */
  constructor(store: StateReader, cache: ZnodeCache, commits: Commits, listings: Listings, heldMax: number) {
    this.store = store;
    this.cache = cache;
    this.commits = commits;
    this.listings = listings;
    this.heldMax = heldMax;
  }

  /** The names of the children, in no order. The set is the tree's own, so it must not be changed. */
  of(node: Znode): ReadonlySet<string> {
    node.isAdmitted = true;
    if (node.children !== undefined) return node.children;
    const stored = new StoredNames();
    if (node.numChildren === 0) return stored.names;
    this.store.scanKeys(TABLE.node, childRange(node.id), stored.add);
    return this.complete(node, stored);
  }

  /**
   * Reads the names as {@link of} does, so that it finds them in memory if they may be held. Gives up, and returns
   * false, if that waits for the disk.
   */
  fetchAtOnce(node: Znode): boolean {
    if (node.numChildren > this.heldMax || node.cost === 0) return !this.listings.isSlow(node);
    const stored = new StoredNames();
    if (this.listings.isSlow(node, stored.add)) return false;
    this.complete(node, stored);
    return true;
  }

  /** Adds the long names and the changes that the store lacks. */
  private complete(node: Znode, { names, hashed }: StoredNames): ReadonlySet<string> {
    for (const key of hashed) {
      const value = this.store.get(TABLE.node, key);
      if (value !== undefined) names.add(longNameOf(value));
    }
    for (const changes of [node.childChangesCommitting, node.childChanges]) {
      if (changes === undefined) continue;
      for (const [name, exists] of changes) {
        if (exists) names.add(name);
        else names.delete(name);
      }
    }
    if (names.size !== node.numChildren) {
      throw new Error(`${node.path} has ${names.size} children in the state and ${node.numChildren} by its Stat`);
    }
    if (names.size <= this.heldMax && node.cost !== 0) {
      node.children = names;
      node.childChanges = undefined;
      node.childChangesCommitting = undefined;
      this.cache.recost(node);
    }
    return names;
  }

  /**
   * Prepares for the next page. A page from the store passes every child that has come and gone lately, which
   * in a busy queue are thousands. A page from memory passes every present child. So a list of up to `namesMax` is
   * held, until it has grown to twice that.
   */
  holdWhileShort(node: Znode, namesMax: number): void {
    const { numChildren, children } = node;
    if (children !== undefined) {
      if (numChildren > 2 * namesMax && this.paged.delete(node)) this.release(node);
      return;
    }
    if (numChildren === 0 || numChildren > Math.min(namesMax, this.heldMax)) return;
    if (this.listings.isSlow(node) || this.hasLongNames(node)) return;
    this.of(node);
    this.paged.add(node);
  }

  /** A name that is too long for a key may have a megabyte. Such names come first in the store. */
  private hasLongNames(node: Znode): boolean {
    let isLong = false;
    this.store.scanKeys(TABLE.node, { ...childRange(node.id), limit: 1 }, (key) => {
      isLong = isHashed(key);
    });
    return isLong;
  }

  /**
   * A child of `parent` has been created or deleted.
   * @param isRow - The store has the change already.
   */
  onChanged(parent: Znode, nameInPath: string, exists: boolean, isRow: boolean): void {
    const name = parent.path.length > SHARED_PATH_CHARS_MAX ? copyOf(nameInPath) : nameInPath;
    const by = exists ? 1 : -1;
    if (parent.children !== undefined) {
      if (exists) parent.children.add(name);
      else parent.children.delete(name);
      this.cache.countChild(parent, by);
      if (parent.children.size > this.heldMax) this.release(parent);
    } else if (isRow) {
      // A commit ends in steps, so the parent may still have an older change of this name.
      parent.childChanges?.delete(name);
      // mutation: row-outdates-change
      parent.childChangesCommitting?.delete(name);
    } else {
      parent.childChanges ??= new TextMap();
      parent.childChanges.set(name, exists);
    }
    parent.writeChildren(parent.numChildren + by);
    this.commits.mark(parent);
    // Listeners look the child up, and a lookup asks the parent first.
    this.listings.note(parent, name, exists);
  }

  /** Stops holding all names of the children, and holds the changes that the store lacks instead. */
  private release(parent: Znode): void {
    parent.children = undefined;
    this.commits.rebuildChildChanges(parent);
    this.cache.recost(parent);
  }
}
