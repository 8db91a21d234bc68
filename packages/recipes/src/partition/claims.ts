/**
 * The locks of one member's items, which it holds or waits for. Each item has a queue, and no wait depends on another.
 */
import type { Client } from "@rookery/client";
import { Bell } from "../support/auto-reset-event.ts";
import { NO_TIMEOUT } from "../support/await-clean-up.ts";
import { watchedChildren } from "../support/children.ts";
import type { Leftovers } from "../support/leftovers.ts";
import { type Hold, holdOf } from "../support/lock-lease.ts";
import { contend } from "../support/ticket.ts";
import { childPath } from "../support/ticket-names.ts";

interface Claim {
  /** Ends the wait for the lock. */
  readonly dropped: AbortController;
  hold?: Hold | undefined;
  /** Set while the item is kept for another member. It ends the wait for that member. */
  offer?: AbortController | undefined;
  /** Whether that member waits for the lock. */
  isAskedFor: boolean;
}

export interface ClaimsHost {
  readonly client: Client;
  /** The parent of the items' queues. */
  readonly path: string;
  readonly identifier: string;
  readonly leftovers: Leftovers;
  /** Called when a lock was granted, lost or asked for, and when a claim has failed. */
  onChange(): void;
}

export class Claims {
  /** When a claim was last made, granted or dropped, by `performance.now`. */
  changedMs = 0;
  private readonly host: ClaimsHost;
  private readonly claims = new Map<string, Claim>();
  private failure: { readonly error: unknown } | undefined;

  constructor(host: ClaimsHost) {
    this.host = host;
  }

  get items(): readonly string[] {
    return [...this.claims.keys()];
  }

  /** Undefined unless the lock is held, and can be relied on. */
  holdOf(item: string): Hold | undefined {
    const hold = this.claims.get(item)?.hold;
    return hold?.signal.aborted === false ? hold : undefined;
  }

  isLost(item: string): boolean {
    return this.claims.get(item)?.hold?.signal.aborted === true;
  }

  isAskedFor(item: string): boolean {
    return this.claims.get(item)?.isAskedFor === true;
  }

  /** @throws Once, the error of the claims that have failed since the last call. They can be made again. */
  throwIfFailed(): void {
    const { failure } = this;
    this.failure = undefined;
    if (failure !== undefined) throw failure.error;
  }

  /** Queues for the item, unless it is claimed already. Withdraws an {@link offer}. */
  claim(item: string): void {
    const known = this.claims.get(item);
    if (known !== undefined) {
      known.offer?.abort();
      known.offer = undefined;
      known.isAskedFor = false;
      return;
    }
    const claim: Claim = { dropped: new AbortController(), isAskedFor: false };
    this.claims.set(item, claim);
    this.changedMs = performance.now();
    void this.acquire(item, claim);
  }

  /** Watches the queue of a held item until somebody else waits in it. */
  offer(item: string): void {
    const claim = this.claims.get(item);
    if (claim === undefined || claim.offer !== undefined) return;
    claim.offer = new AbortController();
    const { signal } = claim.offer;
    const onAsked = () => {
      if (signal.aborted) return;
      claim.isAskedFor = true;
      this.host.onChange();
    };
    // An item whose queue cannot be watched is given up too.
    this.untilContended(item, signal).then(onAsked, onAsked);
  }

  /** Releases the item's lock, or leaves its queue. `leftovers` has the removal. */
  drop(item: string): void {
    const claim = this.claims.get(item);
    if (claim === undefined) return;
    this.claims.delete(item);
    this.changedMs = performance.now();
    claim.offer?.abort();
    claim.dropped.abort();
    this.release(claim.hold);
  }

  private release(hold: Hold | undefined): void {
    if (hold !== undefined) this.host.leftovers.remove(() => hold.release(NO_TIMEOUT));
  }

  private async acquire(item: string, claim: Claim): Promise<void> {
    const { client, path, identifier, leftovers, onChange } = this.host;
    const queue = { client, path: childPath(path, item), name: "__lock__", id: identifier, acl: undefined, leftovers };
    const { signal } = claim.dropped;
    try {
      const hold = await contend(queue, signal, holdOf);
      if (signal.aborted) return this.release(hold);
      claim.hold = hold;
      this.changedMs = performance.now();
      hold?.signal.addEventListener("abort", onChange, { once: true });
    } catch (error) {
      if (signal.aborted) return;
      this.claims.delete(item);
      this.failure ??= { error };
    }
    onChange();
  }

  private async untilContended(item: string, signal: AbortSignal): Promise<void> {
    const { client, path } = this.host;
    const bell = new Bell();
    while ((await watchedChildren(client, childPath(path, item), bell.ring, signal))?.length === 1) {
      await bell.wait(signal);
      bell.reset();
    }
  }
}
