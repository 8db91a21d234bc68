/**
 * What the log and the state of an engine on a medium need from the engine itself, and what the engine can use of its
 * medium.
 */
import type { Recovery, Sizes, StorageEngine, StorageError } from "./engine.ts";
import type { Expiry, LogEntry, LogPosition } from "./log.ts";
import type { Medium, MediumSnapshot, Write } from "./medium.ts";
import type { StateStore } from "./state.ts";
import type { Done } from "./write-queue.ts";

/** A write as the engine hands it over: with what it has found out on the way. */
export type EngineWrite =
  | Exclude<Write, { readonly type: "append" | "truncate" | "replace" }>
  /** `checksums` has the CRC-32 of each payload. */
  | (Extract<Write, { readonly type: "append" }> & { readonly checksums: readonly number[] })
  /** `last` is the position of entry `index`. */
  | (Extract<Write, { readonly type: "truncate" }> & { readonly last: LogPosition })
  /** `keepsLog` is what {@link EngineMedium.keepsLog} has returned. */
  | (Extract<Write, { readonly type: "replace" }> & { readonly keepsLog: boolean });

/** A medium that may also have its log in files. A file is read in chunks, and removed as a whole. */
export interface EngineMedium
  extends Omit<Medium, "found" | "readLog" | "sizes" | "snapshot">,
    Pick<StateStore, "isCold" | "prefetch"> {
  readonly found: Omit<Medium["found"], "recovery"> & { readonly recovery?: Partial<Recovery> };
  readLog(from: number, to: number, bytesMax: number): readonly LogEntry[] | Promise<readonly LogEntry[]>;
  /** The position of an entry in the log, at once. A medium whose `readLog` returns promises has this. */
  positionOf?(index: number): LogPosition;
  /**
   * Takes the oldest entries out of the log: those up to `index`, or fewer. Returns the position before the oldest that
   * is left. The write `trim` comes next, beside other writes of the log, and ends when the space is free. Without
   * this, the log drops every entry up to `index`.
   */
  dropTo?(index: number): LogPosition;
  /**
   * Whether the medium takes an append of these entries while other appends are under way. Their promises may resolve
   * in any order. After a crash the medium finds a prefix of the log, with each append that has resolved together with
   * all before it.
   */
  overlaps?(entries: readonly LogEntry[]): boolean;
  /** Like {@link Medium.logSurplus}, when no entry above `index` may go. */
  surplusUpTo?(index: number): number;
  /** Whether the log stays when a state at `position` is activated. By default an installation empties the log. */
  keepsLog?(position: LogPosition): Promise<boolean>;
  snapshot(expiry?: Expiry): MediumSnapshot;
  sizes(): Sizes;
  /** See {@link StorageEngine.lostFile}. */
  readonly lostFile?: string | undefined;
  /** See {@link StorageEngine.wantsCommit}. */
  readonly wantsCommit?: boolean;
  /** See {@link StorageEngine.commitRowsMax}. */
  readonly commitRowsMax?: number;
  /** See {@link StorageEngine.compact}. */
  compact?(signal?: AbortSignal): Promise<string | undefined>;
  /** See {@link StorageEngine.discardState}. */
  discardState?(incomingBytes: number): Promise<boolean>;
  /** Called once, when the engine has ended because of this error. */
  failed?(error: StorageError): void;
}

export interface EngineHost {
  readonly medium: EngineMedium;
  /** The error that ended the engine, if any. */
  readonly failure: StorageError | undefined;
  /** How many bytes the log would take now. */
  readonly appendableBytes: number;
  readonly state: { readonly applied: LogPosition };
  readonly log: {
    readonly last: LogPosition;
    /** Resolves when the entries up to `index` are durable. */
    written(index: number): Promise<void>;
  };
  /** Resolves when the write is durable. */
  write(write: EngineWrite): Promise<void>;
  /** Like {@link EngineHost.write}, with a callback instead of a promise. */
  enqueue(write: EngineWrite, done: Done): void;
  /** Whether the write still waits, with no other one behind it. More can be added to it then. */
  isLast(write: EngineWrite): boolean;
  /** Whether an append of these entries would not wait for another write. */
  overlaps(entries: readonly LogEntry[]): boolean;
  assertOpen(): void;
  /**
   * Like {@link EngineHost.assertOpen}, for changes of state or log. These are not allowed while an installation
   * replaces both.
   */
  assertWritable(): void;
  assertReadable(): void;
  /** The error `FULL`, when there is no space for this write of the log. */
  logRefusal(write: Write): StorageError | undefined;
  /** The same for every other write. */
  refusal(write: EngineWrite): StorageError | undefined | Promise<StorageError | undefined>;
}
