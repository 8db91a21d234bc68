/**
 * Keeps clients connected while this member has no leader. The rules K1 to K6 are those of the model
 * (`packages/consensus/spec/sessions.pml`).
 *
 * 1. The connections are held: nothing is dispatched, and nothing is sent. So a client's own timeout protects its
 *    locks.
 * 2. Writes in flight may still be in the log. Their entries are recognised by the session, in order (K3).
 * 3. Under the next leader, this member reclaims each session (K4). The leader then proposes none of its earlier
 *    requests, and names an index behind all that are in the log.
 * 4. Once that index is applied, the other writes are sent again, and the connection goes on (K5).
 *
 * **Invariant**: no connection is held once the log has shown that its session was resumed on another server (K2). So
 * a stale connection is never reclaimed. Where this member cannot know, it closes the connection (K6).
 */
import { OpCode } from "@rookery/protocol/client";
import { sessionIdOf, type Transaction } from "@rookery/tree";
import type { MemberContext } from "./base/context.ts";
import type { Client, Proposal, ServerSession } from "./clients/client.ts";
import type { Connections } from "./clients/connections.ts";
import type { InFlight } from "./clients/in-flight.ts";
import { Isolation } from "./roles/isolation.ts";
import { isMove, OWNERSHIP_SINCE_FORMAT } from "./roles/ownership.ts";
import type { Role } from "./roles/role.ts";
import type { Syncs } from "./roles/syncs.ts";
import type { Sessions } from "./sessions.ts";
import { STALLED_MS } from "./state/log-space.ts";
import type { Replication } from "./state/replication.ts";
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
  readonly inFlight: InFlight;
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

  /** The member has lost its leader. Must be called before the writes in flight are forgotten. */
  hold(): void {
    const { base, replication, connections, inFlight } = this.parts;
    // Another leader may give their indexes to other entries.
    for (const proposal of inFlight.proposed) Object.assign(proposal, { index: 0, transaction: undefined });
    const mayWait = !replication.installing && !this.isolation.lastsFor(ANSWER_SHARE.atLoss);
    connections.dropAll(
      "this server's part in the ensemble changed",
      (client) => !mayWait || !canBeHeld(client, base.turn.nowMs),
    );
    for (const client of connections.clients) {
      if (client.state !== "open" || this.held.has(client)) continue;
      this.held.set(client, base.turn.nowMs);
      client.outbox.isHeld = true;
      // The session's own flag ends with the role.
      client.inbox.isEnding ||= client.session?.closing === true;
    }
  }

  /** Closes the held connections. Their clients learn of a connection loss. */
  giveUp(reason: string, isAffected: (client: Client) => boolean = () => true): void {
    if (!this.isHolding) return;
    this.parts.connections.dropAll(reason, (client) => this.held.has(client) && isAffected(client));
    this.forgetClosed();
  }

  private forgetClosed(): void {
    const closed = new Set([...this.held.keys()].filter(({ state }) => state === "closed"));
    for (const client of closed) this.held.delete(client);
    if (closed.size > 0) this.parts.writes.forgetOf((client) => closed.has(client));
  }

  /** Must be called periodically. */
  tick(): void {
    const { base, role, replication, handshakes } = this.parts;
    this.isolation.tick(handshakes.areMovesLogged && (role.hasLeader || this.isHolding));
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
    if (role.isReadOnly || (!role.hasLeader && this.isolation.lastsFor(ANSWER_SHARE.later)))
      this.giveUp("this server is not part of a quorum now");
  }

  /** Called before an entry is applied that no write in flight claims. If it is a held write, that claims it now. */
  recognise(index: number, transaction: Transaction): void {
    const client = this.parts.sessions.all.get(sessionIdOf(transaction))?.client;
    if (client === undefined || !this.held.has(client) || isMove(transaction)) return;
    const [write] = undecidedWritesOf(client);
    const isClose = transaction.change.type === "closeSession";
    if (write?.xid !== transaction.xid || isClose !== (write.opcode === OpCode.closeSession)) {
      this.parts.connections.drop(client, "the log has an entry for its session that it did not ask for");
      return;
    }
    write.index = index;
    this.parts.inFlight.proposed.unshift(write);
  }

  // ── Under the next leader ──────────────────────────────────────────────────────────────────────────────────

  /** The member leads or follows again, and has applied the start of the epoch. */
  reclaim(): void {
    const { base, role, replication } = this.parts;
    const { leading, forwarding } = role;
    const format = forwarding && (base.peers?.formatOf?.(forwarding.leader) ?? 0);
    const servesClients = leading === undefined || base.options.ensemble?.leaderServes !== false;
    if (role.isBehind || !servesClients || (format ?? OWNERSHIP_SINCE_FORMAT) < OWNERSHIP_SINCE_FORMAT)
      this.giveUp("its session cannot go on under this leader");
    const { epoch } = replication.role;
    this.forgetClosed();
    for (const client of this.held.keys()) {
      const session = sessionOf(client);
      if (session.local) this.release(client);
      else if (leading === undefined) forwarding?.reclaim(client, epoch);
      else this.reclaimed(client, leading.reclaim(base.sid, session, epoch, session.timeoutMs));
    }
  }

  /** @param outcome - An index behind all of the session's entries, or an error code. */
  reclaimed(client: Client, outcome: number): void {
    if (outcome <= 0) {
      this.parts.connections.drop(client, "the session has ended or moved");
      return;
    }
    // mutation: resend-behind-index
    this.parts.syncs.whenApplied(outcome, () => this.release(client));
  }

  private release(client: Client): void {
    const { base, connections, syncs, writes } = this.parts;
    if (client.state === "closed") return;
    this.held.delete(client);
    // mutation: resend-writes
    for (const write of [...undecidedWritesOf(client)]) writes.sendAgain(write);
    // mutation: resend-syncs
    syncs.askAgain(client);
    client.outbox.isHeld = false;
    connections.liveness.heard(client, base.turn.nowMs);
    connections.wakeups.wake(client);
  }
}

/** Whether the log will show the outcome of all that the connection has asked for, and any move of its session. */
function canBeHeld(client: Client, nowMs: number): boolean {
  if (client.state !== "open" || !client.tenure.isLogged) return false;
  const writes = [...client.waiting].filter((one) => one.isWrite);
  const { local, upgrading, closing } = sessionOf(client);
  // No leader knows a local session, so none can tell its earlier requests from those that are sent again.
  // mutation: local-writes-close
  if (local && (upgrading || writes.length > 0)) return false;
  // The requests of a session that others were ending have been discarded.
  if (closing && writes.at(-1)?.opcode !== OpCode.closeSession) return false;
  // A leader is replaced if no quorum has disk space for its entries. They must not stall the next one too.
  return writes.every(({ opcode, receivedMs }) => opcode !== OpCode.reconfig && nowMs - receivedMs < STALLED_MS);
}

function* undecidedWritesOf({ waiting }: Client): Generator<Proposal> {
  for (const one of waiting) if (one.isWrite && one.index === 0) yield one;
}

function sessionOf({ session }: Client): ServerSession {
  return session as ServerSession;
}
