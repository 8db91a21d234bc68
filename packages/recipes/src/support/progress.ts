/** Calls that make several writes. */
import { CoordinationError, isCoordinationError } from "@rookery/client";

/** Runs the rest of a call whose write has been applied. An error of it must not have the outcome `not-applied`. */
export function afterWrite<T>(act: () => Promise<T>): Promise<T> {
  return reportingProgress(() => 1, act);
}

/** Runs `act`. Once one of its writes has been applied, an error no longer has the outcome `not-applied`. */
export async function reportingProgress<T>(applied: () => number, act: () => Promise<T>): Promise<T> {
  try {
    return await act();
  } catch (error) {
    if (applied() === 0 || !isCoordinationError(error) || error.outcome === "unknown") throw error;
    const { code, message, path, operation, cause } = error;
    throw new CoordinationError(code, `${message}; an earlier step was applied`, {
      outcome: "unknown",
      path,
      operation,
      cause,
    });
  }
}
