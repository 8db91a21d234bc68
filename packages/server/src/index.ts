/**
 * One Rookery member: its client listener, request pipeline, sessions and reports. It takes its storage engine through
 * a port.
 */

export {
  JaasError,
  type JaasModule,
  type KerberosNaming,
  readJaas,
  validateKerberosRules,
} from "@rookery/credentials";
export { STATE_TABLES } from "@rookery/tree";
export { SERVER_USER } from "./audit/audit.ts";
export type { AuditEvent, AuditedOperation, AuditLog } from "./audit/event.ts";
export { type AuditSink, type AuditSinkOptions, openAuditSink } from "./audit/sink.ts";
export type { PeerHandlers, PeerNetwork } from "./ensemble/peer-network-interface.ts";
export { changeLimits, LIMITS_PATH, type LimitsDocument, LimitsError, readLimits } from "./limits-document.ts";
export { type Logger, SILENT } from "./logger.ts";
export type { PathLoad } from "./member/base/hot-paths.ts";
export type { ToleranceSummary } from "./member/roles/failure-tolerance.ts";
export {
  DEFAULT_OPTIONS,
  type EnsembleMember,
  type EnsembleOptions,
  type ServerOptions,
  type SettledOptions,
} from "./options.ts";
export type { AdminScope, Permit } from "./report/admin-authorization.ts";
export type {
  AdminEvent,
  AdminPort,
  ClusterPort,
  ConfigurationFacts,
  ConnectionFacts,
  LearnerFacts,
  ServerFacts,
  SessionFacts,
  Sizes,
  SlowRequestFacts,
} from "./report/admin-port.ts";
export type {
  ConsolePort,
  Identities,
  MemberSample,
  WatcherFacts,
  ZnodeFacts,
} from "./report/console-port.ts";
export type { Ended } from "./report/control.ts";
export type { Check } from "./report/health.ts";
export type { Counted, Metric, Quantiles } from "./report/metrics.ts";
export { formatMetricValue, type MetricValue, valuesOf } from "./report/mntr.ts";
export { FOUR_LETTER_WORDS } from "./report/word-names.ts";
export {
  type Access,
  type AuthenticatingClient,
  type AuthenticationProvider,
  validateProvider,
} from "./sasl/authentication-provider.ts";
export { type SaslOptions, type SaslSecrets, SaslSetupError } from "./sasl/login.ts";
export type { PeerCredentials, PeerSaslOptions } from "./sasl/peer-login.ts";
export { openSecurePort, type SecurePort, type SecurePortOptions } from "./secure/admin-port-tls.ts";
export {
  type ClientAuth,
  type SettledTlsOptions,
  TLS_DEFAULTS,
  type TlsOptions,
  type TlsVersion,
} from "./secure/tls-options.ts";
export { type OwnPeers, type RunningServer, startServer } from "./server.ts";
export type { StartEnsemble, StartMember, StartOptions } from "./start-options.ts";
