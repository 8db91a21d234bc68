/** The order of rows: by table, then by the bytes of their keys. */
import { setImmediate } from "node:timers/promises";
import type { StateChange } from "@rookery/storage";

/** How many rows are sorted, or merged, in one time slice. */
const SORTED_AT_ONCE = 1024;
const MERGED_AT_ONCE = 8192;

/** Compares two ranges of bytes. For keys this is quicker than `Buffer.compare`, and needs no views. */
export function compareBytes(a: Uint8Array, at: number, end: number, b: Uint8Array, bAt: number, bEnd: number): number {
  const shared = Math.min(end - at, bEnd - bAt);
  for (let n = 0; n < shared; n++) {
    const difference = (a[at + n] as number) - (b[bAt + n] as number);
    if (difference !== 0) return difference;
  }
  return end - at - (bEnd - bAt);
}

function order(a: StateChange, b: StateChange): number {
  return a.table - b.table || compareBytes(a.key, 0, a.key.length, b.key, 0, b.key.length);
}

/** The last change of each row, in order. Many are sorted over several time slices. */
export async function sortedChanges(changes: readonly StateChange[]): Promise<StateChange[]> {
  let lists: StateChange[][] = [];
  for (let from = 0; from < changes.length; from += SORTED_AT_ONCE) {
    if (from > 0) await setImmediate();
    const list = changes.slice(from, from + SORTED_AT_ONCE).sort(order);
    lists.push(list.filter((change, at) => at + 1 === list.length || order(change, list[at + 1] as StateChange) < 0));
  }
  while (lists.length > 1) {
    const merged: StateChange[][] = [];
    for (let at = 0; at < lists.length; at += 2) merged.push(await merge(lists[at] ?? [], lists[at + 1] ?? []));
    lists = merged;
  }
  return lists[0] ?? [];
}

async function merge(older: readonly StateChange[], newer: readonly StateChange[]): Promise<StateChange[]> {
  if (newer.length === 0 || order(older.at(-1) as StateChange, newer[0] as StateChange) < 0) return older.concat(newer);
  const merged: StateChange[] = [];
  let [a, b] = [0, 0];
  while (a < older.length && b < newer.length) {
    if (merged.length % MERGED_AT_ONCE === 0) await setImmediate();
    const difference = order(older[a] as StateChange, newer[b] as StateChange);
    merged.push((difference < 0 ? older[a] : newer[b++]) as StateChange);
    if (difference <= 0) a++;
  }
  return merged.concat(older.slice(a), newer.slice(b));
}
