/**
 * Measures the disks and the engine's files, and presents the results as the budget's {@link Usage}. It decides
 * nothing.
 */
import { join } from "node:path";
import { NO_RUNS } from "../runs/run-set.ts";
import type { LmdbState } from "../state/state.ts";
import { NO_PAGES } from "../state/tables.ts";
import { headroomOf, RETAINED_PER_STATE_BYTE, STATE_BYTES_PER_NEW_BYTE, smallSegmentOf, type Usage } from "./budget.ts";
import type { SpaceConsumers, SpaceOptions } from "./consumers.ts";

export class Meter {
  /** The size of the state's files. */
  stateBytes = 0;
  pages = NO_PAGES;
  runs = NO_RUNS;
  /** Bytes of the log's records that the state lacks, and their number at the last measurement. */
  uncommittedBytes = 0;
  measuredBytes = 0;
  /** The free space of the state's disk and of the log's. With one disk, both are the same object. */
  readonly stateDisk = { freeBytes: Number.POSITIVE_INFINITY };
  readonly logDisk: { freeBytes: number };
  readonly #medium: SpaceConsumers;
  readonly #options: SpaceOptions;
  /** The most that free space and the engine's files have added up to since this state's file was opened. */
  #peak: { readonly state: LmdbState; bytes: number } | undefined;
  /** The preallocated space that the log could release for the commit of its records. */
  #coveredBytes = 0;

  constructor(medium: SpaceConsumers, options: SpaceOptions) {
    this.#medium = medium;
    this.#options = options;
    this.logDisk = options.isOneDisk ? this.stateDisk : { freeBytes: Number.POSITIVE_INFINITY };
  }

  get logPath(): string {
    return this.#options.isOneDisk ? this.#medium.name : join(this.#medium.name, "log");
  }

  /** The usage of the state's disk. */
  get usage(): Usage {
    return {
      freeBytes: this.stateDisk.freeBytes,
      reusableBytes: this.#options.copiesOnWrite ? 0 : this.pages.freeBytes,
      // mutation: log-owes-space
      owedBytes: Math.max(0, STATE_BYTES_PER_NEW_BYTE * this.uncommittedBytes - this.#coveredBytes) + this.owedForRuns,
      copyBytes: this.copyBytes,
    };
  }

  /** The usage of the log's disk, without the claim of a commit in progress. */
  get logUsage(): Usage {
    if (this.#options.isOneDisk) return this.usage;
    return { freeBytes: this.logDisk.freeBytes, reusableBytes: 0, owedBytes: 0, copyBytes: 0 };
  }

  get usageForLog(): Usage {
    if (!this.#options.isOneDisk) return this.logUsage;
    return { ...this.usage, freeBytes: this.stateDisk.freeBytes - this.#medium.state.claimedBytes };
  }

  get headroomBytes(): number {
    return headroomOf(this.usage, this.#options);
  }

  get copyBytes(): number {
    // mutation: space-for-retained-extents
    if (!this.#options.retainsExtents) return 0;
    return Math.max(0, RETAINED_PER_STATE_BYTE * (this.pages.usedBytes - this.#medium.compactor.copiedBytes));
  }

  /** The log's preallocated space that the state could have. */
  get releasableBytes(): number {
    return this.#options.isOneDisk ? this.#medium.log.releasableBytes(smallSegmentOf(this.#options)) : 0;
  }

  /** The free space that has gone without a growth of the engine's files. */
  get retainedBytes(): number {
    return (this.#peak?.bytes ?? 0) - this.#accountedBytes;
  }

  /** The free space of the state's disk now, less what the log is about to take of it. */
  freeForState(): Promise<number> {
    return this.#options.isOneDisk ? this.#freeForLog() : this.#options.files.freeBytes(this.#medium.name);
  }

  /** Resolves to false if the file system does not answer. The last results stay then. */
  async measure(): Promise<boolean> {
    const { files, logger } = this.#options;
    const { name, statePath } = this.#medium;
    try {
      // The file is gone while a lost state is being replaced.
      this.stateBytes = (await files.size(statePath).catch(() => 0)) + this.#medium.state.runs.fileBytes;
      this.stateDisk.freeBytes = Math.max(0, await this.freeForState());
      if (!this.#options.isOneDisk) this.logDisk.freeBytes = Math.max(0, await this.#freeForLog());
    } catch (error) {
      logger?.warn({ code: "DISK_SPACE_UNKNOWN", error }, `cannot read the free disk space of ${name}`);
      return false;
    }
    this.#count();
    const { state } = this.#medium;
    // An earlier process may have left as many retained extents as the state has data.
    this.#peak ??= { state, bytes: this.#accountedBytes + this.pages.usedBytes };
    if (this.#peak.state !== state) this.#peak = { state, bytes: 0 };
    this.#peak.bytes = Math.max(this.#peak.bytes, this.#accountedBytes);
    return true;
  }

  /** Counts the growth of the state as used until the next measurement. */
  noteCommit(): void {
    const sizeOf = () => this.pages.usedBytes + this.pages.freeBytes + this.runs.fileBytes;
    const before = sizeOf();
    this.#count();
    this.stateDisk.freeBytes -= Math.max(0, sizeOf() - before);
  }

  get owedForRuns(): number {
    // mutation: runs-owe-space
    return STATE_BYTES_PER_NEW_BYTE * this.runs.unsweptBytes;
  }

  async #freeForLog(): Promise<number> {
    const { log } = this.#medium;
    // Take the larger claim: the log may write or begin a file during the call.
    const claimedBytes = log.usage.claimedBytes;
    return (await this.#options.files.freeBytes(this.logPath)) - Math.max(claimedBytes, log.usage.claimedBytes);
  }

  /** The space of the state's disk that is free, or in the engine's files by their sizes. */
  get #accountedBytes(): number {
    const { log } = this.#medium;
    const logBytes = this.#options.isOneDisk ? log.bytes + log.usage.pool.comingBytes : 0;
    return this.stateDisk.freeBytes + this.stateBytes + logBytes;
  }

  #count(): void {
    const { state, log } = this.#medium;
    this.pages = state.pages;
    this.runs = state.runs;
    this.uncommittedBytes = log.bytesAfter(state.applied.index);
    this.measuredBytes = this.uncommittedBytes;
    this.#coveredBytes = this.releasableBytes;
  }
}
