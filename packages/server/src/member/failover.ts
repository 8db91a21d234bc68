/**
 * Keeps clients connected while this member has no leader, by the rules of `sessions/failover-rules.ts`. A held
 * connection gets no reply, so its client's own timeout protects its locks.
 *
 * **Invariant**: no connection is held once the log has shown that its session was resumed on another server (K2). So
 * a stale connection is never reclaimed.
 */
import { OpCode } from "@rookery/protocol/client";
import type { Client, ServerSession, Sessions } from "./clients/client.ts";
import type { Connections } from "./clients/connections.ts";
import type { MemberContext } from "./context.ts";
import { STALLED_MS } from "./disk-space/low-disk-admission.ts";
import type { Replication } from "./replication/replication.ts";
import { type Decision, isAccepted, logIndexOf } from "./roles/decision.ts";
import { Isolation } from "./roles/isolation.ts";
import type { Role } from "./roles/role.ts";
import type { Syncs } from "./roles/syncs.ts";
import { type Effect, type Event, step } from "./sessions/failover-rules.ts";
import type { Writes } from "./writes.ts";

/** A connection is held for at most this share of its session timeout, and for at most so many election timeouts. */
const TIMEOUT_SHARE = 1 / 3;
const ELECTIONS_MAX = 5;
/**
 * How long the voters have to answer, as a share of the election timeout: when the leader is lost, which must not delay
 * the clients of an isolated server, and later.
 */
const ANSWER_SHARE = { atLoss: 1 / 4, later: 1 / 2 };

export interface FailoverParts {
  readonly base: MemberContext;
  readonly role: Role;
  readonly replication: Replication;
  readonly connections: Connections;
  readonly sessions: Sessions;
  readonly syncs: Syncs;
  readonly writes: Writes;
  readonly handshakes: { readonly areMovesLogged: boolean };
}

export class Failover {
  /** The connections that are held, and since when. */
  private readonly held = new Map<Client, number>();
  private readonly isolation: Isolation;

  constructor(private readonly parts: FailoverParts) {
    this.isolation = new Isolation(parts.base, parts.replication);
  }

  get isHolding(): boolean {
    return this.held.size > 0;
  }

  // ── Without a leader ───────────────────────────────────────────────────────────────────────────────────────

  /** The member has lost its leader. */
  hold(): void {
    const { base, replication, connections } = this.parts;
    const mayWait = !replication.installing && this.isolation.isElectionPlausible(ANSWER_SHARE.atLoss);
    const clients = [...connections.clients].filter(({ state }) => state !== "new");
    const eventOf = (client: Client) =>
      mayWait && canBeHeld(client, base.turn.nowMs) ? "leaderLost" : "leaderLostInDoubt";
    this.dispatch(clients, eventOf, "this server's part in the ensemble changed");
  }

  /** Closes the held connections. Their clients learn of a connection loss. */
  giveUp(reason: string, isAffected: (client: Client) => boolean = () => true): void {
    if (this.isHolding) this.dispatch([...this.held.keys()].filter(isAffected), () => "giveUp", reason);
    this.forgetClosed();
  }

  /**
   * The entry at `index` shows that the session was resumed. A connection from before that is stale. As in ZooKeeper,
   * it may still read, but only until this member loses its leader.
   */
  moved(id: bigint, index: number): void {
    const client = this.parts.sessions.all.get(id)?.client;
    // mutation: close-stale-connection
    if (client === undefined || client.grantIndex >= index) return;
    this.dispatch([client], () => "moved", "the session has moved");
  }

  // ── Effects ────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Takes each connection one step further, and performs the effects.
   * @param reason - Why a connection is closed, if it is.
   * @param index - The index that the leader has named, if the event brings one.
   */
  private dispatch(clients: readonly Client[], eventOf: (client: Client) => Event, reason = "", index = 0): void {
    const closing = new Set<Client>();
    for (const client of clients) {
      if (client.state === "closed") continue;
      const [continuity, effect] = step(client.continuity, eventOf(client));
      client.continuity = continuity;
      if (effect === "close") closing.add(client);
      else this.perform(effect, client, index);
    }
    this.parts.connections.dropSome(closing, reason);
  }

  private perform(effect: Exclude<Effect, "close">, client: Client, index: number): void {
    const { base, role, replication, syncs } = this.parts;
    const session = sessionOf(client);
    switch (effect) {
      case "none":
        return;
      case "hold":
        this.held.set(client, base.turn.nowMs);
        client.outbox.hold();
        // The session's own state ends with the role.
        if (session.state !== "open") client.inbox.end();
        return;
      case "reclaim": {
        const { epoch } = replication.role;
        if (role.leading === undefined) role.forwarding?.reclaim(client, epoch);
        else this.reclaimed(client, role.leading.reclaim(base.sid, session, epoch, session.timeoutMs));
        return;
      }
      case "awaitIndex":
        // mutation: resend-behind-index
        syncs.whenApplied(index, () => this.dispatch([client], () => "applied"));
        return;
      case "resend":
        this.release(client);
    }
  }

  private forgetClosed(): void {
    const closed = new Set([...this.held.keys()].filter(({ state }) => state === "closed"));
    for (const client of closed) this.held.delete(client);
    if (closed.size > 0) this.parts.writes.forgetOf((client) => closed.has(client));
  }

  /** Must be called periodically. */
  tick(): void {
    const { base, role, replication, handshakes } = this.parts;
    const state = role.hasLeader ? "led" : this.isHolding ? "holding" : "idle";
    this.isolation.tick(handshakes.areMovesLogged ? state : "idle");
    if (!this.isHolding) return;
    const { nowMs } = base.turn;
    const { electionMs } = replication.timeouts;
    this.giveUpIfIsolated();
    // mutation: hold-ends
    this.giveUp("no leader was found in time", (client) => {
      const { timeoutMs, tree } = sessionOf(client);
      // Until the reclaim, a new leader knows only the timeout with which the session was created.
      const waitMs = Math.min(
        ELECTIONS_MAX * electionMs,
        TIMEOUT_SHARE * Math.min(timeoutMs, tree?.timeoutMs ?? timeoutMs),
      );
      return nowMs - (this.held.get(client) as number) > waitMs;
    });
  }

  /** Must also be called when a peer's connection has ended. */
  giveUpIfIsolated(): void {
    const { role } = this.parts;
    if (role.isReadOnly || (!role.hasLeader && !this.isolation.isElectionPlausible(ANSWER_SHARE.later)))
      this.giveUp("this server is not part of a quorum now");
  }

  // ── Under the next leader ──────────────────────────────────────────────────────────────────────────────────

  /** The member leads or follows again, and has applied the start of the epoch. */
  reclaim(): void {
    const { base, role } = this.parts;
    const { leading } = role;
    const servesClients = leading === undefined || base.options.ensemble?.leaderServes !== false;
    if (role.isBehind || !servesClients) this.giveUp("its session cannot go on under this leader");
    this.forgetClosed();
    this.dispatch([...this.held.keys()], (client) =>
      sessionOf(client).isLocal ? "leaderFoundForLocal" : "leaderFound",
    );
  }

  /** @param decision - An index behind all of the session's entries, or an error code. */
  reclaimed(client: Client, decision: Decision): void {
    const event = isAccepted(decision) ? "granted" : "refused";
    this.dispatch([client], () => event, "the session has ended or moved", logIndexOf(decision));
  }

  private release(client: Client): void {
    const { connections, syncs, writes } = this.parts;
    this.held.delete(client);
    const open = [...client.waiting].filter((one) => one.isWrite).filter((write) => writes.open.has(write));
    // mutation: resend-writes
    for (const write of Array.from(open)) writes.sendAgain(write);
    // mutation: resend-syncs
    syncs.askAgain(client);
    client.outbox.endHold();
    connections.wakeups.wake(client);
  }
}

/** Whether the log will show the outcome of all that the connection has asked for. */
function canBeHeld(client: Client, nowMs: number): boolean {
  if (client.state !== "open") return false;
  const writes = [...client.waiting].filter((one) => one.isWrite);
  const { isLocal, scope, state } = sessionOf(client);
  // No leader knows a local session, so none can tell its earlier requests from those that are sent again.
  // mutation: local-writes-close
  if (isLocal && (scope === "upgrading" || writes.length > 0)) return false;
  // The requests of a session that others were ending have been discarded.
  if (state !== "open" && writes.at(-1)?.opcode !== OpCode.closeSession) return false;
  // A leader is replaced if no quorum has disk space for its entries. They must not stall the next one too.
  return writes.every(({ opcode, receivedMs }) => opcode !== OpCode.reconfig && nowMs - receivedMs < STALLED_MS);
}

function sessionOf({ session }: Client): ServerSession {
  return session as ServerSession;
}
