/** A mutex for each key. */

import { type Client, checkArgument, isCoordinationError, pathSegment, rules } from "@rookery/client";
import { expectedCodes } from "../support/calls.ts";
import { checkRecipe } from "../support/checks.ts";
import { contenderOptions } from "../support/contender-options.ts";
import type { LockLease } from "../support/hold.ts";
import type { Work } from "../support/lease.ts";
import { childPath } from "../support/ticket-names.ts";
import { checkWait, type WaitOptions } from "../support/waiting.ts";
import { MUTEX_RULES, Mutex, type MutexOptions } from "./mutex.ts";
import { runAsHolder } from "./nesting.ts";

/** A key that has a holder or a waiter. */
interface Key {
  readonly mutex: Mutex;
  /** Resolves with whether the key's znode has the {@link MARK}. */
  readonly isMarked: Promise<boolean>;
  calls: number;
}

/** The data of a key's znode that this class has created, in any process. */
const MARK = "rookery-locks";

/** The keys in use in each session, by chroot, options and path. */
const keysInUse = new WeakMap<Client["events"], Map<string, Key>>();

/**
 * Locks any string, such as an order's id or a URL, in one call.
 *
 * ```ts
 * const orders = new Locks(client, "/locks/orders");
 * await orders.withLock(order.id, async ({ signal, token }) => ship(order, { signal, token }));
 * ```
 *
 * - **Each key is a {@link Mutex}** with these options, and has its guarantees. Different keys are independent.
 * - **Re-entrant** with `reentrant: true`: everything that the function calls or starts gets its key again at once, on
 *   every compiler and runtime. So a call that the function does not await to its end runs beside it. Instances with
 *   the same client, path and options count as one.
 * - **An unused key costs nothing.** Its object is dropped, and its last user deletes its znode, if `Locks` has created
 *   that. After a crash or a broken connection, the znode is left to the servers, which delete empty containers.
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
    checkArgument("The function of withLock", act, rules.function);
    checkWait("withLock", options);
    const { client } = this;
    const path = childPath(this.path, pathSegment(key));
    const name = `${this.scope}${path}`;
    const all = keysInUse.get(client.events) ?? new Map<string, Key>();
    keysInUse.set(client.events, all);
    // mutation: keys-share-object
    const used = all.get(name) ?? this.open(path, options?.signal);
    all.set(name, used);
    used.calls++;
    try {
      return await used.mutex.withLock(this.options.reentrant ? act : asHolder(client, path, act), options);
    } finally {
      // mutation: keys-are-dropped
      if (--used.calls === 0) {
        all.delete(name);
        this.tidy(path, used).catch(() => {});
      }
    }
  }

  private open(path: string, signal: AbortSignal | undefined): Key {
    const { client, options } = this;
    // Servers keep a container that never had a child, so it is created only if a ticket follows at once.
    const isQueuing = client.state === "connected" && signal?.aborted !== true;
    const isMarked = isQueuing ? this.create(path).catch(() => false) : Promise.resolve(false);
    return { mutex: new Mutex(client, path, options), isMarked, calls: 0 };
  }

  /**
   * Creates the key's znode ahead of the first ticket, in the same round trip. If that fails, the mutex creates the
   * znode or reports the error.
   */
  private async create(path: string): Promise<boolean> {
    const { client } = this;
    const how = { mode: "container", acl: this.options.acl, expectedCodes } as const;
    const createKey = () => client.create(path, MARK, how);
    try {
      await createKey().catch((error) => {
        if (!isCoordinationError(error, "NO_NODE")) throw error;
        // With `parents` the creates would not be pipelined, and the mutex would come first.
        for (const { index } of path.matchAll(/(?!^)\//g))
          client.create(path.slice(0, index), undefined, how).catch(() => {});
        return createKey();
      });
      return true;
    } catch (error) {
      if (!isCoordinationError(error, "NODE_EXISTS")) throw error;
      return (await client.get(path, { expectedCodes })).data.toString() === MARK;
    }
  }

  /**
   * Servers delete only 10,000 empty containers a minute by default, and one process can lock many more keys. A znode
   * without the mark, or that somebody has written to, may be the program's own.
   */
  private async tidy(path: string, { isMarked }: Key): Promise<void> {
    // mutation: keys-tidy-own
    if (await isMarked) await this.client.delete(path, { version: 0, expectedCodes });
  }
}

/** Makes a holder known that cannot be re-entered, so that a call which waits for it gets a warning. */
function asHolder<L extends LockLease, T>(client: Client, path: string, act: (lease: L) => T | Promise<T>) {
  return async (lease: L): Promise<T> => {
    const { signal } = lease;
    let isOver = false;
    // A broken connection is the only loss that keeps the znode.
    const isBlocking = () => !isOver && (!signal.aborted || isCoordinationError(signal.reason, "CONNECTION_LOSS"));
    try {
      return await runAsHolder({ client, path, isOver: () => isOver, isBlocking }, () => act(lease));
    } finally {
      isOver = true;
    }
  };
}
