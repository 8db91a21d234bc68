/** Lets a replay wait for several reads of the disk at once. One at a time, it may be slower than the writes were. */
import type { Transaction, Tree } from "@rookery/tree";
import { wantedByTransaction } from "@rookery/tree/internal";

/** The rows of so many transactions stay in the page cache until they are applied, also with little memory. */
const SLICE_ITEMS = 256;
const JOB = { isUrgent: true, isWanted: () => true };

/** Yields the items in slices. While the tree is cold, each slice comes when its znodes are in memory. */
export async function* prefetched<Item>(
  tree: Pick<Tree, "isCold" | "prefetch">,
  items: readonly Item[],
  transactionsOf: (item: Item) => readonly Transaction[],
): AsyncGenerator<readonly Item[], void> {
  for (let at = 0; at < items.length; at += SLICE_ITEMS) {
    const slice = items.slice(at, at + SLICE_ITEMS);
    try {
      if (tree.isCold) await tree.prefetch(slice.flatMap(transactionsOf).flatMap(wantedByTransaction), JOB);
    } catch {
      // Applying a corrupt transaction, or reading a corrupt row, meets the same error.
    }
    yield slice;
  }
}
