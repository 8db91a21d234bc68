/**
 * Automatic membership, if `autoJoin` is set. A server that is not a member follows the leader, and then asks to be
 * added. The leader removes it after a long absence. The servers in the leader's own lines are never removed: an
 * ensemble that lost most of its servers for an hour must find them again.
 */
import { ErrorCode, JuteWriter, OpCode } from "@rookery/protocol/client";
import { reconfigRequest } from "@rookery/protocol/internal";
import { linesOf } from "../../ensemble/ensemble-text.ts";
import { DEFAULT_OPTIONS, type EnsembleMember, type ServerOptions } from "../../options.ts";
import { proposalOf } from "../clients/client.ts";
import type { MemberContext } from "../context.ts";
import type { Membership } from "../membership/membership.ts";
import type { Replication } from "../replication/replication.ts";
import type { Forwarder } from "./forwarder.ts";
import type { LeaderRole } from "./leader-role.ts";
import type { Role } from "./role.ts";

/** The interval between join requests, and between checks for absent servers, in milliseconds. */
const CHECK_MS = 1000;

export class AutoJoin {
  private checkedMs = 0;
  /** The leader has confirmed this server's membership. It is asked again only when it may have removed this server. */
  private isMember = false;
  /** Whether the members included this server at the last check. */
  private wasListed = true;
  /** Since when each removable server has been absent, as this leader sees it. */
  private readonly absentSinceMs = new Map<number, number>();

  constructor(
    private readonly base: MemberContext,
    private readonly role: Role,
    private readonly replication: Replication,
    private readonly membership: Membership,
  ) {}

  private get leaveMs(): number {
    return this.base.options.autoLeaveMs ?? DEFAULT_OPTIONS.autoLeaveMs;
  }

  /** Must be called periodically. */
  tick(): void {
    const { options } = this.base;
    const { leading, forwarding, isBehind, leaderlessSinceMs } = this.role;
    const { nowMs } = this.base.turn;
    if (options.autoJoin !== true || options.ensemble === undefined || nowMs - this.checkedMs < CHECK_MS) return;
    this.checkedMs = nowMs;
    // mutation: notice-removal
    this.noteRemoval(options.ensemble.sid);
    if (leading !== undefined) {
      leading.reserve("autoLeave", () => this.removeAbsent(leading));
      return;
    }
    this.absentSinceMs.clear();
    if (forwarding === undefined) this.isMember &&= nowMs - leaderlessSinceMs < this.leaveMs;
    else if (!this.isMember && !isBehind) this.ask(forwarding);
  }

  /**
   * A server that was paused does not notice its own absence, and learns of its removal from the log. A server that a
   * client has removed does not rejoin.
   */
  private noteRemoval(self: number): void {
    const { membership } = this;
    const isNamed = membership.ensemble?.members.some(({ sid }) => sid === self) === true;
    if (this.wasListed && !isNamed && !membership.isChangedByClient) this.isMember = false;
    this.wasListed = isNamed;
  }

  private ask(forwarding: Forwarder): void {
    const { ensemble } = this.base.options;
    const own = ensemble?.members.find(({ sid }) => sid === ensemble.sid);
    if (own === undefined) return;
    const [line = ""] = linesOf([withClientAddress(own, this.base.options)]).split("\n");
    const out = new JuteWriter();
    reconfigRequest.encode(out, { joiningServers: line, leavingServers: null, newMembers: null, curConfigId: -1n });
    const proposal = proposalOf(undefined, undefined, 0, OpCode.reconfig, this.base.turn.nowMs);
    forwarding.write(proposal, NO_SESSION, [], Buffer.from(out.take()));
  }

  /** The leader has answered the request. */
  answered(code: number): void {
    this.isMember = code === ErrorCode.NODEEXISTS;
  }

  private removeAbsent(leading: LeaderRole): void {
    const { options, logger } = this.base;
    const { nowMs } = this.base.turn;
    const { learners } = this.replication.core;
    const members = this.membership.ensemble?.members ?? [];
    // A server that is added again gets the full timeout again.
    for (const sid of this.absentSinceMs.keys()) {
      if (!members.some((member) => member.sid === sid)) this.absentSinceMs.delete(sid);
    }
    for (const { sid } of members) {
      // mutation: lines-stay
      const stays = options.ensemble?.members.some((member) => member.sid === sid) ?? true;
      if (stays || learners.get(sid)?.active === true) {
        this.absentSinceMs.delete(sid);
        continue;
      }
      const sinceMs = this.absentSinceMs.get(sid) ?? nowMs;
      this.absentSinceMs.set(sid, sinceMs);
      // mutation: leave-late
      if (
        nowMs - sinceMs < this.leaveMs ||
        leading.proposer.changeMembers({ leavingServers: `${sid}` }) !== ErrorCode.OK
      )
        continue;
      logger.info(
        { code: "SERVER_AUTO_REMOVED", server: sid, awayMs: nowMs - sinceMs },
        "removing a server that has been down for too long (autoLeave)",
      );
      return;
    }
  }
}

/**
 * Completes a line with the address where the server listens for clients. A server also listens where its line says, so
 * the line must not name more addresses than the settings do.
 */
function withClientAddress(own: EnsembleMember, options: ServerOptions): EnsembleMember {
  const { clientPort, clientPortAddress, secureClientPort, secureClientPortAddress = clientPortAddress } = options;
  const hostOf = (address: string) => (address === "*" ? undefined : address);
  if (own.clientPort !== undefined) return own;
  if (clientPort >= 0) return { ...own, clientPort, clientHost: hostOf(clientPortAddress) };
  if (own.secureClientPort !== undefined || secureClientPort === undefined) return own;
  return { ...own, secureClientPort, secureClientHost: hostOf(secureClientPortAddress) };
}

/** A server's own join request has no session. */
const NO_SESSION = { high: 0, low: 0 };
