/**
 * The options of a member. Every field has a default. `apps/rookery` maps zoo.cfg, flags and variables to these
 * options.
 */

import type { AuthenticationProvider } from "./sasl/authentication-provider.ts";
import type { SaslOptions } from "./sasl/login.ts";
import type { PeerSaslOptions } from "./sasl/peer-login.ts";
import { TLS_DEFAULTS, type TlsOptions } from "./secure/tls-options.ts";

/** One `server.N` line. */
export interface EnsembleMember {
  /** N in `server.N`: 1 to 255. */
  readonly sid: number;
  /** N as the line has it, if it is 0 or above 255. Reports and clients see this number. */
  readonly id?: number;
  readonly role: "participant" | "observer";
  readonly host: string;
  /** The port where members talk to each other: the first port of the line. */
  readonly peerPort: number;
  /**
   * The second port of the line. Elections use the first port, too. This one is only reported to clients that ask for
   * the configuration.
   */
  readonly electionPort: number;
  /** The addresses on further networks, which stand behind a `|` in the line. */
  readonly otherAddresses?: readonly {
    readonly host: string;
    readonly peerPort: number;
    readonly electionPort: number;
  }[];
  /** Where clients reach the server, if the line says so; otherwise undefined. */
  readonly clientHost: string | undefined;
  readonly clientPort: number | undefined;
  /** Where clients reach the server over TLS. Lines of ZooKeeper 3.10 may say so. */
  readonly secureClientHost?: string | undefined;
  readonly secureClientPort?: number | undefined;
  /** zoo.cfg: weight.N and group.N. The defaults are 1 and 0. */
  readonly weight: number;
  readonly group: number;
}

/** What a server of an ensemble needs to know in addition to {@link ServerOptions}. */
export interface EnsembleOptions {
  /** The id of this server: the content of `myid`. */
  readonly sid: number;
  /** Every server, including this one, by sid. */
  readonly members: readonly EnsembleMember[];
  /**
   * Whether a `reconfig` may give a server several addresses. zoo.cfg:
   * multiAddress.enabled
   */
  readonly multiAddress?: boolean;
  /** How many ticks a follower may synchronise without progress. */
  readonly initLimit: number;
  /**
   * After how many ticks a silent peer, or a leader whose write waits, is given up. This bounds `electionTimeoutMs`.
   */
  readonly syncLimit: number;
  /**
   * How long a leader may be silent before it is considered dead, in milliseconds. Undefined means 2000, or less when
   * ticks are short.
   */
  readonly electionTimeoutMs: number | undefined;
  /**
   * Whether to listen for peers on every address, and not only on that of this server's own host. zoo.cfg:
   * quorumListenOnAllIPs
   */
  readonly listenOnAllIps: boolean;
  /** Whether to serve reads without a quorum, to clients that accept that. readonlymode.enabled */
  readonly readOnly: boolean;
  /** zoo.cfg: localSessionsEnabled, localSessionsUpgradingEnabled */
  readonly localSessions: boolean;
  readonly localSessionsUpgrading: boolean;
  /**
   * Whether a change of the ensemble must leave two servers that vote. If false, one is enough. Default: true. zoo.cfg:
   * standaloneEnabled
   */
  readonly standaloneEnabled?: boolean;
  /** Whether the leader takes clients. zoo.cfg: leaderServes */
  readonly leaderServes: boolean;
  /** The operator vouches that this server may vote though its disk is empty: there was an `initialize` marker. */
  readonly vouched: boolean;
  /** Whether empty disks may bootstrap an ensemble without a permit, unless `autoJoin` is set. Default: true. zookeeper.db.autocreate */
  readonly autocreate?: boolean;
  /**
   * The only ensemble that this server joins, as 16 lower-case hexadecimal digits. The server then bootstraps none.
   * zoo.cfg: clusterId
   */
  readonly clusterId?: string | undefined;
  /**
   * The program stores each reconfig where `members` come from, so that the next start has the new ones. Otherwise a
   * reconfig must keep `members` a quorum, unless `autocreate` is false or `clusterId` is set.
   */
  readonly rewritesLines?: boolean | undefined;
  /**
   * A host whose peer port leads to any running server, such as a Kubernetes service. A server that has just started
   * and finds no leader announces its address there, so that stale DNS answers do not delay the election. zoo.cfg:
   * discoveryHost
   */
  readonly discoveryHost?: string | undefined;
  /**
   * How often to try, a second apart, when a port is taken or this server's own name is not known yet; 0 means no
   * limit. Default: 3. zookeeper.electionPortBindRetry
   */
  readonly listenAttempts?: number;
  /** Whether the servers talk over TLS and refuse to talk without it. zoo.cfg: sslQuorum */
  readonly secure?: boolean;
  /**
   * Whether connections with and without TLS are accepted, while an ensemble is switched from one to the other.
   * zoo.cfg: portUnification
   */
  readonly secureAndPlain?: boolean;
  /** Keys, certificates and rules for TLS between servers. ssl.quorum.* */
  readonly tls?: TlsOptions;
  /** Authentication between servers. If it is undefined, there are none. zoo.cfg: quorum.auth.* */
  readonly sasl?: PeerSaslOptions | undefined;
}

/** An option that is left out has its value in {@link DEFAULT_OPTIONS}. */
export interface ServerOptions {
  /** The ensemble to which this server belongs; undefined for a standalone server. */
  readonly ensemble: EnsembleOptions | undefined;
  /**
   * The TCP port for clients. 0 lets the system choose. −1 means that there is none, because clients come over TLS
   * only. zoo.cfg: clientPort.
   */
  readonly clientPort: number;
  /**
   * The address to listen on. `*`, `0.0.0.0` and `::` mean all addresses, of IPv4 and IPv6. zoo.cfg: clientPortAddress.
   */
  readonly clientPortAddress: string;
  /** How many pending connections the kernel keeps. The default is 4,096. zoo.cfg: clientPortListenBacklog. */
  readonly clientPortListenBacklog: number | undefined;
  /**
   * How many worker threads serve the sockets and TLS of clients, from 0 to 64. With 0, the default, the main thread
   * does. It needs Node 24.24 or newer. zoo.cfg: ioThreads
   */
  readonly ioThreads?: number;
  /** The unit of session expiry, in milliseconds. zoo.cfg: tickTime. */
  readonly tickTimeMs: number;
  /**
   * The shortest and the longest timeout of a session, in milliseconds. Undefined means 2 and 20 ticks. zoo.cfg:
   * minSessionTimeout, maxSessionTimeout.
   */
  readonly minSessionTimeoutMs: number | undefined;
  readonly maxSessionTimeoutMs: number | undefined;
  /**
   * How many connections there may be from one address, and in all; 0 means no limit. zoo.cfg: maxClientCnxns,
   * maxCnxns.
   */
  readonly maxClientConnections: number;
  readonly maxConnections: number;
  /** The longest frame that is accepted from a client, in bytes. System property jute.maxbuffer. */
  readonly frameBytesMax: number;
  /**
   * How many requests may be unanswered, over all clients. In an ensemble of n voters, each server has 1/(n − 1) of it.
   * Above that, busy clients are not read. zoo.cfg: globalOutstandingLimit.
   */
  readonly globalOutstandingLimit: number;
  /**
   * How many bytes may be queued for a client that does not read. Above the first number, its requests wait. Events
   * cannot wait: above the second number of them, the client is closed.
   */
  readonly outputBytesPause: number;
  readonly outputBytesMax: number;
  /**
   * How many bytes of events and small replies may be queued for all clients. Above half of it, replies wait. Above all
   * of it, the client with the most is closed.
   */
  readonly unreadBytesMax?: number;
  /**
   * How long a connection may take to open a session, in milliseconds. After that it is closed.
   * zookeeper.nio.sessionlessCnxnTimeout.
   */
  readonly sessionlessTimeoutMs: number;
  /** Whether there are TTL nodes. They are on by default here. zookeeper.extendedTypesEnabled */
  readonly extendedTypes: boolean;
  /**
   * How often containers and TTL nodes are collected, in milliseconds, and how many per minute at most.
   * znode.container.*
   */
  readonly containerCheckIntervalMs: number;
  readonly containersPerMinuteMax: number;
  /** How long a container that never had a child is kept, in milliseconds; 0 means forever. */
  readonly containerNeverUsedMs: number;
  /** Whether hard quotas refuse writes. zookeeper.enforceQuota */
  readonly enforceQuota: boolean;
  /**
   * Whether ClickHouse is offered the operations that its own Keeper adds to the protocol. zoo.cfg:
   * clickhouseExtensions
   */
  readonly clickhouseExtensions?: boolean;
  /** How many reads a multiRead may have. Only a positive number is a limit. zookeeper.multiRead.maxOps */
  readonly multiReadOperationsMax?: number;
  /** The same for the bytes of its data and names. zookeeper.multiRead.maxResponseBytes */
  readonly multiReadResponseBytesMax?: number;
  /** Whether all checks of ACLs are skipped. zookeeper.skipACL */
  readonly skipAcl: boolean;
  /** `super:<base64 digest>`. zookeeper.DigestAuthenticationProvider.superDigest */
  readonly superDigest: string | undefined;
  /** The hash of the digest scheme, as `node:crypto` names it. zookeeper.DigestAuthenticationProvider.digestAlg */
  readonly digestAlgorithm: string;
  /** Whether the digest scheme is loaded. */
  readonly digestEnabled: boolean;
  /**
   * A client must have authenticated with one of these schemes before it may do anything else. Undefined means that it
   * need not. zookeeper.enforce.auth.*
   */
  readonly enforceAuthSchemes: readonly string[] | undefined;
  /**
   * The four-letter words that are answered. srvr is always answered, and "*" means all. zoo.cfg:
   * 4lw.commands.whitelist
   */
  readonly fourLetterWords: readonly string[] | "*";
  /**
   * Whether clients may change the ensemble while it runs. Servers that it does not name may then follow it, so that
   * they can be added. All servers need the same value. zoo.cfg: reconfigEnabled
   */
  readonly reconfigEnabled: boolean;
  /**
   * Whether a server with an empty disk comes back by itself, and gets the vote of the disk that it has lost. Otherwise
   * it is refused until its operator vouches for it. The default is true. zoo.cfg: replaceDisks
   */
  readonly replaceDisks?: boolean;
  /**
   * Whether a server that the ensemble does not name joins by itself, and leaves when it has been away for
   * `autoLeaveMs` milliseconds. The servers that `ensemble` names stay. zoo.cfg: autoJoin, autoLeave
   */
  readonly autoJoin?: boolean;
  readonly autoLeaveMs?: number;
  /** Where the engine keeps its files. Only reports use it. zoo.cfg: dataDir */
  readonly dataDirectory: string | undefined;
  /** Where the log is, if it is not in `dataDirectory`. Only reports use it. zoo.cfg: dataLogDir */
  readonly logDirectory?: string | undefined;
  /** How much memory znodes that are in frequent use may take, in bytes. This is an estimate, not a measurement. */
  readonly cacheBytesMax: number;
  /**
   * How much memory all watches of all connections may take, in bytes. Near that, the largest holders are refused new
   * watches. At it, the largest is disconnected.
   */
  readonly watchBytesMax?: number;
  /**
   * How many bytes of large replies may be queued for all clients. Shared bytes count once. Above that, large reads
   * wait.
   */
  readonly longReplyBytesMax?: number;
  /**
   * The port for clients over TLS. 0 lets the system choose; undefined means that there is none. zoo.cfg:
   * secureClientPort
   */
  readonly secureClientPort?: number | undefined;
  /** The address for that port. Undefined means that of `clientPortAddress`. zoo.cfg: secureClientPortAddress */
  readonly secureClientPortAddress?: string | undefined;
  /** Whether `clientPort` accepts TLS as well as plain connections. client.portUnification */
  readonly clientPortUnification?: boolean;
  /**
   * How many TLS handshakes may be under way; 0 means no limit. Above that, new connections over TLS are closed.
   * netty.server.outstandingHandshake.limit
   */
  readonly outstandingHandshakesMax?: number;
  /**
   * Whether ACLs may name the scheme `x509` although no port for clients speaks TLS.
   * authProvider.N=…X509AuthenticationProvider
   */
  readonly x509Acls?: boolean | undefined;
  /** The name in a certificate whose holder may do everything. X509AuthenticationProvider.superUser */
  readonly x509SuperUser?: string | undefined;
  /**
   * The names of this ensemble. A client that names another ensemble, by the scheme `ensemble`, is closed.
   * ensembleAuthName
   */
  readonly ensembleNames?: readonly string[] | undefined;
  /** Keys, certificates and rules for TLS with clients. ssl.* */
  readonly tls?: TlsOptions;
  /** SASL for clients, and the scheme `sasl` in ACLs. If it is undefined, there is neither. */
  readonly sasl?: SaslOptions | undefined;
  /**
   * Authentication schemes that are not built in. Every server of an ensemble needs the same ones.
   * zookeeper.authProvider.*
   */
  readonly authenticationProviders?: readonly AuthenticationProvider[];
  /**
   * Whether the server watches for pauses of the event loop, how often it checks, and from which length on a pause is
   * logged at level info and at level warn, in milliseconds. zoo.cfg: jvm.pause.monitor, jvm.pause.sleep.time.ms,
   * jvm.pause.info-threshold.ms, jvm.pause.warn-threshold.ms
   */
  readonly pauseMonitor?: boolean;
  readonly pauseLookMs?: number;
  readonly pauseInfoMs?: number;
  readonly pauseWarnMs?: number;
  /**
   * Quantiles in `/metrics` are of the last one to two intervals of this length, in milliseconds.
   * metricsProvider.prometheusMetricsSummaryRotateIntervalSeconds
   */
  readonly quantileIntervalMs?: number;
  /**
   * How long a flush of the log may take before it counts as slow, in milliseconds. zoo.cfg: fsync.warningthresholdms
   */
  readonly slowFlushMs?: number;
  /**
   * How fast sessions may be opened: how many tokens the bucket holds (0 means no limit), and how they come back.
   * connection_throttle_*
   */
  readonly connectionTokens?: number;
  readonly connectionTokenFillMs?: number;
  readonly connectionTokenFillCount?: number;
  /**
   * A share of the clients can be turned away at random. These options say how often that share is set again, in
   * milliseconds (−1 means that nobody is turned away), and by how much it changes.
   */
  readonly connectionFreezeMs?: number;
  readonly connectionDropIncrease?: number;
  readonly connectionDropDecrease?: number;
  readonly connectionDecreaseRatio?: number;
  /** Whether different kinds of sessions take different numbers of tokens, and how many each kind takes. */
  readonly connectionWeights?: boolean;
  readonly globalSessionWeight?: number;
  readonly localSessionWeight?: number;
  readonly renewSessionWeight?: number;
  /**
   * How many requests may be in flight; 0 means no limit. Above that, all others wait. request_throttle_max_requests
   */
  readonly throttledRequestsMax?: number;
  /**
   * What happens to requests whose client is gone, or will have given up. request_throttle_drop_stale, request_stale_*
   */
  readonly dropStaleRequests?: boolean;
  readonly staleByLatency?: boolean;
  readonly staleByConnection?: boolean;
  /**
   * How long a request may wait, in milliseconds, before it is refused with THROTTLEDOP; 0 means forever.
   * throttled_op_wait_time
   */
  readonly throttledOpWaitMs?: number;
  /**
   * From which size on a request is large, in bytes (−1 means never), and how many bytes all large requests in flight
   * may have. largeRequest*
   */
  readonly largeRequestBytes?: number;
  readonly largeRequestBytesMax?: number;
}

/** The options with every field set. */
export type SettledOptions = Required<ServerOptions>;

export const DEFAULT_OPTIONS: SettledOptions = {
  ensemble: undefined,
  clientPort: 2181,
  clientPortAddress: "127.0.0.1",
  clientPortListenBacklog: undefined,
  ioThreads: 0,
  tickTimeMs: 3000,
  minSessionTimeoutMs: undefined,
  maxSessionTimeoutMs: undefined,
  maxClientConnections: 60,
  maxConnections: 0,
  frameBytesMax: 0xfffff,
  globalOutstandingLimit: 1000,
  outputBytesPause: 1 << 20,
  outputBytesMax: 64 << 20,
  unreadBytesMax: 512 << 20,
  sessionlessTimeoutMs: 10_000,
  extendedTypes: true,
  containerCheckIntervalMs: 60_000,
  containersPerMinuteMax: 10_000,
  // mutation: keep-unused-containers
  containerNeverUsedMs: 0,
  enforceQuota: false,
  clickhouseExtensions: false,
  multiReadOperationsMax: 1000,
  multiReadResponseBytesMax: 64 << 20,
  skipAcl: false,
  superDigest: undefined,
  digestAlgorithm: "sha1",
  digestEnabled: true,
  enforceAuthSchemes: undefined,
  fourLetterWords: ["srvr", "ruok", "mntr", "isro"],
  reconfigEnabled: false,
  replaceDisks: true,
  autoJoin: false,
  autoLeaveMs: 300_000,
  dataDirectory: undefined,
  logDirectory: undefined,
  cacheBytesMax: 32 << 20,
  watchBytesMax: 512 << 20,
  longReplyBytesMax: 512 << 20,
  secureClientPort: undefined,
  secureClientPortAddress: undefined,
  clientPortUnification: false,
  outstandingHandshakesMax: 0,
  x509Acls: undefined,
  x509SuperUser: undefined,
  ensembleNames: undefined,
  tls: TLS_DEFAULTS,
  sasl: undefined,
  authenticationProviders: [],
  pauseMonitor: true,
  pauseLookMs: 500,
  pauseInfoMs: 1000,
  pauseWarnMs: 10_000,
  quantileIntervalMs: 60_000,
  slowFlushMs: 1000,
  connectionTokens: 0,
  connectionTokenFillMs: 1,
  connectionTokenFillCount: 1,
  connectionFreezeMs: -1,
  connectionDropIncrease: 0.02,
  connectionDropDecrease: 0.002,
  connectionDecreaseRatio: 0,
  connectionWeights: false,
  globalSessionWeight: 3,
  localSessionWeight: 1,
  renewSessionWeight: 2,
  throttledRequestsMax: 0,
  dropStaleRequests: true,
  staleByLatency: false,
  staleByConnection: true,
  throttledOpWaitMs: 0,
  largeRequestBytes: -1,
  largeRequestBytesMax: 100 << 20,
};
