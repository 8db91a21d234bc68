/** Works a queue off under locks, so that no item is lost when the process that works on it dies. */

import { randomUUID } from "node:crypto";
import {
  type Client,
  CoordinationError,
  type CoordinationErrorCode,
  isCoordinationError,
  offAbort,
  onAbort,
  type SessionId,
  type SessionState,
  TransactionError,
  type Zxid,
} from "@rookery/client";
import { Bell, pause } from "../support/bell.ts";
import { isInterruption, persist, withGrace } from "../support/calls.ts";
import { badArgument, positiveInteger } from "../support/checks.ts";
import { cleanedUp } from "../support/cleaned-up.ts";
import type { LossPolicy } from "../support/lease.ts";
import type { AnyTransaction } from "../support/once.ts";
import { deleteQuietly } from "../support/protected-create.ts";
import { warn } from "../support/tell.ts";
import { failedName, REASON, reasonOf } from "./failed.ts";
import type { QueueHost } from "./host.ts";
import { prefixOf } from "./layout.ts";

/** What a handler can know of the item that it works on. */
export interface ItemContext {
  /** The path of the item's znode. */
  readonly path: string;
  /**
   * Aborted when the lock cannot be relied on any more. From then on, another consumer may work on the same item. If the handler finishes
   * all the same, the item is deleted unless another consumer has begun.
   */
  readonly signal: AbortSignal;
  /** A fencing token: the zxid that created the lock. A consumer that gets the same item later has a higher one. */
  readonly token: Zxid;
  /**
   * 1 for the first attempt at this item. An attempt counts if it failed and the item was left in its place (`retry`). A process that died
   * in the middle of one does not count, and neither does one that the ACL does not allow to write to the item.
   */
  readonly attempt: number;
}

export type Handler<T> = (item: T, context: ItemContext) => Promise<unknown> | unknown;

/**
 * - `retry` leaves the item in its place, and nobody gets it for a time that doubles with each failure.
 * - `fail` moves the item to the queue's `failedPath`, where {@link BaseQueue.failures} finds it.
 * - `requeue` puts a new item at the end, whose attempts are counted anew.
 * - `release` leaves the item where it is, for the next consumer at once.
 * - `delete` removes the item, so that nobody gets it again.
 */
export type FailureDecision = "retry" | "fail" | "requeue" | "release" | "delete";

export interface ConsumeOptions {
  /** Aborting it ends `consume`: no further item is begun. */
  readonly signal?: AbortSignal | undefined;
  /**
   * How many items are worked on at a time, a positive integer. With the default of 1 the items are worked off in order. A function can
   * change the number while `consume` runs. It is asked before each item, and each second while all places are taken. With 0 no item is
   * begun.
   */
  readonly concurrency?: number | (() => number) | undefined;
  /**
   * After so many failed attempts the decision is `fail` where it would have been `retry`. A positive integer. Default: no bound.
   */
  readonly attemptsMax?: number | undefined;
  /**
   * Decides about an item whose handler has thrown, or that cannot be decoded. An error of this function ends `consume`. Default: `retry`.
   * Without this function each error is shown as a warning of the process.
   */
  readonly onFailure?:
    | ((error: unknown, context: ItemContext) => FailureDecision | Promise<FailureDecision>)
    | undefined;
  /**
   * After a failure, one of the `concurrency` places stays taken for this long, in milliseconds, so that a bad item does not spin. This is
   * also how long the item rests after its first `retry`. Default 1000.
   */
  readonly failurePauseMs?: number | undefined;
  /** The longest rest of an item between two attempts, in milliseconds. If its consumer ends meanwhile, the rest does, too. Default 300_000. */
  readonly failurePauseMsMax?: number | undefined;
  /** When a lock counts as lost. Default `connection`. */
  readonly lossPolicy?: LossPolicy | undefined;
}

/** An item as it was read. */
interface Item {
  readonly data: Buffer;
  /** How often the znode was written: once for each attempt that failed. */
  readonly version: number;
}

interface Lock {
  readonly name: string;
  readonly path: string;
  /** The session that its ephemeral belongs to. */
  readonly session: SessionId;
  readonly token: Zxid;
  readonly loss: AbortController;
}

export class Consumer<T> {
  private readonly host: QueueHost<T>;
  private readonly client: Client;
  private readonly handler: Handler<T>;
  private readonly options: ConsumeOptions;
  private readonly places: () => number;
  private readonly attemptsMax: number;
  private readonly failurePauseMs: number;
  private readonly failurePauseMsMax: number;
  private readonly lossPolicy: LossPolicy;
  /** Aborted when no further item may be begun. */
  private readonly stop = new AbortController();
  private failure: { readonly error: unknown } | undefined;
  /** The items in work, until nothing of them is left to do on the servers. */
  private readonly running = new Set<Promise<unknown>>();
  /** The same items, until their handlers have ended. */
  private readonly handling = new Set<Promise<unknown>>();
  /** The items that rest between two attempts. This consumer keeps their locks. */
  private readonly resting = new Set<Promise<unknown>>();
  /** Rings when one of the places may have become free. */
  private readonly freed = new Bell();
  private readonly held = new Set<Lock>();
  /** True if an item was locked and not begun. The next item to lock must then be looked for anew. */
  private hasPutBack = false;

  constructor(host: QueueHost<T>, handler: Handler<T>, options: ConsumeOptions) {
    const { concurrency = 1, attemptsMax = Number.POSITIVE_INFINITY, lossPolicy = "connection" } = options;
    const { failurePauseMs = 1000, failurePauseMsMax = 300_000 } = options;
    if (typeof handler !== "function") throw badArgument("handler must be a function that takes an item.");
    if (typeof concurrency !== "function") positiveInteger("concurrency", concurrency);
    if (attemptsMax !== Number.POSITIVE_INFINITY) positiveInteger("attemptsMax", attemptsMax);
    for (const [name, ms] of Object.entries({ failurePauseMs, failurePauseMsMax }))
      if (!(ms >= 0)) throw badArgument(`${name} is ${String(ms)}: it must be a number of ms from 0.`);
    if (lossPolicy !== "connection" && lossPolicy !== "session")
      throw badArgument(`lossPolicy is ${String(lossPolicy)}: it must be "connection" or "session".`);
    this.host = host;
    this.client = host.client;
    this.handler = handler;
    this.options = options;
    this.places = typeof concurrency === "function" ? () => checkedPlaces(concurrency()) : () => concurrency;
    this.attemptsMax = attemptsMax;
    this.failurePauseMs = failurePauseMs;
    this.failurePauseMsMax = failurePauseMsMax;
    this.lossPolicy = lossPolicy;
  }

  async run(): Promise<void> {
    const { signal } = this.options;
    const stop = () => this.stop.abort();
    if (signal?.aborted === true) return;
    if (signal !== undefined) onAbort(signal, stop);
    const onState = (state: SessionState) => this.onState(state);
    this.client.events.on("state", onState);
    const bell = new Bell();
    try {
      await this.dispatch(bell);
    } catch (error) {
      if (!this.stop.signal.aborted) this.fail(error);
    } finally {
      this.host.unwatch(bell);
      const handled = Promise.all(this.handling);
      const settled = Promise.all(this.running).then(() => Promise.all(this.resting));
      await cleanedUp(this.client, `consuming ${this.host.path}`, undefined, settled, handled);
      this.client.events.off("state", onState);
      if (signal !== undefined) offAbort(signal, stop);
    }
    if (this.failure !== undefined) throw this.failure.error;
  }

  private async dispatch(bell: Bell): Promise<void> {
    const { host, running } = this;
    const { signal } = this.stop;
    let names: string[] = [];
    while (!signal.aborted) {
      if (running.size >= this.places()) {
        // Without a place no call is made that would tell.
        const { state } = this.client;
        if (state === "closed" || state === "auth-failed")
          throw new CoordinationError(
            SESSION_ENDS.get(state) ?? "CLOSED",
            `consuming ${host.path}: the client has ended`,
          );
        await this.placeFree(signal);
        continue;
      }
      // Items that come in order stay in order. In other queues, an item that has just come may be the first.
      if (names.length === 0 || this.hasPutBack || (host.layout.rank !== undefined && bell.hasRung)) {
        bell.silence();
        this.hasPutBack = false;
        const found = await host.find(bell, signal);
        names = found.names;
        if (names.length === 0) {
          await bell.wait(signal, found.dueInMs);
          continue;
        }
      }
      const lock = await this.lock(names.shift() as string);
      if (lock === undefined) continue;
      if (signal.aborted) {
        this.settle(this.release(lock));
        return;
      }
      const handled = this.handle(lock);
      this.track(this.handling, handled);
      this.settle(handled.then((settle) => settle()));
    }
  }

  /** Resolves when an item is done with, or when a `concurrency` that can change is to be looked at again. */
  private placeFree(signal: AbortSignal): Promise<void> {
    // A race of the items in work would leave something at a slow one for each item that passes it.
    this.freed.silence();
    return this.freed.wait(signal, typeof this.options.concurrency === "function" ? PLACES_LOOK_MS : undefined);
  }

  /** Takes one of the `concurrency` places until `work` has ended. */
  private settle(work: Promise<void>): void {
    this.track(
      this.running,
      work.catch((error) => this.fail(error)),
    );
  }

  private track(all: Set<Promise<unknown>>, work: Promise<unknown>): void {
    const ended = work.catch(() => {});
    all.add(ended);
    void ended.then(() => {
      all.delete(ended);
      if (all === this.running) this.freed.ring();
    });
  }

  private fail(error: unknown): void {
    this.failure ??= { error };
    this.stop.abort();
  }

  private onState(state: SessionState): void {
    const ended = SESSION_ENDS.get(state);
    if (ended === undefined && (state === "connected" || this.lossPolicy === "session")) return;
    const code = ended ?? "CONNECTION_LOSS";
    for (const { loss, path } of this.held)
      loss.abort(new CoordinationError(code, `the lock ${path} cannot be relied on any more: ${state}`, { path }));
  }

  // ── One item ───────────────────────────────────────────────────────────────────────────────────────────────

  /** Gives an item to the handler. Resolves with what is to be done about the item then. */
  private async handle(lock: Lock): Promise<() => Promise<void>> {
    const { signal } = lock.loss;
    this.held.add(lock);
    this.onState(this.client.state);
    let item: Item | undefined;
    let context = contextOf(this.itemPath(lock.name), signal, lock.token, 1);
    try {
      item = await this.read(lock.name);
      // The lock was lost meanwhile, so do not begin. The item is free as before, and first in line.
      if (signal.aborted) this.hasPutBack = true;
      if (item === undefined || signal.aborted) return () => this.release(lock);
      context = contextOf(context.path, signal, lock.token, item.version + 1);
      for (const payload of this.host.layout.unframe(item.data)) await this.handler(this.host.decode(payload), context);
    } catch (error) {
      return this.onFailure(lock, item, error, context);
    } finally {
      this.held.delete(lock);
    }
    return () => this.finish(lock, (transaction) => transaction);
  }

  private async onFailure(
    lock: Lock,
    item: Item | undefined,
    error: unknown,
    context: ItemContext,
  ): Promise<() => Promise<void>> {
    let decision: FailureDecision;
    try {
      // The item could not be read, which is not the handler's fault.
      if (item === undefined) throw error;
      decision = (await this.options.onFailure?.(error, context)) ?? "retry";
      if (decision === "retry" && context.attempt >= this.attemptsMax) decision = "fail";
      if (this.options.onFailure === undefined) warn(`${context.path}: attempt ${context.attempt} failed`, error);
    } catch (failure) {
      return async () => {
        await this.release(lock);
        // Nobody needs an item any more that could not be read before the end.
        if (item !== undefined || !this.stop.signal.aborted) throw failure;
      };
    }
    return async () => {
      await this.decided(decision, lock, item, error);
      await pause(this.failurePauseMs, this.stop.signal).catch(() => {});
    };
  }

  private async decided(decision: FailureDecision, lock: Lock, item: Item, error: unknown): Promise<void> {
    const { path, acl } = this.host;
    switch (decision) {
      case "retry":
        return this.retry(lock, item);
      case "fail":
        return this.setAside(lock, item, error);
      case "release":
        return this.release(lock);
      case "delete":
        return this.finish(lock, (transaction) => transaction);
      case "requeue":
        return this.finish(lock, (transaction) =>
          transaction.create(`${path}/${prefixOf(lock.name)}`, item.data, { sequential: true, acl }),
        );
      default:
        await this.release(lock);
        throw badArgument(
          `onFailure returned ${String(decision)}: it must be retry, fail, requeue, release or delete, or nothing.`,
        );
    }
  }

  /** Counts the attempt, and keeps the lock while the item rests. The item takes none of the places meanwhile. */
  private async retry(lock: Lock, { data, version }: Item): Promise<void> {
    await persist(undefined, async () => {
      try {
        await this.client.set(this.itemPath(lock.name), data, { version });
      } catch (error) {
        // A consumer needs no right to write, unless it relies on the count.
        if (isCoordinationError(error, "NO_AUTH") && this.attemptsMax === Number.POSITIVE_INFINITY) return;
        // An earlier try was applied, or somebody took the item in spite of the lock.
        if (!isCoordinationError(error, "BAD_VERSION", "NO_NODE")) throw error;
      }
    }).catch((error) => this.giveUp(lock, error));
    const ms = Math.min(this.failurePauseMs * 2 ** Math.min(version, 30), this.failurePauseMsMax);
    const rest = async () => {
      await pause(ms, this.stop.signal).catch(() => {});
      await this.release(lock);
    };
    this.track(
      this.resting,
      rest().catch((error) => this.fail(error)),
    );
  }

  /** Moves an item that has failed for good to where people find it, with the reason below it. */
  private async setAside(lock: Lock, item: Item, error: unknown): Promise<void> {
    const { failedPath, acl } = this.host;
    const path = `${failedPath}/${failedName(lock.name, lock.token)}`;
    const reason = reasonOf(error, item.version + 1);
    await persist(undefined, () => this.client.ensurePath(failedPath, { acl })).catch((failure) =>
      this.giveUp(lock, failure),
    );
    try {
      await this.finish(lock, (transaction) =>
        transaction.create(path, item.data, { acl }).create(`${path}/${REASON}`, reason, { acl }),
      );
    } catch (failure) {
      // With its reason the item does not fit into one request.
      if (!isCoordinationError(failure, "REQUEST_TOO_LARGE")) throw failure;
      await this.retry(lock, item);
    }
  }

  /** The session may outlive this consumer, and the item must not stay locked for so long. */
  private async giveUp(lock: Lock, error: unknown): Promise<never> {
    await this.release(lock);
    throw error;
  }

  private read(name: string): Promise<Item | undefined> {
    const { signal } = this.stop;
    return persist(signal, async () => {
      try {
        const { data, stat } = await this.client.get(this.itemPath(name), { signal });
        return { data, version: stat.version };
      } catch (error) {
        if (isCoordinationError(error, "NO_NODE")) return undefined;
        throw error;
      }
    });
  }

  // ── Locks ──────────────────────────────────────────────────────────────────────────────────────────────────

  /** Locks an item. Returns undefined if another consumer was faster, or if the item has gone. */
  private async lock(name: string): Promise<Lock | undefined> {
    const { client } = this;
    const { locksPath, acl } = this.host;
    const { signal } = this.stop;
    const path = `${locksPath}/${name}`;
    const id = randomUUID();
    let mayBeOurs = false;
    try {
      for (let attempt = 0; ; attempt++) {
        if (attempt > 0) await pauseFor(attempt, signal);
        try {
          const transaction = client.transaction().check(this.itemPath(name));
          const locking = transaction.create(path, id, { mode: "ephemeral", acl });
          const [, created] = await withGrace(client, signal, (late) => locking.commit({ signal: late }));
          return this.lockOf(name, path, created.stat.czxid);
        } catch (error) {
          if (error instanceof TransactionError) {
            if (error.index === 1 && error.code === "NODE_EXISTS")
              return mayBeOurs ? await this.ownLock(name, path, id, signal) : undefined;
            if (error.index === 0 && error.code === "NO_NODE") {
              if (mayBeOurs) this.releaseIfOurs(name, path, id);
              return undefined;
            }
            if (error.index !== 1 || error.code !== "NO_NODE") throw error;
            await this.ensureLocks(signal);
          } else {
            if (isCoordinationError(error) && error.outcome === "unknown") mayBeOurs = true;
            if (!isInterruption(error)) throw error;
          }
        }
      }
    } catch (error) {
      if (mayBeOurs) this.releaseIfOurs(name, path, id);
      throw error;
    }
  }

  private lockOf(name: string, path: string, token: Zxid): Lock {
    return { name, path, session: this.client.sessionId, token, loss: new AbortController() };
  }

  /** The lock that an earlier try has created, if it did. A lock of an expired session goes by itself. */
  private ownLock(name: string, path: string, id: string, signal?: AbortSignal): Promise<Lock | undefined> {
    return persist(signal, async () => {
      try {
        const { data, stat } = await this.client.get(path, { signal });
        if (data.toString() !== id || stat.ephemeralOwner !== this.client.sessionId) return undefined;
        return this.lockOf(name, path, stat.czxid);
      } catch (error) {
        if (isCoordinationError(error, "NO_NODE")) return undefined;
        throw error;
      }
    });
  }

  /** Releases a lock that a request may have created although it was given up. Runs in the background. */
  private releaseIfOurs(name: string, path: string, id: string): void {
    const act = async () => {
      const lock = await this.ownLock(name, path, id);
      if (lock !== undefined) await this.release(lock);
    };
    // If this fails, the client has ended, and the lock goes with the session.
    act().catch(() => {});
  }

  private async release({ path, session, token }: Lock): Promise<void> {
    let wasTried = false;
    await persist(undefined, async () => {
      if (wasTried) {
        // The earlier try may have been applied, and the lock of the next consumer has the same path.
        await this.client.sync(path);
        if ((await this.client.exists(path))?.czxid !== token) return;
      }
      wasTried = true;
      // In another session, the lock belongs to another consumer.
      if (this.client.sessionId === session) await deleteQuietly(this.client, path);
    });
  }

  /**
   * Deletes an item together with its lock, and adds the operations of `write`. If the lock was lost, the item is deleted only if nobody
   * has locked it since.
   */
  private async finish(lock: Lock, write: (transaction: AnyTransaction) => AnyTransaction): Promise<void> {
    const { client } = this;
    const item = this.itemPath(lock.name);
    let isHeld = true;
    for (let attempt = 0; ; attempt++) {
      if (attempt > 0) await pauseFor(attempt);
      // Nothing is awaited between this look and the call. So the request is sent in that session or not at all.
      isHeld &&= client.sessionId === lock.session;
      const transaction: AnyTransaction = client.transaction();
      const begun = isHeld
        ? transaction
        : transaction.create(lock.path, undefined, { mode: "ephemeral", acl: this.host.acl });
      try {
        await write(begun.delete(item)).delete(lock.path).commit();
        return;
      } catch (error) {
        if (!(error instanceof TransactionError)) {
          if (!isInterruption(error)) throw error;
        } else if (error.code === "NO_NODE" && error.path === item) {
          // An earlier try was applied, or somebody took the item in spite of the lock.
          if (isHeld) await this.release(lock);
          return;
        } else if (error.code === "NODE_EXISTS" && !isHeld) {
          return;
        } else if (error.code === "NO_NODE" && error.path === lock.path) {
          if (!isHeld) await this.ensureLocks();
          // Somebody deleted the lock.
          isHeld = false;
        } else {
          if (isHeld) await this.release(lock);
          throw error;
        }
      }
    }
  }

  private ensureLocks(signal?: AbortSignal): Promise<void> {
    const { locksPath, acl } = this.host;
    return persist(signal, () => this.client.ensurePath(locksPath, { container: true, acl, signal }));
  }

  private itemPath(name: string): string {
    return `${this.host.path}/${name}`;
  }
}

/** The session states that end every lock. */
const SESSION_ENDS: ReadonlyMap<SessionState, CoordinationErrorCode> = new Map<SessionState, CoordinationErrorCode>([
  ["expired", "SESSION_EXPIRED"],
  ["auth-failed", "AUTH_FAILED"],
  ["closed", "CLOSED"],
]);

/** How often a `concurrency` that can change is looked at while all places are taken, in milliseconds. */
const PLACES_LOOK_MS = 1000;

function checkedPlaces(places: number): number {
  if (Number.isInteger(places) && places >= 0) return places;
  throw badArgument(`concurrency returned ${String(places)}: it must be an integer from 0.`);
}

function contextOf(path: string, signal: AbortSignal, token: Zxid, attempt: number): ItemContext {
  const context = { path, signal, token, attempt };
  return Object.defineProperty(context, "toJSON", { value: () => ({ path, token: String(token), attempt }) });
}

const PAUSE_MS = 20;
const PAUSE_MS_MAX = 1000;

function pauseFor(attempt: number, signal?: AbortSignal): Promise<void> {
  return pause(Math.random() * Math.min(PAUSE_MS * 2 ** Math.min(attempt, 10), PAUSE_MS_MAX), signal);
}
