/**
 * Gives this member the role that consensus names, and hands each message of another member to the role that it is for. **Invariant**: when
 * a role ends, so does everything that was on its way in it.
 */
import type { RoleState } from "@rookery/consensus";
import type { PeerMessage } from "@rookery/protocol/peer";
import type { Base } from "./base/base.ts";
import type { Proposal } from "./clients/client.ts";
import type { Connections } from "./clients/connections.ts";
import type { InFlight } from "./clients/in-flight.ts";
import type { Handshakes } from "./handshakes.ts";
import type { AutoJoin } from "./roles/auto-join.ts";
import { EarlyMessages } from "./roles/early-messages.ts";
import { Forwarding, type Numbers } from "./roles/forwarding.ts";
import { HandOver } from "./roles/hand-over.ts";
import type { Leaderless } from "./roles/leaderless.ts";
import { Leading } from "./roles/leading.ts";
import type { Role } from "./roles/role.ts";
import type { Syncs } from "./roles/syncs.ts";
import type { Sessions } from "./sessions.ts";
import type { Formats } from "./state/formats.ts";
import type { Membership } from "./state/membership.ts";
import type { Replication } from "./state/replication.ts";
import type { Snapshots } from "./state/snapshots.ts";
import type { Writes } from "./writes.ts";

export class RoleChanges {
  readonly handOver: HandOver;
  /** Resolves when clients are served for the first time. Stays pending if that never happens. */
  readonly firstServing: Promise<void>;
  private markServing: () => void = () => {};
  private readonly early: EarlyMessages;
  private numbers: Numbers = { request: 1, question: 0 };

  constructor(
    private readonly base: Base,
    private readonly role: Role,
    private readonly replication: Replication,
    private readonly membership: Membership,
    private readonly formats: Formats,
    private readonly connections: Connections,
    private readonly syncs: Syncs,
    private readonly sessions: Sessions,
    private readonly handshakes: Handshakes,
    private readonly snapshots: Snapshots,
    private readonly inFlight: InFlight,
    private readonly writes: Writes,
    private readonly autoJoin: AutoJoin,
    private readonly leaderless: Leaderless,
  ) {
    this.handOver = new HandOver(base.runtime, replication);
    this.early = new EarlyMessages(base, replication);
    this.firstServing = new Promise((resolve) => {
      this.markServing = resolve;
    });
  }

  onRole(state: RoleState): void {
    const { base, role } = this;
    base.turn.begin();
    const leads = state.canServe && state.role === "leading";
    const follows = state.canServe && state.role !== "leading";
    const changed =
      (role.leading !== undefined) !== leads || role.forwarding?.leader !== (follows ? state.leader : undefined);
    if (changed) {
      const { phase, epoch, leader } = state;
      base.logger.info({ code: "ROLE_CHANGED", role: state.role, phase, epoch, leader }, "role changed");
      const early = this.early.all;
      this.leave();
      if (leads) this.lead();
      else if (follows) this.follow(leader);
      // mutation: name-leader
      base.peers?.follow?.(follows ? leader : 0);
      if (leads || follows) this.sessions.allKnown();
      if (follows) this.handOver.end();
      if (leads) for (const { from, message } of early) this.onPeerMessage(from, message);
    }
    this.leaderless.onRole(state);
    if (state.canPropose && role.leading !== undefined) {
      role.leading.tellConfiguration();
      role.leading.resume();
    }
    this.snapshots.onRole(state, changed && state.canServe);
    base.turn.end();
    if (!role.hasLeader) return;
    role.servesFromMs = Math.min(role.servesFromMs, base.turn.nowMs);
    this.markServing();
  }

  private lead(): void {
    const { base, role, replication, membership, formats, connections, sessions } = this;
    const { inFlight, writes } = this;
    role.leading = new Leading(
      base,
      replication,
      membership,
      formats,
      connections,
      inFlight,
      sessions.all,
      role,
      writes,
    );
    role.sinceMs = base.runtime.wallMs();
  }

  private follow(leader: number): void {
    const { base, role } = this;
    role.forwarding = new Forwarding(base, this.replication, this.connections, this.inFlight, leader, this.numbers);
    role.sinceMs = base.runtime.wallMs();
  }

  /** This member will never know the outcome of the requests in flight. It closes its clients' connections, which tells the clients so. */
  leave(): void {
    const { role } = this;
    if (role.hasLeader || role.isReadOnly) role.leaderlessSinceMs = this.base.turn.nowMs;
    role.leading?.stop();
    this.numbers = role.forwarding?.stop() ?? this.numbers;
    role.leading = undefined;
    role.forwarding = undefined;
    role.isReadOnly = false;
    role.sinceMs = 0;
    this.early.forget();
    this.inFlight.forget();
    this.writes.forget();
    this.syncs.forget();
    this.connections.dropAll("this server's part in the ensemble changed");
    this.sessions.forgetUncreated();
  }

  onPeerMessage(from: number, message: PeerMessage): void {
    const { leading, forwarding } = this.role;
    this.base.turn.begin();
    switch (message.type) {
      case "forward":
        if (this.base.isStopping) break;
        if (leading !== undefined) leading.forwarded(from, message);
        else this.early.hold(from, message);
        break;
      case "forwardReply":
        if (forwarding?.leader !== from) break;
        if (forwarding.replied(message, this.refused)) break;
        // Answers of the leader were lost, so this member will never know what became of the requests.
        this.leave();
        this.follow(from);
        break;
      case "revalidate":
        if (leading !== undefined) this.handshakes.revalidate(leading, from, message);
        else this.early.hold(from, message);
        break;
      case "revalidateReply":
        if (forwarding?.leader === from) forwarding.revalidated(message.id, message.valid, message.index ?? 0);
        break;
      case "touch":
        leading?.touched(from, message.sessions);
        break;
      default:
        this.snapshots.onMessage(from, message);
    }
    this.base.turn.end();
  }

  private readonly refused = (proposal: Proposal, code: number): void => {
    if (proposal.session === undefined) this.autoJoin.answered(code);
    else this.writes.refused(proposal, code);
  };

  onLinkDown(sid: number): void {
    this.early.forgetFrom(sid);
    this.role.leading?.linkDown(sid);
    this.snapshots.cancel(sid);
  }
}
