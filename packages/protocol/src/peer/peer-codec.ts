/**
 * Turns messages between members into frames and back. `message.proto` has the layout of frames and messages. The
 * messages that are sent most often are encoded by hand (`message-writer.ts`, `message-reader.ts`), all others by the
 * generated code.
 */
import { crc32 } from "node:zlib";
import { ProtocolError } from "../client/protocol-error.ts";
import type { EpochRow, Position } from "./consensus-messages.ts";
import { checksumAround, continued, KNOWN_BYTES_MIN } from "./frame-checksum.ts";
import { peer } from "./gen/message.js";
import {
  type Hello,
  type HelloReject,
  type LeaderAddresses,
  type Lineage,
  type LinkMessage,
  type Ping,
  REJECTION_CODES,
} from "./handshake.ts";
import { longOfNumber, longOfParts, numberOf } from "./long.ts";
import {
  NOT_VOUCHED,
  readAckEpoch,
  readAppend,
  readAppendAck,
  readForward,
  readForwardReply,
  readHail,
  readHeartbeat,
  readSnapshotOffer,
  SID_MAX,
  UNSAID,
  VOUCHED,
} from "./message-reader.ts";
import { writeAppend, writeAppendAck, writeForward, writeForwardReply, writeHeartbeat } from "./message-writer.ts";
import type { PeerMessage } from "./messages.ts";
import { fail, ProtoReader } from "./proto-reader.ts";
import { begin, fixed32, refer, takeParts, written } from "./proto-writer.ts";
import type { Long } from "./transaction.ts";

/** Any message that a frame can carry. */
export type WireMessage = PeerMessage | LinkMessage;

/** The length and the checksum of a frame. */
export const PEER_HEAD_BYTES = 8;
/** The longest human-readable text that is decoded, in characters. */
const TEXT_CHARS_MAX = 2000;
/** The longest text of an IPv6 address with its zone. */
const ADDRESS_CHARS_MAX = 64;
/** The longest name that DNS allows. */
const HOST_CHARS_MAX = 255;
const PROBLEM_CHARS_MAX = 200;
const LEADER_ADDRESSES_MAX = 16;

const STATES = ["looking", "following", "leading", "observing"] as const;
const REASONS = ["emptied", "rolledBack"] as const;
const PLANES = ["control", "bulk", "pulse"] as const;

/**
 * The message as a whole frame. The memory belongs to the caller, but may be part of a slab of 64 KiB that other frames
 * share. If an append has the same array of entries as the append before, the entries are not encoded again.
 *
 * @throws Error if an append's entries do not follow `prev` without a gap, which only a bug can cause.
 */
export function encodePeerMessage(message: WireMessage): Buffer {
  const parts = encodePeerParts(message);
  return parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts);
}

/**
 * The frame of {@link encodePeerMessage} in parts, for a vectored write. Long payloads are parts of their own and are
 * not copied, so they must not change until the frame is sent.
 */
export function encodePeerParts(message: WireMessage): readonly Uint8Array[] {
  switch (message.type) {
    case "append":
      writeAppend(message);
      break;
    case "appendAck":
      writeAppendAck(message);
      break;
    case "heartbeat":
      writeHeartbeat(message);
      break;
    case "forward":
      writeForward(message);
      break;
    case "forwardReply":
      writeForwardReply(message);
      break;
    default: {
      const envelope = peer.Envelope.encode(envelopeOf(message) as peer.Envelope.$Properties).finish();
      begin();
      refer(envelope);
    }
  }
  const length = written();
  fixed32(0);
  fixed32(length);
  const parts = takeParts();
  const head = parts[0] as Buffer;
  let checksum = crc32(head.subarray(PEER_HEAD_BYTES));
  for (let i = 1; i < parts.length; i++) checksum = continued(checksum, parts[i] as Uint8Array);
  head.writeUInt32LE(checksum, 4);
  return parts;
}

/**
 * Reads one whole frame, as {@link encodePeerMessage} writes it. Byte fields of the result are **views** of `frame`. Do
 * not change an entry's payload in place, since a long one keeps its checksum.
 *
 * @throws {@link ProtocolError} `BAD_FRAME_LENGTH` if the frame's length is not the one in its head, `BAD_CHECKSUM`, or
 *   `BAD_MESSAGE` if the content is malformed, out of range or unknown to this version.
 */
export function decodePeerMessage(frame: Uint8Array): WireMessage {
  const bytes = Buffer.from(frame.buffer, frame.byteOffset, frame.length);
  const length = bytes.length < PEER_HEAD_BYTES ? -1 : bytes.readUInt32LE(0);
  if (length !== bytes.length - PEER_HEAD_BYTES) {
    throw new ProtocolError("BAD_FRAME_LENGTH", `${bytes.length} bytes are no frame of ${length}`, length);
  }
  return decodePeerFrame(bytes, 0, bytes.length);
}

/** Reads the frame that lies in `bytes` from `start` to `end`. The caller has checked its length. */
export function decodePeerFrame(bytes: Buffer, start: number, end: number): WireMessage {
  const body = bytes.subarray(start + PEER_HEAD_BYTES, end);
  const expected = bytes.readUInt32LE(start + 4);
  if (body.length < KNOWN_BYTES_MIN) {
    verify(body, crc32(body), expected);
    return decodeBody(body);
  }
  // Only the decoder finds the payloads. It takes any bytes, and nothing leaves here before they are verified.
  let payloads: readonly Uint8Array[] = [];
  try {
    const message = decodeBody(body);
    if (message.type === "append") payloads = message.entries.map(({ payload }) => payload);
    return message;
  } finally {
    verify(body, checksumAround(body, payloads), expected);
  }
}

function verify({ length }: Buffer, checksum: number, expected: number): void {
  if (checksum !== expected)
    throw new ProtocolError("BAD_CHECKSUM", `a frame of ${length} bytes with a wrong checksum`);
}

function decodeBody(body: Buffer): WireMessage {
  try {
    return decodeEnvelope(body);
  } catch (cause) {
    if (cause instanceof ProtocolError) throw cause;
    throw new ProtocolError("BAD_MESSAGE", "not a message between members", undefined, { cause });
  }
}

const reader = new ProtoReader();

function decodeEnvelope(bytes: Buffer): WireMessage {
  reader.reset(bytes, 0, bytes.length);
  let field = 0;
  let start = 0;
  let end = 0;
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if ((tag & 7) === 2 && isBody(tag >>> 3)) {
      const outer = reader.enter();
      field = tag >>> 3;
      start = reader.position;
      end = start + reader.left;
      if (outer !== end) reader.reset(bytes, end, outer);
      else break;
    } else {
      reader.skip(tag);
    }
  }
  reader.reset(bytes, start, end);
  switch (field) {
    case 1:
      return readAppend(reader);
    case 2:
      return readAppendAck(reader);
    case 3:
      return readHeartbeat(reader);
    case 4:
      return readForward(reader);
    case 5:
      return readForwardReply(reader);
    case 16:
      return readHail(reader);
    case 19:
      return readAckEpoch(reader);
    case 23:
      return readSnapshotOffer(reader);
    default:
      return messageOf(field, bytes.subarray(start, end));
  }
}

function isBody(field: number): boolean {
  return field <= 14 || (field >= 16 && field <= 26) || (field >= 32 && field <= 34);
}

/** The fields of a touch that have 64 bits, and are absent when they are 0. */
const TOUCH_LONGS = ["wantsCompaction", "bootId", "coveredAt", "leaseAsked", "leaseGranted", "sentAt"] as const;

/** Turns a message into the shape that the generated code encodes. */
function envelopeOf(message: Exclude<WireMessage, { type: HandCodedType }>): peer.Envelope.$Shape {
  switch (message.type) {
    case "touch": {
      const { type: _, ...fields } = message;
      const longs = Object.fromEntries(TOUCH_LONGS.map((name) => [name, longOfNumber(message[name] ?? 0)]));
      return {
        touch: { ...fields, ...(longs as Record<(typeof TOUCH_LONGS)[number], ReturnType<typeof longOfNumber>>) },
      };
    }
    case "compactionLease":
      return { compactionLease: { id: longOfNumber(message.id), granted: message.granted } };
    case "readIndex":
      return { readIndex: { id: longOfNumber(message.id) } };
    case "readIndexAck":
      return { readIndexAck: { id: longOfNumber(message.id), index: longOfNumber(message.index) } };
    case "notify": {
      const { state, round, vote, acceptedEpoch, leader, established, unfit, asks } = message;
      const { epoch, counter, priority, sid } = vote;
      return {
        notify: {
          state: STATES.indexOf(state),
          round: longOfNumber(round),
          vote: { epoch, counter, priority, sid },
          acceptedEpoch,
          leader,
          established,
          unfit: unfit === true,
          asks: asks === true,
        },
      };
    }
    case "revalidate": {
      const { id, sessionHigh, sessionLow, timeoutMs } = message;
      return { revalidate: { id: longOfNumber(id), sessionHigh, sessionLow, timeoutMs } };
    }
    case "revalidateReply":
      return {
        revalidateReply: {
          id: longOfNumber(message.id),
          valid: message.valid,
          index: longOfNumber(message.index ?? 0),
        },
      };
    case "hail": {
      const founders = message.founders.map(({ sid, nonce }) => ({ sid, nonce: longOfNumber(nonce) }));
      const nonce = longOfNumber(message.nonce);
      const configHash = longOfNumber(message.configHash);
      const { vouched } = message;
      const vouching = vouched === undefined ? UNSAID : vouched ? VOUCHED : NOT_VOUCHED;
      const guest = message.guest === true;
      return { hail: { nonce, configHash, founders, belongs: message.belongs, vouching, guest } };
    }
    case "join": {
      const { acceptedEpoch, acceptedLeader, last } = message;
      const guest = longOfNumber(message.guest ?? 0);
      const disk = longOfNumber(message.disk ?? 0);
      return { join: { acceptedEpoch, acceptedLeader, last: shapeOf(last), guest, disk } };
    }
    case "newEpoch": {
      const { epoch, leaderBoot, last, established } = message;
      return { newEpoch: { epoch, leaderBoot: longOfNumber(leaderBoot), last: shapeOf(last), established } };
    }
    case "ackEpoch": {
      const { epoch, last } = message;
      const leaderBoot = longOfNumber(message.leaderBoot);
      const commit = longOfNumber(message.commit);
      const epochs = message.epochs.map(rowOf);
      const newcomer = message.newcomer === true;
      const guest = longOfNumber(message.guest ?? 0);
      const disk = longOfNumber(message.disk ?? 0);
      return { ackEpoch: { epoch, leaderBoot, last: shapeOf(last), commit, epochs, newcomer, guest, disk } };
    }
    case "transferLead":
      return { transferLead: { epoch: message.epoch } };
    case "followMe":
      return { followMe: { epoch: message.epoch } };
    case "refuse":
      return {
        refuse: {
          reason: REASONS.indexOf(message.reason),
          epoch: message.epoch,
          leader: message.leader,
          index: longOfNumber(message.index),
          disk: longOfNumber(message.disk ?? 0),
        },
      };
    case "snapshotOffer": {
      const { epoch, position, epochs, bytes, members } = message;
      const named = epochs.findLast((row) => row.members !== undefined);
      return {
        snapshotOffer: {
          epoch,
          position: shapeOf(position),
          bytes: longOfNumber(bytes),
          epochs: epochs.map((row) => ({ ...rowOf(row), members: row === named ? (row.members ?? null) : null })),
          ...(members && { members }),
        },
      };
    }
    case "snapshotRequest": {
      const { position, table, key, credits } = message;
      const rows = longOfNumber(message.rows);
      const checksum = longOfNumber(message.checksum);
      return { snapshotRequest: { position: shapeOf(position), table, key, rows, checksum, credits } };
    }
    case "snapshotChunk": {
      const { position, rows, done } = message;
      const count = longOfNumber(message.count);
      const checksum = longOfNumber(message.checksum);
      return { snapshotChunk: { position: shapeOf(position), rows, count, checksum, done } };
    }
    case "snapshotCredit":
      return { snapshotCredit: { position: shapeOf(message.position), credits: message.credits } };
    case "snapshotGone":
      return { snapshotGone: { position: shapeOf(message.position) } };
    case "hello":
      return { hello: helloShapeOf(message) };
    case "ping": {
      const { places = [], leader, rival, members = [], report, paddingBytes } = message;
      return {
        ping: {
          places: [...places],
          leader: leader ? addressesShapeOf(leader) : null,
          rival: rival ? rivalShapeOf(rival) : null,
          members: members.map(addressesShapeOf),
          report: report ? { connected: [...report.connected], problem: report.problem ?? "" } : null,
          padding: paddingBytes === undefined ? null : new Uint8Array(paddingBytes),
        },
      };
    }
    case "helloAck":
      return { helloAck: { proto: message.proto } };
    case "helloReject": {
      const { reason, code, hello } = message;
      const number = code && { code: REJECTION_CODES.indexOf(code) + 1 };
      return { helloReject: { reason, ...number, hello: hello ? helloShapeOf(hello) : null } };
    }
  }
}

function helloShapeOf(hello: Hello): peer.Hello.$Shape {
  const { protoMin, protoMax, toSid, proof, announces, serving, lineage, writes } = hello;
  const { members = [], awaited = [], added = [], founding } = hello;
  return {
    protoMin,
    protoMax,
    configHash: longOfNumber(hello.configHash),
    toSid,
    bootId: longOfNumber(hello.bootId),
    plane: PLANES.indexOf(hello.plane),
    ...senderShapeOf(hello),
    members: [...members],
    awaited: [...awaited],
    added: [...added],
    founding: founding?.length === 0 ? [0] : [...(founding ?? [])],
    ...(proof && { proof }),
    ...(serving && { serving }),
    ...(announces && { announces }),
    ...(lineage && { lineage: lineageShapeOf(lineage) }),
    ...(writes && { writes: { ...writes, untilMs: longOfNumber(writes.untilMs) } }),
  };
}

function lineageShapeOf(lineage: Lineage): peer.Lineage.$Shape {
  const { sources, epoch, isClone, replaces = [], originals = [] } = lineage;
  return {
    sources: sources.map(longOfId),
    epoch,
    clone: isClone,
    replaces: replaces.map(longOfId),
    originals: originals.map(longOfId),
  };
}

function rivalShapeOf(rival: NonNullable<Ping["rival"]>): peer.Rival.$Shape {
  return { ...senderShapeOf(rival), successor: true, recorded: true };
}

function addressesShapeOf({ sid, addresses }: LeaderAddresses): peer.Leader.$Shape {
  return { sid, addresses: [...addresses] };
}

type HandCodedType = "append" | "appendAck" | "heartbeat" | "forward" | "forwardReply";

/** Turns the generated code's shape into a message, and checks that every number is in its range. */
function messageOf(
  field: number,
  bytes: Buffer,
): Exclude<WireMessage, { type: HandCodedType | "hail" | "ackEpoch" | "snapshotOffer" }> {
  switch (field) {
    case 6: {
      const touch = peer.Touch.decode(bytes);
      const { sessions, ages, endsCompaction, overtakes, electionTimeoutMs, earlierEpochAgoMs } = touch;
      if (sessions.length % 8 !== 0) fail(`sessions in ${sessions.length} bytes`);
      if (ages.length > 0 && 2 * ages.length !== sessions.length) fail(`ages in ${ages.length} bytes`);
      const longs = TOUCH_LONGS.map((name) => [name, safeIntegerOf(touch[name])] as const);
      return {
        type: "touch",
        sessions,
        ...(ages.length > 0 && { ages }),
        ...Object.fromEntries(longs.filter(([, value]) => value > 0)),
        ...(endsCompaction && { endsCompaction }),
        ...(overtakes && { overtakes }),
        ...(electionTimeoutMs > 0 && { electionTimeoutMs }),
        ...(earlierEpochAgoMs > 0 && { earlierEpochAgoMs }),
      };
    }
    case 7:
      return { type: "readIndex", id: safeIntegerOf(peer.ReadIndex.decode(bytes).id) };
    case 8: {
      const { id, index } = peer.ReadIndexAck.decode(bytes);
      return { type: "readIndexAck", id: safeIntegerOf(id), index: safeIntegerOf(index) };
    }
    case 9: {
      const { state, round, vote, acceptedEpoch, leader, established, unfit, asks } = peer.Notify.decode(bytes);
      const { epoch, counter, priority, sid } = vote ?? {};
      return {
        type: "notify",
        state: nameOf(STATES, state),
        round: safeIntegerOf(round),
        vote: { epoch: epoch ?? 0, counter: counter ?? 0, priority: priority ?? 0, sid: sidOf(sid ?? 0, 0) },
        acceptedEpoch,
        leader: sidOf(leader, 0),
        established,
        unfit,
        asks,
      };
    }
    case 10: {
      const { id, sessionHigh, sessionLow, timeoutMs } = peer.Revalidate.decode(bytes);
      return { type: "revalidate", id: safeIntegerOf(id), sessionHigh, sessionLow, timeoutMs };
    }
    case 11: {
      const { id, valid, index } = peer.RevalidateReply.decode(bytes);
      return { type: "revalidateReply", id: safeIntegerOf(id), valid, index: safeIntegerOf(index) };
    }
    case 12: {
      const { position, rows, count, checksum, done } = peer.SnapshotChunk.decode(bytes);
      return {
        type: "snapshotChunk",
        position: positionOf(position),
        rows,
        count: safeIntegerOf(count),
        checksum: safeIntegerOf(checksum),
        done,
      };
    }
    case 13: {
      const { position, credits } = peer.SnapshotCredit.decode(bytes);
      return { type: "snapshotCredit", position: positionOf(position), credits };
    }
    case 14:
      return pingOf(peer.Ping.decode(bytes));
    case 17: {
      const { acceptedEpoch, acceptedLeader, last, guest, disk } = peer.Join.decode(bytes);
      return {
        type: "join",
        acceptedEpoch,
        acceptedLeader: sidOf(acceptedLeader, 0),
        last: positionOf(last),
        guest: safeIntegerOf(guest) || undefined,
        disk: safeIntegerOf(disk) || undefined,
      };
    }
    case 18: {
      const { epoch, leaderBoot, last, established } = peer.NewEpoch.decode(bytes);
      return { type: "newEpoch", epoch, leaderBoot: safeIntegerOf(leaderBoot), last: positionOf(last), established };
    }
    case 20:
      return { type: "transferLead", epoch: peer.TransferLead.decode(bytes).epoch };
    case 21:
      return { type: "followMe", epoch: peer.FollowMe.decode(bytes).epoch };
    case 22: {
      const { reason, epoch, leader, index, disk } = peer.Refuse.decode(bytes);
      return {
        type: "refuse",
        reason: nameOf(REASONS, reason),
        epoch,
        leader: sidOf(leader, 0),
        index: safeIntegerOf(index),
        disk: safeIntegerOf(disk) || undefined,
      };
    }
    case 24: {
      const { position, table, key, rows, checksum, credits } = peer.SnapshotRequest.decode(bytes);
      return {
        type: "snapshotRequest",
        position: positionOf(position),
        table,
        key,
        rows: safeIntegerOf(rows),
        checksum: safeIntegerOf(checksum),
        credits,
      };
    }
    case 25:
      return { type: "snapshotGone", position: positionOf(peer.SnapshotGone.decode(bytes).position) };
    case 26: {
      const { id, granted } = peer.CompactionLease.decode(bytes);
      return { type: "compactionLease", id: safeIntegerOf(id), granted };
    }
    case 32:
      return helloOf(peer.Hello.decode(bytes));
    case 33:
      return { type: "helloAck", proto: peer.HelloAck.decode(bytes).proto };
    case 34:
      return rejectOf(peer.HelloReject.decode(bytes));
    default:
      return fail("no message that this version knows");
  }
}

function rejectOf({ reason, code, hello }: peer.HelloReject): HelloReject {
  return {
    type: "helloReject",
    reason: reason.slice(0, TEXT_CHARS_MAX),
    ...(code > 0 && { code: REJECTION_CODES[code - 1] ?? "other" }),
    ...(hello && { hello: helloOf(hello as peer.Hello) }),
  };
}

function helloOf(hello: peer.Hello): Hello {
  const { protoMin, protoMax, toSid, plane, lineage, writes } = hello;
  const bootId = safeIntegerOf(hello.bootId);
  if (protoMin > protoMax) fail(`versions from ${protoMin} to ${protoMax}`);
  if (bootId === 0) fail("a hello without a boot id");
  return {
    type: "hello",
    protoMin,
    protoMax,
    ...senderOf(hello),
    configHash: safeIntegerOf(hello.configHash),
    toSid: sidOf(toSid, 1),
    bootId,
    plane: nameOf(PLANES, plane),
    ...(hello.proof.length > 0 && { proof: hello.proof }),
    ...(hello.members.length > 0 && { members: hello.members.slice(0, SID_MAX) }),
    ...(hello.serving && { serving: true }),
    ...(hello.announces && { announces: true }),
    ...(hello.awaited.length > 0 && { awaited: hello.awaited.slice(0, SID_MAX) }),
    ...(hello.added.length > 0 && { added: hello.added.slice(0, SID_MAX) }),
    ...(hello.founding.length > 0 && { founding: hello.founding.slice(0, SID_MAX).filter((sid) => sid !== 0) }),
    ...(lineage && { lineage: lineageOf(lineage) }),
    ...(writes && { writes: writesOf(writes) }),
  };
}

/** The fields of a hello that name the sender and its ensemble. */
type Sender = Pick<Hello, "fromSid" | "clusterId">;

function lineageOf({ sources, epoch, clone, replaces, originals }: peer.Lineage.$Shape): Lineage {
  const idsOf = (longs: typeof sources) => (longs ?? []).slice(0, SID_MAX).map(idOfLong);
  return {
    sources: idsOf(sources),
    epoch: epoch ?? 0,
    isClone: clone === true,
    ...(replaces?.length && { replaces: idsOf(replaces) }),
    ...(originals?.length && { originals: idsOf(originals) }),
  };
}

function writesOf({ epoch, counter, untilMs }: peer.Writes.$Shape): NonNullable<Hello["writes"]> {
  return { epoch: epoch ?? 0, counter: counter ?? 0, untilMs: untilMs ? safeIntegerOf(untilMs) : 0 };
}

function senderShapeOf({ fromSid, clusterId }: Sender): peer.Rival.$Shape {
  return { fromSid, clusterId: longOfId(clusterId) };
}

function longOfId(clusterId: string): Long {
  return longOfParts(Number.parseInt(clusterId.slice(0, 8), 16), Number.parseInt(clusterId.slice(8), 16));
}

function idOfLong(long: Long | null | undefined): string {
  return hex32(long?.high ?? 0) + hex32(long?.low ?? 0);
}

function senderOf({ fromSid, clusterId }: peer.Rival.$Shape): Sender {
  return {
    fromSid: sidOf(fromSid ?? 0, 1),
    clusterId: idOfLong(clusterId),
  };
}

function hex32(value: number): string {
  return (value >>> 0).toString(16).padStart(8, "0");
}

function shapeOf({ index, epoch, counter, chain }: Position): peer.Position.$Shape {
  return { index: longOfNumber(index), epoch, counter, chain };
}

function rowOf({ epoch, leader, startIndex, mark = 0 }: EpochRow): peer.EpochRow.$Shape {
  return { epoch, leader, startIndex: longOfNumber(startIndex), mark };
}

function positionOf(position: peer.Position.$Shape | null | undefined): Position {
  const { index, epoch, counter, chain } = position ?? {};
  return {
    index: index == null ? 0 : safeIntegerOf(index),
    epoch: epoch ?? 0,
    counter: counter ?? 0,
    chain: chain ?? 0,
  };
}

function safeIntegerOf(long: Long): number {
  const value = numberOf(long);
  return value <= Number.MAX_SAFE_INTEGER ? value : fail("an integer of more than 53 bits");
}

function pingOf({ places, leader, rival, members, report, padding }: peer.Ping): Ping {
  const found = places.slice(0, SID_MAX).map(({ sid, address }) => ({
    sid: sidOf(sid ?? 0, 1),
    address: (address ?? "").slice(0, ADDRESS_CHARS_MAX),
  }));
  return {
    type: "ping",
    ...(found.length > 0 && { places: found }),
    ...(leader && { leader: addressesOf(leader) }),
    ...(rival?.recorded === true && { rival: senderOf(rival) }),
    ...(members.length > 0 && { members: members.slice(0, SID_MAX).map(addressesOf) }),
    ...(report && { report: reportOf(report) }),
    ...(padding.length > 0 && { paddingBytes: padding.length }),
  };
}

function reportOf({ connected, problem }: peer.VoterReport.$Shape): NonNullable<Ping["report"]> {
  return {
    connected: (connected ?? []).slice(0, SID_MAX).map((sid) => sidOf(sid, 1)),
    ...(problem ? { problem: problem.slice(0, PROBLEM_CHARS_MAX) } : {}),
  };
}

function addressesOf(server: peer.Leader.$Shape): LeaderAddresses {
  const addresses = (server.addresses ?? []).slice(0, LEADER_ADDRESSES_MAX).map(({ host, port }) => ({
    host: host && host.length <= HOST_CHARS_MAX ? host : fail(`a host of ${host?.length ?? 0} characters`),
    port: port && port <= 0xffff ? port : fail(`port ${port}`),
  }));
  return { sid: sidOf(server.sid ?? 0, 1), addresses };
}

function sidOf(value: number, min: 0 | 1): number {
  return value >= min && value <= SID_MAX ? value : fail(`server id ${value}`);
}

function nameOf<Name>(names: readonly Name[], value: number): Name {
  return names[value] ?? fail(`${value} is none of ${names.join(", ")}`);
}
