/**
 * Leader election: each voter broadcasts which server it would follow, and the newest log wins (§6). The result is only
 * advisory, and is not persisted. Safety rests on the promises and on the comparison of logs in discovery (D4).
 */
import type { Context } from "./context.ts";
import type { Notify, Vote } from "./types.ts";
import { compareVote, compareZxid } from "./zxid.ts";

/** How many election timeouts a round may take: normally, and after a split vote. */
const ROUND_TIMEOUTS = 4;
const ROUND_TIMEOUTS_SPLIT = 2;
/** A candidate must have been heard within this many election timeouts (E2). */
const HEARD_WITHIN = 4;

export class Election {
  private readonly context: Context;
  private readonly decide: (leader: number) => void;
  private readonly lost: () => readonly number[];
  active = false;
  round = 0;
  /** The candidate of this member. {@link NOBODY} while there is none that it can vote for. */
  private vote: Vote = NOBODY;
  /**
   * How many rounds ended in a split vote since the last leader or change of connections: a
   * quorum was heard, had the time to agree, and did not.
   */
  private splits = 0;
  /**
   * Whether this member may stand in this round. After a split vote that is chosen at random, or the next round would
   * end the same way.
   */
  private standsByChance = true;
  /** Whether chance kept this member out of the previous round. */
  private hasSatOut = false;
  /** When a member that chance has kept out has waited long enough for a candidate. */
  private emptyAt = Number.POSITIVE_INFINITY;
  private roundSince = 0;
  private readonly votes = new Map<number, Vote>();
  /** The candidates for which this member, as a non-voter, has echoed a vote since it began to look. */
  private readonly echoed = new Set<number>();
  private notifyAt = Number.POSITIVE_INFINITY;
  private notifyMs = 0;
  private finalizeAt = Number.POSITIVE_INFINITY;
  /**
   * When an undecided round is replaced by a new one. The new round drops votes for a server that receives no messages
   * (E1).
   */
  private restartAt = Number.POSITIVE_INFINITY;

  /**
   * @param lost - Returns the voters that are connected with a different disk from the one that holds their vote.
   * @param decide - Called with the outcome of the vote. This member then follows `leader`, or leads if it is `leader`
   *   itself.
   */
  constructor(context: Context, lost: () => readonly number[], decide: (leader: number) => void) {
    this.lost = lost;
    this.context = context;
    this.decide = decide;
  }

  get nextWakeup(): number {
    return this.active ? Math.min(this.notifyAt, this.finalizeAt, this.emptyAt) : Number.POSITIVE_INFINITY;
  }

  /**
   * @param hadLeader - This member had a leader until now, so earlier split votes say nothing about the next round.
   * @param hasLed - This member steps down, and its observers must learn that, too (§6.1).
   */
  start(hadLeader = false, hasLed = false): void {
    const { context } = this;
    if (hadLeader) this.splits = 0;
    this.begin(this.round + 1); // E1
    this.active = true;
    this.notifyMs = context.config.timeouts.notifyMs;
    context.trace("looking", { round: this.round });
    // mutation: step-down-notifies-observers
    this.broadcast(hasLed);
    this.check();
  }

  private begin(round: number): void {
    const { context } = this;
    const { electionMs } = context.config.timeouts;
    const heard = (sid: number) => sid === context.sid || this.votes.has(sid);
    if (this.active && context.now >= this.roundSince + electionMs && context.membership.isQuorum(heard)) this.splits++;
    // mutation: sits-out-once
    this.hasSatOut = !this.standsByChance;
    // mutation: random-backoff
    this.standsByChance = this.splits === 0 || context.random() < 0.5;
    this.emptyAt = this.standsByChance ? Number.POSITIVE_INFINITY : context.now + Math.ceil(electionMs / 2);
    this.round = round;
    this.roundSince = context.now;
    this.votes.clear();
    this.finalizeAt = Number.POSITIVE_INFINITY;
    this.vote = this.ownVote();
    const timeouts = this.splits === 0 ? ROUND_TIMEOUTS : ROUND_TIMEOUTS_SPLIT;
    this.restartAt = context.now + context.spread(timeouts * electionMs);
  }

  /**
   * Withdraws this member's decision if its candidate `from` has found a better one in the same round (E3). A new round
   * would discard the votes for that one, and could end in the same way.
   * @returns True if the round goes on.
   */
  resume(from: number, { state, round, vote }: Notify): boolean {
    const { context } = this;
    const isSameRound = state === "looking" && round === this.round && context.now < this.restartAt;
    // mutation: early-decision-resumes
    if (!isSameRound || this.vote.sid !== from || compareVote(vote, this.vote) <= 0) return false;
    this.active = true;
    this.finalizeAt = Number.POSITIVE_INFINITY;
    context.trace("looks", { why: "the candidate votes for another" });
    this.broadcast();
    return true;
  }

  stop(): void {
    this.active = false;
    this.echoed.clear();
  }

  linkUp(sid: number): void {
    this.splits = 0;
    if (!this.active) return;
    if (!this.becomeCandidate()) this.context.send(sid, this.notify());
  }

  linkDown(sid: number): void {
    const { context } = this;
    this.votes.delete(sid);
    this.splits = 0;
    if (!this.active) return;
    // A new round begins if this member has lost its candidate, or was the candidate and has lost its
    // quorum. Otherwise fewer servers have to agree now (E3).
    const lost = this.vote.sid === sid || (this.vote.sid === context.sid && this.ownVote() === NOBODY);
    if (lost) this.start();
    else this.check();
  }

  /** This member's health has changed. Votes for its previous priority do not count, so it begins a new round. */
  healthChanged(): void {
    if (this.active) this.start();
  }

  /**
   * Makes this member a candidate in the middle of a round, if it may stand and ranks before its present candidate.
   * @returns True when this member has become a candidate and has broadcast its vote.
   */
  private becomeCandidate(): boolean {
    const own = this.ownVote();
    if (own === NOBODY || (this.vote !== NOBODY && compareVote(own, this.vote) <= 0)) return false;
    this.vote = own;
    this.finalizeAt = Number.POSITIVE_INFINITY;
    this.broadcast();
    return true;
  }

  /** Handles the vote of a peer that looks for a leader while this member does so, too. */
  onVote(from: number, notify: Notify): void {
    const { context } = this;
    if (!this.mayVote(from)) {
      // The sender is an observer that asks for the leader. There is none to name yet.
      return;
    }
    // mutation: answer-without-vote
    if (notify.asks === true && !context.isElector) {
      this.echo(from, notify);
      return;
    }
    if (notify.round > this.round) {
      this.begin(notify.round); // E1
      this.adopt(notify.vote, from);
      this.broadcast();
    } else if (notify.round < this.round) {
      context.send(from, this.notify());
      return;
    } else if (this.adopt(notify.vote, from)) {
      this.broadcast();
    }
    this.votes.set(from, notify.vote);
    // mutation: only-candidate-stands
    if (!this.standsByChance && this.blocks(notify.vote)) this.standsByChance = true;
    // An unhealthy member stands as soon as no healthy one is left.
    if (this.vote.sid !== context.sid) this.becomeCandidate();
    this.check();
  }

  /**
   * Whether this member must stand, or the round may be wasted (E5). It never votes for an older log, so such a
   * candidate needs a quorum without it. This member cannot see the links and disks of the others, so it leaves them a
   * round, but not two in a row.
   */
  private blocks(vote: Vote): boolean {
    const { log, membership, sid: self } = this.context;
    if (vote.sid === 0 || compareZxid(vote, log.last) >= 0) return false;
    const lost = this.lost();
    return this.hasSatOut || !membership.isQuorum((sid) => sid !== self && !lost.includes(sid));
  }

  /**
   * Whether `sid` takes part in elections according to this log, or to its own, which may hold a newer configuration
   * (E4).
   */
  private mayVote(sid: number): boolean {
    const { roster, views } = this.context;
    return roster.electors.includes(sid) || views.get(sid)?.notify.asks === true;
  }

  /**
   * A non-voter echoes the vote of a server that asks, unless that vote is for an older log than its own. The asking
   * server may know of a configuration in which this one is a voter, and then needs its vote (E4).
   */
  private echo(from: number, { round, vote }: Notify): void {
    const { context } = this;
    if (vote.sid === 0 || vote.sid === context.sid || compareZxid(vote, context.log.last) < 0) return;
    this.round = round;
    this.vote = vote;
    // Several servers may ask in turn, and any of them may win with the answer.
    // mutation: follow-any-echoed
    this.echoed.add(vote.sid);
    context.send(from, this.notify());
  }

  /**
   * Whether this member would follow `sid`, which leads without being established and whose own vote is `vote` (E6):
   * this member has given `sid` its vote, or votes for a candidate with an older log. With an equal log, `sid` must
   * rank before that candidate, and the connected voters must form no quorum without it: a leader casts no vote.
   */
  wouldFollow(sid: number, vote: Vote): boolean {
    const { context } = this;
    if (this.vote.sid === sid || this.echoed.has(sid)) return true;
    const { isElector, links, log, membership, sid: self } = context;
    const order = compareZxid(vote, this.vote === NOBODY ? log.last : this.vote);
    if (!isElector || order < 0) return false;
    const isNeeded = !membership.isQuorum((one) => one !== sid && (one === self || links.has(one)));
    // mutation: follow-needed-claimant
    return order > 0 || (isNeeded && compareVote(vote, this.vote) > 0);
  }

  tick(): void {
    if (!this.active) return;
    const { context } = this;
    if (context.now >= this.finalizeAt) {
      this.finalizeAt = Number.POSITIVE_INFINITY;
      if (this.quorumAgrees()) {
        this.conclude();
        return;
      }
    }
    if (context.now >= this.emptyAt) this.fillEmptyRound();
    if (!this.active || context.now < this.notifyAt) return;
    // E2 applies as long as the vote stands: a candidate that has fallen silent is no candidate any more.
    const { vote } = this;
    const gone = vote !== NOBODY && vote.sid !== context.sid && !this.canBeReached(vote.sid, 0);
    // mutation: restart-round
    if (gone || context.now >= this.restartAt) this.start();
    else this.broadcast();
  }

  /** If chance has kept everybody out, the round is lost anyway, so this member stands. */
  private fillEmptyRound(): void {
    this.emptyAt = Number.POSITIVE_INFINITY;
    if (this.vote !== NOBODY || [...this.votes.values()].some(({ sid }) => sid !== 0)) return;
    // mutation: empty-round-is-filled
    this.standsByChance = true;
    if (this.becomeCandidate()) this.check();
  }

  notify(): Notify {
    const { context } = this;
    const { roster, sid, promises, translation } = context;
    // The log must give this disk its vote. Its own server's settings are not enough.
    const hasLoggedVote =
      roster.entry.index > 0 && (!translation.followsLines || roster.diskOf(sid) === promises.nonce);
    // So does a restored log, whose server the lines of the others may lack.
    const isSole = translation.outgoing.length > 0 && context.isSoleVoter;
    return {
      type: "notify",
      state: "looking",
      round: this.round,
      vote: this.vote,
      acceptedEpoch: context.promises.acceptedEpoch,
      leader: 0,
      established: false,
      unfit: !context.isEligible,
      // mutation: ask-for-vote
      asks: (hasLoggedVote || isSole) && context.isElector ? true : undefined,
    };
  }

  /** The vote of this member for itself, if it may stand (E5). {@link NOBODY} otherwise. */
  private ownVote(): Vote {
    return this.context.isElector && this.stands() ? this.context.vote : NOBODY;
  }

  /**
   * Whether this member stands as a candidate (E5).
   *
   * - A member that is not connected to a quorum cannot win, and takes votes from those that can. If it stays out, the
   *   best of the others is known to a quorum. The first round ignores this, since connections are still being made.
   * - An unhealthy member leaves the leadership to healthy ones. It stands if no other is healthy, or after a split
   *   vote: the others may lack entries that only this member has.
   * - A newcomer never stands (§13.6), and nor does a member whose lines may leave out too many of the logged voters
   *   (§13.7).
   */
  private stands(): boolean {
    const { context } = this;
    const { membership, roster } = context;
    const connected = (sid: number) =>
      sid === context.sid || (context.isReachable(sid) && roster.electors.includes(sid));
    // mutation: unsafe-lines-wait
    if (!context.areLinesSafe) return false;
    // mutation: may-stand
    if (context.isNewcomer || (this.round > 1 && !membership.isQuorum(connected))) return false;
    // mutation: unhealthy-waits
    return this.standsByChance && (context.isEligible || this.splits > 0 || !this.isAnyVoterHealthy());
  }

  /** Whether any connected voter is healthy. A voter that has reported nothing counts as healthy. */
  private isAnyVoterHealthy(): boolean {
    const { membership, links, views, sid: self } = this.context;
    return membership.voters.some((sid) => sid !== self && links.has(sid) && views.get(sid)?.notify.unfit !== true);
  }

  /** Adopts a vote that is better than the current one. True if it did. */
  private adopt(vote: Vote, from: number): boolean {
    const { context } = this;
    if (!context.isElector || vote.sid === 0) return false;
    // A member that does not stand still never votes for a log older than its own, since it could not promise that
    // server an epoch (I10).
    if (this.vote === NOBODY ? compareZxid(vote, context.log.last) < 0 : compareVote(vote, this.vote) <= 0)
      return false;
    if (vote.sid === context.sid) {
      // E2: a vote for this member counts only if it equals the vote that this member casts for itself now. Any other
      // is for an earlier incarnation.
      const own = this.ownVote();
      if (own === NOBODY || compareVote(own, vote) !== 0) return false;
    } else if (!this.canBeReached(vote.sid, from)) {
      return false;
    }
    this.vote = vote;
    this.finalizeAt = Number.POSITIVE_INFINITY;
    return true;
  }

  /** E2: a candidate is a voter that this member has heard directly and can talk to. */
  private canBeReached(sid: number, from: number): boolean {
    const { context } = this;
    if (!this.mayVote(sid) || !context.links.has(sid)) return false;
    if (sid === from) return true;
    const view = context.views.get(sid);
    return view !== undefined && context.now - view.heardAt <= HEARD_WITHIN * context.config.timeouts.electionMs;
  }

  private agrees(sid: number): boolean {
    if (sid === this.context.sid) return true;
    const vote = this.votes.get(sid);
    return vote !== undefined && compareVote(vote, this.vote) === 0;
  }

  private quorumAgrees(): boolean {
    return this.vote !== NOBODY && this.context.membership.isQuorum((sid) => this.agrees(sid));
  }

  /**
   * Ends the election if all connected voters agree. If only a quorum agrees, gives a better vote a short time to
   * arrive (E3).
   */
  private check(): void {
    const { context } = this;
    if (!this.active || !this.quorumAgrees()) {
      this.finalizeAt = Number.POSITIVE_INFINITY;
      return;
    }
    const everybody = context.membership.voters.every((sid) => !context.links.has(sid) || this.agrees(sid));
    if (everybody) this.conclude();
    else if (this.finalizeAt === Number.POSITIVE_INFINITY)
      this.finalizeAt = context.now + context.config.timeouts.finalizeMs;
  }

  private conclude(): void {
    const { sid } = this.vote;
    this.stop();
    this.context.trace("elected by votes", { leader: sid, round: this.round });
    this.decide(sid);
  }

  private broadcast(isForAll = false): void {
    const { context } = this;
    const { electionMs } = context.config.timeouts;
    // E4: the vote goes to the voters; observers have to ask. With dynamic reconfiguration, any server may have become
    // a voter.
    const isOpen = isForAll || context.config.guests === true;
    const receivers = context.peers.filter((sid) => isOpen || this.mayVote(sid) || !context.isKnown(sid));
    context.broadcast(receivers, this.notify());
    this.notifyAt = context.now + context.spread(this.notifyMs);
    this.notifyMs = Math.min(this.notifyMs * 2, electionMs);
  }
}

/** The vote of a member that cannot vote, or that sees no candidate. */
const NOBODY: Vote = { epoch: 0, counter: 0, priority: 0, sid: 0 };
