/**
 * Keeps V8's full collections rare. V8 lets a small heap grow by about 15 MiB before the next one, and counts new
 * buffers against that. A server that takes large writes would then collect ten times a second.
 */
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from "node:v8";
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

/** Whatever the percentage, V8 starts a full collection for every 64 MiB of buffers. This flag ends that rule. */
const BUFFERS_FLAG = "external-memory-accounted-in-global-limit";
/** Node 24's V8, which has that flag and leaves it off. Earlier ones lack it. */
const HAS_BUFFERS_FLAG = process.versions.v8.startsWith("13.6.");
const BUFFERS = { bytesMin: 64 * MIB, headroomBytesMax: 256 * MIB, share: 0.06, percentMin: 50, percentMax: 150 };

/** By how much the old generation may grow between two full collections. 0 leaves that to V8. */
export function growthPercent(oldBytes: number, processBytes: number): number {
  const headroom = Math.min(HEADROOM_BYTES_MAX, HEADROOM_SHARE * (processBytes - BASE_BYTES));
  const percent = Math.floor((100 * headroom) / Math.max(oldBytes, 16 * MIB) / STEP_PERCENT) * STEP_PERCENT;
  return percent < PERCENT_MIN ? 0 : percent;
}

/**
 * By how much the old generation and the buffers together may grow, while large values make up most of them. 0 leaves
 * the buffers to V8's own rule.
 */
export function bufferGrowthPercent(oldBytes: number, bufferBytes: number, processBytes: number): number {
  if (bufferBytes < Math.max(BUFFERS.bytesMin, 2 * oldBytes)) return 0;
  const headroom = Math.min(BUFFERS.headroomBytesMax, BUFFERS.share * (processBytes - BASE_BYTES));
  const percent = Math.floor((100 * headroom) / (oldBytes + bufferBytes) / STEP_PERCENT) * STEP_PERCENT;
  return headroom < 2 * BUFFERS.bytesMin || percent < BUFFERS.percentMin ? 0 : Math.min(percent, BUFFERS.percentMax);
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
  const mayCountBuffers =
    HAS_BUFFERS_FLAG && !process.execArgv.some((flag) => /external[-_]memory[-_]accounted/.test(flag));
  let current = 0;
  let countsBuffers = false;
  const adjust = () => {
    let oldBytes = 0;
    for (const { space_name: name, space_used_size: bytes } of getHeapSpaceStatistics())
      if (!name.startsWith("new_")) oldBytes += bytes;
    const withBuffers = mayCountBuffers
      ? bufferGrowthPercent(oldBytes, getHeapStatistics().external_memory, processBytes)
      : 0;
    const shouldCount = withBuffers > 0;
    if (shouldCount !== countsBuffers) setFlagsFromString(`--${shouldCount ? "" : "no-"}${BUFFERS_FLAG}`);
    countsBuffers = shouldCount;
    const percent = withBuffers || growthPercent(oldBytes, processBytes) || (isTight ? PERCENT_SMALL : 0);
    if (percent !== current) setFlagsFromString(`--heap-growing-percent=${percent}`);
    current = percent;
  };
  setInterval(adjust, SAMPLE_MS).unref();
}
