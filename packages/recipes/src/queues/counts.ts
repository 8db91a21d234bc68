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
  for (const name of items) {
    if (locked.has(name)) counts.active++;
    else if (withState.has(name)) counts.retrying++;
    else if ((layout.due?.(name) ?? 0) > nowMs) counts.delayed++;
    else counts.waiting++;
  }
  return counts;
}
