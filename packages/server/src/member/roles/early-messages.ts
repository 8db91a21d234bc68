/**
 * Keeps what followers ask of this member before it is ready to lead. A follower may be ready before its leader is, and its requests then
 * wait for the leader. Requests to a member that does not lead are void.
 */
import type { PeerMessage } from "@rookery/protocol/peer";
import type { Base } from "../base/base.ts";
import type { Replication } from "../state/replication.ts";

interface Early {
  readonly from: number;
  readonly message: PeerMessage;
}

export class EarlyMessages {
  private held: Early[] = [];

  constructor(
    private readonly base: Base,
    private readonly replication: Replication,
  ) {}

  /** The messages, in the order in which they came. */
  get all(): readonly Early[] {
    return this.held;
  }

  hold(from: number, message: PeerMessage): void {
    const { bounds, logger } = this.base;
    if (this.replication.role.role !== "leading") return;
    if (this.held.length < bounds.earlyMax) {
      this.held.push({ from, message });
      return;
    }
    logger.warn({ code: "LEADER_BACKLOG_FULL", peer: from }, "too many requests arrived before this leader was ready");
    if (message.type !== "forward") return;
    // An answer to what comes behind these requests tells the follower that they are lost. Without it, their clients would wait for ever.
    const first = message.first + message.requests.length;
    this.replication.send(from, { type: "forwardReply", first, indexes: [], codes: [] });
  }

  /** The connection to a follower has ended, and its requests with it. */
  forgetFrom(sid: number): void {
    this.held = this.held.filter(({ from }) => from !== sid);
  }

  /** This member's part in the ensemble has changed. */
  forget(): void {
    this.held = [];
  }
}
