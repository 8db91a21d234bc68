/** What this member knows of one process of another server: the leases between the two, and how far it has reported. */

/** By how much the rates of two monotonic clocks may differ. A clock that stands still is not tolerated. */
const CLOCK_DRIFT = 0.01;

/** What the leader knows of another server. All times are on the leader's clock. */
export interface Reporter {
  /** It has reported every request that it heard before this time. */
  readonly coveredMs: number;
  /** It answers no client after this time, unless the leader renews its lease. */
  readonly leaseEndMs: number;
  /** When the connection broke over which it got that lease. Infinity if it has not. */
  readonly disconnectedMs: number;
}

const NEVER = Number.NEGATIVE_INFINITY;

/** What holds only for the present connection. */
interface Connection {
  /** The newest time that the peer has sent as a leader, and when that arrived. */
  sentAt: number;
  arrivedMs: number;
  /** The end of the newest lease that the peer has asked for, on its clock, and when that arrived. */
  asked: number;
  askedMs: number;
  /** Its next complete report is late after this time. */
  reportDueMs: number;
}

export class PeerLease implements Reporter {
  /**
   * Whether the peer reports at least once per election timeout, also past its writes, so that a report can be overdue.
   * Such a peer sends `sentAt`. Release 1.5, which the handshake cannot tell from 1.8, does not.
   */
  isPunctual = false;
  coveredMs = NEVER;
  /** The peer's lease from this member began no later than this. */
  grantedMs = NEVER;
  disconnectedMs = Number.POSITIVE_INFINITY;
  /** When this member's lease from the peer ends. */
  heldUntilMs = NEVER;
  connection = newConnection();

  constructor(
    readonly bootId: number,
    readonly electionMs: number,
  ) {}

  get leaseEndMs(): number {
    return this.grantedMs + onAnyClock(this.electionMs);
  }

  /**
   * The latest time at which the peer can have sent a message that arrives now. A request for a lease that has
   * overtaken the message shows how long that has waited.
   * @param sentAt - On the peer's clock.
   */
  latestSentMs(sentAt: number | undefined, nowMs: number): number {
    const { asked, askedMs } = this.connection;
    if (sentAt === undefined) return nowMs;
    const earlierMs = asked - this.electionMs - sentAt;
    // mutation: late-report-is-dated
    return earlierMs > 0 ? Math.min(nowMs, askedMs + 1 - earlierMs * (1 - CLOCK_DRIFT)) : nowMs;
  }

  renew(grantedMs: number): void {
    this.grantedMs = Math.max(this.grantedMs, grantedMs);
    this.disconnectedMs = Number.POSITIVE_INFINITY;
  }

  disconnect(nowMs: number): void {
    this.grantedMs = Math.min(this.grantedMs, nowMs);
    this.disconnectedMs = Math.min(this.disconnectedMs, nowMs);
    this.connection = newConnection();
  }
}

function newConnection(): Connection {
  return { sentAt: NEVER, arrivedMs: NEVER, asked: 0, askedMs: NEVER, reportDueMs: NEVER };
}

/** How long a duration on another clock may last on this one. */
export function onAnyClock(ms: number): number {
  return ms * (1 + CLOCK_DRIFT);
}
