/** A lock with one holder at a time. */

import type { Client } from "@rookery/client";
import { checkRecipe } from "../support/checks.ts";
import { contenders } from "../support/contenders.ts";
import { holdOf, type LockLease } from "../support/lock-lease.ts";
import type { Ticket } from "../support/ticket.ts";
import { about, limit, type WaitOptions } from "../support/waiting.ts";
import { LOCK_RULES, type LockOptions, QueueLock, requestRevocation } from "./queue-lock.ts";

export type MutexOptions = LockOptions;

/**
 * A lock with one holder at a time, in the order of the requests. For a lock per key, use {@link Locks}.
 *
 * ```ts
 * const mutex = new Mutex(client, "/locks/report");
 * await mutex.withLock(async (lease) => writeReport({ token: lease.token, signal: lease.signal }));
 * ```
 *
 * - **Fair.** Each waiter waits only for the one before it, and a release wakes one waiter.
 * - **One round trip** grants a free lock whose path exists. It takes two if the client's last call met another
 *   client, or if the path has other children.
 * - **Many callers** of one client have a znode each, and share their reads: a call costs the same however many wait.
 *   They keep their order under every fault: if one must queue again, the later ones follow it to the end.
 * - **Overload.** With `timeoutMs`, the lock keeps serving when more callers come than it can serve: see
 *   {@link WaitOptions.timeoutMs}. Clients that call it only once need jitter in their timeouts.
 * - **Tries.** Of several tries for a free lock one wins, not always the first.
 * - **A connection breaks:** the holder keeps the lock while the client reconnects. If that takes too long,
 *   `lease.signal` is aborted before the servers can give the lock to another client. A waiter keeps its place.
 * - **The session expires** while the lock is held: `lease.signal` is aborted. A waiter takes another place, at the
 *   end.
 * - **Pauses.** A holder that was paused may wake too late and act once more. No lock across processes can prevent
 *   that. Send `lease.token` with what you write, and let the resource refuse a token that is lower than one it has
 *   seen.
 *
 * The lock is not re-entrant. A call inside `withLock` queues behind its caller, which is a deadlock if the caller
 * awaits it. Pass the lease to the code that needs the lock.
 *
 * A missing path is created as a container that takes no data, and that the servers delete when it is empty.
 *
 * Layout: `<path>/_c_<uuid>-lock-<digits>`, ephemeral, below containers, as in Curator's InterProcessMutex. Every
 * ephemeral child that ends in ten digits counts, so this lock also waits for kazoo's Lock and for go-zookeeper's Lock.
 * go-zookeeper's Lock waits for this one, too. kazoo's Lock does so only if it is given
 * `extra_lock_patterns=["-lock-"]`. Create the path as a persistent znode for kazoo, which looks for it only once: a
 * container goes when it is empty. kazoo and Curator do not exclude each other, even with that pattern.
 */
export class Mutex extends QueueLock {
  constructor(client: Client, path: string, options: MutexOptions = {}) {
    checkRecipe("Mutex", client, path, options, LOCK_RULES);
    super(client, path, "lock-", options);
  }

  /**
   * Asks the current holder to release the lock, see {@link requestRevocation}. Resolves with false if nobody holds the
   * lock.
   */
  requestRelease(options: WaitOptions = {}): Promise<boolean> {
    return limit(about(this.client, "asking for", this.path), options, async (signal) => {
      for (;;) {
        const [holder] = await contenders(this.client, this.path, signal);
        if (holder === undefined) return false;
        if (await requestRevocation(this.client, holder.path, { signal })) return true;
      }
    });
  }

  /** @internal */
  protected leaseOf(ticket: Ticket): LockLease | undefined {
    return holdOf(ticket);
  }
}
