/**
 * The children of a znode in the order of their creation. The store has no index by czxid, so finding the order reads
 * every child. It is kept for the following pages, and follows the children that are created and deleted.
 */
import { Pace, sorting } from "../steps.ts";
import { keyOf } from "../text-keys.ts";
import { STAT, type Znode } from "../znode.ts";

/** Estimated memory of a child in an order, besides its name. */
const CHILD_BYTES = 96;
/** A kept order is dropped after this many steps' worth of changes, since each page has to skip them. */
const CHANGES_MAX_STEPS = 16;

/** What the orders need from the tree. */
interface OrderedTree {
  readonly step: number;
  readonly fetchedBytes: number;
  find(path: string): Znode | undefined;
  visitChild(path: string, name: string): Znode | undefined;
  followChildren(path: string, changed: (name: string) => void): () => void;
}

/** Lists the names of the children, as of its last step. */
type Names = () => Generator<undefined, Iterable<string>>;

export interface Child {
  readonly czxid: bigint;
  readonly name: string;
}

export interface CreationPageStart {
  readonly minCzxid: bigint;
  /** How many children with exactly that czxid are left out. One multi gives all its znodes the same czxid. */
  readonly offset: number;
}

/** The children from `start.minCzxid` on: first the `skipped` ones of earlier pages. */
export interface Slice {
  readonly children: readonly Child[];
  readonly skipped: number;
  /**
   * Whether later children may exist. The last of `children` then marks the next page, and at least one comes before
   * it.
   */
  readonly hasMore: boolean;
}

/**
 * Keeps the orders that were used last, within a number of bytes. The znode cache counts them, and drops znodes for
 * them.
 */
export class CreationOrders {
  /** By {@link keyOf} the parent's path. In LRU order, the most recently used last. */
  private readonly kept = new Map<string, CreationOrder>();
  private isReading = false;

  constructor(
    private readonly tree: OrderedTree,
    private readonly cache: { orderBytes: number },
    public bytesMax: number,
  ) {}

  /** Estimated memory of the kept orders. */
  get bytes(): number {
    return this.cache.orderBytes;
  }

  /**
   * `count` children behind the skipped ones, as of the last step. Fewer if there are no more, or if
   * {@link Slice.hasMore}.
   */
  *slicing(path: string, names: Names, start: CreationPageStart, count: number): Generator<undefined, Slice> {
    const kept = this.kept.get(keyOf(path));
    let slice = kept?.slice(start, count);
    // Clients may take a short page for the last one.
    if (slice?.hasMore === true && slice.children.length < slice.skipped + count) slice = undefined;
    if (kept !== undefined && slice !== undefined) this.keep(path, kept);
    // The loop repeats only if the children that were read have been deleted meanwhile.
    while (slice === undefined) slice = yield* this.reading(path, names, start, count);
    return slice;
  }

  private *reading(
    path: string,
    names: Names,
    start: CreationPageStart,
    count: number,
  ): Generator<undefined, Slice | undefined> {
    const { tree } = this;
    // One reader at a time may use the memory of a whole order. The others hold no more than their page.
    const mayKeep = !this.isReading && (tree.find(path)?.numChildren ?? 0) > Math.max(count, tree.step);
    const order = new CreationOrder(tree, path, start.minCzxid);
    let isKept = false;
    this.isReading ||= mayKeep;
    try {
      yield* order.reading(names, start.offset, count, mayKeep ? this.bytesMax / 2 : 0);
      const slice = order.slice(start, count);
      isKept = mayKeep;
      if (isKept) this.keep(path, order);
      return slice;
    } finally {
      if (mayKeep) this.isReading = false;
      if (!isKept) order.close();
    }
  }

  private keep(path: string, order: CreationOrder): void {
    const key = keyOf(path);
    if (this.kept.get(key) !== order) this.drop(key);
    this.kept.delete(key);
    this.kept.set(key, order);
    order.onChange = () => {
      if (order.changeCount > CHANGES_MAX_STEPS * this.tree.step) this.drop(key);
      else this.charge(order);
    };
    this.charge(order);
  }

  /** Counts an order at its present size, and drops the least recently used ones above the limit. */
  private charge(order: CreationOrder): void {
    this.cache.orderBytes += order.bytes + order.changedBytes - order.chargedBytes;
    order.chargedBytes = order.bytes + order.changedBytes;
    for (const oldest of this.kept.keys()) {
      if (this.bytes <= this.bytesMax) return;
      this.drop(oldest);
    }
  }

  private drop(key: string): void {
    const order = this.kept.get(key);
    if (order === undefined) return;
    order.close();
    this.cache.orderBytes -= order.chargedBytes;
    this.kept.delete(key);
  }
}

/** **Invariant**: `sorted` has every unchanged child from `minCzxid` on, or the earliest of them if it `isCut`. */
class CreationOrder {
  /** Estimated memory of {@link sorted} and of {@link changes}. */
  bytes = 0;
  changedBytes = 0;
  /** How much of that the cache counts. */
  chargedBytes = 0;
  onChange = (): void => {};
  readonly close: () => void;
  private sorted: Child[] = [];
  private isCut = false;
  /**
   * Children that were created or deleted (undefined) since the order was begun. Created ones are later than all
   * unchanged ones.
   */
  private readonly changes = new Map<string, Child | undefined>();

  constructor(
    private readonly tree: OrderedTree,
    private readonly path: string,
    private readonly minCzxid: bigint,
  ) {
    this.close = tree.followChildren(path, (name) => {
      if (!this.changes.has(keyOf(name))) this.changedBytes += bytesOf(name);
      this.changes.set(keyOf(name), childOf(name, tree.visitChild(path, name)));
      this.onChange();
    });
  }

  get changeCount(): number {
    return this.changes.size;
  }

  /**
   * Reads all children. Keeps the earliest `count` behind `offset`, and more up to `bytesMax`. It needs twice that
   * memory meanwhile.
   */
  *reading(names: Names, offset: number, count: number, bytesMax: number): Generator<undefined, void> {
    const { tree, path } = this;
    const pace = new Pace(tree.step, tree);
    let last: Child | undefined;
    let cutAt = { count: 2 * count, bytes: 2 * bytesMax };
    for (const name of yield* names()) {
      const child = childOf(name, tree.visitChild(path, name));
      if (child !== undefined && child.czxid >= this.minCzxid && (last === undefined || compare(child, last) < 0)) {
        this.sorted.push(child);
        this.bytes += bytesOf(name);
      }
      if (this.sorted.length > cutAt.count && this.bytes > cutAt.bytes) {
        yield* this.cutting(offset, count, bytesMax);
        if (this.isCut) last = this.sorted.at(-1);
        cutAt = { count: 2 * this.sorted.length, bytes: 0 };
      }
      if (pace.isStep()) yield;
    }
    yield* this.cutting(offset, count, bytesMax);
  }

  /** Undefined if the order does not have the children that are asked for. */
  slice({ minCzxid, offset }: CreationPageStart, count: number): Slice | undefined {
    if (minCzxid < this.minCzxid) return undefined;
    const children: Child[] = [];
    let skipped = 0;
    for (const child of this.from(minCzxid)) {
      if (child.czxid === minCzxid && skipped < offset) skipped++;
      if (children.push(child) === skipped + count) return { children, skipped, hasMore: true };
    }
    return this.isCut && children.length < skipped + 2 ? undefined : { children, skipped, hasMore: this.isCut };
  }

  private *from(minCzxid: bigint): Iterable<Child> {
    const { sorted, changes } = this;
    for (let at = countBelow(sorted, minCzxid); at < sorted.length; at++) {
      const child = sorted[at] as Child;
      // mutation: order-follows-changes
      if (changes.size === 0 || !changes.has(keyOf(child.name))) yield child;
    }
    if (this.isCut) return;
    const created = [...changes.values()].filter((child) => child !== undefined && child.czxid >= minCzxid) as Child[];
    yield* created.sort(compare);
  }

  private *cutting(offset: number, count: number, bytesMax: number): Generator<undefined, void> {
    const sorted = yield* sorting(this.sorted, compare, this.tree.step);
    const countMin = Math.min(offset, countBelow(sorted, this.minCzxid + 1n)) + count;
    let kept = 0;
    for (this.bytes = 0; kept < sorted.length && (kept < countMin || this.bytes < bytesMax); kept++)
      this.bytes += bytesOf((sorted[kept] as Child).name);
    this.isCut ||= kept < sorted.length;
    sorted.length = kept;
    this.sorted = sorted;
  }
}

function childOf(name: string, node: Znode | undefined): Child | undefined {
  return node && { czxid: node.wire.readBigInt64BE(node.stat + STAT.czxid), name };
}

function bytesOf(name: string): number {
  return CHILD_BYTES + 2 * name.length;
}

/** How many of the children were created before `czxid`. */
function countBelow(sorted: readonly Child[], czxid: bigint): number {
  let low = 0;
  for (let high = sorted.length; low < high;) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] as Child).czxid < czxid) low = middle + 1;
    else high = middle;
  }
  return low;
}

function compare(a: Child, b: Child): number {
  if (a.czxid !== b.czxid) return a.czxid < b.czxid ? -1 : 1;
  return a.name < b.name ? -1 : a.name > b.name ? 1 : 0;
}
