/**
 * Rows of a snapshot as bytes. Each row has a header with table u8, key length u16 and value length u32, little-endian.
 * Key and value follow.
 */

import { crc32 } from "node:zlib";
import type { PeerMessage } from "@rookery/protocol/peer";
import type { StateChange } from "@rookery/storage";

const HEADER_BYTES = 7;

export function encodeRow(table: number, key: Uint8Array, value: Uint8Array): Buffer {
  const row = Buffer.allocUnsafe(HEADER_BYTES + key.length + value.length);
  row.writeUInt8(table, 0);
  row.writeUInt16LE(key.length, 1);
  row.writeUInt32LE(value.length, 3);
  row.set(key, HEADER_BYTES);
  row.set(value, HEADER_BYTES + key.length);
  return row;
}

/** Returns undefined when the bytes are not whole rows of these tables. Keys and values are views of the bytes. */
export function decodeRows(bytes: Uint8Array, tables: number): StateChange[] | undefined {
  const view = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const rows: StateChange[] = [];
  let at = 0;
  while (at < view.length) {
    if (at + HEADER_BYTES > view.length) return undefined;
    const table = view.readUInt8(at);
    const keyAt = at + HEADER_BYTES;
    const valueAt = keyAt + view.readUInt16LE(at + 1);
    const end = valueAt + view.readUInt32LE(at + 3);
    if (table >= tables || end > view.length) return undefined;
    rows.push({ table, key: view.subarray(keyAt, valueAt), value: view.subarray(valueAt, end) });
    at = end;
  }
  return rows;
}

/** The number of rows so far, and the CRC-32 of their concatenated bytes. It does not depend on chunk boundaries. */
export class Checksum {
  rows: number;
  value: number;

  constructor(rows = 0, value = 0) {
    this.rows = rows;
    this.value = value;
  }

  add(row: Uint8Array): void {
    this.addAll(row, 1);
  }

  addAll(bytes: Uint8Array, rows: number): void {
    this.value = crc32(bytes, this.value);
    this.rows += rows;
  }
}

/** Asks a member to offer its present state. */
export const ANY_SNAPSHOT: PeerMessage = {
  type: "snapshotRequest",
  position: { index: 0, epoch: 0, counter: 0, chain: 0 },
  table: 0,
  key: new Uint8Array(0),
  rows: 0,
  checksum: 0,
  credits: 1,
};
