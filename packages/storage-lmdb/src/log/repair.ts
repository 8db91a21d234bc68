/**
 * Notices files of an open log that another program has deleted, replaced or emptied, and saves what it can.
 *
 * | File               | Remedy                                                                                 |
 * | ------------------ | -------------------------------------------------------------------------------------- |
 * | the spare          | It is made again                                                                       |
 * | a side file        | Its entries go to the segment, and it is made again                                    |
 * | the active segment | Its records are copied from the open file. If that fails, it is lost, and the log goes |
 * |                    | on in the next segment                                                                 |
 * | a sealed segment   | It is lost. The state must take its entries at once, and the log is trimmed behind it  |
 *
 * **Invariant**: a segment that is known to have vanished takes no further record.
 */
import { basename } from "node:path";
import { type File, type Files, unlessMissing } from "../directory/files.ts";
import type { LogWriter } from "./log-writer.ts";
import { readSegmentHeader, type Segment } from "./segment.ts";
import { unusedPath, walPath } from "./segment-names.ts";
import type { SegmentPool } from "./segment-pool.ts";
import { hasAllSides } from "./side-files.ts";

const COPY_BYTES = 1024 * 1024;

/** What a repair needs from the engine. */
export interface RepairHost {
  /** False if the data directory as a whole was moved or removed, or if another server's log has the log's path. */
  isInPlace(): Promise<boolean>;
  remakeDirectory(): Promise<void>;
  /** Called when a file has vanished, and nothing was lost. */
  onRepaired(path: string): void;
  /** Called once for a segment whose entries can no longer be read. */
  onLost(path: string): void;
  /** Called after each check while the log has a lost segment, which ends with entry `index`. */
  onTrimDue(index: number): void;
}

interface RepairOptions {
  readonly files: Files;
  readonly directory: string;
}

export class LogRepair {
  readonly #options: RepairOptions;
  readonly #host: RepairHost;
  /** Oldest first. The log changes this list in place. */
  readonly #segments: readonly Segment[];
  readonly #pool: SegmentPool;
  readonly #writer: LogWriter;
  /** Only those count that are still in the log. */
  readonly #lost = new Set<Segment>();

  constructor(
    options: RepairOptions,
    host: RepairHost,
    segments: readonly Segment[],
    pool: SegmentPool,
    writer: LogWriter,
  ) {
    this.#options = options;
    this.#host = host;
    this.#segments = segments;
    this.#pool = pool;
    this.#writer = writer;
  }

  /** The last entry of the newest lost segment, or 0. */
  get lostIndex(): number {
    return this.#lost.size === 0 ? 0 : (this.#newestLost()?.endIndex ?? 0);
  }

  /** Looks at all files. It must not overlap another check, a truncation or a restart. */
  async check(): Promise<void> {
    const { files, directory } = this.#options;
    const { spare } = this.#pool;
    const { hasSides } = this.#writer;
    const sealed = this.#segments.slice(0, -1);
    const active = this.#segments.at(-1) as Segment;
    const isActiveGone = await this.#hasVanished(active);
    const names = (await unlessMissing(files.list(directory))) ?? [];
    const listed = new Set(names.map(walPath));
    const isMissing = ({ path }: { readonly path: string }) => !listed.has(walPath(basename(path)));
    const missing = sealed.filter(isMissing);
    const isSpareGone = spare !== undefined && isMissing(spare);
    // A program that has replaced the active segment has probably replaced the side files too.
    const areSidesGone = hasSides && (isActiveGone || !hasAllSides(names));
    if (!isActiveGone && !isSpareGone && !areSidesGone && missing.length === 0) return this.#askForTrim();
    if (!(await this.mayRepair())) return;
    // mutation: notice-lost-segment
    for (const segment of missing.toReversed()) this.#lose(segment);
    if (isSpareGone) this.#pool.forget(spare);
    if (isActiveGone || areSidesGone) await this.#writer.whileIdle(() => this.#repairOpenFiles(areSidesGone));
    this.#pool.refill();
    // mutation: remake-side-files
    if (areSidesGone) await this.#writer.openSides();
    this.#askForTrim();
  }

  /** Called before the active segment's file is closed, which is the last chance to read it. */
  async beforeSealing(): Promise<void> {
    if ((await this.#hasVanished(this.#segments.at(-1) as Segment)) && (await this.mayRepair())) await this.#rewrite();
  }

  /**
   * Called when a read did not find the entries of a sealed segment, and its next one does not follow it directly or
   * its file is empty. Such a segment may have vanished while the log was closed.
   */
  noteGap(segment: Segment): void {
    this.#lose(segment);
    this.#askForTrim();
  }

  #askForTrim(): void {
    if (this.lostIndex > 0) this.#host.onTrimDue(this.lostIndex);
  }

  #newestLost(): Segment | undefined {
    const newest = this.#segments.findLast((segment) => this.#lost.has(segment));
    if (newest === undefined) this.#lost.clear();
    return newest;
  }

  #lose(segment: Segment): void {
    if (this.#lost.has(segment)) return;
    this.#lost.add(segment);
    // A trim may have removed the file meanwhile, and the report of a newer segment covers this one.
    if (this.#newestLost() === segment) this.#host.onLost(segment.path);
  }

  async #hasVanished(segment: Segment): Promise<boolean> {
    // mutation: notice-replaced-segment
    return ((await unlessMissing(this.#options.files.size(segment.path))) ?? 0) < segment.size;
  }

  /** Makes the log's directory again if it was deleted. One that was moved or unmounted still has the files. */
  async mayRepair(): Promise<boolean> {
    const { files, directory } = this.#options;
    // mutation: repair-only-in-place
    if (!(await this.#host.isInPlace())) return false;
    if ((await unlessMissing(files.list(directory))) !== undefined) return true;
    if ((await this.#writer.activeFile.linkCount?.().catch(() => undefined)) !== 0) return false;
    // If this fails, so does the copy of the active segment.
    await this.#host.remakeDirectory().catch(() => {});
    return true;
  }

  async #repairOpenFiles(areSidesGone: boolean): Promise<void> {
    const active = this.#segments.at(-1) as Segment;
    if (await this.#hasVanished(active)) await this.#rewrite();
    // mutation: leave-lost-segment
    if (this.#lost.has(active) && (await this.#pool.ensureSpare())) await this.#writer.seal();
    if (areSidesGone) await this.#writer.closeSides();
  }

  /** Ends the active segment at its records, and gives it a file again. No write of it may be in progress. */
  async #rewrite(): Promise<void> {
    const segment = this.#segments.at(-1) as Segment;
    // mutation: vanished-segment-is-full
    segment.size = this.#writer.offset;
    const copy = await this.#copy(this.#writer.activeFile, segment).catch(() => undefined);
    if (copy === undefined) return this.#lose(segment);
    await this.#writer.replaceActiveFile(copy);
    this.#lost.delete(segment);
    this.#host.onRepaired(segment.path);
  }

  async #copy(from: File, { path, size }: Segment): Promise<File> {
    const { files, directory } = this.#options;
    const draft = unusedPath(path);
    await files.remove(draft);
    const copy = await files.open(draft, "create");
    try {
      const chunk = Buffer.allocUnsafeSlow(Math.min(COPY_BYTES, size));
      for (let at = 0; at < size; at += chunk.length) {
        const part = chunk.subarray(0, Math.min(chunk.length, size - at));
        await copy.write(part.subarray(0, await from.read(part, at)), at);
      }
      // mutation: emptied-segment-is-lost
      if ((await readSegmentHeader(from)).header === undefined) throw new Error(`${path} was emptied`);
      await files.rename(draft, path);
      // mutation: sync-rewritten-name
      await files.syncFolder(directory);
      return copy;
    } catch (error) {
      await copy.close();
      await files.remove(draft);
      throw error;
    }
  }
}
