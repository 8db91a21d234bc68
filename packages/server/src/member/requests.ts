/** Takes the frames of clients, and hands each to the part that handles its kind. */
import { ErrorCode, kindOf, kinOf, OpCode } from "@rookery/protocol/client";
import type { Base } from "./base/base.ts";
import { Authentication } from "./clients/authentication.ts";
import type { Client, ServerSession } from "./clients/client.ts";
import { ClientLimits } from "./clients/client-limits.ts";
import { ColdRequests } from "./clients/cold-requests.ts";
import type { Connections } from "./clients/connections.ts";
import { Keeper } from "./clients/keeper.ts";
import type { Replies } from "./clients/replies.ts";
import type { RequestThrottle } from "./clients/request-throttle.ts";
import type { Handshakes } from "./handshakes.ts";
import type { Role } from "./roles/role.ts";
import type { Syncs } from "./roles/syncs.ts";
import type { Writes } from "./writes.ts";

export class Requests {
  readonly limits: ClientLimits;
  readonly cold: ColdRequests;
  private readonly authentication: Authentication;
  private readonly keeper: Keeper;

  constructor(
    private readonly base: Base,
    private readonly role: Role,
    private readonly connections: Connections,
    private readonly replies: Replies,
    private readonly syncs: Syncs,
    private readonly writes: Writes,
    private readonly handshakes: Handshakes,
    private readonly throttle: RequestThrottle | undefined,
  ) {
    this.authentication = new Authentication(base, connections, replies);
    this.keeper = new Keeper(base, replies.refusing);
    this.limits = new ClientLimits(base, connections, replies, (...frame) => this.pass(...frame));
    this.cold = new ColdRequests(base, (...frame) => this.limit(...frame));
  }

  /**
   * Handles a frame, within a turn. False means that no more frames may come until `client.resume()`.
   * @param buffer - Nobody may write to it again, because requests that wait keep a view on it.
   */
  receive(client: Client, buffer: Buffer, start: number, end: number): boolean {
    const { stats, isEnding, tree } = this.base;
    if (isEnding || client.state === "closed") return false;
    client.received++;
    stats.metrics.packets_received++;
    stats.metrics.bytes_received_count += end - start + 4;
    // mutation: behind-backlog
    if (client.backlog !== undefined) return this.cold.receive(client, buffer, start, end);
    if (tree.isCold && client.state === "open" && this.authentication.isSatisfied(client))
      return this.cold.receive(client, buffer, start, end);
    return this.limit(client, buffer, start, end);
  }

  private limit(client: Client, buffer: Buffer, start: number, end: number): boolean {
    return this.limits.isOn ? this.limits.receive(client, buffer, start, end) : this.pass(client, buffer, start, end);
  }

  private pass(client: Client, buffer: Buffer, start: number, end: number): boolean {
    if (client.state !== "open") return this.handshakes.receive(client, buffer, start, end);
    return this.throttle === undefined
      ? this.handle(client, buffer, start, end)
      : this.throttle.receive(client, buffer, start, end);
  }

  /** Handles a request of an open session. */
  handle(client: Client, buffer: Buffer, start: number, end: number): boolean {
    if (end - start < 8) {
      this.connections.drop(client, "frame too short for a header");
      return false;
    }
    const xid = buffer.readInt32BE(start);
    let opcode = buffer.readInt32BE(start + 4);
    const session = client.session as ServerSession;
    if (session.closing) return false;
    let kin = opcode;
    if (client.dialect !== "zookeeper") {
      opcode = this.keeper.opcodeOf(client, opcode, buffer, start, end, this.role.forwarding?.leader);
      kin = kinOf(opcode);
    }
    const { stats, turn } = this.base;
    if (kin > 0 && kin < stats.requests.length) stats.requests[kin] = (stats.requests[kin] as number) + 1;
    const kind = kindOf(kin);
    switch (kind) {
      case "read":
      case "sync":
      case "write":
        session.heardMs = turn.nowMs;
        if (!this.authentication.maySpeak(client, xid)) return false;
        if (kind === "read") this.replies.take(client, xid, opcode, buffer, start, end);
        else if (this.role.isReadOnly)
          this.replies.answerLater(client, xid, opcode, ErrorCode.NOTREADONLY, "applied", false);
        else if (kind === "sync") this.syncs.take(client, xid, opcode, buffer, start, end);
        else if (!this.limits.isOn || this.limits.admitsEphemerals(client, buffer, start, end))
          this.writes.take(client, session, xid, opcode, buffer, start, end);
        return this.connections.hasCapacity(client);
      case "close":
        if (!this.authentication.maySpeak(client, xid)) return false;
        return this.writes.close(client, session, xid, opcode, buffer, start, end);
      case "identity":
        return opcode === OpCode.auth
          ? this.authentication.auth(client, xid, buffer, start, end)
          : this.authentication.sasl(client, xid, buffer, start, end);
      case "internal":
        this.replies.answerLater(client, xid, opcode, ErrorCode.UNIMPLEMENTED, "none", true);
        return false;
    }
  }
}
