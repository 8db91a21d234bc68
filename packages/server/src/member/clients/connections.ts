/**
 * The connections of clients: their lifecycle, and the sending of their replies. **Invariant**: a reply never closes a
 * connection. Its output closes it only if it has read nothing for its session timeout while others need the memory, or
 * if its events, which cannot wait, exceed their limit.
 */

import { Fifo } from "@rookery/protocol/internal";
import { sessionText } from "../../java-text.ts";
import type { Transport } from "../../runtime-interfaces.ts";
import type { MemberContext } from "../context.ts";
import { BUDGET } from "../scheduling/time-slicing.ts";
import { Client, type HeldRequest, type ServerSession, type Sessions } from "./client.ts";
import { Inbox } from "./inbox.ts";
import { logFieldsOf, reportRefusal } from "./limit-errors.ts";
import { Liveness } from "./liveness.ts";
import { LARGE_REPLY_BYTES, Outbox } from "./outbox.ts";
import { ReplyMemory } from "./reply-memory.ts";
import { ReplyQueue } from "./reply-queue.ts";
import { Wakeups } from "./wakeups.ts";

/** How many watches are removed in one time slice, in units of `bounds.step`. Further ones are removed as long work. */
const WATCH_REMOVAL_STEPS_MAX = 10;
/**
 * How many connections are closed per event-loop iteration. Each takes Node and the system some 30 µs, most of it after
 * the call.
 */
const CLOSES_PER_ITERATION = 200;
/** After how many clients the clock is read while replies are sent. Each write takes the system some 15 µs. */
const FLUSHES_PER_CLOCK_READ = 128;
/** A long write counts as one more for each 2 KiB, so the clock is also read after {@link UNFLUSHED_BYTES_MAX}. */
const BYTES_PER_FLUSH_BITS = 11;
/** More output than this is sent at once, so that the time which that takes counts for the turn. */
const UNFLUSHED_BYTES_MAX = 256 << 10;
/** The share of `unreadBytesMax` that the unflushed output of all clients may take. */
const UNFLUSHED_SHARE = 0.25;
/** Clients get their own copies of their events if all copies together fit into this share of `unreadBytesMax`. */
const UNSHARED_SHARE = 0.75;

export class Connections {
  readonly clients = new Set<Client>();
  readonly wakeups = new Wakeups();
  readonly memory: ReplyMemory;
  readonly liveness: Liveness;
  /** Global sessions whose connection has ended since this member last reported its sessions to the leader. */
  readonly disconnected: ServerSession[] = [];
  /** Bytes of all requests in inboxes, and of all that wait behind their client's writes. */
  inboxBytes = 0;
  heldBytes = 0;
  /** How many dispatched requests are not yet answered, over all clients. */
  outstanding = 0;
  /** Called for a connection that ends with requests in its inbox. */
  onDiscarded: (requests: number) => void = () => {};
  private readonly unflushed: Client[] = [];
  /** Deferred work: calls that close a connection, and clients whose replies an earlier time slice could not send. */
  private readonly closings = new Fifo<() => void>();
  private readonly overdue = new Fifo<Client>();
  /** How many watches were forgotten in this turn. */
  private forgotten = 0;
  private afterTurn: (() => void) | undefined;
  /** How many bytes a client may leave unread however tight the memory is. */
  private readonly backlogBytesMin: number;

  constructor(
    private readonly base: MemberContext,
    private readonly sessions: Sessions,
  ) {
    this.memory = new ReplyMemory(base.options, this.wakeups);
    this.liveness = new Liveness(base, sessions, this);
    this.backlogBytesMin = Math.min(base.options.outputBytesPause, LARGE_REPLY_BYTES);
  }

  accept(transport: Transport): Client {
    const { runtime, options, stats, bounds } = this.base;
    const client = new Client(
      transport,
      new Inbox(this, bounds),
      new ReplyQueue(this),
      new Outbox(transport, this.memory, this.base.turn),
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
    this.forgetWatches(client);
    const { inbox } = client;
    if (inbox.length > 0) this.onDiscarded(inbox.length);
    inbox.clear();
    inbox.moveTo(undefined)?.delete(client);
    client.waiting.close();
    // Not a negation, for the reason in `Inbox.clear`.
    this.held(client, 0 - client.waiting.heldBytes);
    this.memory.dispatched.delete(client);
    this.memory.reservedBytes -= client.waiting.reservedBytes;
    client.waiting.countReserved(0 - client.waiting.reservedBytes);
    client.outbox.clear();
    const { session } = client;
    if (session?.client !== client) return;
    this.sessions.detach(session);
    if (!session.isLocal) this.disconnected.push(session);
  }

  private forgetWatches(client: Client): void {
    const { longWork, bounds, tree } = this.base;
    const count = tree.watches.countOf(client);
    if (count === 0) return;
    this.forgotten += count;
    if (this.forgotten <= WATCH_REMOVAL_STEPS_MAX * bounds.step) tree.watches.forget(client);
    else longWork.start("keep", tree.watches.forgetting(client), () => {});
  }

  drop(client: Client, reason: string): void {
    this.recordDrop(client, reason);
    client.transport.destroy();
  }

  /** Drops the clients that have asked for a session. From now on none of them is answered. */
  dropAll(reason: string): void {
    this.dropSome(
      [...this.clients].filter(({ state }) => state !== "new"),
      reason,
    );
  }

  dropSome(some: Iterable<Client>, reason: string): void {
    const clients = [...some];
    for (const client of clients) this.recordDrop(client, reason);
    for (const { transport } of clients.slice(0, CLOSES_PER_ITERATION)) transport.destroy();
    for (const { transport } of clients.slice(CLOSES_PER_ITERATION)) this.closeSoon(() => transport.destroy());
  }

  /** Thousands of connections may end at once. So each event-loop iteration closes only some of them. */
  closeSoon(close: () => void): void {
    if (this.closings.length === 0) this.base.runtime.defer(this.closeSome);
    this.closings.push(close);
  }

  private readonly closeSome = () => {
    for (let left = CLOSES_PER_ITERATION; left > 0; left--) this.closings.shift()?.();
    if (this.closings.length > 0) this.base.runtime.defer(this.closeSome);
  };

  private recordDrop(client: Client, reason: string): void {
    this.base.stats.metrics.connection_drop_count++;
    this.base.logger.debug(
      { address: client.transport.address, session: client.session && sessionText(client.session.id), reason },
      "connection closed",
    );
    this.closed(client);
  }

  /** Sends what is queued and then closes, so that the client gets its last reply. */
  finish(client: Client): void {
    if (client.state === "closed") return;
    client.outbox.sendAll(this.base.turn.nowMs);
    this.closed(client);
    client.transport.end();
  }

  /** Calls back at the end of the first turn in which every dispatched request has been answered. */
  whenAnswered(then: () => void): void {
    // The replies of a client that does not read are no reason to wait, unless they include a write's.
    const isAnswered = ({ waiting, outbox }: Client) =>
      waiting.length === 0 || (outbox.awaitsReader && ![...waiting].some(({ isWrite }) => isWrite));
    const left = [...this.clients];
    this.afterTurn = () => {
      while (left.length > 0 && isAnswered(left.at(-1) as Client)) left.pop();
      if (left.length > 0) return;
      this.afterTurn = undefined;
      then();
    };
    this.afterTurn();
  }

  // ── Sending ────────────────────────────────────────────────────────────────────────────────────────────────

  /** Sends the replies and events of the turn. One write can bring events for more clients than a turn has time for. */
  endTurn(): void {
    const { unflushed } = this;
    const { turn } = this.base;
    const begunMs = unflushed.length > FLUSHES_PER_CLOCK_READ ? turn.readClock() : turn.nowMs;
    let at = 0;
    let flushes = 0;
    while (at < unflushed.length) {
      const client = unflushed[at++] as Client;
      flushes += 1 + (client.outbox.backlogBytes >>> BYTES_PER_FLUSH_BITS);
      this.flush(client);
      if (flushes < FLUSHES_PER_CLOCK_READ) continue;
      if (turn.isSpent(BUDGET.backlog, begunMs)) break;
      flushes = 0;
    }
    if (at < unflushed.length && this.overdue.length === 0) turn.runNext(this.flushOverdue);
    while (at < unflushed.length) this.overdue.push(unflushed[at++] as Client);
    // Setting the length would call into V8's runtime, and drop the array's memory in every turn.
    while (unflushed.length > 0) unflushed.pop();
    this.forgotten = 0;
    this.afterTurn?.();
  }

  /** Queues the overdue clients for {@link endTurn}. */
  private readonly flushOverdue = () => {
    for (const client of this.overdue.drain()) this.unflushed.push(client);
  };

  flush(client: Client): void {
    const { outbox } = client;
    outbox.clearFlushRequest();
    if (outbox.unflushedBytes === 0) return;
    if (client.state === "closed") {
      outbox.clear();
      return;
    }
    client.meter?.sent();
    outbox.flush(this.base.turn.nowMs, this.base.options.outputBytesPause);
    this.sent(client);
    if (outbox.unreadBytes > 0) this.limitEvents(client);
  }

  /** Passes on more of what an earlier flush has queued. */
  send(client: Client): void {
    if (client.outbox.queuedBytes === 0) return;
    client.outbox.send(this.base.turn.nowMs);
    this.sent(client);
  }

  /** Passes on what was queued while the member had no lease. */
  resumeSending(): void {
    for (const client of this.clients) this.sent(client);
  }

  /** The transport has sent its pending bytes. */
  drained(client: Client): void {
    client.outbox.notePending();
    this.liveness.drained(client);
    this.sent(client);
  }

  /** The transport has sent so many of the bytes that it was lent, or can take more. */
  taken(client: Client, bytes: number): void {
    if (client.state === "closed") return;
    client.outbox.taken(bytes, this.base.runtime.monotonicMs());
    this.sent(client);
  }

  private sent(client: Client): void {
    const isRelieved = client.outbox.awaitsReader && !this.isCongested(client);
    // mutation: wake-after-drain
    if (isRelieved || client.outbox.canSend) this.wakeups.wake(client);
  }

  private readonly onOutput = (client: Client) => {
    // One transaction can have thousands of events for each of thousands of clients.
    const share = Math.max(LARGE_REPLY_BYTES, (UNFLUSHED_SHARE * this.memory.ownBytesMax) / this.clients.size);
    const bytesMax = Math.min(UNFLUSHED_BYTES_MAX, this.base.options.outputBytesPause, share) | 0;
    if (client.outbox.limitUnflushed(bytesMax)) this.flush(client);
    else this.unflushed.push(client);
  };

  private readonly onRefused = (client: Client, bound: string) => reportRefusal(this.base, client, bound);

  // ── Back-pressure ──────────────────────────────────────────────────────────────────────────────────────────

  /** How many bytes a client may leave unread before its next reply waits. */
  get backlogBytesMax(): number {
    return this.memory.isTight ? this.backlogBytesMin : this.base.options.outputBytesPause;
  }

  /** Whether the client must read before it gets more replies. If so, it is woken when it has. */
  isCongested(client: Client): boolean {
    const { backlogBytes } = client.outbox;
    // mutation: reply-awaits-reader
    client.outbox.setAwaitsReader(backlogBytes > this.backlogBytesMin && backlogBytes > this.backlogBytesMax);
    return client.outbox.awaitsReader;
  }

  /** Notes that the waiting frames of a client have so many more bytes. */
  held(client: Client, bytes: number): void {
    client.waiting.countHeld(bytes);
    this.heldBytes += bytes;
  }

  /** Reserves memory for the reply to a held read, or gives it back. */
  reserve(client: Client, held: HeldRequest, isReserved: boolean): void {
    const bytes = isReserved ? held.replyBytes : -held.replyBytes;
    held.isReserved = isReserved;
    client.waiting.countReserved(bytes);
    this.memory.reservedBytes += bytes;
    if (!isReserved) this.memory.wakeIfRelieved();
  }

  // ── Clients that do not read ───────────────────────────────────────────────────────────────────────────────

  /** Must be called at each tick. */
  closeStalled(): void {
    const { memory } = this;
    // Nothing else wakes the clients whose replies fit the headroom again.
    memory.wakeAll();
    if (!memory.isTight) return;
    const { nowMs } = this.base.turn;
    for (const client of this.clients) {
      const { outbox, session } = client;
      // mutation: close-only-stalled
      if (outbox.queuedBytes === 0 || nowMs - outbox.progressMs <= (session?.timeoutMs ?? 0)) continue;
      const isShared = outbox.queuedBytes > 2 * outbox.unreadBytes;
      const what = "it has read nothing for its session timeout, and other clients need the memory";
      if (isShared) this.closeSlow(client, "longReplyBytesMax", memory.sharedBytesMax, what);
      else this.closeSlow(client, "unreadBytesMax", memory.ownBytesMax, what);
    }
  }

  /** Events cannot wait. Where they exceed their memory, the clients with the largest backlog give it up. */
  private limitEvents(client: Client): void {
    const { memory } = this;
    const { outputBytesMax } = this.base.options;
    if (client.outbox.unreadBytes > outputBytesMax)
      this.closeSlow(client, "outputBytesMax", outputBytesMax, "its events come faster than it reads them");
    while (memory.unreadBytes > memory.ownBytesMax) {
      let most = client;
      let bytes = 0;
      for (const one of this.clients) {
        bytes += one.outbox.unreadBytes;
        if (one.outbox.unreadBytes > most.outbox.unreadBytes) most = one;
      }
      // A few events can keep many slabs alive.
      if (bytes <= UNSHARED_SHARE * memory.ownBytesMax) {
        for (const { outbox } of this.clients) outbox.unshareEvents();
        return;
      }
      const what = "events come faster than clients read them, and this one has the largest backlog";
      this.closeSlow(most, "unreadBytesMax", memory.ownBytesMax, what);
    }
  }

  private closeSlow(client: Client, setting: string, limit: number, what: string): void {
    const fields = { ...logFieldsOf(client), unreadBytes: client.outbox.backlogBytes, limit };
    this.base.refusals.record(
      setting,
      { code: "SLOW_CLIENT_CLOSED", ...fields },
      `connection closed: ${what} (${setting})`,
    );
    this.drop(client, "does not read its replies");
  }
}
