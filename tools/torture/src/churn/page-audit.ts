/**
 * Accounts for every page of an LMDB file, without LMDB's help. A corrupt free list shows here before it destroys a
 * row. `src/data-file.ts` describes the layout. A record of the free list is a count and that many i64: a page number,
 * 0 for nothing, or −n in front of the first of n pages.
 */
import { closeSync, openSync, readSync } from "node:fs";

const PAGE_BYTES = 4096;
const HEADER_BYTES = 24;
const TREES = { free: 48, main: 96 };
const BRANCH = 0x01;
const BIG_DATA = 0x01;
const SUB_TREE = 0x02;
const NO_PAGE = 0xffff_ffff_ffff_ffffn;

export interface PageAudit {
  readonly pages: number;
  readonly free: number;
  /**
   * Pages that two rows use, or that are in use and free, or free beyond the file's end. A later commit would overwrite
   * data.
   */
  readonly conflicting: number;
  /** Pages that the free list names more than once. */
  readonly freeTwice: number;
  /** Pages that are neither in use nor free. Only a compaction gets them back. */
  readonly leaked: number;
}

/** No commit may be under way. */
export function auditPages(path: string): PageAudit {
  const file = openSync(path, "r");
  const read = (page: number, bytes = PAGE_BYTES): Buffer => {
    const content = Buffer.alloc(bytes);
    readSync(file, content, 0, bytes, page * PAGE_BYTES);
    return content;
  };
  try {
    const first = read(0);
    const second = read(1);
    const meta = second.readBigUInt64LE(152) > first.readBigUInt64LE(152) ? second : first;
    const ledger = new Ledger(Number(meta.readBigUInt64LE(144)) + 1);
    ledger.use(0, 2);
    const walk = (tree: Buffer, onRecord?: (record: Buffer) => void): void => {
      const root = tree.readBigUInt64LE(40);
      const open = root === NO_PAGE ? [] : [Number(root)];
      for (let page = open.pop(); page !== undefined; page = open.pop()) {
        if (!ledger.use(page, 1)) continue;
        const content = read(page);
        for (let at = 0; at < content.readUInt16LE(20); at += 2) {
          const node = content.subarray(HEADER_BYTES + content.readUInt16LE(HEADER_BYTES + at));
          const length = node.readUInt32LE(0);
          const flags = node.readUInt16LE(4);
          const data = node.subarray(8 + node.readUInt16LE(6));
          if (content.readUInt16LE(18) & BRANCH) open.push(length + flags * 2 ** 32);
          else if (flags & SUB_TREE) walk(data);
          else if (flags & BIG_DATA) {
            const start = Number(data.readBigUInt64LE(0));
            ledger.use(start, Number(data.readBigUInt64LE(16)));
            onRecord?.(read(start, HEADER_BYTES + length).subarray(HEADER_BYTES));
          } else onRecord?.(data.subarray(0, length));
        }
      }
    };
    walk(meta.subarray(TREES.main));
    walk(meta.subarray(TREES.free), (record) => ledger.freeAll(record));
    return ledger.audit();
  } finally {
    closeSync(file);
  }
}

class Ledger {
  readonly #uses: Uint8Array;
  readonly #frees: Uint8Array;
  #outside = 0;

  constructor(pages: number) {
    this.#uses = new Uint8Array(pages);
    this.#frees = new Uint8Array(pages);
  }

  /** Returns whether this is the first use of `first`. */
  use(first: number, count: number): boolean {
    this.#count(this.#uses, first, count);
    return this.#uses[first] === 1;
  }

  freeAll(record: Buffer): void {
    const entry = (at: number) => Number(record.readBigInt64LE(8 * at));
    const last = Math.min(entry(0), record.length / 8 - 1);
    for (let at = 1; at <= last; at++) {
      const value = entry(at);
      if (value > 0) this.#count(this.#frees, value, 1);
      else if (value < 0 && at < last) this.#count(this.#frees, entry(++at), -value);
    }
  }

  audit(): PageAudit {
    const found = { pages: this.#uses.length, free: 0, conflicting: this.#outside, freeTwice: 0, leaked: 0 };
    for (const [page, uses] of this.#uses.entries()) {
      const frees = this.#frees[page] as number;
      if (frees > 0) found.free++;
      if (frees > 1) found.freeTwice++;
      if (uses + Math.min(frees, 1) > 1) found.conflicting++;
      if (uses + frees === 0) found.leaked++;
    }
    return found;
  }

  #count(counts: Uint8Array, first: number, count: number): void {
    if (first < 0 || first + count > counts.length) this.#outside++;
    else {
      for (let page = first; page < first + count; page++) counts[page] = Math.min(2, (counts[page] as number) + 1);
    }
  }
}
