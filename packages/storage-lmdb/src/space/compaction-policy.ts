/** Decides when the state is compacted, and how much disk space a copy of it may take. */
import type { Space } from "@rookery/storage";
import { floorOf, stepOf, wantsCompaction, wantsLargePages, wantsNewExtents } from "./budget.ts";
import { LARGE_PAGE_BYTES, LMDB_OVERHEAD_BYTES, PAGE_BYTES } from "./commit-space.ts";
import type { SpaceConsumers, SpaceOptions } from "./consumers.ts";
import type { Meter } from "./meter.ts";
import type { Reclaimer } from "./reclaimer.ts";

/**
 * What a compaction leaves free once new data is refused. Deletes give the file system nothing back, so it may be the
 * only way to take writes again. A commit that needs the space cancels it.
 */
const LAST_BYTES = 128 * 1024;
/** The least time between two compactions, in intervals of measurement: on a disk without headroom, and on others. */
const COMPACTION_PAUSE = { short: 2, usual: 60 };

export interface Budgeted {
  readonly space: Space;
  readonly meter: Meter;
  readonly reclaimer: Reclaimer;
}

export class CompactionPolicy {
  readonly #medium: SpaceConsumers;
  readonly #options: SpaceOptions;
  readonly #disk: Budgeted;

  constructor(medium: SpaceConsumers, options: SpaceOptions, disk: Budgeted) {
    this.#medium = medium;
    this.#options = options;
    this.#disk = disk;
  }

  /** Whether a copy of the state may take `bytes` more. It frees more than it takes, so it may use the reserve. */
  async hasSpaceForCopy(bytes: number): Promise<boolean> {
    const { state, compactor } = this.#medium;
    const { meter } = this.#disk;
    const left = (await meter.freeForState()) - state.claimedBytes - bytes;
    if (left >= LMDB_OVERHEAD_BYTES + stepOf(this.#options)) return true;
    // mutation: copy-takes-last-space
    if (this.#disk.space === "ok" || !compactor.isRunning || state.claimedBytes > 0 || left < LAST_BYTES) return false;
    // The log must not count on this space until the next measurement.
    meter.stateDisk.freeBytes = left;
    return true;
  }

  /** The size of the pages for a state of this size. By default it is like the present one. */
  nextPageBytes(usedBytes = this.#disk.meter.pages.usedBytes, rows = this.#medium.state.rows): number {
    const { usage } = this.#disk.meter;
    return wantsLargePages(usedBytes, rows, usage, this.#options) ? LARGE_PAGE_BYTES : PAGE_BYTES;
  }

  async compactIfDue(): Promise<void> {
    const { compactor, engine } = this.#medium;
    const { pages, usage, headroomBytes, retainedBytes } = this.#disk.meter;
    const pauseMs = this.#options.intervalMs * COMPACTION_PAUSE[headroomBytes < 0 ? "short" : "usual"];
    if (compactor.isRunning || performance.now() - compactor.endedMs < pauseMs) return;
    const isWanted =
      wantsCompaction(pages.usedBytes, pages.freeBytes, usage, this.#options) ||
      wantsNewExtents(retainedBytes, usage, this.#options) ||
      this.nextPageBytes() > this.#medium.state.tables.pageBytes;
    if (!isWanted || !(await this.#hasSpaceToCompact())) return;
    if (engine?.onCompactionDue === undefined) void compactor.compact();
    else engine.onCompactionDue();
  }

  /** Compacts on request. Resolves to why that could not be done, if it could not. */
  async compact(signal?: AbortSignal): Promise<string | undefined> {
    const { compactor } = this.#medium;
    const { meter } = this.#disk;
    await meter.measure();
    if (!compactor.isRunning && !(await this.#hasSpaceToCompact()))
      return `there is not enough disk space for a copy of ${meter.pages.usedBytes} bytes`;
    if (signal?.aborted) return "the compaction was cancelled";
    const cancel = () => void compactor.stop();
    signal?.addEventListener("abort", cancel);
    const rejection = await compactor.compact().finally(() => signal?.removeEventListener("abort", cancel));
    await meter.measure();
    return rejection;
  }

  async #hasSpaceToCompact(): Promise<boolean> {
    const { meter, reclaimer, space } = this.#disk;
    // While new data is taken, the copy must not be what stops it.
    const keptBytes = (space === "ok" ? floorOf(this.#options) : LMDB_OVERHEAD_BYTES) + 2 * stepOf(this.#options);
    const lack = (bytes: number) => meter.pages.usedBytes + bytes - meter.stateDisk.freeBytes;
    if (await reclaimer.forCompaction(() => lack(keptBytes + meter.usage.owedBytes))) return true;
    return this.#disk.space !== "ok" && reclaimer.forCompaction(() => lack(LAST_BYTES));
  }
}
