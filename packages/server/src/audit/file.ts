/**
 * The audit log's file, which is rotated at a size limit. Another program, such as logrotate, may also move, remove or
 * truncate it at any time, and need not send a signal. Calls must not overlap.
 */
import type { Stats } from "node:fs";
import { type FileHandle, mkdir, open, rename, rm, stat } from "node:fs/promises";
import { dirname } from "node:path";
import { setTimeout as pause } from "node:timers/promises";

/**
 * How long the program that has moved the file may take to make the next one, in milliseconds. logrotate renames one
 * that already exists.
 */
const MOVING_MS = 250;
/** How long that program may take to remove a file that it has read to its end, in milliseconds. */
const COMPRESSING_MS = 750;

export class AuditFile {
  readonly path: string;
  private readonly bytesMax: number;
  private readonly kept: number;
  private opened: { readonly handle: FileHandle; readonly stats: Stats } | undefined;
  private bytes = 0;

  constructor(path: string, bytesMax: number, kept: number) {
    this.path = path;
    this.bytesMax = bytesMax;
    this.kept = kept;
  }

  /** Returns the handle of the file at `path`, and reopens it if it was moved or removed. */
  async open(): Promise<FileHandle> {
    if (this.opened !== undefined) {
      const { handle } = this.opened;
      if ((await this.statIfCurrent()) !== undefined) return handle;
      await this.close();
      await pause(MOVING_MS);
    }
    await mkdir(dirname(this.path), { recursive: true });
    const handle = await open(this.path, "a", 0o640);
    this.opened = { handle, stats: await handle.stat() };
    return handle;
  }

  /** Resolves to the number of bytes written. The caller retries the rest. */
  async append(bytes: Buffer): Promise<number> {
    const handle = await this.open();
    const { bytesWritten } = await handle.write(bytes);
    const stats = await this.statIfCurrent();
    if (stats === undefined) {
      // The file was moved during the write. If it is compressed at once, the copy may lack these lines, so write them
      // again: duplicates are better than gaps.
      await pause(COMPRESSING_MS);
      return (await handle.stat()).nlink === 0 ? 0 : bytesWritten;
    }
    // A path such as /dev/stdout is not ours to rotate.
    if (!/^\/(dev\/(?!shm\/)|proc\/)/.test(this.path)) this.bytes = stats.size;
    return bytesWritten;
  }

  /** The stats of the file at `path`. Undefined if that is no longer the open file. */
  private async statIfCurrent(): Promise<Stats | undefined> {
    const stats = await stat(this.path).catch(() => undefined);
    const own = this.opened?.stats;
    return stats?.ino === own?.ino && stats?.dev === own?.dev ? stats : undefined;
  }

  async rotateIfFull(): Promise<void> {
    if (this.bytes < this.bytesMax) return;
    const { path, kept } = this;
    await this.close();
    if (kept === 0) await rm(path, { force: true });
    // Shift only up to the first unused number. A rotation that fails halfway is repeated, and must not push out a file
    // each time.
    let unused = Math.min(1, kept);
    while (unused < kept && (await stat(`${path}.${unused}`).catch(() => undefined)) !== undefined) unused++;
    for (let number = unused; number > 0; number--) {
      const from = number === 1 ? path : `${path}.${number - 1}`;
      await rename(from, `${path}.${number}`).catch((error: NodeJS.ErrnoException) => {
        if (error.code !== "ENOENT") throw error;
      });
    }
    await this.open();
  }

  async close(): Promise<void> {
    const { opened } = this;
    this.opened = undefined;
    this.bytes = 0;
    await opened?.handle.close();
  }
}
