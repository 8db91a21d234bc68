/**
 * The policy of the disk budget (`budget.ts`): what is admitted, and how the space is classified. `meter.ts` measures,
 * `reclaimer.ts` takes space back before anything is refused, and `compaction-policy.ts` decides on copies.
 *
 * A log on a disk of its own has a budget of its own, with the same reserve. New data is refused when either disk is
 * short.
 */

import { type LogPosition, type Space, type StateChange, StorageError, type Write } from "@rookery/storage";
import type { EngineWrite, SpaceBudget } from "@rookery/storage/internal";
import { INSTALL_BYTES_MAX } from "@rookery/storage/internal";
import type { LogUsage } from "../log/log.ts";
import { recordBytes } from "../log/record.ts";
import { floorOf, headroomOf, segmentFor, smallSegmentOf, spaceForLog, stepOf, takesNewData } from "./budget.ts";
import { PAGE_BYTES } from "./commit-space.ts";
import { CompactionPolicy } from "./compaction-policy.ts";
import type { SpaceConsumers, SpaceOptions } from "./consumers.ts";
import { Meter } from "./meter.ts";
import { Reclaimer } from "./reclaimer.ts";

/** A new directory needs at least this many free bytes. Its log needs more, and asks for that itself. */
export const NEW_DIRECTORY_BYTES_MIN = 1024 * 1024;
/** Each changed row may split a page. Two commits may be waiting, and they should take half of the space at most. */
const PAGES_PER_CHANGED_ROW = 4;
/** A compaction repeats each commit in place on its copy. On a large copy, that is one disk write for each row. */
const WHILE_COMPACTING = { rowsMax: 4096, copiedBytesMin: 128 << 20 };

export class DiskSpace implements SpaceBudget {
  /** As of the last measurement, since the owner asks for each request. */
  commitRowsMax = Number.POSITIVE_INFINITY;
  readonly meter: Meter;
  readonly reclaimer: Reclaimer;
  readonly compactions: CompactionPolicy;
  readonly #medium: SpaceConsumers;
  readonly #options: SpaceOptions;
  #measured: Space = "ok";
  #onChange = (): void => {};
  #timer: NodeJS.Timeout | undefined;
  #polling: Promise<void> | undefined;
  #pollAgain = false;
  #isRegularPoll = false;

  constructor(medium: SpaceConsumers, options: SpaceOptions) {
    this.#medium = medium;
    this.#options = options;
    this.meter = new Meter(medium, options);
    this.reclaimer = new Reclaimer(medium, options, this.meter);
    this.compactions = new CompactionPolicy(medium, options, this);
  }

  get space(): Space {
    // mutation: lost-state-has-no-space
    return this.#medium.lostFile === undefined ? this.#measured : "none";
  }

  get freeBytes(): number {
    return this.meter.stateDisk.freeBytes;
  }

  get logFreeBytes(): number {
    return this.meter.logDisk.freeBytes;
  }

  /** Calls `onChange` when `space` has changed. Returns a function that ends this. */
  watch(onChange: () => void): () => void {
    this.#onChange = onChange;
    return () => {
      this.reclaimer.isStopped = true;
      clearInterval(this.#timer);
    };
  }

  /** Measures for the first time. */
  async begin(): Promise<void> {
    const { copiesOnWrite, logCopiesOnWrite, logger } = this.#options;
    const { log } = this.#medium;
    if (copiesOnWrite || logCopiesOnWrite) {
      const name = copiesOnWrite ? this.#medium.name : this.meter.logPath;
      logger?.warn(
        { code: "COPY_ON_WRITE_DISK", folder: name },
        `${name} is on a copy-on-write file system (btrfs, ZFS), which cannot preallocate the log; writes are rejected earlier, and other programs must not fill the disk`,
      );
    }
    this.measureSoon();
    await this.settled();
    void log.prepare();
  }

  /** Must be the last step of the opening, since a compaction may follow that the owner wants to schedule itself. */
  measureRegularly(): void {
    const { intervalMs } = this.#options;
    if (intervalMs === 0) return;
    this.#timer = setInterval(() => this.measureSoon(true), intervalMs);
    this.#timer.unref();
  }

  /** Resolves when the measurement in progress has ended. */
  async settled(): Promise<void> {
    await this.#polling;
  }

  /** Called when the log has freed `bytes`, or begins to take them (negative). */
  logChanged(bytes: number): void {
    this.meter.logDisk.freeBytes += bytes;
    if (bytes >= 0) this.measureSoon();
  }

  /** Called when a file of the state is lost, and when none is any more. */
  lostFileChanged(): void {
    if (!this.reclaimer.isStopped) this.#onChange();
  }

  /** Called after each commit, and each step of the sweep. */
  committed(): void {
    this.meter.noteCommit();
    this.commitRowsMax = this.#rowsThatFit();
    this.measureSoon();
  }

  get wantsCommit(): boolean {
    const bytes = this.meter.uncommittedBytes;
    const freeBytes = Math.min(this.freeBytes - this.meter.copyBytes, this.logFreeBytes);
    return bytes >= stepOf(this.#options) && 8 * bytes > freeBytes - this.#options.lowBytes;
  }

  #rowsThatFit(): number {
    const { lowBytes, copiesOnWrite } = this.#options;
    const { inPlaceRowsMax } = this.#medium.state;
    // The file grows until it has free pages for three commits. Where it cannot overwrite those in place, that must not
    // use up the reserve.
    const bytes = copiesOnWrite
      ? Math.max(this.meter.headroomBytes, floorOf(this.#options))
      : Math.max(this.freeBytes, lowBytes);
    const pageBytes = inPlaceRowsMax === undefined ? PAGE_BYTES : this.#medium.state.tables.pageBytes;
    const rows = Math.min(inPlaceRowsMax ?? Number.POSITIVE_INFINITY, bytes / (PAGES_PER_CHANGED_ROW * pageBytes));
    const isCopyLarge = this.#medium.compactor.copiedBytes >= WHILE_COMPACTING.copiedBytesMin;
    return isCopyLarge ? Math.min(rows, WHILE_COMPACTING.rowsMax) : rows;
  }

  nextSegmentBytes(isEssential: boolean): number {
    if (!isEssential && this.#logAwaitsState) return 0;
    return segmentFor(this.meter.usageForLog, this.#options, isEssential || this.#medium.log.usage.isOneSegment);
  }

  /**
   * Whether another member's state of `bytes` would fit if this member's were gone. A wrong yes leaves the member
   * without any state.
   */
  async fitsInPlaceOfState(bytes: number): Promise<boolean> {
    if (this.#medium.lostFile !== undefined || !(await this.meter.measure())) return false;
    // The last rows need this much, and the log begins a new segment.
    const spareBytes = this.#spaceToStage(INSTALL_BYTES_MAX) + smallSegmentOf(this.#options);
    // Removing the state frees nothing on a disk that only the log is on.
    if (!this.#options.isOneDisk && this.logFreeBytes < spareBytes) return false;
    return this.freeBytes + this.meter.stateBytes + this.meter.releasableBytes >= bytes + spareBytes;
  }

  get appendableBytes(): number {
    if (this.#medium.lostFile !== undefined) return 0;
    const bytes = Math.max(0, this.#medium.log.usage.preallocatedBytes, this.#growthBytes);
    return this.#options.logCopiesOnWrite
      ? Math.min(bytes, Math.max(0, this.logFreeBytes - floorOf(this.#options)))
      : bytes;
  }

  logRefusal(write: Write): StorageError | undefined {
    const { log, lostFile } = this.#medium;
    // mutation: lost-state-refuses-entries
    if (lostFile !== undefined) return refusalFor(lostFile);
    if (write.type !== "append") {
      const isPossible = expectsSpare(log.usage) || this.nextSegmentBytes(true) > 0;
      return isPossible ? undefined : this.#full("a new segment; nothing was cut", this.meter.logPath);
    }
    let bytes = 0;
    for (const { payload } of write.entries) bytes += recordBytes(payload.length);
    if ((bytes <= log.usage.preallocatedBytes || bytes <= this.#growthBytes) && this.#hasSpaceWithin(bytes)) {
      log.reserve(bytes);
      this.meter.uncommittedBytes += bytes;
      if (this.meter.uncommittedBytes - this.meter.measuredBytes > stepOf(this.#options)) this.measureSoon();
      return undefined;
    }
    log.short = true;
    return this.#full(`${bytes} bytes of log; nothing was written`, this.meter.logPath);
  }

  refusal(write: EngineWrite): StorageError | undefined | Promise<StorageError | undefined> {
    const { lostFile } = this.#medium;
    // An installation would end the engine if the log's files are gone too.
    if (lostFile !== undefined && (write.type === "stage" || write.type === "replace")) return refusalFor(lostFile);
    switch (write.type) {
      case "commit":
        return this.#refusalOfCommit(write.changes);
      case "stage":
        return this.#refusalOfRows(write.rows);
      case "replace":
        return write.keepsLog ? undefined : this.#refusalOfRestart(write.position);
      case "meta":
        this.#medium.assertMetaFits(write.meta);
        return undefined;
      default:
        return undefined;
    }
  }

  /** How many bytes of records new segments can hold, besides those for which space is already reserved. */
  get #growthBytes(): number {
    const { log } = this.#medium;
    if (log.usage.pool.wasRefused && log.usage.pool.leavingBytes === 0) return 0;
    if (this.#logAwaitsState) return 0;
    const before = this.meter.usageForLog;
    const usage = { ...before, freeBytes: before.freeBytes + log.usage.pool.leavingBytes };
    const segment = Math.max(log.usage.pool.comingBytes, segmentFor(usage, this.#options, log.usage.isOneSegment));
    return (
      Math.max(segment - 1, spaceForLog(usage, this.#options) - smallSegmentOf(this.#options)) - log.usage.reservedBytes
    );
  }

  async #refusalOfCommit(changes: readonly StateChange[]): Promise<StorageError | undefined> {
    const { compactor } = this.#medium;
    await compactor.beginCommit();
    try {
      if (await this.reclaimer.beforeCommit(() => this.#medium.planCommit(changes))) return undefined;
    } catch (error) {
      // To free pages, the state may have written something, and that may have failed.
      this.#medium.engine?.fail(error as Error);
      throw error;
    }
    compactor.endCommit();
    return this.#full("a commit; nothing was written");
  }

  async #refusalOfRows(rows: readonly StateChange[]): Promise<StorageError | undefined> {
    let bytes = 0;
    for (const { key, value } of rows) bytes += key.length + (value?.length ?? 0);
    const needed = this.#spaceToStage(bytes);
    // Measure each time: an installation writes so fast that a measurement of a second ago is stale.
    const lack = async () => needed - (await this.meter.freeForState()) + this.#medium.state.claimedBytes;
    const fits = await this.reclaimer.forInstallation(lack);
    return fits ? undefined : this.#full("the state of another member");
  }

  /** The free space without which an installation may not write rows of `bytes`. */
  #spaceToStage(bytes: number): number {
    return Math.max(NEW_DIRECTORY_BYTES_MIN, 2 * bytes) + floorOf(this.#options);
  }

  async #refusalOfRestart(position: LogPosition): Promise<StorageError | undefined> {
    await this.meter.measure();
    return (await this.#medium.planRestart(position))
      ? undefined
      : this.#full("a new segment; nothing was replaced", this.meter.logPath);
  }

  #full(what: string, where = this.#medium.name): StorageError {
    return new StorageError("FULL", `no disk space in ${where} for ${what}. Free some disk space.`);
  }

  /**
   * Whether there is space for records in an existing segment. Always true, unless overwriting zeros takes new space.
   */
  #hasSpaceWithin(bytes: number): boolean {
    if (!this.#options.logCopiesOnWrite) return true;
    if (this.logFreeBytes - bytes < floorOf(this.#options)) return false;
    // Count these bytes as used until the next measurement.
    this.meter.logDisk.freeBytes -= bytes;
    return true;
  }

  /** A log on its own disk stops growing when it is a segment ahead of a state that has no space to follow. */
  get #logAwaitsState(): boolean {
    const { isOneDisk, segmentBytes } = this.#options;
    return !isOneDisk && this.meter.uncommittedBytes > segmentBytes && !takesNewData(this.meter.usage, this.#options);
  }

  /**
   * Measures again, as when something has freed space.
   * @param isRegular - Whether the timer asks. Only then may a compaction begin, so that an engine without the timer
   * only does what it is asked. Unless space is short, the sweep waits too, and so leaves a start's replay alone.
   */
  measureSoon(isRegular = false): void {
    this.#isRegularPoll ||= isRegular;
    if (this.reclaimer.isStopped) return;
    if (this.#polling !== undefined) {
      // The measurement under way may have missed the latest change, so measure again afterwards.
      this.#pollAgain = true;
      return;
    }
    this.#polling = this.#poll().finally(() => {
      this.#polling = undefined;
      if (!this.#pollAgain) return;
      this.#pollAgain = false;
      this.measureSoon();
    });
  }

  async #poll(): Promise<void> {
    const { log, name } = this.#medium;
    if (!(await this.meter.measure())) return;
    log.short =
      headroomOf(this.meter.logUsage, this.#options) < this.#options.segmentBytes || log.usage.pool.wasRefused;
    await this.reclaimer.keepReserve();
    this.commitRowsMax = this.#rowsThatFit();
    const space = this.#classify();
    if (log.usage.pool.spareBytes === 0 && !this.reclaimer.isStopped && this.nextSegmentBytes(false) > 0)
      void log.prepare();
    if (space !== this.#measured) {
      this.#measured = space;
      this.#options.logger?.warn(
        { code: "DISK_SPACE_CHANGED", space, freeBytes: this.freeBytes, logFreeBytes: this.logFreeBytes },
        `disk space in ${name}: ${space}`,
      );
      this.#onChange();
    }
    if (!this.reclaimer.isStopped && (this.#isRegularPoll || space !== "ok")) void this.#medium.state.sweep();
    if (!this.#isRegularPoll || this.reclaimer.isStopped) return;
    this.#isRegularPoll = false;
    await this.compactions.compactIfDue();
  }

  #classify(): Space {
    const { log } = this.#medium;
    const mayGrow = expectsSpare(log.usage) || (!log.usage.pool.wasRefused && this.nextSegmentBytes(false) > 0);
    if (!mayGrow && log.usage.preallocatedBytes < smallSegmentOf(this.#options) / 2) return "none";
    if (!this.#hasSpaceWithin(0)) return "none";
    // mutation: each-disk-has-a-reserve
    const hasSpace = takesNewData(this.meter.usage, this.#options) && takesNewData(this.meter.logUsage, this.#options);
    return mayGrow && hasSpace ? "ok" : "low";
  }
}

function refusalFor(lostFile: string): StorageError {
  return new StorageError("FULL", `another program has deleted or replaced ${lostFile}; nothing was written`);
}

/** Whether the log has a spare, or is preallocating one. */
function expectsSpare({ pool }: LogUsage): boolean {
  return pool.spareBytes + pool.comingBytes > 0;
}
