/** How much memory the process may use. */
import { getHeapStatistics } from "node:v8";
import { memoryLimit } from "@rookery/storage/internal";
import type { Runtime, Timer } from "./member/base/ports.ts";

/** A container can be resized while it runs. Its limit is read at this interval, in milliseconds. */
const WATCH_MS = 2000;

/** What the process may use, in bytes. */
export interface Memory {
  /** The lowest limit of its control group and that group's ancestors, or the machine's memory. */
  readonly processBytes: number;
  /** V8's limit for the JavaScript heap. */
  readonly heapBytes: number;
}

export function memoryOfProcess(): Memory {
  return { processBytes: memoryLimit(), heapBytes: getHeapStatistics().heap_size_limit };
}

/** Calls back whenever the process's limit differs from the last one known. */
export function watchMemory(
  runtime: Runtime,
  known: Memory,
  onChange: (memory: Memory) => void,
  read: () => Memory = memoryOfProcess,
): Timer {
  let { processBytes } = known;
  return runtime.every(WATCH_MS, () => {
    const memory = read();
    if (memory.processBytes !== processBytes) onChange(memory);
    ({ processBytes } = memory);
  });
}
