/** Ends the sessions that no server has heard for their timeout. Only the leader does that. */
import { OpCode } from "@rookery/protocol/client";
import type { MemberContext } from "../base/context.ts";
import type { Timer } from "../base/ports.ts";
import { proposalOf, type ServerSession, type Sessions } from "../clients/client.ts";
import type { SessionClock } from "../sessions/clock.ts";
import type { Owners } from "../sessions/owners.ts";
import type { Replication } from "../state/replication.ts";
import type { Proposer } from "./proposer.ts";
import type { Chores } from "./work.ts";

/** How many sessions may end in one event-loop iteration. */
const EXPIRED_AT_ONCE = 256;

export interface ExpiryParts {
  readonly base: MemberContext;
  readonly replication: Replication;
  readonly sessions: Sessions;
  readonly role: { readonly isBehind: boolean };
}

/** The parts of the leader that expiry uses. */
interface Leader extends Chores {
  readonly owners: Owners<ServerSession>;
  readonly proposer: Proposer;
  readonly ownership: { voidRequests(session: ServerSession): void };
}

export class SessionExpiry {
  private readonly base: MemberContext;
  private readonly replication: Replication;
  private readonly sessions: Sessions;
  private readonly role: ExpiryParts["role"];
  private timer: Timer | undefined;

  constructor(
    { base, replication, sessions, role }: ExpiryParts,
    private readonly clock: SessionClock<ServerSession>,
    private readonly leader: Leader,
  ) {
    this.base = base;
    this.replication = replication;
    this.sessions = sessions;
    this.role = role;
    const { runtime, turn, checkMs } = base;
    this.timer = runtime.every(checkMs, () => turn.run(() => this.expire()));
  }

  stop(): void {
    this.timer?.stop();
    this.timer = undefined;
  }

  /**
   * A member's connection has ended, and its last session touches may be lost. It may have answered its clients until
   * now, so their sessions are touched now (I14).
   */
  linkDown(sid: number): void {
    const nowMs = this.base.runtime.monotonicMs();
    for (const session of this.leader.owners.ownedBy(sid)) this.sessions.heard(session, nowMs);
  }

  /** Another member reports which of its clients it has heard. `ids` has eight bytes per session. */
  touched(from: number, ids: Uint8Array): void {
    const view = Buffer.from(ids.buffer, ids.byteOffset, ids.length);
    for (let at = 0; at + 8 <= view.length; at += 8) {
      const session = this.sessions.all.get(view.readBigInt64BE(at));
      if (session === undefined) continue;
      this.sessions.heard(session, this.base.turn.nowMs);
      if (this.leader.owners.of(session).owner === 0) this.leader.owners.assign(session, from);
    }
  }

  private expire(): void {
    // A leader that is behind refuses clients, and may be their only server. The session clock treats that time as a
    // pause.
    // mutation: pause-expiry
    if (this.role.isBehind) return;
    // A session cannot expire while the disk has no space for its close. The next check tries again.
    if (this.base.engine.space === "none") {
      this.clock.advance(this.base.turn.nowMs);
      return;
    }
    const due = this.clock.expire(this.base.turn.nowMs, EXPIRED_AT_ONCE);
    if (due.length === EXPIRED_AT_ONCE) this.base.turn.runNext(this.expireMore);
    for (const session of due) this.leader.push(() => this.expireIfSilent(session));
    if (due.length > 0) this.leader.resume();
  }

  /** Checks again, since the session may have been touched while this waited in the scheduler. */
  private expireIfSilent(session: ServerSession): void {
    const { turn, stats, logger, engine } = this.base;
    if (session.state !== "open") return;
    // mutation: expiry-waits-for-follower
    const isHeard = this.mayBeHeard(session) || this.clock.dueOf(session) > turn.nowMs;
    if (isHeard || this.role.isBehind || engine.space === "none") {
      this.sessions.retime(session, session.timeoutMs);
      return;
    }
    stats.metrics.stale_sessions_expired++;
    logger.info(
      { code: "SESSION_EXPIRED", session: session.id.toString(16), timeoutMs: session.timeoutMs },
      "session expired",
    );
    this.leader.ownership.voidRequests(session);
    this.leader.proposer.decideCommand(proposalOf(undefined, session, 0, OpCode.closeSession, turn.nowMs), 0);
  }

  private readonly expireMore = () => {
    if (this.timer !== undefined) this.expire();
  };

  /**
   * True while the follower that holds this session may still be answering its client, though the leader hears nothing
   * from that follower over a connection that is up. The leader stops sending to such a follower (§6.1 of the consensus
   * design). The follower stops answering only after it has missed the leader for an election timeout. Until then the
   * session counts as heard.
   */
  private mayBeHeard(session: ServerSession): boolean {
    const { replication } = this;
    const { nowMs } = this.base.turn;
    const { owner } = this.leader.owners.of(session);
    if (owner === 0 || owner === this.base.sid) return false;
    const { electionMs, heartbeatMs } = replication.timeouts;
    const server = replication.core.learners.get(owner);
    if (server === undefined || !(server.active || server.silent) || nowMs - server.ackAt < 2 * heartbeatMs)
      return false;
    this.sessions.heard(session, Math.min(nowMs, server.ackAt + 2 * electionMs + heartbeatMs));
    return this.clock.dueOf(session) > nowMs;
  }
}
