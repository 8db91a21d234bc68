/**
 * A consumer's view of its queue: the items, and which of them are locked. It lists the queue once, and then follows
 * the events of two recursive watches, so that the cost of a job does not grow with the queue. The view is a hint: only
 * the lock decides who gets an item.
 */
import type { NodeEvent, Stat, Watch, WatchEvent, Zxid } from "@rookery/client";
import { Bell } from "../support/auto-reset-event.ts";
import { expectedCodes, retryTransient } from "../support/calls.ts";
import { allChildren } from "../support/children.ts";
import { itemOfState, statePath } from "./attempt-record.ts";
import { Backlog, type Next } from "./backlog.ts";
import { NOT_PAUSED, type PauseFlag, readPauseFlag } from "./pause-flag.ts";
import { ensureQueue, type QueueHost } from "./queue-context.ts";

/**
 * An idle consumer lists the queue again after this many milliseconds. Servers send no events for znodes that it may
 * not read.
 */
const RELIST_MS = 60_000;
/** How many states without an item are deleted after one listing. */
const SWEEP_MAX = 200;

export class LiveBacklog {
  readonly items: Backlog;
  /** Rings when another item may have become free. */
  readonly bell = new Bell();
  /** As it was when {@link next} last returned. */
  flag: PauseFlag = NOT_PAUSED;
  private isFlagStale = false;
  private readonly host: QueueHost;
  /** The children of `locksPath`: locks, states and markers. */
  private lockChildren = new Set<string>();
  private readonly watches: Watch[] = [];
  private hasGap = true;
  private listedAt = 0;
  /** The queue's czxid at the last listing. */
  private czxid: Zxid | undefined;
  /** The events that have arrived since the current listing began. */
  private early: NodeEvent[] | undefined;

  constructor(host: QueueHost) {
    this.host = host;
    this.items = new Backlog(host.layout);
  }

  async open(signal: AbortSignal): Promise<void> {
    const { client, path, locksPath } = this.host;
    const options = { recursive: true, onEvent: (event: WatchEvent) => this.onEvent(event), signal };
    // An earlier attempt may have set the first watch.
    for (const each of [path, locksPath].slice(this.watches.length))
      this.watches.push(await retryTransient(client, signal, () => client.watch(each, options)));
    if ((await retryTransient(client, signal, () => client.exists(path, { signal }))) === undefined)
      await ensureQueue(this.host, signal);
    await this.list(signal);
  }

  /** Does not wait for the servers. A watch that cannot be removed ends with the connection. */
  close(): void {
    for (const watch of this.watches) watch.close().catch(() => {});
  }

  isLocked(name: string): boolean {
    return this.lockChildren.has(name);
  }

  hasState(name: string): boolean {
    return this.lockChildren.has(statePath(this.host, name).slice(this.host.locksPath.length + 1));
  }

  /** The first item that is due and free. If there is none, this waits for a change and returns undefined. */
  async next(isOwn: (name: string) => boolean, signal: AbortSignal): Promise<string | undefined> {
    while (this.hasGap || this.isFlagStale) await (this.hasGap ? this.list(signal) : this.readQueue(signal));
    this.bell.reset();
    const next: Next = this.flag.isPaused
      ? { name: undefined, dueInMs: undefined }
      : this.items.next(Date.now(), (name) => this.isLocked(name) || isOwn(name));
    if (next.name !== undefined) return next.name;
    const relistInMs = this.listedAt + RELIST_MS - performance.now();
    if (relistInMs <= 0) await this.list(signal);
    else await this.bell.wait(signal, Math.min(next.dueInMs ?? relistInMs, relistInMs));
    return undefined;
  }

  /** Call it when the queue's znode may have changed. */
  invalidateFlag(): void {
    this.isFlagStale = true;
    this.bell.ring();
  }

  private async readQueue(signal: AbortSignal): Promise<Stat | undefined> {
    const { client, path } = this.host;
    this.isFlagStale = false;
    try {
      const stat = await retryTransient(client, signal, () => client.exists(path, { signal }));
      const flag = await readPauseFlag(this.host, stat, signal);
      if (flag.version !== this.flag.version) this.items.forgetBackoffs();
      this.flag = flag;
      return stat;
    } catch (error) {
      this.isFlagStale = true;
      throw error;
    }
  }

  private async list(signal: AbortSignal): Promise<void> {
    try {
      await this.read(signal);
    } catch (error) {
      this.hasGap = true;
      this.early = undefined;
      throw error;
    }
  }

  private async read(signal: AbortSignal): Promise<void> {
    const { client, path, locksPath } = this.host;
    const early: NodeEvent[] = [];
    this.hasGap = false;
    this.early = early;
    // Sequence numbers restart when a queue is deleted, so a name may now belong to another item.
    const czxid = (await this.readQueue(signal))?.czxid;
    if (czxid !== this.czxid) this.items.reset([]);
    this.czxid = czxid;
    // An item is created before its state. Because states are listed first, a state without a listed item is an orphan.
    const lockChildren = await allChildren(client, locksPath, signal);
    this.items.reset(await allChildren(client, path, signal));
    this.lockChildren = new Set(lockChildren);
    this.early = undefined;
    for (const event of early) this.apply(event);
    this.listedAt = performance.now();
    await this.sweep(lockChildren, signal);
  }

  /**
   * Deletes the orphaned states of items that were taken by a program which does not use states. Failures are left to
   * the next listing.
   */
  private async sweep(listed: readonly string[], signal: AbortSignal): Promise<void> {
    const { client, locksPath } = this.host;
    const orphans = listed.filter((name) => {
      const item = itemOfState(name);
      return item !== undefined && this.lockChildren.has(name) && !this.items.has(item) && !this.isLocked(item);
    });
    for (const name of orphans.slice(0, SWEEP_MAX)) {
      if (!this.hasGap) await client.delete(`${locksPath}/${name}`, { signal, expectedCodes }).catch(() => {});
    }
  }

  private onEvent(event: WatchEvent): void {
    if (event.type === "gap") {
      this.hasGap = true;
      this.bell.ring();
    } else if (event.path === this.host.path) this.invalidateFlag();
    else if (this.early === undefined) this.apply(event);
    else this.early.push(event);
  }

  private apply({ type, path }: NodeEvent): void {
    if (type !== "created" && type !== "deleted") return;
    const at = path.lastIndexOf("/");
    const parent = path.slice(0, at);
    const name = path.slice(at + 1);
    if (parent === this.host.path) {
      if (type === "deleted") this.items.delete(name);
      else this.items.add(name);
    } else if (parent === this.host.locksPath) {
      if (type === "created") this.lockChildren.add(name);
      else this.lockChildren.delete(name);
      // Deleting a state ends the backoff.
      if (type === "deleted") this.items.postpone(itemOfState(name) ?? "", 0);
    }
    this.bell.ring();
  }
}
