/**
 * Streams the changes below a znode as server-sent events. Changes that come faster than the page reads are dropped,
 * and an event reports the gap.
 */
import type { Client, WatchEvent } from "@rookery/client";
import type { LiveEvent } from "./api.ts";

/** Events within this many milliseconds are sent together, up to this number. */
const BATCH_MS = 250;
const BATCH_MAX = 200;
/**
 * After this many idle milliseconds a keep-alive comment is sent, so that neither side takes the connection for dead.
 */
const KEEP_ALIVE_MS = 10_000;

/**
 * A stream that ends when its reader goes, or when the session with the server ends.
 * @param isVisible - Whether the visitor may learn of a znode. It throws while the tree cannot be read.
 */
export async function liveEvents(
  client: Client,
  path: string,
  isVisible: (path: string) => boolean,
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
  let watch: { close(): Promise<unknown> } | undefined;
  watch = await client.watch(path, {
    recursive: true,
    onEvent(event) {
      if (event.type === "gap" && event.reason === "closed") return end();
      const shown = shownOf(event);
      if (shown === undefined) return;
      const last = batch.at(-1);
      if (batch.length < BATCH_MAX) batch.push({ at: nowMs(), ...shown });
      else if (last?.type !== "missed") batch[batch.length - 1] = { at: nowMs(), type: "missed", path };
      flushing ??= setTimeout(flush, BATCH_MS);
    },
  });
  function shownOf({ type, path: changed }: WatchEvent): Omit<LiveEvent, "at"> | undefined {
    if (type === "gap") return { type: "missed", path: changed };
    try {
      return isVisible(changed) ? { type: type === "childrenChanged" ? "changed" : type, path: changed } : undefined;
    } catch {
      return { type: "missed", path };
    }
  }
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
    watch?.close().catch(() => {});
    onEnd();
  }
  // The stream may have ended while the watch was being set.
  if (isOver) await watch.close().catch(() => {});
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
