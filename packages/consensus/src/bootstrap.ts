/**
 * Bootstraps an ensemble, and keeps wiped disks from voting afterwards (D11, §13.4).
 *
 * Before a voter with an empty disk takes part, it must know that nobody has voted yet, and that a server whose disk is
 * wiped later cannot be mistaken for a new one. So the bootstrap has two steps:
 *
 * 1. When every voter has an empty disk and the same configuration, each persists the list of initial members
 *    (`founders`), with the id of each disk.
 * 2. When every voter has persisted the same list, they belong to the ensemble and take part.
 *
 * A wiped disk has a new id. Its server may have forgotten promises and acknowledgements, so this disk has no vote. A
 * serving member lets it follow as a guest, and the leader moves the lost disk's vote to it (`reconfiguring.ts`). If
 * that is disabled, it is refused.
 */
import type { Context } from "./context.ts";
import { NO_DISK } from "./roster.ts";
import type { Founder, Hail, Refuse } from "./types.ts";

export class Bootstrap {
  private readonly context: Context;
  private readonly onBelongs: () => void;
  private readonly onNewDisk: (sid: number) => void;
  /** The identity of the disk that each member was last seen with, by sid. */
  private readonly disks = new Map<number, number>();
  private readonly seen = new Map<number, Hail>();
  /** The last hail on each present connection. */
  private readonly hails = new Map<number, Hail>();
  /** The initial members, as reported by a bootstrapped member. */
  private founders: readonly Founder[] = [];
  /** A change of the persistent record is being written. It takes effect when it is durable. */
  private writing = false;
  private hailAt: number;

  constructor(context: Context, onBelongs: () => void, onNewDisk: (sid: number) => void) {
    this.context = context;
    this.onBelongs = onBelongs;
    this.onNewDisk = onNewDisk;
    this.hailAt = context.now + context.config.timeouts.electionMs;
  }

  begin(): void {
    const { context } = this;
    const { promises, log } = context;
    // Only a restore or an import sets an epoch without a leader. Such data begins an ensemble, also on a server
    // without a vote.
    const isRestored = promises.founders.length === 0 && promises.acceptedEpoch > 0 && promises.acceptedLeader === 0;
    if (context.belongs && !isRestored) {
      this.settle();
      return;
    }
    // This disk was written before the initial members were recorded. Its log or its promise proves that it belongs to
    // an ensemble.
    const older = promises.founders.length === 0 && (log.last.index > 0 || promises.acceptedEpoch > 0);
    if (older) this.write({ founders: [this.self()], belongs: true });
    else this.advance();
  }

  get isWriting(): boolean {
    return this.writing;
  }

  /** Hails are repeated until this member is bootstrapped, so that a lost hail cannot block the bootstrap. */
  get nextWakeup(): number {
    return this.context.belongs ? Number.POSITIVE_INFINITY : this.hailAt;
  }

  tick(): void {
    const { context } = this;
    if (context.belongs || context.now < this.hailAt) return;
    this.hailAt = context.now + context.spread(context.config.timeouts.electionMs);
    for (const sid of context.links) this.linkUp(sid);
  }

  setAllowed(isAllowed: boolean): void {
    const { context } = this;
    context.mayBootstrap = isAllowed;
    if (isAllowed && !context.belongs) this.advance();
  }

  linkUp(sid: number): void {
    this.context.send(sid, this.hail());
  }

  linkDown(sid: number): void {
    // A hail is valid only for the process that sent it. The next connection brings a new one.
    this.seen.delete(sid);
    this.hails.delete(sid);
  }

  /** Voters, possibly including this member, that report a different disk from the one that holds their vote. */
  get lost(): readonly number[] {
    const { context } = this;
    const { roster, membership, promises, sid: self } = context;
    const all = [...this.hails.values()];
    // An observer's disk is never marked as belonging, but its log shows as well that there is an ensemble.
    // mutation: observer-reports-lost
    const hasObserved = !membership.isVoter(self) && context.log.last.index > 0;
    if (!promises.belongs && !hasObserved && !all.some(({ belongs }) => belongs)) return [];
    // A vouched-for disk without a log knows only the disks of the initial members.
    const logged = context.log.last.index === 0 ? undefined : context.translation.logged.at(-1);
    const known = logged === undefined ? promises.founders : (logged.disks ?? []);
    // A guest's server lines name the guest itself, and may name other servers that never had a vote to lose.
    // Once it has its vote, it judges like any member, and as it would after a restart.
    // mutation: former-guest-judges
    const isGuest = context.guest && !promises.belongs;
    // mutation: guest-not-lost
    const wasMember = (sid: number) => !isGuest || logged?.members.some((one) => one.sid === sid) === true;
    return membership.voters.filter((sid) => {
      const disk = sid === self ? promises : this.hails.get(sid);
      if (disk === undefined) return false;
      // A disk that took over its server's vote without a log entry is not reported as lost, unless it is still empty.
      const isEmpty = sid === self ? context.vouchedEmpty : this.hails.get(sid)?.vouched;
      if (context.translation.areNamesStale && disk.belongs && !isEmpty) return false;
      const named = roster.diskOf(sid) || known.find((one) => one.sid === sid)?.nonce;
      return named ? named !== disk.nonce : !disk.belongs && wasMember(sid);
    });
  }

  receive(from: number, hail: Hail): void {
    const { context } = this;
    this.hails.set(from, hail);
    if (hail.belongs && hail.founders.length > 0 && this.founders.length === 0) {
      this.founders = hail.founders;
      this.settle();
    }
    // A disk that is vouched for needs no invitation, but it needs the initial members that come with one.
    // mutation: vouched-ignores-invitation
    if (hail.guest === true && !context.vouched) {
      this.onInvited(hail);
      return;
    }
    if (!context.isVoter) {
      this.observe(hail);
      return;
    }
    const { founders } = context.promises;
    // With dynamic reconfiguration, the sender may have become a voter after the new disk's server lines were written.
    const mayVote = context.config.guests === true && hail.belongs && !context.belongs;
    if (!context.membership.isVoter(from) && !mayVote) {
      if (!hail.belongs) this.answerNonVoter(from, hail, founders);
      return;
    }
    if (hail.belongs) this.noteDisk(from, hail, founders);
    if (!this.writing && founders.length > 0 && !hail.belongs) this.answerUnbootstrapped(from, hail, founders);
    if (context.belongs) return;
    this.seen.set(from, hail);
    this.advance();
  }

  /** An observer takes no part in the bootstrap, and learns from a voter which ensemble it follows. */
  private observe({ belongs, founders }: Hail): void {
    const { context } = this;
    const { founders: own, nonce } = context.promises;
    // As a voter, it may have taken only the first step of a bootstrap. That names no ensemble.
    // mutation: observer-drops-first-step
    const isUnfinished = !context.promises.belongs && own.some((founder) => founder.nonce === nonce);
    if (!belongs || founders.length === 0 || this.writing || (own.length > 0 && !isUnfinished)) return;
    this.writing = true;
    // The marker is gone by the next start, so the record must keep that the disk was vouched for.
    // mutation: observer-founders
    context.persist({ founders, belongs: context.vouched || sameFounders(own, founders) }, () => {
      this.writing = false;
      this.settle();
    });
  }

  /**
   * Joins the ensemble of these initial members as a newcomer, as if an operator had vouched for this disk. Only an
   * empty voter does.
   */
  join(founders: readonly Founder[]): void {
    const { context } = this;
    if (context.belongs || this.writing || context.promises.founders.length > 0) return;
    context.vouched = true;
    context.vouchedEmpty = true;
    this.write({ founders, belongs: true });
  }

  /**
   * Records the disk of a bootstrapped member. Acknowledgements by another disk of that member do not count for this
   * one.
   *
   * The new disk may know less than the old one only if it was empty and vouched for. Any other disk may have been
   * restored from an old copy, so the member's witnessed promises and acknowledgements are kept and checked against it.
   */
  private noteDisk(from: number, { nonce, vouched }: Hail, founders: readonly Founder[]): void {
    const before = this.disks.get(from) ?? founders.find(({ sid }) => sid === from)?.nonce;
    this.disks.set(from, nonce);
    if (vouched === true) this.context.vouchedPeers.add(from);
    else this.context.vouchedPeers.delete(from);
    // A server that joined after the bootstrap is no initial member. Whatever was witnessed of it before came from
    // another disk.
    if (before === undefined && vouched === true) this.context.witnessed.delete(from);
    if (before === undefined || before === nonce) return;
    // Members that do not report `vouched` have to be trusted.
    // mutation: needs-vouching
    const believed = vouched !== false;
    this.context.trace(believed ? "a new disk, vouched for" : "another disk than before", { peer: from });
    if (believed) this.context.witnessed.delete(from);
    this.onNewDisk(from);
  }

  /** Answers a server that is not bootstrapped yet, once this server has recorded the initial members. */
  private answerUnbootstrapped(from: number, hail: Hail, founders: readonly Founder[]): void {
    const { context } = this;
    const named = founders.some(({ sid, nonce }) => sid === from && nonce === hail.nonce);
    const { guests, replacesDisks } = context.config;
    const disk = context.roster.diskOf(from);
    if (!named && disk !== hail.nonce) {
      // mutation: admit-empty-disk
      if (replacesDisks === true || disk === NO_DISK) {
        // A serving member has a leader, so a quorum of other disks is available. A vouched-for disk needs no
        // invitation.
        if (context.hasServed && hail.vouched !== true) {
          context.send(from, { ...this.hail(), guest: true });
          return;
        }
      } else if (context.hasServed || guests !== true) {
        // With dynamic reconfiguration, a member that has not served yet may not know the current voters.
        context.trace("refused an empty disk", { peer: from });
        context.send(from, { type: "refuse", reason: "emptied", epoch: 0, leader: 0, index: 0, disk: hail.nonce });
      }
    }
    // In both cases the sender needs the list of initial members: to complete its bootstrap, or because its operator
    // vouches for it.
    if (context.belongs) context.send(from, this.hail());
  }

  /**
   * Handles a non-voter whose disk belongs to no ensemble. It may follow as a guest, whatever its own server lines say.
   * If its id had a vote with another disk, its operator must first vouch for it, as for any wiped disk.
   */
  private answerNonVoter(from: number, hail: Hail, founders: readonly Founder[]): void {
    const { context } = this;
    if (context.config.guests !== true || !context.hasServed || founders.length === 0) return;
    const disk = context.roster.diskOf(from) ?? founders.find(({ sid }) => sid === from)?.nonce;
    if (disk === undefined) context.send(from, { ...this.hail(), guest: true });
    else if (disk !== hail.nonce) this.answerUnbootstrapped(from, hail, founders);
  }

  /**
   * A serving member reports that no configuration gives this disk a vote. So this server skips the bootstrap, and
   * follows as a guest.
   */
  private onInvited({ founders }: Hail): void {
    const { context } = this;
    const { guests, replacesDisks } = context.config;
    if (context.belongs || this.writing || (guests !== true && replacesDisks !== true)) return;
    this.writing = true;
    // The persisted initial members do not include this disk. That is how a later start recognises a guest.
    context.persist({ founders }, () => {
      this.writing = false;
      context.guest = true;
      context.trace("is a guest", {});
      this.onBelongs();
    });
  }

  /**
   * Marks this disk as a full member once a reconfiguration that gave it a vote is committed. The initial members
   * identify the ensemble, so a former observer must have learned them first.
   */
  settle(): void {
    const { context } = this;
    const { promises, roster, sid } = context;
    const isCommitted = roster.settlesAt === Number.POSITIVE_INFINITY;
    const founders = promises.founders.length > 0 ? promises.founders : this.founders;
    if (promises.belongs || this.writing || !isCommitted || roster.diskOf(sid) !== promises.nonce) return;
    if (founders.length === 0) return;
    this.writing = true;
    context.persist({ founders, belongs: true }, () => {
      this.writing = false;
      context.trace("belongs", { founders: founders.map((founder) => founder.sid).join(" ") });
    });
  }

  private advance(): void {
    const { context } = this;
    if (this.writing) return;
    const { promises } = context;
    for (const hail of this.seen.values()) {
      if (!hail.belongs) continue;
      const named = hail.founders.some(({ sid, nonce }) => sid === context.sid && nonce === promises.nonce);
      if (named && promises.founders.length === 0 && !context.vouched) {
        this.failRolledBack("the ensemble was founded with this disk, and it knows nothing of that");
        return;
      }
      // The sender is bootstrapped, so it has seen all initial members persist the same list. This server must be one
      // of them, or be vouched for.
      // mutation: initial-disk
      if (context.vouched || (promises.founders.length > 0 && sameFounders(promises.founders, hail.founders))) {
        this.write({ founders: hail.founders, belongs: true });
        return;
      }
    }
    if (promises.founders.length === 0) this.persistFounders();
    else if (this.allHailsPass((hail) => sameFounders(hail.founders, promises.founders))) this.write({ belongs: true });
  }

  /**
   * First step of the bootstrap. If another voter has already persisted the initial members, this one adopts them,
   * provided that they include its disk or that its operator vouches for it. Otherwise all voters must have empty
   * disks.
   */
  private persistFounders(): void {
    const { context } = this;
    // mutation: vouched-listens
    if (!context.mayBootstrap) return;
    const sameConfiguration = ({ configHash }: Hail) => configHash === context.config.configHash;
    for (const hail of this.seen.values()) {
      const named = hail.founders.some(({ sid, nonce }) => sid === context.sid && nonce === context.promises.nonce);
      const mayAgree = named || (context.vouched && hail.founders.length > 0);
      if (mayAgree && !hail.belongs && sameConfiguration(hail)) {
        this.write({ founders: hail.founders });
        return;
      }
    }
    if (!this.allHailsPass((hail) => hail.founders.length === 0 && sameConfiguration(hail))) return;
    const founders = context.membership.voters.map((sid) =>
      sid === context.sid ? this.self() : { sid, nonce: (this.seen.get(sid) as Hail).nonce },
    );
    this.write({ founders });
  }

  /** Whether every other voter has sent a hail on its present connection, and all these hails pass `test`. */
  private allHailsPass(test: (hail: Hail) => boolean): boolean {
    const { context } = this;
    return context.membership.voters.every((sid) => {
      if (sid === context.sid) return true;
      const hail = this.seen.get(sid);
      return hail !== undefined && test(hail);
    });
  }

  private write(change: { readonly founders?: readonly Founder[]; readonly belongs?: true }): void {
    const { context } = this;
    this.writing = true;
    context.persist(change, () => {
      this.writing = false;
      const { founders, belongs } = context.promises;
      context.trace(belongs ? "belongs" : "founders written down", {
        founders: founders.map(({ sid }) => sid).join(" "),
      });
      for (const sid of context.links) this.linkUp(sid);
      if (belongs) this.onBelongs();
      else this.advance();
    });
  }

  private self(): Founder {
    return { sid: this.context.sid, nonce: this.context.promises.nonce };
  }

  private hail(): Hail {
    const { promises, config, vouchedEmpty: vouched } = this.context;
    const { nonce } = promises;
    const { configHash } = config;
    // `promises` already holds the change that is being written. It is not on the disk yet, so this member does not
    // report it.
    if (this.writing) return { type: "hail", nonce, configHash, founders: [], belongs: false, vouched };
    const { holdsVote: belongs } = this.context;
    return { type: "hail", nonce, configHash, founders: promises.founders, belongs, vouched };
  }

  /** Handles a refusal by another member. It counts only if this member's own records confirm it. */
  refused(from: number, { reason, epoch, leader, index, disk }: Refuse): void {
    const { context } = this;
    if (reason === "emptied") {
      // The refusal may answer a delayed hail of another disk.
      const isOther = disk !== undefined && disk !== context.promises.nonce;
      const isSafe = context.guest ? context.holdsVote : context.belongs;
      // mutation: refusal-of-other-disk
      if (isOther || isSafe || context.vouched || this.writing) return;
      context.fail(
        "emptied",
        `This server's data is empty, but server ${from} belongs to an ensemble that does not know this disk. If the data ` +
          "was lost, a vote of this server could undo what was acknowledged, so it does not take part. Its own data directory " +
          `would let it back in. Vouch for this disk only if server ${context.sid} is new to the ensemble or its data is permanently lost.`,
      );
      return;
    }
    // The refusal is about this server's previous disk. A leader that does not know the new one yet may still send it;
    // ignore it.
    if (context.vouchedEmpty || context.guestDisk !== undefined) return;
    const { promises, log, roster } = context;
    // A sender that has not seen the entry that gave this disk its vote is refusing the previous disk.
    const isAdded = roster.entry.index > 0 && roster.diskOf(context.sid) === promises.nonce;
    if (disk === undefined ? isAdded : disk !== promises.nonce) return;
    const shorter = promises.acceptedEpoch === epoch && log.last.index < index;
    if (!shorter && !context.hasForgotten(epoch, leader)) return;
    this.failRolledBack(
      `server ${from} saw entry ${index} of epoch ${epoch} acknowledged to server ${leader}, and here the log ends at entry ` +
        `${log.last.index} with epoch ${promises.acceptedEpoch} promised to server ${promises.acceptedLeader}`,
    );
  }

  private failRolledBack(evidence: string): void {
    this.context.fail(
      "rolledBack",
      `This server's data is older than what it had acknowledged: ${evidence}. It was probably restored from a copy, or its disk ` +
        "loses writes. It does not take part without its newest data.",
    );
  }
}

function sameFounders(a: readonly Founder[], b: readonly Founder[]): boolean {
  return a.length === b.length && a.every(({ sid, nonce }, at) => b[at]?.sid === sid && b[at]?.nonce === nonce);
}
