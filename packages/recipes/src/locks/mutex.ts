/** A lock with one holder at a time. */

import { type Client, type OptionRules, rules } from "@rookery/client";
import { checkRecipe } from "../support/checks.ts";
import { CONTENDER_RULES } from "../support/contender-options.ts";
import { contenders } from "../support/contenders.ts";
import type { LockLease } from "../support/lock-lease.ts";
import type { Ticket } from "../support/ticket.ts";
import { about, limit, type WaitOptions } from "../support/waiting.ts";
import { holdOf, type LockOptions, QueueLock, requestRevocation } from "./queue-lock.ts";
import { Chains } from "./reentry.ts";

export interface MutexOptions extends LockOptions {
  /**
   * Whether code that runs inside `withLock` gets the lock again at once. Default false: such code would wait for
   * itself for ever.
   */
  readonly reentrant?: boolean | undefined;
}

export const MUTEX_RULES: OptionRules<MutexOptions> = { ...CONTENDER_RULES, reentrant: rules.boolean };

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
 * - **A connection breaks** while the lock is held: `lease.signal` is aborted, since the servers may give the lock to
 *   another client when the session's time is over. With `lossPolicy: "timeout"`, the lock survives a reconnect (see
 *   {@link LossPolicy}). A waiter keeps its place.
 * - **The session expires** while the lock is held: `lease.signal` is aborted. A waiter takes another place, at the
 *   end.
 * - **Pauses.** A holder that was paused may wake too late and act once more. No lock across processes can prevent
 *   that. Send `lease.token` with what you write, and let the resource refuse a token that is lower than one it has
 *   seen.
 *
 * Re-entrant (`reentrant: true`): code that runs in the function given to `withLock` gets a lease on the same znode at
 * once if it uses the same instance. That holds for everything that the function calls or starts. It follows the chain
 * of asynchronous calls, as in AsyncLocalStorage, so parallel branches that start inside count as the holder, too. The
 * znode goes when all of these leases have been released. After a loss of the lock, such calls fail with its reason.
 * `acquire` begins no such chain, since nobody could tell where it ends.
 *
 * Another instance with the same client and path does not re-enter. Its call queues behind its caller, which is a
 * deadlock if the caller awaits it, and the process gets the warning `ROOKERY_NESTED_LOCK`. Share one instance, or use
 * {@link Locks}.
 *
 * Store no data at the path. A missing path is created as a container, which the servers delete when it is empty.
 *
 * Layout: `<path>/_c_<uuid>-lock-<digits>`, ephemeral, below containers, as in Curator's InterProcessMutex. Every
 * ephemeral child that ends in ten digits counts, so this lock also waits for kazoo's Lock and for go-zookeeper's Lock.
 * go-zookeeper's Lock waits for this one, too. kazoo's Lock does so only if it is given
 * `extra_lock_patterns=["-lock-"]`. Create the path as a persistent znode for kazoo, which looks for it only once: a
 * container goes when it is empty. kazoo and Curator do not exclude each other, even with that pattern.
 */
export class Mutex extends QueueLock {
  constructor(client: Client, path: string, options: MutexOptions = {}) {
    checkRecipe("Mutex", client, path, options, MUTEX_RULES);
    super(client, path, "lock-", options, options.reentrant ? new Chains(client, path).any() : undefined);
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
    return holdOf(ticket, this.options);
  }
}
