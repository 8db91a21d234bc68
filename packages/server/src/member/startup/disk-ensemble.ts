/**
 * Determines which ensemble a disk's data belongs to. The log names the members, in each epoch's first entry and in
 * reconfig entries. `migration.ts` adds them to old data that lacks them.
 */

import type { Configuration, ConfigurationRow, EpochRow } from "@rookery/consensus";
import { loggedMembers, quorumSystemOf } from "@rookery/consensus/internal";
import type { Lineage } from "@rookery/protocol/peer";
import { type Meta, StorageError } from "@rookery/storage";
import type { Tree } from "@rookery/tree";
import { CONFIG_PATH } from "@rookery/tree/internal";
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
      "own way. Start it with its ensemble's server lines, or choose another directory.",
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
export function hasHadNoLeader(epochs: readonly EpochRow[], meta: Meta, lineage: Lineage | undefined): boolean {
  const last = epochs.at(-1);
  if (last === undefined || epochs.some(({ members }) => members !== undefined)) return false;
  return last.epoch < epochAfterRestore(meta, lineage);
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
