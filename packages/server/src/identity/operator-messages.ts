/** The decisions of `machine.ts` for operators: facts as text, and remedies as data. */

import { quorumSystemOf } from "@rookery/consensus/internal";
import { FOREIGN, NO_CLUSTER, type Older, type PeerIdentity } from "../ensemble/peer-network-interface.ts";
import { type Diagnosis, type Loss, type Remedy, textOf } from "../ensemble/remedy.ts";
import { isSuccessor, replaces, shareAncestor } from "./ensemble-conflict.ts";
import { introductionOf } from "./introduction.ts";
import type { Reason } from "./machine.ts";
import { type Candidate, hasHadNoLeader, preferred } from "./precedence.ts";
import { awaitsFirstLeader, lineageOf, type Occupant, type RecentContact, type State, writesOf } from "./state.ts";
import { idIn, ownAddressHash, type View } from "./state-machine-input.ts";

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
    const from = idIn(view, fromSid);
    const what = isSuccessor
      ? `which the restored ensemble ${other} has replaced; it has met server ${from} of that one`
      : `which was bootstrapped on the addresses of the older ensemble ${other}; server ${from} of that one has called`;
    const problem = `Two ensembles have met. This server belongs to ensemble ${clusterId}, ${what}. This server has stopped, and its data is unchanged.`;
    const remedies: readonly Remedy[] = [
      {
        action: "join",
        clusterId: other,
        isMissed: missing.includes(ownAddressHash(view.settings)),
        loss: ownLoss(view),
      },
      { action: "keep", clusterId, instead: other },
    ];
    super(textOf({ problem, remedies }));
    this.remedies = remedies;
  }
}

/** Both ends log this text, so it states facts, and leaves the advice to `rookery status`. */
export function refusalText(reason: Reason, { own, settings }: Refuser, { fromSid, clusterId }: PeerIdentity): string {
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
export function whyRefused({ abandonedBy, duplicateMs }: State, view: View): Diagnosis | undefined {
  const { settings, nowMs } = view;
  const sid = idIn(view, settings.sid);
  const remedies: readonly Remedy[] = [{ action: "stopTwin", sid }];
  if (abandonedBy !== undefined && nowMs - abandonedBy.atMs < MET_WITHIN_MS) {
    const problem = `This server is empty, and since its restore, ensemble ${abandonedBy.clusterId} has server ${sid} at another address.`;
    return { problem, remedies };
  }
  if (nowMs - duplicateMs >= MET_WITHIN_MS) return undefined;
  return { problem: `Another process with id ${sid} is connected to the other servers.`, remedies };
}

/** Why this empty server bootstraps no ensemble. Undefined if it may, or has no need to. */
export function whyNoBootstrap(state: State, view: View): Diagnosis | undefined {
  const { witness, linked, isPermitted } = state;
  const { settings, hasBegun } = view;
  const wait: Remedy = { action: "wait" };
  // An observer needs no bootstrap, so it has begun even with an empty disk. The setting can still keep it out.
  // Only a present connection to that ensemble shows that the setting and the lines lead to it.
  if (isPinned(view) && (hasBegun || linked.size === 0)) return whyPinned(view);
  if (!hasBegun && witness !== undefined) return whyEnsembleExists(state, view, witness);
  if (hasBegun) return undefined;
  if (settings.autocreate !== false || settings.vouched || isPermitted) return undefined;
  const problem = "This server is empty and waits for a leader of an existing ensemble (db.autocreate is false).";
  return { problem, remedies: [wait, { action: "bootstrap" }, { action: "alignLines" }] };
}

function isPinned({ settings, own, last }: View): boolean {
  return settings.clusterId !== undefined && own === undefined && last.index === 0;
}

/** The servers that an empty one with `clusterId` is connected to may be leftovers of a discarded ensemble. */
export function withPinAdvice(view: View, diagnosis: Diagnosis): Diagnosis {
  const { problem, remedies } = diagnosis;
  if (!isPinned(view) || remedies.some(({ action }) => action === "unsetClusterId")) return diagnosis;
  return {
    problem: `${problem} This server joins only ensemble ${view.settings.clusterId} (clusterId).`,
    remedies: [...remedies, { action: "unsetClusterId" }],
  };
}

/**
 * An ensemble neither calls nor reports a server that is none of its voters, so this one must ask for the connection.
 */
function whyPinned(view: View): Diagnosis {
  const problem = `This server is empty and waits for a leader of ensemble ${view.settings.clusterId} (clusterId). It bootstraps no other.`;
  const servers = idsIn(view, view.missing);
  const connect: Remedy[] = servers.length === 0 ? [] : [{ action: "connect", servers }];
  return {
    problem,
    remedies: [{ action: "wait" }, { action: "unsetClusterId" }, ...connect, { action: "alignLines" }],
  };
}

/** Other members of the ensemble of server `witness` may still have its data, so only an operator can start over. */
function whyEnsembleExists({ witnesses }: State, view: View, witness: number): Diagnosis {
  const [sid, hasData] = [...witnesses].find(([, hasData]) => hasData) ?? [...witnesses][0] ?? [];
  const usual: readonly Remedy[] = [{ action: "wait" }, { action: "alignLines" }, { action: "recover", servers: [] }];
  const startOver: Remedy = { action: "startOver" };
  if (sid === undefined) {
    const problem =
      `This server is empty. Server ${idIn(view, witness)} belonged to an existing ensemble when this one met it, and is empty ` +
      "now. Other servers may still have that ensemble's data, so this process bootstraps no new one.";
    return { problem, remedies: [startOver, ...usual] };
  }
  const problem =
    `This server is empty, and server ${idIn(view, sid)} ${hasData ? "has the data of" : "belongs to"} an existing ensemble, so no new ` +
    "one is bootstrapped. This server joins when that ensemble has a leader.";
  return { problem, remedies: [...usual, startOver] };
}

/** Another ensemble, with the members at whose addresses its servers answer. */
interface OtherEnsemble extends Candidate {
  readonly sids: readonly number[];
  readonly isRelated: boolean;
  readonly problem: string;
}

/** Why members are missing, if a restore or another ensemble is the cause. Which one stays is the operator's choice. */
export function whyMissing(state: State, view: View): Diagnosis | undefined {
  const own: Candidate = restoredPeerOf(state, view) ?? {
    clusterId: view.own ?? NO_CLUSTER,
    lineage: lineageOf(state, view),
    // As the others see it, so that all rank alike.
    serving: introductionOf(state, view).serving === true,
    writes: writesOf(view),
  };
  const others = otherEnsemblesOf(state, view, own);
  const related = others.filter(({ isRelated }) => isRelated);
  const best = preferred(related);
  const remedies = best && choiceAmongRelated(state, view, own, best, related);
  const { settings } = view;
  // Data that is to be discarded needs no vote.
  if (
    awaitsFirstLeader(view) &&
    !quorumSystemOf(settings.members).voters.includes(settings.sid) &&
    remedies?.[0]?.action !== "rejoin"
  )
    return {
      problem: "This server has the restored data, and its own line gives it no vote.",
      remedies: [{ action: "promote" }],
    };
  if (others.length === 0) return undefined;
  const problem = others.map((one) => one.problem).join(" ");
  if (remedies !== undefined) return withTwin(state, view, related, { problem, remedies });
  // No server can tell which of two unrelated trees is the right one, so the first remedy discards nothing.
  const taken = others.flatMap(({ sids }) => sids);
  const check: Remedy = { action: "checkLines", servers: idsIn(view, taken) };
  if (view.serving) return { problem, remedies: [check] };
  const absent = idsIn(
    view,
    view.missing.filter((sid) => !taken.includes(sid)),
  );
  const choices = others.flatMap((one) => [rejoinOf(view, one), remedyAgainst(view, one)]);
  if (absent.length === 0) return { problem, remedies: [check, ...choices] };
  return {
    problem: `${problem} There is no connection to server ${absent.join(", ")}.`,
    remedies: [{ action: "connect", servers: absent }, check, ...choices],
  };
}

/**
 * A server without data may be connected to one machine, and meet another with the same id. Those two never meet each
 * other, so neither reports it. Emptying this server alone would not help: the connected one would call it again.
 */
function withTwin({ linked }: State, view: View, related: readonly OtherEnsemble[], advice: Diagnosis): Diagnosis {
  const twin = related.flatMap(({ sids }) => sids).find((sid) => linked.has(sid));
  if (twin === undefined || view.last.index > 0) return advice;
  const sid = idIn(view, twin);
  return {
    problem: `${advice.problem} Another machine with id ${sid} is connected to this server.`,
    remedies: [{ action: "stopTwin", sid }, ...advice.remedies],
  };
}

/** @param best - The one of `related` that is kept, unless this server's own ensemble is. */
function choiceAmongRelated(
  state: State,
  view: View,
  own: Candidate,
  best: OtherEnsemble,
  related: readonly OtherEnsemble[],
): Remedy[] {
  let rejoin = rejoinOf(view, best);
  if (view.last.index === 0) {
    // It was empty, and took the id of the ensemble that called first. Without the setting, it would do so again.
    const pinned: Remedy[] = [{ ...rejoin, needsSetting: true }];
    // mutation: rejoin-names-ensemble
    if (best.serving === true) return pinned;
    const peer = restoredPeerOf(state, view);
    // mutation: rejoin-with-restored
    if (peer === undefined) return pinned;
    // The server that has invited this one would do so again, so it must be emptied too.
    const { clusterId, writes, fromSid } = peer;
    rejoin = { ...rejoin, loss: { clusterId, writes }, along: idIn(view, fromSid) };
  }
  // Emptying servers without data settles nothing while another ensemble with data can still call them.
  const stay = related
    .toSorted((one, other) => Number(other.writes !== undefined) - Number(one.writes !== undefined))
    .map((one) => remedyAgainst(view, one));
  // An earlier release does not report its writes. If it serves, it has all that a restore of its data can have.
  const isUncompared =
    best.serving === true && best.writes === undefined && hasHadNoLeader(own) && !replaces(own, best);
  // mutation: keep-serving-ensemble
  const yields = isUncompared || preferred([own, ...related]) !== own;
  if (!yields) return view.serving ? stay : [...stay, rejoin];
  // A server that serves never advises its own erasure.
  // mutation: serving-server-stays
  if (view.serving) return [{ action: "askOthers", servers: idsIn(view, best.sids) }, ...stay];
  return [rejoin, ...stay];
}

/** The connected server that has the restored data of this server's ensemble, while this server has no data. */
function restoredPeerOf({ restored, linked }: State, { own, last }: View): PeerIdentity | undefined {
  if (last.index > 0) return undefined;
  return [...restored.values()].find(({ clusterId, fromSid }) => clusterId === own && linked.get(fromSid) === own);
}

function otherEnsemblesOf(
  { occupants, relatives, linked }: State,
  view: View,
  own: Candidate,
): readonly OtherEnsemble[] {
  const isRecent = (met: RecentContact) => view.nowMs - met.atMs < MET_WITHIN_MS;
  const groups = new Map<string, (Occupant & { readonly sid: number })[]>();
  for (const { sid } of view.members) {
    const occupant = occupants.get(sid);
    if (occupant === undefined || !isRecent(occupant)) continue;
    // While the member itself is there, this server only shares its name, as in another Kubernetes namespace.
    if (!occupant.isRelated && (linked.has(sid) || sid === view.settings.sid)) continue;
    const key = `${occupant.clusterId} ${occupant.isRelated} ${occupant.fromSid === sid || sid}`;
    groups.set(key, [...(groups.get(key) ?? []), { ...occupant, sid }]);
  }
  return [...groups.values()].map((theirs) => {
    const [first] = theirs as [(typeof theirs)[number]];
    const { clusterId, lineage, isRelated, fromSid } = first;
    const all = [...theirs, ...[...relatives.values()].filter((met) => met.clusterId === clusterId && isRecent(met))];
    const serving = all.some((one) => one.serving === true);
    const sids = theirs.map(({ sid }) => sid);
    const ids = idsIn(view, sids).join(", ");
    const who =
      fromSid === first.sid ? `Server ${ids}` : `The address of server ${ids} leads to a server with another id, which`;
    const problem = `${who} belongs to ensemble ${clusterId}${ancestryText(own, first)}.${serving ? " That ensemble is serving clients." : ""}`;
    return { clusterId, lineage, serving, writes: newestOf(all), sids, isRelated, problem };
  });
}

function rejoinOf(view: View, { clusterId }: OtherEnsemble): Extract<Remedy, { action: "rejoin" }> {
  return { action: "rejoin", clusterId, loss: ownLoss(view) };
}

function remedyAgainst(view: View, { clusterId, writes, serving, sids }: OtherEnsemble): Remedy {
  const loss = { clusterId, writes };
  if (serving === true) return { action: "discard", loss };
  const empty = { action: "empty", servers: idsIn(view, sids), loss } as const;
  // Servers without data were empty already, and took the id of the ensemble that called first. They need the setting
  // for the reason, and on the condition, that their own advice names it.
  // mutation: empty-names-ensemble
  if (view.serving && view.own !== undefined && writes === undefined) return { ...empty, setting: view.own };
  return empty;
}

function idsIn(view: View, sids: readonly number[]): readonly number[] {
  return sids.map((sid) => idIn(view, sid)).sort((a, b) => a - b);
}

function ancestryText(own: Candidate, other: PeerIdentity): string {
  if (isSuccessor(own, other)) return ", and this one is a later restore of that data";
  if (isSuccessor(other, own)) return ", which is a later restore of this one's data";
  if (shareAncestor(own, other)) return ", which was restored from the same data as this one";
  return `, and this server to ensemble ${own.clusterId}`;
}

function newestOf(servers: readonly RecentContact[]): PeerIdentity["writes"] {
  const all = servers.flatMap(({ writes }) => writes ?? []);
  return all.sort((a, b) => a.epoch - b.epoch || a.counter - b.counter).at(-1);
}

function ownLoss(view: View): Loss | undefined {
  const writes = writesOf(view);
  return writes && { clusterId: view.own ?? NO_CLUSTER, writes };
}
