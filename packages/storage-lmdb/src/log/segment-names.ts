/**
 * The names of the segments' files. The number only makes a name unique. The order is in the headers, since a segment
 * may first wait as a spare. A reused file is marked by its name: behind its first MiB, it has stale records in the
 * place of zeros.
 */
import { join } from "node:path";

const REUSED = "-reused.log";

export function segmentPath(directory: string, number: number, isReusedFile = false): string {
  return join(directory, `${number.toString(16).padStart(12, "0")}${isReusedFile ? REUSED : ".log"}`);
}

/** Undefined for other files. */
export function segmentNumberOf(name: string): number | undefined {
  return /^[0-9a-f]{12}(-reused)?\.log$/.test(name) ? Number.parseInt(name.slice(0, 12), 16) : undefined;
}

export function isReused(path: string): boolean {
  return path.endsWith(REUSED);
}
