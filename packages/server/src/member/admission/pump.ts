/**
 * Takes the frames of clients, and dispatches each once all gates let it pass. It is the only loop that drains inboxes
 * and resumes sockets. All clients share one time budget per event-loop iteration, so peers, timers and accepts wait
 * for a millisecond of client work, however many clients there are. If other work makes the iterations longer, waiting
 * clients get as much time as that work took, so it cannot starve them.
 *
 * **Invariant**: a connection's requests are dispatched in the order received. Only a ping overtakes, so that a client
 * which waits keeps its connection.
 * **Invariant**: a connection with a request in its inbox is woken, or a gate has told it to wait.
 */
import { ErrorCode, OpCode, Xid } from "@rookery/protocol/client";
import { kindOf, kinOf } from "@rookery/protocol/internal";
import type { Authentication } from "../clients/authentication.ts";
import type { Client } from "../clients/client.ts";
import type { ClientLimits } from "../clients/client-limits.ts";
import type { Connections } from "../clients/connections.ts";
import { Request } from "../clients/inbox.ts";
import type { Replies } from "../clients/replies.ts";
import type { MemberContext } from "../context.ts";
import type { Replication } from "../replication/replication.ts";
import { ClockReadCounter } from "../scheduling/clock-reads.ts";
import type { Gate, Verdict } from "./gate.ts";

/** The least time for a woken client. Its reply's system call takes a fifth of that. */
const SLICE_MS_MIN = 0.1;
/**
 * The budget while connections arrive, and for how many runs it holds after one has. libuv accepts one connection per
 * iteration (libuv#3696), so short iterations are the only way to accept quickly.
 */
const ACCEPTING_MS = 0.1;
const ACCEPTING_RUNS = 2;
/** Waiting clients get as much time as the rest of the iteration took, up to so many milliseconds. */
const SHARE_MS_MAX = 5;
/** After how many requests the clock is read. A request that may take long reads it itself. */
const REQUESTS_PER_CLOCK_READ = 8;
/** A ping overtakes requests that only wait for their time slice or their write once they have waited this long. */
const OVERTAKEN_AFTER_MS = 100;
/** A client that asks no sooner than this after a short reply counts as quiet, and is served first. */
const QUIET_MS = 10;

export interface Gates {
  readonly connection: Gate;
  readonly writeCapacity: Gate;
  readonly rateLimit: Gate;
  readonly prefetch: Gate;
  readonly throttle: Gate | undefined;
  readonly replyMemory: Gate;
}

export interface PumpParts {
  readonly base: MemberContext;
  readonly connections: Connections;
  readonly replies: Replies;
  readonly authentication: Authentication;
  readonly limits: ClientLimits;
  readonly gates: Gates;
  readonly replication: Pick<Replication, "hasReceivedCommit" | "turn">;
  readonly requests: { dispatch(client: Client, request: Request): void };
}

export class Pump {
  /** The request that is checked on arrival. */
  private readonly arriving = new Request(Buffer.alloc(0), 0, 0, 0);
  /** The gate whose verdict {@link check} has returned. */
  private gate: Gate | undefined;
  /** The time spent on frames as they arrived, since the last run. */
  private usedMs = 0;
  /** When the client that is being served must yield. */
  private deadlineMs = 0;
  private readonly dispatched = new ClockReadCounter(REQUESTS_PER_CLOCK_READ);
  /** The first ping of a chunk has priority. Further ones are ordinary requests. */
  private hasPinged = false;
  private acceptingRuns = 0;
  /** `Turn.otherWorkMs` after the last run. Infinite if no client was left waiting, since the loop may then sleep. */
  private backlogSinceMs = Number.POSITIVE_INFINITY;
  private isScheduled = false;

  constructor(private readonly parts: PumpParts) {
    parts.connections.wakeups.onReady = () => this.schedule();
  }

  // ── Sockets ────────────────────────────────────────────────────────────────────────────────────────────────

  /** A port has accepted a connection, and may have more. */
  accepted(): void {
    // mutation: accepts-come-first
    this.acceptingRuns = ACCEPTING_RUNS;
  }

  /** Begins the turn in which a socket's frames are received. Woken clients keep half of the budget. */
  begin(client: Client): void {
    const { base, connections } = this.parts;
    base.turn.begin(client.inbox);
    const isContended = connections.wakeups.size > 0;
    const leftMs = this.budgetMs(isContended) / (isContended ? 2 : 1) - this.usedMs;
    // A socket that begins gets a whole slice. Its replies would otherwise take two system calls.
    this.deadlineMs = base.turn.nowMs + (leftMs > 0 ? Math.max(leftMs, SLICE_MS_MIN) : 0);
    this.hasPinged = false;
  }

  end(client: Client): void {
    const { turn } = this.parts.base;
    turn.end(client.inbox);
    // mutation: one-budget
    this.usedMs += turn.chargeClients();
    // Only a run shows where an iteration ends.
    if (2 * this.usedMs >= this.budgetMs(false)) this.schedule();
  }

  /**
   * Takes a frame, between {@link begin} and {@link end}. False means that no more may come until `transport.resume()`.
   * @param buffer - Nobody may write to it again, because requests that wait keep a view on it.
   */
  receive(client: Client, buffer: Buffer, start: number, end: number): boolean {
    const { stats, turn } = this.parts.base;
    // mutation: commit-before-read
    if (this.parts.replication.hasReceivedCommit) this.applyBeforeRead(client, buffer, start, end);
    if (this.discardsRequests(client)) return false;
    client.stats.countReceived();
    stats.metrics.packets_received++;
    stats.metrics.bytes_received_count += end - start + 4;
    const { inbox } = client;
    this.parts.connections.liveness.heard(client, turn.nowMs);
    const request = this.arriving.set(buffer, start, end, inbox.arrivedMs || turn.nowMs);
    const isPing =
      request.opcode === OpCode.ping && (client.state === "open" || client.grantIndex > 0) && !this.hasPinged;
    this.hasPinged ||= isPing;
    // mutation: ping-passes-cold-write
    if (isPing && client.waiting.length > 0 && this.answerPingEarly(client)) return true;
    // mutation: behind-inbox
    if (inbox.length === 0) {
      const hasTime = turn.clockMs < this.deadlineMs || isPing || client.state === "new";
      if (hasTime && this.check(client, request) === "pass") {
        this.dispatch(client, request);
        return !this.discardsRequests(client);
      }
      inbox.defer(hasTime);
    }
    // mutation: ping-overtakes
    if (isPing && this.answerPingEarly(client)) return true;
    inbox.push(request);
    if (inbox.length === 1) {
      const wasIdle = client.waiting.length === 0 && turn.nowMs - client.stats.lastResponseMs >= QUIET_MS;
      this.parts.connections.wakeups.wake(client, wasIdle && !client.outbox.wasLastFlushLarge);
    }
    return !inbox.pauseIfFull();
  }

  /**
   * Applies the commits that arrived ahead of a read. They would otherwise wait for the end of the event-loop
   * iteration, and the read would miss a write that another server has acknowledged. Other requests leave them there,
   * so that the iteration's writes stay one batch. So does a read that has to wait for an earlier request of its
   * connection.
   */
  private applyBeforeRead(client: Client, buffer: Buffer, start: number, end: number): void {
    if (client.state !== "open" || client.waiting.length > 0 || end - start < 8) return;
    const opcode = buffer.readInt32BE(start + 4);
    if (opcode === OpCode.ping || kindOf(kinOf(opcode)) !== "read") return;
    // Applying is a turn of its own, and its time is not the clients'.
    this.end(client);
    this.parts.replication.turn();
    this.begin(client);
  }

  /**
   * The one rule for pings: a ping overtakes the requests before it if they may wait long. That is so if a gate holds
   * them back, the store is cold, they are long work, or they have waited long already. Clients keep no zxid of a
   * ping's reply.
   */
  private answerPingEarly(client: Client): boolean {
    const { base, authentication } = this.parts;
    const { inbox, waiting } = client;
    // A server without a leader answers nobody, and neither does one without a lease.
    if (client.outbox.isHeld || base.turn.lacksLease || !authentication.isSatisfied(client)) return false;
    const oldestMs = waiting.peek()?.receivedMs ?? inbox.at(0)?.arrivedMs ?? Number.NEGATIVE_INFINITY;
    const mayWaitLong = (inbox.length > 0 && inbox.isBlocked) || base.tree.isCold || waiting.isLong;
    if (!mayWaitLong && base.turn.nowMs - oldestMs < OVERTAKEN_AFTER_MS) return false;
    const { epoch, counter } = base.tree.applied;
    base.stats.requests[OpCode.ping] = (base.stats.requests[OpCode.ping] as number) + 1;
    client.replyHeader(Xid.ping, epoch, counter, ErrorCode.OK);
    return true;
  }

  /** Whether the connection's further requests are discarded. */
  private discardsRequests(client: Client): boolean {
    const { base } = this.parts;
    return (
      base.isDraining ||
      client.state === "closed" ||
      client.inbox.isEnding ||
      (client.session !== undefined && client.session.state !== "open") ||
      base.isEnding
    );
  }

  // ── Runs ───────────────────────────────────────────────────────────────────────────────────────────────────

  private budgetMs(isContended: boolean): number {
    return this.acceptingRuns > 0 ? ACCEPTING_MS : this.parts.base.turn.clientBudgetMs(isContended);
  }

  private schedule(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    this.parts.base.runtime.defer(this.run);
  }

  private readonly run = (): void => {
    const { base, connections } = this.parts;
    const { wakeups } = connections;
    if (wakeups.size > 0 && !base.isEnding) {
      base.turn.run(this.serveReady);
      base.turn.chargeClients();
    }
    this.backlogSinceMs = wakeups.size > 0 ? base.turn.otherWorkMs : Number.POSITIVE_INFINITY;
    this.usedMs = 0;
    if (this.acceptingRuns > 0) this.acceptingRuns--;
    this.isScheduled = false;
    if (wakeups.size > 0 && !base.isEnding) this.schedule();
  };

  private readonly serveReady = (): void => {
    const { base, connections } = this.parts;
    const { turn } = base;
    const { wakeups } = connections;
    const budgetMs = this.budgetMs(true);
    // mutation: clients-match-other-work
    const shareMs = Math.min(turn.otherWorkMs - this.backlogSinceMs, SHARE_MS_MAX);
    const endMs = turn.nowMs + Math.max(budgetMs - this.usedMs, budgetMs / 2, shareMs);
    // mutation: run-ends
    while (wakeups.size > 0 && turn.clockMs < endMs) {
      this.deadlineMs = turn.clockMs + Math.max(SLICE_MS_MIN, (endMs - turn.clockMs) / wakeups.size);
      const client = wakeups.next() as Client;
      if (client.state !== "closed") this.serve(client);
      turn.readClock();
    }
  };

  private serve(client: Client): void {
    const { connections, replies } = this.parts;
    const { inbox } = client;
    connections.send(client);
    if (client.waiting.isParked) replies.answerWaiting(client);
    const hasYielded = this.drain(client);
    // Clients that take turns by single requests get their replies together, at the end of the run.
    if (!hasYielded) connections.flush(client);
    if (inbox.length === 0) client.inbox.onEmpty?.();
    if (!inbox.isPaused || inbox.isFull || this.discardsRequests(client)) return;
    inbox.unpause();
    // mutation: resume-after-inbox
    client.transport.resume();
  }

  /**
   * Dispatches requests until the inbox is empty, the time slice ends or a gate objects. Returns whether it yielded.
   */
  private drain(client: Client): boolean {
    const { base, connections } = this.parts;
    const { inbox } = client;
    for (let request = inbox.at(0); request !== undefined; request = inbox.at(0)) {
      if (this.discardsRequests(client)) {
        inbox.clear();
        break;
      }
      inbox.notePacing(base.turn.clockMs);
      const verdict = this.check(client, request);
      if (verdict === "wait" || verdict === "yield") {
        this.block(client, request, verdict);
        return verdict === "yield";
      }
      this.unblock(client);
      if (typeof verdict === "object") {
        connections.drop(client, verdict.close);
        break;
      }
      inbox.shift(base.turn.clockMs);
      if (verdict === "pass") this.dispatch(client, request);
      else this.reject(client, request);
      if (inbox.length === 0 || base.turn.clockMs < this.deadlineMs) continue;
      connections.wakeups.wake(client);
      break;
    }
    this.unblock(client);
    return false;
  }

  // ── Gates ──────────────────────────────────────────────────────────────────────────────────────────────────

  /** Each gate has its own call site, which V8 inlines. A loop over them would cost twice as much. */
  private check(client: Client, request: Request): Verdict {
    const { connection, writeCapacity, rateLimit, prefetch, throttle, replyMemory } = this.parts.gates;
    let verdict = connection.check(client, request);
    if (verdict !== "pass") return this.stoppedBy(connection, verdict);
    verdict = writeCapacity.check(client, request);
    if (verdict !== "pass") return this.stoppedBy(writeCapacity, verdict);
    if (this.parts.limits.isOn) verdict = rateLimit.check(client, request);
    if (verdict !== "pass") return this.stoppedBy(rateLimit, verdict);
    verdict = prefetch.check(client, request);
    if (verdict !== "pass") return this.stoppedBy(prefetch, verdict);
    if (throttle !== undefined) verdict = throttle.check(client, request);
    if (verdict !== "pass") return this.stoppedBy(throttle, verdict);
    verdict = replyMemory.check(client, request);
    return verdict === "pass" ? verdict : this.stoppedBy(replyMemory, verdict);
  }

  private stoppedBy(gate: Gate | undefined, verdict: Verdict): Verdict {
    this.gate = gate;
    return verdict;
  }

  private block(client: Client, request: Request, verdict: "wait" | "yield"): void {
    const { waitList, isPacing } = this.gate as Gate;
    request.hasWaited = true;
    client.inbox.block(verdict === "wait" ? waitList : undefined, isPacing)?.delete(client);
    if (verdict === "wait") {
      waitList?.add(client);
      return;
    }
    waitList?.wakeAll();
    this.parts.connections.wakeups.wake(client);
  }

  private unblock(client: Client): void {
    client.inbox.unblock()?.delete(client);
  }

  private dispatch(client: Client, request: Request): void {
    const { parts } = this;
    const { limits } = parts;
    if (request.isQueued) client.inbox.restoreArrival(request.arrivedMs);
    if (limits.isOn) limits.charge(client, request);
    parts.requests.dispatch(client, request);
    if (limits.isOn) limits.dispatched(client);
    if (!this.dispatched.add()) return;
    this.dispatched.reset();
    parts.base.turn.readClock();
  }

  private reject(client: Client, { buffer, start, opcode }: Request): void {
    this.parts.replies.answerLater(client, buffer.readInt32BE(start), opcode, ErrorCode.THROTTLEDOP, "applied", false);
    this.parts.base.turn.readClock();
  }
}
