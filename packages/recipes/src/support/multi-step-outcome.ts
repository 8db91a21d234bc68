/** The outcome of a call with several steps. The error of its last step says nothing about the earlier ones. */
import { asOneCall, CoordinationError, isCoordinationError } from "@rookery/client";

/** The calls that may have written, by the signal that `limit` gave them. */
const written = new WeakSet<AbortSignal>();

/**
 * Records that a write of this signal's call was or may have been applied. The call no longer fails with the outcome
 * `not-applied`.
 */
export function noteWrite(signal: AbortSignal | undefined): void {
  if (signal !== undefined) written.add(signal);
}

/** Reports to `retry` that its try has begun background work that writes, whose requests belong to no caller. */
export function noteBackgroundWrite(): void {
  void asOneCall(async () => {}, "write");
}

/** The error with which the call of this signal fails. */
export function errorOfCall(signal: AbortSignal, error: unknown): unknown {
  // mutation: earlier-write
  return written.has(signal) ? withUnknownOutcome(error, "an earlier step may have been applied") : error;
}

/** Waits for a call whose write continues in the background when the caller gives up. */
export async function withBackgroundWrite<T>(call: Promise<T>): Promise<T> {
  try {
    return await call;
  } catch (error) {
    if (!isCoordinationError(error, "ABORTED", "TIMEOUT")) throw error;
    throw withUnknownOutcome(error, "it continues in the background");
  }
}

/**
 * A copy, because several calls may share one error. It keeps the stack, the class and its fields, such as a
 * `LogFencedError`'s token.
 */
export function withUnknownOutcome<Thrown>(error: Thrown, reason: string): Thrown {
  if (!isCoordinationError(error) || error.outcome === "unknown") return error;
  const copy = new CoordinationError(error.code, `${error.message}; ${reason}`, { cause: error.cause });
  Object.assign(copy, error, { outcome: "unknown", stack: error.stack });
  return Object.setPrototypeOf(copy, Object.getPrototypeOf(error));
}
