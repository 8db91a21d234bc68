/**
 * What all queues do: put items, look at them, take them, and work them off under locks. Queues differ in their layouts, and in the options
 * of a new item.
 */

import { type Acl, type Client, CoordinationError, isCoordinationError, TransactionError } from "@rookery/client";
import { Bell } from "../support/bell.ts";
import { ifThere, persist, unwatch } from "../support/calls.ts";
import { bytesCodec, type Codec } from "../support/codec.ts";
import { inLine } from "../support/line.ts";
import { type AnyTransaction, onceWriter } from "../support/once.ts";
import { limit, type WaitOptions } from "../support/waiting.ts";
import { type ConsumeOptions, Consumer, type Handler } from "./consumer.ts";
import { type FailedItem, originalName, REASON, readReason } from "./failed.ts";
import type { Found, QueueHost } from "./host.ts";
import { frameAll, inOrder, type Layout, prefixOf } from "./layout.ts";

export interface QueueOptions<T> {
  /** How items are stored in their znodes. Default: as the bytes themselves. */
  readonly codec?: Codec<T> | undefined;
  /**
   * While the queue has this many items, putting waits. A positive integer. Default: no bound. Each producer looks for itself, so several
   * producers at once may exceed the bound by as many items as they put.
   */
  readonly maxItems?: number | undefined;
  /**
   * The parent of the consumers' locks, which are named like the items, and of a mark per client. The marks keep an operation whose reply
   * was lost from being done twice. All users of a queue must have the same path. Default: the queue's path and `-locks`.
   */
  readonly locksPath?: string | undefined;
  /** The parent of the items that have failed for good, see {@link BaseQueue.failures}. Default: the queue's path and `-failed`. */
  readonly failedPath?: string | undefined;
  /** The ACL of all znodes. Default: the client's. */
  readonly acl?: readonly Acl[] | undefined;
}

/** What can be put into a queue of `T`. If the items are bytes, strings are accepted, too. */
export type Putable<T> = T | (Buffer extends T ? Uint8Array | string : never);

export abstract class BaseQueue<T> {
  readonly client: Client;
  readonly path: string;
  readonly locksPath: string;
  readonly failedPath: string;
  private readonly layout: Layout;
  private readonly codec: Codec<T>;
  private readonly maxItems: number;
  private readonly acl: readonly Acl[] | undefined;
  /** Items that were seen and not taken yet. If items come in order, those that were seen first stay the first. */
  private backlog: string[] = [];

  /** @internal */
  constructor(client: Client, path: string, layout: Layout, options: QueueOptions<T>) {
    const { codec = bytesCodec as unknown as Codec<T>, maxItems = Number.POSITIVE_INFINITY, acl } = options;
    if (maxItems !== Number.POSITIVE_INFINITY && (!Number.isInteger(maxItems) || maxItems < 1))
      throw badArgument(`maxItems is ${String(maxItems)}: it must be a positive integer.`, path);
    if (typeof path !== "string" || !/^(?:\/[^/]+)+$/.test(path))
      throw badArgument("A queue needs a path of its own, such as /queues/mail.", path);
    this.client = client;
    this.path = path;
    this.locksPath = options.locksPath ?? `${path}-locks`;
    this.failedPath = options.failedPath ?? `${path}-failed`;
    this.layout = layout;
    this.codec = codec;
    this.maxItems = maxItems;
    this.acl = acl;
  }

  /** How many items there are, including those that somebody is working on. */
  size(options?: WaitOptions): Promise<number> {
    return limit(
      `reading the size of ${this.path}`,
      options,
      async (signal) => (await this.list(undefined, signal)).length,
    );
  }

  /** The item that would be taken next. It stays in the queue. Undefined if there is none. */
  peek(options?: WaitOptions): Promise<T | undefined> {
    return limit(`peeking into ${this.path}`, options, async (signal) => {
      const { names } = await this.find(undefined, signal);
      for (const name of names) {
        const [payload] = (await this.read(name, signal))?.payloads ?? [];
        if (payload !== undefined) return this.codec.decode(payload);
      }
      return undefined;
    });
  }

  /**
   * Takes the first item that nobody is working on; undefined if there is none. Only one caller gets an item, and the item is taken once
   * even if replies are lost.
   *
   * @throws CoordinationError with outcome `unknown` if the item may have been taken and lost: the session expired before the reply came,
   *   or the call was given up. If an item cannot be decoded, the codec's error is thrown, and the item stays.
   */
  poll(options?: WaitOptions): Promise<T | undefined> {
    return limit(
      `polling ${this.path}`,
      options,
      async (signal) => (await this.tryTake(undefined, signal)).item?.value,
    );
  }

  /**
   * Like {@link poll}, but waits for an item. All who wait look when an item comes, and each gets another one.
   *
   * @throws CoordinationError as `poll`; `TIMEOUT`, `ABORTED`.
   */
  take(options?: WaitOptions): Promise<T> {
    return limit(`taking from ${this.path}`, options, async (signal) => {
      const bell = new Bell();
      try {
        for (;;) {
          const { item, dueInMs } = await this.tryTake(bell, signal);
          if (item !== undefined) return item.value;
          await bell.wait(signal, dueInMs);
        }
      } finally {
        this.unwatch(bell);
      }
    });
  }

  /** Takes one item after another. The iterator throws `ABORTED` when the signal is aborted. Leaving the loop ends it, too. */
  async *items({ signal }: Pick<WaitOptions, "signal"> = {}): AsyncGenerator<T, void, undefined> {
    for (;;) yield await this.take({ signal });
  }

  [Symbol.asyncIterator](): AsyncGenerator<T, void, undefined> {
    return this.items();
  }

  /**
   * Works items off. Each item is locked, given to `handler`, and deleted when the handler has succeeded. Each item is handled at least
   * once: if this process dies or its session expires, the lock goes with the session, and another consumer gets the item. So a handler may
   * see an item twice, and a handler that was paused may still work when another has begun: see `context.signal` and `context.token`.
   *
   * An item whose handler throws is tried again after a pause that grows, and `attemptsMax` or `onFailure` say when it has failed for good.
   *
   * Resolves when `signal` has been aborted and all handlers have ended. The items that they finished are deleted. If the servers do not
   * answer for 3 seconds, that goes on in the background, and what is left of it at the end of the session is handled again. Before the end,
   * `consume` goes on through broken connections and expired sessions.
   *
   * @throws CoordinationError that is not the fault of the connection or the session: `NO_AUTH`, `CLOSED` …
   */
  async consume(handler: Handler<T>, options: ConsumeOptions = {}): Promise<void> {
    const { client, path, locksPath, failedPath, acl, layout } = this;
    const host: QueueHost<T> = {
      client,
      path,
      locksPath,
      failedPath,
      acl,
      layout,
      find: (bell, signal) => this.find(bell, signal),
      unwatch: (bell) => this.unwatch(bell),
      decode: (payload) => this.codec.decode(payload),
    };
    await new Consumer(host, handler, options).run();
  }

  /** The items that have failed for good, in the order in which they were put: see `attemptsMax` and `fail` of {@link ConsumeOptions}. */
  failures(options?: WaitOptions): Promise<readonly FailedItem<T>[]> {
    return limit(`reading ${this.failedPath}`, options, async (signal) => {
      const { client, failedPath } = this;
      const found = await persist(signal, () => ifThere(client.getChildren(failedPath, { signal })));
      const names = (found?.children ?? []).filter((name) => originalName(name) !== undefined).sort();
      const read = (path: string) => persist(signal, () => ifThere(client.get(path, { signal })));
      const all = names.map(async (name) => {
        const path = `${failedPath}/${name}`;
        const [failed, reason] = await Promise.all([read(path), read(`${path}/${REASON}`)]);
        if (failed === undefined) return undefined;
        return { path, item: this.decoded(failed.data), ...readReason(reason?.data), failedMs: failed.stat.ctimeMs };
      });
      return (await Promise.all(all)).filter((failed) => failed !== undefined);
    });
  }

  /** Puts an item of {@link failures} back at the end of the queue, once. Returns false if it has gone. */
  restore({ path }: Pick<FailedItem<T>, "path">, options?: WaitOptions): Promise<boolean> {
    const name = originalName(path.slice(this.failedPath.length + 1));
    if (name === undefined || !path.startsWith(`${this.failedPath}/`))
      return Promise.reject(badArgument(`${path} is no failed item of ${this.path}.`, path));
    return limit(`restoring ${path}`, options, async (signal) => {
      const failed = await persist(signal, () => ifThere(this.client.get(path, { signal })));
      if (failed === undefined) return false;
      const item = `${this.path}/${prefixOf(name)}`;
      try {
        await this.commit(
          (transaction) =>
            transaction
              .delete(`${path}/${REASON}`)
              .delete(path)
              .create(item, failed.data, { sequential: true, acl: this.acl }),
          signal,
        );
        return true;
      } catch (error) {
        if (error instanceof TransactionError && isCoordinationError(error, "NO_NODE")) return false;
        throw error;
      }
    });
  }

  private decoded(data: Buffer): T | undefined {
    try {
      const [payload] = this.layout.unframe(data);
      return payload && this.codec.decode(payload);
    } catch {
      return undefined;
    }
  }

  /** @internal Puts items, all or none. */
  protected async put(prefix: string, items: readonly Putable<T>[], options: WaitOptions | undefined): Promise<void> {
    const { path, layout, codec, acl } = this;
    if (items.length === 0) return;
    if (items.length > this.maxItems)
      throw badArgument(`${items.length} items at once are more than the ${this.maxItems} of maxItems.`, path);
    const data = items.map((item) => {
      const encoded = codec.encode(item as T);
      return layout.frame(typeof encoded === "string" ? Buffer.from(encoded) : encoded);
    });
    const act = async (signal: AbortSignal) => {
      await this.waitForRoom(items.length, signal);
      await this.commit((transaction) => {
        let all = transaction;
        for (const each of data) all = all.create(`${path}/${prefix}`, each, { sequential: true, acl });
        return all;
      }, signal);
    };
    // Calls wait in line for room and for a missing queue. Otherwise a later call would overtake.
    await limit(`putting into ${path}`, options, (signal) => inLine(this.client, path, signal, () => act(signal)));
  }

  /** @internal Deletes an item that nobody is working on. Returns false if somebody is, or if the item has gone. */
  protected async remove(name: string, signal: AbortSignal | undefined): Promise<boolean> {
    return this.replace(name, undefined, signal);
  }

  /** @internal The names of all items in order. */
  protected names(signal: AbortSignal | undefined): Promise<string[]> {
    return this.list(undefined, signal);
  }

  private list(bell: Bell | undefined, signal: AbortSignal | undefined): Promise<string[]> {
    return persist(signal, async () => {
      try {
        const { children } = await this.client.getChildren(this.path, { watch: bell?.ring, signal });
        return inOrder(this.layout, children);
      } catch (error) {
        if (!isCoordinationError(error, "NO_NODE")) throw error;
        if (bell === undefined) return [];
        // A watch for children needs their parent.
        await this.ensureQueue(signal);
        return this.list(bell, signal);
      }
    });
  }

  private async tryTake(
    bell: Bell | undefined,
    signal: AbortSignal | undefined,
  ): Promise<{ readonly item: { readonly value: T } | undefined; readonly dueInMs?: number | undefined }> {
    try {
      if (this.layout.rank === undefined) {
        const { item } = await this.takeFirst(this.backlog, signal);
        if (item !== undefined) return { item };
      }
      for (;;) {
        bell?.silence();
        const { names, dueInMs } = await this.find(bell, signal);
        this.backlog = names;
        const { item, hasLost } = await this.takeFirst(names, signal);
        // An item that somebody else was faster with may come back: it is only locked, or a rest of it is left. So look again.
        if (item !== undefined || !hasLost) return { item, dueInMs };
      }
    } catch (error) {
      // The item was not taken and still has its place at the front.
      this.backlog = [];
      throw error;
    }
  }

  /** Takes names from the list until one item can be taken. `hasLost` is true if somebody else was faster with at least one. */
  private async takeFirst(
    names: string[],
    signal: AbortSignal | undefined,
  ): Promise<{ readonly item: { readonly value: T } | undefined; readonly hasLost: boolean }> {
    let hasLost = false;
    for (let name = names.shift(); name !== undefined; name = names.shift()) {
      const found = await this.read(name, signal);
      if (found === undefined) continue;
      const [payload, ...rest] = found.payloads;
      const value = payload === undefined ? undefined : { value: this.codec.decode(payload) };
      const left = rest.length === 0 ? undefined : { data: frameAll(rest), version: found.version };
      const isDone = await this.replace(name, left, signal);
      // If the znode held several items, the rest of them is next.
      if (left !== undefined) this.backlog = [];
      if (isDone && value !== undefined) return { item: value, hasLost };
      hasLost ||= !isDone;
    }
    return { item: undefined, hasLost };
  }

  private read(
    name: string,
    signal: AbortSignal | undefined,
  ): Promise<{ readonly payloads: readonly Buffer[]; readonly version: number } | undefined> {
    return persist(signal, async () => {
      try {
        const { data, stat } = await this.client.get(`${this.path}/${name}`, { signal });
        return { payloads: this.layout.unframe(data), version: stat.version };
      } catch (error) {
        if (isCoordinationError(error, "NO_NODE")) return undefined;
        throw error;
      }
    });
  }

  /** Deletes an item, or leaves the rest of it. Returns false if somebody works on it, or was faster. */
  private async replace(
    name: string,
    left: { readonly data: Uint8Array; readonly version: number } | undefined,
    signal: AbortSignal | undefined,
  ): Promise<boolean> {
    const item = `${this.path}/${name}`;
    const lock = `${this.locksPath}/${name}`;
    try {
      await this.commit((transaction) => {
        // The lock is created and deleted in one transaction. Creating it fails if a consumer holds the lock.
        const locked = transaction.create(lock, undefined, { mode: "ephemeral", acl: this.acl });
        const done = left === undefined ? locked.delete(item) : locked.set(item, left.data, { version: left.version });
        return done.delete(lock);
      }, signal);
      return true;
    } catch (error) {
      if (error instanceof TransactionError && isCoordinationError(error, "NODE_EXISTS", "NO_NODE", "BAD_VERSION"))
        return false;
      throw error;
    }
  }

  private async commit(
    write: (transaction: AnyTransaction) => AnyTransaction,
    signal: AbortSignal | undefined,
  ): Promise<void> {
    for (;;) {
      try {
        await onceWriter(this.client, this.locksPath, this.acl).commit(write, signal);
        return;
      } catch (error) {
        const isFirstItem =
          error instanceof TransactionError && error.code === "NO_NODE" && error.operation === "create";
        if (!isFirstItem || !error.path?.startsWith(`${this.path}/`)) throw error;
        await this.ensureQueue(signal);
      }
    }
  }

  /** The queue itself is persistent, since the digits ascend only for as long as it exists. */
  private ensureQueue(signal: AbortSignal | undefined): Promise<void> {
    return persist(signal, async () => {
      try {
        await this.client.create(this.path, undefined, { acl: this.acl, parents: "container", signal });
      } catch (error) {
        if (!isCoordinationError(error, "NODE_EXISTS")) throw error;
      }
    });
  }

  /** The items that are due and that nobody is working on, in order. The bell rings when there may be others. */
  private async find(bell: Bell | undefined, signal: AbortSignal | undefined): Promise<Found> {
    const [names, locked] = await Promise.all([this.list(bell, signal), this.locked(undefined, signal)]);
    let free = names.filter((name) => !locked.has(name));
    if (free.length < names.length && bell !== undefined && this.dueOf(free, Date.now()).names.length === 0) {
      // All items that are due are locked. Watch the locks, since an item may be set free again.
      const stillLocked = await this.locked(bell, signal);
      free = names.filter((name) => !stillLocked.has(name));
    }
    return this.dueOf(free, Date.now());
  }

  private dueOf(names: string[], now: number): Found {
    const { due } = this.layout;
    if (due === undefined) return { names, dueInMs: undefined };
    const at = names.findIndex((name) => due(name) > now);
    if (at < 0) return { names, dueInMs: undefined };
    return { names: names.slice(0, at), dueInMs: due(names[at] as string) - now };
  }

  private locked(bell: Bell | undefined, signal: AbortSignal | undefined): Promise<ReadonlySet<string>> {
    return persist(signal, async () => {
      try {
        return new Set((await this.client.getChildren(this.locksPath, { watch: bell?.ring, signal })).children);
      } catch (error) {
        if (isCoordinationError(error, "NO_NODE")) return new Set<string>();
        throw error;
      }
    });
  }

  private async waitForRoom(count: number, signal: AbortSignal | undefined): Promise<void> {
    const { client, path, maxItems } = this;
    if (maxItems === Number.POSITIVE_INFINITY) return;
    const stat = await persist(signal, () => client.exists(path, { signal }));
    if (stat === undefined || stat.numChildren + count <= maxItems) return;
    const bell = new Bell();
    try {
      for (;;) {
        bell.silence();
        const names = await this.list(bell, signal);
        if (names.length + count <= maxItems) return;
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

export function badArgument(message: string, path: string): CoordinationError {
  return new CoordinationError("BAD_ARGUMENTS", message, { path });
}
