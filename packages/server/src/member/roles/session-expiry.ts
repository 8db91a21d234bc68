/**
 * Ends the sessions that no server has heard for their timeout. Only the leader does that. `../sessions/expiry-rule.ts`
 * has the rule, and why it is safe.
 *
 * **Invariant**: only a client's own bytes renew a session. A client that has stopped loses its session within two
 * session timeouts, two election timeouts, a heartbeat and a tick, whatever its server does. Reports that are late
 * while heartbeats pass add two election timeouts and a tick, until the server's lease is no longer renewed.
 */

import { Membership } from "@rookery/consensus/internal";
import { OpCode } from "@rookery/protocol/client";
import type { Timer } from "../../runtime-interfaces.ts";
import { proposalOf, type ServerSession, type Sessions } from "../clients/client.ts";
import type { MemberContext } from "../context.ts";
import type { Touch } from "../replication/leases.ts";
import { onAnyClock } from "../replication/peer-lease.ts";
import type { Replication } from "../replication/replication.ts";
import type { SessionClock } from "../sessions/expiry-queue.ts";
import { reportExpiry } from "../sessions/expiry-report.ts";
import { earliestExpiryMs, TRUSTED_SHARE } from "../sessions/expiry-rule.ts";
import type { Owners } from "../sessions/owners.ts";
import type { Proposer } from "./proposer.ts";
import type { LeaderTasks } from "./work.ts";

/** How many sessions may end in one event-loop iteration. */
const EXPIRIES_PER_ITERATION = 256;

export interface ExpiryParts {
  readonly base: MemberContext;
  readonly replication: Replication;
  readonly sessions: Sessions;
  readonly role: { readonly isBehind: boolean };
}

/** The parts of the leader that expiry uses. */
interface Leader extends LeaderTasks {
  readonly owners: Owners<ServerSession>;
  readonly proposer: Proposer;
  readonly ownership: { cancelRequests(session: ServerSession): void };
}

export class SessionExpiry {
  private readonly base: MemberContext;
  private readonly replication: Replication;
  private readonly sessions: Sessions;
  private readonly role: ExpiryParts["role"];
  private readonly beganMs: number;
  /** The voters that have elected this leader. Those of a later reconfig know nothing of earlier leaders. */
  private readonly electors: Membership;
  /** When the servers that follow this leader last had contact in an earlier epoch. */
  private readonly contactsMs = new Map<number, number>();
  /** The sessions that a server may answer under an earlier leader. It knows no others. */
  private readonly inherited: WeakSet<ServerSession>;
  /** The longest lease when this leader began. Once it has logged a shorter one, clients still trust earlier answers. */
  private readonly inheritedLeaseMs: number;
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
    this.beganMs = turn.nowMs;
    this.electors = new Membership([...replication.core.outgoing, ...replication.core.configurations]);
    this.contactsMs.set(base.sid, replication.contact.outside(replication.role.epoch));
    this.inherited = new WeakSet(base.options.ensemble === undefined ? [] : sessions.all.values());
    this.inheritedLeaseMs = replication.leases.longestMs;
    this.timer = runtime.every(checkMs, () => turn.run(() => this.expire()));
  }

  stop(): void {
    this.timer?.stop();
    this.timer = undefined;
  }

  /** Another member reports which of its clients it has heard. */
  touched(from: number, { sessions: ids, ages, sentAt, electionTimeoutMs, earlierEpochAgoMs }: Touch): void {
    const { nowMs } = this.base.turn;
    const { owners } = this.leader;
    const follows = electionTimeoutMs !== undefined && this.replication.core.learners.get(from)?.active === true;
    if (follows && earlierEpochAgoMs !== undefined && !this.contactsMs.has(from))
      this.contactsMs.set(from, nowMs - earlierEpochAgoMs);
    const sentMs = this.replication.leases.of(from)?.latestSentMs(sentAt, nowMs) ?? nowMs;
    const idsView = Buffer.from(ids.buffer, ids.byteOffset, ids.length);
    const agesView = ages && Buffer.from(ages.buffer, ages.byteOffset, ages.length);
    for (let at = 0; 8 * at < ids.length; at++) {
      const session = this.sessions.all.get(idsView.readBigInt64BE(8 * at));
      if (session === undefined) continue;
      // mutation: report-has-ages
      const heardMs = sentMs - (agesView?.readUInt32BE(4 * at) ?? 0);
      this.sessions.heard(session, heardMs);
      if (owners.of(session).owner === 0) owners.assign(session, from);
      else owners.heard(session, from, heardMs);
    }
  }

  /**
   * Whether a session may be resumed without asking a quorum. Another leader may have been elected since the quorum was
   * last heard, and would not know of the answer.
   */
  mayResumeAtOnce(timeoutMs: number): boolean {
    const { nowMs, lacksLease } = this.base.turn;
    return !lacksLease && nowMs - this.replication.core.quorumHeardAt(nowMs) < (1 - TRUSTED_SHARE) * timeoutMs;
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
    const due = this.clock.expire(this.base.turn.nowMs, EXPIRIES_PER_ITERATION);
    if (due.length === EXPIRIES_PER_ITERATION) this.base.turn.runNext(this.expireMore);
    if (due.length === 0) return;
    const { earlierLeasesEndMs } = this;
    for (const session of due) this.leader.push(() => this.expireIfSilent(session, earlierLeasesEndMs));
    this.leader.resume();
  }

  /** Checks again, since the session may have been touched while this waited in the scheduler. */
  private expireIfSilent(session: ServerSession, earlierLeasesEndMs: number): void {
    const { turn, engine } = this.base;
    if (session.state !== "open") return;
    const leasesEndMs = this.inherited.has(session) ? earlierLeasesEndMs : Number.NEGATIVE_INFINITY;
    const earliestMs = earliestExpiryMs(session, this.leader.owners.of(session).holders, leasesEndMs);
    // mutation: expiry-waits-for-follower
    const isHeard = turn.nowMs < earliestMs || this.clock.dueOf(session) > turn.nowMs;
    if (isHeard || this.role.isBehind || engine.space === "none") {
      this.sessions.postpone(session);
      return;
    }
    reportExpiry(this.base, session);
    this.leader.ownership.cancelRequests(session);
    this.leader.proposer.decideCommand(proposalOf(undefined, session, 0, OpCode.closeSession, turn.nowMs), 0);
  }

  private readonly expireMore = () => {
    if (this.timer !== undefined) this.expire();
  };

  /**
   * No server answers clients under an earlier leader after this time. Every quorum of that leader had a server of any
   * quorum of this one, and its leases end two lengths after its last contact with a quorum. That holds also
   * if all members follow this leader, since a guest or a removed server may have such a lease.
   */
  private get earlierLeasesEndMs(): number {
    const { contactsMs, beganMs } = this;
    const agoMs = this.electors.quorumIndex((sid) => Math.max(0, beganMs - (contactsMs.get(sid) ?? beganMs)));
    // mutation: inherited-lease-counts
    const leaseMs = Math.max(this.inheritedLeaseMs, this.replication.leases.longestMs);
    return beganMs - agoMs + onAnyClock(2 * leaseMs);
  }
}
