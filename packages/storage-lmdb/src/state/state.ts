/**
 * The durable state: ordered tables in LMDB, the base, behind sorted runs of newer changes. This file has its reads and
 * snapshots, and `committer.ts` its writes.
 */
import { join } from "node:path";
import type {
  KeyRange,
  LogPosition,
  MediumReader,
  MediumSnapshot,
  PrefetchOptions,
  Sizes,
  StateChange,
} from "@rookery/storage";
import { GENESIS, StorageError } from "@rookery/storage";
import type { Transaction } from "lmdb";
import type { Files } from "../directory/files.ts";
import type { LogOffset } from "../log/recovery.ts";
import { readLeafSync } from "../prefetch/leaves.ts";
import { Prefetcher } from "../prefetch/prefetcher.ts";
import { ReadAhead } from "../prefetch/read-ahead.ts";
import { gaugesWith, ReadStalls } from "../prefetch/read-stalls.ts";
import type { RunUsage } from "../runs/pacing.ts";
import type { Run } from "../runs/run.ts";
import { MANIFEST_KEY, type Reads, RunSet } from "../runs/run-set.ts";
import { type RunReads, RunView } from "../runs/run-view.ts";
import type { SweepHost } from "../runs/sweep.ts";
import { PAGE_BYTES } from "../space/commit-space.ts";
import { Checksums } from "./checksums.ts";
import { type CommittedState, Committer, type CommitterOptions, type Plan } from "./committer.ts";
import {
  APPLIED_KEY,
  CHECKSUMS_KEY,
  decodePosition,
  type Environment,
  LOG_OFFSET_KEY,
  openEnvironment,
} from "./environment.ts";
import { finishNoted } from "./parts.ts";
import { Scrubber } from "./scrubber.ts";
import { NO_PAGES, type Pages, Snapshot, Tables, type TablesOptions, type Visit } from "./tables.ts";

/** lmdb's typings leave out `use`, which each further user of a transaction must call. */
type SharedTransaction = Transaction & { use(): void };

export interface StateOptions extends TablesOptions, CommitterOptions {
  readonly files: Files;
  /** Called when a run cannot be read. The read throws the same error. */
  readonly onFailure?: (error: StorageError) => void;
  /** Called when runs can no longer be written. Commits continue in place. */
  readonly onRunsFailing?: (cause: Error) => void;
}

export class LmdbState implements MediumReader {
  isClosed = false;
  applied: LogPosition = GENESIS;
  overlay: CommittedState["overlay"];
  readonly tables: Tables;
  readonly runSet: RunSet;
  readonly prefetcher: Prefetcher;
  readonly committer: Committer;
  readonly #options: StateOptions;
  readonly #scrubber: Scrubber;
  readonly #readAhead: ReadAhead;
  readonly #stalls: ReadStalls;
  readonly #runReads: RunReads;
  /** The base as clients read it. */
  readonly #base: MediumReader;
  readonly #snapshots = new Set<Snapshot>();
  #onLastSnapshot: (() => void) | undefined;

  /** A state that an earlier process has used needs {@link recover} before anything else. */
  constructor(options: StateOptions, environment: Environment = openEnvironment(options.path, options.tables, true)) {
    const tables = new Tables(options, environment, Checksums.uniform(options.tables, options.hasChecksums()));
    const prefetcher = new Prefetcher(join(options.path, "data.mdb"), tables.pageBytes);
    this.#options = options;
    this.tables = tables;
    this.prefetcher = prefetcher;
    this.runSet = new RunSet(options.files, options.path, options.onRunsFailing);
    this.#stalls = new ReadStalls(gaugesWith(() => prefetcher.syncMisses));
    this.#readAhead = new ReadAhead({
      pageBytes: tables.pageBytes,
      readPages: (into, page) => prefetcher.readPages(into, page),
    });
    this.#runReads = {
      corrupt: (table, key) => tables.corrupt(table, key),
      readSync: (run, into, at) => this.#readRun(run, into, at),
    };
    this.#base = {
      get: (table, key) => {
        this.#readLeaf(table, key);
        return tables.get(table, key);
      },
      scan: (table, range, values, visit) => {
        this.#readLeaf(table, range.from);
        this.#readAhead.scan(tables, table, range, values, visit);
      },
    };
    this.committer = new Committer(options, this);
    // The scrubber has no read-ahead: it prefetches in small steps, and so leaves most of a slow disk to clients.
    this.#scrubber = new Scrubber(this, (...asked) => this.#scan(tables, ...asked), options.tables.length);
    this.#load();
  }

  /**
   * Completes a commit that the last process had begun in parts, and opens the runs.
   * @throws {@link StorageError} `CORRUPT`
   */
  async recover(): Promise<void> {
    finishNoted(this.tables);
    this.#load();
    await this.runSet.load(this.tables.environment.control.get(MANIFEST_KEY));
  }

  #load(): void {
    const applied = this.tables.environment.control.get(APPLIED_KEY);
    // Without a stored position, nothing was ever committed.
    if (applied === undefined) return;
    this.applied = decodePosition(applied);
    this.tables.checksums = Checksums.decode(this.#options.tables, this.tables.environment.control.get(CHECKSUMS_KEY));
  }

  get path(): string {
    return this.#options.path;
  }

  get hasSnapshots(): boolean {
    return this.#snapshots.size > 0;
  }

  /** Where the log's records after `applied` began at the time of that commit. */
  get logOffset(): LogOffset | undefined {
    const bytes = this.tables.environment.control.get(LOG_OFFSET_KEY);
    return bytes && (JSON.parse(bytes.toString()) as LogOffset);
  }

  get isCold(): boolean {
    return this.#stalls.isCold;
  }

  async prefetch(table: number, range: KeyRange, options: PrefetchOptions): Promise<Uint8Array | undefined> {
    const { from, to } = range;
    const isOneKey = to.length === from.length + 1 && to.at(-1) === 0 && from.every((byte, at) => byte === to[at]);
    const ofKey = isOneKey && options.withValues === true ? this.runSet.readsForKey(table, from) : undefined;
    if (ofKey !== undefined) {
      await this.#prefetchRuns(ofKey, options);
      return undefined;
    }
    const end = await this.prefetcher.prefetch(this.#options.tables[table] as string, range, options);
    if (isOneKey || options.withValues !== true) return end;
    const { reads, next } = this.runSet.readsFor(table, { from, to: end ?? to });
    await this.#prefetchRuns(reads, options);
    return next ?? end;
  }

  async #prefetchRuns(reads: Reads, options: PrefetchOptions): Promise<void> {
    const reading = [...reads].map(([run, [from, to]]) => {
      run.use();
      const read = () => run.read(Buffer.allocUnsafe(to - from), from);
      return this.prefetcher.inSlot(options.isUrgent === true, read).finally(() => run.done());
    });
    await Promise.allSettled(reading);
  }

  get(table: number, key: Uint8Array): Uint8Array | undefined {
    this.#stalls.reads++;
    const beganMs = this.#stalls.isWatching ? this.#stalls.begin() : -1;
    const value = this.#view(this.#base).get(table, key);
    if (beganMs >= 0) this.#stalls.end(beganMs);
    return value;
  }

  scan(table: number, range: KeyRange, values: boolean, visit: Visit): void {
    this.#scan(this.#base, table, range, values, visit);
  }

  #scan(base: MediumReader, table: number, range: KeyRange, values: boolean, visit: Visit): void {
    const beganMs = this.#stalls.isWatching ? this.#stalls.begin() : -1;
    const rows = this.#view(base);
    if (this.overlay !== undefined || rows === base) rows.scan(table, range, values, visit);
    else this.runSet.gaps.scan(rows, table, range, values, visit);
    if (beganMs >= 0) this.#stalls.end(beganMs);
  }

  /** Resolves when the scans of the live state have read ahead. */
  readAhead(): Promise<void> {
    return this.#readAhead.settled(this.tables);
  }

  /** The rows of the state: the overlay, then the runs, then the base. */
  #view(base: MediumReader, overlay = this.overlay?.rows): MediumReader {
    const runs = this.runSet.list;
    const rows = runs.length === 0 ? base : new RunView(runs, base, this.#runReads);
    return overlay?.before(rows) ?? rows;
  }

  /** A run is not mapped, so no page fault shows that it has left the page cache. */
  #readRun(run: Run, into: Buffer, at: number): void {
    const beganMs = performance.now();
    try {
      run.readSync(into, at);
    } catch (cause) {
      const message = `cannot read ${run.path} (${(cause as Error).message}). Check the disk, and start the process again.`;
      const error = new StorageError("FAILED", message, { cause });
      this.#options.onFailure?.(error);
      throw error;
    }
    this.prefetcher.noteSyncRead(beganMs);
  }

  #readLeaf(table: number, key: Uint8Array): void {
    if (this.tables.pageBytes > PAGE_BYTES && this.#stalls.mayMiss())
      readLeafSync(this.tables, this.prefetcher, table, key);
  }

  snapshot(): MediumSnapshot {
    const pinned = this.tables.pinned as SharedTransaction | undefined;
    // Each user of a shared transaction must call `use` first, and `done` when it has finished.
    pinned?.use();
    const runs = this.runSet.list;
    // mutation: snapshots-keep-runs
    for (const run of runs) run.use();
    const snapshot = new Snapshot(this.tables, pinned ?? this.tables.environment.root.useReadTransaction(), () => {
      this.#snapshots.delete(snapshot);
      this.#readAhead.forget(snapshot);
      for (const run of runs) void run.done();
      if (this.#snapshots.size === 0) this.#onLastSnapshot?.();
    });
    this.#snapshots.add(snapshot);
    const base: MediumReader = {
      get: (table, key) => snapshot.get(table, key),
      scan: (...asked) => this.#readAhead.scan(snapshot, ...asked),
    };
    const rows = this.#view(base, this.overlay?.rows.snapshot());
    return {
      applied: (this.overlay ?? snapshot).applied,
      get: (table, key) => {
        snapshot.assertOpen();
        return rows.get(table, key);
      },
      scan: (...asked) => {
        snapshot.assertOpen();
        rows.scan(...asked);
      },
      readAhead: () => this.#readAhead.settled(snapshot),
      close: () => snapshot.close(),
    };
  }

  get pages(): Pages {
    return this.isClosed ? NO_PAGES : this.tables.pages;
  }

  get runs(): RunUsage {
    return this.runSet.usage;
  }

  get runStatus(): Sizes["runs"] {
    if (this.isClosed) return undefined;
    const { sweep, usesRuns } = this.committer;
    const { count, fileBytes, unsweptRows } = this.runSet.usage;
    return { count, bytes: fileBytes, unsweptRows, debt: sweep?.debt ?? 0, isInUse: usesRuns };
  }

  /** The number of rows in the base. */
  get rows(): number {
    return this.isClosed ? 0 : this.tables.rows;
  }

  /** Disk space that the transaction in progress may still take. */
  get claimedBytes(): number {
    return this.committer.planner.claimedBytes;
  }

  /** How many changes a commit should have at most. Undefined while scattered changes go to runs. */
  get inPlaceRowsMax(): number | undefined {
    return this.isClosed || this.committer.usesRuns ? undefined : this.committer.inPlaceRowsMax;
  }

  /** See {@link Committer.allowRuns}. */
  allowRuns(host: SweepHost): void {
    this.committer.allowRuns(host);
  }

  /** Sweeps for as long as that is due. Never rejects. */
  async sweep(): Promise<void> {
    await this.committer.sweep?.wake();
  }

  /** See {@link Committer.plan}. */
  plan(changes: readonly StateChange[]): Promise<Plan | number> {
    return this.committer.plan(changes);
  }

  /**
   * Adds checksums to some of the records from before there were any. Does nothing when there is no space. Resolves to
   * whether more such records are left.
   */
  async addChecksums(): Promise<boolean> {
    if (this.tables.checksums.all || this.isClosed || !this.#options.hasChecksums()) return false;
    await this.committer.migrate();
    return !this.tables.checksums.all;
  }

  /** Checks every record, some at each step. Throws as a read does when a record is corrupt. */
  checking(): Generator<void, void> {
    return this.#scrubber.steps();
  }

  /**
   * Resolves when the next step of {@link checking} may begin: other scans have read ahead, and on a cold state its
   * rows are prefetched.
   */
  async prefetchCheck(): Promise<void> {
    await this.#readAhead.settled();
    if (this.isCold) await this.#scrubber.prefetch();
  }

  /**
   * Called when another state is active. Only the open snapshots of this state may still be read. The state is closed
   * together with the last of them.
   */
  async retire(): Promise<void> {
    this.isClosed = true;
    this.#stalls.close();
    await this.committer.stop();
    if (this.#snapshots.size > 0) {
      await new Promise<void>((resolve) => {
        this.#onLastSnapshot = resolve;
      });
    }
    await this.close();
  }

  closeSnapshots(): void {
    for (const snapshot of this.#snapshots) snapshot.close();
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await this.committer.stop();
    this.closeSnapshots();
    this.#stalls.close();
    this.#readAhead.close();
    await this.prefetcher.close();
    await this.runSet.close();
    await this.tables.environment.root.close();
  }
}
