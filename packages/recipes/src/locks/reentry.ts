/** Re-entrant locks: a chain of asynchronous calls that holds a lock gets further leases on the same znode. */

import { AsyncLocalStorage } from "node:async_hooks";
import { type Client, CoordinationError, type Zxid } from "@rookery/client";
import { awaitCleanUp, NO_TIMEOUT } from "../support/await-clean-up.ts";
import { badArgument } from "../support/checks.ts";
import type { LockLease } from "../support/hold.ts";
import { checkWait, follow, type WaitOptions } from "../support/waiting.ts";

export interface Reentry<L extends LockLease> {
  /** Another lease, if this chain holds the lock. @throws The reason for which the lock was lost. */
  again(): L | undefined;
  /** @throws CoordinationError `BAD_ARGUMENTS` if this chain would wait for itself. */
  checkMayWait(): void;
  /** Begins a chain that holds `lease`. The chain consists of what `run` calls and starts. */
  enter(lease: L): { readonly lease: L; run<T>(act: () => T): T };
}

interface Downgradable extends LockLease {
  downgrade(options?: WaitOptions): Promise<LockLease>;
}

/** The lease that a chain holds. A downgrade changes it. */
interface Held {
  shared: Shared;
  isExclusive: boolean;
}

/**
 * The leases of the current chain, by lock. All locks share one AsyncLocalStorage: before Node 24, each storage that
 * was ever used slows every `await` of the process.
 */
const storage = new AsyncLocalStorage<ReadonlyMap<Chains, Held>>();

/** The chains of one lock. */
export class Chains {
  private readonly client: Client;

  constructor(client: Client) {
    this.client = client;
  }

  /** For a mutex, or for readers: any lease of the chain is enough. */
  any(): Reentry<LockLease> {
    return {
      again: () => {
        const held = this.held();
        return held && new Share(held.shared.stillHeld());
      },
      checkMayWait: () => {},
      enter: (lease) => this.enter(lease, false, ({ shared }) => new Share(shared)),
    };
  }

  /** For writers. */
  exclusive(): Reentry<Downgradable> {
    return {
      again: () => {
        const held = this.held();
        return held?.isExclusive === true ? new WriteShare(held, held.shared.stillHeld()) : undefined;
      },
      checkMayWait: () => {
        const path = this.held()?.shared.lease.path;
        if (path !== undefined)
          throw badArgument(`A reader cannot become a writer, since it would wait for itself: release ${path} first.`);
      },
      enter: (lease) => this.enter(lease, true, (held) => new WriteShare(held, held.shared)),
    };
  }

  private enter<L>(lease: LockLease, isExclusive: boolean, share: (held: Held) => L) {
    const held = { shared: new Shared(this.client, lease), isExclusive };
    const run = <T>(act: () => T): T => {
      const outer = [...(storage.getStore() ?? [])].filter(([, { shared }]) => !shared.isOver);
      return storage.run(new Map([...outer, [this, held]]), act);
    };
    return { lease: share(held), run };
  }

  /** What this chain holds, unless it has been released. */
  private held(): Held | undefined {
    const held = storage.getStore()?.get(this);
    return held?.shared.isOver === false ? held : undefined;
  }
}

/** One underlying lease, shared by the re-entrant leases of a chain. */
class Shared {
  readonly client: Client;
  readonly lease: LockLease;
  count = 0;
  isOver = false;

  constructor(client: Client, lease: LockLease) {
    this.client = client;
    this.lease = lease;
  }

  /** @throws The reason for which the lock was lost. */
  stillHeld(): this {
    this.lease.signal.throwIfAborted();
    return this;
  }

  async onRelease(): Promise<void> {
    if (--this.count > 0) return;
    this.isOver = true;
    await this.lease.release(NO_TIMEOUT);
  }
}

class Share implements LockLease {
  private readonly client: Client;
  private readonly lease: LockLease;
  private readonly ended = new AbortController();
  private readonly unfollow: () => void;
  protected readonly shared: Shared;
  private released: Promise<void> | undefined;

  constructor(shared: Shared) {
    shared.count++;
    this.shared = shared;
    this.client = shared.client;
    this.lease = shared.lease;
    this.unfollow = follow(this.ended, [shared.lease.signal]);
  }

  get path(): string {
    return this.lease.path;
  }

  get token(): Zxid {
    return this.lease.token;
  }

  get signal(): AbortSignal {
    return this.ended.signal;
  }

  get revocation(): AbortSignal {
    return this.lease.revocation;
  }

  async release(options?: WaitOptions): Promise<void> {
    checkWait("release", options);
    if (this.released === undefined) {
      this.released = this.shared.onRelease();
      this.unfollow();
      this.ended.abort(new CoordinationError("ABORTED", `${this.path} was released`, { path: this.path }));
    }
    return awaitCleanUp(this.client, `releasing ${this.path}`, options, this.released);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  toJSON(): unknown {
    return this.lease;
  }
}

class WriteShare extends Share implements Downgradable {
  private readonly held: Held;
  private downgraded: Promise<LockLease> | undefined;

  constructor(held: Held, shared: Shared) {
    super(shared);
    this.held = held;
  }

  async downgrade(options?: WaitOptions): Promise<LockLease> {
    checkWait("downgrade", options);
    const { held, shared } = this;
    if (this.downgraded !== undefined) return this.downgraded;
    this.signal.throwIfAborted();
    if (shared.count > 1) throw badArgument(`${this.path} cannot be downgraded while other leases on it are held.`);
    this.downgraded = (shared.lease as Downgradable).downgrade(options).then((reader) => {
      held.shared = new Shared(shared.client, reader);
      held.isExclusive = false;
      return new Share(held.shared);
    });
    return this.downgraded;
  }
}
