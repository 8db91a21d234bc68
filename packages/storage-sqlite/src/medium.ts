/**
 * A medium in one SQLite file: the log and each table of the state are tables there, and every write is a transaction.
 * Rows and entries carry a checksum, since SQLite has none.
 */

import { statfsSync, statSync } from "node:fs";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import {
  chainOf,
  GENESIS,
  type KeyRange,
  type LogEntry,
  type LogPosition,
  type Medium,
  type MediumReader,
  type MediumSnapshot,
  type Meta,
  type StateChange,
  StorageError,
  type Write,
} from "@rookery/storage";
import { positionOf } from "@rookery/storage/internal";
import { CommitCount, corruptError, RECORD_TABLES, Records } from "./integrity.ts";
import { type Database, findSqlite, type Statement } from "./sqlite.ts";

const FILE = "rookery.sqlite";
const LOCK = "lock.sqlite";
/** The database, what was written to it last, and how much that was. */
export const DATA_FILES = [FILE, `${FILE}-wal`, FILE + CommitCount.SUFFIX] as const;
/** Rows that a scan takes at a time; its visitor may read and write between them. */
const SCAN_ROWS = 256;

/** @throws `StorageError` `UNUSABLE` where Node has no SQLite, `LOCKED` when another process has the directory. */
export function openSqliteMedium(directory: string, tables: readonly string[]): Medium {
  const sqlite = findSqlite();
  if (sqlite === undefined)
    throw new StorageError("UNUSABLE", `Node ${process.versions.node} has no SQLite: 22.13 or newer has.`);
  const path = join(directory, FILE);
  // Held for as long as the medium is open. Not on the data itself, which snapshots read over connections of their own.
  const lock = new sqlite.DatabaseSync(join(directory, LOCK));
  try {
    lock.exec("PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE");
  } catch (cause) {
    lock.close();
    throw lockedError(directory, cause);
  }
  const connect = (): Database => new sqlite.DatabaseSync(path);
  let database: Database | undefined;
  try {
    database = connect();
    return new SqliteMedium(path, tables, lock, database, connect);
  } catch (error) {
    database?.close();
    lock.close();
    throw error;
  }
}

/** The format of the file. A later release that writes another one raises it, so that this one refuses the file. */
const FORMAT = 0;

function assertKnown(database: Database, path: string): void {
  const { user_version: format } = database.prepare("PRAGMA user_version").get() as { readonly user_version: number };
  if (format <= FORMAT) return;
  throw new StorageError(
    "NEWER_FORMAT",
    `${path} has format ${format}, and this program knows formats up to ${FORMAT}. Nothing was changed. Start the newer program that wrote it.`,
  );
}

/** Writes nothing. @throws `StorageError` `LOCKED` when another process has the directory. */
export function assertStopped(directory: string): void {
  const path = join(directory, LOCK);
  const sqlite = findSqlite();
  if (sqlite === undefined || statSync(path, { throwIfNoEntry: false }) === undefined) return;
  const lock = new sqlite.DatabaseSync(path, { readOnly: true });
  try {
    lock.prepare("SELECT count(*) FROM sqlite_schema").get();
  } catch (cause) {
    throw lockedError(directory, cause);
  } finally {
    lock.close();
  }
}

function lockedError(directory: string, cause: unknown): StorageError {
  return new StorageError("LOCKED", `another process has ${directory} open. Stop it, or use another directory.`, {
    cause,
  });
}

class SqliteMedium implements Medium {
  readonly name: string;
  readonly found: Medium["found"];
  readonly #tables: readonly string[];
  readonly #lock: Database;
  readonly #connect: () => Database;
  readonly #database: Database;
  #reader: Reader;
  readonly #insertEntry: Statement;
  readonly #records: Records;
  readonly #acknowledged: CommitCount;
  #commits: number;

  constructor(path: string, tables: readonly string[], lock: Database, database: Database, connect: () => Database) {
    this.name = path;
    this.#tables = tables;
    this.#lock = lock;
    this.#connect = connect;
    this.#database = database;
    assertKnown(database, path);
    // On macOS a plain fsync leaves the data in the disk's cache.
    database.exec("PRAGMA fullfsync = ON; PRAGMA checkpoint_fullfsync = ON");
    // FULL flushes at each commit.
    database.exec("PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL");
    database.exec(`
      CREATE TABLE IF NOT EXISTS log (
        "index" INTEGER PRIMARY KEY, epoch INTEGER, counter INTEGER, chain INTEGER, kind INTEGER, payload BLOB, sum INTEGER);
      ${RECORD_TABLES}
    `);
    for (const table of tables.keys()) {
      database.exec(`DROP TABLE IF EXISTS staged${table}`);
      database.exec(tableNamed(`state${table}`));
    }
    this.#insertEntry = database.prepare("INSERT INTO log VALUES (?, ?, ?, ?, ?, ?, ?)");
    this.#records = new Records(database, path);
    this.#reader = new Reader(database, path);
    const base = this.#records.get<LogPosition>("base") ?? GENESIS;
    const newest = database.prepare('SELECT max("index") AS last FROM log').get() as { readonly last: number | null };
    const last = newest.last === null ? base : (this.readLog(newest.last, newest.last, 1)[0] as LogEntry);
    this.found = {
      meta: this.#records.get<Meta>("meta"),
      base,
      last: positionOf(last),
      applied: this.#records.get<LogPosition>("applied") ?? GENESIS,
    };
    this.#commits = this.#records.get<number>("commits") ?? 0;
    this.#acknowledged = new CommitCount(path, this.#commits);
  }

  write(write: Write): void {
    this.#database.exec("BEGIN IMMEDIATE");
    try {
      this.#execute(write);
      this.#records.set("commits", this.#commits + 1);
      this.#database.exec("COMMIT");
    } catch (error) {
      try {
        this.#database.exec("ROLLBACK");
      } catch {
        // SQLite has rolled back by itself.
      }
      throw error;
    }
    this.#acknowledged.record(++this.#commits);
  }

  get(table: number, key: Uint8Array): Uint8Array | undefined {
    return this.#reader.get(table, key);
  }

  scan(...asked: Parameters<MediumReader["scan"]>): void {
    this.#reader.scan(...asked);
  }

  readLog(from: number, to: number, bytesMax: number): readonly LogEntry[] {
    const entries: LogEntry[] = [];
    const one = this.#database.prepare('SELECT * FROM log WHERE "index" = ?');
    let bytes = 0;
    for (let index = from; index <= to && (bytes < bytesMax || entries.length === 0); index++) {
      const row = one.get(index) as (LogEntry & { readonly sum: number }) | undefined;
      if (row === undefined) break;
      const { epoch, counter, chain, kind, payload, sum } = row;
      // The checksum leaves out epoch, counter and kind. The chain covers them.
      const entry = { index, epoch, counter, chain, kind, payload };
      const previous = entries.at(-1)?.chain ?? this.#chainBefore(index);
      if (crc32(payload, chain) !== sum || chainOf(previous, entry) !== chain)
        throw corruptError(`log entry ${index}`, this.name);
      entries.push(entry);
      bytes += payload.length;
    }
    return entries;
  }

  snapshot(): MediumSnapshot {
    const database = this.#connect();
    // A read transaction sees what was committed when it first reads.
    database.exec("BEGIN");
    const applied = new Records(database, this.name).get<LogPosition>("applied") ?? GENESIS;
    const reader = new Reader(database, this.name);
    return Object.assign(reader, { applied, close: () => database.close() });
  }

  freeBytes(): number {
    const { bavail, bsize } = statfsSync(this.name);
    return bavail * bsize;
  }

  sizes(): { readonly stateBytes: number; readonly logBytes: number } {
    const size = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0;
    return { stateBytes: size(this.name), logBytes: size(`${this.name}-wal`) };
  }

  close(): void {
    this.#acknowledged.close();
    this.#database.close();
    this.#lock.close();
  }

  #execute(write: Write): void {
    const database = this.#database;
    switch (write.type) {
      case "append":
        for (const { index, epoch, counter, chain, kind, payload } of write.entries)
          this.#insertEntry.run(index, epoch, counter, chain, kind, payload, crc32(payload, chain));
        return;
      case "truncate":
        database.prepare('DELETE FROM log WHERE "index" > ?').run(write.index);
        return;
      case "trim":
        database.prepare('DELETE FROM log WHERE "index" <= ?').run(write.base.index);
        this.#records.set("base", positionOf(write.base));
        return;
      case "commit":
        change(database, "state", write.changes);
        this.#records.set("applied", write.applied);
        return;
      case "meta":
        this.#records.set("meta", write.meta);
        return;
      case "stage":
        for (const table of new Set(write.rows.map((row) => row.table))) database.exec(tableNamed(`staged${table}`));
        change(database, "staged", write.rows);
        return;
      case "replace":
        for (const table of this.#tables.keys()) {
          database.exec(`DROP TABLE state${table}`);
          database.exec(tableNamed(`staged${table}`));
          database.exec(`ALTER TABLE staged${table} RENAME TO state${table}`);
        }
        database.exec("DELETE FROM log");
        for (const name of ["base", "applied"]) this.#records.set(name, write.position);
        this.#reader = new Reader(database, this.name);
        return;
      case "discard":
        for (const table of this.#tables.keys()) database.exec(`DROP TABLE IF EXISTS staged${table}`);
        return;
    }
  }

  #chainBefore(index: number): number {
    const row = this.#database.prepare('SELECT chain FROM log WHERE "index" = ?').get(index - 1);
    return ((row as LogPosition | undefined) ?? this.#records.get<LogPosition>("base") ?? GENESIS).chain;
  }
}

interface Row {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly sum: number;
}

class Reader implements MediumReader {
  readonly #database: Database;
  readonly #name: string;
  readonly #gets: Statement[] = [];
  readonly #scans: Statement[] = [];

  constructor(database: Database, name: string) {
    this.#database = database;
    this.#name = name;
  }

  get(table: number, key: Uint8Array): Uint8Array | undefined {
    this.#gets[table] ??= this.#database.prepare(`SELECT value, sum FROM state${table} WHERE key = ?`);
    const row = this.#gets[table].get(key) as Row | undefined;
    if (row === undefined) return undefined;
    return this.#checked(table, { ...row, key }).value;
  }

  scan(
    table: number,
    { from, to, limit = Number.POSITIVE_INFINITY }: KeyRange,
    values: boolean,
    visit: (key: Uint8Array, value: Uint8Array) => boolean | void,
  ): void {
    const columns = values ? "key, value, sum" : "key";
    const at = table * 2 + Number(values);
    this.#scans[at] ??= this.#database.prepare(
      `SELECT ${columns} FROM state${table} WHERE key >= ? AND key < ? ORDER BY key LIMIT ?`,
    );
    const select = this.#scans[at];
    let next = from;
    for (let left = limit; left > 0;) {
      const rows = select.all(next, to, Math.min(left, SCAN_ROWS)) as Row[];
      for (const row of rows) {
        if (visit(row.key, values ? this.#checked(table, row).value : NOTHING) === false) return;
      }
      const last = rows.at(-1);
      if (last === undefined || rows.length < SCAN_ROWS) return;
      left -= rows.length;
      // The least key behind the last one.
      next = Buffer.concat([last.key, ZERO]);
    }
  }

  #checked(table: number, row: Row): Row {
    if (crc32(row.value, crc32(row.key)) !== row.sum) throw corruptError(`a row of table ${table}`, this.#name);
    return row;
  }
}

const NOTHING = new Uint8Array(0);
const ZERO = Buffer.of(0);

function tableNamed(name: string): string {
  return `CREATE TABLE IF NOT EXISTS ${name} (key BLOB PRIMARY KEY, value BLOB, sum INTEGER) WITHOUT ROWID`;
}

function change(database: Database, tables: "state" | "staged", changes: readonly StateChange[]): void {
  const puts = new Map<number, Statement>();
  for (const { table, key, value } of changes) {
    if (value === undefined) {
      database.prepare(`DELETE FROM ${tables}${table} WHERE key = ?`).run(key);
      continue;
    }
    let put = puts.get(table);
    if (put === undefined) {
      put = database.prepare(`INSERT OR REPLACE INTO ${tables}${table} VALUES (?, ?, ?)`);
      puts.set(table, put);
    }
    put.run(key, value, crc32(value, crc32(key)));
  }
}
