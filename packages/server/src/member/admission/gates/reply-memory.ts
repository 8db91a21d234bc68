/**
 * Holds a request back until there is memory for the replies that it causes. A read causes its own. A write causes
 * those of the reads ahead of it: they must not see it, so they are answered when it commits, whether or not their
 * client reads. This gate reserves their memory, and so it comes last.
 */
import { OpCode } from "@rookery/protocol/client";
import { kindOf, kinOf } from "@rookery/protocol/internal";
import type { Client, HeldRequest } from "../../clients/client.ts";
import type { Connections } from "../../clients/connections.ts";
import type { Request } from "../../clients/inbox.ts";
import { LARGE_REPLY_BYTES } from "../../clients/outbox.ts";
import { replyBytesOf } from "../../clients/reply-size.ts";
import type { WaitList } from "../../clients/wakeups.ts";
import type { MemberContext } from "../../context.ts";
import type { Gate, Verdict } from "../gate.ts";

export class ReplyMemoryGate implements Gate {
  readonly waitList: WaitList;
  readonly isPacing = true;

  constructor(
    private readonly base: MemberContext,
    private readonly connections: Connections,
  ) {
    this.waitList = connections.memory.queued;
  }

  check(client: Client, request: Request): Verdict {
    if (client.waiting.length > 0) {
      const kind = kindOf(kinOf(request.opcode));
      // mutation: write-awaits-reads
      return (kind === "write" || kind === "close") && !this.reserve(client) ? "wait" : "pass";
    }
    const { memory } = this.connections;
    const { isTight } = memory;
    if ((!isTight && this.waitList.size === 0) || client.state !== "open") return "pass";
    if (request.replyBytes < 0) request.replyBytes = replyBytesOf(this.base.tree, client, request.frame);
    if (request.replyBytes < LARGE_REPLY_BYTES) return "pass";
    // mutation: large-reply-awaits-memory
    if (isTight) return memory.fitsHeadroom(request.replyBytes) ? "pass" : "wait";
    return request.hasWaited ? "pass" : "yield";
  }

  /** Reserves memory for the reads behind the client's last write. Returns false if they need too much memory or time. */
  private reserve(client: Client): boolean {
    const { connections } = this;
    const { waiting } = client;
    let first = waiting.length;
    let bytes = 0;
    for (let held = waiting.at(first - 1); first > 0 && held?.isWrite === false; held = waiting.at(--first - 1)) {
      if (held.isReserved) break;
      // Its reply is short, but nothing behind the write could be applied during its scan.
      // mutation: write-awaits-count
      if (held.opcode === OpCode.getAllChildrenNumber) return false;
      if (held.replyBytes < 0) held.replyBytes = held.frame ? replyBytesOf(this.base.tree, client, held.frame) : 0;
      bytes += held.replyBytes;
      if (bytes + client.waiting.reservedBytes + client.outbox.backlogBytes > connections.backlogBytesMax) return false;
      if (bytes >= LARGE_REPLY_BYTES && !connections.memory.canReserve(bytes)) return false;
    }
    for (let at = first; at < waiting.length; at++) connections.reserve(client, waiting.at(at) as HeldRequest, true);
    return true;
  }
}
