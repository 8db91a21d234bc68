/** Counts the items of a queue by their states, from names alone. */
import { itemOfState } from "./attempt-record.ts";
import type { Layout } from "./layout.ts";

export interface QueueCounts {
  /** Items that are due and have not run yet. */
  readonly waiting: number;
  /** Items whose time has not come. */
  readonly delayed: number;
  /** Items that a consumer has locked. */
  readonly active: number;
  /** Items that wait for another run, after a failure or a crash. */
  readonly retrying: number;
  /** Dead letters. */
  readonly failed: number;
}

/** The state of an item that is in its queue. */
export function liveState(
  layout: Layout,
  name: string,
  isLocked: boolean,
  hasState: boolean,
  nowMs: number,
): Exclude<keyof QueueCounts, "failed"> {
  if (isLocked) return "active";
  if (hasState) return "retrying";
  return (layout.due?.(name) ?? 0) > nowMs ? "delayed" : "waiting";
}

/** @param lockChildren - The children of the queue's `locksPath`. */
export function countItems(
  layout: Layout,
  items: readonly string[],
  lockChildren: readonly string[],
  nowMs: number,
): Omit<QueueCounts, "failed"> {
  const locked = new Set(lockChildren);
  const withState = new Set(lockChildren.map(itemOfState));
  const counts = { waiting: 0, delayed: 0, active: 0, retrying: 0 };
  for (const name of items) counts[liveState(layout, name, locked.has(name), withState.has(name), nowMs)]++;
  return counts;
}
