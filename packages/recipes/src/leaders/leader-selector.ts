/** Leadership as a function that runs while the leadership lasts. */

import type { EventEmitter } from "node:events";
import {
  type Client,
  CoordinationError,
  checkArgument,
  checkedEmitter,
  type OptionRules,
  offAbort,
  onAbort,
  rules,
} from "@rookery/client";
import { captureContext, type InContext } from "../support/async-context.ts";
import { awaitCleanUp, NO_TIMEOUT, whileConnected } from "../support/await-clean-up.ts";
import { badArgument, checkRecipe } from "../support/checks.ts";
import { CONTENDER_RULES, type ContenderOptions, contenderOptions } from "../support/contender-options.ts";
import { Place } from "../support/create-sequencer.ts";
import { checkDeadline } from "../support/deadline.ts";
import { type Lease, LeaseLostError } from "../support/lease.ts";
import type { Leftovers } from "../support/leftovers.ts";
import { type Hold, holdOf, lossOf } from "../support/lock-lease.ts";
import { problemsTo } from "../support/notify.ts";
import { hasTemporaryCause, type ProblemEvents, Recovery, retryingLeftovers } from "../support/recovery.ts";
import { runUntilStopped } from "../support/stopping.ts";
import { contend, type Queue } from "../support/ticket.ts";
import { Patience } from "../support/waiter-load-shedding.ts";
import { checkWait, follow, limit, WAIT_RULES, type WaitOptions } from "../support/waiting.ts";
import { type Participant, participants } from "./participants.ts";
import { proclaim } from "./proclaim.ts";
import { ShortTerms } from "./reelection-backoff.ts";

export interface LeaderSelectorOptions extends ContenderOptions {
  /** Whether to queue again, at the end, each time that leadership has ended. Default false. */
  readonly autoRequeue?: boolean | undefined;
}

const SELECTOR_RULES: OptionRules<LeaderSelectorOptions> = { ...CONTENDER_RULES, autoRequeue: rules.boolean };

/**
 * Calls `lead` when it is this participant's turn to lead. Leadership ends when `lead` has returned.
 *
 * ```ts
 * const selector = new LeaderSelector(client, "/leaders/compaction", async (lease) => compact({ signal: lease.signal }), {
 *   id: hostname(),
 *   autoRequeue: true,
 * });
 * await selector.run({ signal });
 * ```
 *
 * - **Fair.** Participants lead in the order in which they queued. With `autoRequeue` they take turns.
 * - **One at a time**, as long as `lead` heeds `lease.signal`: the next participant leads only after `lead` has
 *   returned or the session has ended. The signal is aborted by a lost {@link Lease}, `interrupt` and `close`.
 * - **After a loss**, `lead` should return or throw. With `autoRequeue` the selector queues again, whatever `lead`
 *   threw.
 * - **Terms that end at once**, within 50 ms, are followed by a backoff of up to a second from the second one in a row.
 * - **A server refuses a request**, as with a full disk: the selector reports a `problem`, and queues again after a
 *   backoff. With `autoRequeue` it also does so if `lead` throws an error that passes by itself, or one with such a
 *   `cause`: those of `isTransient`, such as `TIMEOUT`, and `SYSTEM_ERROR`, `NOT_READ_ONLY` or `QUOTA_EXCEEDED`.
 *
 * Layout: that of a {@link Mutex} with the id as data, as in Curator's LeaderSelector.
 */
export class LeaderSelector implements AsyncDisposable {
  readonly path: string;
  readonly id: string;
  readonly events: EventEmitter<ProblemEvents> = checkedEmitter<ProblemEvents>("A LeaderSelector", { problem: true });
  private readonly client: Client;
  private readonly lead: (lease: Lease) => Promise<void>;
  private readonly autoRequeue: boolean;
  private readonly queue: Queue;
  private readonly leftovers: Leftovers;
  private readonly report: (error: Error) => void;
  private readonly closing = new AbortController();
  private readonly terms = new ShortTerms();
  private hold: Hold | undefined;
  private inCaller: InContext | undefined;
  private running: Promise<void> | undefined;

  constructor(
    client: Client,
    path: string,
    lead: (lease: Lease) => Promise<void>,
    options: LeaderSelectorOptions = {},
  ) {
    checkRecipe("LeaderSelector", client, path, options, SELECTOR_RULES);
    checkArgument("lead", lead, { ...rules.function, must: "a function that takes a lease" });
    this.client = client;
    this.path = path;
    this.lead = lead;
    const { autoRequeue = false } = options;
    this.autoRequeue = autoRequeue;
    const { id, acl } = contenderOptions(options);
    this.id = id;
    this.report = problemsTo(this.events, `the selector ${path} tries again`);
    this.leftovers = retryingLeftovers(client, this.report, this.closing.signal);
    this.queue = { client, path, name: "lock-", id, acl, leftovers: this.leftovers };
  }

  /** Whether this participant leads at the moment. */
  get isLeader(): boolean {
    return this.lease !== undefined;
  }

  /** Undefined while this participant does not lead. */
  get lease(): Lease | undefined {
    return this.hold?.signal.aborted === false ? this.hold : undefined;
  }

  /**
   * Queues, leads, and resolves when `lead` has returned; with `autoRequeue`, when the selector has been closed. May be
   * called again after that. `timeoutMs` and `signal` limit the whole call. If they end it while `lead` runs, the lease
   * is aborted, and the call waits for `lead` to return. With `autoRequeue`, it resolves after an abort of `signal`.
   * Without, it fails with `ABORTED` even if `lead` returns, since `lead` may have been cut short.
   *
   * @throws What `lead` throws, though with `autoRequeue` only a lasting error while its lease was good.
   *   Without `autoRequeue`, {@link LeaseLostError} if `lead` returns after its lease was lost.
   *   CoordinationError `TIMEOUT`, `ABORTED`; `CLOSED` if the selector or the client is closed before it led; `NO_AUTH`
   *   … if its first attempt to queue is refused; `BAD_ARGUMENTS` if the selector runs already.
   */
  run(options: WaitOptions = {}): Promise<void> {
    if (this.running !== undefined)
      return Promise.reject(badArgument(`${this.path}: the selector is already running.`));
    if (this.closing.signal.aborted) return Promise.reject(this.closedError());
    // With `autoRequeue` a timeout is the planned end of the run, and says nothing about the load.
    const patience = this.autoRequeue ? undefined : new Patience();
    // For `retry`, the writes of `lead` must count whatever error ends this call.
    this.inCaller = captureContext();
    const campaign = (signal: AbortSignal) => this.campaign(signal, patience);
    const limited = limit(`running for ${this.path}`, options, campaign, WAIT_RULES, patience);
    const running = (this.autoRequeue ? runUntilStopped(options?.signal, limited) : limited).finally(() => {
      this.running = undefined;
      this.inCaller = undefined;
    });
    this.running = running;
    return running;
  }

  /**
   * Aborts the lease of a `lead` that is running. Leadership ends when `lead` has returned. Returns false if this
   * participant does not lead.
   */
  interrupt(): boolean {
    if (!this.isLeader) return false;
    this.hold?.end(new CoordinationError("ABORTED", `${this.path} was interrupted`, { path: this.path }));
    return true;
  }

  /**
   * Publishes a value while this participant leads. It replaces the `id` that {@link observeLeader}, `leader` and
   * Curator show, until the participant queues again. Of several calls the last one wins.
   *
   * @throws CoordinationError `BAD_ARGUMENTS` if this participant does not lead; the reason of the lease's signal if it
   *   is deposed meanwhile; `TIMEOUT`, `ABORTED` …
   */
  proclaim(value: string, options: WaitOptions = {}): Promise<void> {
    return proclaim(this.client, this.path, this.lease, value, options);
  }

  /** All participants in order; the first one leads. */
  participants(options: WaitOptions = {}): Promise<readonly Participant[]> {
    return participants(this.client, this.path, options);
  }

  /** The leader, as the servers see it. */
  async leader(options: WaitOptions = {}): Promise<Participant | undefined> {
    return (await this.participants(options))[0];
  }

  /**
   * Interrupts `lead` and leaves the election. Resolves when `lead` has returned and the znode is gone, for which it
   * waits at most 3 seconds if the servers do not answer. `lead` itself must not wait for this.
   */
  async close(options: WaitOptions = {}): Promise<void> {
    checkWait("close", options);
    this.closing.abort(this.closedError());
    // The caller of `run` is notified of its failure.
    const ended = (this.running ?? Promise.resolve()).catch(() => {});
    const gone = ended.then(() => this.leftovers.allRemoved());
    await awaitCleanUp(this.client, `closing ${this.path}`, options, gone, ended);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private async campaign(signal: AbortSignal, patience: Patience | undefined): Promise<void> {
    const ended = new AbortController();
    const unfollow = follow(ended, [signal, this.closing.signal]);
    const recovery = new Recovery(this.client, this.report);
    try {
      for (;;) {
        if (!(await this.takeTurn(recovery, ended.signal, new Place(patience)))) continue;
        if (!this.autoRequeue || ended.signal.aborted) break;
        await this.terms.backOff(ended.signal);
      }
    } catch (error) {
      if (!this.autoRequeue || !this.closing.signal.aborted || error !== ended.signal.reason) throw error;
    } finally {
      unfollow();
    }
    signal.throwIfAborted();
  }

  /** Queues and leads once. Returns false if `lead` could not begin, or has met a refusal. */
  private async takeTurn(recovery: Recovery, signal: AbortSignal, place: Place): Promise<boolean> {
    let hold: Hold | undefined;
    const stays = async () => {
      recovery.onStarted();
      return true;
    };
    try {
      hold = (await contend(this.queue, signal, holdOf, stays, place)) as Hold;
      recovery.onStarted();
      const hasLed = await this.leadWith(hold, signal);
      recovery.onSuccess();
      return hasLed;
    } catch (error) {
      // mutation: selector-transient
      if (hold !== undefined && !(this.autoRequeue && hasTemporaryCause(error))) throw error;
      await recovery.after(error, signal, hold === undefined ? "request" : "callback");
      return false;
    }
  }

  /** Returns false if the lease was lost before `lead` could begin. */
  private async leadWith(hold: Hold, signal: AbortSignal): Promise<boolean> {
    const end = () => hold.end(signal.reason);
    if (signal.aborted) end();
    else onAbort(signal, end);
    this.hold = hold;
    try {
      checkDeadline(signal);
      if (hold.signal.aborted) return false;
      await this.terms.measure(() => (this.inCaller as InContext)(() => this.lead(hold)));
    } catch (error) {
      if (!(this.autoRequeue && hold.signal.aborted)) throw error;
    } finally {
      offAbort(signal, end);
      this.hold = undefined;
      this.leftovers.remove(() => hold.release(NO_TIMEOUT));
      // A refused release is retried in the background, so the selector can queue again.
      await whileConnected(this.client, hold.release(), signal).catch(
        (error) => this.autoRequeue || Promise.reject(error),
      );
    }
    const loss = lossOf(hold);
    // The selector's own signal ends the lease, but keeps the znode until `lead` has returned.
    if (!this.autoRequeue && loss !== undefined && loss !== signal.reason)
      throw new LeaseLostError(this.path, undefined, loss);
    return true;
  }

  private closedError(): CoordinationError {
    return new CoordinationError("CLOSED", `${this.path}: the selector is closed`, { path: this.path });
  }
}
