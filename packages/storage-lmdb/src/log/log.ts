/**
 * The files of the transaction log: segments that are filled with zeros in advance, or reused. This file owns the list
 * of segments, and joins the writer, the reader and the pool of preallocated files.
 *
 * `LogOn` of `@rookery/storage` stands in front of it. That checks entries, and knows what is durable. It asks for one
 * change at a time, except for appends that {@link LogFiles.overlaps} allows.
 */
import type { LogEntry, LogPosition } from "@rookery/storage";
import { checksumOf, positionOf } from "@rookery/storage/internal";
import type { CleanEnd, LogStart } from "../directory/meta.ts";
import type { SegmentFill } from "../space/budget.ts";
import { LogReader } from "./log-reader.ts";
import { LogWriter, type WriterOptions } from "./log-writer.ts";
import { SEGMENT_HEADER_BYTES } from "./record.ts";
import { type LogOffset, missingOf, type Recovered } from "./recovery.ts";
import { LogRepair, type RepairHost } from "./repair.ts";
import { markFor, type Segment } from "./segment.ts";
import { type PoolOptions, type PoolOwner, type PoolUsage, SegmentPool } from "./segment-pool.ts";

/** Segments are shortened by whole blocks. */
const BLOCK_BYTES = 4096;

export interface LogOptions extends PoolOptions, WriterOptions {
  /** When the segments exceed this many bytes, the oldest ones are {@link LogFiles.surplusUpTo}. */
  readonly bytesMax: number;
  /** Without it, only a spare that has vanished is replaced. */
  readonly repairHost?: RepairHost | undefined;
}

/** What the disk budget knows of the log. */
export interface LogUsage {
  readonly pool: PoolUsage;
  readonly active: SegmentFill;
  /** Bytes of records that have reserved space and are not written yet. */
  readonly reservedBytes: number;
  /** Bytes of further records that fit into existing files. Negative if the reserved ones do not. */
  readonly preallocatedBytes: number;
  /**
   * Disk space that the log is about to take: for files that are being created, and for reserved records that fit into
   * none.
   */
  readonly claimedBytes: number;
  /** Whether the log has no segment that a commit would let it remove. */
  readonly isOneSegment: boolean;
}

/** The state, after its last commit. */
interface FinalState {
  readonly applied: LogPosition;
  /** The entries behind `applied`, or the first of them. The newest are still in memory. */
  readRest(): Promise<readonly LogEntry[]>;
}

/** The zeros at the end of a segment that no record is going to need. */
interface UnusedSpace {
  readonly file: { readonly path: string; size: number };
  readonly bytes: number;
}

export class LogFiles {
  readonly #options: LogOptions;
  /** Oldest first. The writer adds to this list. */
  readonly #segments: Segment[];
  readonly #pool: SegmentPool;
  readonly #writer: LogWriter;
  readonly #reader: LogReader;
  readonly #repair: LogRepair | undefined;
  /** The last of the operations that must not overlap: checks, truncations, restarts and the end. */
  #upkeep: Promise<unknown> | undefined;
  #allowsSides = false;
  /** True from the plan of a restart until the restart. */
  #isRestarting = false;
  #isClosed = false;

  constructor(options: LogOptions, recovered: Recovered) {
    const { files, repairHost } = options;
    const onFailure = (error: Error): void => {
      this.stop(error);
      options.onFailure(error);
    };
    const owner: PoolOwner = {
      activeShare: () => this.#writer.offset / this.#activeSegment().size,
      isRead: (segment) => this.#reader.isReading(segment),
      hasFailed: () => this.#writer.failure !== undefined,
      mayReplace: async () => this.#repair?.mayRepair() ?? true,
      onSpareVanished: (path) => repairHost?.onRepaired(path),
      // Side files that found no space are tried again with each spare.
      onSpare: () => void (this.#allowsSides && this.#writer.openSides()),
      onFailure,
    };
    this.#options = options;
    this.#segments = recovered.segments;
    this.#pool = new SegmentPool(options, owner, recovered);
    this.#writer = new LogWriter({ ...options, onFailure }, this.#pool, recovered);
    this.#reader = new LogReader(files, this.#segments);
    const parts = { segments: this.#segments, pool: this.#pool, writer: this.#writer, reader: this.#reader };
    this.#repair = repairHost && new LogRepair({ ...options, ...parts }, repairHost);
  }

  /** The position before the oldest entry. */
  get base(): LogPosition {
    return (this.#segments[0] as Segment).header.previous;
  }

  /** The position of the newest entry that the segments hold. */
  get last(): LogPosition {
    return this.#writer.last;
  }

  // ── Writes ─────────────────────────────────────────────────────────────────────────────────────────────────

  /** Writes entries behind the last one. `checksums` has the CRC-32 of each payload. */
  append(entries: readonly LogEntry[], checksums: readonly number[], commitHint: number): Promise<void> {
    return this.#writer.append(entries, checksums, commitHint);
  }

  /** Whether a write of these entries would begin at once, though others are in progress. */
  overlaps(entries: readonly LogEntry[]): boolean {
    return this.#writer.overlaps(entries);
  }

  /** Lets appends go to side files from now on. Resolves to whether they are open. */
  async allowSides(): Promise<boolean> {
    this.#allowsSides = true;
    await this.#writer.openSides();
    return this.#writer.sideFiles.length > 0;
  }

  /** Applies the rule of `repair.ts`. Never rejects: a failed check is repeated by the next. */
  checkFiles(isLast = false): Promise<void> {
    return this.#inTurn(async () => {
      if (this.#isClosed || this.#isRestarting || this.#writer.failure) return;
      this.#isClosed = isLast;
      await this.#repair?.check(isLast).catch(() => {});
      // No trim reaches a lost segment without entries at the log's beginning.
      // mutation: drop-empty-lost-segment
      if (this.#isSealed(0) && this.#segments[0]?.endIndex === this.base.index) this.dropTo(this.base.index);
    });
  }

  /** The last entry of the newest lost segment, or 0. Entries up to it are surplus. */
  get lostIndex(): number {
    return this.#repair?.lostIndex ?? 0;
  }

  /**
   * The state should take the entries up to this index without delay, or 0. They are lost, or a spare needs the space
   * or the inode of their segments.
   */
  get urgentIndex(): number {
    // mutation: refused-spare-wants-commit
    return this.#pool.wasRefused
      ? Math.max(this.lostIndex, this.#activeSegment().header.previous.index)
      : this.lostIndex;
  }

  /** Runs `work` at once, or after the work of earlier calls. */
  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const turn = this.#upkeep === undefined ? work() : this.#upkeep.then(work, work);
    const end = (): void => {
      if (this.#upkeep === turn) this.#upkeep = undefined;
    };
    this.#upkeep = turn;
    turn.then(end, end);
    return turn;
  }

  /** Forgets every entry behind `cut`, and begins a new generation. */
  truncate(cut: LogPosition): Promise<void> {
    return this.#inTurn(() => this.#truncate(cut));
  }

  async #truncate(cut: LogPosition, coming: readonly LogEntry[] = []): Promise<void> {
    // mutation: settle-before-truncation
    await this.#writer.settle();
    await this.#writer.beginGeneration(cut, coming);
    // The newer generation counts, so the segments that it replaced may go.
    const gone: string[] = [];
    while (this.#segments.length > 1 && (this.#segments.at(-2) as Segment).header.previous.index >= cut.index) {
      gone.push((this.#segments.splice(-2, 1)[0] as Segment).path);
    }
    const kept = this.#segments.at(-2);
    if (kept) kept.endIndex = cut.index;
    const { files, directory } = this.#options;
    for (const path of gone) await files.remove(path);
    if (gone.length > 0) await files.syncFolder(directory);
  }

  /**
   * Takes the segments out of the log whose entries are all at or below `index`, and begins to remove their files. The
   * last segment always stays. Returns the position before the oldest entry that is left.
   */
  dropTo(index: number): LogPosition {
    // Remove the oldest segments first, so that a crash leaves no gap in the log.
    const gone: Segment[] = [];
    while (this.#segments.length > 1 && (this.#segments[0] as Segment).endIndex <= index && this.#isSealed(0)) {
      gone.push(this.#segments.shift() as Segment);
    }
    this.#pool.remove(gone);
    return this.base;
  }

  /**
   * Resolves when all files are removed that are no longer part of the log. If space is short, theirs is free by then.
   */
  async removed(): Promise<void> {
    await this.#pool.removed();
    if (this.#writer.failure) throw this.#writer.failure;
  }

  /**
   * Plans an empty log that begins at `position`, for {@link restart}. Undefined when there is no space for its first
   * segment.
   */
  planRestart(position: LogPosition): Promise<LogStart | undefined> {
    return this.#inTurn(() => this.#planRestart(position));
  }

  async #planRestart(position: LogPosition): Promise<LogStart | undefined> {
    await this.#writer.settle();
    const hasSpare = await this.#pool.ensureSpare();
    if (this.#writer.failure) throw this.#writer.failure;
    if (!hasSpare) return undefined;
    const { sequence, generation } = this.#activeSegment().header;
    // A segment that a repair began now would take this sequence number, and count as part of the new log.
    this.#isRestarting = true;
    return { sequence: sequence + 1, generation: generation + 1, position, begun: false };
  }

  /** Writes the first segment of an empty log. Calls `onDurable` when that is durable. Then the log is the new one. */
  restart(start: LogStart, onDurable: () => Promise<void>): Promise<void> {
    return this.#inTurn(() => {
      this.#isRestarting = false;
      return this.#writer.restart(start, onDurable);
    });
  }

  /** Begins no further write. Appends that wait are rejected. */
  stop(error: Error): void {
    this.#writer.stop(error);
  }

  /**
   * Closes the files. Resolves to where the log ends, which counts only if nothing has failed. No change may be in
   * progress.
   */
  async close(state?: FinalState): Promise<CleanEnd> {
    const writer = this.#writer;
    this.#pool.stop();
    await this.#inTurn(() => writer.settle().catch(() => {}));
    // mutation: check-before-closing
    await this.checkFiles(true);
    this.#isClosed = true;
    // mutation: trim-before-closing
    if (state && this.lostIndex > 0 && !writer.failure) await this.#dropLost(state).catch(this.#options.onFailure);
    await this.#pool.idle();
    await this.#reader.release([]);
    await writer.close();
    return { sequence: this.#activeSegment().header.sequence, last: writer.last, offset: writer.offset };
  }

  /**
   * No commit follows the close. So lost entries that the state lacks are appended again, if they can still be read.
   */
  async #dropLost({ applied, readRest }: FinalState): Promise<void> {
    const { lostIndex } = this;
    const rest = lostIndex > applied.index ? await readRest().catch(() => []) : [];
    // mutation: carry-entries-at-close
    if (rest.at(-1)?.index === this.last.index && (await this.#pool.ensureSpare())) {
      await this.#truncate(applied, rest);
      const checksums = rest.map(({ payload }) => checksumOf(payload));
      await this.append(rest, checksums, 0);
    }
    this.dropTo(Math.min(lostIndex, applied.index));
  }

  // ── Reads ──────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Reads entries from `from` on. Stops at `to`, at the end of a segment, or when it has `bytesMax` bytes, but reads at
   * least one.
   */
  async read(from: number, to: number, bytesMax: number): Promise<readonly LogEntry[]> {
    const first = this.last.index + 1;
    if (from >= first) return this.#writer.pending.entries.slice(from - first, to - first + 1);
    const segment = this.#reader.segmentOf(from);
    try {
      return await this.#reader.read(segment, from, to, bytesMax);
    } catch (error) {
      // The next segment may have vanished while the log was closed.
      if (missingOf(error) !== undefined) this.#repair?.lose(segment);
      // mutation: lost-entries-are-trimmed
      const isLost = from <= this.lostIndex || (await this.#repair?.isBroken(segment).catch(() => false));
      if (isLost) await this.checkFiles();
      else if (this.#segments.includes(segment)) throw error;
      // Lost entries count as trimmed, so that a follower gets a snapshot instead.
      throw new RangeError(`log entry ${from} was trimmed, or lost with its segment in ${this.#options.directory}`);
    }
  }

  /** The position of an existing entry. */
  positionOf(index: number): LogPosition {
    const pending = this.#writer.pending.entries[index - this.last.index - 1];
    return pending === undefined ? this.#reader.positionOf(index) : positionOf(pending);
  }

  /**
   * An offset at or before the record after `index`. The next recovery may begin to read there. `index` must be
   * durable.
   */
  offsetAfter(index: number): LogOffset {
    const segment = this.#reader.segmentOf(index + 1);
    return { sequence: segment.header.sequence, ...markFor(segment, index + 1) };
  }

  // ── Disk space ─────────────────────────────────────────────────────────────────────────────────────────────

  /** A limit like `bytesMax`, which follows the disk's free space. The lower one counts. */
  retainableBytes = Number.POSITIVE_INFINITY;

  /** True while the disk is short of space. Every entry that the state holds is surplus then. */
  get short(): boolean {
    return this.#pool.isUrgent;
  }

  set short(isShort: boolean) {
    this.#pool.isUrgent = isShort;
  }

  /** Size of all files, including the spare and those that wait to be reused. */
  get bytes(): number {
    return this.#segmentBytes() + (this.#pool.spare?.size ?? 0) + this.#pool.reusableBytes;
  }

  #segmentBytes(): number {
    return this.#segments.reduce((sum, { size }) => sum + size, 0);
  }

  get usage(): LogUsage {
    const { offset, reservedBytes } = this.#writer;
    const pool = this.#pool.usage;
    const active = { recordBytes: offset, unusedBytes: this.#activeSegment().size - offset };
    const preallocatedBytes = Math.max(active.unusedBytes, pool.spareBytes - SEGMENT_HEADER_BYTES) - reservedBytes;
    const claimedBytes = Math.max(pool.unwrittenBytes, -preallocatedBytes);
    return { pool, active, reservedBytes, preallocatedBytes, claimedBytes, isOneSegment: this.#segments.length === 1 };
  }

  /** Counts records as taken from now until they are written. */
  reserve(bytes: number): void {
    this.#writer.reservedBytes += bytes;
  }

  /** Preallocates a spare, if there is none and the disk has space. Never rejects. */
  prepare(isEssential = false): Promise<void> {
    return this.#pool.prepare(isEssential);
  }

  /** Bytes of the records behind `index`, rounded to an entry of the segment's sparse index. */
  bytesAfter(index: number): number {
    const { reservedBytes, offset, last } = this.#writer;
    if (index >= last.index) return reservedBytes;
    const first = this.#reader.segmentOf(index + 1);
    let bytes = reservedBytes + offset - markFor(first, index + 1).offset;
    for (const { size } of this.#segments.slice(this.#segments.indexOf(first), -1)) bytes += size;
    return bytes;
  }

  /** The sealed segments that have no entry above `index`: their size, and their last entry. */
  sealedUpTo(index: number): { readonly bytes: number; readonly index: number } {
    const sealed = this.#segments.filter(({ endIndex }, at) => this.#isSealed(at) && endIndex <= index);
    return { bytes: sealed.reduce((sum, { size }) => sum + size, 0), index: sealed.at(-1)?.endIndex ?? 0 };
  }

  /** Index of the newest entry that should go, when none above `upTo` may. 0 while nothing has to go. */
  surplusUpTo(upTo: number): number {
    let bytes = this.short ? Number.POSITIVE_INFINITY : this.#segmentBytes();
    let surplus = 0;
    const { lostIndex } = this;
    const bytesMax = Math.min(this.#options.bytesMax, this.retainableBytes);
    for (let at = 0; this.#isSealed(at); at++) {
      const { endIndex, size } = this.#segments[at] as Segment;
      // mutation: lost-segments-are-surplus
      if (endIndex > upTo || (bytes <= bytesMax && endIndex > lostIndex)) break;
      surplus = endIndex;
      bytes -= size;
    }
    return surplus;
  }

  /** How many bytes {@link release} can free. */
  releasableBytes(keptBytes: number): number {
    return this.#unused(keptBytes).reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /**
   * Gives preallocated space back to the file system: `bytes`, or as much as there is. The spare and the active segment
   * each keep `keptBytes` beyond what is reserved.
   */
  release(bytes: number, keptBytes: number): Promise<void> {
    return this.#shorten(this.#unused(keptBytes), bytes);
  }

  /** Ends the active segment within a block of its records, so that the log continues in the spare. */
  endActiveSegment(): Promise<void> {
    return this.#shorten(this.#unused(0).slice(-1), Number.POSITIVE_INFINITY);
  }

  #shorten(candidates: readonly UnusedSpace[], bytes: number): Promise<void> {
    let wanted = Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES;
    for (const { file, bytes: unused } of candidates) {
      const freed = Math.min(wanted, unused);
      if (freed <= 0) continue;
      wanted -= freed;
      this.#pool.shorten(file, freed);
    }
    return this.#pool.removed();
  }

  #unused(keptBytes: number): UnusedSpace[] {
    const { reservedBytes, offset } = this.#writer;
    const { spare } = this.#pool;
    const unused = (file: UnusedSpace["file"], used: number) => {
      const bytes = Math.max(0, file.size - used - reservedBytes - keptBytes);
      return { file, bytes: bytes - (bytes % BLOCK_BYTES) };
    };
    return [...(spare ? [unused(spare, 0)] : []), unused(this.#activeSegment(), offset)];
  }

  /** A method, because V8 calls into its runtime for each use of a private getter. */
  #activeSegment(): Segment {
    return this.#segments.at(-1) as Segment;
  }

  /** True when the next segment has begun, so that this segment's entries are final. */
  #isSealed(at: number): boolean {
    const next = this.#segments[at + 1];
    return next !== undefined && (this.#segments[at] as Segment).endIndex === next.header.previous.index;
  }
}
