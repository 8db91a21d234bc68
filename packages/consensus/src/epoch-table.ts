/**
 * The epochs of a log, one row per epoch, and the point where two logs diverge (§7.2). Within an epoch, the counter
 * grows by one per entry, as the index does. So the rows alone give the zxid of any entry.
 */
import { encodeConfigurations } from "./configuration.ts";
import type { Configuration, EpochRow, Position, Zxid } from "./types.ts";

/**
 * The row for entries before the first epoch start. A log that began without an epoch start gives them the zxids (0,
 * index).
 */
export const GENESIS_ROW: EpochRow = { epoch: 0, leader: 0, startIndex: 0 };

/** The zxid of the entry at `index`, or undefined when the rows do not reach back so far. */
export function zxidAt(rows: readonly EpochRow[], index: number): Zxid | undefined {
  for (let at = rows.length - 1; at >= 0; at--) {
    const row = rows[at] as EpochRow;
    if (row.startIndex <= index) return { epoch: row.epoch, counter: index - row.startIndex };
  }
  return undefined;
}

/** The index of the entry with this zxid, in a log with these rows. Infinity if the rows do not contain its epoch. */
export function indexOf(rows: readonly EpochRow[], { epoch, counter }: Zxid): number {
  const row = rows.find((one) => one.epoch === epoch);
  return row === undefined ? Number.POSITIVE_INFINITY : row.startIndex + counter;
}

/**
 * The last index up to which two logs are certainly the same. Undefined when they have no epoch in common.
 *
 * The result is exact, since both logs hold a prefix of what the leader of their newest common epoch wrote.
 */
export function matchPoint(
  ours: readonly EpochRow[],
  ourLast: number,
  theirs: readonly EpochRow[],
  theirLast: number,
): number | undefined {
  let a = ours.length - 1;
  let b = theirs.length - 1;
  while (a >= 0 && b >= 0) {
    const own = ours[a] as EpochRow;
    const other = theirs[b] as EpochRow;
    if (own.epoch === other.epoch && own.leader === other.leader && own.startIndex === other.startIndex) {
      // mutation: marks-differ
      if (own.mark && other.mark && own.mark !== other.mark) return own.startIndex;
      return Math.min(endOf(ours, a, ourLast), endOf(theirs, b, theirLast));
    }
    // The newer row has no counterpart in the other log. If one epoch has two different rows, neither has a
    // counterpart.
    if (own.epoch >= other.epoch) a--;
    if (other.epoch >= own.epoch) b--;
  }
  return undefined;
}

function endOf(rows: readonly EpochRow[], at: number, last: number): number {
  const next = rows[at + 1];
  return next === undefined ? last : next.startIndex - 1;
}

/** The rows of a log whose last entry is `last`. That entry may give the last row its mark, or leave it without. */
export function markedAt(rows: readonly EpochRow[], { epoch, counter, chain }: Position): EpochRow[] {
  return rows.map((row) => {
    if (row.epoch !== epoch || epoch === 0 || counter > 1) return row;
    const { mark: _, ...bare } = row;
    return counter === 0 ? bare : { ...bare, mark: chain };
  });
}

/**
 * The payload of an epoch start: one byte with the sid of the leader that opens the epoch, followed by the members, if
 * the settings of the servers give them (§11.2).
 */
export function encodeEpochStart(leader: number, members?: Configuration): Uint8Array {
  if (members === undefined) return Uint8Array.of(leader);
  const named = encodeConfigurations([members]);
  const bytes = new Uint8Array(1 + named.length);
  bytes[0] = leader;
  bytes.set(named, 1);
  return bytes;
}

/** The epoch row that belongs to an epoch-start entry. */
export function rowOf(entry: {
  readonly epoch: number;
  readonly index: number;
  readonly payload: Uint8Array;
}): EpochRow {
  const { epoch, index, payload } = entry;
  const row = { epoch, leader: payload[0] ?? 0, startIndex: index };
  // A copy, since the payload may be a view of a much longer message. The `slice` of a Buffer would be a view too.
  return payload.length > 1 ? { ...row, members: new Uint8Array(payload.subarray(1)) } : row;
}
