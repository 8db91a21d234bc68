import type { EventEmitter } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@rookery/client";

/** The events that have listeners, apart from the one with which a client checks the names of events. */
export function listeners(zk: Client): (string | symbol)[] {
  const events = zk.events as EventEmitter;
  return events.eventNames().filter((name) => events.listenerCount(name) > (name === "newListener" ? 1 : 0));
}

/** Waits until `Locks` keeps no key, which shows in its listener for the client's close. Gives up after 30 s. */
export async function keysDropped(zk: Client): Promise<void> {
  const isKept = () => listeners(zk).some((name) => typeof name === "symbol");
  for (let polls = 0; polls < 600 && isKept(); polls++) await sleep(50);
}
