/** A bounded number of holders at a time. */

import {
  type Client,
  CoordinationError,
  checkArgument,
  checkOptions,
  type OptionRules,
  rules,
  type WatchableOptions,
} from "@rookery/client";
import { connected, expectedCodes, retryTransient, unwatchAfter } from "../support/calls.ts";
import { checkRecipe, PATH } from "../support/checks.ts";
import { allChildren } from "../support/children.ts";
import { CONTENDER_RULES, type ContenderOptions, contenderOptions } from "../support/contender-options.ts";
import { type Contender, contenders, limitNamingHolder } from "../support/contenders.ts";
import { type Place, placeOf } from "../support/create-sequencer.ts";
import { inTime } from "../support/deadline.ts";
import type { Work } from "../support/lease.ts";
import { holdOf, isReliable, type LockLease } from "../support/lock-lease.ts";
import { errorOfCall } from "../support/multi-step-outcome.ts";
import { queueKey } from "../support/queue-key.ts";
import { contend, type Queue, Ticket } from "../support/ticket.ts";
import { childPath, inOrder } from "../support/ticket-names.ts";
import { abortable, aborted, about, follow, limit, WAIT_RULES, type WaitOptions } from "../support/waiting.ts";
import { partsOf } from "./multi-lock-parts.ts";
import { type Lock, withLease } from "./queue-lock.ts";
import { type Capacity, superviseTry } from "./semaphore-try.ts";

export interface SemaphoreOptions extends ContenderOptions {
  /** How many leases there are: a number that all users of the path agree on, or the znode that holds the number. */
  readonly limit: number | SemaphoreCount;
}

/**
 * A znode with a count, as Curator's SharedCount or a counter of this package keeps it. A change takes effect at once.
 */
export interface SemaphoreCount {
  readonly path: string;
  /**
   * `int32`: four bytes, most significant first, as in Curator's SharedCount. `text`: decimal digits. Default `int32`.
   */
  readonly format?: "int32" | "text" | undefined;
}

interface CheckedCount {
  readonly path: string;
  readonly format: "int32" | "text";
}

const INT32_MAX = 2 ** 31 - 1;
/** Servers that do not show the leases within this many milliseconds count as overloaded. */
const LEASES_READ_MS = 1000;
/** The reason with which a try leaves the queue. */
const WOULD_WAIT = Symbol("would wait");

const SEMAPHORE_RULES: OptionRules<SemaphoreOptions & { reentrant: never }> = {
  reentrant: rules.unsupported("Take a lease once, and pass it on."),
  ...CONTENDER_RULES,
  limit: rules.required(rules.either(rules.integer(1, INT32_MAX), { ...rules.object, must: "{ path, format }" })),
};
const COUNT_RULES: OptionRules<SemaphoreCount> = { path: rules.required(PATH), format: rules.oneOf("int32", "text") };

/**
 * Gives out up to `limit` leases at a time, in the order of the requests.
 *
 * ```ts
 * const downloads = new Semaphore(client, "/semaphores/downloads", { limit: 5 });
 * await downloads.withLock(async ({ signal }) => download({ signal }));
 * ```
 *
 * - **Fair.** Requests stand in the queue of a mutex. Only the first in the queue waits for a free lease, so a release
 *   wakes one process. A request for several leases gets them together, and nobody overtakes it meanwhile.
 * - **A lower limit** takes no lease away. New leases are given out when enough have been released.
 * - **A connection breaks, the session expires:** as with a {@link Mutex}, for each lease.
 * - **Tokens** ascend from lease to lease, but several are valid at a time.
 *
 * Layout: leases `<path>/leases/_c_<uuid>-lease-<digits>`, the queue `<path>/locks/_c_<uuid>-lock-<digits>`, ephemeral,
 * below containers, as in Curator's InterProcessSemaphoreV2. kazoo's Semaphore has another layout.
 */
export class Semaphore implements Lock {
  readonly path: string;
  private readonly client: Client;
  private readonly count: number | CheckedCount;
  private readonly queue: Queue;
  private readonly leases: Queue;
  /** The read in flight for {@link isFullSince}. */
  private newestGrant: Promise<bigint | undefined> | undefined;

  constructor(client: Client, path: string, options: SemaphoreOptions) {
    checkRecipe("Semaphore", client, path, options, SEMAPHORE_RULES);
    this.client = client;
    this.path = path;
    this.count = countOption(options.limit);
    const { id, acl } = contenderOptions(options);
    const isHeldSince = (zxid: bigint) => this.isFullSince(zxid);
    this.queue = { client, path: childPath(path, "locks"), name: "lock-", id, acl, isHeldSince };
    this.leases = { client, path: childPath(path, "leases"), name: "lease-", id, acl };
    partsOf.set(this, { holders: this.leases });
  }

  /**
   * Waits for a lease. The wait goes on through broken connections and expired sessions; after an expiry it begins
   * again at the end of the queue.
   *
   * @throws CoordinationError `TIMEOUT`, `ABORTED`; `NO_NODE` if the znode of the limit is missing; `CLOSED` …
   */
  async acquire(options: WaitOptions = {}): Promise<LockLease> {
    return (await this.acquireMany(1, options))[0] as LockLease;
  }

  /**
   * Waits for the servers, but not for other holders. Returns undefined if no lease is free, or if somebody waits
   * already. It gives up, too, if a request ahead of it makes no progress for two seconds.
   */
  async tryAcquire(options: WaitOptions = {}): Promise<LockLease | undefined> {
    return (await this.tryAcquireMany(1, options))?.[0];
  }

  /** Waits for `count` leases and gets all of them together. Each one is released by itself. */
  acquireMany(count: number, options: WaitOptions = {}): Promise<readonly LockLease[]> {
    const place = placeOf(options?.signal);
    const take = async (signal: AbortSignal) => {
      this.checkCount(count);
      return (await inTime(signal, this.take(count, signal, place, true))) as readonly LockLease[];
    };
    return limitNamingHolder(about(this.client, "acquiring", this.path), this.leases, options, take, place.patience);
  }

  /** Takes `count` leases. Returns undefined if not as many are free, or if somebody waits already. */
  tryAcquireMany(count: number, options: WaitOptions = {}): Promise<readonly LockLease[] | undefined> {
    const place = placeOf(options?.signal);
    const take = (signal: AbortSignal) => {
      this.checkCount(count);
      return inTime(signal, this.take(count, signal, place, false));
    };
    return limit(about(this.client, "acquiring", this.path), options, take, WAIT_RULES, place.patience);
  }

  /** Acquires a lease, acts and releases it. */
  withLock<T>(act: (lease: LockLease & Work) => T | Promise<T>, options: WaitOptions = {}): Promise<T> {
    return withLease(this.client, this.path, (left) => this.acquire(left), act, options);
  }

  /** The holders of the leases, the oldest first. The last one may still be waiting for its turn. */
  holders(options: WaitOptions = {}): Promise<readonly Contender[]> {
    return limit(about(this.client, "reading the holders of", this.path), options, (signal) =>
      contenders(this.client, this.leases.path, signal),
    );
  }

  private async take(
    count: number,
    signal: AbortSignal,
    place: Place,
    waits: boolean,
  ): Promise<readonly LockLease[] | undefined> {
    for (;;) {
      const turn = await (waits
        ? contend(this.queue, signal, turnOf, undefined, place)
        : this.tryTurn(count, signal, place));
      if (turn === undefined) return undefined;
      const leases = await this.takeInTurn(turn, count, signal, waits);
      if (leases !== "over") return leases;
    }
  }

  /** Waits in the queue only for as long as enough leases are free. */
  private async tryTurn(count: number, signal: AbortSignal, place: Place): Promise<Ticket | undefined> {
    const { client } = this;
    const ended = new AbortController();
    const unfollow = follow(ended, [signal]);
    const key = JSON.stringify([
      queueKey(client, this.path),
      this.count,
      typeof this.count === "number" || client.chroot,
    ]);
    const giveUp = (error: unknown = WOULD_WAIT) => ended.abort(error);
    let unsupervise: (() => void) | undefined;
    const stays = async () => {
      unsupervise ??= superviseTry(client, key, (each) => this.readCapacity(each), { count, giveUp });
      return true;
    };
    try {
      return await contend({ ...this.queue, isTry: true }, ended.signal, turnOf, stays, place);
    } catch (error) {
      if (error === WOULD_WAIT) return undefined;
      throw errorOfCall(ended.signal, error);
    } finally {
      unfollow();
      unsupervise?.();
    }
  }

  /** Whether all leases have been held since before this zxid. Callers that time out together share the requests. */
  private async isFullSince(zxid: bigint): Promise<boolean> {
    const { client, leases } = this;
    const read = async (signal: AbortSignal) => {
      const [names, most] = await Promise.all([allChildren(client, leases.path, signal), this.readLimit(signal)]);
      if (most <= 0) return 0n;
      const newest = inOrder(names)[most - 1];
      return newest === undefined
        ? undefined
        : (await client.exists(childPath(leases.path, newest), { signal }))?.czxid;
    };
    this.newestGrant ??= limit("reading the leases", { timeoutMs: LEASES_READ_MS }, read).finally(() => {
      this.newestGrant = undefined;
    });
    const newestZxid = await this.newestGrant;
    return newestZxid !== undefined && newestZxid < zxid;
  }

  private async readCapacity(signal: AbortSignal): Promise<Capacity> {
    const read = () => this.client.exists(this.leases.path, { signal });
    const [stat, most] = await Promise.all([retryTransient(this.client, signal, read), this.readLimit(signal)]);
    return { free: most - (stat?.numChildren ?? 0), zxid: stat?.pzxid };
  }

  /**
   * Takes the leases once this request is first in the queue, and leaves the queue. Returns `over` if its queue ticket
   * or a lease's ticket was lost.
   */
  private async takeInTurn(
    turn: Ticket,
    count: number,
    signal: AbortSignal,
    waits: boolean,
  ): Promise<readonly LockLease[] | undefined | "over"> {
    const tickets: Ticket[] = [];
    const ended = new AbortController();
    const unfollowTurn = follow(ended, [turn.signal]);
    const unfollow = [follow(ended, [signal])];
    const leaveQueue = () => {
      unfollowTurn();
      if (!turn.signal.aborted) turn.leaveSoon();
    };
    const take = async () => {
      const ticket = await Ticket.take(this.leases, ended.signal);
      tickets.push(ticket);
      unfollow.push(follow(ended, [ticket.signal]));
    };
    let leases: readonly LockLease[] | undefined;
    try {
      // Everybody else in the queue waits for this stretch, so the creates and the count share one round trip.
      const taking = Promise.allSettled(Array.from({ length: count }, take));
      const capacity = this.readCapacity(ended.signal).catch(() => undefined);
      const failure = (await taking).find((result) => result.status === "rejected");
      if (failure !== undefined) throw failure.reason;
      // mutation: semaphore-counts-own
      let isWithin = provesCapacity(await capacity, tickets);
      while (!isWithin) {
        isWithin = await this.hasCapacity(tickets, ended.signal, waits);
        if (!isWithin && !waits) return undefined;
      }
      leaveQueue();
      await abortable(Promise.all(tickets.map(({ watching }) => watching)), ended.signal);
      while (leases === undefined) {
        ended.signal.throwIfAborted();
        const holds = tickets.every(isReliable) ? tickets.map(holdOf) : [undefined];
        if (holds.every((hold) => hold !== undefined)) {
          leases = holds;
        } else {
          for (const hold of holds) hold?.end(new CoordinationError("ABORTED", `${this.path} is not granted yet`));
          // The reply to this read follows the confirmation of the session.
          await this.isWithin(tickets, ended.signal);
        }
      }
      for (const ticket of tickets) ticket.isGranted = true;
      return leases;
    } catch (error) {
      if (ended.signal.aborted && !signal.aborted) return "over";
      throw error;
    } finally {
      for (const each of unfollow) each();
      if (leases === undefined) {
        for (const ticket of tickets) ticket.leaveSoon();
      }
      leaveQueue();
    }
  }

  /**
   * Whether these tickets are within the limit. If they are not and `waits` is true, resolves with false at the next
   * change.
   */
  private async hasCapacity(tickets: readonly Ticket[], signal: AbortSignal, waits: boolean): Promise<boolean> {
    if (!waits) return this.isWithin(tickets, signal);
    const { client, leases, count } = this;
    const woken = new AbortController();
    const watch = () => woken.abort();
    const unfollow = follow(woken, [signal]);
    const change = aborted(woken.signal).then(() => false);
    const checking = this.isWithin(tickets, signal, watch);
    try {
      const isWithin = await Promise.race([checking.then((within) => within || change), change]);
      signal.throwIfAborted();
      return isWithin;
    } finally {
      unfollow();
      unwatchAfter(checking, client, leases.path, watch);
      if (typeof count !== "number") unwatchAfter(checking, client, count.path, watch);
    }
  }

  private async isWithin(tickets: readonly Ticket[], signal: AbortSignal, watch?: () => void): Promise<boolean> {
    const { client, leases } = this;
    const read = async () => {
      await connected(client, signal);
      // Only a listing can set a watch on the children. Their number is enough otherwise.
      const [all, ...own] = await Promise.all([
        watch === undefined
          ? client.exists(leases.path, { signal })
          : client.getChildren(leases.path, watching(watch, signal)).then(({ stat }) => stat),
        ...tickets.map(({ path }) => client.exists(path, { signal })),
      ]);
      return own.includes(undefined) ? undefined : all?.numChildren;
    };
    const taken = await retryTransient(client, signal, read);
    const most = await this.readLimit(signal, watch);
    return taken !== undefined && taken <= most;
  }

  private async readLimit(signal: AbortSignal, watch?: () => void): Promise<number> {
    const { client, count } = this;
    if (typeof count === "number") return count;
    const read = () => client.get(count.path, watching(watch, signal));
    const { data } = await retryTransient(client, signal, read);
    const value = count.format === "int32" ? (data.length === 4 ? data.readInt32BE() : Number.NaN) : digits(data);
    if (!Number.isNaN(value)) return value;
    const text = `${count.path} holds no count in the format ${count.format}: ${JSON.stringify(data.toString("latin1"))}.`;
    throw new CoordinationError("BAD_ARGUMENTS", text, { path: count.path });
  }

  private checkCount(count: number): void {
    const most = typeof this.count === "number" ? this.count : INT32_MAX;
    checkArgument("The number of leases", count, rules.integer(1, most));
  }
}

/** A brief disconnection does not cost the position in the queue, since only the leases must be reliable. */
function turnOf(ticket: Ticket): Ticket {
  return ticket;
}

/** Whether a count shows that the tickets are within the limit. It must be of a state in which they were created. */
function provesCapacity(capacity: Capacity | undefined, tickets: readonly Ticket[]): boolean {
  if (capacity?.zxid === undefined) return false;
  const { free, zxid } = capacity;
  return free >= 0 && tickets.every(({ token }) => token <= zxid);
}

/** A call that sets a watch must not be aborted once it was sent. The watch can only be removed after the reply. */
function watching(watch: (() => void) | undefined, signal: AbortSignal): WatchableOptions {
  return watch === undefined ? { signal, expectedCodes } : { watch, expectedCodes };
}

function digits(data: Buffer): number {
  const text = data.toString("latin1").trim();
  return /^-?[0-9]{1,10}$/.test(text) ? Number(text) : Number.NaN;
}

/** @throws CoordinationError `BAD_ARGUMENTS` */
function countOption(count: number | SemaphoreCount): number | CheckedCount {
  if (typeof count === "number") return count;
  const { path, format } = count;
  // A SharedCount or a Counter may be passed in place of its path.
  const isRecipe = typeof Object(count).set === "function";
  checkOptions("the limit of Semaphore", isRecipe ? { path, format } : count, COUNT_RULES);
  return { path, format: format ?? "int32" };
}
