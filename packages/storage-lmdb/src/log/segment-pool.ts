/**
 * The files of the log that hold no entries: the spare segment, files that are being preallocated, trimmed segments
 * that wait to be reused, and segments that are being removed. Every change of the log's disk usage goes through here.
 */
import { type File, type Files, isMissing, leadsTo, unlessMissing, withFile } from "../directory/files.ts";
import { createZeroed, isFull, type Pace, type Recovered, type Spare, zeroBeginning } from "./recovery.ts";
import type { Segment } from "./segment.ts";
import { isUnused, segmentPath, unusedPath } from "./segment-names.ts";
import { SegmentRemover } from "./segment-remover.ts";

/**
 * Pause between two chunks of a spare segment, in milliseconds. Without it, concurrent flushes took ten times as long.
 */
const SPARE_PAUSE_MS = 5;
/** A spare is filled at least this many times as fast as the active segment. */
const SPARE_LEAD = 1.25;
/** How many trimmed segments wait to become the spare. One trim of a busy log may yield two. */
const REUSABLE_MAX = 2;
/** How many files are tried for one segment. Another program may delete the spare, and then its replacement. */
const TAKES_MAX = 3;

export interface PoolOptions {
  readonly files: Files;
  readonly directory: string;
  readonly segmentBytes: number;
  /**
   * The size that a new segment may have now, or 0 if there is no space for one. An essential one may use the reserve.
   */
  readonly nextSegmentBytes: (isEssential: boolean) => number;
  /** Whether trimmed segments may be reused. That saves writing each byte of the log a second time, as a zero. */
  readonly reusesSegments?: boolean;
  /** Called when the log has freed `bytes`, or begins to take them (negative). */
  readonly onSpaceChanged: (bytes: number) => void;
  /** Called when an obsolete file could not be removed. The log continues. */
  readonly onRemovalFailed?: (path: string, error: Error) => void;
  /** Waits between two chunks of a spare or a removed segment. The default is a real timer. */
  readonly pause?: () => Promise<void>;
}

/** What the pool needs from the log. */
export interface PoolOwner {
  /** How full the active segment is, from 0 to 1. */
  activeShare(): number;
  isRead(segment: Segment): boolean;
  hasFailed(): boolean;
  onSpare(): void;
  /** Whether a file that has vanished may be made again. */
  mayReplace(): Promise<boolean>;
  onSpareVanished(path: string): void;
  onFailure(error: Error): void;
}

export interface PoolUsage {
  /** Size of the spare, or 0. */
  readonly spareBytes: number;
  /** Size of the spare that is being preallocated, or 0. */
  readonly comingBytes: number;
  /** Bytes of files that are being preallocated and are not written yet. */
  readonly unwrittenBytes: number;
  /** Bytes of files that are being removed. */
  readonly leavingBytes: number;
  /** True when the last spare found no space. A quota may cause that although the file system reports free space. */
  readonly wasRefused: boolean;
}

export class SegmentPool {
  /** True while the disk is short of space. Removed segments are freed at once then. */
  isUrgent = false;
  spare: Spare | undefined;
  readonly #options: PoolOptions;
  readonly #owner: PoolOwner;
  readonly #remover: SegmentRemover;
  readonly #usage = { comingBytes: 0, unwrittenBytes: 0, leavingBytes: 0, wasRefused: false };
  /** Segments that have left the log and still have a file, oldest first. */
  readonly #obsolete: Segment[] = [];
  /** Trimmed segments under a durable name that recovery ignores. */
  readonly #reusable: Segment[] = [];
  #nextNumber: number;
  #preparing: Promise<void> | undefined;
  /** True while a write waits for the spare. */
  #isHurried = false;
  #isClosed = false;
  /** Removals and truncations of files run one after the other. */
  #removals: Promise<void> = Promise.resolve();

  constructor(options: PoolOptions, owner: PoolOwner, { spare, nextNumber }: Pick<Recovered, "spare" | "nextNumber">) {
    this.#options = options;
    this.#owner = owner;
    this.spare = spare;
    this.#nextNumber = nextNumber;
    this.#remover = new SegmentRemover({
      files: options.files,
      isUrgent: () => this.isUrgent,
      pause: () => this.#pause(),
      onFreed: () => options.onSpaceChanged(0),
    });
  }

  get usage(): PoolUsage {
    const { comingBytes, unwrittenBytes, leavingBytes, wasRefused } = this.#usage;
    return { spareBytes: this.spare?.size ?? 0, comingBytes, unwrittenBytes, leavingBytes, wasRefused };
  }

  /** See {@link PoolUsage.wasRefused}. */
  get wasRefused(): boolean {
    return this.#usage.wasRefused;
  }

  get reusableBytes(): number {
    return this.#reusable.reduce((sum, { size }) => sum + size, 0);
  }

  /** Preallocates a spare, if there is none and the disk has space. Never rejects. */
  prepare(isEssential = false): Promise<void> {
    this.#preparing ??= this.#prepare(isEssential).finally(() => {
      this.#preparing = undefined;
    });
    return this.#preparing;
  }

  /** Replaces the spare that has become the active segment. */
  refill(): void {
    if (!this.#isClosed) void this.prepare();
  }

  /** Gives up a spare whose file another program has touched. */
  async discard(spare: Spare): Promise<void> {
    if (this.spare !== spare) return;
    this.spare = undefined;
    this.#owner.onSpareVanished(spare.path);
    // If this fails, the next start removes the file.
    await this.#options.files.remove(spare.path).catch(() => {});
  }

  /** Gets a spare without pauses, even from the reserve. Resolves to whether there is one. */
  async ensureSpare(): Promise<boolean> {
    this.#isHurried = true;
    await this.#preparing;
    await this.prepare(true);
    this.#isHurried = false;
    return this.spare !== undefined;
  }

  /** Opens a file of at least `bytes` for the next segment: the spare, or else a new one. */
  async take(bytes: number): Promise<Spare & { readonly file: File }> {
    for (let tries = 1; ; tries++) {
      try {
        return await this.#take(bytes);
      } catch (error) {
        // mutation: replace-vanished-spare
        if (!isMissing(error) || tries === TAKES_MAX) throw error;
        if (!(await this.#owner.mayReplace())) throw error;
        this.#owner.onSpareVanished((error as NodeJS.ErrnoException).path ?? this.#options.directory);
      }
    }
  }

  async #take(bytes: number): Promise<Spare & { readonly file: File }> {
    if (this.spare === undefined) {
      this.#isHurried = true;
      await this.#preparing;
      this.#isHurried = false;
    }
    let next = this.spare;
    if (next !== undefined && next.size >= bytes) this.spare = undefined;
    else {
      await this.#freed();
      next = await this.create(Math.max(this.#options.nextSegmentBytes(true), bytes));
    }
    const file = await this.#options.files.open(next.path, "existing");
    return { path: next.path, size: next.size, file };
  }

  /** Creates a file of zeros whose name is durable. By default it is the next segment. */
  async create(
    size: number,
    isPaced = false,
    path = segmentPath(this.#options.directory, this.#nextNumber++),
  ): Promise<Spare> {
    const { files, directory, onSpaceChanged } = this.#options;
    const draft = unusedPath(path);
    let unwritten = size;
    const isHurried = () => !isPaced || this.#isHurried || this.#isClosed;
    // The spare must be complete before the active segment is full, or every append would wait for the rest of it.
    const lagBytes = () => Math.round(SPARE_LEAD * size * this.#owner.activeShare()) - (size - unwritten);
    const pace: Pace = {
      wantedBytes: () => (isHurried() ? size : lagBytes()),
      pause: (writtenBytes) => {
        unwritten -= writtenBytes;
        this.#usage.unwrittenBytes -= writtenBytes;
        if (isHurried() || lagBytes() > 0) return undefined;
        return this.#pause();
      },
    };
    this.#usage.unwrittenBytes += size;
    onSpaceChanged(-size);
    try {
      const file = await createZeroed(files, draft, size, pace);
      await file.close();
      await files.rename(draft, path);
      // mutation: sync-segment-name
      await files.syncFolder(directory);
    } catch (error) {
      await files.remove(draft).catch(() => {});
      throw error;
    } finally {
      this.#usage.unwrittenBytes -= unwritten;
    }
    return { path, size };
  }

  /** Cuts `bytes` of zeros from the end of a segment or the spare. A crash may leave either size. */
  shorten(file: { readonly path: string; size: number }, bytes: number): void {
    const { files, onSpaceChanged } = this.#options;
    // From here on no record is written behind the new end.
    file.size -= bytes;
    const { path, size } = file;
    this.#removals = this.#removals
      .then(async () => {
        await withFile(files, path, (open) => open.shorten(size));
        onSpaceChanged(bytes);
      })
      // The zeros stay then, which is harmless. A truncation of the log may also have removed the file meanwhile.
      .catch(() => {});
  }

  /**
   * Removes the files of segments, after those of earlier calls. Files that an earlier call could not remove are tried
   * again.
   */
  remove(trimmed: readonly Segment[]): void {
    // mutation: reusable-segments-yield
    const gone = this.isUrgent || this.#isClosed ? [...trimmed, ...this.#reusable.splice(0)] : trimmed;
    this.#obsolete.push(...gone);
    if (this.#obsolete.length === 0) return;
    const bytes = gone.reduce((sum, { size }) => sum + size, 0);
    this.#usage.leavingBytes += bytes;
    this.#removals = this.#removals.then(async () => {
      const freedBytes = await this.#removeObsolete();
      this.#usage.leavingBytes -= bytes;
      // What the last spare lacked, such as an inode, may be free now.
      // mutation: trim-ends-refusal
      if (freedBytes > 0) this.#usage.wasRefused = false;
      if (freedBytes > 0 || bytes > 0) this.#options.onSpaceChanged(freedBytes);
    });
  }

  /**
   * Resolves when the requested removals and truncations are done. If {@link isUrgent}, their space is free by then.
   */
  removed(): Promise<void> {
    if (!this.isUrgent) return this.#removals;
    this.remove([]);
    return this.#freed();
  }

  /** Starts no further spare, and finishes the current one in large writes. A start on a full disk needs it. */
  stop(): void {
    this.#isClosed = true;
  }

  /** Resolves when no file is being created or removed. */
  async idle(): Promise<void> {
    await this.#preparing;
    await this.#removals;
    if (this.#reusable.length > 0) this.remove([]);
    await this.#freed();
  }

  /**
   * Never rejects. It stops at the first failure, since removing a later segment would leave a gap for the next start.
   */
  async #removeObsolete(): Promise<number> {
    const { files, directory, onRemovalFailed } = this.#options;
    let freedBytes = 0;
    if (this.#obsolete.length === 0) return 0;
    const kept: Segment[] = [];
    try {
      for (let next = this.#obsolete[0]; next !== undefined; next = this.#obsolete[0]) {
        if (this.#reusable.length + kept.length < REUSABLE_MAX && (await this.#isReusable(next))) {
          await files.rename(next.path, unusedPath(next.path));
          kept.push({ ...next, path: unusedPath(next.path) });
        } else freedBytes += await this.#remover.remove(next.path, next.size, this.#owner.isRead(next));
        this.#obsolete.shift();
      }
      await files.syncFolder(directory);
      this.#reusable.push(...kept);
    } catch (error) {
      this.#obsolete.push(...kept);
      onRemovalFailed?.(this.#obsolete[0]?.path ?? directory, error as Error);
    }
    return freedBytes;
  }

  async #isReusable(segment: Segment): Promise<boolean> {
    const { files, segmentBytes, reusesSegments } = this.#options;
    const { path, size } = segment;
    if (reusesSegments !== true || this.isUrgent || this.#isClosed || size !== segmentBytes) return false;
    const file = isUnused(path) ? undefined : await files.open(path, "existing").catch(() => undefined);
    const links = await Promise.resolve(file?.linkCount?.()).finally(() => file?.close());
    if (links === undefined || !(await leadsTo(files, segment))) return false;
    // mutation: hard-links-are-not-reused
    return links === 1 && !this.#owner.isRead(segment);
  }

  async #reuse({ path: trimmed, size }: Segment): Promise<Spare> {
    const { files, directory } = this.#options;
    const path = segmentPath(directory, this.#nextNumber++, true);
    try {
      // mutation: zero-reused-header
      await zeroBeginning(files, trimmed, size);
      await files.rename(trimmed, path);
      await files.syncFolder(directory);
    } catch (error) {
      await files.remove(trimmed).catch(() => {});
      throw error;
    }
    return { path, size };
  }

  async #prepare(isEssential: boolean): Promise<void> {
    if (this.spare || this.#owner.hasFailed()) return;
    const { segmentBytes, nextSegmentBytes } = this.#options;
    if (nextSegmentBytes(isEssential) < segmentBytes) await this.#freed();
    const size = nextSegmentBytes(isEssential);
    if (size === 0) return;
    // A trimmed segment takes no new space. A smaller one beside it would make the disk short, which empties the log.
    // mutation: reuse-before-shrinking
    const reusable = size === segmentBytes || !this.isUrgent ? this.#reusable.shift() : undefined;
    this.#usage.comingBytes = reusable?.size ?? size;
    try {
      const reused = reusable && (await unlessMissing(this.#reuse(reusable)));
      this.spare = reused ?? (await this.create(size, true));
      this.#usage.wasRefused = false;
      if (!this.#isClosed) this.#owner.onSpare();
    } catch (error) {
      // A full disk is not a failure here: nothing depends on the spare yet, and `space` reports it. Nor is a draft
      // that another program has deleted.
      // mutation: vanished-draft-is-harmless
      if (!isFull(error) && !isMissing(error)) this.#owner.onFailure(error as Error);
      // An attempt now would fail in the same way, so the next one follows the engine's next measurement.
      this.#usage.wasRefused = !isMissing(error);
    }
    this.#usage.comingBytes = 0;
  }

  /** Resolves when the space of all removed segments is free. */
  async #freed(): Promise<void> {
    await this.#removals;
    await this.#remover.finish();
  }

  #pause(): Promise<void> {
    return this.#options.pause?.() ?? new Promise((resolve) => setTimeout(resolve, SPARE_PAUSE_MS));
  }
}
