/**
 * Re-entrant locks: a chain of asynchronous calls that holds a lock gets further leases on the same znode.
 *
 * The object that began the chain gets them at once. Any other object of the same lock is a guest if the chain's
 * function awaits it, and would otherwise wait for itself. If not, it is a contender like any other. Guests are
 * deprecated.
 *
 * **Invariant**: the guests of an exclusive chain hold one at a time. A guest's `withLock` begins a chain of its own,
 * whose guests take turns in the same way.
 */

import { type Client, CoordinationError, isCoordinationError, type SessionState, type Zxid } from "@rookery/client";
import { Bell } from "../support/auto-reset-event.ts";
import { awaitCleanUp, NO_TIMEOUT } from "../support/await-clean-up.ts";
import { badArgument } from "../support/checks.ts";
import { type ContenderOptions, contenderOptions } from "../support/contender-options.ts";
import type { LossPolicy } from "../support/lease.ts";
import type { LockLease } from "../support/lock-lease.ts";
import { errorOfCall } from "../support/multi-step-outcome.ts";
import { backoffMs } from "../support/recovery.ts";
import { childPath } from "../support/ticket-names.ts";
import { checkWait, follow, type WaitOptions, within } from "../support/waiting.ts";
import { isAwaitedBy, markAwaiter } from "./async-stack-inspection.ts";
import { endHolder, type Holder, holdersAround, isHolderOf, runAsHolder, warnOfInference } from "./holder-context.ts";
import { Turns } from "./in-process-lock.ts";

/** Calls `act` in a chain. The chain consists of what `act` calls and starts. */
export type Run = <T>(act: () => T | Promise<T>) => T | Promise<T>;

/** Contends at the servers. A try that loses resolves with undefined. */
type Contend<L> = (signal: AbortSignal) => Promise<L | undefined>;

/** The longest pause between two checks of whether a chain has begun to await a waiter, in milliseconds. */
const CHECK_MS_MAX = 1000;

export interface Reentry<L extends LockLease> {
  /** Another lease, if this object began the chain. @throws The reason for which the lock was lost. */
  again(): L | undefined;
  /**
   * A guest's lease, or else the result of `contend`. Resolves with undefined if it is another guest's turn and `waits`
   * is false.
   *
   * @throws The reason for which the lock was lost; the signal's reason; `BAD_ARGUMENTS` if a reader awaits a writer.
   */
  take(signal: AbortSignal, waits: boolean, contend: Contend<L>): Promise<L | undefined>;
  /** @throws CoordinationError `BAD_ARGUMENTS` if this object's chain would wait for itself. */
  checkMayWait(): void;
  /** Begins a chain that holds `lease`. Unless `isOwner`, this object is a guest in it like any other. */
  enter(lease: L, isOwner: boolean): { readonly lease: L; readonly run: Run };
}

interface Downgradable extends LockLease {
  downgrade(options?: WaitOptions): Promise<LockLease>;
}

/** A chain, and the lease that it holds. A downgrade changes that. */
interface Held extends Holder {
  readonly chains: Chains;
  readonly isOwned: boolean;
  /** The mark of the chain's function, once that runs. */
  mark: string;
  /** Closed when the chain's function has ended. */
  readonly guests: Turns;
  shared: Shared;
  isExclusive: boolean;
}

/** The chains that the current code is in, the innermost last. */
function chainsAround(): readonly Held[] {
  return holdersAround().filter((holder): holder is Held => "chains" in holder);
}

/** The chains of one lock object. */
export class Chains {
  private readonly client: Client;
  private readonly path: string;
  private readonly isMutex: boolean;
  private readonly lossPolicy: LossPolicy;

  constructor(client: Client, path: string, kind: "mutex" | "read-write", options: ContenderOptions) {
    this.client = client;
    this.path = path;
    this.isMutex = kind === "mutex";
    this.lossPolicy = contenderOptions(options).lossPolicy;
  }

  /** For a mutex, or for readers: any lease of the chain is enough. */
  any(): Reentry<LockLease> {
    const share = (held: Held, guest?: Guest) => new Share(held, guest);
    return {
      again: () => {
        const held = this.owned();
        return held && share(stillHeld(held));
      },
      take: (signal, waits, contend) => this.take({ needsExclusive: false, signal, waits, contend, share }),
      checkMayWait: () => {},
      enter: (lease, isOwner) => this.enter(lease, this.isMutex, isOwner, share),
    };
  }

  /** For writers. */
  exclusive(): Reentry<Downgradable> {
    const share = (held: Held, guest?: Guest) => new WriteShare(held, guest);
    return {
      again: () => {
        const held = this.owned();
        return held?.isExclusive === true ? share(stillHeld(held)) : undefined;
      },
      take: (signal, waits, contend) =>
        this.take<Downgradable>({ needsExclusive: true, signal, waits, contend, share }),
      checkMayWait: () => {
        const held = this.owned();
        if (held?.isExclusive === false) throw noUpgrade(held);
      },
      enter: (lease, isOwner) => this.enter(lease, true, isOwner, share),
    };
  }

  private enter<L>(lease: LockLease, isExclusive: boolean, isOwned: boolean, share: (held: Held) => L) {
    const held: Held = {
      client: this.client,
      path: this.path,
      isBlocking: () => !held.guests.isClosed && mayBlock(held.shared),
      chains: this,
      isOwned,
      mark: "",
      guests: new Turns(),
      shared: new Shared(this.client, lease),
      isExclusive: isExclusive || exclusiveShares.has(lease),
    };
    const run: Run = (act) => {
      const awaiter = async () => {
        try {
          return await runAsHolder(held, act);
        } finally {
          held.guests.close();
        }
      };
      held.mark = markAwaiter(awaiter);
      return awaiter();
    };
    return { lease: share(held), run };
  }

  private take<L>(call: Call<L>): Promise<L | undefined> {
    // Outside a chain nothing is awaited, so that callers queue in their order.
    return this.host() === undefined ? call.contend(call.signal) : this.takeInChain(call);
  }

  private async takeInChain<L>(call: Call<L>): Promise<L | undefined> {
    const { needsExclusive, signal, waits, contend, share } = call;
    const host = await this.awaitingHost();
    if (host === undefined) return waits ? this.contendUntilAwaited(call) : contend(signal);
    if (needsExclusive && !host.isExclusive) {
      if (waits) throw noUpgrade(host);
      return contend(signal);
    }
    const { guests } = stillHeld(host);
    if (host.isExclusive && !waits && guests.isTaken) return undefined;
    // mutation: guests-take-turns
    const endTurn = host.isExclusive ? await guests.take(signal) : () => {};
    if (endTurn === undefined) return this.take(call);
    try {
      // The chain may have released, lost or downgraded its lease meanwhile.
      if (mayBlock(host.shared) && (host.isExclusive || !needsExclusive)) {
        const lease = share(stillHeld(host), this.guestOf(host, endTurn));
        warnOfInference(this.path);
        return lease;
      }
    } catch (error) {
      endTurn();
      throw error;
    }
    endTurn();
    return this.take(call);
  }

  /** A function may start a call and await it later. The call then leaves the queue, and becomes a guest. */
  private async contendUntilAwaited<L>(call: Call<L>): Promise<L | undefined> {
    const left = new AbortController();
    const unfollow = follow(left, [call.signal]);
    const contending = call.contend(left.signal);
    const ended = new Bell();
    contending.then(ended.ring, ended.ring);
    try {
      for (let checks = 0; !ended.hasRung && !left.signal.aborted && this.host() !== undefined; checks++) {
        await ended.wait(undefined, backoffMs(checks, CHECK_MS_MAX));
        if (!ended.hasRung && (await this.awaitingHost()) !== undefined) left.abort();
      }
      return await contending;
    } catch (error) {
      if (call.signal.aborted || !left.signal.aborted) throw errorOfCall(left.signal, error);
    } finally {
      unfollow();
    }
    return this.take(call);
  }

  /** The innermost chain of this lock, if its function awaits the caller. */
  private async awaitingHost(): Promise<Held | undefined> {
    const host = this.host();
    // The function may release its lease right after the call.
    return host !== undefined && (await isAwaitedBy(host.mark)) && mayBlock(host.shared) ? host : undefined;
  }

  /** @throws CoordinationError `CONNECTION_LOSS` if this object's loss policy allows no lease now. */
  private guestOf({ shared, chains }: Held, endTurn: () => void): Guest {
    const { client } = this;
    const path = childPath(this.path, shared.lease.path.slice(shared.lease.path.lastIndexOf("/") + 1));
    const lost = new AbortController();
    // The chain may have a laxer policy than its guest. Nothing confirms the session then, so a break ends the guest.
    const survivesBreak =
      this.lossPolicy === "session" || (this.lossPolicy === "timeout" && chains.lossPolicy === "timeout");
    const onState = (state: SessionState) => {
      if (state === "connected" || survivesBreak) return;
      const text = `${path}: the connection broke, the session may end`;
      lost.abort(new CoordinationError("CONNECTION_LOSS", text, { path }));
    };
    onState(client.state);
    lost.signal.throwIfAborted();
    client.events.on("state", onState);
    const leave = () => {
      client.events.off("state", onState);
      endTurn();
    };
    return { path, signal: lost.signal, leave };
  }

  /** The chain that this object began, unless its lease has been released. */
  private owned(): Held | undefined {
    return chainsAround().findLast(({ chains, isOwned, shared }) => chains === this && isOwned && !shared.isOver);
  }

  /** The innermost chain of this lock whose function still runs, and whose znode would block the caller. */
  private host(): Held | undefined {
    return chainsAround().findLast(
      (held) => held.chains.isMutex === this.isMutex && isHolderOf(held, this.client, this.path) && held.isBlocking(),
    );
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

/** A request for the lock through an object that began no chain around it. */
interface Call<L> {
  readonly needsExclusive: boolean;
  readonly signal: AbortSignal;
  readonly waits: boolean;
  readonly contend: Contend<L>;
  share(held: Held, guest: Guest): L;
}

/** What a guest's lease has of its own. */
interface Guest {
  /** The znode, in the namespace of the guest's client. */
  readonly path: string;
  readonly signal: AbortSignal;
  leave(): void;
}

/** The leases on a znode that excludes everybody else, even if they are a reader's. */
const exclusiveShares = new WeakSet<LockLease>();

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
  private readonly guest: Guest | undefined;
  protected readonly held: Held;
  protected readonly shared: Shared;
  private released: Promise<void> | undefined;

  constructor(held: Held, guest?: Guest) {
    const { shared, isExclusive } = held;
    this.held = held;
    shared.count++;
    if (isExclusive) exclusiveShares.add(this);
    this.guest = guest;
    this.shared = shared;
    this.client = shared.client;
    this.lease = shared.lease;
    this.unfollow = follow(this.ended, [shared.lease.signal, guest?.signal]);
  }

  get path(): string {
    return this.guest?.path ?? this.lease.path;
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
      this.guest?.leave();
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
      held.isExclusive = false;
      return new Share(held);
    });
    return this.downgraded;
  }
}
