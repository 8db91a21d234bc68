/** Removes what the engine has stored in a data directory. Other files there stay, also in the directory of the log. */
import { promises as fs } from "node:fs";
import { join } from "node:path";
import { StorageError } from "@rookery/storage";
import { isFileManagerMetadata } from "@rookery/storage/internal";
import { realFiles } from "./files.ts";
import { lockDirectory } from "./lock.ts";
import { OWN_NAME } from "./log-directory.ts";
import { checkLogOwner } from "./log-owner.ts";

const OWN = /^(meta|meta\.tmp|state(\.([1-9]\d*|none))?|log\.back)$/;

/**
 * A removal that is cut short leaves a directory that must be removed again, and not opened.
 * @param options - With `keepsLogDirectory`, the log's directory and the link to it stay for a new log. An operator
 * may have made the link, or mounted a disk there.
 * @throws {@link StorageError} `LOCKED` while a process has the directory open.
 */
export async function removeLmdbData(
  directory: string,
  options?: { readonly keepsLogDirectory?: boolean },
): Promise<void> {
  const lock = await lockDirectory(directory);
  try {
    const isOwnLog = await checkLogOwner(directory).then(
      () => true,
      (error) => (error instanceof StorageError ? false : Promise.reject(error)),
    );
    // Another directory's log stays. Its link goes first, since the meta record is what tells the two apart.
    if (!isOwnLog) await fs.unlink(join(directory, "log"));
    for (const name of await fs.readdir(directory)) {
      const path = join(directory, name);
      if (OWN.test(name)) await fs.rm(path, { recursive: true, force: true });
      else if (name === "log" || name === "log.moved")
        await removeLog(path, name === "log" && options?.keepsLogDirectory === true);
    }
    await realFiles.syncFolder(directory);
  } finally {
    await lock.release();
  }
}

/** The link to a log on another disk goes last, so that nothing is left that it led to. */
async function removeLog(path: string, keepsDirectory: boolean): Promise<void> {
  const place = await fs.realpath(path);
  const names = await fs.readdir(place);
  const own = names.filter((name) => OWN_NAME.test(name) || isFileManagerMetadata(name));
  for (const name of own) await fs.rm(join(place, name));
  await realFiles.syncFolder(place);
  if (keepsDirectory || own.length < names.length) return;
  const isLink = (await fs.lstat(path)).isSymbolicLink();
  if (isLink) await fs.unlink(path);
  await fs.rmdir(place);
}
