/**
 * The names of the log's files. A segment's number only makes its name unique. The order is in the headers, since a
 * segment may first wait as a spare. A reused file is marked by its name: behind its first MiB, it has stale records in
 * the place of zeros.
 *
 * Names end in `.wal` and `.wal.unused`, since housekeeping jobs delete files that end in `.log` and `.tmp`. Readers
 * also accept those suffixes, which a directory has until it is migrated (`../migration.ts`).
 */
import { join } from "node:path";

const SEGMENT = /^[0-9a-f]{12}(-reused)?\.(log|wal)$/;
const SIDE = /^side-(\d)\.(log|wal)$/;
const WITH_OLD_SUFFIX = /^([0-9a-f]{12}(-reused)?|side-\d)\.log(\.tmp)?$/;

export function segmentPath(directory: string, number: number, isReusedFile = false): string {
  return join(directory, `${number.toString(16).padStart(12, "0")}${isReusedFile ? "-reused" : ""}.wal`);
}

export function sidePath(directory: string, number: number): string {
  return join(directory, `side-${number}.wal`);
}

/** The name that the migration gives to a file of the log. Other files keep theirs. */
export function migratedName(name: string): string {
  if (!WITH_OLD_SUFFIX.test(name)) return name;
  return name.replace(/\.log$/, ".wal").replace(/\.log\.tmp$/, ".wal.unused");
}

/** The old name beside the new one is a copy from before the migration, which must not replace the file. */
export function isOutdated(name: string, names: readonly string[]): boolean {
  return migratedName(name) !== name && names.includes(migratedName(name));
}

/** The path of a file that is not part of the log yet, or no longer. Recovery removes such files. */
export function unusedPath(path: string): string {
  return `${path}.unused`;
}

export function isUnused(path: string): boolean {
  return path.endsWith(".tmp") || path.endsWith(".wal.unused");
}

/** Undefined for other files. */
export function segmentNumberOf(name: string): number | undefined {
  return SEGMENT.test(name) ? Number.parseInt(name.slice(0, 12), 16) : undefined;
}

/** Undefined for other files. */
export function sideNumberOf(name: string): number | undefined {
  const number = SIDE.exec(name)?.[1];
  return number === undefined ? undefined : Number(number);
}

/** Whether this is a segment or a side file. */
export function isLogFile(name: string): boolean {
  return SEGMENT.test(name) || SIDE.test(name);
}

export function isReused(path: string): boolean {
  return path.endsWith("-reused.wal") || path.endsWith("-reused.log");
}
