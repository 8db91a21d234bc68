/**
 * Logs the length of this leader's leases, which is its election timeout (§12.1 of the consensus).
 *
 * **Invariant**: no lease that may still run is longer than the logged length. So a longer one is logged before it is
 * used, and a shorter one when the earlier leases have ended.
 */
import { FORMAT } from "@rookery/protocol/internal/peer";
import type { Timer } from "../../runtime-interfaces.ts";
import { FIRST_LEASE_MS } from "../replication/leases.ts";
import { onAnyClock } from "../replication/peer-lease.ts";
import type { Proposer, ProposerParts } from "./proposer.ts";
import type { LeaderTasks } from "./work.ts";

export class LeaseLength {
  private readonly dueMs: number;
  private timer: Timer | undefined;

  constructor(
    private readonly parts: Pick<ProposerParts, "base" | "replication" | "sessions">,
    private readonly proposer: Proposer,
    private readonly tasks: LeaderTasks,
  ) {
    const { base, replication, sessions } = parts;
    const { leases, timeouts } = replication;
    // Leases protect only sessions.
    // mutation: shorter-lease-waits
    const waits = timeouts.electionMs < leases.loggedMs && sessions.all.size > 0;
    this.dueMs = base.turn.nowMs + (waits ? onAnyClock(2 * leases.longestMs) : 0);
    // A member that applied the entry with release 1.8 has not stored it, so each leader repeats a long length.
    const isLogged = timeouts.electionMs === leases.loggedMs && timeouts.electionMs <= FIRST_LEASE_MS;
    if (base.options.ensemble !== undefined && !isLogged)
      this.timer = base.runtime.every(base.checkMs, () => base.turn.run(() => this.logWhenDue()));
  }

  logWhenDue(): void {
    const { base, replication } = this.parts;
    if (this.timer === undefined || base.turn.nowMs < this.dueMs || base.tree.format !== FORMAT) return;
    this.stop();
    const leaseMs = replication.timeouts.electionMs;
    const change = { type: "format", format: FORMAT, fromMs: undefined, leaseMs } as const;
    this.tasks.reserve("lease", () => this.proposer.proposeOwn(change, base.runtime.wallMs()));
  }

  stop(): void {
    this.timer?.stop();
    this.timer = undefined;
  }
}
