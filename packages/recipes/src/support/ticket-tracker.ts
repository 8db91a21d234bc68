/**
 * What one session knows of one queue of tickets. Its tickets share that knowledge, so that the cost of a turn does not
 * grow with their number: a ticket behind another of its session waits for that one without a request, and one listing
 * serves all tickets that it contains.
 *
 * That is not enough for a read-write lock: a new reader may have the turn at once, and a writer must know that no
 * downgrade has left a reader. With many such tickets, a watch keeps the listing up to date. Events only save listings.
 * One that is missed causes a new listing, and never a wrong turn.
 */
import {
  type Client,
  isCoordinationError,
  type SessionState,
  type Stat,
  type Watch,
  type WatchEvent,
} from "@rookery/client";
import { detached } from "./async-context.ts";
import { expectedCodes, ifExists } from "./calls.ts";
import { isEphemeral } from "./ephemeral-owner.ts";
import { queueKey } from "./queue-key.ts";
import { creationsBelow } from "./same-node.ts";
import { childPath, isTicketName, isWriter, sequenceOf } from "./ticket-names.ts";
import { Listing } from "./ticket-queue-snapshot.ts";

/** A ticket of this session that is neither lost nor left. */
export interface OwnTicket {
  readonly name: string;
  /** Whether it is a reader's. */
  readonly isShared: boolean;
  /** Whether a reader may take its place. */
  readonly isDowngrading: boolean;
  /** The rank of its caller's `Place`. */
  readonly rank: number;
  /** Whether it has had the turn. */
  readonly isGranted: boolean;
  readonly signal: AbortSignal;
  leaveSoon(): void;
  onState(state: SessionState): void;
}

/** `first`: no ticket blocks this one. `gone`: its own znode does not exist. */
export type Position = "first" | "gone" | { readonly behind: string; readonly isOnlyBlocker: boolean };

/** A queue of up to this many tickets is always listed again, which is one small request. */
const SHORT_QUEUE = 16;
/** Checking one znode costs about as much as listing this many. */
const NAMES_PER_CHECK = 8;
/** How many znodes are checked at a time. */
const CHECKS_MAX = 128;

/** The trackers of each session, by absolute path. Clients of different namespaces have the same session. */
const trackers = new WeakMap<Client["events"], Map<string, TicketTracker>>();

export class TicketTracker {
  /** The Stat of the queue's path in the last listing. Only the cost of calls depends on it. */
  listedStat: Stat | undefined;
  private readonly client: Client;
  private readonly path: string;
  private readonly onEmpty: () => void;
  /** This session's tickets, in queue order. */
  private readonly own: OwnTicket[] = [];
  /** The tickets of `own` that are not shared. */
  private readonly exclusive: OwnTicket[] = [];
  private listing: Listing | undefined;
  private listingInFlight: Promise<Listing> | undefined;
  /** The events since the listing in flight was requested. They may overtake the code that waits for its reply. */
  private eventsInFlight: WatchEvent[] = [];
  private watch: Promise<Watch | undefined> | undefined;
  private readonly checksInFlight = new Map<string, Promise<boolean>>();

  /** Adds a ticket to the tracker of its queue. A tracker exists for as long as it has a ticket. */
  static join(client: Client, path: string, ticket: OwnTicket): TicketTracker {
    const all = trackers.get(client.events) ?? new Map<string, TicketTracker>();
    trackers.set(client.events, all);
    const key = queueKey(client, path);
    const tracker = all.get(key) ?? new TicketTracker(client, path, () => all.delete(key));
    all.set(key, tracker);
    tracker.add(ticket);
    return tracker;
  }

  /** Undefined if the session has no ticket in the queue. */
  static of(client: Client, path: string): TicketTracker | undefined {
    return trackers.get(client.events)?.get(queueKey(client, path));
  }

  private constructor(client: Client, path: string, onEmpty: () => void) {
    this.client = client;
    this.path = path;
    this.onEmpty = onEmpty;
    client.events.on("state", this.onState);
  }

  /** How many tickets the queue has, as far as this session knows. */
  get crowd(): number {
    return Math.max(this.own.length, this.listing?.size ?? 0);
  }

  /** The first ticket of the last listing, or else of this session. */
  get listedFirst(): string | undefined {
    return this.listing?.first ?? this.own[0]?.name;
  }

  /** Whether a ticket of this session has the turn. */
  get isHeld(): boolean {
    return this.own[0]?.isGranted === true;
  }

  /** Whether a ticket of this session would block a new one. */
  blocksNewcomer(isShared: boolean): boolean {
    return (isShared ? this.exclusive : this.own).length > 0;
  }

  /** Removes a ticket that is lost or left. Its znode may still exist. */
  remove(ticket: OwnTicket): void {
    for (const tickets of this.listsOf(ticket))
      tickets.splice(tickets.indexOf(ticket, indexOf(tickets, ticket.name)), 1);
    if (!ticket.isDowngrading) this.listing?.markFinal(ticket.name);
    if (this.own.length <= SHORT_QUEUE / 2) this.unfollow();
    if (this.own.length > 0) return;
    this.client.events.off("state", this.onState);
    this.onEmpty();
  }

  /** Ends the waiting tickets of callers after this rank. They queue again. */
  evictAfter(rank: number): void {
    const from = this.own.findLastIndex((ticket) => ticket.rank <= rank) + 1;
    // Go from the last to the first, so that no ticket is woken by the end of its predecessor.
    for (const ticket of this.own.slice(from).reverse()) {
      if (!ticket.isGranted) ticket.leaveSoon();
    }
  }

  /** Records that a ticket of this session has been deleted. */
  onDeleted(name: string): void {
    this.listing?.remove(name);
  }

  /** The nearest ticket of this session that blocks this one. */
  ownBlocker({ name, isShared }: OwnTicket): OwnTicket | undefined {
    const tickets = isShared ? this.exclusive : this.own;
    return tickets[indexOf(tickets, name) - 1];
  }

  /** Asks the server for the nearest ticket that blocks this one. */
  async position(ticket: OwnTicket, deleted?: string): Promise<Position> {
    let position = await this.byEarlierListing(ticket, deleted);
    while (position === undefined) position = await this.byNewListing(ticket);
    return position;
  }

  /** Undefined if a new listing is cheaper, or necessary. `deleted` is the znode whose deletion woke the ticket. */
  private async byEarlierListing(ticket: OwnTicket, deleted: string | undefined): Promise<Position | undefined> {
    const { listing, own } = this;
    listing?.extend(ticket.name, (name) => own[indexOf(own, name)]?.name === name);
    if (listing === undefined || listing.size <= SHORT_QUEUE || !listing.has(ticket.name)) return undefined;
    const blockers = listing.blockersOf(ticket.name, ticket.isShared);
    if (blockers.length > SHORT_QUEUE) {
      const nearest = blockers.at(-1) as string;
      if (nearest !== deleted && (await this.isTicket(nearest))) return { behind: nearest, isOnlyBlocker: false };
      if (blockers.length > listing.size / NAMES_PER_CHECK) return undefined;
    }
    return this.byChecks(ticket, listing, blockers);
  }

  private async byNewListing(ticket: OwnTicket): Promise<Position | undefined> {
    // A listing that is under way may be older than the ticket.
    const mayBeOlder = this.listingInFlight !== undefined;
    // mutation: roster-follows
    if (!mayBeOlder && this.own.length > SHORT_QUEUE && (ticket.isShared || isWriter(ticket.name))) this.follow();
    const listing = await this.list();
    if (!listing.has(ticket.name)) return mayBeOlder ? undefined : "gone";
    const blockers = listing.blockersOf(ticket.name, ticket.isShared);
    const nearest = blockers.at(-1);
    if (nearest === undefined && !listing.mayLackReaderWithout([])) return "first";
    if (nearest !== undefined && (isTicketName(nearest) || (await this.isTicket(nearest))))
      return { behind: nearest, isOnlyBlocker: blockers.length === 1 };
    return this.byChecks(ticket, listing, blockers);
  }

  /** Checks which of the blockers are left, the nearest first. Undefined if the listing may lack one. */
  private async byChecks(ticket: OwnTicket, listing: Listing, blockers: string[]): Promise<Position | undefined> {
    const mayLackReader = !ticket.isShared && listing.mayLackReaderWithout(blockers);
    do {
      const names = blockers.splice(-CHECKS_MAX);
      // The requests are pipelined, in this order.
      const [found, exists, isComplete] = await Promise.all([
        Promise.all(names.map((name) => this.isTicket(name))),
        this.check(ticket.name),
        mayLackReader ? this.hasNoNewChild(listing) : true,
      ]);
      if (!exists) return "gone";
      for (const [at, name] of names.entries()) {
        if (!found[at]) listing.remove(name);
      }
      const nearest = names[found.lastIndexOf(true)];
      const isOnlyBlocker = blockers.length === 0 && found.indexOf(true) === found.lastIndexOf(true);
      if (nearest !== undefined) return { behind: nearest, isOnlyBlocker };
      if (!isComplete) return undefined;
    } while (blockers.length > 0);
    return "first";
  }

  private list(): Promise<Listing> {
    const read = async () => {
      try {
        const found = await ifExists(this.client.getChildren(this.path, { expectedCodes }));
        this.listedStat = found?.stat;
        const listing = new Listing(found?.children ?? [], found && creationsBelow(found.stat));
        this.listing = listing;
        for (const event of this.eventsInFlight) this.apply(event);
        return listing;
      } finally {
        this.eventsInFlight = [];
        this.listingInFlight = undefined;
      }
    };
    this.listingInFlight ??= read();
    return this.listingInFlight;
  }

  private follow(): void {
    const onEvent = (event: WatchEvent) => {
      if (this.isReset(event)) this.eventsInFlight = [];
      if (this.listingInFlight !== undefined) this.eventsInFlight.push(event);
      this.apply(event);
    };
    // If the watch is refused, the queue is listed more often.
    this.watch ??= detached(() => this.client.watch(this.path, { recursive: true, onEvent }).catch(() => undefined));
  }

  private unfollow(): void {
    // A watch that cannot be removed ends with the connection.
    this.watch?.then((watch) => watch?.close()).catch(() => {});
    this.watch = undefined;
  }

  /** Whether the queue may have been deleted, so that its sequence numbers restart. */
  private isReset({ type, path }: WatchEvent): boolean {
    return type === "gap" || (type === "deleted" && path === this.path);
  }

  private apply(event: WatchEvent): void {
    const { type, path } = event;
    const name = path.slice(path.lastIndexOf("/") + 1);
    if (this.isReset(event)) this.listing = undefined;
    else if (path !== childPath(this.path, name)) return;
    else if (type === "created") this.listing?.onCreated(name);
    else if (type === "deleted") this.listing?.remove(name);
  }

  /** Like {@link check}. Readers that wake together share the request. */
  isTicket(name: string): Promise<boolean> {
    const checking = this.checksInFlight.get(name) ?? this.check(name).finally(() => this.checksInFlight.delete(name));
    this.checksInFlight.set(name, checking);
    return checking;
  }

  /** Whether a child exists, and is a ticket. */
  private async check(name: string): Promise<boolean> {
    try {
      const stat = await this.client.exists(childPath(this.path, name));
      return stat !== undefined && (isTicketName(name) || isEphemeral(stat));
    } catch (error) {
      // Only a znode that exists has an ACL.
      if (isCoordinationError(error, "NO_AUTH")) return true;
      throw error;
    }
  }

  private async hasNoNewChild(listing: Listing): Promise<boolean> {
    const stat = await this.client.exists(this.path);
    const creations = stat && creationsBelow(stat);
    // Events may have brought the listing beyond the reply.
    // mutation: roster-downgrade
    return creations !== undefined && listing.creations !== undefined && creations <= listing.creations;
  }

  private add(ticket: OwnTicket): void {
    for (const tickets of this.listsOf(ticket)) tickets.splice(indexOf(tickets, ticket.name), 0, ticket);
  }

  private listsOf({ isShared }: OwnTicket): OwnTicket[][] {
    return isShared ? [this.own] : [this.own, this.exclusive];
  }

  private readonly onState = (state: SessionState): void => {
    // Go from the last to the first, so that no ticket is woken by the end of its predecessor.
    for (const ticket of this.own.toReversed()) ticket.onState(state);
  };
}

/** The index of the first ticket whose sequence number is not below that of `name`. */
function indexOf(tickets: readonly OwnTicket[], name: string): number {
  const sequence = sequenceOf(name);
  let low = 0;
  let high = tickets.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sequenceOf((tickets[middle] as OwnTicket).name) < sequence) low = middle + 1;
    else high = middle;
  }
  return low;
}
