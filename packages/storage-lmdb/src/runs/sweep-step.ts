/**
 * Collects the rows of one transaction of the sweep: the next rows of all runs in key order, as far as they fit into a
 * few leaves of the base. Everything is read on the thread pool.
 */

import type { LeafCursor } from "../prefetch/leaf-cursor.ts";
import type { StoredChange } from "../state/environment.ts";
import { Slices } from "../state/slices.ts";
import { Cursor, Merge } from "./merge.ts";
import type { Run } from "./run.ts";
import { KIND } from "./run-index.ts";
import { FIRST, type Position } from "./run-set.ts";

/** Bounds the main thread's work for a step, and what it adds to its leaves. */
const STEP = { rows: 2048, bytes: 1024 * 1024 };
/** How much is read of a run at a time, and how much of that must be left at the start of a step. */
const WINDOW = { bytes: 64 * 1024, leftMin: 16 * 1024 };
/** Enough for the bytes of one step. */
const FREE_WINDOWS_MAX = 32;

export interface Step {
  readonly changes: readonly StoredChange[];
  /** The pages that the changes rewrite. */
  readonly leaves: readonly number[];
  /** How many rows it passes in each run. */
  readonly passed: ReadonlyMap<Run, number>;
  /** Where the next step begins. */
  readonly cursor: Position;
}

type LeafOf = (table: number, key: Uint8Array) => Promise<LeafCursor>;

/**
 * Its buffers are reused. They outlive V8's young generation, and for each 64 MiB of such buffers V8 collects the whole
 * heap.
 */
export class StepReader {
  /** The bytes that were read last of each run. The sweep reads a run from its first value to its last. */
  readonly #windows = new WeakMap<Run, { readonly at: number; readonly bytes: Buffer }>();
  /** The memory of replaced windows. Changes of the current step may still refer to those in `#replaced`. */
  #free: ArrayBufferLike[] = [];
  #replaced: ArrayBufferLike[] = [];

  /** The step's values are valid until the next call. */
  async next(
    runs: readonly Run[],
    from: Position,
    leafOf: LeafOf,
    leavesMax: number,
    rowsMax = STEP.rows,
  ): Promise<Step> {
    this.#free = [...this.#free, ...this.#replaced.splice(0)].slice(-FREE_WINDOWS_MAX);
    const firsts = runs.map((run) => run.index.seek(from.table, from.key));
    const cursors = runs.map((run, at) => {
      const row = firsts[at] as number;
      return new Cursor(run, row, Math.min(run.head.count, row + run.unswept));
    });
    // Under load, each wait for a read takes a whole event-loop iteration.
    await Promise.all(cursors.filter((cursor) => this.#isShort(cursor)).map(({ run, row }) => this.#read(run, row)));
    const slices = new Slices();
    const merge = new Merge(cursors);
    const changes: StoredChange[] = [];
    const leaves: number[] = [];
    let leaf: LeafCursor | undefined;
    let bytes = 0;
    let top = merge.top();
    for (
      let rows = 0;
      top !== undefined && rows < rowsMax && bytes < STEP.bytes;
      rows++, merge.next(), top = merge.top()
    ) {
      if (slices.isOver()) await slices.next();
      const { run, row } = top;
      const { index } = run;
      // mutation: sweep-skips-markers
      if (index.kindOf(row) === KIND.inBase) continue;
      const table = index.tableOf(row);
      const key = index.keyOf(row);
      if (table !== changes.at(-1)?.table || leaf?.holds(key) !== true) {
        if (leaves.length === leavesMax) break;
        leaf = await leafOf(table, key);
        leaves.push(leaf.page);
      }
      let value: Buffer | undefined;
      if (index.kindOf(row) === KIND.value) value = this.#valueOf(run, row) ?? (await this.#read(run, row));
      changes.push({ table, key, value });
      bytes += value?.length ?? 0;
    }
    const passed = new Map(cursors.map(({ run, row }, at) => [run, row - (firsts[at] as number)]));
    const cursor = top
      ? { table: top.run.index.tableOf(top.row), key: Buffer.from(top.run.index.keyOf(top.row)) }
      : FIRST;
    return { changes, leaves, passed, cursor };
  }

  #isShort({ run, row, end }: Cursor): boolean {
    const from = run.index.valueAt(row);
    const to = Math.min(run.index.valueAt(end), from + WINDOW.leftMin);
    const window = this.#windows.get(run);
    return from < to && (window === undefined || from < window.at || to > window.at + window.bytes.length);
  }

  /** The value keeps its checksum, so corruption moves to the base with it, and is found by the next read. */
  #valueOf(run: Run, row: number): Buffer | undefined {
    const window = this.#windows.get(run);
    if (window === undefined) return undefined;
    const from = run.index.valueAt(row) - window.at;
    const to = run.index.valueAt(row + 1) - window.at;
    return from >= 0 && to <= window.bytes.length ? window.bytes.subarray(from, to) : undefined;
  }

  async #read(run: Run, row: number): Promise<Buffer> {
    const at = run.index.valueAt(row);
    const memory = this.#free.pop() ?? new ArrayBuffer(WINDOW.bytes);
    const bytes = await run.read(Buffer.from(memory, 0, Math.min(WINDOW.bytes, run.head.valueBytes - at)), at);
    const before = this.#windows.get(run);
    // mutation: windows-outlive-their-step
    if (before !== undefined) this.#replaced.push(before.bytes.buffer);
    this.#windows.set(run, { at, bytes });
    return this.#valueOf(run, row) as Buffer;
  }
}
