/**
 * Buffers the requests that followers send before this leader is ready, since a follower may be ready first. Requests
 * to a member that does not lead are dropped.
 */
import type { PeerMessage } from "@rookery/protocol/peer";
import type { MemberContext } from "../context.ts";
import type { Replication } from "../replication/replication.ts";
import { RECLAIM } from "../sessions/failover-rules.ts";

interface EarlyMessage {
  readonly from: number;
  readonly message: PeerMessage;
}

export class EarlyMessages {
  private held: EarlyMessage[] = [];

  constructor(
    private readonly base: MemberContext,
    private readonly replication: Replication,
  ) {}

  /** The messages, in the order in which they came. */
  get all(): readonly EarlyMessage[] {
    return this.held;
  }

  hold(from: number, message: PeerMessage): void {
    const { bounds, logger } = this.base;
    if (this.replication.role.role !== "leading") return;
    // A server sends one reclaim for each of its connections, and then waits.
    const isReclaim = message.type === "forward" && message.requests.every(({ opcode }) => opcode === RECLAIM);
    if (this.held.length < bounds.earlyMax || isReclaim) {
      this.held.push({ from, message });
      return;
    }
    logger.warn({ code: "LEADER_BACKLOG_FULL", peer: from }, "too many requests arrived before this leader was ready");
    if (message.type !== "forward") return;
    // An empty reply with the next request number shows the follower a gap, so it knows that these requests are lost.
    // Otherwise their clients would wait forever.
    const first = message.first + message.requests.length;
    this.replication.send(from, { type: "forwardReply", first, indexes: [], codes: [] });
  }

  /** Drops the requests of a follower whose connection has ended. */
  forgetFrom(sid: number): void {
    this.held = this.held.filter(({ from }) => from !== sid);
  }

  /** Drops all requests, after a role change. */
  forget(): void {
    this.held = [];
  }
}
