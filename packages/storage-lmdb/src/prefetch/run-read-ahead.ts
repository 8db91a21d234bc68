/**
 * Read-ahead in sorted runs, for a reader that scans a state in time slices. Such a scan reads each run from front to
 * back, but takes turns among dozens of them, and the kernel's own read-ahead does not follow that. Each value would
 * block the event loop for one disk access.
 */
import type { Run } from "../runs/run.ts";
import { withBuffer } from "./read-slots.ts";

/** So much of a run is read at a time, as soon as less than half of that is left. */
const WINDOW_BYTES = 64 * 1024;

export class RunReadAhead {
  /** For each run, where the last value that a scan has read ends, and what has been prefetched. */
  readonly #positions = new WeakMap<Run, { at: number; from: number; to: number }>();

  /** A scan has read a run up to this offset. */
  note(run: Run, at: number): void {
    const position = this.#positions.get(run);
    if (position === undefined) this.#positions.set(run, { at, from: 0, to: 0 });
    else position.at = at;
  }

  /** Starts the reads that bring the next values of the runs into the page cache. They never reject. */
  prefetch(runs: readonly Run[]): Promise<void>[] {
    const reads: Promise<void>[] = [];
    for (const run of runs) {
      const position = this.#positions.get(run);
      if (position === undefined) continue;
      const isWithin = position.from <= position.at && position.at <= position.to;
      if (isWithin && position.to - position.at >= WINDOW_BYTES / 2) continue;
      const from = isWithin ? position.to : position.at;
      const bytes = Math.min(WINDOW_BYTES, run.head.valueBytes - from);
      if (bytes <= 0) continue;
      position.from = position.at;
      position.to = from + bytes;
      run.use();
      const done = () => run.done();
      reads.push(withBuffer(false, bytes, (into) => run.read(into, from)).then(done, done));
    }
    return reads;
  }
}
