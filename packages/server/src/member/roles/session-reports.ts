/**
 * Reports to the leader which sessions this member has heard. A report is sent even if it is empty, and even while this
 * member catches up, so the leader can tell a silent client from a report that is late.
 *
 * **Invariant**: the reports on one connection to one leader name every session that was heard within its timeout. The
 * first names them all, and each further one names those that were heard since.
 */
import type { RoleState } from "@rookery/consensus";
import type { ServerSession } from "../clients/client.ts";
import type { Connections } from "../clients/connections.ts";
import type { MemberContext } from "../context.ts";
import type { Touch } from "../replication/leases.ts";
import type { Replication } from "../replication/replication.ts";

/** How many sessions go into one message. */
const SESSIONS_MAX = 16_384;
/** After so many of its intervals, a report is late. */
const LATE_INTERVALS = 1.5;
const NO_SESSIONS = new Uint8Array(0);
const AGO_MS_MAX = 2 ** 31 - 1;

/** Where the last report went, and when. */
interface Receiver extends Pick<RoleState, "leader" | "epoch" | "canServe"> {
  readonly reportedMs: number;
}

export class SessionReports {
  /** Half a tick, or less if sessions may be shorter than two ticks, or a lease than half of one. */
  readonly intervalMs: number;
  /** When {@link report} was last called. */
  private calledMs: number;
  /** The sessions without a connection that were heard here within their timeout. */
  private readonly left = new Set<ServerSession>();
  /** Undefined if the last report may have been lost with its connection. */
  private receiver: Receiver | undefined;

  constructor(
    private readonly base: MemberContext,
    private readonly replication: Replication,
    private readonly connections: Connections,
  ) {
    const { tickTimeMs, minSessionTimeoutMs = 2 * tickTimeMs } = base.options;
    const leaseMs = base.options.ensemble === undefined ? tickTimeMs : replication.timeouts.electionMs;
    this.intervalMs = Math.max(10, Math.floor(Math.min(tickTimeMs / 2, minSessionTimeoutMs / 4, leaseMs)));
    this.calledMs = base.turn.nowMs;
  }

  /** Any peer may lead while this member is cut off, so each must know how long this member's leases last. */
  onLinkUp(sid: number): void {
    // mutation: repeat-report
    if (sid === this.receiver?.leader) this.receiver = undefined;
    this.send(sid, [], this.replication.leases.introduction);
  }

  onTouch(from: number, touch: Touch): void {
    const { leases } = this.replication;
    const { nowMs } = this.base.turn;
    leases.onReport(from, touch, LATE_INTERVALS * this.intervalMs);
    const leaseGranted = touch.leaseAsked === undefined ? undefined : leases.grant(from, nowMs);
    if (leaseGranted !== undefined) this.replication.send(from, { type: "touch", sessions: NO_SESSIONS, leaseGranted });
  }

  /** Must be called every {@link intervalMs}. */
  report(): void {
    const { base, connections, left, receiver } = this;
    const { nowMs } = base.turn;
    // After a pause, the pings of that time are still in the sockets.
    // mutation: report-skips-pause
    const untilMs = Math.min(nowMs, this.calledMs + LATE_INTERVALS * this.intervalMs);
    this.calledMs = nowMs;
    const isRecent = ({ heardMs, timeoutMs }: ServerSession) => nowMs - heardMs < timeoutMs;
    for (const session of connections.disconnected.splice(0)) left.add(session);
    for (const session of left) {
      if (session.gone || session.client !== undefined || !isRecent(session)) left.delete(session);
    }
    const { leader, epoch, canServe } = this.replication.role;
    if (leader === 0 || leader === base.sid) return;
    const isKnown = receiver?.leader === leader && receiver.epoch === epoch && receiver.canServe === canServe;
    const isNews = isKnown ? ({ heardMs }: ServerSession) => heardMs >= receiver.reportedMs : isRecent;
    this.receiver = { leader, epoch, canServe, reportedMs: nowMs };
    const heard = this.sessionsWhere(isNews);
    while (heard.length > SESSIONS_MAX) this.send(leader, heard.splice(0, SESSIONS_MAX), {});
    const { leases } = this.replication;
    const end = { ...leases.introduction, ...leases.endOfReport(leader, untilMs, nowMs) };
    this.send(leader, heard, end);
    // The reports may wait behind writes. One that names all sessions in one message needs none of the earlier ones.
    // mutation: report-overtakes-writes
    const all = isKnown && leases.isWithheld(leader) ? this.sessionsWhere(isRecent) : undefined;
    if (all !== undefined && all.length <= SESSIONS_MAX) this.send(leader, all, { ...end, overtakes: true });
  }

  private sessionsWhere(isWanted: (session: ServerSession) => boolean): ServerSession[] {
    const found = [...this.left].filter(isWanted);
    for (const { session } of this.connections.clients) {
      if (session !== undefined && !session.isLocal && (isWanted(session) || isBeingCreated(session)))
        found.push(session);
    }
    return found;
  }

  private send(to: number, heard: readonly ServerSession[], end: Partial<Touch>): void {
    const { replication, base } = this;
    const sessions = Buffer.allocUnsafe(8 * heard.length);
    const ages = Buffer.allocUnsafe(4 * heard.length);
    for (const [at, session] of heard.entries()) {
      sessions.writeBigInt64BE(session.id, 8 * at);
      ages.writeUInt32BE(isBeingCreated(session) ? 0 : ageOf(session.heardMs, base.turn.nowMs), 4 * at);
    }
    const { canServe, epoch, leader } = replication.role;
    const earlierEpochAgoMs = ageOf(replication.contact.outside(epoch), replication.now());
    replication.send(to, {
      type: "touch",
      sessions,
      sentAt: Math.max(1, Math.ceil(base.turn.nowMs)),
      ...(heard.length > 0 && { ages }),
      ...end,
      ...(canServe && to === leader && { earlierEpochAgoMs }),
    });
  }
}

/** Its client cannot ping before the answer, and trusts the session from then on. So it counts as heard meanwhile. */
function isBeingCreated({ tree, client }: ServerSession): boolean {
  // mutation: new-session-is-heard
  return tree === undefined && client?.state === "opening" && client.grantIndex === 0;
}

function ageOf(thenMs: number, nowMs: number): number {
  return Math.min(Math.max(0, Math.floor(nowMs - thenMs)), AGO_MS_MAX);
}
