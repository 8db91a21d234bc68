/**
 * The record of a restore. It is a row of the state, so every server of the restored ensemble gets it with its first
 * snapshot.
 */
import type { Lineage } from "@rookery/protocol/peer";
import type { StateChange, StateStore } from "@rookery/storage";
import { Tree } from "@rookery/tree";
import { LINEAGE_KEY, TABLE } from "@rookery/tree/internal";
import { isWildcard } from "../../ensemble/addresses.ts";
import { NO_CLUSTER } from "../../ensemble/peer-network-interface.ts";
import { addressHash } from "../../identity/state-machine-input.ts";
import { recordedMembers } from "./disk-ensemble.ts";

/** How many successive restores are recorded. */
const SOURCES_MAX = 16;
const CACHE_BYTES = 1 << 20;

/** Undefined unless the data was restored, by a release that records that. */
export function lineageIn(state: Pick<StateStore, "get">): Lineage | undefined {
  return lineageOfRow(state.get(TABLE.meta, LINEAGE_KEY));
}

export function lineageOfRow(bytes: Uint8Array | undefined): Lineage | undefined {
  return bytes && (JSON.parse(Buffer.from(bytes).toString("utf8")) as Lineage);
}

/** What the command that restores data does about its source. `infer` leaves that to the servers' addresses. */
export type Intent = "replace" | "clone" | "infer";

/**
 * The row for a state that has just been restored from a backup of ensemble `source`, and still has the lineage and the
 * /zookeeper/config of that one.
 */
export function rowOfLineage(state: StateStore, source: string, epoch: number, intent: Intent): StateChange {
  const before = lineageIn(state);
  const withSource = (ids: readonly string[] = []) =>
    [...ids, source].filter((id) => id !== NO_CLUSTER).slice(-SOURCES_MAX);
  const sources = withSource(before?.sources);
  const isClone = intent === "clone";
  const originals = before?.isClone === true ? before.sources : before?.originals;
  const members = isClone ? [] : recordedMembers(new Tree(state, { cacheBytesMax: CACHE_BYTES }));
  const lineage: Lineage = {
    sources,
    epoch,
    isClone,
    replaces: intent === "replace" ? withSource(before?.replaces) : undefined,
    originals,
    seats: members.filter(({ host }) => !isWildcard(host)).map(addressHash),
  };
  return { table: TABLE.meta, key: LINEAGE_KEY, value: Buffer.from(JSON.stringify(lineage), "utf8") };
}
