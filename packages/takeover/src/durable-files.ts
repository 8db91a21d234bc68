/** The changes that a takeover makes to files. Each is durable when it resolves, and a crash leaves it whole or not begun. */
import { mkdir, open, rename, rm, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";

export interface Files {
  /** Makes the folder, if need be. @param mode - Default: what the process's mask allows. */
  write(path: string, content: string | AsyncIterable<Uint8Array>, mode?: number): Promise<void>;
  /** Makes the folder, if need be. */
  move(from: string, to: string): Promise<void>;
  /** Removes a file or a folder, if it is there. */
  remove(path: string): Promise<void>;
}

/** ZooKeeper takes a name that begins with `log.` or `snapshot.`, or ends in `.tmp`, for one of its own. */
export const DRAFT_PREFIX = "draft-of-";

export const REAL_FILES: Files = {
  async write(path, content, mode) {
    const folder = dirname(path);
    const draft = join(folder, `${DRAFT_PREFIX}${basename(path)}`);
    await makeFolder(folder);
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
    await syncFolder(folder);
  },
  async move(from, to) {
    await makeFolder(dirname(to));
    await rename(from, to);
    for (const folder of new Set([dirname(to), dirname(from)])) await syncFolder(folder);
  },
  async remove(path) {
    await rm(path, { recursive: true, force: true });
    await syncFolder(dirname(path)).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== "ENOENT") throw error;
    });
  },
};

async function makeFolder(folder: string): Promise<void> {
  if ((await mkdir(folder, { recursive: true })) !== undefined) await syncFolder(dirname(folder));
}

async function syncFolder(folder: string): Promise<void> {
  // Windows cannot open a folder.
  if (process.platform === "win32") return;
  const handle = await open(folder, "r");
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
