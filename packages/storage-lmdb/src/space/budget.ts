/**
 * The disk budget: who may take how much, as pure functions of what is in use. `meter.ts` measures, and
 * `disk-space.ts` acts on the answers.
 *
 * **Invariant**: new data, the log's growth and readers all stop short of `lowBytes`. Only what lets an operator delete
 * goes below it: small segments of the log, and the commits of entries that are logged already.
 */
import { SMALL_BYTES } from "../log/recovery.ts";
import { LMDB_OVERHEAD_BYTES } from "./commit-space.ts";

export interface Limits {
  readonly segmentBytes: number;
  /** With less space than this, new data is refused. */
  readonly lowBytes: number;
}

export interface Usage {
  /** Free space of the file system, less what the log is about to take. */
  readonly freeBytes: number;
  /** Free pages within the state's file. Only the state can use them. */
  readonly reusableBytes: number;
  /** What the base may grow by when it gets the entries that only the log holds, and the rows that only runs hold. */
  readonly owedBytes: number;
  /**
   * What the reserve is larger by. Where the file system retains extents, deleting a few rows of each page takes as
   * much new space as the state has, and only a compaction gives it back. So space for one copy of the state stays
   * free.
   */
  readonly copyBytes: number;
}

const BLOCK_BYTES = 4096;
/**
 * A record of the log or a run takes about twice its length in the base: leaves may be half full, and large values are
 * rounded up to pages. Some sizes take three times. `wantsCommit` keeps that excess within the headroom.
 */
export const STATE_BYTES_PER_NEW_BYTE = 2;
/** So much log stays until the disk is short of space. It is two segments of the default size. */
const RETAINED_LOG_BYTES_MIN = 128 << 20;
const FOR_LARGE_PAGES = {
  stateBytesMin: 32 << 20,
  rowBytesMax: 8192,
  reserveBytesMin: 32 << 20,
  headroomBytesMin: 256 << 20,
};
/**
 * A page that is overwritten alone takes a new block, and btrfs took a tenth of that again for the extent's metadata.
 */
export const RETAINED_PER_STATE_BYTE = 1.25;

/** An amount that is small beside the reserve. Less than this is not worth a commit, or the end of a reader. */
export function stepOf({ lowBytes }: Limits): number {
  return lowBytes / 16;
}

/**
 * The part of the reserve that the file system itself must have: the log cannot use free pages, and large values may
 * not find them in a row.
 */
export function floorOf({ lowBytes }: Limits): number {
  return lowBytes / 4;
}

/** The size of segments on a disk that is nearly full. */
export function smallSegmentOf(limits: Limits): number {
  return Math.min(limits.segmentBytes, inBlocks(Math.max(SMALL_BYTES, stepOf(limits))));
}

/** The space above the reserve. Negative when the reserve is in use. */
export function headroomOf({ freeBytes, owedBytes, copyBytes }: Usage, { lowBytes }: Limits): number {
  return freeBytes - owedBytes - copyBytes - lowBytes;
}

export function takesNewData(usage: Usage, limits: Limits): boolean {
  const { freeBytes, reusableBytes, owedBytes } = usage;
  return headroomOf(usage, limits) + reusableBytes >= 0 && freeBytes - owedBytes >= floorOf(limits);
}

/** How many bytes the log may take for records, and leave the state enough to commit them. */
export function spaceForLog({ freeBytes, reusableBytes }: Usage, limits: Limits): number {
  return freeBytes - Math.max(Math.min(LMDB_OVERHEAD_BYTES, floorOf(limits)), floorOf(limits) - reusableBytes);
}

/**
 * The size of the log's next segment, or 0. A segment takes at most half of the headroom, so segments shrink as the
 * disk fills.
 * @param isEssential - No commit can give the log space back, so it gets whatever is there.
 */
export function segmentFor(usage: Usage, limits: Limits, isEssential: boolean): number {
  const small = smallSegmentOf(limits);
  // mutation: segments-shrink
  const wanted = Math.min(limits.segmentBytes, Math.max(small, inBlocks(headroomOf(usage, limits) / 2)));
  if (wanted <= spaceForLog(usage, limits)) return wanted;
  const left = Math.min(small, inBlocks(usage.freeBytes - LMDB_OVERHEAD_BYTES));
  return isEssential && left >= Math.min(small, SMALL_BYTES) ? left : 0;
}

/**
 * How many bytes of segments the disk can spare for entries that the state holds. They leave space for a copy of the
 * state, and for two more segments. So the log shrinks gradually, and is not emptied because it has filled the disk
 * itself.
 * @param logBytes - What the log's segments take now, with those that wait to be reused.
 * @param copyBytes - What a copy of the state would take on the log's disk.
 */
export function retainableLogBytes(logBytes: number, copyBytes: number, usage: Usage, limits: Limits): number {
  return Math.max(RETAINED_LOG_BYTES_MIN, logBytes + headroomOf(usage, limits) - copyBytes - 2 * limits.segmentBytes);
}

export interface SegmentFill {
  readonly recordBytes: number;
  readonly unusedBytes: number;
}

/**
 * Whether the active segment should end early, so that its records can be trimmed. Otherwise equal disks differ by up
 * to a segment, and a follower's reserve is gone before its leader refuses new data. Its unused part is the last
 * reserve against other programs, so it stays if it is the larger part, or if they are taking everything.
 */
export function wantsNewSegment({ recordBytes, unusedBytes }: SegmentFill, usage: Usage, limits: Limits): boolean {
  if (headroomOf(usage, limits) >= 0 || usage.freeBytes < floorOf(limits)) return false;
  // mutation: active-segment-ends-early
  return recordBytes > Math.max(unusedBytes, smallSegmentOf(limits));
}

/**
 * Whether the state's file should be replaced by a compact copy. Scattered writes keep up to three copies of each page
 * in use, so on a disk with headroom only more free pages than that are waste.
 */
export function wantsCompaction(usedBytes: number, unusedBytes: number, usage: Usage, limits: Limits): boolean {
  if (headroomOf(usage, limits) < 0) return unusedBytes >= Math.max(usedBytes / 2, floorOf(limits));
  return unusedBytes >= Math.max(3 * usedBytes, limits.lowBytes);
}

/**
 * Whether a compaction should free the extents that the file system retains. It begins before new data is refused.
 * @param retainedBytes - The free space that has gone without a growth of the engine's files. Other programs may have
 * taken it, too.
 */
export function wantsNewExtents(retainedBytes: number, usage: Usage, limits: Limits): boolean {
  const { copyBytes } = usage;
  const isNear = headroomOf(usage, limits) < Math.max(copyBytes / 8, floorOf(limits));
  // mutation: compaction-frees-extents
  return copyBytes > 0 && isNear && retainedBytes >= Math.max(copyBytes / 8, floorOf(limits));
}

/**
 * The size of the largest run that may be written. Runs cannot use the base's free pages, and their deletes free
 * nothing until they are swept. So they end, and are drained, a whole reserve before new data is refused.
 */
export function spaceForRun(usage: Usage, limits: Limits): number {
  // mutation: runs-end-before-reserve
  return (headroomOf(usage, limits) - limits.lowBytes) / (1 + STATE_BYTES_PER_NEW_BYTE);
}

/**
 * Whether a copy of the state should have large pages. They pay for many small rows. Each change in place copies one,
 * so they need a large reserve, and a disk that is far from full.
 */
export function wantsLargePages(usedBytes: number, rows: number, usage: Usage, limits: Limits): boolean {
  const { stateBytesMin, rowBytesMax, reserveBytesMin, headroomBytesMin } = FOR_LARGE_PAGES;
  if (usedBytes < stateBytesMin || usedBytes > rows * rowBytesMax || limits.lowBytes < reserveBytesMin) return false;
  return headroomOf(usage, limits) >= headroomBytesMin + 2 * usedBytes;
}

function inBlocks(bytes: number): number {
  return Math.floor(bytes / BLOCK_BYTES) * BLOCK_BYTES;
}
