/**
 * Reads and cuts the log of a directory that no engine has open. This also works on a log that an engine refuses
 * because of corruption.
 */
import { join } from "node:path";
import type { LogEntry } from "@rookery/storage";
import { type Files, realFiles, withFile } from "../directory/files.ts";
import { filesToRead } from "../directory/log-directory.ts";
import { checkLogOwner } from "../directory/log-owner.ts";
import { MetaFile, storedRecord } from "../directory/meta.ts";
import { continuation } from "./ends.ts";
import { liveSegments } from "./recovery.ts";
import { corrupt, markFor, type Segment, type Stop, walk, writeSegmentHeader } from "./segment.ts";
import { cutSides, readSides } from "./side-files.ts";

/** While a file is read, only so many entries are in memory. */
const ENTRIES_AT_ONCE = 1024;

/**
 * Yields every entry of the log in order, and checks each one. Changes nothing.
 * @throws {@link StorageError} `CORRUPT` where the log is corrupt, after it has yielded all intact entries before the
 * corruption.
 */
export async function* readStoredLog(directory: string): AsyncGenerator<LogEntry, void> {
  const files = await filesToRead(directory);
  const segments = await segmentsOf(files, directory);
  for (const segment of segments) {
    const { why, offset, last } = yield* entriesOf(files, segment);
    const isLast = segment === segments.at(-1);
    if (isLast) {
      const sides = await readSides(files, join(directory, "log"), segment.header);
      for (const { entry } of continuation(last, segment.header.generation, sides)) yield entry;
    }
    // In the last segment, a bad record may also be a write that a power loss cut short. Only an engine can tell that
    // from corruption.
    if (why === "bad" || (!isLast && why !== "reached"))
      throw corrupt(segment.path, offset, last.index + 1, "the record is not what was written");
  }
}

async function* entriesOf(files: Files, segment: Segment): AsyncGenerator<LogEntry, Stop> {
  const file = await files.open(segment.path, "existing");
  try {
    for (let start = markFor(segment, 0); ;) {
      const entries: LogEntry[] = [];
      const stop = await walk(
        file,
        segment,
        start,
        segment.endIndex,
        ({ entry }) => entries.push(entry) < ENTRIES_AT_ONCE,
      );
      yield* entries;
      if (entries.length < ENTRIES_AT_ONCE) return stop;
      start = { offset: stop.offset, previous: stop.last };
    }
  } finally {
    await file.close();
  }
}

/**
 * Removes every entry above `index`, intact or corrupt. This cannot be undone, so keep a copy of `log` and `meta`
 * first. If the state holds entries above `index`, the next engine refuses the directory.
 */
export async function cutStoredLog(directory: string, index: number): Promise<void> {
  await checkLogOwner(directory);
  const segments = await segmentsOf(realFiles, directory);
  for (const segment of segments.toReversed()) {
    if (segment.header.previous.index >= index && segment !== segments[0]) {
      await realFiles.remove(segment.path);
      continue;
    }
    await withFile(realFiles, segment.path, async (file) => {
      const stop = await walk(file, segment, markFor(segment, 0), Math.min(index, segment.endIndex), () => {});
      // Recovery may have copied acknowledged entries into this segment. The header then names them, and must be
      // corrected, too.
      if (segment.header.ackedThrough > index)
        await writeSegmentHeader(file, { ...segment.header, ackedThrough: index });
      // Overwrite everything up to the end of the file. Recovery would take a record that is left there as proof that
      // acknowledged entries are missing.
      for (let at = stop.offset; at < segment.size; at += ZEROS.length) {
        await file.write(ZEROS.subarray(0, Math.min(ZEROS.length, segment.size - at)), at);
      }
    });
    await cutSides(realFiles, join(directory, "log"), segment.header, index);
    break;
  }
  await realFiles.syncFolder(join(directory, "log"));
  const meta = (await MetaFile.read(realFiles, join(directory, "meta"))) as MetaFile;
  // Remove the clean-shutdown marker and the newest segment, which name the old end of the log.
  await meta.write({ newestSegment: undefined });
  await meta.close();
}

const ZEROS = Buffer.alloc(1024 * 1024);

async function segmentsOf(files: Files, directory: string): Promise<Segment[]> {
  const { meta, start } = await storedRecord(files, directory);
  return liveSegments(files, join(directory, "log"), meta, start);
}
