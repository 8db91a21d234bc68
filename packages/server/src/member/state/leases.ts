/**
 * The leases under which servers answer their clients (§12.1 of the consensus). A lease lasts for an election timeout
 * from when its holder *sent* the question that was answered, so delay can only shorten it.
 *
 * - A leader has one from each message that a quorum acknowledges.
 * - Any other server asks its leader in its acknowledgements and reports. The leader echoes the request while it has a
 *   lease itself, and that server's reports over the present connection are recent (`PeerLease.isPunctual`).
 *
 * **Invariant**: no lease outlasts the leader's last contact with a quorum by more than two election timeouts.
 *
 * A server of release 1.4 or earlier has no lease, and gives none. It answers until its leader has been silent for an
 * election timeout, and that time stands in for its lease.
 */
import type { Core, Timeouts } from "@rookery/consensus";
import type { AppendAck, Message, PeerMessage } from "@rookery/protocol/peer";
import { PeerLease } from "./peer-lease.ts";

export type Touch = Extract<PeerMessage, { type: "touch" }>;

/** For how many election timeouts a report may be late before its server gets no further lease. */
const LATE_TIMEOUTS = 3;

export class Leases {
  private readonly peers = new Map<number, PeerLease>();
  /** The servers whose present connection has not shown yet which process they are. */
  private readonly unknown = new Set<number>();
  /** When this member's lease as a leader ends, as last computed. */
  private ownUntilMs = Number.NEGATIVE_INFINITY;
  /** For how long this member has lacked the lease for its role. Undefined while it is not known to lack it. */
  private lapsedMs: number | undefined;
  private isAskDue = false;

  constructor(
    private readonly core: Core,
    private readonly timeouts: Timeouts,
    private readonly bootId: number,
  ) {}

  of(sid: number): PeerLease | undefined {
    return this.peers.get(sid);
  }

  /** The longest election timeout in the ensemble, which is the longest lease. */
  get electionMsMax(): number {
    return Math.max(this.timeouts.electionMs, ...[...this.peers.values()].map(({ electionMs }) => electionMs ?? 0));
  }

  // ── This member's lease ────────────────────────────────────────────────────────────────────────────────────

  /** Whether this member has a leader, and must not answer its clients. */
  isLapsed(nowMs: number): boolean {
    const { canServe, role, leader } = this.core.role;
    if (!canServe || (role === "leading" ? this.leads(nowMs) : nowMs < this.heldUntilMs(leader))) return false;
    this.lapsedMs ??= 0;
    return true;
  }

  /** Must be called every `intervalMs`. The calls are counted, not the time, so that a pause counts for nothing. */
  tick(intervalMs: number): void {
    if (this.lapsedMs !== undefined) this.lapsedMs += intervalMs;
  }

  /** Whether the lease has lapsed for so long that clients are better off elsewhere. */
  get isOverdue(): boolean {
    return (this.lapsedMs ?? 0) > this.timeouts.electionMs;
  }

  /** Whether a lease that had lapsed holds again. True once for each lapse. */
  takeRenewal(nowMs: number): boolean {
    if (this.lapsedMs === undefined || this.isLapsed(nowMs)) return false;
    this.lapsedMs = undefined;
    return true;
  }

  /** The member has another leader, or none. */
  forgetLapse(): void {
    this.lapsedMs = undefined;
  }

  private leads(nowMs: number): boolean {
    if (nowMs >= this.ownUntilMs) this.ownUntilMs = this.core.quorumHeardAt(nowMs) + this.timeouts.electionMs;
    // mutation: leader-lease
    return nowMs < this.ownUntilMs;
  }

  private heldUntilMs(leader: number): number {
    const peer = this.peers.get(leader);
    // mutation: follower-lease
    return peer?.bootId === undefined ? Number.POSITIVE_INFINITY : peer.heldUntilMs;
  }

  // ── Sending ────────────────────────────────────────────────────────────────────────────────────────────────

  /** Adds a request to the answer to a heartbeat, and a lease to a heartbeat. Neither waits behind entries. */
  stamp(to: number, message: Message, nowMs: () => number): Message {
    if (message.type === "appendAck" && this.isAskDue) {
      this.isAskDue = false;
      return { ...message, leaseAsked: nowMs() + this.timeouts.electionMs };
    }
    const leaseGranted = message.type === "heartbeat" ? this.grant(to, nowMs()) : undefined;
    return leaseGranted === undefined ? message : ({ ...message, leaseGranted } as Message);
  }

  /** The fields by which a peer knows this process. */
  get introduction(): Pick<Touch, "bootId" | "electionTimeoutMs"> {
    return { bootId: this.bootId, electionTimeoutMs: this.timeouts.electionMs };
  }

  /** The fields that end a report of everything that was heard until `untilMs`. */
  endOfReport(leader: number, untilMs: number, nowMs: number): Pick<Touch, "coveredAt" | "leaseAsked"> {
    const peer = this.peers.get(leader);
    if (peer?.bootId === undefined || peer.connection.sentAt < 0) return {};
    const { sentAt, arrivedMs } = peer.connection;
    const { electionMs } = this.timeouts;
    // The leader's clock has gone on while its message travelled, so this is no later than what it showed then.
    const coveredAt = Math.max(1, Math.floor(sentAt + untilMs - arrivedMs));
    const isUrgent = peer.heldUntilMs < nowMs + electionMs / 2;
    return { coveredAt, ...(isUrgent && { leaseAsked: Math.floor(nowMs) + electionMs }) };
  }

  /** Whether the leader is heard, and has stopped renewing this member's lease all the same. */
  isWithheld(leader: number): boolean {
    const peer = this.peers.get(leader);
    const halfMs = this.timeouts.electionMs / 2;
    if (peer?.bootId === undefined || peer.heldUntilMs < 0) return false;
    return peer.heldUntilMs < peer.connection.arrivedMs + halfMs + this.timeouts.heartbeatMs;
  }

  /** Gives the peer the lease that it has asked for, if it may have one. Returns the echo of its request. */
  grant(sid: number, nowMs: number): number | undefined {
    const peer = this.peers.get(sid);
    if (peer?.bootId === undefined || peer.connection.asked === 0) return undefined;
    // mutation: lease-needs-a-report
    if (peer.connection.reportDueMs === Number.NEGATIVE_INFINITY) return undefined;
    const electionMs = Math.max(this.timeouts.electionMs, peer.electionMs ?? 0);
    // mutation: lease-needs-reports
    if (peer.isPunctual && nowMs > peer.connection.reportDueMs + LATE_TIMEOUTS * electionMs) return undefined;
    if (this.core.learners.get(sid)?.active !== true || !this.leads(nowMs)) return undefined;
    peer.renew(peer.connection.askedMs);
    return peer.connection.asked;
  }

  // ── Receiving ──────────────────────────────────────────────────────────────────────────────────────────────

  onLinkUp(sid: number): void {
    this.unknown.add(sid);
  }

  onLinkDown(sid: number, nowMs: number): void {
    this.peers.get(sid)?.disconnect(nowMs);
  }

  onMessage(from: number, message: PeerMessage, nowMs: number): void {
    const { type } = message;
    if (type !== "append" && type !== "appendAck" && type !== "heartbeat" && type !== "touch") return;
    const peer = this.identify(from, message.type === "touch" ? message.bootId : undefined);
    const { connection } = peer;
    if (message.type === "touch") {
      peer.electionMs = message.electionTimeoutMs ?? peer.electionMs;
      // mutation: only-punctual-is-late
      peer.isPunctual ||= message.sentAt !== undefined;
    } else if (message.type === "appendAck") this.onAck(peer, message, nowMs);
    else if (message.sentAt >= connection.sentAt) {
      connection.sentAt = message.sentAt;
      connection.arrivedMs = nowMs;
    }
    if (message.type === "heartbeat") this.isAskDue = true;
    if ((message.type === "heartbeat" || message.type === "touch") && message.leaseGranted !== undefined) {
      peer.heldUntilMs = Math.max(peer.heldUntilMs, message.leaseGranted);
    }
    if ((message.type === "appendAck" || message.type === "touch") && (message.leaseAsked ?? 0) > connection.asked) {
      connection.asked = message.leaseAsked as number;
      connection.askedMs = nowMs;
    }
  }

  /**
   * A report has arrived.
   * @param lateMs - A longer gap between two reports shows that they are late.
   */
  onReport(from: number, { coveredAt, electionTimeoutMs, overtakes }: Touch, nowMs: number, lateMs: number): void {
    const peer = this.peers.get(from);
    if (peer?.bootId !== undefined && coveredAt !== undefined) {
      peer.coveredMs = Math.max(peer.coveredMs, coveredAt);
      peer.connection.reportDueMs = peer.coveredMs + lateMs;
      if (peer.isPunctual && overtakes !== true) this.core.setReceivedUntil(from, Math.floor(coveredAt + lateMs));
    } else if (peer !== undefined && peer.bootId === undefined && electionTimeoutMs !== undefined) {
      if (this.core.learners.get(from)?.active === true) this.onUndatedReport(from, peer, nowMs, lateMs);
    }
  }

  /** A process that repeats its reports stays the same across connections. Any other is a new one on each. */
  private identify(sid: number, bootId: number | undefined): PeerLease {
    const known = this.peers.get(sid);
    const isFirst = this.unknown.size > 0 && this.unknown.delete(sid);
    // mutation: new-process-is-new-holder
    if (known !== undefined && (bootId === undefined ? !isFirst : bootId === known.bootId)) return known;
    const peer = new PeerLease(bootId, this.timeouts.electionMs);
    if (bootId === undefined && known !== undefined) peer.coveredMs = known.coveredMs;
    this.peers.set(sid, peer);
    return peer;
  }

  // ── Earlier releases ───────────────────────────────────────────────────────────────────────────────────────

  /** This leader goes on sending to a silent learner for an election timeout and a heartbeat (§6.1). */
  private onAck(peer: PeerLease, { sentAt }: AppendAck, nowMs: number): void {
    if (peer.bootId !== undefined) return;
    const { electionMs, heartbeatMs } = this.timeouts;
    const contactMs = Math.min(sentAt, nowMs);
    peer.renew(contactMs + electionMs + heartbeatMs);
    // Releases up to 1.3 send no report while their clients are silent.
    if (peer.electionMs === undefined) peer.coveredMs = Math.max(peer.coveredMs, contactMs);
  }

  /**
   * A report of release 1.4 covers the time until it arrives, unless it is late. Then the server's sessions get a
   * timeout from now, as if its lease ended here.
   */
  private onUndatedReport(sid: number, known: PeerLease, nowMs: number, lateMs: number): void {
    let peer = known;
    const { reportedMs } = known.connection;
    // mutation: late-report-of-earlier-release
    if (reportedMs >= 0 && nowMs - reportedMs >= lateMs) {
      peer = Object.assign(new PeerLease(undefined, this.timeouts.electionMs), known);
      known.endLeaseAt(nowMs);
      this.peers.set(sid, peer);
    }
    peer.coveredMs = nowMs;
    peer.connection.reportedMs = nowMs;
  }
}
