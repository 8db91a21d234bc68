/**
 * The port of the durable state: ordered tables of bytes that change in whole batches.
 * Reads are synchronous and see only committed changes. The caller itself keeps what it has applied and not committed
 * yet.
 */
import type { Expiry, LogPosition } from "./log.ts";

/** Longest key, in bytes, that every engine accepts. */
export const KEY_BYTES_MAX = 1900;

/** How many snapshots may be open at a time. */
export const SNAPSHOTS_MAX = 8;

/**
 * One change of a row. An undefined `value` removes the key. Neither buffer may be modified until the commit has
 * settled.
 */
export interface StateChange {
  /** Index of the table in the list of names with which the engine was opened. */
  readonly table: number;
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
  /**
   * The memory of `value` and four more bytes, which the engine may overwrite. So it can append a checksum to a large
   * value without copying it. An engine ignores it unless it begins with that very memory. Do not make it enumerable:
   * it belongs to this change alone, and not to a copy with another key or value.
   */
  readonly extendedValue?: Uint8Array;
}

/** Which keys of a table: from `from` up to, but not including, `to`. Keys are in the order of their bytes. */
export interface KeyRange {
  readonly from: Uint8Array;
  readonly to: Uint8Array;
  /** How many rows a scan visits at most. */
  readonly limit?: number;
  /**
   * Called for deleted rows that a scan has to examine, in an engine that keeps them for a while. They take time and
   * disk reads like other rows, and millions may lie between two visits. Returning false ends the scan. Every row up to
   * `key` has been visited by then, so the caller continues behind it. The key is a view, valid during the call only.
   */
  readonly onSkipped?: ((key: Uint8Array) => boolean | void) | undefined;
}

export interface StateReader {
  /**
   * The value, or undefined. The value is a view that is valid only until the next call on this store, so copy what you
   * keep. `get` and `scan` throw `StorageError` `CORRUPT` when the stored bytes are not what was written. The engine
   * then calls `onFailure`, too.
   */
  get(table: number, key: Uint8Array): Uint8Array | undefined;
  /**
   * Calls `visit` for each row in key order until `visit` returns false. Key and value are views, valid during that
   * call only.
   */
  scan(table: number, range: KeyRange, visit: (key: Uint8Array, value: Uint8Array) => boolean | void): void;
  /** Like `scan`, without reading the values. */
  scanKeys(table: number, range: KeyRange, visit: (key: Uint8Array) => boolean | void): void;
}

export interface PrefetchOptions {
  /** Whether the values are going to be read, besides the keys. */
  readonly withValues?: boolean;
  /** Whether it goes before other prefetches. */
  readonly isUrgent?: boolean;
}

export interface StateStore extends StateReader {
  /** Whether many reads have lately waited for the disk. Readers should {@link prefetch} their rows then. */
  readonly isCold?: boolean;
  /**
   * Brings the first rows of a range into memory without blocking the thread, so that reading them soon after does not
   * block either. Resolves to the key from which another call should continue, or to undefined at the end of the range.
   * Never rejects. A caller may call it in a loop, so it must let the event loop continue now and then, even if memory
   * has all rows.
   */
  prefetch?(table: number, range: KeyRange, options: PrefetchOptions): Promise<Uint8Array | undefined>;
  /** The tables hold the effect of every log entry up to and including this position. */
  readonly applied: LogPosition;
  /**
   * Makes all changes durable together with `applied`, or none of them. One commit at a time (an invariant, asserted).
   * Rejects with {@link StorageError} `FAILED`, and so does every later commit. Rejects with `FULL` only when the
   * engine's `space` says so. Until the commit resolves, reads may show the state from before or after it.
   */
  commit(changes: readonly StateChange[], applied: LogPosition): Promise<void>;
  /**
   * The tables as of one `applied`. Later commits do not change the snapshot, so its owner may scan it in steps and
   * continue each time behind the last key. At most {@link SNAPSHOTS_MAX} are open at a time (an invariant, asserted).
   * Close a snapshot soon: rows that later commits replace keep their space on the medium as long as a snapshot is
   * open. A reader whose speed depends on a peer passes `expiry`.
   */
  snapshot(expiry?: Expiry): StateSnapshot;
}

export interface StateSnapshot extends StateReader {
  readonly applied: LogPosition;
  /**
   * Resolves when the engine has read ahead for this snapshot's scans. A scan that awaits it between its time slices
   * does not compete with that for a slow disk. Never rejects.
   */
  readAhead?(): Promise<void>;
  close(): void;
}
