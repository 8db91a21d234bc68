/**
 * Reads and writes ZooKeeper's transaction logs, `log.<zxid>`. Each transaction has a checksum before it and a "B"
 * after it. The file ends with zeros, in space that was preallocated and never used. Source: ZooKeeper 3.9, FileTxnLog.
 */
import { JuteReader, JuteWriter } from "@rookery/protocol/client";
import { adler32 } from "./adler.ts";
import { BackupError } from "./backup-error.ts";
import { ByteSource } from "./byte-source.ts";
import type { ZkTransaction } from "./changes.ts";

const MAGIC = 0x5a4b_4c47;
const VERSION = 2;
export const LOG_HEADER_BYTES = 16;
const TRANSACTION_HEADER_BYTES = 32;
const LENGTH_BYTES = 12;
const END_OF_RECORD = 0x42;

/**
 * Yields the transactions of one file, in order. Leaves out a transaction that the server was writing when it died, as
 * ZooKeeper does: it was never acknowledged.
 * @throws {@link BackupError} `DAMAGED` for a transaction that is complete and has the wrong checksum.
 */
export function readLog(bytes: AsyncIterable<Uint8Array>, name: string): AsyncGenerator<ZkTransaction, void> {
  return readRecords(bytes, name, 0);
}

/** Like {@link readLog}. @param offset - Where the bytes begin in their file: at 0, or at a record. */
export async function* readRecords(
  bytes: AsyncIterable<Uint8Array>,
  name: string,
  offset: number,
): AsyncGenerator<ZkTransaction, void> {
  const source = new ByteSource(bytes);
  try {
    if (offset === 0) {
      const header = await source.take(LOG_HEADER_BYTES);
      // The file was created, and nothing was written to it.
      if (header.length < LOG_HEADER_BYTES || header.every((byte) => byte === 0)) return;
      if (header.readUInt32BE(0) !== MAGIC || header.readUInt32BE(4) !== VERSION)
        throw new BackupError("UNKNOWN_FORMAT", `${name} is not a ZooKeeper transaction log (version ${VERSION}).`);
    }
    for (;;) {
      const at = offset + source.position;
      const fields = await source.take(LENGTH_BYTES);
      if (fields.length < LENGTH_BYTES) return;
      const length = fields.readInt32BE(8);
      if (length === 0) return;
      const record = length > 0 ? await source.take(length + 1) : Buffer.alloc(0);
      if (length < 0 || record.length <= length || record[length] !== END_OF_RECORD) {
        // The server was writing this transaction when it died, unless a complete transaction follows.
        const rest = Buffer.concat([record, ...(await writtenRest(source))]);
        if (holdsTransaction(rest))
          throw corruptionError(name, at, "a transaction is incomplete, and others follow it");
        return;
      }
      const transaction = record.subarray(0, length);
      if (fields.readBigInt64BE(0) !== BigInt(adler32(transaction)))
        throw corruptionError(name, at, "a checksum is wrong");
      yield decode(transaction);
    }
  } finally {
    await source.close();
  }
}

/** How many bytes of its file a transaction takes. */
export function recordBytesOf({ body }: ZkTransaction): number {
  return LENGTH_BYTES + TRANSACTION_HEADER_BYTES + body.length + 1;
}

/** Yields a log file in chunks. Its name must be `log.` and the zxid of its first transaction. */
export async function* writeLog(
  transactions: AsyncIterable<ZkTransaction> | Iterable<ZkTransaction>,
): AsyncGenerator<Buffer, void> {
  const out = new JuteWriter();
  out.int(MAGIC);
  out.int(VERSION);
  out.long(0n);
  let bytes = 0;
  for await (const { session, cxid, zxid, timeMs, type, body } of transactions) {
    const record = Buffer.allocUnsafe(TRANSACTION_HEADER_BYTES + body.length);
    record.writeBigInt64BE(session, 0);
    record.writeInt32BE(cxid, 8);
    record.writeBigInt64BE(zxid, 12);
    record.writeBigInt64BE(timeMs, 20);
    record.writeInt32BE(type, 28);
    record.set(body, TRANSACTION_HEADER_BYTES);
    out.long(BigInt(adler32(record)));
    out.buffer(record);
    out.raw(END);
    bytes += record.length;
    if (bytes < ZEROS.length) continue;
    bytes = 0;
    yield out.take();
  }
  yield out.take();
}

const END = Uint8Array.of(END_OF_RECORD);
const ZEROS = Buffer.alloc(1 << 20);

/** The rest of the file, up to its preallocated, unused space. */
async function writtenRest(source: ByteSource): Promise<readonly Buffer[]> {
  const chunks: Buffer[] = [];
  while (chunks.length * ZEROS.length < REST_BYTES_MAX) {
    const chunk = await source.take(ZEROS.length);
    if (chunk.equals(ZEROS.subarray(0, chunk.length))) break;
    chunks.push(chunk);
  }
  return chunks;
}

/** Whether a complete transaction begins anywhere in these bytes. */
function holdsTransaction(bytes: Buffer): boolean {
  for (let at = 0; at + LENGTH_BYTES < bytes.length; at++) {
    // The checksum has 32 bits and is stored in 64, so the first four bytes are zero.
    if (bytes[at] !== 0 || bytes.readUInt32BE(at) !== 0) continue;
    const length = bytes.readInt32BE(at + 8);
    if (length <= 0) continue;
    const start = at + LENGTH_BYTES;
    if (bytes[start + length] !== END_OF_RECORD) continue;
    if (bytes.readUInt32BE(at + 4) === adler32(bytes.subarray(start, start + length))) return true;
  }
  return false;
}

/** How many bytes to search after an incomplete transaction. ZooKeeper preallocates no more than that at a time. */
const REST_BYTES_MAX = 256 << 20;

function corruptionError(name: string, at: number, what: string): BackupError {
  return new BackupError(
    "DAMAGED",
    `${name} is corrupt at byte ${at}: ${what}. Use the data of another server of the ensemble.`,
  );
}

function decode(transaction: Buffer): ZkTransaction {
  const reader = new JuteReader(transaction);
  const session = reader.long();
  const cxid = reader.int();
  const zxid = reader.long();
  const timeMs = reader.long();
  const type = reader.int();
  return { session, cxid, zxid, timeMs, type, body: transaction.subarray(reader.position) };
}
