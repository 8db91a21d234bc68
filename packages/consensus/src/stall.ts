/**
 * When a leader gives way, so that another server can lead (§6.3).
 *
 * **The problem.** Heartbeats are small, and need no disk. So a leader with a hung disk or a slow link can be heard for
 * ever while it commits nothing, and no follower begins an election. But the leader cannot tell whether the fault is
 * its own. If all links are equally slow, a fixed time limit would depose one leader after the other.
 *
 * **The rule.** A leader gives way when its oldest uncommitted write is older than a limit, and the other voters are a
 * healthy quorum without it. A write may also wait on its way to the leader, so the same limit applies to the delay of
 * a quorum's messages. A refused write has no age, so the limit also applies to the time for which the leader or its
 * quorum lacks disk space. A leader that nobody can replace stays, however long its writes wait, because an election
 * would gain nothing. The limit, which DESIGN.md calls T, is four election timeouts, and for a write at least
 * `commitMs`. Giving way has two effects on this member:
 *
 * - It stands back in elections. If the fault was its own, a sound server now leads.
 * - Its limit doubles. If all servers are equally slow, some leader will have enough time in the end.
 *
 * **An example.** By default, the election timeout is 2 s, a heartbeat is due every 200 ms, and `commitMs` is 15 s
 * (`syncLimit`, 5 ticks of 3 s). Server 1 of three leads, and a large write needs 20 s over its links. After 15 s, at
 * the 76th heartbeat, it gives way. If only its own links are slow, the next leader commits the client's retry at once.
 * If all are, each leader fails until one leads for the second time: that one has 30 s, and commits. Had server 3 been
 * down, server 1 would have stayed, because server 2 alone is no quorum.
 *
 * **A new leader** must first get its epoch promised, and its followers synchronised (§7). It serves nobody meanwhile,
 * so these waits end even if nobody else could lead. By default, it has 2 s to flush its own promise, and 8 s until a
 * quorum has promised. Synchronisation may make no progress for `initLimit` ticks, or for the limit if that is longer.
 *
 * `Leader.tick` gathers the facts and acts on them. A leader also ends for reasons that are not decided here: when it
 * hears no quorum for an election timeout (§6.1), or when its driver reports it as unhealthy (§6.2).
 */
import type { Timeouts } from "./types.ts";

/** The limit before any doubling, in election timeouts. */
const LIMIT_TIMEOUTS = 4;
/** The limit grows at most 64-fold, so that a leader which has often failed is still replaced in bounded time. */
const DOUBLINGS_MAX = 6;
/** How many other voters may lead and fail in turn, before this member leads again. */
const OTHER_LEADERS = 8;

export type Awaited = "its own promise" | "promises" | "synchronisation" | "a commit";

/**
 * Whether a leader has waited too long. Its own promise is one flush, and gets only a quarter of the limit. So a
 * candidate with a hung disk keeps the others waiting for one election timeout.
 */
export function isOverdue(awaited: Awaited, ageMs: number, limitMs: number): boolean {
  // mutation: stall-limit
  return awaited === "its own promise" ? ageMs >= limitMs / LIMIT_TIMEOUTS : ageMs > limitMs;
}

/**
 * A member's limit, and the age of its uncommitted entries. Both outlive an election, because the member with the
 * entries that nobody else gets would win it again, and would otherwise begin to count from zero each time.
 */
export class Stall {
  /**
   * This member has given way over a write, and has not served since. It counts as unhealthy in elections (E5), which
   * its longer log would otherwise win.
   */
  standsBack = false;
  /**
   * This member's own promise was overdue, and is still not flushed. It counts as unhealthy then too, because an idle
   * member has no other write that would show a hung disk.
   */
  isPromiseLate = false;
  /** When this member last stopped leading. */
  ledAt = 0;
  private doublings = 0;
  /** For how long this member has led without a write that was older than the undoubled limit. */
  private timelyMs = 0;
  /** The end of the log at each counted heartbeat, as far as it is not committed. */
  private ends: number[] = [];

  constructor(private readonly timeouts: Timeouts) {}

  /** The limit for the waits of a new leader. */
  get limitMs(): number {
    return LIMIT_TIMEOUTS * this.timeouts.electionMs * 2 ** this.doublings;
  }

  /**
   * The limit for a write. It is never below ZooKeeper's limit on a proposal's age, so a burst of writes gets as much
   * time as it does there.
   */
  get writeLimitMs(): number {
    // mutation: write-limit
    return Math.max(this.limitMs, (this.timeouts.commitMs ?? 0) * 2 ** this.doublings);
  }

  /** The age of the oldest uncommitted entry, as of the last call of {@link ageEntries}. */
  get oldestEntryAgeMs(): number {
    return this.ends.length * this.timeouts.heartbeatMs;
  }

  /**
   * Makes the uncommitted entries one heartbeat older. Heartbeats are counted, not the time, so that a pause of this
   * process counts for nothing. They count only while the leader could be replaced: a wait for voters that are down or
   * unhealthy is not its fault.
   */
  ageEntries(commit: number, last: number, isReplaceable: boolean): void {
    if (isReplaceable) this.ends.push(last);
    // An end lies beyond `last` if another leader has truncated this log since.
    while (this.ends.length > 0 && Math.min(this.ends[0] as number, last) <= commit) this.ends.shift();
  }

  /**
   * Undoes the doublings when the slowness is over, so that the next fault is noticed as early as the first. For
   * example, a limit of 60 s returns to 15 s after 60 s in which no write was older than 15 s.
   * @param ageMs - The age of the oldest uncommitted write.
   */
  onHeartbeat(ageMs: number): void {
    const undoubledLimitMs = this.writeLimitMs / 2 ** this.doublings;
    this.timelyMs = ageMs > undoubledLimitMs ? 0 : this.timelyMs + this.timeouts.heartbeatMs;
    // mutation: limit-resets
    if (this.timelyMs > this.writeLimitMs) this.doublings = 0;
  }

  /**
   * Undoes the doublings of a member that has not led for a long time. They must last while equally slow voters fail
   * one after the other, or nobody would ever lead with a longer limit.
   */
  onLead(now: number): void {
    if (now - this.ledAt > OTHER_LEADERS * this.writeLimitMs) this.doublings = 0;
  }

  /**
   * This member has waited too long. Its own promise doubles nothing yet, because more time does not help a hung disk.
   * If that flush completes, the disk was only slow, and the leader reports a failure of "promises".
   */
  onFailure(awaited: Awaited): void {
    // mutation: stalled-leader-stands-back
    if (awaited === "a commit") this.standsBack = true;
    // mutation: timed-out-claim-stands-back
    this.isPromiseLate = awaited === "its own promise";
    // mutation: limit-doubles
    if (awaited !== "its own promise") this.doublings = Math.min(this.doublings + 1, DOUBLINGS_MAX);
    this.timelyMs = 0;
    this.ends = [];
  }
}
