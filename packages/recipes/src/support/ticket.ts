/**
 * A ticket in a queue: an ephemeral sequential znode of this session, among those of other contenders. A ticket has the
 * turn when no ticket that blocks it is ahead. Locks and elections differ only in the names of their znodes and in
 * which tickets block.
 *
 * **Invariant**: a waiting ticket watches at most one other znode, so that a change wakes one waiter.
 * **Invariant**: a ticket gets the turn only from a server's reply that came after its own znode was created.
 * **Invariant**: the read that watches a ticket's own znode is requested before its turn. Only on the fast path may
 * the reply follow the turn. It then reports a deletion that came first, as the watch reports a later one.
 */

import {
  type Acl,
  type Client,
  CoordinationError,
  type CreateResult,
  isCoordinationError,
  offAbort,
  onAbort,
  type SessionState,
  type Stat,
  type WatchEvent,
  type Zxid,
} from "@rookery/client";
import { detached } from "./async-context.ts";
import { cleanUp, connected, expectedCodes, retryTransient, unwatchAfter } from "./calls.ts";
import { findHolder } from "./contenders.ts";
import { enter, Place } from "./create-sequencer.ts";
import { provesTurn, readParent, skipFastPathOnce } from "./fast-path.ts";
import { Leftovers } from "./leftovers.ts";
import { deleteGuaranteed, protectedCreate } from "./protected-create.ts";
import { SessionTrust } from "./session-trust.ts";
import { childPath, isReader } from "./ticket-names.ts";
import { type OwnTicket, type Position, TicketTracker } from "./ticket-tracker.ts";
import type { Standing } from "./waiter-load-shedding.ts";
import { abortable, aborted, follow } from "./waiting.ts";

export interface Queue {
  readonly client: Client;
  /** The parent of the tickets. */
  readonly path: string;
  /**
   * The prefix of the tickets' names, before the sequence number. A reader's ticket is blocked by all but readers, and
   * any other by all.
   */
  readonly name: string;
  /** The id of the contender, which is the data of its tickets. */
  readonly id: string;
  readonly acl: readonly Acl[] | undefined;
  /** Collects the background removals of abandoned tickets, for a caller that waits for them. */
  readonly leftovers?: Leftovers | undefined;
  /** Whether the contender gives up if somebody is ahead. */
  readonly isTry?: boolean | undefined;
  /** Whether a ticket may get the turn in the round trip of its create: see `fast-path.ts`. */
  readonly hasFastPath?: boolean | undefined;
  /** See {@link Standing}. */
  readonly isHeldSince?: Standing["queue"]["isHeldSince"];
  /** Creates the path when a ticket finds it missing. By default it becomes a container without data. */
  readonly createPath?: (() => Promise<void>) | undefined;
}

/** Curator writes this over a holder's data to request revocation. */
export const REVOKE = "__REVOKE__";

export class Ticket implements OwnTicket, Standing {
  readonly queue: Queue;
  readonly path: string;
  readonly name: string;
  readonly token: Zxid;
  readonly isShared: boolean;
  readonly rank: number;
  isGranted = false;
  isNext = false;
  /** Set before the znode is exchanged for a reader's. */
  isDowngrading = false;
  /** Set if {@link leave} has found that somebody else had deleted the znode. */
  lateLoss: CoordinationError | undefined;
  private readonly tracker: TicketTracker;
  private readonly over = new AbortController();
  private readonly asked = new AbortController();
  /** Resolves when the znode is being watched. Before that, the ticket may be lost without notice. */
  readonly watching: Promise<void>;
  private left: Promise<void> | undefined;
  /** The verdict of the fast path. Only the first wait for the turn uses it, since the znode may go later. */
  private wasAlone: Promise<boolean> | undefined;
  /** The Stat of its znode, if the session had no other ticket in a queue with a fast path. */
  private candidate: Stat | undefined;

  /**
   * Takes a ticket at the end of the queue, however often the connection breaks.
   *
   * @param place - If the caller has queued before, this session's later callers that still wait queue again behind it.
   * @throws The signal's reason once it is aborted.
   */
  static take(queue: Queue, signal: AbortSignal, place = new Place()): Promise<Ticket> {
    const { client, path, name, id, acl, leftovers, isTry = false, hasFastPath = false, createPath } = queue;
    const parents = createPath === undefined;
    const options = { mode: "ephemeral", sequential: true, acl, parents, signal, leftovers } as const;
    let parent: Promise<Stat | undefined> | undefined;
    let mayBeFree = false;
    let onApplied = () => {};
    const send = (isAlone: boolean) => {
      onApplied = SessionTrust.of(client).beforeWrite();
      const creating = protectedCreate(client, path, name, id, options);
      mayBeFree = hasFastPath && isAlone && TicketTracker.of(client, path) === undefined;
      parent = mayBeFree ? readParent(queue, signal) : undefined;
      return creating;
    };
    // mutation: later-callers-follow
    if (place.hasQueued && !signal.aborted) TicketTracker.of(client, path)?.evictAfter(place.rank);
    return enter(client, path, {
      place,
      isTry,
      signal,
      create: async (isAlone) => {
        try {
          return await send(isAlone);
        } catch (error) {
          if (createPath === undefined || !isCoordinationError(error, "NO_NODE")) throw error;
        }
        signal.throwIfAborted();
        await abortable(createPath(), signal);
        return send(isAlone);
      },
      discard: (created) => (leftovers ?? new Leftovers()).remove(() => deleteGuaranteed(client, created.path)),
      admit: (created) => {
        // mutation: create-confirms
        onApplied();
        const ticket = new Ticket(queue, created, place.rank);
        ticket.wasAlone = parent?.then((stat) => provesTurn(stat, created.stat));
        ticket.candidate = mayBeFree ? created.stat : undefined;
        place.patience.track(ticket);
        return ticket;
      },
    });
  }

  /** For a znode that this session has just created. `token` is given if the ticket takes over from another one. */
  constructor(queue: Queue, { path, stat }: CreateResult, rank: number, token = stat.czxid) {
    this.rank = rank;
    this.queue = queue;
    this.path = path;
    this.name = path.slice(path.lastIndexOf("/") + 1);
    this.token = token;
    this.isShared = isReader(queue.name);
    const { client } = queue;
    this.tracker = TicketTracker.join(client, queue.path, this);
    onAbort(this.signal, () => this.tracker.remove(this));
    // The znode may have been created in an earlier session.
    if (stat.ephemeralOwner !== client.sessionId) this.end(expired(path));
    this.watching = this.watchOwnZnode();
    // The callers that wait for the turn get the error.
    this.watching.catch(() => {});
  }

  /** Aborted when the ticket is lost permanently, or left; its reason is a CoordinationError. */
  get signal(): AbortSignal {
    return this.over.signal;
  }

  get crowd(): number {
    return this.tracker.crowd;
  }

  get listedFirst(): string | undefined {
    return this.tracker.listedFirst;
  }

  async findFirst(): Promise<string | undefined> {
    return (await findHolder(this.queue))?.path.split("/").at(-1);
  }

  isQueued(name: string): Promise<boolean> {
    return this.tracker.isTicket(name);
  }

  /** Aborted when somebody requests this contender's revocation. */
  get revocation(): AbortSignal {
    return this.asked.signal;
  }

  /**
   * Waits for the turn.
   *
   * @param stays - Called each time that somebody is ahead. False gives up.
   * @returns `first`: nobody is ahead. `behind`: `stays` returned false. `over`: the ticket was lost or left.
   */
  async turn(stays: () => Promise<boolean> = async () => true): Promise<"first" | "behind" | "over"> {
    const { client, path } = this.queue;
    const { signal } = this;
    try {
      if (this.wasAlone !== undefined && (await this.takeFastPath())) return "first";
      for (let deleted: string | undefined; ;) {
        const ahead = this.tracker.ownBlocker(this);
        const [position] = await Promise.all([ahead === undefined ? this.position(deleted) : undefined, this.watching]);
        if (signal.aborted) return "over";
        this.isNext = position === "first" || (position?.isOnlyBlocker ?? ahead?.isGranted === true);
        if (position !== "first" && !(await stays())) return "behind";
        // While tickets overlap, the read of the fast path would only add a request to each call.
        if (this.candidate && !provesTurn(this.tracker.listedStat, this.candidate)) skipFastPathOnce(this.queue);
        if (position === "first") return "first";
        if (position === undefined) await eitherAborted(signal, (ahead as OwnTicket).signal);
        else if (await changed(client, childPath(path, position.behind), signal)) deleted = position.behind;
      }
    } catch (error) {
      if (signal.aborted) return "over";
      throw error;
    }
  }

  /**
   * Waits for the turn, and then for a result of `granted`. If that returns undefined, checks the queue again. Leaves
   * the queue if there is no result, and when the signal is aborted.
   */
  async grant<T extends object>(
    signal: AbortSignal,
    granted: (ticket: Ticket) => T | undefined,
    stays?: () => Promise<boolean>,
  ): Promise<T | "behind" | "over"> {
    const leave = () => this.leaveSoon();
    onAbort(signal, leave);
    let result: T | undefined;
    try {
      signal.throwIfAborted();
      while (result === undefined) {
        const turn = await this.turn(stays);
        signal.throwIfAborted();
        if (turn !== "first") return turn;
        result = granted(this);
      }
      this.isGranted = true;
      return result;
    } finally {
      offAbort(signal, leave);
      if (result === undefined) this.leaveSoon();
    }
  }

  /**
   * Gives the ticket up. Resolves when its znode is gone for certain, or the session has ended. If this fails, call it
   * again.
   */
  leave(): Promise<void> {
    this.left ??= this.deleteZnode().then(
      () => this.tracker.onDeleted(this.name),
      (error) => {
        this.left = undefined;
        throw error;
      },
    );
    this.end(new CoordinationError("ABORTED", `${this.path} was released`, { path: this.path }));
    return this.left;
  }

  /**
   * Does the same as {@link leave} in the background. If that fails permanently, the znode stays until the end of the
   * session.
   */
  leaveSoon(): void {
    (this.queue.leftovers ?? new Leftovers()).remove(() => this.leave());
  }

  private deleteZnode(): Promise<void> {
    const { path } = this;
    const { client } = this.queue;
    let tries = 0;
    return cleanUp(client, async () => {
      // A later try may miss the znode because an earlier one has deleted it.
      const isFirst = tries++ === 0 && !this.signal.aborted;
      try {
        await client.delete(path, { expectedCodes });
      } catch (error) {
        if (!isCoordinationError(error, "NO_NODE")) throw error;
        if (isFirst) this.lateLoss = deletedError(path);
      }
    });
  }

  /** Whether the ticket has the turn without a further reply. @throws The error of a watch that has failed already. */
  private async takeFastPath(): Promise<boolean> {
    const { wasAlone, watching, queue, signal } = this;
    this.wasAlone = undefined;
    if (!(await wasAlone)) return false;
    // A closing client still counts as connected, but it refuses the watch before the next tick.
    // mutation: fast-path-closing
    await Promise.race([watching, new Promise((resolve) => process.nextTick(resolve))]);
    // A read-only server's Stat may be stale.
    if (signal.aborted || queue.client.state !== "connected") return false;
    // mutation: fast-path-unwatched
    watching.catch((error) => {
      if (signal.aborted) return;
      // This holder would not notice a deletion. A caller that tries again gets the error in place of a lease.
      skipFastPathOnce(queue);
      this.end(error);
    });
    this.isNext = true;
    return true;
  }

  private async position(deleted: string | undefined): Promise<Exclude<Position, "gone">> {
    const { signal } = this;
    const position = await retryTransient(this.queue.client, signal, async () => {
      // A read-only server's list of tickets may be stale.
      await connected(this.queue.client, signal);
      return abortable(this.tracker.position(this, deleted), signal);
    });
    if (position === "gone") throw this.onGone();
    return position;
  }

  /** Watches the ticket's own znode for deletion, and for a revocation request in its data. */
  private async watchOwnZnode(): Promise<void> {
    const { signal, path } = this;
    const { client } = this.queue;
    // The watch ends with the znode. If the call itself were aborted, the client would spend a request on removing it.
    const read = () => abortable(client.get(path, { watch: this.onEvent, expectedCodes }), signal);
    const { data } = await retryTransient(client, signal, read).catch(this.onNoNode);
    if (data.equals(REVOKE_BYTES))
      this.asked.abort(new CoordinationError("ABORTED", `${path} was asked to release its lease`, { path }));
  }

  private readonly onEvent = (event: WatchEvent): void => {
    if (this.signal.aborted) return;
    if (event.type === "deleted") this.onGone();
    else if (event.type === "gap" && event.reason === "expired") this.end(expired(this.path));
    else if (event.type !== "gap" || event.reason !== "closed") {
      detached(() => this.watchOwnZnode()).catch((error) => this.end(error));
    }
  };

  onState(state: SessionState): void {
    if (state === "expired") this.end(expired(this.path));
    else if (state === "closed" || state === "auth-failed")
      this.end(new CoordinationError("CLOSED", `${this.path}: the client is closed`, { path: this.path }));
  }

  private readonly onNoNode = (error: unknown): never => {
    throw isCoordinationError(error, "NO_NODE") ? this.onGone() : error;
  };

  private onGone(): CoordinationError {
    const error = deletedError(this.path);
    this.end(error);
    return error;
  }

  private end(reason: CoordinationError): void {
    this.over.abort(reason);
  }
}

/**
 * Takes a ticket and waits for its turn. If the ticket is lost, since the session expired or somebody deleted the
 * znode, takes another one at the end of the queue. The callers of one session keep their order.
 *
 * @param granted - Turns a ticket that has the turn into the result. If it returns undefined, checks the queue again.
 * @param stays - See {@link Ticket.turn}. If it returns false, the result is undefined.
 */
export async function contend<T extends object>(
  queue: Queue,
  signal: AbortSignal,
  granted: (ticket: Ticket) => T | undefined,
  stays?: () => Promise<boolean>,
  place = new Place(),
): Promise<T | undefined> {
  for (;;) {
    // mutation: requeue-keeps-rank
    const ticket = await Ticket.take(queue, signal, place);
    const outcome = await ticket.grant(signal, granted, stays);
    if (outcome !== "over") return outcome === "behind" ? undefined : outcome;
  }
}

/** Waits until the znode changes or is gone, or the signal is aborted. Resolves to whether it is gone. */
async function changed(client: Client, path: string, signal: AbortSignal): Promise<boolean> {
  const woken = new AbortController();
  const watch = ({ type }: WatchEvent) => woken.abort(type);
  const unfollow = follow(woken, [signal]);
  const change = aborted(woken.signal).then(() => woken.signal.reason === "deleted");
  // This call is not aborted once it was sent. The watch can only be removed after the reply, and a watch on a missing
  // znode would otherwise stay.
  const reading = retryTransient(client, signal, () => client.exists(path, { watch }));
  try {
    return await Promise.race([reading.then((stat) => stat === undefined || change), change]);
  } finally {
    unfollow();
    unwatchAfter(reading, client, path, watch);
  }
}

async function eitherAborted(...signals: readonly AbortSignal[]): Promise<void> {
  const woken = new AbortController();
  const unfollow = follow(woken, signals);
  await aborted(woken.signal);
  unfollow();
}

function deletedError(path: string): CoordinationError {
  return new CoordinationError("NO_NODE", `${path} was deleted`, { path });
}

function expired(path: string): CoordinationError {
  return new CoordinationError("SESSION_EXPIRED", `${path}: the session has expired`, { path });
}

const REVOKE_BYTES = Buffer.from(REVOKE);
