/** Whether an empty server may bootstrap an ensemble, and which one it may join (N1 to N3). */
import type { MemberSpec } from "@rookery/consensus";
import { quorumSystemOf } from "@rookery/consensus/internal";
import type { PeerIdentity } from "../ensemble/peer-network-interface.ts";
import type { State } from "./state.ts";
import { addressHash, type Settings, type View } from "./state-machine-input.ts";

export function needsPermit({ autocreate, autoJoin }: Pick<Settings, "autocreate" | "autoJoin">): boolean {
  // mutation: auto-join-needs-permit
  return autocreate === false || autoJoin === true;
}

export function mayBootstrap({ isPermitted, witness }: State, { settings, hasListened }: View): boolean {
  const isAutomatic = !needsPermit(settings) || settings.vouched;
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

/** The voters with which this server would bootstrap if it were emptied after a reconfig. Empty if it would not. */
export function foundingOf(settings: Settings): readonly number[] {
  const { voters } = quorumSystemOf(settings.members);
  const isGuarded = needsPermit(settings) || settings.clusterId !== undefined || settings.rewritesLines === true;
  return isGuarded || !voters.includes(settings.sid) ? [] : voters;
}

/**
 * Servers that would bootstrap together if they were emptied, although these members would not have lost a quorum.
 * One that has not reported its settings may agree with the others.
 */
export function outgrownBy({ hellos }: State, { settings }: View, members: readonly MemberSpec[]) {
  const reportOf = (sid: number) => (sid === settings.sid ? foundingOf(settings) : hellos.get(sid)?.founding);
  const agree = (voters: readonly number[]) => voters.every((sid) => `${reportOf(sid) ?? voters}` === `${voters}`);
  const quorums = quorumSystemOf(members);
  return members
    .map(({ sid }) => reportOf(sid) ?? [])
    .find((voters) => voters.length > 0 && agree(voters) && !quorums.isQuorum((sid) => voters.includes(sid)));
}

/** A caller that names no members is empty too, or has data that no leader has published yet. */
export function mayJoin({ reached }: State, { settings }: View, { clusterId, members }: PeerIdentity): boolean {
  const shared = settings.members.filter((line) => members?.includes(addressHash(line)) !== false);
  return reached.has(clusterId) || clusterId === settings.clusterId || 2 * shared.length > settings.members.length;
}
