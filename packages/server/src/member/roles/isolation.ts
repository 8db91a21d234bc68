/**
 * Decides whether this member can expect a leader soon. Followers do not talk to each other, so a member that hears no
 * voter asks them all. It then has the answer when it gives up its leader, and its clients need not wait.
 */
import type { MemberContext } from "../context.ts";
import type { Replication } from "../replication/replication.ts";

/** After how much silence a voter is asked, as a share of the election timeout. */
const PROBE_AFTER_SHARE = 1 / 2;
/**
 * For which share of the election timeout the others may go on without this member. They can notice the loss of the
 * leader a little later than it does.
 */
const LEFT_OUT_SHARE = 3 / 4;
/** Every member of every release answers this request, and no member waits for the answer to its id. */
const PROBE = { type: "readIndex", id: 0 } as const;

export class Isolation {
  /** How long each voter has been silent, and how long this member has been left out. Pauses do not count. */
  private readonly silentMs = new Map<number, number>();
  private leftOutMs = 0;
  private checkedMs: number;
  /** When this member's last pause ended. */
  private resumedMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly base: MemberContext,
    private readonly replication: Replication,
  ) {
    this.checkedMs = base.turn.nowMs;
  }

  /**
   * Whether an election can give this member a leader.
   * @param share - For which share of the election timeout a voter may leave the question unanswered.
   */
  isElectionPlausible(share: number): boolean {
    // mutation: hold-needs-election
    if (this.leftOutMs >= LEFT_OUT_SHARE * this.replication.timeouts.electionMs) return false;
    // mutation: reconnect-after-pause
    if (this.isResuming(share)) return true;
    return this.outlook(share) !== "noQuorum";
  }

  /** The others close their connections to a paused member. That does not show that it cannot reach them again. */
  private isResuming(share: number): boolean {
    const { turn, checkMs } = this.base;
    const { electionMs } = this.replication.timeouts;
    const wasPaused = turn.nowMs - this.checkedMs > 2 * checkMs + PROBE_AFTER_SHARE * electionMs;
    return wasPaused || turn.nowMs - this.resumedMs < share * electionMs;
  }

  /** Must be called every `checkMs`. */
  tick(state: "led" | "holding" | "idle"): void {
    const { base, replication, silentMs, otherVoters } = this;
    const { heard, timeouts, core } = replication;
    const elapsedMs = Math.min(base.turn.nowMs - this.checkedMs, 2 * base.checkMs);
    if (this.isResuming(0)) this.resumedMs = base.turn.nowMs;
    this.checkedMs = base.turn.nowMs;
    const isFine = state === "idle" || (state === "led" && otherVoters.some((sid) => heard.has(sid)));
    if (isFine) silentMs.clear();
    for (const sid of isFine ? [] : otherVoters) {
      const ms = heard.has(sid) || core.missing.includes(sid) ? 0 : (silentMs.get(sid) ?? 0) + elapsedMs;
      silentMs.set(sid, ms);
      // mutation: ask-silent-voters
      if (ms >= PROBE_AFTER_SHARE * timeouts.electionMs) replication.send(sid, PROBE);
    }
    heard.clear();
    this.leftOutMs = state === "holding" && this.outlook(1) === "leftOut" ? this.leftOutMs + elapsedMs : 0;
  }

  private outlook(share: number) {
    const { core, heard, timeouts } = this.replication;
    const silentMsMax = (PROBE_AFTER_SHARE + share) * timeouts.electionMs;
    return core.electionOutlook((sid) => heard.has(sid) || (this.silentMs.get(sid) ?? 0) < silentMsMax);
  }

  private get otherVoters(): number[] {
    const members = this.replication.core.configurations.flatMap((configuration) => configuration.members);
    const voters = members.filter(({ sid, role }) => role === "participant" && sid !== this.base.sid);
    return [...new Set(voters.map(({ sid }) => sid))];
  }
}
