/**
 * The checksums of the state's records. LMDB has none, so without them a bit that flips on the disk would be served as
 * data. Four bytes follow each value, little-endian. They are the CRC-32 of two words: the CRC-32 of the key, and that
 * of the value.
 *
 * Directories from before there were checksums have records without them. Such records get theirs in the order of the
 * keys, and {@link Checksums} records the progress. `Checksums` is stored in the same transactions as the records, and
 * read in the same.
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

/** Which records have a checksum. */
export class Checksums {
  /** True when every record has a checksum. */
  readonly all: boolean;
  readonly #names: readonly string[];
  /** For each table, the records that have a checksum: all, those up to a key, or none (undefined). */
  readonly #upTo: readonly ("all" | Buffer | undefined)[];

  constructor(names: readonly string[], upTo: readonly ("all" | Buffer | undefined)[]) {
    this.#names = names;
    this.#upTo = upTo;
    this.all = upTo.every((end) => end === "all");
  }

  /** For a new state, in which either all records have a checksum or none has. */
  static uniform(names: readonly string[], hasChecksums: boolean): Checksums {
    const upTo = names.map(() => (hasChecksums ? "all" : undefined));
    return new Checksums(names, upTo);
  }

  /** Tables are stored by name, since a later version may have other tables, or another order. */
  static decode(names: readonly string[], bytes: Uint8Array | undefined): Checksums {
    const stored = (bytes ? JSON.parse(Buffer.from(bytes).toString()) : {}) as Stored;
    return new Checksums(
      names,
      names.map((name) => {
        if (stored.all === true || stored.tables?.includes(name)) return "all";
        return stored.table === name ? Buffer.from(stored.key as string, "hex") : undefined;
      }),
    );
  }

  encode(): Buffer {
    if (this.all) return Buffer.from('{"all":true}');
    const table = this.#upTo.findIndex((end) => end !== "all" && end !== undefined);
    const stored: Stored = {
      tables: this.#names.filter((_, at) => this.#upTo[at] === "all"),
      ...(table < 0 ? undefined : { table: this.#names[table], key: (this.#upTo[table] as Buffer).toString("hex") }),
    };
    return Buffer.from(JSON.stringify(stored));
  }

  has(table: number, key: Uint8Array): boolean {
    if (this.all) return true;
    const end = this.#upTo[table];
    return end === "all" || (end !== undefined && Buffer.compare(key, end) <= 0);
  }

  stored({ table, key, value, extendedValue }: StateChange): StoredChange {
    const stored = value && (this.has(table, key) ? withChecksum(key, value, extendedValue) : bufferOf(value));
    return { table, key: bufferOf(key), value: stored };
  }

  /**
   * Where the migration continues: the first table with records that have no checksum, and the last key before these
   * records.
   */
  get next(): { readonly table: number; readonly after: Buffer | undefined } | undefined {
    const table = this.#upTo.findIndex((end) => end !== "all");
    return table < 0 ? undefined : { table, after: this.#upTo[table] as Buffer | undefined };
  }

  /** A copy in which all records of `table`, or those up to the key `end`, have a checksum. */
  with(table: number, end: "all" | Buffer): Checksums {
    return new Checksums(
      this.#names,
      this.#upTo.map((before, at) => (at === table ? end : before)),
    );
  }
}

interface Stored {
  readonly all?: boolean;
  /** The tables in which every record has a checksum. */
  readonly tables?: readonly string[];
  /** The table that is being worked on, and the last key there that has a checksum. */
  readonly table?: string | undefined;
  readonly key?: string;
}
