/** A state that is written beside the active one: that of another member, or a compact copy. */
import { join } from "node:path";
import type { LogPosition, StateChange } from "@rookery/storage";
import type { Files } from "../directory/files.ts";
import { Checksums } from "./checksums.ts";
import {
  APPLIED_KEY,
  CHECKSUMS_KEY,
  committed,
  type Environment,
  encodePosition,
  openEnvironment,
  type Table,
  writeChanges,
} from "./environment.ts";

/**
 * An unfinished state. It gets rows in order, and then the position that they belong to. It does not count until the
 * caller activates it.
 */
export class StateDraft {
  readonly pageBytes: number;
  /** How many rows {@link put} has got. */
  rows = 0;
  readonly #path: string;
  readonly #environment: Environment;
  readonly #checksums: Checksums;
  #closing: Promise<void> | undefined;

  constructor(path: string, tables: readonly string[], hasChecksums: boolean, pageBytes: number) {
    this.pageBytes = pageBytes;
    this.#path = path;
    this.#checksums = Checksums.uniform(tables, hasChecksums);
    this.#environment = openEnvironment(path, tables, false, pageBytes);
  }

  get fileBytes(): number {
    return (this.#environment.root.getStats() as { lastPageNumber: number }).lastPageNumber * this.pageBytes;
  }

  async put(rows: readonly StateChange[]): Promise<void> {
    const { root, tables } = this.#environment;
    this.rows += rows.length;
    const appends: Promise<boolean>[] = [];
    const batch = root.batch(() => {
      // Append the rows, so that pages become full. Inserts in the middle of a table would split pages in halves.
      for (const row of rows) {
        const { table, key, value } = this.#checksums.stored(row);
        appends.push((tables[table] as Table).put(key, value as Buffer, { append: true }));
      }
    });
    // Unlike a plain put, each append has a promise of its own. All reject if the transaction fails, and false means a
    // skipped row.
    // mutation: draft-awaits-appends
    const all = [batch, ...appends];
    await committed(Promise.all(all).then((results) => results.every(Boolean)));
  }

  /** Changes rows that {@link put} has passed. */
  change(changes: readonly StateChange[]): Promise<void> {
    const stored = changes.map((change) => this.#checksums.stored(change));
    return writeChanges(this.#environment, stored);
  }

  /** Flushes the rows so far, so that {@link finish} has less to flush. */
  flush(files: Files): Promise<void> {
    return files.syncFile(join(this.#path, "data.mdb"));
  }

  /** Makes the rows durable, as a state at `position`, and closes the draft. */
  async finish(files: Files, position: LogPosition): Promise<void> {
    const table = this.#environment.tables.length;
    await writeChanges(this.#environment, [
      { table, key: APPLIED_KEY, value: encodePosition(position) },
      { table, key: CHECKSUMS_KEY, value: this.#checksums.encode() },
    ]);
    await this.close();
    await this.flush(files);
    await files.syncFolder(this.#path);
  }

  close(): Promise<void> {
    this.#closing ??= this.#environment.root.close();
    return this.#closing;
  }
}
