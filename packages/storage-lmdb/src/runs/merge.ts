/** Walks rows of several runs in key order. Of equal keys, it shows the newest. */
import type { KeyRange } from "@rookery/storage";
import type { Run } from "./run.ts";

/** The rows of a run from `row` up to, but not including, `end`. */
export interface Cursor {
  readonly run: Run;
  row: number;
  readonly end: number;
}

export class Merge {
  /** A binary heap of the cursors that have rows left. */
  readonly #heap: Cursor[];

  /** {@link next} advances the cursors. */
  constructor(cursors: readonly Cursor[]) {
    this.#heap = cursors.filter(({ row, end }) => row < end).sort(order);
  }

  static of(runs: readonly Run[], table: number, { from, to }: KeyRange): Merge {
    const cursors: Cursor[] = [];
    for (const run of runs) {
      const { index } = run;
      const row = index.seek(table, from);
      if (row < index.count && index.compare(row, table, to) < 0)
        cursors.push({ run, row, end: index.seek(table, to) });
    }
    return new Merge(cursors);
  }

  top(): Cursor | undefined {
    return this.#heap[0];
  }

  /** Passes the top key in all runs. */
  next(): void {
    const heap = this.#heap;
    const { run, row } = heap[0] as Cursor;
    for (let top = heap[0]; top !== undefined; top = heap[0]) {
      if (top.run !== run && top.run.index.compareRows(top.row, run.index, row) !== 0) return;
      if (top.run === run && top.row !== row) return;
      this.#sink(++top.row < top.end ? top : (heap.pop() as Cursor));
    }
  }

  /** Puts a cursor in the place of the top one. */
  #sink(cursor: Cursor): void {
    const heap = this.#heap;
    if (heap.length === 0) return;
    let at = 0;
    for (let child = 1; child < heap.length; child = 2 * at + 1) {
      if (child + 1 < heap.length && order(heap[child + 1] as Cursor, heap[child] as Cursor) < 0) child++;
      if (order(cursor, heap[child] as Cursor) <= 0) break;
      heap[at] = heap[child] as Cursor;
      at = child;
    }
    heap[at] = cursor;
  }
}

function order(a: Cursor, b: Cursor): number {
  // mutation: newest-run-wins
  return a.run.index.compareRows(a.row, b.run.index, b.row) || b.run.head.id - a.run.head.id;
}
