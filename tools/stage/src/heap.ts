/** Finds leaks, in a program that runs with --expose-gc. */

/** Growth that is measured again, bytes. */
const MUCH = 300_000;

/**
 * How much more there is after `count` runs than after `warm`. If that is much, then after as many again: a leak comes again, and
 * code that is compiled late does not.
 */
export async function growth(warm: number, count: number, act: () => Promise<void>): Promise<number> {
  for (let at = 0; at < warm; at++) await act();
  const first = await grownBy(count, act);
  return first < MUCH ? first : Math.min(first, await grownBy(count, act));
}

async function grownBy(count: number, act: () => Promise<void>): Promise<number> {
  const before = await settledHeap();
  for (let at = 0; at < count; at++) await act();
  return (await settledHeap()) - before;
}

async function settledHeap(): Promise<number> {
  for (let at = 0; at < 4; at++) {
    await new Promise((resolve) => setTimeout(resolve, 20));
    globalThis.gc?.();
  }
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}
