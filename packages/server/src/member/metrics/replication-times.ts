/**
 * Times the steps of replication. Only one entry is timed at once for each step, so that a message costs a few
 * comparisons.
 */
import type { RoleState } from "@rookery/consensus";
import type { PeerMessage } from "@rookery/protocol/peer";
import type { Stats, Summary } from "./stats.ts";

export class ReplicationTimes {
  private readonly quorumAck: Stopwatch;
  private readonly ackCreation: Stopwatch;
  private readonly commitPropagation: Stopwatch;
  /** When this member found the leader that it is catching up with. */
  private syncingSinceMs: number | undefined;

  constructor(
    private readonly stats: Stats,
    private readonly nowMs: () => number,
  ) {
    this.quorumAck = new Stopwatch(stats.metrics.quorum_ack_latency, nowMs);
    this.ackCreation = new Stopwatch(stats.metrics.proposal_ack_creation_latency, nowMs);
    this.commitPropagation = new Stopwatch(stats.metrics.commit_propagation_latency, nowMs);
  }

  sent(message: PeerMessage): void {
    if (message.type === "appendAck") this.ackCreation.reach(message.durable);
    else this.quorumAck.untilCommit(message);
  }

  received(message: PeerMessage): void {
    if (message.type === "append") this.ackCreation.start(message.entries.at(-1)?.index ?? 0);
    this.commitPropagation.untilCommit(message);
  }

  onRole({ role, canServe }: RoleState): void {
    const isLearner = role === "following" || role === "observing";
    if (!canServe) {
      for (const stopwatch of [this.quorumAck, this.ackCreation, this.commitPropagation]) stopwatch.cancel();
    }
    if (isLearner && canServe && this.syncingSinceMs !== undefined) {
      const name = role === "following" ? "follower_sync_time" : "observer_sync_time";
      this.stats.metrics[name].add(this.nowMs() - this.syncingSinceMs);
    }
    this.syncingSinceMs = isLearner && !canServe ? (this.syncingSinceMs ?? this.nowMs()) : undefined;
  }
}

class Stopwatch {
  /** The entry that is timed; 0 for none. */
  private index = 0;
  private startedMs = 0;

  constructor(
    private readonly times: Summary,
    private readonly nowMs: () => number,
  ) {}

  start(index: number): void {
    if (this.index !== 0 || index === 0) return;
    this.index = index;
    this.startedMs = this.nowMs();
  }

  reach(index: number): void {
    if (this.index === 0 || index < this.index) return;
    this.index = 0;
    this.times.add(this.nowMs() - this.startedMs);
  }

  /** Runs from a message with an uncommitted entry to the one that commits it. */
  untilCommit(message: PeerMessage): void {
    if (message.type !== "append" && message.type !== "heartbeat") return;
    this.reach(message.commit);
    const index = message.type === "append" ? (message.entries.at(-1)?.index ?? 0) : 0;
    if (index > message.commit) this.start(index);
  }

  cancel(): void {
    this.index = 0;
  }
}
