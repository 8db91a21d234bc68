/**
 * The records of two-phase commits, and the one way in which a transaction is decided. Coordinators and participants
 * share this file.
 *
 * The layout is this package's own:
 *
 * ```text
 * <path>/transactions/<id>                 JSON: { participants, decisionTimeoutMs, data (base64) }
 * <path>/transactions/<id>/votes/<name>    "commit" or "abort": what that participant has promised
 * <path>/transactions/<id>/decision        "commit" or "abort"
 * <path>/transactions/<id>/acks/<name>     that participant has carried the decision out
 * <path>/participants/<name>/<id>          what that participant has not yet carried out
 * <path>/marks/<uuid>-mark                 of a session that begins transactions: see support/exactly-once-write.ts
 * ```
 *
 * What must hold:
 *
 * 1. The decision is the creation of one znode, which never changes. If several processes decide, one of them succeeds,
 *    and the others learn its decision.
 * 2. "commit" is created only after every participant's vote has been read as "commit". The same transaction checks
 *    that all of these votes are still there as they were first written. Anybody may create "abort" at any time.
 * 3. A vote is created once and never changes. It is persistent, since it binds the participant beyond its session.
 * 4. A participant's entry below `participants` is deleted together with the creation of its ack, after the participant
 *    has carried out the decision. The transaction is deleted, atomically, only when all have acknowledged.
 * 5. A transaction is created only once, even if replies are lost, since it may have been carried out and deleted by
 *    then.
 */

import {
  type Acl,
  type Client,
  CoordinationError,
  isCoordinationError,
  ownBytes,
  TransactionError,
  type Zxid,
} from "@rookery/client";
import type { Bell } from "../support/auto-reset-event.ts";
import { expectedCodes, ifExists, retryTransient, unwatch } from "../support/calls.ts";
import { badArgument } from "../support/checks.ts";
import { allChildren } from "../support/children.ts";
import { type AnyTransaction, onceWriter } from "../support/exactly-once-write.ts";
import { noteWrite } from "../support/multi-step-outcome.ts";

/** The outcome of a transaction, and also what a participant votes for. */
export type Decision = "commit" | "abort";

export interface TransactionRecord {
  readonly id: string;
  readonly participants: readonly string[];
  /** The data that the coordinator attached. */
  readonly data: Buffer;
  /** How long after its beginning an undecided transaction is presumed to be aborted, in milliseconds. */
  readonly decisionTimeoutMs: number;
  /** When it began, in milliseconds since 1970 on the leader's clock. */
  readonly createdMs: number;
  /** The zxid that began it. Transactions begin in this order. */
  readonly zxid: Zxid;
}

export interface TransactionStatus extends TransactionRecord {
  readonly votes: ReadonlyMap<string, Decision>;
  /** Undefined while it is not decided. */
  readonly decision: Decision | undefined;
  /** When it was decided, in milliseconds since 1970 on the leader's clock. */
  readonly decidedMs: number | undefined;
  /** The participants that have carried out the decision. */
  readonly acknowledged: ReadonlySet<string>;
}

interface NewTransaction {
  readonly id: string;
  readonly participants: readonly string[];
  readonly data: Uint8Array | string | undefined;
  readonly decisionTimeoutMs: number;
}

/**
 * Bounds the retries of `forget`. Concurrent acknowledgements cannot cause this many conflicts, so something else is
 * wrong then.
 */
const FORGET_TRIES_MAX = 1000;

/** @internal */
export class Ledger {
  readonly client: Client;
  readonly path: string;
  private readonly prefix: string;
  private readonly acl: readonly Acl[] | undefined;

  constructor(client: Client, path: string, acl: readonly Acl[] | undefined) {
    this.client = client;
    this.path = path;
    this.prefix = path === "/" ? "" : path;
    this.acl = acl;
  }

  get transactions(): string {
    return `${this.prefix}/transactions`;
  }

  transaction(id: string): string {
    return `${this.transactions}/${id}`;
  }

  votes(id: string): string {
    return `${this.transaction(id)}/votes`;
  }

  decisionPath(id: string): string {
    return `${this.transaction(id)}/decision`;
  }

  acks(id: string): string {
    return `${this.transaction(id)}/acks`;
  }

  /** The list of the transactions that a participant has not carried out yet. */
  workListOf(participant: string): string {
    return `${this.prefix}/participants/${participant}`;
  }

  private get marks(): string {
    return `${this.prefix}/marks`;
  }

  async ensureWorkList(participant: string, signal: AbortSignal): Promise<void> {
    await retryTransient(this.client, signal, () =>
      this.client.ensurePath(this.workListOf(participant), { acl: this.acl, signal }),
    );
  }

  /**
   * Creates a transaction, exactly once.
   *
   * @throws CoordinationError `NODE_EXISTS` if there is another transaction with this id. With outcome `unknown`, the
   *   transaction may have begun.
   */
  async begin({ id, participants, data, decisionTimeoutMs }: NewTransaction, signal: AbortSignal): Promise<void> {
    const { client, acl } = this;
    const text = JSON.stringify({
      participants,
      decisionTimeoutMs,
      data: Buffer.from(data ?? "").toString("base64"),
    });
    const write = (transaction: AnyTransaction) => {
      transaction.create(this.transaction(id), text, { acl });
      transaction.create(this.votes(id), undefined, { acl });
      transaction.create(this.acks(id), undefined, { acl });
      for (const name of participants) transaction.create(`${this.workListOf(name)}/${id}`, undefined, { acl });
      return transaction;
    };
    for (;;) {
      try {
        await onceWriter(client, this.marks, acl).commit(write, signal);
        return;
      } catch (error) {
        if (!(error instanceof TransactionError && error.code === "NO_NODE")) throw error;
      }
      await retryTransient(client, signal, () => client.ensurePath(this.transactions, { acl, signal }));
      for (const name of participants) await this.ensureWorkList(name, signal);
    }
  }

  /** @throws CoordinationError `NO_NODE` if the transaction is forgotten. */
  async record(id: string, signal: AbortSignal): Promise<TransactionRecord> {
    const path = this.transaction(id);
    const found = await retryTransient(this.client, signal, () =>
      ifExists(this.client.get(path, { signal, expectedCodes })),
    );
    if (found === undefined) throw this.forgotten(id);
    return decodeRecord(id, path, found.data, found.stat.ctimeMs, found.stat.czxid);
  }

  async status(id: string, signal: AbortSignal): Promise<TransactionStatus> {
    const record = await this.record(id, signal);
    return retryTransient(this.client, signal, async () => {
      const [votes, acks, decision, stat] = await Promise.all([
        this.readVotes(id, signal),
        ifExists(this.client.getChildren(this.acks(id), { signal, expectedCodes })),
        ifExists(this.client.get(this.decisionPath(id), { signal, expectedCodes })),
        // Without this, a decision that was deleted with its transaction would look like none.
        this.client.exists(this.transaction(id), { signal }),
      ]);
      if (acks === undefined || stat === undefined) throw this.forgotten(id);
      return {
        ...record,
        votes,
        decision: decision && this.decodeDecision(this.decisionPath(id), decision.data),
        decidedMs: decision?.stat.ctimeMs,
        acknowledged: new Set(acks.children),
      };
    });
  }

  /** Ids in no particular order. */
  async ids(signal: AbortSignal): Promise<readonly string[]> {
    return allChildren(this.client, this.transactions, signal);
  }

  async vote(id: string, participant: string, signal: AbortSignal): Promise<Decision | undefined> {
    const path = `${this.votes(id)}/${participant}`;
    const found = await retryTransient(this.client, signal, () =>
      ifExists(this.client.get(path, { signal, expectedCodes })),
    );
    return found && this.decodeDecision(path, found.data);
  }

  /** Casts a vote, exactly once. Resolves with the vote that counts, which is the first. */
  async cast(id: string, participant: string, vote: Decision, signal: AbortSignal): Promise<Decision> {
    return retryTransient(this.client, signal, async () => {
      try {
        await this.client.create(`${this.votes(id)}/${participant}`, vote, { acl: this.acl, signal, expectedCodes });
        return vote;
      } catch (error) {
        if (isCoordinationError(error, "NO_NODE")) throw this.forgotten(id);
        if (!isCoordinationError(error, "NODE_EXISTS")) throw error;
      }
      await this.client.sync(this.path, { signal });
      return (await this.vote(id, participant, signal)) ?? vote;
    });
  }

  /**
   * Decides if that is possible: to commit if all have voted for that, to abort if one has voted to abort or if
   * `presumeAbort` is true. Returns undefined if it is too early. Anybody may call this at any time, and again.
   */
  async decide(
    { id, participants }: TransactionRecord,
    presumeAbort: boolean,
    signal: AbortSignal,
  ): Promise<Decision | undefined> {
    const { client, acl } = this;
    const path = this.decisionPath(id);
    return retryTransient(client, signal, async () => {
      for (;;) {
        const made = await this.decision(id, signal);
        if (made !== undefined) return made;
        const votes = await this.readVotes(id, signal);
        const isUnanimous = participants.every((name) => votes.get(name) === "commit");
        const isRefused = participants.some((name) => votes.get(name) === "abort");
        if (!isUnanimous && !isRefused && !presumeAbort) return undefined;
        const decision = isUnanimous ? "commit" : "abort";
        const transaction = client.transaction();
        transaction.create(path, decision, { acl });
        if (isUnanimous) {
          for (const name of participants) transaction.check(`${this.votes(id)}/${name}`, { version: 0 });
        }
        try {
          await transaction.commit({ signal });
          noteWrite(signal);
          return decision;
        } catch (error) {
          if (isCoordinationError(error, "NO_NODE")) throw this.forgotten(id);
          if (!isCoordinationError(error, "NODE_EXISTS")) throw error;
          // Somebody else was faster, or this same request was applied before the connection broke.
          await client.sync(this.path, { signal });
        }
      }
    });
  }

  async decision(id: string, signal: AbortSignal): Promise<Decision | undefined> {
    const path = this.decisionPath(id);
    const found = await retryTransient(this.client, signal, () =>
      ifExists(this.client.get(path, { signal, expectedCodes })),
    );
    return found && this.decodeDecision(path, found.data);
  }

  /**
   * Waits for the decision, and makes it where that is possible: with `countVotes` as soon as the votes allow it, and
   * in any case when `untilMs` has come.
   */
  async awaitDecision(
    record: TransactionRecord,
    options: { readonly countVotes: boolean; readonly untilMs: number; readonly bell: Bell },
    signal: AbortSignal,
  ): Promise<Decision> {
    const { countVotes, untilMs, bell } = options;
    const { client } = this;
    const { id } = record;
    const watch = bell.ring;
    try {
      for (;;) {
        bell.reset();
        const found = await retryTransient(client, signal, () =>
          Promise.all([
            ifExists(client.getChildren(this.transaction(id), { signal, watch, expectedCodes })),
            countVotes ? ifExists(client.getChildren(this.votes(id), { signal, watch, expectedCodes })) : undefined,
          ]),
        );
        if (found[0] === undefined) throw this.forgotten(id);
        const isLate = Date.now() >= untilMs;
        const decision =
          countVotes || isLate ? await this.decide(record, isLate, signal) : await this.decision(id, signal);
        if (decision !== undefined) return decision;
        await bell.wait(signal, untilMs - Date.now());
      }
    } finally {
      unwatch(client, this.transaction(id), bell.ring);
      if (countVotes) unwatch(client, this.votes(id), bell.ring);
    }
  }

  /** Removes the transaction from the participant's list, and acknowledges it. */
  async acknowledge(id: string, participant: string, signal: AbortSignal): Promise<void> {
    await retryTransient(this.client, signal, async () => {
      try {
        await this.client
          .transaction()
          .delete(`${this.workListOf(participant)}/${id}`)
          .create(`${this.acks(id)}/${participant}`, undefined, { acl: this.acl })
          .commit({ signal });
      } catch (error) {
        // The reply was lost although all is done, or the transaction was forgotten by force.
        if (!isCoordinationError(error, "NO_NODE", "NODE_EXISTS")) throw error;
      }
    });
  }

  /** Removes a transaction that was forgotten by force from the participant's list. */
  async dismiss(id: string, participant: string, signal: AbortSignal): Promise<void> {
    const path = `${this.workListOf(participant)}/${id}`;
    await retryTransient(this.client, signal, () => ifExists(this.client.delete(path, { signal, expectedCodes })));
  }

  /** Deletes all of a transaction in one request, including its entries on the participants' lists. */
  async forget(id: string, signal: AbortSignal): Promise<void> {
    const { client } = this;
    await retryTransient(client, signal, async () => {
      for (let tries = 1; ; tries++) {
        await client.sync(this.path, { signal });
        const found = await ifExists(this.status(id, signal));
        if (found === undefined) return;
        const transaction = client.transaction();
        for (const name of found.votes.keys()) transaction.delete(`${this.votes(id)}/${name}`);
        for (const name of found.acknowledged) transaction.delete(`${this.acks(id)}/${name}`);
        for (const name of found.participants) {
          if (!found.acknowledged.has(name)) transaction.delete(`${this.workListOf(name)}/${id}`);
        }
        transaction.delete(this.votes(id)).delete(this.acks(id)).delete(this.decisionPath(id));
        transaction.delete(this.transaction(id));
        try {
          await transaction.commit({ signal });
          noteWrite(signal);
          return;
        } catch (error) {
          // Somebody else deletes it, too, or a participant has just acknowledged.
          if (!isCoordinationError(error, "NO_NODE", "NOT_EMPTY") || tries === FORGET_TRIES_MAX) throw error;
        }
      }
    });
  }

  /** The time on the leader's clock, by a write that changes nothing. Undefined if there was no transaction yet. */
  async nowMs(signal: AbortSignal): Promise<number | undefined> {
    const stat = await retryTransient(this.client, signal, () =>
      ifExists(this.client.set(this.transactions, "", { signal, expectedCodes })),
    );
    return stat?.mtimeMs;
  }

  forgotten(id: string): CoordinationError {
    const text = `transaction ${id} of ${this.path} is finished and forgotten, or there was none`;
    return new CoordinationError("NO_NODE", text, { path: this.transaction(id) });
  }

  private async readVotes(id: string, signal: AbortSignal): Promise<Map<string, Decision>> {
    const path = this.votes(id);
    const found = await ifExists(this.client.getChildren(path, { signal, expectedCodes }));
    if (found === undefined) throw this.forgotten(id);
    const votes = await Promise.all(
      found.children.map(async (name): Promise<[string, Decision]> => {
        const { data } = await this.client.get(`${path}/${name}`, { signal, expectedCodes });
        return [name, this.decodeDecision(`${path}/${name}`, data)];
      }),
    );
    return new Map(votes.sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  private decodeDecision(path: string, data: Buffer): Decision {
    const text = data.toString();
    if (text === "commit" || text === "abort") return text;
    throw malformed(path);
  }
}

function decodeRecord(id: string, path: string, bytes: Buffer, createdMs: number, zxid: Zxid): TransactionRecord {
  let value: { participants?: unknown; decisionTimeoutMs?: unknown; data?: unknown };
  try {
    value = JSON.parse(bytes.toString());
  } catch (cause) {
    throw malformed(path, cause);
  }
  const { participants, decisionTimeoutMs, data } = value ?? {};
  if (!Array.isArray(participants) || !participants.every((name) => typeof name === "string")) throw malformed(path);
  if (typeof decisionTimeoutMs !== "number" || typeof data !== "string") throw malformed(path);
  return { id, participants, data: ownBytes(Buffer.from(data, "base64")), decisionTimeoutMs, createdMs, zxid };
}

function malformed(path: string, cause?: unknown): CoordinationError {
  return new CoordinationError("DATA_INCONSISTENCY", `${path} does not contain a valid transaction record`, {
    path,
    cause,
  });
}

/** @throws CoordinationError `BAD_ARGUMENTS` unless it can be the name of a znode. */
export function checkName(what: string, name: string): void {
  if (typeof name !== "string" || !/^(?!\.{1,2}$)[^/\p{Cc}]+$/u.test(name))
    throw badArgument(`${what} is "${name}": it must be the name of a znode.`);
}
