/**
 * The one rule for whatever runs until it is stopped: when its signal is aborted, it lets its work end, and then ends
 * without an error. A call resolves, and an iterator is done. A wait for a result is different: it fails with
 * `ABORTED`.
 *
 * A loop that is left with `break` is such a wait, and the code after it cannot tell why it has ended. So an iterator
 * whose signal has timed out fails.
 */
import { CoordinationError } from "@rookery/client";

/** Whether the error only reports that `signal` was aborted. Any other error is a failure, also after the abort. */
function isAbortOf(error: unknown, signal: AbortSignal | undefined): boolean {
  return signal?.aborted === true && (error === signal.reason || Object(error).name === "AbortError");
}

function hasTimedOut(signal: AbortSignal | undefined): boolean {
  return Object(signal?.reason).name === "TimeoutError";
}

/** Whether an iterator that has met this error is done, and does not fail. */
export function isStop(error: unknown, signal: AbortSignal | undefined): boolean {
  return isAbortOf(error, signal) && !hasTimedOut(signal);
}

/** The error of an iterator whose signal is aborted; undefined if it is done without one. */
export function failureAtAbort(what: string, signal: AbortSignal | undefined): CoordinationError | undefined {
  if (!hasTimedOut(signal)) return undefined;
  return new CoordinationError("ABORTED", `${what} was aborted`, { cause: signal?.reason });
}

/** Resolves when `work` has ended, also if the abort of `signal` has ended it. */
export async function runUntilStopped(signal: AbortSignal | undefined, work: Promise<void>): Promise<void> {
  try {
    await work;
  } catch (error) {
    if (!isAbortOf(error, signal)) throw error;
  }
}
