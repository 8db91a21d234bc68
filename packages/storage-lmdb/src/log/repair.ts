/**
 * Notices files of an open log that another program has deleted, replaced or truncated.
 *
 * **Rule**: every path must lead to the file that the log means: the same inode, and at least its size. If one does
 * not, the log goes on in new files. A segment is then lost: the state must take its entries at once, and the log is
 * trimmed behind it. What changes during one check is found by the next.
 */
import { type Files, leadsTo, unlessMissing, withFile } from "../directory/files.ts";
import type { LogReader } from "./log-reader.ts";
import type { LogWriter } from "./log-writer.ts";
import { PADDING_BYTES_MAX } from "./record.ts";
import { readSegmentHeader, type Segment } from "./segment.ts";
import type { SegmentPool } from "./segment-pool.ts";

/** What a repair needs from the engine. */
export interface RepairHost {
  /** False if the data directory was moved, emptied or replaced, or if another server's log has the log's path. */
  isInPlace(): Promise<boolean>;
  remakeDirectory(): Promise<void>;
  /** Called when a file is made again, and nothing was lost. */
  onRepaired(path: string): void;
  /** Called once, and only for the newest lost segment: the trim behind it covers the older ones. */
  onLost(path: string): void;
  /** Called when a file is not the one that the log means, and nothing may be repaired. */
  onMisplaced(path: string): void;
  /** Called after each check while the log has a lost segment, which ends with entry `index`. */
  onTrimDue(index: number): void;
}

interface Parts {
  readonly files: Files;
  readonly directory: string;
  /** Oldest first. The log changes this list in place. */
  readonly segments: readonly Segment[];
  readonly pool: SegmentPool;
  readonly writer: LogWriter;
  readonly reader: LogReader;
}

export class LogRepair {
  readonly #log: Parts;
  readonly #host: RepairHost;
  /** The newest lost segment. It counts while it is in the log. */
  #lost: Segment | undefined;
  /** The sequence number of the segment that was active at the last check. */
  #checkedSequence = 0;

  constructor(log: Parts, host: RepairHost) {
    this.#log = log;
    this.#host = host;
  }

  /** The last entry of the newest lost segment, or 0. */
  get lostIndex(): number {
    return this.#lost !== undefined && this.#log.segments.includes(this.#lost) ? this.#lost.endIndex : 0;
  }

  /** It must not overlap another check, a truncation or a restart. `isLast`: no write follows. */
  async check(isLast: boolean): Promise<void> {
    const { files, segments, pool, writer, reader } = this.#log;
    const { spare } = pool;
    const active = segments.at(-1) as Segment;
    const isFull = writer.offset + PADDING_BYTES_MAX >= active.size;
    let lost: Segment | undefined;
    for (const segment of segments.slice(segments.indexOf(this.#lost as Segment) + 1)) {
      const isFinished = segment.header.sequence >= this.#checkedSequence && (segment !== active || isLast || isFull);
      if (!(await this.#isIntact(segment, isFinished))) lost = segment;
    }
    let side: string | undefined;
    for (const file of writer.sideFiles) {
      if (!(await leadsTo(files, file))) side = file.path;
    }
    const isSpareGone = spare !== undefined && !(await leadsTo(files, spare));
    const isBroken = lost !== undefined || side !== undefined || isSpareGone || this.#lost === active;
    if (isBroken && !(await this.mayRepair())) return this.#host.onMisplaced(this.#log.directory);
    this.#checkedSequence = active.header.sequence;
    // mutation: notice-lost-segment
    if (lost !== undefined) this.lose(lost);
    if (isSpareGone) await pool.discard(spare);
    if (side !== undefined || this.#lost === active) await writer.whileIdle(() => this.#leaveOpenFiles(side));
    if (isBroken) pool.refill();
    // mutation: remake-side-files
    if (side !== undefined) await writer.openSides();
    if (this.lostIndex > 0) this.#host.onTrimDue(this.lostIndex);
    await reader.release(segments);
  }

  /** Whether the file of a segment that a read has failed on is not the one that the log means. */
  async isBroken(segment: Segment): Promise<boolean> {
    return !(await this.#isIntact(segment, true));
  }

  /** Does nothing if a trim has removed the segment meanwhile, or if a newer one is lost. */
  lose(segment: Segment): void {
    const { segments } = this.#log;
    if (segments.indexOf(segment) <= segments.indexOf(this.#lost as Segment)) return;
    this.#lost = segment;
    this.#host.onLost(segment.path);
  }

  /** Makes the log's directory again if it was deleted. One that was moved or unmounted still has the files. */
  async mayRepair(): Promise<boolean> {
    const { files, directory, writer } = this.#log;
    // mutation: repair-only-in-place
    if (!(await this.#host.isInPlace())) return false;
    if ((await unlessMissing(files.list(directory))) !== undefined) return true;
    if ((await writer.activeFile.linkCount?.().catch(() => undefined)) !== 0) return false;
    // If this fails, the state must still take the entries.
    await this.#host.remakeDirectory().catch(() => {});
    return true;
  }

  /** @param readsHeader - A file that was emptied has its size again once a write has reached its end. */
  async #isIntact(segment: Segment, readsHeader: boolean): Promise<boolean> {
    const { files } = this.#log;
    if (!(await leadsTo(files, segment))) return false;
    // mutation: notice-refilled-segment
    if (!readsHeader) return true;
    return (await unlessMissing(withFile(files, segment.path, readSegmentHeader)))?.header !== undefined;
  }

  async #leaveOpenFiles(side: string | undefined): Promise<void> {
    const { segments, pool, writer, reader } = this.#log;
    const active = segments.at(-1) as Segment;
    if (active === this.#lost) {
      // Even if no next segment can be made now, this one takes no further record.
      // mutation: vanished-segment-is-full
      active.size = writer.offset;
      // mutation: leave-lost-segment
      if (await pool.ensureSpare()) await writer.seal(0, (file) => reader.keep(active, file));
    }
    if (side === undefined) return;
    await writer.closeSides();
    this.#host.onRepaired(side);
  }
}
