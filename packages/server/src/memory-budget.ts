/**
 * Shares the process's memory among everything that clients can make a server hold. A bound that nobody has set is its usual default, or
 * its share if that is less. So in a small container the server refuses work before the kernel or V8 ends it.
 */
import { totalmem } from "node:os";
import { getHeapStatistics } from "node:v8";
import { DEFAULT_LIMITS, type Limits } from "@rookery/consensus";
import { type Bounds, DEFAULT_BOUNDS } from "./member/base/bounds.ts";
import { DEFAULT_OPTIONS, type ServerOptions } from "./options.ts";

/** What the process may use, in bytes. */
export interface Memory {
  /** The limit of its control group, or the machine's memory. */
  readonly processBytes: number;
  /** V8's limit for the JavaScript heap. */
  readonly heapBytes: number;
}

const MIB = 2 ** 20;
/** What an idle server takes, with the garbage that it makes under load: of the process, and of the heap with its young generation. */
const BASE = { processBytes: 160 * MIB, heapBytes: 80 * MIB };
/** The least that is shared. A server with less memory than the base may still be killed. */
const SHARED_BYTES_MIN = 32 * MIB;

/**
 * The settings' shares of the memory above the base, and of the heap for those that live there. A third of the memory is left to writes in
 * flight, whose bytes are copied several times on their way to the state.
 */
const SHARES = {
  watchBytesMax: { process: 0.3, heap: 0.5 },
  cacheBytesMax: { process: 0.1, heap: 0.2 },
  unreadBytesMax: { process: 0.15, heap: undefined },
  longReplyBytesMax: { process: 0.1, heap: undefined },
} as const;
/** The share of each stage that a write passes. */
const WRITE_SHARE = 0.03;

type Shared = keyof typeof SHARES;

export interface MemoryBudget {
  readonly options: Readonly<Record<Shared, number>>;
  readonly bounds: Partial<Bounds>;
  readonly limits: Partial<Limits>;
  /** How many large requests may be in memory at a time. Each counts as 1 MiB, the default of `jute.maxbuffer`. */
  readonly largeFramesMax: number;
  /** The settings that were given and cannot be used up together, with the bytes that there are for all. Undefined if they fit. */
  readonly excess: { readonly settings: readonly string[]; readonly bytes: number; readonly limit: number } | undefined;
}

export function memoryOfProcess(): Memory {
  // Without a control group's limit, Node answers 0, undefined or a huge number, depending on its version.
  return {
    processBytes: Math.min(totalmem(), process.constrainedMemory() || totalmem()),
    heapBytes: getHeapStatistics().heap_size_limit,
  };
}

/** @param given - Settings that are given here win. */
export function budgetOf({ processBytes, heapBytes }: Memory, given: Partial<ServerOptions>): MemoryBudget {
  const shared = Math.max(SHARED_BYTES_MIN, processBytes - BASE.processBytes);
  const heap = Math.max(SHARED_BYTES_MIN, heapBytes - BASE.heapBytes);
  const names = Object.keys(SHARES) as Shared[];
  const options = {} as Record<Shared, number>;
  for (const name of names) {
    const share = Math.min(SHARES[name].process * shared, (SHARES[name].heap ?? Number.POSITIVE_INFINITY) * heap);
    options[name] = given[name] ?? Math.min(DEFAULT_OPTIONS[name], Math.floor(share));
  }
  const excessOf = (among: readonly Shared[], limit: number) => {
    const bytes = among.reduce((sum, name) => sum + options[name], 0);
    const settings = among.filter((name) => given[name] !== undefined);
    return bytes > limit ? { settings, bytes, limit } : undefined;
  };
  const stage = Math.floor(WRITE_SHARE * shared);
  const within = (usual: number, stages = 1) => Math.min(usual, Math.floor(stages * stage));
  const dirtyBytesMax = Math.min(within(DEFAULT_BOUNDS.dirtyBytesMax), Math.floor(0.1 * heap));
  return {
    options,
    bounds: {
      allHeldBytesMax: within(DEFAULT_BOUNDS.allHeldBytesMax),
      forwardedBytesMax: within(DEFAULT_BOUNDS.forwardedBytesMax),
      uncommittedBytesMax: within(DEFAULT_BOUNDS.uncommittedBytesMax),
      undecidedBytesMax: within(DEFAULT_BOUNDS.undecidedBytesMax, 1.25),
      dirtyBytesCommit: Math.min(DEFAULT_BOUNDS.dirtyBytesCommit, dirtyBytesMax / 2),
      dirtyBytesMax,
    },
    limits: { tailBytes: within(DEFAULT_LIMITS.tailBytes, 2) },
    largeFramesMax: Math.max(2, Math.floor((2 * stage) / MIB)),
    excess:
      excessOf(
        names.filter((name) => SHARES[name].heap !== undefined),
        heap,
      ) ?? excessOf(names, shared),
  };
}
