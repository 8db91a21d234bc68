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
import type { Run } from "../runs/run.ts";
import { MANIFEST_KEY, type Reads, RunSet, type RunUsage } from "../runs/run-set.ts";
import { type RunReads, RunView } from "../runs/run-view.ts";
import { PAGE_BYTES, type TreeShape } from "../space/commit-space.ts";
import { Checksums, withoutChecksum } from "./checksums.ts";
import { Committer, type CommitterOptions, type RunHost } from "./committer.ts";
import {
  APPLIED_KEY,
  CHECKSUMS_KEY,
  decodePosition,
  type Environment,
  LOG_OFFSET_KEY,
  openEnvironment,
} from "./environment.ts";
import { Scrubber } from "./scrubber.ts";
import { type Layout, NO_PAGES, type Pages, Snapshot, Tables, type TablesOptions, type Visit } from "./tables.ts";

/** lmdb's typings leave out `use`, which each further user of a transaction must call. */
type SharedTransaction = Transaction & { use(): void };

export interface StateOptions extends TablesOptions, CommitterOptions {
  readonly files: Files;
  /** Called when a run cannot be read. The read throws the same error. */
  readonly onFailure?: (error: StorageError) => void;
  /** Called when runs can no longer be written. Commits continue in place. */
  readonly onRunsFailing?: (cause: Error) => void;
}

/** A commit that the last run had begun in parts: its changes, and the position that they belong to. */
export interface BegunCommit {
  readonly changes: Iterable<StateChange>;
  readonly applied: LogPosition;
}

export class LmdbState implements MediumReader {
  isClosed = false;
  readonly #options: StateOptions;
  readonly #environment: Environment;
  readonly #tables: Tables;
  readonly #runs: RunSet;
  readonly #committer: Committer;
  readonly #scrubber: Scrubber;
  readonly #prefetcher: Prefetcher;
  readonly #readAhead: ReadAhead;
  readonly #stalls: ReadStalls;
  readonly #runReads: RunReads;
  /** The base as clients read it. */
  readonly #base: MediumReader;
  #applied: LogPosition = GENESIS;
  readonly #snapshots = new Set<Snapshot>();
  #onLastSnapshot: (() => void) | undefined;

  /** A state that an earlier run has used needs {@link recover} or {@link recoverInMemory} before anything else. */
  constructor(options: StateOptions, environment: Environment = openEnvironment(options.path, options.tables, true)) {
    const checksums = options.hasChecksums() ? Checksums.everywhere(options.tables) : Checksums.nowhere(options.tables);
    const tables = new Tables(options, environment, checksums);
    const prefetcher = new Prefetcher(join(options.path, "data.mdb"), tables.pageBytes);
    this.#options = options;
    this.#environment = environment;
    this.#tables = tables;
    this.#prefetcher = prefetcher;
    this.#runs = new RunSet(options.files, options.path, options.onRunsFailing);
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
    const rows: MediumReader = {
      get: (table, key) => this.#before(tables).get(table, key),
      scan: (...asked) => this.#before(tables).scan(...asked),
    };
    const hasSnapshots = () => this.#snapshots.size > 0;
    this.#committer = new Committer(options, { tables, runs: this.#runs, prefetcher, rows, hasSnapshots });
    // The scrubber has no read-ahead: it prefetches in small steps, and so leaves most of a slow disk to clients.
    this.#scrubber = new Scrubber(this, (...asked) => this.#scan(tables, ...asked), options.tables.length);
    this.#load();
  }

  /**
   * Completes a commit that the last run had begun in parts, and opens the runs.
   * @throws {@link StorageError} `CORRUPT`
   */
  async recover(): Promise<void> {
    if (this.#committer.parts.finish(this.#options.path)) this.#load();
    await this.#runs.load(this.#environment.control.get(MANIFEST_KEY));
  }

  /** Like {@link recover}, but leaves the begun commit to the caller. Undefined if there is none. */
  async recoverInMemory(): Promise<BegunCommit | undefined> {
    const parts = this.#committer.parts.noted(this.#options.path);
    const changes: StateChange[] = [];
    let applied = this.#applied;
    let manifest = this.#environment.control.get(MANIFEST_KEY);
    for (const part of parts ?? []) {
      for (const { table, key, value } of part) {
        if (table < this.#options.tables.length)
          changes.push({
            table,
            key,
            value: value && this.#tables.checksums.has(table, key) ? withoutChecksum(key, value) : value,
          });
        else if (key.equals(APPLIED_KEY)) applied = decodePosition(value);
        else if (key.equals(MANIFEST_KEY)) manifest = value;
      }
    }
    await this.#runs.load(manifest);
    return parts && { changes, applied };
  }

  #load(): void {
    const applied = this.#environment.control.get(APPLIED_KEY);
    // Without a stored position, nothing was ever committed.
    if (applied === undefined) return;
    this.#applied = decodePosition(applied);
    this.#tables.checksums = Checksums.decode(this.#options.tables, this.#environment.control.get(CHECKSUMS_KEY));
  }

  get applied(): LogPosition {
    return this.#applied;
  }

  /** Where the log's records after `applied` began at the time of that commit. */
  get logOffset(): LogOffset | undefined {
    const bytes = this.#environment.control.get(LOG_OFFSET_KEY);
    return bytes && (JSON.parse(bytes.toString()) as LogOffset);
  }

  get isCold(): boolean {
    return this.#stalls.isCold;
  }

  async prefetch(table: number, range: KeyRange, options: PrefetchOptions): Promise<Uint8Array | undefined> {
    const { from, to } = range;
    const isOneKey = to.length === from.length + 1 && to.at(-1) === 0 && from.every((byte, at) => byte === to[at]);
    const ofKey = isOneKey && options.withValues === true ? this.#runs.readsForKey(table, from) : undefined;
    if (ofKey !== undefined) {
      await this.#prefetchRuns(ofKey, options);
      return undefined;
    }
    const end = await this.#prefetcher.prefetch(this.#options.tables[table] as string, range, options);
    if (isOneKey || options.withValues !== true) return end;
    const { reads, next } = this.#runs.readsFor(table, { from, to: end ?? to });
    await this.#prefetchRuns(reads, options);
    return next ?? end;
  }

  async #prefetchRuns(reads: Reads, options: PrefetchOptions): Promise<void> {
    const reading = [...reads].map(([run, [from, to]]) => {
      run.use();
      const read = () => run.read(Buffer.allocUnsafe(to - from), from);
      return this.#prefetcher.inSlot(options.isUrgent === true, read).finally(() => run.done());
    });
    await Promise.allSettled(reading);
  }

  get(table: number, key: Uint8Array): Uint8Array | undefined {
    this.#stalls.reads++;
    const beganMs = this.#stalls.isWatching ? this.#stalls.begin() : -1;
    const value = (this.#committer.after?.rows ?? this.#before(this.#base)).get(table, key);
    if (beganMs >= 0) this.#stalls.end(beganMs);
    return value;
  }

  scan(table: number, range: KeyRange, values: boolean, visit: Visit): void {
    this.#scan(this.#base, table, range, values, visit);
  }

  #scan(base: MediumReader, table: number, range: KeyRange, values: boolean, visit: Visit): void {
    const beganMs = this.#stalls.isWatching ? this.#stalls.begin() : -1;
    const { after } = this.#committer;
    if (after !== undefined || this.#runs.list.length === 0) (after?.rows ?? base).scan(table, range, values, visit);
    else this.#runs.gaps.scan(this.#before(base), table, range, values, visit);
    if (beganMs >= 0) this.#stalls.end(beganMs);
  }

  /** Resolves when the scans of the live state have read ahead. */
  readAhead(): Promise<void> {
    return this.#readAhead.settled(this.#tables);
  }

  #before(base: MediumReader, runs: readonly Run[] = this.#runs.list): MediumReader {
    return runs.length === 0 ? base : new RunView(runs, base, this.#runReads);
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
    this.#prefetcher.noteSyncRead(beganMs);
  }

  #readLeaf(table: number, key: Uint8Array): void {
    if (this.#tables.pageBytes > PAGE_BYTES && this.#stalls.mayMiss())
      readLeafSync(this.#tables, this.#prefetcher, table, key);
  }

  snapshot(): MediumSnapshot {
    const pinned = this.#tables.pinned as SharedTransaction | undefined;
    // Each user of a shared transaction must call `use` first, and `done` when it has finished.
    pinned?.use();
    const runs = this.#runs.list;
    // mutation: snapshots-keep-runs
    for (const run of runs) run.use();
    const snapshot = new Snapshot(this.#tables, pinned ?? this.#environment.root.useReadTransaction(), () => {
      this.#snapshots.delete(snapshot);
      this.#readAhead.forget(snapshot);
      for (const run of runs) void run.done();
      if (this.#snapshots.size === 0) this.#onLastSnapshot?.();
    });
    this.#snapshots.add(snapshot);
    const { after } = this.#committer;
    const base: MediumReader = {
      get: (table, key) => snapshot.get(table, key),
      scan: (...asked) => this.#readAhead.scan(snapshot, ...asked),
    };
    const rows = after?.rows.before(this.#before(base, runs)) ?? this.#before(base, runs);
    return {
      applied: (after ?? snapshot).applied,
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

  /** Sizes of the tables' trees. */
  get shapes(): TreeShape[] {
    return this.#tables.shapes;
  }

  get pages(): Pages {
    return this.isClosed ? NO_PAGES : this.#tables.pages;
  }

  get runs(): RunUsage {
    return this.#runs.usage;
  }

  get runStatus(): Sizes["runs"] {
    if (this.isClosed) return undefined;
    const { count, fileBytes, unsweptRows } = this.#runs.usage;
    return { count, bytes: fileBytes, unsweptRows, debt: this.#committer.debt, isInUse: this.#committer.usesRuns };
  }

  /** The size of the pages, and the number of rows in the base. */
  get layout(): Layout {
    const { pageBytes } = this.#tables;
    return { pageBytes, rows: this.isClosed ? 0 : this.#tables.rows };
  }

  /** Disk space that the transaction in progress may still take. */
  get claimedBytes(): number {
    return this.#committer.planner.claimedBytes;
  }

  /** How many changes a commit should have at most. Undefined while scattered changes go to runs. */
  get inPlaceRowsMax(): number | undefined {
    return this.isClosed || this.#committer.usesRuns ? undefined : this.#committer.inPlaceRowsMax;
  }

  /** See {@link Committer.allowRuns}. */
  allowRuns(host: RunHost): void {
    this.#committer.allowRuns(host);
  }

  /** See {@link Committer.sweep}. */
  sweep(): Promise<void> {
    return this.#committer.sweep();
  }

  /** Ends the background work that writes. */
  stopWriting(): Promise<void> {
    return this.#committer.stop();
  }

  /** See {@link Committer.plan}. */
  plan(changes: readonly StateChange[]): Promise<number> {
    return this.#committer.plan(changes);
  }

  /** Makes the changes that were planned. `logOffset` is where the log's records after `applied` begin. */
  async commit(_planned: readonly StateChange[], applied: LogPosition, logOffset: LogOffset): Promise<void> {
    await this.#committer.commit(applied, logOffset);
    this.#applied = applied;
  }

  /**
   * Adds checksums to some of the records from before there were any. Does nothing when there is no space. Resolves to
   * whether more such records are left.
   */
  async addChecksums(): Promise<boolean> {
    if (this.#tables.checksums.all || this.isClosed || !this.#options.hasChecksums()) return false;
    await this.#committer.migrate();
    return !this.#tables.checksums.all;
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
    await this.#committer.stop();
    if (this.#snapshots.size > 0) {
      await new Promise<void>((resolve) => {
        this.#onLastSnapshot = resolve;
      });
    }
    await this.#closeFiles();
  }

  closeSnapshots(): void {
    for (const snapshot of this.#snapshots) snapshot.close();
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await this.#committer.stop();
    this.closeSnapshots();
    this.#stalls.close();
    await this.#closeFiles();
  }

  async #closeFiles(): Promise<void> {
    this.#readAhead.close();
    await this.#prefetcher.close();
    await this.#runs.close();
    await this.#environment.root.close();
  }
}
