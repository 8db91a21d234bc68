/**
 * How much space a commit takes. LMDB never overwrites a page in use. A changed record costs a copy of its leaf, and of
 * every page above that leaf. So 4,096 small changes in different places take 16 MiB and more.
 */
import type { StateChange } from "@rookery/storage";

/** With larger pages, a small commit writes more. */
export const PAGE_BYTES = 4096;
/** The pages of a large state. Its free pages are scattered, so the sweep needs one write for each. */
export const LARGE_PAGE_BYTES = 32_768;
/** Every commit leaves this much space free, for the few pages that LMDB needs for its bookkeeping. */
export const LMDB_OVERHEAD_BYTES = 1024 * 1024;
/** A record that comes within this many bytes of half a page has its value in pages of its own, which are adjacent. */
const INLINE_MARGIN_BYTES = 18;
/** Bytes that LMDB itself needs in each page, and for each record. */
const PAGE_HEADER_BYTES = 24;
const RECORD_HEADER_BYTES = 10;
/** Size of a record's checksum. */
export const CHECKSUM_BYTES = 4;

/** The tree of one table. */
export interface TreeShape {
  readonly depth: number;
  readonly branches: number;
  readonly leaves: number;
}

export interface Need {
  /** Pages that may be anywhere in the file. */
  readonly scattered: number;
  /** Pages of large values, which must be adjacent. Free pages within the file may be too far apart for them. */
  readonly together: number;
}

/** An upper bound for the pages that a commit writes. `shapes` has the tree of each table. */
export function needOf(changes: readonly StateChange[], shapes: readonly TreeShape[], pageBytes = PAGE_BYTES): Need {
  const counts = shapes.map(() => 0);
  const inline = shapes.map(() => 0);
  let scattered = 0;
  let together = 0;
  for (const change of changes) {
    const { table, value } = change;
    counts[table] = (counts[table] as number) + 1;
    if (value === undefined) continue;
    const { key } = change;
    const bytes = RECORD_HEADER_BYTES + key.length + value.length + CHECKSUM_BYTES;
    if (bytes <= pageBytes / 2 - INLINE_MARGIN_BYTES) {
      inline[table] = (inline[table] as number) + bytes;
    } else {
      inline[table] = (inline[table] as number) + RECORD_HEADER_BYTES + 8 + key.length;
      const pages = Math.ceil((PAGE_HEADER_BYTES + value.length + CHECKSUM_BYTES) / pageBytes);
      if (pages === 1) scattered++;
      else together += pages;
    }
  }
  for (const [table, { depth, branches, leaves }] of shapes.entries()) {
    const count = counts[table] as number;
    if (count === 0) continue;
    // Count each touched leaf twice: added records may split it, and removed records may merge it with its neighbour.
    const touched = Math.min(count, leaves);
    const changed = 2 * touched + Math.ceil((2 * (inline[table] as number)) / pageBytes) + 1;
    const above = Math.min(touched * Math.max(0, depth - 1), branches);
    scattered += changed + 2 * above + depth + 1;
  }
  return { scattered, together };
}
