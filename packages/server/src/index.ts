/**
 * One Rookery member: its client listener, request pipeline, sessions and reports. It takes its storage engine through
 * a port.
 */

export type { KerberosNaming } from "@rookery/credentials";
export { STATE_TABLES } from "@rookery/tree";
export type { AuditEvent, AuditedOperation, AuditLog } from "./audit/event.ts";
export type { PeerHandlers, PeerNetwork } from "./ensemble/peer-network-interface.ts";
export type { LimitsDocument } from "./limits-document.ts";
export type { Logger } from "./logger.ts";
export type { PathLoad } from "./member/metrics/hot-paths.ts";
export type { Drain, DrainState } from "./member/roles/drainer.ts";
export type { ToleranceSummary } from "./member/roles/failure-tolerance.ts";
export type { EnsembleMember, EnsembleOptions, ServerOptions, SettledOptions } from "./options.ts";
export type {
  AdminApi,
  AdminEvent,
  ClusterApi,
  ConfigurationFacts,
  ConnectionFacts,
  LearnerFacts,
  ServerFacts,
  SessionFacts,
  Sizes,
  SlowRequestFacts,
} from "./report/admin-api.ts";
export type { AdminScope, Permit } from "./report/admin-authorization.ts";
export type {
  Admission,
  ConsoleApi,
  Identities,
  MemberSample,
  Visitor,
  WatcherFacts,
  ZnodeContent,
  ZnodeFacts,
} from "./report/console-api.ts";
export type { ConsoleChange, ConsoleStep, ConsoleUser, ConsoleWatcher, SeenZnode } from "./report/console-sessions.ts";
export type { Ended } from "./report/control.ts";
export type { Check } from "./report/health.ts";
export type { Counted, Metric, Quantiles } from "./report/metrics.ts";
export type { Access, AuthenticatingClient, AuthenticationProvider } from "./sasl/authentication-provider.ts";
export type { SaslOptions, SaslSecrets } from "./sasl/login.ts";
export type { PeerCredentials, PeerSaslOptions } from "./sasl/peer-login.ts";
export type { SecurePort } from "./secure/admin-port-tls.ts";
export type { ClientAuth, SettledTlsOptions, TlsOptions, TlsVersion } from "./secure/tls-options.ts";
export { type OwnPeers, type RunningServer, startServer } from "./server.ts";
export type { StartEnsemble, StartMember, StartOptions } from "./start-options.ts";
