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
import { Bell, pause } from "../support/auto-reset-event.ts";
import { awaitCleanUp, NO_TIMEOUT } from "../support/await-clean-up.ts";
import { hasEnded } from "../support/calls.ts";
import { checkRecipe, ITERABLE, POSITIVE_INTEGER, SIGNAL_RULES, WITHOUT_ACL } from "../support/checks.ts";
import { checkDeadline } from "../support/deadline.ts";
import { Deferred } from "../support/deferred.ts";
import { type Changes, type ChangesOptions, Feed } from "../support/feed.ts";
import type { Leftovers } from "../support/leftovers.ts";
import { backgroundEmitter } from "../support/listeners.ts";
import { noteBackgroundWrite } from "../support/multi-step-outcome.ts";
import { problemsTo } from "../support/notify.ts";
import { type ProblemEvents, Recovery, retryingLeftovers } from "../support/recovery.ts";
import { runUntilStopped } from "../support/stopping.ts";
import { childPath } from "../support/ticket-names.ts";
import { abortable, aborted, about, checkWait, follow, limit, type WaitOptions } from "../support/waiting.ts";
import { Claims } from "./claims.ts";
import { HeldShare, type Share } from "./share.ts";

/**
 * - `allocating`: the member waits until the members have settled and items of its share are free. It owns nothing.
 * - `acquired`: the member owns its share.
 * - `release`: the member's items change, or its lease was lost. End the work on the share, then call `release`.
 * - `failure`: `partition` has failed, or the first attempt to join was refused, for example by an ACL; `acquired` and
 *   the iterators throw it. It owns nothing and has left.
 * - `closed`: `close` was called, or the client was closed. It owns nothing and has left.
 */
export type PartitionState = "allocating" | "acquired" | "release" | "failure" | "closed";

/**
 * Chooses the items of one member. The result must depend only on the arguments, since a member also computes
 * the shares of the others. Of members whose shares overlap, the first to ask gets the item.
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

/** What the division gives to this member, and to the others. */
interface Division {
  readonly own: ReadonlySet<string>;
  readonly others: ReadonlySet<string>;
}

/**
 * If a member's locks are not those of the division, and have not changed for this many milliseconds, it works on those
 * that it has. The wait lets an orderly handover finish, so that the work does not restart for each item.
 */
const QUIET_MS = 1000;
const MEMBER = /^[0-9a-f]{32}-(.*)$/s;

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
 * - **One owner.** A lock guards each item until `release` is called, so the work on a share ends before another member
 *   begins. A share is a `Lease`: it survives a reconnect, and its signal is aborted before the session can
 *   expire. After an expiry the member joins again by itself. A share may be empty.
 * - **A crash stops only the items that the crashed member holds**, until its session expires. A member does not wait
 *   for its whole share: after a second it works on the items that it has got, and gets a new share when more follow.
 *   It reports such a share as a `problem`. It keeps an item that has become another member's until that member
 *   asks for it.
 * - **A server refuses a request**, as with a full disk: the member reports a `problem`, and tries again after a
 *   backoff.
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
  private readonly claims: Claims;
  /** Undefined until the members have settled for the first time. */
  private division: Division | undefined;
  /** The share that the program has, until its work has ended. */
  private share: HeldShare | undefined;
  /** Whether a caller has got the share. Otherwise nobody would release it. */
  private isShareKnown = false;
  /** False while the division may be out of date. No share begins then, since it would soon end. */
  private isSettled = false;
  private waiters: Deferred<Share>[] = [];
  /** Rings when the members may have changed. */
  private readonly membersChanged = new Bell();
  /** Rings when the locks or the share may have to change. */
  private readonly changed = new Bell();
  /** True while `run` has a share whose work has not ended. */
  private working = false;
  /** Resolved when the member is closed and the work on its share has ended. */
  private readonly ended = new Deferred<void>();
  private readonly memberPath: string;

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
    this.memberPath = `${party}/${name}`;
    this.member = new PersistentNode(client, this.memberPath, { data: "0", parents: true });
    this.party = new ChildrenCache(client, party, { data: false, include: (each) => MEMBER.test(each) });
    const report = problemsTo(this.events, `the partitioner ${path} tries again`);
    this.recovery = new Recovery(client, report);
    this.leftovers = retryingLeftovers(client, report, this.closing.signal);
    const { leftovers, changed } = this;
    this.claims = new Claims({ client, path: childPath(path, "locks"), identifier, leftovers, onChange: changed.ring });
    this.member.events.on("problem", report);
    this.party.events.on("problem", report);
    this.party.events.on("change", ({ type }) => {
      if (type !== "created" && type !== "deleted") return;
      this.isSettled = false;
      this.membersChanged.ring();
    });
    client.events.on("state", this.onState);
    noteBackgroundWrite();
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
    if (this.share?.signal.aborted === false) {
      this.isShareKnown = true;
      return this.share;
    }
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
   * Reports that the work on the share has ended. Another share is allocated. In the state `acquired` all items are
   * given up, and in `release` those that were lost or that others wait for. Resolves when they are free, or after 3
   * seconds without an answer of the servers. Does nothing if the member owns nothing.
   */
  async release(options: WaitOptions = {}): Promise<void> {
    checkWait("release", options);
    const { share } = this;
    if (share === undefined || this.hasEnded) return;
    const isVoluntary = !share.signal.aborted;
    share.end(new CoordinationError("ABORTED", `the share of ${this.path} was released`, { path: this.path }));
    this.share = undefined;
    for (const item of share.items) {
      if (isVoluntary || !this.mayKeep(item)) this.claims.drop(item);
    }
    if (!this.hasEnded) this.become("allocating");
    this.changed.ring();
    await awaitCleanUp(this.client, `releasing the share of ${this.path}`, options, this.leftovers.allRemoved());
  }

  /** The states from now on. The iterator ends with `closed`, or throws the error that the member failed with. */
  states(options: ChangesOptions = {}): Changes<PartitionState> {
    return this.feed.changes(options);
  }

  /**
   * Works on one share after the other. Calls `work` for each share, with the share and its token last, and gives the
   * share up when its signal is aborted and `work` has ended. Resolves when the partitioner is closed or `signal` is
   * aborted, after `work` has ended. `close` waits for `work` too, so `work` must not wait for `close`.
   *
   * @throws what `work` throws; the error that the member failed with. The share has been given up then.
   */
  async run(
    work: (items: readonly string[], signal: AbortSignal, share: Share) => Promise<void>,
    options: { readonly signal?: AbortSignal | undefined } = {},
  ): Promise<void> {
    checkArgument("work", work, rules.function);
    checkOptions("run", options, SIGNAL_RULES);
    await runUntilStopped(options.signal, this.workOnShares(work, options.signal));
  }

  private async workOnShares(
    work: Parameters<SetPartitioner["run"]>[0],
    signal: AbortSignal | undefined,
  ): Promise<void> {
    while (this.current !== "closed") {
      let share: Share;
      try {
        // A share that has ended before this loop came to it must be released too.
        const isOutdated = this.current === "release" && signal?.aborted !== true;
        share = isOutdated ? (this.share as Share) : await this.acquired({ signal });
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
        if (!ended.signal.aborted) await work(share.items, ended.signal, share);
        await aborted(ended.signal);
      } finally {
        unfollow();
        this.working = false;
        if (this.hasEnded) this.ended.resolve();
        await share.release();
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

  // ── Allocation ─────────────────────────────────────────────────────────────────────────────────────────────

  private get hasEnded(): boolean {
    return this.current === "failure" || this.current === "closed";
  }

  private readonly onState = (state: SessionState) => {
    if (state === "closed") this.end("closed");
    else if (state === "auth-failed")
      this.end("failure", new CoordinationError("AUTH_FAILED", `${this.path}: a server refused the credentials`));
  };

  private async live(): Promise<void> {
    const { signal } = this.closing;
    try {
      // Both keep trying, and report their own problems.
      await new Recovery(this.client, () => {}).run(signal, () =>
        Promise.all([this.member.ready({ signal }), this.party.ready({ signal })]),
      );
      this.recovery.onStarted();
      await Promise.all([this.followMembers(), this.followLocks()]);
    } catch (error) {
      // A closing client refuses calls before its state changes.
      if (!this.hasEnded) {
        if (isCoordinationError(error, "CLOSED")) this.end("closed");
        else this.end("failure", asError(error));
      }
    }
    await this.ended.promise;
    // Other members may wait for this one's locks, so remove those first.
    for (const item of this.claims.items) this.claims.drop(item);
    await this.leftovers.allRemoved().finally(() => Promise.all([this.party.close(), this.member.close(NO_TIMEOUT)]));
  }

  /** Divides the items each time that the members have stayed the same for long enough, with this one among them. */
  private async followMembers(): Promise<never> {
    const { closing, client, party, settleMs, identifier, membersChanged } = this;
    for (;;) {
      membersChanged.reset();
      await pause(settleMs, closing.signal);
      if (membersChanged.hasRung || client.state !== "connected" || party.state !== "live") continue;
      // A member that has restarted may find its identifier in the party still.
      const members = [...new Set([...party.snapshot().keys()].map((name) => MEMBER.exec(name)?.[1] as string))].sort();
      if (!members.includes(identifier)) continue;
      const others = members.filter((each) => each !== identifier).flatMap((each) => this.itemsOf(each, members));
      this.division = { own: new Set(this.itemsOf(identifier, members)), others: new Set(others) };
      this.isSettled = true;
      this.changed.ring();
      await membersChanged.wait(closing.signal);
    }
  }

  private async followLocks(): Promise<never> {
    const { claims, changed, recovery } = this;
    const { signal } = this.closing;
    for (let retryMs = 0; ;) {
      signal.throwIfAborted();
      changed.reset();
      try {
        claims.throwIfFailed();
      } catch (error) {
        // The claims that one refusal fails count as one failure.
        if (performance.now() >= retryMs || hasEnded(this.client, error))
          retryMs = performance.now() + recovery.onFailure(error, signal);
      }
      const backoffMs = retryMs - performance.now();
      this.updateClaims(backoffMs <= 0);
      const waitMs = Math.min(this.updateShare(), backoffMs > 0 ? backoffMs : Number.POSITIVE_INFINITY);
      await changed.wait(signal, Number.isFinite(waitMs) ? waitMs : undefined);
    }
  }

  /** Whether the claim of an item stays: the item is this member's, or its next owner has not asked for it yet. */
  private mayKeep(item: string): boolean {
    const { claims, division } = this;
    if (claims.isLost(item)) return false;
    if (division?.own.has(item)) return true;
    // mutation: share-keeps-unasked
    return division?.others.has(item) === true && claims.holdOf(item) !== undefined && !claims.isAskedFor(item);
  }

  /** **Invariant**: no lock of the share is released before its work has ended. */
  private updateClaims(mayClaim: boolean): void {
    const { claims, division, share } = this;
    const inUse = new Set(share?.items);
    for (const item of claims.items) {
      if (!this.mayKeep(item)) {
        if (!inUse.has(item)) claims.drop(item);
      } else if (!division?.own.has(item)) claims.offer(item);
    }
    if (!mayClaim) return;
    for (const item of division?.own ?? []) claims.claim(item);
  }

  /** Ends a share that is out of date, or begins one. Returns the milliseconds after which to call this again. */
  private updateShare(): number {
    const { claims, division, share } = this;
    if (division === undefined) return Number.POSITIVE_INFINITY;
    const outdate = () =>
      share?.end(new CoordinationError("ABORTED", `the share of ${this.path} has changed`, { path: this.path }));
    if (share?.items.some((item) => !this.mayKeep(item))) outdate();
    if (!this.isSettled) return Number.POSITIVE_INFINITY;
    const held = claims.items.filter((item) => claims.holdOf(item) !== undefined);
    const isComplete = held.length === division.own.size && held.every((item) => division.own.has(item));
    if (isComplete) this.recovery.onSuccess();
    const hasMore = held.length > (share?.items.length ?? 0);
    // mutation: share-is-partial
    const quietMs = isComplete
      ? 0
      : hasMore
        ? claims.changedMs + QUIET_MS - performance.now()
        : Number.POSITIVE_INFINITY;
    if (quietMs > 0) return quietMs;
    if (share === undefined) this.begin(held.sort());
    else if (hasMore) outdate();
    return Number.POSITIVE_INFINITY;
  }

  /** A program that takes its items from `partition`, and not from its share, would work on those of others. */
  private reportMissing(items: readonly string[]): void {
    const held = new Set(items);
    const missing = [...(this.division?.own ?? [])].filter((item) => !held.has(item));
    if (missing.length === 0) return;
    const text =
      `${this.path}: the share lacks ${missing.length} of this member's items, such as ${JSON.stringify(missing[0])}, ` +
      "which a slow or dead member holds. Work only on the items of the share";
    problemsTo(this.events, "the partitioner goes on")(new CoordinationError("NODE_EXISTS", text, { path: this.path }));
  }

  private begin(items: readonly string[]): void {
    const leases = items.map((item) => this.claims.holdOf(item));
    // A lease that has ended meanwhile has rung the bell.
    if (!leases.every((lease) => lease !== undefined)) return;
    // The zxids of the locks would not do: an earlier owner of one item may have queued later for another. This client
    // has seen the deletion of every earlier owner's lock, and that owner's token is from before the deletion.
    // mutation: share-token
    const token = this.client.lastZxid;
    const release = async (options?: WaitOptions) => (this.share === share ? this.release(options) : undefined);
    const share: HeldShare = new HeldShare({ items, path: this.memberPath, token, release }, leases);
    this.share = share;
    this.isShareKnown = this.waiters.length > 0;
    const onEnd = () => {
      if (this.current !== "acquired") return;
      this.become("release");
      if (!this.isShareKnown) queueMicrotask(() => release().catch(() => {}));
    };
    share.signal.addEventListener("abort", onEnd, { once: true });
    this.become("acquired");
    for (const waiter of this.waiters.splice(0)) waiter.resolve(share);
    this.reportMissing(items);
  }

  private itemsOf(identifier: string, members: readonly string[]): readonly string[] {
    const given = this.partition(identifier, members, this.items);
    checkArgument("The result of partition", given, ITERABLE);
    const items = [...given];
    const all = new Set(this.items);
    const unknownItem = items.find((item) => !all.has(item));
    if (unknownItem !== undefined)
      throw new CoordinationError(
        "BAD_ARGUMENTS",
        `the partition gives ${JSON.stringify(unknownItem)}, which is no item.`,
      );
    return items;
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
    this.share?.end(this.endError());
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

function asError(error: unknown): CoordinationError {
  if (isCoordinationError(error)) return error;
  return new CoordinationError("BAD_ARGUMENTS", `the partition failed: ${String(error)}`, { cause: error });
}

function checkName(what: string, name: string): void {
  if (typeof name !== "string" || name === "" || name === "." || name === ".." || name.includes("/"))
    throw new CoordinationError("BAD_ARGUMENTS", `${what} ${JSON.stringify(name)}: it must be a name without slashes.`);
}
