/**
 * The records of a journal. Each begins with its type and its turn, which is its place in the order of all changes. The
 * snapshot's znodes have turn 0.
 */
import type { ZnodeChange } from "../changes.ts";
import type { Sorter } from "../scratch/sorter.ts";
import { STORED, ZkNode } from "../znode.ts";

/** The types beside those of a change: a znode of the snapshot, and a system znode that must exist at the end. */
export const SAVED = 0;
export const REQUIRED = 255;

const TURN = 1;
/** −1 for null. The data ends the record. */
const DATA_LENGTH = 7;
const OF_SAVED = { aclId: 11, stored: 19, data: 19 + STORED.bytes };
const OF_CHANGE = { zxid: 11, timeMs: 19, owner: 27, version: 35, acl: 39 };

export function addSaved(sorter: Sorter, key: string, data: Uint8Array | null, aclId: bigint, stored: Buffer): void {
  const at = begin(sorter, key, SAVED, 0, OF_SAVED.data, data);
  sorter.buffer.writeBigInt64BE(aclId, at + OF_SAVED.aclId);
  sorter.buffer.set(stored, at + OF_SAVED.stored);
}

/** The znode shares the record's memory. */
export function savedIn(record: Buffer, aclOf: (id: bigint) => Uint8Array): ZkNode {
  const acl = aclOf(record.readBigInt64BE(OF_SAVED.aclId));
  return new ZkNode(dataIn(record), acl, record.subarray(OF_SAVED.stored, OF_SAVED.data));
}

export function addRequired(sorter: Sorter, key: string, turn: number): void {
  begin(sorter, key, REQUIRED, turn, DATA_LENGTH + 4, null);
}

export function addChange(sorter: Sorter, key: string, turn: number, change: ZnodeChange): void {
  const at = begin(sorter, key, change.type, turn, OF_CHANGE.acl + change.acl.length, change.data);
  const out = sorter.buffer;
  out.writeBigInt64BE(change.zxid, at + OF_CHANGE.zxid);
  out.writeBigInt64BE(change.timeMs, at + OF_CHANGE.timeMs);
  out.writeBigInt64BE(change.owner, at + OF_CHANGE.owner);
  out.writeInt32BE(change.version, at + OF_CHANGE.version);
  out.set(change.acl, at + OF_CHANGE.acl);
}

export function changeIn(record: Buffer): ZnodeChange {
  const data = dataIn(record);
  return {
    type: record[0] as ZnodeChange["type"],
    zxid: record.readBigInt64BE(OF_CHANGE.zxid),
    timeMs: record.readBigInt64BE(OF_CHANGE.timeMs),
    version: record.readInt32BE(OF_CHANGE.version),
    owner: record.readBigInt64BE(OF_CHANGE.owner),
    data,
    acl: record.subarray(OF_CHANGE.acl, record.length - (data?.length ?? 0)),
  };
}

export function turnIn(record: Buffer): number {
  return record.readUIntBE(TURN, 6);
}

function begin(
  sorter: Sorter,
  key: string,
  type: number,
  turn: number,
  bytes: number,
  data: Uint8Array | null,
): number {
  const at = sorter.reserve(key, bytes + (data?.length ?? 0));
  const out = sorter.buffer;
  out[at] = type;
  out.writeUIntBE(turn, at + TURN, 6);
  out.writeInt32BE(data?.length ?? -1, at + DATA_LENGTH);
  if (data !== null) out.set(data, at + bytes);
  return at;
}

function dataIn(record: Buffer): Buffer | null {
  const length = record.readInt32BE(DATA_LENGTH);
  return length < 0 ? null : record.subarray(record.length - length);
}
