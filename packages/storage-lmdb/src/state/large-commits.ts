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
import { CHECKSUM_BYTES, type Need, needOf, type TreeShape } from "../space/commit-space.ts";
import { withChecksum, withoutChecksum } from "./checksums.ts";
import type { StoredChange } from "./environment.ts";
import type { Tables } from "./tables.ts";

/** A commit with more changes than this goes in parts. */
export const TRANSACTION_ROWS_MAX = 16_384;
/** Limits for one part: the number of its changes, and the bytes of their values. */
export const PART_ROWS = 4096;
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
export const PART_PAGES = 24;
/**
 * Size of a change's header in a note: the table, the length of the key, and the length of the value plus one. 0 stands
 * for no value.
 */
const HEADER_BYTES = 7;
/** Keys in the engine's own table. The notes are numbered, and the commit marker sorts behind them. */
const NOTE = "note";
const NOTES = { start: Buffer.from(NOTE), end: Buffer.from("notf") };
const MARK_KEY = Buffer.from(`${NOTE}~mark`);

/** Makes the changes in a transaction of their own. */
type Write = (part: readonly StoredChange[]) => Promise<void>;

/**
 * Writes all changes down as notes. Once this resolves, the changes will be made whatever happens, at the next start if
 * need be.
 */
export async function noteChanges(tables: Tables, changes: StoredChange[], rows: number, write: Write): Promise<void> {
  const put = (key: Buffer, value: Buffer) => write([tables.own(key, withChecksum(key, value))]);
  let count = 0;
  for (const part of partsOf(changes, rows)) await put(keyOf(count++), encode(part));
  await put(MARK_KEY, keyOf(count));
}

/** Makes the noted changes in their order. The last part also removes the notes. */
export async function makeNoted(tables: Tables, changes: StoredChange[], rows: number, write: Write): Promise<void> {
  let last: readonly StoredChange[] = [];
  for (const part of partsOf(changes, rows)) {
    if (last.length > 0) await write(last);
    last = part;
  }
  await write([...last, ...removalOfNotes(tables)]);
}

/**
 * Completes a commit that an earlier process had noted and not finished. Blocks the event loop, so it is for starts
 * only.
 * @throws {@link StorageError} `CORRUPT` when the disk has changed the notes.
 */
export function finishNoted(tables: Tables): void {
  const removal = removalOfNotes(tables);
  // Without the commit marker the notes are incomplete, and none of their changes has been made. Then they are only
  // removed. Each part is a transaction, since the disk may have no space for copies of all pages at once.
  for (const part of notedParts(tables)) tables.writeSync(part);
  if (removal.length > 0) tables.writeSync(removal);
}

/**
 * The changes of a commit that an earlier process had noted and not finished, if there is one.
 * @throws {@link StorageError} `CORRUPT` when the disk has changed the notes.
 */
export function* notedParts({ environment: { control }, path }: Tables): Generator<Iterable<StoredChange>, void> {
  const read = (key: Buffer): Buffer => {
    const stored = control.get(key);
    const value = stored && withoutChecksum(key, stored);
    if (value !== undefined) return value as Buffer;
    throw new StorageError(
      "CORRUPT",
      `a commit to the state in ${path} was under way when the last run ended, and what was written down of it is not what was ` +
        "written: the disk has changed it",
    );
  };
  const count = control.get(MARK_KEY) === undefined ? 0 : read(MARK_KEY).readUInt32BE(NOTE.length);
  for (let part = 0; part < count; part++) yield decode(read(keyOf(part)));
}

function removalOfNotes(tables: Tables): StoredChange[] {
  return [...tables.environment.control.getKeys(NOTES)].map((key) => tables.own(key, undefined));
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
  for (let at = 0; at < part.length;) {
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
