/**
 * What a storage engine consists of: a meta record with the member's identity and promises, a log, a state, and the
 * ways they can fail.
 */
import type { Founder } from "@rookery/protocol/peer";
import type { LogPosition, TransactionLog } from "./log.ts";
import type { StateChange, StateStore } from "./state.ts";

/** The member's small meta record. Each change rewrites the whole record (`packages/consensus/DESIGN.md` §5.1). */
export interface Meta {
  /** Identity of the ensemble, 16 lower-case hex digits. */
  readonly clusterId: string;
  /** Id of this member, 1 to 255. */
  readonly sid: number;
  /** Number of this disk's life, counted from 1. */
  readonly incarnation: number;
  readonly acceptedEpoch: number;
  readonly acceptedLeader: number;
  readonly damaged: boolean;
  /** Identity of this disk, a random number from 1 to 2^53−1, drawn when the directory was made. */
  readonly nonce: number;
  /** The disks that bootstrapped the ensemble. Empty until this member belongs to an ensemble. */
  readonly founders: readonly FounderDisk[];
  /** True once all initial members have persisted the same `founders`. Only then does this member take part. */
  readonly belongs: boolean;
}

export type FounderDisk = Founder;

/**
 * How much space the medium has.
 * - `low`: the engine refuses new data. Requests that free space (deletes, the ends of sessions) use a reserve that the
 *   engine keeps
 *   for them.
 * - `none`: the reserve is used up. The engine refuses everything that must be logged.
 */
export type Space = "ok" | "low" | "none";

/** What recovery found and did, for log messages and reports. */
export interface Recovery {
  /** True when the directory was empty. */
  readonly created: boolean;
  /** Number of log entries behind `state.applied`. They will be replayed. */
  readonly replayEntries: number;
  /** Number of bytes that recovery cut from a torn tail. These bytes were never acknowledged. */
  readonly tornBytes: number;
  /** File and offset of the torn tail. Undefined if there was none. */
  readonly tornAt: string | undefined;
  /** The newest index that any record read by recovery calls committed. 0 when no record does. */
  readonly commitHint: number;
  readonly elapsedMs: number;
  /**
   * Why there is no state, although the log and the meta record are intact: the state on the disk is corrupt. The only
   * operation that such an engine allows is an installation. The installation keeps the log if the log holds the
   * installed position.
   */
  readonly stateLost?: string | undefined;
  /**
   * Set if files of the log are missing, which only {@link ReadOptions.mayLackLog} allows. Entries behind `log.last`
   * may be lost. `knownEnd` is where the log ended, if an orderly close has recorded that.
   */
  readonly logLost?: { readonly knownEnd: LogPosition | undefined } | undefined;
  /**
   * The earlier format in which the state was stored, if the engine has migrated it and it has got no further entry
   * since. The owner may have to migrate its own records too.
   */
  readonly migratedFrom?: number | undefined;
}

/** Limit for the bytes of keys and values in one {@link Installation.put}. A single row may exceed it. */
export const INSTALL_BYTES_MAX = 1024 * 1024;
/** How many calls of {@link Installation.put} may be unsettled at a time. */
export const INSTALL_PUTS_MAX = 16;

/**
 * A replacement of the whole state, built beside the present state. The present state can still be read and written
 * meanwhile. An installation ends with `finish` or `abort`. The engine's `close` aborts it.
 */
export interface Installation {
  /**
   * Adds rows with keys and values. Rows ascend by table, then by key, over all calls (an invariant, asserted). A call
   * takes at most {@link INSTALL_BYTES_MAX} bytes, and {@link INSTALL_PUTS_MAX} calls may be unsettled at a time.
   * Resolves when the rows are written, in the order of the calls, though not yet durably. The caller may then send as
   * many more rows, and may use the buffers again. Rejects with {@link StorageError} `FULL` or `UNUSABLE` if the rows
   * could not be written, after which the caller must abort. Rejects with `FAILED` if the engine has ended.
   */
  put(rows: readonly StateChange[]): Promise<void>;
  /**
   * Activates the replacement, durably and in one step. Appends, truncations and commits that were requested earlier
   * settle first. Requesting more of them before this resolves is a bug. Afterwards `engine.state` has exactly the
   * installed rows, and its `applied` is the installed position. `engine.log` is empty, and its `last` is that
   * position, too. After a crash either all of this holds or none of it. Rejects with `FULL`, and then everything is as
   * before, or with `FAILED`.
   */
  finish(): Promise<void>;
  /** Gives up the installation and removes its rows. Does nothing after `finish` has resolved. */
  abort(): Promise<void>;
}

/** Bytes on the medium. */
export interface Sizes {
  readonly stateBytes: number;
  /** The part of `stateBytes` that holds data, if the engine can tell. */
  readonly stateUsedBytes?: number;
  /** How many rows a compaction that is under way has copied, if the engine can tell. */
  readonly compactedRows?: number;
  readonly logBytes: number;
  /** The disk space that is left, if the engine can tell. */
  readonly freeBytes?: number;
  /**
   * The space that is left on the log's disk, if the log has one of its own. `freeBytes` is that of the state's disk
   * then.
   */
  readonly logFreeBytes?: number;
  /** For an engine that collects scattered changes in sorted runs, and merges them in the background. */
  readonly runs?:
    | {
        readonly count: number;
        readonly bytes: number;
        /** How many of their rows are not merged yet. */
        readonly unsweptRows: number;
        /** The runs as a multiple of their nearest limit. */
        readonly debt: number;
        /** False while commits make all changes in place. */
        readonly isInUse: boolean;
      }
    | undefined;
}

export interface StorageEngine extends AsyncDisposable {
  readonly meta: Meta;
  /** Replaces the meta record. Resolves when the new record is durable. */
  writeMeta(meta: Meta): Promise<void>;
  /** The same object for the engine's whole life. An installation empties it in place. */
  readonly log: TransactionLog;
  /**
   * The active state. An installation replaces this object. The old object must not be used any more, except for its
   * open snapshots.
   */
  readonly state: StateStore;
  /**
   * Begins to replace state and log by another member's snapshot at `position`, which must not be below
   * `state.applied`. One installation at a time (an invariant, asserted).
   */
  install(position: LogPosition): Promise<Installation>;
  readonly recovery: Recovery;
  readonly space: Space;
  /**
   * The path of a file of the state that another program has deleted or replaced. The next start would lack it, so
   * `space` is `none` meanwhile, whatever is free on the disk.
   */
  readonly lostFile?: string | undefined;
  /** Called on each change of `space`. */
  onSpace: ((space: Space) => void) | undefined;
  /**
   * Called once, when a write, flush or commit has failed, or when a stored record of the state is not what was written
   * (`CORRUPT`). The member must then stop (D12).
   */
  onFailure: ((error: StorageError) => void) | undefined;
  /**
   * True while entries that the state lacks take disk space that is getting short. The owner should then commit without
   * delay.
   */
  readonly wantsCommit?: boolean | undefined;
  /**
   * How many changed rows the owner should collect at most before it waits for a commit. More may not fit in the disk
   * space that is left.
   */
  readonly commitRowsMax?: number | undefined;
  /**
   * For a member whose disk cannot hold its own state beside another member's of `incomingBytes`. If the other state
   * would fit alone, the engine marks its own as lost and resolves to true. The owner must then close the engine and
   * open it again, and finds {@link Recovery.stateLost} unless the log restores the state. The log and the meta record
   * stay.
   */
  discardState?(incomingBytes: number): Promise<boolean>;
  /**
   * Gives the state's free space back to the file system, while reads and writes continue. Resolves to why that could
   * not be done, or to undefined when it is done. `signal` cancels it.
   */
  compact?(signal?: AbortSignal): Promise<string | undefined>;
  /**
   * If this is set, the engine does not compact by itself. It calls this from time to time while a compaction is due.
   */
  onCompactionDue?: (() => void) | undefined;
  sizes(): Sizes;
  /** Waits for operations in flight. Then releases the files and the directory's lock. */
  close(): Promise<void>;
}

/** What a server passes to the engine that it opens. */
export interface EngineOptions {
  /** The data directory. It exists already. */
  readonly folder: string;
  /** Names of the state's tables. Changes refer to a table by its index in this list. */
  readonly tables: readonly string[];
  /** The member and the ensemble that the stored data must belong to. Without them, any stored identity is accepted. */
  readonly sid?: number;
  readonly clusterId?: string;
}

/** What a command passes to the engine of a stopped server. */
export interface ReadOptions extends EngineOptions {
  /** Accepts a state whose log is missing, entirely or in part. See {@link Recovery.logLost}. Default false. */
  readonly mayLackLog?: boolean;
  /** Checks all stored records at once, and rejects with `CORRUPT` where a start would repair them. Default false. */
  readonly mustBeIntact?: boolean;
}

/** What an npm package must export so that the setting `storageEngine` can name it. */
export interface EnginePackage {
  /** Rejects with a {@link StorageError}. */
  openEngine(options: EngineOptions): Promise<StorageEngine>;
  /**
   * Opens the directory of a server that is stopped, and writes nothing there. What is committed to the engine's state
   * stays in memory or in a copy. Commands that only read use it. Without it, they copy the whole directory.
   */
  readEngine?(options: ReadOptions): Promise<StorageEngine>;
}

export type StorageErrorCode =
  /** A write, flush or commit failed. The engine is dead. The process must restart and recover. */
  | "FAILED"
  /** Not enough space. Nothing was written. */
  | "FULL"
  /** Another process holds the directory. */
  | "LOCKED"
  /** Stored bytes in front of the log's tail are not what was written. Never repaired silently. */
  | "CORRUPT"
  /** The directory was written by a newer version. It was not touched. */
  | "NEWER_FORMAT"
  /** The directory cannot be used: rights are missing, it is not a directory, or it belongs to another member. */
  | "UNUSABLE";

/**
 * Why storage could not carry out a request. Programs switch on `code`. `message` says what happened, where, and what
 * to do.
 */
export class StorageError extends Error {
  override readonly name = "StorageError";
  readonly code: StorageErrorCode;

  constructor(code: StorageErrorCode, message: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.code = code;
  }

  /**
   * True also for an error of another copy of this package. An engine that is installed by itself may bring its own
   * copy.
   */
  static override [Symbol.hasInstance](value: unknown): value is StorageError {
    return value instanceof Error && value.name === "StorageError" && "code" in value;
  }
}
