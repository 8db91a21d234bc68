/** The rows of epochs and members as a state stores them, since their entries leave the log. All is little-endian. */
import { configurationsOf } from "./configuration.ts";
import { GENESIS_ROW } from "./epoch-table.ts";
import type { Configuration, ConfigurationRow, EpochRow } from "./types.ts";

const MEMBERS_HEAD_BYTES = 17;

/** Encodes the log entry that sets the members: index f64, epoch u32, counter u32, kind u8, and then its payload. */
export function writeMembers({ index, epoch, counter, kind, payload }: ConfigurationRow): Uint8Array {
  const bytes = new Uint8Array(MEMBERS_HEAD_BYTES + payload.length);
  const view = viewOf(bytes);
  view.setFloat64(0, index, true);
  view.setUint32(8, epoch, true);
  view.setUint32(12, counter, true);
  view.setUint8(16, kind);
  bytes.set(payload, MEMBERS_HEAD_BYTES);
  return bytes;
}

export function readMembers(bytes: Uint8Array): ConfigurationRow {
  const view = viewOf(bytes);
  return {
    index: view.getFloat64(0, true),
    epoch: view.getUint32(8, true),
    counter: view.getUint32(12, true),
    kind: view.getUint8(16),
    payload: bytes.subarray(MEMBERS_HEAD_BYTES),
  };
}

/**
 * Encodes the members of an epoch start: its index f64, and then its payload without the first byte, which is the
 * leader's sid.
 */
export function writeEpochMembers({ index, payload }: Pick<ConfigurationRow, "index" | "payload">): Uint8Array {
  const bytes = new Uint8Array(8 + payload.length - 1);
  viewOf(bytes).setFloat64(0, index, true);
  bytes.set(payload.subarray(1), 8);
  return bytes;
}

/** The index of the epoch start from which {@link writeEpochMembers} has made these bytes. */
export function startOfEpochMembers(bytes: Uint8Array | undefined): number | undefined {
  return bytes && viewOf(bytes).getFloat64(0, true);
}

/** Adds the stored members to the epoch whose start recorded them. */
export function withEpochMembers(rows: readonly EpochRow[], bytes: Uint8Array | undefined): EpochRow[] {
  if (bytes === undefined) return [...rows];
  const startIndex = startOfEpochMembers(bytes);
  return rows.map((row) => (row.startIndex === startIndex ? { ...row, members: bytes.subarray(8) } : row));
}

/** Twelve bytes per row: epoch u32, start index u56, leader u8. */
export function writeEpochs(rows: readonly EpochRow[]): Uint8Array {
  const bytes = new Uint8Array(12 * rows.length);
  const view = viewOf(bytes);
  for (const [at, { epoch, leader, startIndex }] of rows.entries()) {
    view.setUint32(12 * at, epoch, true);
    view.setBigUint64(12 * at + 4, BigInt(startIndex), true);
    view.setUint8(12 * at + 11, leader);
  }
  return bytes;
}

/** Empty input is a state that was written before epochs were stored. */
export function readEpochs(bytes: Uint8Array): readonly EpochRow[] {
  if (bytes.length === 0) return [GENESIS_ROW];
  const view = viewOf(bytes);
  const rows: EpochRow[] = [];
  for (let at = 0; at + 12 <= bytes.length; at += 12) {
    const startIndex = Number(BigInt.asUintN(56, view.getBigUint64(at + 4, true)));
    rows.push({ epoch: view.getUint32(at, true), startIndex, leader: view.getUint8(at + 11) });
  }
  return rows;
}

/** Eight bytes for each row with a mark: epoch u32, mark u32. */
export function writeMarks(rows: readonly EpochRow[]): Uint8Array {
  const numbers = rows.flatMap(({ epoch, mark }) => (mark === undefined ? [] : [epoch, mark]));
  const bytes = new Uint8Array(4 * numbers.length);
  for (const [at, number] of numbers.entries()) viewOf(bytes).setUint32(4 * at, number, true);
  return bytes;
}

/** Adds the stored marks to their epochs. */
export function withMarks(rows: readonly EpochRow[], bytes: Uint8Array = new Uint8Array(0)): EpochRow[] {
  const view = viewOf(bytes);
  const marks = new Map<number, number>();
  for (let at = 0; at + 8 <= bytes.length; at += 8) marks.set(view.getUint32(at, true), view.getUint32(at + 4, true));
  return rows.map((row) => (marks.has(row.epoch) ? { ...row, mark: marks.get(row.epoch) } : row));
}

/** The newest configuration that an entry names. */
export function newestOf(row: ConfigurationRow): Configuration {
  return configurationsOf(row).at(-1) as Configuration;
}

/**
 * Whether an entry that begins a change leaves the members as they are, and gives a vote to another disk. Clients are
 * not notified of that.
 */
export function keepsMembers(row: ConfigurationRow): boolean {
  const [before, next] = configurationsOf(row).map(({ version }) => version);
  return next !== undefined && before?.epoch === next.epoch && before.counter === next.counter;
}

function viewOf({ buffer, byteOffset, length }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, length);
}
