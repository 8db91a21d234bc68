/**
 * Everything that writes to a state: commits, the sweep, and the checksum migration. They take turns.
 *
 * A commit puts its scattered changes into a sorted run, and makes the others in place (`runs/placement.ts`). The run
 * counts from the transaction that also stores the applied position, so a commit of any size is atomic. Before format
 * 5, on a disk that is nearly full, and when the run cannot be written, all changes are made in place.
 */
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { type LogPosition, type MediumReader, type StateChange, StorageError } from "@rookery/storage";
import { invariant, Overlay } from "@rookery/storage/internal";
import type { LogOffset } from "../log/recovery.ts";
import { placingOf } from "../prefetch/leaves.ts";
import type { Prefetcher } from "../prefetch/prefetcher.ts";
import { sortedChanges } from "../runs/order.ts";
import { allInPlace, type Placement, split, withMarkers } from "../runs/placement.ts";
import { type Run, sizesOf } from "../runs/run.ts";
import { MANIFEST_KEY, type RunSet } from "../runs/run-set.ts";
import { Sweep, type SweepHost, type SweptBase } from "../runs/sweep.ts";
import { needOf } from "../space/commit-space.ts";
import { nextMigrationStep } from "./checksum-migration.ts";
import { type Checksums, withChecksum } from "./checksums.ts";
import { CommitPlanner, type Plan, type PlannerOptions } from "./commit-planner.ts";
import {
  APPLIED_KEY,
  bufferOf,
  CHECKSUMS_KEY,
  committed,
  decodePosition,
  encodePosition,
  LOG_OFFSET_KEY,
} from "./environment.ts";
import { Exclusive } from "./exclusive.ts";
import { Parts, type StoredChange, WHOLE_ROWS_MAX } from "./parts.ts";
import { shapeOf, type Tables } from "./tables.ts";

/**
 * How often a commit in small parts polls for space that another program has taken since it began, and the pause in
 * milliseconds.
 */
const SPACE_POLLS = 600;
const SPACE_PAUSE_MS = 100;
/** How many checksums a commit computes in one time slice, and over how many bytes. */
const CHECKSUMS_AT_ONCE = { rows: 8192, bytes: 1024 * 1024 };
/** How many changes go into the overlay in one time slice. */
const OVERLAY_ROWS = 1000;
/**
 * Without runs, each change may cost a random write. Such a commit should end within `ms`, far below any `syncLimit`,
 * at the speed of the last one that had `measuredMin` rows.
 */
const IN_PLACE = { ms: 2000, rowsMin: 1024, rowsMax: 16_384, measuredMin: 512 };
/** While the sweep has no space, markers still add runs, up to this multiple of their usual limit. */
const RUNS_MAX_WITHOUT_SWEEP = 4;
/** A state is small below this many bytes for each of `inPlaceLeaves`. */
const SMALL_BYTES_PER_LEAF = 16 * 1024;
/** A run's offsets have 32 bits. */
const RUN_BYTES_MAX = 2 ** 31;

export interface CommitterOptions extends PlannerOptions {
  readonly path: string;
  /**
   * Called when a commit that can no longer be refused lacks `lackOf()` bytes of disk space. Resolves to whether it has
   * freed them.
   */
  readonly onShortage?: (lackOf: () => Promise<number>) => Promise<boolean> | undefined;
  /** Called while snapshots are open, before at most `bytes` of pages are written. */
  readonly beforeWrite?: (bytes: number) => Promise<void> | undefined;
}

export interface RunHost extends SweepHost {
  /** The disk space that the sweep leaves free, so that deletes can be logged and committed. */
  readonly keptBytes: number;
}

export interface Committed {
  readonly tables: Tables;
  readonly runs: RunSet;
  readonly prefetcher: Prefetcher;
  /** The runs in front of the tables. */
  readonly rows: MediumReader;
  hasSnapshots(): boolean;
}

interface Prepared {
  readonly placement: Placement;
  readonly plan: Plan;
  /** It is durable, and does not count yet. */
  readonly run: Run | undefined;
}

export class Committer {
  readonly parts: Parts;
  readonly planner: CommitPlanner;
  /**
   * The changes of a commit that is being made in small parts. Reads find them in front of the rows, so they hold no
   * old pages.
   */
  after: { readonly rows: Overlay; readonly applied: LogPosition } | undefined;
  readonly #options: CommitterOptions;
  readonly #state: Committed;
  readonly #turns = new Exclusive();
  #sweep: Sweep | undefined;
  #host: RunHost | undefined;
  #planned: (Prepared & { readonly release: () => void }) | undefined;
  #migrating: Promise<void> | undefined;
  #transactions = 0;
  #inPlaceRowsMax = IN_PLACE.rowsMax;
  #isStopped = false;

  constructor(options: CommitterOptions, state: Committed) {
    const { root, control, tables } = state.tables.environment;
    this.#options = options;
    this.#state = state;
    this.parts = new Parts(root, control, [...tables, control]);
    this.planner = new CommitPlanner(options, {
      ...state,
      commitNothing: () => this.#batch(() => void control.put(CHECKSUMS_KEY, state.tables.checksums.encode())),
    });
  }

  /** The directory must have a format that programs refuse which do not read runs. */
  allowRuns(host: RunHost): void {
    this.#host ??= host;
    this.#sweep ??= new Sweep(this.#state.runs, this.#sweptBase(host), host);
  }

  /** Sweeps for as long as that is due. Never rejects. */
  async sweep(): Promise<void> {
    await this.#sweep?.wake();
  }

  get debt(): number {
    return this.#sweep?.debt ?? 0;
  }

  /** Whether scattered changes go to runs. */
  get usesRuns(): boolean {
    return !this.#state.runs.isFailing && this.#takesRun(0);
  }

  /** How many changes a commit without runs should have at most. A small state has too few leaves to take long. */
  get inPlaceRowsMax(): number {
    const { leafBytes, pageBytes } = this.#state.tables;
    // mutation: in-place-commits-stay-short
    return leafBytes > this.#inPlaceRowsMax * pageBytes ? this.#inPlaceRowsMax : Number.POSITIVE_INFINITY;
  }

  /**
   * Chooses a way to commit these changes that fits on the disk, and writes their run. If it resolves to 0,
   * {@link commit} must follow, or the end of the engine. Otherwise it resolves to the bytes of disk space that are
   * missing.
   */
  async plan(changes: readonly StateChange[]): Promise<number> {
    // Runs may be allowed while this waits for its turn. Changes that are not sorted must stay out of them.
    const host = this.#isSmall() ? undefined : this.#host;
    // Sorted parts do not rewrite each other's pages.
    const isSorted = host !== undefined || this.#state.runs.list.length > 0 || changes.length > WHOLE_ROWS_MAX;
    const ordered = isSorted ? await sortedChanges(changes) : changes;
    const release = await this.#turns.acquire();
    try {
      await this.#sweep?.catchUp(ordered.length);
      const placement = await this.#place(ordered, host);
      const planned = (await this.#prepare(placement)) ?? (await this.#prepareWithoutRun(ordered));
      if (typeof planned === "number") return planned;
      this.#planned = { ...planned, release };
      // Changes that are not sorted come only while there is no run.
      if (isSorted) this.#state.runs.gaps.exclude(ordered);
      else this.#state.runs.gaps.clear();
      return 0;
    } catch (error) {
      throw this.#failureOf(error as Error);
    } finally {
      if (this.#planned === undefined) release();
    }
  }

  /** Makes the planned commit. `logOffset` is where the log's records after `applied` begin. */
  async commit(applied: LogPosition, logOffset: LogOffset): Promise<void> {
    const planned = this.#planned;
    invariant(planned !== undefined, () => "a commit that was not planned");
    const { inPlace } = planned.placement;
    const beganMs = performance.now();
    await this.#commitInPlace(planned, applied, logOffset).catch((error: Error) => {
      throw this.#failureOf(error);
    });
    if (inPlace.length >= IN_PLACE.measuredMin) {
      const rows = Math.floor((inPlace.length * IN_PLACE.ms) / (performance.now() - beganMs));
      this.#inPlaceRowsMax = Math.max(IN_PLACE.rowsMin, Math.min(IN_PLACE.rowsMax, rows));
    }
    this.#state.runs.gaps.exclude([]);
    this.#state.prefetcher.noteCommit();
    this.planner.claimedBytes = 0;
    this.#planned = undefined;
    planned.release();
    void this.sweep();
  }

  /** Adds checksums to some of the records from before there were any, if there is space. */
  async migrate(): Promise<void> {
    const release = await this.#turns.acquire();
    this.#migrating = this.#isStopped ? undefined : this.#migrate();
    await Promise.resolve(this.#migrating).finally(release);
  }

  /** Resolves when the background work has ended. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#sweep?.stop();
    await this.#migrating?.catch(() => {});
  }

  /** Whether rewriting all leaves costs too little to look for the scattered changes. */
  #isSmall(): boolean {
    const { runs, tables } = this.#state;
    const bytesMax = SMALL_BYTES_PER_LEAF * (this.#host?.limits.inPlaceLeaves ?? 0);
    return runs.list.length === 0 && tables.leafBytes < bytesMax;
  }

  /**
   * Claims a commit's disk space and writes its run. Resolves to the bytes of disk space that are
   * missing, or to undefined if the run cannot be written.
   */
  async #prepare(placement: Placement, isLastTry = false): Promise<Prepared | number | undefined> {
    const { runs, tables } = this.#state;
    const { inPlace, inRun, leaves } = placement;
    if (this.#host !== undefined && inRun.length > 0 && this.#hasMostRuns(this.#host)) return this.#host.keptBytes;
    await this.#beforeWrite(inPlace, leaves);
    const { valueBytes, indexBytes } = sizesOf(inRun);
    const runBytes = inRun.length === 0 ? 0 : valueBytes + indexBytes;
    const plan = await this.planner.plan(inPlace, tables.shapesWithin(leaves), runBytes);
    if (plan.way === "none") return plan.lackBytes;
    if (inRun.length === 0) return { placement, plan, run: undefined };
    if (!runs.hasManifest)
      await this.#batch(() => void tables.environment.control.put(MANIFEST_KEY, runs.manifestOf([])));
    runs.hasManifest = true;
    const run = await runs.write(inRun, isLastTry);
    return run && { placement, plan, run };
  }

  /** Changes in place need no marker once the runs are drained. That also frees their inodes and descriptors. */
  async #prepareWithoutRun(changes: readonly StateChange[]): Promise<Prepared | number> {
    this.planner.claimedBytes = 0;
    await this.#sweep?.drain();
    const prepared = await this.#prepare(await this.#place(changes, undefined), true);
    if (prepared !== undefined) return prepared;
    // The sweep has no space, and the markers cannot be written either.
    this.planner.claimedBytes = 0;
    return Math.max(1, this.#host?.keptBytes ?? 0);
  }

  /** @param host - Without it, all changes are made in place. */
  async #place(changes: readonly StateChange[], host: RunHost | undefined): Promise<Placement> {
    const { runs, tables, prefetcher } = this.#state;
    let placement = allInPlace(changes);
    if (host !== undefined && changes.length > host.limits.inPlaceLeaves && this.#takesRun(0)) {
      const both = await split(changes, placingOf(tables, prefetcher), host.limits.inPlaceLeaves);
      // Markers may add all other keys to the run.
      const bytes = sizesOf(both.inRun).valueBytes + sizesOf(changes).indexBytes;
      if (both.inRun.length === 0 || this.#takesRun(bytes)) placement = both;
    }
    return runs.list.length === 0 ? placement : withMarkers(placement, changes, (change) => runs.hides(change));
  }

  #takesRun(bytes: number): boolean {
    return this.#state.tables.checksums.all && bytes < RUN_BYTES_MAX && this.#host?.hasSpaceForRun(bytes) === true;
  }

  #hasMostRuns({ limits }: RunHost): boolean {
    return this.#state.runs.list.length >= RUNS_MAX_WITHOUT_SWEEP * limits.runsMax;
  }

  async #beforeWrite(changes: readonly StateChange[], leaves: number): Promise<void> {
    if (!this.#state.hasSnapshots()) return;
    const { tables } = this.#state;
    const { scattered, together } = needOf(changes, tables.shapesWithin(leaves), tables.pageBytes);
    await this.#options.beforeWrite?.((scattered + together) * tables.pageBytes);
  }

  /** Makes the changes in place, together with the applied position and the manifest that names `run`. */
  async #commitInPlace({ placement, plan, run }: Prepared, applied: LogPosition, logOffset: LogOffset): Promise<void> {
    const { tables, runs } = this.#state;
    const { root, control } = tables.environment;
    const stored = await storedChanges(placement.inPlace, tables.checksums);
    const table = tables.environment.tables.length;
    const list = run === undefined ? runs.list : [...runs.list, run];
    if (run !== undefined) stored.push({ table, key: MANIFEST_KEY, value: runs.manifestOf(list) });
    stored.push(
      { table, key: APPLIED_KEY, value: encodePosition(applied) },
      { table, key: CHECKSUMS_KEY, value: tables.checksums.encode() },
      { table, key: LOG_OFFSET_KEY, value: Buffer.from(JSON.stringify(logOffset)) },
    );
    if (plan.way === "in small parts") {
      await this.#commitInSmallParts(placement, stored, applied, plan.rows);
      runs.list = list;
      this.after = undefined;
    } else {
      if (plan.way === "in parts") await this.parts.note(stored, this.#batch);
      // Until the commit is complete, reads see the state before it.
      // mutation: pin-until-run-counts
      const before = plan.way === "in parts" || run !== undefined ? root.useReadTransaction() : undefined;
      tables.pinned = before;
      try {
        if (plan.way === "in parts") await this.parts.make(stored, this.#batch);
        else await this.#batch(() => this.parts.put(stored));
        runs.list = list;
      } finally {
        tables.pinned = undefined;
        tables.version = ++this.#transactions;
        before?.done();
      }
    }
    const { index } = decodePosition(control.get(APPLIED_KEY));
    if (index !== applied.index) throw new Error(`LMDB says it is done and holds entry ${index}`);
  }

  /** For a disk without space for copies of all pages that the commit changes. */
  async #commitInSmallParts(
    { inPlace, inRun }: Placement,
    stored: readonly StoredChange[],
    applied: LogPosition,
    partRows: number,
  ): Promise<void> {
    const { tables } = this.#state;
    const rows = Overlay.over(this.#state.rows, tables.environment.tables.length);
    // The changes in place come last, and so replace their markers.
    for (const changes of [inRun, inPlace]) {
      for (let from = 0; from < changes.length; from += OVERLAY_ROWS) {
        rows.change(changes.slice(from, from + OVERLAY_ROWS));
        await setImmediate();
      }
    }
    const batch = async (act: () => void, part: readonly StateChange[] = []): Promise<void> => {
      // Since the plan, another program may have taken the space, or a new snapshot may hold the pages that the parts
      // free.
      const shapes = () => [...tables.shapes, shapeOf(tables.environment.control)];
      const lackOf = () => this.planner.lackOf(needOf(part, shapes(), tables.pageBytes));
      for (let polls = 0; (await lackOf()) > 0; polls++) {
        if (polls === SPACE_POLLS) throw new Error("the disk space that it began with is gone");
        if (await this.#options.onShortage?.(lackOf)) break;
        await sleep(SPACE_PAUSE_MS);
      }
      await this.#batch(act);
    };
    await this.parts.note(stored, batch, partRows);
    // After a failure the changes stay in front of the tables, which hold only some of them.
    this.after = { rows, applied };
    await this.parts.make(stored, batch, partRows);
  }

  #sweptBase(host: RunHost): SweptBase {
    const { tables, prefetcher, hasSnapshots } = this.#state;
    return {
      turns: this.#turns,
      hasSnapshots,
      size: () => tables,
      placing: () => placingOf(tables, prefetcher),
      prefetch: (pages) => prefetcher.prefetchPages(pages),
      claim: async (changes, leaves) => {
        await this.#beforeWrite(changes, leaves);
        const need = needOf(changes, tables.shapesWithin(leaves), tables.pageBytes);
        // The kept space is for deletes, and now these wait for the sweep.
        return (await this.planner.claim(need, this.#hasMostRuns(host) ? 0 : host.keptBytes)) === 0;
      },
      write: async (changes, manifest) => {
        await this.#batch(() => {
          this.parts.put(changes);
          void tables.environment.control.put(MANIFEST_KEY, manifest);
        });
        prefetcher.noteCommit();
        this.planner.claimedBytes = 0;
      },
    };
  }

  async #migrate(): Promise<void> {
    const { tables } = this.#state;
    const step = nextMigrationStep(tables);
    if (step === undefined || (await this.planner.lackOf(needOf(step.rows, tables.shapes))) > 0) return;
    await this.#batch(step.write);
    tables.checksums = step.checksums;
  }

  /** One explicit batch over all tables is one transaction with one promise. */
  readonly #batch = async (act: () => void): Promise<void> => {
    const { tables } = this.#state;
    tables.version = undefined;
    try {
      await committed(tables.environment.root.batch(act));
    } catch (error) {
      throw this.#failureOf(error as Error);
    }
    if (tables.pinned === undefined) tables.version = ++this.#transactions;
  };

  #failureOf(cause: Error): StorageError {
    if (cause instanceof StorageError && (cause.code === "FAILED" || cause.code === "CORRUPT")) return cause;
    const message = `a commit to ${this.#options.path} failed (${cause.message}). The process must be started again to recover.`;
    return new StorageError("FAILED", message, { cause });
  }
}

/** The changes with checksums behind their values. Many are spread over several time slices. */
async function storedChanges(changes: readonly StateChange[], checksums: Checksums): Promise<StoredChange[]> {
  const stored: StoredChange[] = [];
  let bytes = 0;
  for (const { table, key, value, spareBytes } of changes) {
    stored.push({
      table,
      key: bufferOf(key),
      value: value && (checksums.has(table, key) ? withChecksum(key, value, spareBytes) : bufferOf(value)),
    });
    bytes += value?.length ?? 0;
    if (stored.length % CHECKSUMS_AT_ONCE.rows !== 0 && bytes < CHECKSUMS_AT_ONCE.bytes) continue;
    bytes = 0;
    await setImmediate();
  }
  return stored;
}
