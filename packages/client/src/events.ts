/** Event emitters that warn of a listener for an event that they never emit. */
import { EventEmitter } from "node:events";

/** `once` and `on` of `node:events` add an `error` listener with one of these names to any emitter. */
const NODE_ERROR_LISTENERS = ["errorListener", "errorHandler"];
const WARNINGS_MAX = 100;
const warned = new Set<string>();

/**
 * An `EventEmitter` that gives the process warning `ROOKERY_UNKNOWN_EVENT`, once, for a listener that can never be
 * called.
 *
 * @param what - The owner of the emitter, for the message.
 * @param names - All its events.
 */
export function checkedEmitter<Events extends Record<keyof Events, unknown[]>>(
  what: string,
  names: { readonly [Name in keyof Events]: true },
): EventEmitter<Events> {
  const emitter = new EventEmitter();
  emitter.on("newListener", (name: string | symbol, listener: () => void) => {
    if (typeof name !== "string" || Object.hasOwn(names, name)) return;
    if (name === "newListener" || name === "removeListener") return;
    if (name === "error" && NODE_ERROR_LISTENERS.includes(listener.name)) return;
    const text = `${what} has no event ${JSON.stringify(name)}. Its events are: ${Object.keys(names).join(", ")}.`;
    if (warned.has(text) || warned.size >= WARNINGS_MAX) return;
    warned.add(text);
    process.emitWarning(text, { type: "CoordinationWarning", code: "ROOKERY_UNKNOWN_EVENT" });
  });
  return emitter as EventEmitter<Events>;
}
