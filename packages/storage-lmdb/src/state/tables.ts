/**
 * The state's tables in LMDB. Reads see the newest transaction or an older one, and verify each value's checksum.
 */

import {
  type KeyRange,
  type LogPosition,
  type MediumReader,
  type MediumSnapshot,
  StorageError,
} from "@rookery/storage";
import { invariant, KEY_BYTES_MAX } from "@rookery/storage/internal";
import type { RangeOptions, Transaction } from "lmdb";
import { depthIn, rootIn } from "../prefetch/pages.ts";
import type { TreeShape } from "../space/commit-space.ts";
import { ALL_CHECKSUMS, Checksums, withoutChecksum } from "./checksums.ts";
import {
  APPLIED_KEY,
  bufferOf,
  CHECKSUMS_KEY,
  decodePosition,
  type Environment,
  putChanges,
  type StoredChange,
  type Table,
  writeChanges,
} from "./environment.ts";

/** The least key of LMDB, which has no empty one, and a key behind every key of the tables. */
export const LEAST: Buffer = Buffer.alloc(1);
export const END: Buffer = Buffer.alloc(KEY_BYTES_MAX + 1, 0xff);
export const NO_VALUE: Uint8Array = new Uint8Array();
export const NO_ROWS: MediumReader = { get: () => undefined, scan: () => {} };

export type Visit = Parameters<MediumReader["scan"]>[3];

/** A snapshot, or the live state. */
export interface ScanSource extends MediumReader {
  /** Stays the same as long as the rows do. Undefined while they are changing. */
  readonly version: number | undefined;
  /** The root page of a table. */
  rootOf(table: number): number;
  /** The value of a stored record. Throws if that is corrupt. */
  verified(table: number, key: Uint8Array, stored: Uint8Array): Uint8Array;
}

/** The pages of the state's file. Open snapshots may still read free ones. */
export interface Pages {
  readonly usedBytes: number;
  readonly freeBytes: number;
}

export const NO_PAGES: Pages = { usedBytes: 0, freeBytes: 0 };

export interface TablesOptions {
  readonly path: string;
  readonly tables: readonly string[];
  /** Called when a record is corrupt. The read that found it throws the same error. */
  readonly onCorruption: (error: StorageError) => void;
}

/** The fields of a table's `getStats` that are needed here. */
interface Stats {
  readonly pageSize: number;
  readonly entryCount: number;
  readonly treeDepth: number;
  readonly treeBranchPageCount: number;
  readonly treeLeafPageCount: number;
  readonly overflowPages: number;
}

export class Tables implements ScanSource {
  /** How many transactions have been committed. Undefined while one is in progress. */
  version: number | undefined = 0;
  readonly environment: Environment;
  readonly checksums: Checksums;
  /** If set, reads see this transaction instead of the newest one. */
  pinned: Transaction | undefined;
  readonly pageBytes: number;
  readonly path: string;
  /** How many tables the caller has. */
  readonly count: number;
  readonly #options: TablesOptions;
  #transactions = 0;
  #counted: { readonly version: number | undefined; readonly stats: readonly Stats[] } | undefined;
  #pages: { readonly version: number; readonly pages: Pages } | undefined;

  constructor(options: TablesOptions, environment: Environment) {
    this.#options = options;
    this.environment = environment;
    const { control } = environment;
    // Without a stored position, nothing was ever committed.
    const isNew = control.get(APPLIED_KEY) === undefined;
    this.checksums = new Checksums(options.tables, isNew ? ALL_CHECKSUMS : control.get(CHECKSUMS_KEY));
    this.pageBytes = (environment.root.getStats() as Stats).pageSize;
    this.path = options.path;
    this.count = options.tables.length;
  }

  /** A change of the engine's own table. */
  own(key: Buffer, value: Buffer | undefined): StoredChange {
    return { table: this.count, key, value };
  }

  /** Makes the changes in one transaction. */
  async write(changes: readonly StoredChange[]): Promise<void> {
    this.version = undefined;
    try {
      await writeChanges(this.environment, changes);
    } catch (error) {
      throw this.failureOf(error as Error);
    }
    if (this.pinned === undefined) this.version = ++this.#transactions;
  }

  /** Like {@link write}, but blocks the event loop. */
  writeSync(changes: Iterable<StoredChange>): void {
    this.environment.root.transactionSync(() => putChanges(this.environment, changes));
    this.version = ++this.#transactions;
  }

  /** Keeps reads on the newest transaction, until the returned function is called. */
  pin(): () => void {
    const transaction = this.environment.root.useReadTransaction();
    this.pinned = transaction;
    return () => {
      this.pinned = undefined;
      this.version = ++this.#transactions;
      transaction.done();
    };
  }

  failureOf(cause: Error): StorageError {
    if (cause instanceof StorageError && (cause.code === "FAILED" || cause.code === "CORRUPT")) return cause;
    const message = `a commit to ${this.path} failed (${cause.message}). The process must be started again to recover.`;
    return new StorageError("FAILED", message, { cause });
  }

  get(table: number, key: Uint8Array, transaction = this.pinned): Uint8Array | undefined {
    const shared = this.#table(table).getBinaryFast(bufferOf(key), transaction && { transaction });
    if (shared === undefined) return undefined;
    // The buffer belongs to lmdb, and native methods see a wrong length for it. A view of exactly the value has the
    // right length.
    return this.verified(table, key, shared.subarray(0, shared.length));
  }

  verified(table: number, key: Uint8Array, stored: Uint8Array): Uint8Array {
    return this.checksums.has(table, key) ? (withoutChecksum(key, stored) ?? this.corrupt(table, key)) : stored;
  }

  /** LMDB's main tree has a record for each table, under its name as a C string. */
  treeOf(table: number, transaction = this.pinned): { readonly root: number; readonly depth: number } {
    const name = Buffer.from(`${this.#options.tables[table]}\0`);
    const tree = (this.environment.root as unknown as Table).getBinaryFast(name, transaction && { transaction });
    return tree === undefined ? { root: -1, depth: 0 } : { root: rootIn(tree, 0), depth: depthIn(tree) };
  }

  rootOf(table: number, transaction = this.pinned): number {
    return this.treeOf(table, transaction).root;
  }

  scan(table: number, range: KeyRange, values: boolean, visit: Visit, transaction = this.pinned): void {
    if (!values) {
      for (const key of this.#table(table).getKeys(rangeOf(range, transaction))) {
        if (visit(key, NO_VALUE) === false) return;
      }
      return;
    }
    for (const { key, value } of this.#table(table).getRange(rangeOf(range, transaction))) {
      if (visit(key, this.verified(table, key, value)) === false) return;
    }
  }

  /** Sizes of the tables' trees. */
  get shapes(): TreeShape[] {
    return this.environment.tables.map(shapeOf);
  }

  /** The shapes for changes that are known to lie in at most so many leaves. */
  shapesWithin(leavesMax: number): TreeShape[] {
    return this.shapes.map((shape) => ({ ...shape, leaves: Math.min(shape.leaves, leavesMax) }));
  }

  get leafBytes(): number {
    return this.#stats().reduce((sum, { treeLeafPageCount }) => sum + treeLeafPageCount * this.pageBytes, 0);
  }

  get rows(): number {
    return this.#stats().reduce((sum, { entryCount }) => sum + entryCount, 0);
  }

  /** As of the last transaction that has ended. The owner of the engine may ask for each request. */
  #stats(): readonly Stats[] {
    const { version } = this;
    if (this.#counted === undefined || (version !== undefined && version !== this.#counted.version))
      this.#counted = { version, stats: this.environment.tables.map((table) => table.getStats() as Stats) };
    return this.#counted.stats;
  }

  get pages(): Pages {
    // Transactions that end while reads are pinned leave the version as it was.
    const version = this.pinned === undefined ? this.version : undefined;
    if (version === undefined) return this.#countPages();
    if (this.#pages?.version !== version) this.#pages = { version, pages: this.#countPages() };
    return this.#pages.pages;
  }

  #countPages(): Pages {
    const { root, control, tables } = this.environment;
    const stats = root.getStats() as { root: Stats; free: Stats; lastPageNumber: number };
    // Count the two meta pages, and all pages of the trees.
    let used = 2 + pagesOf(stats.root) + pagesOf(stats.free);
    for (const table of [control, ...tables]) used += pagesOf(table.getStats() as Stats);
    const free = Math.max(0, stats.lastPageNumber + 1 - used);
    return { usedBytes: used * this.pageBytes, freeBytes: free * this.pageBytes };
  }

  #table(table: number): Table {
    const found = this.environment.tables[table];
    invariant(found !== undefined, () => `table ${table} of ${this.environment.tables.length}`);
    return found;
  }

  /** Reports a record that does not match its checksum. */
  corrupt(table: number, key: Uint8Array): never {
    const hex = Buffer.from(key).toString("hex");
    const error = new StorageError(
      "CORRUPT",
      `a record of the state in ${this.#options.path} is not what was written (table ${this.#options.tables[table]}, key ` +
        `${hex.length > 80 ? `${hex.slice(0, 80)}…` : hex}): the disk has changed it. Start the process again: it makes its ` +
        "state again from the log where that holds everything, and says what to do where not.",
    );
    this.#options.onCorruption(error);
    throw error;
  }
}

export class Snapshot implements MediumSnapshot, ScanSource {
  readonly version = 0;
  readonly applied: LogPosition;
  readonly #tables: Tables;
  readonly #onClose: () => void;
  #transaction: Transaction | undefined;

  /** Takes over one use of `transaction`. */
  constructor(tables: Tables, transaction: Transaction, onClose: () => void) {
    this.#tables = tables;
    this.#transaction = transaction;
    this.applied = decodePosition(tables.environment.control.get(APPLIED_KEY, { transaction }));
    this.#onClose = onClose;
  }

  get(table: number, key: Uint8Array): Uint8Array | undefined {
    return this.#tables.get(table, key, this.#open);
  }

  scan(table: number, range: KeyRange, values: boolean, visit: Visit): void {
    this.#tables.scan(table, range, values, visit, this.#open);
  }

  verified(table: number, key: Uint8Array, stored: Uint8Array): Uint8Array {
    return this.#tables.verified(table, key, stored);
  }

  rootOf(table: number): number {
    return this.#tables.rootOf(table, this.#open);
  }

  close(): void {
    if (this.#transaction === undefined) return;
    this.#transaction.done();
    this.#transaction = undefined;
    this.#onClose();
  }

  assertOpen(): void {
    invariant(this.#transaction !== undefined, () => "read from a closed snapshot");
  }

  get #open(): Transaction {
    this.assertOpen();
    return this.#transaction as Transaction;
  }
}

function shapeOf(table: Table): TreeShape {
  const { treeDepth, treeBranchPageCount, treeLeafPageCount } = table.getStats() as Stats;
  return { depth: treeDepth, branches: treeBranchPageCount, leaves: treeLeafPageCount };
}

function rangeOf({ from, to, limit }: KeyRange, transaction?: Transaction): RangeOptions {
  return {
    start: from.length > 0 ? bufferOf(from) : LEAST,
    // LMDB takes no longer key. No key in the tables is so long that the rest of `to` would matter.
    end: bufferOf(to).subarray(0, KEY_BYTES_MAX + 1),
    ...(limit === undefined ? undefined : { limit }),
    ...(transaction ? { transaction } : undefined),
  };
}

function pagesOf({ treeBranchPageCount, treeLeafPageCount, overflowPages }: Stats): number {
  return treeBranchPageCount + treeLeafPageCount + overflowPages;
}
