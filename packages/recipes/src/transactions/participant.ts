/** The side of a two-phase commit that votes and carries out decisions. */

import {
  type Acl,
  type Client,
  CoordinationError,
  checkArgument,
  isCoordinationError,
  type OptionRules,
  rules,
} from "@rookery/client";
import { captureContext, detached, type InContext } from "../support/async-context.ts";
import { Bell, pause } from "../support/auto-reset-event.ts";
import { expectedCodes, ifExists, retryTransient, unwatch } from "../support/calls.ts";
import { badArgument, checkRecipe, withMethods } from "../support/checks.ts";
import { throwLater, warn } from "../support/notify.ts";
import { backoffMs, Recovery } from "../support/recovery.ts";
import { follow, limit, type WaitOptions } from "../support/waiting.ts";
import { checkName, type Decision, Ledger, type TransactionRecord } from "./ledger.ts";

/** A transaction as its participants see it. */
export interface ParticipantTransaction extends TransactionRecord {
  /**
   * Aborted when the participant stops. For `prepare`, also aborted when the transaction is decided without waiting for
   * it.
   */
  readonly signal: AbortSignal;
}

/**
 * The work of a participant. For one transaction the functions are called one after the other. For several transactions
 * they run at the same time. After a crash or a failure, each function may be called again for the same transaction: a
 * second call must do no harm.
 */
export interface TransactionCallbacks {
  /**
   * Makes sure that the transaction can be committed and rolled back, whatever happens from here on, and remembers it
   * beyond a crash. If this succeeds, the participant votes to commit. If it throws, the participant votes to abort.
   */
  prepare(transaction: ParticipantTransaction): Promise<void> | void;
  /** Called at least once if the decision is to commit. If it throws, it is called again after a pause. */
  commit(transaction: ParticipantTransaction): Promise<void> | void;
  /**
   * Called at least once if the decision is to abort, even if `prepare` failed or never began. If it throws, it is
   * called again after a pause.
   */
  rollback(transaction: ParticipantTransaction): Promise<void> | void;
}

export interface ParticipantOptions {
  /**
   * The longest pause before a failed step is tried again, a positive number of milliseconds. Default 10_000.
   */
  readonly retryPauseMsMax?: number | undefined;
  /**
   * Called with each error of a callback, and with any other error of a transaction. The id is "" for an error of the
   * list. Default: the process warns of each.
   */
  readonly onError?: ((error: unknown, id: string) => void) | undefined;
  /** The ACL of the znodes that this creates. Default: the client's. */
  readonly acl?: readonly Acl[] | undefined;
}

const RETRY_PAUSE_MS_MAX = 10_000;

const PARTICIPANT_RULES: OptionRules<ParticipantOptions> = {
  acl: rules.acl,
  onError: rules.function,
  retryPauseMsMax: { ...rules.number(Number.MIN_VALUE), must: "a positive number" },
};
const CALLBACKS = withMethods("an object with prepare, commit and rollback", "prepare", "commit", "rollback");

/**
 * Takes part in the transactions that name it:
 *
 * ```ts
 * await using participant = new TransactionParticipant(client, "/shop/commits", "stock", { prepare, commit, rollback });
 * await participant.start();
 * ```
 *
 * - Once `prepare` has succeeded, `commit` or `rollback` is called at least once, by this process or by the next one
 *   with the same name. Until then the transaction stays on the participant's list. Only one process at a time may have
 *   a name.
 * - A participant that has voted to commit is bound: it waits for the decision. When the transaction's time is over, it
 *   decides itself, to commit if all have voted for that, and otherwise to abort.
 * - A suspended session only delays, and an expired one changes nothing: votes are binding, and persistent.
 * - Only `stop` and the end of its client end a participant.
 */
export class TransactionParticipant implements AsyncDisposable {
  readonly name: string;
  private readonly ledger: Ledger;
  private readonly callbacks: TransactionCallbacks;
  private readonly retryPauseMsMax: number;
  private readonly onError: (error: unknown, id: string) => void;
  /** The transactions that are being worked on, by id. */
  private readonly work = new Map<string, Promise<void>>();
  private readonly stopping = new AbortController();
  /** The program's functions run in the async context of `start`. */
  private inStarterContext: InContext = detached;
  private following: Promise<void> | undefined;

  /** @throws CoordinationError `BAD_ARGUMENTS` */
  constructor(
    client: Client,
    path: string,
    name: string,
    callbacks: TransactionCallbacks,
    options: ParticipantOptions = {},
  ) {
    checkRecipe("TransactionParticipant", client, path, options, PARTICIPANT_RULES);
    checkArgument("callbacks", callbacks, CALLBACKS, path);
    checkName("name", name);
    this.name = name;
    this.ledger = new Ledger(client, path, options.acl);
    this.callbacks = callbacks;
    this.retryPauseMsMax = options.retryPauseMsMax ?? RETRY_PAUSE_MS_MAX;
    const { onError = (error, id) => warn(`the participant ${name}, transaction ${id || "unknown"}`, error) } = options;
    this.onError = (error, id) => {
      try {
        this.inStarterContext(() => onError(error, id));
      } catch (thrown) {
        // An error in `onError` does not stop the participant.
        throwLater(thrown);
      }
    };
  }

  /**
   * Starts the participant, which also resumes unfinished transactions. Resolves when it listens for transactions. Can
   * be called once.
   */
  async start(options: WaitOptions = {}): Promise<void> {
    if (this.following !== undefined || this.stopping.signal.aborted)
      throw badArgument(`The participant ${this.name} was started before.`);
    const bell = new Bell();
    this.following = Promise.resolve();
    this.inStarterContext = captureContext();
    try {
      await limit(`starting the participant ${this.name}`, options, async (signal) => {
        await this.recoveryOf("", false).run(signal, () => this.readWorkList(bell, signal));
      });
    } catch (error) {
      this.following = undefined;
      unwatch(this.ledger.client, this.ledger.workListOf(this.name), bell.ring);
      throw error;
    }
    this.following = detached(() => this.follow(bell));
  }

  /** Takes up no more transactions. The signal of the running callbacks is aborted. Resolves when they have ended. */
  async stop(): Promise<void> {
    this.stopping.abort(new CoordinationError("ABORTED", `the participant ${this.name} stops`));
    await this.following;
    await Promise.all(this.work.values());
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /** Runs until the participant is stopped or the client ends. */
  private async follow(bell: Bell): Promise<void> {
    const { signal } = this.stopping;
    const recovery = this.recoveryOf("");
    try {
      for (;;) {
        await bell.wait(signal);
        await recovery.run(signal, () => this.readWorkList(bell, signal));
      }
    } catch {
      unwatch(this.ledger.client, this.ledger.workListOf(this.name), bell.ring);
    }
  }

  /** @param id - The transaction; "" for the list. */
  private recoveryOf(id: string, isStarted = true): Recovery {
    const options = { isStarted, pauseMsMax: this.retryPauseMsMax };
    return new Recovery(this.ledger.client, (error) => this.onError(error, id), options);
  }

  /** Reads the participant's list, and starts work on its transactions. */
  private async readWorkList(bell: Bell, signal: AbortSignal): Promise<void> {
    const path = this.ledger.workListOf(this.name);
    const read = () => {
      bell.reset();
      return ifExists(this.ledger.client.getChildren(path, { signal, watch: bell.ring, expectedCodes }));
    };
    let found = await retryTransient(this.ledger.client, signal, read);
    while (found === undefined) {
      await this.ledger.ensureWorkList(this.name, signal);
      found = await retryTransient(this.ledger.client, signal, read);
    }
    for (const id of found.children) {
      if (!this.work.has(id)) {
        const done = detached(() => this.runTransaction(id)).finally(() => this.work.delete(id));
        this.work.set(id, done);
      }
    }
  }

  /** Drives a transaction to its end. Never rejects: an unfinished transaction stays on the list. */
  private async runTransaction(id: string): Promise<void> {
    const { signal } = this.stopping;
    const { ledger, name } = this;
    const startMs = Date.now();
    let isForgotten = false;
    const attempt = async () => {
      try {
        if (isForgotten) {
          await ledger.dismiss(id, name, signal);
          return;
        }
        const record = await ledger.record(id, signal);
        const decision = await this.vote(record, startMs);
        await this.carryOut(decision, { ...record, signal });
        await ledger.acknowledge(id, name, signal);
      } catch (error) {
        // The transaction was forgotten by force, so the decision is unknown.
        isForgotten ||= isCoordinationError(error, "NO_NODE");
        throw error;
      }
    };
    // It fails only when the participant stops or the client has ended.
    await this.recoveryOf(id)
      .run(signal, attempt)
      .catch(() => {});
  }

  /** The first phase, as far as it has not been done before. Resolves with the decision. */
  private async vote(record: TransactionRecord, startMs: number): Promise<Decision> {
    const { ledger, name } = this;
    const { id } = record;
    const stop = this.stopping.signal;
    const untilMs = startMs + record.decisionTimeoutMs;
    const decided = new AbortController();
    const failed = new AbortController();
    const unfollow = [follow(failed, [stop]), follow(decided, [stop])];
    const deciding = ledger.awaitDecision(record, { countVotes: false, untilMs, bell: new Bell() }, failed.signal);
    // `deciding` is awaited below, but it may fail while `prepare` runs.
    deciding.then(
      () => decided.abort(),
      () => decided.abort(),
    );
    try {
      let vote = await ledger.vote(id, name, stop);
      if (vote === undefined && (await ledger.decision(id, stop)) === undefined) {
        vote = await this.prepare({ ...record, signal: decided.signal });
        // No vote is cast if the participant stops meanwhile. It is then unknown why `prepare` ended, and the next
        // process starts over.
        vote = await ledger.cast(id, name, vote, stop);
        // One vote to abort is enough, so decide at once.
        if (vote === "abort") await ledger.decide(record, true, stop);
      }
    } catch (error) {
      failed.abort();
      throw error;
    } finally {
      void deciding
        .catch(() => {})
        .then(() => {
          for (const end of unfollow) end();
        });
    }
    return deciding;
  }

  private async prepare(transaction: ParticipantTransaction): Promise<Decision> {
    try {
      await this.inStarterContext(() => this.callbacks.prepare(transaction));
      return "commit";
    } catch (error) {
      if (!this.stopping.signal.aborted) this.onError(error, transaction.id);
      return "abort";
    }
  }

  /** The second phase. Tries until it succeeds. */
  private async carryOut(decision: Decision, transaction: ParticipantTransaction): Promise<void> {
    const { signal } = transaction;
    for (let failures = 0; ; failures++) {
      signal.throwIfAborted();
      try {
        await this.inStarterContext(() => this.callbacks[decision === "commit" ? "commit" : "rollback"](transaction));
        return;
      } catch (error) {
        this.onError(error, transaction.id);
      }
      await pause(backoffMs(failures, this.retryPauseMsMax), signal);
    }
  }
}
