/**
 * Determines which ensemble a disk's data belongs to. The log names the members, in each epoch's first entry and in
 * reconfig entries. Data of earlier releases has no members in its epoch starts. There, the last configuration
 * published at /zookeeper/config decides.
 */
import {
  type Configuration,
  type ConfigurationRow,
  type EpochRow,
  encodeConfigurations,
  loggedMembers,
  quorumSystemOf,
} from "@rookery/consensus";
import type { Lineage } from "@rookery/protocol/peer";
import { type Meta, StorageError } from "@rookery/storage";
import type { Tree } from "@rookery/tree";
import { CONFIG_PATH } from "../../ensemble/config-entry-payload.ts";
import { membersIn } from "../../ensemble/ensemble-text.ts";
import type { EnsembleMember } from "../../options.ts";
import { configurationOf } from "./boot.ts";

/** A restore skips at least so many epochs. */
export const EPOCHS_SKIPPED = 1000;

/** What a disk records about its ensemble. */
export interface DiskMembership {
  readonly meta: Pick<Meta, "sid" | "nonce" | "founders" | "belongs">;
  readonly epochs: readonly EpochRow[];
  readonly configurations: readonly ConfigurationRow[];
  readonly firstOwnEpoch?: number;
}

/**
 * The other voters of the disk's ensemble. Empty if this server is the only one, or if its data was restored and has
 * not been served yet.
 */
export function othersOf({ meta, ...rows }: DiskMembership): readonly number[] {
  const { sid, founders } = meta;
  if (founders.length === 0) return [];
  const named = loggedMembers({ sid, promises: meta, ...rows });
  const voters = named === undefined ? founders.map((founder) => founder.sid) : quorumSystemOf(named.members).voters;
  return voters.filter((one) => one !== sid);
}

/** For a sole founder: the epochs before this one came with restored or imported data. */
export function firstOwnEpochOf(
  meta: Pick<Meta, "acceptedEpoch" | "acceptedLeader">,
  lineage: Lineage | undefined,
): number {
  // Only a restore or an import sets an epoch without a leader.
  // mutation: skipped-epochs-are-no-restore
  if (meta.acceptedLeader === 0) return meta.acceptedEpoch + 1;
  // Skipped epochs are no proof of a restore, since failed elections skip them too.
  return lineage?.epoch ?? 0;
}

/** An import, or a release that recorded no restore, leaves only the skipped epochs as a sign of one. */
function epochAfterRestore({ acceptedEpoch }: Pick<Meta, "acceptedEpoch">, lineage: Lineage | undefined): number {
  return Math.max(lineage?.epoch ?? 0, acceptedEpoch - EPOCHS_SKIPPED + 2);
}

/** Refuses to serve an ensemble member's data standalone, which would accept writes that the other members lack. */
export function refuseOthersData(belonging: DiskMembership): void {
  const others = othersOf(belonging);
  if (others.length === 0) return;
  throw new StorageError(
    "UNUSABLE",
    `the data belongs to server ${belonging.meta.sid} of an ensemble with the servers ${others.join(", ")}. Served alone, it would go its ` +
      "own way. Nothing was changed. Start it with its ensemble's server lines, or choose another directory.",
  );
}

/**
 * Whether the disk has joined restored or imported data, and has received nothing but that data. It names no members,
 * so the server lines alone would let this disk lead.
 */
export function hasOnlyJoined(epochs: readonly EpochRow[], meta: Meta, lineage?: Lineage): boolean {
  const isFounder = meta.founders.some(({ nonce }) => nonce === meta.nonce);
  return meta.belongs && meta.founders.length > 0 && !isFounder && hasHadNoLeader(epochs, meta, lineage);
}

/** Whether these are the epochs of restored or imported data, without one that began since. */
function hasHadNoLeader(epochs: readonly EpochRow[], meta: Meta, lineage: Lineage | undefined): boolean {
  const last = epochs.at(-1);
  if (last === undefined || epochs.some(({ members }) => members !== undefined)) return false;
  return last.epoch < epochAfterRestore(meta, lineage);
}

/**
 * Adds to the epochs of an earlier release the members that it has published to clients. Nothing else shows that an
 * ensemble bootstrapped by one server has grown.
 */
export function withRecordedMembers(
  epochs: readonly EpochRow[],
  tree: Tree,
  meta: Meta,
  lineage?: Lineage,
): readonly EpochRow[] {
  const { sid, founders } = meta;
  const last = epochs.at(-1);
  if (last === undefined || epochs.some(({ members }) => members !== undefined)) return epochs;
  if (founders.length !== 1 || founders[0]?.sid !== sid) return epochs;
  // Restored or imported data that has had no leader yet has only the members of its source.
  // mutation: restored-names-nobody
  if (hasHadNoLeader(epochs, meta, lineage)) return epochs;
  const recorded = recordedConfiguration(tree);
  // A configuration that was published before the restore belongs to the source ensemble.
  const begun = epochs.findLast(({ epoch }, at) => epoch - (epochs[at - 1]?.epoch ?? 0) >= EPOCHS_SKIPPED);
  if (recorded === undefined || recorded.epoch < (begun?.epoch ?? 0)) return epochs;
  return [...epochs.slice(0, -1), { ...last, members: encodeConfigurations([recorded.configuration]) }];
}

/** The members as a leader has last published them to clients. */
export function recordedConfiguration(
  tree: Tree,
): { readonly epoch: number; readonly configuration: Configuration } | undefined {
  const node = tree.find(CONFIG_PATH);
  const members = recordedMembers(tree);
  if (node === undefined || members.length === 0) return undefined;
  return { epoch: node.modifiedIn, configuration: configurationOf(members) };
}

/** The lines in /zookeeper/config. */
export function recordedMembers(tree: Tree): readonly EnsembleMember[] {
  const text = tree.find(CONFIG_PATH)?.data()?.toString("utf8") ?? "";
  const lines = text.split("\n").filter((line) => /^(server|group|weight)\./.test(line));
  try {
    return lines.length === 0 ? [] : membersIn(lines.join("\n"));
  } catch {
    // A privileged client has overwritten the znode with other data.
    return [];
  }
}
