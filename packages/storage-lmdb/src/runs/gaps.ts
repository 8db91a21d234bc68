/**
 * Key ranges of the live state in which a scan has found only deleted rows. Later scans jump over them. So a reader may
 * cross a mass delete in time slices, and then read what it needs within one, as a page of children must.
 *
 * **Invariant**: no gap holds a row of the state, or a row that the commit in progress adds.
 */

import type { KeyRange, MediumReader, StateChange } from "@rookery/storage";
import { LEAST, type Visit } from "../state/tables.ts";
import { firstIndexWhere } from "./order.ts";

/** A jump begins a new scan, which costs as much as walking about so many rows. */
const GAP_ROWS_MIN = 128;
/** Twice the names of the largest page of children. With more gaps, all are forgotten. */
const GAPS_MAX = 8192;

interface Gap {
  readonly table: number;
  readonly from: Uint8Array;
  readonly to: Uint8Array;
}

export class Gaps {
  /** In order. They neither overlap nor touch. */
  #gaps: Gap[] = [];
  #committing: readonly StateChange[] = [];

  /** Must be called with a commit's sorted changes before a read can see them, and with none when it has ended. */
  exclude(changes: readonly StateChange[]): void {
    this.#committing = changes;
    if (changes.length === 0) return;
    const kept: Gap[] = [];
    for (const gap of this.#gaps) {
      if (kept.length < GAPS_MAX) kept.push(...this.#partsOf(gap));
    }
    this.#gaps = kept;
  }

  /** Like `rows.scan`. A jump counts as one skipped row. */
  scan(rows: MediumReader, table: number, range: KeyRange, values: boolean, visit: Visit): void {
    let left = range.limit ?? Number.POSITIVE_INFINITY;
    for (let from: Uint8Array | undefined = range.from; from !== undefined;) {
      /** The present stretch of skipped rows, and the first gap that ends behind its beginning. */
      let first: Uint8Array | undefined = from;
      let last: Uint8Array | undefined;
      let count = 0;
      let ahead: Gap | undefined;
      const endStretch = (isCut: boolean): void => {
        if (first !== undefined && last !== undefined)
          this.#add({ table, from: first, to: Buffer.concat([last, LEAST]) }, isCut || count >= GAP_ROWS_MIN);
        first = last = undefined;
        count = 0;
      };
      const onSkipped = (key: Uint8Array): boolean => {
        if (count++ === 0) ahead = this.#gaps[this.#indexOf(table, key, 1)];
        first ??= key;
        last = key;
        const gap = ahead?.table === table && Buffer.compare(ahead.from, key) <= 0 ? ahead : undefined;
        const goesOn = range.onSkipped?.(key) !== false;
        if (goesOn && gap === undefined) return true;
        endStretch(true);
        if (goesOn && gap !== undefined && Buffer.compare(gap.to, range.to) < 0)
          from = Buffer.compare(gap.to, key) > 0 ? gap.to : Buffer.concat([key, LEAST]);
        return false;
      };
      const part = { from, to: range.to, limit: left, onSkipped };
      from = undefined;
      rows.scan(table, part, values, (key, value) => {
        endStretch(false);
        left--;
        return visit(key, value);
      });
      endStretch(false);
    }
  }

  /** Merges a gap with those that it touches. A short one counts only if it continues another. */
  #add({ table, from, to }: Gap, isLong: boolean): void {
    const gaps = this.#gaps;
    const at = this.#indexOf(table, from, 0);
    let end = at;
    while (gaps[end]?.table === table && Buffer.compare((gaps[end] as Gap).from, to) <= 0) end++;
    const touched = gaps.slice(at, end);
    if (!isLong && touched.length === 0) return;
    const keys = [Buffer.from(from), to, ...touched.flatMap((gap) => [gap.from, gap.to])].sort(Buffer.compare);
    const parts = this.#partsOf({ table, from: keys[0] as Uint8Array, to: keys.at(-1) as Uint8Array });
    if (gaps.length + parts.length > GAPS_MAX) this.#gaps = [];
    else gaps.splice(at, end - at, ...parts);
  }

  /** The first gap that ends at `key` or later (0), or only later (1). */
  #indexOf(table: number, key: Uint8Array, orderMin: 0 | 1): number {
    return firstWhere(this.#gaps, (gap) => (gap.table - table || Buffer.compare(gap.to, key)) >= orderMin);
  }

  /** What is left of a gap without the rows that the commit adds. */
  #partsOf({ table, from, to }: Gap): Gap[] {
    const changes = this.#committing;
    const indexOf = (key: Uint8Array) =>
      firstWhere(changes, (change) => (change.table - table || Buffer.compare(change.key, key)) >= 0);
    const inside = changes.slice(indexOf(from), indexOf(to)).filter(({ value }) => value !== undefined);
    if (inside.length >= GAPS_MAX) return [];
    const parts: Gap[] = [];
    let next = from;
    for (const { key } of inside) {
      parts.push({ table, from: next, to: Buffer.from(key) });
      next = Buffer.concat([key, LEAST]);
    }
    return [...parts, { table, from: next, to }].filter((part) => Buffer.compare(part.from, part.to) < 0);
  }
}

function firstWhere<T>(items: readonly T[], test: (item: T) => boolean): number {
  return firstIndexWhere(items.length, (at) => test(items[at] as T));
}
