/**
 * Checks LMDB's file before LMDB maps it into memory. If the file was cut, LMDB would touch a page that is not there,
 * and the system would end the process with a signal.
 *
 * Layout, of lmdb-js 3.5 (data version 2, 64 bits, little-endian). A page begins with 24 bytes: its number u64, a
 * transaction u64, u16 pad, flags u16, lower u16, upper u16. The offsets of its nodes follow, u16 each, counted from
 * behind these 24 bytes. Pages 0 and 1 are meta pages. The meta page with the higher transaction counts:
 *   24 magic u32   28 version u32   48 free-page tree   96 main tree   144 last page u64   152 transaction u64
 * A tree has its page size (in the first of the two) at 0 as u32, depth u16 at 6, overflow pages u64 at 24, root u64 at
 * 40. A node: low and high half of the data's length, or of a child's page number, u16 each; flags u16 (in a branch the
 * page number's top); key length u16; key; data.
 */
import { join } from "node:path";
import { StorageError } from "@rookery/storage";
import { type File, type Files, unlessMissing } from "../directory/files.ts";

export const PAGE_HEADER_BYTES = 24;
const META_BYTES = 160;
const MAGIC = 0xbeefc0de;
const DATA_VERSION = 2;
const FREE_TREE = 48;
export const MAIN_TREE = 96;
export const BRANCH = 0x01;
export const LEAF = 0x02;
const META = 0x08;
export const BIG_DATA = 0x01;
const SUB_TREE = 0x02;
const NO_PAGE = 0xffff_ffff_ffff_ffffn;
/** Up to this size, all pages in use are looked at before LMDB is. More would make a start grow with the data. */
const ALL_BYTES_MAX = 128 << 20;
/** How much is read at a time when most pages are needed. */
const BLOCK_BYTES = 1 << 20;

/**
 * Checks `data.mdb` in `directory`. Both meta pages must be what LMDB writes, the file must hold every page in use, and
 * the trees' pages must be what belongs there. A missing or empty file passes: it has no pages that could mislead LMDB.
 * In a file of more than 128 MiB, leaves that refer to no other pages are skipped, and the trees are walked only when
 * there is a reason. One is that the file is shorter than its number of pages says: LMDB never writes a last page that
 * was freed early.
 * @param walks - The other reason: the last shutdown was not clean. Without the leaves, this reads a few thousandths
 * of the file.
 * @throws {@link StorageError} `CORRUPT`
 */
export async function checkDataFile(files: Files, directory: string, walks = false): Promise<undefined> {
  const path = join(directory, "data.mdb");
  const size = (await unlessMissing(files.size(path))) ?? 0;
  if (size === 0) return;
  const file = files.openSync(path);
  try {
    check(file, path, size, walks);
  } finally {
    await file.close();
  }
}

function check(file: File, path: string, size: number, walks: boolean): void {
  const first = metaPage(file, path, 0, 0);
  const pageBytes = first.readUInt32LE(FREE_TREE);
  if (pageBytes < 256 || pageBytes > 65_536 || (pageBytes & (pageBytes - 1)) !== 0) {
    throw corrupt(path, `its first page says that pages have ${pageBytes} bytes`);
  }
  const second = metaPage(file, path, pageBytes, 1);
  if (second.readUInt32LE(FREE_TREE) !== pageBytes)
    throw corrupt(path, "its two meta pages differ in the size of pages");
  const meta = second.readBigUInt64LE(152) > first.readBigUInt64LE(152) ? second : first;
  const pages = Number(meta.readBigUInt64LE(144)) + 1;
  const isComplete = pages * pageBytes <= size;
  const all = size <= ALL_BYTES_MAX;
  if (isComplete && !walks && !all) return;
  const walk: Walk = { file, path, size, pageBytes, pages, visited: 0, all, isComplete, leaves: [] };
  walkTree(walk, meta, FREE_TREE);
  walkTree(walk, meta, MAIN_TREE);
  checkLeaves(walk);
}

function metaPage(file: File, path: string, offset: number, number: number): Buffer {
  const bytes = Buffer.alloc(META_BYTES);
  if (file.readSync(bytes, offset) < META_BYTES) throw corrupt(path, `it ends within page ${number}`);
  if (
    (bytes.readUInt16LE(18) & META) === 0 ||
    bytes.readUInt32LE(24) !== MAGIC ||
    (bytes.readUInt32LE(28) & 0xffff) !== DATA_VERSION
  ) {
    throw corrupt(path, `page ${number} is not a meta page of LMDB's data version ${DATA_VERSION}`);
  }
  return bytes;
}

interface Walk {
  readonly file: File;
  readonly path: string;
  readonly size: number;
  readonly pageBytes: number;
  readonly pages: number;
  visited: number;
  /** True when every leaf is to be looked at. */
  readonly all: boolean;
  /** True when the file is long enough for every page. Then the pages that leaves refer to need no check. */
  readonly isComplete: boolean;
  /** The pages that {@link checkLeaves} must check. */
  readonly leaves: number[];
}

/** Visits the pages of the tree that is described at offset `at` of `bytes`, and of the trees within that tree. */
function walkTree(walk: Walk, bytes: Buffer, at: number): void {
  const depth = bytes.readUInt16LE(at + 6);
  const overflows = bytes.readBigUInt64LE(at + 24) > 0n;
  const root = bytes.readBigUInt64LE(at + 40);
  if (root === NO_PAGE) return;
  const leaves = walk.all || (overflows && !walk.isComplete);
  const open: { readonly page: number; readonly level: number }[] = [{ page: Number(root), level: 1 }];
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    const { page, level } = next;
    mustHold(walk, page, 1);
    count(walk, page);
    if (level < depth) {
      const content = readPage(walk, page);
      mustBe(walk, content, page, BRANCH);
      for (const node of nodes(walk, content, page)) {
        const child = content.readUInt32LE(node) + content.readUInt16LE(node + 4) * 2 ** 32;
        open.push({ page: child, level: level + 1 });
      }
    } else if (at === MAIN_TREE) {
      // These leaves describe the tables.
      for (const table of checkLeaf(walk, readPage(walk, page), page)) walkTree(walk, table, 0);
    } else if (leaves) walk.leaves.push(page);
  }
}

/** Checks the leaves in file order, which a disk reads fastest. */
function checkLeaves(walk: Walk): void {
  const { file, pageBytes } = walk;
  const pages = Float64Array.from(walk.leaves).sort();
  const perBlock = BLOCK_BYTES / pageBytes;
  const block = Buffer.allocUnsafe(BLOCK_BYTES);
  for (let at = 0; at < pages.length;) {
    const first = pages[at] as number;
    let end = at + 1;
    while (end < pages.length && (pages[end] as number) < first + perBlock) end++;
    const length = ((pages[end - 1] as number) - first + 1) * pageBytes;
    file.readSync(block.subarray(0, length), first * pageBytes);
    for (; at < end; at++) {
      const page = pages[at] as number;
      const start = (page - first) * pageBytes;
      checkLeaf(walk, block.subarray(start, start + pageBytes), page);
    }
  }
}

/**
 * Checks that everything in the leaf lies within it or within pages of the file. Returns the descriptions of trees in
 * it.
 */
function checkLeaf(walk: Walk, content: Buffer, page: number): Buffer[] {
  mustBe(walk, content, page, LEAF);
  const trees: Buffer[] = [];
  for (const node of nodes(walk, content, page)) {
    const length = content.readUInt32LE(node);
    const flags = content.readUInt16LE(node + 4);
    const data = node + 8 + content.readUInt16LE(node + 6);
    const isBig = (flags & BIG_DATA) !== 0;
    if (data + (isBig ? 24 : length) > content.length) throw corrupt(walk.path, `page ${page} is not what was written`);
    if (isBig) {
      const count = Number(content.readBigUInt64LE(data + 16));
      mustHold(walk, Number(content.readBigUInt64LE(data)), count);
      if (PAGE_HEADER_BYTES + length > count * walk.pageBytes)
        throw corrupt(walk.path, `page ${page} is not what was written`);
    } else if ((flags & SUB_TREE) !== 0) {
      if (length !== 48) throw corrupt(walk.path, `page ${page} is not what was written`);
      trees.push(Buffer.from(content.subarray(data, data + 48)));
    }
  }
  return trees;
}

function mustBe({ path }: Walk, content: Buffer, page: number, kind: typeof BRANCH | typeof LEAF): void {
  if ((content.readUInt16LE(18) & kind) === 0 || content.readUInt32LE(0) + content.readUInt32LE(4) * 2 ** 32 !== page)
    throw corrupt(path, `page ${page} is not the one that belongs there`);
}

function mustHold({ path, size, pageBytes, pages }: Walk, page: number, count: number): void {
  if ((page + count) * pageBytes <= size) return;
  throw corrupt(
    path,
    `it has ${size} bytes and page ${page + count - 1} of ${pages}, which is in use, lies at ${(page + count - 1) * pageBytes}: ` +
      "the file was cut",
  );
}

/** Each page is referred to once. More visits than pages mean that references run in a circle. */
function count(walk: Walk, page: number): void {
  if (++walk.visited > walk.pages) throw corrupt(walk.path, `page ${page} is referred to more than once`);
}

function readPage(walk: Walk, page: number): Buffer {
  const content = Buffer.allocUnsafe(walk.pageBytes);
  walk.file.readSync(content, page * walk.pageBytes);
  return content;
}

/** Offsets at which the nodes of a page begin. */
function nodes(walk: Walk, content: Buffer, page: number): number[] {
  const lower = content.readUInt16LE(20);
  const found: number[] = [];
  for (let at = 0; at < lower; at += 2) {
    const pointer = PAGE_HEADER_BYTES + at;
    const node = pointer + 2 <= content.length ? PAGE_HEADER_BYTES + content.readUInt16LE(pointer) : content.length;
    if (node + 8 > content.length) throw corrupt(walk.path, `page ${page} is not what was written`);
    found.push(node);
  }
  return found;
}

function corrupt(path: string, what: string): StorageError {
  return new StorageError("CORRUPT", `${path} is corrupt: ${what}`);
}
