/**
 * A storage engine for Rookery: a segmented log with group commit, and behind it the state in LMDB. It does not interpret the bytes
 * that it stores.
 */
export {
  type LmdbEngineOptions,
  type LmdbOptions,
  openLmdbEngine,
  openLmdbEngine as openEngine,
  readLmdbEngine,
  readLmdbEngine as readEngine,
} from "./engine.ts";
export { type File, type Files, realFiles } from "./files.ts";
export { cutStoredLog, readStoredLog } from "./inspect.ts";
export { type Lock, lockDirectory, lockFolder } from "./lock.ts";
export type { Logger } from "./logger.ts";
export { removeLmdbData } from "./remove.ts";
