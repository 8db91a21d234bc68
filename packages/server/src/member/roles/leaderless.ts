/**
 * What a member does while it has no leader: it counts the search, says why no client is served, and serves reads to clients that accept
 * that, if a setting asks for it.
 */
import type { RoleState } from "@rookery/consensus";
import type { Logger } from "../../logger.ts";
import type { ServerOptions } from "../../options.ts";
import { whyNoLeader } from "../../report/no-leader.ts";
import type { Stats } from "../base/stats.ts";
import type { Replication } from "../state/replication.ts";
import type { Forwarding } from "./forwarding.ts";
import type { Leading } from "./leading.ts";

/** How long there is no leader before a warning says why, and how long until the next warning, in milliseconds. */
const EXPLAIN_AFTER_MS = 5000;
const EXPLAIN_EVERY_MS = 30_000;

/** What the time without a leader needs of its member. */
export interface LeaderlessHost {
  readonly options: ServerOptions;
  readonly logger: Logger;
  readonly stats: Stats;
  readonly replication: Replication;
  readonly leading: Leading | undefined;
  readonly forwarding: Forwarding | undefined;
  readonly nowMs: number;
  readonly isStopping: boolean;
}

export class Leaderless {
  /** There is no quorum, and the member serves reads to clients that accept that. */
  isReadOnly = false;
  private readonly host: LeaderlessHost;
  /** Since when there is no leader, by the monotonic clock. Stands still while there is one. */
  sinceMs: number;
  /** When a warning last said why no client is served. */
  private explainedMs = Number.NEGATIVE_INFINITY;
  /** When the member began to look for a leader; 0 while it has one. */
  private searchingSinceMs = 0;

  constructor(host: LeaderlessHost) {
    this.host = host;
    this.sinceMs = host.nowMs;
  }

  /** The member of an ensemble begins with a search. */
  start(): void {
    const { options, stats, nowMs } = this.host;
    if (options.ensemble === undefined) return;
    stats.lookings = 1;
    this.searchingSinceMs = nowMs;
  }

  /** Counts the searches for a leader, and how long they take. */
  onRole({ role, canServe }: RoleState): void {
    const { stats, nowMs } = this.host;
    if (role === "looking") {
      if (this.searchingSinceMs === 0) stats.lookings++;
      this.searchingSinceMs ||= nowMs;
    } else if (canServe && this.searchingSinceMs > 0) {
      stats.electionTime.add(nowMs - this.searchingSinceMs);
      if (role === "leading") stats.electionTimeOfLeader.add(nowMs - this.searchingSinceMs);
      this.searchingSinceMs = 0;
    }
  }

  /**
   * The member's part in the ensemble has ended.
   * @param hadRole - Whether the member has led or followed until now.
   */
  begin(hadRole: boolean): void {
    if (hadRole || this.isReadOnly) this.sinceMs = this.host.nowMs;
    this.isReadOnly = false;
  }

  /** Must be called now and then. */
  look(): void {
    const { options, leading, forwarding, isStopping } = this.host;
    if (options.ensemble === undefined || leading !== undefined || forwarding !== undefined || isStopping) return;
    if (options.ensemble.readOnly === true) this.readOnlyWhenDue();
    this.explainWhenDue();
  }

  private readOnlyWhenDue(): void {
    const { options, logger, nowMs } = this.host;
    if (this.isReadOnly || nowMs - this.sinceMs < Math.max(2000, options.tickTimeMs)) return;
    this.isReadOnly = true;
    logger.warn({}, "there is no quorum: serving reads only, to clients that accept it");
  }

  /** Warns now and then, and says why no client is served. */
  private explainWhenDue(): void {
    const { replication, logger, nowMs } = this.host;
    if (nowMs < Math.max(this.sinceMs + EXPLAIN_AFTER_MS, this.explainedMs + EXPLAIN_EVERY_MS)) return;
    this.explainedMs = nowMs;
    logger.warn({ missing: replication.core.missing }, whyNoLeader(replication.core));
  }
}
