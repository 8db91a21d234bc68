/**
 * Cluster identity as a pure state machine (DESIGN.md of the consensus, §13.5).
 * `member/membership/cluster-identity.ts` performs the effects.
 */
import { NO_CLUSTER, type PeerIdentity, type Replacement } from "../ensemble/peer-network-interface.ts";
import { exists, mayBootstrap, mayJoin } from "./bootstrap.ts";
import type { Contact, State } from "./state.ts";
import type { View } from "./state-machine-input.ts";

export type Event =
  /** The hello of a server that is not known to belong to another ensemble. */
  | { readonly type: "hello"; readonly peer: PeerIdentity; readonly dialled: boolean }
  /** The hello of a server of another ensemble. */
  | { readonly type: "meet"; readonly peer: Contact }
  /** A connected server names its ensemble. Either end may have joined one since the handshake. */
  | { readonly type: "hail"; readonly from: number; readonly clusterId: string | undefined }
  | { readonly type: "linkDown"; readonly sid: number }
  /** The consensus has left this leader, which has another history (S5). */
  | { readonly type: "fork"; readonly sid: number }
  /** Server `from` reports that it stops for a recorded replacement. */
  | { readonly type: "stopNotice"; readonly from: number; readonly other: Replacement }
  /** Another server has refused this one, because a second process has its id. */
  | { readonly type: "duplicate" }
  /** The consensus has changed its persistent record. */
  | { readonly type: "promises" }
  /** The operator's one-time permit to bootstrap. It lasts as long as the process. */
  | { readonly type: "permit" }
  | { readonly type: "tick" };

/** Why a hello is refused. `refusalText` in `operator-messages.ts` explains each reason. */
export type Reason = "notListed" | "foreign" | "replaced" | "forked";

/** A hello, a hail or a permit is accepted unless an effect refuses it, or disconnects its sender. */
export type Effect =
  | { readonly type: "refuse"; readonly reason: Reason }
  | { readonly type: "disconnect"; readonly sid: number }
  | { readonly type: "allowBootstrap"; readonly isAllowed: boolean }
  /** Join the ensemble of the hail as a newcomer. */
  | { readonly type: "join" }
  | { readonly type: "stop"; readonly own: string; readonly other: Replacement };

/** How many ensembles a server remembers having reached. */
const REACHED_MAX = 16;

/** Whether a command has recorded that the ensemble of `one` replaces the one with this id. */
export function replaces(one: Pick<PeerIdentity, "lineage">, clusterId: string): boolean {
  // mutation: recorded-replacement
  return one.lineage?.replaces?.includes(clusterId) === true;
}

/** Changes the state in place, and returns the effects in the order in which they must be performed. */
export function step(state: State, view: View, event: Event): readonly Effect[] {
  switch (event.type) {
    case "hello":
      return onHello(state, view, event.peer, event.dialled);
    case "meet":
      return onMeet(state, view, event.peer);
    case "hail":
      return onHail(state, view, event.from, event.clusterId);
    case "linkDown":
      state.linked.delete(event.sid);
      return [];
    case "fork":
      state.forks.set(event.sid, { bootId: state.hellos.get(event.sid)?.bootId, atMs: view.nowMs });
      return [{ type: "disconnect", sid: event.sid }];
    case "stopNotice": {
      // This server may have been empty when the sender connected, and have joined another ensemble since.
      const { own } = view;
      return own !== undefined && state.linked.get(event.from) === own ? stop(state, own, event.other) : [];
    }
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
  const { fromSid, clusterId, bootId, members } = peer;
  const fork = state.forks.get(fromSid);
  // mutation: fork-is-refused
  if (fork !== undefined && fork.bootId === bootId) {
    state.forks.set(fromSid, { bootId, atMs: view.nowMs });
    return [refuse("forked")];
  }
  const isChoosing = view.isNew && view.own === undefined;
  if (isChoosing && dialled && state.reached.size < REACHED_MAX) state.reached.add(clusterId);
  // mutation: join-own-ensemble
  if (isChoosing && !mayJoin(state, view, peer)) return [refuse("notListed")];
  state.hellos.set(fromSid, peer);
  // A cluster id alone may come from the settings of another empty server.
  return isChoosing && members !== undefined ? [noteEnsemble(state, view, fromSid)] : [];
}

function onMeet(state: State, { own, nowMs }: View, peer: Contact): readonly Effect[] {
  const { fromSid, clusterId, dialledSid } = peer;
  if (dialledSid !== undefined) state.strangers.set(dialledSid, { ...peer, atMs: nowMs });
  // mutation: only-replacement-stops
  if (own === undefined || !replaces(peer, own)) return [refuse("foreign")];
  return [...stop(state, own, { fromSid, clusterId }), refuse("replaced")];
}

function onHail(state: State, view: View, from: number, theirs: string | undefined): readonly Effect[] {
  if (theirs === undefined) state.linked.delete(from);
  else state.linked.set(from, theirs);
  const effects: Effect[] = disconnectOthers(state, view);
  if (effects.some((effect) => effect.type === "disconnect" && effect.sid === from)) return effects;
  state.strangers.delete(from);
  if (theirs === undefined) return effects;
  effects.push(noteEnsemble(state, view, from));
  const { clusterId = NO_CLUSTER, awaited = [] } = state.hellos.get(from) ?? {};
  // mutation: join-restored
  if (view.isNew && clusterId === theirs && awaited.includes(view.settings.sid)) effects.push({ type: "join" });
  return effects;
}

function disconnectOthers({ linked }: State, { joined, settings }: View): Effect[] {
  const ours = joined ?? settings.clusterId;
  // mutation: disconnect-other-cluster
  const others = [...linked].filter(([, theirs]) => ours !== undefined && theirs !== ours);
  return others.map(([sid]) => ({ type: "disconnect", sid }));
}

function stop(state: State, own: string, other: Replacement): readonly Effect[] {
  if (state.isSuperseded) return [];
  state.isSuperseded = true;
  return [{ type: "stop", own, other }];
}

function noteEnsemble(state: State, view: View, sid: number): Effect {
  state.witness ??= sid;
  return allowBootstrap(state, view);
}

function allowBootstrap(state: State, view: View): Effect {
  return { type: "allowBootstrap", isAllowed: mayBootstrap(state, view) };
}

function refuse(reason: Reason): Effect {
  return { type: "refuse", reason };
}
