/** Writes a file atomically: it is written under a temporary name, flushed, and renamed when it is complete. */
import { randomBytes } from "node:crypto";
import { lstat, open, readdir, rename, rm, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { syncDirectory } from "@rookery/storage/internal";
import { Refusal } from "./refusal.ts";

/** A temporary file that was not written for so long belongs to a dead writer. */
const DRAFT_ABANDONED_MS = 3_600_000;

/**
 * Writes `bytes` to `path`. If the name ends in .gz, the file is compressed.
 * @param check - Reads the file before it gets its name. If this throws, the file is removed.
 */
export async function writeNewFile(
  path: string,
  bytes: AsyncIterable<Uint8Array>,
  check: (draft: string) => Promise<void>,
  signal?: AbortSignal,
): Promise<void> {
  if (await isSpecial(path))
    throw new Refusal(
      `${path} is not a regular file, and would be replaced by one. For a pipe or a device: rookery backup - > ${path}`,
    );
  // Others may write a file of this name at the same time, also on another machine. The last one that is complete
  // stays.
  const draft = `${path}.${randomBytes(8).toString("hex")}.part`;
  const handle = await open(draft, "wx", 0o640);
  try {
    await removeAbandonedDrafts(path, (await handle.stat()).mtimeMs);
    const file = handle.createWriteStream({ flush: true });
    const options = signal === undefined ? {} : { signal };
    if (path.endsWith(".gz")) await pipeline(bytes, createGzip({ level: 3 }), file, options);
    else await pipeline(bytes, file, options);
    await check(draft);
    signal?.throwIfAborted();
    await rename(draft, path);
  } catch (error) {
    await handle.close().catch(() => {});
    await rm(draft, { force: true });
    throw error;
  }
  await syncDirectory(dirname(path));
}

/** Whether this is a device, a pipe or a socket. /dev/stdout is a link, which may lead to an ordinary file. */
async function isSpecial(path: string): Promise<boolean> {
  const statOf = dirname(path) === "/dev" ? lstat : stat;
  return (await statOf(path).catch(() => undefined))?.isFile() === false;
}

/** @param nowMs - The time on the clock of the file system. */
async function removeAbandonedDrafts(path: string, nowMs: number): Promise<void> {
  const directory = dirname(path);
  for (const name of await readdir(directory)) {
    if (
      !name.startsWith(`${basename(path)}.`) ||
      !/^(?:[0-9a-f]{16}\.)?part$/.test(name.slice(basename(path).length + 1))
    )
      continue;
    const { mtimeMs = nowMs } = (await stat(join(directory, name)).catch(() => undefined)) ?? {};
    // Another user's temporary file may not be removable.
    if (nowMs - mtimeMs > DRAFT_ABANDONED_MS) await rm(join(directory, name)).catch(() => {});
  }
}
