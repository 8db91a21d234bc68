/**
 * The one rule for whatever runs until it is stopped: when its signal is aborted, it lets its work end, and then ends
 * without an error. A call resolves, and an iterator is done. A wait for a result is different: it fails with
 * `ABORTED`.
 */

/** Whether the error only reports that `signal` was aborted. Any other error is a failure, also after the abort. */
export function isStop(error: unknown, signal: AbortSignal | undefined): boolean {
  return signal?.aborted === true && (error === signal.reason || Object(error).name === "AbortError");
}

/** Resolves when `work` has ended, also if the abort of `signal` has ended it. */
export async function runUntilStopped(signal: AbortSignal | undefined, work: Promise<void>): Promise<void> {
  try {
    await work;
  } catch (error) {
    if (!isStop(error, signal)) throw error;
  }
}
