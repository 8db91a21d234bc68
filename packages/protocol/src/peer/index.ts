/** Rookery's own formats, in protobuf: what members write to their logs, and what they send to each other. */

export { ProtocolError, type ProtocolErrorCode } from "../client/protocol-error.ts";
export type {
  AckEpoch,
  Append,
  AppendAck,
  Entry,
  Entry as WireEntry,
  EpochRow,
  EpochRow as WireEpochRow,
  FollowMe,
  Founder,
  Hail,
  Heartbeat,
  Join,
  Level,
  Message,
  Message as ConsensusMessage,
  NewEpoch,
  Notify,
  PeerState,
  Position,
  Position as WirePosition,
  ReadIndex,
  ReadIndexAck,
  Refuse,
  TransferLead,
  Vote,
  Zxid,
  Zxid as WireZxid,
} from "./consensus-messages.ts";
export type {
  Hello,
  HelloAck,
  HelloReject,
  LeaderAddresses,
  Lineage,
  LinkMessage,
  MemberAddress,
  Ping,
  RejectionCode,
  VoterReport,
} from "./handshake.ts";
export { longOf } from "./long.ts";
export type { ForwardedRequest, PeerMessage, ServerMessage, SnapshotMessage } from "./messages.ts";
export { decodePeerMessage, encodePeerMessage, type WireMessage } from "./peer-codec.ts";
export { PeerFrameSplitter } from "./peer-frames.ts";
export {
  type DecodedTransaction,
  decodeTransaction,
  encodeTransaction,
  type Long,
  type Transaction,
} from "./transaction.ts";
