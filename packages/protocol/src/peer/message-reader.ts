/**
 * Reads the messages that come most often, and those with lists. It copies nothing, and makes no more objects than the
 * bounds below allow. Bytes in the results are views of the frame.
 *
 * `message.proto` has the layout, and `message-writer.ts` the other direction. Values
 * out of range, order or bounds throw a ProtocolError.
 */
import type { Entry, EpochRow, Position } from "./consensus-messages.ts";
import type { ForwardedRequest, PeerMessage } from "./messages.ts";
import { fail, type ProtoReader } from "./proto-reader.ts";

type Of<Type extends PeerMessage["type"]> = Extract<PeerMessage, { type: Type }>;

/**
 * How many entries an append may have, how many requests a forward, and how many epochs
 * a log. It exceeds every configurable limit.
 */
const LIST_LENGTH_MAX = 65_536;
export const SID_MAX = 255;
/** The kind of entry that opens an epoch. */
const EPOCH_START = 2;
const COUNTER_MAX = 0xffff_ffff;
/** The values of `vouching` in a hail. */
export const UNSAID = 0;
export const NOT_VOUCHED = 1;
export const VOUCHED = 2;
const ZERO: Position = { index: 0, epoch: 0, counter: 0, chain: 0 };
const NOTHING = Buffer.alloc(0);

export function readAppend(input: ProtoReader): Of<"append"> {
  let epoch = 0;
  let prev = ZERO;
  let commit = 0;
  let sentAt = 0;
  let durable: number | undefined;
  const entries: Entry[] = [];
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    switch (tag) {
      case 0x08:
        epoch = input.uint32();
        break;
      case 0x12:
        if (entries.length > 0) fail("prev behind the entries that follow it");
        prev = readPosition(input);
        break;
      case 0x18:
        commit = input.safe();
        break;
      case 0x20:
        sentAt = input.safe();
        break;
      case 0x2a:
        bounded(entries, LIST_LENGTH_MAX);
        entries.push(readEntry(input, entries.length === 0 ? prev : (entries[entries.length - 1] as Entry)));
        break;
      case 0x30:
        durable = input.safe() || undefined;
        break;
      default:
        input.skip(tag);
    }
  }
  if (durable === undefined) return { type: "append", epoch, prev, entries, commit, sentAt };
  return { type: "append", epoch, prev, entries, commit, sentAt, durable };
}

function readEntry(input: ProtoReader, before: Position): Entry {
  let kind = 0;
  let chain = 0;
  let payload: Uint8Array = NOTHING;
  let epoch = 0;
  const outer = input.enter();
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    switch (tag) {
      case 0x08:
        kind = input.uint32();
        break;
      case 0x15:
        chain = input.fixed32();
        break;
      case 0x1a:
        payload = input.view();
        break;
      case 0x20:
        epoch = input.uint32();
        break;
      default:
        input.skip(tag);
    }
  }
  input.leave(outer);
  const index = before.index + 1;
  let counter = 0;
  if (epoch === 0) {
    ({ epoch } = before);
    counter = before.counter + 1;
    if (kind === EPOCH_START) fail(`the start of an epoch at counter ${counter}`);
  } else if (epoch <= before.epoch) {
    fail(`an entry of epoch ${epoch} behind one of epoch ${before.epoch}`);
  }
  if (kind === 0 || counter > COUNTER_MAX || index > Number.MAX_SAFE_INTEGER) {
    fail(`an entry of kind ${kind} at index ${index}, counter ${counter}`);
  }
  return { index, epoch, counter, chain, kind, payload };
}

export function readAppendAck(input: ProtoReader): Of<"appendAck"> {
  let epoch = 0;
  let durable = 0;
  let applied = 0;
  let sentAt = 0;
  let readSeq = 0;
  let reject: Of<"appendAck">["reject"];
  let unfit = false;
  let full = false;
  let commitsLocally: true | undefined;
  let leaseAsked = 0;
  let looking: Uint8Array | undefined;
  let guest: number | undefined;
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    switch (tag) {
      case 0x08:
        epoch = input.uint32();
        break;
      case 0x10:
        durable = input.safe();
        break;
      case 0x18:
        applied = input.safe();
        break;
      case 0x20:
        sentAt = input.safe();
        break;
      case 0x28:
        readSeq = input.safe();
        break;
      case 0x32:
        reject = readReject(input);
        break;
      case 0x38:
        unfit = input.bool();
        break;
      case 0x40:
        full = input.bool();
        break;
      case 0x48:
        guest = input.safe() || undefined;
        break;
      case 0x50:
        commitsLocally = input.bool() || undefined;
        break;
      case 0x58:
        leaseAsked = input.safe();
        break;
      case 0x62:
        looking = input.view();
        if (looking.length > SID_MAX) fail(`${looking.length} voters that look for a leader`);
        break;
      default:
        input.skip(tag);
    }
  }
  const ack: Of<"appendAck"> =
    commitsLocally === undefined
      ? { type: "appendAck", epoch, durable, applied, sentAt, readSeq, reject, unfit, full, guest }
      : { type: "appendAck", epoch, durable, applied, sentAt, readSeq, reject, unfit, full, guest, commitsLocally };
  if (leaseAsked === 0 && looking === undefined) return ack;
  return { ...ack, ...(leaseAsked > 0 && { leaseAsked }), ...(looking && { looking }) };
}

function readReject(input: ProtoReader): NonNullable<Of<"appendAck">["reject"]> {
  let last = ZERO;
  const epochs: EpochRow[] = [];
  const outer = input.enter();
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    switch (tag) {
      case 0x0a:
        last = readPosition(input);
        break;
      case 0x12:
        readRow(input, epochs);
        break;
      default:
        input.skip(tag);
    }
  }
  input.leave(outer);
  return { last, epochs };
}

export function readHeartbeat(input: ProtoReader): Of<"heartbeat"> {
  let epoch = 0;
  let commit = 0;
  let established = false;
  let sentAt = 0;
  let readSeq = 0;
  let digestIndex = 0;
  let digest = 0;
  let leaseGranted = 0;
  const levels: { sid: number; index: number }[] = [];
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    switch (tag) {
      case 0x08:
        epoch = input.uint32();
        break;
      case 0x10:
        commit = input.safe();
        break;
      case 0x18:
        established = input.bool();
        break;
      case 0x20:
        sentAt = input.safe();
        break;
      case 0x28:
        readSeq = input.safe();
        break;
      case 0x30:
        digestIndex = input.safe();
        break;
      case 0x38:
        digest = input.safe();
        break;
      case 0x42: {
        bounded(levels, SID_MAX);
        const [sid, index] = readSidAndNumber(input);
        levels.push({ sid, index });
        break;
      }
      case 0x48:
        leaseGranted = input.safe();
        break;
      default:
        input.skip(tag);
    }
  }
  const heartbeat = {
    type: "heartbeat",
    epoch,
    commit,
    established,
    sentAt,
    readSeq,
    digestIndex,
    digest,
    levels,
  } as const;
  return leaseGranted === 0 ? heartbeat : { ...heartbeat, leaseGranted };
}

export function readHail(input: ProtoReader): Of<"hail"> {
  let nonce = 0;
  let configHash = 0;
  let belongs = false;
  let vouching = UNSAID;
  let guest = false;
  const founders: { sid: number; nonce: number }[] = [];
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    switch (tag) {
      case 0x08:
        nonce = input.safe();
        break;
      case 0x10:
        configHash = input.safe();
        break;
      case 0x1a: {
        bounded(founders, SID_MAX);
        const [sid, founder] = readSidAndNumber(input);
        if (founder === 0) fail("a founder without a nonce");
        founders.push({ sid, nonce: founder });
        break;
      }
      case 0x20:
        belongs = input.bool();
        break;
      case 0x28:
        vouching = input.uint32();
        if (vouching > VOUCHED) fail(`vouching ${vouching}`);
        break;
      case 0x30:
        guest = input.bool();
        break;
      default:
        input.skip(tag);
    }
  }
  if (nonce === 0) fail("a hail without a nonce");
  const vouched = vouching === UNSAID ? undefined : vouching === VOUCHED;
  return { type: "hail", nonce, configHash, founders, belongs, vouched, guest };
}

export function readAckEpoch(input: ProtoReader): Of<"ackEpoch"> {
  let epoch = 0;
  let leaderBoot = 0;
  let last = ZERO;
  let commit = 0;
  let newcomer = false;
  let guest: number | undefined;
  let disk: number | undefined;
  const epochs: EpochRow[] = [];
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    switch (tag) {
      case 0x08:
        epoch = input.uint32();
        break;
      case 0x10:
        leaderBoot = input.safe();
        break;
      case 0x1a:
        last = readPosition(input);
        break;
      case 0x20:
        commit = input.safe();
        break;
      case 0x2a:
        readRow(input, epochs);
        break;
      case 0x30:
        newcomer = input.bool();
        break;
      case 0x38:
        guest = input.safe() || undefined;
        break;
      case 0x40:
        disk = input.safe() || undefined;
        break;
      default:
        input.skip(tag);
    }
  }
  return { type: "ackEpoch", epoch, leaderBoot, last, commit, epochs, newcomer, guest, disk };
}

export function readSnapshotOffer(input: ProtoReader): Of<"snapshotOffer"> {
  let epoch = 0;
  let position = ZERO;
  let bytes = 0;
  let members: Uint8Array | undefined;
  const epochs: EpochRow[] = [];
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    switch (tag) {
      case 0x08:
        epoch = input.uint32();
        break;
      case 0x12:
        position = readPosition(input);
        break;
      case 0x18:
        bytes = input.safe();
        break;
      case 0x22:
        readRow(input, epochs);
        break;
      case 0x2a:
        members = Uint8Array.from(input.view());
        break;
      default:
        input.skip(tag);
    }
  }
  return { type: "snapshotOffer", epoch, position, epochs, bytes, ...(members && { members }) };
}

export function readForward(input: ProtoReader): Of<"forward"> {
  let first = 0;
  let identityMax = -1;
  let acceptsAnyOrder = false;
  const requests: ForwardedRequest[] = [];
  const identities: Uint8Array[] = [];
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    switch (tag) {
      case 0x08:
        first = input.safe();
        break;
      case 0x12: {
        bounded(requests, LIST_LENGTH_MAX);
        const request = readRequest(input);
        identityMax = Math.max(identityMax, request.identity);
        requests.push(request);
        break;
      }
      case 0x1a:
        bounded(identities, LIST_LENGTH_MAX);
        identities.push(input.view());
        break;
      case 0x20:
        acceptsAnyOrder = input.bool();
        break;
      default:
        input.skip(tag);
    }
  }
  if (identityMax >= identities.length) fail(`identity ${identityMax} of ${identities.length}`);
  return { type: "forward", first, requests, identities, acceptsAnyOrder };
}

function readRequest(input: ProtoReader): ForwardedRequest {
  let sessionHigh = 0;
  let sessionLow = 0;
  let xid = 0;
  let opcode = 0;
  let identity = 0;
  let body: Uint8Array = NOTHING;
  let isGlobal = false;
  const outer = input.enter();
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    switch (tag) {
      case 0x0d:
        sessionHigh = input.fixed32();
        break;
      case 0x15:
        sessionLow = input.fixed32();
        break;
      case 0x18:
        xid = input.sint32();
        break;
      case 0x20:
        opcode = input.sint32();
        break;
      case 0x28:
        identity = input.uint32();
        break;
      case 0x32:
        body = input.view();
        break;
      case 0x38:
        isGlobal = input.bool();
        break;
      default:
        input.skip(tag);
    }
  }
  input.leave(outer);
  if (isGlobal) return { sessionHigh, sessionLow, xid, opcode, identity, body, isGlobal };
  return { sessionHigh, sessionLow, xid, opcode, identity, body };
}

export function readForwardReply(input: ProtoReader): Of<"forwardReply"> {
  let first = 0;
  let refused = 0;
  let mayOvertake = false;
  const indexes: number[] = [];
  const codes: number[] = [];
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    switch (tag) {
      case 0x08:
        first = input.safe();
        break;
      case 0x12: {
        const outer = input.enter();
        while (input.left > 0) {
          bounded(indexes, LIST_LENGTH_MAX);
          const index = input.safe();
          if (index === 0) refused++;
          indexes.push(index);
        }
        input.leave(outer);
        break;
      }
      case 0x1a: {
        const outer = input.enter();
        while (input.left > 0) {
          bounded(codes, LIST_LENGTH_MAX);
          codes.push(input.sint32());
        }
        input.leave(outer);
        break;
      }
      case 0x20:
        mayOvertake = input.bool();
        break;
      default:
        input.skip(tag);
    }
  }
  if (codes.length !== refused) fail(`${codes.length} codes for ${refused} refused requests`);
  return { type: "forwardReply", first, indexes, codes, mayOvertake };
}

function readPosition(input: ProtoReader): Position {
  let index = 0;
  let epoch = 0;
  let counter = 0;
  let chain = 0;
  const outer = input.enter();
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    switch (tag) {
      case 0x08:
        index = input.safe();
        break;
      case 0x10:
        epoch = input.uint32();
        break;
      case 0x18:
        counter = input.uint32();
        break;
      case 0x25:
        chain = input.fixed32();
        break;
      default:
        input.skip(tag);
    }
  }
  input.leave(outer);
  return { index, epoch, counter, chain };
}

/** Reads one row. Rows ascend by epoch, and no epoch starts before an older one. */
function readRow(input: ProtoReader, rows: EpochRow[]): void {
  bounded(rows, LIST_LENGTH_MAX);
  let epoch = 0;
  let leader = 0;
  let startIndex = 0;
  let members: Uint8Array | undefined;
  let mark = 0;
  const outer = input.enter();
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    switch (tag) {
      case 0x2d:
        mark = input.fixed32();
        break;
      case 0x08:
        epoch = input.uint32();
        break;
      case 0x10:
        leader = input.uint32();
        break;
      case 0x18:
        startIndex = input.safe();
        break;
      case 0x22:
        members = Uint8Array.from(input.view());
        break;
      default:
        input.skip(tag);
    }
  }
  input.leave(outer);
  const before = rows[rows.length - 1];
  if (before !== undefined && (epoch <= before.epoch || startIndex < before.startIndex)) {
    fail(`epoch ${epoch} from ${startIndex} behind epoch ${before.epoch} from ${before.startIndex}`);
  }
  if (leader > SID_MAX) fail(`server id ${leader}`);
  rows.push({ epoch, leader, startIndex, ...(members && { members }), ...(mark !== 0 && { mark }) });
}

/** Reads a `Level` or a `Founder`. */
function readSidAndNumber(input: ProtoReader): readonly [sid: number, value: number] {
  let sid = 0;
  let value = 0;
  const outer = input.enter();
  for (let tag = input.tag(); tag !== 0; tag = input.tag()) {
    switch (tag) {
      case 0x08:
        sid = input.uint32();
        break;
      case 0x10:
        value = input.safe();
        break;
      default:
        input.skip(tag);
    }
  }
  input.leave(outer);
  if (sid < 1 || sid > SID_MAX) fail(`server id ${sid}`);
  return [sid, value];
}

/** @throws {@link ProtocolError} if the list is full. */
function bounded(list: readonly unknown[], length: number): void {
  if (list.length >= length) fail(`a list of more than ${length}`);
}
