/**
 * Consumes a queue under locks, so that no item is lost when the process that handles it dies. This file decides which
 * item starts when.
 */

import { CoordinationError, checkArgument, offAbort, onAbort, rules, type SessionState } from "@rookery/client";
import { Bell } from "../support/auto-reset-event.ts";
import { awaitCleanUp } from "../support/await-clean-up.ts";
import { hasEnded } from "../support/calls.ts";
import { problemsTo } from "../support/notify.ts";
import { backoffMs, Recovery } from "../support/recovery.ts";
import { SessionTrust } from "../support/session-trust.ts";
import { abortable } from "../support/waiting.ts";
import { type Refusal, Run } from "./attempt-transactions.ts";
import { type ConsumeOptions, type ConsumeSettings, consumeSettings, type Handler } from "./consume-options.ts";
import { Cooldowns } from "./cooldowns.ts";
import { Job, SESSION_ENDS, type Worker } from "./job-runner.ts";
import { LiveBacklog } from "./live-backlog.ts";
import { isItemError, type QueueHost } from "./queue-context.ts";

/** How often a `concurrency` function is called while all slots are taken, in milliseconds. */
const CONCURRENCY_POLL_MS = 1000;
/**
 * An item that was found locked, although no watch event reported that, is tried again after this many milliseconds.
 */
const LOCKED_PAUSE_MS = 100;
/** The longest pause of an item that is skipped, in milliseconds. */
const SKIP_MS_MAX = 60_000;
/**
 * An item runs again at once after up to this many lost locks. Beyond that it may be causing them, and gets a pause
 * that doubles.
 */
const LOSSES_BEFORE_PAUSE = 2;
const LOSS_PAUSE_MS = 50;

export class Consumer<T> implements Worker<T> {
  readonly host: QueueHost<T>;
  readonly handler: Handler<T>;
  readonly settings: ConsumeSettings<T>;
  private readonly stopping = new AbortController();
  /** Aborted when no further item may be begun. */
  readonly stop: AbortSignal = this.stopping.signal;
  readonly cooldowns = new Cooldowns();
  private readonly backlog: LiveBacklog;
  private readonly report: (error: Error) => void;
  private failure: { readonly error: unknown } | undefined;
  /** The items in progress, by name, until their clean-up is done. Each takes one of the `concurrency` slots. */
  private readonly running = new Map<string, Promise<unknown>>();
  /** The same items, until their handlers have ended. */
  private readonly handling = new Map<Job<T>, Promise<unknown>>();
  /** The item that runs alone, since one more crash makes it a dead letter. */
  private suspect: string | undefined;
  /** Rings when a slot may have become free. */
  private readonly freed = new Bell();

  constructor(host: QueueHost<T>, handler: Handler<T>, options: ConsumeOptions<T>) {
    checkArgument("handler", handler, rules.function);
    this.host = host;
    this.handler = handler;
    this.settings = consumeSettings(options);
    this.backlog = new LiveBacklog(host);
    this.report = problemsTo(host.events, `consuming ${host.path} tries again`);
  }

  /** @param background - Runs as long as the consumer does. Its error ends the consumer. */
  async run(background?: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const { client, path } = this.host;
    const { signal } = this.settings;
    if (signal?.aborted === true) return;
    const stop = () => this.stopping.abort();
    if (signal !== undefined) onAbort(signal, stop);
    const onState = (state: SessionState) => {
      for (const job of this.handling.keys()) job.onState(state);
    };
    const onError = (error: unknown) => {
      if (!this.stop.aborted) this.fail(error);
    };
    client.events.on("state", onState);
    let grace: NodeJS.Timeout | undefined;
    onAbort(this.stop, () => {
      grace = this.beginGrace();
    });
    try {
      await Promise.all([this.dispatch().catch(onError), background?.(this.stop).catch(onError)]);
      this.backlog.close();
      const handled = Promise.all(this.handling.values());
      const settled = Promise.all(this.running.values());
      await awaitCleanUp(client, `consuming ${path}`, undefined, settled, handled);
    } finally {
      clearTimeout(grace);
      client.events.off("state", onState);
      if (signal !== undefined) offAbort(signal, stop);
    }
    if (this.failure !== undefined) throw this.failure.error;
  }

  onFailed(name: string): void {
    this.backlog.items.moveBack(name);
  }

  onLockLost(name: string): void {
    const excess = this.backlog.items.countLoss(name) - LOSSES_BEFORE_PAUSE;
    if (excess <= 0) return;
    this.backlog.items.moveBack(name);
    const pauseMs = Math.min(LOSS_PAUSE_MS * 2 ** Math.min(excess, 30), this.settings.failurePauseMsMax);
    this.pause(name, Date.now() + pauseMs);
  }

  pause(name: string, endMs: number): void {
    this.backlog.items.pause(name, endMs);
  }

  fail(error: unknown): void {
    this.failure ??= { error };
    this.stopping.abort();
  }

  retryRefused<R>(step: () => Promise<R>, when?: (error: unknown) => boolean): Promise<R> {
    // The retries continue after the consumer has stopped, since the session may outlive it.
    return new Recovery(this.host.client, this.report, { isStarted: true }).run(undefined, step, when);
  }

  private beginGrace(): NodeJS.Timeout | undefined {
    const { graceMs = Number.POSITIVE_INFINITY } = this.settings;
    // mutation: job-grace
    if (graceMs === Number.POSITIVE_INFINITY) return undefined;
    return setTimeout(() => {
      for (const job of this.handling.keys()) job.interrupt(`the grace period of ${graceMs} ms is over`);
    }, graceMs);
  }

  /** Reports an error of an item, and leaves that item alone for a backoff, so that the others go on. */
  private skip(name: string, error: unknown): void {
    const { client, events, path } = this.host;
    if (hasEnded(client, error)) throw error;
    problemsTo(events, `${path}/${name} is skipped`)(error as Error);
    this.pause(name, Date.now() + backoffMs(this.backlog.items.countRefusal(name), SKIP_MS_MAX));
  }

  private async dispatch(): Promise<void> {
    const { backlog, running, stop } = this;
    const recovery = new Recovery(this.host.client, this.report);
    await recovery.run(stop, () => backlog.open(stop));
    while (!stop.aborted) {
      if (this.suspect !== undefined || running.size >= this.slots()) await this.slotFree();
      else
        await this.beginNext().then(
          () => recovery.onSuccess(),
          (error) => recovery.after(error, stop),
        );
    }
  }

  private async beginNext(): Promise<void> {
    const name = await this.backlog.next((each) => this.running.has(each), this.stop);
    if (name === undefined) return;
    try {
      await this.begin(new Run(this.host, name, this.backlog.flag.version));
    } catch (error) {
      if (!isItemError(this.host, name, error)) throw error;
      this.skip(name, error);
    }
  }

  private async begin(run: Run): Promise<void> {
    const { name } = run;
    const isSuspect = (crashes: number) => crashes > 0 && crashes === this.settings.crashesMax - 1;
    const accepts = (crashes: number) => !isSuspect(crashes) || this.running.size === 0;
    const onLocked = SessionTrust.of(this.host.client).beforeWrite();
    const beginning = run.begin(this.backlog.hasState(name), accepts, this.stop);
    let refusal: Refusal | undefined;
    try {
      refusal = await abortable(beginning, this.stop);
      this.stop.throwIfAborted();
    } catch (error) {
      // The request that takes the lock may be in flight.
      const mayBeLocked = beginning.then(
        (refused) => refused === undefined,
        () => run.isInDoubt,
      );
      this.track(
        name,
        mayBeLocked.then((is) => (is ? this.retryRefused(() => run.release()) : undefined)),
      );
      throw error;
    }
    if (refusal !== undefined) return this.onRefusal(name, refusal);
    onLocked();
    // mutation: job-alone
    if (isSuspect(run.crashes)) this.suspect = name;
    const job = new Job(this, run);
    const handled = job.handle();
    this.handling.set(job, handled);
    const settled = handled.then((end) => {
      this.handling.delete(job);
      return end();
    });
    this.track(
      name,
      settled.catch((error) => this.skip(name, error)),
    );
  }

  private async onRefusal(name: string, refusal: Refusal): Promise<void> {
    const { backlog } = this;
    if (refusal.reason === "gone") backlog.items.delete(name);
    else if (refusal.reason === "queue-changed") backlog.invalidateFlag();
    else if (refusal.reason === "backoff") backlog.items.postpone(name, refusal.notBeforeMs);
    else if (backlog.isLocked(name)) return;
    else if (refusal.reason === "locked") backlog.items.postpone(name, Date.now() + LOCKED_PAUSE_MS);
    else if (this.running.size > 0) await this.slotFree();
  }

  private slots(): number {
    const { concurrency } = this.settings;
    if (typeof concurrency !== "function") return concurrency;
    const slots = concurrency();
    checkArgument("The result of concurrency", slots, rules.integer(0));
    return slots;
  }

  /** Resolves when an item is finished, or when a `concurrency` function is due to be called again. */
  private slotFree(): Promise<void> {
    const { client, path } = this.host;
    // Without a free slot the consumer makes no call, so nothing else would notice that the client has ended.
    if (client.state === "closed" || client.state === "auth-failed")
      throw new CoordinationError(
        SESSION_ENDS.get(client.state) ?? "CLOSED",
        `consuming ${path}: the client has ended`,
      );
    // `Promise.race` over the running items would leak a reaction on a slow item for each item that overtakes it.
    this.freed.reset();
    return this.freed.wait(
      this.stop,
      typeof this.settings.concurrency === "function" ? CONCURRENCY_POLL_MS : undefined,
    );
  }

  /** Occupies one of the `concurrency` slots until `work` has ended. */
  private track(name: string, work: Promise<void>): void {
    const free = () => {
      this.running.delete(name);
      if (this.suspect === name) this.suspect = undefined;
      this.freed.ring();
      this.backlog.bell.ring();
    };
    this.running.set(name, work.catch((error) => this.fail(error)).then(free));
  }
}
