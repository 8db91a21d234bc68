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
  const root = withLockTable(path, () =>
    open<Buffer, Buffer>({
      path,
      noSubdir: false,
      encoding: "binary",
      keyEncoding: "binary",
      overlappingSync: false,
      noSync: !durable,
      // A page fault blocks the event loop, and with read-ahead it reads up to megabytes for one row.
      // `prefetch/read-ahead.ts` serves scans instead.
      ...{ noReadAhead: true },
      // lmdb does not expose the promise of an implicit batch, so its failure would be an unhandled rejection.
      // lmdb's typings leave this option out.
      ...{ eventTurnBatching: false },
      pageSize: pageBytes,
      maxDbs: names.length + 4,
    }),
  );
  const table = (name: string): Table =>
    root.openDB<Buffer, Buffer>({ name, encoding: "binary", keyEncoding: "binary" }) as Table;
  return { root, control: table(CONTROL_TABLE), tables: names.map(table) };
}

/** A table that a stored state does not have yet. */
const EMPTY = { get: () => undefined, getBinaryFast: () => undefined, getRange: () => [], getKeys: () => [] };

/**
 * Opens a state for reading, and writes nothing to its directory. LMDB needs a lock table even so, which lies in a
 * directory of its own for that moment. Undefined when there is no state yet.
 */
export function readEnvironment(path: string, names: readonly string[]): Environment | undefined {
  const file = resolve(path, "data.mdb");
  if ((statSync(file, { throwIfNoEntry: false })?.size ?? 0) === 0) return undefined;
  const scratch = mkdtempSync(join(tmpdir(), "rookery-"));
  // Windows removes no file that is open.
  if (process.platform === "win32") process.once("exit", () => rmSync(scratch, { recursive: true, force: true }));
  try {
    lead(join(scratch, "data.mdb"), file);
    const root = open<Buffer, Buffer>({
      path: scratch,
      noSubdir: false,
      encoding: "binary",
      keyEncoding: "binary",
      readOnly: true,
      maxDbs: names.length + 4,
    });
    const table = (name: string): Table =>
      (root.openDB<Buffer, Buffer>({ name, encoding: "binary", keyEncoding: "binary" }) ?? EMPTY) as Table;
    return { root, control: table(CONTROL_TABLE), tables: names.map(table) };
  } finally {
    if (process.platform !== "win32") rmSync(scratch, { recursive: true, force: true });
  }
}

/** Gives a file another name. Not everybody may make links on Windows, and not every file system has them. */
function lead(name: string, file: string): void {
  try {
    symlinkSync(file, name);
  } catch {
    copyFileSync(file, name, constants.COPYFILE_FICLONE);
  }
}

/** @throws The cause when the batch failed. */
export async function committed(batch: Promise<boolean>): Promise<void> {
  let done: boolean;
  try {
    done = await batch;
  } catch (error) {
    throw await causeOf(error as Error);
  }
  if (!done) throw new Error("LMDB did not take all of a batch");
}

/** lmdb keeps the cause of a failed commit in a promise of its own. Its rejection would otherwise be unhandled. */
async function causeOf(error: Error & { commitError?: Promise<never> }): Promise<Error> {
  return Promise.resolve(error.commitError).then(
    () => error,
    (reason: unknown) => reason as Error,
  );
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
