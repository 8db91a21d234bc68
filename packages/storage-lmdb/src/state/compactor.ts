/**
 * Online compaction. LMDB's file never shrinks, so the state is copied to a new one while commits continue. The copy
 * reads the live state, and so pins no pages. It repeats each commit, and each step of the sweep. Freezing the base
 * instead would need runs for all changes, and a disk that is nearly full, which needs compaction most, has none.
 *
 * **Invariant**: the copy replaces the state between two commits, when both have the same rows. Until the meta record
 * names it, it is a directory that the next start removes.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { pauseMsAfter } from "../runs/pacing.ts";
import type { Run } from "../runs/run.ts";
import type { Placed } from "./committer.ts";
import type { StoredChange } from "./environment.ts";
import type { LmdbState } from "./state.ts";
import { type CopyOptions, StateCopy } from "./state-copy.ts";

/**
 * A state that grows quickly would outrun its copy, and every new row would be written twice. So commits wait until the
 * copy has `copiedPerNewByte` for what they have added. Above `stateBytesMax` that wait could be long.
 */
const CATCH_UP = { copiedPerNewByte: 2, stateBytesMax: 64 << 20 };

export interface Compacted {
  state(): LmdbState;
  /** The directory of the next state. */
  nextPath(): string;
  isAllowed(): boolean;
  /** Rejects if the copy cannot be opened. A later failure ends the engine. */
  activateCopy(): Promise<void>;
  /** Whether writes wait for the space that the compaction frees. */
  isUrgent(): boolean;
}

export class Compactor {
  /** When the last compaction ended, by `performance.now()`. */
  endedMs = Number.NEGATIVE_INFINITY;
  readonly #medium: Compacted;
  readonly #options: CopyOptions;
  #copy: StateCopy | undefined;
  #running: Promise<string | undefined> | undefined;
  /** The step in progress, with its pause, and the size of the state before the first step. */
  #stepping: Promise<boolean> | undefined;
  #bytesAtStart = 0;
  /** Until this time, by `performance.now()`, a commit waits for the copy's steps. */
  #owedUntilMs = 0;
  #isStopping = false;
  #isCommitting = false;
  /** Wakes a compaction that waits for the end of a commit. */
  #wake = (): void => {};
  /** Commits wait for this while the copy replaces the state. */
  #switching: Promise<void> | undefined;

  constructor(medium: Compacted, options: CopyOptions) {
    this.#medium = medium;
    this.#options = options;
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** About the size that the copy has reached. */
  get copiedBytes(): number {
    return this.#copy?.copiedBytes ?? 0;
  }

  get copiedRows(): number {
    return this.#copy?.copiedRows ?? 0;
  }

  /**
   * Starts a compaction, unless one is under way. Resolves to why it was given up, or to undefined when its copy is
   * active.
   */
  compact(): Promise<string | undefined> {
    if (this.#running !== undefined) return this.#running;
    if (!this.#medium.isAllowed()) return Promise.resolve("a snapshot is being installed");
    this.#isStopping = false;
    this.#running = this.#run().finally(() => {
      this.#running = undefined;
      this.endedMs = performance.now();
    });
    return this.#running;
  }

  /** Gives up a compaction that is under way. Resolves when its copy is gone, or active. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    this.#wake();
    await this.#running;
  }

  /** The active state stays the same from when this resolves until {@link endCommit}. */
  async beginCommit(): Promise<void> {
    while (this.#switching !== undefined) await this.#switching;
    this.#isCommitting = true;
  }

  /**
   * The state has got this commit. If the copy cannot follow, only the compaction fails.
   *
   * The commit then waits until the copy has had as much time for its steps as repeating took. Scattered changes in
   * place, in a copy that is not in the page cache, take so long that the next commit is due at once, and the copy
   * would never end.
   */
  async follow(commit: Placed): Promise<void> {
    const beganMs = performance.now();
    // mutation: copy-follows-commits
    await this.#copy?.change(commit).catch(() => {});
    const endedMs = performance.now();
    // mutation: copy-gets-its-time
    this.#owedUntilMs = endedMs + (endedMs - beganMs);
    while (this.#stepping !== undefined && this.#isBehind()) await this.#stepping.catch(() => {});
  }

  /** The sweep has made a step. Never rejects. */
  async followSweep(changes: readonly StoredChange[], dropped: readonly Run[]): Promise<void> {
    // mutation: copy-follows-sweep
    await this.#copy?.sweep(changes, dropped).catch(() => {});
  }

  endCommit(): void {
    this.#isCommitting = false;
    this.#wake();
  }

  async #run(): Promise<string | undefined> {
    const { logger } = this.#options;
    const state = this.#medium.state();
    const { pages } = state;
    const beganMs = performance.now();
    const copy = new StateCopy(this.#medium.nextPath(), this.#options);
    this.#copy = copy;
    this.#bytesAtStart = pages.usedBytes;
    this.#owedUntilMs = 0;
    let reason = "the compaction was cancelled, or writes needed its disk space";
    try {
      await this.#copyRows(copy, state);
      if (await this.#switchTo(copy, state)) {
        logger?.info(
          { code: "COMPACTION_DONE", ...pages, ms: Math.round(performance.now() - beganMs) },
          "compacted the state",
        );
        return undefined;
      }
    } catch (error) {
      reason = (error as Error).message;
      logger?.warn({ code: "COMPACTION_ABORTED", reason }, "aborted a compaction of the state");
    } finally {
      this.#copy = undefined;
    }
    await copy.remove();
    return reason;
  }

  async #copyRows(copy: StateCopy, state: LmdbState): Promise<void> {
    try {
      for (let hasMore = true; hasMore && !this.#isStopping; hasMore = await this.#stepping)
        this.#stepping = this.#step(copy, state);
    } finally {
      this.#stepping = undefined;
    }
  }

  #isBehind(): boolean {
    if (performance.now() < this.#owedUntilMs) return true;
    if (this.#bytesAtStart > CATCH_UP.stateBytesMax) return false;
    const newBytes = this.#medium.state().pages.usedBytes - this.#bytesAtStart;
    return this.copiedBytes < CATCH_UP.copiedPerNewByte * newBytes;
  }

  /** The copy leaves half of the time to clients. Resolves to whether more rows are left. */
  async #step(copy: StateCopy, state: LmdbState): Promise<boolean> {
    const beganMs = performance.now();
    const hasMore = await copy.step(state);
    if (hasMore && !this.#medium.isUrgent() && !this.#isBehind())
      await sleep(pauseMsAfter(performance.now() - beganMs));
    return hasMore;
  }

  /** Resolves to false if the compaction was stopped before. */
  async #switchTo(copy: StateCopy, state: LmdbState): Promise<boolean> {
    while (this.#isCommitting && !this.#isStopping) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    if (this.#isStopping || !this.#medium.isAllowed()) return false;
    const switching = copy.finish(state.applied, state.runSet).then(() => this.#medium.activateCopy());
    this.#switching = switching
      .catch(() => {})
      .then(() => {
        this.#switching = undefined;
      });
    await switching;
    return true;
  }
}
