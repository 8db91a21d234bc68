/** Finds and reads the entries that the segments hold. */
import type { LogEntry, LogPosition, StorageError } from "@rookery/storage";
import { type File, type Files, withFile } from "../directory/files.ts";
import { asMissing } from "./recovery.ts";
import { corrupt, markFor, type Segment, type Stop, walk, walkSync } from "./segment.ts";

export class LogReader {
  readonly #files: Files;
  /** Oldest first. The log changes this list in place. */
  readonly #segments: readonly Segment[];
  /** The segment of each read in progress. */
  readonly #reading: Segment[] = [];
  /** The open files of segments that were lost while they were active. The owner may not have applied their entries. */
  readonly #kept = new Map<Segment, File>();

  constructor(files: Files, segments: readonly Segment[]) {
    this.#files = files;
    this.#segments = segments;
  }

  /** The segment that holds entry `index`, or would get it. */
  segmentOf(index: number): Segment {
    let at = this.#segments.length - 1;
    while (at > 0 && (this.#segments[at] as Segment).header.previous.index >= index) at--;
    return this.#segments[at] as Segment;
  }

  isReading(segment: Segment): boolean {
    return this.#reading.includes(segment);
  }

  keep(segment: Segment, file: File): void {
    this.#kept.set(segment, file);
  }

  /** Closes the kept files, except those of these segments and of reads in progress. */
  async release(except: readonly Segment[]): Promise<void> {
    for (const [segment, file] of this.#kept) {
      if (!except.includes(segment) && !this.isReading(segment) && this.#kept.delete(segment)) await file.close();
    }
  }

  /** Reads entries from `from` on. Stops at `to`, or when it has `bytesMax` bytes, but reads at least one entry. */
  async read(segment: Segment, from: number, to: number, bytesMax: number): Promise<readonly LogEntry[]> {
    const entries: LogEntry[] = [];
    let bytes = 0;
    const read = (file: File) =>
      walk(file, segment, markFor(segment, from), Math.min(segment.endIndex, to), ({ entry }) => {
        if (entry.index < from) return true;
        entries.push(entry);
        bytes += entry.payload.length;
        return bytes < bytesMax;
      });
    // mutation: read-kept-file
    const kept = this.#kept.get(segment);
    this.#reading.push(segment);
    const stop = await (kept ? read(kept) : withFile(this.#files, segment.path, read)).finally(() =>
      this.#reading.splice(this.#reading.indexOf(segment), 1),
    );
    if (stop.why === "reached") return entries;
    const next = this.#segments[this.#segments.indexOf(segment) + 1];
    const isBeforeGap = stop.why === "end" && next !== undefined && next.header.sequence > segment.header.sequence + 1;
    throw isBeforeGap ? asMissing(corruptAt(segment, stop)) : corruptAt(segment, stop);
  }

  /** Reads synchronously. That is rare, and the caller needs the position before anything else happens. */
  positionOf(index: number): LogPosition {
    const segment = this.segmentOf(index + 1);
    if (segment.header.previous.index === index) return segment.header.previous;
    const file = this.#kept.get(segment) ?? this.#files.openSync(segment.path);
    try {
      const stop = walkSync(file, segment, markFor(segment, index), index, () => true);
      if (stop.last.index !== index) throw corruptAt(segment, stop);
      return stop.last;
    } finally {
      if (!this.#kept.has(segment)) file.close().catch(() => {});
    }
  }
}

function corruptAt({ path }: Segment, { offset, last }: Stop): StorageError {
  return corrupt(path, offset, last.index + 1, "found while reading it back");
}
