/** Finds leaks, in a program that runs with --expose-gc. */
import { JuteReader } from "@rookery/protocol/client";

export interface GrowthOptions {
  /** Growth of this many bytes is measured again. Default 300_000. */
  readonly suspectBytes?: number;
  /** How often it is measured at most. Default 2. */
  readonly measurementsMax?: number;
  /** Awaited before each look at the heap, for what is kept a short while on purpose. */
  readonly settle?: () => Promise<void>;
}

/**
 * The heap's growth between `warm` runs and `count` more. Large growth is measured again with as many runs: a leak
 * repeats, and late JIT compilation does not.
 */
export async function growth(
  warm: number,
  count: number,
  act: () => Promise<void>,
  { suspectBytes = 300_000, measurementsMax = 2, settle }: GrowthOptions = {},
): Promise<number> {
  for (let at = 0; at < warm; at++) await act();
  let least = Number.POSITIVE_INFINITY;
  for (let at = 0; at < measurementsMax && least >= suspectBytes; at++)
    least = Math.min(least, await grownBy(count, act, settle));
  return least;
}

async function grownBy(count: number, act: () => Promise<void>, settle: GrowthOptions["settle"]): Promise<number> {
  await settle?.();
  const before = await settledHeap();
  for (let at = 0; at < count; at++) await act();
  await settle?.();
  return (await settledHeap()) - before;
}

/** The protocol caches recent strings. While that cache fills up, it would look like a leak. */
function overwriteKnownStrings(): void {
  const bytes = Buffer.alloc(20, "a");
  bytes.writeInt32BE(16);
  for (let at = 0; at < 30_000; at++) {
    bytes.write(at.toString(36).padStart(4, "0"), 16);
    new JuteReader(bytes).string();
  }
}

async function settledHeap(): Promise<number> {
  overwriteKnownStrings();
  for (let at = 0; at < 4; at++) {
    await new Promise((resolve) => setTimeout(resolve, 20));
    globalThis.gc?.();
  }
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}
