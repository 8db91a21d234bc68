/**
 * ZooKeeper's client wire: bytes to values and back, and the rules that can be applied without a server. There are no
 * sockets, and no state except a frame that has been received in part.
 */
export { type Acl, CREATOR_ALL_ACL, digestId, OPEN_ACL, READ_ACL } from "./acl.ts";
export type { Codec } from "./codec.ts";
export { CreateFlag, ErrorCode, type ErrorName, errorName, Permission, Xid } from "./constants.ts";
export { FrameSplitter, type OnFrame } from "./frames.ts";
export { JuteReader } from "./jute-reader.ts";
export { JuteWriter } from "./jute-writer.ts";
export { OpCode } from "./operations.ts";
export { ProtocolError, type ProtocolErrorCode } from "./protocol-error.ts";
export type { AuthPacket, ClientInfo, SaslToken, WhoAmIResponse } from "./records/auth.ts";
export { requestCodec, requestCodecs, responseCodec, responseCodecs } from "./records/by-opcode.ts";
export type { MultiOperation, MultiRequest, MultiResponse, MultiResult } from "./records/multi.ts";
export type { GetChildrenPaginatedRequest, GetChildrenPaginatedResponse } from "./records/pages.ts";
export {
  type GetACLResponse,
  type GetAllChildrenNumberResponse,
  type GetChildren2Response,
  type GetChildrenResponse,
  type GetDataResponse,
  type GetEphemeralsRequest,
  type GetEphemeralsResponse,
  getDataRequest,
  type PathRequest,
  type WatchableRequest,
} from "./records/read.ts";
export {
  type ConnectRequest,
  type ConnectResponse,
  connectRequest,
  connectResponse,
  type ErrorResponse,
  type ReplyHeader,
  type RequestHeader,
  replyHeader,
  requestHeader,
} from "./records/session.ts";
export type { Id, RequestedAcl, Stat } from "./records/stat.ts";
export {
  type AddWatchRequest,
  type SetWatches,
  type SetWatches2,
  type WatcherEvent,
  type WatchesRequest,
  watcherEvent,
} from "./records/watch.ts";
export {
  type CheckVersionRequest,
  type Create2Response,
  type CreateRequest,
  type CreateResponse,
  type CreateTTLRequest,
  createRequest,
  type DeleteContainerRequest,
  type DeleteRequest,
  type ReconfigRequest,
  type SetACLRequest,
  type SetDataRequest,
  type StatResponse,
} from "./records/write.ts";
export { epochOf, formatSessionId, formatZxid, type SessionId, sessionId, type Zxid, zxid } from "./session.ts";
