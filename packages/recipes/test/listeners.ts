import type { EventEmitter } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@rookery/client";

/** The events that have listeners, apart from the one with which a client checks the names of events. */
export function listeners(zk: Client): (string | symbol)[] {
  const events = zk.events as EventEmitter;
  return events.eventNames().filter((name) => events.listenerCount(name) > (name === "newListener" ? 1 : 0));
}

/** Waits until the `Locks` at `path` has deleted all its keys. Gives up after 30 s. */
export async function keysDropped(zk: Client, path: string): Promise<void> {
  for (let polls = 0; polls < 600 && ((await zk.exists(path))?.numChildren ?? 0) > 0; polls++) {
    await sleep(50);
  }
}
