/** What all calls that wait have in common: a signal or a time limit ends them, with an error that says which. */
import {
  asOneCall,
  type Client,
  CoordinationError,
  checkOptions,
  isCoordinationError,
  type OptionRules,
  offAbort,
  onAbort,
  rules,
} from "@rookery/client";
import type { RuleTable } from "./checks.ts";
import { type Deadline, deadlines, endOf, timeoutError } from "./deadline.ts";
import { errorOfCall } from "./multi-step-outcome.ts";
import { type WaitTrace, waits } from "./tracing.ts";
import type { Patience } from "./waiter-load-shedding.ts";

/** Options of every method that waits. A call that is given up leaves nothing behind. */
export interface WaitOptions {
  /** Aborting it ends the wait with `ABORTED`; `cause` is the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /**
   * How long to wait, in milliseconds from 0. After that the call fails with `TIMEOUT`, and is granted nothing.
   * Default: no limit. Calls that release, leave or close have one of their own. A write in flight that must not be
   * repeated, as of `offer`, gets 250 ms more for its reply, and that of `take` a session timeout.
   *
   * When more callers come than a recipe can serve, some fail early, which keeps it serving: a call with 5 s may
   * fail after 4 s. It loses at most a second, and at most 40% of its time. A `signal` has no such protection.
   */
  readonly timeoutMs?: number | undefined;
}

/** The longest time that Node's timers can wait, in milliseconds. */
export const TIMER_MS_MAX = 2 ** 31 - 1;

export const WAIT_RULES: OptionRules<WaitOptions> = { signal: rules.signal, timeoutMs: rules.number(0, TIMER_MS_MAX) };

/** A call of a recipe, for messages and for tracing. */
export interface CallDescription extends WaitTrace {
  readonly client: Client;
  /** The operation and its path, such as "acquiring /a". */
  readonly text: string;
}

export function about(client: Client, operation: string, path: string, text = `${operation} ${path}`): CallDescription {
  return { client, operation, path, text };
}

/**
 * Validates the options early, for a call that has an effect before it waits. @throws CoordinationError `BAD_ARGUMENTS`
 */
export function checkWait(what: string, options: WaitOptions | undefined): void {
  checkOptions(what, options, WAIT_RULES);
}

/**
 * Runs `act` with a signal that is aborted when the caller's signal is, or when the time is over. The reason of the
 * signal is the error that `act` then fails with. If `act` returns a result all the same, that is returned. If `act`
 * fails with another error, that is thrown.
 *
 * @param what - What is being done, for messages: "acquiring /a". With an {@link CallDescription}, the call is traced.
 * @param table - The options that the call takes.
 * @param patience - May end the wait before its timeout.
 * @throws CoordinationError `ABORTED` with the signal's reason as `cause`, `TIMEOUT`; both with the outcome `unknown`
 *   if a write was under way or noted (`noteWrite`). `BAD_ARGUMENTS` for a misspelt or malformed option.
 */
export function limit<T>(
  what: string | CallDescription,
  options: WaitOptions | undefined,
  act: (signal: AbortSignal) => Promise<T>,
  table: RuleTable = WAIT_RULES,
  patience?: Patience,
): Promise<T> {
  const text = typeof what === "string" ? what : what.text;
  const call = () => asOneCall(() => limited(text, options, act, table, patience));
  return typeof what === "string"
    ? call()
    : waits.trace(what.client, { operation: what.operation, path: what.path }, call);
}

async function limited<T>(
  what: string,
  options: WaitOptions | undefined,
  act: (signal: AbortSignal) => Promise<T>,
  table: RuleTable,
  patience: Patience | undefined,
): Promise<T> {
  checkOptions(what, options, table);
  const { signal, timeoutMs } = options ?? {};
  const limits = new AbortController();
  const abort = () => limits.abort(new CoordinationError("ABORTED", `${what} was aborted`, { cause: signal?.reason }));
  if (signal?.aborted === true) abort();
  limits.signal.throwIfAborted();
  if (signal !== undefined) inheritDeadline(limits.signal, signal);
  const stopClock = timeoutMs === undefined ? undefined : startClock(what, timeoutMs, limits, patience);
  if (signal !== undefined) onAbort(signal, abort);
  try {
    return await act(limits.signal);
  } catch (error) {
    throw errorOfCall(limits.signal, limits.signal.aborted ? withOutcome(limits.signal.reason, error) : error);
  } finally {
    stopClock?.();
    if (signal !== undefined) offAbort(signal, abort);
  }
}

/** Aborts `limits` when the time is over. The returned function ends that. */
function startClock(what: string, timeoutMs: number, limits: AbortController, patience?: Patience): () => void {
  const deadline: Deadline = {
    timeoutMs,
    endMs: endOf(timeoutMs),
    expire() {
      deadline.endMs = Number.NEGATIVE_INFINITY;
      if (limits.signal.aborted) return;
      patience?.onTimeout(timeoutMs);
      limits.abort(timeoutError(what, timeoutMs));
    },
  };
  deadlines.set(limits.signal, deadline);
  const timer = setTimeout(deadline.expire, timeoutMs);
  const unsupervise = patience?.supervise(timeoutMs, () => {
    const text = `${what} would probably take longer than ${timeoutMs} ms, since the lock is overloaded`;
    limits.abort(new CoordinationError("TIMEOUT", text));
  });
  return () => {
    deadline.endMs = Number.POSITIVE_INFINITY;
    clearTimeout(timer);
    unsupervise?.();
  };
}

function inheritDeadline(heir: AbortSignal, signal: AbortSignal): void {
  const deadline = deadlines.get(signal);
  if (deadline !== undefined) deadlines.set(heir, deadline);
}

/** Waits for `promise` with the same limits as {@link limit}. The underlying work continues in any case. */
export function within<T>(
  what: string | CallDescription,
  options: WaitOptions | undefined,
  promise: Promise<T>,
): Promise<T> {
  // The limits may end the wait before anybody listens to the promise.
  promise.catch(() => {});
  return limit(what, options, (signal) => abortable(promise, signal));
}

/** Returns `reason` if `error` is only a consequence of it, and otherwise `error`. */
function withOutcome(reason: CoordinationError, error: unknown): unknown {
  if (error === reason || !isCoordinationError(error, "ABORTED", "TIMEOUT")) return error;
  const { outcome, path, operation } = error;
  return new CoordinationError(reason.code, reason.message, { outcome, path, operation, cause: reason.cause });
}

/** Waits for `promise` until the signal is aborted. @throws The signal's reason. */
export async function abortable<T>(promise: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (signal === undefined) return promise;
  let abort = () => {};
  const aborted = new Promise<never>((_, reject) => {
    abort = () => reject(signal.reason);
    if (signal.aborted) abort();
    else onAbort(signal, abort);
  });
  try {
    // `aborted` comes first, so that it wins over a promise that is settled already.
    return await Promise.race([aborted, promise]);
  } finally {
    offAbort(signal, abort);
  }
}

/** Resolves when the signal is aborted; at once if it is. */
export function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    else onAbort(signal, resolve);
  });
}

/**
 * Aborts `controller` when one of `signals` is aborted, with the same reason. The returned function ends that.
 * `AbortSignal.any` would not do: on Node 20 it loses a signal of `AbortSignal.timeout` at the next garbage collection,
 * and it knows only signals of its own realm.
 */
export function follow(controller: AbortController, signals: readonly (AbortSignal | undefined)[]): () => void {
  const followed = signals
    .filter((signal) => signal !== undefined)
    .map((signal) => ({ signal, abort: () => controller.abort(signal.reason) }));
  for (const { signal, abort } of followed) {
    inheritDeadline(controller.signal, signal);
    if (signal.aborted) abort();
    else onAbort(signal, abort);
  }
  return () => {
    for (const { signal, abort } of followed) offAbort(signal, abort);
  };
}
