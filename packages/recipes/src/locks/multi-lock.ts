/** Acquires several locks together: all or none. */

import { CoordinationError, checkArgument, isCoordinationError, rules, type Zxid } from "@rookery/client";
import { awaitCleanUp, NO_TIMEOUT } from "../support/await-clean-up.ts";
import { badArgument, withMethods } from "../support/checks.ts";
import { describeOwnHold } from "../support/contenders.ts";
import { keepPlace, Place, placeOf } from "../support/create-sequencer.ts";
import { inTime } from "../support/deadline.ts";
import type { Lease, Work } from "../support/lease.ts";
import { checkWait, follow, limit, WAIT_RULES, type WaitOptions } from "../support/waiting.ts";
import { partsOf } from "./multi-lock-parts.ts";
import { type Lock, withLease } from "./queue-lock.ts";

/** The leases of all locks of a {@link MultiLock}. */
export interface MultiLease extends Lease {
  /** In the order in which the locks were given. Each lease has its own token, for what its own lock protects. */
  readonly leases: readonly Lease[];
  /** The highest token of the leases. It grows from holder to holder of the same set of locks. */
  readonly token: Zxid;
  /** Aborted as soon as one of the leases cannot be relied on. */
  readonly signal: AbortSignal;
}

const LOCK = withMethods("a lock, such as a Mutex", "acquire", "tryAcquire");

/**
 * Holds several locks together, or none of them. It acquires them one after the other in the order of their paths,
 * whatever order they were given in, so that two such objects never wait for each other. A program that takes the same
 * locks one by one should use that order, too. If one lock fails, or is lost while the next is waited for, all are
 * released. After a loss the acquisition begins again.
 *
 * ```ts
 * const both = new MultiLock([new Mutex(client, "/accounts/1"), new Mutex(client, "/accounts/2")]);
 * await both.withLock(async ({ signal }) => transfer({ signal }));
 * ```
 *
 * It is as fair as its locks are: it waits in one queue at a time, and holds what it has. A call to one of its locks
 * inside `withLock` waits for its caller, so pass the lease on instead.
 */
export class MultiLock implements Lock {
  /** The path of the first lock. */
  readonly path: string;
  private readonly locks: readonly Lock[];
  private readonly inOrder: readonly Lock[];

  /** @throws CoordinationError `BAD_ARGUMENTS` if there are none, or two of them have the same path. */
  constructor(locks: readonly Lock[]) {
    checkArgument("The locks of MultiLock", locks, rules.array);
    for (const lock of locks) checkArgument("A lock of MultiLock", lock, LOCK);
    const [first] = locks;
    if (first === undefined) throw badArgument("Give at least one lock.");
    const paths = new Set(locks.map(({ path }) => path));
    if (paths.size < locks.length)
      throw badArgument(
        `Two of the locks have the same path, and would wait for each other: ${[...paths].join(", ")}.`,
      );
    this.path = first.path;
    this.locks = [...locks];
    this.inOrder = [...locks].sort((a, b) => (a.path < b.path ? -1 : 1));
  }

  /** @throws CoordinationError as the locks do. All locks have been released then. */
  async acquire(options: WaitOptions = {}): Promise<MultiLease> {
    const place = placeOf(options?.signal);
    let missing = this.locks[0] as Lock;
    const acquire = (lock: Lock, signal: AbortSignal) => {
      missing = lock;
      return lock.acquire({ signal });
    };
    const take = (signal: AbortSignal) => inTime(signal, this.take(signal, place, acquire));
    try {
      return (await limit("acquiring several locks", options, take, WAIT_RULES, place.patience)) as MultiLease;
    } catch (error) {
      if (!isCoordinationError(error, "TIMEOUT")) throw error;
      const { code, message, outcome, path = missing.path, operation, cause } = error;
      const holders = partsOf.get(missing)?.holders;
      const text = `${message}: ${missing.path} was missing${holders === undefined ? "" : describeOwnHold(holders)}`;
      throw new CoordinationError(code, text, { outcome, path, operation, cause });
    }
  }

  /** Does not wait for other holders. Returns undefined if somebody else holds one of the locks. */
  tryAcquire(options: WaitOptions = {}): Promise<MultiLease | undefined> {
    const place = placeOf(options?.signal);
    const take = (signal: AbortSignal) =>
      inTime(
        signal,
        this.take(signal, place, (lock, each) => lock.tryAcquire({ signal: each })),
      );
    return limit("acquiring several locks", options, take, WAIT_RULES, place.patience);
  }

  /** Acquires all locks, calls `act` and releases all locks, as `withLock` of a `Mutex` does. */
  withLock<T>(act: (lease: MultiLease & Work) => T | Promise<T>, options: WaitOptions = {}): Promise<T> {
    const asHolders = (lease: MultiLease & Work) =>
      this.locks.reduce<() => T | Promise<T>>(
        (inner, lock, at) => () => partsOf.get(lock)?.asHolder?.(lease.leases[at] as Lease, inner) ?? inner(),
        () => act(lease),
      )();
    const work = typeof act === "function" ? asHolders : act;
    return withLease(undefined, this.path, (left) => this.acquire(left), work, options);
  }

  private async take(
    signal: AbortSignal,
    place: Place,
    acquire: (lock: Lock, signal: AbortSignal) => Promise<Lease | undefined>,
  ): Promise<MultiLease | undefined> {
    for (;;) {
      signal.throwIfAborted();
      const held = new Map<Lock, Lease>();
      // Once a lease is lost, there is no use in waiting for the next lock.
      const attempt = new AbortController();
      const unfollow = [follow(attempt, [signal])];
      let result: MultiLease | undefined;
      try {
        for (const lock of this.inOrder) {
          // The queue of the first lock decides the order of this object's callers, also after a loss.
          keepPlace(attempt.signal, held.size === 0 ? place : new Place(place.patience));
          const lease = await acquire(lock, attempt.signal);
          if (lease === undefined) return undefined;
          held.set(lock, lease);
          unfollow.push(follow(attempt, [lease.signal]));
        }
        if (!attempt.signal.aborted) {
          result = new AllLeases(this.locks.map((lock) => held.get(lock) as Lease));
          return result;
        }
      } catch (error) {
        if (signal.aborted || !attempt.signal.aborted) throw error;
      } finally {
        for (const each of unfollow) each();
        if (result === undefined) {
          for (const lease of held.values()) lease.release().catch(() => {});
        }
      }
    }
  }
}

class AllLeases implements MultiLease {
  readonly leases: readonly Lease[];
  readonly path: string;
  readonly token: Zxid;
  private readonly ended = new AbortController();
  private readonly unfollow: () => void;
  private released: Promise<void> | undefined;

  constructor(leases: readonly Lease[]) {
    this.leases = leases;
    const newest = leases.reduce((a, b) => (a.token > b.token ? a : b));
    this.path = newest.path;
    this.token = newest.token;
    this.unfollow = follow(
      this.ended,
      leases.map(({ signal }) => signal),
    );
  }

  get signal(): AbortSignal {
    // A lease checks the clock when its signal is read.
    for (const lease of this.leases) void lease.signal;
    return this.ended.signal;
  }

  /** Releases all leases. @throws AggregateError with all failures, after every release has been tried. */
  async release(options?: WaitOptions): Promise<void> {
    checkWait("release", options);
    this.released ??= this.releaseAll();
    return awaitCleanUp(undefined, `releasing ${this.path}`, options, this.released);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  toJSON(): unknown {
    return { path: this.path, token: String(this.token), leases: this.leases };
  }

  private async releaseAll(): Promise<void> {
    this.unfollow();
    this.ended.abort(new CoordinationError("ABORTED", `${this.path} was released`, { path: this.path }));
    const results = await Promise.allSettled(this.leases.map((lease) => lease.release(NO_TIMEOUT)));
    const reasons = results.filter((each) => each.status === "rejected").map(({ reason }) => reason);
    if (reasons.length > 0) throw new AggregateError(reasons, "Some leases could not be released.");
  }
}
