/** Parses the pages of LMDB's trees, and plans reads of them. `state/data-file.ts` has the layout. */
import type { KeyRange } from "@rookery/storage";
import { compareBytes } from "../runs/order.ts";
import { BIG_DATA, BRANCH, LEAF, PAGE_HEADER_BYTES } from "../state/data-file.ts";

/** A deeper tree has pages that refer to each other. */
export const DEPTH_MAX = 32;
/** A page fault may have to wait behind one read. */
export const READ_BYTES_MAX = 1024 * 1024;

export interface Node {
  readonly key: Buffer;
  /** The child's page in a branch, and the value's length in a leaf. */
  readonly number: number;
  /** The rest of the page. It begins with the value, or with the number of the value's first overflow page. */
  readonly data: Buffer;
  /** In a leaf: whether the value has overflow pages. */
  readonly isBig: boolean;
}

/** Adjacent pages. */
export interface Extent {
  readonly page: number;
  readonly count: number;
}

/**
 * One read, and the extents that lie in it. Only a read of a single extent may be longer than {@link READ_BYTES_MAX}.
 */
export interface Read<Wanted extends Extent> extends Extent {
  readonly extents: readonly Wanted[];
}

/** Joins extents, in the order of the file, across gaps of up to `gapPages`. */
export function readsOf<Wanted extends Extent>(
  wanted: readonly Wanted[],
  gapPages: number,
  pageBytes: number,
): Read<Wanted>[] {
  const reads: { page: number; count: number; extents: Wanted[] }[] = [];
  for (const extent of wanted.toSorted((a, b) => a.page - b.page)) {
    const read = reads.at(-1);
    const count = extent.page + extent.count - (read?.page ?? 0);
    if (read === undefined || extent.page - read.page - read.count > gapPages || count * pageBytes > READ_BYTES_MAX)
      reads.push({ page: extent.page, count: extent.count, extents: [extent] });
    else {
      read.count = Math.max(read.count, count);
      read.extents.push(extent);
    }
  }
  return reads;
}

/** The overflow pages of a value. */
export function overflowOf({ number, data }: Node, pageBytes: number): Extent {
  return { page: Number(data.readBigUInt64LE()), count: Math.ceil((PAGE_HEADER_BYTES + number) / pageBytes) };
}

export function isBranch(page: Buffer): boolean {
  return (page.readUInt16LE(18) & BRANCH) !== 0;
}

/** An empty tree has a root beyond any file. */
export function rootIn(bytes: Buffer, tree: number): number {
  return Math.min(Number(bytes.readBigUInt64LE(tree + 40)), 2 ** 40);
}

/** The number of levels in the record of a tree. An empty tree has none. */
export function depthIn(tree: Buffer): number {
  return Math.min(tree.readUInt16LE(6), DEPTH_MAX);
}

/** The child of a branch that would hold a key. */
export function childIndexOf(branch: Buffer, key: Uint8Array): number {
  // The first key of a branch is not stored.
  let first = 0;
  for (let end = countOf(branch, BRANCH); end - first > 1;) {
    const middle = (first + end) >> 1;
    const at = offsetOf(branch, middle) + 8;
    if (compareBytes(branch, at, at + branch.readUInt16LE(at - 2), key, 0, key.length) <= 0) first = middle;
    else end = middle;
  }
  return first;
}

/** The child of a branch in which the range begins, and up to `more` further ones that are in the range. */
export function childrenIn(branch: Buffer, { from, to }: KeyRange, more: number): [Node, ...Node[]] {
  const count = countOf(branch, BRANCH);
  const first = childIndexOf(branch, from);
  const children: [Node, ...Node[]] = [nodeOf(branch, first)];
  for (let at = first + 1; at < count && children.length <= more; at++) {
    const node = nodeOf(branch, at);
    if (node.key.compare(to) >= 0) break;
    children.push(node);
  }
  return children;
}

/** The nodes whose values have pages of their own. */
export function bigNodesOf(leaf: Buffer): Node[] {
  const nodes: Node[] = [];
  for (let at = 0, count = countOf(leaf, LEAF); at < count; at++) {
    if ((leaf.readUInt16LE(offsetOf(leaf, at) + 4) & BIG_DATA) !== 0) nodes.push(nodeOf(leaf, at));
  }
  return nodes;
}

export function countOf(page: Buffer, kind: typeof BRANCH | typeof LEAF): number {
  if ((page.readUInt16LE(18) & kind) === 0) throw new Error("the page was rewritten");
  return page.readUInt16LE(20) >> 1;
}

function offsetOf(page: Buffer, index: number): number {
  return PAGE_HEADER_BYTES + page.readUInt16LE(PAGE_HEADER_BYTES + 2 * index);
}

export function nodeOf(page: Buffer, index: number): Node {
  const at = offsetOf(page, index);
  const keyEnd = at + 8 + page.readUInt16LE(at + 6);
  const isBig = (page.readUInt16LE(at + 4) & BIG_DATA) !== 0;
  return { key: page.subarray(at + 8, keyEnd), number: page.readUInt32LE(at), data: page.subarray(keyEnd), isBig };
}
