/** Runs a client's calls that share a name one after the other, in call order. */
import type { Client } from "@rookery/client";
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
    await turn;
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
