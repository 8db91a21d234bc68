/**
 * For other packages of Rookery only; it has no compatibility guarantee. It has a member without its sockets, for
 * simulators that run whole ensembles on a clock, network and disk of their own. It also has ports for tests that start
 * programs.
 */

export { askPeers } from "./ask-peers.ts";
export { SERVER_USER } from "./audit/audit.ts";
export { type AuditSink, type AuditSinkOptions, openAuditSink } from "./audit/sink.ts";
export { runProgram, startProgram } from "./child-processes.ts";
export { addressesOf, isCallable, isLocalCaller } from "./ensemble/addresses.ts";
export { membersOf } from "./ensemble/config-entry-payload.ts";
export { membersIn } from "./ensemble/ensemble-text.ts";
export { type MemberEntry, membership, sidOf } from "./ensemble/members.ts";
export {
  NO_HANDLERS,
  type PeerHandlers,
  type PeerNetwork,
} from "./ensemble/peer-network-interface.ts";
export { type Loss, type Remedy, textOf } from "./ensemble/remedy.ts";
export { SupersededError } from "./identity/operator-messages.ts";
export { standaloneGuard } from "./identity/replaced-ensemble-handshake.ts";
export { changeLimits, LIMITS_PATH, LimitsError, readLimits } from "./limits-document.ts";
export { SILENT } from "./logger.ts";
export type { Client } from "./member/clients/client.ts";
export { IdentityReader } from "./member/clients/identity-codec.ts";
export { Member, type MemberPorts } from "./member/member.ts";
export { isChange } from "./member/membership/membership.ts";
export { ConsensusError } from "./member/replication/replication.ts";
export type { Bounds } from "./member/scheduling/bounds.ts";
export { fetchState } from "./member/snapshots/corrupt-state-recovery.ts";
export { rowsOf } from "./member/startup/boot.ts";
export { countsAsEmpty } from "./member/startup/misconfigured-first-start.ts";
export { othersIn, publishedIn } from "./member/startup/offline-membership.ts";
export { budgetOf } from "./memory-budget.ts";
export { DescriptorBudget } from "./net/descriptor-budget.ts";
export { DEFAULT_OPTIONS, type EnsembleMember, type EnsembleOptions, type ServerOptions } from "./options.ts";
export { meshSettingsOf } from "./peer/mesh-options.ts";
export { PeerMesh, type PeerMeshOptions } from "./peer/peer-mesh.ts";
export { formatMetricValue, type MetricValue, valuesOf } from "./report/mntr.ts";
export { FOUR_LETTER_WORDS } from "./report/word-names.ts";
export { RUNTIME } from "./runtime.ts";
export type { Runtime, Timer, Transport } from "./runtime-interfaces.ts";
export { validateProvider } from "./sasl/authentication-provider.ts";
export { kerberosOf, PeerLogin, serviceAt } from "./sasl/peer-login.ts";
export { openSecurePort, type SecurePortOptions } from "./secure/admin-port-tls.ts";
export { checkTlsSettings, loadMaterial } from "./secure/material.ts";
export { isSecurePortIdle, TLS_DEFAULTS } from "./secure/tls-options.ts";
export { peerTls } from "./server.ts";
export { listenOnce } from "./sockets/listen.ts";
export { openStandalonePort } from "./standalone-port.ts";
export { type ReservedPorts, reservePorts } from "./testing/reserved-ports.ts";
export { beginSlice } from "./time-slice.ts";
