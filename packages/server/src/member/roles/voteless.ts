/**
 * Reports a voter whose replacement disk has not got the vote of the lost one. It serves clients as usual, so nothing
 * else shows that the ensemble tolerates one failure fewer than its operator expects.
 */
import { quorumSystemOf } from "@rookery/consensus/internal";
import { type Diagnosis, textOf } from "../../ensemble/remedy.ts";
import type { MemberContext } from "../context.ts";
import type { Replication } from "../replication/replication.ts";
import { recordedConfiguration } from "../startup/disk-ensemble.ts";
import type { Role } from "./role.ts";

/** The delay before the first warning, and the interval between warnings, in milliseconds. */
const WARN_AFTER_MS = 10_000;
const WARN_EVERY_MS = 600_000;

export class Voteless {
  /** When the next warning is due. Undefined while all is well. */
  private warnAtMs: number | undefined;

  constructor(
    private readonly base: MemberContext,
    private readonly role: Role,
    private readonly replication: Replication,
  ) {}

  /** The problem and its remedy. Undefined unless this server serves without a vote that it should have. */
  get why(): string | undefined {
    const { diagnosis } = this;
    return diagnosis && textOf(diagnosis);
  }

  /** {@link why} as data. */
  get diagnosis(): Diagnosis | undefined {
    const { sid, tree } = this.base;
    if (!this.role.serving || this.role.mode !== "observer") return undefined;
    if (!this.replication.core.lostDisks.some((lost) => lost.sid === sid)) return undefined;
    // A server that still waits to be added by a reconfig is a voter only in its own lines.
    const members = recordedConfiguration(tree)?.configuration.members;
    if (members === undefined || !quorumSystemOf(members).voters.includes(sid)) return undefined;
    const problem =
      "This server's new disk has no vote yet, so stop no other server. It gets the vote once a quorum of the other voters is in sync with the leader.";
    return { problem, remedies: [{ action: "wait" }] };
  }

  /** Must be called periodically. */
  tick(): void {
    const { nowMs } = this.base.turn;
    const { why } = this;
    if (why === undefined) this.warnAtMs = undefined;
    else if (this.warnAtMs === undefined) this.warnAtMs = nowMs + WARN_AFTER_MS;
    else if (nowMs >= this.warnAtMs) {
      this.warnAtMs = nowMs + WARN_EVERY_MS;
      this.base.logger.warn({ code: "DISK_WITHOUT_VOTE" }, why);
    }
  }
}
