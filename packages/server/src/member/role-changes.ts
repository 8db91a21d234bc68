/**
 * Switches this member to the role that the consensus reports, and routes each peer message to the role that handles
 * it.
 * **Invariant**: when a role ends, all its work in flight is dropped. `failover.ts` sends the clients' part again.
 */
import type { RoleState } from "@rookery/consensus";
import type { PeerMessage } from "@rookery/protocol/peer";
import type { Client, Proposal, Sessions } from "./clients/client.ts";
import type { Connections } from "./clients/connections.ts";
import type { InFlight } from "./clients/in-flight-writes.ts";
import type { MemberContext } from "./context.ts";
import type { Failover } from "./failover.ts";
import type { Handshakes } from "./handshakes.ts";
import type { Membership } from "./membership/membership.ts";
import type { Replication } from "./replication/replication.ts";
import type { AutoJoin } from "./roles/auto-join.ts";
import { type Decision, errorCodeOf, isAccepted } from "./roles/decision.ts";
import { EarlyMessages } from "./roles/early-messages.ts";
import { Forwarder, firstNumbersOf, type SequenceNumbers } from "./roles/forwarder.ts";
import { HandOver } from "./roles/hand-over.ts";
import { LeaderRole } from "./roles/leader-role.ts";
import type { Leaderless } from "./roles/leaderless.ts";
import type { Role } from "./roles/role.ts";
import type { SessionReports } from "./roles/session-reports.ts";
import type { Syncs } from "./roles/syncs.ts";
import type { ClusterIdentity } from "./membership/cluster-identity.ts";
import { RECLAIM } from "./sessions/failover-rules.ts";
import type { Snapshots } from "./snapshots/snapshots.ts";
import type { Formats } from "./startup/formats.ts";
import type { Writes } from "./writes.ts";

export interface RoleChangeParts {
  readonly base: MemberContext;
  readonly role: Role;
  readonly replication: Replication;
  readonly membership: Membership;
  readonly identity: ClusterIdentity | undefined;
  readonly formats: Formats;
  readonly connections: Connections;
  readonly syncs: Syncs;
  readonly sessions: Sessions;
  readonly handshakes: Handshakes;
  readonly snapshots: Snapshots;
  readonly inFlight: InFlight;
  readonly writes: Writes;
  readonly autoJoin: AutoJoin;
  readonly leaderless: Leaderless;
  readonly failover: Failover;
  readonly reports: SessionReports;
  readonly bootId: number;
}

export class RoleChanges {
  readonly handOver: HandOver;
  /** Resolves when clients are served for the first time. Stays pending if that never happens. */
  readonly firstServing: Promise<void>;
  private markServing: () => void = () => {};
  private readonly early: EarlyMessages;
  private numbers: SequenceNumbers;

  constructor(private readonly parts: RoleChangeParts) {
    const { base, replication } = parts;
    this.numbers = firstNumbersOf(parts.bootId);
    this.handOver = new HandOver(base.runtime, replication);
    this.early = new EarlyMessages(base, replication);
    this.firstServing = new Promise((resolve) => {
      this.markServing = resolve;
    });
  }

  onRole(state: RoleState): void {
    const { base, role } = this.parts;
    base.turn.begin();
    const mayServe = state.canServe && this.parts.formats.onCaughtUp(state.leader);
    const leads = mayServe && state.role === "leading";
    const follows = mayServe && state.role !== "leading";
    // A server that has found a leader may take long to catch up, and its readers should go to the others meanwhile.
    // mutation: read-only-ends-with-search
    const endsReadOnly = role.isReadOnly && state.role !== "looking";
    const changed =
      endsReadOnly ||
      (role.leading !== undefined) !== leads ||
      role.forwarding?.leader !== (follows ? state.leader : undefined);
    if (changed) {
      const { phase, epoch, leader } = state;
      base.logger.info({ code: "ROLE_CHANGED", role: state.role, phase, epoch, leader }, "role changed");
      const early = this.early.all;
      this.leave();
      if (leads) this.lead();
      else if (follows) this.follow(leader);
      // mutation: name-leader
      base.peers?.follow?.(follows ? leader : 0);
      if (leads || follows) {
        this.parts.sessions.allKnown();
        this.parts.failover.reclaim();
      }
      if (follows) this.handOver.end();
      if (leads) {
        for (const { from, message } of early) this.onPeerMessage(from, message);
      }
    }
    this.parts.leaderless.onRole(state);
    if (state.canPropose && role.leading !== undefined) {
      role.leading.announcements.announce();
      role.leading.leaseLength.logWhenDue();
      role.leading.resume();
    }
    this.parts.snapshots.onRole(state, changed && state.canServe);
    base.turn.end();
    if (!role.hasLeader) return;
    base.isFilling = false;
    role.servesFromMs = Math.min(role.servesFromMs, base.turn.nowMs);
    this.markServing();
  }

  private lead(): void {
    const { base, role } = this.parts;
    role.leading = new LeaderRole(this.parts);
    role.sinceMs = base.runtime.wallMs();
  }

  private follow(leader: number): void {
    const { base, role } = this.parts;
    role.forwarding = new Forwarder(base, this.parts.replication, this.parts.inFlight, leader, this.numbers);
    this.parts.reports.report();
    role.sinceMs = base.runtime.wallMs();
  }

  /** Ends the current role. The clients' connections are held until there is a leader again, or closed. */
  leave(): void {
    const { role } = this.parts;
    if (role.hasLeader || role.isReadOnly) role.leaderlessSinceMs = this.parts.base.turn.nowMs;
    role.leading?.stop();
    this.parts.replication.leases.forgetLapse();
    this.numbers = role.forwarding?.stop() ?? this.numbers;
    role.leading = undefined;
    role.forwarding = undefined;
    // mutation: leave-read-only
    role.isReadOnly = false;
    role.sinceMs = 0;
    this.early.forget();
    this.parts.failover.hold();
    this.parts.inFlight.endRole();
    this.parts.writes.forget();
    this.parts.syncs.forget();
    this.parts.sessions.endRole(({ outbox }) => outbox.isHeld);
  }

  onPeerMessage(from: number, message: PeerMessage): void {
    // Quotas are checked against the applied state, which must have the writes that the client has seen acknowledged.
    // mutation: quota-after-local-commit
    if (message.type === "forward" && this.parts.base.options.enforceQuota) this.parts.replication.catchUpWith(from);
    const { leading, forwarding } = this.parts.role;
    this.parts.base.turn.begin();
    switch (message.type) {
      case "forward":
        if (this.parts.base.isStopping) break;
        if (leading !== undefined) leading.forwarded(from, message);
        else this.early.hold(from, message);
        break;
      case "forwardReply":
        if (forwarding?.leader !== from) break;
        if (forwarding.replied(message, this.answered)) break;
        // Answers of the leader were lost, so this member will never know what became of the requests.
        this.leave();
        this.parts.failover.giveUp("answers of the leader were lost");
        this.follow(from);
        break;
      case "revalidate":
        if (leading !== undefined) this.parts.handshakes.revalidate(leading, from, message);
        else this.early.hold(from, message);
        break;
      case "revalidateReply":
        if (forwarding?.leader === from) forwarding.revalidated(message.id, message.valid, message.index ?? 0);
        break;
      case "touch":
        this.parts.reports.onTouch(from, message);
        leading?.expiry.touched(from, message);
        break;
      default:
        this.parts.snapshots.onMessage(from, message);
    }
    this.parts.base.turn.end();
  }

  private readonly answered = (proposal: Proposal, decision: Decision): void => {
    if (proposal.opcode === RECLAIM) this.parts.failover.reclaimed(proposal.client as Client, decision);
    else if (proposal.session === undefined) this.parts.autoJoin.answered(errorCodeOf(decision));
    else if (isAccepted(decision)) this.parts.writes.missed(proposal);
    else this.parts.writes.refused(proposal, errorCodeOf(decision));
  };

  onLinkDown(sid: number): void {
    const { forwarding } = this.parts.role;
    // The role ends in the next turn. A new connection may be there before, and must not carry the writes behind those
    // that are lost.
    // mutation: stop-forwarding-at-link-loss
    if (forwarding?.leader === sid) forwarding.stop();
    this.early.forgetFrom(sid);
    this.parts.role.leading?.linkDown(sid);
    this.parts.snapshots.cancel(sid);
    this.parts.failover.giveUpIfIsolated();
  }
}
