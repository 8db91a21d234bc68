/**
 * A data directory is *covered* when another one has taken its path, as when a disk is mounted over a running server.
 * The engine's paths then lead to files that it must not touch, often under the very names of its own. So it asks
 * before each use of a path that could change a file. A check each second would be too late for a trim of the log.
 */
import type { Files } from "./files.ts";

/** The refusal has the code of a full disk, after which the engine's background work waits, and reads go on. */
export function unlessCovered(files: Files, isCovered: () => Promise<boolean> | undefined): Files {
  async function guarded<T>(path: string, change: () => Promise<T>): Promise<T> {
    // mutation: covered-directory-stays
    if (await isCovered())
      throw Object.assign(new Error(`${path} now belongs to another data directory`), { code: "ENOSPC" });
    return change();
  }
  return {
    open: (path, mode) => guarded(path, () => files.open(path, mode)),
    makeFolder: (path) => guarded(path, () => files.makeFolder(path)),
    rename: (from, to) => guarded(from, () => files.rename(from, to)),
    remove: (path) => guarded(path, () => files.remove(path)),
    removeFolder: (path) => guarded(path, () => files.removeFolder(path)),
    // A new state is synced before it is opened by its path.
    syncFile: (path) => guarded(path, () => files.syncFile(path)),
    syncFolder: (path) => files.syncFolder(path),
    openSync: (path) => files.openSync(path),
    size: (path) => files.size(path),
    list: (path) => files.list(path),
    freeBytes: (path) => files.freeBytes(path),
    ...(files.stat && { stat: files.stat.bind(files) }),
    ...(files.copiesOnWrite && { copiesOnWrite: files.copiesOnWrite.bind(files) }),
    ...(files.retainsExtents && { retainsExtents: files.retainsExtents.bind(files) }),
  };
}
