/** The side of a two-phase commit that begins transactions and decides them. */

import { randomUUID } from "node:crypto";
import { type Acl, type Client, checkArgument, checkOptions, type OptionRules, ownBytes, rules } from "@rookery/client";
import { Bell } from "../support/auto-reset-event.ts";
import { expectedCodes, ifExists, unwatch, upToDate } from "../support/calls.ts";
import { badArgument, checkRecipe } from "../support/checks.ts";
import { noteWrite } from "../support/multi-step-outcome.ts";
import { afterEarlierCalls, readInOrder, runSerially } from "../support/run-serially.ts";
import { about, type CallDescription, limit, WAIT_RULES, type WaitOptions } from "../support/waiting.ts";
import { checkName, type Decision, Ledger, type TransactionStatus } from "./ledger.ts";

export interface CoordinatorOptions {
  /** The `decisionTimeoutMs` of transactions that are given none. Default 30_000. */
  readonly decisionTimeoutMs?: number | undefined;
  /** The ACL of the znodes that this creates. Default: the client's. */
  readonly acl?: readonly Acl[] | undefined;
}

export interface BeginOptions extends WaitOptions {
  /**
   * Data for the participants. Strings are stored as UTF-8. The whole transaction must fit into one request, which
   * leaves space for some hundred KiB.
   */
  readonly data?: Uint8Array | string | undefined;
  /**
   * How long a transaction may stay undecided, a positive number of milliseconds. After that it is presumed to be
   * aborted: by the coordinator, by any participant, or by {@link TransactionCoordinator.recover}.
   */
  readonly decisionTimeoutMs?: number | undefined;
  /** An id that no later transaction may have again. Default: a random one. */
  readonly id?: string | undefined;
}

export interface RecoverOptions extends WaitOptions {
  /**
   * How long a transaction that all have acknowledged is kept after its decision, in milliseconds on the leader's
   * clock, from 0. Coordinators that have not read the decision yet can still read it. Default 60_000.
   */
  readonly keepMs?: number | undefined;
}

/**
 * What {@link TransactionCoordinator.recover} did and found. The lists hold ids, in the order in which the transactions
 * began.
 */
export interface Recovery {
  /** Decided by this call. */
  readonly committed: readonly string[];
  readonly aborted: readonly string[];
  /** Finished, and deleted by this call. */
  readonly forgotten: readonly string[];
  /** Not decided yet, and their time is not over. */
  readonly undecided: readonly string[];
  /** Decided, and either not yet carried out by all, or kept for a while. */
  readonly unfinished: readonly string[];
}

const DECISION_TIMEOUT_MS = 30_000;
const KEEP_MS = 60_000;
const PARTICIPANTS_MAX = 100;
/** How many transactions are read at a time. */
const PARALLEL = 16;

const COORDINATOR_RULES: OptionRules<CoordinatorOptions> = { acl: rules.acl, decisionTimeoutMs: rules.timeoutMs };
const BEGIN_RULES: OptionRules<BeginOptions> = {
  ...WAIT_RULES,
  id: rules.string,
  data: rules.bytes,
  decisionTimeoutMs: rules.timeoutMs,
};
const RECOVER_RULES: OptionRules<RecoverOptions> = { ...WAIT_RULES, keepMs: rules.number(0) };

/**
 * Begins transactions and drives them to completion:
 *
 * ```ts
 * const coordinator = new TransactionCoordinator(client, "/shop/commits");
 * const { id, decision } = await coordinator.run(["orders", "stock"], { data: JSON.stringify(order) });
 * await coordinator.complete(id);
 * ```
 *
 * - A transaction is decided once, whoever decides it, and the decision never changes. It is to commit only if every
 *   participant has voted for that.
 * - The death of a coordinator loses nothing. Participants that have voted wait until the transaction's time is over,
 *   and then decide themselves. Any other process can do so with `recover`. It is best if some process calls that
 *   regularly.
 * - A suspended session only delays, and an expired one changes nothing: all znodes are persistent.
 * - Each time is measured on one clock, that of a process or that of the leader. No two clocks are compared.
 */
export class TransactionCoordinator {
  private readonly ledger: Ledger;
  private readonly decisionTimeoutMs: number;

  /** @throws CoordinationError `BAD_ARGUMENTS` */
  constructor(client: Client, path: string, options: CoordinatorOptions = {}) {
    checkRecipe("TransactionCoordinator", client, path, options, COORDINATOR_RULES);
    this.ledger = new Ledger(client, path, options.acl);
    this.decisionTimeoutMs = options.decisionTimeoutMs ?? DECISION_TIMEOUT_MS;
  }

  get path(): string {
    return this.ledger.path;
  }

  /**
   * Begins a transaction, exactly once: its participants are asked to prepare. Resolves with its id. Participants need
   * not be running.
   *
   * @throws CoordinationError `NODE_EXISTS` if there is a transaction with this id; `BAD_ARGUMENTS`. With outcome
   *   `unknown`, the session expired or the call was given up before the reply came. The transaction may have begun
   *   then, and may even be finished and forgotten.
   */
  async begin(participants: readonly string[], options: BeginOptions = {}): Promise<string> {
    checkArgument("participants", participants, rules.array);
    checkOptions("begin", options, BEGIN_RULES);
    const { data, id = randomUUID() } = options;
    const decisionTimeoutMs = options.decisionTimeoutMs ?? this.decisionTimeoutMs;
    checkName("id", id);
    for (const name of participants) checkName("A participant", name);
    if (participants.length === 0 || participants.length > PARTICIPANTS_MAX)
      throw badArgument(`There are ${participants.length} participants: there must be 1 to ${PARTICIPANTS_MAX}.`);
    if (new Set(participants).size < participants.length) throw badArgument("A participant is named twice.");
    const transaction = { id, participants: [...participants], data: data && ownBytes(data), decisionTimeoutMs };
    await limit(
      this.about("beginning", id),
      options,
      (signal) => this.inOrder(signal, () => this.ledger.begin(transaction, signal)),
      BEGIN_RULES,
    );
    return id;
  }

  /**
   * Waits for the votes and decides. The decision is to commit when all have voted for that. It is to abort when one
   * has voted to abort, or when `decisionTimeoutMs` have passed since this call. Resolves with the decision, whoever
   * made it. Giving up the call decides nothing.
   *
   * @throws CoordinationError `NO_NODE` if the transaction is forgotten.
   */
  async decide(id: string, options: WaitOptions = {}): Promise<Decision> {
    return limit(this.about("deciding", id), options, async (signal) => {
      const startMs = Date.now();
      const record = await this.read(signal, () => this.ledger.record(id, signal));
      const untilMs = startMs + record.decisionTimeoutMs;
      return this.ledger.awaitDecision(record, { countVotes: true, untilMs, bell: new Bell() }, signal);
    });
  }

  /**
   * Decides to abort, unless the transaction is decided already. Resolves with the decision, which may be to commit.
   */
  async abort(id: string, options: WaitOptions = {}): Promise<Decision> {
    return limit(this.about("aborting", id), options, (signal) =>
      this.inOrder(signal, async () => {
        const record = await upToDate(this.ledger.client, signal, () => this.ledger.record(id, signal));
        // If all participants have voted to commit, the transaction is committed.
        return (await this.ledger.decide(record, true, signal)) as Decision;
      }),
    );
  }

  /**
   * Does {@link begin} and {@link decide}. If the call is given up after the beginning, the transaction is decided by
   * its participants or by {@link recover}. Give it an `id` in order to ask for the outcome.
   */
  async run(
    participants: readonly string[],
    options: BeginOptions = {},
  ): Promise<{ readonly id: string; readonly decision: Decision }> {
    return limit(
      "running the transaction",
      options,
      async (signal) => {
        const { id: given, data, decisionTimeoutMs } = options;
        const id = await this.begin(participants, { id: given, data, decisionTimeoutMs, signal });
        noteWrite(signal);
        return { id, decision: await this.decide(id, { signal }) };
      },
      BEGIN_RULES,
    );
  }

  /**
   * Waits until all participants have carried out the decision, and deletes the transaction. Resolves at once if that
   * is done already.
   */
  async complete(id: string, options: WaitOptions = {}): Promise<void> {
    const { ledger } = this;
    await limit(this.about("completing", id), options, async (signal) => {
      await afterEarlierCalls(ledger.client, this.path, signal);
      const bell = new Bell();
      try {
        for (;;) {
          bell.reset();
          const acks = await upToDate(this.ledger.client, signal, () =>
            ifExists(ledger.client.getChildren(ledger.acks(id), { signal, watch: bell.ring, expectedCodes })),
          );
          const record = acks && (await ifExists(ledger.record(id, signal)));
          if (record === undefined) return;
          if (record.participants.every((name) => acks?.children.includes(name))) break;
          await bell.wait(signal);
        }
      } finally {
        unwatch(ledger.client, ledger.acks(id), bell.ring);
      }
      await ledger.forget(id, signal);
    });
  }

  /** @throws CoordinationError `NO_NODE` if the transaction is forgotten. */
  async status(id: string, options: WaitOptions = {}): Promise<TransactionStatus> {
    return limit(this.about("reading", id), options, (signal) =>
      this.read(signal, () => this.ledger.status(id, signal)),
    );
  }

  /** All transactions that are not forgotten, in the order in which they began. */
  async list(options: WaitOptions = {}): Promise<TransactionStatus[]> {
    return limit(`listing the transactions of ${this.path}`, options, (signal) => this.readAll(signal));
  }

  /** Transactions that hold up a participant: it has voted to commit, and waits for a decision. */
  async inDoubt(options: WaitOptions = {}): Promise<TransactionStatus[]> {
    const all = await this.list(options);
    return all.filter(({ decision, votes }) => decision === undefined && [...votes.values()].includes("commit"));
  }

  /**
   * Does what coordinators that died have left undone: decides transactions if the votes allow it or their time is
   * over, and deletes finished ones. Anybody may call this at any time.
   */
  async recover(options: RecoverOptions = {}): Promise<Recovery> {
    checkOptions("recover", options, RECOVER_RULES);
    const { keepMs = KEEP_MS, timeoutMs } = options;
    const { ledger } = this;
    return limit(
      `recovering the transactions of ${this.path}`,
      { signal: options.signal, timeoutMs },
      async (signal) => {
        const recovery: Record<keyof Recovery, string[]> = {
          committed: [],
          aborted: [],
          forgotten: [],
          undecided: [],
          unfinished: [],
        };
        await afterEarlierCalls(ledger.client, this.path, signal);
        const nowMs = await ledger.nowMs(signal);
        if (nowMs === undefined) return recovery;
        for (const status of await this.readAll(signal)) {
          const { id, participants, acknowledged, decidedMs } = status;
          if (status.decision !== undefined) {
            const isFinished = participants.every((name) => acknowledged.has(name));
            const isKept = decidedMs !== undefined && decidedMs + keepMs > nowMs;
            if (isFinished && !isKept) await ledger.forget(id, signal);
            recovery[isFinished && !isKept ? "forgotten" : "unfinished"].push(id);
            continue;
          }
          const isLate = status.createdMs + status.decisionTimeoutMs <= nowMs;
          const decision = await ifExists(ledger.decide(status, isLate, signal));
          recovery[decision === undefined ? "undecided" : decision === "commit" ? "committed" : "aborted"].push(id);
        }
        return recovery;
      },
    );
  }

  /**
   * Deletes a transaction although participants have not acknowledged it. They never learn its outcome. This is for
   * participants that do not come back.
   *
   * @throws CoordinationError `BAD_ARGUMENTS` if the transaction is not decided: `abort` it first.
   */
  async forget(id: string, options: WaitOptions = {}): Promise<void> {
    await limit(this.about("forgetting", id), options, (signal) =>
      this.inOrder(signal, async () => {
        if ((await upToDate(this.ledger.client, signal, () => this.ledger.status(id, signal))).decision === undefined)
          throw badArgument(`Transaction ${id} is not decided: it must be before it can be forgotten.`);
        await this.ledger.forget(id, signal);
      }),
    );
  }

  /** Runs a write after this client's earlier calls, and before its later ones. */
  private inOrder<T>(signal: AbortSignal, write: () => Promise<T>): Promise<T> {
    return runSerially(this.ledger.client, this.path, signal, write);
  }

  private read<T>(signal: AbortSignal, read: () => Promise<T>): Promise<T> {
    return readInOrder(this.ledger.client, this.path, signal, read);
  }

  /** @throws CoordinationError `BAD_ARGUMENTS` */
  private about(verb: string, id: string): CallDescription {
    checkName("id", id);
    const { ledger } = this;
    return about(ledger.client, `${verb} a transaction`, ledger.transaction(id), `${verb} transaction ${id}`);
  }

  private async readAll(signal: AbortSignal): Promise<TransactionStatus[]> {
    const ids = await this.read(signal, () => this.ledger.ids(signal));
    const all: TransactionStatus[] = [];
    for (let at = 0; at < ids.length; at += PARALLEL) {
      const part = ids.slice(at, at + PARALLEL);
      const found = await Promise.all(part.map((id) => ifExists(this.ledger.status(id, signal))));
      for (const status of found) {
        if (status !== undefined) all.push(status);
      }
    }
    return all.sort((a, b) => (a.zxid < b.zxid ? -1 : 1));
  }
}
