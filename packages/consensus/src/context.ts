/** The shared state of the core: configuration, log, persistent record, connections, effects and the time. */

import { CoreLog } from "./log.ts";
import { Membership } from "./membership.ts";
import { holdsVote, Roster } from "./roster.ts";
import { Stall } from "./stall.ts";
import { Translation } from "./translation.ts";
import type {
  BootState,
  Configuration,
  CoreConfig,
  Effects,
  Entry,
  Fatal,
  Level,
  Message,
  Notify,
  Position,
  Promises,
  TraceEvent,
  Vote,
  Witnessed,
} from "./types.ts";

/** The last `notify` of another member, and when it came. */
export interface PeerView {
  readonly notify: Notify;
  readonly heardAt: number;
}

/**
 * Both summands of a connection id ({@link Context.connectionIdOf}) are below this, so that their sum is an exact
 * integer.
 */
const HALF = 2 ** 52;
/**
 * The step between the ids of consecutive connections. It is prime, so that the ids of two process incarnations rarely
 * collide.
 */
const CONNECTION_ID_STEP = 4_294_967_311;
/** How many of its own promises this member remembers. */
const PROMISED_MAX = 16;
/** Subtracted from the priority of an unhealthy member. It exceeds any difference between configured priorities. */
const UNHEALTHY_PENALTY = 1_000_000;

export class Context {
  readonly config: CoreConfig;
  readonly sid: number;
  readonly bootId: number;
  /** This disk may take its server's vote although it began empty (§13.6). */
  vouched: boolean;
  /** The operator vouches for this disk, and the disk was empty when the process started. */
  vouchedEmpty: boolean;
  /** The last epoch of restored data, if the disk has joined it and held nothing else at the start. Otherwise -1. */
  readonly restoredEpoch: number;
  /** Whether this disk may bootstrap an ensemble (§13.5). */
  mayBootstrap: boolean;
  /** This member has served since it started, so it has held everything that was committed at that time. */
  hasServed = false;
  readonly log: CoreLog;
  translation: Translation;
  roster: Roster;
  /** Called when {@link roster} changes. */
  onRoster: () => void = () => {};
  /** This disk has no vote until a log entry gives it one: a serving member has let it follow as a guest (§11.3). */
  guest: boolean;
  /** Members with a connection. */
  readonly links = new Set<number>();
  /** Members whose present connection has delivered no message yet. Each begins with a hail. */
  private readonly unheard = new Set<number>();
  /** Members whose last connection ended without a message, as one does that drops large packets. */
  private readonly silent = new Set<number>();
  /** How many connections each member has had since this process started. */
  private readonly connected = new Map<number, number>();
  /** Members whose connection has too much queued. They get no more entries for now. */
  readonly paused = new Set<number>();
  /** Members whose present connection has shown another history (S5). */
  readonly forked = new Set<number>();
  readonly views = new Map<number, PeerView>();
  /**
   * The promises and acknowledgements witnessed of each voter. A disk that reports less was restored from an old copy.
   */
  readonly witnessed = new Map<number, Witnessed>();
  /** The servers whose running process began with an empty disk that was vouched for. */
  readonly vouchedPeers = new Set<number>();
  /** The newest promises of this member: the one that was on the disk at the start, and those made since. */
  private readonly promised: { readonly epoch: number; readonly leader: number }[];
  now: number;
  /** The newest record. Its write may still be under way. */
  promises: Promises;
  /** The record that is on the disk. */
  durablePromises: Promises;
  commit: number;
  /** What an earlier process of this disk knew to be committed. */
  readonly commitHint: number;
  applied: number;
  effects: Effects | undefined;
  failed: Fatal | undefined;
  /** The driver reports that this member's disk takes writes in time and that its state keeps up. */
  isHealthy = true;
  readonly stall: Stall;
  /** This member's disk has too little free space for new data. */
  full = false;
  private seed: number;
  private readonly firstOwnEpoch: number;

  constructor(config: CoreConfig, boot: BootState, now: number) {
    this.config = config;
    this.sid = config.sid;
    this.bootId = boot.bootId;
    const { founders, nonce, belongs } = boot.promises;
    const isFounder = founders.length === 0 || founders.some((founder) => founder.nonce === nonce);
    // A disk that has joined without a log stays a newcomer across restarts, also without a marker.
    // mutation: newcomer-after-restart
    this.vouched = boot.vouched || (belongs && !isFounder && boot.last.index === 0);
    this.vouchedEmpty = this.vouched && boot.promises.acceptedEpoch === 0 && boot.last.index === 0;
    this.restoredEpoch = boot.awaitsMembers === true ? boot.last.epoch : -1;
    // mutation: own-epochs-by-default
    const hasHadLeader = boot.promises.acceptedLeader !== 0;
    this.firstOwnEpoch = boot.firstOwnEpoch ?? (hasHadLeader ? 0 : boot.last.epoch + 1);
    this.mayBootstrap = boot.mayBootstrap ?? (boot.autocreate !== false || boot.vouched);
    this.now = now;
    this.stall = new Stall(config.timeouts);
    this.log = new CoreLog(boot, config.limits);
    this.promises = boot.promises;
    this.promised = [{ epoch: boot.promises.acceptedEpoch, leader: boot.promises.acceptedLeader }];
    this.durablePromises = boot.promises;
    this.commit = boot.applied.index;
    // mutation: commit-hint-counts
    this.commitHint = Math.min(boot.commitHint ?? 0, boot.last.index);
    this.applied = boot.applied.index;
    this.guest = !isFounder && !belongs && !boot.vouched;
    this.translation = this.translate();
    this.roster = new Roster(this.translation.entries, this.commit, this.translation.outgoing);
    this.log.onConfiguration = () => this.renewRoster();
    this.seed = (boot.jitterSeed ^ 0x9e37_79b9) >>> 0 || 1;
  }

  get out(): Effects {
    this.effects ??= {
      stores: [],
      sends: [],
      configurations: undefined,
      deliverTo: 0,
      reads: [],
      failedReads: [],
      role: undefined,
      room: false,
      logReads: [],
      snapshots: [],
      snapshotsCancelled: [],
      backlogged: undefined,
      forked: undefined,
      fatal: undefined,
    };
    return this.effects;
  }

  /** Whether this member competes in elections as a healthy one. */
  get isEligible(): boolean {
    return this.isHealthy && !this.stall.standsBack && !this.stall.isPromiseLate;
  }

  /**
   * This member's vote for itself, if it stands. Among equal logs, a healthy member ranks before an unhealthy one (§6).
   */
  get vote(): Vote {
    const { epoch, counter } = this.log.last;
    // mutation: unhealthy-priority
    const priority = this.config.priority - (this.isEligible ? 0 : UNHEALTHY_PENALTY);
    return { epoch, counter, priority, sid: this.sid };
  }

  /** The configurations in force as of the end of the log. */
  get membership(): Membership {
    return this.roster.membership;
  }

  private translate(): Translation {
    const { config, sid, promises, log, commit, firstOwnEpoch } = this;
    const { rows: epochs, configurations } = log;
    const rows = { sid, promises, epochs, configurations, firstOwnEpoch, commit, lastIndex: log.last.index };
    return new Translation(config.configuration, rows);
  }

  /** The log has set another configuration, or one that it set was committed. */
  private renewRoster(): void {
    const before = this.roster.configurations;
    this.translation = this.translate();
    this.roster = new Roster(this.translation.entries, this.commit, this.translation.outgoing);
    const { configurations } = this.roster;
    // A configuration is identified by its version.
    const nameOf = ({ version }: Configuration) => `${version.epoch}/${version.counter}`;
    if (configurations.map(nameOf).join() !== before.map(nameOf).join()) this.out.configurations = configurations;
    this.onRoster();
  }

  /** Whether this disk has its server's vote wherever the newest configuration gives the server one. */
  get holdsVote(): boolean {
    const { belongs, nonce } = this.promises;
    return holdsVote(this.roster.newest, { sid: this.sid, nonce, isGuest: !belongs });
  }

  /** Whether this member is one of these servers, with the disk that has the vote or that may get it by a bootstrap. */
  private isAmong(sids: readonly number[]): boolean {
    return sids.includes(this.sid) && (this.holdsVote || (!this.guest && !this.translation.hasBegun));
  }

  get isVoter(): boolean {
    return this.isElector && this.membership.isVoter(this.sid);
  }

  /** Whether the log gives no other server a vote, as after a restore. */
  get isSoleVoter(): boolean {
    return new Membership(this.translation.logged).voters.every((sid) => sid === this.sid);
  }

  /**
   * Whether this member takes part in elections. A removed member does until it knows that its removal is committed
   * (E5).
   */
  get isElector(): boolean {
    return this.isAmong(this.roster.electors);
  }

  /** Whether this member may take part at all (§13.4). Only a voter that waits for its bootstrap may not. */
  get belongs(): boolean {
    return this.holdsVote || !this.isVoter;
  }

  /**
   * The id of this disk, unless it certainly has a vote: it belongs to no ensemble yet, or this log gives the vote to
   * another disk. A leader whose log names the disk still counts it.
   */
  get guestDisk(): number | undefined {
    return this.promises.belongs && this.holdsVote ? undefined : this.promises.nonce;
  }

  /** Members with a connection, in the order of their sids. */
  get peers(): number[] {
    return [...this.links].sort((a, b) => a - b);
  }

  /** Whether any configuration that is in force, or may be again after a truncation, names this server. */
  isKnown(sid: number): boolean {
    return this.roster.configurations.some(({ members }) => members.some((member) => member.sid === sid));
  }

  /** Whether server `from` may follow this member. */
  admits(from: number): boolean {
    return this.config.guests === true || this.isKnown(from);
  }

  /**
   * This member's disk joined an ensemble that was already running, and is not yet known to hold what was committed
   * there.
   */
  get isNewcomer(): boolean {
    const { founders, nonce } = this.promises;
    const isKnown = founders.some((founder) => founder.nonce === nonce) || this.roster.diskOf(this.sid) === nonce;
    return this.vouched && !this.hasServed && founders.length > 0 && !isKnown;
  }

  /** Whether the log allows this member to lead with its server lines (§13.7). */
  get areLinesSafe(): boolean {
    // mutation: joined-restore-waits
    return this.log.last.epoch > this.restoredEpoch && this.translation.areLinesSafe;
  }

  linkUp(sid: number): void {
    this.links.add(sid);
    this.paused.delete(sid);
    this.connected.set(sid, (this.connected.get(sid) ?? 0) + 1);
    this.unheard.add(sid);
  }

  linkDown(sid: number): void {
    this.links.delete(sid);
    this.paused.delete(sid);
    this.views.delete(sid);
    this.forked.delete(sid);
    if (this.unheard.delete(sid)) this.silent.add(sid);
  }

  /** A hail or a notification has arrived. */
  heard(sid: number): void {
    this.unheard.delete(sid);
    this.silent.delete(sid);
  }

  /** Whether the member has a connection that may work. After a silent one, the next must first deliver a message. */
  isReachable(sid: number): boolean {
    // mutation: silent-link-is-no-link
    return this.links.has(sid) && !this.silent.has(sid);
  }

  /**
   * Identifies this process incarnation and its current connection to `sid`. A reply that echoes the id was sent over
   * this connection, and not by an earlier incarnation of that server (P3).
   */
  connectionIdOf(sid: number): number {
    const before = (this.connected.get(sid) ?? 1) - 1;
    // mutation: life-per-connection
    return before === 0 ? this.bootId : (this.bootId % HALF) + ((before * CONNECTION_ID_STEP) % HALF);
  }

  send(to: number, message: Message): void {
    if (to !== this.sid && this.links.has(to)) this.out.sends.push({ to, message });
  }

  broadcast(to: readonly number[], message: Message): void {
    for (const sid of to) this.send(sid, message);
  }

  /** Persists a changed record after everything appended so far, and calls `then` when it is durable. */
  persist(change: Partial<Promises>, then: () => void): void {
    const promises = { ...this.promises, ...change };
    this.promises = promises;
    // The initial members decide whether the log belongs to this ensemble, or was restored from an earlier one.
    if (change.founders !== undefined || change.belongs !== undefined) this.renewRoster();
    if (change.acceptedEpoch !== undefined) {
      this.promised.push({ epoch: promises.acceptedEpoch, leader: promises.acceptedLeader });
      if (this.promised.length > PROMISED_MAX) this.promised.shift();
    }
    this.log.promise(promises, this.out.stores, this.commit, () => {
      this.durablePromises = promises;
      then();
    });
  }

  commitTo(index: number): void {
    if (index <= this.commit) return;
    const settlesEdit = this.translation.outgoing.length > 0 && this.commit < (this.log.rows.at(-1)?.startIndex ?? 0);
    this.commit = index;
    this.log.committed = index;
    this.out.deliverTo = index;
    if (index >= this.roster.settlesAt || settlesEdit) this.renewRoster();
  }

  fail(code: Fatal["code"], message: string): void {
    if (this.failed !== undefined) return;
    this.failed = { code, message };
    this.out.fatal = this.failed;
    this.trace("fatal", { code, message });
  }

  /** A random number, 0 ≤ x < 1. The seed given at the start determines the sequence (E1). */
  random(): number {
    let x = this.seed;
    x ^= x << 13;
    x ^= x >>> 17;
    x ^= x << 5;
    this.seed = x >>> 0;
    return this.seed / 0x1_0000_0000;
  }

  /** `ms`, varied by up to 40 %. Members with equal timers could repeat the same failed round together (E1). */
  spread(ms: number): number {
    return Math.round(ms * (0.6 + 0.8 * this.random()));
  }

  witness(epoch: number, leader: number, { sid, index }: Level, disk = this.roster.diskOf(sid) || undefined): void {
    const seen = this.witnessed.get(sid);
    const isOther = disk !== undefined && seen?.disk !== undefined && disk !== seen.disk;
    if (seen === undefined || isOther || epoch > seen.epoch || (epoch === seen.epoch && index > seen.index))
      this.witnessed.set(sid, { epoch, leader, index, disk });
  }

  /** Whether this disk has lost its promise of `epoch` to `leader`. */
  hasForgotten(epoch: number, leader: number): boolean {
    if (epoch > this.promises.acceptedEpoch) return true;
    // The refusal does not name the leader, so it proves nothing.
    if (leader === 0) return false;
    // This epoch is older than all remembered promises, and may have been promised to anybody.
    if (epoch < (this.promised[0]?.epoch ?? 0)) return false;
    return !this.promised.some((promise) => promise.epoch === epoch && promise.leader === leader);
  }

  /**
   * Whether server `from` reports less than it was seen to promise or acknowledge. Its disk was then restored from an
   * old copy, so its votes and promises do not count.
   *
   * The server is sent a refusal, which it accepts only if its own records confirm it. `acceptedLeader` and the disk
   * are undefined for messages that do not carry them.
   */
  isRolledBack(
    from: number,
    acceptedEpoch: number,
    lastIndex: number,
    { acceptedLeader, disk, guest }: { acceptedLeader?: number; disk?: number | undefined; guest?: number | undefined },
  ): boolean {
    const seen = this.witnessed.get(from);
    if (seen === undefined || !this.membership.isVoter(from)) return false;
    const named = this.roster.diskOf(from) || undefined;
    // A disk without the vote has promised nothing in its server's name, and follows like any other guest.
    // mutation: guest-disk-history
    if (guest !== undefined && guest !== named) return false;
    // mutation: replaced-disk-history
    if (named !== undefined && ((disk !== undefined && disk !== named) || seen.disk !== named)) return false;
    // Heartbeats name no disks, so a late one may have been about the disk that this one has replaced.
    // mutation: relayed-level-of-old-disk
    if (seen.disk === undefined && this.vouchedPeers.has(from)) return false;
    const same = acceptedEpoch === seen.epoch;
    const elsewhere = same && acceptedLeader !== undefined && acceptedLeader !== seen.leader;
    // mutation: detect-rollback
    const behind = acceptedEpoch < seen.epoch || (same && lastIndex < seen.index) || elsewhere;
    if (behind) this.send(from, { type: "refuse", reason: "rolledBack", ...seen, disk: named });
    return behind;
  }

  trace(what: string, detail: TraceEvent["detail"] = {}): void {
    this.config.trace?.({ sid: this.sid, at: this.now, what, detail });
  }
}

/** Copies only the position's fields from a larger object. */
export function positionOf({ index, epoch, counter, chain }: Position | Entry): Position {
  return { index, epoch, counter, chain };
}
