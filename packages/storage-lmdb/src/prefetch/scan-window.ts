/**
 * The next rows of a scan, read in the order of the file instead of the order of their keys. Rows that were written in
 * random order lie all over the file, and a disk that limits IOPS serves them far sooner in few long reads. Those would
 * push each other out of the page cache, so the window keeps the pages that it wants in a buffer of its own.
 *
 * **Invariant**: its rows are those of the tree only if no page of that tree was rewritten while it was filled. The
 * owner must know that.
 */

import type { KeyRange } from "@rookery/storage";
import { firstIndexWhere } from "../runs/order.ts";
import { LEAF, PAGE_HEADER_BYTES } from "../state/data-file.ts";
import {
  bigNodesOf,
  childrenIn,
  countOf,
  DEPTH_MAX,
  type Extent,
  isBranch,
  nodeOf,
  overflowOf,
  READ_BYTES_MAX,
  readsOf,
} from "./pages.ts";

/** Reading across a gap of 256 KiB costs about as much as one more read, on a volume with 500 IOPS and 125 MB/s. */
const GAP_BYTES = 256 * 1024;
/** A longer value is only brought into the page cache. It is a long read by itself. */
const VALUE_BYTES_MAX = 256 * 1024;
/** The first window of a scan guesses that each leaf refers to this many overflow pages. */
const FIRST_PAGES_PER_LEAF = 16;

export type ReadPages = (into: Buffer, page: number) => Promise<void>;

/** Gets a row as it is stored. `stored` is undefined if the window lacks the value. Returns false to stop. */
export type VisitStored = (key: Buffer, stored: Buffer | undefined) => boolean;

/** Pages, and where the buffer takes them. Without an offset they are only read. */
interface Slot extends Extent {
  readonly offset: number | undefined;
}

export class ScanWindow {
  /** The keys that the window covers. Empty until it is filled. */
  from: Uint8Array = NO_KEY;
  to: Uint8Array = NO_KEY;
  /** Whether the last fill read much more, or much more often, than adjacent pages would have needed. */
  wasScattered = false;
  readonly #read: ReadPages;
  readonly #pageBytes: number;
  #buffer = Buffer.alloc(0);
  #leaves: Buffer[] = [];
  /** The offsets of values in the buffer, by their first overflow page. */
  readonly #values = new Map<number, number>();
  #pagesPerLeaf = FIRST_PAGES_PER_LEAF;

  constructor(read: ReadPages, pageBytes: number) {
    this.#pageBytes = pageBytes;
    this.#read = read;
  }

  covers(key: Uint8Array): boolean {
    return Buffer.compare(this.from, key) <= 0 && Buffer.compare(key, this.to) < 0;
  }

  /** Reads about `bytes` of the first pages of a range. Rejects if a page is not what belongs there. */
  async fill(root: number, range: KeyRange, withValues: boolean, bytes: number): Promise<void> {
    this.to = NO_KEY;
    this.wasScattered = false;
    this.#values.clear();
    if (this.#buffer.length < bytes) this.#buffer = Buffer.allocUnsafeSlow(bytes);
    const pagesMax = Math.floor(bytes / this.#pageBytes);
    const leavesMax = Math.max(1, Math.floor(pagesMax / (withValues ? this.#pagesPerLeaf : 1)));
    const { pages, end } = await this.#findLeaves(root, range, leavesMax);
    await this.#load(pages.map((page, at) => ({ page, count: 1, offset: at * this.#pageBytes })));
    this.#leaves = pages.map((page, at) =>
      leafIn(this.#buffer.subarray(at * this.#pageBytes, (at + 1) * this.#pageBytes), page),
    );
    const to = withValues ? await this.#loadValues({ from: range.from, to: end }, pagesMax) : end;
    this.from = range.from;
    this.to = to;
  }

  /** Visits the rows of a range that begins in the window, as far as that goes. Returns false if `visit` did. */
  scan(range: KeyRange, visit: VisitStored): boolean {
    const to = Buffer.compare(range.to, this.to) < 0 ? range.to : this.to;
    const leaves = this.#leaves;
    const isInRange = (leaf: Buffer, at: number) => nodeOf(leaf, at).key.compare(range.from) >= 0;
    const start = Math.max(0, firstIndexWhere(leaves.length, (at) => isInRange(leaves[at] as Buffer, 0)) - 1);
    for (let number = start; number < leaves.length; number++) {
      const leaf = leaves[number] as Buffer;
      const count = countOf(leaf, LEAF);
      for (let at = number > start ? 0 : firstIndexWhere(count, (n) => isInRange(leaf, n)); at < count; at++) {
        const node = nodeOf(leaf, at);
        if (node.key.compare(to) >= 0) return true;
        const offset = node.isBig ? this.#values.get(overflowOf(node, this.#pageBytes).page) : undefined;
        const data = node.isBig ? offset && this.#buffer.subarray(offset) : node.data;
        if (!visit(node.key, data ? data.subarray(0, node.number) : undefined)) return false;
      }
    }
    return true;
  }

  /** The first leaves of a range, and the key at which they end. */
  async #findLeaves(root: number, range: KeyRange, countMax: number): Promise<{ pages: number[]; end: Uint8Array }> {
    const pages: number[] = [];
    let end = range.to;
    let leafDepth = DEPTH_MAX;
    const descend = async (number: number, depth: number): Promise<boolean> => {
      const page = Buffer.allocUnsafe(depth < leafDepth ? this.#pageBytes : 0);
      if (depth < leafDepth) await this.#read(page, number);
      if (depth === leafDepth || !isBranch(page)) {
        leafDepth = depth;
        pages.push(number);
        return true;
      }
      for (const [at, child] of childrenIn(page, range, Number.POSITIVE_INFINITY).entries()) {
        // Only a later child has a key that separates it from the leaves before.
        if (at > 0 && pages.length >= countMax) {
          end = Buffer.from(child.key);
          return false;
        }
        if (!(await descend(child.number, depth + 1))) return false;
      }
      return true;
    };
    await descend(root, 0);
    return { pages, end };
  }

  /** Loads the overflow pages that fit behind the leaves. Resolves to the key at which the loaded values end. */
  async #loadValues({ from, to }: KeyRange, pagesMax: number): Promise<Uint8Array> {
    const slots: Slot[] = [];
    let used = this.#leaves.length;
    let end: Uint8Array | undefined;
    let leaves = 0;
    for (; leaves < this.#leaves.length && end === undefined; leaves++) {
      for (const node of bigNodesOf(this.#leaves[leaves] as Buffer)) {
        if (node.key.compare(from) < 0 || node.key.compare(to) >= 0) continue;
        const { page, count } = overflowOf(node, this.#pageBytes);
        const fits = used + count <= pagesMax;
        if (!fits && slots.length > 0) {
          end = Buffer.from(node.key);
          break;
        }
        const offset = fits && count * this.#pageBytes <= VALUE_BYTES_MAX ? used * this.#pageBytes : undefined;
        if (offset !== undefined) this.#values.set(page, offset + PAGE_HEADER_BYTES);
        slots.push({ page, count, offset });
        used += count;
      }
    }
    // Too many leaves cost one page each, and too few leave the window half empty. So the estimate is on the low side.
    this.#pagesPerLeaf = 1 + (used - this.#leaves.length) / leaves / 2;
    await this.#load(slots);
    return end ?? to;
  }

  async #load(slots: readonly Slot[]): Promise<void> {
    const gapPages = GAP_BYTES / this.#pageBytes;
    const readPages = READ_BYTES_MAX / this.#pageBytes;
    const reads = readsOf(slots, gapPages, this.#pageBytes);
    const chunk = Buffer.allocUnsafeSlow(slots.length === 0 ? 0 : READ_BYTES_MAX);
    for (const { page: first, count, extents } of reads) {
      for (let at = 0; at < count; at += readPages)
        await this.#read(chunk.subarray(0, Math.min(readPages, count - at) * this.#pageBytes), first + at);
      for (const { page, count: pages, offset } of extents) {
        const start = (page - first) * this.#pageBytes;
        if (offset !== undefined) chunk.copy(this.#buffer, offset, start, start + pages * this.#pageBytes);
      }
    }
    const pagesIn = (extents: readonly Extent[]) => extents.reduce((sum, { count }) => sum + count, 0);
    this.wasScattered ||= pagesIn(reads) + gapPages * (reads.length - 1) > 3 * pagesIn(slots);
  }
}

const NO_KEY = new Uint8Array();

function leafIn(page: Buffer, number: number): Buffer {
  if (Number(page.readBigUInt64LE()) !== number || countOf(page, LEAF) === 0) throw new Error("the page was rewritten");
  return page;
}
