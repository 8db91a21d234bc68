/**
 * Decides which changes of a commit are made in place, and which go to a run. A change in place rewrites its leaf,
 * which pays only if it shares the leaf with many others.
 */
import type { StateChange } from "@rookery/storage";
import type { LeafCursor } from "../prefetch/leaf-cursor.ts";
import { Slices } from "../state/slices.ts";
import { IN_BASE, LARGE_BYTES, sizesOf } from "./run.ts";

/** A leaf is rewritten at once for one change per KiB, and at least this many. */
const DENSE = { bytesPerRow: 1024, rowsMin: 8 };
/** A run's offsets have 32 bits. */
const RUN_BYTES_MAX = 2 ** 31 - 1;

export interface Placement {
  readonly inPlace: readonly StateChange[];
  /** Sorted. It has an {@link IN_BASE} marker for each change in place that an older run would hide. */
  readonly inRun: readonly StateChange[];
  /** An upper bound for the leaves of the changes in place. */
  readonly leaves: number;
}

export interface Placing {
  readonly pageBytes: number;
  /** Positions the cursor of a table at the leaf of a key. */
  leafOf(table: number, key: Uint8Array): Promise<LeafCursor>;
}

export function allInPlace(changes: readonly StateChange[]): Placement {
  return { inPlace: changes, inRun: [], leaves: changes.length };
}

/** Separates the scattered changes from the others. The changes must be sorted. */
export async function split(changes: readonly StateChange[], base: Placing): Promise<Placement> {
  const dense = Math.max(DENSE.rowsMin, base.pageBytes / DENSE.bytesPerRow);
  const inPlace: StateChange[] = [];
  const inRun: StateChange[] = [];
  const slices = new Slices();
  let leaves = 0;
  for (let from = 0; from < changes.length;) {
    const { table, key } = changes[from] as StateChange;
    const leaf = await base.leafOf(table, key);
    let end = from + 1;
    while (changes[end]?.table === table && leaf.holds((changes[end] as StateChange).key)) end++;
    const isDense = end - from >= dense || leaf.isOnlyLeaf;
    // One look-up stands for the next rows too, so that scattered changes need few of them.
    if (!isDense) {
      while (end - from < dense && changes[end]?.table === table) end++;
    }
    if (isDense) leaves++;
    if (slices.isOver(end - from)) await slices.next();
    for (; from < end; from++) {
      const change = changes[from] as StateChange;
      const isLarge = change.value !== undefined && change.value.length >= LARGE_BYTES;
      (isDense || isLarge ? inPlace : inRun).push(change);
      if (isLarge && !isDense) leaves++;
    }
  }
  return { inPlace, inRun, leaves };
}

/** Keeps a {@link split} only if its run is worth writing, and not too large. */
export function placementOf(
  changes: readonly StateChange[],
  both: Placement,
  inPlaceLeaves: number,
  runBytesMax: number,
): Placement {
  if (both.inRun.length <= inPlaceLeaves) return { ...allInPlace(changes), leaves: both.leaves + both.inRun.length };
  // Markers may add all other keys to the run.
  const runBytes = sizesOf(both.inRun).valueBytes + sizesOf(changes).indexBytes;
  return runBytes <= Math.min(runBytesMax, RUN_BYTES_MAX) ? both : allInPlace(changes);
}

/** Adds the markers. `changes` are all changes of the placement, sorted. */
export async function withMarkers(
  { inPlace, inRun, leaves }: Placement,
  changes: readonly StateChange[],
  hides: (change: StateChange) => boolean,
): Promise<Placement> {
  const marked: StateChange[] = [];
  const slices = new Slices();
  let next = 0;
  for (let at = 0; at < changes.length; at++) {
    const change = changes[at] as StateChange;
    if (slices.isOver()) await slices.next();
    const isInRun = change === inRun[next];
    if (isInRun) marked.push(inRun[next++] as StateChange);
    // mutation: mark-changes-in-place
    if (!isInRun && hides(change)) marked.push({ table: change.table, key: change.key, value: IN_BASE });
  }
  return { inPlace, inRun: marked, leaves };
}
