/** Notices when the process's memory limit changes. */
import { type Memory, memoryOfProcess } from "@rookery/storage/internal";
import type { Runtime, Timer } from "./runtime-interfaces.ts";

/** A container can be resized while it runs. Its limit is read at this interval, in milliseconds. */
const WATCH_MS = 2000;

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
