/**
 * Writes the messages that are sent most often, in the layout of `message.proto`. The result equals what the generated
 * code writes, byte for byte, and the tests compare the two.
 *
 * Fields are written from the last to the first, since the writer goes backwards. Zero values are left out.
 * Each function leaves a whole envelope in the writer.
 */
import type { Entry, EpochRow, Message, Position } from "./consensus-messages.ts";
import type { ServerMessage } from "./messages.ts";
import {
  begin,
  bool,
  bytes,
  bytesHead,
  FIXED32,
  fixed32,
  REFERRED_BYTES_MIN,
  refer,
  reserve,
  safe,
  sint32,
  tag,
  takeParts,
  uint32,
  VARINT,
  written,
} from "./proto-writer.ts";

export type HotMessage =
  | Extract<Message, { type: "append" | "appendAck" | "heartbeat" }>
  | Extract<ServerMessage, { type: "forward" | "forwardReply" }>;
type Of<Type extends HotMessage["type"]> = Extract<HotMessage, { type: Type }>;

/** The most that the fields of an entry or an append take, without payloads and entries. */
const FIELDS_BYTES_MAX = 64;

/**
 * The entries that were encoded last, and their bytes. All receivers get the same entries, so these are encoded once.
 */
let lastEntries: readonly Entry[] = [];
let lastParts: readonly Uint8Array[] = [];

export function writeAppend({ epoch, prev, entries, commit, sentAt, durable }: Of<"append">): void {
  if (entries.length > 0) {
    assertContiguous(prev, entries[0] as Entry);
    if (entries !== lastEntries) {
      lastParts = encodeEntries(entries);
      lastEntries = entries;
    }
  }
  begin();
  if (durable !== undefined) safeField(durable, 6);
  if (entries.length > 0) {
    for (let i = lastParts.length - 1; i >= 0; i--) refer(lastParts[i] as Uint8Array);
  }
  safeField(sentAt, 4);
  safeField(commit, 3);
  positionField(prev, 2);
  uint32Field(epoch, 1);
  bytesHead(0, 1);
}

function encodeEntries(entries: readonly Entry[]): Uint8Array[] {
  let copiedBytes = 0;
  for (const { payload } of entries) {
    copiedBytes += (payload.length < REFERRED_BYTES_MIN ? payload.length : 0) + FIELDS_BYTES_MAX;
  }
  begin();
  reserve(copiedBytes);
  for (let i = entries.length - 1; i >= 0; i--) {
    const entry = entries[i] as Entry;
    if (i > 0) {
      assertContiguous(entries[i - 1] as Entry, entry);
    }
    const before = written();
    if (entry.counter === 0) {
      uint32Field(entry.epoch, 4);
    }
    if (entry.payload.length > 0) {
      referringField(entry.payload, 3);
    }
    fixed32Field(entry.chain, 2);
    uint32Field(entry.kind, 1);
    bytesHead(before, 5);
  }
  return takeParts();
}

function referringField(value: Uint8Array, field: number): void {
  const before = written();
  refer(value);
  bytesHead(before, field);
}

/**
 * Checks that an entry follows the one before without a gap. The wire leaves out what can be computed from that,
 * so after a gap the receiver would read other entries.
 */
function assertContiguous(before: Position, { index, epoch, counter }: Position): void {
  const dense = epoch === before.epoch ? counter === before.counter + 1 : epoch > before.epoch && counter === 0;
  if (!dense || index !== before.index + 1) {
    throw new Error(
      `invariant: entry ${index} (${epoch}, ${counter}) does not follow ${before.index} (${before.epoch}, ${before.counter})`,
    );
  }
}

export function writeAppendAck({
  epoch,
  durable,
  applied,
  sentAt,
  readSeq,
  reject,
  unfit,
  full,
  guest,
  commitsLocally,
  leaseAsked,
  looking,
}: Of<"appendAck">): void {
  begin();
  if (looking !== undefined) bytes(looking, 12);
  if (leaseAsked !== undefined) safeField(leaseAsked, 11);
  if (commitsLocally === true) {
    bool(true);
    tag(10, VARINT);
  }
  if (guest !== undefined) safeField(guest, 9);
  if (full === true) {
    bool(true);
    tag(8, VARINT);
  }
  if (unfit === true) {
    bool(true);
    tag(7, VARINT);
  }
  if (reject !== undefined) {
    const before = written();
    rowFields(reject.epochs, 2);
    positionField(reject.last, 1);
    bytesHead(before, 6);
  }
  safeField(readSeq, 5);
  safeField(sentAt, 4);
  safeField(applied, 3);
  safeField(durable, 2);
  uint32Field(epoch, 1);
  bytesHead(0, 2);
}

export function writeHeartbeat(message: Of<"heartbeat">): void {
  begin();
  const { levels, leaseGranted } = message;
  if (leaseGranted !== undefined) safeField(leaseGranted, 9);
  for (let i = levels.length - 1; i >= 0; i--) {
    const { sid, index } = levels[i] as (typeof levels)[number];
    const before = written();
    safeField(index, 2);
    uint32Field(sid, 1);
    bytesHead(before, 8);
  }
  safeField(message.digest, 7);
  safeField(message.digestIndex, 6);
  safeField(message.readSeq, 5);
  safeField(message.sentAt, 4);
  if (message.established) {
    bool(true);
    tag(3, VARINT);
  }
  safeField(message.commit, 2);
  uint32Field(message.epoch, 1);
  bytesHead(0, 3);
}

export function writeForward({ first, requests, identities, acceptsAnyOrder }: Of<"forward">): void {
  begin();
  if (acceptsAnyOrder === true) {
    bool(true);
    tag(4, VARINT);
  }
  for (let i = identities.length - 1; i >= 0; i--) {
    bytes(identities[i] as Uint8Array, 3);
  }
  for (let i = requests.length - 1; i >= 0; i--) {
    const request = requests[i] as (typeof requests)[number];
    const before = written();
    if (request.isGlobal === true) {
      bool(true);
      tag(7, VARINT);
    }
    if (request.body.length > 0) {
      referringField(request.body, 6);
    }
    uint32Field(request.identity, 5);
    sint32Field(request.opcode, 4);
    sint32Field(request.xid, 3);
    fixed32Field(request.sessionLow, 2);
    fixed32Field(request.sessionHigh, 1);
    bytesHead(before, 2);
  }
  safeField(first, 1);
  bytesHead(0, 4);
}

export function writeForwardReply({ first, indexes, codes, mayOvertake }: Of<"forwardReply">): void {
  begin();
  if (mayOvertake === true) {
    bool(true);
    tag(4, VARINT);
  }
  if (codes.length > 0) {
    const before = written();
    for (let i = codes.length - 1; i >= 0; i--) {
      sint32(codes[i] as number);
    }
    bytesHead(before, 3);
  }
  if (indexes.length > 0) {
    const before = written();
    for (let i = indexes.length - 1; i >= 0; i--) {
      safe(indexes[i] as number);
    }
    bytesHead(before, 2);
  }
  safeField(first, 1);
  bytesHead(0, 5);
}

function rowFields(rows: readonly EpochRow[], field: number): void {
  for (let i = rows.length - 1; i >= 0; i--) {
    const { epoch, leader, startIndex, mark = 0 } = rows[i] as EpochRow;
    const before = written();
    fixed32Field(mark, 5);
    safeField(startIndex, 3);
    uint32Field(leader, 2);
    uint32Field(epoch, 1);
    bytesHead(before, field);
  }
}

function positionField({ index, epoch, counter, chain }: Position, field: number): void {
  const before = written();
  fixed32Field(chain, 4);
  uint32Field(counter, 3);
  uint32Field(epoch, 2);
  safeField(index, 1);
  bytesHead(before, field);
}

function safeField(value: number, field: number): void {
  if (value !== 0) {
    safe(value);
    tag(field, VARINT);
  }
}

function uint32Field(value: number, field: number): void {
  if (value !== 0) {
    uint32(value);
    tag(field, VARINT);
  }
}

function sint32Field(value: number, field: number): void {
  if (value !== 0) {
    sint32(value);
    tag(field, VARINT);
  }
}

function fixed32Field(value: number, field: number): void {
  if (value !== 0) {
    fixed32(value);
    tag(field, FIXED32);
  }
}
