/**
 * A single server that gets voters by an edit of its lines. They cannot tell that from an ensemble whose other disks
 * are lost, so they wait until an operator vouches for them (DESIGN.md of the consensus, §13.6). This file only
 * advises.
 */
import type { Diagnosis, Remedy } from "../ensemble/remedy.ts";
import { awaitsFirstLeader, type State } from "./state.ts";
import { idIn, idsIn, type View } from "./state-machine-input.ts";

/** The voters that this server's lines add to it. Those of restored data join by themselves. */
export function addedVoters(view: View): readonly number[] {
  const { isGrowing, serving, voters, settings } = view;
  if (!isGrowing || serving || awaitsFirstLeader(view) || !voters.includes(settings.sid)) return [];
  return voters.filter((sid) => sid !== settings.sid);
}

/** Why there is no leader, if a single server grows. */
export function whyNotGrown(state: State, view: View): Diagnosis | undefined {
  return view.hasBegun ? whyAlone(state, view) : whyNotAdded(state, view);
}

/** Another server with data may know of an ensemble that the growing one has never met, so there must be none. */
function whyNotAdded({ hellos, linked }: State, view: View): Diagnosis | undefined {
  const [sid, ...others] = [...linked.keys()].filter((one) => hellos.get(one)?.writes !== undefined);
  if (sid === undefined || others.length > 0 || !hellos.get(sid)?.added?.includes(view.settings.sid)) return undefined;
  const id = idIn(view, sid);
  return {
    problem: `There is no leader. Server ${id} has been the only voter so far, and this empty server has not joined it yet.`,
    remedies: [{ action: "vouchFor", servers: [idIn(view, view.settings.sid)], linesOf: id }],
  };
}

function whyAlone({ hellos, linked }: State, view: View): Diagnosis | undefined {
  // An operator can vouch only for an empty disk, and so not for that of a former guest or observer.
  if (addedVoters(view).some((sid) => linked.has(sid) && hellos.get(sid)?.writes !== undefined)) return undefined;
  const idsOf = (sids: readonly number[]) =>
    idsIn(view, addedVoters(view).filter((sid) => sids.includes(sid)));
  const servers = idsOf([...view.missing, ...view.voteless]);
  if (servers.length === 0) return undefined;
  const missing = idsOf(view.missing);
  const problem = `There is no leader. This server has been the only voter so far, and server ${servers.join(", ")} of its lines has not joined it yet.`;
  const vouchFor: Remedy = { action: "vouchFor", servers, linesOf: idIn(view, view.settings.sid) };
  if (missing.length === 0) return { problem, remedies: [vouchFor] };
  return {
    problem: `${problem} There is no connection to server ${missing.join(", ")}.`,
    remedies: [vouchFor, { action: "connect", servers: missing }],
  };
}
