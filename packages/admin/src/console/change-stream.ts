/**
 * Streams the changes below a znode as server-sent events. Changes that come faster than the page reads are dropped,
 * and an event reports the gap.
 */
import type { LiveEvent } from "./api.ts";
import type { TreeVisit } from "./tree.ts";

/** Events within this many milliseconds are sent together, up to this number. */
const BATCH_MS = 250;
const BATCH_MAX = 200;
/**
 * After this many idle milliseconds a keep-alive comment is sent, so that neither side takes the connection for dead.
 */
const KEEP_ALIVE_MS = 10_000;

/** A stream that ends when its reader goes, when the login ends, or when the session with the server does. */
export async function liveEvents(
  { api, user }: TreeVisit,
  path: string,
  login: AbortSignal,
  nowMs: () => number,
  onEnd: () => void,
): Promise<ReadableStream<Uint8Array>> {
  const encoder = new TextEncoder();
  let batch: LiveEvent[] = [];
  let flushing: NodeJS.Timeout | undefined;
  let keepAlive: NodeJS.Timeout | undefined;
  let controller: ReadableStreamDefaultController<Uint8Array> | undefined;
  let isOver = false;
  const send = (text: string) => {
    if (!isOver) controller?.enqueue(encoder.encode(text));
  };
  const flush = () => {
    flushing = undefined;
    // Backpressure: a reader that lags gets nothing more until its queue has drained.
    if ((controller?.desiredSize ?? 0) > -64) send(`data: ${JSON.stringify(batch)}\n\n`);
    batch = [];
  };
  const unwatch = await api.watch(user, path, {
    changed(type, changed) {
      const last = batch.at(-1);
      if (batch.length < BATCH_MAX) batch.push({ at: nowMs(), type, path: changed });
      else if (last?.type !== "missed") batch[batch.length - 1] = { at: nowMs(), type: "missed", path };
      flushing ??= setTimeout(flush, BATCH_MS);
    },
    ended: end,
  });
  function end(): void {
    if (isOver) return;
    isOver = true;
    clearTimeout(flushing);
    clearInterval(keepAlive);
    try {
      controller?.close();
    } catch {
      // The reader has gone already.
    }
    login.removeEventListener("abort", end);
    unwatch();
    onEnd();
  }
  login.addEventListener("abort", end);
  // The login may have ended while the watch was being set.
  if (login.aborted) end();
  return new ReadableStream<Uint8Array>({
    start(given) {
      controller = given;
      if (isOver) return given.close();
      send(": watching\n\n");
      keepAlive = setInterval(() => send(": still here\n\n"), KEEP_ALIVE_MS);
      keepAlive.unref();
    },
    cancel: end,
  });
}
