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
  /** Resolves with whether this session has created the key's znode. */
  readonly isCreated: Promise<boolean>;
  calls: number;
}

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
 * - **An unused key costs nothing.** Its object is dropped, and its znode is deleted if this client has created it. A
 *   znode that another process still uses then is left to the servers, which delete empty containers.
 * - **Async context.** It uses an AsyncLocalStorage, which slows the process's promises before Node 24.
 *
 * Layout: that of a {@link Mutex} at `<path>/<pathSegment(key)>`.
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
    const used = all.get(name) ?? this.open(path);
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

  private open(path: string): Key {
    const { client, options } = this;
    // Without a connection the creates would pile up, since no caller's timeout ends them.
    const isCreated = client.state === "connected" ? this.create(path) : Promise.resolve(false);
    return { mutex: new Mutex(client, path, options), isCreated, calls: 0 };
  }

  /**
   * Creates the key's znode ahead of the first ticket, in the same round trip. If that fails, the mutex creates the
   * znode or reports the error.
   */
  private async create(path: string): Promise<boolean> {
    const how = { mode: "container", acl: this.options.acl, expectedCodes } as const;
    try {
      await this.client.create(path, undefined, how);
      return true;
    } catch (error) {
      if (!isCoordinationError(error, "NO_NODE")) return false;
    }
    // With `parents` the creates would not be pipelined, and the mutex would come first.
    const paths = [...path.matchAll(/\/[^/]+/g)].map((name) => path.slice(0, name.index + name[0].length));
    const results = await Promise.allSettled(paths.map((each) => this.client.create(each, undefined, how)));
    return results.at(-1)?.status === "fulfilled";
  }

  /**
   * Servers delete only 10,000 empty containers a minute by default, and one process can lock many more keys. A znode
   * that existed before, or that somebody has written to, may be the program's own.
   */
  private async tidy(path: string, { isCreated }: Key): Promise<void> {
    // mutation: keys-tidy-own
    if (await isCreated) await this.client.delete(path, { version: 0, expectedCodes });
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
