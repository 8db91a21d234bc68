import type { EventEmitter } from "node:events";
import type { Client } from "@rookery/client";

/** The events that have listeners, apart from the one with which a client checks the names of events. */
export function listeners(zk: Client): (string | symbol)[] {
  const events = zk.events as EventEmitter;
  return events.eventNames().filter((name) => events.listenerCount(name) > (name === "newListener" ? 1 : 0));
}
