/**
 * The connections of clients, and when each client may send more. **Invariant**: a client whose frame was refused is in `stalled` until its
 * transport has been resumed. {@link Connections.unstall} must be called whenever something that held clients back has ended.
 */
import type { Configuration } from "@rookery/consensus";
import { Fifo } from "@rookery/protocol/internal";
import { DEFAULT_OPTIONS } from "../../options.ts";
import type { Base } from "../base/base.ts";
import type { Transport } from "../base/ports.ts";
import { BUDGET } from "../base/turn.ts";
import type { Replication } from "../state/replication.ts";
import { Client, type ServerSession } from "./client.ts";
import type { InFlight } from "./in-flight.ts";
import { reportRefusal } from "./refusing.ts";
import { Unread, unreadOf } from "./unread.ts";

/** How many bytes of a reply in pieces a transport is given in one turn, however much it takes. */
const PIECES_PER_TURN = 8 << 20;
/** How many steps' worth of watches are forgotten in a turn. The watches of the next clients that leave are forgotten over several turns. */
const FORGOTTEN_AT_ONCE_STEPS = 10;
/** How many connections are closed in one pass. Each takes Node and the system some 30 µs, most of it after the call. */
const CLOSED_AT_ONCE = 200;
/** After how many clients the clock is read while replies are sent. Each write takes the system some 15 µs. */
const FLUSHED_PER_LOOK = 256;
/**
 * A light client has fewer requests in flight than `LIGHT_REQUESTS`, and than one of `LIGHT_SHARES` of `globalOutstandingLimit`. Its last
 * write had at most `LIGHT_BYTES`.
 */
const LIGHT_REQUESTS = 10;
const LIGHT_SHARES = 100;
const LIGHT_BYTES = 4096;

export class Connections {
  readonly clients = new Set<Client>();
  /** Sessions whose connection has ended. A follower sets this list, and empties it when it reports to its leader whom it has heard. */
  left: ServerSession[] | undefined = undefined;
  private readonly unflushed: Client[] = [];
  /** What the next passes do: calls that close a connection, and clients whose replies an earlier turn had no time to send. */
  private readonly closings = new Fifo<() => void>();
  private readonly overdue = new Fifo<Client>();
  private stalled: Client[] = [];
  private unstallDeferred = false;
  /** `turnRequests` counts requests, so that the clock is read only now and then. `turnSpent` says that this turn's time is used up. */
  private turnRequests = 0;
  private turnSpent = false;
  private budget = BUDGET.socket;
  /** Bytes of all clients' frames that wait. */
  private heldBytes = 0;
  private readonly unreadByAll: Unread;
  /** Clients with pieces that wait to be sent. */
  private readonly sending = new Set<Client>();
  /** How many watches were forgotten in this turn. */
  private forgotten = 0;
  /** The configuration whose voters were counted last, and their number. */
  private counted: Configuration | undefined;
  private voters = 1;

  constructor(
    private readonly base: Base,
    private readonly inFlight: InFlight,
    private readonly replication: Replication,
  ) {
    this.unreadByAll = new Unread(base);
  }

  accept(transport: Transport): Client {
    const { runtime, options, stats } = this.base;
    const client = new Client(
      transport,
      runtime.wallMs(),
      runtime.monotonicMs(),
      options,
      stats,
      this.onOutput,
      this.onRefused,
    );
    this.clients.add(client);
    return client;
  }

  /** The connection has ended, whoever closed it. The session lives on. */
  closed(client: Client): void {
    if (client.state === "closed") return;
    client.state = "closed";
    this.clients.delete(client);
    client.meter?.closed();
    client.backlog?.close();
    this.forgetWatches(client);
    client.pieces.clear();
    client.pieceBytes = 0;
    this.unreadByAll.note(client, 0);
    this.sending.delete(client);
    client.waiting.clear();
    this.held(client, -client.heldBytes);
    const { session } = client;
    if (session?.client !== client) return;
    session.client = undefined;
    if (!session.local) this.left?.push(session);
  }

  private forgetWatches(client: Client): void {
    const { longWork, bounds, tree } = this.base;
    const count = tree.watches.countOf(client);
    if (count === 0) return;
    this.forgotten += count;
    if (this.forgotten <= FORGOTTEN_AT_ONCE_STEPS * bounds.step) tree.watches.forget(client);
    else longWork.start("keep", tree.watches.forgetting(client), () => {});
  }

  drop(client: Client, reason: string): void {
    this.leave(client, reason);
    client.transport.destroy();
  }

  /** Drops every client that has asked for a session. From now on none of them is answered. */
  dropAll(reason: string): void {
    const clients = [...this.clients].filter(({ state }) => state !== "new");
    for (const client of clients) this.leave(client, reason);
    for (const { transport } of clients.slice(0, CLOSED_AT_ONCE)) transport.destroy();
    for (const { transport } of clients.slice(CLOSED_AT_ONCE)) this.closeSoon(() => transport.destroy());
  }

  /** Thousands of connections may end at once. So each pass closes only some of them. */
  closeSoon(close: () => void): void {
    if (this.closings.length === 0) this.base.runtime.defer(this.closeSome);
    this.closings.push(close);
  }

  private readonly closeSome = () => {
    for (let left = CLOSED_AT_ONCE; left > 0; left--) this.closings.shift()?.();
    if (this.closings.length > 0) this.base.runtime.defer(this.closeSome);
  };

  private leave(client: Client, reason: string): void {
    this.base.stats.metrics.connection_drop_count++;
    this.base.logger.debug(
      { address: client.transport.address, session: client.session?.id.toString(16), reason },
      "connection closed",
    );
    this.closed(client);
  }

  /** Sends what is queued and then closes, so that the client gets its last reply. */
  finish(client: Client): void {
    if (client.state === "closed") return;
    client.flush();
    for (let piece = client.pieces.shift(); piece !== undefined; piece = client.pieces.shift())
      client.transport.write(piece);
    this.closed(client);
    client.transport.end();
  }

  // ── Turns ──────────────────────────────────────────────────────────────────────────────────────────────────

  /** Sends the replies and events of the turn. One write can bring events for more clients than a turn has time for. */
  endTurn(): void {
    const { unflushed } = this;
    const { turn } = this.base;
    const begunMs = unflushed.length > FLUSHED_PER_LOOK ? turn.look() : turn.nowMs;
    let at = 0;
    while (at < unflushed.length) {
      this.flush(unflushed[at++] as Client);
      if (at % FLUSHED_PER_LOOK === 0 && turn.isSpent(BUDGET.backlog, begunMs)) break;
    }
    if (at < unflushed.length && this.overdue.length === 0) turn.runNext(this.flushOverdue);
    while (at < unflushed.length) this.overdue.push(unflushed[at++] as Client);
    // Setting the length would call into V8's runtime, and drop the array's memory in every turn.
    while (unflushed.length > 0) unflushed.pop();
    this.turnSpent = false;
    this.budget = BUDGET.socket;
    this.forgotten = 0;
    // A flush that the kernel takes completely frees capacity for stalled clients, and so does the end of a long turn. No event signals either, so
    // both are noticed here.
    if (!this.unstallDeferred && this.stalled.some((client) => client.state === "closed" || this.canTake(client))) {
      this.unstallDeferred = true;
      this.base.runtime.defer(this.unstallInTurn);
    }
  }

  /** The end of this turn sends what it has time for. */
  private readonly flushOverdue = () => {
    for (const client of this.overdue.drain()) this.unflushed.push(client);
  };

  flush(client: Client): void {
    client.flush();
    if (client.state === "closed") return;
    const bytes = unreadOf(client);
    if (bytes === client.unreadBytes || !this.unreadByAll.note(client, bytes)) return;
    const culprit = this.unreadByAll.culprit(client, this.clients);
    if (culprit !== undefined) this.drop(culprit, "does not read its replies");
  }

  /** Bytes of replies that clients have not read, without long ones, and of requests that wait behind others. */
  get bufferedBytes(): { readonly unread: number; readonly held: number } {
    return { unread: this.unreadByAll.total, held: this.heldBytes };
  }

  // ── Replies in pieces ──────────────────────────────────────────────────────────────────────────────────────

  /** How many more bytes may wait to be sent in pieces, over all clients. */
  get pieceBytesLeft(): number {
    let left = this.base.options.longReplyBytesMax ?? DEFAULT_OPTIONS.longReplyBytesMax;
    for (const { pieceBytes } of this.sending) left -= pieceBytes;
    return left;
  }

  /** Sends a reply that may be larger than what a client may leave unread. It goes out as fast as the client reads. */
  sendPieces(client: Client, pieces: readonly Buffer[]): void {
    client.flush();
    const before = client.pieceBytes;
    for (const piece of pieces) client.queue(piece);
    client.pieceBytesAllowed += client.pieceBytes - before;
    client.meter?.sent(client.pieceBytes - before);
    this.sending.add(client);
    this.pump(client);
  }

  private pump(client: Client): void {
    const { transport, pieces } = client;
    const { outputBytesPause } = this.base.options;
    let given = 0;
    while (client.state !== "closed" && transport.pendingBytes() <= outputBytesPause && given < PIECES_PER_TURN) {
      const piece = pieces.shift();
      if (piece === undefined) break;
      client.pieceBytes -= piece.length;
      given += piece.length;
      transport.write(piece);
    }
    if (pieces.length === 0) {
      client.pieceBytesAllowed = 0;
      this.sending.delete(client);
      return;
    }
    // When the kernel has taken everything at once, no event signals that. The rest goes on in a later turn.
    if (transport.pendingBytes() <= outputBytesPause) this.base.runtime.defer(() => this.drained(client));
  }

  private readonly onOutput = (client: Client) => {
    if (client.out.position > this.base.options.outputBytesPause) this.flush(client);
    else this.unflushed.push(client);
  };

  private readonly onRefused = (client: Client, bound: string) => reportRefusal(this.base, client, bound);

  /** Notes that the waiting frames of a client have so many more bytes. */
  held(client: Client, bytes: number): void {
    client.heldBytes += bytes;
    this.heldBytes += bytes;
  }

  // ── Back-pressure ──────────────────────────────────────────────────────────────────────────────────────────

  /** The last request may have taken long. The next {@link hasCapacity} reads the clock. */
  mayBeLate(): void {
    this.turnRequests |= 3;
  }

  /** Whether more frames of this client may come. If not, the client is resumed when there is capacity. */
  hasCapacity(client: Client): boolean {
    if (client.state === "closed") return false;
    // The clock is read only every few requests. Some requests cost milliseconds, but most cost less than reading the clock.
    if ((++this.turnRequests & 3) === 0) this.turnSpent = this.base.turn.isSpent(this.budget);
    if (this.canTake(client)) return true;
    if (!client.stalled) {
      client.stalled = true;
      this.stalled.push(client);
    }
    return false;
  }

  private canTake(client: Client): boolean {
    if (this.turnSpent || this.base.isOverfull) return false;
    // A write behind a long read could not be applied before the read is answered, and all later writes would wait with it.
    if (client.longRead !== undefined) return false;
    const { waitingMax, heldBytesMax, allHeldBytesMax } = this.base.bounds;
    const queued = client.waiting.length;
    if (queued >= waitingMax || client.heldBytes > heldBytesMax) return false;
    // A client with a request on its way waits for that request. The other clients must be able to begin.
    if (queued > 0 && (this.heldBytes > allHeldBytesMax || (this.isCrowded && !this.isLight(client)))) return false;
    if (this.unreadByAll.isMuch && unreadOf(client) > 0) return false;
    return this.unread(client) <= this.base.options.outputBytesPause;
  }

  /** Whether the client has only a few small requests in flight. Holding it back would limit it to one request per round trip. */
  private isLight({ waiting, writeBytes }: Client): boolean {
    const { options, bounds } = this.base;
    // Thousands of light clients are a flood, too, and no other bound limits their memory.
    if (this.inFlight.undecided >= bounds.undecidedMax || waiting.length >= LIGHT_REQUESTS) return false;
    // mutation: light-clients
    return waiting.length * LIGHT_SHARES < options.globalOutstandingLimit && writeBytes <= LIGHT_BYTES;
  }

  /** Whether more requests are on their way through the log than this member wants. */
  private get isCrowded(): boolean {
    const { options, bounds } = this.base;
    return (
      this.inFlight.ownCount * this.limitShares >= options.globalOutstandingLimit ||
      2 * this.inFlight.forwardedBytes > bounds.forwardedBytesMax ||
      this.replication.uncommittedBytes > bounds.uncommittedBytesMax
    );
  }

  /** Into how many shares `globalOutstandingLimit` is divided. As in ZooKeeper, that is one less than the current number of voters. */
  private get limitShares(): number {
    const newest = this.replication.core.configurations.at(-1);
    if (newest !== this.counted) {
      this.counted = newest;
      this.voters = newest?.members.filter(({ role }) => role === "participant").length ?? 1;
    }
    return Math.max(1, this.voters - 1);
  }

  /** How many requests are not yet answered, over all clients. */
  get outstanding(): number {
    let count = 0;
    for (const client of this.clients) count += client.waiting.length;
    return count;
  }

  /** How many bytes of replies the client has not taken. */
  private unread(client: Client): number {
    return client.out.position + client.pieceBytes + client.transport.pendingBytes();
  }

  /** The transport has sent its pending bytes. */
  drained(client: Client): void {
    this.unreadByAll.note(client, unreadOf(client));
    if (client.pieces.length > 0) {
      // A client that takes bytes is alive, though nothing that it sends is read meanwhile.
      if (client.session !== undefined) client.session.heardMs = this.base.runtime.monotonicMs();
      this.pump(client);
    }
    if (client.stalled) this.unstallInTurn();
  }

  /** Lets clients go on that were stalled by their own replies. The kernel has taken these in the meantime. */
  private readonly unstallInTurn = () => {
    this.unstallDeferred = false;
    this.base.turn.run(() => this.unstall());
  };

  unstall(): void {
    if (this.stalled.length === 0) return;
    const { stalled } = this;
    this.stalled = [];
    this.budget = BUDGET.backlog;
    let at = 0;
    for (; at < stalled.length && !this.turnSpent; at++) {
      const client = stalled[at] as Client;
      client.stalled = false;
      // mutation: resume-reading
      if (client.state !== "closed" && this.hasCapacity(client)) client.resume();
    }
    // Clients that had no time in this turn go before those that had some.
    if (at < stalled.length) this.stalled = [...stalled.slice(at), ...this.stalled];
  }

  /** Counts stalled clients as heard. This member does not read them because of its own load, so their sessions must go on. */
  hearStalled(): void {
    for (const client of this.stalled) {
      if (client.session !== undefined && this.unread(client) <= this.base.options.outputBytesPause)
        client.session.heardMs = this.base.turn.nowMs;
    }
  }
}
