/**
 * Wraps the peer network with metrics: how long each follower takes to acknowledge entries, and how much is queued for
 * it. Only one entry per follower is timed at once, so that a message costs a comparison.
 */
import type { PeerMessage } from "@rookery/protocol/peer";
import type { PeerHandlers, PeerNetwork } from "../../ensemble/peer-network-interface.ts";
import type { EnsembleMember } from "../../options.ts";
import { ReplicationTimes } from "./replication-times.ts";
import { FollowerTimes, type Stats } from "./stats.ts";

export class MeasuredPeers implements PeerNetwork {
  readonly times: ReplicationTimes;
  private readonly peers: PeerNetwork;
  private readonly stats: Stats;
  private readonly nowMs: () => number;
  /** Members that have begun to follow this one, until it is clear whether they get entries or a snapshot. */
  private readonly joining = new Set<number>();

  constructor(peers: PeerNetwork, stats: Stats, nowMs: () => number) {
    this.peers = peers;
    this.stats = stats;
    this.nowMs = nowMs;
    this.times = new ReplicationTimes(stats, nowMs);
  }

  get handlers(): PeerHandlers {
    return this.peers.handlers;
  }

  set handlers(handlers: PeerHandlers) {
    this.peers.handlers = {
      ...handlers,
      onMessage: (sid, message) => {
        this.received(sid, message);
        handlers.onMessage(sid, message);
      },
    };
  }

  isAbsent(sid: number): boolean {
    return this.peers.isAbsent?.(sid) ?? false;
  }

  disconnect(sid: number, reason: string): void {
    this.peers.disconnect?.(sid, reason);
  }

  get isZooKeeper(): boolean {
    return this.peers.isZooKeeper === true;
  }

  send(to: number, message: PeerMessage): void {
    if (this.joining.size > 0 && (message.type === "append" || message.type === "snapshotOffer")) {
      if (this.joining.delete(to) && message.type === "append") {
        this.stats.metrics.diff_count++;
        this.stats.metrics.inflight_diff_count.add(this.joining.size + 1);
      }
    }
    if (message.type === "append" && message.entries.length > 0) {
      const times = this.timesOf(to);
      const nowMs = this.nowMs();
      times.queueSize.add(message.entries.length);
      times.queueTime.add(Math.max(0, nowMs - this.stats.proposedMs));
      if (times.index === 0 || nowMs - times.sentMs > LOST_MS) {
        times.index = (message.entries.at(-1) as { readonly index: number }).index;
        times.sentMs = nowMs;
      }
    }
    this.times.sent(message);
    this.peers.send(to, message);
  }

  private received(from: number, message: PeerMessage): void {
    this.times.received(message);
    if (message.type === "append") {
      this.stats.metrics.learner_proposal_received_count += message.entries.length;
    } else if (message.type === "revalidate") {
      this.stats.metrics.revalidate_count++;
    } else if (message.type === "ackEpoch") {
      this.joining.add(from);
    } else if (message.type === "appendAck") {
      const times = this.stats.followers.get(from);
      if (times === undefined || times.index === 0 || message.durable < times.index) return;
      times.ack.add(this.nowMs() - times.sentMs);
      times.index = 0;
    }
  }

  private timesOf(sid: number): FollowerTimes {
    let times = this.stats.followers.get(sid);
    if (times === undefined) {
      times = new FollowerTimes();
      this.stats.followers.set(sid, times);
    }
    return times;
  }

  connectTo(members: readonly EnsembleMember[]): void {
    this.peers.connectTo?.(members);
  }

  congested(to: number): boolean {
    return this.peers.congested(to);
  }

  start(): Promise<void> {
    return this.peers.start();
  }

  close(): Promise<void> {
    return this.peers.close();
  }
}

/** How long an acknowledgement is awaited, in milliseconds. After that, the entry was lost with its connection. */
const LOST_MS = 60_000;
