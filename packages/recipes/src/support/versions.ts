/**
 * A znode's version is a signed 32-bit number. It turns negative after 2³¹ changes, which take 249 days at 100 a
 * second, and returns to 0 after as many more. So its sign means nothing, and two versions can only be equal or
 * different.
 */
import type { Transaction } from "@rookery/client";

export const VERSION_MIN = -(2 ** 31);
/** Stands for a znode that does not exist. Servers skip this version, since in a request it matches every other. */
export const ABSENT = -1;

/** The version after one more change, or after the creation. */
export function nextVersion(version: number): number {
  const next = (version + 1) | 0;
  return next === ABSENT ? 0 : next;
}

/**
 * Adds a write that succeeds only if the znode still has the version that was read. Older ZooKeeper servers do give a
 * znode the version −1, which a request cannot demand. The version after the write shows whether it was the first.
 */
export function addSetIfUnchanged(
  transaction: Transaction<readonly unknown[]>,
  path: string,
  data: Buffer | string,
  version: number,
): Transaction<readonly unknown[]> {
  const written = transaction.set(path, data, { version });
  return version === -1 ? written.check(path, { version: 0 }) : written;
}
