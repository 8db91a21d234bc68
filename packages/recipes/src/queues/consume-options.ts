/** The public types of `consume`, and the validation of its options. */
import { checkOptions, type OptionRules, rules, type Zxid } from "@rookery/client";
import { INFINITY, POSITIVE_INTEGER, SIGNAL_RULES } from "../support/checks.ts";
import { LOSS_POLICY } from "../support/contender-options.ts";
import type { ProblemEvents } from "../support/recovery.ts";
import { TIMER_MS_MAX } from "../support/waiting.ts";

/** What a handler can know of the item that it works on. */
export interface ItemContext {
  /** The path of the item's znode. */
  readonly path: string;
  /**
   * Aborted when the lock is lost, as the signal of a `Lease` is, or with `TIMEOUT` when `jobTimeoutMs` has passed, or
   * with `ABORTED` when `graceMs` has passed or an operator interrupts the run. From then on, another consumer may work
   * on the same item. A handler that has read this signal, and returns after a lost lock, may have stopped early, so
   * its item runs again. If it has never read the signal, the item is deleted unless another consumer has begun.
   */
  readonly signal: AbortSignal;
  /** A fencing token: the zxid that created the lock. A consumer that gets the same item later has a higher one. */
  readonly token: Zxid;
  /**
   * 1 for the first attempt at this item. An attempt counts if it failed and the item was left in its place (`retry`).
   * Interruptions and crashes do not count, and neither does an attempt that the ACL does not allow to write to the
   * item.
   */
  readonly attempt: number;
  /** The job's id in a {@link JobQueue}, if it has one. */
  readonly jobId?: string;
  /**
   * For a job of a schedule: the time for which it was scheduled, in milliseconds since 1970. It is the same in every
   * run of that job, so it is the key for an idempotent handler. If ticks were missed, it is the first of them.
   */
  readonly tickMs?: number;
}

export type Handler<T> = (item: T, context: ItemContext) => Promise<unknown> | unknown;

/**
 * - `retry` leaves the item in the queue, and nobody gets it for a backoff that doubles with each failure.
 * - `fail` moves the item to the dead-letter queue, where {@link BaseQueue.failures} finds it.
 * - `requeue` puts a new item at the end, whose attempts are counted from zero.
 * - `release` leaves the item where it is, for the next consumer at once.
 * - `delete` removes the item, so that nobody gets it again.
 */
export type FailureDecision = "retry" | "fail" | "requeue" | "release" | "delete";

/**
 * - A handler that throws after it has lost its lock or its connection, or because of `signal`, was interrupted. Its
 *   item runs again at once. From its third interruption on one consumer, it waits behind other items for a doubling
 *   pause.
 * - A backoff takes no slot. It is stored in `<locksPath>/<item>.state`, which Curator and kazoo do not read.
 * - If its ACL or `replyBytesMax` hides an item, `consume` reports a `problem` and tries it again after a backoff of up
 *   to a minute. `peek`, `poll` and `take` fail only if there is no other item.
 */
export interface ConsumeOptions<T = unknown> {
  /** Aborting it ends `consume`: no further item is begun. */
  readonly signal?: AbortSignal | undefined;
  /**
   * The grace period: how long running handlers may go on once `consume` is to end, in milliseconds. After that their
   * `context.signal` is aborted, and they get one more second to end. Their items then go back to the queue, whether they
   * return or throw. That uses up no attempt, and `consume` resolves. Default: no limit.
   */
  readonly graceMs?: number | undefined;
  /**
   * How many items are handled at a time, a positive integer. With the default of 1 the items are handled in order. A
   * function can change the number while `consume` runs. It is called before each item, and each second while all slots
   * are taken. With 0 no item is started.
   */
  readonly concurrency?: number | (() => number) | undefined;
  /**
   * After so many failed attempts the decision is `fail` where it would have been `retry`. A positive integer. Default:
   * no bound.
   */
  readonly attemptsMax?: number | undefined;
  /**
   * After so many crashes an item becomes a dead letter. A crash is a run whose consumer never reported its end, as
   * when the process was killed, or one that blocked the event loop until its lock was lost. After a crash, the last
   * run that this limit allows runs alone in its consumer, so that no item is blamed for another's crash. An integer
   * from 1 to 100, or `Infinity`. Default 5.
   */
  readonly crashesMax?: number | undefined;
  /**
   * The time limit of a handler in milliseconds, or a function that gives it for each item. After that,
   * `context.signal` is aborted and the attempt has failed with `TIMEOUT`. The consumer does not wait for a handler
   * that ignores the signal. Default: no limit.
   */
  readonly jobTimeoutMs?: number | ((item: T) => number | undefined) | undefined;
  /**
   * Decides about an item whose handler has thrown, or that cannot be decoded. An error of this function ends
   * `consume`, unless it is temporary, such as `TIMEOUT`: that is reported as a `problem`, and counts as `retry`.
   * Default: `retry`. It is not called for an interruption. Without this function or a listener of `failed`,
   * each error is shown as a warning of the process.
   */
  readonly onFailure?:
    | ((error: unknown, context: ItemContext) => FailureDecision | Promise<FailureDecision>)
    | undefined;
  /**
   * The backoff after an item's first `retry`, in milliseconds. After `release` or `requeue`, this consumer leaves the
   * item alone for as long. Other items go on meanwhile. Default 1000.
   */
  readonly failurePauseMs?: number | undefined;
  /**
   * The longest backoff between two attempts, in milliseconds. It is stored with the item, and outlasts the consumer.
   * Default 300_000.
   */
  readonly failurePauseMsMax?: number | undefined;
  /** @deprecated Every lease follows this rule. Leave the option out. */
  readonly lossPolicy?: "timeout" | undefined;
}

/** The item that an event is about. */
export type JobEvent = Pick<ItemContext, "path" | "attempt" | "jobId" | "tickMs">;

/**
 * What the consumers of one queue object report. Each `started` is followed by `completed`, `failed` or `interrupted`,
 * unless `consume` fails, or a server refuses to record the failure, which is a `problem`.
 */
export interface QueueEvents extends ProblemEvents {
  /** A run begins. `crashes` earlier runs have not reported their end. */
  started: [event: JobEvent & { readonly crashes: number }];
  /** The handler has succeeded, and the item is deleted. */
  completed: [event: JobEvent & { readonly durationMs: number }];
  /** The handler has thrown or timed out, and the decision has been carried out. */
  failed: [event: JobEvent & { readonly error: unknown; readonly decision: FailureDecision }];
  /** The run has lost its lock, was interrupted by an operator, or ended with `consume`. No attempt is counted. */
  interrupted: [event: JobEvent & { readonly error: unknown }];
  /** The item has moved to `failedPath`, after failures or after crashes. */
  deadLettered: [event: JobEvent & { readonly error: unknown; readonly deadLetterPath: string }];
}

/** How many runs an item's state lists, and so the highest limit of crashes. */
export const RUNS_MAX = 100;

const CONSUME_RULES: OptionRules<ConsumeOptions> = {
  ...SIGNAL_RULES,
  graceMs: rules.either(rules.number(0, TIMER_MS_MAX), INFINITY),
  concurrency: rules.either(POSITIVE_INTEGER, rules.function),
  attemptsMax: rules.either(POSITIVE_INTEGER, INFINITY),
  crashesMax: rules.either(rules.integer(1, RUNS_MAX), INFINITY),
  jobTimeoutMs: rules.either(rules.timeoutMs, rules.function),
  onFailure: rules.function,
  failurePauseMs: rules.number(0),
  failurePauseMsMax: rules.number(0),
  lossPolicy: LOSS_POLICY,
};

/** The options with their defaults. */
export interface ConsumeSettings<T> extends ConsumeOptions<T> {
  readonly concurrency: number | (() => number);
  readonly attemptsMax: number;
  readonly crashesMax: number;
  readonly failurePauseMs: number;
  readonly failurePauseMsMax: number;
}

/** @throws CoordinationError `BAD_ARGUMENTS` */
export function consumeSettings<T>(given: ConsumeOptions<T>): ConsumeSettings<T> {
  checkOptions("consume", given, CONSUME_RULES);
  const { signal, graceMs, jobTimeoutMs, onFailure, concurrency = 1 } = given;
  const { attemptsMax = Number.POSITIVE_INFINITY, crashesMax = 5 } = given;
  const { failurePauseMs = 1000, failurePauseMsMax = 300_000 } = given;
  const limits = { attemptsMax, crashesMax, jobTimeoutMs, failurePauseMs, failurePauseMsMax };
  return { signal, graceMs, concurrency, onFailure, ...limits };
}
