/** Leadership that is held until the latch is closed. */

import type { EventEmitter } from "node:events";
import { type Client, CoordinationError, checkOptions, type OptionRules } from "@rookery/client";
import { captureContext, detached, type InContext } from "../support/async-context.ts";
import { awaitCleanUp } from "../support/await-clean-up.ts";
import { badArgument, checkRecipe, SIGNAL_RULES } from "../support/checks.ts";
import { CONTENDER_RULES, type ContenderOptions, contenderOptions, onlyValue } from "../support/contender-options.ts";
import { limitNamingHolder } from "../support/contenders.ts";
import { Place } from "../support/create-sequencer.ts";
import { checkDeadline } from "../support/deadline.ts";
import type { Lease } from "../support/lease.ts";
import type { Leftovers } from "../support/leftovers.ts";
import { backgroundEmitter } from "../support/listeners.ts";
import { type Hold, holdOf } from "../support/lock-lease.ts";
import { problemsTo, throwLater, warn } from "../support/notify.ts";
import { type ProblemEvents, Recovery, retryingLeftovers } from "../support/recovery.ts";
import { failureAtAbort } from "../support/stopping.ts";
import { type Queue, Ticket } from "../support/ticket.ts";
import { Patience } from "../support/waiter-load-shedding.ts";
import { aborted, about, checkWait, follow, limit, WAIT_RULES, type WaitOptions, within } from "../support/waiting.ts";
import { type Participant, participants } from "./participants.ts";
import { proclaim } from "./proclaim.ts";
import { ShortTerms } from "./reelection-backoff.ts";

export type LeaderLatchOptions = ContenderOptions;

export interface LeaderLatchEvents extends ProblemEvents {
  /** This participant leads from now on, for as long as the lease can be relied on. */
  elected: [lease: Lease];
  /** This participant does not lead any more, also after its own `close`. It has the reason of the lease's signal. */
  deposed: [reason: CoordinationError];
  /**
   * This participant has left the election because `start` has failed or the client has ended. `start` or
   * {@link LeaderLatch.changes} throws the same error. Close the latch then.
   */
  failed: [error: unknown];
}

const CLOSE_MODE = onlyValue("notify", "A leader that closes its latch always gets the event deposed");
const LATCH_RULES: OptionRules<LeaderLatchOptions & { closeMode: never }> = {
  ...CONTENDER_RULES,
  closeMode: CLOSE_MODE,
};

/**
 * Takes part in an election from `start` to `close`. The participant that has waited longest leads.
 *
 * ```ts
 * await using latch = new LeaderLatch(client, "/leaders/scheduler", { id: hostname() });
 * await latch.start();
 * for await (const lease of latch.changes()) if (lease !== undefined) schedule({ signal: lease.signal });
 * ```
 *
 * - **Fair.** Participants lead in the order in which they started. The end of a leadership wakes one participant.
 * - **A connection breaks:** leadership goes on while the client reconnects. If that takes too long, it ends before
 *   anybody else can lead. If the session outlives the outage all the same, it begins again with the same token.
 * - **The session expires:** leadership ends, and the latch queues again at the end.
 * - **A server refuses a request**, as with a full disk: the latch reports a `problem`, and queues again after a
 *   backoff.
 * - **Stepping down:** the lease's `release` ends this leadership, and the latch queues again at the end. It backs
 *   off first if its terms keep ending at once, as a {@link LeaderSelector} does.
 *
 * Layout: `<path>/_c_<uuid>-latch-<digits>`, ephemeral, with the id as data, as in Curator's LeaderLatch.
 */
export class LeaderLatch implements AsyncDisposable {
  readonly path: string;
  readonly id: string;
  readonly events: EventEmitter<LeaderLatchEvents> = backgroundEmitter<LeaderLatchEvents>("A LeaderLatch", {
    elected: true,
    deposed: true,
    failed: true,
    problem: true,
  });
  private readonly client: Client;
  private readonly queue: Queue;
  private readonly leftovers: Leftovers;
  private readonly closing = new AbortController();
  private readonly recovery: Recovery;
  private readonly terms = new ShortTerms();
  private place = new Place();
  private hold: Hold | undefined;
  private currentTicket: Ticket | undefined;
  private started: Promise<void> | undefined;
  private running: Promise<void> | undefined;
  /** The listeners of `elected` and `failed` run in the async context of `start`. */
  private inStarterContext: InContext = detached;
  /** The error that ended the latch; undefined if it was closed. */
  private failure: { readonly error: unknown } | undefined;
  /** Aborted at the next change, and then replaced. */
  private change = new AbortController();

  constructor(client: Client, path: string, options: LeaderLatchOptions = {}) {
    checkRecipe("LeaderLatch", client, path, options, LATCH_RULES);
    this.client = client;
    this.path = path;
    const { id, acl } = contenderOptions(options);
    this.id = id;
    const report = problemsTo(this.events, `the latch ${path} tries again`);
    this.recovery = new Recovery(client, report);
    this.leftovers = retryingLeftovers(client, report, this.closing.signal);
    this.queue = { client, path, name: "latch-", id, acl, leftovers: this.leftovers };
  }

  /** Whether this participant leads at the moment. */
  get isLeader(): boolean {
    return this.lease !== undefined;
  }

  /** Undefined while this participant does not lead. */
  get lease(): Lease | undefined {
    const { hold } = this;
    return hold?.signal.aborted === false ? hold : undefined;
  }

  /**
   * Joins the election. Resolves when this participant is in the queue, which waits for servers that take writes.
   * Giving up the call closes the latch.
   *
   * @throws CoordinationError the error that kept it from the queue: `NO_AUTH`, `TIMEOUT` …; `CLOSED` if the latch was
   *   closed.
   */
  async start(options: WaitOptions = {}): Promise<void> {
    checkWait("start", options);
    if (this.closing.signal.aborted) throw this.closedError();
    if (this.started !== undefined) return within(`starting ${this.path}`, options, this.started);
    this.started = this.begin(options);
    return this.started;
  }

  /**
   * Resolves when this participant leads, or at once if it does already.
   *
   * @throws CoordinationError `BAD_ARGUMENTS` before {@link start}; `TIMEOUT`, `ABORTED`; `CLOSED` if the latch or the
   *   client is closed.
   */
  awaitLeadership(options: WaitOptions = {}): Promise<Lease> {
    const patience = new Patience();
    const wait = async (signal: AbortSignal) => {
      for (;;) {
        if (this.currentTicket !== undefined) patience.track(this.currentTicket);
        const { lease } = this;
        if (lease !== undefined) return lease;
        if (this.isOver) throw this.failure?.error ?? this.closedError();
        if (this.started === undefined) throw badArgument(`The latch ${this.path} is not started: start it first.`);
        await this.nextChange(signal);
        checkDeadline(signal);
      }
    };
    return limitNamingHolder(about(this.client, "waiting to lead", this.path), this.queue, options, wait, patience);
  }

  /**
   * Yields a lease each time that this participant is elected, and undefined each time that it is deposed. If it leads
   * already, the first value is its lease. A reader that is slow to ask gets only the newest value. The iterator ends
   * when the latch is closed or the signal is aborted, and throws any other error that ended the latch.
   *
   * @throws CoordinationError `ABORTED` if the signal has timed out; `CLOSED` if the client is closed …
   */
  async *changes(options: Pick<WaitOptions, "signal"> = {}): AsyncGenerator<Lease | undefined, void, undefined> {
    checkOptions("changes", options, SIGNAL_RULES);
    const { signal } = options;
    let last: Lease | undefined;
    while (signal?.aborted !== true) {
      const { lease } = this;
      if (lease !== last) {
        last = lease;
        yield lease;
      } else if (this.isOver) {
        if (this.failure !== undefined) throw this.failure.error;
        return;
      } else await this.nextChange(signal);
    }
    const failure = failureAtAbort(`following ${this.path}`, signal);
    if (failure !== undefined) throw failure;
  }

  /**
   * Publishes a value while this participant leads. It replaces the `id` that {@link observeLeader}, `leader` and
   * Curator show, until the participant queues again. Of several calls the last one wins.
   *
   * Do not call it in an election with Curator's LeaderLatch. That one loses its watch when the data of the znode ahead
   * changes, and then never takes over. Curator's LeaderSelector is not affected.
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
   * Ends leadership at once and leaves the election. Resolves when the latch's znode is gone, or after 3 seconds
   * without an answer of the servers: the znode then goes with the session. With `timeoutMs` it fails with `TIMEOUT`
   * instead.
   */
  async close(options: WaitOptions = {}): Promise<void> {
    checkOptions("close", options, { ...WAIT_RULES, mode: CLOSE_MODE });
    const { signal, timeoutMs } = options;
    await awaitCleanUp(this.client, `closing ${this.path}`, { signal, timeoutMs }, this.end());
  }

  private async end(): Promise<void> {
    if (!this.closing.signal.aborted) {
      this.closing.abort(this.closedError());
      this.hold?.end(this.closedError());
    }
    // The callers of `start` have been notified of its failure.
    await this.started?.catch(() => {});
    const left = this.currentTicket?.leave();
    this.changed();
    await this.running;
    await left;
    await this.leftovers.allRemoved();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private get isOver(): boolean {
    return this.closing.signal.aborted || this.failure !== undefined;
  }

  private async begin(options: WaitOptions): Promise<void> {
    const ended = new AbortController();
    this.inStarterContext = captureContext();
    this.place = new Place();
    try {
      this.currentTicket = await limit(about(this.client, "starting", this.path), options, async (signal) => {
        const unfollow = follow(ended, [signal, this.closing.signal]);
        try {
          return await this.recovery.run(ended.signal, () => Ticket.take(this.queue, ended.signal, this.place));
        } finally {
          unfollow();
        }
      });
    } catch (error) {
      this.fail(error);
      throw error;
    }
    const first = this.currentTicket;
    this.running = detached(() => this.run(first).catch((error) => this.fail(error)));
  }

  private async run(first: Ticket): Promise<void> {
    const { signal } = this.closing;
    for (let ticket: Ticket | undefined = first; ; ticket = undefined)
      try {
        ticket ??= await Ticket.take(this.queue, signal, this.place);
        this.currentTicket = ticket;
        await this.leadWith(ticket);
        if (ticket.isGranted) await this.terms.backOff(signal);
      } catch (error) {
        this.place = new Place();
        await this.recovery.after(error, signal);
      }
  }

  /** Resolves when the ticket is lost or left. */
  private async leadWith(ticket: Ticket): Promise<void> {
    for (;;) {
      const hold = await ticket.grant(this.closing.signal, holdOf);
      if (typeof hold === "string") return;
      // The latch or its client may have been closed since the grant.
      if (this.closing.signal.aborted) hold.end(this.closedError());
      if (hold.signal.aborted) continue;
      this.recovery.onSuccess();
      this.onElected(hold);
      await this.terms.measure(() => aborted(hold.signal));
      // A latch that has led queues again behind the others of its session.
      this.place = new Place();
    }
  }

  private onElected(hold: Hold): void {
    this.hold = hold;
    hold.signal.addEventListener("abort", () => this.onDeposed(hold.signal.reason), { once: true });
    this.changed();
    this.inStarterContext(() => this.notify(() => this.events.emit("elected", hold)));
  }

  private onDeposed(reason: CoordinationError): void {
    this.hold = undefined;
    this.changed();
    this.notify(() => this.events.emit("deposed", reason));
  }

  private fail(error: unknown): void {
    // An error caused by `close` is not a failure.
    const isFailure = !this.closing.signal.aborted;
    if (isFailure) this.failure = { error };
    this.changed();
    if (!isFailure) return;
    // The caller of `start` is notified in any case.
    if (this.events.listenerCount("failed") === 0 && this.running !== undefined)
      warn(`the latch ${this.path} has left the election`, error);
    this.inStarterContext(() => this.notify(() => this.events.emit("failed", error)));
  }

  /** An error in a listener must not disturb the election. */
  private notify(emit: () => void): void {
    try {
      emit();
    } catch (error) {
      throwLater(error);
    }
  }

  private changed(): void {
    const { change } = this;
    this.change = new AbortController();
    change.abort();
  }

  private async nextChange(signal: AbortSignal | undefined): Promise<void> {
    const woken = new AbortController();
    const unfollow = follow(woken, [this.change.signal, signal]);
    await aborted(woken.signal);
    unfollow();
  }

  private closedError(): CoordinationError {
    return new CoordinationError("CLOSED", `${this.path}: the latch is closed`, { path: this.path });
  }
}
