/**
 * Keeps V8's full collections rare: garbage may take up to a third of the memory that is free. Left alone, V8
 * collects a small heap after about 15 MiB, and lets a large one grow fourfold, whatever else the process holds. It
 * counts new buffers against those 15 MiB, so a server that takes large writes would collect ten times a second.
 */
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from "node:v8";
import { anonymousBytes, memoryOfProcess } from "@rookery/storage/internal";
import { isHeapTooLarge } from "./heap-limit.ts";

const MIB = 2 ** 20;
/** This much does not count as free. It is for one command beside the server, such as a backup. */
const COMMAND_BYTES = 64 * MIB;
/** The rest is for a load that rises between two samples, and for what is allocated while V8 marks. */
const GARBAGE_SHARE = 1 / 3;
/** More garbage saves little CPU time. A larger old generation may double, since it takes longer to mark. */
const AMPLE = { oldBytes: 64 * MIB, bufferBytes: 320 * MIB };
/** A server that is still loading has less, and will soon have this much. */
const OLD_BYTES_MIN = 24 * MIB;
/** What V8 itself chooses for its smallest heap. */
const PERCENT_MIN = 30;
/**
 * Buffers get more than V8's 64 MiB only while large values make up most of the memory. Fewer buffers can multiply
 * between two samples, and so would their garbage. More would need too small a percentage.
 */
const COUNTED_BUFFERS = { perOldByte: 4, bytesMin: 96 * MIB, bytesMax: 640 * MIB };
/**
 * Below this much memory, a young generation of V8's full size takes too much of it: 48 MiB on Node 20, and up to 192
 * on Node 24. Keeping it small costs ClickHouse's writes 60 % more CPU time, so a restart with flags comes first.
 */
const FULL_YOUNG_BYTES_MIN = 1024 * MIB;
const SAMPLE_MS = 1000;
/** A running server reads the limit every two seconds, so this module reads it only until that has started. */
const LIMIT_AGE_MS = 2500;

/** Without this flag, V8 also starts a full collection before 64 MiB of buffers are new. */
const BUFFERS_FLAG = "external-memory-accounted-in-global-limit";
/** V8 of Node 24 to 26 has that flag, and leaves it off. Earlier ones lack it, and later ones may. */
const HAS_BUFFERS_FLAG = /^(13\.6|14\.[0-6])\./.test(process.versions.v8);

export interface MemoryUse {
  /** The limit of the process. */
  readonly processBytes: number;
  /** What the process has that the kernel cannot take back. */
  readonly usedBytes: number;
  /** The parts of that in which garbage waits for a full collection. */
  readonly oldBytes: number;
  readonly bufferBytes: number;
}

/** V8 takes only a percentage, by which what survives a full collection may grow until the next. */
export interface Growth {
  readonly percent: number;
  /** Whether that applies to the buffers too, instead of V8's 64 MiB. */
  readonly countsBuffers: boolean;
}

export function growthOf({ processBytes, usedBytes, oldBytes, bufferBytes }: MemoryUse): Growth {
  const garbageBytes = GARBAGE_SHARE * (processBytes - COMMAND_BYTES - usedBytes);
  const oldGarbageBytes = Math.min(garbageBytes, Math.max(AMPLE.oldBytes, oldBytes));
  const ofOld = Math.max(PERCENT_MIN, (100 * oldGarbageBytes) / Math.max(OLD_BYTES_MIN, oldBytes));
  const countsBuffers =
    garbageBytes >= AMPLE.bufferBytes &&
    bufferBytes >= Math.max(COUNTED_BUFFERS.bytesMin, COUNTED_BUFFERS.perOldByte * oldBytes) &&
    bufferBytes <= COUNTED_BUFFERS.bytesMax;
  const ofAll = countsBuffers ? (100 * AMPLE.bufferBytes) / (oldBytes + bufferBytes) : ofOld;
  return { percent: Math.floor(Math.min(ofOld, ofAll)), countsBuffers };
}

/** Follows the heap as it grows, and a container that is resized. An operator's own flags stay in force. */
export function keepHeapHeadroom(): void {
  const given = process.execArgv.join(" ").replaceAll("_", "-");
  if (given.includes("--heap-growing-percent")) return;
  const mayCountBuffers = HAS_BUFFERS_FLAG && !given.includes(BUFFERS_FLAG);
  const adjust = () => {
    const memory = memoryOfProcess(LIMIT_AGE_MS);
    const { processBytes } = memory;
    // No limit of V8's would stop a heap that grows between two samples, so both generations stay small.
    const isUnfitted = isHeapTooLarge(memory) && processBytes < FULL_YOUNG_BYTES_MIN;
    if (isUnfitted) setFlagsFromString("--semi-space-growth-factor=1");
    let oldBytes = 0;
    for (const { space_name: name, space_used_size: bytes } of getHeapSpaceStatistics()) {
      if (!name.startsWith("new_")) oldBytes += bytes;
    }
    const bufferBytes = mayCountBuffers ? getHeapStatistics().external_memory : 0;
    const { percent, countsBuffers } = growthOf({ processBytes, usedBytes: anonymousBytes(), oldBytes, bufferBytes });
    setFlagsFromString(`--heap-growing-percent=${isUnfitted ? PERCENT_MIN : percent}`);
    if (mayCountBuffers) setFlagsFromString(`--${countsBuffers ? "" : "no-"}${BUFFERS_FLAG}`);
  };
  adjust();
  setInterval(adjust, SAMPLE_MS).unref();
}
