/**
 * Finds out what the log holds after any kind of end, and makes it trustworthy before anything is added
 * (`packages/consensus/DESIGN.md` §13.2).
 *
 * Recovery reads the header of each segment, the segments that hold entries after `applied`, and the side files. It
 * reads nothing else. `ends.ts` says what the end of the last segment means.
 */
import { randomInt } from "node:crypto";
import { constants } from "node:os";
import { join } from "node:path";
import { GENESIS, type LogEntry, type LogPosition, type Meta, StorageError } from "@rookery/storage";
import { checksumOf, name, positionOf } from "@rookery/storage/internal";
import { type File, type Files, tryToCreate, withFile } from "../directory/files.ts";
import type { CleanEnd, LogStart } from "../directory/meta.ts";
import { type Behind, continuation, endOf, lastByte, SCAN_BYTES, scanBehind } from "./ends.ts";
import {
  encodeRecord,
  isZero,
  PADDING_BYTES_MAX,
  paddingAfter,
  recordBytes,
  SEGMENT_HEADER_BYTES,
  type SegmentHeader,
} from "./record.ts";
import {
  corrupt,
  type Mark,
  mark,
  markFor,
  readSegmentHeader,
  type Segment,
  segmentOf,
  walk,
  writeSegmentHeader,
} from "./segment.ts";
import { isOutdated, isReused, isUnused, segmentNumberOf, segmentPath, unusedPath } from "./segment-names.ts";
import { dispensableSide, readSides } from "./side-files.ts";

export interface Recovered {
  /** Oldest first. New records go to the last segment. Never empty. */
  readonly segments: Segment[];
  readonly active: File;
  /** Offset of the next record in the last segment. */
  readonly offset: number;
  readonly last: LogPosition;
  readonly batch: number;
  readonly nextNumber: number;
  readonly spare: Spare | undefined;
  readonly commitHint: number;
  readonly tornBytes: number;
  readonly tornAt: string | undefined;
}

/** A segment that waits to be used: zeros, or a reused file that begins with zeros. */
export interface Spare {
  readonly path: string;
  readonly size: number;
}

/**
 * The segment and the offset where a record begins, and the position before that record. The state stores such an
 * offset, so that a start reads little.
 */
export interface LogOffset extends Mark {
  readonly sequence: number;
}

export interface RecoveryInput {
  readonly files: Files;
  readonly directory: string;
  readonly segmentBytes: number;
  /** Undefined when the directory is new. The log must then be empty. */
  readonly meta: Meta | undefined;
  readonly identity: Meta;
  readonly clean: CleanEnd | undefined;
  readonly start: LogStart | undefined;
  /** The newest position that the state holds. Undefined when there is no state. The log may then begin anywhere. */
  readonly applied: LogPosition | undefined;
  /** An offset at or before the first record after `applied`. Ignored when its segment is gone. */
  readonly logOffset: LogOffset | undefined;
  /** The sequence number of a segment that was begun. The log must reach that far. */
  readonly newestSegment?: number | undefined;
}

/** Says that files of the log are missing. */
interface Missing {
  /** The segments that cannot be used: those that follow the gap, or one that was emptied. */
  readonly behind: readonly string[];
}

/** Undefined unless recovery has failed because segments are missing. */
export function missingOf(error: unknown): Missing | undefined {
  return (error as { readonly missing?: Missing }).missing;
}

export function asMissing({ message }: StorageError, behind: readonly Pick<Segment, "path">[] = []): StorageError {
  const advice =
    "Segments of the log are missing. If they cannot be put back, rookery backup and rookery recover can use the state without them.";
  const missing: Missing = { behind: behind.map(({ path }) => path) };
  return Object.assign(new StorageError("CORRUPT", `${message} ${advice}`), { missing });
}

export function newSalt(): number {
  return randomInt(1, 0xffff_ffff);
}

/** @throws {@link StorageError} `CORRUPT`, with nothing changed; `FULL` when not even one segment can be made. */
export async function recoverLog(input: RecoveryInput): Promise<Recovered> {
  const { clean } = input;
  const found = await inventory(input);
  if (found.segments.length === 0) return createLog(input, found);

  const { live, dead } = lineage(found.segments);
  const oldest = live[0] as Segment;
  const applied = input.applied ?? oldest.header.previous;
  if (oldest.header.previous.index > applied.index) {
    const { index } = oldest.header.previous;
    const what = `the log begins after entry ${index} and the state holds only those up to ${applied.index}`;
    throw asMissing(corrupt(oldest.path, 0, index, what), live);
  }

  const tail = live.at(-1) as Segment;
  // mutation: newest-segment-must-exist
  if ((input.newestSegment ?? 0) > tail.header.sequence)
    throw asMissing(corrupt(tail.path, 0, tail.endIndex + 1, "a later segment was begun, and is not there"));
  if (clean?.sequence === tail.header.sequence && clean.last.index === applied.index && clean.offset <= tail.size) {
    // An orderly close with nothing to replay: there is nothing to find out.
    checkApplied(tail.path, clean.offset, clean.last, applied);
    tail.endIndex = applied.index;
    const known = { last: clean.last, commitHint: applied.index, tornBytes: 0, tornAt: undefined };
    return resume(input, found, live, dead, known, clean.offset, 0);
  }

  const read = await readAfter(input, live, applied);
  const { offset, acked, behind } = read;
  const sides = await readSides(input.files, input.directory, tail.header);
  // mutation: recover-side-files
  // mutation: recover-behind-hole
  const more = continuation(read.last, tail.header.generation, [...behind.records, ...sides]);
  const entries = more.map(({ entry }) => entry);
  const last = positionOf(entries.at(-1) ?? read.last);
  const bad = read.last.index + 1;
  const end = endOf({
    ...behind,
    bad,
    last: last.index,
    applied: applied.index,
    hasTornHeader: found.tornHeader !== undefined,
    // mutation: side-files-prove
    proven: Math.max(acked, clean?.last.index ?? 0, ...sides.map(({ ackedThrough }) => ackedThrough)),
    isMarked: clean?.sequence === tail.header.sequence && clean.last.index === last.index && clean.offset === offset,
  });
  if (end.is === "corrupt") {
    const error = corrupt(tail.path, offset, bad, end.why);
    const newest = Math.max(clean?.sequence ?? 0, input.logOffset?.sequence ?? 0);
    throw newest > tail.header.sequence ? asMissing(error) : error;
  }
  if (applied.index >= bad) checkApplied(tail.path, offset, entries[applied.index - bad] as LogEntry, applied);
  const torn = behind.bytes > 0 ? { path: tail.path, offset, bytes: behind.bytes } : found.tornHeader;
  const known = {
    last,
    commitHint: Math.max(read.commitHint, more.at(-1)?.commitHint ?? 0),
    tornBytes: torn?.bytes ?? 0,
    tornAt: torn && `${torn.path} at offset ${torn.offset}`,
  };
  if (end.is === "closed") return resume(input, found, live, dead, known, offset, read.batch);
  return renew(input, found, live, dead, acked, known, entries);
}

/**
 * Reads the good records behind `applied`, and examines what follows them. `acked` is the newest entry that they or a
 * header call durable.
 */
async function readAfter({ files, logOffset }: RecoveryInput, live: readonly Segment[], applied: LogPosition) {
  // Begin with the segment that holds `applied`, or that starts right after it. In both cases the chain at `applied`
  // can be compared.
  const segments = live.slice(live.findLastIndex(({ header }) => header.previous.index <= applied.index));
  const { header, size, marks } = segments[0] as Segment;
  const begin = logOffset?.sequence === header.sequence && logOffset.offset <= size ? logOffset : (marks[0] as Mark);
  const behind: Behind = { bytes: 0, records: [] };
  const read = { last: begin.previous, offset: 0, acked: 0, batch: 0, commitHint: 0, behind };
  for (const segment of segments) {
    const { path, header } = segment;
    const from = segment === segments[0] ? begin : (segment.marks[0] as Mark);
    if (from.previous.index !== read.last.index || from.previous.chain !== read.last.chain) {
      const what = `it continues ${name(header.previous)}, and the log before it ends with ${name(read.last)}`;
      throw corrupt(path, 0, header.previous.index, what);
    }
    if (read.last.index === applied.index) checkApplied(path, from.offset, read.last, applied);
    mark(segment, from.offset, from.previous);
    await withFile(files, path, async (file) => {
      // A later truncation may have removed entries that this header calls acknowledged. Only those up to `endIndex`
      // still count.
      read.acked = Math.max(read.acked, Math.min(header.ackedThrough, segment.endIndex));
      read.batch = 0;
      const { why, last, offset } = await walk(file, segment, from, segment.endIndex, (record, at) => {
        read.commitHint = Math.max(read.commitHint, record.commitHint);
        read.acked = Math.max(read.acked, record.ackedThrough);
        read.batch = record.batch;
        if (record.entry.index === applied.index) checkApplied(path, at, record.entry, applied);
      });
      Object.assign(read, { last, offset });
      if (segment === live.at(-1)) {
        segment.endIndex = last.index;
        read.behind = await scanBehind(file, segment, { why, offset, last });
      } else if (why !== "reached") {
        const what = "a later segment follows, and this record is not what was written";
        const error = corrupt(path, offset, last.index + 1, what);
        const later = live.slice(live.indexOf(segment) + 1);
        throw why === "end" && later[0]?.header.sequence !== header.sequence + 1 ? asMissing(error, later) : error;
      }
    });
  }
  return read;
}

interface Inventory {
  /** The segments that count. An installation replaces all segments before it. */
  readonly segments: Segment[];
  readonly spare: Spare | undefined;
  /** Unfinished files, second spares, and segments that an installation replaced. Nothing in them is needed. */
  readonly leftovers: string[];
  readonly nextNumber: number;
  readonly tornHeader: { readonly path: string; readonly offset: 0; readonly bytes: number } | undefined;
}

/** Reads the header of each file. Changes nothing. */
async function inventory(input: RecoveryInput): Promise<Inventory> {
  const { files, directory, segmentBytes, meta, start } = input;
  const segments: Segment[] = [];
  const leftovers: string[] = [];
  const unreadable: { path: string; records: boolean }[] = [];
  let spare: Spare | undefined;
  let nextNumber = 1;
  const names = (await files.list(directory)).sort();
  for (const file of names) {
    const path = join(directory, file);
    const isLeftover = isUnused(file) || isOutdated(file, names);
    if (isLeftover) leftovers.push(path);
    const number = isLeftover ? undefined : segmentNumberOf(file);
    if (number === undefined) continue;
    nextNumber = Math.max(nextNumber, number + 1);
    const size = await files.size(path);
    await withFile(files, path, async (handle) => {
      const { block, header } = await readSegmentHeader(handle);
      if (header !== undefined) {
        if (meta && !isOf(header, meta)) {
          const what = `its header names member ${header.sid} of ensemble ${header.clusterId}: it was not written here`;
          throw corrupt(path, 0, header.previous.index, what);
        }
        if (start && header.sequence < start.sequence) leftovers.push(path);
        else segments.push(segmentOf(path, header, size));
      } else if (isZero(block, 0, block.length) && !(await hasRecords(handle, size))) {
        if (spare === undefined && size <= segmentBytes && size >= Math.min(segmentBytes, SMALL_BYTES))
          spare = { path, size };
        else leftovers.push(path);
      } else if (isZero(block, 0, block.length)) {
        // As when another program empties a file that is being written.
        throw asMissing(corrupt(path, 0, 1, "the segment has records, and zeros in the place of its header"), [
          { path },
        ]);
      } else {
        // mutation: torn-header-of-reused-segment
        const zerosEnd = isReused(path) ? Math.min(size, SCAN_BYTES) : size;
        const end = await lastByte(handle, SEGMENT_HEADER_BYTES, zerosEnd);
        unreadable.push({ path, records: end > SEGMENT_HEADER_BYTES });
      }
    });
  }
  segments.sort((a, b) => a.header.sequence - b.header.sequence);
  let tornHeader: Inventory["tornHeader"];
  for (const { path, records } of unreadable) {
    // A header is durable before the first record is written. So only a segment without records can have a torn header.
    if (records || (segments.length === 0 && !isDue(input))) {
      const index = (segments.at(-1)?.header.previous.index ?? 0) + 1;
      throw corrupt(path, 0, index, "the segment's header is not what was written");
    }
    tornHeader = { path, offset: 0, bytes: SEGMENT_HEADER_BYTES };
    leftovers.push(path);
  }
  if (meta === undefined) {
    // An interrupted creation of the directory leaves at most an empty first segment.
    for (const { path, size } of segments) {
      if (await withFile(files, path, (file) => hasRecords(file, size)))
        throw corrupt(path, SEGMENT_HEADER_BYTES, 1, "there are entries here and the directory has no meta record");
      leftovers.push(path);
    }
    segments.length = 0;
  } else if (segments.length === 0 && !isDue(input)) {
    const index = (start?.position.index ?? 0) + 1;
    throw asMissing(corrupt(directory, 0, index, "the directory has a meta record and no segment of the log"));
  }
  return { segments, spare, leftovers, nextNumber, tornHeader };
}

/** The files that make up the log of a directory, oldest first. Changes nothing. */
export async function liveSegments(
  files: Files,
  directory: string,
  meta: Meta,
  start: LogStart | undefined,
): Promise<Segment[]> {
  const none = { segmentBytes: 0, clean: undefined, applied: start?.position ?? GENESIS, logOffset: undefined };
  const { segments } = await inventory({ files, directory, meta, identity: meta, start, ...none });
  return lineage(segments).live;
}

/** True when an installation was activated, and the process ended before it had made the first segment. */
function isDue({ start, applied }: RecoveryInput): boolean {
  return start !== undefined && !start.begun && (applied === undefined || start.position.index === applied.index);
}

function isOf(header: SegmentHeader, meta: Meta): boolean {
  const unset = "0000000000000000";
  return (
    header.sid === meta.sid &&
    header.incarnation <= meta.incarnation &&
    (header.clusterId === meta.clusterId || header.clusterId === unset || meta.clusterId === unset)
  );
}

/** Whether there is anything but zeros where the first records would be. */
async function hasRecords(file: File, size: number): Promise<boolean> {
  return (await lastByte(file, SEGMENT_HEADER_BYTES, Math.min(size, SCAN_BYTES))) > SEGMENT_HEADER_BYTES;
}

/** Separates the segments that make up the log from those that a newer generation has replaced. */
function lineage(segments: readonly Segment[]): { live: Segment[]; dead: Segment[] } {
  const live: Segment[] = [];
  const dead: Segment[] = [];
  let from = Number.MAX_SAFE_INTEGER;
  let generation = Number.MAX_SAFE_INTEGER;
  for (let s = segments.length - 1; s >= 0; s--) {
    const segment = segments[s] as Segment;
    if (segment.header.generation > generation) {
      throw corrupt(segment.path, 0, segment.header.previous.index, "its generation is above that of a later segment");
    }
    generation = segment.header.generation;
    if (segment.header.previous.index >= from) {
      dead.push(segment);
      continue;
    }
    segment.endIndex = from;
    from = segment.header.previous.index;
    live.unshift(segment);
  }
  return { live, dead };
}

function checkApplied(path: string, offset: number, at: LogPosition, applied: LogPosition): void {
  if (at.chain === applied.chain && at.epoch === applied.epoch && at.counter === applied.counter) return;
  throw corrupt(path, offset, at.index, `the log has ${name(at)} where the state was made from ${name(applied)}`);
}

type Known = Pick<Recovered, "last" | "commitHint" | "tornBytes" | "tornAt">;

/** After an orderly close everything is durable, so the log continues in the same segment. */
async function resume(
  { files, directory }: RecoveryInput,
  { leftovers, spare, nextNumber }: Inventory,
  segments: Segment[],
  dead: readonly Segment[],
  known: Known,
  offset: number,
  batch: number,
): Promise<Recovered> {
  await removeAll(files, directory, [...leftovers, ...dead.map(({ path }) => path)]);
  const active = await files.open((segments.at(-1) as Segment).path, "existing");
  return { ...known, segments, active, offset, batch, nextNumber, spare };
}

/**
 * Copies all entries after `acked` into a new segment of a new generation. These entries may be in the system's cache
 * only, and not on the medium (D12).
 * @param more - The entries that follow those of the segments.
 */
async function renew(
  input: RecoveryInput,
  found: Inventory,
  live: Segment[],
  dead: Segment[],
  ackedThrough: number,
  known: Known,
  more: readonly LogEntry[],
): Promise<Recovered> {
  const { files, directory, identity } = input;
  // A segment's header is written only when everything before it is durable. So only entries in the last segment are in
  // doubt.
  const owner = live.at(-1) as Segment;
  const acked = Math.max(ackedThrough, owner.header.previous.index);
  let previous: LogPosition = owner.header.previous;
  let cut = SEGMENT_HEADER_BYTES;
  const entries: LogEntry[] = [];
  await withFile(files, owner.path, (old) =>
    walk(old, owner, markFor(owner, acked), owner.endIndex, ({ entry, bytes }, offset) => {
      if (entry.index === acked) {
        previous = positionOf(entry);
        cut = offset + bytes;
      }
      if (entry.index > acked) entries.push(entry);
    }),
  );
  entries.push(...more);

  // mutation: new-generation
  const generation = owner.header.generation + 1;
  // mutation: new-salt
  const salt = newSalt();
  let bytes = SEGMENT_HEADER_BYTES;
  for (const { payload } of entries) bytes += recordBytes(payload.length);
  const fresh = await takeDraft(input, found, bytes).catch(async (error: Error) => {
    // mutation: recover-in-own-zeros
    if (!(error instanceof StorageError) || error.code !== "FULL") throw error;
    // mutation: recover-with-own-inode
    if (!(await mayCreateFile(input)))
      await releaseInode(input, [...found.leftovers, ...dead.map(({ path }) => path)], live, acked);
    return takeDraft({ ...input, segmentBytes: await releaseZeros(files, owner, cut, bytes) }, found, bytes);
  });
  const sequence = owner.header.sequence + 1;
  const header: SegmentHeader = { ...identity, generation, sequence, salt, previous, ackedThrough: known.last.index };
  const segment = segmentOf(fresh.final, header, fresh.size);
  segment.endIndex = known.last.index;
  try {
    let offset = SEGMENT_HEADER_BYTES;
    if (entries.length > 0) {
      const body = Buffer.alloc(bytes - SEGMENT_HEADER_BYTES + PADDING_BYTES_MAX);
      const view = new DataView(body.buffer, body.byteOffset, body.length);
      const stamp = { salt, generation, batch: 0, ackedThrough: acked, commitHint: known.commitHint };
      let before: LogPosition = previous;
      let at = 0;
      for (const entry of entries) {
        mark(segment, SEGMENT_HEADER_BYTES + at, before);
        at = encodeRecord(body, view, at, entry, checksumOf(entry.payload), stamp);
        before = entry;
      }
      const padding = isReused(fresh.final) ? paddingAfter(bytes, fresh.size) : 0;
      await fresh.file.write(body.subarray(0, at + padding), SEGMENT_HEADER_BYTES);
      offset += at;
    }
    // The records are durable. The header now makes them part of the log.
    await publish(input, fresh, header);

    const ownerStays = owner.header.previous.index < acked;
    const kept = ownerStays ? live : live.slice(0, -1);
    const gone = ownerStays ? dead : [owner, ...dead];
    if (ownerStays) {
      owner.endIndex = acked;
      await shorten(files, owner, cut);
    }
    await removeAll(files, directory, [...found.leftovers, ...gone.map(({ path }) => path)]);
    const nextNumber = found.nextNumber + 1;
    const { file: active, spare } = fresh;
    return { ...known, segments: [...kept, segment], active, offset, batch: 1, nextNumber, spare };
  } catch (error) {
    await fresh.file.close();
    throw error;
  }
}

/** False if the disk has no inode left. */
async function mayCreateFile({ files, directory }: RecoveryInput): Promise<boolean> {
  try {
    await tryToCreate(files, directory);
    return true;
  } catch (error) {
    if (isFull(error)) return false;
    throw error;
  }
}

/**
 * Removes a file that holds nothing of value: an unused one, the oldest segment if the state has its entries, or a side
 * file. A removed segment is taken out of `live`.
 */
async function releaseInode(
  { files, directory, applied }: RecoveryInput,
  unused: readonly string[],
  live: Segment[],
  acked: number,
): Promise<void> {
  // mutation: only-applied-segment-yields
  const isOldestApplied = live.length > 1 && (live[0] as Segment).endIndex <= (applied?.index ?? 0);
  const path =
    unused[0] ??
    (isOldestApplied
      ? live.shift()?.path
      : await dispensableSide(files, directory, (live.at(-1) as Segment).header, acked));
  if (path !== undefined) await removeAll(files, directory, [path]);
}

/**
 * Frees a segment's preallocated space, and resolves to the size of a file that fits there.
 * @param recordBytesMax - Bounds the records behind `from`. Their last bytes may be zeros, too.
 */
async function releaseZeros(files: Files, segment: Segment, from: number, recordBytesMax: number): Promise<number> {
  const { path, size } = segment;
  // Stale records are as dispensable as zeros.
  const searched = isReused(path) ? from : size;
  const end = (await withFile(files, path, (file) => lastByte(file, from, searched))) + recordBytesMax;
  const freedBytes = Math.floor((size - end) / SMALL_BYTES) * SMALL_BYTES;
  if (freedBytes <= 0) return SMALL_BYTES;
  await shorten(files, segment, size - freedBytes);
  return freedBytes;
}

/** Frees the space behind the last record that counts. Otherwise each restart would cost a whole segment. */
async function shorten(files: Files, segment: Segment, size: number): Promise<void> {
  await withFile(files, segment.path, (file) => file.shorten(size));
  segment.size = size;
}

async function createLog(input: RecoveryInput, found: Inventory): Promise<Recovered> {
  const { files, directory, identity, start } = input;
  await removeAll(files, directory, found.leftovers);
  const fresh = await takeDraft(input, found, SEGMENT_HEADER_BYTES);
  const { generation = 1, sequence = 1 } = start ?? {};
  const previous = start?.position ?? GENESIS;
  const header = { ...identity, generation, sequence, salt: newSalt(), previous, ackedThrough: previous.index };
  await publish(input, fresh, header).catch(async (error: Error) => {
    await fresh.file.close();
    throw error;
  });
  return {
    segments: [segmentOf(fresh.final, header, fresh.size)],
    active: fresh.file,
    offset: SEGMENT_HEADER_BYTES,
    last: previous,
    batch: 1,
    nextNumber: found.nextNumber + 1,
    spare: fresh.spare,
    commitHint: 0,
    tornBytes: 0,
    tornAt: undefined,
  };
}

/** Makes a draft the newest segment of the log. */
async function publish({ files, directory }: RecoveryInput, draft: Draft, header: SegmentHeader): Promise<void> {
  await writeSegmentHeader(draft.file, header);
  await files.rename(draft.path, draft.final);
  await files.syncFolder(directory);
}

interface Draft {
  readonly path: string;
  /** The file's name once the segment counts. */
  readonly final: string;
  readonly file: File;
  readonly size: number;
  /** The spare that is left, if any. */
  readonly spare: Spare | undefined;
}

/** Opens an unused file with at least `bytes`. Recovery ignores it under its present name. */
async function takeDraft(
  { files, directory, segmentBytes }: RecoveryInput,
  { spare, nextNumber }: Inventory,
  bytes: number,
): Promise<Draft> {
  const takesSpare = spare !== undefined && spare.size >= bytes;
  const final = segmentPath(directory, nextNumber, takesSpare && isReused(spare.path));
  const path = unusedPath(final);
  await files.remove(path);
  if (takesSpare) {
    await files.rename(spare.path, path);
    // Records are written before the header. Make the new name durable first, or a file with records could come back as
    // a spare.
    await files.syncFolder(directory);
    return { path, final, file: await files.open(path, "existing"), size: spare.size, spare: undefined };
  }
  // On a full disk, a small segment is better than a member that does not start.
  for (const size of [Math.max(segmentBytes, bytes), bytes + SMALL_BYTES]) {
    try {
      return { path, final, file: await createZeroed(files, path, size), size, spare };
    } catch (error) {
      await files.remove(path);
      if (!isFull(error)) throw error;
    }
  }
  throw new StorageError(
    "FULL",
    `no disk space in ${directory} for a segment of ${bytes + SMALL_BYTES} bytes, without which the log cannot be opened. ` +
      "No data was changed. Free some disk space, or an inode, and start again.",
  );
}

/** The least size of a segment on a full disk. */
export const SMALL_BYTES = 256 * 1024;

/** Paces the preallocation of a file, so that the log's flushes are not starved. */
export interface Pace {
  /**
   * How many bytes the next chunk should have. It gets at least {@link CHUNK_BYTES_MIN}, and at most
   * {@link CHUNK_BYTES_MAX}.
   */
  wantedBytes(): number;
  /** Called after each chunk, and awaited. */
  pause(writtenBytes: number): Promise<void> | undefined;
}

/**
 * Preallocates a file with durable zeros. It is written in chunks, so that the log's flushes can run between them.
 */
export async function createZeroed(files: Files, path: string, size: number, pace?: Pace): Promise<File> {
  const file = await files.open(path, "create");
  try {
    for (let at = 0; at < size;) {
      const wanted = Math.ceil((pace?.wantedBytes() ?? size) / CHUNK_BYTES_MIN) * CHUNK_BYTES_MIN;
      const chunk = ZERO_CHUNK.subarray(0, Math.min(Math.max(wanted, CHUNK_BYTES_MIN), size - at));
      await file.write(chunk, at);
      at += chunk.length;
      await pace?.pause(chunk.length);
    }
    return file;
  } catch (error) {
    await file.close();
    throw error;
  }
}

/** A chunk of this size delays a concurrent flush by about as long as the flush itself takes. */
const CHUNK_BYTES_MIN = 128 * 1024;
/** As much as the log's largest flush. The zeros are never written to, so they take no memory. */
const CHUNK_BYTES_MAX = 4 * 1024 * 1024;
const ZERO_CHUNK = Buffer.alloc(CHUNK_BYTES_MAX);

/** Makes a trimmed segment look unused: recovery reads only its header and its first MiB to tell. */
export async function zeroBeginning(files: Files, path: string, size: number): Promise<void> {
  await withFile(files, path, (file) => file.write(ZERO_CHUNK.subarray(0, Math.min(size, SCAN_BYTES)), 0));
}

export function isFull(error: unknown): boolean {
  // Node reports the name of a system error, and LMDB its number.
  const { code } = error as { code?: string | number };
  return code === "ENOSPC" || code === "EDQUOT" || code === constants.errno.ENOSPC || code === constants.errno.EDQUOT;
}

async function removeAll(files: Files, directory: string, paths: readonly string[]): Promise<void> {
  if (paths.length === 0) return;
  for (const path of paths) await files.remove(path);
  await files.syncFolder(directory);
}
