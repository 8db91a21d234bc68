/**
 * Cluster identity as a pure state machine: which ensemble this server may join, whether it may bootstrap one, and when
 * it stops for another (DESIGN.md of the consensus, §13.5). `member/membership/cluster-identity.ts` performs the
 * effects.
 */
import { WILDCARDS } from "../ensemble/addresses.ts";
import { NO_CLUSTER, type Older, type PeerIdentity } from "../ensemble/peer-network-interface.ts";
import { exists, isAbandoned, mayBootstrap, mayJoin } from "./bootstrap.ts";
import { isSuccessor, type Relation, relationTo, shareAncestor } from "./ensemble-conflict.ts";
import { hasHadNoLeader } from "./precedence.ts";
import { type Contact, lineageOf, type State } from "./state.ts";
import { addressHash, type View } from "./state-machine-input.ts";

export type Event =
  /** The hello of a server that is not known to belong to another ensemble. */
  | { readonly type: "hello"; readonly peer: PeerIdentity; readonly dialled: boolean }
  /** The hello of a server of another ensemble. */
  | { readonly type: "meet"; readonly peer: Contact }
  /** A connected server names its ensemble. Either end may have joined one since the handshake. */
  | { readonly type: "hail"; readonly from: number; readonly clusterId: string | undefined }
  | { readonly type: "linkDown"; readonly sid: number }
  /** Server `from` reports that it stops for another ensemble. */
  | { readonly type: "stopNotice"; readonly from: number; readonly other: Older }
  /** Another server has refused this one, because a second process has its id. */
  | { readonly type: "duplicate" }
  /** The consensus has changed its persistent record. */
  | { readonly type: "promises" }
  /** The operator's one-time permit to bootstrap. It lasts as long as the process. */
  | { readonly type: "permit" }
  | { readonly type: "tick" };

/** Why a hello is refused. `refusalText` in `operator-messages.ts` explains each reason. */
export type Reason =
  | "notListed"
  | "abandoned"
  | "foreign"
  | "successor"
  | "related"
  | "replaced"
  | "overlaps"
  | "overlooked";

/** A hello, a hail or a permit is accepted unless an effect refuses it, or disconnects its sender. */
export type Effect =
  | { readonly type: "refuse"; readonly reason: Reason }
  | { readonly type: "disconnect"; readonly sid: number }
  | { readonly type: "allowBootstrap"; readonly isAllowed: boolean }
  /** Join the ensemble of the hail as a newcomer. */
  | { readonly type: "join" }
  | { readonly type: "stop"; readonly own: string; readonly other: Older };

/** How many ensembles, or servers of other ensembles, a server remembers. */
const KNOWN_MAX = 16;
/**
 * How long an older ensemble's first call can be confirmed by a second one: in election timeouts, with a minimum in
 * milliseconds.
 */
const CONFIRMED_WITHIN = 5;
const CONFIRMED_WITHIN_MS = 10_000;

/** Changes the state in place, and returns the effects in the order in which they must be performed. */
export function step(state: State, view: View, event: Event): readonly Effect[] {
  switch (event.type) {
    case "hello":
      return onHello(state, view, event.peer, event.dialled);
    case "meet":
      return onMeet(state, view, withDialledAddress(view, event.peer));
    case "hail":
      return onHail(state, view, event.from, event.clusterId);
    case "linkDown":
      state.linked.delete(event.sid);
      state.inviters.delete(event.sid);
      state.adders.delete(event.sid);
      state.withData.delete(event.sid);
      state.restored.delete(event.sid);
      return [];
    case "stopNotice":
      return onStopNotice(state, view, event.from, event.other);
    case "duplicate":
      state.duplicateMs = view.nowMs;
      return [];
    case "promises":
      return disconnectOthers(state, view);
    case "permit":
      if (exists(state, view)) return [];
      state.isPermitted = true;
      return [allowBootstrap(state, view)];
    case "tick":
      return [allowBootstrap(state, view)];
  }
}

function onHello(state: State, view: View, peer: PeerIdentity, dialled: boolean): readonly Effect[] {
  const { fromSid, clusterId, members, lineage, awaited } = peer;
  const hasData = peer.writes !== undefined;
  if (hasData) state.withData.add(fromSid);
  else state.withData.delete(fromSid);
  if (view.last.index === 0 && hasHadNoLeader(peer) && state.restored.size < KNOWN_MAX)
    state.restored.set(fromSid, peer);
  else state.restored.delete(fromSid);
  if (!view.isNew || (clusterId === NO_CLUSTER && members === undefined)) return [];
  if (dialled && state.reached.size < KNOWN_MAX) state.reached.add(clusterId);
  // A call shows that the caller's lines lead to this machine, whatever name they have for it. This server may then
  // open a second connection to the caller, for a snapshot.
  // mutation: called-server-gets-snapshot
  const isCalled = !dialled || state.linked.get(fromSid) === clusterId;
  // mutation: abandoned-stays-out
  if (!isCalled && isAbandoned(view, peer)) {
    state.abandonedBy = { ...peer, atMs: view.nowMs };
    return [noteData(state, view, fromSid, hasData), refuse("abandoned")];
  }
  if (view.own !== undefined) return [];
  // mutation: join-own-ensemble
  if (!mayJoin(state, view, peer, dialled)) return [refuse("notListed")];
  if (lineage !== undefined && state.lineages.size < KNOWN_MAX) state.lineages.set(clusterId, lineage);
  if (awaited?.includes(view.settings.sid) === true) state.inviters.set(fromSid, clusterId);
  else state.inviters.delete(fromSid);
  if (peer.added?.includes(view.settings.sid) === true) state.adders.add(fromSid);
  else state.adders.delete(fromSid);
  if (hasData) state.witnesses.set(fromSid, true);
  // A cluster id alone may come from the settings of another empty server.
  return members === undefined ? [] : [noteData(state, view, fromSid, hasData)];
}

/** Two bootstrapped ensembles are not compared by their ages, since a wrong clock would then stop the wrong one. */
function onMeet(state: State, view: View, peer: Contact): readonly Effect[] {
  const { own, voters, settings } = view;
  const members = withOwnAddress(view);
  if (own === undefined) return [refuse("foreign")];
  const side = { clusterId: own, lineage: lineageOf(state, view) };
  const hasSameAncestor = shareAncestor(side, peer);
  noteOccupant(state, view, peer, hasSameAncestor);
  if (isSuccessor(side, peer)) return [refuse("successor")];
  const addressesOf = (isWanted: (sid: number) => boolean) =>
    members.filter(({ sid }) => isWanted(sid)).map(addressHash);
  // A guest is no member, but it runs at the address of its own line.
  const isOwn = ({ sid }: { readonly sid: number }) => sid === settings.sid;
  // mutation: guest-is-present
  const asGuest = members.some(isOwn) ? [] : settings.members.filter(isOwn).map(addressHash);
  const relation = relationTo(peer, {
    ...side,
    addresses: members.map(addressHash),
    voterAddresses: addressesOf((sid) => voters.includes(sid)),
    presentAddresses: [...addressesOf((sid) => isPresent(state, view, sid)), ...asGuest],
  });
  if (relation === "foreign" || settings.clusterId !== undefined || isUnproved(relation, view))
    return [refuse(hasSameAncestor ? "related" : "foreign")];
  const other = { fromSid: peer.fromSid, clusterId: peer.clusterId, missing: peer.missing };
  // mutation: leftover-stops
  if (relation !== "overlooked")
    return [
      ...stop(state, own, { ...other, isSuccessor: true, isRecorded: relation === "replaced" }),
      refuse("replaced"),
    ];
  // Only a call shows that the other ensemble looks for its members on this machine. An answer may come from
  // a server with the same host name in another namespace.
  if (peer.dialledSid !== undefined) return [refuse("foreign")];
  // mutation: leftovers-stop-nobody
  if (peer.serving !== true || !confirm(state, view, peer)) return [refuse("overlaps")];
  return [...stop(state, own, other), refuse("overlooked")];
}

/** Whether the relation may only follow from what this server has not learned from its own ensemble yet. */
function isUnproved(relation: Relation, { last, members, settings, hasJustStarted, serving }: View): boolean {
  // Without a log, it cannot know whether its ensemble was restored.
  // mutation: empty-log-proves-nothing
  if (relation === "overlooked" && last.index === 0) return true;
  // With a wildcard in its own line, it knows its address only when a leader has let it apply its log. The
  // stored state may have an earlier one.
  const isNowhere = [...members, ...settings.members].some(
    ({ sid, host }) => sid === settings.sid && WILDCARDS.includes(host),
  );
  // mutation: wildcard-waits
  return relation === "displaced" && isNowhere && hasJustStarted === true && !serving;
}

function noteOccupant(state: State, { members, last, nowMs }: View, peer: Contact, hasSameAncestor: boolean): void {
  const { fromSid, dialledSid, isDialled = false } = peer;
  const met = { ...peer, atMs: nowMs };
  const isAtMemberAddress = members.some(
    (member) => member.sid === fromSid && peer.members?.includes(addressHash(member)),
  );
  // A disk without a log may have joined an ensemble that was replaced before it learned of its lineage.
  const isRelated = hasSameAncestor || (isAtMemberAddress && last.index === 0);
  if (dialledSid !== undefined && !isDialled) state.occupants.set(dialledSid, { ...met, isRelated: false });
  // A caller from another address is not the member with its id, whose data must stay.
  if (isAtMemberAddress || isDialled) state.occupants.set(fromSid, { ...met, isRelated });
  if (!hasSameAncestor && last.index > 0) return;
  const { relatives } = state;
  const key = `${peer.clusterId} ${fromSid}`;
  // The map is ordered by the time of the last contact.
  relatives.delete(key);
  relatives.set(key, met);
  if (relatives.size > KNOWN_MAX) relatives.delete(relatives.keys().next().value as string);
}

function onStopNotice(state: State, view: View, from: number, other: Older): readonly Effect[] {
  const { own, known, settings } = view;
  // This server may have been empty when the sender connected, and have joined the other ensemble since.
  if (own === undefined || other.clusterId === own || !known.includes(from) || settings.clusterId !== undefined)
    return [];
  // A member of an earlier release may yield to the source of a restored ensemble.
  if (other.isSuccessor !== true) return lineageOf(state, view) === undefined ? stop(state, own, other) : [];
  // The sender may miss a voter only because its name leads elsewhere on that machine.
  const hasAllVoters = view.serving && view.missing.length === 0;
  // mutation: inferred-notice
  return other.isRecorded === true || !hasAllVoters ? stop(state, own, other) : [];
}

function onHail(state: State, view: View, from: number, theirs: string | undefined): readonly Effect[] {
  if (theirs === undefined) state.linked.delete(from);
  else state.linked.set(from, theirs);
  const effects: Effect[] = disconnectOthers(state, view);
  if (effects.some((effect) => effect.type === "disconnect" && effect.sid === from)) return effects;
  state.occupants.delete(from);
  if (theirs === undefined) {
    state.witnesses.delete(from);
    return effects;
  }
  effects.push(noteData(state, view, from));
  // mutation: join-restored
  if (theirs === state.inviters.get(from)) effects.push({ type: "join" });
  return effects;
}

function disconnectOthers({ linked }: State, { joined, settings }: View): Effect[] {
  const ours = joined ?? settings.clusterId;
  // mutation: disconnect-other-cluster
  const others = [...linked].filter(([, theirs]) => ours !== undefined && theirs !== ours);
  return others.map(([sid]) => ({ type: "disconnect", sid }));
}

/** Whether a member is this server, or connected to it. */
function isPresent({ linked }: State, { settings, voters, missing }: View, sid: number): boolean {
  // `missing` does not name a member that the log has removed, even if that change is not applied yet.
  return sid === settings.sid || linked.has(sid) || (voters.includes(sid) && !missing.includes(sid));
}

/**
 * A server with a wildcard in its own line does not know its address. The one at which this server has reached it
 * counts.
 */
function withDialledAddress({ members }: View, peer: Contact): Contact {
  const line = members.find(({ sid }) => sid === peer.fromSid);
  if (peer.isDialled !== true || line === undefined) return peer;
  const wildcards = WILDCARDS.map((host) => addressHash({ ...line, host }));
  return {
    ...peer,
    members: peer.members?.map((address) => (wildcards.includes(address) ? addressHash(line) : address)),
  };
}

/** The members, with the address that the data has for this server in place of a wildcard in its own line. */
function withOwnAddress({ members, otherLines, settings }: View): View["members"] {
  const isOwn = ({ sid }: { readonly sid: number }) => sid === settings.sid;
  const recorded = () => otherLines?.().findLast((line) => isOwn(line) && !WILDCARDS.includes(line.host));
  return members.map((member) => (isOwn(member) && WILDCARDS.includes(member.host) ? (recorded() ?? member) : member));
}

/**
 * One call proves no quorum: a server that is cut off goes on serving for an election timeout. So another server of
 * that ensemble must report the same, or this one again after that time.
 */
function confirm(state: State, { electionMs, nowMs }: View, { fromSid, clusterId }: PeerIdentity): boolean {
  const first = state.unconfirmed;
  const ageMs = nowMs - (first?.atMs ?? 0);
  if (first?.clusterId === clusterId && ageMs <= Math.max(CONFIRMED_WITHIN * electionMs, CONFIRMED_WITHIN_MS))
    // mutation: one-call-stops-nobody
    return first.fromSid !== fromSid || ageMs > electionMs;
  state.unconfirmed = { fromSid, clusterId, atMs: nowMs };
  return false;
}

function stop(state: State, own: string, other: Older): readonly Effect[] {
  if (state.isSuperseded) return [];
  state.isSuperseded = true;
  return [{ type: "stop", own, other }];
}

function noteData(state: State, view: View, sid: number, hasData = state.witnesses.get(sid) ?? false): Effect {
  state.witness ??= sid;
  state.witnesses.set(sid, hasData);
  return allowBootstrap(state, view);
}

function allowBootstrap(state: State, view: View): Effect {
  return { type: "allowBootstrap", isAllowed: mayBootstrap(state, view) };
}

function refuse(reason: Reason): Effect {
  return { type: "refuse", reason };
}
