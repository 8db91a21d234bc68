/** A mutex for each key. */

import { type Client, checkArgument, pathSegment, rules } from "@rookery/client";
import { checkRecipe } from "../support/checks.ts";
import { contenderOptions } from "../support/contender-options.ts";
import type { Work } from "../support/lease.ts";
import type { LockLease } from "../support/lock-lease.ts";
import { childPath } from "../support/ticket-names.ts";
import type { WaitOptions } from "../support/waiting.ts";
import { type KeyLock, LockOfKey, withKey } from "./key-lock.ts";
import type { MutexOptions } from "./mutex.ts";
import { LOCK_RULES } from "./queue-lock.ts";

/**
 * Locks any string, such as an order's id or a URL, in one call.
 *
 * ```ts
 * const orders = new Locks(client, "/locks/orders");
 * await orders.withLock(order.id, async ({ signal, token }) => ship(order, { signal, token }));
 * ```
 *
 * - **Each key is a {@link Mutex}** with these options, and has its guarantees. Different keys are independent.
 * - **Not re-entrant.** A call for a key inside that key's `withLock` waits for its caller, and the process gets the
 *   warning `ROOKERY_NESTED_LOCK`. Pass the lease on instead.
 * - **An unused key costs nothing.** If `Locks` has created its znode, that is deleted about a second after the last
 *   use. A client keeps up to 256 keys for that second, and deletes others at once. If it is closed or crashes
 *   meanwhile, the znode is left to the servers, which delete empty containers within about a minute.
 * - **The path is for locks alone.** A key's znode refuses data with `NO_AUTH`, since it would be deleted with the key.
 * - **Async context.** It uses an AsyncLocalStorage, which slows the process's promises before Node 24.
 *
 * Layout: that of a {@link Mutex} at `<path>/<pathSegment(key)>`, a container with the data `rookery-locks`.
 */
export class Locks {
  readonly path: string;
  private readonly client: Client;
  private readonly options: MutexOptions;

  constructor(client: Client, path: string, options: MutexOptions = {}) {
    checkRecipe("Locks", client, path, options, LOCK_RULES);
    this.client = client;
    this.path = path;
    this.options = contenderOptions(options);
  }

  /**
   * Acquires the lock of `key`, calls `act` and releases the lock, as `withLock` of a {@link Mutex} does.
   *
   * @throws What `act` throws. CoordinationError `LEASE_LOST`, `TIMEOUT`, `ABORTED`; `CLOSED` if the client is closed;
   *   `NO_AUTH` …
   */
  async withLock<T>(
    key: string,
    act: (lease: LockLease & Work) => T | Promise<T>,
    options: WaitOptions = {},
  ): Promise<T> {
    checkArgument("The key of withLock", key, rules.string);
    const path = childPath(this.path, pathSegment(key));
    return withKey({ client: this.client, path, options: this.options }, act, options);
  }

  /**
   * The lock of `key`, with `withLock`, `acquire`, `tryAcquire` and `contenders`, or for a {@link MultiLock}. It is the
   * lock that `withLock` takes. The object holds nothing while it has no holder and no waiter, so keep it or drop it as
   * you like.
   *
   * ```ts
   * await using lease = await orders.get(order.id).tryAcquire();
   * if (lease !== undefined) await ship(order, lease);
   * ```
   */
  get(key: string): KeyLock {
    checkArgument("The key of get", key, rules.string);
    const path = childPath(this.path, pathSegment(key));
    return new LockOfKey({ client: this.client, path, options: this.options });
  }
}
