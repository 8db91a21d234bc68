/**
 * What a member does while it has no leader, or has not caught up with one: it records election metrics, explains why
 * no client is served, and enters read-only mode if that is enabled.
 */

import type { RoleState } from "@rookery/consensus";
import { Membership } from "@rookery/consensus/internal";
import {
  whyCatchingUp,
  whyLeftOut,
  whyNotEstablished,
  whyWithoutLease,
  withClusterIdAdvice,
} from "../../ensemble/catch-up-diagnosis.ts";
import { whyNoLeader } from "../../ensemble/no-leader.ts";
import { type Diagnosis, textOf } from "../../ensemble/remedy.ts";
import type { MemberContext } from "../context.ts";
import type { ClusterIdentity } from "../membership/cluster-identity.ts";
import type { Replication } from "../replication/replication.ts";
import type { Snapshots } from "../snapshots/snapshots.ts";
import type { Formats } from "../startup/formats.ts";
import type { Role } from "./role.ts";

/** How long there is no leader before a warning is logged, and how long until the next warning, in milliseconds. */
const EXPLAIN_AFTER_MS = 5000;
const EXPLAIN_EVERY_MS = 30_000;

export class Leaderless {
  /** When a warning last explained why no client is served. */
  private explainedMs = Number.NEGATIVE_INFINITY;
  /** When the member began to look for a leader; 0 while it has one. */
  private searchingSinceMs = 0;
  /** When the member last knew a leader, although it could not serve yet. */
  private joiningMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly base: MemberContext,
    private readonly role: Role,
    private readonly replication: Replication,
    private readonly snapshots: Pick<Snapshots, "incoming">,
    private readonly identity: ClusterIdentity | undefined,
    private readonly formats: Pick<Formats, "explain">,
  ) {
    if (base.options.ensemble === undefined) return;
    // A member of an ensemble starts in an election.
    base.stats.metrics.looking_count = 1;
    this.searchingSinceMs = base.turn.nowMs;
  }

  /** The leader that this member leads as, follows or has heard of; 0 if it knows none. */
  get leader(): number {
    const { core } = this.replication;
    return core.electedLeader || core.reportedLeader;
  }

  /** The problem and its remedy. Valid only while clients are not served, or can only read. */
  get why(): string {
    return textOf(this.diagnosis);
  }

  /** {@link why} as data. */
  get diagnosis(): Diagnosis {
    const { problem, remedies } = this.formats.explain(this.diagnose());
    const { missing } = this;
    const attemptOf = (id: number) => {
      const sid = missing.find((each) => this.identity?.idOf(each) === id);
      return sid === undefined ? undefined : this.base.peers?.failedAttemptOf?.(sid);
    };
    const { diskFault } = this.role.health;
    return {
      problem: diskFault === undefined ? problem : `${problem} This server is unhealthy: ${diskFault}.`,
      remedies: remedies.map((one) =>
        one.action === "connect" ? { ...one, attempts: one.servers.map(attemptOf) } : one,
      ),
    };
  }

  /** Voters without a connection, or with one that has carried no message since an attempt failed. */
  private get missing(): readonly number[] {
    const { missing, configurations } = this.replication.core;
    const hasFailed = (sid: number) => this.base.peers?.failedAttemptOf?.(sid) !== undefined;
    return [...new Set([...missing, ...new Membership(configurations).voters.filter(hasFailed)])];
  }

  private diagnose(): Diagnosis {
    const { core, disconnectedAt } = this.replication;
    const { identity } = this;
    // mutation: catching-up-names-leader
    if (core.electedLeader !== 0) return this.diagnoseUnder(core.electedLeader);
    // mutation: left-out-names-leader
    if (core.reportedLeader !== 0) {
      const leftOut = whyLeftOut(this.idOf(core.reportedLeader), this.missingIds, this.role.isReadOnly);
      return identity?.whyRefused ?? identity?.whyMissing ?? withClusterIdAdvice(leftOut, identity?.whyNoBootstrap);
    }
    // Where disks are known to be lost, the remedy for that is more precise.
    const waiting = core.lostDisks.length === 0 ? identity?.whyNoBootstrap : undefined;
    const { startedMs, sid } = this.base;
    const times = { startedMs, disconnectedAt, sid, writes: identity?.writes, idOf: identity?.idOf };
    const { belongs, configurations, last, isNewcomer, lostDisks, outgoing } = core;
    const facts = { belongs, configurations, last, isNewcomer, lostDisks, outgoing, missing: this.missing };
    const why =
      identity?.whyRefused ?? waiting ?? identity?.whyMissing ?? whyNoLeader(facts, times, this.role.isReadOnly);
    return identity?.withPinAdvice(why) ?? why;
  }

  private diagnoseUnder(leader: number): Diagnosis {
    const { core, role } = this.replication;
    if (role.role === "leading" && role.phase !== "broadcast") return whyNotEstablished(this.missingIds);
    if (this.role.isLeaseOverdue) return whyWithoutLease(this.idOf(leader));
    return whyCatchingUp({
      self: this.idOf(this.base.sid),
      leader: this.idOf(leader),
      applied: this.base.tree.applied.index,
      committed: core.leaderCommit,
      snapshot: this.snapshots.incoming,
    });
  }

  private get missingIds(): readonly number[] {
    return this.missing.map((sid) => this.idOf(sid)).sort((a, b) => a - b);
  }

  private idOf(sid: number): number {
    return this.identity?.idOf(sid) ?? sid;
  }

  /** Counts elections, and how long they take. */
  onRole({ role, canServe }: RoleState): void {
    const { stats } = this.base;
    const { nowMs } = this.base.turn;
    if (role === "looking") {
      if (this.searchingSinceMs === 0) stats.metrics.looking_count++;
      this.searchingSinceMs ||= nowMs;
    } else if (canServe && this.searchingSinceMs > 0) {
      const tookMs = nowMs - this.searchingSinceMs;
      stats.metrics.election_time.add(tookMs);
      // ZooKeeper measures the vote alone as the election.
      stats.metrics.unavailable_time.add(tookMs);
      if (role === "leading") stats.metrics.leader_unavailable_time.add(tookMs);
      this.searchingSinceMs = 0;
    }
  }

  /** Must be called periodically. */
  tick(): void {
    const { options, isStopping } = this.base;
    if (options.ensemble === undefined || this.role.hasLeader || isStopping) return;
    if (options.ensemble.readOnly === true) this.readOnlyWhenDue();
    this.explainWhenDue();
  }

  /**
   * As in ZooKeeper, only the time in which a server looks for a leader counts. One that catches up has a quorum, whose
   * servers can give its clients current data.
   */
  private readOnlyWhenDue(): void {
    const { options, logger, turn } = this.base;
    if (this.role.isReadOnly) return;
    // mutation: read-only-while-looking
    if (this.replication.role.role !== "looking") this.joiningMs = turn.nowMs;
    const lookingMs = turn.nowMs - Math.max(this.role.leaderlessSinceMs, this.joiningMs);
    // mutation: read-only-delay
    if (lookingMs < Math.max(2000, options.tickTimeMs)) return;
    // mutation: read-only-needs-data
    if (this.base.isFilling) return;
    this.role.isReadOnly = true;
    logger.warn({ code: "READ_ONLY_MODE" }, "no quorum: serving reads only, to clients that allow read-only mode");
  }

  /** Logs why no client is served, at a limited rate. */
  private explainWhenDue(): void {
    const { nowMs } = this.base.turn;
    if (nowMs < Math.max(this.role.leaderlessSinceMs + EXPLAIN_AFTER_MS, this.explainedMs + EXPLAIN_EVERY_MS)) return;
    this.explainedMs = nowMs;
    const { logger } = this.base;
    const { electedLeader } = this.replication.core;
    if (electedLeader === 0) logger.warn({ code: "NO_LEADER", missing: this.missing }, this.why);
    else logger.warn({ code: "CATCHING_UP", leader: this.idOf(electedLeader) }, this.why);
  }
}
