/**
 * What SQLite does not notice by itself: a changed record, and transactions that are gone. Earlier releases can still
 * open and change the same files.
 */
import { closeSync, constants, openSync, readSync, writeSync } from "node:fs";
import { crc32 } from "node:zlib";
import { StorageError } from "@rookery/storage";
import type { Database } from "./sqlite.ts";

/** The trigger also runs under an earlier release, which writes no checksums. So a checksum is never stale. */
export const RECORD_TABLES = `
  CREATE TABLE IF NOT EXISTS record (name TEXT PRIMARY KEY, value TEXT) WITHOUT ROWID;
  CREATE TABLE IF NOT EXISTS record_sum (name TEXT PRIMARY KEY, sum INTEGER) WITHOUT ROWID;
  CREATE TRIGGER IF NOT EXISTS record_changed AFTER INSERT ON record
    BEGIN DELETE FROM record_sum WHERE name = NEW.name; END;
`;

/** Small named values, as JSON with a checksum. */
export class Records {
  readonly #database: Database;
  readonly #path: string;

  constructor(database: Database, path: string) {
    this.#database = database;
    this.#path = path;
  }

  get<T>(name: string): T | undefined {
    const select = this.#database.prepare(
      "SELECT (SELECT value FROM record WHERE name = ?) AS value, (SELECT sum FROM record_sum WHERE name = ?) AS sum",
    );
    const { value, sum } = select.get(name, name) as { readonly value: string | null; readonly sum: number | null };
    // No record is ever removed. So a checksum without one shows that the record's name has changed.
    if (sum !== null && (value === null || sum !== crc32(value)))
      throw corruptError(`the record "${name}"`, this.#path);
    return value === null ? undefined : (JSON.parse(value) as T);
  }

  set(name: string, value: unknown): void {
    const json = JSON.stringify(value);
    this.#database.prepare("INSERT OR REPLACE INTO record VALUES (?, ?)").run(name, json);
    this.#database.prepare("INSERT INTO record_sum VALUES (?, ?)").run(name, crc32(json));
  }
}

/**
 * The number of acknowledged transactions, in a file beside the database. After a crash SQLite takes a corrupt frame of
 * its write-ahead log for the log's end, and silently drops all later transactions. The file is written after each
 * commit, so it is never ahead, and needs no flush.
 */
export class CommitCount {
  static readonly SUFFIX = "-commits";
  readonly #file: number;

  /** @throws `StorageError` `CORRUPT` if the database, which has `found` transactions, has had more. */
  constructor(path: string, found: number) {
    this.#file = openSync(path + CommitCount.SUFFIX, constants.O_RDWR | constants.O_CREAT);
    const bytes = Buffer.alloc(12);
    readSync(this.#file, bytes, 0, bytes.length, 0);
    // A loss of power may leave this file torn or empty.
    const acknowledged = crc32(bytes.subarray(0, 8)) === bytes.readUInt32BE(8) ? bytes.readDoubleBE() : 0;
    if (acknowledged <= found) return;
    this.close();
    throw new StorageError(
      "CORRUPT",
      `${path} has lost its last ${acknowledged - found} transactions: its write-ahead log was corrupt or missing.`,
    );
  }

  record(count: number): void {
    const bytes = Buffer.alloc(12);
    bytes.writeDoubleBE(count);
    bytes.writeUInt32BE(crc32(bytes.subarray(0, 8)), 8);
    writeSync(this.#file, bytes, 0, bytes.length, 0);
  }

  close(): void {
    closeSync(this.#file);
  }
}

export function corruptError(what: string, where: string): StorageError {
  return new StorageError("CORRUPT", `${what} in ${where} is not what was written: the disk has changed it.`);
}
