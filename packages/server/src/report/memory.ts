/** The memory of each consumer beside its limit, as gauges. `memory-budget.ts` sets the limits. */
import { getHeapStatistics } from "node:v8";
import { anonymousBytes, memoryOfProcess, socketGauge } from "@rookery/storage/internal";
import type { Member } from "../member/member.ts";
import { DEFAULT_OPTIONS } from "../options.ts";

/** Made at its first use, since finding the control group reads several files. */
let socketBytes: (() => number) | undefined;

export function memoryGauges({ base, connections, replication }: Member): Record<string, number> {
  const { tree } = base;
  const options = { ...DEFAULT_OPTIONS, ...base.options };
  const { memory, heldBytes, inboxBytes } = connections;
  const { processBytes, heapBytes } = memoryOfProcess();
  socketBytes ??= socketGauge();
  return {
    process_memory_bytes: anonymousBytes() + socketBytes(),
    process_memory_bytes_max: processBytes,
    heap_memory_bytes: getHeapStatistics().used_heap_size,
    heap_memory_bytes_max: heapBytes,
    watch_memory_bytes: tree.watches.bytes,
    watch_memory_bytes_max: options.watchBytesMax,
    cache_memory_bytes: tree.cacheBytes,
    cache_memory_bytes_max: options.cacheBytesMax,
    unread_memory_bytes: memory.unreadBytes,
    unread_memory_bytes_max: options.unreadBytesMax,
    long_reply_memory_bytes: memory.sharedBytes,
    long_reply_memory_bytes_max: options.longReplyBytesMax,
    write_memory_bytes: heldBytes + inboxBytes + replication.uncommittedBytes + tree.dirtyBytes,
  };
}
