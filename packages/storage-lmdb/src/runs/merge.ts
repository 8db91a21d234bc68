/** Walks rows of several runs in key order. Of equal keys, it shows the newest. */
import type { KeyRange } from "@rookery/storage";
import { compareWords } from "./order.ts";
import type { Run } from "./run.ts";

/** The rows of a run from `row` up to, but not including, `end`. */
export class Cursor {
  readonly run: Run;
  readonly end: number;
  row: number;
  /** The row's key. A merge compares it about ten times, so the cursor keeps its place. */
  readonly words: DataView;
  keyAt: number;
  keyEnd: number;

  constructor(run: Run, row: number, end: number) {
    this.run = run;
    this.row = row;
    this.end = end;
    this.words = run.index.keyWords;
    this.keyAt = run.index.keyAt(row);
    this.keyEnd = row < end ? run.index.keyAt(row + 1) : this.keyAt;
  }

  /** Moves to the next row, and returns whether there is one. */
  advance(): boolean {
    if (++this.row === this.end) return false;
    this.keyAt = this.keyEnd;
    this.keyEnd = this.run.index.keyAt(this.row + 1);
    return true;
  }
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
        cursors.push(new Cursor(run, row, index.seek(table, to)));
    }
    return new Merge(cursors);
  }

  top(): Cursor | undefined {
    return this.#heap[0];
  }

  /** Passes the top key in all runs. */
  next(): void {
    const heap = this.#heap;
    let top = heap[0] as Cursor | undefined;
    const { words, keyAt, keyEnd } = top as Cursor;
    do {
      this.#sink((top as Cursor).advance() ? (top as Cursor) : (heap.pop() as Cursor));
      top = heap[0];
    } while (top !== undefined && compareWords(top.words, top.keyAt, top.keyEnd, words, keyAt, keyEnd) === 0);
  }

  /**
   * Puts a cursor in the place of the top one. Scattered rows send it far down, so it goes to the bottom with one
   * comparison for each level, and rises from there.
   */
  #sink(cursor: Cursor): void {
    const heap = this.#heap;
    if (heap.length === 0) return;
    let at = 0;
    for (let child = 1; child < heap.length; child = 2 * at + 1) {
      if (child + 1 < heap.length && order(heap[child + 1] as Cursor, heap[child] as Cursor) < 0) child++;
      heap[at] = heap[child] as Cursor;
      at = child;
    }
    for (; at > 0 && order(cursor, heap[(at - 1) >> 1] as Cursor) < 0; at = (at - 1) >> 1)
      heap[at] = heap[(at - 1) >> 1] as Cursor;
    heap[at] = cursor;
  }
}

function order(a: Cursor, b: Cursor): number {
  // mutation: newest-run-wins
  return compareWords(a.words, a.keyAt, a.keyEnd, b.words, b.keyAt, b.keyEnd) || b.run.head.id - a.run.head.id;
}
