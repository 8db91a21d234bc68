/**
 * This member's current role: leader, follower, or neither. Other parts must not cache its fields, since
 * `role-changes.ts` replaces them.
 */
import type { MemberContext } from "../context.ts";
import { Health } from "../replication/health.ts";
import type { Replication } from "../replication/replication.ts";
import type { Forwarder } from "./forwarder.ts";
import type { LeaderRole } from "./leader-role.ts";

export class Role {
  /** Set while this member leads and may decide requests. */
  leading: LeaderRole | undefined = undefined;
  /** Set while this member serves clients and another member leads. */
  forwarding: Forwarder | undefined = undefined;
  /** There is no quorum, and the member serves reads to clients that accept that. */
  isReadOnly = false;
  /** An operator has taken this member out of service: see `drainer.ts`. */
  isDrained = false;
  /** When this member began to lead or to follow, by the wall clock; 0 while it does neither. */
  sinceMs = 0;
  /** When this member began to serve for the first time, by the monotonic clock. */
  servesFromMs = Number.POSITIVE_INFINITY;
  /** When the member lost its leader, by the monotonic clock. Valid only while it has none. */
  leaderlessSinceMs: number;
  readonly health: Health;

  constructor(
    private readonly base: MemberContext,
    private readonly replication: Replication,
  ) {
    const { syncMs, checkMs, turn } = base;
    const { electionMs } = replication.timeouts;
    // When many clients write large values, a healthy disk may need a second to flush them.
    this.health = new Health({ sampleMs: checkMs, flushMs: electionMs, syncMs, recoveryMs: electionMs }, turn.nowMs);
    this.leaderlessSinceMs = turn.nowMs;
  }

  /** Whether this member leads or follows. */
  get hasLeader(): boolean {
    return this.leading !== undefined || this.forwarding !== undefined;
  }

  /**
   * Whether this member leads or follows, and its data is too stale to serve. A leader can lag too: its followers apply
   * what it has committed, also while its own disk hangs. A leader that nobody follows is never behind, since no other
   * server has newer data.
   */
  get isBehind(): boolean {
    if (this.isLeaseOverdue) return true;
    // mutation: stale-leader
    return !this.health.follows && this.hasLeader && !this.leadsWithoutFollowers;
  }

  /** Whether this member follows, and has waited too long for a lease. It cannot know how stale its data is then. */
  get isLeaseOverdue(): boolean {
    return this.forwarding !== undefined && this.replication.leases.isOverdue;
  }

  private get leadsWithoutFollowers(): boolean {
    return this.leading !== undefined && this.replication.core.learners.size === 0;
  }

  /** Whether clients are answered, which includes read-only mode. */
  get serving(): boolean {
    return !this.base.isEnding && !this.base.isDraining && ((this.hasLeader && !this.isBehind) || this.isReadOnly);
  }

  /** Whether {@link isBehind} will soon hold, unless the next entry is begun. */
  get isFallingBehind(): boolean {
    return this.health.isFallingBehind && !this.leadsWithoutFollowers;
  }

  /** The member's mode, as ZooKeeper names it in reports. */
  get mode(): "standalone" | "leader" | "follower" | "observer" | "read-only" {
    if (this.base.options.ensemble === undefined) return "standalone";
    if (this.isReadOnly) return "read-only";
    if (this.leading !== undefined) return "leader";
    return this.replication.role.role === "observing" ? "observer" : "follower";
  }
}
