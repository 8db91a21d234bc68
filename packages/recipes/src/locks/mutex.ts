/** A lock with one holder at a time. */

import { AsyncLocalStorage } from "node:async_hooks";
import { type Client, CoordinationError, type Zxid } from "@rookery/client";
import { cleanedUp, FOR_CERTAIN } from "../support/cleaned-up.ts";
import type { LockLease } from "../support/hold.ts";
import { contenders, type Place, waitForPredecessor } from "../support/place.ts";
import { follow, limit, type WaitOptions } from "../support/waiting.ts";
import { during, holdOf, type LockOptions, QueueLock, requestRevocation } from "./queue-lock.ts";

export interface MutexOptions extends LockOptions {
  /** Whether code that runs inside `withLock` gets the lock again at once. Default false: such code would wait for itself for ever. */
  readonly reentrant?: boolean | undefined;
}

/**
 * A lock with one holder at a time, in the order of the requests.
 *
 * ```ts
 * const mutex = new Mutex(client, "/locks/report");
 * await mutex.withLock(async (lease) => writeReport({ token: lease.token, signal: lease.signal }));
 * ```
 *
 * - **Fair.** Each waiter waits only for the one before it, and a release wakes one waiter.
 * - **A connection breaks** while the lock is held: `lease.signal` is aborted, since the servers may give the lock to another client when
 *   the session's time is over (see {@link LossPolicy}). A waiter keeps its place.
 * - **The session expires** while the lock is held: `lease.signal` is aborted. A waiter takes another place, at the end.
 * - **Pauses.** A holder that was paused may wake too late and act once more. No lock across processes can prevent that. Send `lease.token`
 *   with what you write, and let the resource refuse a token that is lower than one it has seen.
 *
 * Re-entrant (`reentrant: true`): code that runs in the function given to `withLock` gets a lease on the same znode at once if it uses the
 * same instance. That holds for everything that the function calls or starts. It follows the chain of asynchronous calls, as in
 * AsyncLocalStorage, so parallel branches that start inside count as the holder, too. The znode goes when all of these leases have been
 * released. After a loss of the lock, such calls fail with its reason. `acquire` begins no such chain, since nobody could tell where it
 * ends.
 *
 * Layout: `<path>/_c_<uuid>-lock-<digits>`, ephemeral, below containers, as in Curator's InterProcessMutex. Every child that ends in ten
 * digits counts, so this lock also waits for kazoo's Lock and for go-zookeeper's Lock. go-zookeeper's Lock waits for this one, too. kazoo's
 * Lock does so only if it is given `extra_lock_patterns=["-lock-"]`. Create the path as a persistent znode for kazoo, which looks for it
 * only once: a container goes when it is empty. kazoo and Curator do not exclude each other, even with that pattern.
 */
export class Mutex extends QueueLock {
  private readonly chain: AsyncLocalStorage<Shared> | undefined;

  constructor(client: Client, path: string, options: MutexOptions = {}) {
    super(client, path, "lock-", waitForPredecessor, options);
    const { reentrant = false } = options;
    if (typeof reentrant !== "boolean")
      throw new CoordinationError("BAD_ARGUMENTS", `reentrant is ${String(reentrant)}: it must be true or false.`);
    this.chain = reentrant ? new AsyncLocalStorage() : undefined;
  }

  override async acquire(options: WaitOptions = {}): Promise<LockLease> {
    return this.held()?.again() ?? super.acquire(options);
  }

  override async tryAcquire(options: WaitOptions = {}): Promise<LockLease | undefined> {
    return this.held()?.again() ?? super.tryAcquire(options);
  }

  override withLock<T>(act: (lease: LockLease) => T | Promise<T>, options: WaitOptions = {}): Promise<T> {
    const { chain } = this;
    if (chain === undefined) return super.withLock(act, options);
    const held = this.held();
    if (held !== undefined) return during(this.client, () => held.again(), act);
    let shared: Shared;
    const acquire = async () => {
      shared = new Shared(this.client, await super.acquire(options));
      return shared.share();
    };
    return during(this.client, acquire, (lease) => chain.run(shared, () => act(lease)));
  }

  /** Asks the present holder to let go, see {@link requestRevocation}. Resolves with false if nobody holds the lock. */
  requestRelease(options: WaitOptions = {}): Promise<boolean> {
    return limit(`asking for ${this.path}`, options, async (signal) => {
      for (;;) {
        const [holder] = await contenders(this.client, this.path, signal);
        if (holder === undefined) return false;
        if (await requestRevocation(this.client, holder.path, { signal })) return true;
      }
    });
  }

  /** @internal */
  protected leaseOf(place: Place): LockLease | undefined {
    return holdOf(place, this.options);
  }

  /** The lease that this chain of calls holds, unless it has been released. */
  private held(): Shared | undefined {
    const shared = this.chain?.getStore();
    return shared === undefined || shared.isOver ? undefined : shared;
  }
}

/** A lease that several leases share. */
class Shared {
  private readonly client: Client;
  private readonly lease: LockLease;
  private count = 0;
  isOver = false;

  constructor(client: Client, lease: LockLease) {
    this.client = client;
    this.lease = lease;
  }

  /** Another lease on the lock while it is held. @throws The reason for which the lock was lost. */
  again(): LockLease {
    this.lease.signal.throwIfAborted();
    return this.share();
  }

  share(): LockLease {
    this.count++;
    return new Share(this.client, this.lease, () => this.onRelease());
  }

  private async onRelease(): Promise<void> {
    if (--this.count > 0) return;
    this.isOver = true;
    await this.lease.release(FOR_CERTAIN);
  }
}

class Share implements LockLease {
  private readonly client: Client;
  private readonly lease: LockLease;
  private readonly ended = new AbortController();
  private readonly unfollow: () => void;
  private readonly onRelease: () => Promise<void>;
  private released: Promise<void> | undefined;

  constructor(client: Client, lease: LockLease, onRelease: () => Promise<void>) {
    this.client = client;
    this.lease = lease;
    this.onRelease = onRelease;
    this.unfollow = follow(this.ended, [lease.signal]);
  }

  get path(): string {
    return this.lease.path;
  }

  get token(): Zxid {
    return this.lease.token;
  }

  get signal(): AbortSignal {
    return this.ended.signal;
  }

  get revocation(): AbortSignal {
    return this.lease.revocation;
  }

  release(options?: WaitOptions): Promise<void> {
    if (this.released === undefined) {
      this.released = this.onRelease();
      this.unfollow();
      this.ended.abort(new CoordinationError("ABORTED", `${this.path} was released`, { path: this.path }));
    }
    return cleanedUp(this.client, `releasing ${this.path}`, options, this.released);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  toJSON(): unknown {
    return this.lease;
  }
}
