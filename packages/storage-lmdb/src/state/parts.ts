/**
 * Commits of very many changes. LMDB takes all changes of a transaction within one event-loop iteration, and 600,000
 * changes would block the loop for half a second. So such a commit goes in parts.
 *
 * First the changes are written down as notes, part by part, where no read sees them. A commit marker records that the
 * notes are complete. From then on the commit counts, and the changes go to their tables, part by part. If the process
 * is killed meanwhile, the next start finds the notes and makes all changes from the beginning. Making a change a
 * second time alters nothing.
 */
import { type StateChange, StorageError } from "@rookery/storage";
import type { Database, RootDatabase } from "lmdb";
import { CHECKSUM_BYTES, type Need, needOf, type TreeShape } from "../space/commit-space.ts";
import { withChecksum, withoutChecksum } from "./checksums.ts";

/** A commit with more changes than this goes in parts. */
export const WHOLE_ROWS_MAX = 16_384;
/** Limits for one part: the number of its changes, and the bytes of their values. */
const PART_ROWS = 4096;
const PART_BYTES = 1024 * 1024;

export interface SmallParts {
  /** The changes of one part. */
  readonly rows: number;
  /** What is set aside for each new leaf. A quarter more is generous for the branches, with keys of up to 500 bytes. */
  readonly pagesPerLeaf: number;
}

/**
 * The parts on a disk that is nearly full, in the order in which they are tried. The first copy a few MiB of pages at
 * most. The second take eight times the flushes. They leave no slack, so they also allow for leaves that are only a
 * third full.
 */
// mutation: smallest-parts
export const SMALL_PARTS: readonly SmallParts[] = [
  { rows: 128, pagesPerLeaf: 1.25 },
  { rows: 16, pagesPerLeaf: 1.6 },
];
/** What a note takes besides its changes: a page header, a checksum, and its key in a leaf. */
const NOTE_OVERHEAD_BYTES = 128;
/** Pages that a part needs besides those of its changes: for the notes, and for LMDB's bookkeeping. */
const PART_PAGES = 24;
/**
 * Size of a change's header in a note: the table, the length of the key, and the length of the value plus one. 0 stands
 * for no value.
 */
const HEADER_BYTES = 7;
/** Keys in the engine's own table. The notes are numbered, and the commit marker sorts behind them. */
const NOTE = "note";
const NOTES = { start: Buffer.from(NOTE), end: Buffer.from("notf") };
const MARK_KEY = Buffer.from(`${NOTE}~mark`);

type Table = Database<Buffer, Buffer>;

/** Runs `act` in a transaction of its own. `part` has the changes that it makes to the tables, if any. */
export type Batch = (act: () => void, part?: readonly StoredChange[]) => Promise<void>;

/** A change as it is stored: its value includes the checksum. */
export interface StoredChange {
  /** Index in the list of tables that {@link Parts} was given. */
  readonly table: number;
  readonly key: Buffer;
  readonly value: Buffer | undefined;
}

export class Parts {
  readonly #root: RootDatabase<Buffer, Buffer>;
  /** The table that holds the notes. */
  readonly #notes: Table;
  readonly #tables: readonly Table[];

  constructor(root: RootDatabase<Buffer, Buffer>, notes: Table, tables: readonly Table[]) {
    this.#root = root;
    this.#notes = notes;
    this.#tables = tables;
  }

  /**
   * Writes all changes down as notes. Once this resolves, the changes will be made whatever happens, at the next start
   * if need be.
   */
  async note(changes: Iterable<StoredChange>, batch: Batch, rows = PART_ROWS): Promise<void> {
    let count = 0;
    for (const part of partsOf(changes, rows)) {
      const key = keyOf(count++);
      const value = withChecksum(key, encode(part));
      await batch(() => void this.#notes.put(key, value));
    }
    await batch(() => void this.#notes.put(MARK_KEY, withChecksum(MARK_KEY, keyOf(count))));
  }

  /** Makes the noted changes in their order. The last part also removes the notes. */
  async make(changes: Iterable<StoredChange>, batch: Batch, rows = PART_ROWS): Promise<void> {
    let last: readonly StoredChange[] = [];
    for (const part of partsOf(changes, rows)) {
      if (last.length > 0) await batch(() => this.put(last), last);
      last = part;
    }
    const notes = [...this.#notes.getKeys(NOTES)];
    await batch(() => {
      this.put(last);
      for (const key of notes) void this.#notes.remove(key);
    }, last);
  }

  /**
   * Completes a commit that an earlier run had noted and not finished. Returns whether there was such a commit.
   * Blocks the event loop, so it is for starts only.
   * @throws {@link StorageError} `CORRUPT` when the disk has changed the notes.
   */
  finish(path: string): boolean {
    const notes = [...this.#notes.getKeys(NOTES)];
    if (notes.length === 0) return false;
    const parts = this.noted(path);
    // Without the commit marker the notes are incomplete, and none of their changes has been made. Then they are only
    // removed. Each part is a transaction, since the disk may have no space for copies of all pages at once.
    for (const part of parts ?? []) this.#root.transactionSync(() => this.put(part));
    this.#root.transactionSync(() => {
      for (const key of notes) void this.#notes.remove(key);
    });
    return parts !== undefined;
  }

  /**
   * The changes of a commit that an earlier run had noted and not finished. Undefined if there are none.
   * @throws {@link StorageError} `CORRUPT` when the disk has changed the notes.
   */
  noted(path: string): Iterable<Iterable<StoredChange>> | undefined {
    const mark = this.#notes.get(MARK_KEY);
    if (mark === undefined) return undefined;
    const count = this.#noted(MARK_KEY, mark, path).readUInt32BE(NOTE.length);
    const read = (part: number): Iterable<StoredChange> => {
      const key = keyOf(part);
      return decode(this.#noted(key, this.#notes.get(key), path));
    };
    return (function* () {
      for (let part = 0; part < count; part++) yield read(part);
    })();
  }

  #noted(key: Buffer, stored: Buffer | undefined, path: string): Buffer {
    const value = stored && withoutChecksum(key, stored);
    if (value !== undefined) return value as Buffer;
    throw new StorageError(
      "CORRUPT",
      `a commit to the state in ${path} was under way when the last run ended, and what was written down of it is not what was ` +
        "written: the disk has changed it",
    );
  }

  /** Must be called within a batch or a transaction. */
  put(changes: Iterable<StoredChange>): void {
    for (const { table, key, value } of changes) {
      const target = this.#tables[table] as Table;
      if (value === undefined) void target.remove(key);
      else void target.put(key, value);
    }
  }
}

/** An upper bound for the bytes that a commit in parts takes. Computed over several event-loop iterations. */
export async function needInParts(
  changes: readonly StateChange[],
  shapes: readonly TreeShape[],
  pageBytes: number,
): Promise<number> {
  let pages = 0;
  let bytes = 0;
  for (let from = 0; from < changes.length; from += PART_ROWS) {
    const part = changes.slice(from, from + PART_ROWS);
    const { scattered, together } = needOf(part, shapes, pageBytes);
    pages += scattered + together;
    for (const { key, value } of part) bytes += HEADER_BYTES + key.length + (value?.length ?? 0);
    await new Promise(setImmediate);
  }
  // Notes have pages of their own. Pages that one part frees cannot be used by the next, since reads go to the state
  // before the commit.
  return (pages + PART_PAGES * Math.ceil(changes.length / PART_ROWS)) * pageBytes + bytes;
}

/**
 * An upper bound for the pages that a commit in small parts takes, if each part reuses the pages that earlier ones have
 * freed. It needs space for its notes, for what it adds, and for the copies of one part. So deletes need next to none,
 * however many they are.
 * @param gapOf - Names the gap between two rows where the change adds bytes. Undefined if it adds none. Each such gap
 * may split a page.
 */
export async function needInSmallParts(
  changes: readonly StateChange[],
  shapes: readonly TreeShape[],
  pageBytes: number,
  gapOf: (change: StateChange) => string | undefined,
  { rows, pagesPerLeaf }: SmallParts,
): Promise<Need> {
  const gaps = new Set<string>();
  const oneLeaf = shapes.map(() => ({ depth: 1, branches: 0, leaves: 0 }));
  const growing: StateChange[] = [];
  let copies = 0;
  let together = 0;
  for (let from = 0; from < changes.length; from += rows) {
    const part = changes.slice(from, from + rows);
    const need = needOf(part, shapes, pageBytes);
    let noteBytes = NOTE_OVERHEAD_BYTES;
    for (const change of part) {
      noteBytes += HEADER_BYTES + CHECKSUM_BYTES + change.key.length + (change.value?.length ?? 0);
      const gap = gapOf(change);
      if (gap === undefined) continue;
      gaps.add(gap);
      growing.push(change);
    }
    copies = Math.max(copies, need.scattered);
    together += need.together + Math.ceil(noteBytes / pageBytes);
    await new Promise(setImmediate);
  }
  const leaves = shapes.reduce((sum, shape) => sum + shape.leaves, 0);
  const newLeaves = Math.min(gaps.size, leaves) + needOf(growing, oneLeaf, pageBytes).scattered;
  return { scattered: copies + PART_PAGES + Math.ceil(newLeaves * pagesPerLeaf), together };
}

function* partsOf(changes: Iterable<StoredChange>, rows: number): Generator<StoredChange[], void> {
  let part: StoredChange[] = [];
  let bytes = 0;
  for (const change of changes) {
    part.push(change);
    bytes += change.value?.length ?? 0;
    if (part.length < rows && bytes < PART_BYTES) continue;
    yield part;
    part = [];
    bytes = 0;
  }
  if (part.length > 0) yield part;
}

function encode(part: readonly StoredChange[]): Buffer {
  let length = 0;
  for (const { key, value } of part) length += HEADER_BYTES + key.length + (value?.length ?? 0);
  const out = Buffer.allocUnsafe(length);
  let at = 0;
  for (const { table, key, value } of part) {
    out[at] = table;
    out.writeUInt16LE(key.length, at + 1);
    out.writeUInt32LE(value === undefined ? 0 : value.length + 1, at + 3);
    out.set(key, at + HEADER_BYTES);
    at += HEADER_BYTES + key.length;
    if (value === undefined) continue;
    out.set(value, at);
    at += value.length;
  }
  return out;
}

function* decode(part: Buffer): Generator<StoredChange, void> {
  for (let at = 0; at < part.length; ) {
    const table = part[at] as number;
    const keyEnd = at + HEADER_BYTES + part.readUInt16LE(at + 1);
    const length = part.readUInt32LE(at + 3);
    const key = part.subarray(at + HEADER_BYTES, keyEnd);
    at = keyEnd + Math.max(0, length - 1);
    yield { table, key, value: length === 0 ? undefined : part.subarray(keyEnd, at) };
  }
}

/** Key of a note. The number is big-endian, so that the notes are in their order. */
function keyOf(number: number): Buffer {
  const key = Buffer.alloc(NOTE.length + 4);
  key.write(NOTE);
  key.writeUInt32BE(number, NOTE.length);
  return key;
}
