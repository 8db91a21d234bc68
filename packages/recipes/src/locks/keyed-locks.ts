/** A mutex for each key. */

import { type Client, checkArgument, pathSegment, rules } from "@rookery/client";
import { checkRecipe } from "../support/checks.ts";
import { contenderOptions } from "../support/contender-options.ts";
import type { Work } from "../support/lease.ts";
import type { LockLease } from "../support/lock-lease.ts";
import { childPath } from "../support/ticket-names.ts";
import type { WaitOptions } from "../support/waiting.ts";
import { type KeyLock, LockOfKey, withKey } from "./key-lock.ts";
import { MUTEX_RULES, type MutexOptions } from "./mutex.ts";

/**
 * Locks any string, such as an order's id or a URL, in one call.
 *
 * ```ts
 * const orders = new Locks(client, "/locks/orders");
 * await orders.withLock(order.id, async ({ signal, token }) => ship(order, { signal, token }));
 * ```
 *
 * - **Each key is a {@link Mutex}** with these options, and has its guarantees. Different keys are independent.
 * - **Re-entrant** with `reentrant: true`: everything that the function calls or starts gets its key again at once.
 *   So a call that the function does not await to its end runs beside it. Instances with
 *   the same client, path and options count as one.
 * - **An unused key costs nothing.** If `Locks` has created its znode, that is deleted about a second after the last
 *   use. A client keeps up to 256 keys for that second, and deletes others at once. If it is closed or crashes
 *   meanwhile, the znode is left to the servers, which delete empty containers within about a minute.
 * - **The path is for locks alone.** Data that is written to a key's znode is deleted with it. The process gets the
 *   warning `ROOKERY_DATA_AT_LOCK`, once.
 * - **Async context.** It uses an AsyncLocalStorage, which slows the process's promises before Node 24.
 *
 * Layout: that of a {@link Mutex} at `<path>/<pathSegment(key)>`, a container with the data `rookery-locks`.
 */
export class Locks {
  readonly path: string;
  private readonly client: Client;
  private readonly options: MutexOptions;
  /** Equal for the instances of a session that may share their objects. */
  private readonly scope: string;

  constructor(client: Client, path: string, options: MutexOptions = {}) {
    checkRecipe("Locks", client, path, options, MUTEX_RULES);
    this.client = client;
    this.path = path;
    this.options = { ...contenderOptions(options), reentrant: options.reentrant === true };
    this.scope = JSON.stringify([client.chroot, this.options]);
  }

  /**
   * Acquires the lock of `key`, calls `act` and releases the lock, as `withLock` of a {@link Mutex} does.
   *
   * @throws What `act` throws. CoordinationError `TIMEOUT`, `ABORTED`; `CLOSED` if the client is closed; `NO_AUTH` …
   */
  async withLock<T>(
    key: string,
    act: (lease: LockLease & Work) => T | Promise<T>,
    options: WaitOptions = {},
  ): Promise<T> {
    checkArgument("The key of withLock", key, rules.string);
    const path = childPath(this.path, pathSegment(key));
    return withKey({ client: this.client, path, options: this.options, scope: this.scope }, act, options);
  }

  /**
   * The lock of `key`, with `withLock`, `acquire`, `tryAcquire` and `contenders`, or for a {@link MultiLock}. It is the
   * lock that `withLock` takes. The object holds nothing while it has no holder and no waiter, so keep it or drop it as
   * you like.
   *
   * A lease of `acquire` or `tryAcquire` cannot be re-entered. With `reentrant: true`, a call of this client that waits
   * for one gives the warning `ROOKERY_NESTED_LOCK`.
   *
   * ```ts
   * await using lease = await orders.get(order.id).tryAcquire();
   * if (lease !== undefined) await ship(order, lease);
   * ```
   */
  get(key: string): KeyLock {
    checkArgument("The key of get", key, rules.string);
    const path = childPath(this.path, pathSegment(key));
    return new LockOfKey({ client: this.client, path, options: this.options, scope: this.scope });
  }
}
