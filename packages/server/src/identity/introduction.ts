/** What a server reports of its ensemble in a handshake. */
import { quorumSystemOf } from "@rookery/consensus/internal";
import { type Introduction, NO_CLUSTER } from "../ensemble/peer-network-interface.ts";
import type { EnsembleMember } from "../options.ts";
import { addedVoters } from "./standalone-expansion-advice.ts";
import { awaitsFirstLeader, lineageOf, type State, writesOf } from "./state.ts";
import { addressHash, type View } from "./state-machine-input.ts";

export function introductionOf(state: State, view: View): Introduction {
  const lineage = lineageOf(state, view);
  const writes = writesOf(view);
  const members = loggedMembers(state, view);
  const missing = members.filter(({ sid }) => view.missing.includes(sid));
  // No disk can have voted under these ids yet.
  const awaited = awaitsFirstLeader(view) && view.isFirstDisk ? quorumSystemOf(view.settings.members).voters : [];
  const added = addedVoters(view);
  // Others judge a serving ensemble's losses by `missing`. A server that has reached only its leader overstates them.
  // mutation: serving-sees-quorum
  const seesQuorum = missing.length === 0 || quorumSystemOf(members).isQuorum((sid) => !view.missing.includes(sid));
  return {
    clusterId: view.own ?? view.settings.clusterId ?? NO_CLUSTER,
    ...(members.length > 0 && { members: members.map(addressHash) }),
    ...(missing.length > 0 && { missing: missing.map(addressHash) }),
    ...(view.serving && seesQuorum && { serving: true }),
    ...(lineage && { lineage, ids: members.map(({ sid }) => sid) }),
    ...(writes && { writes }),
    ...(awaited.length > 0 && { awaited }),
    ...(added.length > 0 && { added }),
  };
}

/** The members as a leader has recorded them. The settings prove nothing: anybody may have copied them. */
function loggedMembers(state: State, view: View): readonly EnsembleMember[] {
  const { reconfigured } = view;
  if (reconfigured !== undefined) return reconfigured();
  // Until restored data has had a leader, its /zookeeper/config is that of the original ensemble.
  // mutation: restored-copy-names-lines
  if (lineageOf(state, view) !== undefined) return view.members;
  return view.published;
}
