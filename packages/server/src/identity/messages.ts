/** The decisions of `machine.ts` for operators: facts as text, and remedies as data. */
import { quorumSystemOf } from "@rookery/consensus";
import { FOREIGN, NO_CLUSTER, type Older, type Rival } from "../member/base/peers.ts";
import { type Diagnosis, type Loss, type Remedy, textOf } from "../report/remedy.ts";
import type { Reason } from "./machine.ts";
import { isUnled, lineageOf, type Met, type State, writesOf } from "./state.ts";
import { areKin, isSuccessor, replaces } from "./succession.ts";
import { ownSeat, type View } from "./view.ts";

/**
 * How long a refused server of another ensemble counts as running, in milliseconds. It calls at least every two
 * seconds.
 */
const MET_WITHIN_MS = 5000;

const SEE_STATUS = 'run "rookery status" against both servers';

/** This server's ensemble has stopped for another one. The message is for operators. */
export class SupersededError extends Error {
  override readonly name = "SupersededError";
  readonly code = "superseded";
  readonly remedies: readonly Remedy[];

  /** @param clusterId - The ensemble that has stopped. */
  constructor(
    readonly clusterId: string,
    { fromSid, clusterId: other, isSuccessor, missing = [] }: Older,
    view: View,
  ) {
    const what = isSuccessor
      ? `which the restored ensemble ${other} has replaced; it has met server ${fromSid} of that one`
      : `which was bootstrapped on the addresses of the older ensemble ${other}; server ${fromSid} of that one has called`;
    const problem = `Two ensembles have met. This server belongs to ensemble ${clusterId}, ${what}. This server has stopped, and its data is unchanged.`;
    const remedies: readonly Remedy[] = [
      { action: "join", clusterId: other, isMissed: missing.includes(ownSeat(view.settings)), loss: ownLoss(view) },
      { action: "keep", clusterId, instead: other },
    ];
    super(textOf({ problem, remedies }));
    this.remedies = remedies;
  }
}

/** Both ends log this text, so it states facts, and leaves the advice to `rookery status`. */
export function refusalText(reason: Reason, { own, settings }: Refuser, { fromSid, clusterId }: Rival): string {
  const overlap = `ensemble ${own} runs on the addresses of the other one`;
  switch (reason) {
    case "notListed":
      return (
        `server ${settings.sid} is empty, and its server lines do not name the members of ensemble ${clusterId}, to which server ` +
        `${fromSid} belongs: correct the lines of one of the two`
      );
    case "abandoned":
      return `server ${settings.sid} is empty, and ensemble ${clusterId} has that id at another address since its restore: ${SEE_STATUS}`;
    case "foreign":
      return FOREIGN;
    case "successor":
      return `ensemble ${own} is a later restore of that data: ${SEE_STATUS}`;
    case "related":
      return `a restore has separated the two: ${SEE_STATUS}`;
    case "replaced":
      return `ensemble ${own} was replaced by a restore, and stops`;
    case "overlaps":
      return `${overlap}, and stops if that one has a quorum: keep one of the two, and set clusterId on its servers`;
    case "overlooked":
      return `${overlap}, and stops`;
  }
}

type Refuser = Pick<View, "own"> & { readonly settings: Pick<View["settings"], "sid"> };

/** Why the server does not start with data of another ensemble than its settings name. */
export function whyMismatched(view: View): Diagnosis | undefined {
  const { own, settings } = view;
  const given = settings.clusterId;
  if (given === undefined || own === undefined || own === given) return undefined;
  return {
    problem: `the data belongs to ensemble ${own}, and clusterId is ${given}. A restore gives an ensemble a new id.`,
    remedies: [
      { action: "keep", clusterId: own, instead: given },
      { action: "rejoin", clusterId: given, loss: ownLoss(view) },
    ],
  };
}

/** Why the others keep this server out, if a second machine has its id. */
export function whyRefused(
  { abandonedBy, duplicateMs }: State,
  { settings: { sid }, nowMs }: View,
): Diagnosis | undefined {
  const remedies: readonly Remedy[] = [{ action: "stopTwin", sid }];
  if (abandonedBy !== undefined && nowMs - abandonedBy.atMs < MET_WITHIN_MS) {
    const problem = `This server is empty, and since its restore, ensemble ${abandonedBy.clusterId} has server ${sid} at another address.`;
    return { problem, remedies };
  }
  if (nowMs - duplicateMs >= MET_WITHIN_MS) return undefined;
  return { problem: `Another process with id ${sid} is connected to the other servers.`, remedies };
}

/** Why this empty server bootstraps no ensemble. Undefined if it may, or has no need to. */
export function whyNoBootstrap({ witness, isPermitted }: State, { settings, hasBegun }: View): Diagnosis | undefined {
  if (hasBegun) return undefined;
  const wait: Remedy = { action: "wait" };
  if (witness !== undefined) {
    const problem =
      `This server is empty, and server ${witness} has the data of an existing ensemble, so no new one is bootstrapped. This server ` +
      "joins when that ensemble has a leader.";
    return { problem, remedies: [wait, { action: "alignLines" }, { action: "recover", servers: [] }] };
  }
  if (settings.clusterId !== undefined) {
    const problem = `This server is empty and waits for a leader of ensemble ${settings.clusterId} (clusterId). It bootstraps no other.`;
    return { problem, remedies: [wait, { action: "unsetClusterId" }] };
  }
  if (settings.autocreate !== false || settings.vouched || isPermitted) return undefined;
  const problem = "This server is empty and waits for a leader of an existing ensemble (db.autocreate is false).";
  return { problem, remedies: [wait, { action: "bootstrap" }, { action: "alignLines" }] };
}

/** Why members are missing, if a restore is the cause. Which of two ensembles stays is the operator's choice. */
export function whyMissing(state: State, view: View): Diagnosis | undefined {
  const { settings, members, nowMs } = view;
  if (isUnled(view) && !quorumSystemOf(settings.members).voters.includes(settings.sid))
    return {
      problem: "This server has the restored data, and its own line gives it no vote.",
      remedies: [{ action: "promote" }],
    };
  const isRecent = (met: Met | undefined): met is Met => met !== undefined && nowMs - met.atMs < MET_WITHIN_MS;
  const occupants = members.map(({ sid }) => state.occupants.get(sid)).filter(isRecent);
  const [first] = occupants;
  if (first === undefined) return undefined;
  const { clusterId } = first;
  const theirs = occupants.filter((one) => one.clusterId === clusterId);
  const servers = theirs.map(({ fromSid }) => fromSid);
  const { servingKin } = state;
  const serving = isRecent(servingKin) && servingKin.clusterId === clusterId ? [servingKin] : [];
  const loss = { clusterId, writes: newestOf([...theirs, ...serving]) };
  const side = { clusterId: view.own ?? NO_CLUSTER, lineage: lineageOf(state, view) };
  const problem = `Server ${servers.join(", ")} belongs to ensemble ${clusterId}${kinshipText(side, first)}.${serving.length > 0 ? " That ensemble is serving clients." : ""}`;
  const rejoin: Remedy = { action: "rejoin", clusterId, loss: ownLoss(view) };
  if (view.last.index === 0) {
    // It was empty, and took the id of the ensemble that called first. Without the setting, it would do so again. An
    // ensemble that does not serve may yet be discarded, and the setting would then keep this server out.
    // mutation: rejoin-names-ensemble
    if (serving.length > 0) return { problem, remedies: [{ ...rejoin, needsSetting: true }] };
    return { problem, remedies: [rejoin] };
  }
  const stay: Remedy = serving.length > 0 ? { action: "discard", loss } : { action: "empty", servers, loss };
  // A server that serves never advises its own erasure.
  // mutation: serving-server-stays
  if (view.serving) return { problem, remedies: [stay] };
  // The first choice discards the ensemble that has not served since the two parted, unless a command has chosen.
  const isIdle = isUnled(view) && !replaces(side, first);
  // mutation: keep-serving-ensemble
  const yields = isIdle || replaces(first, side) || (isSuccessor(first, side) && !isUnledThere(first));
  return { problem, remedies: yields ? [rejoin, stay] : [stay, rejoin] };
}

function kinshipText(own: Pick<Rival, "clusterId" | "lineage">, other: Rival): string {
  if (isSuccessor(own, other)) return ", and this one is a later restore of that data";
  if (isSuccessor(other, own)) return ", which is a later restore of this one's data";
  return areKin(own, other) ? ", which was restored from the same data as this one" : "";
}

function isUnledThere({ lineage, writes }: Rival): boolean {
  return writes !== undefined && writes.epoch < (lineage?.epoch ?? 0);
}

function newestOf(servers: readonly Met[]): Rival["writes"] {
  const all = servers.flatMap(({ writes }) => writes ?? []);
  return all.sort((a, b) => a.epoch - b.epoch || a.counter - b.counter).at(-1);
}

function ownLoss(view: View): Loss | undefined {
  const writes = writesOf(view);
  return writes && { clusterId: view.own ?? NO_CLUSTER, writes };
}
