/**
 * The sweep: a cursor that circles the key space, and moves the rows of all runs into the base in small transactions.
 * A leaf is then rewritten once for all changes that the runs have collected for it.
 *
 * **Invariant**: it writes only rows that a run still hides, so no read notices a step, and repeating one is harmless.
 * **Invariant**: runs are dropped oldest first, once all their rows are passed. An older run never outlives a newer
 * one.
 */
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { placingOf } from "../prefetch/leaves.ts";
import type { CommitPlanner, WrittenState } from "../state/commit-planner.ts";
import type { StoredChange } from "../state/environment.ts";
import type { Exclusive } from "../state/exclusive.ts";
import { BEHIND, debtOf, pauseMsAfter, type RunLimits, rowsOwedPerRow } from "./pacing.ts";
import type { Run } from "./run.ts";
import { MANIFEST_KEY } from "./run-set.ts";
import { type Step, StepReader } from "./sweep-step.ts";

/** The smaller steps that are tried on a disk that is nearly full. */
const SMALL_STEPS = [
  { leaves: 8, rows: 256 },
  { leaves: 1, rows: 16 },
];
/** While the sweep has no space, markers still add runs, up to this multiple of their usual limit. */
const RUNS_MAX_WITHOUT_SWEEP = 4;

/** What the sweep needs from the engine. */
export interface SweepHost {
  readonly limits: RunLimits;
  /** The disk space that the sweep leaves free, so that deletes can be logged and committed. */
  readonly keptBytes: number;
  /** The size of the largest run for which the disk has ample space. If it is negative, the runs are drained. */
  runBytesMax(): number;
  isCompacting(): boolean;
  /** Whether the state's path still leads to the file that the sweep writes. */
  isInPlace(): Promise<boolean>;
  /** The changes are valid until it resolves. It never rejects. */
  onStep(changes: readonly StoredChange[], dropped: readonly Run[]): Promise<void>;
  onFailure(error: Error): void;
}

export class Sweep {
  readonly host: SweepHost;
  readonly #state: WrittenState;
  readonly #planner: CommitPlanner;
  readonly #lock: Exclusive;
  readonly #reader = new StepReader();
  #running: Promise<void> | undefined;
  #stepping: Promise<unknown> | undefined;
  #isStopped = false;
  /** Whether the last step had to read from the disk. */
  #isCold = true;

  constructor(state: WrittenState, planner: CommitPlanner, lock: Exclusive, host: SweepHost) {
    this.host = host;
    this.#state = state;
    this.#planner = planner;
    this.#lock = lock;
  }

  /** Sweeps in the background for as long as that is due. Resolves when it no longer is, or there is no space. */
  async wake(): Promise<void> {
    if (this.#running === undefined && this.#isDue()) {
      this.#running = this.#run()
        .catch((error: Error) => this.host.onFailure(error))
        .finally(() => {
          this.#running = undefined;
        });
    }
    await this.#running;
  }

  /** Sweeps what a commit owes before it adds `rows` to the runs. The caller must hold the lock. */
  async catchUp(rows: number): Promise<void> {
    for (let swept = 0; swept < rows * rowsOwedPerRow(this.debt);) {
      const passed = await this.#step();
      if (passed === undefined) return;
      swept += passed;
    }
  }

  /** Sweeps until the oldest run is gone. Resolves to false without a run or space. The caller must hold the lock. */
  async dropOldest(): Promise<boolean> {
    const { runSet } = this.#state;
    const [oldest] = runSet.list;
    while (oldest !== undefined && (await this.#step()) !== undefined) {
      if (runSet.list[0] !== oldest) return true;
    }
    return false;
  }

  /** Resolves when no step is under way, and none will begin. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#stepping?.catch(() => {});
  }

  /** See {@link debtOf}. */
  get debt(): number {
    return debtOf(this.#state.runSet.usage, this.#state.tables, this.host.limits);
  }

  /** Whether a commit that needs a further run is refused. */
  get isAtRunLimit(): boolean {
    return this.#state.runSet.list.length >= RUNS_MAX_WITHOUT_SWEEP * this.host.limits.runsMax;
  }

  get #isHurried(): boolean {
    return this.debt > BEHIND || this.host.runBytesMax() < 0;
  }

  #isDue(): boolean {
    const { host } = this;
    const oldest = this.#state.runSet.list[0];
    // A snapshot pins each page that a step rewrites, and a compaction must repeat the step. Commits still catch up.
    if (oldest === undefined || this.#isStopped || this.#state.hasSnapshots || host.isCompacting()) return false;
    // mutation: drain-when-short
    if (host.runBytesMax() < 0) return true;
    return oldest.unswept === 0 || performance.now() - oldest.sinceMs >= host.limits.ageMsMax || this.debt > 1;
  }

  async #run(): Promise<void> {
    for (;;) {
      const release = await this.#lock.acquire();
      const beganMs = performance.now();
      const passed = await (this.#isDue() ? this.#step() : Promise.resolve(undefined)).finally(release);
      if (passed === undefined || !this.#isDue()) return;
      const pauseMs = pauseMsAfter(performance.now() - beganMs);
      await (this.#isHurried ? setImmediate() : sleep(pauseMs, undefined, { ref: false }));
    }
  }

  /** Resolves to how many rows it has passed, or to undefined if it could not be made. */
  #step(): Promise<number | undefined> {
    const stepping = this.#isStopped ? Promise.resolve(undefined) : this.#makeStep();
    this.#stepping = stepping;
    return stepping;
  }

  async #makeStep(): Promise<number | undefined> {
    const { runSet: runs, tables, prefetcher } = this.#state;
    const readsBefore = diskReads();
    const step = await this.#stepThatFits();
    if (step === undefined) return undefined;
    // LMDB would fault each 4 KiB of a cold leaf by itself, one after the other.
    // mutation: sweep-reads-ahead
    if (this.#isCold) await prefetcher.prefetchPages(step.leaves);
    let rows = 0;
    for (const [run, passed] of step.passed) {
      run.unswept -= passed;
      rows += passed;
    }
    // mutation: drop-oldest-first
    const kept = runs.list.filter((_, at) => runs.list.slice(0, at + 1).some(({ unswept }) => unswept > 0));
    const dropped = runs.list.filter((run) => !kept.includes(run));
    try {
      await tables.write([...step.changes, tables.own(MANIFEST_KEY, runs.manifestOf(kept, step.cursor))]);
    } catch (error) {
      // The next holder of the lock may write a manifest before the engine has ended. It must not count these rows.
      // mutation: failed-step-passes-nothing
      for (const [run, passed] of step.passed) run.unswept += passed;
      throw error;
    }
    prefetcher.forget();
    this.#planner.claimedBytes = 0;
    runs.list = kept;
    runs.cursor = step.cursor;
    this.#isCold = diskReads() > readsBefore;
    if (dropped.length > 0) await runs.discard(dropped, await this.host.isInPlace());
    await this.host.onStep(step.changes, dropped);
    return rows;
  }

  async #stepThatFits(): Promise<Step | undefined> {
    const { runSet, tables, prefetcher } = this.#state;
    // The kept space is for deletes, but at the limit these wait for the sweep.
    const keptBytes = this.isAtRunLimit ? 0 : this.host.keptBytes;
    // A flush of the log waits behind a step, so only a sweep that is behind makes large ones.
    const leavesMax = Math.ceil(this.host.limits.stepLeaves / (this.#isHurried ? 1 : 4));
    for (const { leaves, rows } of [{ leaves: leavesMax, rows: undefined }, ...SMALL_STEPS]) {
      const step = await this.#reader.next(
        runSet.list,
        runSet.cursor,
        placingOf(tables, prefetcher).leafOf,
        leaves,
        rows,
      );
      const need = await this.#planner.announce(step.changes, step.leaves.length);
      if ((await this.#planner.claim(need, keptBytes)) === 0) return step;
    }
    return undefined;
  }
}

function diskReads(): number {
  const { majorPageFault, fsRead } = process.resourceUsage();
  return majorPageFault + fsRead;
}
