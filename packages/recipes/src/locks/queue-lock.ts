/** What mutexes and both halves of a read-write lock have in common: a lease is a place in a queue whose turn has come. */

import { type Client, isCoordinationError } from "@rookery/client";
import { persist } from "../support/calls.ts";
import { checkPath } from "../support/checks.ts";
import { whileConnected } from "../support/cleaned-up.ts";
import { type CheckedContender, type ContenderOptions, contenderOptions } from "../support/contender-options.ts";
import { Hold, type LockLease } from "../support/hold.ts";
import type { Lease } from "../support/lease.ts";
import { type Contender, contend, contenders, limitTurn, type Place, type Queue, REVOKE } from "../support/place.ts";
import { limit, type WaitOptions } from "../support/waiting.ts";

/** A lock with one holder, or with a limited number of holders: a mutex, half of a read-write lock, a semaphore, a {@link MultiLock}. */
export interface Lock {
  readonly path: string;
  /**
   * Waits for the lock. The wait goes on through broken connections and expired sessions; after an expiry it begins again at the end of the
   * queue.
   *
   * @throws CoordinationError `TIMEOUT`, `ABORTED`; `CLOSED` if the client is closed; `NO_AUTH` …
   */
  acquire(options?: WaitOptions): Promise<Lease>;
  /** Waits for the servers, but not for other holders. Returns undefined if somebody else holds the lock, or was earlier. */
  tryAcquire(options?: WaitOptions): Promise<Lease | undefined>;
}

export type LockOptions = ContenderOptions;

export abstract class QueueLock<L extends LockLease = LockLease> implements Lock {
  readonly path: string;
  protected readonly client: Client;
  /** @internal */
  protected readonly options: CheckedContender;
  private readonly queue: Queue;

  /** @internal */
  protected constructor(
    client: Client,
    path: string,
    name: string,
    waitFor: Queue["waitFor"],
    options: ContenderOptions,
  ) {
    this.client = client;
    this.path = checkPath(path);
    this.options = contenderOptions(options);
    const { id, acl } = this.options;
    this.queue = { client, path, name, id, acl, waitFor };
  }

  /**
   * Waits for the lock. The wait goes on through broken connections and expired sessions; after an expiry it begins again at the end of the
   * queue.
   *
   * @throws CoordinationError `TIMEOUT`, with the holder in its message; `ABORTED`; `CLOSED` if the client is closed; `NO_AUTH` …
   */
  acquire(options: WaitOptions = {}): Promise<L> {
    return limitTurn(`acquiring ${this.path}`, this.queue, options, async (signal) => {
      return (await contend(this.queue, signal, (place) => this.leaseOf(place))) as L;
    });
  }

  /** Waits for the servers, but not for other holders. Returns undefined if somebody else holds the lock, or was earlier. */
  tryAcquire(options: WaitOptions = {}): Promise<L | undefined> {
    return limit(`acquiring ${this.path}`, options, (signal) =>
      contend(
        this.queue,
        signal,
        (place) => this.leaseOf(place),
        async () => false,
      ),
    );
  }

  /**
   * Acquires the lock, calls `act` and releases the lock. Resolves or rejects as `act` does, whether or not the lease was lost meanwhile.
   * So pass `lease.signal` on to the work. If the servers do not answer the release, it goes on in the background.
   */
  withLock<T>(act: (lease: L) => T | Promise<T>, options: WaitOptions = {}): Promise<T> {
    return during(this.client, () => this.acquire(options), act);
  }

  /** All holders and waiters, in order. */
  contenders(options: WaitOptions = {}): Promise<readonly Contender[]> {
    return limit(`reading the contenders of ${this.path}`, options, (signal) =>
      contenders(this.client, this.path, signal),
    );
  }

  /** @internal */
  protected abstract leaseOf(place: Place): L | undefined;
}

/**
 * Calls `act` under a lease, then releases the lease. A lease that was lost before `act` could begin is exchanged for another.
 *
 * @param client - The client of the lock; undefined if there are several.
 */
export async function during<L extends Lease, T>(
  client: Client | undefined,
  acquire: () => L | Promise<L>,
  act: (lease: L) => T | Promise<T>,
): Promise<T> {
  let lease = await acquire();
  for (; lease.signal.aborted; lease = await acquire()) lease.release().catch(() => {});
  try {
    return await act(lease);
  } finally {
    const lost = lease.signal.aborted;
    const released = lease.release();
    if (lost) released.catch(() => {});
    else await whileConnected(client, released);
  }
}

export function holdOf(place: Place, { lossPolicy }: CheckedContender): LockLease | undefined {
  return Hold.of(place, lossPolicy);
}

/**
 * Asks the holder or waiter at `path`, one of a lock's {@link Contender}s, to let go. Its lease's `revocation` is aborted, or its Curator
 * revocation listener is called. It may ignore the request. The request overwrites the id that it has given itself.
 *
 * @returns False if it has gone already.
 */
export function requestRevocation(client: Client, path: string, options: WaitOptions = {}): Promise<boolean> {
  return limit(`asking for ${path}`, options, (signal) => ask(client, path, signal));
}

/** Asks again if the reply was lost: asking twice has no other effect than asking once. */
async function ask(client: Client, path: string, signal: AbortSignal): Promise<boolean> {
  let mayHaveAsked = false;
  return persist(signal, async () => {
    try {
      await client.set(path, REVOKE, { signal });
      return true;
    } catch (error) {
      // If the reply to an earlier request was lost, the holder may have heard of it and let go.
      if (isCoordinationError(error, "NO_NODE")) return mayHaveAsked;
      if (isCoordinationError(error) && error.outcome === "unknown") mayHaveAsked = true;
      throw error;
    }
  });
}
