/**
 * What mutexes and both halves of a read-write lock have in common: a lease is a ticket that has reached the front of a
 * queue.
 */

import { asOneCall, type Client, checkArgument, isCoordinationError, type OptionRules, rules } from "@rookery/client";
import { whileConnected } from "../support/await-clean-up.ts";
import { expectedCodes, retryTransient } from "../support/calls.ts";
import { checkRecipe } from "../support/checks.ts";
import { CONTENDER_RULES, type ContenderOptions, contenderOptions, onlyValue } from "../support/contender-options.ts";
import { type Contender, contenders, limitNamingHolder } from "../support/contenders.ts";
import { placeOf } from "../support/create-sequencer.ts";
import { endOf, inTime, timeoutError } from "../support/deadline.ts";
import { type Lease, LeaseLostError, type Work } from "../support/lease.ts";
import { type LockLease, lossOf } from "../support/lock-lease.ts";
import { contend, type Queue, REVOKE, type Ticket } from "../support/ticket.ts";
import { about, checkWait, follow, limit, type WaitOptions } from "../support/waiting.ts";
import { warningIfNested } from "./holder-context.ts";
import { partsOf } from "./multi-lock-parts.ts";
import { tryUnlessBlocked } from "./try-lock-livelock.ts";

/**
 * A lock with one holder, or with a limited number of holders: a mutex, half of a read-write lock, a semaphore, a
 * {@link MultiLock}.
 */
export interface Lock {
  readonly path: string;
  /**
   * Waits for the lock. The wait goes on through broken connections and expired sessions; after an expiry it begins
   * again at the end of the queue.
   *
   * @throws CoordinationError `TIMEOUT`, `ABORTED`; `CLOSED` if the client is closed; `NO_AUTH` …
   */
  acquire(options?: WaitOptions): Promise<Lease>;
  /**
   * Does not wait for other holders, only for the servers. Returns undefined if another contender holds the lock or is
   * ahead in the queue.
   */
  tryAcquire(options?: WaitOptions): Promise<Lease | undefined>;
}

export type LockOptions = ContenderOptions;

export const LOCK_RULES: OptionRules<LockOptions & { reentrant: never }> = {
  ...CONTENDER_RULES,
  reentrant: onlyValue(
    false,
    "Locks are not re-entrant, because nested calls could run side by side. Take the lock once, and pass its lease to the functions that took it again",
  ),
};

export abstract class QueueLock<L extends LockLease = LockLease> implements Lock {
  readonly path: string;
  protected readonly client: Client;
  private readonly queue: Queue;

  /** @internal */
  protected constructor(
    client: Client,
    path: string,
    name: string,
    options: ContenderOptions,
    createPath?: Queue["createPath"],
  ) {
    this.client = client;
    this.path = path;
    const { id, acl } = contenderOptions(options);
    this.queue = { client, path, name, id, acl, hasFastPath: true, createPath };
    partsOf.set(this, { holders: this.queue });
  }

  /**
   * Waits for the lock. The wait goes on through broken connections and expired sessions; after an expiry it begins
   * again at the end of the queue.
   *
   * @throws CoordinationError `TIMEOUT`, which names the holder if it was seen in the last 250 ms; `ABORTED`; `CLOSED`
   *   if the client is closed; `NO_AUTH` …
   */
  async acquire(options: WaitOptions = {}): Promise<L> {
    checkWait("acquire", options);
    const place = placeOf(options.signal);
    const stays = warningIfNested(this.client, this.path);
    const leaseOf = (ticket: Ticket) => this.leaseOf(ticket);
    const take = (signal: AbortSignal) =>
      inTime(signal, contend(this.queue, signal, leaseOf, stays, place)) as Promise<L>;
    return limitNamingHolder(about(this.client, "acquiring", this.path), this.queue, options, take, place.patience);
  }

  /**
   * Does not wait for other holders, only for the servers. Returns undefined if another contender holds the lock or is
   * ahead in the queue.
   */
  async tryAcquire(options: WaitOptions = {}): Promise<L | undefined> {
    checkWait("tryAcquire", options);
    const place = placeOf(options.signal);
    const queue = { ...this.queue, isTry: true };
    const leaseOf = (ticket: Ticket) => this.leaseOf(ticket);
    const attempt = (signal: AbortSignal) =>
      tryUnlessBlocked(queue, signal, () => contend(queue, signal, leaseOf, async () => false, place));
    const take = (signal: AbortSignal) => inTime(signal, attempt(signal));
    return limit(about(this.client, "acquiring", this.path), options, take);
  }

  /**
   * Acquires the lock, calls `act` and releases the lock. Nothing can stop `act`, so pass `lease.signal` on to the
   * work, or `lease.workSignal`, which the caller's `signal` aborts too. If the servers do not answer the release, it
   * goes on in the background.
   *
   * @throws What `act` throws. {@link LeaseLostError} if `act` returns after the lease was lost. The errors of
   *   `acquire`.
   */
  async withLock<T>(act: (lease: L & Work) => T | Promise<T>, options: WaitOptions = {}): Promise<T> {
    checkArgument("The function of withLock", act, rules.function);
    checkWait("withLock", options);
    return withLease(this.client, this.path, (left) => this.acquire(left), act, options);
  }

  /** All holders and waiters, in order. */
  contenders(options: WaitOptions = {}): Promise<readonly Contender[]> {
    return limit(about(this.client, "reading the contenders of", this.path), options, (signal) =>
      contenders(this.client, this.path, signal),
    );
  }

  /** @internal */
  protected abstract leaseOf(ticket: Ticket): L | undefined;
}

/**
 * Calls `act` under a lease, then releases the lease. A lease that was lost before `act` could begin is exchanged for
 * another, in the time that is left. `act` never begins after the timeout.
 *
 * @param client - The client of the lock; undefined if there are several.
 */
export async function withLease<L extends Lease, T>(
  client: Client | undefined,
  path: string,
  acquire: (options: WaitOptions) => Promise<L>,
  act: (lease: L & Work) => T | Promise<T>,
  options: WaitOptions,
): Promise<T> {
  checkArgument("The function of withLock", act, rules.function);
  const { signal, timeoutMs = Number.POSITIVE_INFINITY } = options ?? {};
  const endMs = endOf(timeoutMs);
  let lease: L;
  // For `retry`, only the work's own writes count.
  const release = () => asOneCall(() => lease.release(), "none");
  for (let left = options; ;) {
    lease = await asOneCall(() => acquire(left), "none");
    // Other holders may have worked since the grant. So nothing is awaited between this check and `act`.
    const leftMs = Math.ceil(endMs - performance.now());
    // mutation: work-in-time
    const isLate = leftMs <= 0;
    if (!isLate && !lease.signal.aborted) break;
    release().catch(() => {});
    if (isLate) throw timeoutError(`acquiring ${path}`, timeoutMs, path);
    if (Number.isFinite(leftMs)) left = { ...options, signal, timeoutMs: leftMs };
  }
  const work = signal === undefined ? undefined : new AbortController();
  const unfollow = work && follow(work, [lease.signal, signal]);
  let result: T;
  try {
    result = await act(Object.assign(lease, { workSignal: work?.signal ?? lease.signal }));
  } finally {
    const lost = lease.signal.aborted;
    const released = release();
    unfollow?.();
    if (lost) released.catch(() => {});
    else await whileConnected(client, released, signal);
  }
  const loss = lossOf(lease);
  // mutation: lost-lease-rejects
  if (loss !== undefined) throw new LeaseLostError(path, result, loss);
  return result;
}

/**
 * Asks the holder or waiter at `path`, one of a lock's {@link Contender}s, to release the lock. Its lease's
 * `revocation` is aborted, or its Curator revocation listener is called. It may ignore the request. The request
 * overwrites the contender's id in the znode's data.
 *
 * @returns False if its znode no longer exists.
 */
export async function requestRevocation(client: Client, path: string, options: WaitOptions = {}): Promise<boolean> {
  checkRecipe("requestRevocation", client, path, undefined, {});
  return limit(about(client, "asking for", path), options, (signal) => ask(client, path, signal));
}

/** Sends the revocation request, and retries if the reply was lost: the request is idempotent. */
async function ask(client: Client, path: string, signal: AbortSignal): Promise<boolean> {
  let mayHaveAsked = false;
  return retryTransient(client, signal, async () => {
    try {
      await client.set(path, REVOKE, { signal, expectedCodes });
      return true;
    } catch (error) {
      // If the reply to an earlier request was lost, the holder may have noticed it and released the lock.
      if (isCoordinationError(error, "NO_NODE")) return mayHaveAsked;
      if (isCoordinationError(error) && error.outcome === "unknown") mayHaveAsked = true;
      throw error;
    }
  });
}
