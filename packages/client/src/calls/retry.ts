/** Retries a call after a transient failure. */

import { isPromise } from "node:util/types";
import { CoordinationError, type CoordinationErrorCode, isCoordinationError } from "../errors.ts";
import { checkArgument, checkOptions, INT32_MAX, type OptionRules, rules } from "../options/validation.ts";
import type { RetryPolicy } from "../types.ts";
import { offAbort, onAbort } from "./aborts.ts";
import { asTry } from "./write-tally.ts";

export interface RetryOptions {
  /** How many tries may follow the first, an integer from 0. Default 5; `Infinity` for as long as the signal allows. */
  readonly retries?: number | undefined;
  /** The first pause is a random part of this time, in milliseconds. The time doubles with each pause. Default 50. */
  readonly pauseMs?: number | undefined;
  /** The longest pause, in milliseconds. Default 5000. */
  readonly pauseMsMax?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /**
   * Decides which errors are worth another try. By default those are the errors that {@link isTransient} names, unless
   * the try has written or may have (`outcome` is `unknown`). Give `isTransient` only if `act` finds out what
   * the try before it did.
   */
  readonly when?: ((error: unknown) => boolean) | undefined;
}

export const POLICY_RULES: OptionRules<RetryPolicy> = {
  retries: rules.number(0),
  pauseMs: rules.number(0, INT32_MAX),
  pauseMsMax: rules.number(0, INT32_MAX),
};

const RETRY_RULES: OptionRules<RetryOptions> = {
  ...POLICY_RULES,
  signal: rules.signal,
  when: rules.function,
};

const TRANSIENT: readonly CoordinationErrorCode[] = [
  "CONNECTION_LOSS",
  "SESSION_EXPIRED",
  "SESSION_MOVED",
  "THROTTLED",
  "TIMEOUT",
  "OVERLOADED",
];

/**
 * Whether a retry may succeed: the connection broke, the session expired or moved, a call timed out, or the server or
 * the client was overloaded. The client and all recipes use this one list.
 */
export function isTransient(error: unknown): boolean {
  return isCoordinationError(error, ...TRANSIENT);
}

function isSafeToRepeat(error: unknown): boolean {
  return isCoordinationError(error, ...TRANSIENT) && error.outcome !== "unknown";
}

/** If the try has written or may have, its transient error gets the outcome `unknown`, and says why it is final. */
async function withOutcomeOfTry<T>(act: () => Promise<T>): Promise<T> {
  const tally = { writes: 0 };
  try {
    return await asTry(tally, act);
  } catch (error) {
    if (!isCoordinationError(error, ...TRANSIENT)) throw error;
    // A subclass may carry a value that its caller needs.
    const isKept = error.outcome === "unknown" ? error.constructor !== CoordinationError : tally.writes === 0;
    if (isKept) throw error;
    const text =
      "retry does not repeat a try that may have written: retry the later steps alone, " +
      "or pass when: isTransient if a repetition is safe";
    const { code, message, operation, path } = error;
    throw new CoordinationError(code, `${message}; ${text}`, { operation, path, outcome: "unknown", cause: error });
  }
}

/**
 * Runs `act` until it succeeds or fails permanently. A try that has written through a client or a recipe, or may have,
 * is not repeated: its error is thrown, with the outcome `unknown`. Other effects of `act` are repeated.
 *
 * @throws What `act` threw last; `signal`'s reason if it is aborted before a try; CoordinationError `BAD_ARGUMENTS`.
 */
export async function retry<T>(act: (attempt: number) => Promise<T>, options: RetryOptions = {}): Promise<T> {
  checkArgument("act", act, rules.function);
  checkOptions("retry", options, RETRY_RULES);
  const { retries = 5, pauseMs = 50, pauseMsMax = 5000, signal, when = isSafeToRepeat } = options;
  for (let attempt = 0; ; attempt++) {
    signal?.throwIfAborted();
    try {
      return await (when === isSafeToRepeat ? withOutcomeOfTry(() => act(attempt)) : act(attempt));
    } catch (error) {
      if (attempt >= retries) throw error;
      // A promise is truthy, whatever it resolves with.
      const verdict: unknown = when(error);
      if (!(isPromise(verdict) ? await verdict : verdict)) throw error;
    }
    await pause(Math.random() * Math.min(pauseMs * 2 ** Math.min(attempt, 30), pauseMsMax), signal);
  }
}

export function pause(ms: number, signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const done = () => {
      clearTimeout(timer);
      if (signal !== undefined) offAbort(signal, abort);
    };
    const abort = () => {
      done();
      reject(signal?.reason);
    };
    const timer = setTimeout(() => {
      done();
      resolve();
    }, ms);
    if (signal !== undefined) onAbort(signal, abort);
  });
}
