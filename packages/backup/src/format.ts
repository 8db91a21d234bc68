/**
 * The backup format: an 8-byte magic, then blocks. A block has type u8, three zeros, length u32 and checksum u32, all
 * little-endian, and then `length` bytes of content. The checksum is the CRC-32 of the first eight bytes and the
 * content, seeded with the previous block's checksum. So it detects a changed, missing or reordered block. Nothing may
 * follow the end block.
 */
import { crc32 } from "node:zlib";
import type { LogEntry, LogPosition, StateChange } from "@rookery/storage";
import { STATE_TABLES } from "@rookery/tree";
import { BackupError } from "@rookery/zookeeper-files";
import { ByteSource } from "@rookery/zookeeper-files/internal";

const MAGIC = Buffer.from("ROOKBAK1", "latin1");
const FORMAT = 1;
const BLOCK = { head: 1, rows: 2, entries: 3, end: 4 } as const;
const HEADER_BYTES = 12;
/** A block with this many bytes is full, and the next one begins. A larger row or entry has a block of its own. */
export const BLOCK_BYTES = 256 * 1024;

/** What kind of backup this is. The head is the first block. */
export interface Head {
  /** `full`: a whole state. `increment`: the log from a position on. */
  readonly kind: "full" | "increment";
  /** Id of the member that the backup was taken from. */
  readonly sid: number;
  readonly clusterId: string;
  /** Time on that member's wall clock, in milliseconds since 1970. */
  readonly takenMs: number;
  /** `full`: the position of the state. `increment`: the position before the first entry. */
  readonly position: LogPosition;
  /** Size of the state's file in bytes, to show progress. */
  readonly stateBytes: number;
  /** The position at which the backup will end. Earlier versions did not write this or the times below. */
  readonly end?: LogPosition | undefined;
  /** `full`: time of the last transaction in the state. The state is unchanged from then until `untilMs`. */
  readonly sinceMs?: number | undefined;
  /**
   * The backup holds everything that was acknowledged up to this time. Default: `takenMs`. If no leader confirmed the
   * member's data, it is the time of the last transaction.
   */
  readonly untilMs?: number | undefined;
  /**
   * `increment`: the end of the member's log, if entries after `end` may have been acknowledged. Only a full backup can
   * hold those.
   */
  readonly logEnd?: LogPosition | undefined;
}

/** What a backup holds. This is the last block. */
export interface End {
  readonly rows: number;
  readonly entries: number;
  /** Position of the last entry, or of the state if there are no entries. */
  readonly position: LogPosition;
}

export type Block =
  | { readonly type: "head"; readonly head: Head }
  | { readonly type: "rows"; readonly rows: readonly StateChange[] }
  | { readonly type: "entries"; readonly entries: readonly LogEntry[] }
  | { readonly type: "end"; readonly end: End };

export class BlockWriter {
  #checksum = crc32(MAGIC);

  head(head: Head): Buffer {
    return Buffer.concat([MAGIC, this.#block(BLOCK.head, json({ format: FORMAT, ...head }))]);
  }

  rows(rows: readonly Buffer[]): Buffer {
    return this.#block(BLOCK.rows, ...rows);
  }

  entries(entries: readonly Buffer[]): Buffer {
    return this.#block(BLOCK.entries, ...entries);
  }

  end(end: End): Buffer {
    return this.#block(BLOCK.end, json(end));
  }

  #block(type: number, ...parts: readonly Buffer[]): Buffer {
    const header = Buffer.alloc(HEADER_BYTES);
    header.writeUInt8(type, 0);
    const block = Buffer.concat([header, ...parts]);
    block.writeUInt32LE(block.length - HEADER_BYTES, 4);
    this.#checksum = checksumOf(block, block.subarray(HEADER_BYTES), this.#checksum);
    block.writeUInt32LE(this.#checksum, 8);
    return block;
  }
}

/**
 * Yields the blocks of a backup, each after its checksum was checked. Ends after the block `end`.
 * @param name - Name of the backup in error messages.
 * @throws {@link BackupError} `DAMAGED` or `UNKNOWN_FORMAT`.
 */
export async function* readBlocks(bytes: AsyncIterable<Uint8Array>, name: string): AsyncGenerator<Block, void> {
  const source = new ByteSource(bytes);
  try {
    const magic = await source.take(MAGIC.length);
    if (!magic.equals(MAGIC)) {
      throw new BackupError("UNKNOWN_FORMAT", `${name} is not a backup: it does not begin with ${MAGIC.toString()}.`);
    }
    let checksum = crc32(MAGIC);
    for (let previous: Block | undefined; previous?.type !== "end";) {
      const at = source.position;
      const header = await source.take(HEADER_BYTES);
      if (header.length < HEADER_BYTES) throw cut(name, at);
      const length = header.readUInt32LE(4);
      const content = await source.take(length);
      if (content.length < length) throw cut(name, at);
      checksum = checksumOf(header, content, checksum);
      if (checksum !== header.readUInt32LE(8)) {
        throw new BackupError(
          "DAMAGED",
          `${name} is corrupt in the block at byte ${at}: its checksum is wrong. Use another backup.`,
        );
      }
      const block = decode(header.readUInt8(0), content, name);
      if ((previous === undefined) !== (block.type === "head")) {
        throw new BackupError("DAMAGED", `${name} is corrupt: the block at byte ${at} does not belong there.`);
      }
      yield block;
      previous = block;
    }
    if ((await source.peek(1)).length > 0) {
      throw new BackupError("DAMAGED", `${name} has trailing data at byte ${source.position}. Use another backup.`);
    }
  } finally {
    await source.close();
  }
}

/**
 * Reads the end block from the last bytes of a backup. Returns undefined when these bytes do not end a backup. Does not
 * check the checksum: {@link readBlocks} does that.
 */
export function endIn(tail: Buffer): End | undefined {
  for (let at = tail.length - HEADER_BYTES; at >= 0; at--) {
    if (tail.readUInt32LE(at) !== BLOCK.end || at + HEADER_BYTES + tail.readUInt32LE(at + 4) !== tail.length) continue;
    try {
      return JSON.parse(tail.toString("utf8", at + HEADER_BYTES)) as End;
    } catch {
      // These four bytes only looked like the beginning of the end block.
    }
  }
  return undefined;
}

function checksumOf(header: Buffer, content: Uint8Array, previous: number): number {
  return crc32(content, crc32(header.subarray(0, 8), previous));
}

function cut(name: string, at: number): BackupError {
  return new BackupError("DAMAGED", `${name} is truncated in the block at byte ${at}. Use another backup.`);
}

function decode(type: number, content: Buffer, name: string): Block {
  switch (type) {
    case BLOCK.head: {
      const { format, ...head } = JSON.parse(content.toString()) as Head & { readonly format: number };
      if (format === FORMAT) return { type: "head", head };
      throw newer(name, `has format ${format}`);
    }
    case BLOCK.rows:
      return { type: "rows", rows: decodeRows(content) };
    case BLOCK.entries:
      return { type: "entries", entries: decodeEntries(content) };
    case BLOCK.end:
      return { type: "end", end: JSON.parse(content.toString()) as End };
    default:
      throw newer(name, `holds blocks of type ${type}`);
  }
}

function newer(name: string, what: string): BackupError {
  return new BackupError(
    "UNKNOWN_FORMAT",
    `${name} ${what}, and this release supports format ${FORMAT}. Use a newer release.`,
  );
}

function json(value: object): Buffer {
  return Buffer.from(JSON.stringify(value));
}

const ROW_BYTES = 7;

/** Row: table u8, length of the key u16, length of the value u32, key, value. */
export function encodeRow(table: number, key: Uint8Array, value: Uint8Array): Buffer {
  const row = Buffer.allocUnsafe(ROW_BYTES + key.length + value.length);
  row.writeUInt8(table, 0);
  row.writeUInt16LE(key.length, 1);
  row.writeUInt32LE(value.length, 3);
  row.set(key, ROW_BYTES);
  row.set(value, ROW_BYTES + key.length);
  return row;
}

function decodeRows(bytes: Buffer): StateChange[] {
  const rows: StateChange[] = [];
  for (let at = 0; at < bytes.length;) {
    const table = bytes.readUInt8(at);
    if (table >= STATE_TABLES.length) throw newer("The backup", `has a table ${table}`);
    const keyAt = at + ROW_BYTES;
    const valueAt = keyAt + bytes.readUInt16LE(at + 1);
    const end = valueAt + bytes.readUInt32LE(at + 3);
    rows.push({ table, key: bytes.subarray(keyAt, valueAt), value: bytes.subarray(valueAt, end) });
    at = end;
  }
  return rows;
}

const ENTRY_BYTES = 28;

/** Entry: index u64, epoch, counter, chain u32 each, kind u8, three zeros, length of the payload u32, payload. */
export function encodeEntry({ index, epoch, counter, chain, kind, payload }: LogEntry): Buffer {
  const entry = Buffer.alloc(ENTRY_BYTES + payload.length);
  entry.writeBigUInt64LE(BigInt(index), 0);
  entry.writeUInt32LE(epoch, 8);
  entry.writeUInt32LE(counter, 12);
  entry.writeUInt32LE(chain, 16);
  entry.writeUInt8(kind, 20);
  entry.writeUInt32LE(payload.length, 24);
  entry.set(payload, ENTRY_BYTES);
  return entry;
}

function decodeEntries(bytes: Buffer): LogEntry[] {
  const entries: LogEntry[] = [];
  for (let at = 0; at < bytes.length;) {
    const start = at + ENTRY_BYTES;
    const end = start + bytes.readUInt32LE(at + 24);
    entries.push({
      index: Number(bytes.readBigUInt64LE(at)),
      epoch: bytes.readUInt32LE(at + 8),
      counter: bytes.readUInt32LE(at + 12),
      chain: bytes.readUInt32LE(at + 16),
      kind: bytes.readUInt8(at + 20),
      payload: bytes.subarray(start, end),
    });
    at = end;
  }
  return entries;
}
