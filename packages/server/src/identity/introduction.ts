/** What a server reports of its ensemble in a handshake. */
import { quorumSystemOf } from "@rookery/consensus/internal";
import { type Introduction, NO_CLUSTER } from "../ensemble/peer-network-interface.ts";
import type { EnsembleMember } from "../options.ts";
import { foundingOf } from "./bootstrap.ts";
import { addedVoters } from "./standalone-expansion-advice.ts";
import { awaitsFirstLeader, writesOf } from "./state.ts";
import { addressHash, type View } from "./state-machine-input.ts";

export function introductionOf(view: View): Introduction {
  const { lineage, settings } = view;
  const writes = writesOf(view);
  const members = loggedMembers(view);
  // No disk can have voted under these ids yet.
  const awaited = awaitsFirstLeader(view) && view.isFirstDisk ? quorumSystemOf(settings.members).voters : [];
  const added = addedVoters(view);
  return {
    clusterId: view.own ?? settings.clusterId ?? NO_CLUSTER,
    founding: foundingOf(settings),
    ...(members.length > 0 && { members: members.map(addressHash) }),
    ...(view.serving && { serving: true }),
    ...(lineage && { lineage }),
    ...(writes && { writes }),
    ...(awaited.length > 0 && { awaited }),
    ...(added.length > 0 && { added }),
  };
}

/** The members as a leader has recorded them. The settings prove nothing: anybody may have copied them. */
function loggedMembers({ reconfigured, lineage, members, published }: View): readonly EnsembleMember[] {
  if (reconfigured !== undefined) return reconfigured();
  // Until restored data has had a leader, its /zookeeper/config is that of the original ensemble.
  // mutation: restored-copy-names-lines
  if (lineage !== undefined) return members;
  return published;
}
