/**
 * Time slices for the work of a commit or of the sweep. A client's write needs several event-loop iterations, and waits
 * for one slice in each. A number of rows is no bound for that wait, since rows and machines differ.
 *
 * **Rule**: a slice lasts as long as the rest of the last iteration did, within {@link SLICE_MS}. So it is short beside
 * a light load, and a heavy load cannot starve it.
 */
import { setImmediate } from "node:timers/promises";

const SLICE_MS = { least: 0.25, most: 4 };
/** Reading the clock costs as much as the cheapest rows do. */
const ROWS_PER_READING = 64;

export class Slices {
  readonly #clock: () => number;
  #endMs: number;
  #rows = 0;

  constructor(clock = (): number => performance.now()) {
    this.#clock = clock;
    this.#endMs = clock() + SLICE_MS.least;
  }

  /** Counts rows. If it returns true, the caller must await {@link next}. */
  isOver(rows = 1): boolean {
    this.#rows += rows;
    if (this.#rows < ROWS_PER_READING) return false;
    this.#rows = 0;
    return this.#clock() >= this.#endMs;
  }

  async next(): Promise<void> {
    const pausedMs = this.#clock();
    await setImmediate();
    const nowMs = this.#clock();
    this.#endMs = nowMs + Math.min(SLICE_MS.most, Math.max(SLICE_MS.least, nowMs - pausedMs));
  }
}
