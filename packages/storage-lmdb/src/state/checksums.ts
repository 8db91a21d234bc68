/**
 * The checksums of the state's records. LMDB has none, so without them a bit that flips on the disk would be served as
 * data. Four bytes follow each value, little-endian. They are the CRC-32 of two words: the CRC-32 of the key, and that
 * of the value.
 *
 * A state from before there were checksums is only read: by commands that change nothing, and by `../migration.ts`.
 * {@link Checksums} says which of its records have one.
 */
import { Buffer } from "node:buffer";
import type { StateChange } from "@rookery/storage";
import { checksumOf, word } from "@rookery/storage/internal";
import { CHECKSUM_BYTES } from "../space/commit-space.ts";
import { bufferOf, type StoredChange } from "./environment.ts";

/**
 * The value as it is stored, followed by its checksum.
 * @param extended - See `StateChange.extendedValue`.
 */
export function withChecksum(key: Uint8Array, value: Uint8Array, extended?: Uint8Array): Buffer {
  if (extended !== undefined && isExtensionOf(value, extended)) {
    const shared = bufferOf(extended);
    shared.writeUInt32LE(recordChecksum(key, value), value.length);
    return shared;
  }
  const stored = Buffer.allocUnsafe(value.length + CHECKSUM_BYTES);
  putWithChecksum(stored, 0, key, value);
  return stored;
}

function isExtensionOf({ buffer, byteOffset, length }: Uint8Array, extended: Uint8Array): boolean {
  return (
    extended.buffer === buffer && extended.byteOffset === byteOffset && extended.length === length + CHECKSUM_BYTES
  );
}

/** A change as it is stored. */
export function storedChange(change: StateChange): StoredChange {
  const { table, key, value, extendedValue } = change;
  // A commit may have millions of removals, and a copy of each would triple its memory.
  if (value === undefined && Buffer.isBuffer(key)) return change as StoredChange;
  return { table, key: bufferOf(key), value: value && withChecksum(key, value, extendedValue) };
}

/** Like {@link withChecksum}, into a buffer that has space for it. */
export function putWithChecksum(into: Buffer, at: number, key: Uint8Array, value: Uint8Array): void {
  into.set(value, at);
  into.writeUInt32LE(recordChecksum(key, value), at + value.length);
}

/** The value without its checksum, as a view. Undefined when value and checksum do not match. */
export function withoutChecksum(key: Uint8Array, stored: Uint8Array): Uint8Array | undefined {
  const end = stored.length - CHECKSUM_BYTES;
  if (end < 0) return undefined;
  const value = stored.subarray(0, end);
  const sum =
    ((stored[end] as number) |
      ((stored[end + 1] as number) << 8) |
      ((stored[end + 2] as number) << 16) |
      ((stored[end + 3] as number) << 24)) >>>
    0;
  return sum === recordChecksum(key, value) ? value : undefined;
}

function recordChecksum(key: Uint8Array, value: Uint8Array): number {
  return ~word(word(-1, checksumOf(key)), checksumOf(value)) >>> 0;
}

/** The stored form of {@link Checksums} in every state that the engine writes. */
export const ALL_CHECKSUMS: Buffer = Buffer.from('{"all":true}');

/** Which records have a checksum. They used to be added in the order of the keys, while the state was in use. */
export class Checksums {
  /** True when every record has a checksum. */
  readonly all: boolean;
  /** For each table, the records that have a checksum: all, those up to a key, or none (undefined). */
  readonly #upTo: readonly ("all" | Buffer | undefined)[];

  /** @param names - Tables are stored by name, since a later version may have other tables, or another order. */
  constructor(names: readonly string[], bytes: Uint8Array | undefined) {
    const stored = (bytes ? JSON.parse(Buffer.from(bytes).toString()) : {}) as Stored;
    this.#upTo = names.map((name) => {
      if (stored.all === true || stored.tables?.includes(name)) return "all";
      return stored.table === name ? Buffer.from(stored.key as string, "hex") : undefined;
    });
    this.all = this.#upTo.every((end) => end === "all");
  }

  has(table: number, key: Uint8Array): boolean {
    if (this.all) return true;
    const end = this.#upTo[table];
    return end === "all" || (end !== undefined && Buffer.compare(key, end) <= 0);
  }
}

interface Stored {
  readonly all?: boolean;
  /** The tables in which every record has a checksum. */
  readonly tables?: readonly string[];
  /** The table in which that stopped, and the last key there that has a checksum. */
  readonly table?: string | undefined;
  readonly key?: string;
}
