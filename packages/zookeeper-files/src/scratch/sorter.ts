/** An external merge sort: any number of records, in a fixed amount of memory. It is stable. */
import { Merge, type Run, RunReader, RunWriter } from "./runs.ts";
import type { Scratch, Spool } from "./scratch.ts";

/** How much is sorted in memory. That blocks the thread, for about 30 ms. */
const RUN_BYTES = 8 << 20;
/** The memory of a record beside its key and value. */
const RECORD_BYTES = 48;
/** The readers of all runs share this much, within the bounds for one. */
const WINDOW_BYTES = { all: 8 << 20, least: 4096, most: 256 * 1024 };

export class Sorter {
  /** The values that are not in a run yet. {@link reserve} may replace it. */
  buffer: Buffer = Buffer.alloc(0);
  readonly #spool: Spool;
  readonly #runBytes: number;
  readonly #runs: Run[] = [];
  #keys: string[] = [];
  #starts: number[] = [];
  #end = 0;
  #heldBytes = 0;

  constructor(scratch: Scratch, runBytes = RUN_BYTES) {
    this.#spool = scratch.spool();
    this.#runBytes = runBytes;
  }

  /** The size of all records, after {@link sorted}. */
  get bytes(): number {
    return this.#spool.length;
  }

  add(key: string, value: Uint8Array): void {
    const at = this.reserve(key, value.length);
    this.buffer.set(value, at);
  }

  /** Adds a record. Returns the offset in {@link buffer} at which the caller must write its value. */
  reserve(key: string, valueBytes: number): number {
    const bytes = RECORD_BYTES + key.length + valueBytes;
    if (this.#heldBytes + bytes > this.#runBytes) this.#flush();
    this.#heldBytes += bytes;
    const at = this.#end;
    this.#end += valueBytes;
    if (this.#end > this.buffer.length) {
      const larger = Buffer.allocUnsafeSlow(Math.max(this.#end, Math.min(4 * this.#end, this.#runBytes)));
      this.buffer.copy(larger, 0, 0, at);
      this.buffer = larger;
    }
    this.#keys.push(key);
    this.#starts.push(at);
    return at;
  }

  /** All records so far. It may be called again. */
  sorted(): Merge {
    this.#flush();
    this.buffer = Buffer.alloc(0);
    const { all, least, most } = WINDOW_BYTES;
    const windowBytes = Math.max(least, Math.min(most, Math.floor(all / this.#runs.length)));
    const merge = new Merge();
    for (const run of this.#runs) merge.add(new RunReader(this.#spool, run, windowBytes));
    return merge;
  }

  /** Frees the disk space before the scratch does. */
  close(): void {
    this.#spool.close();
  }

  #flush(): void {
    const keys = this.#keys;
    const starts = this.#starts;
    if (keys.length === 0) return;
    const order = keys.map((_, at) => at).sort((a, b) => compare(keys[a] as string, keys[b] as string));
    const writer = new RunWriter(this.#spool);
    for (const at of order) writer.add(keys[at] as string, this.buffer, starts[at], starts[at + 1] ?? this.#end);
    this.#runs.push(writer.end());
    this.#keys = [];
    this.#starts = [];
    this.#end = 0;
    this.#heldBytes = 0;
  }
}

function compare(a: string, b: string): number {
  if (a < b) return -1;
  return a === b ? 0 : 1;
}
