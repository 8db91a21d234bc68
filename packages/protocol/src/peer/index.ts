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
export { FORMAT } from "./formats.ts";
export {
  type Hello,
  type HelloAck,
  type HelloReject,
  type LeaderAddresses,
  type Lineage,
  type LinkMessage,
  type MemberAddress,
  PEER_PROTO,
  type Ping,
  type RejectionCode,
  type VoterReport,
} from "./handshake.ts";
export { longOf, longOfNumber, longOfParts, numberOf, signedOf, unsignedOf } from "./long.ts";
export {
  type ForwardedRequest,
  isBulk,
  isConsensus,
  isPulse,
  type PeerMessage,
  type ServerMessage,
  type SnapshotMessage,
} from "./messages.ts";
export { decodePeerMessage, encodePeerMessage, encodePeerParts, type WireMessage } from "./peer-codec.ts";
export { PeerFrameSplitter } from "./peer-frames.ts";
export {
  type CloseSession,
  type Create,
  type CreateSession,
  type DecodedTransaction,
  type Delete,
  decodeTransaction,
  describeTransaction,
  encodeTransaction,
  type Long,
  type Multi,
  NodeKind,
  type Operation,
  type SetAcl,
  type SetData,
  type Transaction,
} from "./transaction.ts";
