/**
 * The leases under which servers answer their clients (§12.1 of the consensus). A lease lasts for an election timeout
 * from when its holder *sent* the question that was answered, so delay can only shorten it. It is never longer than the
 * leader's timeout, or the length in the log (`../roles/lease-length.ts`).
 *
 * - A leader has one from each message that a quorum acknowledges.
 * - Any other server asks its leader in its acknowledgements and reports. The leader echoes the request while it has a
 *   lease itself, and that server's reports over the present connection are recent (`PeerLease.isPunctual`).
 *
 * **Invariant**: no lease outlasts the leader's last contact with a quorum by more than twice the logged length.
 */
import type { Core, Timeouts } from "@rookery/consensus";
import type { Message, PeerMessage } from "@rookery/protocol/peer";
import { PeerLease } from "./peer-lease.ts";

export type Touch = Extract<PeerMessage, { type: "touch" }>;

/** For how many election timeouts a report may be late before its server gets no further lease. */
const LATE_TIMEOUTS = 3;

/** The length of leases until the log has another, in milliseconds. It is the default election timeout. */
export const FIRST_LEASE_MS = 2000;

export class Leases {
  /** The length of leases that the applied entries have set. */
  logged: () => number | undefined = () => undefined;
  private readonly peers = new Map<number, PeerLease>();
  /** The servers whose present connection has not shown yet which process they are. */
  private readonly unknown = new Set<number>();
  /** When this member's lease as a leader ends, as last computed. */
  private ownUntilMs = Number.NEGATIVE_INFINITY;
  /** For how long this member has lacked the lease for its role. Undefined while it is not known to lack it. */
  private lapsedMs: number | undefined;
  private isAskDue = false;
  /** False under a ZooKeeper leader, which gives no leases. */
  private readonly isNeeded: boolean;

  constructor(
    private readonly core: Core,
    private readonly timeouts: Timeouts,
    private readonly bootId: number,
    { isNeeded = true } = {},
  ) {
    this.isNeeded = isNeeded;
  }

  of(sid: number): PeerLease | undefined {
    return this.peers.get(sid);
  }

  get loggedMs(): number {
    return this.logged() ?? FIRST_LEASE_MS;
  }

  /** The longest lease that an earlier leader can have given. One of peer protocol 5 logs none, so the peers count too. */
  get longestMs(): number {
    const timeouts = [this.timeouts, ...this.peers.values()].map(({ electionMs }) => electionMs);
    // mutation: logged-lease-counts
    const { loggedMs } = this;
    return Math.max(loggedMs, ...timeouts);
  }

  /** The length of the leases that this member has and gives as a leader. */
  private get lengthMs(): number {
    // mutation: lease-within-logged
    return Math.min(this.timeouts.electionMs, this.loggedMs);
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
    if (nowMs >= this.ownUntilMs) this.ownUntilMs = this.core.quorumHeardAt(nowMs) + this.lengthMs;
    // mutation: leader-lease
    return nowMs < this.ownUntilMs;
  }

  private heldUntilMs(leader: number): number {
    // mutation: follower-lease
    return this.isNeeded ? (this.peers.get(leader)?.heldUntilMs ?? Number.NEGATIVE_INFINITY) : Number.POSITIVE_INFINITY;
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
    if (peer === undefined || peer.connection.sentAt < 0) return {};
    const { sentAt, arrivedMs } = peer.connection;
    const { electionMs } = this.timeouts;
    // The leader's clock has gone on while its message travelled, so this is no later than what it showed then.
    const coveredAt = Math.max(1, Math.floor(sentAt + untilMs - arrivedMs));
    const isUrgent = peer.heldUntilMs < nowMs + Math.min(electionMs, peer.electionMs) / 2;
    return { coveredAt, ...(isUrgent && { leaseAsked: Math.floor(nowMs) + electionMs }) };
  }

  /** Whether the leader is heard, and has stopped renewing this member's lease all the same. */
  isWithheld(leader: number): boolean {
    const peer = this.peers.get(leader);
    if (peer === undefined || peer.heldUntilMs < 0) return false;
    const halfMs = Math.min(this.timeouts.electionMs, peer.electionMs) / 2;
    return peer.heldUntilMs < peer.connection.arrivedMs + halfMs + this.timeouts.heartbeatMs;
  }

  /** Gives the peer the lease that it has asked for, if it may have one. Returns its end, on the peer's clock. */
  grant(sid: number, nowMs: number): number | undefined {
    const peer = this.peers.get(sid);
    if (peer === undefined || peer.connection.asked === 0) return undefined;
    // mutation: lease-needs-a-report
    if (peer.connection.reportDueMs === Number.NEGATIVE_INFINITY) return undefined;
    const electionMs = Math.max(this.timeouts.electionMs, peer.electionMs);
    // mutation: lease-needs-reports
    if (peer.isPunctual && nowMs > peer.connection.reportDueMs + LATE_TIMEOUTS * electionMs) return undefined;
    if (this.core.learners.get(sid)?.active !== true || !this.leads(nowMs)) return undefined;
    peer.renew(peer.connection.askedMs);
    // mutation: leader-shortens-lease
    const excessMs = Math.max(0, peer.electionMs - this.lengthMs);
    return peer.connection.asked - excessMs;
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
    const peer = this.identify(from, message.type === "touch" ? message : undefined);
    if (peer === undefined) return;
    const { connection } = peer;
    if (message.type === "touch") {
      // mutation: only-punctual-is-late
      peer.isPunctual ||= message.sentAt !== undefined;
    } else if (message.type !== "appendAck" && message.sentAt >= connection.sentAt) {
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
  onReport(from: number, { coveredAt, overtakes }: Touch, lateMs: number): void {
    const peer = this.peers.get(from);
    if (peer === undefined || coveredAt === undefined) return;
    peer.coveredMs = Math.max(peer.coveredMs, coveredAt);
    peer.connection.reportDueMs = peer.coveredMs + lateMs;
    if (peer.isPunctual && overtakes !== true) this.core.setReceivedUntil(from, Math.floor(coveredAt + lateMs));
  }

  /** A process stays the same across connections. Undefined until the present one has carried its introduction. */
  private identify(sid: number, touch: Touch | undefined): PeerLease | undefined {
    const known = this.peers.get(sid);
    if (touch?.bootId === undefined) return this.unknown.size > 0 && this.unknown.has(sid) ? undefined : known;
    const { bootId, electionTimeoutMs = this.timeouts.electionMs } = touch;
    this.unknown.delete(sid);
    // mutation: new-process-is-new-holder
    if (known !== undefined && bootId === known.bootId) return known;
    const peer = new PeerLease(bootId, electionTimeoutMs);
    this.peers.set(sid, peer);
    return peer;
  }
}
