/**
 * Keeps V8's full collections rare. V8 lets a small heap grow by about 15 MiB before the next one, and counts new
 * buffers against that. A server that takes large writes would then collect ten times a second.
 */
import { getHeapSpaceStatistics, setFlagsFromString } from "node:v8";
import { memoryOfProcess } from "@rookery/server/internal";
import { isHeapTooLarge } from "./heap-limit.ts";

const MIB = 2 ** 20;
const HEADROOM_BYTES_MAX = 96 * MIB;
/** The share of the process's memory that garbage may take, and the memory below which there is none to spare. */
const HEADROOM_SHARE = 0.03;
const BASE_BYTES = 160 * MIB;
const STEP_PERCENT = 50;
/** Below this percentage, V8's own choice is as good. */
const PERCENT_MIN = 150;
/** What V8 chooses for a small heap limit. With a large one, it lets the old generation grow fourfold. */
const PERCENT_SMALL = 30;
/** Below this much memory, a young generation of V8's full size takes too much of it. */
const FULL_YOUNG_BYTES_MIN = 1024 * MIB;
const SAMPLE_MS = 500;
/** A container can be resized while it runs. */
const LIMIT_SAMPLE_MS = 2000;

/** By how much the old generation may grow between two full collections. 0 leaves that to V8. */
export function growthPercent(oldBytes: number, processBytes: number): number {
  const headroom = Math.min(HEADROOM_BYTES_MAX, HEADROOM_SHARE * (processBytes - BASE_BYTES));
  const percent = Math.floor((100 * headroom) / Math.max(oldBytes, 16 * MIB) / STEP_PERCENT) * STEP_PERCENT;
  return percent < PERCENT_MIN ? 0 : percent;
}

/**
 * V8 takes only a percentage, so this adjusts it as the heap grows. A heap that grows severalfold between two samples
 * gets more headroom for one collection, which is why the share is small. An operator's own flag stays in force.
 *
 * If V8's heap limit exceeds the available memory, and could not be changed, this keeps both generations small.
 */
export function keepHeapHeadroom(): void {
  if (process.execArgv.some((flag) => /^--heap[-_]growing[-_]percent/.test(flag))) return;
  let processBytes = 0;
  let isTight = false;
  const fit = () => {
    const memory = memoryOfProcess();
    if (memory.processBytes === processBytes) return;
    ({ processBytes } = memory);
    isTight = isHeapTooLarge(memory);
    if (isTight && processBytes < FULL_YOUNG_BYTES_MIN) setFlagsFromString("--semi-space-growth-factor=1");
  };
  fit();
  setInterval(fit, LIMIT_SAMPLE_MS).unref();
  let current = 0;
  const adjust = () => {
    let oldBytes = 0;
    for (const { space_name: name, space_used_size: bytes } of getHeapSpaceStatistics())
      if (!name.startsWith("new_")) oldBytes += bytes;
    const percent = growthPercent(oldBytes, processBytes) || (isTight ? PERCENT_SMALL : 0);
    if (percent !== current) setFlagsFromString(`--heap-growing-percent=${percent}`);
    current = percent;
  };
  setInterval(adjust, SAMPLE_MS).unref();
}
