/**
 * Keeps V8's full collections rare. V8 lets a small heap grow by about 15 MiB before the next one, and counts new
 * buffers against that. A server that takes large writes would then collect ten times a second.
 */
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from "node:v8";
import { memoryOfProcess } from "@rookery/storage/internal";
import { isHeapTooLarge } from "./heap-limit.ts";

const MIB = 2 ** 20;
const HEADROOM_BYTES_MAX = 96 * MIB;
/** The share of the process's memory that garbage may take, and the memory below which there is none to spare. */
const HEADROOM_SHARE = 0.03;
const BASE_BYTES = 160 * MIB;
const STEP_PERCENT = 50;
/** Below this percentage, V8's own choice is as good. */
const PERCENT_MIN = 150;
/**
 * What V8 chooses for a small heap limit. With a large one, it lets the old generation grow fourfold. In 512 MiB,
 * ClickHouse's writes take 136 instead of 180 MiB with it, and 7 % more CPU time.
 */
const PERCENT_SMALL = 30;
/**
 * Up to this size, the old generation of a large process only doubles. A full collection is still cheap there. Random
 * writes to a million znodes take 430 instead of 470 MiB with it, and no more CPU time.
 */
const DOUBLING = { oldBytesMax: 384 * MIB, processBytesMin: 4096 * MIB };
/**
 * Below this much memory, a young generation of V8's full size takes too much of it: 48 MiB on Node 20, and up to 192
 * on Node 24. Keeping it small costs ClickHouse's writes 60 % more CPU time, so a restart with flags comes first.
 */
const FULL_YOUNG_BYTES_MIN = 1024 * MIB;
const SAMPLE_MS = 500;
/** A container can be resized while it runs. */
const LIMIT_SAMPLE_MS = 2000;

/** Whatever the percentage, V8 starts a full collection before 64 MiB of buffers are new. This flag ends that rule. */
const BUFFERS_FLAG = "external-memory-accounted-in-global-limit";
/** V8 of Node 24 to 26 has that flag, and leaves it off. Earlier ones lack it, and later ones may. */
const HAS_BUFFERS_FLAG = /^(13\.6|14\.[0-6])\./.test(process.versions.v8);
const BUFFERS = { bytesMin: 64 * MIB, headroomBytesMax: 256 * MIB, share: 0.06, percentMin: 50, percentMax: 200 };
/** How much of the buffers' peak is remembered from one sample to the next. */
const PEAK_DECAY = 0.9;

/**
 * By how much the old generation may grow between two full collections. 0 leaves that to V8. In 8 GiB, writes of 500 KB
 * take 34 % less CPU time with it on Node 20, and 11 % less on Node 24.
 */
export function growthPercent(oldBytes: number, processBytes: number): number {
  const headroom = Math.min(HEADROOM_BYTES_MAX, HEADROOM_SHARE * (processBytes - BASE_BYTES));
  const percent = Math.floor((100 * headroom) / Math.max(oldBytes, 16 * MIB) / STEP_PERCENT) * STEP_PERCENT;
  return percent < PERCENT_MIN ? 0 : percent;
}

/** The growth of an old generation that {@link growthPercent} leaves alone, where V8 would let it grow fourfold. */
export function boundedGrowthPercent(oldBytes: number, processBytes: number, isHeapLimitTooLarge: boolean): number {
  if (isHeapLimitTooLarge) return PERCENT_SMALL;
  return processBytes >= DOUBLING.processBytesMin && oldBytes <= DOUBLING.oldBytesMax ? 100 : 0;
}

/**
 * By how much the old generation and the buffers together may grow, while large values make up most of them. 0 leaves
 * the buffers to V8's own rule. In 8 GiB, writes of 500 KB take a further 26 % less CPU time with it.
 * @param peakBytes - The recent peak of the buffers. V8 applies the percentage to what survives the next collection,
 * which is about that peak without the garbage that was allowed.
 */
export function bufferGrowthPercent(oldBytes: number, peakBytes: number, processBytes: number): number {
  const headroom = Math.min(BUFFERS.headroomBytesMax, BUFFERS.share * (processBytes - BASE_BYTES));
  if (headroom < BUFFERS.bytesMin || peakBytes < Math.max(BUFFERS.bytesMin, 2 * oldBytes)) return 0;
  const percent = Math.floor((100 * headroom) / (oldBytes + Math.max(0, peakBytes - headroom)));
  return percent < BUFFERS.percentMin ? 0 : Math.min(percent, BUFFERS.percentMax);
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
  let peakBytes = 0;
  let countsBuffers = false;
  const adjust = () => {
    let oldBytes = 0;
    for (const { space_name: name, space_used_size: bytes } of getHeapSpaceStatistics())
      if (!name.startsWith("new_")) oldBytes += bytes;
    peakBytes = Math.max(getHeapStatistics().external_memory, PEAK_DECAY * peakBytes);
    const withBuffers = mayCountBuffers ? bufferGrowthPercent(oldBytes, peakBytes, processBytes) : 0;
    const shouldCount = withBuffers > 0;
    if (shouldCount !== countsBuffers) setFlagsFromString(`--${shouldCount ? "" : "no-"}${BUFFERS_FLAG}`);
    countsBuffers = shouldCount;
    const percent =
      withBuffers || growthPercent(oldBytes, processBytes) || boundedGrowthPercent(oldBytes, processBytes, isTight);
    if (percent !== current) setFlagsFromString(`--heap-growing-percent=${percent}`);
    current = percent;
  };
  setInterval(adjust, SAMPLE_MS).unref();
}
