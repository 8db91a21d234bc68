/**
 * Takes items one by one, for `peek`, `poll` and `take`. No watch outlasts a call, so the names of the last listing are
 * cached. The queue's Stat shows whether they are still valid, and the queue is listed again only if there is no
 * cheaper way to update them.
 */

import { type ChildrenResult, isCoordinationError, type Stat } from "@rookery/client";
import type { Bell } from "../support/auto-reset-event.ts";
import { expectedCodes, ifExists, retryTransient, upToDate } from "../support/calls.ts";
import { watchedChildren, watchedListing } from "../support/children.ts";
import { readInOrder, runConcurrently } from "../support/run-serially.ts";
import { creationsBelow } from "../support/same-node.ts";
import { readState, type StoredState, statePath } from "./attempt-record.ts";
import { Backlog, type Next } from "./backlog.ts";
import { ItemInDoubtError } from "./item-in-doubt.ts";
import { addRemoval, stepsOf } from "./item-writes.ts";
import { frameAll, prefixOf } from "./layout.ts";
import { NOT_PAUSED, type PauseFlag, readPauseFlag } from "./pause-flag.ts";
import { commitOnce, ensureQueue, idPathOf, isConflict, isItemError, type QueueHost } from "./queue-context.ts";

export interface Taken<T> {
  readonly item: { readonly value: T } | undefined;
  /** If no item was taken: the time until the next one is due. */
  readonly dueInMs?: number | undefined;
}

/** An item as it was read. */
interface Found {
  readonly name: string;
  readonly data: Buffer;
  readonly version: number;
  readonly state: StoredState | undefined;
}

/** Makes `read` show every write that was complete before the call to which it belongs. */
type Current = <R>(read: () => Promise<R>) => Promise<R>;

/** How many reads may be spent to save one listing. */
const READS_MAX = 64;
/** Reading an item that has gone costs about as much as this many names in a listing. */
const NAMES_PER_MISS = 100;

export class Taker<T> {
  private readonly host: QueueHost<T>;
  private readonly items: Backlog;
  private locked: ReadonlySet<string> = new Set();
  /** The queue's Stat from before `items` were last brought up to date. Undefined if they must be listed. */
  private known: Stat | undefined;
  /** As of the last listing. */
  private flag: PauseFlag = NOT_PAUSED;
  /** The items that calls of this object are taking. A new listing has them too. */
  private readonly taking = new Set<string>();
  /** What the names of the items begin with: one for each priority in use. */
  private prefixes: readonly string[] = [];

  constructor(host: QueueHost<T>) {
    this.host = host;
    this.items = new Backlog(host.layout);
  }

  async peek(signal: AbortSignal): Promise<T | undefined> {
    const { client, path, layout, codec } = this.host;
    const refusals: unknown[] = [];
    await readInOrder(client, path, signal, () => this.list(undefined, signal));
    for (;;) {
      const { name } = this.items.next(Date.now(), (each) => this.locked.has(each));
      if (name === undefined && refusals.length > 0) throw refusals[0];
      if (name === undefined) return undefined;
      const found = await this.readIfDue(name, refusals, signal);
      if (typeof found === "string") continue;
      const [payload] = layout.unframe(found.data);
      if (payload !== undefined) return codec.decode(payload);
      this.items.delete(name);
    }
  }

  /** @param bell - Rings when there may be an item, if none was taken. */
  take(bell: Bell | undefined, signal: AbortSignal): Promise<Taken<T>> {
    const { client, path } = this.host;
    const take = () => this.takeNow(bell, signal);
    return bell === undefined ? runConcurrently(client, path, signal, take) : take();
  }

  private async takeNow(bell: Bell | undefined, signal: AbortSignal): Promise<Taken<T>> {
    const { client } = this.host;
    // One sync makes all later reads of a call current. A caller that waits has had it, and its watch reports the rest.
    let isSynced = bell !== undefined;
    const current: Current = async (read) => {
      const answer = await (isSynced ? read() : upToDate(client, signal, read));
      isSynced = true;
      return answer;
    };
    try {
      if (bell === undefined && (await this.update(current, signal))) {
        const { item } = await this.takeFirst(signal, this.missesWorthTrying(signal));
        if (item !== undefined) return { item };
      }
      for (;;) {
        bell?.reset();
        await current(() => this.list(bell, signal));
        const { flag } = this;
        const { hasLost, refusals, ...taken } = await this.takeFirst(signal);
        if (taken.item === undefined && !hasLost && refusals.length > 0) throw refusals[0];
        // An item that another client got first may come back: it is only locked, or a part of it remains. So read
        // again.
        if (taken.item !== undefined) return taken;
        if (hasLost) continue;
        const mayBeFreed = flag.isPaused || taken.dueInMs !== undefined;
        if (bell !== undefined && mayBeFreed) await this.watchFlag(bell, flag, signal);
        return taken;
      }
    } catch (error) {
      // The item was not taken and still has its place at the front.
      this.known = undefined;
      throw error;
    }
  }

  /** Deletes an item that nobody is working on. Returns false if somebody is, or if the item has gone. */
  async remove(name: string, signal: AbortSignal): Promise<boolean> {
    const found = await this.read(name, signal);
    return found !== undefined && (await this.replace(found, undefined, signal)) === "done";
  }

  /** The names of the queue's children. With a bell, it rings at their next change. */
  async children(bell: Bell | undefined, signal: AbortSignal): Promise<readonly string[]> {
    return (await this.listing(bell, signal))?.children ?? [];
  }

  private async listing(bell: Bell | undefined, signal: AbortSignal): Promise<ChildrenResult | undefined> {
    const { client, path } = this.host;
    for (;;) {
      const found = await watchedListing(client, path, bell?.ring, signal);
      if (found !== undefined || bell === undefined) return found;
      // A watch for children needs their parent.
      await ensureQueue(this.host, signal);
    }
  }

  /**
   * How many cached names may prove to be gone before a listing is the cheaper way past them. The queue's Stat shows how
   * many have gone. It is read beside the first item, and awaited only if that has gone.
   */
  private async missesWorthTrying(signal: AbortSignal): Promise<number> {
    const { known, host } = this;
    const { size } = this.items;
    // `update` has just read the Stat of a queue with ranks. Any error comes again in the listing.
    const stat = host.layout.rank === undefined ? await this.stat(host.path, signal).catch(() => undefined) : known;
    const added = known && stat && creationsBetween(known, stat);
    if (stat === undefined || added === undefined) return 0;
    const gone = size + added - stat.numChildren;
    return gone > READS_MAX || gone * NAMES_PER_MISS > stat.numChildren ? 0 : READS_MAX;
  }

  /**
   * `hasLost` is true if another client got at least one item first.
   *
   * @param missesMax - After more items that had gone or were locked, the names are too old, and it gives up.
   */
  private async takeFirst(
    signal: AbortSignal,
    missesMax: Promise<number> | number = READS_MAX,
  ): Promise<Taken<T> & { readonly hasLost: boolean; readonly refusals: readonly unknown[] }> {
    const { layout, codec } = this.host;
    const refusals: unknown[] = [];
    const { flag } = this;
    let hasLost = false;
    if (flag.isPaused) return { item: undefined, hasLost, refusals };
    for (let misses = 0; ;) {
      // mutation: take-relists
      if (misses > 0 && misses > (await missesMax)) return { item: undefined, hasLost: true, refusals };
      const next = this.next();
      if (next.name === undefined) return { item: undefined, dueInMs: next.dueInMs, hasLost, refusals };
      const { name } = next;
      this.taking.add(name);
      using _ = { [Symbol.dispose]: () => void this.taking.delete(name) };
      // Calls that run at the same time go for different items.
      this.items.delete(name);
      const found = await this.readIfDue(name, refusals, signal);
      if (found === "gone") misses++;
      if (typeof found === "string") continue;
      const [payload, ...rest] = layout.unframe(found.data);
      const item = payload === undefined ? undefined : { value: codec.decode(payload) };
      const outcome = await this.replace(found, rest.length === 0 ? undefined : frameAll(rest), signal, item, flag);
      const isDone = outcome === "done";
      // If the znode held several items, the rest of them is next.
      if (isDone && rest.length > 0) this.items.add(found.name);
      if (isDone && item !== undefined) return { item, hasLost, refusals };
      if (isDone) continue;
      hasLost = true;
      if (outcome === "gone") continue;
      this.items.add(found.name);
      if (outcome === "queue-changed") return { item: undefined, hasLost, refusals };
      this.locked = new Set([...this.locked, found.name]);
      misses++;
    }
  }

  /** Prefers an item that no other call is taking. Under overload, the calls would otherwise only fail each other. */
  private next(): Next {
    const { items, locked, taking } = this;
    // mutation: takers-keep-apart
    const next = items.next(Date.now(), (each) => locked.has(each) || taking.has(each));
    // The other call may give up, and nothing would wake this one then.
    return next.name === undefined && taking.size > 0 ? items.next(Date.now(), (each) => locked.has(each)) : next;
  }

  private async list(bell: Bell | undefined, signal: AbortSignal): Promise<void> {
    const [listing, locked] = await Promise.all([this.listing(bell, signal), this.locks(undefined, signal)]);
    const { stat, children = [] } = listing ?? {};
    const flag = await readPauseFlag(this.host, stat, signal);
    if (flag.version !== this.flag.version) this.items.forgetBackoffs();
    this.flag = flag;
    // Sequence numbers restart when a queue is deleted, so the cached names are invalid.
    if (stat?.czxid !== this.known?.czxid) this.items.reset([]);
    this.items.reset(children);
    this.locked = locked;
    this.known = stat;
    this.prefixes = this.host.layout.rank === undefined ? [] : [...new Set(children.map(prefixOf))];
    // A locked item may be released, so watch the locks too.
    if (bell !== undefined && children.some((name) => locked.has(name))) this.locked = await this.locks(bell, signal);
  }

  /** The bell rings when an operator resumes the queue, or ends a backoff. */
  private async watchFlag(bell: Bell, seen: PauseFlag, signal: AbortSignal): Promise<void> {
    const { client, path } = this.host;
    const stat = await retryTransient(client, signal, () => client.exists(path, { watch: bell.ring, signal }));
    if (stat?.version !== seen.version) bell.ring();
  }

  /** Brings the names up to date without a listing. Returns false if it cannot. */
  private async update(current: Current, signal: AbortSignal): Promise<boolean> {
    const { known, prefixes, items } = this;
    const { path, layout } = this.host;
    if (known === undefined || items.size === 0) return false;
    // In a FIFO queue new items go to the end, so the cached names are still the first.
    if (layout.rank === undefined) return true;
    const [stat, locked] = await current(() => Promise.all([this.stat(path, signal), this.locks(undefined, signal)]));
    const count = stat && creationsBetween(known, stat);
    if (stat === undefined || count === undefined) return false;
    // Each item that others have taken costs a read, too.
    if (count * prefixes.length + items.size + count - stat.numChildren > READS_MAX) return false;
    // The sequence numbers of the new items are known, and their priorities are probably among those in use.
    const from = creationsBelow(known) as number;
    const digits = Array.from({ length: count }, (_, at) => String(from + at).padStart(10, "0"));
    const guesses = digits.flatMap((each) => prefixes.map((prefix) => `${prefix}${each}`));
    const stats = await Promise.all(guesses.map((name) => this.stat(`${path}/${name}`, signal)));
    const added = guesses.filter((_, at) => stats[at] !== undefined);
    if (added.length < digits.length) return false;
    for (const name of added) items.add(name);
    this.known = stat;
    this.locked = locked;
    return true;
  }

  /**
   * An item is `skipped` if it is in its backoff or cannot be read. The backlog then knows that, or that it has gone.
   *
   * @param refusals - Gets the error of an item that cannot be read. The caller throws it if there is no other item.
   */
  private async readIfDue(name: string, refusals: unknown[], signal: AbortSignal): Promise<Found | "gone" | "skipped"> {
    const found = await this.read(name, signal).catch((error) => {
      if (!isItemError(this.host, name, error)) throw error;
      refusals.push(error);
      return "skipped" as const;
    });
    if (typeof found !== "object") {
      this.items.delete(name);
      return found ?? "gone";
    }
    const notBeforeMs = found.state?.notBeforeMs ?? 0;
    if (notBeforeMs <= Date.now()) return found;
    this.items.add(name);
    this.items.postpone(name, notBeforeMs);
    return "skipped";
  }

  private async read(name: string, signal: AbortSignal): Promise<Found | undefined> {
    const { client, path } = this.host;
    const [item, hasState] = await Promise.all([
      retryTransient(client, signal, () => ifExists(client.get(`${path}/${name}`, { signal, expectedCodes }))),
      this.stat(statePath(this.host, name), signal),
    ]);
    if (item === undefined) return undefined;
    const state = hasState && (await readState(this.host, name, item.stat, signal));
    return { name, data: item.data, version: item.stat.version, state };
  }

  /**
   * Deletes an item, or replaces its data with `rest`. It is `gone` if another client has deleted it, and `lost` if
   * one holds its lock or has changed it.
   *
   * @param taken - What the caller gets. It is lost unless the outcome is known, so the wait for that outlasts
   *   `signal`.
   * @param flag - If given, the queue must not have been paused since it was read.
   */
  private async replace(
    found: Found,
    rest: Uint8Array | undefined,
    signal: AbortSignal,
    taken?: Taken<T>["item"],
    flag?: PauseFlag,
  ): Promise<"done" | "gone" | "lost" | "queue-changed"> {
    const { host } = this;
    const { name, version, state } = found;
    const item = `${host.path}/${name}`;
    const idPath = idPathOf(host, name);
    const hasId = idPath !== undefined && (await this.stat(idPath, signal)) !== undefined;
    const write = stepsOf((steps) => {
      addRemoval(
        steps,
        host,
        { name, version, stateVersion: state?.version, idPath: hasId ? idPath : undefined },
        rest,
      );
      // mutation: take-pause-checked
      if (flag !== undefined) steps.check(host.path, { version: flag.version });
    });
    try {
      await commitOnce(host, write, signal, taken !== undefined);
      return "done";
    } catch (error) {
      if (isConflict(error) && error.code === "NO_NODE" && error.path === item) return "gone";
      if (isConflict(error)) return error.path === host.path ? "queue-changed" : "lost";
      if (taken !== undefined && isCoordinationError(error) && error.outcome === "unknown")
        throw new ItemInDoubtError(item, taken.value, error);
      throw error;
    }
  }

  private async locks(bell: Bell | undefined, signal: AbortSignal): Promise<ReadonlySet<string>> {
    const { client, locksPath } = this.host;
    return new Set(await watchedChildren(client, locksPath, bell?.ring, signal));
  }

  private stat(path: string, signal: AbortSignal): Promise<Stat | undefined> {
    return retryTransient(this.host.client, signal, () => this.host.client.exists(path, { signal }));
  }
}

/** How many children a znode has got between two of its Stats. Undefined if that cannot be known. */
function creationsBetween(earlier: Stat, later: Stat): number | undefined {
  const from = creationsBelow(earlier);
  const to = creationsBelow(later);
  return earlier.czxid !== later.czxid || from === undefined || to === undefined ? undefined : to - from;
}
