/**
 * Reports to the peers whether this member could be part of a quorum, and derives the failure tolerance from their
 * reports. The result is for operators: the consensus does not depend on it.
 */
import { Membership } from "@rookery/consensus/internal";
import { type Tolerance, toleranceOf, type VoterState, type Weakness } from "../../ensemble/tolerance.ts";
import { attemptText, oneLine } from "../../ensemble/unreachable.ts";
import type { MemberContext } from "../context.ts";
import type { Replication } from "../replication/replication.ts";
import type { Role } from "./role.ts";

/** The failure tolerance of an ensemble, as one of its servers sees it. */
export interface ToleranceSummary {
  /** So many voters may fail now. */
  readonly failures: number;
  /** The tolerance while nothing is wrong. */
  readonly configured: number;
  /** What is wrong with servers and their links, one sentence each. */
  readonly reasons: readonly string[];
}

const REASONS_MAX = 16;
const NO_VOTE = "its disk has no vote";

export class Resilience {
  /** @param idOf - A server's id as its `myid` has it. */
  constructor(
    private readonly base: MemberContext,
    private readonly role: Role,
    private readonly replication: Replication,
    private readonly idOf: (sid: number) => number,
  ) {}

  /** Must be called periodically. */
  tick(): void {
    this.base.peers?.report?.(this.problem);
  }

  /** Undefined for a standalone server, and on a network without reports. */
  get tolerance(): Tolerance | undefined {
    if (this.base.peers?.stateOf === undefined) return undefined;
    const { outgoing, configurations } = this.replication.core;
    return toleranceOf([...outgoing, ...configurations], (sid) => this.stateOf(sid));
  }

  get summary(): ToleranceSummary | undefined {
    const { tolerance } = this;
    if (tolerance === undefined) return undefined;
    const { weaknesses, ...figures } = tolerance;
    // An unreachable observer does not lower the tolerance, and is still worth a line.
    const observers = this.members
      .filter((sid) => this.base.peers?.failedAttemptOf?.(sid) && !weaknesses.some((one) => one.sid === sid))
      .map((sid): Weakness => ({ kind: "disconnected", sid }));
    const reasons = [...weaknesses, ...observers].slice(0, REASONS_MAX).map((one) => this.textOf(one));
    return { ...figures, reasons };
  }

  private get members(): readonly number[] {
    const { outgoing, configurations } = this.replication.core;
    return new Membership([...outgoing, ...configurations]).members;
  }

  /** Why this member could not be part of a quorum now. */
  private get problem(): string | undefined {
    const { base, role } = this;
    if (base.isDraining || base.isEnding) return "it is stopping";
    if (role.isDrained) return "it is drained";
    // mutation: unhealthy-voter-reports
    if (role.health.why !== undefined) return role.health.why;
    if (!role.hasLeader) return "it has not caught up with the ensemble";
    return role.mode === "observer" ? NO_VOTE : undefined;
  }

  private stateOf(sid: number): VoterState {
    const { peers, sid: self } = this.base;
    const stateOf = (each: number) => peers?.stateOf?.(each) ?? "disconnected";
    if (sid !== self) return stateOf(sid);
    return { connected: this.members.filter((other) => stateOf(other) !== "disconnected"), problem: this.problem };
  }

  private textOf(weakness: Weakness): string {
    const id = this.idOf(weakness.sid);
    switch (weakness.kind) {
      case "disconnected": {
        const attempt = this.base.peers?.failedAttemptOf?.(weakness.sid);
        return attempt === undefined ? `There is no connection to server ${id}.` : attemptText(id, attempt);
      }
      case "notReady":
        return `Server ${id} is not ready: ${oneLine(weakness.problem)}.`;
      case "apart":
        return `Servers ${id} and ${this.idOf(weakness.other)} are not connected to each other. Run "rookery status" on either to see why.`;
    }
  }
}
