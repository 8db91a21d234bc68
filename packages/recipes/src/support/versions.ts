/**
 * A znode's version is a signed 32-bit number. It turns negative after 2³¹ changes, which take 249 days at 100 a
 * second, and returns to 0 after as many more. So its sign means nothing, and two versions can only be equal or
 * different.
 */

export const VERSION_MIN = -(2 ** 31);
/** Stands for a znode that does not exist. Servers skip this version, since in a request it matches every other. */
export const ABSENT = -1;

/** The version after one more change, or after the creation. */
export function nextVersion(version: number): number {
  const next = (version + 1) | 0;
  return next === ABSENT ? 0 : next;
}
