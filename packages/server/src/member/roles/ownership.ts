/**
 * Which server may write for each session, as the leader decides it. A connection can outlive a leader
 * (`../failover.ts`), so a move of a session to another server is an entry of the log (K1). A server that catches up
 * with the log thereby learns that its connection is stale.
 *
 * **Invariant**: a session's requests are proposed only after its server has created, resumed or reclaimed it under
 * this leader. So a message for an earlier leader is never proposed.
 */

import { ErrorCode, OpCode } from "@rookery/protocol/client";
import { MOVE } from "@rookery/tree/internal";
import type { ServerSession } from "../clients/client.ts";
import type { Connections } from "../clients/connections.ts";
import type { MemberContext } from "../context.ts";
import type { Replication } from "../replication/replication.ts";
import { mayReclaim, needsMoveEntry } from "../sessions/failover-rules.ts";
import type { Owners } from "../sessions/owners.ts";
import { accepted, type Decision, rejected } from "./decision.ts";
import type { Proposer } from "./proposer.ts";
import type { LeaderTasks } from "./work.ts";

export interface OwnershipParts {
  readonly base: MemberContext;
  readonly replication: Replication;
  readonly connections: Connections;
  readonly syncs: { whenApplied(index: number, then: () => void): void };
}

export class Ownership {
  /** The epoch in which this leader began to serve. */
  private readonly firstEpoch: number;
  /** The moves that wait for the log, each with its callback unless it is void. */
  private readonly moving = new Map<ServerSession, ((isGranted: boolean) => void) | undefined>();
  /** The sessions whose new timeout is on its way to the log, each with the callback of its newest one. */
  private readonly retiming = new Map<ServerSession, () => void>();

  /** @param cancelQueued - Rejects the session's requests that wait in the scheduler. */
  constructor(
    private readonly parts: OwnershipParts,
    private readonly owners: Owners<ServerSession>,
    private readonly proposer: Proposer,
    private readonly tasks: LeaderTasks,
    private readonly cancelQueued: (session: ServerSession) => void,
  ) {
    this.firstEpoch = parts.base.tree.applied.epoch;
  }

  /** Whether the log may have another timeout for the session, which the next leader would take. */
  isNewTimeout(session: ServerSession, timeoutMs: number): boolean {
    // mutation: log-timeout
    return this.isLogged && ((session.tree ?? session).timeoutMs !== timeoutMs || this.retiming.has(session));
  }

  /**
   * Like {@link move}, but `then` also waits until the session's new timeout is committed, since the client relies on
   * it from the answer on. The move itself does not wait, so the newest resume gets the session.
   */
  moveWithTimeout(session: ServerSession, to: number, timeoutMs: number, then: (isGranted: boolean) => void): void {
    const { retiming, owners, parts } = this;
    this.move(session, to, () => {});
    const { generation } = owners.of(session);
    const onApplied = () => {
      if (retiming.get(session) === onApplied) retiming.delete(session);
      then(session.state === "open" && owners.of(session).generation === generation);
    };
    retiming.set(session, onApplied);
    this.tasks.push(() => {
      if (session.state === "open") this.proposer.proposeTimeout(session, timeoutMs);
      parts.syncs.whenApplied(owners.of(session).lastIndex, onApplied);
    });
    this.tasks.resume();
  }

  /** A standalone server has no other server that would have to learn of a move. */
  private get isLogged(): boolean {
    return this.parts.base.options.ensemble !== undefined;
  }

  /**
   * Gives the session to server `to`, where its client has reconnected. `then` is called once its last index
   * covers the move, or with false if the session has moved on or ended before.
   */
  move(session: ServerSession, to: number, then: (isGranted: boolean) => void): void {
    const { base, connections } = this.parts;
    const { isLogged } = this;
    if (to !== base.sid && session.client !== undefined)
      connections.drop(session.client, "the session moved to another server");
    const isQueued = this.moving.has(session);
    this.assign(session, to);
    if (!isLogged) this.owners.logged(session, 0);
    // mutation: log-moves
    if (!isLogged || !needsMoveEntry(this.owners.of(session), to)) {
      then(true);
      return;
    }
    this.moving.set(session, then);
    if (!isQueued) this.tasks.push(() => this.logMove(session));
    this.tasks.resume();
  }

  private logMove(session: ServerSession): void {
    const then = this.moving.get(session);
    this.moving.delete(session);
    if (then === undefined) return;
    const isAlive = session.state === "open";
    if (isAlive) {
      const { high: sessionHigh, low: sessionLow } = session;
      const timeMs = this.parts.base.turn.wallMs;
      this.proposer.proposeInternal({ sessionHigh, sessionLow, xid: 0, timeMs, change: MOVE }, OpCode.ping, session);
      this.owners.logged(session, this.owners.of(session).owner);
    }
    then(isAlive);
  }

  /**
   * Server `from` still has the session's connection, and has applied the start of `epoch` (K4). Returns an index
   * behind all of the session's entries, or an error code.
   */
  reclaim(from: number, session: ServerSession | undefined, epoch: number): Decision {
    if (session?.state !== "open") return rejected(ErrorCode.SESSIONEXPIRED);
    if (!mayReclaim(this.owners.of(session), from, epoch >= this.firstEpoch)) return rejected(ErrorCode.SESSIONMOVED);
    this.assign(session, from);
    this.owners.logged(session, from);
    return accepted(this.owners.of(session).lastIndex);
  }

  private assign(session: ServerSession, owner: number): void {
    this.owners.assign(session, owner);
    // mutation: void-on-reconnect
    this.cancelRequests(session);
  }

  /** What the session has asked for so far is not proposed any more. */
  cancelRequests(session: ServerSession): void {
    this.owners.nextGeneration(session);
    this.cancelQueued(session);
    const then = this.moving.get(session);
    if (then === undefined) return;
    this.moving.set(session, undefined);
    then(false);
  }
}
