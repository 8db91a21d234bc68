/**
 * Answers clients' requests in order: reads from the tree, writes from what was applied. **Invariant**: while a client
 * waits for an answer, its later requests wait behind that one in `Client.waiting`. A ping that overtakes does not come
 * here: the pump answers it.
 */

import type { Entry } from "@rookery/consensus";
import {
  ErrorCode,
  isKeeperRead,
  isKeeperWrite,
  JuteReader,
  JuteWriter,
  KeeperOpCode,
  keeperWritesOf,
  kinOf,
  OpCode,
  ProtocolError,
  Xid,
} from "@rookery/protocol/client";
import {
  answerInTurns,
  answerKeeperInTurns,
  answerKeeperRead,
  answerRead,
  keeperResults,
  LATER,
  type LongAnswer,
  type OperationResult,
  type ReplyParts,
  type Transaction,
  writeMultiHeader,
  writeStat,
} from "@rookery/tree";
import type { MemberContext } from "../base/context.ts";
import { pathIn } from "../base/insight.ts";
import { stepsOfRead } from "../base/read-cost.ts";
import { BUDGET } from "../base/turn.ts";
import type { Client, Held, Proposal } from "./client.ts";
import type { Connections } from "./connections.ts";
import { LARGE_REPLY_BYTES } from "./outbox.ts";
import { isSetWatches, Refusing, reportRefusal } from "./refusing.ts";
import { replyBytesOf } from "./reply-size.ts";

export class Replies {
  readonly refusing: Refusing;
  private readonly input = new JuteReader();
  private readonly scratch = new JuteWriter();
  /** The records of Keeper's writes in flight. Their transactions do not say which operations were asked for. */
  private readonly records = new WeakMap<Proposal, Buffer>();
  /**
   * Clients with reads that wait: for the next pass, for the end of a long transaction, or until this member knows
   * whether it still leads.
   */
  private readonly delayed = new Set<Client>();
  /** How many held requests may be answered before the clock is read again. */
  private untilClockRead = HELD_PER_CLOCK_READ;
  /** The turn is spent, and {@link resume} will be called in the next pass. */
  private resumesNext = false;

  constructor(
    private readonly base: MemberContext,
    private readonly connections: Connections,
  ) {
    this.refusing = new Refusing(base, connections);
  }

  // ── Reads ──────────────────────────────────────────────────────────────────────────────────────────────────

  /** Handles a new read. It is answered now, or after its client's earlier requests. */
  take(client: Client, xid: number, opcode: number, buffer: Buffer, start: number, end: number): void {
    const { tree, turn } = this.base;
    // mutation: reads-wait-for-transaction
    if (client.waiting.length === 0 && !turn.isLeadershipUnconfirmed && (!tree.busy || opcode === OpCode.ping)) {
      this.answer(client, xid, opcode, buffer, start, end, this.arrivalOf(client));
      return;
    }
    this.hold(client, xid, opcode, buffer.subarray(start, end), true);
    if (tree.busy || turn.isLeadershipUnconfirmed) this.delayed.add(client);
  }

  /** Answers the reads that were delayed while the member could not answer. */
  resume(): void {
    for (const client of [...this.delayed]) {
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
    if (--this.untilClockRead > 0) return false;
    this.untilClockRead = HELD_PER_CLOCK_READ;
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
    this.untilClockRead = 0;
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
    const { out, outbox } = client;
    const { epoch, counter } = this.base.tree.applied;
    if (opcode === OpCode.ping) {
      client.replyHeader(Xid.ping, epoch, counter, ErrorCode.OK);
    } else if (isSetWatches(opcode)) {
      this.tookLong();
      // The events come before the reply, which has no body.
      const code = this.read(client, opcode, buffer, start, end, out);
      if (code === LATER) {
        this.answerOverTurns(client, xid, opcode, buffer.subarray(start, end), receivedMs);
        return;
      }
      this.replyBare(client, xid, opcode, code, end - start);
    } else if (opcode === OpCode.multiRead) {
      this.scratch.reset();
      const code = this.read(client, opcode, buffer, start, end, this.scratch);
      if (this.scratch.position > LONG_BYTES) this.tookLong();
      if (code === LATER) {
        this.scratch.reset();
        this.answerOverTurns(client, xid, opcode, buffer.subarray(start, end), receivedMs);
        return;
      }
      if (code !== ErrorCode.OK && this.scratch.position === 0) {
        client.replyHeader(xid, epoch, counter, code);
      } else {
        this.replyInChunks(client, xid, { code, pieces: [this.scratch.take()] });
      }
    } else {
      const frame = this.beginReply(out, xid, epoch, counter, ErrorCode.OK);
      const { splicedBytes } = outbox;
      const code = this.read(client, opcode, buffer, start, end, out, outbox);
      if (code === LATER) {
        out.position = frame;
        this.answerOverTurns(client, xid, opcode, buffer.subarray(start, end), receivedMs);
        return;
      }
      if (code === ErrorCode.OK) {
        const bytes = outbox.endFrame(frame, splicedBytes);
        this.base.stats.responded(bytes);
        // This call may flush, and then the bytes are no longer in `out`.
        client.wrote();
        if (this.base.insight.shouldSample) this.base.insight.read(opcode, buffer, start, bytes - 4 - HEADER_BYTES);
        if (bytes > LONG_BYTES) this.tookLong();
      } else {
        out.position = frame;
        this.replyBare(client, xid, opcode, code, end - start);
      }
    }
    this.answered(client, xid, opcode, receivedMs, buffer, start);
  }

  /**
   * Answers a read with a header alone.
   *
   * A long setWatches may be one part of several. A client restores its watches as of the zxid of its last reply. If a
   * part's reply had a zxid and the connection then ended, the watches of the later parts would miss the changes up to
   * that zxid. Clients ignore a zxid of 0.
   */
  private replyBare(client: Client, xid: number, opcode: number, code: number, requestBytes: number): void {
    const { epoch, counter } = this.base.tree.applied;
    if (code === ErrorCode.THROTTLEDOP) this.refusing.read(client, xid, opcode);
    else if (isSetWatches(opcode) && requestBytes > WATCHES_PART_BYTES_MIN) client.replyHeader(xid, 0, 0, code);
    else client.replyHeader(xid, epoch, counter, code);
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
    const { sharedBytesMax } = this.connections.memory;
    const steps = this.whenThereIsMemory(
      client,
      held,
      isKeeperRead(opcode)
        ? answerKeeperInTurns(opcode, record, tree, client, options, sharedBytesMax)
        : answerInTurns(opcode, record, tree, client, options),
    );
    client.waiting.longRead = steps;
    longWork.read(
      stepsOfRead(opcode, frame, tree),
      steps,
      (answer) => {
        client.waiting.longRead = undefined;
        if (answer === undefined) {
          held.ready = true;
        } else {
          client.waiting.shift();
          this.connections.held(client, -frame.length);
          this.replyOverTurns(client, held, answer);
          this.base.turn.readClock();
          this.answered(client, xid, opcode, receivedMs, frame, 0);
        }
        this.answerWaiting(client);
      },
      () => client.state !== "closed",
    );
  }

  /** A long read begins later than it is admitted. It returns undefined if memory has become tight meanwhile. */
  private *whenThereIsMemory(
    client: Client,
    held: Held,
    steps: Generator<undefined, LongAnswer>,
  ): Generator<undefined, LongAnswer | undefined> {
    // mutation: long-read-awaits-memory
    if (this.lacksMemory(client, held) && ![...client.waiting].some(({ isWrite }) => isWrite)) return undefined;
    return yield* steps;
  }

  private lacksMemory(client: Client, held: Held): boolean {
    const { memory } = this.connections;
    if (!memory.isTight || held.frame === undefined) return false;
    if (held.replyBytes < 0) held.replyBytes = replyBytesOf(this.base.tree, client, held.frame);
    return held.replyBytes >= LARGE_REPLY_BYTES && !memory.fitsHeadroom(held.replyBytes);
  }

  private replyOverTurns(client: Client, { xid, opcode, frame }: Held, answer: LongAnswer): void {
    if (answer.code === ErrorCode.SYSTEMERROR) reportRefusal(this.base, client, "diskReserveBytes");
    const bytes = answer.pieces.reduce((sum, { length }) => sum + length, HEADER_BYTES);
    if (answer.pieces.length === 0) {
      this.replyBare(client, xid, opcode, answer.code, frame?.length ?? 0);
    } else if (bytes > FRAME_BYTES_MAX) {
      reportRefusal(this.base, client, "longReplyBytesMax", { bytes });
      this.refusing.read(client, xid, opcode);
    } else {
      this.replyInChunks(client, xid, answer);
    }
  }

  private replyInChunks(client: Client, xid: number, { code, pieces }: LongAnswer): void {
    const { out, outbox } = client;
    const { epoch, counter } = this.base.tree.applied;
    const frame = this.beginReply(out, xid, epoch, counter, code);
    const { splicedBytes } = outbox;
    for (const piece of pieces) outbox.share(piece);
    this.base.stats.responded(outbox.endFrame(frame, splicedBytes));
    client.wrote();
  }

  beginReply(out: JuteWriter, xid: number, epoch: number, counter: number, code: number): number {
    const frame = out.beginFrame();
    out.int(xid);
    out.longParts(epoch, counter);
    out.int(code);
    return frame;
  }

  private read(
    client: Client,
    opcode: number,
    buffer: Buffer,
    start: number,
    end: number,
    out: JuteWriter,
    parts?: ReplyParts,
  ): number {
    this.input.reset(buffer, start + 8, end);
    try {
      if (isKeeperRead(opcode))
        return answerKeeperRead(opcode, this.input, out, this.base.tree, client, this.base.options);
      return answerRead(opcode, this.input, out, this.base.tree, client, this.base.options, true, parts);
    } catch (error) {
      if (error instanceof ProtocolError) return ErrorCode.MARSHALLINGERROR;
      throw error;
    }
  }

  // ── Held requests ──────────────────────────────────────────────────────────────────────────────────────────

  /** Queues a read or a sync that must wait for earlier requests. */
  hold(client: Client, xid: number, opcode: number, frame: Buffer, ready: boolean): Held {
    const held = heldOf(xid, opcode, this.arrivalOf(client), frame, ErrorCode.OK, "applied", false, ready);
    this.connections.held(client, frame.length);
    client.waiting.push(held);
    return held;
  }

  /** Answers with a header alone, now or behind what is waiting. Then closes the connection if `closes` is set. */
  answerLater(client: Client, xid: number, opcode: number, code: number, zxid: Held["zxid"], closes: boolean): void {
    const held = heldOf(xid, opcode, this.base.turn.nowMs, undefined, code, zxid, closes, true);
    client.inbox.isEnding ||= closes;
    if (client.waiting.length === 0) this.answerHeld(client, held);
    else client.waiting.push(held);
  }

  answerHeld(client: Client, held: Held): void {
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
  answerAhead(client: Client, proposal: Proposal): boolean {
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
    if (this.base.tree.busy || this.base.turn.isLeadershipUnconfirmed) {
      this.delayed.add(client);
      return;
    }
    const { waiting } = client;
    const { wakeups } = this.connections;
    // mutation: sync-waits
    for (let next = waiting.peek(); next !== undefined && !next.isWrite && next.ready; next = waiting.peek()) {
      if (this.parks(client, next)) return;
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
  private parks(client: Client, held: Held): boolean {
    const { connections } = this;
    const mayWait = held.frame !== undefined && !held.isReserved;
    // mutation: held-read-awaits-reader
    const isCongested = mayWait && connections.isCongested(client);
    const lacksMemory = mayWait && !isCongested && this.lacksMemory(client, held);
    if (lacksMemory) connections.memory.dispatched.add(client);
    else this.unpark(client);
    client.waiting.isParked = isCongested || lacksMemory;
    return client.waiting.isParked;
  }

  private unpark(client: Client): void {
    if (client.waiting.isParked) this.connections.memory.dispatched.delete(client);
    client.waiting.isParked = false;
  }

  // ── Writes ─────────────────────────────────────────────────────────────────────────────────────────────────

  /** Must be called when one of Keeper's writes is proposed or forwarded. */
  remember(proposal: Proposal, record: Buffer): void {
    this.records.set(proposal, record);
  }

  reply(
    client: Client,
    { epoch, counter }: Entry,
    proposal: Proposal,
    { change }: Transaction,
    results: OperationResult[] | undefined,
  ): void {
    const { xid, opcode } = proposal;
    if (change.type === "failure") {
      this.noteFailure(client, opcode, change.code);
      client.replyHeader(xid, epoch, counter, change.code);
      return;
    }
    if (change.type === "delete" || change.type === "closeSession") {
      client.replyHeader(xid, epoch, counter, ErrorCode.OK);
      return;
    }
    if (results?.[0]?.type === OpCode.error) this.noteFailures(client, proposal, results);
    const { out } = client;
    const frame = this.beginReply(out, xid, epoch, counter, ErrorCode.OK);
    if (change.type === "create") {
      out.string(change.path);
      if (opcode !== OpCode.create) writeStat(out, this.existing(change.path));
    } else if (opcode === OpCode.reconfig && change.type === "setData") {
      out.raw(this.existing(change.path).wire);
    } else if (change.type === "setData" || change.type === "setAcl") {
      writeStat(out, this.existing(change.path));
    } else if (results !== undefined && isKeeperWrite(opcode)) {
      const asked = keeperResults(opcode, this.records.get(proposal) as Buffer, results);
      if (opcode === KeeperOpCode.multi) writeResults(client, asked);
      else if (asked[0]?.path !== undefined) out.string(asked[0].path);
    } else if (results !== undefined) {
      writeResults(client, results);
    }
    out.endFrame(frame);
    this.base.stats.responded(out.position - frame);
    client.wrote();
  }

  private noteFailures(client: Client, proposal: Proposal, results: readonly OperationResult[]): void {
    const record = this.records.get(proposal);
    const asked = record && keeperWritesOf(proposal.opcode, new JuteReader(record));
    for (const [at, { code }] of results.entries())
      this.noteFailure(client, asked?.[at]?.opcode ?? proposal.opcode, code);
  }

  /** The leader decides these limits, but only this member knows the client. */
  private noteFailure(client: Client, opcode: number, code: number): void {
    if (code === ErrorCode.QUOTAEXCEEDED) reportRefusal(this.base, client, "quota");
    else if (code === ErrorCode.NOTEMPTY && opcode === KeeperOpCode.removeRecursive)
      reportRefusal(this.base, client, "removeRecursive");
  }

  private existing(path: string) {
    const node = this.base.tree.find(path);
    if (node === undefined) throw new Error(`${path} is gone right after it was written`);
    return node;
  }
}

/** A reply with more bytes than this takes long to make. */
const LONG_BYTES = 16 << 10;
/** Clients split setWatches into parts of about 128 KiB. A request below this length is the last part. */
const WATCHES_PART_BYTES_MIN = 32 << 10;
/** After how many held requests the clock is read. */
const HELD_PER_CLOCK_READ = 16;
/** The length of a reply's header: xid, zxid and code. */
const HEADER_BYTES = 16;
/** The largest number that the length field of a frame can hold. */
const FRAME_BYTES_MAX = 2 ** 31 - 1;

/** Creates every held request, so that all have one hidden class in V8. */
function heldOf(
  xid: number,
  opcode: number,
  receivedMs: number,
  frame: Buffer | undefined,
  code: number,
  zxid: Held["zxid"],
  closes: boolean,
  ready: boolean,
): Held {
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

/** Source: specification §5.3. */
function writeResults(client: Client, results: readonly OperationResult[]): void {
  const { out } = client;
  for (const { type, code, path, stat } of results) {
    writeMultiHeader(out, type, false, client.dialect.known(code));
    if (type === -1) out.int(client.dialect.known(code));
    if (path !== undefined) out.string(path);
    if (stat !== undefined) out.raw(stat);
  }
  writeMultiHeader(out, -1, true, -1);
}
