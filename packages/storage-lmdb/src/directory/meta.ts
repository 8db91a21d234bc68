/**
 * The member's small meta record, in two slots. Each change goes to the older slot first, and then to the other. So a
 * torn write leaves one slot intact, and a slot that is corrupt later does not bring back an earlier record.
 *
 * A slot has 4096 bytes: magic, format version u32, body length u32, sequence u64, checksum u32, body (JSON). The first
 * twelve bytes keep their meaning in all later versions, so that an older program can refuse a newer directory.
 */
import { dirname, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { type LogPosition, type Meta, StorageError } from "@rookery/storage";
import { checksumOf, invariant } from "@rookery/storage/internal";
import { isZero } from "../log/record.ts";
import { type File, type Files, leadsTo, unlessMissing } from "./files.ts";

/** The format that the engine writes. `../migration.ts` brings a directory of an earlier one up to it. */
export const FORMAT_VERSION = 6;
const SLOT_BYTES = 4096;
const HEADER_BYTES = 28;
const MAGIC = Buffer.from("ROOKMETA", "latin1");

/** The clean-shutdown marker: where the log ended. It is removed before the log is written to again. */
export interface CleanEnd {
  readonly sequence: number;
  readonly last: LogPosition;
  readonly offset: number;
}

/** Where the log begins since the newest installation. Older segments do not count. */
export interface LogStart {
  /** Sequence number of the first segment. */
  readonly sequence: number;
  readonly generation: number;
  /** The last position that the installed state holds, which is the position before the log's first entry. */
  readonly position: LogPosition;
  /** True once the first segment is durable. If it is not there, recovery makes it. */
  readonly begun: boolean;
}

export interface MetaRecord {
  /** `nonce` is 0 if the record was written before there were nonces. */
  readonly meta: Meta;
  readonly clean: CleanEnd | undefined;
  /** Number of the state's directory. Each new state gets the next number. */
  readonly state: number;
  /** Undefined if there was no installation. */
  readonly start: LogStart | undefined;
  /** Says which record of the state was found to be corrupt. The state must then be rebuilt. */
  readonly damage?: string | undefined;
  /**
   * The sequence number of the log's newest segment, written just after that was begun. Without it, a start could not
   * tell a deleted newest segment from none.
   */
  readonly newestSegment?: number | undefined;
  /** True once the log has made its side files. */
  readonly hasSideFiles?: boolean | undefined;
  /** The first nonce, once `meta` has another. It is stored inside `meta`, where earlier releases keep it. */
  readonly logNonce?: number | undefined;
  /** The format that a migration has found, and the last entry that the state held then. */
  readonly migrated?: { readonly format: number; readonly index: number } | undefined;
}

export class MetaFile {
  /** Whether the record was found in both slots. After a crash, corruption or an earlier release, it may not be. */
  readonly wasInBothSlots: boolean;
  hadCorruptSlot = false;
  #file: File;
  #body: MetaRecord;
  #sequence: number;
  #format: number;
  /**
   * Writes run one at a time, in the order in which they were requested. None follows a failed one: it would go to the
   * only slot that is intact.
   */
  #writes: Promise<void> = Promise.resolve();

  private constructor(file: File, body: MetaRecord, sequence: number, format: number, wasInBothSlots: boolean) {
    this.wasInBothSlots = wasInBothSlots;
    this.#file = file;
    this.#format = format;
    this.#body = body;
    this.#sequence = sequence;
  }

  /** As of the last {@link write}, which may still be in progress. */
  get record(): MetaRecord {
    return this.#body;
  }

  /** The nonce in the log's headers. Unlike that of `meta`, which a takeover replaces, it never changes. */
  get logNonce(): number {
    return this.#body.logNonce ?? this.#body.meta.nonce;
  }

  /** The format of the directory. */
  get format(): number {
    return this.#format;
  }

  /**
   * Like {@link write}, in {@link FORMAT_VERSION}. Resolves when programs that do not know that format refuse the
   * directory, whichever slot is corrupt later.
   */
  raise(changes: Partial<MetaRecord>): Promise<void> {
    this.#format = FORMAT_VERSION;
    return this.write(changes);
  }

  /** Reads the record and changes nothing. Resolves to undefined when there is no record. */
  static async read(files: Files, path: string): Promise<MetaFile | undefined> {
    const file = await unlessMissing(files.open(path, "existing"));
    if (file === undefined) return undefined;
    try {
      const bytes = Buffer.alloc(2 * SLOT_BYTES);
      const got = await file.read(bytes, 0);
      const slots = [bytes.subarray(0, SLOT_BYTES), bytes.subarray(SLOT_BYTES)].map((slot) => decode(slot, path));
      const [a, b] = slots;
      const newest = a && (b === undefined || a.sequence > b.sequence) ? a : b;
      if (newest === undefined) {
        throw new StorageError(
          "CORRUPT",
          `${path} (${got} bytes): neither of its two slots is whole, so this member no longer knows what it promised.`,
        );
      }
      const isInBoth = a?.version === b?.version && isDeepStrictEqual(a?.body, b?.body);
      const found = new MetaFile(file, newest.body, newest.sequence, newest.version, isInBoth);
      found.hadCorruptSlot = slots.includes(undefined);
      return found;
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  /** Creates the record atomically. */
  static async create(files: Files, directory: string, path: string, meta: Meta): Promise<MetaFile> {
    const body: MetaRecord = { meta, clean: undefined, state: 0, start: undefined, newestSegment: 1 };
    const file = await putFile(files, path, [encode(body, 1, FORMAT_VERSION), Buffer.alloc(SLOT_BYTES)]);
    await files.syncFolder(directory);
    return new MetaFile(file, body, 1, FORMAT_VERSION, false);
  }

  /**
   * Throws when a record with `meta` would be too large. That is a bug of the caller, who need not wait for a write to
   * find out.
   */
  assertFits(meta: Meta): void {
    encode(this.#bodyWith({ meta }), this.#sequence, this.#format);
  }

  /**
   * Writes the record with these changes, and resolves when both slots have it. This removes the clean-shutdown marker,
   * unless `changes` has a new one.
   */
  write(changes: Partial<MetaRecord>): Promise<void> {
    const body = this.#bodyWith({ clean: undefined, ...changes });
    // mutation: renew-both-slots
    void this.#writeSlot(body);
    return this.#writeSlot(body);
  }

  /** Whether `path` still leads to the open file, with both slots. */
  async isAt(files: Files, path: string): Promise<boolean> {
    return leadsTo(files, { path, size: 2 * SLOT_BYTES, inode: await this.#file.inode?.() });
  }

  /** Goes on in a new file at `path`, after the writes in progress. Resolves to false if no file can be made. */
  async renew(files: Files, path: string): Promise<boolean> {
    const slot = encode(this.#body, this.#sequence, this.#format);
    const left = this.#file;
    this.#writes = this.#writes.then(async () => {
      this.#file = await putFile(files, path, [slot, slot]).catch(() => left);
      if (this.#file !== left) await files.syncFolder(dirname(path)).finally(() => left.close());
    });
    await this.#writes;
    return this.#file !== left;
  }

  #bodyWith(changes: Partial<MetaRecord>): MetaRecord {
    const { logNonce } = this;
    const body = { ...this.#body, ...changes };
    return logNonce === 0 || logNonce === body.meta.nonce ? body : { ...body, logNonce };
  }

  #writeSlot(body: MetaRecord): Promise<void> {
    const sequence = this.#sequence + 1;
    const slot = encode(body, sequence, this.#format);
    this.#body = body;
    this.#sequence = sequence;
    this.#writes = this.#writes.then(() => this.#file.write(slot, sequence % 2 === 1 ? 0 : SLOT_BYTES));
    return this.#writes;
  }

  async close(): Promise<void> {
    await this.#writes.catch(() => {});
    await this.#file.close();
  }
}

/** @throws {@link StorageError} `UNUSABLE` when the directory has no record. */
export async function storedRecord(files: Files, directory: string): Promise<MetaRecord> {
  const file = await MetaFile.read(files, join(directory, "meta"));
  if (file === undefined) throw new StorageError("UNUSABLE", `${directory} is not the data directory of a server.`);
  await file.close();
  return file.record;
}

/** Replaces the file at `path` atomically. The caller makes the name durable. */
async function putFile(files: Files, path: string, slots: readonly Buffer[]): Promise<File> {
  const draft = `${path}.tmp`;
  await files.remove(draft);
  const file = await files.open(draft, "create");
  try {
    await file.write(Buffer.concat(slots), 0);
    await files.rename(draft, path);
    return file;
  } catch (error) {
    await file.close();
    throw error;
  }
}

function encode({ logNonce, ...body }: MetaRecord, sequence: number, format: number): Buffer {
  const text = Buffer.from(JSON.stringify({ ...body, meta: { ...body.meta, logNonce } }));
  invariant(
    text.length <= SLOT_BYTES - HEADER_BYTES,
    () => `a meta record of ${text.length} bytes; there is space for ${SLOT_BYTES - HEADER_BYTES}`,
  );
  const slot = Buffer.alloc(SLOT_BYTES);
  MAGIC.copy(slot);
  slot.writeUInt32LE(format, 8);
  slot.writeUInt32LE(text.length, 12);
  slot.writeBigUInt64LE(BigInt(sequence), 16);
  text.copy(slot, HEADER_BYTES);
  slot.writeUInt32LE(checksum(slot, text.length), 24);
  return slot;
}

function decode(slot: Buffer, path: string): { body: MetaRecord; sequence: number; version: number } | undefined {
  if (!slot.subarray(0, 8).equals(MAGIC)) return undefined;
  const version = slot.readUInt32LE(8);
  if (version > FORMAT_VERSION) {
    throw new StorageError(
      "NEWER_FORMAT",
      `${path} has format version ${version}, and this program knows versions up to ${FORMAT_VERSION}. ` +
        "Nothing was changed. Start the newer program that wrote it.",
    );
  }
  const length = slot.readUInt32LE(12);
  if (length > SLOT_BYTES - HEADER_BYTES || slot.readUInt32LE(24) !== checksum(slot, length)) return undefined;
  if (!isZero(slot, HEADER_BYTES + length, SLOT_BYTES)) return undefined;
  const stored = JSON.parse(slot.toString("utf8", HEADER_BYTES, HEADER_BYTES + length)) as Partial<MetaRecord>;
  const { clean, state = 0, start, damage, newestSegment, hasSideFiles, migrated } = stored;
  const { logNonce, ...found } = stored.meta as Meta & Pick<MetaRecord, "logNonce">;
  const meta = { ...found, nonce: found.nonce ?? 0, founders: found.founders ?? [], belongs: found.belongs ?? false };
  const body = { meta, clean, state, start, damage, newestSegment, hasSideFiles, logNonce, migrated };
  return { body, sequence: Number(slot.readBigUInt64LE(16)), version };
}

function checksum(slot: Buffer, length: number): number {
  return checksumOf(Buffer.concat([slot.subarray(0, 24), slot.subarray(HEADER_BYTES, HEADER_BYTES + length)]));
}
