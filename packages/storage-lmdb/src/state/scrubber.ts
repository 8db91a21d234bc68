/** Reads every record of the state, so that corruption is found before a client needs the record. */
import type { KeyRange, MediumReader } from "@rookery/storage";
import { END, LEAST } from "./tables.ts";

/** Limits for one step. It takes about a millisecond, unless pages must be read from the disk. */
const STEP = { rows: 250, bytes: 256 * 1024, ms: 2 };

export interface Scrubbed {
  isClosed(): boolean;
  readonly scan: MediumReader["scan"];
  /** With the values. Resolves to the key from which rows are not prefetched, if any. */
  prefetch(table: number, range: KeyRange): Promise<Uint8Array | undefined>;
}

export class Scrubber {
  readonly #state: Scrubbed;
  readonly #tables: number;
  /** Where the next step begins, and the key before which those rows have been prefetched. */
  #next: { readonly table: number; readonly from: Uint8Array; to: Uint8Array | undefined } | undefined;

  constructor(state: Scrubbed, tables: number) {
    this.#state = state;
    this.#tables = tables;
  }

  /** Throws as a read does when a record is corrupt. */
  *steps(): Generator<void, void> {
    for (let table = 0; table < this.#tables; table++) {
      for (let from: Uint8Array | undefined = LEAST; from !== undefined;) {
        const to: Uint8Array | undefined = this.#next?.to;
        let last: Uint8Array | undefined;
        let count = 0;
        let bytes = 0;
        let isCut = false;
        const untilMs = performance.now() + STEP.ms;
        const examine = (key: Uint8Array, value?: Uint8Array): boolean => {
          last = key;
          bytes += value?.length ?? 0;
          isCut = ++count === STEP.rows || bytes > STEP.bytes || performance.now() > untilMs;
          return !isCut;
        };
        this.#state.scan(table, { from, to: to ?? END, onSkipped: examine }, true, examine);
        from = last && isCut ? Buffer.concat([last, LEAST]) : to;
        this.#next = from && { table, from, to: isCut ? to : undefined };
        yield;
        if (this.#state.isClosed()) return;
      }
    }
  }

  /** Prefetches the rows of the next step, which then ends with them. */
  async prefetch(): Promise<void> {
    const next = this.#next;
    if (next === undefined || next.to !== undefined) return;
    next.to = await this.#state.prefetch(next.table, { from: next.from, to: END });
  }
}
