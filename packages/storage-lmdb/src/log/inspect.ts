/**
 * Reads and cuts the log of a directory that no engine has open. This also works on a log that an engine refuses
 * because of corruption.
 */
import { join } from "node:path";
import { GENESIS, type LogEntry, type LogPosition, StorageError } from "@rookery/storage";
import { type Files, realFiles } from "../directory/files.ts";
import { filesToRead } from "../directory/log-directory.ts";
import { checkLogOwner } from "../directory/log-owner.ts";
import { MetaFile } from "../directory/meta.ts";
import { continuation } from "./ends.ts";
import { SEGMENT_HEADER_BYTES } from "./record.ts";
import { liveSegments } from "./recovery.ts";
import { corrupt, type Segment, walk, writeSegmentHeader } from "./segment.ts";
import { cutSides, readSides } from "./side-files.ts";

/** An entry and its offset. While a file is read, only the entries of one chunk are in memory. */
interface Visited {
  readonly entry: LogEntry;
  readonly offset: number;
}

/**
 * Yields every entry of the log in order, and checks each one. Changes nothing.
 * @throws {@link StorageError} `CORRUPT` where the log is corrupt, after it has yielded all intact entries before the
 * corruption.
 */
export async function* readStoredLog(directory: string): AsyncGenerator<LogEntry, void> {
  const files = await filesToRead(directory);
  const segments = await segmentsOf(files, directory);
  let last: LogPosition = GENESIS;
  for (const [at, segment] of segments.entries()) {
    const file = await files.open(segment.path, "existing");
    try {
      let start = { offset: SEGMENT_HEADER_BYTES, previous: segment.header.previous };
      for (;;) {
        const visited: Visited[] = [];
        const stop = await walk(file, segment, start, segment.endIndex, ({ entry }, offset) => {
          visited.push({ entry, offset });
          return visited.length < ENTRIES_AT_ONCE;
        });
        for (const { entry } of visited) yield entry;
        last = stop.last;
        if (visited.length === ENTRIES_AT_ONCE) {
          start = { offset: stop.offset, previous: stop.last };
          continue;
        }
        const isLast = at === segments.length - 1;
        if (isLast) {
          const sides = await readSides(files, join(directory, "log"), segment.header);
          for (const { entry } of continuation(last, segment.header.generation, sides)) yield entry;
        }
        // In the last segment, a bad record may also be a write that a power loss cut short. Only an engine can tell
        // that from corruption.
        if (stop.why === "bad" || (!isLast && stop.why !== "reached")) {
          throw corrupt(segment.path, stop.offset, last.index + 1, "the record is not what was written");
        }
        break;
      }
    } finally {
      await file.close();
    }
  }
}

const ENTRIES_AT_ONCE = 1024;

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
    const file = await realFiles.open(segment.path, "existing");
    try {
      const start = { offset: SEGMENT_HEADER_BYTES, previous: segment.header.previous };
      const stop = await walk(file, segment, start, Math.min(index, segment.endIndex), () => {});
      // Recovery may have copied acknowledged entries into this segment. The header then names them, and must be
      // corrected, too.
      if (segment.header.ackedThrough > index)
        await writeSegmentHeader(file, { ...segment.header, ackedThrough: index });
      // Overwrite everything up to the end of the file. Recovery would take a record that is left there as proof that
      // acknowledged entries are missing.
      for (let at = stop.offset; at < segment.size; at += ZEROS.length) {
        await file.write(ZEROS.subarray(0, Math.min(ZEROS.length, segment.size - at)), at);
      }
    } finally {
      await file.close();
    }
    await cutSides(realFiles, join(directory, "log"), segment.header, index);
    break;
  }
  await realFiles.syncFolder(join(directory, "log"));
  const meta = (await MetaFile.read(realFiles, join(directory, "meta"))) as MetaFile;
  // Remove the clean-shutdown marker, which names the old end of the log.
  await meta.write({});
  await meta.close();
}

const ZEROS = Buffer.alloc(1024 * 1024);

async function segmentsOf(files: Files, directory: string): Promise<Segment[]> {
  const found = await MetaFile.read(files, join(directory, "meta"));
  if (found === undefined) throw new StorageError("UNUSABLE", `${directory} is not the data directory of a server.`);
  const { meta, start } = found;
  await found.close();
  return liveSegments(files, join(directory, "log"), meta, start);
}
