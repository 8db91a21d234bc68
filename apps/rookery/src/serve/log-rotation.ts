/**
 * Bounds a file to which the server's output is redirected. The server does not own its descriptor, so the file is
 * copied and truncated.
 *
 * **Invariant**: the file is truncated only when the copy holds every line that this process has written to it.
 */
import { appendFileSync, closeSync, openSync, readSync, truncateSync } from "node:fs";
import { copyFile, open, rm, stat, statfs } from "node:fs/promises";
import type { Logger } from "@rookery/server";

const BYTES_MAX = 64 * 2 ** 20;
const POLL_MS = 10_000;

/** A failure is logged once, until a rotation has succeeded again. */
export function keepRotating(path: string, logger: Pick<Logger, "warn">, hasFailed = false): void {
  const poll = async (): Promise<void> => {
    const error = await rotate(path, BYTES_MAX);
    if (error !== undefined && !hasFailed)
      logger.warn(
        { code: "LOG_ROTATION_FAILED", file: path, error: error.message },
        "cannot rotate the log file; it keeps all its lines and continues to grow",
      );
    keepRotating(path, logger, error !== undefined);
  };
  setTimeout(() => void poll(), POLL_MS).unref();
}

/**
 * Moves the content of a file above `bytesMax` to `path.1`. Resolves to the error if that failed, and the file is
 * unchanged then.
 */
export async function rotate(path: string, bytesMax: number): Promise<Error | undefined> {
  const size = await sizeOf(path);
  if (size <= bytesMax) return undefined;
  const older = `${path}.1`;
  try {
    // A copy that cannot fit would only destroy the older part, and fill a disk that the data may be on.
    const { bavail, bsize } = await statfs(path);
    if (bavail * bsize + (await sizeOf(older)) < size) return new Error(`no disk space for a copy of ${size} bytes`);
    await copyFile(path, older);
    const copy = await open(older, "r+");
    await copy.sync().finally(() => copy.close());
    moveTail(path, await sizeOf(older), older);
    return undefined;
  } catch (error) {
    await rm(older, { force: true }).catch(() => {});
    return error as Error;
  }
}

/**
 * Copies the lines that came during the copy, and empties the file. It is synchronous, so this process adds no line in
 * between.
 */
function moveTail(path: string, from: number, older: string): void {
  const file = openSync(path, "r");
  try {
    const chunk = Buffer.allocUnsafe(64 * 1024);
    for (let at = from, got = 1; got > 0; at += got) {
      got = readSync(file, chunk, 0, chunk.length, at);
      appendFileSync(older, chunk.subarray(0, got));
    }
  } finally {
    closeSync(file);
  }
  truncateSync(path);
}

function sizeOf(path: string): Promise<number> {
  return stat(path).then(
    ({ size }) => size,
    () => 0,
  );
}
