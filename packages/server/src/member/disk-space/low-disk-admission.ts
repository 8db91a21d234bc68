/**
 * Decides which entries consensus gets while disk space is short. An entry that consensus has taken must be written
 * before the member can vote again, and one that is applied must be written before the state can be committed. Only
 * such a commit lets the log shrink. So an entry that the log refuses can block the very things that would free space
 * for it.
 *
 * **Invariant**: a member takes only entries that its log has space for. A follower drops the others, and its leader
 * sends them again. A leader postpones them, unless waiting frees nothing: its followers may still have the space to
 * commit deletes.
 *
 * **Invariant**: entries that no quorum has space for do not block the ensemble for good. Nothing behind them can be
 * committed, and their server would win every election with its longer log. So its followers ignore it until they have
 * a leader without those entries. To consensus, that is a loss of messages, which is always safe.
 */
import type { Core, Entry } from "@rookery/consensus";
import { ENTRY, Membership } from "@rookery/consensus/internal";
import type { Message, PeerMessage } from "@rookery/protocol/peer";
import type { StorageEngine } from "@rookery/storage";
import type { Runtime } from "../../runtime-interfaces.ts";

type Append = Extract<PeerMessage, { type: "append" }>;

/** What the log needs for an entry besides its payload, at most. */
const OVERHEAD_BYTES = 64;
/**
 * Transactions leave so much for the entries that begin an epoch. Without those, a log of uncommitted entries could
 * never shrink.
 */
const EPOCH_BYTES = 4096;
/** A follower that cannot take an entry of this size is of no use to a new leader. */
const SMALL_ENTRY_BYTES = 512;
/** Entries up to this size, such as sessions and deletes, never wait for a state commit. */
const LARGE_ENTRY_BYTES = 64 * 1024;
/**
 * Unwritten entries may take one of so many parts of the log's space. The state needs up to three times as much for
 * them.
 */
const UNWRITTEN_SPACE_DIVISOR = 4;
/**
 * After so many milliseconds without a write to log or state, waiting is given up. A state commit is due after half of
 * that.
 */
export const STALLED_MS = 10_000;
/**
 * The pause between two requests for a snapshot, in milliseconds. The leader drops an unused offer in between, so the
 * next one is new.
 */
const REQUEST_PAUSE_MS = 45_000;
/**
 * For how many election timeouts a leader is ignored, on top of {@link STALLED_MS}. So the pauses of all its followers
 * overlap.
 */
const IGNORED_ELECTIONS = 5;

export class LogSpace {
  /** True while the engine refuses a write that consensus has issued. */
  isRefusing = false;
  /** The size of the entry that was last turned away, or 0 once it fits. */
  private wantedBytes = 0;
  /** That entry's index. Infinite for a proposal. */
  private wantedIndex = Number.POSITIVE_INFINITY;
  /** The epoch of the last append. */
  private epoch = 0;
  /** The free space that the engine has reported in this turn; −1 if it was not asked. */
  private freeBytes = -1;
  /** Since when an entry lacks space while log and state have stayed at `progress`. */
  private stall: { readonly sinceMs: number; readonly progress: number } | undefined;
  private requestedMs = Number.NEGATIVE_INFINITY;
  /** When this member last lacked space while no quorum was connected without its leader. */
  private irreplaceableMs = Number.NEGATIVE_INFINITY;
  /**
   * The leader that this member has left. It is ignored until the given time, or until more than `last` is committed.
   */
  private left: { readonly sid: number; readonly untilMs: number; readonly last: number } | undefined;

  constructor(
    private readonly engine: StorageEngine,
    private readonly core: Core,
    private readonly runtime: Runtime,
  ) {}

  /** Whether an entry waits for space. A state commit is due then. */
  get isShort(): boolean {
    return this.wantedBytes > 0 || this.isRefusing;
  }

  /** Whether committed entries may be applied before the log has taken them. */
  get mayApplyAhead(): boolean {
    // mutation: apply-behind-full-log
    return this.isRefusing ? this.isStalled && this.core.role.role === "leading" : this.engine.space === "ok";
  }

  /** Whether a leader may propose an entry of so many bytes now. */
  mayPropose(payloadBytes: number): boolean {
    const bytes = payloadBytes + OVERHEAD_BYTES + EPOCH_BYTES;
    if (this.fits(bytes) || this.isOverdrawn) return true;
    this.wantedBytes = bytes;
    this.wantedIndex = Number.POSITIVE_INFINITY;
    return false;
  }

  /**
   * The leader's message without the entries that lack space. Undefined if it would only make the leader send them
   * again in vain.
   */
  admit(message: Append): Append | undefined {
    // A new leader may not have the entry that lacked space.
    if (message.epoch !== this.epoch) this.wantedBytes = 0;
    this.epoch = message.epoch;
    const { index: last } = this.core.last;
    if (message.prev.index > last) return this.wantedBytes > 0 ? undefined : message;
    const { entries } = message;
    let takenBytes = 0;
    for (let at = last - message.prev.index; at < entries.length; at++) {
      const { kind, payload } = entries[at] as Entry;
      const bytes = payload.length + OVERHEAD_BYTES + (kind === ENTRY.transaction ? EPOCH_BYTES : 0);
      if (!this.fits(bytes, takenBytes)) {
        this.wantedBytes = bytes;
        this.wantedIndex = message.prev.index + at + 1;
        return { ...message, entries: entries.slice(0, at) };
      }
      takenBytes += payload.length + OVERHEAD_BYTES;
    }
    return message;
  }

  /** A follower that turns entries away says that it is unhealthy, so that its leader does not blame itself (§6.3). */
  mark(message: Message): Message {
    // mutation: short-follower-is-unhealthy
    return message.type === "appendAck" && this.isShort ? { ...message, unfit: true } : message;
  }

  /** Called once per turn. True if the entry that was turned away may come again. */
  poll(): boolean {
    this.freeBytes = -1;
    // A snapshot may have brought the entry's effect, although the entry itself never fits.
    // mutation: snapshot-ends-stall
    if (this.wantedBytes > 0 && this.core.last.index >= this.wantedIndex) this.wantedBytes = 0;
    if (!this.isShort) {
      this.stall = undefined;
      return false;
    }
    const progress = this.engine.log.last.index + this.engine.state.applied.index;
    if (this.stall?.progress !== progress) this.stall = { sinceMs: this.runtime.monotonicMs(), progress };
    if (this.wantedBytes === 0) return false;
    if (!this.fits(this.wantedBytes) && !(this.core.role.role === "leading" && this.isOverdrawn)) return false;
    this.wantedBytes = 0;
    return true;
  }

  /**
   * Whether a follower should now ask for the leader's state. Its disk may be too small for the tree as the next
   * entries leave it, and large enough for the tree after the deletes that follow them.
   */
  takeSnapshotRequest(): boolean {
    const { core } = this;
    if (!this.isStalled || this.isRefusing || core.leaderCommit <= core.last.index) return false;
    const nowMs = this.runtime.monotonicMs();
    if (nowMs - this.requestedMs < REQUEST_PAUSE_MS) return false;
    this.requestedMs = nowMs;
    return true;
  }

  /**
   * Leaves the leader if this follower lacks space for an entry that no quorum has taken either. Returns whether it
   * did.
   */
  leaveLeader(electionMs: number): boolean {
    const { core } = this;
    const { role, leader, epoch } = core.role;
    // Until a new leader has sent entries, the stall is its predecessor's.
    if (role !== "following" || epoch !== this.epoch) return false;
    const { missing } = core;
    const nowMs = this.runtime.monotonicMs();
    // mutation: leave-only-with-quorum
    if (!new Membership(core.configurations).isQuorum((sid) => sid !== leader && !missing.includes(sid)))
      this.irreplaceableMs = nowMs;
    // A server that has just returned may have the space, and needs time to catch up.
    // mutation: returning-server-gets-time
    if (nowMs - this.irreplaceableMs < STALLED_MS) return false;
    if (!this.isStalled || this.isRefusing || core.leaderCommit > core.last.index) return false;
    // mutation: leave-only-with-space
    if (!this.hasSpaceForNewLeader) return false;
    const untilMs = nowMs + STALLED_MS + IGNORED_ELECTIONS * electionMs;
    this.left = { sid: leader, untilMs, last: core.last.index };
    this.wantedBytes = 0;
    this.stall = undefined;
    return true;
  }

  /** Whether consensus must not get the messages of this server. */
  ignores(sid: number): boolean {
    const { left } = this;
    if (left?.sid !== sid) return false;
    if (this.core.commit > left.last || this.runtime.monotonicMs() >= left.untilMs) this.left = undefined;
    return this.left !== undefined;
  }

  private fits(bytes: number, takenBytes = 0): boolean {
    const { core } = this;
    // mutation: large-entry-awaits-commit
    if (bytes > LARGE_ENTRY_BYTES && this.awaitsCommit) return false;
    if (this.freeBytes < 0) this.freeBytes = this.engine.log.appendableBytes ?? Number.POSITIVE_INFINITY;
    const unwritten = takenBytes + core.flushingBytes + OVERHEAD_BYTES * (core.last.index - core.durable);
    return unwritten === 0 ? bytes <= this.freeBytes : UNWRITTEN_SPACE_DIVISOR * (unwritten + bytes) <= this.freeBytes;
  }

  /**
   * Whether the state must catch up before the log grows. Otherwise the log could take the space that the commit of its
   * entries needs, and neither could shrink again. Uncommitted entries of an earlier epoch cannot reach the state until
   * those behind them are logged.
   */
  private get awaitsCommit(): boolean {
    const { engine, core } = this;
    if (engine.space === "ok" || engine.wantsCommit !== true) return false;
    return core.commit >= core.last.index || core.last.epoch === core.role.epoch;
  }

  /**
   * Whether another leader could commit anything with this follower: a small transaction, or the start of an epoch that
   * commits the entries here, so that the log can shrink. Otherwise each leader would be left in turn, and each
   * election would disconnect the readers.
   */
  private get hasSpaceForNewLeader(): boolean {
    const { last, commit } = this.core;
    return this.fits(SMALL_ENTRY_BYTES + (last.index > commit ? 0 : EPOCH_BYTES));
  }

  /** Whether a leader proposes although its log has no space, because the log has nothing left to give back. */
  private get isOverdrawn(): boolean {
    const { log, state } = this.engine;
    const { last, durable } = this.core;
    if (this.isStalled) return this.isRefusing || durable === last.index;
    return state.applied.index === last.index && (log.surplus ?? 0) === 0;
  }

  private get isStalled(): boolean {
    return this.stall !== undefined && this.runtime.monotonicMs() - this.stall.sinceMs >= STALLED_MS;
  }
}
