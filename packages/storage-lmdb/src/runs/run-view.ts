/** Reads of runs in front of the base. The newest run that has a key decides. Skipped keys stay valid. */
import { Buffer } from "node:buffer";
import type { KeyRange, MediumReader } from "@rookery/storage";
import { CHECKSUM_BYTES } from "../space/commit-space.ts";
import { withoutChecksum } from "../state/checksums.ts";
import { NO_VALUE, type Visit } from "../state/tables.ts";
import { type Cursor, Merge } from "./merge.ts";
import { LARGE_BYTES, newestRowOf, type Run } from "./run.ts";
import { KIND } from "./run-index.ts";

/** The result of `get` is valid until the next call. */
const shared = Buffer.allocUnsafeSlow(LARGE_BYTES + CHECKSUM_BYTES);

/** `readSync` and `corrupt` report a fault to the engine, and throw it. */
export interface RunReads {
  /** A scan has read the values of a run up to this offset. */
  onScanned(run: Run, at: number): void;
  /** See {@link Run.readSync}. */
  readSync(run: Run, into: Buffer, at: number): void;
  corrupt(table: number, key: Uint8Array): never;
}

export class RunView implements MediumReader {
  /** Oldest first. */
  readonly #runs: readonly Run[];
  readonly #base: MediumReader;
  readonly #reads: RunReads;

  /** `base` may be newer than the runs only by rows that the sweep has moved there. */
  constructor(runs: readonly Run[], base: MediumReader, reads: RunReads) {
    this.#runs = runs;
    this.#base = base;
    this.#reads = reads;
  }

  get(table: number, key: Uint8Array): Uint8Array | undefined {
    const found = newestRowOf(this.#runs, table, key);
    const kind = found?.run.index.kindOf(found.row);
    if (found === undefined || kind === KIND.inBase) return this.#base.get(table, key);
    return kind === KIND.value ? this.#valueOf(found.run, found.row, key, true) : undefined;
  }

  scan(table: number, range: KeyRange, values: boolean, visit: Visit): void {
    const merge = Merge.of(this.#runs, table, range);
    if (merge.top() === undefined) {
      this.#base.scan(table, range, values, visit);
      return;
    }
    let left = range.limit ?? Number.POSITIVE_INFINITY;
    const give = (key: Uint8Array, value: Uint8Array): void => {
      left = visit(key, value) === false ? 0 : left - 1;
    };
    const giveTop = ({ run, row }: Cursor): void => {
      merge.next();
      const key = run.index.keyOf(row);
      if (run.index.kindOf(row) === KIND.value) give(key, values ? this.#valueOf(run, row, key, false) : NO_VALUE);
      else if (range.onSkipped?.(key) === false) left = 0;
    };
    if (left <= 0) return;
    this.#base.scan(table, { from: range.from, to: range.to }, values, (key, value) => {
      for (let top = merge.top(); top !== undefined; top = merge.top()) {
        const order = top.run.index.compare(top.row, table, key);
        if (order > 0) break;
        if (order === 0 && top.run.index.kindOf(top.row) === KIND.inBase) {
          merge.next();
          break;
        }
        giveTop(top);
        if (order === 0 || left <= 0) return left > 0;
      }
      give(key, value);
      return left > 0;
    });
    for (let top = merge.top(); top !== undefined && left > 0; top = merge.top()) giveTop(top);
  }

  #valueOf(run: Run, row: number, key: Uint8Array, isShared: boolean): Uint8Array {
    const { index } = run;
    const at = index.valueAt(row);
    const length = index.valueAt(row + 1) - at;
    const stored = isShared ? shared.subarray(0, length) : Buffer.allocUnsafe(length);
    this.#reads.readSync(run, stored, at);
    if (!isShared) this.#reads.onScanned(run, at + length);
    // mutation: check-run-values
    return withoutChecksum(key, stored) ?? this.#reads.corrupt(index.tableOf(row), key);
  }
}
