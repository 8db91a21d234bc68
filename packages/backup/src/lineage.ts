/** The record of a restore, in the rows of a full backup. */
import type { Lineage } from "@rookery/protocol/peer";
import { lineageOfRow } from "@rookery/server/internal";
import type { StateChange } from "@rookery/storage";
import { LINEAGE_KEY, TABLE } from "@rookery/tree/internal";
import { readBlocks } from "./format.ts";

export function lineageAmong(rows: readonly StateChange[]): Lineage | undefined {
  return lineageOfRow(
    rows.find(({ table, key }) => table === TABLE.meta && Buffer.compare(key, LINEAGE_KEY) === 0)?.value,
  );
}

/** Reads no further than the table of metadata, which is the first. */
export async function readLineage(bytes: AsyncIterable<Uint8Array>, name: string): Promise<Lineage | undefined> {
  for await (const block of readBlocks(bytes, name)) {
    if (block.type === "head") continue;
    if (block.type !== "rows" || block.rows[0]?.table !== TABLE.meta) break;
    const lineage = lineageAmong(block.rows);
    if (lineage !== undefined) return lineage;
  }
  return undefined;
}
