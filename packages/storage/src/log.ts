/**
 * The port of the replicated log: an append-only sequence of entries with dense indexes.
 * The log stores and returns entries. It does not know what they mean, or which of them are committed.
 */
import type { Entry, Position } from "@rookery/protocol/peer";

/** A position in the log. `chain` is {@link chainOf} the previous entry's chain and this entry. */
export type LogPosition = Position;

/** The position before the first entry of a new log. */
export const GENESIS: LogPosition = { index: 0, epoch: 0, counter: 0, chain: 0 };

/**
 * What an entry carries, as one byte of its record. 1 is a transaction and 2 the start of an epoch. `consensus` may add
 * other kinds.
 */
export type EntryKind = number;
export const TRANSACTION: EntryKind = 1;
export const EPOCH_START: EntryKind = 2;

/** One entry. The payload belongs to the log once it is appended: the buffer must not be modified afterwards. */
export type LogEntry = Entry;

/**
 * How much {@link TransactionLog.read} returns. It stops before the entry that would exceed either limit, but returns
 * at least one.
 */
export interface ReadLimit {
  readonly entriesMax: number;
  readonly bytesMax: number;
}

/** How many pins may be held at a time. */
export const PINS_MAX = 16;

/**
 * Lets the engine close a snapshot, or release a pin, that holds disk space which writes need. Reads of such a snapshot
 * then throw the `StorageError` `FULL`. An engine may ignore this.
 */
export interface Expiry {
  /** Called once, after the snapshot or pin has expired. */
  onExpired(): void;
}

/** Keeps entries from being trimmed until the pin is released. Releasing a pin twice is harmless. */
export interface Pin {
  release(): void;
}

export interface TransactionLog {
  /** Index of the oldest entry that the log still holds, or `last.index + 1` when the log is empty. */
  readonly firstIndex: number;
  /** Position of the newest entry, durable or not. */
  readonly last: LogPosition;
  /** Index of the newest entry known to be durable. Never above `last.index`. */
  readonly durableIndex: number;
  /**
   * Appends entries that follow `last` without a gap (an invariant, asserted). Resolves when these entries and all
   * before them are on the medium. Appends that arrive during a flush share the next flush, unless {@link overlaps}
   * allows them one of their own. Rejects with {@link StorageError} `FAILED`, and so does every later append: a failed
   * flush is never retried (D12).
   * @param commitHint - The newest index known to be committed. The log writes it into its records.
   */
  append(entries: readonly LogEntry[], commitHint: number): Promise<void>;
  /**
   * Whether an append of these entries would begin its flush at once, beside the flushes under way. A caller that
   * collects entries during a flush asks this before it appends them. An engine with one flush at a time leaves this
   * out.
   */
  overlaps?(entries: readonly LogEntry[]): boolean;
  /**
   * How many bytes an append may have now without being refused for lack of disk space. Each entry counts as its
   * payload and 64 bytes. An engine that cannot tell leaves this out.
   */
  readonly appendableBytes?: number;
  /** Entries from `from` on, in order. Throws `RangeError` outside `firstIndex..last.index`. */
  read(from: number, limit: ReadLimit): Promise<readonly LogEntry[]>;
  /**
   * Forgets every entry above `index`, and begins a new generation. Resolves when that is durable, in one order with
   * the appends.
   */
  truncate(index: number): Promise<void>;
  /**
   * Allows the log to drop entries at or below `index`. The log drops whole segments, and never an entry above a pin.
   */
  trim(index: number): Promise<void>;
  /**
   * Index of the newest entry that the log asks its owner to {@link trim}, because the log exceeds its limit in bytes
   * or the medium is short of space. 0 when nothing has to go. Never above what the state has applied, nor above a pin.
   * An engine without a limit in bytes leaves this out.
   */
  readonly surplus?: number;
  /**
   * The limit in bytes to which {@link surplus} keeps the log. A server then trims only the surplus. Without it, a
   * server keeps a fixed number of entries.
   */
  readonly bytesMax?: number | undefined;
  /**
   * About how many bytes the entries above `index` take. `index` is at least `firstIndex - 1`. An engine that cannot
   * tell leaves this out, or returns undefined.
   */
  bytesAfter?(index: number): number | undefined;
  /**
   * Called when `surplus` has risen and space is short. An engine with this callback trims nothing by itself. The owner
   * calls `trim` before the callback returns. The engine then measures the free space again before it refuses a write.
   */
  onSurplus?: (() => void) | undefined;
  /**
   * Keeps every entry above `index` until the pin is released. A member that receives a snapshot at `index` asks for
   * these entries next. At most {@link PINS_MAX} pins are held at a time (an invariant, asserted). An installation
   * empties the log in spite of pins. Throws `RangeError` when entry `index + 1` is already trimmed.
   */
  pin(index: number, expiry?: Expiry): Pin;
}
