/**
 * Routes the writes of this member's clients, and the requests that create or close a session. A leader decides them;
 * any other member forwards them to its leader. A write that is rejected here gets its reply in request order.
 */
import { ErrorCode, JuteReader, OpCode } from "@rookery/protocol/client";
import { isKeeperWrite } from "@rookery/protocol/internal";
import type { Audit } from "../audit/audit.ts";
import type { RequestThrottle } from "./admission/gates/throttle.ts";
import { type Client, type Proposal, proposalOf, type ServerSession, type Sessions } from "./clients/client.ts";
import type { Connections } from "./clients/connections.ts";
import { reportRefusal } from "./clients/limit-errors.ts";
import { createsEphemeral } from "./clients/local-sessions.ts";
import type { OwnWrites } from "./clients/own-writes.ts";
import type { Replies } from "./clients/replies.ts";
import type { MemberContext } from "./context.ts";
import type { Forwarder } from "./roles/forwarder.ts";
import { mayCount } from "./roles/quota-counts.ts";
import type { Role } from "./roles/role.ts";
import { freesSpace } from "./roles/space-freeing.ts";

export class Writes {
  private readonly input = new JuteReader();

  constructor(
    private readonly base: MemberContext,
    private readonly role: Role,
    private readonly connections: Connections,
    private readonly replies: Replies,
    private readonly sessions: Sessions,
    readonly open: OwnWrites,
    private readonly throttle: RequestThrottle | undefined,
    private readonly audit: Audit | undefined,
  ) {}

  take(
    client: Client,
    session: ServerSession,
    xid: number,
    opcode: number,
    buffer: Buffer,
    start: number,
    end: number,
  ): void {
    if (this.lacksSpaceFor(opcode, buffer, start, end)) {
      this.refuse(client, xid, opcode);
      return;
    }
    if (session.isLocal && !this.mayWriteLocally(client, session, xid, opcode, buffer, start, end)) return;
    const { nowMs } = this.base.turn;
    const proposal = proposalOf(
      client,
      session,
      xid,
      opcode,
      client.inbox.arrivedMs === 0 ? nowMs : client.inbox.arrivedMs,
    );
    client.waiting.pushWrite(proposal, end - start, mayCount(opcode, buffer, start + 8, end));
    this.open.add(proposal);
    if (isKeeperWrite(opcode)) this.replies.encoder.rememberKeeperWrite(proposal, buffer.subarray(start + 8, end));
    proposal.buffer = buffer;
    proposal.start = start;
    proposal.end = end;
    this.audit?.request(proposal, client, buffer, start, end);
    this.send(proposal, client, session, buffer);
  }

  private send(proposal: Proposal, client: Client, session: ServerSession, buffer: Buffer): void {
    const { leading, forwarding } = this.role;
    const { start, end, identities } = proposal;
    this.throttle?.began(proposal, end - start);
    if (leading !== undefined) leading.write(client, proposal, buffer, start, end);
    else (forwarding as Forwarder).write(proposal, session, identities, buffer.subarray(start + 8, end));
  }

  /** Sends a client's write, or the close of its session, that no earlier leader has put into the log. */
  sendAgain(proposal: Proposal): void {
    const { client, buffer } = proposal;
    const session = proposal.session as ServerSession;
    if (buffer !== undefined) {
      this.send(proposal, client as Client, session, buffer);
      return;
    }
    this.sessions.beginClose(session);
    this.sendCommand(proposal, session);
  }

  /** Takes a client's request to close its session. */
  close(
    client: Client,
    session: ServerSession,
    xid: number,
    opcode: number,
    buffer: Buffer,
    start: number,
    end: number,
  ): void {
    if (session.scope === "local") {
      this.closeLocal(session, client, xid);
    } else if (this.lacksSpaceFor(opcode, buffer, start, end)) {
      this.refuse(client, xid, opcode);
    } else {
      this.sessions.beginClose(session);
      this.command(proposalOf(client, session, xid, OpCode.closeSession, this.base.turn.nowMs), session);
    }
  }

  /** Asks the leader to create or to close a session. */
  command(proposal: Proposal, session: ServerSession): void {
    proposal.client?.waiting.push(proposal);
    if (proposal.client !== undefined) this.open.add(proposal);
    this.sendCommand(proposal, session);
  }

  private sendCommand(proposal: Proposal, session: ServerSession): void {
    const { leading, forwarding } = this.role;
    if (leading !== undefined) {
      leading.command(proposal);
      return;
    }
    const forwarder = forwarding as Forwarder;
    const body =
      proposal.opcode === OpCode.createSession ? this.creationOf(session, forwarder.leader) : Buffer.alloc(0);
    forwarder.write(proposal, session, proposal.identities, body);
  }

  /** The session's timeout, and then the hash of its password, if it has one. */
  private creationOf(session: ServerSession, leader: number): Buffer {
    const timeout = Buffer.alloc(4);
    timeout.writeInt32BE(session.timeoutMs);
    const hash = this.sessions.passwords.hashToForward(session, leader);
    return hash === undefined ? timeout : Buffer.concat([timeout, hash]);
  }

  /** Ends a session as if it had expired. Does nothing while this member cannot write, or if the session is ending. */
  endSession(session: ServerSession, reason: string): void {
    if (!this.role.serving || this.role.isReadOnly || session.state !== "open") return;
    if (session.scope === "local") {
      this.sessions.end(session, reason);
      return;
    }
    this.sessions.beginClose(session);
    this.command(proposalOf(undefined, session, 0, OpCode.closeSession, this.base.turn.nowMs), session);
  }

  // ── Refusals ───────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Only the leader checks its own disk. Other members pass a write on, because the ensemble may have space though one
   * disk has none.
   */
  private lacksSpaceFor(opcode: number, buffer: Buffer, start: number, end: number): boolean {
    const { space } = this.base.engine;
    // mutation: only-leader-refuses
    if (space === "ok" || this.role.leading === undefined) return false;
    if (space === "none") return true;
    this.input.reset(buffer, start + 8, end);
    return opcode !== OpCode.closeSession && !freesSpace(opcode, this.input);
  }

  /**
   * Rejects a write because the disk is full. The error is sent in request order, and means that the write was not
   * applied.
   */
  private refuse(client: Client, xid: number, opcode: number): void {
    this.base.stats.metrics.throttled_ops++;
    reportRefusal(this.base, client, "diskSpace");
    this.replies.answerLater(client, xid, opcode, ErrorCode.SYSTEMERROR, "applied", false);
  }

  /**
   * The leader has rejected a request of this server's client, so the client's connection is closed
   * (specification §2.5).
   */
  refused(proposal: Proposal, code: number): void {
    const { client, session } = proposal;
    this.discarded(proposal);
    if (session !== undefined) this.sessions.cancelClose(session);
    if (client !== undefined && client.state !== "closed")
      this.connections.drop(
        client,
        code === ErrorCode.SESSIONMOVED ? "the session moved to another server" : "the session is gone",
      );
  }

  /** The write's entry may have been applied unrecognised, so its client must learn of a connection loss (K6). */
  missed(proposal: Proposal): void {
    const { client } = proposal;
    if (client !== undefined && client.state !== "closed")
      this.connections.drop(client, "the log does not show what became of its write");
    this.discarded(proposal);
  }

  /** No entry will answer the write. */
  discarded(proposal: Proposal): void {
    this.open.remove(proposal);
    this.throttle?.ended(proposal);
    this.audit?.refused(proposal);
  }

  /** The role has ended. Only the writes of held connections stay open. */
  forget(): void {
    this.throttle?.clear();
    this.forgetOf(({ state }) => state === "closed");
  }

  /** This member does not learn the outcome of these clients' writes. */
  forgetOf(isLost: (client: Client) => boolean): void {
    for (const write of this.open.all()) {
      if (isLost(write.client as Client)) this.discarded(write);
    }
  }

  // ── Local sessions ─────────────────────────────────────────────────────────────────────────────────────────

  /**
   * An ephemeral needs a global session. So a local session is upgraded ahead of the request, or the request is
   * rejected.
   */
  private mayWriteLocally(
    client: Client,
    session: ServerSession,
    xid: number,
    opcode: number,
    buffer: Buffer,
    start: number,
    end: number,
  ): boolean {
    this.input.reset(buffer, start + 8, end);
    if (session.scope === "upgrading" || !createsEphemeral(opcode, this.input)) return true;
    if (this.base.options.ensemble?.localSessionsUpgrading !== true) {
      this.replies.answerLater(client, xid, opcode, ErrorCode.EPHEMERALONLOCALSESSION, "applied", false);
      return false;
    }
    this.sessions.beginUpgrade(session);
    this.command(proposalOf(undefined, session, 0, OpCode.createSession, this.base.turn.nowMs), session);
    return true;
  }

  private closeLocal(session: ServerSession, client: Client, xid: number): void {
    this.replies.answerLater(client, xid, OpCode.closeSession, ErrorCode.OK, "applied", true);
    this.sessions.end(session, "session closed", client);
    this.base.stats.sessionsClosed++;
  }
}
