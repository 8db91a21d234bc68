/** The events of a recipe that works in the background. Each listener runs in the async context that has added it. */
import type { EventEmitter } from "node:events";
import { checkedEmitter } from "@rookery/client";
import { captureContext, type InContext } from "./async-context.ts";

const contexts = new WeakMap<object, WeakMap<object, InContext>>();

/** Like `checkedEmitter`. Emit its events with `notify`. */
export function backgroundEmitter<Events extends Record<keyof Events, unknown[]>>(
  what: string,
  names: { readonly [Name in keyof Events]: true },
): EventEmitter<Events> {
  const emitter = checkedEmitter<Events>(what, names);
  const byListener = new WeakMap<object, InContext>();
  contexts.set(emitter, byListener);
  (emitter as EventEmitter).on("newListener", (_name, listener: object) => {
    byListener.set(listener, captureContext());
  });
  return emitter;
}

/** Calls one of an emitter's `rawListeners`. */
export function callListener(emitter: object, raw: (...event: never[]) => unknown, event: readonly unknown[]): void {
  const call = () => Reflect.apply(raw, emitter, event);
  // `once` wraps the listener.
  const inContext = contexts.get(emitter)?.get("listener" in raw ? (raw.listener as object) : raw);
  if (inContext === undefined) {
    call();
  } else {
    inContext(call);
  }
}
