/** The counters of a member. They are plain numbers, because the path of requests writes them. Reports read them. */

import { OPERATION_CODES } from "@rookery/protocol/internal";
import { LatencyCounts } from "./latency-counts.ts";
import { MEASURES } from "./measures.ts";

/** The count, sum, minimum and maximum of measured values. */
export class Summary {
  count = 0;
  sum = 0;
  min = 0;
  max = 0;

  /** @param times - How many measurements the value represents. */
  add(value: number, times = 1): void {
    if (this.count === 0 || value < this.min) this.min = value;
    if (value > this.max) this.max = value;
    this.count += times;
    this.sum += value * times;
  }

  get average(): number {
    return this.count === 0 ? 0 : this.sum / this.count;
  }

  reset(): void {
    this.count = 0;
    this.sum = 0;
    this.min = 0;
    this.max = 0;
  }
}

/**
 * A {@link Summary} with percentiles: of everything since the last reset, and of the last minute or two. Values are
 * milliseconds.
 */
export class Latency extends Summary {
  readonly counts = new LatencyCounts();
  /** The counts at the last two calls of {@link rotate}. */
  private atLastRotation = new LatencyCounts();
  private atPreviousRotation = this.atLastRotation;

  override add(value: number): void {
    super.add(value);
    this.counts.add(Math.round(value * 1000));
  }

  /** An upper bound of the percentile, at most 1.6 % above the exact value. */
  percentileMs(percent: number): number {
    return this.count === 0 ? 0 : Math.min(this.counts.since(undefined, percent / 100), this.max);
  }

  /** The percentile over the current and the previous interval; NaN if they have no measurements. */
  recentMs(percent: number): number {
    return this.counts.since(this.atPreviousRotation, percent / 100);
  }

  /** Begins a new interval. */
  rotate(): void {
    this.atPreviousRotation = this.atLastRotation;
    this.atLastRotation = this.counts.copy();
  }

  override reset(): void {
    super.reset();
    this.counts.reset();
    this.atLastRotation = new LatencyCounts();
    this.atPreviousRotation = this.atLastRotation;
  }
}

/** What a leader measures of one follower. */
export class FollowerTimes {
  /** From sending an entry to hearing that it is durable on the follower, in milliseconds. */
  readonly ack = new Latency();
  /** How many entries a message has, and how long the newest of them waited to be sent, in milliseconds. */
  readonly queueSize = new Summary();
  readonly queueTime = new Latency();
  /** The index of the entry that is timed now; 0 for none. */
  index = 0;
  sentMs = 0;

  /** Resets the statistics. The measurement in progress continues. */
  reset(): void {
    this.ack.reset();
    this.queueSize.reset();
    this.queueTime.reset();
  }
}

type Names<Kind extends keyof typeof MEASURES> = keyof (typeof MEASURES)[Kind];
type Metrics = Record<Names<"gauge"> | Names<"counter">, number> &
  Readonly<Record<Names<"summary">, Summary> & Record<Names<"median"> | Names<"latency">, Latency>>;

function newMetrics(): Metrics {
  const all = Object.entries(MEASURES).flatMap(([kind, helps]) => {
    const make = () =>
      kind === "gauge" || kind === "counter" ? 0 : kind === "summary" ? new Summary() : new Latency();
    return Object.keys(helps).map((name) => [name, make()]);
  });
  return Object.fromEntries(all);
}

export class Stats {
  /**
   * One value for each line of {@link MEASURES}. The other fields are metrics that reports show in a way of their own.
   */
  readonly metrics = newMetrics();
  /** From a request's arrival to its reply, in milliseconds. */
  readonly latency = new Summary();
  /** When the state was last committed, by the wall clock; 0 before the first time. */
  committedMs = 0;
  /** When the last proposal was made, by the monotonic clock. */
  proposedMs = 0;
  readonly proposalBytes = new Summary();
  proposalBytesLast = -1;
  /** What the leader measures of each other member, by sid. */
  readonly followers = new Map<number, FollowerTimes>();
  /** Writes refused by a hard quota, by the first name in their path. */
  readonly quotaExceeded = new Map<string, number>();
  /** Requests and connections that were refused, by the limit. */
  readonly refusals = new Map<string, number>();
  /** Sessions that were granted to a client, and sessions that were closed at their client's request. */
  sessionsOpened = 0;
  sessionsClosed = 0;
  /** Requests by opcode. Opcodes below 0 are not counted. */
  readonly requests = new Float64Array(1 + Math.max(...OPERATION_CODES.map(([, opcode]) => opcode)));
  responseBytesLast = -1;
  responseBytesMin = -1;
  responseBytesMax = -1;

  private rotatedMs = 0;

  /**
   * Must be called periodically. Begins a new interval for recent percentiles when the last one has taken `intervalMs`.
   */
  rotate(nowMs: number, intervalMs: number): void {
    if (nowMs - this.rotatedMs < intervalMs) return;
    this.rotatedMs = nowMs;
    for (const value of Object.values(this.metrics)) {
      if (value instanceof Latency) value.rotate();
    }
    for (const { ack, queueTime } of this.followers.values()) {
      ack.rotate();
      queueTime.rotate();
    }
  }

  /** Counts a transaction that was proposed, with its length in bytes. */
  proposed(bytes: number, nowMs: number): void {
    this.proposedMs = nowMs;
    this.metrics.proposal_count++;
    this.proposalBytes.add(bytes);
    this.proposalBytesLast = bytes;
  }

  /** Counts a reply. `frameBytes` includes the length prefix. */
  responded(frameBytes: number): void {
    this.metrics.response_bytes += frameBytes - 4;
    this.sized(frameBytes - 4);
  }

  /** Counts an event. `frameBytes` includes the length prefix. */
  notified(frameBytes: number): void {
    this.metrics.watch_bytes += frameBytes - 4;
    this.sized(frameBytes - 4);
  }

  private sized(bytes: number): void {
    this.responseBytesLast = bytes;
    if (this.responseBytesMin < 0 || bytes < this.responseBytesMin) this.responseBytesMin = bytes;
    if (bytes > this.responseBytesMax) this.responseBytesMax = bytes;
  }

  quotaRefused(path: string): void {
    const namespace = path.split("/", 2)[1] as string;
    this.quotaExceeded.set(namespace, (this.quotaExceeded.get(namespace) ?? 0) + 1);
  }

  /** Resets what `srst` resets: everything but failed authentications, as in ZooKeeper. */
  reset(): void {
    const first = new Stats();
    resetTo(this, first);
    resetTo(this.metrics, first.metrics);
    for (const times of this.followers.values()) times.reset();
    for (const name of this.quotaExceeded.keys()) this.quotaExceeded.set(name, 0);
    for (const name of this.refusals.keys()) this.refusals.set(name, 0);
    this.requests.fill(0);
  }
}

function resetTo<T extends object>(figures: T, first: T): void {
  for (const [name, value] of Object.entries(figures)) {
    if (value instanceof Summary) value.reset();
    else if (typeof value === "number" && !KEPT_ON_RESET.has(name)) figures[name as keyof T] = first[name as keyof T];
  }
}

/** A reset keeps the failed authentications, and the timestamps. */
const KEPT_ON_RESET: ReadonlySet<string> = new Set(["auth_failed_count", "committedMs", "proposedMs", "rotatedMs"]);
