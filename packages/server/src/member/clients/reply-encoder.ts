/**
 * Writes the bytes of replies into a client's outbox: reads from the tree, and writes from what was applied.
 * `replies.ts` decides when.
 */
import type { Entry } from "@rookery/consensus";
import { ErrorCode, JuteReader, JuteWriter, OpCode, ProtocolError, Xid } from "@rookery/protocol/client";
import { isKeeperRead, isKeeperWrite, KeeperOpCode, keeperWritesOf } from "@rookery/protocol/internal";
import {
  answerRead,
  LATER,
  type LongAnswer,
  type OperationResult,
  type ReplyParts,
  type Transaction,
} from "@rookery/tree";
import { answerKeeperRead, keeperResults, writeMultiHeader, writeStat } from "@rookery/tree/internal";
import type { MemberContext } from "../context.ts";
import type { Client, HeldRequest, Proposal } from "./client.ts";
import { isSetWatches, type LimitRejections, reportRefusal } from "./limit-errors.ts";

/** A reply with more bytes than this takes long to make. */
const LONG_BYTES = 16 << 10;
/** Clients split setWatches into parts of about 128 KiB. A request below this length is the last part. */
const WATCHES_PART_BYTES_MIN = 32 << 10;
/** The length of a reply's header: xid, zxid and code. */
const HEADER_BYTES = 16;
/** The largest number that the length field of a frame can hold. */
const FRAME_BYTES_MAX = 2 ** 31 - 1;

export class ReplyEncoder {
  private readonly input = new JuteReader();
  private readonly scratch = new JuteWriter();
  /** The records of Keeper's writes in flight. Their transactions do not say which operations were asked for. */
  private readonly records = new WeakMap<Proposal, Buffer>();

  /** @param onLongReply - Called for a reply that may take long to make. */
  constructor(
    private readonly base: MemberContext,
    private readonly rejections: LimitRejections,
    private readonly onLongReply: () => void,
  ) {}

  // ── Reads ──────────────────────────────────────────────────────────────────────────────────────────────────

  /** Returns false, without a reply, if the read takes several turns. */
  answerRead(client: Client, xid: number, opcode: number, buffer: Buffer, start: number, end: number): boolean {
    const { out, outbox } = client;
    const { epoch, counter } = this.base.tree.applied;
    if (opcode === OpCode.ping) {
      client.replyHeader(Xid.ping, epoch, counter, ErrorCode.OK);
    } else if (isSetWatches(opcode)) {
      this.onLongReply();
      // The events come before the reply, which has no body.
      const code = this.read(client, opcode, buffer, start, end, out);
      if (code === LATER) return false;
      this.replyHeaderOnly(client, xid, opcode, code, end - start);
    } else if (opcode === OpCode.multiRead) {
      this.scratch.reset();
      const code = this.read(client, opcode, buffer, start, end, this.scratch);
      if (this.scratch.position > LONG_BYTES) this.onLongReply();
      if (code === LATER) {
        this.scratch.reset();
        return false;
      }
      if (code !== ErrorCode.OK && this.scratch.position === 0) {
        client.replyHeader(xid, epoch, counter, code);
      } else {
        this.replyInChunks(client, xid, { code, pieces: [this.scratch.take()] });
      }
    } else {
      const frame = beginReply(out, xid, epoch, counter, ErrorCode.OK);
      const { splicedBytes } = outbox;
      const code = this.read(client, opcode, buffer, start, end, out, outbox);
      if (code === LATER) {
        out.position = frame;
        return false;
      }
      if (code === ErrorCode.OK) {
        const bytes = outbox.endFrame(frame, splicedBytes);
        this.base.stats.responded(bytes);
        // This call may flush, and then the bytes are no longer in `out`.
        client.wrote();
        if (this.base.insight.shouldSample) this.base.insight.read(opcode, buffer, start, bytes - 4 - HEADER_BYTES);
        if (bytes > LONG_BYTES) this.onLongReply();
      } else {
        out.position = frame;
        this.replyHeaderOnly(client, xid, opcode, code, end - start);
      }
    }
    return true;
  }

  /**
   * Answers a read with a header alone.
   *
   * A long setWatches may be one part of several. A client restores its watches as of the zxid of its last reply. If a
   * part's reply had a zxid and the connection then ended, the watches of the later parts would miss the changes up to
   * that zxid. Clients ignore a zxid of 0.
   */
  private replyHeaderOnly(client: Client, xid: number, opcode: number, code: number, requestBytes: number): void {
    const { epoch, counter } = this.base.tree.applied;
    if (code === ErrorCode.THROTTLEDOP) this.rejections.rejectRead(client, xid, opcode);
    else if (isSetWatches(opcode) && requestBytes > WATCHES_PART_BYTES_MIN) client.replyHeader(xid, 0, 0, code);
    else client.replyHeader(xid, epoch, counter, code);
  }

  answerLongRead(client: Client, { xid, opcode, frame }: HeldRequest, answer: LongAnswer): void {
    if (answer.code === ErrorCode.SYSTEMERROR) reportRefusal(this.base, client, "diskReserveBytes");
    const bytes = answer.pieces.reduce((sum, { length }) => sum + length, HEADER_BYTES);
    if (answer.pieces.length === 0) {
      this.replyHeaderOnly(client, xid, opcode, answer.code, frame?.length ?? 0);
    } else if (bytes > FRAME_BYTES_MAX) {
      reportRefusal(this.base, client, "longReplyBytesMax", { bytes });
      this.rejections.rejectRead(client, xid, opcode);
    } else {
      this.replyInChunks(client, xid, answer);
      const { insight } = this.base;
      if (frame !== undefined && insight.shouldSample) insight.read(opcode, frame, 0, bytes - HEADER_BYTES);
    }
  }

  private replyInChunks(client: Client, xid: number, { code, pieces }: LongAnswer): void {
    const { out, outbox } = client;
    const { epoch, counter } = this.base.tree.applied;
    const frame = beginReply(out, xid, epoch, counter, code);
    const { splicedBytes } = outbox;
    for (const piece of pieces) outbox.share(piece);
    this.base.stats.responded(outbox.endFrame(frame, splicedBytes));
    client.wrote();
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

  // ── Writes ─────────────────────────────────────────────────────────────────────────────────────────────────

  /** Must be called when one of Keeper's writes is proposed or forwarded. */
  rememberKeeperWrite(proposal: Proposal, record: Buffer): void {
    this.records.set(proposal, record);
  }

  answerWrite(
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
    const frame = beginReply(out, xid, epoch, counter, ErrorCode.OK);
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

export function beginReply(out: JuteWriter, xid: number, epoch: number, counter: number, code: number): number {
  const frame = out.beginFrame();
  out.int(xid);
  out.longParts(epoch, counter);
  out.int(code);
  return frame;
}

/** Source: specification §5.3. */
function writeResults(client: Client, results: readonly OperationResult[]): void {
  const { out } = client;
  for (const { type, code, path, stat } of results) {
    writeMultiHeader(out, type, false, client.dialect.translateCode(code));
    if (type === -1) out.int(client.dialect.translateCode(code));
    if (path !== undefined) out.string(path);
    if (stat !== undefined) out.raw(stat);
  }
  writeMultiHeader(out, -1, true, -1);
}
