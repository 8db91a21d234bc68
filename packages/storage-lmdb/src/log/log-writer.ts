/**
 * Writes entries to the active segment, in batches, and continues in the next segment when that is full.
 *
 * **Invariant**: one write of a segment is in progress at a time. An append that comes meanwhile goes to
 * `side-files.ts`, or waits.
 */
import type { LogEntry, LogPosition } from "@rookery/storage";
import { positionOf } from "@rookery/storage/internal";
import { type File, type Files, isMissing, type KnownFile } from "../directory/files.ts";
import type { LogStart } from "../directory/meta.ts";
import { PendingEntries } from "./pending-entries.ts";
import { PADDING_BYTES_MAX, paddingAfter, recordBytes, SEGMENT_HEADER_BYTES, type SegmentHeader } from "./record.ts";
import { isFull, newSalt, type Recovered } from "./recovery.ts";
import { mark, type Segment, segmentOf, writeSegmentHeader } from "./segment.ts";
import { isReused } from "./segment-names.ts";
import type { SegmentPool } from "./segment-pool.ts";
import { SIDE_BYTES, SideFiles } from "./side-files.ts";

/** Limits for one flush. A larger entry is flushed alone. */
const BATCH_BYTES_MAX = 4 * 1024 * 1024;
const BATCH_ENTRIES_MAX = 4096;
/**
 * A side write holds at most this many entries. With more, clients keep the processor busy, and further flushes would
 * only cost its time.
 */
const SIDE_ENTRIES_MAX = 32;
/**
 * After a flush that was quick or large, this many slow ones must follow before side writes resume. A busy event loop
 * makes quick flushes seem slow.
 */
const SLOW_FLUSHES_MIN = 16;
const NO_ENTRIES: readonly LogEntry[] = [];

export interface WriterOptions {
  readonly files: Files;
  readonly directory: string;
  readonly segmentBytes: number;
  readonly identity: () => Pick<SegmentHeader, "clusterId" | "sid" | "incarnation" | "nonce">;
  /** A flush of a segment that takes less than this many milliseconds is quick, and worth waiting for. */
  readonly overlapMs: number;
  /** Called when a file could not be written, created or removed. */
  readonly onFailure: (error: Error) => void;
  /** Called when the header of a new segment is durable. */
  readonly onSegment?: (sequence: number) => void;
}

type Fields = Pick<SegmentHeader, "generation" | "salt" | "previous" | "ackedThrough">;

export class LogWriter {
  /** The entries that the segments do not hold yet. */
  readonly pending = new PendingEntries();
  /** Bytes of records that have reserved space and are not written yet. */
  reservedBytes = 0;
  /** The end of the records in the active segment, and the position of the last one. */
  offset: number;
  last: LogPosition;
  failure: Error | undefined;
  readonly #options: WriterOptions;
  readonly #pool: SegmentPool;
  readonly #segments: Segment[];
  #active: File;
  #batchNumber: number;
  /** Holds the records of one flush. */
  #buffer = Buffer.allocUnsafeSlow(64 * 1024);
  /** Index of the newest entry that some write holds, whether or not that has ended. */
  #sent: number;
  #isFlushing = false;
  /** True while appends must wait. */
  #isPaused = false;
  /** Flushes of the segment since the last one that was quick or large. */
  #slowFlushes = SLOW_FLUSHES_MIN;
  #sides: SideFiles | undefined;
  #openingSides: Promise<void> | undefined;
  /** Called at the next end of a write. */
  readonly #watchers: (() => void)[] = [];

  constructor(options: WriterOptions, pool: SegmentPool, recovered: Recovered) {
    this.#options = options;
    this.#pool = pool;
    this.#segments = recovered.segments;
    this.#active = recovered.active;
    this.offset = recovered.offset;
    this.last = recovered.last;
    this.#sent = recovered.last.index;
    this.#batchNumber = recovered.batch;
    const segment = this.#activeSegment();
    // mutation: know-recovered-inode
    recovered.active.inode?.().then(
      (inode) => Object.assign(segment, { inode }),
      () => {},
    );
  }

  /** Writes entries behind the last one. `checksums` has the CRC-32 of each payload. */
  append(entries: readonly LogEntry[], checksums: readonly number[], commitHint: number): Promise<void> {
    if (this.failure) return Promise.reject(this.failure);
    const written = this.pending.add(entries, checksums, commitHint);
    this.#pump();
    return written;
  }

  /** Whether a write of these entries would begin at once, though others are in progress. */
  overlaps(entries: readonly LogEntry[]): boolean {
    return this.#sides !== undefined && !this.#isPaused && (!this.#isFlushing || this.#fitsSide(entries));
  }

  /** Never rejects. */
  openSides(): Promise<void> {
    this.#openingSides ??= this.#openSides();
    return this.#openingSides;
  }

  /** The side files that are in use. */
  get sideFiles(): readonly KnownFile[] {
    return this.#sides?.known ?? [];
  }

  get activeFile(): File {
    return this.#active;
  }

  /** Waits for the writes under way, and begins no other until `work` has ended. */
  async whileIdle(work: () => Promise<void>): Promise<void> {
    // mutation: repair-pauses-writes
    this.#isPaused = true;
    while (this.#isFlushing || (this.#sides?.writes ?? 0) > 0)
      await new Promise<void>((resolve) => this.#watchers.push(resolve));
    try {
      if (!this.failure) await work();
    } catch (error) {
      this.#options.onFailure(error as Error);
    }
    this.#isPaused = false;
    this.#ended();
  }

  /** Writes the entries that only side files hold to the segment, and closes those. The writer must be idle. */
  async closeSides(): Promise<void> {
    // mutation: flush-before-closing-sides
    while (!this.failure && this.last.index < this.#sent) await this.#flush();
    const sides = this.#sides;
    this.#sides = undefined;
    this.#openingSides = undefined;
    await sides?.close();
  }

  /** Continues in the next segment. The writer must be idle. `keep` gets the last one's file, which then stays open. */
  seal(bytes: number, keep?: (file: File) => void): Promise<void> {
    const { generation, salt } = this.#activeSegment().header;
    return this.#beginSegment(bytes, { generation, salt, previous: this.last, ackedThrough: this.last.index }, keep);
  }

  /** Begins no further write. Appends that wait are rejected. */
  stop(error: Error): void {
    this.failure ??= error;
    this.pending.reject(error);
  }

  /**
   * Resolves when the segments hold every entry and no write is under way. A new generation and an orderly close both
   * invalidate the side files. After a failure it rejects, when the last write has ended.
   */
  async settle(): Promise<void> {
    for (;;) {
      if (!this.#isFlushing && !this.failure && this.pending.entries.length > 0) void this.#flush();
      if (!this.#isFlushing && (this.#sides?.writes ?? 0) === 0) break;
      await new Promise<void>((resolve) => this.#watchers.push(resolve));
    }
    if (this.failure) throw this.failure;
  }

  /**
   * Continues behind `cut` in a new segment, of a new generation. The writer must have settled.
   * @param coming - Entries that the caller appends next. Recovery refuses a log that lacks them.
   */
  async beginGeneration(cut: LogPosition, coming: readonly LogEntry[]): Promise<void> {
    const generation = this.#activeSegment().header.generation + 1;
    const bytes = coming.reduce((sum, { payload }) => sum + recordBytes(payload.length), 0);
    // mutation: header-names-carried-entries
    const ackedThrough = cut.index + coming.length;
    await this.#beginSegment(bytes, { generation, salt: newSalt(), previous: cut, ackedThrough });
    this.#sent = cut.index;
  }

  /** Writes the first segment of an empty log. Calls `onDurable` when that is durable. Then the log is the new one. */
  async restart({ sequence, generation, position }: LogStart, onDurable: () => Promise<void>): Promise<void> {
    const fields = { generation, sequence, salt: newSalt(), previous: position, ackedThrough: position.index };
    const segment = await this.#switchTo(0, fields, onDurable);
    this.offset = SEGMENT_HEADER_BYTES;
    this.last = position;
    this.#sent = position.index;
    this.#pool.remove(this.#segments.splice(0, this.#segments.length, segment));
    this.#pool.refill();
  }

  /** The writer must have settled. */
  async close(): Promise<void> {
    await this.#openingSides;
    await this.#sides?.close();
    await this.#active.close();
  }

  /** A method, because V8 calls into its runtime for each use of a private getter. */
  #activeSegment(): Segment {
    return this.#segments.at(-1) as Segment;
  }

  /** Begins a write of the entries that none holds yet, if the segment or a side file is free. */
  #pump(): void {
    if (this.failure || this.#isPaused || (this.pending.entries.at(-1)?.index ?? 0) <= this.#sent) return;
    if (!this.#isFlushing) void this.#flush();
    else if (this.#fitsSide(NO_ENTRIES)) void this.#flushAside(this.#sides as SideFiles);
  }

  /** Whether a side file is free, and takes the entries that the segments lack, with `more` behind them. */
  #fitsSide(more: readonly LogEntry[]): boolean {
    let { entries, bytes } = this.pending;
    if (this.#slowFlushes < SLOW_FLUSHES_MIN) return false;
    if (this.#sides?.isFree !== true || entries.length + more.length > SIDE_ENTRIES_MAX) return false;
    for (const { payload } of more) bytes += recordBytes(payload.length);
    return bytes <= SIDE_BYTES;
  }

  /** Writes as many entries to the segment as one flush takes. Never rejects. */
  async #flush(): Promise<void> {
    const { pending } = this;
    const bytesMax = Math.min(BATCH_BYTES_MAX, this.#options.segmentBytes - SEGMENT_HEADER_BYTES);
    const { count, bytes } = pending.measure(BATCH_ENTRIES_MAX, bytesMax);
    const last = positionOf(pending.entries[count - 1] as LogEntry);
    const { generation, salt } = this.#activeSegment().header;
    this.#isFlushing = true;
    this.#sent = Math.max(this.#sent, last.index);
    try {
      if (bytes + PADDING_BYTES_MAX > this.#buffer.length)
        this.#buffer = Buffer.allocUnsafeSlow(
          Math.max(bytes, Math.min(2 * bytes, BATCH_BYTES_MAX)) + PADDING_BYTES_MAX,
        );
      pending.encode(this.#buffer, count, { generation, salt }, this.#nextBatch());
      if (this.offset + bytes > this.#activeSegment().size) {
        // Continue in the next segment. Its header is durable before any of its records. Recovery tells torn writes
        // from corruption by that (§13.2).
        await this.seal(bytes);
        if (this.failure) throw this.failure;
      }
      const segment = this.#activeSegment();
      // mutation: mark-end-in-reused-segment
      const padding = isReused(segment.path) ? paddingAfter(this.offset + bytes, segment.size) : 0;
      if (padding > 0) this.#buffer.fill(0, bytes, bytes + padding);
      const began = performance.now();
      // mutation: flush-before-confirm
      await this.#active.write(this.#buffer.subarray(0, bytes + padding), this.offset);
      const isQuick = performance.now() - began < this.#options.overlapMs;
      this.#slowFlushes = isQuick || count > SIDE_ENTRIES_MAX ? 0 : this.#slowFlushes + 1;
      mark(segment, this.offset, this.last);
      segment.endIndex = last.index;
      this.last = last;
      this.offset += bytes;
      this.reservedBytes -= bytes;
      pending.drop(count, bytes);
      pending.confirm(last.index);
      if (this.#buffer.length > BATCH_BYTES_MAX + PADDING_BYTES_MAX) this.#buffer = Buffer.allocUnsafeSlow(64 * 1024);
    } catch (error) {
      this.#options.onFailure(error as Error);
    }
    this.#isFlushing = false;
    this.#ended();
  }

  /** Writes all entries that the segments lack to a side file. Never rejects. */
  async #flushAside(sides: SideFiles): Promise<void> {
    const { pending } = this;
    const { index } = pending.entries.at(-1) as LogEntry;
    this.#sent = index;
    try {
      await sides.write((into) =>
        pending.encode(into, pending.entries.length, this.#activeSegment().header, this.#nextBatch()),
      );
      pending.confirm(index);
    } catch (error) {
      this.#options.onFailure(error as Error);
    }
    this.#ended();
  }

  #nextBatch(): number {
    this.#batchNumber = (this.#batchNumber + 1) >>> 0;
    return this.#batchNumber;
  }

  #ended(): void {
    this.#pump();
    while (this.#watchers.length > 0) this.#watchers.pop()?.();
  }

  /**
   * Never rejects. Without space for the files, or if one vanishes meanwhile, appends wait for each other until the
   * next spare is made.
   */
  async #openSides(): Promise<void> {
    const { files, directory } = this.#options;
    try {
      this.#sides = await SideFiles.open(files, directory, (path) => this.#pool.create(SIDE_BYTES, false, path));
    } catch (error) {
      if (isFull(error) || isMissing(error)) this.#openingSides = undefined;
      else this.#options.onFailure(error as Error);
    }
  }

  async #beginSegment(bytes: number, fields: Fields, keep?: (file: File) => void): Promise<void> {
    this.#segments.push(await this.#switchTo(bytes, fields, undefined, keep));
    this.offset = SEGMENT_HEADER_BYTES;
    this.last = fields.previous;
    this.#pool.refill();
  }

  /** Makes a new file the active one once its header is durable. */
  async #switchTo(bytes: number, fields: Fields, onDurable?: () => Promise<void>, keep?: (file: File) => void) {
    const { path, size, file } = await this.#pool.take(SEGMENT_HEADER_BYTES + bytes);
    const sequence = this.#activeSegment().header.sequence + 1;
    const segment = segmentOf(path, { ...this.#options.identity(), sequence, ...fields }, size);
    try {
      [segment.inode] = await Promise.all([file.inode?.(), writeSegmentHeader(file, segment.header)]);
      await onDurable?.();
    } catch (error) {
      await file.close().catch(() => {});
      throw error;
    }
    this.#options.onSegment?.(segment.header.sequence);
    if (keep === undefined) await this.#active.close();
    else keep(this.#active);
    this.#active = file;
    return segment;
  }
}
