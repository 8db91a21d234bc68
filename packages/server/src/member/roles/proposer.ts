/**
 * Decides one request at the leader, and proposes the resulting transaction. `leader-role.ts` chooses which request is
 * next.
 */

import { ErrorCode, JuteReader, OpCode, type ReconfigRequest } from "@rookery/protocol/client";
import { isKeeperWrite } from "@rookery/protocol/internal";
import type { ForwardedRequest } from "@rookery/protocol/peer";
import { encodeTransaction, type Identity, Preparer, type Requester, type Transaction } from "@rookery/tree";
import { sessionText } from "../../java-text.ts";
import { isWellFormed, LIMITS_PATH } from "../../limits-document.ts";
import { type Client, type Proposal, proposalOf, type ServerSession, type Sessions } from "../clients/client.ts";
import type { InFlight } from "../clients/in-flight-writes.ts";
import { reportAclTooLarge } from "../clients/limit-errors.ts";
import type { MemberContext } from "../context.ts";
import type { ClusterIdentity } from "../membership/cluster-identity.ts";
import type { Membership } from "../membership/membership.ts";
import type { Replication } from "../replication/replication.ts";
import { mayWrite } from "../sessions/failover-rules.ts";
import type { Owners } from "../sessions/owners.ts";
import { PASSWORD_BYTES } from "../sessions/passwords.ts";
import { accepted, type Decision, rejected } from "./decision.ts";
import { Reconfigurer, requestIn } from "./reconfigurer.ts";
import { Sequences } from "./sequence-overflow-monitor.ts";
import { freesSpace } from "./space-freeing.ts";
import { costOf, type Work } from "./work.ts";

/** A request with more bytes may take long to decide. */
const LONG_BYTES = 16 << 10;
const NO_IDENTITIES: readonly Identity[] = [];

export interface ProposerParts {
  readonly base: MemberContext;
  readonly replication: Replication;
  readonly membership: Membership;
  readonly identity: Pick<ClusterIdentity, "objectionTo"> | undefined;
  readonly inFlight: InFlight;
  readonly sessions: Sessions;
}

export class Proposer {
  readonly sequences: Sequences;
  readonly preparer: Preparer;
  private readonly base: MemberContext;
  private readonly replication: Replication;
  private readonly membership: Membership;
  private readonly inFlight: InFlight;
  private readonly sessions: Sessions;
  private readonly reconfiguring: Reconfigurer;
  /**
   * Nothing is decided before the log is applied up to this index: the preparer has not seen what earlier leaders
   * proposed.
   */
  private readonly appliedMin: number;
  private readonly input = new JuteReader();
  /** The keys of the requests whose count has failed. */
  private readonly refused = new WeakSet<object>();
  /** The cost of the last proposal. */
  private cost = 1;
  /**
   * The session of the last request from each server. Pipelined requests of a session are consecutive, so this saves
   * most look-ups.
   */
  private readonly lastSessionByServer = new Map<number, ServerSession>();

  /** @param onSlowDecision - Called after a request that may have taken long to decide. */
  constructor(
    { base, replication, membership, identity, inFlight, sessions }: ProposerParts,
    private readonly owners: Owners<ServerSession>,
    private readonly onSlowDecision: () => void,
  ) {
    this.base = base;
    this.replication = replication;
    this.membership = membership;
    this.inFlight = inFlight;
    this.sessions = sessions;
    const { tree, options, stats } = base;
    this.sequences = new Sequences(base);
    const onSequence = this.sequences.note;
    const onAclTooLarge = (identities: readonly Identity[]) => reportAclTooLarge(base, identities);
    const inFlightNow = () => this.transactionsInFlight();
    const validated = { path: LIMITS_PATH, accepts: isWellFormed };
    const config = {
      ...options,
      validated,
      closesInBulk: true,
      carriesTallies: true,
      onSequence,
      onAclTooLarge,
      inFlight: inFlightNow,
    };
    this.preparer = new Preparer(tree, config, (path, what, limit, hard) => {
      if (hard) stats.quotaRefused(path);
      base.refusals.warn(
        hard ? "hard quota" : "soft quota",
        { code: hard ? "QUOTA_EXCEEDED" : "SOFT_QUOTA_EXCEEDED", path, what, limit, hard },
        hard ? "a write was refused by a quota" : "a soft quota is exceeded",
      );
    });
    this.reconfiguring = new Reconfigurer(base, replication, membership, identity);
    this.appliedMin = replication.core.last.index;
  }

  /** The connection to that server is gone. */
  forget(sid: number): void {
    this.lastSessionByServer.delete(sid);
  }

  /** Whether the log can take a request of so many bytes now. If not, `LeaderRole.resume` is called when it may. */
  hasCapacity(bytes: number): boolean {
    const { tree, options, bounds } = this.base;
    const { replication, inFlight } = this;
    if (!this.preparer.ready || tree.applied.index < this.appliedMin || this.reconfiguring.isUnderWay) return false;
    // `globalOutstandingLimit` is for this member's own clients. Requests that other members forward come on top; those
    // members bound them.
    if (replication.uncommittedBytes > bounds.undecidedBytesMax) return false;
    if (inFlight.proposed.length >= bounds.undecidedMax + options.globalOutstandingLimit) return false;
    // A request without a body also becomes an entry, so it reserves at least one byte.
    // mutation: empty-request-bytes
    const asked = Math.max(1, bytes);
    // mutation: proposal-bytes
    const answer = replication.mayPropose(asked);
    // A request that is too long for the log is refused, and the log needs capacity for the refusal.
    return answer === "yes" || (answer === "never" && replication.canPropose);
  }

  /** The cost of the work that has just been done. Work that has proposed nothing costs one unit. */
  takeCost(): number {
    const { cost } = this;
    this.cost = 1;
    return cost;
  }

  /** The count that this request needs has failed for lack of disk space, so the request fails too. */
  refuse(work: Work): void {
    if (work.kind !== "task") this.refused.add(work.kind === "own" ? work.proposal : work.request);
  }

  decide(proposal: Proposal, client: Client, buffer: Buffer, start: number, end: number): boolean {
    this.input.reset(buffer, start + 8, end);
    const { identities } = proposal;
    const { sessionHigh, sessionLow } = client;
    // Credentials that were sent after the request do not count for it.
    const who = identities === client.identities ? client : { sessionHigh, sessionLow, identities };
    return this.decideRequest(proposal, proposal, who, end - start);
  }

  /** Returns undefined if the request takes more steps. */
  decideForwarded(from: number, request: ForwardedRequest, identities: readonly Identity[]): Decision | undefined {
    const { input } = this;
    const { sessionHigh, sessionLow, opcode, xid, body } = request;
    if (opcode === OpCode.reconfig && sessionHigh === 0 && sessionLow === 0)
      return rejected(this.decideJoin(from, body));
    let session = this.sessionOf(from, sessionHigh, sessionLow);
    if (opcode === OpCode.createSession) {
      if (body.length !== 4 && body.length !== 4 + PASSWORD_BYTES) return rejected(ErrorCode.MARSHALLINGERROR);
      // A restarted server may not have seen its last session's creation yet, and may assign that id again. The client
      // is disconnected, and retries with a new id.
      if (session !== undefined) return rejected(ErrorCode.SESSIONEXPIRED);
      const timeoutMs = Buffer.from(body.buffer, body.byteOffset, 4).readInt32BE(0);
      const passwordHash = body.length > 4 ? Uint8Array.from(body.subarray(4)) : undefined;
      session = this.sessions.expect(idOf(sessionHigh, sessionLow), timeoutMs, passwordHash);
      this.owners.assign(session, from);
      this.owners.nextGeneration(session);
      const creation = proposalOf(undefined, session, xid, opcode, this.base.turn.nowMs);
      this.decideCommand(creation, timeoutMs);
      return accepted(creation.index);
    }
    if (session === undefined) {
      // The session may be local to the other server. An ephemeral is refused to such a session when the request is
      // prepared.
      // mutation: ended-session-is-not-local
      const mayBeLocal = this.base.options.ensemble?.localSessions === true && request.isGlobal !== true;
      if (!mayBeLocal || opcode === OpCode.closeSession) return rejected(ErrorCode.SESSIONEXPIRED);
    } else {
      if (session.state !== "open") return rejected(ErrorCode.SESSIONEXPIRED);
      if (!mayWrite(this.owners.of(session), from)) return rejected(ErrorCode.SESSIONMOVED);
    }
    const proposal = proposalOf(undefined, session, xid, opcode, this.base.turn.nowMs);
    if (opcode === OpCode.closeSession) {
      this.decideCommand(proposal, 0);
    } else {
      const frame = Buffer.from(body.buffer, body.byteOffset, body.length);
      input.reset(frame, 0, frame.length);
      if (!this.decideRequest(request, proposal, { sessionHigh, sessionLow, identities }, frame.length))
        return undefined;
    }
    return accepted(proposal.index);
  }

  /**
   * Returns false if the request takes more steps. It must stay the first of all requests then, and comes here again
   * with the same `key`.
   * @param bytes - The length of the request in `input`.
   */
  private decideRequest(key: object, proposal: Proposal, who: Requester, bytes: number): boolean {
    const { replication, input } = this;
    const timeMs = this.base.turn.wallMs;
    const { opcode, xid } = proposal;
    let code = this.refusalOf(proposal, bytes);
    if (code === ErrorCode.OK && opcode === OpCode.reconfig) {
      code = this.reconfiguring.begin(proposal, input, who, this.preparer, timeMs);
      if (code === ErrorCode.OK) {
        this.trackInFlight(proposal);
        return true;
      }
    } else if (code === ErrorCode.OK) {
      const transaction = this.preparer.prepareStep(key, opcode, input, who, xid, replication.nextIndex, timeMs);
      if (transaction !== undefined) this.propose(transaction, proposal, bytes);
      if (transaction === undefined || bytes > LONG_BYTES || isKeeperWrite(opcode)) this.onSlowDecision();
      if (transaction !== undefined) return true;
      if (this.preparer.uncounted.length === 0 || !this.refused.has(key)) return false;
      code = ErrorCode.SYSTEMERROR;
    }
    const { sessionHigh, sessionLow } = who;
    this.propose({ sessionHigh, sessionLow, xid, timeMs, change: { type: "failure", code } }, proposal, 1);
    return true;
  }

  /** Returns the error code with which the request in `input` must be rejected, or OK. */
  private refusalOf({ opcode, session }: Proposal, bytes: number): number {
    const { replication } = this;
    const { engine, logger } = this.base;
    if (replication.mayPropose(bytes) === "never") {
      logger.warn(
        { code: "LOG_ENTRY_TOO_LARGE", session: session && sessionText(session.id), bytes },
        "request rejected: too large for a log entry",
      );
      return ErrorCode.BADARGUMENTS;
    }
    if (engine.space !== "low" && !replication.core.lacksDiskSpace) return ErrorCode.OK;
    const { input } = this;
    const { position } = input;
    const isFreeing = freesSpace(opcode, input);
    input.position = position;
    return isFreeing ? ErrorCode.OK : ErrorCode.SYSTEMERROR;
  }

  /**
   * Starts a reconfig that no client has requested. Returns an error code if that is not possible now. Call it from
   * `LeaderRole.reserve`.
   */
  changeMembers(change: Partial<Pick<ReconfigRequest, "joiningServers" | "leavingServers">>): number {
    const { turn, runtime } = this.base;
    if (!this.hasCapacity(1)) return ErrorCode.RECONFIGINPROGRESS;
    const proposal = proposalOf(undefined, undefined, 0, OpCode.reconfig, turn.nowMs);
    const request = { joiningServers: null, leavingServers: null, newMembers: null, curConfigId: -1n, ...change };
    const noSession = { sessionHigh: 0, sessionLow: 0 };
    const code = this.reconfiguring.change(proposal, request, noSession, () => true, runtime.wallMs());
    if (code === ErrorCode.OK) this.trackInFlight(proposal);
    return code;
  }

  /**
   * Handles the request of server `from` to be added (`auto-join.ts`). A server can add only itself. Returns the
   * reply's error code.
   */
  private decideJoin(from: number, body: Uint8Array): number {
    const { options, logger } = this.base;
    if (options.autoJoin !== true) return ErrorCode.RECONFIGDISABLED;
    if (this.membership.ensemble?.members.some(({ sid }) => sid === from)) return ErrorCode.NODEEXISTS;
    const request = requestIn(new JuteReader(Buffer.from(body.buffer, body.byteOffset, body.length)));
    const line = request?.joiningServers ?? "";
    if (!line.startsWith(`server.${from}=`) || line.includes(",")) return ErrorCode.BADARGUMENTS;
    const code = this.changeMembers({ joiningServers: line });
    if (code === ErrorCode.OK)
      logger.info({ code: "SERVER_AUTO_JOINED", server: from, line }, "adding a server to the ensemble (autoJoin)");
    return code === ErrorCode.OK ? ErrorCode.RECONFIGINPROGRESS : code;
  }

  decideCommand(proposal: Proposal, timeoutMs: number): void {
    const session = proposal.session as ServerSession;
    const transaction =
      proposal.opcode === OpCode.createSession
        ? this.prepareCreation(session, timeoutMs === 0 ? session.timeoutMs : timeoutMs, proposal.xid)
        : this.close(session, proposal.xid);
    this.propose(transaction, proposal, 1);
    if (transaction.change.type === "closeSession" && transaction.change.paths.length > 0) this.onSlowDecision();
  }

  private prepareCreation(session: ServerSession, timeoutMs: number, xid: number): Transaction {
    const who = { sessionHigh: session.high, sessionLow: session.low, identities: NO_IDENTITIES };
    const { nextIndex } = this.replication;
    const owner = this.owners.of(session).owner || this.base.sid;
    this.owners.assign(session, owner);
    this.owners.logged(session, owner);
    const hash = this.sessions.passwords.hashToLog(session);
    return this.preparer.prepareSession(session.id, who, timeoutMs, xid, nextIndex, this.base.runtime.wallMs(), hash);
  }

  /** The entry that creates a session gives one that exists a new timeout. */
  proposeTimeout(session: ServerSession, timeoutMs: number): void {
    const { high: sessionHigh, low: sessionLow } = session;
    const change = { type: "createSession", timeoutMs } as const;
    this.proposeInternal(
      { sessionHigh, sessionLow, xid: 0, timeMs: this.base.turn.wallMs, change },
      OpCode.ping,
      session,
    );
  }

  private close(session: ServerSession, xid: number): Transaction {
    for (const [sid, last] of this.lastSessionByServer) {
      if (last === session) this.lastSessionByServer.delete(sid);
    }
    this.sessions.beginClose(session);
    return this.preparer.prepareClose(
      session.id,
      { sessionHigh: session.high, sessionLow: session.low, identities: NO_IDENTITIES },
      // Most sessions end with nothing in flight, and then the other transactions need no scan. Otherwise each of a
      // thousand sessions that end at once would scan all the other closes.
      this.owners.of(session).lastIndex <= this.base.tree.applied.index ? [] : this.transactionsInFlight(),
      xid,
      this.replication.nextIndex,
      this.base.runtime.wallMs(),
    );
  }

  /** Finds the session of a forwarded request. */
  sessionOf(from: number, high: number, low: number): ServerSession | undefined {
    const last = this.lastSessionByServer.get(from);
    if (last !== undefined && !last.gone && last.low === low && last.high === high) return last;
    const session = this.sessions.all.get(idOf(high, low));
    if (session !== undefined) this.lastSessionByServer.set(from, session);
    return session;
  }

  private *transactionsInFlight(): IterableIterator<Transaction> {
    for (const { transaction } of this.inFlight.proposed) {
      if (transaction !== undefined) yield transaction;
    }
  }

  /** Proposes a change that no session has asked for. */
  proposeOwn(change: Transaction["change"], timeMs: number): void {
    this.proposeInternal({ sessionHigh: 0, sessionLow: 0, xid: 0, timeMs, change }, OpCode.setData);
  }

  proposeInternal(transaction: Transaction, opcode: number, session?: ServerSession): void {
    this.propose(transaction, proposalOf(undefined, session, 0, opcode, this.base.turn.nowMs), 1);
  }

  /**
   * @param asked - The number of bytes that {@link hasCapacity} was asked for. The transaction may be longer than its
   *   request.
   */
  private propose(transaction: Transaction, proposal: Proposal, asked: number): void {
    const payload = encodeTransaction(transaction);
    const proposed = this.replication.propose(payload, asked, this.base.turn.clockMs);
    // {@link hasCapacity} returned true. The preparer has already assumed this transaction's index, so it cannot be
    // deferred.
    if (proposed === undefined) throw new Error("the log refused a proposal that it had capacity for");
    proposal.index = proposed.index;
    proposal.transaction = transaction;
    this.cost = costOf(transaction, payload.length);
    this.base.stats.proposed(payload.length, this.base.turn.nowMs);
    this.trackInFlight(proposal);
  }

  /** Records a proposal that has its index as in flight. */
  private trackInFlight(proposal: Proposal): void {
    const { session } = proposal;
    if (session !== undefined) this.owners.proposed(session, proposal.index);
    this.inFlight.proposed.push(proposal);
  }
}

function idOf(high: number, low: number): bigint {
  return (BigInt(high | 0) << 32n) | BigInt(low >>> 0);
}
