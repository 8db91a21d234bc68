/** The counters of a member. They are plain numbers, because the path of requests writes them. Reports read them. */
import { OPERATION_CODES } from "@rookery/protocol/client";
import { LatencyCounts } from "./latency-counts.ts";

/** The count, sum, minimum and maximum of measured values. */
export class Summary {
  count = 0;
  sum = 0;
  min = 0;
  max = 0;

  /** @param times - How many measurements the value stands for. */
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
 * A {@link Summary} with percentiles: of everything since the last reset, and of the last minute or two. Values are milliseconds.
 */
export class Latency extends Summary {
  readonly counts = new LatencyCounts();
  /** The counts at the last two calls of {@link pass}. */
  private passed = new LatencyCounts();
  private passedBefore = this.passed;

  override add(value: number): void {
    super.add(value);
    this.counts.add(Math.round(value * 1000));
  }

  /** Never below the truth, and at most 1.6 % above it. */
  percentileMs(percent: number): number {
    return this.count === 0 ? 0 : Math.min(this.counts.since(undefined, percent / 100), this.max);
  }

  /** The percentile of what was measured since the last call of {@link pass} but one; NaN if that is nothing. */
  recentMs(percent: number): number {
    return this.counts.since(this.passedBefore, percent / 100);
  }

  /** Begins a new interval. */
  pass(): void {
    this.passedBefore = this.passed;
    this.passed = this.counts.copy();
  }

  override reset(): void {
    super.reset();
    this.counts.reset();
    this.passed = new LatencyCounts();
    this.passedBefore = this.passed;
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

  /** The entry that is timed goes on to be. */
  reset(): void {
    this.ack.reset();
    this.queueSize.reset();
    this.queueTime.reset();
  }
}

export class Stats {
  /** Frames from and to clients. */
  packetsReceived = 0;
  packetsSent = 0;
  /** From a request's arrival to its reply, in milliseconds. */
  readonly latency = new Summary();
  readonly readLatency = new Latency();
  readonly updateLatency = new Latency();
  /** How long the log took to make a batch durable, in milliseconds. */
  readonly flushTime = new Latency();
  /** Flushes that took longer than `fsync.warningthresholdms`. */
  slowFlushes = 0;
  /** When the state was last committed, by the wall clock; 0 before the first time. */
  committedMs = 0;
  /** How long a state commit took, in milliseconds, and how many changes it had. */
  readonly commitTime = new Latency();
  readonly commitSize = new Summary();
  /** How many transactions were applied in one run. */
  readonly batchSize = new Summary();
  connectionRequests = 0;
  connectionsRejected = 0;
  connectionsDropped = 0;
  sessionlessExpired = 0;
  sessionsExpired = 0;
  revalidations = 0;
  authFailures = 0;
  /** TLS connections whose handshake failed. */
  failedHandshakes = 0;
  /** TLS connections that were closed because too many handshakes were under way. */
  handshakesExceeded = 0;
  /** Clients that named this ensemble as the one they mean, that named another, and that named none. */
  ensembleAuthSuccesses = 0;
  ensembleAuthFailures = 0;
  ensembleAuthSkips = 0;
  digestMismatches = 0;
  /** How many servers got another disk in the place of a lost one. */
  disksReplaced = 0;
  throttled = 0;
  /** What the throttles did: how many requests waited or were dropped, and how many connections were closed for large requests. */
  throttleWaits = 0;
  readonly throttleQueueTime = new Latency();
  stale = 0;
  staleDropped = 0;
  largeRejected = 0;
  /** How many tokens the connection throttle lacked, at each new connection. */
  readonly tokenDeficit = new Summary();
  bytesReceived = 0;
  /** Bytes of replies and of events, without their length prefixes. */
  responseBytes = 0;
  watchBytes = 0;
  proposals = 0;
  /** When the last proposal was made, by the monotonic clock. */
  proposedMs = 0;
  /**
   * `proposalLatency` is from a proposal to its application here, on the leader. `propagationLatency` is from the leader's decision to its
   * application on any member, measured once per run.
   */
  readonly proposalLatency = new Latency();
  readonly propagationLatency = new Latency();
  /** Entries that came from a leader. */
  proposalsReceived = 0;
  /** What the leader measures of each other member, by sid. */
  readonly followers = new Map<number, FollowerTimes>();
  /** How long the event loop stood still each time, in milliseconds. */
  readonly pauseTime = new Latency();
  readonly proposalBytes = new Summary();
  proposalBytesLast = -1;
  /** How often this member began to look for a leader, and how long it was without one, in milliseconds. */
  lookings = 0;
  readonly electionTime = new Summary();
  /** Those of these times after which this member led. */
  readonly electionTimeOfLeader = new Summary();
  /** How many members this one, as the leader, has brought in line with entries, and how many with a snapshot. */
  diffs = 0;
  snapshots = 0;
  /** How many transactions this member committed as the leader, and how many it heard of from a leader. */
  commits = 0;
  commitsReceived = 0;
  /** The admin commands `snapshot` and `restore`: how many failed, how many came too soon, and how long each restore took. */
  snapshotErrors = 0;
  snapshotsLimited = 0;
  restoreErrors = 0;
  restoresLimited = 0;
  readonly restoreTime = new Summary();
  /** Writes refused by a hard quota, by the first name in their path. */
  readonly quotaExceeded = new Map<string, number>();
  ttlCreated = 0;
  ttlDeleted = 0;
  /** Sessions that were granted to a client, and sessions that were closed at their client's request. */
  sessionsOpened = 0;
  sessionsClosed = 0;
  /** Requests by opcode. Opcodes below 0 are not counted. */
  readonly requests = new Float64Array(1 + Math.max(...OPERATION_CODES.map(([, opcode]) => opcode)));
  responseBytesLast = -1;
  responseBytesMin = -1;
  responseBytesMax = -1;

  private passedMs = 0;

  /** Must be called now and then. Begins a new interval for recent percentiles when the last one has taken `intervalMs`. */
  pass(nowMs: number, intervalMs: number): void {
    if (nowMs - this.passedMs < intervalMs) return;
    this.passedMs = nowMs;
    for (const value of Object.values(this)) if (value instanceof Latency) value.pass();
    for (const { ack, queueTime } of this.followers.values()) {
      ack.pass();
      queueTime.pass();
    }
  }

  /** Counts a transaction that was proposed, with its length in bytes. */
  proposed(bytes: number, nowMs: number): void {
    this.proposedMs = nowMs;
    this.proposals++;
    this.proposalBytes.add(bytes);
    this.proposalBytesLast = bytes;
  }

  /** Counts a reply. `frameBytes` includes the length prefix. */
  responded(frameBytes: number): void {
    this.responseBytes += frameBytes - 4;
    this.sized(frameBytes - 4);
  }

  /** Counts an event. `frameBytes` includes the length prefix. */
  notified(frameBytes: number): void {
    this.watchBytes += frameBytes - 4;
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
    for (const [name, first] of Object.entries(new Stats())) {
      if (first instanceof Summary) (this[name as keyof Stats] as Summary).reset();
      else if (typeof first === "number" && !KEPT.has(name)) Object.assign(this, { [name]: first });
    }
    for (const times of this.followers.values()) times.reset();
    for (const name of this.quotaExceeded.keys()) this.quotaExceeded.set(name, 0);
    this.requests.fill(0);
  }
}

/** A reset keeps the failed authentications, and the numbers that are moments. */
const KEPT: ReadonlySet<string> = new Set(["authFailures", "committedMs", "proposedMs", "passedMs"]);
