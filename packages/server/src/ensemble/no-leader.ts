/**
 * Diagnoses why there is no leader, with remedies. The log, the probes, the console and `rookery status` all use it, on
 * every server that knows of none.
 */
import type { Configuration, Core } from "@rookery/consensus";
import { Membership } from "@rookery/consensus/internal";
import type { Hello } from "@rookery/protocol/peer";
import type { Diagnosis, Remedy } from "./remedy.ts";

export type Situation = Pick<Core, "belongs" | "missing" | "configurations"> & {
  /** The end of the log. A server without one knows the members only from its own lines, which may be wrong. */
  readonly last?: { readonly index: number };
  readonly isNewcomer?: boolean;
  /** Voters with another disk than the one that has their vote. */
  readonly lostDisks?: readonly { readonly sid: number }[];
  /** Logged configurations with other voters than the server lines. */
  readonly outgoing?: readonly Configuration[];
};

/**
 * Times by the wall clock. The text names points in time and no durations, so that it stays the same while nothing
 * happens.
 */
export interface Times {
  readonly startedMs: number;
  /** When the connection to each voter ended. A missing voter without an entry was never connected. */
  readonly disconnectedAt: ReadonlyMap<number, number>;
  /** This server, and the end of its data. */
  readonly sid?: number;
  readonly writes?: Hello["writes"];
  /** A server's id as its `myid` has it. Default: the internal id. */
  readonly idOf?: ((sid: number) => number) | undefined;
}

export function whyNoLeader(situation: Situation, times: Times, isReadOnly = false): Diagnosis {
  const { problem, remedies } = diagnose(situation, times, isReadOnly);
  const { last, belongs, missing, lostDisks = [] } = situation;
  const isDoubtful = last?.index === 0 && (lostDisks.length > 0 || (belongs && missing.length === 0));
  if (!isDoubtful) return { problem, remedies };
  const caveat = "This server is empty, and judges by its own lines alone: ask the others first.";
  // An empty server's own vote does not count either, so the remaining disks may be too few although they seem to be a
  // majority.
  const lastResort: Remedy[] = remedies.some(({ action }) => action === "recover")
    ? []
    : [{ action: "recover", servers: [] }];
  return {
    problem: `${problem} ${caveat}`,
    remedies: [ALIGN, ...remedies.filter((one) => one !== ALIGN), ...lastResort],
  };
}

function diagnose(situation: Situation, times: Times, isReadOnly: boolean): Diagnosis {
  const { belongs, missing, configurations, lostDisks = [], outgoing = [] } = situation;
  const { idOf = (sid) => sid } = times;
  const idsOf = (sids: readonly number[]) => sids.map(idOf).sort((a, b) => a - b);
  const listOf = (sids: readonly number[]) => idsOf(sids).join(", ");
  const nobodyLeads = `There is no leader, so ${isReadOnly ? "clients can only read" : "clients are not served"}.`;
  const absent =
    missing.length === 0
      ? ""
      : ` There is no connection to server ${listOf(missing)}.${sinceWhen(missing, times, idOf)}`;
  const connect: Remedy = { action: "connect", servers: idsOf(missing) };
  const lost = lostDisks.map(({ sid }) => sid);
  const isIntact = (sid: number) => !lost.includes(sid);
  const isUsable = (sid: number) => isIntact(sid) && !missing.includes(sid);
  const given = new Membership(configurations);
  const logged = new Membership(outgoing);
  const all = new Membership([...outgoing, ...configurations]);
  const { sid: self, writes } = times;
  // A server without a vote may have newer data than the voters that are left. An empty list names any server.
  const observers = self === undefined || writes === undefined || all.isVoter(self) ? [] : [self];
  const recoveryOn = (sids: readonly number[]): Remedy => ({
    action: "recover",
    servers: sids.length === 0 ? [] : idsOf([...sids, ...observers]),
    writes,
  });
  const recover = recoveryOn(all.voters.filter(isIntact));
  const voters = (outgoing.at(-1)?.members ?? []).filter(({ role }) => role === "participant");
  const weights = voters.filter(({ weight }) => weight !== 1).map(({ sid, weight }) => ({ id: idOf(sid), weight }));
  const groups = [...new Set(voters.map(({ group }) => group))]
    .filter((id) => id !== 0)
    .map((id) => ({ id, servers: idsOf(voters.filter(({ group }) => group === id).map(({ sid }) => sid)) }));
  const restoreLines: Remedy = {
    action: "restoreLines",
    servers: idsOf(logged.voters),
    ...(weights.length > 0 && { weights }),
    ...(groups.length > 0 && { groups }),
  };
  const dropped = logged.voters.filter((sid) => !given.isVoter(sid));
  if (dropped.length > 0 && !logged.isQuorum((sid) => isUsable(sid) && given.isVoter(sid))) {
    const problem =
      `${nobodyLeads} This server's lines give no vote to server ${listOf(dropped)}, and an edit needs a quorum of the logged ` +
      `voters, which are server ${listOf(logged.voters)}.`;
    // Both of two voters acknowledge each write. Neither may drop the other by an edit, since both could do so at once.
    const [without = 0] = dropped;
    const isPair = logged.voters.length === 2 && dropped.length === 1 && !logged.isQuorum((sid) => sid === without);
    const isShrinking =
      isPair && given.voters.length === 1 && given.voters[0] === times.sid && isIntact(times.sid ?? 0);
    if (!isShrinking) return { problem, remedies: [restoreLines, recover] };
    return { problem, remedies: [{ action: "shrink", without: idOf(without) }, restoreLines] };
  }
  if (outgoing.length > 0 && logged.isQuorum(isIntact) && !all.isQuorum(isIntact)) {
    const problem = `${nobodyLeads} This server's lines add more empty voters than the logged ones can take in at once.`;
    return { problem, remedies: [restoreLines] };
  }
  if (lost.length > 0) {
    const facts = `${nobodyLeads} The data of server ${listOf(lost)} is gone: its disk was replaced.${absent}`;
    // The lost disk is then not the cause: the others may have a leader that this server does not reach or accept.
    if (all.isQuorum(isUsable))
      return { problem: `${facts} ${COMES}`, remedies: [WAIT, missing.length === 0 ? ALIGN : connect] };
    if (all.isQuorum(isIntact)) return { problem: `${facts} ${WAITS}`, remedies: [connect, recover] };
    return { problem: `${facts} ${LOST}`, remedies: [recover] };
  }
  const summary = belongs ? nobodyLeads : "A new ensemble begins when all its voters have connected once.";
  const isHalfJoined = situation.isNewcomer === true && situation.last?.index !== 0;
  // It does not stand, so connections alone bring no leader if the disk that it joined is gone.
  if (missing.length === 0 && isHalfJoined)
    return { problem: `${summary} ${ELECTS} ${IS_NEW}`, remedies: [WAIT, ALIGN, recoveryOn([])] };
  if (missing.length === 0) return { problem: `${summary} ${ELECTS}`, remedies: [WAIT, ALIGN] };
  const isDisaster = belongs && !all.isQuorum(isUsable);
  const survivors = recoveryOn(all.voters.filter(isUsable));
  if (!isDisaster && situation.isNewcomer === true) {
    const lastResort: Remedy = situation.last?.index === 0 ? { action: "recover", servers: [] } : survivors;
    return { problem: `${summary}${absent} ${IS_NEW}`, remedies: [connect, lastResort] };
  }
  return { problem: `${summary}${absent}`, remedies: isDisaster ? [connect, survivors] : [connect] };
}

function sinceWhen(
  missing: readonly number[],
  { startedMs, disconnectedAt }: Times,
  idOf: (sid: number) => number,
): string {
  const timeText = (ms: number) => new Date(ms).toISOString().replace(/\.\d+/, "");
  const since = (sid: number) => {
    const partedMs = disconnectedAt.get(sid);
    return partedMs === undefined
      ? `since this server started, at ${timeText(startedMs)}`
      : `since ${timeText(partedMs)}`;
  };
  return missing.map((sid) => ` Server ${idOf(sid)} has been missing ${since(sid)}.`).join("");
}

const WAIT: Remedy = { action: "wait" };
const ALIGN: Remedy = { action: "alignLines" };
const ELECTS = "All voters are connected.";
const IS_NEW =
  "This server joined with an empty disk and has not served yet, so its disk counts as lost, like that of any server that reports the same. If no server has any data, restore a backup.";
const COMES = "It comes back from the others, which have a majority.";
const WAITS = "Service resumes when a majority of the old disks is back.";
const LOST =
  "A majority is lost, and writes may be lost with it, so there is no automatic recovery. Put the old disks back if you can.";
