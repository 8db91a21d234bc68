import type { EventEmitter } from "node:events";
import { isCoordinationError } from "@rookery/client";
import { describeError, messageOf } from "./describe-error.ts";
import { callListener } from "./listeners.ts";

/** Calls every listener. An error in one of them stops neither the others nor the caller. */
export function notify<Events extends Record<keyof Events, unknown[]>, Name extends keyof Events & string>(
  emitter: EventEmitter<Events>,
  name: Name,
  ...event: Events[Name]
): void {
  for (const listener of (emitter as EventEmitter).rawListeners(name))
    try {
      callListener(emitter, listener as () => void, event);
    } catch (error) {
      throwLater(error);
    }
}

/**
 * Reports a problem to the listeners of an event. If there are none, the process warns of it.
 *
 * @param error - The problem as an error.
 * @param about - The beginning of the warning.
 */
export function reportProblem<Event>(
  emitter: EventEmitter<{ problem: [Event] }>,
  event: Event,
  error: unknown,
  about = "nobody listens to this problem",
): void {
  if (emitter.listenerCount("problem") > 0) notify(emitter, "problem", event);
  else warn(about, error);
}

/** Returns a function that reports errors as the `problem` events of `emitter`. */
export function problemsTo<Events extends Record<keyof Events, unknown[]> & { problem: [Error] }>(
  emitter: EventEmitter<Events>,
  about?: string,
): (error: Error) => void {
  return (error) => reportProblem(emitter as EventEmitter as EventEmitter<{ problem: [Error] }>, error, error, about);
}

/** Matches the random id in a znode's name, which differs with each attempt. */
const UUID = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;
/** The same warning is given again after this many milliseconds at the earliest. */
const WARN_AGAIN_MS = 60_000;
/** How many warnings are remembered. */
const WARNINGS_MAX = 1000;
const warnings = new Map<string, number>();

/**
 * Shows an error that nobody listens for as a warning of the process. Node writes warnings to the standard error
 * output, and programs can take them with `process.on("warning")`.
 */
export function warn(about: string, error: unknown): void {
  // A program that has closed its client needs no warning about that.
  if (isCoordinationError(error, "CLOSED")) return;
  const text = `${about}: ${messageOf(error)}`;
  const key = text.replace(UUID, "");
  const now = performance.now();
  if (now - (warnings.get(key) ?? Number.NEGATIVE_INFINITY) < WARN_AGAIN_MS) return;
  if (warnings.size >= WARNINGS_MAX) warnings.clear();
  warnings.set(key, now);
  const detail = typeof error === "object" && error !== null ? { detail: describeError(error) } : {};
  process.emitWarning(text, { type: "CoordinationWarning", code: "ROOKERY_UNHEARD", ...detail });
}

/** Reports an error of a listener or callback as an uncaught exception, so that its caller can go on. */
export function throwLater(error: unknown): void {
  queueMicrotask(() => {
    throw error;
  });
}
