/**
 * Shares the process's memory among everything that clients can make a server hold. A limit that nobody has set is its
 * share of that memory. So a small server applies back-pressure before the kernel or V8 ends it, and a large one uses
 * what it has.
 */
import { DEFAULT_LIMITS, type Limits } from "@rookery/consensus";
import type { Memory } from "@rookery/storage/internal";
import { type Bounds, DEFAULT_BOUNDS } from "./member/scheduling/bounds.ts";
import type { ServerOptions } from "./options.ts";

const MIB = 2 ** 20;
/**
 * What an idle server takes, with the garbage that it makes under load: of the process, and of the heap's
 * generations.
 */
const BASE = { processBytes: 160 * MIB, oldBytes: 32 * MIB, youngBytes: 48 * MIB };
/**
 * Applied entries stay in memory for followers, and a standalone server has none. Large entries that are dropped early
 * go with the young generation, which halves the full collections.
 */
const STANDALONE_TAIL_BYTES = 2 * MIB;
/** What an I/O thread takes under load: its heap, its rings and its copies of large replies. */
const IO_THREAD_BYTES = 64 * MIB;
/** The minimum of memory that the limits share. A server with less memory than the base may still be killed. */
const SHARED_BYTES_MIN = 32 * MIB;

/** The settings' shares of the memory above the base, and of the heap for those that can fill it. */
const SHARES = {
  watchBytesMax: { process: 0.27, heap: 0.55 },
  cacheBytesMax: { process: 0.15, heap: 0.3 },
  unreadBytesMax: { process: 0.15, heap: undefined },
  longReplyBytesMax: { process: 0.1, heap: undefined },
} as const;
const REPLY_CACHE = { share: 1 / 16, bytesMin: 8 * MIB, bytesMax: 512 * MIB };
/**
 * The share of each stage that a write passes. A write's bytes are copied several times on their way to the state. The
 * stages do not grow beyond their usual bounds: a longer queue would add latency, and no throughput.
 */
const WRITE_SHARE = 0.03;
/** Larger commits save CPU time. In this much memory, they would take the 20 MiB that a backup needs beside them. */
const SMALL_BYTES = 256 * MIB;

type Shared = keyof typeof SHARES;

export interface MemoryBudget {
  readonly options: Readonly<Record<Shared, number>>;
  readonly bounds: Partial<Bounds>;
  readonly limits: Partial<Limits>;
  /** How many bytes of encoded replies may be cached. */
  readonly replyCacheBytesMax: number;
  /** How many bytes of large requests may be in memory at a time. */
  readonly largeFrameBytesMax: number;
  /**
   * The settings that were given and cannot be used up together, with the bytes that there are for all. Undefined if
   * they fit.
   */
  readonly excess: { readonly settings: readonly string[]; readonly bytes: number; readonly limit: number } | undefined;
}

/** @param given - Settings that are given here win. */
export function budgetOf(
  { processBytes, heapBytes, youngBytes = 0 }: Memory,
  given: Partial<ServerOptions>,
): MemoryBudget {
  const threadBytes = (given.ioThreads ?? 0) * IO_THREAD_BYTES;
  const shared = Math.max(SHARED_BYTES_MIN, processBytes - BASE.processBytes - threadBytes);
  const heap = Math.max(SHARED_BYTES_MIN, heapBytes - BASE.oldBytes - Math.max(BASE.youngBytes, youngBytes));
  const replyCacheBytesMax = Math.floor(
    Math.min(REPLY_CACHE.bytesMax, Math.max(REPLY_CACHE.bytesMin, REPLY_CACHE.share * shared)),
  );

  const names = Object.keys(SHARES) as Shared[];
  const options = {} as Record<Shared, number>;
  for (const name of names) {
    const share = Math.min(SHARES[name].process * shared, (SHARES[name].heap ?? Number.POSITIVE_INFINITY) * heap);
    options[name] = given[name] ?? MIB * Math.floor(share / MIB);
  }
  const excessOf = (among: readonly Shared[], limit: number) => {
    const bytes = among.reduce((sum, name) => sum + options[name], 0);
    const settings = among.filter((name) => given[name] !== undefined);
    return bytes > limit ? { settings, bytes, limit } : undefined;
  };
  const stage = Math.floor(WRITE_SHARE * shared);
  const within = (usual: number, stages = 1) => Math.min(usual, Math.floor(stages * stage));
  const dirtyStages = Math.min(2, Math.max(1, processBytes / SMALL_BYTES));
  const dirtyBytesMax = Math.min(within(DEFAULT_BOUNDS.dirtyBytesMax, dirtyStages), Math.floor(0.1 * heap));
  return {
    options,
    bounds: {
      allHeldBytesMax: within(DEFAULT_BOUNDS.allHeldBytesMax),
      forwardedBytesMax: within(DEFAULT_BOUNDS.forwardedBytesMax),
      uncommittedBytesMax: within(DEFAULT_BOUNDS.uncommittedBytesMax),
      undecidedBytesMax: within(DEFAULT_BOUNDS.undecidedBytesMax, 1.25),
      dirtyBytesCommit: Math.min(DEFAULT_BOUNDS.dirtyBytesCommit, dirtyBytesMax / 2),
      dirtyBytesMax,
      // An operator who sets the cache's size gets all of it, and accepts longer garbage collections.
      ...(given.cacheBytesMax !== undefined && { cacheHeapBytesMax: Number.POSITIVE_INFINITY }),
    },
    limits: { tailBytes: within(given.ensemble === undefined ? STANDALONE_TAIL_BYTES : DEFAULT_LIMITS.tailBytes) },
    replyCacheBytesMax,
    largeFrameBytesMax: MIB * Math.max(2, Math.floor((2 * stage) / MIB)),
    excess:
      excessOf(
        names.filter((name) => SHARES[name].heap !== undefined),
        heap,
      ) ?? excessOf(names, shared),
  };
}
