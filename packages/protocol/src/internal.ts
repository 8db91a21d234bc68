/** For other packages of Rookery only; it has no compatibility guarantee. */

export { ipMatches, isDigestAclId, isIpAclId, redactDigests } from "./client/acl.ts";
export { empty } from "./client/codec.ts";
export { AddWatchMode, createMode, EventType, KeeperState, WatcherType } from "./client/constants.ts";
export { type Address, type AskOptions, ask, whyNotServing } from "./client/four-letter-client.ts";
export { FRAME_BYTES_MAX } from "./client/frames.ts";
export { GssapiClient, type KerberosPackage, loadKerberos } from "./client/gssapi.ts";
export {
  isKeeperRead,
  isKeeperWrite,
  KEEPER_PATHS,
  KeeperFeature,
  KeeperOpCode,
  type KeeperRead,
  type KeeperWrite,
  keeperReadsOf,
  keeperWritesOf,
  kinOf,
} from "./client/keeper.ts";
export { operationsOf } from "./client/multi-operations.ts";
export { kindOf, OPERATION_CODES, OPERATIONS, type OpCodeOf, type OpCodeWithin, opName } from "./client/operations.ts";
export { baseName, joinPath, parentPath, pathProblem, sequenceSuffix } from "./client/paths.ts";
export { authPacket, getSASLRequest, setSASLResponse, whoAmIResponse } from "./client/records/auth.ts";
export type { RequestOf, RequestOpCode, ResponseOf } from "./client/records/by-opcode.ts";
export { multiRequest, multiResponse } from "./client/records/multi.ts";
export {
  decodeNamePage,
  encodeNamePage,
  getChildrenPaginatedRequest,
  getChildrenPaginatedResponse,
  type NamePage,
  pageOrder,
} from "./client/records/pages.ts";
export {
  existsRequest,
  getChildren2Request,
  getChildren2Response,
  getChildrenResponse,
  getDataResponse,
  syncRequest,
} from "./client/records/read.ts";
export { acl, acls, STAT_BYTES, stat } from "./client/records/stat.ts";
export { setWatches, setWatches2 } from "./client/records/watch.ts";
export {
  checkVersionRequest,
  createResponse,
  createTTLRequest,
  deleteRequest,
  reconfigRequest,
  setACLRequest,
  setDataRequest,
} from "./client/records/write.ts";
export { firstSessionId, sessionPassword } from "./client/session.ts";
export { Fifo } from "./fifo.ts";
export { intAt } from "./int-at.ts";
export {
  commonRules,
  missingOption,
  optionsProblem,
  type Rule,
  suggestion,
  unknownName,
  valueProblem,
} from "./option-rules.ts";
export { ProtoReader } from "./peer/proto-reader.ts";
export { type SetData, writeSetData } from "./peer/transaction-writer.ts";
export { closest } from "./spelling.ts";
