/**
 * What a storage medium must be able to do. {@link engineOn} turns a medium into an engine. The engine owns every rule
 * of the ports: order, batches, pins, when a write counts as durable, installations, and free space. The engine also
 * makes sure that nothing is written after the first failure.
 */
import type { Meta, Recovery } from "./engine.ts";
import type { LogEntry, LogPosition } from "./log.ts";
import type { KeyRange, StateChange } from "./state.ts";

/**
 * One change of the medium. The medium carries out a change atomically, also when power fails meanwhile.
 *
 * - `append`: adds entries behind the last one. `commitHint` is the newest index known to be committed, for a medium
 *   that records it.
 * - `truncate`: forgets the entries above `index`.
 * - `trim`: may forget the entries up to and including `base`.
 * - `commit`: changes rows, and sets `applied`.
 * - `meta`: replaces the meta record.
 * - `stage`: adds rows to a replacement of the state, which no read sees yet.
 * - `replace`: activates the replacement, at `position` and with an empty log.
 * - `discard`: forgets the replacement, if there is one. This comes before the first `stage` of each replacement, too.
 */
export type Write =
  | { readonly type: "append"; readonly entries: readonly LogEntry[]; readonly commitHint: number }
  | { readonly type: "truncate"; readonly index: number }
  | { readonly type: "trim"; readonly base: LogPosition }
  | { readonly type: "commit"; readonly changes: readonly StateChange[]; readonly applied: LogPosition }
  | { readonly type: "meta"; readonly meta: Meta }
  | { readonly type: "stage"; readonly rows: readonly StateChange[] }
  | { readonly type: "replace"; readonly position: LogPosition }
  | { readonly type: "discard" };

/**
 * Reads rows in the order of their keys. Reads are synchronous, since a server answers from them within one event-loop
 * iteration.
 */
export interface MediumReader {
  /** The value, or undefined. The value may be a view that is valid only until the next call. */
  get(table: number, key: Uint8Array): Uint8Array | undefined;
  /**
   * Calls `visit` for each row until `visit` returns false. `visit` may read meanwhile. Without `values`, `visit` uses
   * only the keys.
   */
  scan(
    table: number,
    range: KeyRange,
    values: boolean,
    visit: (key: Uint8Array, value: Uint8Array) => boolean | void,
  ): void;
}

export interface MediumSnapshot extends MediumReader {
  /** The position of the commit whose rows this snapshot shows. */
  readonly applied: LogPosition;
  /** Resolves when no read-ahead for this snapshot is in progress. Never rejects. */
  readAhead?(): Promise<void>;
  close(): void;
}

export interface Medium extends MediumReader {
  /** Where the medium is, for messages. */
  readonly name: string;
  /** What the medium held when it was opened. A replacement of the state that was not activated does not count. */
  readonly found: {
    /** Undefined when the medium is new. */
    readonly meta: Meta | undefined;
    /**
     * `base` is the position before the oldest entry, and `last` is that of the newest. They are equal when the log is
     * empty.
     */
    readonly base: LogPosition;
    readonly last: LogPosition;
    readonly applied: LogPosition;
    /** What else the medium knows about its recovery, for reports. */
    readonly recovery?: Partial<Omit<Recovery, "replayEntries">>;
  };
  /**
   * True for a medium that can write to log, state and meta record at the same time, so that the log does not wait for
   * a large commit. The writes of each of these four groups still come one at a time: `append`, `truncate` and `trim`;
   * `commit`; `meta`; `stage`, `replace` and `discard`. Without this, every write waits for the one before it.
   */
  readonly parallel?: boolean;
  /**
   * Carries out a change. The change survives a loss of power once this returns, or once the returned promise resolves.
   * The engine makes the next call only then. Any error ends the engine. Reads go on while the promise is pending. They
   * may see a commit or not yet, but must see the old state and log during a `replace`.
   */
  write(write: Write): Promise<void> | void;
  /**
   * Entries from `from` to `to`, which the medium holds. It may stop early when it has `bytesMax` bytes, but returns at
   * least one entry.
   */
  readLog(from: number, to: number, bytesMax: number): readonly LogEntry[];
  /** The state as it is now. Later writes do not change the snapshot. Up to 8 snapshots are open at a time. */
  snapshot(): MediumSnapshot;
  /**
   * Index of the newest log entry that should go, so that the log keeps to a limit in bytes. 0 while nothing has to go.
   */
  readonly logSurplus?: number;
  /** That limit. Without it, a server keeps a fixed number of entries. */
  readonly logBytesMax?: number | undefined;
  /** About how many bytes the log's entries above `index` take. */
  logBytesAfter?(index: number): number;
  /** Bytes that can still be written. */
  freeBytes(): number;
  sizes(): { readonly stateBytes: number; readonly logBytes: number };
  close(): Promise<void> | void;
}
