/** The paths of parents whose children a scan has not reached yet: a priority queue by id that overflows to disk. */
import type { ParentPaths } from "@rookery/tree/internal";
import { Merge, numberKey, RunReader, RunWriter } from "./runs.ts";
import type { Scratch, Spool } from "./scratch.ts";

/** Writing this much blocks the thread for some milliseconds, and a serving member may be the one that scans. */
const HELD_BYTES_MAX = 1 << 20;
const ENTRY_BYTES = 64;
const WINDOW_BYTES = 4096;

export class PathQueue implements ParentPaths {
  readonly #spool: Spool;
  readonly #held = new Map<number, string>();
  #heldBytes = 0;
  readonly #spilled = new Merge();

  constructor(scratch: Scratch) {
    this.#spool = scratch.spool();
  }

  add(id: number, path: string): void {
    this.#held.set(id, path);
    this.#heldBytes += ENTRY_BYTES + path.length;
    if (this.#heldBytes <= HELD_BYTES_MAX) return;
    const writer = new RunWriter(this.#spool);
    for (const next of Float64Array.from(this.#held.keys()).sort()) {
      writer.add(numberKey(next), Buffer.from(this.#held.get(next) as string));
    }
    this.#spilled.add(new RunReader(this.#spool, writer.end(), WINDOW_BYTES));
    this.#held.clear();
    this.#heldBytes = 0;
  }

  take(id: number): string | undefined {
    const held = this.#held.get(id);
    if (held !== undefined) {
      this.#held.delete(id);
      this.#heldBytes -= ENTRY_BYTES + held.length;
      return held;
    }
    const key = numberKey(id);
    const spilled = this.#spilled;
    while (spilled.top !== undefined && spilled.top.key < key) spilled.advance();
    return spilled.top?.key === key ? spilled.top.value().toString() : undefined;
  }
}
