/**
 * Decides whether a caller gives up before its timeout, so that an overloaded queue keeps serving.
 *
 * In an overloaded queue that is served in order, the first waiter is always about to time out. Waiters then leave
 * faster than a handover takes, and nobody is served. So once a caller has timed out in a crowded queue, the other
 * waiters of its session leave at a random time in the last part of their timeouts. The distribution is exponential,
 * which has no memory: whoever is first can expect as much further time as anybody else, at any load. The order is
 * unchanged, and clients need not agree on anything. But a session that calls only once never learns of an overload.
 *
 * One slow holder also makes callers time out. But leaving early gains nothing then, and fails callers whom its release
 * would have served. So a timeout does not count if the ticket that was first shortly before is still there. In an
 * overloaded queue, no ticket is first for that long. Being next proves nothing: there, each caller is at its timeout.
 *
 * **Invariant**: only a caller that has waited for its whole timeout counts as a sign of overload. So giving up early
 * cannot sustain itself.
 */
import type { Client, Zxid } from "@rookery/client";
import { queueKey } from "./queue-key.ts";

/** A ticket, as far as its session knows its queue. */
export interface Standing {
  readonly queue: {
    readonly client: Client;
    readonly path: string;
    /** For a queue whose holders are elsewhere: whether the same ones have kept the lock since this zxid. */
    readonly isHeldSince?: ((zxid: Zxid) => Promise<boolean>) | undefined;
  };
  readonly token: Zxid;
  /** How many tickets the queue has. */
  readonly crowd: number;
  /** Whether at most the holder is ahead. */
  readonly isNext: boolean;
  /** Whether it has had the turn. */
  readonly isGranted: boolean;
  /** The name of the queue's first ticket in the session's last listing, which may be old. */
  readonly listedFirst: string | undefined;
  /** Asks the server for that name. Undefined if it cannot be found quickly. */
  findFirst(): Promise<string | undefined>;
  /** Asks the server whether a ticket is in the queue. */
  isQueued(name: string): Promise<boolean>;
}

/** A timeout in a crowded queue. */
interface Overload {
  readonly timeoutMs: number;
  readonly untilMs: number;
}

/** A timeout in a shorter queue is no sign of overload. */
const CROWD_MIN = 5;
/** The bounds of the last part of a timeout: a share of it, and milliseconds. */
const SHARE_MAX = 0.4;
const EARLY_MS_MAX = 1000;
/** The share of the last part that is drawn from. The rest lets a waiter that is next finish its handover. */
const DRAWN_SHARE = 0.6;
/** A queue counts as overloaded for so many times the timeout that showed it, and at most so many milliseconds. */
const OVERLOAD_TIMEOUTS = 10;
const OVERLOAD_MS_MAX = 60_000;
/** How long the search for the holder may take, in milliseconds. It begins so long before a call's timeout. */
export const HOLDER_LOOKUP_MS = 250;
/** How many queues a session remembers. */
const QUEUES_MAX = 1024;

/** The overloaded queues of each session, by absolute path, the oldest first. */
const overloads = new WeakMap<Client["events"], Map<string, Overload>>();

/** When a call with this timeout looks for the holder. Searches at the same time share their requests. */
export function lookUpAfterMs(timeoutMs: number): number {
  return Math.max(timeoutMs / 2, timeoutMs - HOLDER_LOOKUP_MS);
}

/** How long before its timeout a call may be refused. */
export function earlyMsMax(timeoutMs: number): number {
  return Math.min(timeoutMs * SHARE_MAX, EARLY_MS_MAX);
}

export class Patience {
  /** The call's newest ticket in each queue, by path. A MultiLock has several. */
  private readonly tickets = new Map<string, Standing>();
  /** Who was first in the crowded queue shortly before the timeout. */
  private holder: string | undefined;

  track(ticket: Standing): void {
    this.tickets.set(ticket.queue.path, ticket);
  }

  /** Calls `giveUp` if the call should leave its queue before its timeout. The returned function ends that. */
  supervise(timeoutMs: number, giveUp: () => void): () => void {
    const earlyMs = earlyMsMax(timeoutMs);
    const soonestMs = timeoutMs - earlyMs;
    const draw = () => {
      const ticket = this.crowded();
      if (ticket === undefined) return;
      // About one waiter of the whole crowd draws the most.
      // mutation: overload-random
      const share = Math.min(1, -Math.log(1 - Math.random()) / Math.log(ticket.crowd));
      timer = setTimeout(decide, share * DRAWN_SHARE * earlyMs);
    };
    const decide = () => {
      const ticket = this.crowded();
      // mutation: overload-sheds
      if (ticket === undefined || ticket.isNext) return;
      // A much shorter timeout says nothing about this call's chances.
      if ((overloadOf(ticket)?.timeoutMs ?? -1) >= soonestMs) giveUp();
      else draw();
    };
    const lookUp = async () => {
      const ticket = this.crowded();
      if (ticket?.queue.isHeldSince !== undefined) return;
      // A distant or busy server does not answer before the timeout.
      // mutation: overload-not-distant
      this.holder = ticket?.listedFirst;
      this.holder = (await ticket?.findFirst()) ?? this.holder;
    };
    let timer = setTimeout(draw, soonestMs);
    const lookUpTimer = setTimeout(lookUp, lookUpAfterMs(timeoutMs));
    const startMs = performance.now();
    return () => {
      clearTimeout(timer);
      clearTimeout(lookUpTimer);
      this.onEnd(performance.now() - startMs);
    };
  }

  /** Records that the call has waited for its whole timeout. */
  onTimeout(timeoutMs: number): void {
    const ticket = this.crowded();
    if (ticket === undefined) return;
    const { holder } = this;
    const note = () => noteOverload(ticket, timeoutMs);
    // mutation: overload-not-leases
    const isHeld = ticket.queue.isHeldSince?.(ticket.token);
    const isSlow = isHeld ?? (holder === undefined ? undefined : ticket.isQueued(holder));
    // mutation: overload-not-holder
    if (isSlow === undefined) note();
    else isSlow.then((is) => is || note(), note);
  }

  /** A call that is served in half of the time in which another was not shows that the overload is over. */
  private onEnd(waitedMs: number): void {
    for (const ticket of this.tickets.values()) {
      const { client, path } = ticket.queue;
      // mutation: overload-relieved
      if (ticket.isGranted && waitedMs < (overloadOf(ticket)?.timeoutMs ?? 0) / 2)
        overloads.get(client.events)?.delete(queueKey(client, path));
    }
  }

  private crowded(): Standing | undefined {
    return [...this.tickets.values()].findLast(({ crowd }) => crowd >= CROWD_MIN);
  }
}

function noteOverload(ticket: Standing, timeoutMs: number): void {
  if (timeoutMs < (overloadOf(ticket)?.timeoutMs ?? 0)) return;
  const { client, path } = ticket.queue;
  const all = overloads.get(client.events) ?? new Map<string, Overload>();
  overloads.set(client.events, all);
  const key = queueKey(client, path);
  all.delete(key);
  all.set(key, { timeoutMs, untilMs: performance.now() + Math.min(OVERLOAD_TIMEOUTS * timeoutMs, OVERLOAD_MS_MAX) });
  if (all.size > QUEUES_MAX) all.delete(all.keys().next().value as string);
}

function overloadOf({ queue: { client, path } }: Standing): Overload | undefined {
  const overload = overloads.get(client.events)?.get(queueKey(client, path));
  // mutation: overload-ends
  return overload !== undefined && performance.now() < overload.untilMs ? overload : undefined;
}
