/**
 * Everything that writes to a state: commits and the sweep. One lock orders them.
 *
 * A commit has two halves, and either may be empty (`runs/placement.ts`). Its scattered changes go to a sorted run. The
 * others are made in place: in one transaction, or in parts if they are too many for it (`large-commits.ts`). The run
 * counts from the transaction that stores the applied position, so a commit of any size is atomic.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { LogPosition, StateChange } from "@rookery/storage";
import { Overlay } from "@rookery/storage/internal";
import type { LogOffset } from "../log/recovery.ts";
import { placingOf } from "../prefetch/leaves.ts";
import { sortedChanges } from "../runs/order.ts";
import { allInPlace, type Placement, placementOf, split, withMarkers } from "../runs/placement.ts";
import type { Run } from "../runs/run.ts";
import { MANIFEST_KEY } from "../runs/run-set.ts";
import { Sweep, type SweepHost } from "../runs/sweep.ts";
import { needOf } from "../space/commit-space.ts";
import { ALL_CHECKSUMS, storedChange } from "./checksums.ts";
import { CommitPlanner, type PlannerOptions, type WrittenState } from "./commit-planner.ts";
import {
  APPLIED_KEY,
  CHECKSUMS_KEY,
  decodePosition,
  encodePosition,
  LOG_OFFSET_KEY,
  type StoredChange,
} from "./environment.ts";
import { Exclusive } from "./exclusive.ts";
import { makeNoted, noteChanges, PART_ROWS } from "./large-commits.ts";
import { Slices } from "./slices.ts";
import { NO_ROWS } from "./tables.ts";

/**
 * How often a commit in small parts polls for space that another program has taken since it began, and the pause in
 * milliseconds.
 */
const SPACE_POLLS = 600;
const SPACE_PAUSE_MS = 100;
/** The checksum of so many bytes takes about as long as a row. */
const CHECKSUM_BYTES_PER_ROW = 1024;
/** How many changes go into the overlay at once. */
const OVERLAY_ROWS = 1000;
/**
 * Without runs, each change may cost a random write. Such a commit should end within `ms`, far below any `syncLimit`,
 * at the speed of the last one that had `measuredMin` rows.
 */
const IN_PLACE = { ms: 2000, rowsMin: 1024, rowsMax: 16_384, measuredMin: 512 };
/** A state is small below this many bytes for each of `inPlaceLeaves`. */
const SMALL_BYTES_PER_LEAF = 16 * 1024;

export interface CommitterOptions extends PlannerOptions {
  /**
   * Called when a commit that can no longer be refused lacks `lackOf()` bytes of disk space. Resolves to whether it has
   * freed them.
   */
  readonly onShortage?: (lackOf: () => Promise<number>) => Promise<boolean> | undefined;
}

export interface CommittedState extends WrittenState {
  applied: LogPosition;
  /** Committed changes that the tables do not hold completely. Reads find them in front of the runs. */
  overlay: { readonly rows: Overlay; readonly applied: LogPosition } | undefined;
}

/** A commit whose disk space is claimed. It holds the state's lock, so it must be made, or the engine must end. */
export interface Plan {
  /** @param logOffset - Where the log's records after `applied` begin. */
  commit(applied: LogPosition, logOffset: LogOffset): Promise<void>;
  readonly placed: Placed;
}

/** Where the changes of a commit go. */
export interface Placed extends Placement {
  /** It has the changes of `inRun`. It is durable before the commit, which makes it count. */
  readonly run: Run | undefined;
}

interface Prepared extends Placed {
  readonly partRows: number | undefined;
}

export class Committer {
  readonly planner: CommitPlanner;
  /** Undefined until runs are allowed. */
  sweep: Sweep | undefined;
  readonly #options: CommitterOptions;
  readonly #state: CommittedState;
  readonly #lock = new Exclusive();
  #inPlaceRowsMax = IN_PLACE.rowsMax;

  constructor(options: CommitterOptions, state: CommittedState) {
    this.#options = options;
    this.#state = state;
    this.planner = new CommitPlanner(options, state);
  }

  /** Called when the state becomes the active one. */
  allowRuns(host: SweepHost): void {
    this.sweep ??= new Sweep(this.#state, this.planner, this.#lock, host);
  }

  /** Whether scattered changes go to runs. */
  get usesRuns(): boolean {
    return !this.#state.runSet.isFailing && this.#runBytesMax() >= 0;
  }

  /** How many changes a commit without runs should have at most. A small state has too few leaves to take long. */
  get inPlaceRowsMax(): number {
    const { leafBytes, pageBytes } = this.#state.tables;
    // mutation: in-place-commits-stay-short
    return leafBytes > this.#inPlaceRowsMax * pageBytes ? this.#inPlaceRowsMax : Number.POSITIVE_INFINITY;
  }

  /** Claims a commit's disk space and writes its run. Resolves to the plan, or to the bytes that are missing. */
  async plan(changes: readonly StateChange[]): Promise<Plan | number> {
    // Runs need this order, and sorted parts do not rewrite each other's pages.
    const sorted = await sortedChanges(changes);
    const release = await this.#lock.acquire();
    const prepared = await this.#prepare(sorted).catch((error: Error) => {
      release();
      throw this.#state.tables.failureOf(error);
    });
    if (typeof prepared === "number") {
      this.planner.claimedBytes = 0;
      release();
      return prepared;
    }
    this.#state.runSet.gaps.exclude(sorted);
    return {
      placed: prepared,
      commit: async (applied, logOffset) => {
        // After a failure the lock stays held: the tables may have a part of the commit, so nothing may be swept.
        await this.#commit(prepared, applied, logOffset).catch((error: Error) => {
          throw this.#state.tables.failureOf(error);
        });
        release();
        void this.sweep?.wake();
      },
    };
  }

  /** Resolves when the background work has ended. */
  async stop(): Promise<void> {
    await this.sweep?.stop();
  }

  /** The size of the largest run that may be written now. Negative if the disk space allows none. */
  #runBytesMax(): number {
    return this.sweep?.host.runBytesMax() ?? -1;
  }

  /**
   * One rule covers every run that cannot be written: the oldest run is swept, which frees its inode and descriptor,
   * and the commit tries again. If no run is left, or the sweep has no space, all changes are made in place.
   */
  async #prepare(changes: readonly StateChange[]): Promise<Prepared | number> {
    const { tables, runSet } = this.#state;
    await this.sweep?.catchUp(changes.length);
    const lackForRun = Math.max(1, this.sweep?.host.keptBytes ?? 0);
    for (let isLastTry = false; ; isLastTry = (await this.sweep?.dropOldest()) !== true) {
      const placement = await this.#place(changes, isLastTry ? -1 : this.#runBytesMax());
      const hasRun = placement.inRun.length > 0;
      if (hasRun && this.sweep?.isAtRunLimit === true) return lackForRun;
      const { partRows, lackBytes } = await this.planner.fit(placement);
      if (lackBytes > 0) return lackBytes;
      if (!hasRun) return { ...placement, partRows, run: undefined };
      if (!runSet.hasManifest) await tables.write([tables.own(MANIFEST_KEY, runSet.manifestOf([]))]);
      runSet.hasManifest = true;
      const run = await runSet.write(placement.inRun, isLastTry);
      if (run !== undefined) return { ...placement, partRows, run };
      // Changes in place need markers while older runs hide them.
      if (isLastTry) return lackForRun;
      this.planner.claimedBytes = 0;
    }
  }

  async #place(changes: readonly StateChange[], runBytesMax: number): Promise<Placement> {
    const { runSet, tables, prefetcher } = this.#state;
    const inPlaceLeaves = this.sweep?.host.limits.inPlaceLeaves ?? 0;
    // Rewriting all leaves of a small state costs too little to look for the scattered changes.
    const isSmall = runSet.list.length === 0 && tables.leafBytes < SMALL_BYTES_PER_LEAF * inPlaceLeaves;
    const placement =
      runBytesMax < 0 || isSmall || changes.length <= inPlaceLeaves
        ? allInPlace(changes)
        : placementOf(changes, await split(changes, placingOf(tables, prefetcher)), inPlaceLeaves, runBytesMax);
    return runSet.list.length === 0 ? placement : withMarkers(placement, changes, (change) => runSet.hides(change));
  }

  /** Makes the changes in place, together with the applied position and the manifest that names the run. */
  async #commit(prepared: Prepared, applied: LogPosition, logOffset: LogOffset): Promise<void> {
    const state = this.#state;
    const { tables, runSet } = state;
    const { inPlace, partRows, run } = prepared;
    const beganMs = performance.now();
    const stored = await storedChanges(inPlace);
    const runs = run === undefined ? runSet.list : [...runSet.list, run];
    if (run !== undefined) stored.push(tables.own(MANIFEST_KEY, runSet.manifestOf(runs)));
    stored.push(
      tables.own(APPLIED_KEY, encodePosition(applied)),
      tables.own(CHECKSUMS_KEY, ALL_CHECKSUMS),
      tables.own(LOG_OFFSET_KEY, Buffer.from(JSON.stringify(logOffset))),
    );
    // Small parts must reuse each other's pages, so reads cannot stay on the state before them, and need an overlay.
    const overlay =
      partRows !== undefined && partRows < PART_ROWS ? await overlayOf(prepared, tables.count) : undefined;
    const write = async (part: readonly StoredChange[]): Promise<void> => {
      if (overlay !== undefined) await this.#waitForSpace(part);
      await tables.write(part);
    };
    if (partRows !== undefined) await noteChanges(tables, stored, partRows, write);
    // After a failure the overlay stays in front of the tables, which hold only some of its changes.
    if (overlay !== undefined) state.overlay = { rows: overlay, applied };
    // mutation: pin-until-run-counts
    const hasSteps = partRows !== undefined || run !== undefined;
    const unpin = hasSteps && overlay === undefined ? tables.pin() : undefined;
    try {
      await (partRows === undefined ? write(stored) : makeNoted(tables, stored, partRows, write));
      runSet.list = runs;
      state.overlay = undefined;
    } finally {
      unpin?.();
    }
    const { index } = decodePosition(tables.environment.control.get(APPLIED_KEY));
    if (index !== applied.index) throw new Error(`LMDB says it is done and holds entry ${index}`);
    state.applied = applied;
    runSet.gaps.exclude([]);
    state.prefetcher.forget();
    this.planner.claimedBytes = 0;
    if (inPlace.length < IN_PLACE.measuredMin) return;
    const rows = Math.floor((inPlace.length * IN_PLACE.ms) / (performance.now() - beganMs));
    this.#inPlaceRowsMax = Math.max(IN_PLACE.rowsMin, Math.min(IN_PLACE.rowsMax, rows));
  }

  /** Since the plan, another program may have taken the space, or a new snapshot may hold the pages that parts free. */
  async #waitForSpace(part: readonly StoredChange[]): Promise<void> {
    const { tables } = this.#state;
    // The engine's own table is covered by the space that every transaction leaves free.
    const changes = part.filter(({ table }) => table < tables.count);
    const lackOf = () => this.planner.lackOf(needOf(changes, tables.shapes, tables.pageBytes));
    for (let polls = 0; (await lackOf()) > 0; polls++) {
      if (polls === SPACE_POLLS) throw new Error("the disk space that it began with is gone");
      if (await this.#options.onShortage?.(lackOf)) return;
      await sleep(SPACE_PAUSE_MS);
    }
  }
}

/** The changes with checksums behind their values. Many are spread over several time slices. */
async function storedChanges(changes: readonly StateChange[]): Promise<StoredChange[]> {
  const stored: StoredChange[] = [];
  const slices = new Slices();
  for (const change of changes) {
    stored.push(storedChange(change));
    if (slices.isOver(1 + (change.value?.length ?? 0) / CHECKSUM_BYTES_PER_ROW)) await slices.next();
  }
  return stored;
}

async function overlayOf({ inRun, inPlace }: Placement, tables: number): Promise<Overlay> {
  const overlay = Overlay.over(NO_ROWS, tables);
  const slices = new Slices();
  // The changes in place come last, and so replace their markers.
  for (const changes of [inRun, inPlace]) {
    for (let from = 0; from < changes.length; from += OVERLAY_ROWS) {
      overlay.change(changes.slice(from, from + OVERLAY_ROWS));
      if (slices.isOver(OVERLAY_ROWS)) await slices.next();
    }
  }
  return overlay;
}
