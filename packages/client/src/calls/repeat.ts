/**
 * Retries the request of one call, within the call's limits and only within its session: the caller may have held a
 * lock that the next session does not have.
 */
import { OpCode } from "@rookery/protocol/client";
import { afterEarlierWrite, CoordinationError, isCoordinationError } from "../errors.ts";
import type { CallOptions, RetryPolicy } from "../types.ts";
import type { Request } from "./call.ts";
import type { Calls } from "./calls.ts";
import { pause } from "./retry.ts";

export interface Repetition extends RetryPolicy {
  readonly operation: string;
  readonly path: string | undefined;
  /** Whether a write that may have been applied is repeated, too. */
  readonly isIdempotent: boolean;
  /** From `sharedLimits`: `timeoutMs` is the time that is left. */
  readonly limits: CallOptions;
  sessionId(): bigint;
  /** Whether a repetition after this failure would take effect after a later call. It is not sent then. */
  isOvertaken?(failure: CoordinationError): boolean;
}

export async function repeat<T>(act: () => Promise<T>, repetition: Repetition): Promise<T> {
  const { retries = 5, pauseMs = 50, pauseMsMax = 5000, operation, path, isIdempotent, limits } = repetition;
  let isUncertain = false;
  const fail = (error: unknown) => (isUncertain ? afterEarlierWrite(error, operation, path) : error);
  for (let attempt = 0; ; attempt++) {
    let failure: CoordinationError;
    try {
      return await act();
    } catch (error) {
      if (!isCoordinationError(error, "CONNECTION_LOSS", "THROTTLED") || attempt >= retries) throw fail(error);
      if (error.outcome === "unknown" && !isIdempotent) throw error;
      isUncertain ||= error.outcome === "unknown";
      failure = error;
    }
    const session = repetition.sessionId();
    const wantedMs = Math.random() * Math.min(pauseMs * 2 ** Math.min(attempt, 30), pauseMsMax);
    const leftMs = limits.timeoutMs ?? Number.POSITIVE_INFINITY;
    // After an abort, the next attempt fails before anything is sent.
    if (limits.signal?.aborted !== true) await pause(Math.min(wantedMs, leftMs), limits.signal).catch(() => {});
    const about = { operation, path, cause: failure };
    if (leftMs <= wantedMs && limits.signal?.aborted !== true)
      throw fail(new CoordinationError("TIMEOUT", `${failure.message}, and no time is left to repeat it`, about));
    if (session !== 0n && repetition.sessionId() !== session)
      throw fail(new CoordinationError("SESSION_EXPIRED", `${failure.message}, and the session has expired`, about));
    if (repetition.isOvertaken?.(failure) === true) throw fail(failure);
  }
}

/** The part of a session that {@link callByPolicy} uses. */
export interface Caller {
  readonly id: bigint;
  readonly calls: Calls;
  callOnce<T>(request: Request<T>, options: CallOptions | undefined): Promise<T>;
}

/**
 * Sends a request by the client's retry policy. A write is repeated only while no later call has been made. So is a
 * refused `sync`, which the reads behind it relied on. The write barrier of `calls.ts` replaces one that was lost.
 */
export function callByPolicy<T>(
  session: Caller,
  request: Request<T>,
  options: CallOptions | undefined,
  policy: RetryPolicy,
): Promise<T> {
  const { calls } = session;
  const { op, operation, path, isWrite } = request;
  const limits = calls.sharedLimits(options);
  let made = 0;
  const act = () => {
    const answer = session.callOnce(request, limits);
    made = calls.made;
    return answer;
  };
  const isOvertaken = ({ code }: CoordinationError) =>
    (isWrite || (op === OpCode.sync && code === "THROTTLED")) &&
    limits.ordered !== false &&
    calls.made !== made &&
    !calls.isInTurn(limits);
  const sessionId = () => session.id;
  return repeat(act, { ...policy, operation, path, isIdempotent: false, limits, sessionId, isOvertaken });
}
