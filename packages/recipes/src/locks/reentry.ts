/**
 * Re-entrant locks: a chain of asynchronous calls that holds a lock gets further leases on the same znode.
 *
 * **Invariant**: only the object that began the chain gets them. Any other object of the same lock is a contender like
 * any other, and so waits for its own caller. `holder-context.ts` warns of that.
 */

import { type Client, CoordinationError, isCoordinationError, type Zxid } from "@rookery/client";
import { awaitCleanUp, NO_TIMEOUT } from "../support/await-clean-up.ts";
import { badArgument } from "../support/checks.ts";
import type { LockLease } from "../support/lock-lease.ts";
import { checkWait, follow, type WaitOptions, within } from "../support/waiting.ts";
import { endHolder, type Holder, holdersAround, runAsHolder } from "./holder-context.ts";

/** Calls `act` in a chain. The chain consists of what `act` calls and starts. */
export type Run = <T>(act: () => T | Promise<T>) => T | Promise<T>;

export interface Reentry<L extends LockLease> {
  /** Another lease, if this object began the chain. @throws The reason for which the lock was lost. */
  again(): L | undefined;
  /** Whether the current code is in a chain that this object began. */
  isInChain(): boolean;
  /** @throws CoordinationError `BAD_ARGUMENTS` if this object's chain would wait for itself. */
  checkMayWait(): void;
  /** Begins a chain that holds `lease`. Unless `isOwner`, nobody can re-enter it, and it is known only for warnings. */
  enter(lease: L, isOwner: boolean): { readonly lease: L; readonly run: Run };
}

interface Downgradable extends LockLease {
  downgrade(options?: WaitOptions): Promise<LockLease>;
}

/** A chain, and the lease that it holds. A downgrade changes that. */
interface Held extends Holder {
  /** The object that can re-enter it. */
  readonly owner: Chains | undefined;
  shared: Shared;
  isWriter: boolean;
}

/** The chains that the current code is in, the innermost last. */
function chainsAround(): readonly Held[] {
  return holdersAround().filter((holder): holder is Held => "owner" in holder);
}

/** The chains of one lock object. */
export class Chains {
  private readonly client: Client;
  private readonly path: string;

  constructor(client: Client, path: string) {
    this.client = client;
    this.path = path;
  }

  /** For a mutex, or for readers: any lease of the chain is enough. */
  any(): Reentry<LockLease> {
    const share = (held: Held) => new Share(held);
    return {
      again: () => {
        const held = this.owned();
        return held && share(stillHeld(held));
      },
      isInChain: () => this.owned() !== undefined,
      checkMayWait: () => {},
      enter: (lease, isOwner) => this.enter(lease, false, isOwner, share),
    };
  }

  /** For writers. */
  exclusive(): Reentry<Downgradable> {
    const share = (held: Held) => new WriteShare(held);
    return {
      again: () => {
        const held = this.owned();
        return held?.isWriter === true ? share(stillHeld(held)) : undefined;
      },
      isInChain: () => this.owned() !== undefined,
      checkMayWait: () => {
        const held = this.owned();
        if (held?.isWriter === false) throw noUpgrade(held);
      },
      enter: (lease, isOwner) => this.enter(lease, true, isOwner, share),
    };
  }

  private enter<L>(lease: LockLease, isWriter: boolean, isOwned: boolean, share: (held: Held) => L) {
    let hasReturned = false;
    const held: Held = {
      client: this.client,
      path: this.path,
      isBlocking: () => !hasReturned && mayBlock(held.shared),
      owner: isOwned ? this : undefined,
      shared: new Shared(this.client, lease),
      isWriter,
    };
    const run: Run = async (act) => {
      try {
        return await runAsHolder(held, act);
      } finally {
        hasReturned = true;
      }
    };
    return { lease: share(held), run };
  }

  /** The chain that this object began, unless its lease has been released. */
  private owned(): Held | undefined {
    return chainsAround().findLast(({ owner, shared }) => owner === this && !shared.isOver);
  }
}

/** Whether the znode may stay until the chain releases it. A broken connection is the only loss that keeps it. */
function mayBlock({ isOver, client, sessionId, lease: { signal } }: Shared): boolean {
  // A connection breaks before its session expires, and a signal keeps its first reason.
  if (client.sessionId !== sessionId) return false;
  return !isOver && (!signal.aborted || isCoordinationError(signal.reason, "CONNECTION_LOSS"));
}

/** @throws The reason for which the lock was lost. */
function stillHeld(held: Held): Held {
  held.shared.lease.signal.throwIfAborted();
  return held;
}

function noUpgrade({ shared }: Held): CoordinationError {
  const { path } = shared.lease;
  return badArgument(`A reader cannot become a writer, since it would wait for itself: release ${path} first.`);
}

/** One underlying lease, shared by the re-entrant leases of a chain. */
class Shared {
  readonly client: Client;
  readonly lease: LockLease;
  readonly sessionId: bigint;
  count = 0;
  isOver = false;

  constructor(client: Client, lease: LockLease) {
    this.client = client;
    this.lease = lease;
    this.sessionId = client.sessionId;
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
  protected readonly held: Held;
  protected readonly shared: Shared;
  private released: Promise<void> | undefined;

  constructor(held: Held) {
    const { shared } = held;
    this.held = held;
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
      // After a downgrade, the chain goes on with another lease than this one.
      if (this.held.shared.isOver) endHolder(this.held);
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
  private downgraded: Promise<LockLease> | undefined;

  async downgrade(options?: WaitOptions): Promise<LockLease> {
    checkWait("downgrade", options);
    const { held, shared } = this;
    if (this.downgraded !== undefined) return within(`downgrading ${this.path}`, options, this.downgraded);
    this.signal.throwIfAborted();
    if (shared.count > 1 || !("downgrade" in shared.lease))
      throw badArgument(`${this.path} cannot be downgraded while other leases on it are held.`);
    this.downgraded = (shared.lease as Downgradable).downgrade(options).then((reader) => {
      held.shared = new Shared(shared.client, reader);
      held.isWriter = false;
      return new Share(held);
    });
    return this.downgraded;
  }
}
