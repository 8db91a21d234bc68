/**
 * The consensus core of one member: inputs go in, effects come out. The core has no clock, socket, disk or random
 * source. Each input brings the time. {@link Core.takeEffects} hands out what must be written and sent. It hands out a
 * message only when everything that must be durable before that message is durable (D14).
 *
 * The driver calls all inputs of an event-loop iteration, then takes the effects once. So everything that came in
 * during the iteration shares one write and one message per peer. When {@link Core.nextWakeup} has come, the driver
 * first passes in the messages that have arrived, then calls {@link Core.tick}.
 */
import { Bootstrap } from "./bootstrap.ts";
import { isConfiguration } from "./configuration.ts";
import { Context } from "./context.ts";
import { Election } from "./election.ts";
import { indexOf } from "./epoch-table.ts";
import { Follower } from "./follower.ts";
import { broken } from "./invariants.ts";
import { Leader } from "./leader.ts";
import type { Progress } from "./progress.ts";
import { Reads } from "./reads.ts";
import {
  type BootState,
  type Capacity,
  type Configuration,
  type ConfigurationRow,
  type CoreConfig,
  type Effects,
  ENTRY,
  type Entry,
  type EpochRow,
  type Founder,
  type Join,
  type LostDisk,
  type MayReconfigure,
  type MemberSpec,
  type Message,
  type Notify,
  type Position,
  type Promises,
  type Proposal,
  type Reconfiguration,
  type RoleState,
  type Witnessed,
} from "./types.ts";

const IDLE: RoleState = {
  role: "looking",
  phase: "election",
  epoch: 0,
  leader: 0,
  canServe: false,
  canPropose: false,
};

export class Core {
  private readonly context: Context;
  private readonly bootstrap: Bootstrap;
  private readonly election: Election;
  private readonly reads: Reads;
  private follower: Follower | undefined;
  private leader: Leader | undefined;
  private reportedRole: RoleState = IDLE;
  /**
   * Joins from servers that saw this member win the election before it did. They are held until this member knows that
   * it leads.
   */
  private readonly early = new Map<number, { readonly message: Join; readonly at: number }>();

  constructor(config: CoreConfig, boot: BootState, now: number) {
    this.context = new Context(config, boot, now);
    this.reads = new Reads(this.context);
    this.election = new Election(
      this.context,
      () => this.bootstrap.lost,
      (leader) => this.onElectionResult(leader),
    );
    this.bootstrap = new Bootstrap(
      this.context,
      () => this.startElection("founded"),
      (sid) => this.leader?.forget(sid),
    );
    this.context.onRoster = () => {
      this.leader?.recount();
      this.bootstrap.settle();
    };
    this.bootstrap.begin();
    // A disk whose membership is still being persisted takes part once that is durable.
    if (this.context.belongs && !this.bootstrap.isWriting) this.startElection("started");
  }

  // ── State ──────────────────────────────────────────────────────────────────────────────────────────────────

  get role(): RoleState {
    return this.reportedRole;
  }

  get commit(): number {
    return this.context.commit;
  }

  /**
   * The highest index that this member knows to be committed, even beyond its own log. 0 while this member looks for a
   * leader.
   */
  get leaderCommit(): number {
    return this.leader === undefined ? (this.follower?.leaderCommit ?? 0) : this.context.commit;
  }

  /**
   * The server that a quorum is known to have elected, if this member leads or follows it. Otherwise 0. Unlike
   * `role.leader`, it is never a mere candidate. It is for reports, and decides nothing.
   * @internal
   */
  get electedLeader(): number {
    if (this.leader?.elected === true) return this.context.sid;
    return this.follower?.isLeaderElected === true ? this.follower.leader : 0;
  }

  /**
   * Another server that a connected one has recently reported as its established leader. Otherwise 0. It is for
   * reports, and decides nothing.
   * @internal
   */
  get reportedLeader(): number {
    const { views, now, config, sid: self } = this.context;
    const recent = [...views.values()].filter(({ heardAt }) => now - heardAt <= 2 * config.timeouts.electionMs);
    const reports = recent
      .map(({ notify }) => notify)
      .filter(({ established, leader }) => established && leader !== self);
    return reports.sort((a, b) => a.acceptedEpoch - b.acceptedEpoch).at(-1)?.leader ?? 0;
  }

  get last(): Position {
    return this.context.log.last;
  }

  get durable(): number {
    return this.context.log.durable;
  }

  /** Bytes of entries that are not yet on this member's own disk. */
  get flushingBytes(): number {
    return this.context.log.undurableBytes;
  }

  get promises(): Promises {
    return this.context.promises;
  }

  get epochs(): readonly EpochRow[] {
    return this.context.log.rows;
  }

  /** The configurations that are in force, or may be again if the log is truncated, oldest first. */
  get configurations(): readonly Configuration[] {
    return this.context.roster.configurations;
  }

  /**
   * Logged configurations with other voters than the server lines. Their quorums are needed too, until the edit is
   * committed (§13.7).
   */
  get outgoing(): readonly Configuration[] {
    return this.context.translation.outgoing;
  }

  /** The entries that have set the configuration, oldest first, from the last one that is applied on. */
  get configurationRows(): readonly ConfigurationRow[] {
    return this.context.log.configurations;
  }

  /** Whether this member belongs to an ensemble. A voter that does not belong takes no part. */
  get belongs(): boolean {
    return this.context.belongs;
  }

  /** Whether this disk joined empty, and is no candidate until it has served or has its vote (§13.6, §13.7). */
  get isNewcomer(): boolean {
    const { context } = this;
    const lacksVote = this.last.index > 0 && context.membership.isVoter(context.sid) && !context.isVoter;
    return context.isNewcomer || lacksVote || this.last.epoch <= context.restoredEpoch;
  }

  /** Voters that this member has no connection to. */
  get missing(): readonly number[] {
    const { membership, links, sid } = this.context;
    return membership.voters.filter((voter) => voter !== sid && !links.has(voter));
  }

  /**
   * Whether server `sid` takes part in this ensemble: it is a member, or may follow as a guest, or this member follows
   * it. Other servers may be connected, since either side may have missed a reconfiguration. They are sent nothing, and
   * their requests are ignored.
   */
  admits(sid: number): boolean {
    return this.context.admits(sid) || this.follower?.leader === sid;
  }

  /**
   * Voters, possibly including this member, that are connected with a different disk from the one that holds their vote
   * (§13.4). Without a leader, so is one whose replacement is unfinished. Normally empty.
   */
  get lostDisks(): readonly LostDisk[] {
    const serving = this.leader?.serving === true || this.follower?.serving === true;
    // mutation: half-replaced-is-lost
    const replaced = serving ? [] : this.context.roster.replaced;
    return [...new Set([...this.bootstrap.lost, ...replaced])].map((sid) => ({
      sid,
      why: serving ? (this.leader?.reconfiguring.whyNot(sid) ?? "notInLine") : "noLeader",
    }));
  }

  /**
   * Whether this member can expect to find a leader soon, judging by the voters that are connected and responsive.
   * - `plausible`: it has a leader, or they can elect one.
   * - `noQuorum`: they are no quorum.
   * - `leftOut`: too many of them lead or follow without this member, or it has not promised its leader an epoch within
   *   an election timeout.
   */
  electionOutlook(isResponsive: (sid: number) => boolean): "plausible" | "noQuorum" | "leftOut" {
    const { membership, links, views, sid: self, now, config } = this.context;
    const { electionMs } = config.timeouts;
    if (this.follower?.stage === "led") return "plausible";
    const isReached = (sid: number) => sid === self || (links.has(sid) && isResponsive(sid));
    if (!membership.isQuorum(isReached)) return "noQuorum";
    if (this.follower !== undefined) return now - this.follower.beganAt > electionMs ? "leftOut" : "plausible";
    const reportOf = (sid: number) => {
      const view = views.get(sid);
      return view === undefined || now - view.heardAt > 2 * electionMs ? undefined : view.notify;
    };
    const taken = new Set<number>();
    for (const sid of membership.voters) {
      const report = reportOf(sid);
      if (report?.state !== "following" || !report.established || report.leader === self) continue;
      taken.add(sid);
      // Its leader will not vote either, though a silent connection to it looks sound for a while.
      const leader = reportOf(report.leader);
      const hasSteppedDown = leader?.state === "looking" && leader.acceptedEpoch >= report.acceptedEpoch;
      if (!hasSteppedDown) taken.add(report.leader);
    }
    return membership.isQuorum((sid) => isReached(sid) && !taken.has(sid)) ? "plausible" : "leftOut";
  }

  /** The entry at `index`, if it is still in memory. */
  entry(index: number): Entry | undefined {
    return this.context.log.entry(index);
  }

  /**
   * The promises and acknowledgements witnessed of each voter. A disk that reports less was restored from an old copy.
   */
  get witnessed(): ReadonlyMap<number, Witnessed> {
    return this.context.witnessed;
  }

  /** What the leader knows of each learner. Empty on other members. */
  get learners(): ReadonlyMap<number, Readonly<Progress>> {
    return this.leader?.learners ?? NO_LEARNERS;
  }

  /**
   * Whether {@link propose} would take an entry of one byte now. `role.canPropose` is as of the last effects, and
   * ignores limits.
   */
  get canPropose(): boolean {
    return this.context.failed === undefined && this.leader?.hasCapacity === true;
  }

  /**
   * When this leader sent the newest message that a quorum has acknowledged, which is `now` if it is a quorum by
   * itself. A lease can count from then (§12.1). Negative infinity on other members.
   */
  quorumHeardAt(now: number): number {
    return this.leader?.quorumHeardAt(now) ?? Number.NEGATIVE_INFINITY;
  }

  /** Bytes that this leader has in its log and has not committed. */
  get uncommittedBytes(): number {
    return this.leader?.uncommittedBytes ?? 0;
  }

  // ── Inputs ─────────────────────────────────────────────────────────────────────────────────────────────────

  receive(now: number, from: number, message: Message): void {
    // The driver decides with whom to connect. A server that missed a reconfiguration does not know its new leader
    // (E4).
    const isKnown = this.context.links.has(from) || this.context.isKnown(from);
    if (!this.beginInput(now) || !isKnown || from === this.context.sid) return;
    if (this.context.forked.size > 0 && this.context.forked.has(from)) return;
    if (message.type === "hail") {
      this.context.heard(from);
      // mutation: note-new-disk
      this.leader?.onDiskReported(from, message.nonce);
      this.bootstrap.receive(from, message);
      return;
    }
    if (message.type === "refuse") {
      this.bootstrap.refused(from, message);
      return;
    }
    if (!this.takesPart) return;
    this.dispatch(from, message);
  }

  linkUp(now: number, sid: number): void {
    if (!this.beginInput(now)) return;
    this.context.linkUp(sid);
    this.bootstrap.linkUp(sid);
    if (this.takesPart) this.election.linkUp(sid);
  }

  linkDown(now: number, sid: number): void {
    if (!this.beginInput(now)) return;
    this.context.linkDown(sid);
    this.early.delete(sid);
    this.bootstrap.linkDown(sid);
    this.leader?.linkDown(sid);
    if (this.follower?.leader === sid) this.startElection("the connection to the leader broke");
    else this.election.linkDown(sid);
  }

  /** Sends no more entries to `sid` until {@link resume}, since its connection has too much queued. */
  pause(sid: number): void {
    this.context.paused.add(sid);
  }

  resume(now: number, sid: number): void {
    if (this.beginInput(now)) this.context.paused.delete(sid);
  }

  tick(now: number): void {
    if (!this.beginInput(now)) return;
    this.bootstrap.tick();
    this.election.tick();
    this.leader?.tick();
    this.follower?.tick();
    if (this.follower !== undefined) this.reads.tick(this.follower.leader);
  }

  /** When {@link tick} is needed next, in milliseconds on the driver's clock. Infinity if nothing is due. */
  get nextWakeup(): number {
    if (this.context.failed !== undefined) return Number.POSITIVE_INFINITY;
    return Math.min(
      this.bootstrap.nextWakeup,
      this.election.nextWakeup,
      this.leader?.nextWakeup ?? Number.POSITIVE_INFINITY,
      this.follower?.nextWakeup ?? Number.POSITIVE_INFINITY,
      this.reads.nextWakeup,
    );
  }

  /**
   * Whether an entry of `bytes` bytes may be proposed. The answer `yes` holds until the next input. A caller that has
   * to decide on a proposal before it knows the length asks with an estimate, and passes the same estimate to
   * {@link propose}.
   */
  mayPropose(bytes: number): Capacity {
    if (this.context.failed !== undefined || this.leader === undefined) return "later";
    return this.leader.mayPropose(bytes);
  }

  /**
   * Appends a payload to the log, if this member may do so. The payload belongs to the core from now on.
   * @param asked - The number of bytes for which {@link mayPropose} said yes. The payload is then accepted even if it
   *   is longer.
   */
  propose(
    now: number,
    payload: Uint8Array,
    kind: number = ENTRY.transaction,
    asked: number = payload.length,
  ): Proposal {
    if (kind !== ENTRY.transaction && isConfiguration(kind)) throw broken("a configuration is proposed as a payload");
    if (!this.beginInput(now) || this.leader === undefined) return { accepted: false, reason: "notLeader" };
    return this.leader.propose(kind, payload, asked);
  }

  /** Whether {@link reconfigure} would take these members now. */
  mayReconfigure(now: number, members: readonly MemberSpec[]): MayReconfigure {
    if (!this.beginInput(now) || this.leader === undefined) return "notLeader";
    return this.leader.reconfiguring.may(members);
  }

  /**
   * Begins to change the configuration (§11.3). The change has ended when the next entry of kind
   * {@link ENTRY.reconfigDone} is applied.
   */
  reconfigure(now: number, next: Pick<Configuration, "members" | "data">): Reconfiguration {
    const may = this.mayReconfigure(now, next.members);
    if (may !== "yes" || this.leader === undefined)
      return { accepted: false, reason: may === "yes" ? "notLeader" : may };
    return { accepted: true, entry: this.leader.reconfiguring.begin(next) };
  }

  /** Requests a linearizable read. The effect `reads` or `failedReads` answers it. */
  readIndex(now: number, cookie: number): void {
    if (!this.beginInput(now)) return;
    if (this.leader !== undefined) this.reads.lead(cookie, this.leader);
    else if (this.follower?.serving === true) this.reads.ask(cookie);
    else this.context.out.failedReads.push(cookie);
  }

  /** Every store operation up to `sequence` is durable. */
  stored(now: number, sequence: number): void {
    if (this.beginInput(now)) this.context.log.stored(sequence);
  }

  /** A write has failed, so nothing on the disk can be relied on any more. The core stops (D12). */
  storageFailed(now: number, message: string): void {
    if (this.beginInput(now)) this.context.fail("storage", message);
  }

  /** The state machine has applied everything up to `index`. `digest` is the digest of its state at that point. */
  applied(now: number, index: number, digest?: number): void {
    if (!this.beginInput(now)) return;
    this.context.applied = Math.max(this.context.applied, index);
    if (digest !== undefined) this.leader?.setDigest(index, digest);
    this.context.log.shrink(this.context.applied);
  }

  /**
   * Reports whether this member is healthy: its disk completes writes in time, and its state keeps up with the commit
   * index. True at the start.
   *
   * An unhealthy voter leaves the leadership to healthy ones if they can take it. It still votes and follows, and leads
   * if no voter is healthy.
   */
  setHealthy(now: number, isHealthy: boolean): void {
    if (!this.beginInput(now) || isHealthy === this.context.isHealthy) return;
    this.context.isHealthy = isHealthy;
    this.context.trace(isHealthy ? "is healthy" : "is unhealthy", {});
    this.election.healthChanged();
    this.follower?.healthChanged();
  }

  /**
   * Allows or forbids this member to bootstrap an ensemble with an empty disk (§13.5), whether or not it is vouched
   * for. A bootstrap that it has already recorded goes on.
   */
  setMayBootstrap(now: number, isAllowed: boolean): void {
    if (this.beginInput(now)) this.bootstrap.setAllowed(isAllowed);
  }

  /**
   * Lets an empty voter join the ensemble of these initial members, as `BootState.vouched` does (§13.6). The driver
   * must know that no other disk has voted under this server's id there, as in a restored ensemble that has had no
   * leader yet.
   */
  joinAsNewcomer(now: number, founders: readonly Founder[]): void {
    if (this.beginInput(now)) this.bootstrap.join(founders);
  }

  /** Reports whether this member's disk has space for new data. The member passes that on to its leader. */
  setHasDiskSpace(now: number, hasSpace: boolean): void {
    if (!this.beginInput(now) || hasSpace === !this.context.full) return;
    this.context.full = !hasSpace;
    this.follower?.healthChanged();
  }

  /** True on a leader when so many disks are nearly full that new data should be refused. */
  get lacksDiskSpace(): boolean {
    return this.leader?.lacksDiskSpace ?? false;
  }

  /** Tells a leader that the writes which server `sid` has forwarded until `untilMs` have arrived (§6.3). Optional. */
  setReceivedUntil(sid: number, untilMs: number): void {
    const progress = this.leader?.learners.get(sid);
    if (progress !== undefined) progress.receivedUntil = untilMs;
  }

  /** The log has deleted everything below `firstIndex`. */
  trimmed(firstIndex: number): void {
    this.context.log.firstIndex = Math.max(this.context.log.firstIndex, firstIndex);
  }

  logRead(now: number, id: number, entries: readonly Entry[]): void {
    if (this.beginInput(now)) this.leader?.sending.logRead(id, entries);
  }

  logReadFailed(now: number, id: number): void {
    if (this.beginInput(now)) this.leader?.sending.logRead(id, undefined);
  }

  /** The complete snapshot at `position` has been sent to a learner. */
  snapshotSent(now: number, to: number, position: Position): void {
    if (this.beginInput(now)) this.leader?.sending.snapshotSent(to, position);
  }

  snapshotFailed(now: number, to: number): void {
    if (this.beginInput(now)) this.leader?.sending.snapshotFailed(to);
  }

  /**
   * A snapshot at `position` that server `from` sent has arrived in full.
   * @param configuration - The last entry up to there that set the configuration, if any did. The state comes with it.
   * @returns True: a store operation follows that replaces log and state with the snapshot. False: discard the
   *   snapshot. This member's log has overtaken it, or this member does not follow `from` any more.
   */
  install(
    now: number,
    from: number,
    position: Position,
    epochs: readonly EpochRow[],
    configuration?: ConfigurationRow,
  ): boolean {
    if (!this.beginInput(now) || this.follower?.leader !== from) return false;
    return this.follower.install(position, epochs, configuration);
  }

  /** Transfers the leadership to server `to`. With 0, any voter that has caught up gets it (§6.2). */
  transfer(now: number, to = 0): void {
    if (this.beginInput(now)) this.leader?.transfer.begin(to);
  }

  /** Everything produced since the last call, or undefined if that is nothing. */
  takeEffects(): Effects | undefined {
    const { context } = this;
    if (context.failed === undefined) this.flush();
    const { effects } = context;
    context.effects = undefined;
    return effects;
  }

  private flush(): void {
    const { context } = this;
    this.leader?.flush();
    // The leader may have stepped down in its flush, so `this.leader` is read again here.
    this.reads.flush(this.leader, this.follower?.leader ?? 0);
    this.follower?.flush();
    // Recorded in the iteration in which the member begins to serve, since its leader may be gone by the next.
    if (this.leader?.serving === true || this.follower?.serving === true) {
      context.hasServed = true;
      context.stall.standsBack = false;
    }
    if (context.log.hasUnstored) context.log.store(context.out.stores, context.commit);
    this.reportRole();
  }

  // ── Roles ──────────────────────────────────────────────────────────────────────────────────────────────────

  /** Advances the clock. False if the core has failed, and must ignore the input. */
  private beginInput(now: number): boolean {
    this.context.now = Math.max(this.context.now, now);
    return this.context.failed === undefined;
  }

  private get takesPart(): boolean {
    return this.election.active || this.leader !== undefined || this.follower !== undefined;
  }

  private startElection(why: string): void {
    this.context.trace("looks", { why });
    const hadLeader = this.leader?.established === true || this.follower?.serving === true;
    const hasLed = this.leader?.elected === true;
    this.reads.fail();
    this.leader?.stop();
    this.leader = undefined;
    this.follower = undefined;
    this.election.start(hadLeader, hasLed);
  }

  private onElectionResult(leader: number): void {
    if (leader !== this.context.sid) {
      this.follow(leader);
      return;
    }
    this.lead();
    // Its voters may not hear each other, and would then learn the result only when they ask again (E3).
    // mutation: winner-announces
    if (this.leader !== undefined) this.context.broadcast(this.context.peers, this.leader.notify());
  }

  private lead(): void {
    this.election.stop();
    this.reads.fail();
    this.follower = undefined;
    const leader: Leader = new Leader(
      this.context,
      (why) => {
        if (this.leader === leader) this.startElection(why);
      },
      (to) => {
        if (this.leader === leader) this.follow(to);
      },
    );
    this.leader = leader;
    // This is not done in the constructor, since an ensemble of one claims its epoch at once.
    leader.claimWhenJoined();
    const since = this.context.now - 2 * this.context.config.timeouts.heartbeatMs;
    for (const [from, { message, at }] of this.early) {
      if (at >= since && this.leader === leader) leader.join(from, message);
    }
    this.early.clear();
  }

  private follow(sid: number): void {
    this.election.stop();
    this.reads.fail();
    this.leader?.stop();
    this.leader = undefined;
    const follower: Follower = new Follower(this.context, sid, (why) => {
      if (this.follower === follower) this.startElection(why);
    });
    this.follower = follower;
  }

  private dispatch(from: number, message: Exclude<Message, { type: "hail" | "refuse" }>): void {
    const { leader, follower } = this;
    const led = follower?.leader === from ? follower : undefined;
    switch (message.type) {
      case "notify":
        this.onNotify(from, message);
        return;
      case "join":
        if (!this.context.admits(from)) return;
        if (leader !== undefined) leader.join(from, message);
        else if (this.election.active) this.early.set(from, { message, at: this.context.now });
        else this.context.send(from, this.notifyMessage());
        return;
      case "newEpoch":
        led?.newEpoch(message);
        return;
      case "ackEpoch":
        leader?.ackEpoch(from, message);
        return;
      case "append":
        led?.append(message);
        return;
      case "heartbeat":
        led?.heartbeat(message);
        return;
      case "appendAck":
        leader?.appendAck(from, message);
        return;
      case "readIndex":
        this.reads.asks(from, message.id, leader);
        return;
      case "readIndexAck":
        this.reads.answered(message.id, message.index);
        return;
      case "transferLead":
        // A newcomer never stands (§13.6). The message may have been meant for the disk that it has replaced.
        if (this.context.isNewcomer) return;
        if (led?.stage === "led" && this.context.isVoter && this.context.areLinesSafe) this.takeOver(message.epoch);
        return;
      case "followMe":
        // Like an election, this message has no bearing on safety (D4). The old leader may be gone already, and this
        // member may be looking for another.
        if (message.epoch !== this.context.promises.acceptedEpoch || from === follower?.leader) return;
        if (follower !== undefined || this.election.active) this.follow(from);
        return;
    }
  }

  private takeOver(epoch: number): void {
    const { context } = this;
    if (epoch !== context.promises.acceptedEpoch) return;
    context.trace("takes over", { epoch });
    context.broadcast(context.peers, { type: "followMe", epoch });
    this.lead();
  }

  private onNotify(from: number, notify: Notify): void {
    const { context, leader, follower } = this;
    // A server that votes for itself reports the end of its own log. That is checked before the server can win votes.
    const own = notify.state === "looking" && notify.vote.sid === from;
    // mutation: rollback-in-election
    if (own && context.isRolledBack(from, notify.acceptedEpoch, indexOf(context.log.rows, notify.vote), {})) {
      // The message does not name the disk. A disk that has lost its vote may still follow, so it needs to learn who
      // leads.
      if (context.roster.diskOf(from) && !this.election.active) context.send(from, this.notifyMessage());
      return;
    }
    context.views.set(from, { notify, heardAt: context.now });
    context.heard(from);
    if (this.election.active) {
      if (notify.state === "looking") this.election.onVote(from, notify);
      // E6: follow a leader that is established, or that this member would vote for.
      else if (notify.state === "leading" && (notify.established || this.election.wouldFollow(from, notify.vote)))
        this.follow(from);
      return;
    }
    if (notify.state === "looking") context.send(from, this.notifyMessage());
    leader?.onNotify(from, notify);
    if (follower?.leader === from) {
      if (follower.stage === "join" && this.election.resume(from, notify)) this.follower = undefined;
      else follower.onLeaderNotify(notify, this.election.round);
    }
    // The calls above may have begun an election here. The sender's vote then counts in it.
    if (this.election.active && notify.state === "looking") this.election.onVote(from, notify);
  }

  private notifyMessage(): Notify {
    const { context, leader, follower } = this;
    if (leader !== undefined) return leader.notify();
    if (follower === undefined) return this.election.notify();
    const { epoch, counter } = context.log.last;
    return {
      type: "notify",
      state: context.isVoter ? "following" : "observing",
      round: this.election.round,
      vote: { epoch, counter, priority: 0, sid: follower.leader },
      acceptedEpoch: context.promises.acceptedEpoch,
      leader: follower.leader,
      established: follower.serving,
      unfit: !context.isEligible,
    };
  }

  private reportRole(): void {
    const next = this.currentRole();
    const { reportedRole } = this;
    if (
      next.role === reportedRole.role &&
      next.phase === reportedRole.phase &&
      next.epoch === reportedRole.epoch &&
      next.leader === reportedRole.leader &&
      next.canServe === reportedRole.canServe &&
      next.canPropose === reportedRole.canPropose
    ) {
      return;
    }
    this.reportedRole = next;
    this.context.out.role = next;
  }

  private currentRole(): RoleState {
    const { context, leader, follower } = this;
    const epoch = context.promises.acceptedEpoch;
    if (leader !== undefined) {
      return {
        role: "leading",
        phase: leader.established ? "broadcast" : leader.elected ? "synchronization" : "discovery",
        epoch,
        leader: context.sid,
        canServe: leader.serving,
        canPropose: leader.canPropose,
      };
    }
    if (follower !== undefined) {
      return {
        role: context.isVoter ? "following" : "observing",
        phase: follower.serving ? "broadcast" : follower.stage === "led" ? "synchronization" : "discovery",
        epoch,
        leader: follower.leader,
        canServe: follower.serving,
        canPropose: false,
      };
    }
    return { ...IDLE, epoch };
  }
}

const NO_LEARNERS: ReadonlyMap<number, Progress> = new Map();
