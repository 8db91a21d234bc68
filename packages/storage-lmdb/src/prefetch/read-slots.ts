/**
 * Limits how many threads of Node's pool read a state at a time. A disk reaches its IOPS only with several reads in
 * flight, but the log and the commits must find a free thread at once. So reads take at most half of the pool. All
 * states of a process share the pool, and so they share the slots.
 */

/** libuv reads the size from the same environment variable, and has the same default and limit. */
const POOL_THREADS = Math.min(1024, Number.parseInt(process.env.UV_THREADPOOL_SIZE ?? "", 10) || 4);
const SLOTS = Math.max(1, Math.floor(POOL_THREADS / 2));
/** The longest buffer that a slot keeps. */
const KEPT_BYTES_MAX = 1024 * 1024;

const idleBuffers: Buffer[] = [];
const waiting = { urgent: [] as (() => void)[], usual: [] as (() => void)[] };
let taken = 0;

/** Calls `read` when a slot is free. It may use one thread at a time. */
export async function inSlot<T>(isUrgent: boolean, read: () => Promise<T>): Promise<T> {
  if (taken < SLOTS) taken++;
  else await new Promise<void>((resolve) => waiting[isUrgent ? "urgent" : "usual"].push(resolve));
  try {
    return await read();
  } finally {
    const next = waiting.urgent.shift() ?? waiting.usual.shift();
    if (next === undefined) taken--;
    else next();
  }
}

/**
 * Like {@link inSlot}, with a buffer that `read` may use until it has settled. Buffers are reused, since V8 collects
 * the whole heap for each 64 MiB of new ones.
 */
export function withBuffer<T>(isUrgent: boolean, bytes: number, read: (into: Buffer) => Promise<T>): Promise<T> {
  return inSlot(isUrgent, async () => {
    const idle = idleBuffers.pop();
    const buffer = idle !== undefined && idle.length >= bytes ? idle : Buffer.allocUnsafeSlow(bytes);
    try {
      return await read(buffer.subarray(0, bytes));
    } finally {
      if (buffer.length <= KEPT_BYTES_MAX) idleBuffers.push(buffer);
    }
  });
}
