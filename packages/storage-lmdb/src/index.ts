/**
 * A storage engine for Rookery: a segmented log with group commit, and behind it the state in LMDB. It does not
 * interpret the bytes that it stores.
 */

export { type File, type Files, realFiles } from "./directory/files.ts";
export { type Lock, lockDirectory } from "./directory/lock.ts";
export { checkLogOwner } from "./directory/log-owner.ts";
export { removeLmdbData } from "./directory/remove.ts";
export {
  type LmdbEngineOptions,
  type LmdbOptions,
  openLmdbEngine,
  openLmdbEngine as openEngine,
  readLmdbEngine,
  readLmdbEngine as readEngine,
} from "./engine.ts";
export { cutStoredLog, readStoredLog } from "./log/inspect.ts";
export type { Logger } from "./logger.ts";
