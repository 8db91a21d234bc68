/**
 * Writes what is applied to the store, in one commit at a time, and trims the log entries that the store contains.
 * **Invariant**: the store never gets anything that this member's own log does not hold.
 */

import { StorageError } from "@rookery/storage";
import type { Transaction, TreeCommit } from "@rookery/tree";
import type { Timer } from "../runtime-interfaces.ts";
import { commitReasonOf, dirtyShareAt, replayMicrosOf, replayZnodesAt } from "./commit-pacing.ts";
import type { MemberContext } from "./context.ts";
import type { LogRetention } from "./disk-space/log-retention.ts";
import type { Replication } from "./replication/replication.ts";
import type { Syncs } from "./roles/syncs.ts";
import { BUDGET } from "./scheduling/time-slicing.ts";

/** The pause before an unanswered read index request is repeated, in milliseconds. */
const RETRY_MS = 1000;
/** How often writes that wait for a commit are let through, in milliseconds. */
const PACE_MS = 10;
/**
 * How many steps' worth of changes, and how many bytes, are taken at once. A larger commit is taken over several time
 * slices, and so is one that uses up its time slice.
 */
const LONG = 8;
const LONG_BYTES = 16 << 20;

export class StateCommits {
  private committing: Promise<void> | undefined;
  private begunMs = Number.NaN;
  /** A commit that the disk had no space for. */
  private commitAwaitingSpace: TreeCommit | undefined;
  private dirtySinceMs = -1;
  /** The estimated replay time of the entries that no commit holds, without the share of their znodes. */
  private replayMicros = 0;
  private lastCommitMs = 0;
  private paceTimer: Timer | undefined;
  /** A snapshot is about to replace the state. */
  private isSuspended = false;
  /** The last entry that the log had at the start. */
  private readonly replayedIndex: number;

  constructor(
    private readonly base: MemberContext,
    private readonly replication: Replication,
    private readonly syncs: Syncs,
    private readonly retention: LogRetention,
  ) {
    this.replayedIndex = base.engine.log.last.index;
  }

  private get mayCommit(): boolean {
    return !this.base.isEnding && !this.isSuspended;
  }

  /** How long the commit under way has taken, in milliseconds; 0 if there is none. */
  get committingMs(): number {
    return this.committing === undefined ? 0 : this.base.turn.nowMs - this.begunMs;
  }

  /** Resolves when no commit is under way. */
  async settled(): Promise<void> {
    await this.committing;
  }

  /** Like {@link settled}, and no other commit begins until {@link forget}. */
  suspend(): Promise<void> {
    this.isSuspended = true;
    return this.settled();
  }

  /** Another state has replaced this one, and it is in the store already. */
  forget(): void {
    this.isSuspended = false;
    this.dirtySinceMs = -1;
    this.commitAwaitingSpace = undefined;
    this.replayMicros = 0;
  }

  /** Must be called for each transaction that is applied. */
  countApplied({ change }: Transaction, bytes: number): void {
    const operations = change.type === "multi" ? change.operations.length : 0;
    this.replayMicros += replayMicrosOf(operations, bytes);
  }

  /** Makes the member's last commit. Without it, the next start replays a little more of the log. */
  async finish(): Promise<void> {
    const { tree, failure } = this.base;
    if (failure !== undefined || this.isSuspended) return;
    if (tree.busy || this.isStored(tree.applied.index) || !this.logHasApplied()) return;
    this.commitState();
    await this.committing;
  }

  /**
   * Resolves when the store holds everything applied until now, or when it never will.
   * @param waitsForSpace - Whether to wait for space on a full disk. If not, this rejects with the `StorageError`
   *   `FULL`.
   */
  async commitNow(waitsForSpace = true): Promise<void> {
    const { index } = this.base.tree.applied;
    while (!this.isStored(index)) {
      if (!this.mayCommit) return;
      const isIdle = this.committing === undefined && !this.base.tree.busy;
      if (isIdle && (this.commitAwaitingSpace === undefined || !waitsForSpace) && this.logHasApplied())
        this.commitState();
      if (this.committing !== undefined) {
        await this.committing;
        if (!waitsForSpace && this.commitAwaitingSpace !== undefined)
          throw new StorageError("FULL", "the disk of the data is full, and its newest changes are in the log alone");
      } else await new Promise<void>((resolve) => this.base.runtime.after(this.base.checkMs, resolve));
    }
  }

  /**
   * Resolves to true when the store holds everything that any server had acknowledged before the call. If no leader
   * says within `timeoutMs` what that is, it resolves to false when the store holds everything applied here. If the
   * disk is full, it rejects with the `StorageError` `FULL`: the log holds everything then.
   */
  async commitAcknowledged(timeoutMs = 2 * this.base.options.tickTimeMs): Promise<boolean> {
    const isAll = await this.appliedAll(timeoutMs);
    const { index } = this.base.tree.applied;
    try {
      await this.commitNow(false);
    } catch (error) {
      // The caller is told that writes may be missing, so a full disk needs no error of its own.
      if (isAll) throw error;
    }
    return isAll && this.base.engine.state.applied.index >= index;
  }

  /** Resolves to true when everything is applied here that was acknowledged before the call. */
  private appliedAll(timeoutMs: number): Promise<boolean> {
    const { runtime } = this.base;
    return new Promise((resolve) => {
      let again: Timer | undefined;
      const end = (isAll: boolean) => {
        again?.stop();
        timeout.stop();
        resolve(isAll);
      };
      const timeout = runtime.after(timeoutMs, () => end(false));
      // The next leader answers a request that was lost with the previous one.
      const ask = () => {
        again = runtime.after(RETRY_MS, ask);
        this.replication.readIndex((index) => {
          if (index !== undefined) this.syncs.whenApplied(index, () => end(true));
        });
      };
      ask();
    });
  }

  commitWhenDue(): void {
    const { tree, bounds, engine, turn } = this.base;
    if (this.committing !== undefined) this.pace();
    if (this.committing !== undefined || tree.busy || !this.mayCommit) return;
    if (this.isStored(tree.applied.index)) {
      this.dirtySinceMs = -1;
      return;
    }
    if (!this.logHasApplied()) return;
    if (this.dirtySinceMs < 0) this.dirtySinceMs = turn.nowMs;
    const reason = commitReasonOf({
      waitedMs: turn.nowMs - this.dirtySinceMs,
      isStuck: this.commitAwaitingSpace !== undefined,
      znodes: tree.dirtyCount,
      znodesMax: Math.min(bounds.dirtyCommit, this.base.dirtyMax),
      storedZnodes: tree.dirtyStoredCount,
      objects: tree.dirtyObjectCount,
      bytes: tree.dirtyBytes,
      bytesMax: bounds.dirtyBytesCommit,
      replayMicros: this.replayMicros,
      isReplaying: tree.applied.index < this.replayedIndex,
      isDiskShort: engine.wantsCommit === true || this.replication.logSpace.isShort,
    });
    const isFlagDue = this.commitAwaitingSpace === undefined && !this.isStored(0);
    if (reason !== undefined || isFlagDue) this.commitState();
  }

  /** While entries wait for the commit under way, its share of the limits grows, and lets some of them through. */
  private pace(): void {
    const { base } = this;
    if (this.paceTimer !== undefined || base.pacing.share === 1 || !base.isOverfull || base.isOverLimits(1)) return;
    this.paceTimer = base.runtime.after(PACE_MS, () => {
      this.paceTimer = undefined;
      this.setLimits(base.runtime.monotonicMs() - this.begunMs);
      if (base.isOverfull) this.pace();
      else if (!base.isEnding) this.replication.resume();
    });
  }

  private setLimits(committingMs: number): void {
    this.base.pacing.share = dirtyShareAt(committingMs, this.lastCommitMs);
    this.base.pacing.znodesMax = replayZnodesAt(committingMs);
  }

  private endPacing(): void {
    this.paceTimer?.stop();
    this.paceTimer = undefined;
    this.base.pacing.share = 1;
    this.base.pacing.znodesMax = Number.POSITIVE_INFINITY;
    this.lastCommitMs = Math.round(this.base.runtime.monotonicMs() - this.begunMs);
  }

  /**
   * Entries that the other members have committed may be applied here before this member's own log has been given them.
   * The state commit then waits for the log.
   */
  private logHasApplied(): boolean {
    return this.base.tree.applied.index <= this.base.engine.log.last.index;
  }

  /** Whether the state has this entry, and says truly whether the disk is filling. A snapshot has the word of its sender. */
  private isStored(index: number): boolean {
    const { tree, engine, isFilling } = this.base;
    const stored = engine.state.applied.index;
    return stored >= index && (stored === 0 || isFilling === tree.isFilling);
  }

  private commitState(): void {
    this.dirtySinceMs = -1;
    const { commitAwaitingSpace } = this;
    this.commitAwaitingSpace = undefined;
    this.begunMs = this.base.runtime.monotonicMs();
    this.committing = (commitAwaitingSpace === undefined ? this.take() : this.commit(commitAwaitingSpace))
      .catch((error: Error) => this.base.fail(error))
      .finally(() => {
        this.committing = undefined;
        this.commitWhenDue();
      });
  }

  /** Takes what has changed, at once or over several time slices, and commits it. */
  private take(): Promise<void> {
    const { tree, longWork, runtime, turn, isOverfull } = this.base;
    // mutation: resume-after-take
    if (isOverfull) runtime.defer(() => this.replication.resume());
    this.replayMicros = 0;
    // mutation: filling-is-stored
    tree.setFilling(this.base.isFilling);
    this.setLimits(0);
    // When a member stops, its last commit need not leave time to anything else.
    if (!this.mayCommit) return this.commit(tree.takeCommit());
    const isLong = tree.dirtyCount > LONG * tree.step || tree.dirtyBytes > LONG_BYTES;
    const steps = tree.takingCommit();
    const takingMs = turn.readClock();
    // The first step is taken now. The commit shows the state of this moment, and the tree may be busy in the next time
    // slice.
    do {
      const step = steps.next();
      if (step.done === true) return this.commit(step.value);
    } while (!isLong && !turn.isSpent(BUDGET.longWork, takingMs));
    return longWork.run("keep", steps).then((commit) => this.commit(commit));
  }

  /** Makes the commit. If there is no space, nothing has been written, and the same commit is tried again later. */
  private async commit(commit: TreeCommit): Promise<void> {
    const begunMs = this.base.runtime.monotonicMs();
    try {
      await this.base.engine.state.commit(commit.changes, commit.applied);
    } catch (error) {
      if (!(error instanceof StorageError) || error.code !== "FULL") throw error;
      this.commitAwaitingSpace = commit;
      this.dirtySinceMs = begunMs;
      const wasHeldBack = this.base.isOverfull;
      this.endPacing();
      if (wasHeldBack) this.replication.resume();
      return;
    }
    const { tree, longWork, turn } = this.base;
    // Even a short commit can leave the cache much to drop, so the clock counts, too.
    const ending = tree.endingCommit();
    const endingMs = turn.readClock();
    for (let steps = 1; ending.next().done !== true; steps++) {
      if (!this.mayCommit || (steps <= LONG && !turn.isSpent(BUDGET.longWork, endingMs))) continue;
      await longWork.run("keep", ending);
      break;
    }
    this.base.turn.begin();
    this.base.stats.metrics.snapshottime.add(this.base.turn.nowMs - begunMs);
    this.base.stats.committedMs = this.base.runtime.wallMs();
    this.base.turn.end();
    this.endPacing();
    this.replication.resume();
    await this.trimLog();
  }

  /** Trims the log entries that the committed state contains, and that need not be retained. */
  async trimLog(): Promise<void> {
    const { log } = this.base.engine;
    const { trimTo } = this.retention;
    if (trimTo < log.firstIndex) return;
    await log.trim(trimTo);
    this.replication.core.trimmed(log.firstIndex);
    this.replication.retry();
  }
}
