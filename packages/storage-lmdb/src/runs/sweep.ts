/**
 * The sweep: a cursor that circles the key space, and moves the rows of all runs into the base in small transactions.
 * A leaf is then rewritten once for all changes that the runs have collected for it.
 *
 * **Invariant**: it writes only rows that a run still hides, so no read notices a step, and repeating one is harmless.
 * **Invariant**: runs are dropped oldest first, once all their rows are passed. An older run never outlives a newer
 * one.
 */
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import type { StateChange } from "@rookery/storage";
import type { Exclusive } from "../state/exclusive.ts";
import type { StoredChange } from "../state/parts.ts";
import { type BaseSize, BEHIND, debtOf, pauseMsAfter, type RunLimits, rowsOwedPerRow } from "./pacing.ts";
import type { Placing } from "./placement.ts";
import type { RunSet } from "./run-set.ts";
import { type Step, StepReader } from "./sweep-step.ts";

/** The smaller steps that are tried on a disk that is nearly full. */
const SMALL_STEPS = [
  { leaves: 8, rows: 256 },
  { leaves: 1, rows: 16 },
];

/** What the sweep needs from the state. */
export interface SweptBase {
  readonly turns: Exclusive;
  size(): BaseSize;
  /** Valid until the next transaction. */
  placing(): Placing;
  prefetch(pages: readonly number[]): Promise<void>;
  /** Resolves to whether the disk has space for the changes. If so, {@link write} must follow. */
  claim(changes: readonly StateChange[], leaves: number): Promise<boolean>;
  /** One transaction. */
  write(changes: readonly StoredChange[], manifest: Buffer): Promise<void>;
  hasSnapshots(): boolean;
}

/** What the sweep needs from the engine. */
export interface SweepHost {
  readonly limits: RunLimits;
  /** Whether the disk has ample space for the runs, and for a further one of `bytes`. If not, they are drained. */
  hasSpaceForRun(bytes: number): boolean;
  isCompacting(): boolean;
  onStep(): void;
  onFailure(error: Error): void;
}

export class Sweep {
  readonly #runs: RunSet;
  readonly #base: SweptBase;
  readonly #host: SweepHost;
  readonly #reader = new StepReader();
  #running: Promise<void> | undefined;
  #stepping: Promise<unknown> | undefined;
  #isStopped = false;
  /** Whether the last step had to read from the disk. */
  #isCold = true;

  constructor(runs: RunSet, base: SweptBase, host: SweepHost) {
    this.#runs = runs;
    this.#base = base;
    this.#host = host;
  }

  /** Sweeps in the background for as long as that is due. Resolves when it no longer is, or there is no space. */
  async wake(): Promise<void> {
    if (this.#running === undefined && this.#isDue()) {
      this.#running = this.#run()
        .catch((error: Error) => this.#host.onFailure(error))
        .finally(() => {
          this.#running = undefined;
        });
    }
    await this.#running;
  }

  /** Sweeps what a commit owes before it adds `rows` to the runs. The caller must have the turn. */
  async catchUp(rows: number): Promise<void> {
    for (let swept = 0; swept < rows * rowsOwedPerRow(this.debt); ) {
      const passed = await this.#step();
      if (passed === undefined) return;
      swept += passed;
    }
  }

  /** Sweeps all runs, as far as there is space. The caller must have the turn. */
  async drain(): Promise<void> {
    while (this.#runs.list.length > 0 && (await this.#step()) !== undefined);
  }

  /** Resolves when no step is under way, and none will begin. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#stepping?.catch(() => {});
  }

  /** See {@link debtOf}. */
  get debt(): number {
    return debtOf(this.#runs.usage, this.#base.size(), this.#host.limits);
  }

  #isDue(): boolean {
    const host = this.#host;
    const oldest = this.#runs.list[0];
    // A snapshot pins each page that a step rewrites, and a compaction's copy has no runs. Commits still catch up.
    if (oldest === undefined || this.#isStopped || this.#base.hasSnapshots() || host.isCompacting()) return false;
    // mutation: drain-when-short
    if (!host.hasSpaceForRun(0)) return true;
    return oldest.unswept === 0 || performance.now() - oldest.sinceMs >= host.limits.ageMsMax || this.debt > 1;
  }

  async #run(): Promise<void> {
    for (;;) {
      const release = await this.#base.turns.acquire();
      const beganMs = performance.now();
      const passed = await (this.#isDue() ? this.#step() : Promise.resolve(undefined)).finally(release);
      if (passed === undefined || !this.#isDue()) return;
      const isHurried = this.debt > BEHIND || !this.#host.hasSpaceForRun(0);
      await (isHurried ? setImmediate() : sleep(pauseMsAfter(performance.now() - beganMs), undefined, { ref: false }));
    }
  }

  /** Resolves to how many rows it has passed, or to undefined if it could not be made. */
  #step(): Promise<number | undefined> {
    const stepping = this.#isStopped ? Promise.resolve(undefined) : this.#makeStep();
    this.#stepping = stepping;
    return stepping;
  }

  async #makeStep(): Promise<number | undefined> {
    const runs = this.#runs;
    const readsBefore = diskReads();
    const step = await this.#stepThatFits();
    if (step === undefined) return undefined;
    // LMDB would fault each 4 KiB of a cold leaf by itself, one after the other.
    // mutation: sweep-reads-ahead
    if (this.#isCold) await this.#base.prefetch(step.leaves);
    let rows = 0;
    for (const [run, passed] of step.passed) {
      run.unswept -= passed;
      rows += passed;
    }
    // mutation: drop-oldest-first
    const kept = runs.list.filter((_, at) => runs.list.slice(0, at + 1).some(({ unswept }) => unswept > 0));
    const dropped = runs.list.filter((run) => !kept.includes(run));
    await this.#base.write(step.changes, runs.manifestOf(kept, step.cursor));
    runs.list = kept;
    runs.cursor = step.cursor;
    this.#isCold = diskReads() > readsBefore;
    await runs.discard(dropped);
    this.#host.onStep();
    return rows;
  }

  async #stepThatFits(): Promise<Step | undefined> {
    const { list, cursor } = this.#runs;
    for (const { leaves, rows } of [{ leaves: this.#host.limits.stepLeaves, rows: undefined }, ...SMALL_STEPS]) {
      const { leafOf } = this.#base.placing();
      const step = await this.#reader.next(list, cursor, leafOf, leaves, rows);
      if (await this.#base.claim(step.changes, step.leaves.length)) return step;
    }
    return undefined;
  }
}

function diskReads(): number {
  const { majorPageFault, fsRead } = process.resourceUsage();
  return majorPageFault + fsRead;
}
