/**
 * Decides whether this member is cut off from all other voters. Followers do not talk to each other, so a member that
 * hears no voter asks them all. It then has the answer when it gives up its leader, and its clients need not wait.
 */
import type { MemberContext } from "../base/context.ts";
import type { Replication } from "../state/replication.ts";

/** After how much silence the voters are asked, as a share of the election timeout. */
const ASK_SHARE = 1 / 2;
/** Every member of every release answers this request, and no member waits for the answer to its id. */
const QUESTION = { type: "readIndex", id: 0 } as const;

export class Isolation {
  /** How long no voter was heard, and how long the question has been open. Both exclude pauses of this process. */
  private silentMs = 0;
  private askedMs: number | undefined;
  private checkedMs: number;

  constructor(
    private readonly base: MemberContext,
    private readonly replication: Replication,
  ) {
    this.checkedMs = base.turn.nowMs;
  }

  /** Whether no other voter is connected, or none has answered for this share of the election timeout. */
  lastsFor(share: number): boolean {
    const { connected, askedMs, replication } = this;
    if (connected.length === 0) return true;
    return askedMs !== undefined && askedMs >= share * replication.timeouts.electionMs && !this.isAnyHeard;
  }

  /** Must be called every `checkMs`. */
  tick(mayAsk: boolean): void {
    const { base, replication } = this;
    const elapsedMs = Math.min(base.turn.nowMs - this.checkedMs, 2 * base.checkMs);
    this.checkedMs = base.turn.nowMs;
    this.silentMs = !mayAsk || this.isAnyHeard ? 0 : this.silentMs + elapsedMs;
    replication.heard.clear();
    if (this.silentMs < ASK_SHARE * replication.timeouts.electionMs) {
      this.askedMs = undefined;
      return;
    }
    this.askedMs = this.askedMs === undefined ? 0 : this.askedMs + elapsedMs;
    // mutation: ask-silent-voters
    for (const sid of this.connected) replication.send(sid, QUESTION);
  }

  private get isAnyHeard(): boolean {
    return this.otherVoters.some((sid) => this.replication.heard.has(sid));
  }

  private get connected(): number[] {
    const { missing } = this.replication.core;
    return this.otherVoters.filter((sid) => !missing.includes(sid));
  }

  private get otherVoters(): number[] {
    const members = this.replication.core.configurations.flatMap((configuration) => configuration.members);
    return members.filter(({ sid, role }) => role === "participant" && sid !== this.base.sid).map(({ sid }) => sid);
  }
}
