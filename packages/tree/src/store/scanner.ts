/**
 * Time-sliced scans of the store. Any row may wait for the disk, so a step ends after some rows or some time, whichever
 * comes first. No result depends on the clock.
 */
import type { KeyRange, StateReader } from "@rookery/storage";
import { keyAfter } from "./schema.ts";

/** A step may take `STEP_MS`, and `ROW_MS` more for each row. Rows in the page cache take less. In milliseconds. */
const STEP_MS = 1;
const ROW_MS = 0.004;
/** Beginning a range costs as much as reading so many rows. */
const RANGE_ROWS = 10;
/** Callers bound the rows that exist. They cannot know how many deleted ones the store must skip. */
const SKIPPED_PER_STEP = 4000;
const ROWS_MAX = Number.MAX_SAFE_INTEGER;
const NO_VALUE = new Uint8Array();

/** Every key of a table. */
export const ALL_KEYS: KeyRange = { from: new Uint8Array(), to: Buffer.alloc(2000, 0xff) };

/** Returns false to end the scan. */
type Visit = (key: Uint8Array, value: Uint8Array) => boolean | void;

/** Serves one task. Consecutive ranges share their steps. */
export class Scanner {
  /** How many deleted rows it has skipped in all its steps. */
  skipped = 0;
  private rowsInStep = 0;
  private skippedInStep = 0;
  private spentMs = 0;

  constructor(
    private readonly rowsPerStep: number,
    private readonly clock: () => number = () => 0,
  ) {}

  rows(state: StateReader, table: number, range: KeyRange, visit: Visit): Generator<undefined, void> {
    return this.scanning(range, (part, each) => state.scan(table, part, each), visit);
  }

  keys(state: StateReader, table: number, range: KeyRange, visit: Visit): Generator<undefined, void> {
    return this.scanning(range, (part, each) => state.scanKeys(table, part, (key) => each(key, NO_VALUE)), visit);
  }

  private *scanning(
    { from, to, limit = ROWS_MAX }: KeyRange,
    scan: (part: KeyRange, each: Visit) => void,
    visit: Visit,
  ): Generator<undefined, void> {
    let left = limit;
    for (let next: Uint8Array | undefined = from; next !== undefined;) {
      const beganMs = this.clock() - this.spentMs;
      const onSkipped = (key: Uint8Array): boolean => {
        this.skipped++;
        if (this.isStep(1, beganMs) || ++this.skippedInStep >= SKIPPED_PER_STEP) next = keyAfter(key);
        return next === undefined;
      };
      const part = { from: next, to, limit: Math.min(left, this.rowsPerStep - this.rowsInStep), onSkipped };
      next = undefined;
      scan(part, (key, value) => {
        if (visit(key, value) === false || --left <= 0) return false;
        if (this.isStep(1, beganMs)) next = keyAfter(key);
        return next === undefined;
      });
      if (next === undefined && !this.isStep(RANGE_ROWS, beganMs)) return;
      this.rowsInStep = 0;
      this.skippedInStep = 0;
      this.spentMs = 0;
      yield;
    }
  }

  private isStep(rows: number, beganMs: number): boolean {
    this.rowsInStep += rows;
    this.spentMs = this.clock() - beganMs;
    // mutation: scan-by-time
    return this.rowsInStep >= this.rowsPerStep || this.spentMs > STEP_MS + this.rowsInStep * ROW_MS;
  }
}
