/** How much memory the process and its heap may use. A start asks this before it loads the server. */
import { getHeapStatistics } from "node:v8";
import { memoryLimit } from "./memory-limit.ts";

const MIB = 2 ** 20;
/** What V8 chooses at most. Its semi-spaces grew from 16 to 64 MiB with version 13. */
const YOUNG = { bytesMax: (Number.parseInt(process.versions.v8, 10) >= 13 ? 192 : 48) * MIB, share: 1 / 6 };

/** What the process may use, in bytes. */
export interface Memory {
  /** The lowest limit of its control group and that group's ancestors, or the machine's memory. */
  readonly processBytes: number;
  /** V8's limit for the JavaScript heap. */
  readonly heapBytes: number;
  /** The part of `heapBytes` that only short-lived objects can use. */
  readonly youngBytes?: number;
}

/** The limit is the same for everybody in this process, and reading it takes a dozen files. */
let lastLimit = { bytes: 0, atMs: Number.NEGATIVE_INFINITY };

/** @param ageMsMax - A limit that any caller has read more recently is not read again. */
export function memoryOfProcess(ageMsMax = 0): Memory {
  const atMs = performance.now();
  if (ageMsMax === 0 || atMs - lastLimit.atMs >= ageMsMax) lastLimit = { bytes: memoryLimit(), atMs };
  const processBytes = lastLimit.bytes;
  const heapBytes = getHeapStatistics().heap_size_limit;
  // The command line overrides the environment variable.
  const flags = [process.env.NODE_OPTIONS, ...process.execArgv].join(" ");
  return { processBytes, heapBytes, youngBytes: youngBytesOf({ processBytes, heapBytes }, flags) };
}

/**
 * V8 reports one limit for both generations. It sizes the young one by the machine, whatever limit the old one has: on
 * Node 24, `--max-old-space-size=96` makes a heap of 288 MiB. Without a flag, this is an upper estimate.
 */
export function youngBytesOf({ processBytes, heapBytes }: Memory, flags: string): number {
  const last = (name: string) =>
    Number([...flags.replaceAll("_", "-").matchAll(new RegExp(`--${name}=([\\d.]+)`, "g"))].at(-1)?.[1]);
  const oldBytes = (last("max-old-space-size-percentage") / 100) * processBytes || last("max-old-space-size") * MIB;
  if (oldBytes > 0 && oldBytes < heapBytes) return heapBytes - oldBytes;
  // The young generation has two semi-spaces, and as much as one of them for large objects.
  return 3 * last("max-semi-space-size") * MIB || Math.min(YOUNG.bytesMax, YOUNG.share * heapBytes);
}
