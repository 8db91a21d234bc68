/**
 * Runs a client's calls that share a name one after the other, in call order.
 *
 * Under overload each call would get its turn just before its timeout, and none would finish. So once a call has timed
 * out in its turn, a call is refused if others wait behind it, and it has less than twice the time left that recent
 * calls took. That ends when no call waits any more.
 */
import { type CallOptions, type Client, CoordinationError } from "@rookery/client";
import { afterSync, limitsOf, upToDate } from "./calls.ts";
import { deadlines, msLeft } from "./deadline.ts";
import { earlyMsMax } from "./waiter-load-shedding.ts";
import { abortable, limit, type WaitOptions } from "./waiting.ts";

/** A slow call counts this much less with each later one. It outweighs the reads between writes, which take no time. */
const SERVICE_DECAY = 0.8;

interface Line {
  /** The end of the last call. */
  last: Promise<unknown> | undefined;
  /** How long the slower of the recent successful calls have run, in milliseconds. */
  serviceMs: number;
  /** Whether a call has timed out after it began. */
  isOverloaded: boolean;
}

/** The calls of each name, by session. Clients of different namespaces have the same session. */
const lines = new WeakMap<Client["events"], Map<string, Line>>();

/** The end of the writes that {@link runConcurrently} has begun, by session and name. */
const concurrent = new WeakMap<Client["events"], Map<string, Promise<unknown>>>();

/**
 * Runs `act` when all earlier calls with this name have ended. It is skipped if its caller gives up.
 *
 * @param name - Unique within the client's namespace.
 * @throws What `act` throws; the signal's reason; CoordinationError `TIMEOUT` under overload.
 */
export async function runSerially<T>(
  client: Client,
  name: string,
  signal: AbortSignal,
  act: () => Promise<T>,
): Promise<T> {
  const all = lines.get(client.events) ?? new Map<string, Line>();
  lines.set(client.events, all);
  const key = `${client.chroot}${name}`;
  const line = all.get(key) ?? { last: undefined, serviceMs: 0, isOverloaded: false };
  all.set(key, line);
  const turn = line.last;
  const run = async (): Promise<T> => {
    if (turn !== undefined) await turn;
    signal.throwIfAborted();
    // mutation: serial-sheds
    if (turn !== undefined && line.isOverloaded && line.last !== end) refuseIfLate(name, signal, 2 * line.serviceMs);
    const startMs = performance.now();
    try {
      const result = await act();
      line.serviceMs = Math.max(performance.now() - startMs, SERVICE_DECAY * line.serviceMs);
      return result;
    } catch (error) {
      line.isOverloaded ||= msLeft(signal) <= 0;
      throw error;
    }
  };
  const done = run();
  const end = done.catch(() => {});
  line.last = end;
  void end.then(() => {
    if (line.last === end) all.delete(key);
  });
  if (turn !== undefined) await abortable(turn, signal);
  return done;
}

function refuseIfLate(name: string, signal: AbortSignal, neededMs: number): void {
  const timeoutMs = deadlines.get(signal)?.timeoutMs;
  if (timeoutMs === undefined || msLeft(signal) >= Math.min(neededMs, earlyMsMax(timeoutMs))) return;
  const text = `${name}: the call would probably take longer than ${timeoutMs} ms, since too many calls wait`;
  throw new CoordinationError("TIMEOUT", text);
}

/**
 * Reads {@link upToDate} when all earlier calls with this name have ended. Later calls wait only until it has begun, so
 * reads run side by side.
 */
export function readInOrder<T>(client: Client, name: string, signal: AbortSignal, read: () => Promise<T>): Promise<T> {
  return beginInOrder(client, name, signal, () => upToDate(client, signal, read));
}

/** Like {@link readInOrder}, for a call that fails when the connection breaks. */
export function readOnceInOrder<T>(
  client: Client,
  name: string,
  options: WaitOptions,
  read: (limits: CallOptions) => Promise<T>,
): Promise<T> {
  return limit(`reading ${name}`, options, (signal) => {
    const limits = limitsOf({ signal, timeoutMs: options.timeoutMs });
    return beginInOrder(client, name, signal, () => afterSync(client, limits, () => read(limits)));
  });
}

/** Calls `act` when all earlier calls with this name have ended. Later calls do not wait for its end. */
async function beginInOrder<T>(client: Client, name: string, signal: AbortSignal, act: () => Promise<T>): Promise<T> {
  const writes = concurrent.get(client.events)?.get(`${client.chroot}${name}`);
  const { answer } = await runSerially(client, name, signal, async () => {
    if (writes !== undefined) await abortable(writes, signal);
    return { answer: act() };
  });
  return answer;
}

/**
 * Runs a write when all earlier calls with this name have ended. Later reads wait for its end. Later writes do not, so
 * many run side by side.
 */
export function runConcurrently<T>(
  client: Client,
  name: string,
  signal: AbortSignal,
  act: () => Promise<T>,
): Promise<T> {
  const all = concurrent.get(client.events) ?? new Map<string, Promise<unknown>>();
  concurrent.set(client.events, all);
  const key = `${client.chroot}${name}`;
  const done = afterEarlierCalls(client, name, signal).then(act);
  const end = Promise.allSettled([all.get(key), done]).then(() => {
    if (all.get(key) === end) all.delete(key);
  });
  all.set(key, end);
  return done;
}

/** Like {@link runSerially}, for a removal. It takes place even if its caller has stopped waiting. */
export function removeInOrder(client: Client, name: string, remove: () => Promise<void>): Promise<void> {
  return runSerially(client, name, new AbortController().signal, remove);
}

/** Resolves when all earlier calls with this name have ended. @throws The signal's reason. */
export function afterEarlierCalls(client: Client, name: string, signal: AbortSignal): Promise<void> {
  return runSerially(client, name, signal, async () => {});
}

/** The end of the last call with this name; undefined if all have ended. */
export function lastCall(client: Client, name: string): Promise<unknown> | undefined {
  return lines.get(client.events)?.get(`${client.chroot}${name}`)?.last;
}

/** Whether a call with this name has not ended. */
export function isRunning(client: Client, name: string): boolean {
  return lastCall(client, name) !== undefined;
}
