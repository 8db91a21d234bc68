/**
 * Keeps LMDB's `lock.mdb` in memory. LMDB maps that file, and every read transaction writes to the mapping. On the
 * data's file system, that write blocks the event loop during a freeze, and a full disk that copies on write answers it
 * with a signal.
 *
 * The file has nothing that must outlast the process, and the directory's own lock keeps other processes out. So LMDB
 * opens a directory in memory that has a link to the data file, and that is removed as soon as both files are open.
 */
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";

/** Linux keeps the files of this directory in memory. */
const MEMORY = "/dev/shm";
/** More than LMDB's table of 126 readers takes. LMDB uses a larger file as it is. */
const TABLE_BYTES = 16 * 1024;

/** Calls `open` with a directory in which it must open LMDB. Its data file is that of `directory`. */
export function withLockTable<T>(directory: string, open: (place: string) => T, memory = MEMORY): T {
  // mutation: lock-table-in-memory
  const place = placeIn(memory, directory);
  try {
    return open(place ?? directory);
  } finally {
    if (place !== undefined) rmSync(place, { recursive: true });
  }
}

/** Undefined if `memory` is missing, read-only or full. */
function placeIn(memory: string, directory: string): string | undefined {
  let place: string | undefined;
  try {
    place = mkdtempSync(join(memory, "rookery-"));
    symlinkSync(resolve(directory, "data.mdb"), join(place, "data.mdb"));
    // A lack of space is an error here, and would be a signal in the mapping.
    writeFileSync(join(place, "lock.mdb"), Buffer.alloc(TABLE_BYTES));
    return place;
  } catch {
    if (place !== undefined) rmSync(place, { recursive: true });
    return undefined;
  }
}
