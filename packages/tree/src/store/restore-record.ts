/**
 * The record of a restore. It is a row of the state, so every server of the restored ensemble gets it with its first
 * snapshot.
 */
import type { Lineage } from "@rookery/protocol/peer";
import type { StateChange, StateStore } from "@rookery/storage";
import { LINEAGE_KEY, TABLE } from "./schema.ts";

/** How many successive restores are recorded. */
const SOURCES_MAX = 16;

/** Undefined unless the data was restored, by a release that records that. */
export function lineageIn(state: Pick<StateStore, "get">): Lineage | undefined {
  return lineageOfRow(state.get(TABLE.meta, LINEAGE_KEY));
}

export function lineageOfRow(bytes: Uint8Array | undefined): Lineage | undefined {
  return bytes && (JSON.parse(Buffer.from(bytes).toString("utf8")) as Lineage);
}

/** What the command that restores data has said of its source. Only a single server's backup may leave it `unsaid`. */
export type Intent = "replace" | "clone" | "unsaid";

/** The row for a state that has just been restored from a backup of ensemble `source`, and still has its lineage. */
export function rowOfLineage(state: StateStore, source: string, epoch: number, intent: Intent): StateChange {
  const before = lineageIn(state);
  const withSource = (ids: readonly string[] = []) =>
    [...ids, source].filter((id) => !/^0+$/.test(id)).slice(-SOURCES_MAX);
  const lineage: Lineage = {
    sources: withSource(before?.sources),
    epoch,
    isClone: intent === "clone",
    replaces: { replace: withSource(before?.replaces), unsaid: before?.replaces, clone: undefined }[intent],
    originals: before?.isClone === true ? before.sources : before?.originals,
  };
  return { table: TABLE.meta, key: LINEAGE_KEY, value: Buffer.from(JSON.stringify(lineage), "utf8") };
}
