/** The decisions of `machine.ts` for operators: facts as text, and remedies as data. */
import { quorumSystemOf } from "@rookery/consensus";
import { FOREIGN, type Older, type Rival } from "../member/base/peers.ts";
import type { Diagnosis, Remedy } from "../report/remedy.ts";
import type { Reason } from "./machine.ts";
import { isUnled, lineageOf, type State } from "./state.ts";
import type { View } from "./view.ts";

/**
 * How long a refused server of another ensemble counts as running, in milliseconds. It calls at least every two
 * seconds.
 */
const MET_WITHIN_MS = 5000;

/** This server's ensemble has stopped for another one on the same addresses. The message is for operators. */
export class SupersededError extends Error {
  override readonly name = "SupersededError";
  readonly code = "superseded";
  readonly remedy: Remedy;

  /** @param clusterId - The ensemble that has stopped. */
  constructor(
    readonly clusterId: string,
    { fromSid, clusterId: other, isSuccessor }: Older,
    sid: number,
  ) {
    const what = isSuccessor
      ? `which the restored ensemble ${other} has replaced; its server ${fromSid} runs at a member's address`
      : `which was bootstrapped on the addresses of the older ensemble ${other}; server ${fromSid} of that one has called`;
    const kind = isSuccessor ? "restored" : "older";
    super(
      `Two ensembles have met. This server belongs to ensemble ${clusterId}, ${what}. This server has stopped, and its data is ` +
        `unchanged. To rejoin the ${kind} ensemble, move everything but myid out of the data directory and start with ` +
        `clusterId=${other}. To keep this one instead, stop the servers of the ${kind} one and start with clusterId=${clusterId}.`,
    );
    this.remedy = { action: "empty", servers: [sid] };
  }
}

export function refusalText(reason: Reason, { own, settings }: View, { fromSid, clusterId }: Rival): string {
  const overlap = `ensemble ${own} runs on the addresses of the other one`;
  switch (reason) {
    case "notListed":
      return (
        `server ${settings.sid} is empty, and its server lines do not name the members of ensemble ${clusterId}, to which server ` +
        `${fromSid} belongs: correct the lines of one of the two`
      );
    case "foreign":
      return FOREIGN;
    case "successor":
      return `ensemble ${own} is a later restore of that data: to join it, empty the data directory of server ${fromSid}`;
    case "replaced":
      return `ensemble ${own} was replaced by a restore, and stops`;
    case "overlaps":
      return `${overlap}, and stops if that one has a quorum: keep one of the two, and set clusterId on its servers`;
    case "overlooked":
      return `${overlap}, and stops`;
  }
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
    return { problem, remedies: [wait] };
  }
  if (settings.autocreate !== false || settings.vouched || isPermitted) return undefined;
  const problem = "This server is empty and waits for a leader of an existing ensemble (db.autocreate is false).";
  return { problem, remedies: [wait, { action: "bootstrap" }, { action: "alignLines" }] };
}

/** Why members are missing, if a restore is the cause. */
export function whyMissing(state: State, view: View): Diagnosis | undefined {
  const members = view.members.map(({ sid }) => sid);
  const sinceMs = view.nowMs - MET_WITHIN_MS;
  const servers = members.filter((sid) => (state.leftovers.get(sid) ?? sinceMs) > sinceMs);
  const successor = members.find((sid) => (state.successors.get(sid) ?? sinceMs) > sinceMs);
  if (isUnled(view) && !quorumSystemOf(view.settings.members).voters.includes(view.settings.sid))
    return {
      problem: "This server has the restored data, and its own line gives it no vote.",
      remedies: [{ action: "promote" }],
    };
  if (successor !== undefined) {
    const problem = `Server ${successor} belongs to another ensemble, as after a restore. If that one is meant to replace this one:`;
    return { problem, remedies: [{ action: "empty", servers: [view.settings.sid] }] };
  }
  if (servers.length === 0) return undefined;
  const problem = `This ensemble was restored, and server ${servers.join(", ")} still has data from before that.`;
  const serving = state.servingLeftover;
  // mutation: keep-serving-ensemble
  if (serving === undefined || serving.atMs <= sinceMs) return { problem, remedies: [{ action: "empty", servers }] };
  const discard: Remedy = { action: "discard", clusterId: serving.clusterId };
  // Once this ensemble has had a leader, it may have acknowledged writes of its own, which a `rejoin` would lose.
  if (view.last.epoch >= (lineageOf(state, view)?.epoch ?? 0))
    return {
      problem: `${problem} That ensemble is serving clients, and this one has served too: back up both, and keep one.`,
      remedies: [discard],
    };
  return {
    problem: `${problem} That ensemble is serving clients.`,
    remedies: [{ action: "rejoin", clusterId: serving.clusterId }, discard],
  };
}
