/**
 * The checks that every engine makes of its caller. Only a bug can fail them, so they throw plain errors, in production
 * as well.
 */
import { chainWith, checksumOfPayload } from "./chain.ts";
import { INSTALL_BYTES_MAX } from "./engine.ts";
import { type Expiry, type LogEntry, type LogPosition, PINS_MAX, type Pin } from "./log.ts";
import { KEY_BYTES_MAX, type StateChange } from "./state.ts";

export function invariant(holds: boolean, what: () => string): asserts holds {
  if (!holds) throw new Error(`invariant: ${what()}`);
}

/**
 * Asserts that the entries continue `last`: indexes without gaps, ascending zxids, and the right chain in each entry.
 * Returns the CRC-32 of each payload, which the chain needs anyway.
 */
export function checkAppend(last: LogPosition, entries: readonly LogEntry[]): readonly number[] {
  const checksums: number[] = [];
  let previous = last;
  for (const entry of entries) {
    const checksum = checksumOfPayload(entry.payload);
    checkFollows(previous, entry, chainWith(previous.chain, entry, checksum));
    checksums.push(checksum);
    previous = entry;
  }
  return checksums;
}

/** Asserts that `entry` may follow `previous` directly. `chain` is the chain that `entry` must have. */
function checkFollows(previous: LogPosition, entry: LogEntry, chain: number): void {
  if (
    entry.index === previous.index + 1 &&
    (entry.epoch > previous.epoch || (entry.epoch === previous.epoch && entry.counter > previous.counter)) &&
    entry.chain === chain
  ) {
    return;
  }
  throw new Error(
    `invariant: entry ${name(entry)} appended after ${name(previous)}: ` +
      `an entry follows the last one by index, has a greater zxid, and its chain is ${chain}`,
  );
}

export function name(position: LogPosition): string {
  return `${position.index} (zxid ${position.epoch}/${position.counter}, chain ${position.chain})`;
}

export function checkCommit(
  changes: readonly StateChange[],
  tables: number,
  before: LogPosition,
  applied: LogPosition,
  last: LogPosition,
): void {
  invariant(
    applied.index >= before.index && applied.index <= last.index,
    () => `applied ${name(applied)} committed outside ${before.index}..${last.index}`,
  );
  for (const change of changes) checkChange(change, tables);
}

function checkChange({ table, key }: StateChange, tables: number): void {
  invariant(table >= 0 && table < tables, () => `change of table ${table} of ${tables}`);
  invariant(
    key.length > 0 && key.length <= KEY_BYTES_MAX,
    () => `key of ${key.length} bytes; a key has 1 to ${KEY_BYTES_MAX}`,
  );
}

/**
 * Asserts that the rows of an installation have keys and values, follow `last` in order, and are no larger than one
 * batch.
 */
export function checkRows(rows: readonly StateChange[], tables: number, last: StateChange | undefined): void {
  let previous = last;
  let bytes = 0;
  for (const row of rows) {
    checkChange(row, tables);
    invariant(row.value !== undefined, () => "a row installed without a value");
    const { table, key } = row;
    invariant(
      previous === undefined ||
        table > previous.table ||
        (table === previous.table && Buffer.compare(key, previous.key) > 0),
      () => `a row of table ${table} installed after one of table ${previous?.table} that does not come before it`,
    );
    bytes += key.length + row.value.length;
    previous = row;
  }
  invariant(bytes <= INSTALL_BYTES_MAX || rows.length === 1, () => `${rows.length} rows of ${bytes} bytes at once`);
}

/** Asserts that a new state is not older than the present one: an applied entry is never taken back. */
export function checkInstall(position: LogPosition, applied: LogPosition): void {
  invariant(
    position.index >= applied.index,
    () => `installation of a state at ${name(position)}, below what is applied, ${name(applied)}`,
  );
}

export class Pins {
  readonly #held = new Set<{ readonly index: number; readonly expiry: Expiry | undefined }>();

  /** No entry above this index may be trimmed. */
  get lowest(): number {
    let lowest = Number.POSITIVE_INFINITY;
    for (const { index } of this.#held) {
      if (index < lowest) lowest = index;
    }
    return lowest;
  }

  add(index: number, firstIndex: number, expiry?: Expiry): Pin {
    if (index < firstIndex - 1) {
      throw new RangeError(`log entry ${index + 1} was trimmed; the first is ${firstIndex}`);
    }
    invariant(this.#held.size < PINS_MAX, () => `more than ${PINS_MAX} pins of the log`);
    const pin = { index, expiry };
    this.#held.add(pin);
    return { release: () => void this.#held.delete(pin) };
  }

  /** Releases the pins below `index` that may expire. */
  expireBelow(index: number): void {
    for (const pin of this.#held) {
      if (pin.expiry === undefined || pin.index >= index) continue;
      this.#held.delete(pin);
      pin.expiry.onExpired();
    }
  }
}
