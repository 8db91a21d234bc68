/** A state that is written beside the active one: that of another member, or a compact copy. */
import { join } from "node:path";
import type { LogPosition, StateChange } from "@rookery/storage";
import type { Files } from "../directory/files.ts";
import { Checksums, withChecksum } from "./checksums.ts";
import {
  APPLIED_KEY,
  bufferOf,
  CHECKSUMS_KEY,
  committed,
  type Environment,
  encodePosition,
  openEnvironment,
  type Table,
} from "./environment.ts";

/**
 * An unfinished state. It gets rows in order, and then the position that they belong to. It does not count until the
 * caller puts it in force.
 */
export class StateDraft {
  readonly pageBytes: number;
  /** How many rows {@link put} has got. */
  rows = 0;
  readonly #path: string;
  readonly #names: readonly string[];
  readonly #environment: Environment;
  readonly #hasChecksums: boolean;
  #closing: Promise<void> | undefined;

  constructor(path: string, tables: readonly string[], hasChecksums: boolean, pageBytes: number) {
    this.pageBytes = pageBytes;
    this.#path = path;
    this.#hasChecksums = hasChecksums;
    this.#names = tables;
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
      for (const { table, key, value } of rows) {
        const stored = this.#hasChecksums ? withChecksum(key, value as Uint8Array) : bufferOf(value as Uint8Array);
        appends.push((tables[table] as Table).put(bufferOf(key), stored, { append: true }));
      }
    });
    // Unlike a plain put, each append has a promise of its own. All reject if the transaction fails, and false means a
    // skipped row.
    // mutation: draft-awaits-appends
    const all = [batch, ...appends];
    await committed(Promise.all(all).then((results) => results.every(Boolean)));
  }

  /** Changes rows that {@link put} has passed. */
  async change(changes: readonly StateChange[]): Promise<void> {
    const { root, tables } = this.#environment;
    await committed(
      root.batch(() => {
        for (const { table, key, value } of changes) {
          const target = tables[table] as Table;
          if (value === undefined) void target.remove(bufferOf(key));
          else void target.put(bufferOf(key), this.#hasChecksums ? withChecksum(key, value) : bufferOf(value));
        }
      }),
    );
  }

  /** Flushes the rows so far, so that {@link finish} has less to flush. */
  flush(files: Files): Promise<void> {
    return files.syncFile(join(this.#path, "data.mdb"));
  }

  /** Makes the rows durable, as a state at `position`, and closes the draft. */
  async finish(files: Files, position: LogPosition): Promise<void> {
    const { root, control } = this.#environment;
    await committed(
      root.batch(() => {
        void control.put(APPLIED_KEY, encodePosition(position));
        const checksums = this.#hasChecksums ? Checksums.everywhere(this.#names) : Checksums.nowhere(this.#names);
        void control.put(CHECKSUMS_KEY, checksums.encode());
      }),
    );
    await this.close();
    await this.flush(files);
    await files.syncFolder(this.#path);
  }

  close(): Promise<void> {
    this.#closing ??= this.#environment.root.close();
    return this.#closing;
  }
}
