/**
 * For other packages of Rookery only; it has no compatibility guarantee. It is apart from `/internal`, so that the
 * client does not load protobuf.
 */

export { FORMAT } from "./formats.ts";
export { PEER_PROTO } from "./handshake.ts";
export { longOfNumber, longOfParts } from "./long.ts";
export { isBulk, isConsensus, isPulse } from "./messages.ts";
export { encodePeerParts } from "./peer-codec.ts";
export type { Create, Operation, Transaction } from "./transaction.ts";
