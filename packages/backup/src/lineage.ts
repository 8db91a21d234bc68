/** The record of a restore, in the rows of a full backup. */
import type { Lineage } from "@rookery/protocol/peer";
import type { StateChange } from "@rookery/storage";
import { LINEAGE_KEY, lineageOfRow, TABLE } from "@rookery/tree/internal";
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

interface Ancestry {
  readonly clusterId: string;
  readonly lineage?: Lineage | undefined;
}

/** Whether `one` was restored from the data of `other`, or later than `other` from data of a common source. */
export function isSuccessor(one: Ancestry, other: Ancestry): boolean {
  const ancestors = ancestorsOf(one.lineage);
  if (ancestors.includes(other.clusterId)) return true;
  const { sources = [], epoch = 0 } = other.lineage ?? {};
  const isLater = (one.lineage?.epoch ?? 0) > epoch;
  return isLater && !sources.includes(one.clusterId) && sources.some((id) => ancestors.includes(id));
}

/** The sources since the last clone. */
function ancestorsOf(lineage: Lineage | undefined): readonly string[] {
  // mutation: clone-replaces-nobody
  if (lineage === undefined || lineage.isClone) return [];
  return lineage.sources.filter((id) => lineage.originals?.includes(id) !== true);
}
