/**
 * For other packages of Rookery only; it promises nothing to anybody else. It has a member without its sockets, for simulators that run
 * whole ensembles on a clock, network and disk of their own. It also has ports for tests that start programs.
 */

export { addressesOf } from "./ensemble/addresses.ts";
export { tellingOf } from "./ensemble/configuration-data.ts";
export { membership, type Placed, sidOf } from "./ensemble/members.ts";
export { othersIn } from "./member/belonging.ts";
export { readEpochs, writeEpochMembers, writeEpochs, writeMembers } from "./member/boot.ts";
export type { Bounds } from "./member/bounds.ts";
export type { Client } from "./member/client.ts";
export { Member, type MemberPorts } from "./member/member.ts";
export { keepsMembers } from "./member/membership.ts";
export { NO_HANDLERS, type PeerHandlers, type PeerNetwork } from "./member/peers.ts";
export type { Runtime, Timer, Transport } from "./member/ports.ts";
export { ConsensusError } from "./member/replication.ts";
export { listenOnce } from "./net/listen.ts";
export { DEFAULT_OPTIONS, type EnsembleMember, type EnsembleOptions, type ServerOptions } from "./options.ts";
export { type ReservedPorts, reservePorts } from "./testing/reserved-ports.ts";
