/** How much of a backup has been read. Its size is not known in advance, but its first blocks tell what follows. */
import { countersIn, TABLE } from "@rookery/tree/internal";
import type { Block } from "./format.ts";

/** Counts bytes that are done. `share` is how much of the current backup that makes in all, from 0 to 1. */
export type OnProgress = (bytes: number, share?: number) => void;

export class Share {
  /** Znodes and log entries. */
  #total = 0;
  #done = 0;

  get value(): number {
    return Math.min(1, this.#done / (this.#total || 1));
  }

  take(block: Block): void {
    if (block.type === "head") this.#total = (block.head.end ?? block.head.position).index - block.head.position.index;
    if (block.type === "entries") this.#done += block.entries.length;
    if (block.type !== "rows") return;
    const { rows } = block;
    for (const { table } of rows) this.#done += Number(table === TABLE.node);
    if (rows[0]?.table !== TABLE.meta) return;
    const get = (table: number, key: Uint8Array) =>
      rows.find((row) => row.table === table && Buffer.compare(row.key, key) === 0)?.value;
    try {
      this.#total += countersIn({ get }).nodeCount;
    } catch {
      // A backup of a later release can be verified without understanding its rows.
    }
  }
}
