/**
 * Changes in memory in front of rows that stay as they are. So a stored state can be brought up to date without a
 * write.
 */
import type { MediumReader } from "./medium.ts";
import type { KeyRange, StateChange } from "./state.ts";
import { Table } from "./table.ts";

/** Stands for a row that was removed. */
const REMOVED = new Uint8Array(0);
/** How many changed rows a scan takes at a time. The visitor may change rows between them. */
const ROWS_AT_ONCE = 256;

type Visit = (key: Uint8Array, value: Uint8Array) => boolean | void;
type Row = readonly [key: Uint8Array, value: Uint8Array];

export class Overlay implements MediumReader {
  readonly #base: MediumReader;
  readonly #changes: readonly Table[];

  constructor(base: MediumReader, changes: readonly Table[]) {
    this.#base = base;
    this.#changes = changes;
  }

  /** @param tables - How many tables `base` has. */
  static over(base: MediumReader, tables: number): Overlay {
    return new Overlay(
      base,
      Array.from({ length: tables }, () => new Table()),
    );
  }

  change(changes: Iterable<StateChange>): void {
    for (const { table, key, value } of changes) this.#table(table).set(key, value ?? REMOVED);
  }

  get(table: number, key: Uint8Array): Uint8Array | undefined {
    const changed = this.#table(table).get(key);
    if (changed === undefined) return this.#base.get(table, key);
    return changed === REMOVED ? undefined : changed;
  }

  scan(table: number, range: KeyRange, values: boolean, visit: Visit): void {
    const { from, to, limit = Number.POSITIVE_INFINITY, onSkipped } = range;
    if (limit <= 0) return;
    let left = limit;
    let goesOn = true;
    const give = ([key, value]: Row): void => {
      goesOn = value === REMOVED ? onSkipped?.(key) !== false : visit(key, value) !== false && --left > 0;
    };
    const changed = rowsIn(this.#table(table), from, to);
    let next = changed.next().value;
    const reach = (key: Uint8Array, value: Uint8Array = REMOVED): boolean => {
      for (; goesOn && next && Buffer.compare(next[0], key) < 0; next = changed.next().value) give(next);
      if (!goesOn) return false;
      if (next && Buffer.compare(next[0], key) === 0) {
        give(next);
        next = changed.next().value;
      } else give([key, value]);
      return goesOn;
    };
    this.#base.scan(table, { from, to, onSkipped: reach }, values, reach);
    for (; goesOn && next; next = changed.next().value) give(next);
  }

  /** The rows as they are now. `base` must not change. */
  snapshot(): Overlay {
    return new Overlay(
      this.#base,
      this.#changes.map((table) => table.snapshot()),
    );
  }

  /** The same changes in front of other rows. They must not be changed any more. */
  before(base: MediumReader): Overlay {
    return new Overlay(base, this.#changes);
  }

  #table(table: number): Table {
    return this.#changes[table] as Table;
  }
}

function* rowsIn(table: Table, from: Uint8Array, to: Uint8Array): Generator<Row, undefined> {
  for (let start: Uint8Array | undefined = from; start !== undefined;) {
    const rows: Row[] = [];
    table.scan({ from: start, to, limit: ROWS_AT_ONCE }, (key, value) => void rows.push([key, value]));
    yield* rows;
    const last = rows.length < ROWS_AT_ONCE ? undefined : (rows.at(-1) as Row)[0];
    start = last && Buffer.concat([last, Buffer.alloc(1)]);
  }
  return undefined;
}
