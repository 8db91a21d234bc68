/** Divides a set of items among the members that there are. Each item has one owner at most. */

import { randomUUID } from "node:crypto";
import type { EventEmitter } from "node:events";
import { hostname } from "node:os";
import {
  type Client,
  CoordinationError,
  checkArgument,
  checkOptions,
  isCoordinationError,
  type OptionRules,
  rules,
  type SessionState,
} from "@rookery/client";
import { ChildrenCache } from "../caches/caches.ts";
import { PersistentNode } from "../nodes/persistent-node.ts";
import { captureContext, detached } from "../support/async-context.ts";
import { pause } from "../support/auto-reset-event.ts";
import { awaitCleanUp, NO_TIMEOUT } from "../support/await-clean-up.ts";
import { expectedCodes, unwatch } from "../support/calls.ts";
import { checkRecipe, ITERABLE, POSITIVE_INTEGER, SIGNAL_RULES, WITHOUT_ACL } from "../support/checks.ts";
import { checkDeadline } from "../support/deadline.ts";
import { Deferred } from "../support/deferred.ts";
import { type Changes, type ChangesOptions, Feed } from "../support/feed.ts";
import type { Leftovers } from "../support/leftovers.ts";
import { backgroundEmitter } from "../support/listeners.ts";
import { problemsTo } from "../support/notify.ts";
import { deleteGuaranteed, protectedCreate } from "../support/protected-create.ts";
import { type ProblemEvents, Recovery, retryingLeftovers } from "../support/recovery.ts";
import { abortable, aborted, about, checkWait, follow, limit, type WaitOptions } from "../support/waiting.ts";

/**
 * - `allocating`: the member waits until the members have settled and the items of its share are free. It owns nothing.
 * - `acquired`: the member owns its share.
 * - `release`: members have come or gone, or the connection broke. End the work on the share, then call `release`.
 * - `failure`: `partition` has failed, or the first attempt to join was refused, for example by an ACL; `acquired` and
 *   the iterators throw it. It owns nothing and has left.
 * - `closed`: `close` was called, or the client was closed. It owns nothing and has left.
 */
export type PartitionState = "allocating" | "acquired" | "release" | "failure" | "closed";

/**
 * Chooses the items of one member. Every member computes its own share from the same members and items. Shares must not
 * overlap, or members wait for each other forever.
 *
 * @param identifier - The identifier of the member; it is among `members`.
 * @param members - All identifiers, sorted.
 * @param items - All items, sorted.
 */
export type Partition = (identifier: string, members: readonly string[], items: readonly string[]) => readonly string[];

export interface PartitionerOptions {
  /**
   * A name without slashes that is unique among the members. Default: made of the host's name, the process id and a
   * random part.
   */
  readonly identifier?: string | undefined;
  /**
   * How long the members must stay the same before shares are taken, in milliseconds. A positive integer, default 1000.
   */
  readonly settleMs?: number | undefined;
  /** Default: {@link everyNth}, as in kazoo. */
  readonly partition?: Partition | undefined;
}

export interface Share {
  /** Sorted. */
  readonly items: readonly string[];
  /** Aborted as soon as the share cannot be relied on any more. */
  readonly signal: AbortSignal;
}

/** How many locks are taken at a time. */
const LOCKS = 32;
const MEMBER = /^[0-9a-f]{32}-(.*)$/s;
const SEQUENCE = /\d{10}$/;

const PARTITIONER_RULES: OptionRules<PartitionerOptions> = {
  identifier: rules.string,
  partition: rules.function,
  settleMs: POSITIVE_INTEGER,
};

/**
 * Divides a set of items among all members that give the same path and items.
 *
 * ```ts
 * await using partitioner = new SetPartitioner(zk, "/work", ["queue-1", "queue-2", "queue-3"]);
 * await partitioner.run(async (items, signal) => {
 *   while (!signal.aborted) await workOn(items, signal);
 * });
 * ```
 *
 * No item is owned by two members at once. A lock guards each item until `release` is called, so the work on a share
 * ends before another member begins. When the connection breaks, the share's signal is aborted at once. The session and
 * its locks live on until the session's timeout has passed, and work that ends within that time is never done twice at
 * a time. After an expiry the member joins again by itself. A share may be empty. If a server refuses a
 * request, as with a full disk, the member reports a `problem` and tries again after a backoff.
 *
 * Layout: that of kazoo's SetPartitioner: `party/<uuid>-<identifier>` and `locks/<item>/`, with kazoo's lock names
 * behind Curator's protection prefix. Members of both kinds share the items if they are given the same items.
 */
export class SetPartitioner implements AsyncDisposable {
  readonly path: string;
  readonly identifier: string;
  /** All items, sorted. */
  readonly items: readonly string[];
  readonly events: EventEmitter<ProblemEvents> = backgroundEmitter<ProblemEvents>("A SetPartitioner", {
    problem: true,
  });
  private readonly recovery: Recovery;
  private readonly client: Client;
  private readonly settleMs: number;
  private readonly partition: Partition;
  private readonly member: PersistentNode;
  private readonly party: ChildrenCache;
  private readonly feed = new Feed<PartitionState>();
  private readonly leftovers: Leftovers;
  private readonly closing = new AbortController();
  private readonly running: Promise<void>;
  private current: PartitionState = "allocating";
  private failure: CoordinationError | undefined;
  private share: Share | undefined;
  private waiters: Deferred<Share>[] = [];
  /** Aborted when the data that a share was computed from is out of date. */
  private round = new AbortController();
  /** Counts the events that may change the shares. */
  private changes = 0;
  /** True while `run` has a share whose work has not ended. */
  private working = false;
  /** Resolved when the work on the share has ended. */
  private ended = new Deferred<void>();
  private freed = new Deferred<void>();

  constructor(client: Client, path: string, items: Iterable<string>, options: PartitionerOptions = {}) {
    checkRecipe("SetPartitioner", client, path, options, { ...PARTITIONER_RULES, ...WITHOUT_ACL });
    checkArgument("items", items, ITERABLE, path);
    const { settleMs = 1000, partition = everyNth } = options;
    const { identifier = `${hostname()}-${process.pid}-${randomUUID().slice(0, 8)}` } = options;
    checkName("identifier", identifier);
    this.items = Object.freeze([...new Set(items)].sort());
    for (const item of this.items) checkName("item", item);
    this.client = client;
    this.path = path;
    this.identifier = identifier;
    this.settleMs = settleMs;
    const inContext = captureContext();
    this.partition = (...given) => inContext(() => partition(...given));
    const party = `${path === "/" ? "" : path}/party`;
    const name = `${randomUUID().replaceAll("-", "")}-${identifier}`;
    this.member = new PersistentNode(client, `${party}/${name}`, { data: "0", parents: true });
    this.party = new ChildrenCache(client, party, { data: false, include: (each) => MEMBER.test(each) });
    const report = problemsTo(this.events, `the partitioner ${path} tries again`);
    this.recovery = new Recovery(client, report);
    this.leftovers = retryingLeftovers(client, report, this.closing.signal);
    this.member.events.on("problem", report);
    this.party.events.on("problem", report);
    this.party.events.on("change", ({ type }) => {
      if (type === "created" || type === "deleted") this.onChange();
    });
    client.events.on("state", this.onState);
    this.running = detached(() => this.live());
    // `close` gets the error of a refused clean-up.
    this.running.catch(() => {});
  }

  get state(): PartitionState {
    return this.current;
  }

  /**
   * Resolves with the share when the member owns it.
   *
   * @throws CoordinationError `TIMEOUT`, `ABORTED`, `CLOSED`; the error that the member failed with.
   */
  async acquired(options: WaitOptions = {}): Promise<Share> {
    checkWait("acquired", options);
    if (this.current === "acquired") return this.share as Share;
    if (this.hasEnded) throw this.endError();
    const waiter = new Deferred<Share>();
    this.waiters.push(waiter);
    const wait = async (signal: AbortSignal) => {
      const share = await abortable(waiter.promise, signal);
      checkDeadline(signal);
      return share;
    };
    return limit(about(this.client, "partitioning", this.path), options, wait).finally(() => {
      this.waiters = this.waiters.filter((each) => each !== waiter);
    });
  }

  /**
   * Reports that the work on the share has ended. Its items are given up, and another share is allocated. Resolves when
   * the items are free, or after 3 seconds without an answer of the servers. Does nothing if the member owns nothing.
   */
  async release(options: WaitOptions = {}): Promise<void> {
    checkWait("release", options);
    if (this.current !== "acquired" && this.current !== "release") return;
    const { freed } = this;
    this.round.abort();
    this.ended.resolve();
    await awaitCleanUp(this.client, `releasing the share of ${this.path}`, options, freed.promise);
  }

  /** The states from now on. The iterator ends with `closed`, or throws the error that the member failed with. */
  states(options: ChangesOptions = {}): Changes<PartitionState> {
    return this.feed.changes(options);
  }

  /**
   * Works on one share after the other. Calls `work` for each share, and gives the share up when its signal is aborted
   * and `work` has ended. Returns when the partitioner is closed. `close` waits for `work` to end, so `work` must not
   * wait for `close`.
   *
   * @throws what `work` throws; the error that the member failed with; `ABORTED`. The share has been given up then.
   */
  async run(
    work: (items: readonly string[], signal: AbortSignal) => Promise<void>,
    options: { readonly signal?: AbortSignal | undefined } = {},
  ): Promise<void> {
    checkArgument("work", work, rules.function);
    checkOptions("run", options, SIGNAL_RULES);
    const { signal } = options;
    while (this.current !== "closed") {
      let share: Share;
      try {
        share = await this.acquired({ signal });
      } catch (error) {
        if (isCoordinationError(error, "CLOSED") && this.hasEnded && this.failure === undefined) return;
        throw error;
      }
      const ended = new AbortController();
      const unfollow = follow(ended, [share.signal, signal]);
      this.working = true;
      try {
        // The share may have been lost before this code runs. `work` might then wait forever for an abort that has
        // happened already.
        if (!ended.signal.aborted) await work(share.items, ended.signal);
        await aborted(ended.signal);
      } finally {
        unfollow();
        this.working = false;
        this.ended.resolve();
        await this.release();
      }
    }
  }

  /**
   * Gives up the share, after the work of `run` if there is any, and leaves. Resolves when others can take over, or
   * when the servers have not answered for 3 seconds after the work: others take over when the session has ended.
   */
  async close(options: WaitOptions = {}): Promise<void> {
    checkWait("close", options);
    if (!this.hasEnded) this.end("closed");
    await awaitCleanUp(this.client, `closing ${this.path}`, options, this.running, this.ended.promise);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  // ── Rounds ─────────────────────────────────────────────────────────────────────────────────────────────────

  private get hasEnded(): boolean {
    return this.current === "failure" || this.current === "closed";
  }

  private readonly onChange = () => {
    this.changes++;
    this.round.abort();
  };

  private readonly onState = (state: SessionState) => {
    if (state === "closed") this.end("closed");
    else if (state === "auth-failed")
      this.end("failure", new CoordinationError("AUTH_FAILED", `${this.path}: a server refused the credentials`));
    else this.onChange();
  };

  private async live(): Promise<void> {
    const { signal } = this.closing;
    try {
      // Both keep trying, and report their own problems.
      await new Recovery(this.client, () => {}).run(signal, () =>
        Promise.all([this.member.ready({ signal }), this.party.ready({ signal })]),
      );
      this.recovery.onStarted();
      while (!this.hasEnded) {
        const items = this.itemsOf(await this.settled());
        await this.turn(items).catch((error) => this.recovery.after(error, signal));
      }
    } catch (error) {
      if (!this.hasEnded) this.end("failure", asError(error));
    }
    // Other members may wait for locks that this one has left behind, so remove those first.
    await this.leftovers.allRemoved().finally(() => Promise.all([this.party.close(), this.member.close(NO_TIMEOUT)]));
  }

  /**
   * Waits until the members have stayed the same for long enough, this one is among them, and no two have the same
   * identifier.
   */
  private async settled(): Promise<readonly string[]> {
    const { closing, client, party, settleMs, identifier } = this;
    for (;;) {
      const before = this.changes;
      await pause(settleMs, closing.signal);
      if (before !== this.changes || client.state !== "connected" || party.state !== "live") continue;
      const members = [...party.snapshot().keys()].map((name) => MEMBER.exec(name)?.[1] as string).sort();
      if (!members.includes(identifier) || new Set(members).size < members.length) continue;
      this.round = new AbortController();
      return members;
    }
  }

  /** One round: takes the locks of this member's share, and ends when the share has been given up. */
  private async turn(items: readonly string[]): Promise<void> {
    // The end of this member aborts the round, too.
    const stop = this.round.signal;
    let locks: Lock[] | undefined;
    try {
      locks = await this.lockAll(items, stop);
      if (locks === undefined || stop.aborted) return;
      this.recovery.onSuccess();
      this.ended = new Deferred();
      this.freed = new Deferred();
      const share: Share = Object.freeze({ items, signal: stop });
      this.share = share;
      this.become("acquired");
      for (const waiter of this.waiters.splice(0)) waiter.resolve(share);
      await aborted(stop);
      if (!this.hasEnded) this.become("release");
      await this.ended.promise;
    } finally {
      for (const lock of locks ?? []) this.unlock(lock);
      // This fails only once the member has ended, and `live` then tries again.
      await this.leftovers.allRemoved().catch(() => {});
      this.share = undefined;
      if (this.current === "release") this.become("allocating");
      this.freed.resolve();
    }
  }

  private itemsOf(members: readonly string[]): readonly string[] {
    const given = this.partition(this.identifier, members, this.items);
    checkArgument("The result of partition", given, ITERABLE);
    const items = [...new Set(given)].sort();
    const unknownItem = items.find((item) => !this.items.includes(item));
    if (unknownItem !== undefined)
      throw new CoordinationError(
        "BAD_ARGUMENTS",
        `the partition gives ${JSON.stringify(unknownItem)}, which is no item.`,
      );
    return Object.freeze(items);
  }

  /** Takes all locks. Returns undefined, and holds none, if the round was stopped. */
  private async lockAll(items: readonly string[], stop: AbortSignal): Promise<Lock[] | undefined> {
    const locks: Lock[] = [];
    const left = [...items];
    const failed = new AbortController();
    const unfollow = follow(failed, [stop]);
    const { signal } = failed;
    const worker = async () => {
      for (let item = left.shift(); item !== undefined; item = left.shift()) locks.push(await this.lock(item, signal));
    };
    const workers = Array.from({ length: Math.min(LOCKS, items.length) }, worker);
    for (const each of workers) each.catch(() => failed.abort());
    const results = await Promise.allSettled(workers);
    unfollow();
    const failures = results.filter((result) => result.status === "rejected").map(({ reason }) => reason as unknown);
    if (failures.length === 0) return locks;
    for (const lock of locks) this.unlock(lock);
    if (stop.aborted) return undefined;
    throw failures.find((error) => !isCoordinationError(error, "ABORTED")) ?? failures[0];
  }

  /** Waits in the item's queue. If the wait is given up, it leaves the queue. */
  private async lock(item: string, signal: AbortSignal): Promise<Lock> {
    const { client, identifier } = this;
    const queue = `${this.path === "/" ? "" : this.path}/locks/${item}`;
    const created = await protectedCreate(client, queue, "__lock__", identifier, {
      mode: "ephemeral",
      sequential: true,
      signal,
      leftovers: this.leftovers,
    });
    const own = created.path.slice(queue.length + 1);
    try {
      for (;;) {
        const { children } = await client.getChildren(queue, { signal, expectedCodes });
        const order = children.filter((name) => SEQUENCE.test(name)).sort((a, b) => sequenceOf(a) - sequenceOf(b));
        const at = order.indexOf(own);
        if (at < 0) throw lostError(created.path);
        if (at === 0) return await this.guard(created.path, signal);
        await this.gone(`${queue}/${order[at - 1]}`, signal);
      }
    } catch (error) {
      this.leftovers.remove(() => deleteGuaranteed(client, created.path));
      throw error;
    }
  }

  /** Resolves when the lock's queue must be read again. */
  private async gone(path: string, signal: AbortSignal): Promise<void> {
    const { client } = this;
    const event = new Deferred<void>();
    const onEvent = () => event.resolve();
    try {
      if ((await client.exists(path, { watch: onEvent, signal })) === undefined) return;
      await abortable(event.promise, signal);
    } finally {
      await client.unwatch(path, onEvent);
    }
  }

  /** Watches the lock, so that this member notices when somebody deletes it. */
  private async guard(path: string, signal: AbortSignal): Promise<Lock> {
    const { client } = this;
    const { round } = this;
    const onEvent = () => {
      if (!round.signal.aborted) detached(watch).catch(() => round.abort());
    };
    const watch = async () => {
      if ((await client.exists(path, { watch: onEvent, signal })) === undefined) throw lostError(path);
    };
    try {
      await watch();
    } catch (error) {
      await client.unwatch(path, onEvent);
      throw error;
    }
    return { path, onEvent };
  }

  private unlock({ path, onEvent }: Lock): void {
    unwatch(this.client, path, onEvent);
    this.leftovers.remove(() => deleteGuaranteed(this.client, path));
  }

  // ── States ─────────────────────────────────────────────────────────────────────────────────────────────────

  private become(state: PartitionState): void {
    this.current = state;
    this.feed.put(state);
  }

  private end(state: "failure" | "closed", error?: CoordinationError): void {
    this.failure = error;
    this.client.events.off("state", this.onState);
    this.become(state);
    this.feed.close(error, this.working || this.waiters.length > 0);
    this.closing.abort();
    this.round.abort();
    if (!this.working) this.ended.resolve();
    for (const waiter of this.waiters.splice(0)) waiter.reject(this.endError());
  }

  private endError(): CoordinationError {
    return this.failure ?? new CoordinationError("CLOSED", `the partitioner of ${this.path} is closed`);
  }
}

/** Round robin, as in kazoo: the first member gets the first item, the second member the second, and so on. */
export const everyNth: Partition = (identifier, members, items) => {
  const from = members.indexOf(identifier);
  return items.filter((_, at) => at % members.length === from);
};

interface Lock {
  readonly path: string;
  readonly onEvent: () => void;
}

function sequenceOf(name: string): number {
  return Number(name.slice(-10));
}

function lostError(path: string): CoordinationError {
  // After this error, as after any loss, another round finds out what is free.
  return new CoordinationError("SESSION_EXPIRED", `${path} has gone`, { path });
}

function asError(error: unknown): CoordinationError {
  if (isCoordinationError(error)) return error;
  return new CoordinationError("BAD_ARGUMENTS", `the partition failed: ${String(error)}`, { cause: error });
}

function checkName(what: string, name: string): void {
  if (typeof name !== "string" || name === "" || name === "." || name === ".." || name.includes("/"))
    throw new CoordinationError("BAD_ARGUMENTS", `${what} ${JSON.stringify(name)}: it must be a name without slashes.`);
}
