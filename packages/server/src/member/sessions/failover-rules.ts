/**
 * The rules K1 to K6, by which a connection outlives its leader and each of its writes is applied once. They are pure
 * functions; `packages/consensus/spec/sessions.pml` is their model. `../failover.ts` performs the effects for a
 * connection, and `../roles/ownership.ts` those of the leader.
 *
 * - K1: when a session is resumed on another server, the leader logs that move.
 * - K2: a server that applies a move no longer keeps its older connection of that session without a leader.
 * - K3: the session's entries answer the connection's writes, in order.
 * - K4: under the next leader, the server reclaims the session. The leader proposes a write only for the server that
 *   has created, resumed or reclaimed the session under it.
 * - K5: the leader's answer names an index behind the session's entries. Once that is applied, the server sends the
 *   remaining writes again.
 * - K6: a server that cannot know the outcome of a write closes the connection.
 */
import { OpCode } from "@rookery/protocol/client";
import type { Transaction } from "@rookery/tree";
import { isMove } from "@rookery/tree/internal";

/**
 * The opcode of a forwarded request that reclaims a session. Its body is the sender's epoch and the connection's
 * session timeout, in four bytes each.
 */
export const RECLAIM = -12;

// ── A connection ─────────────────────────────────────────────────────────────────────────────────────────────

export type Continuity =
  /** The session may have moved unseen, or has moved. The connection ends with its leader. */
  | "unlogged"
  /** The log will show any move of the session. */
  | "open"
  /** There is no leader. From here on, nothing is dispatched and nothing is sent until the state is `open` again. */
  | "held"
  /** The next leader has yet to answer the reclaim. */
  | "reclaiming"
  /** The index in the leader's answer has yet to be applied. */
  | "resuming";

export type Event =
  /** The log shows that the session was resumed after this connection got it. */
  | "moved"
  /** The leader is lost, and the log will show the outcome of all that the connection has asked for. */
  | "leaderLost"
  /** The leader is lost, and some outcome may stay unknown, or no election is in sight. */
  | "leaderLostInDoubt"
  | "leaderFound"
  /** No leader knows a local session, so there is nothing to reclaim. */
  | "leaderFoundForLocal"
  | "granted"
  | "refused"
  | "applied"
  /** Waiting for a leader is of no use any more. */
  | "giveUp";

export type Effect = "none" | "hold" | "reclaim" | "awaitIndex" | "resend" | "close";

export function step(state: Continuity, event: Event): readonly [Continuity, Effect] {
  const isHeld = state !== "open" && state !== "unlogged";
  switch (event) {
    case "moved":
      return ["unlogged", isHeld ? "close" : "none"]; // K2
    case "leaderLost":
      if (state === "unlogged") return [state, "close"]; // K2, K6
      return ["held", isHeld ? "none" : "hold"];
    case "leaderLostInDoubt":
      return ["unlogged", "close"]; // K6
    case "leaderFound":
      return state === "held" ? ["reclaiming", "reclaim"] : [state, "none"]; // K4
    case "leaderFoundForLocal":
      return state === "held" ? ["open", "resend"] : [state, "none"];
    case "granted":
      return state === "reclaiming" ? ["resuming", "awaitIndex"] : [state, "none"]; // K5
    case "refused":
      return state === "reclaiming" ? ["unlogged", "close"] : [state, "none"];
    case "applied":
      return state === "resuming" ? ["open", "resend"] : [state, "none"]; // K5
    case "giveUp":
      return isHeld ? ["unlogged", "close"] : [state, "none"]; // K6
  }
}

// ── A write ──────────────────────────────────────────────────────────────────────────────────────────────────

/** The oldest write of a session whose outcome is open on this server. */
export interface OpenWrite {
  readonly opcode: number;
  readonly xid: number;
  /** The index that the leader has named; 0 until its answer has come. */
  readonly index: number;
  readonly client: { readonly state: string; readonly continuity: Continuity; readonly grantIndex: number } | undefined;
}

/**
 * K3: whether an entry of the write's session is the write's own. `missed` means that the write's outcome cannot be
 * known any more (K6).
 *
 * The log alone decides that for every write that may be sent again, with or without a leader. The xid is only a check,
 * since clients may repeat it. Other writes need the leader's answer: the log does not show who has sent a session's
 * creation, a reconfig, or a write of a session that may have moved unseen.
 */
export function recognise(write: OpenWrite, index: number, transaction: Transaction): "own" | "other" | "missed" {
  const { opcode, client } = write;
  const { type } = transaction.change;
  if (isMove(transaction)) return "other";
  const isLogged = client !== undefined && client.state === "open" && client.continuity !== "unlogged";
  // mutation: recognise-from-log
  if (isLogged && opcode !== OpCode.reconfig) {
    if (index <= client.grantIndex || type === "createSession") return "other";
    const isAsked = transaction.xid === write.xid && (type === "closeSession") === (opcode === OpCode.closeSession);
    if (isAsked) return "own";
    return type === "closeSession" ? "other" : "missed";
  }
  if (write.index <= 0 || write.index > index) return "other";
  // The start of an epoch can come between the two entries of a reconfig.
  return write.index === index || opcode === OpCode.reconfig ? "own" : "missed";
}

// ── The leader ───────────────────────────────────────────────────────────────────────────────────────────────

/** What a leader knows of a session's server. */
export interface Owned {
  /** The server by which the client last came; 0 while it is unknown. */
  readonly owner: number;
  /** The only server on which a connection of the session can outlive this leader; 0 if it is unknown. */
  readonly loggedOwner: number;
  /** Goes up when the session is created, resumed or reclaimed, or expires. 0 until then. */
  readonly generation: number;
}

/** K1: whether a session that is resumed on server `to` needs an entry. */
export function needsMoveEntry({ loggedOwner }: Owned, to: number): boolean {
  return loggedOwner !== to;
}

/** K4: a reclaim is refused if it was meant for an earlier leader, or if the session has moved since the election. */
export function mayReclaim({ owner, generation }: Owned, from: number, isForThisLeader: boolean): boolean {
  // mutation: reclaim-of-this-leader
  if (!isForThisLeader) return false;
  // mutation: reclaim-by-owner
  if (generation > 0 && owner !== from) return false;
  return true;
}

/**
 * K4: in generation 0, a write was meant for an earlier leader. It may have been sent again, and later requests may
 * have been answered elsewhere.
 */
export function mayWrite({ owner, generation }: Owned, from: number): boolean {
  return generation > 0 && owner === from;
}
