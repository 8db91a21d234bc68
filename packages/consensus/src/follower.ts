/**
 * A member that follows: it promises its leader an epoch, synchronises its log with the leader's, and acknowledges what
 * is durable (§7, S1–S5). Observers do the same, and belong to no quorum (§9).
 */
import { type Context, positionOf } from "./context.ts";
import { matchPoint } from "./epoch-table.ts";
import { broken, invariant } from "./invariants.ts";
import type { Roster } from "./roster.ts";
import type { Append, AppendAck, ConfigurationRow, Entry, EpochRow, Heartbeat, NewEpoch, Notify, Position } from "./types.ts";
import { UNKNOWN_CHAIN } from "./types.ts";
import { compareZxid, nameOf, sameZxid } from "./zxid.ts";

/**
 * `join`: the member asks to be led. `promising`: its promise is being persisted. `led`: it has acknowledged the epoch.
 */
type Stage = "join" | "promising" | "led";

export class Follower {
  readonly leader: number;
  stage: Stage = "join";
  /** Clients may be served (S4). Stays true while the same leader opens another epoch in place (§10). */
  serving = false;
  private readonly context: Context;
  private readonly leave: (why: string) => void;
  readonly beganAt: number;
  private contactAt: number;
  /** Falls behind while messages arrive at less than half the pace of their `sentAt`, which is 0 if undated. */
  private freshAt: number;
  private retryAt: number;
  /** Highest index known to be the same as the leader's (S3). */
  private verified = 0;
  private leaderBoot = 0;
  /**
   * Index of the newest snapshot that was installed here. While the applied index is lower, the state is still the old
   * one.
   */
  private installing = 0;
  /** The leader has been heard in the epoch that this member acknowledged. */
  private heardInEpoch = false;
  /** The leader's last offer of its epoch said that it is established. */
  private isLeaderEstablished = false;
  /**
   * The highest index that is known to be committed, even if this log does not reach so far. 0 before the leader's
   * first report.
   */
  leaderCommit = 0;
  /** The highest durable index that the leader has announced in the epoch that this member acknowledged (B4). */
  private leaderDurable = 0;
  /** Whether this disk and the leader are a quorum of `roster`. Cached, since every acknowledgement needs it. */
  private pair: { readonly roster: Roster; readonly isQuorum: boolean } | undefined;
  /**
   * What the leader had committed when it was first heard. A member that was offline serves no client until it has
   * applied that much (S4).
   */
  private commitAtFirstContact = Number.POSITIVE_INFINITY;
  private ackDue = false;
  /** The voters to name in the next acknowledgement (§6.3). */
  private looking: Uint8Array | undefined;
  private ackSentAt = 0;
  private ackReadSeq = 0;
  private ackedDurable = -1;
  private rejectAt = Number.NEGATIVE_INFINITY;
  private rejectDue = false;

  constructor(context: Context, leader: number, leave: (why: string) => void) {
    this.context = context;
    this.leader = leader;
    this.leave = leave;
    this.beganAt = context.now;
    this.contactAt = context.now;
    this.freshAt = context.now;
    this.retryAt = context.now;
    context.trace("following", { leader });
    this.join();
  }

  /** Whether the leader has shown that a quorum elected it. Until then, it may be a mere candidate. */
  get isLeaderElected(): boolean {
    return this.isLeaderEstablished || this.commitAtFirstContact !== Number.POSITIVE_INFINITY;
  }

  get nextWakeup(): number {
    // Once the leader has answered the promise, nothing is left to repeat, and an idle server need not wake for it.
    const retryAt = this.stage === "led" && this.heardInEpoch ? Number.POSITIVE_INFINITY : this.retryAt;
    // mutation: leader-timeout-timer
    return Math.min(retryAt, this.contactAt + this.context.config.timeouts.electionMs);
  }

  tick(): void {
    const { context } = this;
    const { electionMs, heartbeatMs } = context.config.timeouts;
    // mutation: leader-timeout
    if (context.now >= this.contactAt + electionMs) {
      this.leave("the leader is silent");
      return;
    }
    if (context.now < this.retryAt) return;
    this.retryAt = context.now + context.spread(heartbeatMs);
    if (this.stage === "join") this.join();
    else if (this.stage === "led" && !this.heardInEpoch) this.ackEpoch();
  }

  /**
   * The server that this member follows reports its own role (E6).
   * @param round - The round in which this member chose it.
   */
  onLeaderNotify(notify: Notify, round: number): void {
    const { context } = this;
    if (notify.state === "leading") {
      this.contactAt = context.now;
      return;
    }
    // The server may not know yet that it is elected: its last vote and the votes for it are on their way at the same
    // time. That is no contact, so the election timeout bounds the wait.
    const stands = notify.state === "looking" && notify.vote.sid === this.leader;
    // mutation: candidate-may-not-know
    const mayNotKnow = this.stage === "join" && stands && notify.round <= round;
    if (!mayNotKnow) this.leave("the leader does not lead");
  }

  // ── Discovery ──────────────────────────────────────────────────────────────────────────────────────────────

  /** The leader claims an epoch. This member promises it if P2 allows that. */
  newEpoch(message: NewEpoch): void {
    const { context } = this;
    const { acceptedEpoch, acceptedLeader } = context.promises;
    this.contactAt = context.now;
    this.isLeaderEstablished = message.established;
    const again = message.epoch === acceptedEpoch && acceptedLeader === this.leader;
    // The next regular `join` reports the higher promise. If it were sent at once, two members could answer each other
    // forever.
    // mutation: epoch-acceptance
    if (message.epoch < acceptedEpoch || (message.epoch === acceptedEpoch && !again)) {
      if (this.stage === "led") this.stage = "join";
      return;
    }
    // mutation: follower-recency
    if (!message.established && compareZxid(message.last, context.log.last) < 0) {
      this.leave("the leader's log is older than this one's"); // I10
      return;
    }
    if (this.stage === "promising" && again) return;
    if (message.leaderBoot !== this.leaderBoot) {
      // The leader has restarted. What was known to match its log is not known any more.
      this.leaderBoot = message.leaderBoot;
      this.verified = 0;
      this.ackReadSeq = 0;
      this.ackSentAt = 0;
    }
    // In an epoch between the two, the leader may have followed another server, and truncated its log (S3).
    // mutation: verified-across-epochs
    if (message.epoch > acceptedEpoch + 1) this.verified = Math.min(this.verified, context.commit);
    // mutation: repeated-ack-durable
    const onDisk = context.durablePromises === context.promises && context.log.durable === context.log.last.index;
    if (again && onDisk) {
      this.promised();
      return;
    }
    // If the promise is a repetition, the write has only one purpose: when it is durable, so is
    // everything that the acknowledgement will report (§5.3).
    this.stage = "promising";
    this.heardInEpoch = false;
    // mutation: announcement-of-own-epoch
    this.leaderDurable = 0;
    const { epoch } = message;
    context.trace("promises", { epoch, leader: this.leader });
    // mutation: promise-before-ack
    context.persist({ acceptedEpoch: epoch, acceptedLeader: this.leader }, () => {
      if (this.stage === "promising" && context.promises.acceptedEpoch === epoch) this.promised();
    });
  }

  private promised(): void {
    this.stage = "led";
    this.retryAt = this.context.now + this.context.spread(this.context.config.timeouts.heartbeatMs);
    this.ackEpoch();
  }

  private join(): void {
    const { context } = this;
    const { acceptedEpoch, acceptedLeader } = context.promises;
    const last = positionOf(context.log.last);
    const { nonce: disk } = context.promises;
    context.send(this.leader, { type: "join", acceptedEpoch, acceptedLeader, last, guest: context.guestDisk, disk });
    this.retryAt = context.now + context.spread(context.config.timeouts.heartbeatMs);
  }

  /** Acknowledges the epoch. The promise, and every entry that the message reports, must be durable before (§5.3). */
  private ackEpoch(): void {
    const { context } = this;
    const { log } = context;
    // `tick` tries again later, when everything that was appended or installed meanwhile is on the disk, too.
    // mutation: ack-epoch-durable
    if (log.durable < log.last.index) return;
    context.send(this.leader, {
      type: "ackEpoch",
      epoch: context.promises.acceptedEpoch,
      leaderBoot: this.leaderBoot,
      last: positionOf(context.log.last),
      commit: context.commit,
      epochs: [...context.log.rows],
      newcomer: context.isNewcomer,
      guest: context.guestDisk,
      disk: context.promises.nonce,
    });
  }

  // ── Replication ────────────────────────────────────────────────────────────────────────────────────────────

  /** S1: entries count only from the leader, in the epoch that this member acknowledged to it. */
  private isCurrent(epoch: number): boolean {
    const { promises } = this.context;
    // mutation: entries-after-promise
    return this.stage === "led" && epoch === promises.acceptedEpoch && promises.acceptedLeader === this.leader;
  }

  append(message: Append): void {
    if (!this.isCurrent(message.epoch)) return;
    this.recordContact(message.sentAt, message.commit);
    const match = this.compare(message.prev);
    if (match === "forked") {
      this.leaveFork(message.prev);
      return;
    }
    if (match === "other") {
      this.rejectDue = true;
      return;
    }
    this.verified = Math.max(this.verified, message.prev.index);
    if (!this.take(message)) return;
    this.leaderDurable = Math.max(this.leaderDurable, message.durable ?? 0);
    this.commit(message.commit);
  }

  heartbeat(message: Heartbeat): void {
    if (!this.isCurrent(message.epoch)) return;
    const { context } = this;
    this.recordContact(message.sentAt, message.commit);
    this.ackDue = true;
    this.ackReadSeq = Math.max(this.ackReadSeq, message.readSeq);
    this.looking = this.lookingVoters();
    // A log that lacks committed entries may name disks whose votes have since moved to other disks.
    // mutation: levels-need-current-log
    if (this.verified >= message.commit) {
      for (const level of message.levels) context.witness(message.epoch, this.leader, level);
    }
    this.commit(message.commit);
  }

  /** The healthy voters that could elect another leader with this member, and that this leader may not reach. */
  private lookingVoters(): Uint8Array | undefined {
    const { membership, views, now, config } = this.context;
    const sids = membership.voters.filter((sid) => {
      const view = views.get(sid);
      const isLooking = view?.notify.state === "looking" && view.notify.unfit !== true;
      return isLooking && sid !== this.leader && now - view.heardAt <= 2 * config.timeouts.electionMs;
    });
    return sids.length === 0 ? undefined : Uint8Array.from(sids);
  }

  private recordContact(sentAt: number, commit: number): void {
    if (this.commitAtFirstContact === Number.POSITIVE_INFINITY) this.commitAtFirstContact = commit;
    if (commit > this.leaderCommit) this.leaderCommit = commit;
    const { now, config } = this.context;
    this.freshAt = Math.min(now, this.freshAt + 2 * Math.max(0, sentAt - this.ackSentAt));
    const isFresh = sentAt >= this.ackSentAt && now - this.freshAt < config.timeouts.electionMs;
    // mutation: backlog-is-no-contact
    if (isFresh || sentAt === 0) this.contactAt = now;
    this.heardInEpoch = true;
    this.ackSentAt = Math.max(this.ackSentAt, sentAt);
  }

  /** Compares an entry of the leader with this log (S1, S5). `other`: this log has another one there, or none. */
  private compare(theirs: Position): "same" | "other" | "forked" {
    if (theirs.index <= this.verified) return "same";
    const own = this.context.log.positionAt(theirs.index);
    // mutation: prev-zxid
    if (own === undefined || !sameZxid(own, theirs)) return "other";
    const areKnown = own.chain !== UNKNOWN_CHAIN && theirs.chain !== UNKNOWN_CHAIN;
    // mutation: same-zxid-other-chain
    return areKnown && own.chain !== theirs.chain ? "forked" : "same";
  }

  /** The highest index that this disk knows to be committed. */
  private get committed(): number {
    return Math.max(this.context.commit, this.context.commitHint);
  }

  /**
   * S2: skips entries that are here already, truncates the log at the first conflict, and appends the rest.
   * @returns False if this member has left its leader (S5).
   */
  private take({ prev, entries }: Append): boolean {
    const { context } = this;
    const { log } = context;
    let before = prev;
    for (const entry of entries) {
      if (entry.index !== before.index + 1) throw broken(`entry ${entry.index} sent after ${before.index}`);
      if (entry.index > this.verified) {
        const match = entry.index <= log.last.index ? this.compare(entry) : undefined;
        if (match === "forked") return this.leaveFork(entry);
        // mutation: cut-only-conflicts
        if (match === "other") {
          // mutation: conflict-below-commit
          if (entry.index <= this.committed) return this.leaveFork(entry);
          context.trace("truncates", { from: log.last.index, to: before.index });
          log.truncate(positionOf(before), context.out.stores, context.commit);
        }
        if (entry.index !== log.last.index + 1) this.ackDue = true;
        else if (before.chain === log.last.chain || this.continues(entry)) log.append(entry);
        else return this.leaveFork(entry);
        this.verified = entry.index;
      } else {
        // The leader has sent this entry again, so it may have missed the acknowledgement.
        this.ackDue = true;
      }
      before = entry;
    }
    return true;
  }

  /** Whether the entry's chain follows from the end of this log. It is needed if the leader has not named its own. */
  private continues(entry: Entry): boolean {
    const { log, config } = this.context;
    // mutation: chain-continues
    return log.last.chain === UNKNOWN_CHAIN || config.chainOf(log.last.chain, entry) === entry.chain;
  }

  /** S3: commits no more than what is known to be the leader's. */
  private commit(leaderCommit: number): void {
    const { context } = this;
    invariant(this.verified <= context.log.last.index, () => `verified ${this.verified} beyond the log`); // I12
    // mutation: commit-only-verified
    context.commitTo(Math.min(leaderCommit, this.verified));
  }

  /** B4: commits what this disk and the leader's both hold, without waiting for the leader's commit index. */
  private commitLocally(durable: number): void {
    // mutation: local-commit-index
    const index = Math.min(durable, this.leaderDurable);
    if (index <= this.context.commit || !this.commitsLocally) return;
    this.leaderCommit = Math.max(this.leaderCommit, index);
    this.context.commitTo(index);
  }

  /**
   * Whether this disk and the leader are a quorum of every configuration in force. The leader checks that too, by its
   * own log. But a delayed announcement may have been meant for an earlier disk of this server.
   */
  private get commitsLocally(): boolean {
    const { roster, sid: self, promises, guestDisk } = this.context;
    if (this.pair?.roster !== roster) {
      const votes = roster.votesOf({ sid: self, nonce: promises.nonce, isGuest: guestDisk !== undefined });
      // mutation: local-commit-own-vote
      const counts = (sid: number, at: number) => sid === this.leader || (sid === self && votes[at] === true);
      this.pair = { roster, isQuorum: roster.membership.isQuorum(counts) };
    }
    // mutation: local-commit-quorum
    return this.serving && this.pair.isQuorum;
  }

  /** S5: the leader's history and this one have diverged at or before `at`. Returns false. */
  private leaveFork(at: Position): false {
    const { context, leader } = this;
    context.forked.add(leader);
    context.views.delete(leader);
    context.out.forked = leader;
    this.leave(`the leader has another history at ${nameOf(at)}`);
    return false;
  }

  /** Replaces log and state with the leader's snapshot. False if the snapshot is not needed or must not be used. */
  install(position: Position, rows: readonly EpochRow[], configuration: ConfigurationRow | undefined): boolean {
    const { context } = this;
    const { log } = context;
    // mutation: snapshot-is-newer
    if (this.stage !== "led" || position.index <= context.commit || position.index <= this.verified) return false;
    // The two logs may agree up to the snapshot's end or beyond. Then the snapshot is not needed, and installing it
    // would delete entries that this log shares with the leader's.
    const match = matchPoint(log.rows, log.last.index, rows, position.index);
    // mutation: log-holds-snapshot
    if (match !== undefined && match >= position.index) {
      // This log holds everything in the snapshot. The leader needs to know that, so that it goes on with entries.
      this.verified = Math.max(this.verified, position.index);
      this.ackDue = true;
      return false;
    }
    // mutation: snapshot-lacks-committed
    if (match !== undefined && match < this.committed) return this.leaveFork(position);
    // The logs share no epoch. Nothing shows that the entries after the snapshot were not committed, so they must stay.
    // mutation: snapshot-of-unrelated-log
    if (match === undefined && log.last.index > position.index) return false;
    context.trace("installs a snapshot", { index: position.index });
    log.install(position, rows, context.out.stores, context.commit, configuration);
    this.verified = position.index;
    this.serving = false;
    this.installing = position.index;
    // mutation: snapshot-is-contact
    this.heardInEpoch = true;
    // mutation: snapshot-commits
    context.commit = position.index;
    log.committed = position.index;
    log.onConfiguration();
    this.ackDue = true;
    return true;
  }

  // ── Acknowledgement ────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Sends one acknowledgement for everything since the last one. It covers only what is durable and known to be the
   * leader's (I12).
   */
  flush(): void {
    const { context } = this;
    if (this.stage !== "led") return;
    // mutation: ack-index
    const durable = Math.min(context.log.durable, this.verified);
    this.commitLocally(durable);
    if (this.heardInEpoch && (this.ackDue || durable !== this.ackedDurable)) this.ack(durable, undefined);
    if (this.rejectDue && context.now >= this.rejectAt) {
      this.rejectDue = false;
      this.rejectAt = context.now + context.config.timeouts.heartbeatMs;
      this.ack(durable, { last: positionOf(context.log.last), epochs: [...context.log.rows] });
    }
    // mutation: serve-when-caught-up
    if (!this.serving) this.serving = this.isUpToDate();
  }

  /**
   * The leader must learn of the change at once: it transfers the leadership to healthy members, and refuses new data
   * when disks are full.
   */
  healthChanged(): void {
    this.ackDue = true;
  }

  private ack(durable: number, reject: { last: Position; epochs: readonly EpochRow[] } | undefined): void {
    const { context } = this;
    this.ackDue = false;
    this.ackedDurable = durable;
    const { looking } = this;
    this.looking = undefined;
    const ack: AppendAck = {
      type: "appendAck",
      epoch: context.promises.acceptedEpoch,
      durable,
      applied: context.applied,
      sentAt: this.ackSentAt,
      readSeq: this.ackReadSeq,
      reject,
      unfit: !context.isHealthy,
      full: context.full,
      guest: context.guestDisk,
      commitsLocally: this.commitsLocally || undefined,
    };
    context.send(this.leader, looking === undefined ? ack : { ...ack, looking });
  }

  /**
   * S4: the start of this epoch is committed and applied, and so is everything that the leader had committed when it
   * was first heard.
   */
  private isUpToDate(): boolean {
    const { context } = this;
    const row = context.log.rows.at(-1);
    if (context.applied < this.installing) return false;
    if (row === undefined || row.epoch !== context.promises.acceptedEpoch || row.leader !== this.leader) return false;
    // mutation: follower-up-to-date
    return (
      Math.min(context.commit, context.applied, this.verified) >= Math.max(row.startIndex, this.commitAtFirstContact)
    );
  }
}
