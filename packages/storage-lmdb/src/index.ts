/**
 * A storage engine for Rookery: a segmented log with group commit, and behind it the state in LMDB. It does not
 * interpret the bytes that it stores.
 */

export type { File, Files } from "./directory/files.ts";
export {
  type LmdbEngineOptions,
  type LmdbOptions,
  openLmdbEngine,
  openLmdbEngine as openEngine,
  readLmdbEngine,
  readLmdbEngine as readEngine,
} from "./engine.ts";
export type { Logger } from "./logger.ts";
