/** Hands each request that the pump has admitted to the part that handles its kind. */
import { ErrorCode, OpCode } from "@rookery/protocol/client";
import { kindOf, kinOf } from "@rookery/protocol/internal";
import type { Authentication } from "./clients/authentication.ts";
import type { Client, ServerSession } from "./clients/client.ts";
import type { ClientLimits } from "./clients/client-limits.ts";
import type { Connections } from "./clients/connections.ts";
import type { Request } from "./clients/inbox.ts";
import { Keeper } from "./clients/keeper.ts";
import type { Replies } from "./clients/replies.ts";
import type { MemberContext } from "./context.ts";
import type { Handshakes } from "./handshakes.ts";
import type { Role } from "./roles/role.ts";
import type { Syncs } from "./roles/syncs.ts";
import type { Writes } from "./writes.ts";

export class Requests {
  private readonly keeper: Keeper;

  constructor(
    private readonly base: MemberContext,
    private readonly role: Role,
    private readonly connections: Connections,
    private readonly replies: Replies,
    private readonly syncs: Syncs,
    private readonly writes: Writes,
    private readonly handshakes: Handshakes,
    private readonly authentication: Authentication,
    private readonly limits: ClientLimits,
  ) {
    this.keeper = new Keeper(base);
  }

  dispatch(client: Client, request: Request): void {
    const { buffer, start, end } = request;
    if (client.state === "new") {
      this.handshakes.receive(client, buffer, start, end);
      return;
    }
    if (end - start < 8) {
      this.connections.drop(client, "frame too short for a header");
      return;
    }
    const xid = buffer.readInt32BE(start);
    let { opcode } = request;
    const session = client.session as ServerSession;
    let kin = opcode;
    if (client.dialect.protocol !== "zookeeper") {
      opcode = this.keeper.opcodeOf(client, opcode, buffer, start, end);
      kin = kinOf(opcode);
    }
    const { stats } = this.base;
    if (kin > 0 && kin < stats.requests.length) stats.requests[kin] = (stats.requests[kin] as number) + 1;
    const kind = kindOf(kin);
    switch (kind) {
      case "read":
      case "sync":
      case "write":
        if (!this.authentication.enforceSchemes(client, xid)) return;
        if (kind === "read") this.replies.take(client, xid, opcode, buffer, start, end);
        else if (this.role.isReadOnly)
          this.replies.answerLater(client, xid, opcode, ErrorCode.NOTREADONLY, "applied", false);
        else if (kind === "sync") this.syncs.take(client, xid, opcode, buffer, start, end);
        else if (!this.limits.isOn || this.limits.admitsEphemerals(client, buffer, start, end))
          this.writes.take(client, session, xid, opcode, buffer, start, end);
        return;
      case "close":
        if (this.authentication.enforceSchemes(client, xid))
          this.writes.close(client, session, xid, opcode, buffer, start, end);
        return;
      case "identity":
        if (opcode === OpCode.auth) this.authentication.auth(client, xid, buffer, start, end);
        else this.authentication.sasl(client, xid, buffer, start, end);
        return;
      case "internal":
        this.replies.answerLater(client, xid, opcode, ErrorCode.UNIMPLEMENTED, "none", true);
        return;
    }
  }
}
