/** A state that is written beside the active one: that of another member, or a compact copy. */
import { join } from "node:path";
import type { LogPosition, StateChange } from "@rookery/storage";
import type { Files } from "../directory/files.ts";
import { placingOf } from "../prefetch/leaves.ts";
import { Prefetcher } from "../prefetch/prefetcher.ts";
import { MANIFEST_KEY } from "../runs/run-set.ts";
import { ALL_CHECKSUMS, storedChange } from "./checksums.ts";
import {
  APPLIED_KEY,
  CHECKSUMS_KEY,
  committed,
  type Environment,
  encodePosition,
  openEnvironment,
  type StoredChange,
  type Table,
  writeChanges,
} from "./environment.ts";
import { Tables } from "./tables.ts";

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
  readonly #tables: Tables;
  readonly #prefetcher: Prefetcher;
  #closing: Promise<void> | undefined;

  constructor(path: string, tables: readonly string[], pageBytes: number) {
    this.pageBytes = pageBytes;
    this.#path = path;
    this.#environment = openEnvironment(path, tables, false, pageBytes);
    this.#tables = new Tables({ path, tables, onCorruption: () => {} }, this.#environment);
    this.#prefetcher = new Prefetcher(join(path, "data.mdb"), pageBytes);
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
        const { table, key, value } = storedChange(row);
        appends.push((tables[table] as Table).put(key, value as Buffer, { append: true }));
      }
    });
    // Unlike a plain put, each append has a promise of its own. All reject if the transaction fails, and false means a
    // skipped row.
    // mutation: draft-awaits-appends
    const all = [batch, ...appends];
    await committed(Promise.all(all).then((results) => results.every(Boolean)));
  }

  /** Changes rows that {@link put} has passed. The changes must be sorted. */
  async change(changes: readonly StoredChange[]): Promise<void> {
    const { leafOf } = placingOf(this.#tables, this.#prefetcher);
    const leaves = new Set<number>();
    for (const { table, key } of changes) leaves.add((await leafOf(table, key)).page);
    // LMDB would fault each 4 KiB of a cold leaf by itself, one after the other.
    await this.#prefetcher.prefetchPages([...leaves]);
    await writeChanges(this.#environment, changes);
  }

  /** Flushes the rows so far, so that {@link finish} has less to flush. */
  flush(files: Files): Promise<void> {
    return files.syncFile(join(this.#path, "data.mdb"));
  }

  /**
   * Makes the rows durable, as a state at `position`, and closes the draft.
   * @param manifest - Names the sorted runs that the caller has written into the draft's directory.
   */
  async finish(files: Files, position: LogPosition, manifest?: Buffer): Promise<void> {
    const table = this.#environment.tables.length;
    await writeChanges(this.#environment, [
      { table, key: APPLIED_KEY, value: encodePosition(position) },
      { table, key: CHECKSUMS_KEY, value: ALL_CHECKSUMS },
      { table, key: MANIFEST_KEY, value: manifest },
    ]);
    await this.close();
    await this.flush(files);
    await files.syncFolder(this.#path);
  }

  close(): Promise<void> {
    this.#closing ??= this.#prefetcher.close().then(() => this.#environment.root.close());
    return this.#closing;
  }
}
