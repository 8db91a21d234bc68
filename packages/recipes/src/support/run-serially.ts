/** Runs a client's calls that share a name one after the other, in call order. */

import type { Client } from "@rookery/client";
import { upToDate } from "./calls.ts";
import { abortable } from "./waiting.ts";

/** The last call for each name, by session. Clients of different namespaces have the same session. */
const lastCalls = new WeakMap<Client["events"], Map<string, Promise<unknown>>>();

/**
 * Runs `act` when all earlier calls with this name have ended. It is skipped if its caller gives up.
 *
 * @param name - Unique within the client's namespace.
 * @throws What `act` throws; the signal's reason.
 */
export async function runSerially<T>(
  client: Client,
  name: string,
  signal: AbortSignal,
  act: () => Promise<T>,
): Promise<T> {
  const all = lastCalls.get(client.events) ?? new Map<string, Promise<unknown>>();
  lastCalls.set(client.events, all);
  const key = `${client.chroot}${name}`;
  const turn = all.get(key);
  const run = async () => {
    if (turn !== undefined) await turn;
    signal.throwIfAborted();
    return act();
  };
  const done = run();
  const end = done.catch(() => {});
  all.set(key, end);
  void end.then(() => {
    if (all.get(key) === end) all.delete(key);
  });
  if (turn !== undefined) await abortable(turn, signal);
  return done;
}

/**
 * Reads {@link upToDate} when all earlier calls with this name have ended. Later calls wait only until it has begun, so
 * reads run side by side.
 */
export async function readInOrder<T>(
  client: Client,
  name: string,
  signal: AbortSignal,
  read: () => Promise<T>,
): Promise<T> {
  const { answer } = await runSerially(client, name, signal, async () => ({ answer: upToDate(client, signal, read) }));
  return answer;
}

/** Resolves when all earlier calls with this name have ended. @throws The signal's reason. */
export function afterEarlierCalls(client: Client, name: string, signal: AbortSignal): Promise<void> {
  return runSerially(client, name, signal, async () => {});
}

/** Whether a call with this name has not ended. */
export function isRunning(client: Client, name: string): boolean {
  return lastCalls.get(client.events)?.has(`${client.chroot}${name}`) === true;
}
