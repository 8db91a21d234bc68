/**
 * What all queues do: put, peek, take, and consume items under locks. Queues differ in their layouts, and in the
 * options of a new item.
 */

import type { EventEmitter } from "node:events";
import {
  type Acl,
  type Client,
  checkArgument,
  checkedEmitter,
  checkOptions,
  type OptionRules,
  rules,
} from "@rookery/client";
import { Bell } from "../support/auto-reset-event.ts";
import { unwatch, upToDate } from "../support/calls.ts";
import {
  badArgument,
  CODEC,
  checkRecipe,
  INFINITY,
  OWN_PATH,
  POSITIVE_INTEGER,
  type RuleTable,
  SIGNAL_RULES,
} from "../support/checks.ts";
import { allChildren } from "../support/children.ts";
import { bytesCodec, type Codec, encodeWith } from "../support/codec.ts";
import { problemsTo } from "../support/notify.ts";
import { isRefusal, Recovery } from "../support/recovery.ts";
import { afterEarlierCalls, isRunning, readInOrder, runSerially } from "../support/run-serially.ts";
import { type Callers, runSharing } from "../support/shared-write.ts";
import { isStop } from "../support/stopping.ts";
import { about, limit, WAIT_RULES, type WaitOptions } from "../support/waiting.ts";
import type { ConsumeOptions, Handler, QueueEvents } from "./consume-options.ts";
import { Consumer } from "./consumer.ts";
import { countItems, type QueueCounts } from "./counts.ts";
import type { FailedItem } from "./dead-letter-format.ts";
import { DeadLetters } from "./dead-letters.ts";
import { ItemInDoubtError } from "./item-in-doubt.ts";
import { isItem, type Layout } from "./layout.ts";
import { OFFER_RULES, offerOptions } from "./offer-options.ts";
import { commitOnce, type QueueHost, queuePaths, type Write } from "./queue-context.ts";
import { Taker } from "./taker.ts";

export interface QueueOptions<T> {
  /** How items are stored in their znodes. Default: as the bytes themselves. */
  readonly codec?: Codec<T> | undefined;
  /**
   * While the queue has this many items, putting waits. A positive integer. Default: no bound. Each producer checks the
   * bound independently, so several producers at once may exceed the bound by as many items as they put.
   */
  readonly maxItems?: number | undefined;
  /**
   * The parent of the consumers' locks, which are named like the items, of the items' crash counts and backoffs, and of
   * one marker znode per client. The markers keep an operation whose reply was lost from being applied twice.
   * All users of a queue must have the same path. Default: the queue's path and `-locks`.
   */
  readonly locksPath?: string | undefined;
  /** The parent of the dead letters, see {@link BaseQueue.failures}. Default: the queue's path and `-failed`. */
  readonly failedPath?: string | undefined;
  /** The ACL of all znodes. Default: the client's. */
  readonly acl?: readonly Acl[] | undefined;
}

/** What can be put into a queue of `T`. If the items are bytes, strings are accepted, too. */
export type Putable<T> = T | (Buffer extends T ? Uint8Array | string : never);

export interface FailuresOptions extends WaitOptions {
  /** How many dead letters to return at most. Default: all. */
  readonly limit?: number | undefined;
  /** The last dead letter of the page before. It need not exist any more. */
  readonly after?: Pick<FailedItem<unknown>, "path"> | undefined;
}

export interface BulkOptions<T> extends WaitOptions {
  /** Chooses the dead letters for which it returns a truthy value. It may not be asynchronous. Default: all. */
  readonly where?: ((failure: FailedItem<T>) => boolean) | undefined;
}

/** About what a create takes in a request, besides its path and its data. */
const CREATE_BYTES = 64;

const QUEUE_RULES: OptionRules<QueueOptions<unknown>> = {
  codec: CODEC,
  maxItems: rules.either(POSITIVE_INTEGER, INFINITY),
  locksPath: OWN_PATH,
  failedPath: OWN_PATH,
  acl: rules.acl,
};
const FAILURES_RULES: OptionRules<FailuresOptions> = { ...WAIT_RULES, limit: POSITIVE_INTEGER, after: rules.object };
/**
 * These options are refused: if one that narrows the selection were ignored, the call would affect every dead letter.
 */
const NO_CHOICE = rules.unsupported("Choose the dead letters with where.");
const BULK_RULES: OptionRules<BulkOptions<unknown>> & RuleTable = {
  ...WAIT_RULES,
  where: rules.function,
  filter: NO_CHOICE,
  predicate: NO_CHOICE,
  when: NO_CHOICE,
  limit: NO_CHOICE,
  after: NO_CHOICE,
  before: NO_CHOICE,
  olderThanMs: NO_CHOICE,
};

export abstract class BaseQueue<T> {
  readonly client: Client;
  readonly path: string;
  readonly locksPath: string;
  readonly failedPath: string;
  /** Reports the runs of this object's consumers. */
  readonly events: EventEmitter<QueueEvents> = checkedEmitter<QueueEvents>("A queue", {
    started: true,
    completed: true,
    failed: true,
    interrupted: true,
    deadLettered: true,
    problem: true,
  });
  /** @internal */
  protected readonly host: QueueHost<T>;
  /** @internal */
  protected readonly taker: Taker<T>;
  private readonly deadLetters: DeadLetters<T>;
  private readonly maxItems: number;

  /** @internal */
  constructor(client: Client, path: string, layout: Layout, options: QueueOptions<T>) {
    checkRecipe(new.target.name, client, path, options, QUEUE_RULES, OWN_PATH);
    const { codec = bytesCodec as unknown as Codec<T>, maxItems = Number.POSITIVE_INFINITY, acl } = options;
    const { locksPath, failedPath } = queuePaths(path, options);
    if (locksPath === path || failedPath === path)
      throw badArgument("locksPath and failedPath must differ from the path of the queue.", path);
    this.client = client;
    this.path = path;
    this.locksPath = locksPath;
    this.failedPath = failedPath;
    this.maxItems = maxItems;
    this.host = { client, path, locksPath, failedPath, acl, layout, codec, events: this.events };
    this.taker = new Taker(this.host);
    this.deadLetters = new DeadLetters(this.host);
  }

  /** How many items there are, including those that somebody is working on. */
  size(options?: WaitOptions): Promise<number> {
    return limit(
      about(this.client, "reading the size of", this.path),
      options,
      async (signal) => (await this.readInOrder(signal, () => this.names(signal))).length,
    );
  }

  /**
   * How many items are in each state, across all consumers. The numbers come from several reads, not from one point in
   * time.
   */
  counts(options?: WaitOptions): Promise<QueueCounts> {
    return limit(about(this.client, "counting the items of", this.path), options, async (signal) => {
      const { client, locksPath, failedPath } = this;
      const [names, lockChildren, failed] = await this.readInOrder(signal, () =>
        Promise.all([
          this.names(signal),
          allChildren(client, locksPath, signal),
          client.exists(failedPath, { signal }),
        ]),
      );
      return { ...countItems(this.host.layout, names, lockChildren, Date.now()), failed: failed?.numChildren ?? 0 };
    });
  }

  /** The item that would be taken next. It stays in the queue. Undefined if there is none. */
  peek(options?: WaitOptions): Promise<T | undefined> {
    return limit(about(this.client, "peeking into", this.path), options, (signal) => this.taker.peek(signal));
  }

  /**
   * Takes the first item that nobody is working on; undefined if there is none. Only one caller gets an item, and the
   * item is taken once even if replies are lost. No removal begins after the timeout or an abort. One that is under way
   * is awaited for up to a session timeout more, and its item is returned, since it would be lost otherwise.
   *
   * @throws ItemInDoubtError with the item, if the session or the client ends, or that time passes, before the outcome
   *   is known. If an item cannot be decoded, the codec's error is thrown, and the item stays.
   */
  poll(options?: WaitOptions): Promise<T | undefined> {
    return limit(
      about(this.client, "polling", this.path),
      options,
      async (signal) => (await this.taker.take(undefined, signal)).item?.value,
    );
  }

  /**
   * Like {@link poll}, but waits for an item. A new item wakes all waiters, and no two of them get the same item.
   *
   * @throws As `poll`. CoordinationError `TIMEOUT`, `ABORTED`: no item was removed.
   */
  take(options?: WaitOptions): Promise<T> {
    return limit(about(this.client, "taking from", this.path), options, async (signal) => {
      const { item: first } = await this.taker.take(undefined, signal);
      if (first !== undefined) return first.value;
      const bell = new Bell();
      try {
        for (;;) {
          const { item, dueInMs } = await this.taker.take(bell, signal);
          if (item !== undefined) return item.value;
          await bell.wait(signal, dueInMs);
        }
      } finally {
        this.unwatch(bell);
      }
    });
  }

  /**
   * Takes one item after another. The iterator is done when the signal is aborted. Leaving the loop ends it,
   * too. If a server refuses a request, as with a full disk, it reports a `problem` and tries again. It
   * throws an {@link ItemInDoubtError}, so that the loop's owner gets the item.
   */
  async *items(options: Pick<WaitOptions, "signal"> = {}): AsyncGenerator<T, void, undefined> {
    checkOptions("items", options, SIGNAL_RULES);
    const { signal } = options;
    const recovery = new Recovery(this.client, problemsTo(this.events, `taking from ${this.path} tries again`));
    const isRepeated = (error: unknown) => isRefusal(error) && !(error instanceof ItemInDoubtError);
    const take = (limits: AbortSignal) => recovery.run(limits, () => this.take({ signal }), isRepeated);
    try {
      for (;;) yield await limit(`taking from ${this.path}`, { signal }, take);
    } catch (error) {
      if (!isStop(error, signal)) throw error;
    }
  }

  [Symbol.asyncIterator](): AsyncGenerator<T, void, undefined> {
    return this.items();
  }

  /**
   * Consumes items. Each item is locked, given to `handler`, and deleted when the handler has succeeded. Each item is
   * handled at least once: if this process dies or its session expires, the lock goes with the session, and another
   * consumer gets the item. So a handler may see an item twice, and a handler that was paused may still work when
   * another has begun: see `context.signal` and `context.token`.
   *
   * An item whose handler throws is tried again after a backoff, and `attemptsMax` or `onFailure` say when it becomes a
   * dead letter. A handler that throws after it has lost its lock, or because of `signal`, was interrupted: that uses
   * up no attempt. A run that never reports its end, or loses its lock after blocking the event loop, is a crash, and
   * `crashesMax` limits those.
   *
   * Resolves when `signal` has been aborted and all handlers have ended, or `graceMs` has passed. The items that they
   * finished are deleted. If the servers do not answer for 3 seconds, that goes on in the background, and what is left
   * of it at the end of the session is handled again. Before the end, `consume` goes on through broken connections and
   * expired sessions. If a server refuses a request, as with a full disk, it reports a `problem` and tries again after
   * a backoff.
   *
   * @throws CoordinationError `CLOSED` if the client is closed; `NO_AUTH` … if the queue cannot be read at the start.
   *   What `onFailure` or `concurrency` throws.
   */
  async consume(handler: Handler<T>, options: ConsumeOptions<T> = {}): Promise<void> {
    await new Consumer(this.host, handler, options).run();
  }

  /**
   * The dead letters, in the order of their names: see `attemptsMax`, `crashesMax` and `fail` of
   * {@link ConsumeOptions}. With `limit` and `after` they come page by page.
   */
  failures(options: FailuresOptions = {}): Promise<readonly FailedItem<T>[]> {
    const read = (signal: AbortSignal) => {
      const { after, limit: most = Number.POSITIVE_INFINITY } = options;
      const from = after === undefined ? "" : this.deadLetters.nameOf(after);
      return this.readInOrder(signal, () => this.deadLetters.page(from, most, signal));
    };
    return limit(about(this.client, "reading", this.failedPath), options, read, FAILURES_RULES);
  }

  /**
   * Puts a dead letter back at the end of the queue, once. Returns false if it has gone, or if a job with its id is in
   * the queue.
   */
  restore(failure: Pick<FailedItem<T>, "path">, options?: WaitOptions): Promise<boolean> {
    return limit(about(this.client, "restoring to", this.path), options, (signal) =>
      this.inOrder(signal, () => this.deadLetters.changeOne("restore", this.deadLetters.nameOf(failure), signal)),
    );
  }

  /** Deletes a dead letter. Returns false if it has gone. */
  discard(failure: Pick<FailedItem<T>, "path">, options?: WaitOptions): Promise<boolean> {
    return limit(about(this.client, "deleting from", this.failedPath), options, (signal) =>
      this.inOrder(signal, () => this.deadLetters.changeOne("delete", this.deadLetters.nameOf(failure), signal)),
    );
  }

  /**
   * Restores the dead letters that exist at the call, in batches. Resolves with their number. After an error, call it
   * again.
   */
  restoreAll(options: BulkOptions<T> = {}): Promise<number> {
    const act = (signal: AbortSignal) =>
      this.inOrder(signal, () => this.deadLetters.changeAll("restore", options.where, signal));
    return limit(about(this.client, "restoring to", this.path), options, act, BULK_RULES);
  }

  /**
   * Deletes the dead letters that exist at the call, in batches. Resolves with their number. After an error, call it
   * again.
   */
  discardAll(options: BulkOptions<T> = {}): Promise<number> {
    const act = (signal: AbortSignal) =>
      this.inOrder(signal, () => this.deadLetters.changeAll("delete", options.where, signal));
    return limit(about(this.client, "deleting from", this.failedPath), options, act, BULK_RULES);
  }

  /**
   * Puts items, all or none.
   *
   * @param table - The options that the call takes.
   * @param first - Operations that belong to the same transaction.
   * @internal
   */
  protected async put(
    prefix: string,
    items: readonly Putable<T>[],
    options: WaitOptions | undefined,
    table: RuleTable = OFFER_RULES,
    first: Write = (transaction) => transaction,
  ): Promise<void> {
    const { client, path, acl } = this.host;
    checkArgument("items", items, rules.array, path);
    const checked = offerOptions(`putting into ${path}`, options, table);
    if (items.length === 0) return;
    if (items.length > this.maxItems)
      throw badArgument(`${items.length} items at once are more than the ${this.maxItems} of maxItems.`, path);
    const data = items.map((item) => this.encode(item));
    const write: Write = (transaction) =>
      data.reduce((all, each) => all.create(`${path}/${prefix}`, each, { sequential: true, acl }), first(transaction));
    const putIfRoom = async (signal: AbortSignal) => {
      await afterEarlierCalls(client, path, signal);
      await this.waitForCapacity(items.length, signal);
      await commitOnce(this.host, write, signal);
    };
    // Calls wait for capacity and for the queue's creation one after the other. Otherwise a later call could overtake.
    // One that waits for capacity holds back only other puts, since a later take may be what makes room.
    const bounded = `${path} bounded`;
    const share = {
      kind: JSON.stringify(["put", this.locksPath, acl]),
      part: write,
      bytes: data.reduce((sum, { length }) => sum + length + path.length + prefix.length + CREATE_BYTES, 0),
    };
    const inOrder = (signal: AbortSignal) =>
      this.maxItems === Number.POSITIVE_INFINITY && !isRunning(client, bounded)
        ? runSharing(client, path, signal, share, (callers) => this.putFor(callers))
        : runSerially(client, bounded, signal, () => putIfRoom(signal));
    await limit(about(this.client, "putting into", this.path), checked, inOrder, table);
  }

  private async putFor(callers: Callers<Write>): Promise<void> {
    await callers.write(async (writes, signal) => {
      await commitOnce(this.host, (transaction) => writes.reduce((all, write) => write(all), transaction), signal);
      return true;
    });
  }

  /** @internal Makes a change after this client's earlier changes of the queue. */
  protected inOrder<R>(signal: AbortSignal, change: () => Promise<R>): Promise<R> {
    return runSerially(this.client, this.path, signal, change);
  }

  /** @internal Reads the current state, after this client's earlier changes of the queue. */
  protected readInOrder<R>(signal: AbortSignal, read: () => Promise<R>): Promise<R> {
    return readInOrder(this.client, this.path, signal, read);
  }

  /** @internal The data of an item's znode. */
  protected encode(item: Putable<T>): Uint8Array {
    return this.host.layout.frame(encodeWith(this.host.codec, item as T));
  }

  /** @internal The names of all items, in any order. */
  protected async names(signal: AbortSignal, bell?: Bell): Promise<string[]> {
    return (await this.taker.children(bell, signal)).filter((name) => isItem(this.host.layout, name));
  }

  private async waitForCapacity(count: number, signal: AbortSignal): Promise<void> {
    const { client, path, maxItems } = this;
    if (maxItems === Number.POSITIVE_INFINITY) return;
    const stat = await upToDate(client, signal, () => client.exists(path, { signal }));
    if (stat === undefined || stat.numChildren + count <= maxItems) return;
    const bell = new Bell();
    try {
      for (;;) {
        bell.reset();
        if ((await this.names(signal, bell)).length + count <= maxItems) return;
        await bell.wait(signal);
      }
    } finally {
      this.unwatch(bell);
    }
  }

  private unwatch(bell: Bell): void {
    unwatch(this.client, this.path, bell.ring);
    unwatch(this.client, this.locksPath, bell.ring);
  }
}
