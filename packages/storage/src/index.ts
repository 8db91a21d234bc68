/**
 * The ports that a storage engine implements, and an engine in memory. This package does not interpret the bytes that
 * it stores.
 */
export { type Chained, chainOf } from "./chain.ts";
export {
  type EngineOptions,
  type EnginePackage,
  type FounderDisk,
  type Installation,
  type Meta,
  type ReadOptions,
  type Recovery,
  type Sizes,
  type Space,
  type StorageEngine,
  StorageError,
  type StorageErrorCode,
} from "./engine.ts";
export {
  type EntryKind,
  type Expiry,
  GENESIS,
  type LogEntry,
  type LogPosition,
  type Pin,
  type ReadLimit,
  TRANSACTION,
  type TransactionLog,
} from "./log.ts";
export type { Medium, MediumReader, MediumSnapshot, Write } from "./medium.ts";
export { type EngineOnOptions, engineOn } from "./medium-engine.ts";
export { type MemoryEngine, type MemoryEngineOptions, openMemoryEngine } from "./memory.ts";
export { type Flush, type FlushOperation, type Lane, MemoryDisk, type Survivors } from "./memory-medium.ts";
export type { KeyRange, PrefetchOptions, StateChange, StateReader, StateSnapshot, StateStore } from "./state.ts";
