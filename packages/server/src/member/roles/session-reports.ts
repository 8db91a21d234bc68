/**
 * Reports to the leader which sessions this member has heard. A report is sent even if it is empty, and even while this
 * member catches up, so the leader can tell a silent client from a report that is late.
 */
import type { PeerMessage } from "@rookery/protocol/peer";
import type { MemberContext } from "../base/context.ts";
import type { ServerSession } from "../clients/client.ts";
import type { Connections } from "../clients/connections.ts";
import type { Replication } from "../state/replication.ts";

export type Touch = Extract<PeerMessage, { type: "touch" }>;

/** How many sessions go into one message. */
const SESSIONS_MAX = 16_384;
const AGO_MS_MAX = 2 ** 31 - 1;

export class SessionReports {
  /** Half a tick, or less if sessions may be shorter than two ticks. */
  readonly intervalMs: number;
  /** The election timeout of each server that has named its own. */
  private readonly electionTimeouts = new Map<number, number>();
  private reportedMs: number;
  /** The epoch in which this member has last reported while it served. */
  private epoch = 0;

  constructor(
    private readonly base: MemberContext,
    private readonly replication: Replication,
    private readonly connections: Connections,
  ) {
    const { tickTimeMs, minSessionTimeoutMs = 2 * tickTimeMs } = base.options;
    this.intervalMs = Math.max(10, Math.floor(Math.min(tickTimeMs / 2, minSessionTimeoutMs / 4)));
    this.reportedMs = base.turn.nowMs;
  }

  /** The longest election timeout in the ensemble. A server answers its clients for so long after it is cut off. */
  get electionMsMax(): number {
    return Math.max(this.replication.timeouts.electionMs, ...this.electionTimeouts.values());
  }

  /** Any peer may lead while this member is cut off, so each must know this member's election timeout. */
  onLinkUp(sid: number): void {
    this.send(sid, [], true);
  }

  onTouch(from: number, { electionTimeoutMs }: Touch): void {
    if (electionTimeoutMs !== undefined) this.electionTimeouts.set(from, electionTimeoutMs);
  }

  /** Must be called every {@link intervalMs}. What is heard without a leader is reported to the next one. */
  report(): void {
    const { base, connections } = this;
    const { leader, epoch, canServe } = this.replication.role;
    if (leader === 0) return;
    const since = this.reportedMs;
    // The reports of an earlier epoch may have gone to a leader that was already replaced.
    const repeats = canServe && epoch !== this.epoch;
    if (canServe) this.epoch = epoch;
    const isHeard = ({ heardMs, timeoutMs }: ServerSession) =>
      heardMs >= since || (repeats && base.turn.nowMs - heardMs < timeoutMs);
    this.reportedMs = base.turn.nowMs;
    const left = connections.disconnected.splice(0);
    if (leader === base.sid) return;
    const heard = left.filter(isHeard);
    for (const { session } of connections.clients)
      if (session !== undefined && !session.isLocal && isHeard(session)) heard.push(session);
    while (heard.length > SESSIONS_MAX) this.send(leader, heard.splice(0, SESSIONS_MAX), false);
    this.send(leader, heard, true);
  }

  private send(to: number, heard: readonly ServerSession[], isLast: boolean): void {
    const sessions = Buffer.allocUnsafe(8 * heard.length);
    for (const [at, { id }] of heard.entries()) sessions.writeBigInt64BE(id, 8 * at);
    const { replication } = this;
    const { canServe, epoch, leader } = replication.role;
    const earlierEpochAgoMs = Math.min(replication.now() - replication.contact.outside(epoch), AGO_MS_MAX);
    replication.send(to, {
      type: "touch",
      sessions,
      ...(isLast && { electionTimeoutMs: replication.timeouts.electionMs }),
      ...(canServe && to === leader && { earlierEpochAgoMs }),
    });
  }
}
