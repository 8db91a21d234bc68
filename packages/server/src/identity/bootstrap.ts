/** Whether an empty server may bootstrap an ensemble, and which one it may join. */
import type { PeerIdentity } from "../ensemble/peer-network-interface.ts";
import { coversMost } from "./ensemble-conflict.ts";
import type { State } from "./state.ts";
import { addressHash, ownAddressHash, type View } from "./state-machine-input.ts";

export function mayBootstrap({ isPermitted, witness }: State, { settings, hasListened }: View): boolean {
  const isAutomatic = settings.autocreate !== false || settings.vouched;
  // mutation: bootstrap-permit
  const isWanted = isPermitted || (isAutomatic && hasListened);
  // mutation: bootstrap-beside-data
  const isFirst = witness === undefined;
  // mutation: given-id-never-bootstraps
  return isWanted && isFirst && settings.clusterId === undefined;
}

/** Whether an ensemble exists, as far as this server knows. */
export function exists({ witness }: State, { isNew, own, settings }: View): boolean {
  return !isNew || (own ?? settings.clusterId ?? witness) !== undefined;
}

/**
 * An empty server joins an ensemble that its own lines lead to, or one whose members are at the addresses in these
 * lines.
 */
export function mayJoin(
  { reached }: State,
  { settings }: View,
  { clusterId, members }: PeerIdentity,
  dialled: boolean,
): boolean {
  // Earlier releases do not send their members.
  const isListed = members === undefined || coversMost(members, settings.members.map(addressHash));
  return dialled || isListed || reached.has(clusterId) || clusterId === settings.clusterId;
}

/**
 * Whether this machine was a member of a replaced ensemble, and its successor has that id at another address. With an
 * empty disk, it would take the other machine's vote whenever that one restarts.
 */
export function isAbandoned({ settings }: View, { lineage, ids = [], members = [] }: PeerIdentity): boolean {
  const address = ownAddressHash(settings);
  return lineage?.seats?.includes(address) === true && ids.includes(settings.sid) && !members.includes(address);
}
