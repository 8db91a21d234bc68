/** Opens LMDB as this engine needs it, with the caller's tables and one table of the engine's own. */
import { constants, copyFileSync, mkdtempSync, rmSync, statSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { LogPosition } from "@rookery/storage";
import { GENESIS } from "@rookery/storage";
import { invariant } from "@rookery/storage/internal";
import { type Database, open, type RootDatabase, type Transaction } from "lmdb";
import { PAGE_BYTES } from "../space/commit-space.ts";
import { withLockTable } from "./lock-table.ts";

/** lmdb's typings leave out that `put` and `getBinaryFast` take these options. */
export type Table = Database<Buffer, Buffer> & {
  put(key: Buffer, value: Buffer, options: { append: true }): Promise<boolean>;
  getBinaryFast(key: Buffer, options?: { transaction: Transaction }): Buffer | undefined;
};

/** The engine's own table, beside the caller's tables. It changes in the same transactions. */
const CONTROL_TABLE = "@engine";
export const APPLIED_KEY = Buffer.from("applied");
export const LOG_OFFSET_KEY = Buffer.from("place");
/** Holds which records have a checksum. Missing in directories from before there were checksums. */
export const CHECKSUMS_KEY = Buffer.from("sums");

export interface Environment {
  readonly root: RootDatabase<Buffer, Buffer>;
  readonly control: Table;
  readonly tables: readonly Table[];
}

/** A change as it is stored: its value includes the checksum. */
export interface StoredChange {
  /** The engine's own table has the number behind those of the caller's tables. */
  readonly table: number;
  readonly key: Buffer;
  readonly value: Buffer | undefined;
}

const BINARY = { encoding: "binary", keyEncoding: "binary" } as const;

/**
 * If `durable` is false, commits are not flushed, and the caller must flush the file at the end. An existing file keeps
 * the size of its pages.
 */
export function openEnvironment(
  path: string,
  names: readonly string[],
  durable: boolean,
  pageBytes = PAGE_BYTES,
): Environment {
  for (const name of names) {
    invariant(!name.startsWith("@") && name.length > 0, () => `a table may not be called "${name}"`);
  }
  // No `overlappingSync`: with it, data stays visible although its flush has failed. No records in the root database:
  // it holds the list of the named tables.
  const root = withLockTable(path, (place) =>
    open<Buffer, Buffer>({
      path: place,
      noSubdir: false,
      ...BINARY,
      overlappingSync: false,
      noSync: !durable,
      // biome-ignore-start lint/nursery/noUselessSpread: lmdb's typings leave these options out.
      // A page fault blocks the event loop, and with read-ahead it reads up to megabytes for one row.
      // `prefetch/read-ahead.ts` serves scans instead.
      ...{ noReadAhead: true },
      // lmdb does not expose the promise of an implicit batch, so its failure would be an unhandled rejection.
      ...{ eventTurnBatching: false },
      // By default, lmdb's thread begins to read a batch after 1,000 writes, while JavaScript still adds to it. It
      // reads without a memory barrier (DoWrites in lmdb's src/writer.cpp), which is safe only on x86. For the same
      // reason, callers await each batch before they begin the next.
      ...{ batchStartThreshold: Number.POSITIVE_INFINITY },
      // biome-ignore-end lint/nursery/noUselessSpread: see above.
      pageSize: pageBytes,
      maxDbs: names.length + 4,
    }),
  );
  return environmentOf(root, names);
}

export function hasDataFile(path: string): boolean {
  return (statSync(join(path, "data.mdb"), { throwIfNoEntry: false })?.size ?? 0) > 0;
}

/**
 * Opens a state for reading, and writes nothing to its directory. LMDB needs a lock table even so, which lies in a
 * temporary directory while LMDB opens it. Without a path, the state is empty.
 */
export function readEnvironment(path: string | undefined, names: readonly string[]): Environment {
  const scratch = mkdtempSync(join(tmpdir(), "rookery-"));
  // Windows removes no file that is open.
  if (process.platform === "win32") process.once("exit", () => rmSync(scratch, { recursive: true, force: true }));
  try {
    if (path === undefined) return openEnvironment(scratch, names, false);
    linkOrCopy(join(scratch, "data.mdb"), resolve(path, "data.mdb"));
    const options = { path: scratch, noSubdir: false, ...BINARY, readOnly: true, maxDbs: names.length + 4 };
    return environmentOf(open<Buffer, Buffer>(options), names);
  } finally {
    if (process.platform !== "win32") rmSync(scratch, { recursive: true, force: true });
  }
}

/** Stands for a table that a stored state does not have yet, and that a reader cannot create. */
const EMPTY = {
  get: () => undefined,
  getBinaryFast: () => undefined,
  getRange: () => [],
  getKeys: () => [],
  getStats: () => ({ entryCount: 0, treeDepth: 0, treeBranchPageCount: 0, treeLeafPageCount: 0, overflowPages: 0 }),
};

function environmentOf(root: Environment["root"], names: readonly string[]): Environment {
  const table = (name: string) => (root.openDB<Buffer, Buffer>({ name, ...BINARY }) ?? EMPTY) as Table;
  return { root, control: table(CONTROL_TABLE), tables: names.map(table) };
}

/** Gives a file another name. Not everybody may make links on Windows, and not every file system has them. */
function linkOrCopy(name: string, file: string): void {
  try {
    symlinkSync(file, name);
  } catch {
    copyFileSync(file, name, constants.COPYFILE_FICLONE);
  }
}

/** Must be called within a batch or a transaction. */
export function putChanges({ tables, control }: Environment, changes: Iterable<StoredChange>): void {
  for (const { table, key, value } of changes) {
    const target = tables[table] ?? control;
    if (value === undefined) void target.remove(key);
    else void target.put(key, value);
  }
}

/** One explicit batch over all tables is one transaction with one promise. */
export function writeChanges(environment: Environment, changes: Iterable<StoredChange>): Promise<void> {
  return committed(environment.root.batch(() => putChanges(environment, changes)));
}

/** @throws The cause when the batch failed. */
export async function committed(batch: Promise<boolean>): Promise<void> {
  const isDone = await batch.catch(async (error: Error & { commitError?: Promise<never> }) => {
    // lmdb keeps the cause of a failed commit in a promise of its own. Its rejection would otherwise be unhandled.
    await error.commitError;
    throw error;
  });
  if (!isDone) throw new Error("LMDB did not take all of a batch");
}

export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

export function encodePosition({ index, epoch, counter, chain }: LogPosition): Buffer {
  const out = Buffer.alloc(20);
  out.writeBigUInt64LE(BigInt(index));
  out.writeUInt32LE(epoch, 8);
  out.writeUInt32LE(counter, 12);
  out.writeUInt32LE(chain, 16);
  return out;
}

export function decodePosition(bytes: Buffer | undefined): LogPosition {
  if (bytes === undefined) return GENESIS;
  return {
    index: Number(bytes.readBigUInt64LE()),
    epoch: bytes.readUInt32LE(8),
    counter: bytes.readUInt32LE(12),
    chain: bytes.readUInt32LE(16),
  };
}
