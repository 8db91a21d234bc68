/**
 * A member that leads. It claims an epoch (discovery, P1–P4), synchronises a quorum, opens the epoch in the log, and
 * replicates from then on (§7, §8). It can leave the epoch for a higher one by the same steps, without an election
 * (§10). `sending.ts` synchronises the learners, and `transfer.ts` transfers the leadership.
 */
import { type Context, positionOf } from "./context.ts";
import { matchPoint } from "./epoch-table.ts";
import { invariant } from "./invariants.ts";
import { Newcomers } from "./newcomers.ts";
import { Progress } from "./progress.ts";
import { quorumSystemOf } from "./quorum.ts";
import { Reconfiguring } from "./reconfiguring.ts";
import { Sending } from "./sending.ts";
import { type Awaited, isOverdue } from "./stall.ts";
import { Transfer } from "./transfer.ts";
import type {
  AckEpoch,
  AppendAck,
  Capacity,
  Entry,
  Founder,
  Heartbeat,
  Join,
  Level,
  Notify,
  Position,
  Proposal,
} from "./types.ts";
import { ENTRY } from "./types.ts";
import { compareVote, compareZxid } from "./zxid.ts";

/** An epoch of this member. A member with a newer log than `last` must not help to elect it (I10). */
interface Epoch {
  readonly epoch: number;
  /** The end of the log when the epoch was claimed. */
  readonly last: Position;
}

/** An epoch that is not open yet. `newEpoch` may be sent when this member's own promise is `durable` (§5.3). */
type Claim = Epoch & {
  durable: boolean;
  readonly acks: Map<number, AckEpoch | undefined>;
  readonly claimedAt: number;
};
/** An epoch whose start is in the log, directly after `last`. */
type Open = Epoch & { readonly electedAt: number };

/** What a server reports about its disk. */
type Reported = Pick<Join, "disk" | "guest">;

/** The leader's phase. At `until`, it checks whether to go on waiting for the next one. */
type Phase =
  /** No epoch is open, and there are no learners. The claim follows when a quorum has joined. */
  | { readonly state: "claiming"; readonly open: undefined; claim: Claim | undefined; until: number }
  /** A quorum has promised the epoch, and its start is not committed. Nothing is proposed or claimed. */
  | { readonly state: "synchronising"; readonly open: Open; claim: undefined; until: number }
  /** The start of the epoch is committed. Proposals wait while the next epoch is claimed in place (§10). */
  | { readonly state: "leading"; readonly open: Open; claim: Claim | undefined; until: number };

/** How many heartbeats a leader that is not elected yet waits before it listens to better votes (E6). */
const CANDIDATE_GRACE_HEARTBEATS = 3;
/**
 * The next epoch becomes due when at most this many counters are left. They are for the proposals that arrive before it
 * is claimed.
 */
const COUNTER_RESERVE = 65_536;

export class Leader {
  private phase: Phase;
  /** This member has applied the start of an epoch of its own. Clients stay while it opens the next one. */
  serving = false;
  readonly learners = new Map<number, Progress>();
  uncommittedBytes = 0;
  /** Length of the shortest deferred proposal. Infinity if there is none. */
  private deferredBytes = Number.POSITIVE_INFINITY;
  private readonly context: Context;
  readonly leave: (why: string) => void;
  readonly sending: Sending;
  readonly transfer: Transfer;
  readonly reconfiguring: Reconfiguring;
  private readonly newcomers: Newcomers;
  private readonly joins = new Map<number, { readonly acceptedEpoch: number }>();
  /** The joins of servers without a vote, which wait until this member is elected. */
  private readonly earlyJoins = new Map<number, Join>();
  /** The servers that have joined, and have since reported that they do not follow this member. */
  private readonly withdrawn = new Set<number>();
  /** When a voter last reported each of the healthy voters that look for a leader. */
  private readonly lookingAt = new Map<number, number>();
  /** The same, as reported by the voters that could lead them and take writes: the healthy ones with disk space. */
  private readonly leadableAt = new Map<number, number>();
  /** For how long {@link isUnableUnlikeOthers} has held, counted in heartbeats. */
  private unableMs = 0;
  private readonly beganAt: number;
  private heartbeatAt: number;
  private bumpedAt = Number.NEGATIVE_INFINITY;
  private bumpTo = 0;
  private digest = { index: 0, value: 0 };
  private readSeqSent = 0;

  constructor(context: Context, leave: (why: string) => void, onHandOver: (to: number) => void) {
    this.context = context;
    this.leave = leave;
    this.sending = new Sending(context, this.learners, this);
    this.transfer = new Transfer(context, this, onHandOver);
    this.reconfiguring = new Reconfiguring(context, this);
    this.newcomers = new Newcomers(context);
    const { timeouts } = context.config;
    this.beganAt = context.now;
    context.stall.onLead(context.now);
    const until = context.now + context.spread(timeouts.electionMs);
    this.phase = { state: "claiming", open: undefined, claim: undefined, until };
    this.heartbeatAt = context.now + timeouts.heartbeatMs;
    context.trace("prospective leader", {});
    this.joins.set(context.sid, { acceptedEpoch: context.promises.acceptedEpoch });
    for (let at = context.commit + 1; at <= context.log.last.index; at++)
      this.uncommittedBytes += context.log.entry(at)?.payload.length ?? 0;
  }

  /**
   * When each server was last forgotten, on this member's clock. Messages sent before that may have gone to another
   * disk.
   */
  private readonly forgotten = new Map<number, number>();

  /** The open epoch. 0 before there is one. */
  get epoch(): number {
    return this.phase.open?.epoch ?? 0;
  }

  /** Index of the entry that opened it. */
  get start(): number {
    return (this.phase.open?.last.index ?? Number.POSITIVE_INFINITY) + 1;
  }

  get elected(): boolean {
    return this.phase.state !== "claiming";
  }

  get established(): boolean {
    return this.phase.state === "leading";
  }

  /** The epoch is established, and this member is not opening another one. */
  get settled(): boolean {
    return this.established && this.phase.claim === undefined;
  }

  get canPropose(): boolean {
    // mutation: may-propose
    return this.settled && !this.transfer.draining && this.context.applied >= this.start; // I8
  }

  /** Whether a proposal of one byte would be accepted. */
  get hasCapacity(): boolean {
    return this.hasCapacityFor(1);
  }

  private hasCapacityFor(bytes: number): boolean {
    const { context } = this;
    const { limits } = context.config;
    const { last, durable, undurableBytes } = context.log;
    // The other voters may commit entries that this disk does not hold yet. The limits therefore also bound how far
    // this disk lags behind. The last counter of the epoch is reserved for the entry that ends a reconfiguration: a
    // leader without a vote opens no other epoch.
    return (
      this.canPropose &&
      last.index - Math.min(context.commit, durable) < limits.uncommittedEntries &&
      Math.max(this.uncommittedBytes, undurableBytes) + bytes <= limits.uncommittedBytes &&
      // mutation: counter-limit
      last.counter < limits.counterMax - 1
    );
  }

  get nextWakeup(): number {
    return Math.min(this.heartbeatAt, this.phase.until);
  }

  // ── Voters ─────────────────────────────────────────────────────────────────────────────────────────────────

  /** Recomputes all votes. Call it when the configurations in force have changed. */
  recount(): void {
    this.ownVotes = undefined;
    for (const progress of this.learners.values()) this.updateVotes(progress);
  }

  /** In which of the configurations in force the disk that a server reports has a vote (§11.1). */
  private votesOf(sid: number, { disk: nonce, guest }: Reported): readonly boolean[] {
    return this.context.roster.votesOf({ sid, nonce, isGuest: guest !== undefined });
  }

  private updateVotes(progress: Progress): void {
    progress.votes = this.votesOf(progress.sid, progress);
    progress.voter = progress.votes.includes(true);
    const { membership, sid: self } = this.context;
    // mutation: announce-to-quorum
    progress.completesQuorum = membership.isQuorum((sid, at) =>
      sid === self ? this.isOwnVote(at) : sid === progress.sid && progress.votes[at] === true,
    );
  }

  private ownVotes: readonly boolean[] | undefined;

  /** Whether this member's own disk has a vote in configuration `at` of those in force. */
  private isOwnVote(at: number): boolean {
    const { context } = this;
    this.ownVotes ??= this.votesOf(context.sid, { disk: context.promises.nonce, guest: context.guestDisk });
    return this.ownVotes[at] === true;
  }

  /** The progress of a learner that votes in configuration `at` of those in force. Undefined for any other. */
  voter(sid: number, at: number): Progress | undefined {
    const progress = this.learners.get(sid);
    return progress?.votes[at] === true ? progress : undefined;
  }

  private counts(sid: number, reported: Reported): boolean {
    return this.votesOf(sid, reported).includes(true);
  }

  // ── Discovery ──────────────────────────────────────────────────────────────────────────────────────────────

  join(from: number, message: Join): void {
    const { context, phase } = this;
    if (context.isRolledBack(from, message.acceptedEpoch, message.last.index, message)) return;
    const voter = this.counts(from, message);
    this.withdrawn.delete(from);
    if (voter) this.joins.set(from, { acceptedEpoch: message.acceptedEpoch });
    const offered = phase.claim ?? phase.open;
    if (phase.state === "claiming" && !voter) this.earlyJoins.set(from, message);
    else if (offered !== undefined && this.wouldPromise(message, offered.epoch)) this.offerEpoch(from);
    else if (phase.state === "claiming") {
      phase.claim = undefined;
      this.claimWhenJoined();
    } else {
      this.bumpAbove(message.acceptedEpoch);
      // Only an established leader can open another epoch. This one may wait for a hung disk, and need that voter.
      // mutation: kept-out-voter-shortens-wait
      if (voter && !this.established) phase.until = Math.min(phase.until, context.now + context.stall.limitMs);
    }
  }

  /** P2: a member may repeat its promise of this epoch to this leader, and may replace a promise of a lower epoch. */
  private wouldPromise({ acceptedEpoch, acceptedLeader }: Join, epoch: number): boolean {
    return acceptedEpoch < epoch || (acceptedEpoch === epoch && acceptedLeader === this.context.sid);
  }

  /** Claims an epoch as soon as a quorum has joined: the highest that any of them has promised, plus one (P1). */
  claimWhenJoined(): void {
    const { context } = this;
    if (!context.membership.isQuorum((sid) => this.joins.has(sid))) return;
    let highest = context.promises.acceptedEpoch;
    // mutation: claim-above-promises
    for (const { acceptedEpoch } of this.joins.values()) highest = Math.max(highest, acceptedEpoch);
    this.claimEpoch(highest + 1);
  }

  private claimEpoch(epoch: number): void {
    const { context } = this;
    invariant(epoch > context.promises.acceptedEpoch && epoch < 2 ** 31, () => `epoch ${epoch} claimed`);
    const last = positionOf(context.log.last);
    const claim: Claim = { epoch, last, durable: false, acks: new Map(), claimedAt: context.now };
    this.phase.claim = claim;
    context.trace("claims", { epoch });
    context.persist({ acceptedEpoch: epoch, acceptedLeader: context.sid }, () => {
      // Only now is a late disk known to be slow. More time would not have helped one that hangs.
      // mutation: late-promise-ends
      if (context.stall.isPromiseLate) context.stall.onFailure("promises");
      if (this.phase.claim !== claim || this.stopped) return;
      claim.durable = true;
      claim.acks.set(context.sid, undefined);
      for (const sid of context.peers) this.offerEpochIfJoined(sid);
      this.electWhenAcknowledged(claim);
    });
  }

  private offerEpochIfJoined(sid: number): void {
    // The offer goes only over the connection on which the server joined or was admitted. On another
    // connection it must join first, so that its log is checked.
    // mutation: offer-to-active
    if (this.joins.has(sid) || this.learners.get(sid)?.active === true) this.offerEpoch(sid);
  }

  private offerEpoch(to: number): void {
    const { claim, open } = this.phase;
    // mutation: own-promise-first
    if (claim !== undefined && !claim.durable) return;
    // The receiver compares `last` with its own log and refuses a leader with an older one. Every claim is an election
    // in this respect, also the claim of a leader in place (§10). `established` lifts the check once the epoch is open:
    // a quorum has passed it, so what a server that joins later has beyond this log was not committed in a lower epoch.
    const { epoch, last } = claim ?? (open as Open);
    const leaderBoot = this.context.connectionIdOf(to);
    // mutation: new-epoch-established
    this.context.send(to, { type: "newEpoch", epoch, leaderBoot, last, established: claim === undefined });
  }

  ackEpoch(from: number, message: AckEpoch): void {
    const { context } = this;
    const { claim } = this.phase;
    // mutation: ack-to-earlier-life
    if (message.leaderBoot !== context.connectionIdOf(from)) {
      // P3: the promise was made to an earlier incarnation, or over an earlier connection. This connection may lead to
      // another disk.
      if (this.elected || claim !== undefined) this.offerEpochIfJoined(from);
      return;
    }
    if (context.isRolledBack(from, message.epoch, message.last.index, { disk: message.disk, guest: message.guest }))
      return;
    // The promise counts from now on, whatever the log of that server holds.
    const voter = this.counts(from, message);
    if (voter) context.witness(message.epoch, context.sid, { sid: from, index: 0 }, message.disk);
    if (this.defersNewcomer(from, message)) return;
    // mutation: ack-of-claimed-epoch
    if (claim?.durable && message.epoch === claim.epoch) {
      // mutation: leader-recency
      if (compareZxid(message.last, claim.last) > 0) {
        if (voter) this.leave("a follower's log is newer"); // P3
        return;
      }
      claim.acks.set(from, message);
      this.electWhenAcknowledged(claim);
    } else if (this.elected && message.epoch === this.epoch) {
      this.admitLearner(from, message);
    }
  }

  /**
   * Keeps a newcomer out until the others have confirmed this leader (§13.6). The follower repeats its promise until it
   * is admitted.
   */
  private defersNewcomer(sid: number, ack: AckEpoch): boolean {
    const known = this.learners.get(sid);
    if ((known?.active === true && known.disk === ack.disk) || !this.newcomers.mustWait(sid, ack)) return false;
    if (known !== undefined) this.dropLearner(sid);
    // The start of another epoch is an entry that the others can commit, even if no client writes.
    // mutation: epoch-for-newcomer
    if (this.settled) this.bumpAbove(this.epoch);
    return true;
  }

  /** Opens the epoch in the log as soon as a quorum has promised it (P4). */
  private electWhenAcknowledged(claim: Claim): void {
    const { context, established: inPlace } = this;
    // mutation: promise-quorum
    if (!context.membership.isQuorum((sid, at) => this.hasPromised(sid, at, claim))) return;
    // mutation: intact-quorum
    if (!this.newcomers.mayElect(claim.acks)) return;
    this.newcomers.onElected(claim.acks);
    const start = context.translation.epochStart(context.sid, (kept) => this.disksToName(claim, kept));
    const open = { epoch: claim.epoch, last: claim.last, electedAt: context.now };
    this.phase = { state: "synchronising", open, claim: undefined, until: 0 };
    this.onSyncProgress();
    // A learner that has not acknowledged the new epoch counts for nothing in it.
    for (const progress of Array.from(this.learners.values())) {
      // mutation: learners-of-new-epoch
      if (claim.acks.has(progress.sid)) {
        progress.link = "outdated";
        continue;
      }
      // mutation: bump-frees-snapshot
      this.sending.freeSnapshot(progress);
      this.learners.delete(progress.sid);
      // It is offered the epoch over the connection by which it joined. On another connection it must join again, and
      // its log is checked again.
      if (progress.active) this.joins.set(progress.sid, { acceptedEpoch: 0 });
    }
    const changesVoters = context.translation.outgoing.length > 0;
    const entry = this.append(ENTRY.epochStart, start, claim.epoch, 0);
    // mutation: members-durable-first
    if (changesVoters) this.sending.waitsFor = entry.index;
    context.trace("elected", { epoch: claim.epoch, start: entry.index, inPlace });
    for (const [sid, ack] of claim.acks) {
      if (ack !== undefined) this.admitLearner(sid, ack);
    }
    this.heartbeat();
    // mutation: early-join-of-observer
    for (const [sid, join] of this.earlyJoins) this.join(sid, join);
    this.earlyJoins.clear();
  }

  private hasPromised(sid: number, at: number, { acks }: Claim): boolean {
    const ack = acks.get(sid);
    if (ack === undefined) return acks.has(sid) && this.isOwnVote(at);
    return this.votesOf(sid, ack)[at] === true;
  }

  /** The disk of each voter, for the start of the epoch (§11.2). 0 where it is not known. */
  private disksToName({ acks }: Claim, kept: readonly Founder[]): Founder[] {
    const { context } = this;
    // Before the first epoch, only the initial members can have had a vote. A disk stays named until an entry moves its
    // vote to another disk.
    const before = context.log.last.index === 0 ? context.promises.founders : kept;
    return quorumSystemOf(context.roster.newest.members).voters.map((sid) => {
      const known = before.find((disk) => disk.sid === sid)?.nonce;
      if (known || sid === context.sid) return { sid, nonce: known || context.promises.nonce };
      const { guest, disk } = acks.get(sid) ?? this.learners.get(sid) ?? {};
      return { sid, nonce: (guest === undefined && disk) || 0 };
    });
  }

  /** Admits a learner to this epoch, and finds the point from which its log must be continued (§7.2). */
  private admitLearner(sid: number, ack: AckEpoch): void {
    const { context } = this;
    const { log } = context;
    const match = matchPoint(log.rows, log.last.index, ack.epochs, ack.last.index);
    const known = this.learners.get(sid);
    // Another disk means another incarnation of the server, whatever a delayed message has reported since.
    // mutation: progress-of-same-disk
    if (known?.active && known.disk === ack.disk) {
      known.guest = ack.guest;
      this.updateVotes(known);
      // The follower rejoined on the same connection and no longer knows how far our logs match. The next append
      // settles that. What its message reports is durable (§5.3), so it counts.
      const hasAdvanced = (match ?? 0) > known.match;
      this.recordMatch(known, match ?? 0);
      // mutation: rejoin-ends-snapshot
      if (hasAdvanced) this.sending.onAdvanced(known);
      this.sending.onRejoined(known);
      return;
    }
    // mutation: rejoin-frees-snapshot
    if (known !== undefined) this.sending.freeSnapshot(known);
    const progress = new Progress(sid, this.counts(sid, ack), match, context.now);
    progress.guest = ack.guest;
    progress.disk = ack.disk;
    progress.isVouched = ack.newcomer === true;
    // What was sent before went to the other disk.
    if (known !== undefined && known.disk !== ack.disk) this.forgotten.set(sid, context.now);
    progress.since = this.forgotten.get(sid) ?? progress.since;
    this.updateVotes(progress);
    this.learners.set(sid, progress);
    this.witness(progress);
    this.sending.continueFrom(progress, match);
    context.trace("learner", { peer: sid, match: match ?? -1, last: ack.last.index, how: syncModeOf(progress, ack) });
  }

  // ── Epochs in place (§10) ──────────────────────────────────────────────────────────────────────────────────

  /**
   * Opens another epoch if a voter is in sync whose disk the log does not name yet, since the epoch start records the
   * disk. Until then, a replacement disk could be mistaken for this one.
   */
  nameDisks(isReady: (sid: number) => boolean): void {
    const { roster } = this.context;
    if (!this.settled) return;
    const isUnnamed = ({ sid, voter, disk }: Progress) => voter && disk !== undefined && !roster.diskOf(sid);
    if ([...this.learners.values()].some((one) => isUnnamed(one) && isReady(one.sid))) this.bumpAbove(this.epoch);
  }

  /**
   * Opens another epoch if the server lines came into force behind this one's start, when a vote had moved. Only a
   * start records them.
   */
  private recordLines(): void {
    const { roster, translation, commit } = this.context;
    if (translation.outgoing.length > 0 && this.settled && roster.entry.index <= commit) this.bumpAbove(this.epoch);
  }

  private bumpAbove(acceptedEpoch: number): void {
    this.bumpTo = Math.max(this.bumpTo, acceptedEpoch + 1);
    this.bumpWhenDue();
  }

  private bumpWhenDue(): void {
    const { context, phase } = this;
    if (phase.state !== "leading" || !this.settled || context.applied < this.start || !context.isVoter) return;
    const { counterMax } = context.config.limits;
    const full = context.log.last.counter >= counterMax - Math.min(COUNTER_RESERVE, Math.floor(counterMax / 4));
    const rested = context.now >= this.bumpedAt + 2 * context.config.timeouts.electionMs;
    // mutation: bump-when-full
    if (!full && !(this.bumpTo > this.epoch && rested)) return;
    this.bumpedAt = context.now;
    phase.until = context.now + context.config.timeouts.electionMs;
    this.claimEpoch(Math.max(this.bumpTo, context.promises.acceptedEpoch + 1));
  }

  // ── Proposals ──────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * The only place that decides whether there is capacity for a proposal (B1). A deferred caller is notified when there
   * is.
   */
  mayPropose(bytes: number): Capacity {
    if (bytes > this.context.config.limits.uncommittedBytes) return "never";
    if (this.hasCapacityFor(bytes)) return "yes";
    this.deferredBytes = Math.min(this.deferredBytes, bytes);
    return "later";
  }

  /** @param asked - The number of bytes for which there must be capacity. The payload may be longer. */
  propose(kind: number, payload: Uint8Array, asked: number): Proposal {
    const capacity = this.mayPropose(asked);
    if (capacity === "yes") return { accepted: true, entry: this.append(kind, payload) };
    if (this.transfer.draining) return { accepted: false, reason: "draining" };
    if (capacity === "never") return { accepted: false, reason: "tooLarge" };
    // A leader that is opening the next epoch in place is still serving. Proposals wait for it (§10), so the answer is
    // "overloaded".
    if (!this.canPropose && !this.serving) return { accepted: false, reason: "notLeader" };
    this.bumpWhenDue();
    return { accepted: false, reason: "overloaded" };
  }

  private reportCapacity(): void {
    if (this.deferredBytes === Number.POSITIVE_INFINITY || !this.hasCapacityFor(this.deferredBytes)) return;
    this.deferredBytes = Number.POSITIVE_INFINITY;
    this.context.out.room = true;
  }

  append(
    kind: number,
    payload: Uint8Array,
    epoch: number = this.epoch,
    counter: number = this.context.log.last.counter + 1,
  ): Entry {
    const { context } = this;
    const { last } = context.log;
    const index = last.index + 1;
    const chain = context.config.chainOf(last.chain, { index, epoch, counter, kind, payload });
    // One literal with its fields in the order in which a decoded message has them. Another shape of object, as a
    // spread makes it, would slow down every later reader of the entry.
    const entry: Entry = { index, epoch, counter, chain, kind, payload };
    context.log.append(entry);
    this.uncommittedBytes += payload.length;
    return entry;
  }

  /**
   * Commits what a quorum of every configuration in force holds durably, but
   * nothing before the start of this epoch is committed (B2).
   *
   * An entry of an earlier epoch does not count by itself, even if a quorum holds it: a server with a newer log could
   * still win an election and replace it. It is committed together with the start of this epoch. DESIGN.md §8 has an
   * example.
   */
  private commitWhenDurable(): void {
    const { context, phase } = this;
    if (phase.state === "claiming") return;
    const index = context.membership.quorumIndex((sid, at) => {
      // mutation: own-vote-durable
      if (sid === context.sid) return this.isOwnVote(at) ? context.log.durable : 0;
      return this.voter(sid, at)?.match ?? 0;
    });
    // mutation: commit-in-own-epoch
    if (index < this.start || index <= context.commit) return;
    invariant(index <= context.log.last.index, () => `commit of ${index} beyond the log`);
    for (let at = context.commit + 1; at <= index; at++)
      this.uncommittedBytes -= context.log.entry(at)?.payload.length ?? 0;
    context.commitTo(index);
    if (phase.state === "leading") return;
    this.phase = { state: "leading", open: phase.open, claim: undefined, until: Number.POSITIVE_INFINITY };
    context.trace("established", { epoch: this.epoch, commit: index });
    // Servers that joined while the epoch was being opened are admitted now.
    for (const sid of context.peers) {
      if (this.learners.get(sid)?.active === true) continue;
      this.offerEpochIfJoined(sid);
      // An observer would otherwise find a new leader only when it asks again. After an epoch opened in place, the
      // notice would keep one that still acknowledges the earlier epoch from timing out, and from joining again.
      const isAsking = !context.membership.isVoter(sid) && context.views.get(sid)?.notify.state === "looking";
      // mutation: notice-only-of-new-leader
      if (!this.serving && isAsking && context.admits(sid)) context.send(sid, this.notify());
    }
  }

  // ── Learners ───────────────────────────────────────────────────────────────────────────────────────────────

  appendAck(from: number, message: AppendAck): void {
    const { context } = this;
    // mutation: ack-of-own-epoch
    if (!this.elected || message.epoch !== this.epoch) return;
    const progress = this.learners.get(from);
    if (progress === undefined) return;
    // This is a delayed message from an earlier disk of that server.
    const isOther = message.guest !== undefined && progress.disk !== undefined && message.guest !== progress.disk;
    // mutation: ack-of-earlier-life
    if (isOther || message.sentAt < progress.since) return;
    invariant(message.durable <= context.log.last.index, () => `server ${from} acknowledged ${message.durable}`);
    if (!progress.active) {
      // Either the connection was replaced before one side gave the other up, or it never broke. In the second case
      // nothing was lost.
      if (progress.broken) progress.rewind(context.now);
      progress.link = "heard";
    }
    // What counts is when the answered message was sent, by this clock. The answer may have waited here while this
    // process was paused, and then says nothing about the present (§6.1).
    progress.answeredAt = Math.max(progress.answeredAt, Math.min(message.sentAt, context.now));
    progress.ackAt = Math.max(progress.ackAt, progress.answeredAt);
    progress.readSeq = Math.max(progress.readSeq, message.readSeq);
    progress.applied = message.applied;
    progress.isHealthy = message.unfit !== true;
    progress.full = message.full === true;
    if (message.looking !== undefined && progress.voter) this.recordLooking(progress, message.looking);
    progress.commitsLocally = message.commitsLocally === true;
    if (message.guest !== progress.guest) {
      progress.guest = message.guest;
      this.updateVotes(progress);
    }
    if (progress.full) this.someAreFull = true;
    if (message.durable > progress.match) {
      this.recordMatch(progress, message.durable);
      this.onSyncProgress();
      this.sending.onAdvanced(progress);
    }
    if (message.reject !== undefined) this.sending.onRejected(progress, message.reject);
  }

  private recordMatch(progress: Progress, durable: number): void {
    progress.acknowledged(durable, this.context.now);
    this.witness(progress);
  }

  /**
   * Records at once what a voter has acknowledged. Its disk may be restored from an old copy before the next heartbeat.
   */
  private witness({ sid, voter, match, disk }: Progress): void {
    const { context } = this;
    if (voter) context.witness(this.epoch, context.sid, { sid, index: match }, disk);
  }

  /**
   * Forgets a server. Either its disk has changed, and the old disk's acknowledgements no longer count, or it was
   * removed and is not admitted as a guest.
   */
  forget(sid: number): void {
    this.joins.delete(sid);
    this.earlyJoins.delete(sid);
    this.phase.claim?.acks.delete(sid);
    this.dropLearner(sid);
  }

  private dropLearner(sid: number): void {
    this.forgotten.set(sid, this.context.now);
    const progress = this.learners.get(sid);
    if (progress === undefined) return;
    this.sending.freeSnapshot(progress);
    this.learners.delete(sid);
  }

  /**
   * A server reports its disk on a new connection. Acknowledgements by another disk, including delayed ones, do not
   * count for this one.
   */
  onDiskReported(sid: number, disk: number): void {
    const known = this.learners.get(sid)?.disk;
    if (known !== undefined && known !== disk) this.forget(sid);
  }

  linkDown(sid: number): void {
    this.joins.delete(sid);
    this.earlyJoins.delete(sid);
    const progress = this.learners.get(sid);
    if (progress === undefined) return;
    progress.link = progress.silent ? "silentAndBroken" : "broken";
    this.sending.onLinkDown(progress);
  }

  // ── Time ───────────────────────────────────────────────────────────────────────────────────────────────────

  tick(): void {
    const { context, phase } = this;
    // The driver ends a transfer that stalls, so a voter's first one is moving.
    // mutation: snapshot-is-progress
    for (const one of this.learners.values()) {
      if (one.voter && one.sendingSnapshot && one.snapshotAt < 0) this.onSyncProgress();
    }
    if (context.now >= phase.until && phase.state === "synchronising") this.giveWay("synchronisation");
    else if (context.now >= phase.until) this.checkClaim(phase.claim);
    if (this.stopped || context.now < this.heartbeatAt) return;
    // mutation: leader-needs-quorum
    if (phase.state !== "claiming" && !this.isHeard(phase.open)) this.leave("no quorum is heard");
    else if (this.elected) this.checkWrites();
    if (!this.stopped) this.heartbeat();
  }

  private recordLooking({ isHealthy, full }: Progress, sids: Iterable<number>): void {
    for (const sid of sids) {
      this.lookingAt.set(sid, this.context.now);
      if (isHealthy && !full) this.leadableAt.set(sid, this.context.now);
    }
  }

  private onSyncProgress(): void {
    const { now, config, stall } = this.context;
    if (this.phase.state === "synchronising") this.phase.until = now + Math.max(config.timeouts.syncMs, stall.limitMs);
  }

  /** P5: a claim goes on beyond an election timeout only while a quorum waits for it. */
  private checkClaim(claim: Claim | undefined): void {
    const { membership, stall, config, now, sid: self } = this.context;
    const waits = (sid: number) => (this.joins.has(sid) || this.learners.get(sid)?.active) && !this.withdrawn.has(sid);
    this.phase.until = now + config.timeouts.heartbeatMs;
    const awaited = claim?.durable ? "promises" : "its own promise";
    // mutation: claim-outlasts-timeout
    if (!claim || !membership.isQuorum((sid) => sid === self || waits(sid) === true)) this.leave("no quorum waits");
    else if (isOverdue(awaited, now - claim.claimedAt, stall.limitMs)) this.giveWay(awaited);
  }

  /** Applies the rule of `stall.ts`, once for each heartbeat. */
  private checkWrites(): void {
    const { membership, stall, commit, config, log, now, sid: self } = this.context;
    // mutation: others-are-quorum
    const isReplaceable = membership.isQuorum((sid, at) => sid !== self && this.isHealthyVoter(sid, at));
    stall.ageEntries(commit, log.last.index, isReplaceable);
    // A write may also wait on its way here, so a quorum's messages must not be older than the limit either. One late
    // follower does not count, since it may itself be at fault.
    const until = membership.quorumIndex((sid, at) => (sid === self ? now : (this.voter(sid, at)?.receivedUntil ?? 0)));
    // mutation: write-age
    const ageMs = Math.max(stall.oldestEntryAgeMs, now - until);
    // mutation: unable-leader-ages
    this.unableMs = this.isUnableUnlikeOthers() ? this.unableMs + config.timeouts.heartbeatMs : 0;
    const waitedMs = Math.max(ageMs, this.unableMs);
    if (this.established) stall.onHeartbeat(waitedMs);
    if (isReplaceable && isOverdue("a commit", waitedMs, stall.writeLimitMs)) this.giveWay("a commit");
  }

  /** Whether writes are refused for lack of disk space, while the other voters could take them. */
  private isUnableUnlikeOthers(): boolean {
    const { membership, full, sid: self } = this.context;
    if (!this.established || !(full || this.lacksDiskSpace)) return false;
    const isFull = (one: Progress | undefined) => one?.active === true && one.full;
    return membership.isQuorum(
      (sid, at) => sid !== self && this.isHealthyVoter(sid, at, this.leadableAt) && !isFull(this.learners.get(sid)),
    );
  }

  private isHealthyVoter(sid: number, at: number, lookingAt = this.lookingAt): boolean {
    const since = this.context.now - this.context.config.timeouts.electionMs;
    const one = this.learners.get(sid);
    // A voter that this member does not hear can still elect its successor.
    // mutation: stall-counts-unheard-voters
    if (one === undefined || one.ackAt <= since) return (lookingAt.get(sid) ?? since) > since;
    // mutation: stall-needs-able-quorum
    return one.votes[at] === true && !one.needsSnapshot && one.installing === 0 && one.isHealthy;
  }

  private giveWay(awaited: Awaited): void {
    const { stall, out, now } = this.context;
    stall.onFailure(awaited);
    // The driver drops the backlogs of these connections, behind which the votes would wait.
    const backlogged = [...this.learners.values()].filter((one) => one.outstanding || one.receivedUntil < now);
    out.backlogged = backlogged.map(({ sid }) => sid);
    this.leave(`it has waited too long for ${awaited}`);
  }

  /** Whether a quorum has answered something that was sent within the last election timeout (§6.1). */
  private isHeard({ electedAt }: Open): boolean {
    const { context } = this;
    const since = context.now - context.config.timeouts.electionMs;
    if (electedAt > since) return true;
    return context.membership.isQuorum((sid, at) => {
      if (sid === context.sid) return this.isOwnVote(at);
      const progress = this.voter(sid, at);
      return progress !== undefined && progress.ackAt > since;
    });
  }

  /** When the newest message was sent that a quorum has acknowledged. */
  quorumHeardAt(now: number): number {
    const { context } = this;
    return context.membership.quorumIndex((sid, at) => {
      if (sid === context.sid) return this.isOwnVote(at) ? now : 0;
      return this.voter(sid, at)?.answeredAt ?? 0;
    });
  }

  private heartbeat(): void {
    const { context } = this;
    const { heartbeatMs } = context.config.timeouts;
    this.heartbeatAt = context.now + heartbeatMs;
    this.recordLines();
    // mutation: replace-lost-disk
    this.reconfiguring.replaceDisk();
    const message = this.elected ? this.heartbeatMessage() : undefined;
    for (const sid of context.peers) {
      if (!context.admits(sid)) {
        this.forget(sid);
        continue;
      }
      const progress = this.learners.get(sid);
      if (progress !== undefined) this.markIfSilent(progress);
      const { claim } = this.phase;
      const waits = claim === undefined ? progress?.active !== true : !claim.acks.has(sid);
      if (waits && this.joins.has(sid)) {
        if (claim?.durable === true || this.elected) this.offerEpoch(sid);
        else context.send(sid, this.notify());
      }
      if (message === undefined || progress?.active !== true) continue;
      context.send(sid, message);
      // mutation: probe-stalled
      if (progress.outstanding && context.now - progress.movedAt > 2 * heartbeatMs) this.sending.probe(progress); // B3
    }
  }

  /**
   * Stops sending to a learner that has been silent for an election timeout, until it joins again.
   *
   * The learner then times out too, leaves, and closes its clients' connections. Otherwise it would go on serving
   * clients whose sessions this leader expires (I14, §6.1).
   */
  private markIfSilent(progress: Progress): void {
    const { context } = this;
    if (!progress.active || progress.ackAt > context.now - context.config.timeouts.electionMs) return;
    progress.link = "silent";
    this.joins.delete(progress.sid);
    context.trace("does not hear", { peer: progress.sid });
  }

  private heartbeatMessage(): Heartbeat {
    const { context } = this;
    // A disk that is just getting its vote is left out: a member that has not seen that entry would mistake it for the
    // previous disk.
    const levels: Level[] = this.isOwnVote(0) ? [{ sid: context.sid, index: context.log.durable }] : [];
    // mutation: levels-of-committed-voters
    for (const { sid, votes, match } of this.learners.values()) {
      if (votes[0]) levels.push({ sid, index: match });
    }
    return {
      type: "heartbeat",
      epoch: this.epoch,
      commit: context.commit,
      established: this.established,
      sentAt: context.now,
      readSeq: this.readSeqSent,
      digestIndex: this.digest.index,
      digest: this.digest.value,
      levels,
    };
  }

  /** Asks a quorum whether this member still leads. Reads wait for the answer (D10). */
  startRound(sequence: number): void {
    this.readSeqSent = sequence;
    const message = this.heartbeatMessage();
    for (const { voter, active, sid } of this.learners.values()) {
      if (voter && active) this.context.send(sid, message);
    }
  }

  /** The newest round of reads that a quorum has answered. */
  get roundAnswered(): number {
    const { context } = this;
    return context.membership.quorumIndex((sid, at) => {
      if (sid === context.sid) return this.isOwnVote(at) ? this.readSeqSent : 0;
      return this.voter(sid, at)?.readSeq ?? 0;
    });
  }

  setDigest(index: number, value: number): void {
    this.digest = { index, value };
  }

  // ── Other claimants, capacity, end ─────────────────────────────────────────────────────────────────────────

  onNotify(from: number, notify: Notify): void {
    const { context } = this;
    if (notify.leader !== context.sid) this.withdrawn.add(from);
    if (this.elected) return;
    if (notify.state === "leading" && notify.established) {
      this.leave(`server ${from} leads already`);
      return;
    }
    const isInGracePeriod =
      context.now < this.beganAt + CANDIDATE_GRACE_HEARTBEATS * context.config.timeouts.heartbeatMs;
    if (
      notify.state === "looking" &&
      !isInGracePeriod &&
      notify.vote.sid !== 0 &&
      compareVote(notify.vote, context.vote) > 0
    )
      this.leave("there is a better vote"); // E6
  }

  notify(): Notify {
    const { context } = this;
    return {
      type: "notify",
      state: "leading",
      round: 0,
      vote: context.vote,
      acceptedEpoch: context.promises.acceptedEpoch,
      leader: context.sid,
      // While this member claims another epoch in place, servers that look for a leader must wait. One
      // with a longer log would have to refuse the claim.
      established: this.settled,
      unfit: !context.isEligible,
    };
  }

  /**
   * A learner has reported a full disk since all of them last had space. While this is false, {@link lacksDiskSpace}
   * need not check the learners.
   */
  private someAreFull = false;

  /** Whether the disks with space for new data are too few for a quorum. A disconnected server counts as full. */
  get lacksDiskSpace(): boolean {
    if (!this.someAreFull) return false;
    this.someAreFull = [...this.learners.values()].some(({ full }) => full);
    if (!this.someAreFull) return false;
    const { context } = this;
    return !context.membership.isQuorum((sid, at) => {
      if (sid === context.sid) return !context.full;
      const progress = this.voter(sid, at);
      return progress?.active === true && !progress.full;
    });
  }

  private stopped = false;

  /** Ends the leadership. Writes and snapshots that are still under way have no effect any more. */
  stop(): void {
    this.stopped = true;
    this.context.stall.ledAt = this.context.now;
    for (const progress of this.learners.values()) this.sending.freeSnapshot(progress);
  }

  /** Carries out everything that follows from the inputs since the last call. */
  flush(): void {
    const { context } = this;
    this.commitWhenDurable();
    // mutation: leader-serves
    if (this.established && context.applied >= this.start) this.serving = true;
    this.reconfiguring.advance();
    this.transfer.advance();
    if (this.stopped || !this.elected) return;
    this.bumpWhenDue();
    this.sending.flush();
    // mutation: notify-of-capacity
    this.reportCapacity();
  }
}

function syncModeOf({ needsSnapshot, match }: Progress, { last }: AckEpoch): string {
  if (needsSnapshot) return "SNAP";
  return match < last.index ? "TRUNC" : "DIFF";
}
