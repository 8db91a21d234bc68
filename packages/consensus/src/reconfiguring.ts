/**
 * How a leader changes the configuration by joint consensus (§11.3). One entry puts the old and the new configuration
 * in force together. When both have committed it, a second entry leaves only the new one in force.
 */
import type { Context } from "./context.ts";
import type { Progress } from "./progress.ts";
import { quorumSystemOf } from "./quorum.ts";
import { NO_DISK } from "./roster.ts";
import { storedForm } from "./translation.ts";
import type { Capacity, Configuration, Entry, Founder, LostDisk, MayReconfigure, MemberSpec } from "./types.ts";

/** The part of the leader that a reconfiguration uses. */
interface Lead {
  /** The progress of a learner that votes in one of the configurations in force. */
  voter(sid: number, at: number): Progress | undefined;
  readonly learners: ReadonlyMap<number, Progress>;
  /** Index of the start of the open epoch. */
  readonly start: number;
  /** The leader has served since it was elected. */
  readonly serving: boolean;
  /** The epoch is established, and no other is being opened. */
  readonly settled: boolean;
  nameDisks(isReady: (sid: number) => boolean): void;
  mayPropose(bytes: number): Capacity;
  append(kind: number, payload: Uint8Array): Entry;
  readonly transfer: { begin(to: number): void };
}

export class Reconfiguring {
  private readonly context: Context;
  private readonly lead: Lead;
  /** The `reconfigDone` entry by which this leader lost its vote, and when it was seen to be committed. */
  private ended: { readonly index: number; readonly at: number } | undefined;
  /** A disk could get a vote, but the log had no capacity for the entry. */
  private awaitsCapacity = false;

  constructor(context: Context, lead: Lead) {
    this.context = context;
    this.lead = lead;
  }

  /** Every reconfiguration in the log, and any edit of the server lines, is complete and committed. */
  get isOver(): boolean {
    const { roster, commit, translation } = this.context;
    return !roster.isJoint && roster.entry.index <= commit && translation.outgoing.length === 0;
  }

  may(members: readonly MemberSpec[]): MayReconfigure {
    const { lead } = this;
    if (!lead.serving) return "notLeader";
    if (!this.isOver) return "inProgress";
    if (!this.hasReadyQuorum(members)) return "noQuorum";
    return lead.mayPropose(1) === "yes" ? "yes" : "later";
  }

  /**
   * Whether a quorum of these members could commit at once, as ZooKeeper requires. Others may be offline, including new
   * voters, whose votes then wait for a disk.
   */
  private hasReadyQuorum(members: readonly MemberSpec[]): boolean {
    const { context, lead } = this;
    const { membership, sid: self } = context;
    const { isQuorum } = quorumSystemOf(members);
    const newest = membership.inForce.length - 1;
    // A server that keeps its vote counts with the disk that has the vote, and not with another one that follows.
    const isThere = (sid: number) =>
      this.isReady(sid) && (sid === self || !membership.isVoter(sid) || lead.voter(sid, newest) !== undefined);
    // mutation: add-absent-voter
    return isQuorum(isThere);
  }

  private isHeard(progress: Progress | undefined): progress is Progress {
    const { now, config } = this.context;
    return progress?.active === true && progress.ackAt > now - config.timeouts.electionMs;
  }

  /** Whether this server is responsive and nearly caught up. */
  private isReady(sid: number): boolean {
    const { context, lead } = this;
    if (sid === context.sid) return true;
    const { limits } = context.config;
    const progress = lead.learners.get(sid);
    if (!this.isHeard(progress) || progress.needsSnapshot) return false;
    return progress.match >= lead.start && context.commit - progress.match <= limits.windowEntries;
  }

  /** Appends the joint entry. The caller must have checked {@link may}. */
  begin({ members, data }: Pick<Configuration, "members" | "data">): Entry {
    const { context } = this;
    const { epoch, counter } = context.log.last;
    const sorted = [...members].sort((a, b) => a.sid - b.sid);
    const before = context.roster.newest;
    const next = {
      version: { epoch, counter: counter + 1 },
      members: sorted,
      data,
      disks: this.disksOf(before, sorted),
    };
    context.trace("changes the configuration", { members: sorted.map(({ sid }) => sid).join(" ") });
    return this.append(before, next);
  }

  private append(...configurations: readonly Configuration[]): Entry {
    const { kind, payload } = storedForm(configurations);
    return this.lead.append(kind, payload);
  }

  /**
   * Moves the vote of a lost disk to its server's current disk, one at a time (§13.4). The members stay the same. The
   * lost disk still counts in the old configuration, so that one needs its quorum of other disks.
   */
  replaceDisk(): void {
    const { context, lead } = this;
    this.awaitsCapacity = false;
    if (!lead.serving || !lead.settled || !this.isOver) return;
    if (context.translation.followsLines) lead.nameDisks((sid) => this.isReady(sid));
    const found = [...lead.learners.values()].find((progress) => this.whyNot(progress.sid, progress) === undefined);
    if (found?.disk === undefined) return;
    this.awaitsCapacity = lead.mayPropose(1) !== "yes";
    if (this.awaitsCapacity) return;
    const { sid, disk } = found;
    const before = context.roster.newest;
    const disks = this.disksOf(before, before.members).map((one) => (one.sid === sid ? { sid, nonce: disk } : one));
    context.trace("replaces a disk", { peer: sid });
    this.append(before, { ...before, disks });
  }

  /** Why the disk of this server cannot have the server's vote now. Undefined if it can. */
  whyNot(sid: number, progress = this.lead.learners.get(sid)): LostDisk["why"] | undefined {
    const { context, lead } = this;
    const { membership, roster, config } = context;
    const isVoter = membership.inForce.at(-1)?.quorum.voters.includes(sid) === true;
    if (!isVoter || progress?.disk === undefined || progress.voter || !this.isReady(sid)) return "notInLine";
    if (config.replacesDisks !== true && !progress.isVouched && roster.diskOf(sid) !== NO_DISK) return "off";
    const isThere = (one: number, at: number) =>
      this.isReady(one) && (one === context.sid || lead.voter(one, at) !== undefined);
    return membership.isQuorum(isThere) ? undefined : "noQuorum";
  }

  /**
   * Every server that has had a vote, and the disks of those that get one by this change. An offline server keeps the
   * disk with which it last had a vote. If it never had one, the first disk that connects gets the vote, since the disk
   * that it was last seen with may be lost.
   */
  private disksOf({ disks = [] }: Configuration, members: readonly MemberSpec[]): Founder[] {
    const { membership, sid: self, promises } = this.context;
    const nonces = new Map(disks.map(({ sid, nonce }) => [sid, nonce]));
    for (const sid of membership.voters) {
      if (!nonces.has(sid)) nonces.set(sid, 0);
    }
    for (const sid of quorumSystemOf(members).voters) {
      if (membership.isVoter(sid)) continue;
      const learner = this.lead.learners.get(sid);
      const isKnown = nonces.has(sid) || this.isHeard(learner);
      // mutation: absent-voter-has-no-disk
      const disk = sid === self ? promises.nonce : isKnown ? learner?.disk : undefined;
      nonces.set(sid, disk ?? nonces.get(sid) ?? NO_DISK);
    }
    return [...nonces].map(([sid, nonce]) => ({ sid, nonce })).sort((a, b) => a.sid - b.sid);
  }

  /**
   * Completes a committed reconfiguration, including one that an earlier leader began. A leader that has lost its vote
   * transfers the leadership when `reconfigDone` is committed too, and the others have applied it.
   */
  advance(): void {
    const { context, lead } = this;
    // This runs before deferred proposers are notified. Otherwise they could use up the capacity every time.
    // mutation: disk-vote-before-clients
    if (this.awaitsCapacity) this.replaceDisk();
    const last = context.roster.entry;
    // mutation: change-ends-committed
    if (last.index === 0 || last.index > context.commit || !lead.settled) return;
    if (!context.roster.isJoint) {
      if (!context.isVoter && this.isAppliedByLearners(last.index)) lead.transfer.begin(0);
    } else if (context.log.last.counter < context.config.limits.counterMax) {
      this.append(context.roster.newest);
    }
  }

  /**
   * Whether the learners have applied the end of the change. Their clients wait for it, and lose their connections when
   * the leader changes. The wait for a lagging learner is at most an election timeout.
   */
  private isAppliedByLearners(index: number): boolean {
    const { context, lead } = this;
    const { electionMs, heartbeatMs } = context.config.timeouts;
    if (this.ended?.index !== index) this.ended = { index, at: context.now };
    if (context.now >= this.ended.at + electionMs) return true;
    const heard = context.now - 2 * heartbeatMs;
    return [...lead.learners.values()].every(
      ({ active, ackAt, applied }) => !active || ackAt < heard || applied >= index,
    );
  }
}
