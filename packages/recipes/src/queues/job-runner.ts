/**
 * Gives a locked item to the handler, and decides what becomes of it. A run ends as a success, a failure or an
 * interruption.
 */

import {
  CoordinationError,
  type CoordinationErrorCode,
  checkArgument,
  isCoordinationError,
  ownBytes,
  rules,
  type SessionState,
  type WatchEvent,
} from "@rookery/client";
import { detached } from "../support/async-context.ts";
import { expectedCodes, ifExists, isInterruption, isOutage, retryTransient, unwatchAfter } from "../support/calls.ts";
import { badArgument } from "../support/checks.ts";
import { describeError, withCauses } from "../support/describe-error.ts";
import { notify, problemsTo, warn } from "../support/notify.ts";
import { deleteGuaranteed } from "../support/protected-create.ts";
import { hasTemporaryCause } from "../support/recovery.ts";
import { DISTRUST_TEXTS, type Distrust, SessionTrust } from "../support/session-trust.ts";
import { jobs } from "../support/tracing.ts";
import type { Run } from "./attempt-transactions.ts";
import type { ConsumeSettings, FailureDecision, Handler, ItemContext, JobEvent } from "./consume-options.ts";
import type { Cooldowns } from "./cooldowns.ts";
import { failedName, REASON, reasonOf } from "./dead-letter-format.ts";
import { StallDetector } from "./event-loop-stall-detector.ts";
import { prefixOf } from "./layout.ts";
import { isItemError, type QueueHost, type Write } from "./queue-context.ts";
import { type Revocation, revocationOf } from "./run-label.ts";

/** What a job needs of its consumer. */
export interface Worker<T> {
  readonly host: QueueHost<T>;
  readonly handler: Handler<T>;
  readonly settings: ConsumeSettings<T>;
  /** Aborted when the consumer ends. */
  readonly stop: AbortSignal;
  /** The pauses of the items that were requeued. */
  readonly cooldowns: Cooldowns;
  /** Ends the consumer, for an error of the program. */
  fail(error: unknown): void;
  /** Repeats a step of a run while a server refuses it with an error that `when` accepts. Default: any. */
  retryRefused<R>(step: () => Promise<R>, when?: (error: unknown) => boolean): Promise<R>;
  onFailed(name: string): void;
  onLockLost(name: string): void;
  /** Keeps this consumer from starting the item before `endMs`. */
  pause(name: string, endMs: number): void;
}

/** An item as it was read. */
interface Item {
  readonly data: Buffer;
  /** How often the znode was written: once for each attempt that failed. */
  readonly version: number;
}

/** The server-side work that remains after the program's handler has ended. */
type FinishStep = () => Promise<void>;

/** The session states that end every lock. */
export const SESSION_ENDS: ReadonlyMap<SessionState, CoordinationErrorCode> = new Map([
  ["expired", "SESSION_EXPIRED"],
  ["auth-failed", "AUTH_FAILED"],
  ["closed", "CLOSED"],
] as const);

/**
 * How long an interrupted handler is awaited, in milliseconds. One that heeds its signal overlaps with no other run.
 */
const UNWIND_MS = 1000;

export class Job<T> {
  private readonly worker: Worker<T>;
  private readonly host: QueueHost<T>;
  private readonly run: Run;
  /** The handler's signal. */
  private readonly abort = new AbortController();
  private timeout: CoordinationError | undefined;
  /** Set when the run is to end although its lock is intact. */
  private interruption: CoordinationError | undefined;
  private revocation: Revocation | undefined;
  private unwinding: NodeJS.Timeout | undefined;
  /** Ends the wait for the handler or for `onFailure`. */
  private giveUp: ((reason: unknown) => void) | undefined;
  private isHandling = true;
  /** Whether the handler has read its signal. Otherwise it cannot have returned because of it. */
  private hasTakenSignal = false;
  private wasDisconnected = false;
  /** The last call that has set a watch on the lock. */
  private watching: Promise<unknown> = Promise.resolve();

  constructor(worker: Worker<T>, run: Run) {
    this.worker = worker;
    this.host = worker.host;
    this.run = run;
  }

  /** Resolves when the handler and `onFailure` have ended. */
  async handle(): Promise<FinishStep> {
    const { run } = this;
    const { client } = this.host;
    const trust = SessionTrust.of(client);
    let unwatchTrust: (() => void) | undefined;
    let ending: FinishStep;
    try {
      this.onState(run.session === client.sessionId ? client.state : "expired");
      trust.renew();
      const [item] = await Promise.all([this.read(), this.watchLock(this.worker.stop)]);
      const onDistrust = (why: Distrust) => this.lose(why, DISTRUST_TEXTS[why]);
      if (trust.isFresh) {
        // mutation: job-watches-trust
        unwatchTrust = trust.watch(onDistrust);
      } else {
        this.lose("CONNECTION_LOSS", "the session is not confirmed");
      }
      const cooldownEndMs = item && this.worker.cooldowns.endOf(item.data, Date.now());
      if (item === undefined || this.abort.signal.aborted) ending = () => run.release();
      else if (cooldownEndMs !== undefined) ending = () => this.putBack(cooldownEndMs);
      else if (run.crashes >= this.worker.settings.crashesMax)
        ending = () => this.worker.retryRefused(() => this.giveUpOnCrashes(item), isOutage);
      else ending = await this.attempt(item);
    } catch (error) {
      // If the consumer stopped before the item could be read, the item is no longer needed.
      const isStop = this.worker.stop.aborted && isCoordinationError(error, "ABORTED");
      ending = () => (isStop || error === this.worker.stop.reason ? run.release() : Promise.reject(error));
    }
    this.isHandling = false;
    clearTimeout(this.unwinding);
    unwatchTrust?.();
    return async () => {
      try {
        await ending();
      } catch (error) {
        // The session may outlive this consumer, and the item must not stay locked for so long.
        await this.worker.retryRefused(() => run.release());
        throw error;
      } finally {
        unwatchAfter(this.watching, client, run.lockPath, this.onLockEvent);
      }
    };
  }

  onState(state: SessionState): void {
    if (state === "connected") return;
    this.wasDisconnected = true;
    this.run.invalidateView();
    const ended = SESSION_ENDS.get(state);
    if (ended !== undefined) this.lose(ended, state);
  }

  /** Aborts the handler's signal, and ends the run soon even if the handler ignores that. */
  interrupt(why: string): void {
    if (!this.isHandling || this.interruption !== undefined) return;
    const path = this.run.itemPath;
    this.interruption = new CoordinationError("ABORTED", `${path} was interrupted: ${why}`, { path });
    this.unwinding = setTimeout(() => this.giveUp?.(this.interruption), UNWIND_MS);
    this.abort.abort(this.interruption);
  }

  private async attempt(item: Item): Promise<FinishStep> {
    const { host, run } = this;
    const event = this.eventOf(item);
    const takeSignal = () => {
      this.hasTakenSignal = true;
      return this.abort.signal;
    };
    const context = contextOf(event, takeSignal, run);
    const startedAt = performance.now();
    notify(host.events, "started", { ...event, crashes: run.crashes });
    // The client pings a silent server after a third of the session timeout, and drops the connection after another
    // third.
    const stalls = new StallDetector(host.client.sessionTimeoutMs / 3);
    try {
      const { path, attempt, jobId } = event;
      await jobs.trace(host.client, { queue: host.path, path, attempt, jobId }, async () => {
        // The handler may change what it gets, and a failed item is written back.
        for (const payload of host.layout.unframe(ownBytes(item.data)))
          await this.call(host.codec.decode(payload), context);
      });
    } catch (error) {
      SessionTrust.of(host.client).checkClock();
      // mutation: job-interruption
      if (!this.isInterruption(error)) return this.decide(item, error, context);
      const isCrash = this.abort.signal.aborted && this.abort.signal.reason !== this.interruption && stalls.stop();
      const end = (): Promise<unknown> =>
        this.revocation === "remove" ? run.remove() : isCrash ? run.abandon() : run.release();
      return async () => {
        await this.worker.retryRefused(end);
        this.worker.onLockLost(run.name);
        notify(host.events, "interrupted", { ...event, error });
      };
    } finally {
      stalls.stop();
    }
    const durationMs = performance.now() - startedAt;
    return async () => {
      // The job keeps its lock and its slot meanwhile. Otherwise finished jobs would run again and again.
      const isRemoved = await this.worker.retryRefused(
        () => run.remove(),
        (error) => !isItemError(host, run.name, error),
      );
      if (isRemoved) notify(host.events, "completed", { ...event, durationMs });
      else
        notify(host.events, "interrupted", { ...event, error: this.lossOf("NO_NODE", "another consumer took over") });
    };
  }

  /** Calls the handler, and waits until it ends or times out. */
  private async call(value: T, context: ItemContext): Promise<void> {
    const { handler, settings } = this.worker;
    if (this.interruption !== undefined) throw this.interruption;
    const ms = typeof settings.jobTimeoutMs === "function" ? settings.jobTimeoutMs(value) : settings.jobTimeoutMs;
    let timer: NodeJS.Timeout | undefined;
    if (ms !== undefined) checkArgument("The result of jobTimeoutMs", ms, rules.timeoutMs);
    try {
      await new Promise((resolve, reject) => {
        const onTime = () => {
          const { path } = context;
          this.timeout = new CoordinationError("TIMEOUT", `${path}: the job took longer than ${ms} ms`, { path });
          reject(this.timeout);
          this.abort.abort(this.timeout);
        };
        this.giveUp = reject;
        if (ms !== undefined) timer = setTimeout(onTime, ms);
        Promise.resolve(handler(value, context)).then(resolve, reject);
      });
    } finally {
      clearTimeout(timer);
    }
    // A handler that returns because of its signal has not done the job.
    if (this.interruption !== undefined) throw this.interruption;
    if (this.hasTakenSignal) this.abort.signal.throwIfAborted();
  }

  /**
   * Libraries wrap the reason of an abort in errors of their own. So after a lost lock, any error counts as its
   * consequence.
   */
  private isInterruption(error: unknown): boolean {
    if (this.timeout !== undefined) return false;
    const { signal } = this.worker.settings;
    if (this.abort.signal.aborted) return true;
    const isStop = (cause: unknown) => signal?.aborted === true && cause === signal.reason;
    // The lock outlasts a broken connection, but the handler's own calls do not.
    const isBreak = (cause: unknown) => this.wasDisconnected && isInterruption(cause);
    return withCauses(error).some((cause) => isStop(cause) || isBreak(cause));
  }

  // ── Failures ───────────────────────────────────────────────────────────────────────────────────────────────

  private async decide(item: Item, error: unknown, context: ItemContext): Promise<FinishStep> {
    const { host, settings } = this.worker;
    const { onFailure, attemptsMax } = settings;
    let wanted: FailureDecision;
    try {
      const deciding = new Promise<FailureDecision | undefined>((resolve, reject) => {
        this.giveUp = () => resolve("retry");
        Promise.resolve(onFailure?.(error, context)).then(resolve, reject);
      });
      wanted = checkDecision((await deciding) ?? "retry");
    } catch (thrown) {
      const isInterrupted = this.interruption !== undefined && withCauses(thrown).includes(this.interruption);
      if (!hasTemporaryCause(thrown) && !isInterrupted) {
        this.worker.fail(thrown);
        return () => this.run.release();
      }
      problemsTo(host.events, `${context.path}: onFailure has failed, so the job is retried`)(thrown as Error);
      wanted = "retry";
    }
    const decision = wanted === "retry" && context.attempt >= attemptsMax ? "fail" : wanted;
    if (onFailure === undefined && host.events.listenerCount("failed") === 0)
      warn(`${context.path}: attempt ${context.attempt} failed`, error);
    return async () => {
      this.worker.onFailed(this.run.name);
      await this.worker.retryRefused(() => this.carryOut(decision, item, error), isOutage);
      notify(host.events, "failed", { ...this.eventOf(item), error, decision });
    };
  }

  private carryOut(decision: FailureDecision, item: Item, error: unknown): Promise<unknown> {
    const { run } = this;
    const { path, acl } = this.host;
    const pauseEndMs = Date.now() + this.worker.settings.failurePauseMs;
    switch (decision) {
      case "retry":
        return this.retry(item, error);
      case "fail":
        return this.deadLetter(item, error, item.version + 1);
      case "release":
        return this.putBack(pauseEndMs);
      case "delete":
        return run.remove();
      case "requeue":
        this.worker.cooldowns.begin(item.data, pauseEndMs);
        return run.remove((all) => all.create(`${path}/${prefixOf(run.name)}`, item.data, { sequential: true, acl }), {
          isRequeue: true,
        });
    }
  }

  /** Leaves the item to other consumers at once, and to this one later. */
  private async putBack(notBeforeMs: number): Promise<void> {
    await this.run.release();
    this.worker.pause(this.run.name, notBeforeMs);
  }

  /** Counts the attempt, and stores the error and the end of the backoff. */
  private async retry({ data, version }: Item, failure: unknown): Promise<void> {
    const { attemptsMax, failurePauseMs, failurePauseMsMax } = this.worker.settings;
    await retryTransient(this.worker.host.client, undefined, async () => {
      try {
        await this.host.client.set(this.run.itemPath, data, { version, expectedCodes });
      } catch (error) {
        // A consumer needs no right to write, unless it relies on the count.
        if (isCoordinationError(error, "NO_AUTH") && attemptsMax === Number.POSITIVE_INFINITY) return;
        // An earlier try was applied, or somebody took the item in spite of the lock.
        if (!isCoordinationError(error, "BAD_VERSION", "NO_NODE")) throw error;
      }
    });
    const ms = Math.min(failurePauseMs * 2 ** Math.min(version, 30), failurePauseMsMax);
    await this.run.release(Math.min(Math.ceil(Date.now() + ms), Number.MAX_SAFE_INTEGER), describeError(failure));
  }

  private async giveUpOnCrashes(item: Item): Promise<void> {
    const { crashes, itemPath } = this.run;
    const error = new Error(`${crashes} workers crashed or lost their sessions while they ran this job`);
    error.stack = "";
    if (this.host.events.listenerCount("deadLettered") === 0) warn(`${itemPath} is a dead letter`, error);
    await this.deadLetter(item, error, item.version);
  }

  private async deadLetter(item: Item, error: unknown, attempts: number): Promise<void> {
    const { run } = this;
    const { client, failedPath, acl, events } = this.host;
    const path = `${failedPath}/${failedName(run.name, run.token)}`;
    const withItem: Write = (all) => all.create(path, item.data, { acl });
    const withReason: Write = (all) => all.create(`${path}/${REASON}`, reasonOf(error, attempts, run.crashes), { acl });
    await retryTransient(client, undefined, () => client.ensurePath(failedPath, { acl }));
    let isMoved: boolean;
    try {
      isMoved = await orIfTooLarge(
        run.remove((all) => withReason(withItem(all))),
        async () => {
          // The item is copied first. A crash in between leaves it in both places, never in neither.
          await retryTransient(client, undefined, () => withItem(client.transaction()).commit()).catch((failure) => {
            if (!isCoordinationError(failure, "NODE_EXISTS")) throw failure;
          });
          const isRemoved = await run.remove(withReason);
          if (!isRemoved) await deleteGuaranteed(client, path);
          return isRemoved;
        },
      );
    } catch (failure) {
      if (!isCoordinationError(failure, "REQUEST_TOO_LARGE")) throw failure;
      warn(`${run.itemPath} stays in its queue, since it does not fit into one request`, failure);
      return this.retry(item, error);
    }
    if (isMoved) notify(events, "deadLettered", { ...this.eventOf(item), error, deadLetterPath: path });
  }

  // ── The item and its lock ──────────────────────────────────────────────────────────────────────────────────

  private async read(): Promise<Item | undefined> {
    const signal = this.worker.stop;
    const found = await retryTransient(this.worker.host.client, signal, () =>
      ifExists(this.host.client.get(this.run.itemPath, { signal, expectedCodes })),
    );
    return found && { data: found.data, version: found.stat.version };
  }

  /** Watches the lock, and makes sure that it is still this run's. */
  private async watchLock(signal: AbortSignal | undefined): Promise<void> {
    const { lockPath, token } = this.run;
    const readLock = () => this.host.client.exists(lockPath, { watch: this.onLockEvent, signal });
    const reading = retryTransient(this.worker.host.client, signal, readLock);
    this.watching = reading;
    const lock = await reading;
    if (lock?.czxid !== token) this.lose("NO_NODE", "it was deleted");
    else if (lock.version !== 0) await this.obeyRevocation(signal);
  }

  private async obeyRevocation(signal: AbortSignal | undefined): Promise<void> {
    const { client } = this.host;
    const { lockPath, id } = this.run;
    const read = () => ifExists(client.get(lockPath, { signal, expectedCodes }));
    const found = await retryTransient(client, signal, read);
    const revocation = found && revocationOf(found.data, id);
    // mutation: job-revocation
    if (revocation === undefined) return;
    this.revocation = revocation;
    this.interrupt(`an operator has asked to ${revocation} it`);
  }

  private readonly onLockEvent = (event: WatchEvent): void => {
    if (!this.isHandling) return;
    if (event.type === "deleted") {
      // mutation: job-lock-deleted
      this.lose("NO_NODE", "it was deleted");
      return;
    }
    // A handler may continue after its consumer was stopped or its signal was aborted, and so does the watch. If the
    // watch fails, the client has ended, which `onState` reports.
    detached(() => this.watchLock(undefined)).catch(() => {});
  };

  private lose(code: CoordinationErrorCode, why: string): void {
    this.run.invalidateView();
    if (this.isHandling) this.abort.abort(this.lossOf(code, why));
  }

  private lossOf(code: CoordinationErrorCode, why: string): CoordinationError {
    const path = this.run.lockPath;
    return new CoordinationError(code, `the lock ${path} cannot be relied on any more: ${why}`, { path });
  }

  private eventOf({ version }: Item): JobEvent {
    const jobId = this.host.layout.jobId?.(this.run.name);
    const tickMs = this.host.layout.tick?.(this.run.name);
    return {
      path: this.run.itemPath,
      attempt: version + 1,
      ...(jobId !== undefined && { jobId }),
      ...(tickMs !== undefined && { tickMs }),
    };
  }
}

function checkDecision(decision: FailureDecision): FailureDecision {
  if (["retry", "fail", "requeue", "release", "delete"].includes(decision)) return decision;
  throw badArgument(
    `onFailure returned ${String(decision)}: it must be retry, fail, requeue, release or delete, or nothing.`,
  );
}

function orIfTooLarge<R>(first: Promise<R>, second: () => Promise<R>): Promise<R> {
  return first.catch((error) => (isCoordinationError(error, "REQUEST_TOO_LARGE") ? second() : Promise.reject(error)));
}

function contextOf(event: JobEvent, takeSignal: () => AbortSignal, { token }: Run): ItemContext {
  const context = {
    ...event,
    get signal() {
      return takeSignal();
    },
    token,
  };
  return Object.defineProperty(context, "toJSON", { value: () => ({ ...event, token: String(token) }) });
}
