/** The decisions of `machine.ts` for operators: facts as text, and remedies as data. */
import { quorumSystemOf } from "@rookery/consensus/internal";
import { FOREIGN, NO_CLUSTER, type PeerIdentity, type Replacement } from "../ensemble/peer-network-interface.ts";
import { type Diagnosis, type Loss, type Remedy, textOf } from "../ensemble/remedy.ts";
import { needsPermit } from "./bootstrap.ts";
import type { Reason } from "./machine.ts";
import { awaitsFirstLeader, type State, writesOf } from "./state.ts";
import { idIn, idsIn, type View } from "./state-machine-input.ts";

/** How long a refused server counts as running, in milliseconds. Servers call each other at least every two seconds. */
const MET_WITHIN_MS = 5000;

/** This server's ensemble has stopped for its recorded replacement. The message is for operators. */
export class SupersededError extends Error {
  override readonly name = "SupersededError";
  readonly code = "superseded";
  readonly remedies: readonly Remedy[];

  /** @param clusterId - The ensemble that has stopped. */
  constructor(
    readonly clusterId: string,
    { fromSid, clusterId: other }: Replacement,
    view: View,
  ) {
    const problem =
      `Two ensembles have met. This server belongs to ensemble ${clusterId}, which the restored ensemble ${other} has replaced; ` +
      `it has met server ${idIn(view, fromSid)} of that one. This server has stopped, and its data is unchanged.`;
    const remedies: readonly Remedy[] = [
      { action: "rejoin", kept: other, loss: ownLoss(view) },
      { action: "undoReplacement", instead: other },
    ];
    super(textOf({ problem, remedies }));
    this.remedies = remedies;
  }
}

/** Both ends log this text, so it states facts, and leaves the advice to `rookery status`. */
export function refusalText(reason: Reason, { own, settings }: View, { fromSid, clusterId }: PeerIdentity): string {
  switch (reason) {
    case "notListed":
      return (
        `server ${settings.sid} is empty, and its server lines do not name the members of ensemble ${clusterId}, to which server ` +
        `${fromSid} belongs: correct the lines of one of the two`
      );
    case "foreign":
      return FOREIGN;
    case "replaced":
      return `ensemble ${own} was replaced by a restore, and stops`;
    case "forked":
      return `servers ${fromSid} and ${settings.sid} have different histories of ensemble ${own}: a server line may lead to a copy of its disks`;
  }
}

/** Why the server does not start with data of another ensemble than its settings name. */
export function whyMismatched(view: View): Diagnosis | undefined {
  const { own, settings } = view;
  const given = settings.clusterId;
  if (given === undefined || own === undefined || own === given) return undefined;
  return {
    problem: `the data belongs to ensemble ${own}, and clusterId is ${given}. A restore gives an ensemble a new id.`,
    remedies: [{ action: "unsetClusterId" }, { action: "rejoin", kept: given, loss: ownLoss(view) }],
  };
}

/** Why these servers must not be outgrown, for a refused `reconfig` and for an ensemble that has outgrown them. */
export function outgrownText(view: View, sids: readonly number[]): string {
  return (
    `with empty disks, server ${idsIn(view, sids).join(", ")} would bootstrap a second ensemble from server.N lines that are no quorum of the ` +
    "members; restart them with db.autocreate=false, or with these lines in a zoo.cfg of your own that they can rewrite"
  );
}

/** Why this server takes no part, if a second machine has its id or that of its leader. */
export function whyRefused({ duplicateMs, forks }: State, view: View): Diagnosis | undefined {
  const [fork] = [...forks].filter(([, { atMs }]) => view.nowMs - atMs < MET_WITHIN_MS).map(([sid]) => idIn(view, sid));
  if (fork !== undefined) {
    const problem =
      `Server ${fork} leads a history that contradicts this server's, so this server refuses it and keeps its data. One of the ` +
      "two runs on a copy of this ensemble's disks, or a majority of the disks was lost or put back.";
    const rejoin: Remedy = { action: "rejoin", kept: view.own ?? NO_CLUSTER, loss: ownLoss(view) };
    return { problem, remedies: [{ action: "stopTwin", sid: fork }, rejoin] };
  }
  if (view.nowMs - duplicateMs >= MET_WITHIN_MS) return undefined;
  const sid = idIn(view, view.settings.sid);
  const problem = `Another process with id ${sid} is connected to the other servers.`;
  return { problem, remedies: [{ action: "stopTwin", sid }] };
}

/** Why this empty server bootstraps no ensemble. Undefined if it may, or has no need to. */
export function whyNoBootstrap({ witness, linked, isPermitted }: State, view: View): Diagnosis | undefined {
  const { settings, hasBegun } = view;
  const wait: Remedy = { action: "wait" };
  const align: Remedy = { action: "alignLines" };
  // An observer needs no bootstrap, so it has begun even with an empty disk. The setting can still keep it out.
  if (isPinned(view) && (hasBegun || linked.size === 0)) {
    const problem = `This server is empty and waits for a leader of ensemble ${settings.clusterId} (clusterId). It bootstraps no other.`;
    return { problem, remedies: [wait, { action: "unsetClusterId" }, ...connectTo(view, view.missing), align] };
  }
  if (hasBegun) return undefined;
  if (witness !== undefined) {
    const problem =
      `This server is empty, and server ${idIn(view, witness)} belonged to an existing ensemble when the two met, so this ` +
      "process bootstraps no new one. It joins when that ensemble has a leader.";
    return { problem, remedies: [wait, align, { action: "recover", servers: [] }, { action: "startOver" }] };
  }
  if (!needsPermit(settings) || settings.vouched || isPermitted) return undefined;
  const setting = settings.autocreate === false ? "db.autocreate is false" : "autoJoin is set";
  const problem = `This server is empty and waits for a leader of an existing ensemble (${setting}).`;
  return { problem, remedies: [wait, { action: "bootstrap" }, align] };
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

/** Why members are missing, if a restore or another ensemble is the cause. Which one stays is the operator's choice. */
export function whyMissing({ strangers, linked }: State, view: View): Diagnosis | undefined {
  const { settings, own, serving } = view;
  const met = [...strangers].filter(
    ([sid, { atMs }]) => view.nowMs - atMs < MET_WITHIN_MS && !linked.has(sid) && view.known.includes(sid),
  );
  if (met.length === 0 || own === undefined) {
    if (!awaitsFirstLeader(view) || quorumSystemOf(settings.members).voters.includes(settings.sid)) return undefined;
    const problem = "This server has the restored data, and its own line gives it no vote.";
    return { problem, remedies: [{ action: "promote" }] };
  }
  const facts = met.map(
    ([sid, { clusterId, serving }]) =>
      `The line of server ${idIn(view, sid)} leads to ensemble ${clusterId}${serving ? ", which is serving clients" : ""}.`,
  );
  const sids = met.map(([sid]) => sid);
  const others = new Map(met.sort(([, a], [, b]) => byWrites(a, b)).map(([, one]) => [one.clusterId, one.writes]));
  // No server can tell which tree is the right one, so the first remedy discards nothing.
  const remedies: Remedy[] = [
    { action: "checkLines", servers: idsIn(view, sids) },
    ...connectTo(view, serving ? [] : view.missing.filter((sid) => !sids.includes(sid))),
    ...[...others].flatMap(([clusterId, writes]): Remedy[] => [
      { action: "discard", kept: own, loss: { clusterId, writes } },
      { action: "discard", kept: clusterId, loss: { clusterId: own, writes: undefined } },
    ]),
  ];
  return { problem: `This server belongs to ensemble ${own}. ${facts.join(" ")}`, remedies };
}

function byWrites({ writes: a }: PeerIdentity, { writes: b }: PeerIdentity): number {
  return (a?.epoch ?? 0) - (b?.epoch ?? 0) || (a?.counter ?? 0) - (b?.counter ?? 0);
}

function connectTo(view: View, sids: readonly number[]): Remedy[] {
  return sids.length === 0 ? [] : [{ action: "connect", servers: idsIn(view, sids) }];
}

function ownLoss(view: View): Loss | undefined {
  const writes = writesOf(view);
  return writes && { clusterId: view.own ?? NO_CLUSTER, writes };
}
