/**
 * The leader's part of a reconfig: the checks in ZooKeeper's order, and the beginning of the change. The client is
 * answered when the joint configuration has ended. Until then, this leader decides nothing else. Source: ZooKeeper
 * HEAD, PrepRequestProcessor; specification §4.14.
 */

import type { MayReconfigure } from "@rookery/consensus";
import { ErrorCode, type JuteReader, ProtocolError, type ReconfigRequest } from "@rookery/protocol/client";
import { reconfigRequest } from "@rookery/protocol/internal";
import type { Preparer, Requester } from "@rookery/tree";
import { CONFIG_PATH, STAT } from "@rookery/tree/internal";
import { changed } from "../../ensemble/change.ts";
import { dataOf } from "../../ensemble/config-entry-payload.ts";
import type { Proposal } from "../clients/client.ts";
import type { MemberContext } from "../context.ts";
import type { ClusterIdentity } from "../membership/cluster-identity.ts";
import type { Membership } from "../membership/membership.ts";
import type { Replication } from "../replication/replication.ts";
import { configurationOf } from "../startup/boot.ts";

/** The error code and the reason for each refusal of the consensus. */
const REFUSALS: Readonly<Record<Exclude<MayReconfigure, "yes">, readonly [number, string]>> = {
  notLeader: [ErrorCode.RECONFIGINPROGRESS, "the leader is changing"],
  inProgress: [ErrorCode.RECONFIGINPROGRESS, "an earlier change has not ended"],
  later: [ErrorCode.RECONFIGINPROGRESS, "the leader cannot begin a change yet; try again"],
  noQuorum: [ErrorCode.NEWCONFIGNOQUORUM, "too few of the new voters are in line"],
};

export class Reconfigurer {
  /** The request whose change has begun. */
  private begun: Proposal | undefined;

  constructor(
    private readonly base: MemberContext,
    private readonly replication: Replication,
    private readonly membership: Membership,
    private readonly identity: Pick<ClusterIdentity, "objectionTo"> | undefined,
  ) {}

  /** Whether a change is under way that this leader has begun. */
  get isUnderWay(): boolean {
    return this.begun !== undefined && this.base.tree.applied.index < this.begun.index;
  }

  /**
   * Begins the change, and gives the proposal the index of the entry that completes it. Returns an error code if the
   * change is rejected.
   * @param input - Positioned at the request's record.
   */
  begin(proposal: Proposal, input: JuteReader, who: Requester, preparer: Preparer, timeMs: number): number {
    if (!this.base.options.reconfigEnabled) return ErrorCode.RECONFIGDISABLED;
    return this.change(proposal, requestIn(input), who, () => preparer.mayReconfigure(who), timeMs);
  }

  /**
   * Like {@link begin}, for a change that may have no client. Such a change needs neither `reconfigEnabled` nor an ACL.
   */
  change(
    proposal: Proposal,
    request: ReconfigRequest | undefined,
    { sessionHigh, sessionLow }: Omit<Requester, "identities">,
    isPermitted: () => boolean,
    timeMs: number,
  ): number {
    const { membership, replication } = this;
    const refuse = (code: number, reason: string) => {
      // The reply has no place for a reason, so an operator needs it at the default log level. Other clients must not
      // fill the log, and the server's own attempts are repeated.
      const level = (sessionHigh !== 0 || sessionLow !== 0) && isPermitted() ? "warn" : "info";
      this.base.logger[level]({ code: "RECONFIG_REJECTED", errorCode: code, reason }, "reconfiguration rejected");
      return code;
    };
    const { ensemble, version } = membership;
    if (ensemble === undefined) return ErrorCode.UNIMPLEMENTED;
    if (replication.core.configurations.length > 1) return refuse(...REFUSALS.inProgress);
    if (request === undefined) return ErrorCode.MARSHALLINGERROR;
    if (!this.isCurrent(request.curConfigId)) return refuse(ErrorCode.BADVERSION, `the version is ${version}`);
    const members = changed(membership.current, request, ensemble.standaloneEnabled === false ? 1 : 2);
    if (typeof members === "string") return refuse(ErrorCode.BADARGUMENTS, members);
    // Once the change has begun, it needs a quorum of the new members to complete. So check first that none of them
    // would be rejected.
    const rejection = membership.rejectionReason(members);
    if (rejection !== undefined) return refuse(ErrorCode.BADARGUMENTS, rejection);
    const outgrown = this.identity?.objectionTo(members);
    // mutation: reconfig-keeps-lines-a-quorum
    if (outgrown !== undefined) return refuse(ErrorCode.BADARGUMENTS, outgrown);
    const { members: specs } = configurationOf(members);
    const may = replication.mayReconfigure(specs);
    if (may !== "yes") return refuse(...REFUSALS[may]);
    if (!isPermitted()) return ErrorCode.NOAUTH;
    const data = dataOf(members, { sessionHigh, sessionLow, xid: proposal.xid, timeMs }, membership.vacatedBy(members));
    const result = replication.reconfigure({ members: specs, data });
    if (!result.accepted) return refuse(...REFUSALS[result.reason]);
    // Nothing else is proposed meanwhile, so the entry that ends the change is the next one.
    proposal.index = result.entry.index + 1;
    this.begun = proposal;
    return ErrorCode.OK;
  }

  /**
   * Whether a reconfig's condition names the present members: by their version, or by the mzxid of /zookeeper/config.
   * On ZooKeeper the two are equal, so clients pass either. Here they differ when a leader has published the members by
   * an ordinary write. Each reconfig changes both.
   */
  private isCurrent(condition: bigint): boolean {
    if (condition === -1n || BigInt.asUintN(64, condition) === BigInt(`0x${this.membership.version}`)) return true;
    const node = this.base.tree.find(CONFIG_PATH);
    return condition === node?.wire.readBigInt64BE(node.stat + STAT.mzxid);
  }
}

/** The request's record, or undefined if it is malformed. */
export function requestIn(input: JuteReader): ReconfigRequest | undefined {
  try {
    return reconfigRequest.decode(input);
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}
