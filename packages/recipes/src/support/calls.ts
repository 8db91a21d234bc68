/** Calls that are retried after a connection breaks, and the clean-up after calls that are given up. */
import {
  type CallOptions,
  type Client,
  type CoordinationError,
  type CreateOptions,
  isCoordinationError,
  isTransient,
  offAbort,
  onAbort,
  retry,
  type SessionState,
  type WatchListener,
} from "@rookery/client";
import { detached } from "./async-context.ts";
import { noteWrite } from "./multi-step-outcome.ts";

/** How long to wait for a reply that is on its way, in milliseconds. */
export const GRACE_MS = 250;

/**
 * Retries `act` after transient failures until it succeeds, or the client has ended. `act` must be safe to run again
 * even if it may have been applied.
 *
 * @param when - Decides which failures are worth another try.
 * @throws The error with which `act` failed permanently; the signal's reason.
 */
export function retryTransient<T>(
  client: Client,
  signal: AbortSignal | undefined,
  act: (attempt: number) => Promise<T>,
  when: (error: unknown) => boolean = isInterruption,
): Promise<T> {
  // A try that the end of the client cuts off is followed by one more, which fails with the reason.
  let isLastTry = false;
  const attempt = (count: number) => {
    // mutation: persist-ends
    isLastTry = hasEnded(client);
    return act(count);
  };
  const isRepeated = (error: unknown) => {
    if (isCoordinationError(error) && error.outcome === "unknown") noteWrite(signal);
    if (isLastTry) return false;
    // The signal's reason may be a `TIMEOUT`, too. It is the caller's timeout then, and ends the tries.
    return (signal?.aborted !== true || error !== signal.reason) && when(error);
  };
  return retry(attempt, { retries: Number.POSITIVE_INFINITY, pauseMsMax: 1000, when: isRepeated, signal });
}

/**
 * Makes `read` show every write that was complete before this call. The `sync` shares a round trip with the first
 * request of `read`, which must not write: its result is dropped if the `sync` fails.
 */
export async function afterSync<T>(client: Client, limits: CallOptions, read: () => Promise<T>): Promise<T> {
  const [synced, answer] = await Promise.allSettled([client.sync("/", limits), read()]);
  if (synced.status === "rejected") throw synced.reason;
  if (answer.status === "rejected") throw answer.reason;
  return answer.value;
}

/** Like {@link afterSync}, however often the connection breaks. */
export function upToDate<T>(client: Client, signal: AbortSignal | undefined, read: () => Promise<T>): Promise<T> {
  return retryTransient(client, signal, () => afterSync(client, { signal }, read));
}

/**
 * Whether an error is transient: the connection or the session ended and the next one begins by itself, the server was
 * overloaded, or the client had no capacity for another call (`OVERLOADED`: pause before the next try). A `TIMEOUT` is
 * that of a single call. When the caller's own time is over, the error is the reason of the caller's signal.
 */
export function isInterruption(error: unknown): error is CoordinationError {
  return isTransient(error);
}

/** Whether the server takes no writes at present: its disk is full, or it has no quorum. */
export function isOutage(error: unknown): boolean {
  return isCoordinationError(error, "SYSTEM_ERROR", "NOT_READ_ONLY");
}

/**
 * Whether the client takes no more calls. A closing client refuses calls before its state changes. One that does not
 * renew its session refuses them with `SESSION_EXPIRED`, which is transient otherwise.
 */
export function hasEnded({ state }: Client, error?: unknown): boolean {
  return state === "closed" || state === "auth-failed" || isCoordinationError(error, "CLOSED");
}

/**
 * Like {@link retryTransient}, for clean-up that must not be skipped. It also retries after `BAD_VERSION` and in an
 * outage. Resolves when the work is done, or when the client has ended, since the remaining ephemerals are then deleted
 * with the session.
 */
export async function cleanUp(client: Client, act: () => Promise<void>): Promise<void> {
  const when = (error: unknown) =>
    isInterruption(error) || isOutage(error) || isCoordinationError(error, "BAD_VERSION");
  try {
    // The retries may go on long after the caller has stopped waiting.
    await retryTransient(client, undefined, (attempt) => (attempt === 0 ? act() : detached(act)), when);
  } catch (error) {
    if (!hasEnded(client, error)) throw error;
  }
}

/**
 * The `expectedCodes` of a recipe's calls. A recipe handles these answers about a znode's state, so traces do not show
 * them as errors. If one of them makes the recipe's own call fail, the span of that call has the error.
 */
export const expectedCodes = ["NO_NODE", "NODE_EXISTS", "BAD_VERSION", "NOT_EMPTY"] as const;

/** The options for a call of the client that a recipe's method makes for its caller. */
export function limitsOf({ signal, timeoutMs }: CallOptions = {}): CallOptions {
  return { signal, timeoutMs, expectedCodes };
}

/**
 * Creates a znode, however often the connection breaks. If it exists, the right to create it is not needed. It holds
 * back no other call of the client.
 */
export function createIfMissing(
  client: Client,
  path: string,
  data: Uint8Array | undefined,
  options: Pick<CreateOptions, "acl" | "parents" | "signal">,
): Promise<void> {
  const { signal } = options;
  const isRefusal = (error: unknown) => isCoordinationError(error, "NO_AUTH");
  return retryTransient(client, signal, async () => {
    try {
      await client.create(path, data, { ...options, ordered: false, expectedCodes: ["NODE_EXISTS", "NO_AUTH"] });
    } catch (error) {
      if (isCoordinationError(error, "NODE_EXISTS")) return;
      if (!isRefusal(error)) throw error;
      // Servers check the parent's ACL before they check for existence. If this read is refused too, the znode exists.
      const found = await client.exists(path, { signal }).catch((next) => isRefusal(next) || Promise.reject(next));
      if (found === undefined) throw error;
    }
  });
}

/** Resolves as soon as the client has a server that takes writes. @throws The signal's reason. */
export async function connected(client: Client, signal: AbortSignal): Promise<void> {
  if (client.state === "connected") return;
  await new Promise<void>((resolve, reject) => {
    const done = () => {
      client.events.off("state", onState);
      offAbort(signal, abort);
    };
    const onState = (state: SessionState) => {
      if (state === "connecting" || state === "suspended" || state === "expired" || state === "read-only") return;
      // If the client has ended, the next call fails with the reason.
      done();
      resolve();
    };
    const abort = () => {
      done();
      reject(signal.reason);
    };
    if (signal.aborted) {
      reject(signal.reason);
      return;
    }
    client.events.on("state", onState);
    onAbort(signal, abort);
    onState(client.state);
  });
}

/** The result of a call; undefined if there is no such znode. */
export async function ifExists<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return await call;
  } catch (error) {
    if (isCoordinationError(error, "NO_NODE")) return undefined;
    throw error;
  }
}

/**
 * Runs a write, and gives its reply time to arrive. Without the reply the outcome is unknown, so `act` is aborted only
 * `GRACE_MS` after `signal`. Without a connection no reply can arrive, and `act` is aborted at once.
 */
export async function withGrace<T>(
  client: Client,
  signal: AbortSignal | undefined,
  act: (late: AbortSignal | undefined) => Promise<T>,
): Promise<T> {
  // mutation: write-grace
  if (signal === undefined || signal.aborted || client.state !== "connected") return act(signal);
  return withLateSignal(signal, GRACE_MS, act);
}

/** Runs `act` with a signal that is aborted `ms` after `signal`, which is not aborted yet. */
export async function withLateSignal<T>(
  signal: AbortSignal | undefined,
  ms: number,
  act: (late: AbortSignal | undefined) => Promise<T>,
): Promise<T> {
  if (signal === undefined) return act(undefined);
  const late = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  const abort = () => {
    timer = setTimeout(() => late.abort(signal.reason), ms);
  };
  onAbort(signal, abort);
  try {
    return await act(late.signal);
  } finally {
    clearTimeout(timer);
    offAbort(signal, abort);
  }
}

/** Ends one-shot watches here at once, and does not wait until the server has confirmed it. */
export function unwatch(client: Client, path: string, listener: WatchListener): void {
  // A watch that cannot be removed ends with the connection.
  client.unwatch(path, listener).catch(() => {});
}

/** Removes a watch as soon as the call that set it has been answered. Does nothing if the watch has fired. */
export function unwatchAfter(setting: Promise<unknown>, client: Client, path: string, listener: WatchListener): void {
  const done = () => unwatch(client, path, listener);
  setting.then(done, done);
}
