/** The changes that a takeover makes to files. Each is durable when it resolves, and atomic. */
import { mkdir, open, rename, rm, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { syncDirectory } from "@rookery/storage/internal";

export interface Files {
  /**
   * Creates the directory if necessary.
   * @param mode - Default: what the process's umask allows.
   */
  write(path: string, content: string | AsyncIterable<Uint8Array>, mode?: number): Promise<void>;
  /** Creates the directory if necessary. */
  move(from: string, to: string): Promise<void>;
  /** Removes a file or a directory, if it is there. */
  remove(path: string): Promise<void>;
}

/**
 * The prefix of temporary files. ZooKeeper would take a name that begins with `log.` or `snapshot.`, or ends in `.tmp`,
 * for one of its own.
 */
export const DRAFT_PREFIX = "draft-of-";

export const REAL_FILES: Files = {
  async write(path, content, mode) {
    const directory = dirname(path);
    const draft = join(directory, `${DRAFT_PREFIX}${basename(path)}`);
    await makeDirectory(directory);
    const file = await open(draft, "w", mode);
    try {
      await writeFile(file, content);
      await file.sync();
    } catch (error) {
      await rm(draft, { force: true });
      throw error;
    } finally {
      await file.close();
    }
    await rename(draft, path);
    await syncDirectory(directory);
  },
  async move(from, to) {
    await makeDirectory(dirname(to));
    await rename(from, to);
    for (const directory of new Set([dirname(to), dirname(from)])) await syncDirectory(directory);
  },
  async remove(path) {
    await rm(path, { recursive: true, force: true });
    await syncDirectory(dirname(path)).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== "ENOENT") throw error;
    });
  },
};

async function makeDirectory(directory: string): Promise<void> {
  if ((await mkdir(directory, { recursive: true })) !== undefined) await syncDirectory(dirname(directory));
}
