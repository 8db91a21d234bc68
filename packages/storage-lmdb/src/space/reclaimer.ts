/**
 * Takes back the disk space that can be spared, before anything is refused: entries that the state holds, a
 * compaction's copy, the log's preallocated space, and what slow readers hold.
 */
import { floorOf, headroomOf, retainableLogBytes, smallSegmentOf, stepOf, wantsNewSegment } from "./budget.ts";
import type { SpaceConsumers, SpaceOptions } from "./consumers.ts";
import type { Meter } from "./meter.ts";

/** The bytes that are missing now. */
type LackOf = () => number | Promise<number>;

/** Each method that takes a {@link LackOf} resolves to whether nothing is missing any more. */
export class Reclaimer {
  /** Once the engine closes, its owner and its readers get no more calls. */
  isStopped = false;
  readonly #medium: SpaceConsumers;
  readonly #options: SpaceOptions;
  readonly #meter: Meter;

  constructor(medium: SpaceConsumers, options: SpaceOptions, meter: Meter) {
    this.#medium = medium;
    this.#options = options;
    this.#meter = meter;
  }

  beforeCommit(lackOf: LackOf): Promise<boolean> {
    return reclaim(lackOf, [
      () => this.#trimLogForState(),
      () => this.#medium.compactor.stop(),
      (lack) => this.#release(lack),
      () => this.#expireReaders(),
      (lack) => this.#release(lack),
    ]);
  }

  duringCommit(lackOf: LackOf): Promise<boolean> {
    // mutation: release-during-commit
    return reclaim(lackOf, [() => this.#expireReaders(), (lack) => this.#release(lack)]);
  }

  forInstallation(lackOf: LackOf): Promise<boolean> {
    return reclaim(lackOf, [
      () => this.#medium.removeLostState(),
      () => this.#trimLogForState(),
      () => this.#expireReaders(),
      (lack) => this.#release(lack),
    ]);
  }

  forCompaction(lackOf: LackOf): Promise<boolean> {
    return reclaim(lackOf, [(lack) => this.#release(lack)]);
  }

  /** Holds slow readers to their budget, before the state writes at most `bytes` of pages. */
  async enforceReaders(bytes: number): Promise<void> {
    const { readers } = this.#medium;
    const meter = this.#meter;
    if (readers.isEmpty) return;
    readers.beforeCommit(bytes);
    await meter.measure();
    if (meter.headroomBytes - bytes < this.#readersHeadroom) await this.#trimLogForState();
    readers.enforce(meter.headroomBytes - bytes);
  }

  /** Follows each measurement, so that new data is refused only when nothing can be spared. */
  async keepReserve(): Promise<void> {
    const { log, readers, engine } = this.#medium;
    const meter = this.#meter;
    this.#limitLog();
    if (log.short) await this.#trimLog();
    const pinned = log.sealedUpTo(this.#medium.state.applied.index);
    if (headroomOf(meter.logUsage, this.#options) < 0 && pinned.bytes > 0) {
      // mutation: pins-expire
      engine?.log.expirePins(pinned.index);
      await this.#trimLog();
    }
    if (meter.headroomBytes < 0 && !this.isStopped) readers.enforce(meter.headroomBytes);
    if (log.usage.pool.spareBytes > 0 && wantsNewSegment(log.usage.active, meter.logUsage, this.#options))
      await log.endActiveSegment();
    // Deletes have freed pages, and only the file system's own share of the reserve is missing, and what the sweep
    // waits for.
    const { freeBytes, reusableBytes, owedBytes } = meter.usage;
    const lack = floorOf(this.#options) + owedBytes - freeBytes;
    const isCommitted = owedBytes === meter.owedForRuns;
    if (lack > 0 && isCommitted && meter.headroomBytes + reusableBytes >= 0) await this.#release(lack);
  }

  /** With less headroom, the entries that the state holds are much beside it, and go before a reader does. */
  get #readersHeadroom(): number {
    const { stateBytes, pages } = this.#meter;
    return Math.min(stateBytes + pages.usedBytes, 2 * this.#medium.log.bytes);
  }

  /** The log leaves space for a compaction and for a backup. Its owner trims the excess after its next commit. */
  #limitLog(): void {
    const { log } = this.#medium;
    const { pages, logUsage } = this.#meter;
    const copyBytes = this.#options.isOneDisk ? Math.max(pages.usedBytes, this.#readersHeadroom) : 0;
    // mutation: log-leaves-space
    log.retainableBytes = retainableLogBytes(log.bytes - log.usage.pool.spareBytes, copyBytes, logUsage, this.#options);
  }

  /** Has the log's owner trim every entry that the state holds. */
  async #trimLog(): Promise<void> {
    const { log, engine } = this.#medium;
    log.short = true;
    if (!this.isStopped && engine?.log.onSurplus !== undefined && engine.log.surplus > 0) engine.log.onSurplus();
    await log.removed().catch(() => {});
    await this.#meter.measure();
  }

  async #trimLogForState(): Promise<void> {
    if (this.#options.isOneDisk) await this.#trimLog();
  }

  async #expireReaders(): Promise<void> {
    const { readers, state, log, engine } = this.#medium;
    readers.expireAll();
    if (!this.#options.isOneDisk) return;
    engine?.log.expirePins(log.sealedUpTo(state.applied.index).index);
    await this.#trimLog();
  }

  /**
   * The log's preallocated space is the last reserve. It is released only if that helps, and no more of it than is
   * needed.
   */
  async #release(bytes: number): Promise<void> {
    // mutation: log-releases-space
    if (bytes > this.#meter.releasableBytes) return;
    await this.#medium.log.release(bytes + stepOf(this.#options) / 4, smallSegmentOf(this.#options));
  }
}

/** Tries one remedy after the other until no space is missing. */
async function reclaim(lackOf: LackOf, remedies: readonly ((lack: number) => Promise<void>)[]): Promise<boolean> {
  let lack = await lackOf();
  for (const remedy of remedies) {
    if (lack <= 0) break;
    await remedy(lack);
    lack = await lackOf();
  }
  return lack <= 0;
}
