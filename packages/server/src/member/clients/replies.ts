/**
 * Decides when each request of a client is answered, so that replies keep the order of the requests.
 * `reply-encoder.ts` writes their bytes.
 *
 * **Invariant**: while a client waits for an answer, its later requests wait behind that one in `Client.waiting`. A
 * ping that overtakes does not come here: the pump answers it.
 */

import { ErrorCode, OpCode } from "@rookery/protocol/client";
import { isKeeperRead, kinOf } from "@rookery/protocol/internal";
import { answerInTurns, type LongAnswer } from "@rookery/tree";
import { answerKeeperInTurns } from "@rookery/tree/internal";
import type { MemberContext } from "../context.ts";
import { pathIn } from "../metrics/load-statistics.ts";
import { ClockReadCounter } from "../scheduling/clock-reads.ts";
import { stepsOfRead } from "../scheduling/read-cost.ts";
import { BUDGET } from "../scheduling/time-slicing.ts";
import { KEEPER_REPLY_BYTES_ALLOWED } from "./clickhouse-request-limit.ts";
import type { Client, HeldRequest, Proposal } from "./client.ts";
import type { Connections } from "./connections.ts";
import { LimitRejections } from "./limit-errors.ts";
import { LARGE_REPLY_BYTES } from "./outbox.ts";
import { ReplyEncoder } from "./reply-encoder.ts";
import { replyBytesOf } from "./reply-size.ts";

export class Replies {
  readonly rejections: LimitRejections;
  readonly encoder: ReplyEncoder;
  /**
   * Clients with reads that wait: for the next pass, for the end of a long transaction, or until this member knows
   * whether it still leads.
   */
  private readonly delayed = new Set<Client>();
  private readonly heldAnswered = new ClockReadCounter(HELD_PER_CLOCK_READ);
  /** The turn is spent, and {@link resume} will be called in the next pass. */
  private resumesNext = false;

  constructor(
    private readonly base: MemberContext,
    private readonly connections: Connections,
  ) {
    this.rejections = new LimitRejections(base, connections);
    this.encoder = new ReplyEncoder(base, this.rejections, () => this.tookLong());
  }

  // ── Reads ──────────────────────────────────────────────────────────────────────────────────────────────────

  /** Handles a new read. It is answered now, or after its client's earlier requests. */
  take(client: Client, xid: number, opcode: number, buffer: Buffer, start: number, end: number): void {
    const { tree, turn } = this.base;
    // mutation: reads-wait-for-transaction
    if (client.waiting.length === 0 && !turn.lacksLease && (!tree.busy || opcode === OpCode.ping)) {
      this.answer(client, xid, opcode, buffer, start, end, this.arrivalOf(client));
      return;
    }
    this.hold(client, xid, opcode, buffer.subarray(start, end), true);
    if (tree.busy || turn.lacksLease) this.delayed.add(client);
  }

  /** Answers the reads that were delayed while the member could not answer. */
  resume(): void {
    for (const client of Array.from(this.delayed)) {
      if (this.resumesNext) return;
      this.delayed.delete(client);
      if (client.state !== "closed") this.answerWaiting(client);
    }
  }

  /** Whether a client waits for {@link resume}. */
  get hasDelayed(): boolean {
    return this.delayed.size > 0;
  }

  /** Called after each held request that was answered. Returns whether the others must wait for the next pass. */
  private isTurnSpent(): boolean {
    if (!this.heldAnswered.add()) return false;
    this.heldAnswered.reset();
    return this.base.turn.isSpent(BUDGET.backlog);
  }

  private readonly resumeNext = () => {
    this.resumesNext = false;
    this.resume();
  };

  /**
   * The last reply took long to make. Unless the clock is read again, neither the latencies nor the turn would show
   * that.
   */
  private tookLong(): void {
    this.base.turn.readClock();
    this.heldAnswered.skipInterval();
  }

  /** Answers a read now, or begins to if that takes more than a turn. */
  answer(
    client: Client,
    xid: number,
    opcode: number,
    buffer: Buffer,
    start: number,
    end: number,
    receivedMs: number,
  ): void {
    if (this.encoder.answerRead(client, xid, opcode, buffer, start, end))
      this.answered(client, xid, opcode, receivedMs, buffer, start);
    else this.answerOverTurns(client, xid, opcode, buffer.subarray(start, end), receivedMs);
  }

  /** When the current request could first have been read. */
  private arrivalOf({ inbox }: Client): number {
    return inbox.arrivedMs === 0 ? this.base.turn.nowMs : inbox.arrivedMs;
  }

  private answered(
    client: Client,
    xid: number,
    opcode: number,
    receivedMs: number,
    frame: Buffer,
    start: number,
  ): void {
    const { stats, tree, insight, turn } = this.base;
    const { nowMs, clockMs } = turn;
    const { epoch, counter } = tree.applied;
    const latencyMs = clockMs - receivedMs;
    stats.latency.add(latencyMs);
    if (latencyMs >= insight.slowMs && opcode !== OpCode.ping) {
      const { sessionHigh, sessionLow } = client;
      const kin = kinOf(opcode);
      const path = kin === OpCode.multiRead || kin >= OpCode.setWatches ? undefined : pathIn(frame, start);
      insight.slow({ atMs: nowMs, latencyMs, opcode, path, sessionHigh, sessionLow });
    }
    if (opcode !== OpCode.ping) stats.metrics.readlatency.add(latencyMs);
    client.stats.answered(opcode, xid, epoch, counter, nowMs, latencyMs);
  }

  /** Answers a request over several turns. The client's later requests wait behind it. */
  private answerOverTurns(client: Client, xid: number, opcode: number, frame: Buffer, receivedMs: number): void {
    const { tree, options, longWork } = this.base;
    const held = heldOf(xid, opcode, receivedMs, frame, ErrorCode.OK, "applied", false, false);
    this.connections.held(client, frame.length);
    client.waiting.unshift(held);
    const record = frame.subarray(8);
    const bytesMax = Math.max(this.connections.memory.sharedBytesMax, KEEPER_REPLY_BYTES_ALLOWED);
    const steps = this.stepsIfMemoryAllows(
      client,
      held,
      isKeeperRead(opcode)
        ? answerKeeperInTurns(opcode, record, tree, client, options, bytesMax)
        : answerInTurns(opcode, record, tree, client, options),
    );
    client.waiting.setLongRead(steps);
    longWork.read(
      stepsOfRead(opcode, frame, tree),
      steps,
      (answer) => {
        client.waiting.setLongRead(undefined);
        if (answer === undefined) {
          held.ready = true;
        } else {
          client.waiting.shift();
          this.connections.held(client, -frame.length);
          this.encoder.answerLongRead(client, held, answer);
          this.base.turn.readClock();
          this.answered(client, xid, opcode, receivedMs, frame, 0);
        }
        this.answerWaiting(client);
      },
      () => client.state !== "closed",
    );
  }

  /** A long read begins later than it is admitted. It returns undefined if memory has become tight meanwhile. */
  private *stepsIfMemoryAllows(
    client: Client,
    held: HeldRequest,
    steps: Generator<undefined, LongAnswer>,
  ): Generator<undefined, LongAnswer | undefined> {
    // mutation: long-read-awaits-memory
    if (this.lacksMemory(client, held) && ![...client.waiting].some(({ isWrite }) => isWrite)) return undefined;
    return yield* steps;
  }

  private lacksMemory(client: Client, held: HeldRequest): boolean {
    const { memory } = this.connections;
    if (!memory.isTight || held.frame === undefined) return false;
    if (held.replyBytes < 0) held.replyBytes = replyBytesOf(this.base.tree, client, held.frame);
    return held.replyBytes >= LARGE_REPLY_BYTES && !memory.fitsHeadroom(held.replyBytes);
  }

  // ── Held requests ──────────────────────────────────────────────────────────────────────────────────────────

  /** Queues a read or a sync that must wait for earlier requests. */
  hold(client: Client, xid: number, opcode: number, frame: Buffer, ready: boolean): HeldRequest {
    const held = heldOf(xid, opcode, this.arrivalOf(client), frame, ErrorCode.OK, "applied", false, ready);
    this.connections.held(client, frame.length);
    client.waiting.push(held);
    return held;
  }

  /** Answers with a header alone, now or behind what is waiting. Then closes the connection if `closes` is set. */
  answerLater(
    client: Client,
    xid: number,
    opcode: number,
    code: number,
    zxid: HeldRequest["zxid"],
    closes: boolean,
  ): void {
    const held = heldOf(xid, opcode, this.base.turn.nowMs, undefined, code, zxid, closes, true);
    if (closes) client.inbox.end();
    if (client.waiting.length === 0) this.answerHeld(client, held);
    else client.waiting.push(held);
  }

  answerHeld(client: Client, held: HeldRequest): void {
    if (held.isReserved) this.connections.reserve(client, held, false);
    if (held.frame !== undefined) {
      this.connections.held(client, -held.frame.length);
      this.answer(client, held.xid, held.opcode, held.frame, 0, held.frame.length, held.receivedMs);
      return;
    }
    const { epoch, counter } = this.base.tree.applied;
    if (held.zxid === "applied") client.replyHeader(held.xid, epoch, counter, held.code);
    else if (held.zxid === "zero") client.replyHeader(held.xid, 0, 0, held.code);
    else client.replyHeader(held.xid, -1, -1, held.code);
    const { nowMs } = this.base.turn;
    client.stats.answered(held.opcode, held.xid, epoch, counter, nowMs, nowMs - held.receivedMs);
    if (held.closes) this.connections.finish(client);
  }

  /**
   * A client may ask for a sync and write right after it. The sync is answered when the write is about to be applied,
   * if not before. The write was proposed after the sync was asked for, so everything committed before that is applied
   * now. Reads between the two must not see the write.
   * @returns False if those reads take more turns. The write must wait, and so a long read among them goes before
   *   others.
   */
  answerReadsBefore(client: Client, proposal: Proposal): boolean {
    const { waiting } = client;
    for (let next = waiting.peek(); next !== undefined && next !== proposal && !next.isWrite; next = waiting.peek()) {
      if (client.waiting.longRead !== undefined) {
        this.base.longWork.prioritize("read", client.waiting.longRead);
        return false;
      }
      waiting.shift();
      next.ready = true;
      this.answerHeld(client, next);
      if (client.state === "closed") break;
      if (this.isTurnSpent()) return false;
    }
    return true;
  }

  /**
   * Answers the reads behind a write that has been applied, up to the next write, as far as the client takes their
   * replies.
   */
  answerWaiting(client: Client): void {
    if (this.base.tree.busy || this.base.turn.lacksLease) {
      this.delayed.add(client);
      return;
    }
    const { waiting } = client;
    const { wakeups } = this.connections;
    // mutation: sync-waits
    for (let next = waiting.peek(); next !== undefined && !next.isWrite && next.ready; next = waiting.peek()) {
      if (this.parkIfBlocked(client, next)) return;
      waiting.shift();
      this.answerHeld(client, next);
      if (client.state === "closed") return;
      if (!this.isTurnSpent()) continue;
      this.delayed.add(client);
      if (!this.resumesNext) this.base.turn.runNext(this.resumeNext);
      this.resumesNext = true;
      break;
    }
    this.unpark(client);
    // mutation: wake-after-replies
    if (client.inbox.length > 0) wakeups.wake(client);
  }

  /**
   * Whether the reply must wait for the client to read, or for memory. The client is then woken when that has changed.
   */
  private parkIfBlocked(client: Client, held: HeldRequest): boolean {
    const { connections } = this;
    const mayWait = held.frame !== undefined && !held.isReserved;
    // mutation: held-read-awaits-reader
    const isCongested = mayWait && connections.isCongested(client);
    const lacksMemory = mayWait && !isCongested && this.lacksMemory(client, held);
    if (lacksMemory) connections.memory.dispatched.add(client);
    else this.unpark(client);
    client.waiting.setParked(isCongested || lacksMemory);
    return client.waiting.isParked;
  }

  private unpark(client: Client): void {
    if (client.waiting.isParked) this.connections.memory.dispatched.delete(client);
    client.waiting.setParked(false);
  }
}

/** After how many held requests the clock is read. */
const HELD_PER_CLOCK_READ = 16;

/** Creates every held request, so that all have one hidden class in V8. */
function heldOf(
  xid: number,
  opcode: number,
  receivedMs: number,
  frame: Buffer | undefined,
  code: number,
  zxid: HeldRequest["zxid"],
  closes: boolean,
  ready: boolean,
): HeldRequest {
  return {
    isWrite: false,
    xid,
    opcode,
    receivedMs,
    frame,
    code,
    zxid,
    closes,
    ready,
    replyBytes: -1,
    isReserved: false,
  };
}
