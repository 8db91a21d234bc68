/**
 * The medium of this engine: a log in segments, a state in LMDB and a meta record, in one directory.
 * `@rookery/storage` has the rules of order and of failures.
 */

import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import {
  type Expiry,
  GENESIS,
  type KeyRange,
  type LogEntry,
  type LogPosition,
  type MediumSnapshot,
  type Meta,
  type PrefetchOptions,
  type Sizes,
  type StateChange,
  StorageError,
} from "@rookery/storage";
import { type EngineMedium, type EngineOn, type EngineWrite, invariant, StagingError } from "@rookery/storage/internal";
import { FileWatch } from "./directory/file-watch.ts";
import type { Files } from "./directory/files.ts";
import type { Lock } from "./directory/lock.ts";
import type { LogStart, MetaFile } from "./directory/meta.ts";
import { NO_STATE, stateDirectory } from "./directory/state-directories.ts";
import { LogFiles } from "./log/log.ts";
import { isFull, type Recovered } from "./log/recovery.ts";
import type { Logger } from "./logger.ts";
import { warm, warmBytesMax } from "./prefetch/warm.ts";
import type { RunLimits } from "./runs/pacing.ts";
import { floorOf, spaceForRun } from "./space/budget.ts";
import type { SpaceConsumers, SpaceOptions } from "./space/consumers.ts";
import { DiskSpace } from "./space/disk-space.ts";
import { Readers } from "./space/readers.ts";
import type { Plan } from "./state/committer.ts";
import { Compactor } from "./state/compactor.ts";
import { LmdbState, type StateOptions } from "./state/state.ts";
import { type CopyOptions, StateCopy } from "./state/state-copy.ts";
import { StateDraft } from "./state/state-draft.ts";
import type { Visit } from "./state/tables.ts";

/** The least pause between two steps of the background check, in milliseconds. */
const SCRUB_PAUSE_MS = 5;

/** How long a compaction waits for the removal of the old file, in milliseconds. */
const REMOVAL_MS = 5000;

/** A larger installation keeps its pages, since its sender waits while the rows move. */
const REPAGED_BYTES_MAX = 64 << 20;

/** How much of a lost segment the close can save. */
const REST = { entriesMax: Number.POSITIVE_INFINITY, bytesMax: 32 << 20 };

/** The value of `damage` in the meta record for a state that was discarded on purpose. */
export const DISCARDED = "the state was discarded to make space for that of another server";

/** What a start has found and made ready. */
export interface MediumParts extends SpaceOptions {
  readonly directory: string;
  readonly files: Files;
  readonly lock: Lock;
  readonly meta: MetaFile;
  readonly recovered: Recovered;
  readonly logBytesMax: number;
  readonly overlapMs: number;
  readonly runLimits: RunLimits;
  readonly state: LmdbState;
  readonly stateOptions: Omit<StateOptions, "path">;
  readonly stateElsewhere: boolean;
  readonly recovery: EngineMedium["found"]["recovery"] & {};
  readonly logger: Logger | undefined;
  /** The directory is only read. */
  readonly isReadOnly: boolean;
}

export class LmdbMedium implements EngineMedium, SpaceConsumers {
  engine: Pick<EngineOn, "fail" | "log" | "onCompactionDue"> | undefined;
  readonly name: string;
  readonly parallel = true;
  readonly found: EngineMedium["found"];
  readonly log: LogFiles;
  readonly diskSpace: DiskSpace;
  readonly readers: Readers;
  readonly compactor: Compactor;
  /** Undefined for a directory that is only read. */
  readonly fileWatch: FileWatch | undefined;
  readonly #parts: MediumParts;
  readonly #copying: CopyOptions & SpaceOptions;
  readonly #meta: MetaFile;
  #state: LmdbState;
  /** True while the state is lost and no installation has replaced it. */
  #lacksState: boolean;
  /** The commit that the disk budget has admitted, until its write comes. */
  #plan: Plan | undefined;
  /** The state that an installation writes. */
  #draft: StateDraft | undefined;
  /** True from the first rows of an installation until its end. It uses the directory that a compaction would use. */
  #isInstalling = false;
  /** Where the log begins after the installation. */
  #start: LogStart | undefined;
  /** Replaced states that still have open snapshots, or whose directories are being removed. */
  readonly #leaving = new Map<LmdbState, Promise<void>>();
  #scrubTimer: NodeJS.Timeout | undefined;
  #isCorrupt = false;
  #failure: StorageError | undefined;
  #closed = false;

  constructor(parts: MediumParts) {
    const { directory, meta, recovered, state, recovery } = parts;
    this.name = directory;
    this.#parts = parts;
    this.#meta = meta;
    this.#state = state;
    this.#lacksState = recovery.stateLost !== undefined;
    const watched = {
      ...parts,
      hasFailed: () => this.#failure !== undefined,
      onTrimDue: (index: number) => this.#askForTrim(index),
      runs: () => this.#state.runSet.list,
      onLostFileChanged: () => this.diskSpace.lostFileChanged(),
      onCorruption: (error: StorageError) => this.onCorruption(error),
    };
    this.fileWatch = parts.isReadOnly ? undefined : new FileWatch(watched, state.path);
    this.log = new LogFiles(
      {
        ...parts,
        directory: join(directory, "log"),
        bytesMax: parts.logBytesMax,
        identity: () => ({ ...meta.record.meta, nonce: meta.logNonce }),
        // Where overwriting takes new space, a reused file reserves none.
        reusesSegments: !parts.logCopiesOnWrite,
        nextSegmentBytes: (isEssential) => this.diskSpace.nextSegmentBytes(isEssential),
        onSpaceChanged: (bytes) => this.diskSpace.logChanged(bytes),
        onRemovalFailed: (path, error) => this.#reportRemovalFailure(path, error),
        onFailure: (error) => this.engine?.fail(error),
        // mutation: record-newest-segment
        onSegment: (newestSegment) => void meta.write({ newestSegment }).catch((error) => this.engine?.fail(error)),
        repairHost: this.fileWatch,
      },
      recovered,
    );
    this.diskSpace = new DiskSpace(this, parts);
    this.#copying = {
      ...parts,
      hasSpaceFor: (bytes: number) => this.diskSpace.compactions.hasSpaceForCopy(bytes),
      nextPageBytes: () => this.diskSpace.compactions.nextPageBytes(),
    };
    this.readers = new Readers(() => this.#state, this.#copying);
    this.compactor = new Compactor(
      {
        state: () => this.#state,
        nextPath: () => this.#stateDirectory(1),
        isAllowed: () => !this.#isOver && !this.#lacksState && !this.#isInstalling && !this.#isCorrupt,
        activateCopy: () => this.#activateCopy(),
        isUrgent: () => this.diskSpace.space !== "ok",
      },
      this.#copying,
    );
    this.found = {
      meta: meta.record.meta,
      base: this.log.base,
      last: recovered.last,
      applied: state.applied,
      recovery,
    };
  }

  get state(): LmdbState {
    return this.#state;
  }

  get statePath(): string {
    return join(this.#stateDirectory(0), "data.mdb");
  }

  get lostFile(): string | undefined {
    return this.fileWatch?.lostFile;
  }

  /** The directory of the active state (0), or of a later one. */
  #stateDirectory(later: number): string {
    return stateDirectory(this.name, this.#meta.record.state + later);
  }

  // ── Writes ─────────────────────────────────────────────────────────────────────────────────────────────────

  write(write: EngineWrite): Promise<void> {
    switch (write.type) {
      case "append":
        return this.log.append(write.entries, write.checksums, write.commitHint);
      case "truncate":
        return this.log.truncate(write.last);
      case "trim":
        return this.log.removed();
      case "commit":
        return this.#commit(write.applied);
      case "meta":
        return this.#meta.write({ meta: write.meta });
      case "stage":
        return this.#stage(write.rows);
      case "replace":
        return this.#replace(write.position, write.keepsLog);
      case "discard":
        return this.#discard();
    }
  }

  async planCommit(changes: readonly StateChange[]): Promise<number> {
    const plan = await this.#state.plan(changes);
    if (typeof plan === "number") return plan;
    this.#plan = plan;
    return 0;
  }

  async #commit(applied: LogPosition): Promise<void> {
    const plan = this.#plan;
    this.#plan = undefined;
    invariant(plan !== undefined, () => "a commit that was not planned");
    await plan.commit(applied, this.log.offsetAfter(applied.index));
    await this.compactor.follow(plan.placed);
    this.compactor.endCommit();
    this.diskSpace.committed();
  }

  async compact(signal?: AbortSignal): Promise<string | undefined> {
    const rejection = await this.diskSpace.compactions.compact(signal);
    // Removing the old file is part of the disk's work. A snapshot may keep that file for long, though.
    if (rejection === undefined)
      await Promise.race([Promise.all(this.#leaving.values()), sleep(REMOVAL_MS, undefined, { ref: false })]);
    return rejection;
  }

  get commitRowsMax(): number {
    return this.diskSpace.commitRowsMax;
  }

  get wantsCommit(): boolean {
    // mutation: lost-segment-wants-commit
    return this.diskSpace.wantsCommit || this.log.urgentIndex > this.#state.applied.index;
  }

  /**
   * The directory with the next number holds the same state as the active one. Until the meta record names it, a start
   * removes it.
   */
  async #activateCopy(): Promise<void> {
    const number = this.#meta.record.state + 1;
    const next = new LmdbState({ ...this.#parts.stateOptions, path: stateDirectory(this.name, number) });
    try {
      await next.recover();
    } catch (error) {
      await next.close();
      throw error;
    }
    try {
      await this.#meta.write({ state: number });
      this.#switchTo(next, number);
    } catch (error) {
      await next.close().catch(() => {});
      this.engine?.fail(error as Error);
    }
  }

  #switchTo(next: LmdbState, number: number): void {
    const before = this.#state;
    this.#state = next;
    this.fileWatch?.followState(next.path);
    this.#allowRuns();
    this.#leaving.set(before, this.#leave(before, number - 1));
  }

  /** Prepares the runs and the side files, which a directory that is only read does not need. */
  async beginWriting(): Promise<void> {
    if (this.#isOver) return;
    this.#allowRuns();
    const hasSideFiles = await this.log.allowSides();
    if (hasSideFiles && !this.#meta.record.hasSideFiles && !this.#isOver) await this.#meta.write({ hasSideFiles });
    this.diskSpace.measureSoon();
  }

  #allowRuns(): void {
    const state = this.#state;
    state.allowRuns({
      limits: this.#parts.runLimits,
      keptBytes: floorOf(this.#parts),
      // The sweep reads a deleted run through its open file, so draining the runs makes the state complete again.
      runBytesMax: () => (this.lostFile === undefined ? spaceForRun(this.diskSpace.meter.usage, this.#parts) : -1),
      isCompacting: () => this.compactor.isRunning,
      isInPlace: async () => (await this.fileWatch?.isInPlace()) === true,
      onStep: async (changes, dropped) => {
        this.diskSpace.committed();
        // A step may outlast its state. Its rows are outdated then, and a copy is that of a later state.
        // mutation: copy-ignores-replaced-sweep
        if (state === this.#state) await this.compactor.followSweep(changes, dropped);
      },
      onFailure: (error) => this.engine?.fail(error),
    });
  }

  overlaps(entries: readonly LogEntry[]): boolean {
    return this.log.overlaps(entries);
  }

  assertMetaFits(meta: Meta): void {
    this.#meta.assertFits(meta);
  }

  // ── The log ────────────────────────────────────────────────────────────────────────────────────────────────

  readLog(from: number, to: number, bytesMax: number): Promise<readonly LogEntry[]> {
    return this.log.read(from, to, bytesMax);
  }

  positionOf(index: number): LogPosition {
    return this.log.positionOf(index);
  }

  dropTo(index: number): LogPosition {
    return this.log.dropTo(index);
  }

  get logBytesMax(): number {
    return this.#parts.logBytesMax;
  }

  logBytesAfter(index: number): number {
    return this.log.bytesAfter(index);
  }

  surplusUpTo(index: number): number {
    return this.log.surplusUpTo(index);
  }

  #askForTrim(index: number): void {
    const log = this.#isOver ? undefined : this.engine?.log;
    log?.expirePins(index);
    if (log !== undefined && log.surplus > 0 && !this.diskSpace.reclaimer.isStopped) log.onSurplus?.();
  }

  // ── The state ──────────────────────────────────────────────────────────────────────────────────────────────

  get(table: number, key: Uint8Array): Uint8Array | undefined {
    return this.#state.get(table, key);
  }

  scan(table: number, range: KeyRange, values: boolean, visit: Visit): void {
    this.#state.scan(table, range, values, visit);
  }

  get isCold(): boolean {
    return this.#state.isCold;
  }

  prefetch(table: number, range: KeyRange, options: PrefetchOptions): Promise<Uint8Array | undefined> {
    return this.#state.prefetch(table, range, options);
  }

  snapshot(expiry?: Expiry): MediumSnapshot {
    return expiry === undefined ? this.#state.snapshot() : this.readers.open(expiry);
  }

  /**
   * Checks the records that `check` has left, in the background. Corruption that it finds is reported as if a read had
   * found it.
   */
  async scrub(check: Generator<void, void>): Promise<void> {
    try {
      await warm(this.#parts.files, this.statePath, warmBytesMax(), () => !this.#isOver);
      for (let prefetchMs = 0; !this.#isOver; prefetchMs = await this.#state.prefetchCheck()) {
        const beganMs = performance.now();
        if (check.next().done === true) break;
        // The check leaves most of the time of the disk and of the event loop to clients.
        await this.#pause(Math.max(SCRUB_PAUSE_MS, 4 * (prefetchMs + performance.now() - beganMs)));
      }
    } catch (error) {
      if (this.#isOver || this.#isCorrupt) return;
      this.#parts.logger?.warn(
        { code: "STATE_CHECK_FAILED", error },
        "the background integrity check of the state failed",
      );
      if ((error as StorageError).code === "FAILED") this.engine?.fail(error as StorageError);
    }
  }

  /**
   * Called when a record of the state is not what was written. Notes that in the meta record, since the next start
   * might not read the corrupt record and must know of it.
   */
  onCorruption(error: StorageError): void {
    if (this.#isCorrupt || this.#isOver) return;
    this.#isCorrupt = true;
    const note = async (): Promise<void> => this.#meta.write({ damage: error.message });
    void note()
      .catch(() => {})
      .then(() => this.engine?.fail(error));
  }

  // ── Installations ──────────────────────────────────────────────────────────────────────────────────────────

  async discardState(incomingBytes: number): Promise<boolean> {
    if (!this.#parts.stateElsewhere || this.#lacksState) return false;
    if (!(await this.diskSpace.fitsInPlaceOfState(incomingBytes)) || this.#isOver) return false;
    await this.#meta.write({ damage: DISCARDED });
    return true;
  }

  /** A lost state stays for analysis until its space is needed. */
  async removeLostState(): Promise<void> {
    if (this.#lacksState) await this.#removeState(this.#stateDirectory(0));
  }

  async planRestart(position: LogPosition): Promise<boolean> {
    this.#start = await this.log.planRestart(position);
    return this.#start !== undefined;
  }

  /**
   * After the state was lost, the log is intact. Other members rely on it, so it stays if it holds what the new state
   * holds.
   */
  async keepsLog({ index, chain }: LogPosition): Promise<boolean> {
    if (!this.#lacksState) return false;
    const { base, last } = this.log;
    invariant(
      index >= Math.min(base.index + 1, last.index),
      () => `installation of a state up to entry ${index} before a log that begins with ${base.index + 1}`,
    );
    if (index >= last.index) return index === last.index && chain === last.chain;
    const [entry] = await this.log.read(index, index, 1);
    return entry?.chain === chain;
  }

  async #stage(rows: readonly StateChange[]): Promise<void> {
    try {
      this.#draft ??= await this.#newDraft();
      await this.#draft.put(rows);
      const { fileBytes, pageBytes } = this.#draft;
      const wanted = this.diskSpace.compactions.nextPageBytes(fileBytes, this.#draft.rows);
      if (wanted > pageBytes && fileBytes < REPAGED_BYTES_MAX) await this.#repage(this.#draft, wanted);
    } catch (error) {
      // Nothing depends on the draft yet, so only the installation fails.
      const message = `cannot write the state of another member to ${this.name} (${(error as Error).message})`;
      throw new StagingError(new StorageError(isFull(error) ? "FULL" : "UNUSABLE", message, { cause: error }));
    }
  }

  /**
   * The first rows of an installation show that it is large. They move to larger pages now, so that no compaction has
   * to copy all rows later.
   */
  async #repage(draft: StateDraft, pageBytes: number): Promise<void> {
    const { files, stateOptions } = this.#parts;
    const path = this.#stateDirectory(1);
    const aside = this.#stateDirectory(2);
    await draft.finish(files, GENESIS);
    await files.removeFolder(aside);
    let source: LmdbState | undefined;
    let copy: StateCopy | undefined;
    try {
      await files.rename(path, aside);
      source = new LmdbState({ ...stateOptions, path: aside, onCorruption: () => {} });
      copy = new StateCopy(path, { ...this.#copying, nextPageBytes: () => pageBytes });
      while (await copy.step(source));
      this.#draft = await copy.release();
    } catch (error) {
      await copy?.remove();
      throw error;
    } finally {
      await source?.close();
      await this.#removeState(aside);
    }
  }

  async #newDraft(): Promise<StateDraft> {
    const { files, stateOptions } = this.#parts;
    this.#isInstalling = true;
    await this.compactor.stop();
    const path = this.#stateDirectory(1);
    await files.removeFolder(path);
    await files.makeFolder(path);
    const pageBytes = this.diskSpace.compactions.nextPageBytes();
    return new StateDraft(path, stateOptions.tables, pageBytes);
  }

  /**
   * Activates the draft. After a crash at any step, the directory opens with either the old state or the new one. Until
   * the meta record is written, the draft is only a directory that the record does not name. From then on the log
   * begins where the record says, and recovery makes the first segment if it is missing.
   */
  async #replace(position: LogPosition, keepsLog: boolean): Promise<void> {
    const { files, stateOptions } = this.#parts;
    this.#draft ??= await this.#newDraft();
    const number = this.#meta.record.state + 1;
    await this.#draft.finish(files, position);
    this.#draft = undefined;
    await files.syncFolder(this.name);
    const next = new LmdbState({ ...stateOptions, path: stateDirectory(this.name, number) });
    try {
      if (keepsLog) {
        await this.#meta.write({ state: number, damage: undefined });
      } else {
        const start = this.#start as LogStart;
        await this.#meta.write({ state: number, start, damage: undefined });
        await this.log.restart(start, () => this.#meta.write({ start: { ...start, begun: true } }));
      }
    } catch (error) {
      await next.close();
      throw error;
    }
    this.#switchTo(next, number);
    this.#lacksState = false;
    this.#isInstalling = false;
  }

  /** Waits until nothing reads from a replaced state any more. Then removes its directory. */
  async #leave(state: LmdbState, number: number): Promise<void> {
    const wasPlaceholder = this.#lacksState;
    await state.retire();
    if (wasPlaceholder) await this.#removeState(join(this.name, NO_STATE));
    // Any other meta record at that path may still name this state.
    const isInPlace = await this.#meta.isAt(this.#parts.files, join(this.name, "meta")).catch(() => false);
    // mutation: state-of-a-copy-stays
    if (isInPlace) await this.#removeState(stateDirectory(this.name, number));
    this.#leaving.delete(state);
    this.diskSpace.measureSoon();
  }

  async #discard(): Promise<void> {
    if (!this.#isInstalling) return;
    await this.#draft?.close().catch(() => {});
    this.#draft = undefined;
    await this.#removeState(this.#stateDirectory(1));
    this.#isInstalling = false;
  }

  /**
   * Removes the directory of a state that is not active. A failure does no harm: nothing depends on the directory, and
   * the next start tries again.
   */
  async #removeState(path: string): Promise<void> {
    try {
      await this.#parts.files.removeFolder(path);
    } catch (error) {
      this.#reportRemovalFailure(path, error as Error);
    }
  }

  #reportRemovalFailure(path: string, error: Error): void {
    this.#parts.logger?.warn({ code: "FILE_REMOVE_FAILED", error }, `cannot remove the obsolete file ${path}`);
  }

  // ── The end ────────────────────────────────────────────────────────────────────────────────────────────────

  freeBytes(): number {
    return this.diskSpace.freeBytes;
  }

  sizes(): Sizes {
    const { freeBytes, logFreeBytes, meter } = this.diskSpace;
    const { stateBytes } = meter;
    const sizes = {
      stateBytes,
      stateUsedBytes: Math.min(stateBytes, this.#state.pages.usedBytes + this.#state.runs.unsweptBytes || stateBytes),
      logBytes: this.log.bytes,
      compactedRows: this.compactor.copiedRows,
      runs: this.#state.runStatus,
    };
    if (!Number.isFinite(freeBytes)) return sizes;
    return this.#parts.isOneDisk ? { ...sizes, freeBytes } : { ...sizes, freeBytes, logFreeBytes };
  }

  failed(error: StorageError): void {
    this.#failure = error;
    this.log.stop(error);
    // It would wait for the end of a commit that has failed.
    void this.compactor.stop();
    void this.#state.committer.stop();
    this.#parts.logger?.warn({ code: "STORAGE_FAILED", errorCode: error.code }, error.message);
  }

  async close(): Promise<void> {
    this.#closed = true;
    if (this.#scrubTimer) clearTimeout(this.#scrubTimer);
    await this.fileWatch?.stop();
    await this.diskSpace.settled();
    await this.compactor.stop();
    await this.readers.close();
    // After a failure the draft's directory stays: it is unknown which state the durable meta record names. The next
    // start finds out.
    await this.#draft?.close();
    const { applied } = this.#state;
    const readRest = async () => (await this.engine?.log.read(applied.index + 1, REST, true)) ?? [];
    const end = await this.log.close(this.#lacksState ? undefined : { applied, readRest });
    // mutation: check-meta-before-closing
    await this.fileWatch?.checkOwnFiles();
    await this.#state.close();
    for (const state of this.#leaving.keys()) state.closeSnapshots();
    await Promise.all(this.#leaving.values());
    await this.fileWatch?.close();
    // Write the clean-shutdown marker. Only with it may the next start continue in the same segment.
    if (this.#failure === undefined) await this.#meta.write({ clean: end }).catch(() => {});
    await this.#meta.close();
    await this.#parts.lock.release();
  }

  get #isOver(): boolean {
    return this.#closed || this.#failure !== undefined;
  }

  /** Waits between two steps. Never resolves once the engine is closed or has failed. */
  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      if (this.#isOver) return;
      this.#scrubTimer = setTimeout(resolve, ms);
      this.#scrubTimer.unref();
    });
  }
}
