/** Adds checksums to the records of a directory from before there were any, in the order of their keys. */
import { type Checksums, withChecksum } from "./checksums.ts";
import type { StoredChange, Table } from "./environment.ts";
import { END, LEAST, rangeOf, type Tables } from "./tables.ts";

/** Limits for one transaction. */
const STEP = { rows: 1000, bytes: 1024 * 1024 };

export interface MigrationStep {
  readonly rows: readonly StoredChange[];
  /** Which records have a checksum afterwards. */
  readonly checksums: Checksums;
}

/** Undefined when every record has a checksum. No commit may come between this call and the step's transaction. */
export function nextMigrationStep({ environment, checksums: before }: Tables): MigrationStep | undefined {
  if (before.next === undefined) return undefined;
  const { table, after } = before.next;
  const target = environment.tables[table] as Table;
  const from = after ? Buffer.concat([after, LEAST]) : LEAST;
  const rows: StoredChange[] = [];
  let bytes = 0;
  let end: "all" | Buffer = "all";
  for (const { key, value } of target.getRange(rangeOf({ from, to: END }))) {
    rows.push({ table, key, value: withChecksum(key, value) });
    bytes += value.length;
    if (rows.length < STEP.rows && bytes <= STEP.bytes) continue;
    end = key;
    break;
  }
  return { rows, checksums: before.with(table, end) };
}
