/**
 * The interface through which operators' tools read and control a running member. The admin server uses it, and its
 * answers agree with the four-letter words. Lists are generators, so that a long list can be written over several
 * event-loop iterations.
 */
import type { LimitsDocument } from "../limits-document.ts";
import type { PathLoad } from "../member/metrics/hot-paths.ts";
import type { EnsembleOptions } from "../options.ts";
import type { AdminScope, Permit } from "./admin-authorization.ts";
import type { ConsoleApi } from "./console-api.ts";
import type { Ended } from "./control.ts";
import type { Asker, Check } from "./health.ts";
import type { Metric } from "./metrics.ts";

export interface ConnectionFacts {
  readonly address: string;
  readonly port: number;
  /** Whether the client came with TLS. */
  readonly secure: boolean;
  /**
   * The interest ops, as ZooKeeper reports them: 1 if the client's requests are being read, plus 4 if there are bytes
   * to send.
   */
  readonly interest: number;
  readonly outstanding: number;
  readonly received: number;
  readonly sent: number;
  /** When the connection was opened, by the wall clock. */
  readonly openedMs: number;
  /** Undefined until the session is open. */
  readonly session:
    | undefined
    | {
        readonly id: bigint;
        readonly timeoutMs: number;
        /** Four letters, such as `GETD`. */
        readonly lastOperation: string;
        readonly lastXid: number;
        readonly lastZxid: bigint;
        /** By the monotonic clock. */
        readonly lastResponseMs: number;
        readonly lastLatencyMs: number;
        readonly minLatencyMs: number;
        readonly averageLatencyMs: number;
        readonly maxLatencyMs: number;
      };
}

export interface SessionFacts {
  readonly id: bigint;
  readonly timeoutMs: number;
  /** Whether it is a local session. */
  readonly local: boolean;
  /** The session's connection, if this server has it. */
  readonly client: { readonly address: string; readonly port: number } | undefined;
  /**
   * The server that holds the session's connection. Only the leader knows it of other servers; undefined while it is
   * not known.
   */
  readonly server: number | undefined;
  readonly ephemerals: ReadonlySet<string>;
  /** How many paths this session watches, on this server. */
  readonly watches: number;
}

export interface SlowRequestFacts {
  /** When the request was answered, by the wall clock. */
  readonly atMs: number;
  readonly latencyMs: number;
  /** Four letters, such as `GETD`. */
  readonly operation: string;
  readonly path: string | undefined;
  readonly session: bigint;
}

/** A server that follows this one, as this one sees it. */
export interface LearnerFacts {
  readonly sid: number;
  readonly voter: boolean;
  /** Whether the server is in sync with this one, or is catching up from the log. */
  readonly synced: boolean;
  /** How many entries the server has not acknowledged, and the zxid of the last entry that it has. */
  readonly behind: number;
  readonly lastZxid: bigint;
  readonly fit: boolean;
}

export interface ServerFacts {
  readonly version: string;
  /** The mode as ZooKeeper names it: `standalone`, `leader`, `follower`, `observer` or `read-only`. */
  readonly mode: string;
  readonly readOnly: boolean;
  readonly sid: number;
  /** The id of the leader; undefined when there is none. */
  readonly leader: number | undefined;
  /** `election`, `discovery`, `synchronization` or `broadcast`; undefined for a standalone server. */
  readonly phase: string | undefined;
  readonly zxid: bigint;
  readonly startedMs: number;
  readonly uptimeMs: number;
  readonly packetsReceived: number;
  readonly packetsSent: number;
  readonly outstanding: number;
  readonly connections: number;
  readonly latencyMs: { readonly min: number; readonly average: number; readonly max: number };
  readonly responseBytes: Sizes;
  /** Set only on a leader. */
  readonly proposalBytes: Sizes | undefined;
  readonly authFailures: number;
  /** Flushes of the log that took longer than `fsync.warningthresholdms`. */
  readonly slowFlushes: number;
  readonly znodes: number;
  readonly stateBytes: number;
  readonly logBytes: number;
}

/** Sizes in bytes; −1 before the first. */
export interface Sizes {
  readonly last: number;
  readonly min: number;
  readonly max: number;
}

export interface ConfigurationFacts {
  readonly clientPort: number;
  readonly dataFolder: string;
  readonly logFolder: string;
  readonly tickTimeMs: number;
  readonly maxClientConnections: number;
  readonly minSessionTimeoutMs: number;
  readonly maxSessionTimeoutMs: number;
  readonly serverId: number;
  readonly listenBacklog: number;
  readonly ensemble: EnsembleOptions | undefined;
}

/**
 * Events that the admin server counts: a `snapshot` or `restore` that failed or was rate-limited, or a connection
 * without TLS.
 */
export type AdminEvent =
  "snapshotErrors" | "snapshotsLimited" | "restoreErrors" | "restoresLimited" | "insecureConnections";

/** Which ensemble a server belongs to, and the one-time permit to bootstrap one. */
export interface ClusterApi {
  /** 16 hexadecimal digits. Undefined while the server belongs to no ensemble. */
  id(): string | undefined;
  /** Whether this server has data, or knows of an ensemble that has. */
  exists(): boolean;
  /** Lets this process bootstrap an ensemble although `autocreate` is false. Returns false if one exists. */
  permitBootstrap(): boolean;
}

export interface AdminApi {
  /** The additional interface for the web console. */
  readonly console: ConsoleApi;
  /** Whether clients are answered. */
  readonly serving: boolean;
  traceMask: bigint;
  health(asker?: Asker): readonly Check[];
  server(): ServerFacts;
  configuration(): ConfigurationFacts;
  /** The committed members, as clients read them at /zookeeper/config. Undefined while the tree is being changed. */
  configText(): string | undefined;
  /** The members for this server's configuration file: the addresses that its operator has given stay. */
  configFileText(): string;
  /** Resolves when this server has applied a reconfig, so that `configFileText` may have a new version. */
  nextConfigChange(): Promise<void>;
  environment(): readonly (readonly [key: string, value: string])[];
  metrics(): Iterable<Metric>;
  connections(): Iterable<ConnectionFacts>;
  sessions(): Iterable<SessionFacts>;
  /**
   * The sessions that this server expires, by the time at which they expire unless they are heard. The time is by the
   * wall clock.
   */
  expiries(): Iterable<readonly [atMs: number, sessions: readonly bigint[]]>;
  learners(): Iterable<LearnerFacts>;
  /** The busiest paths first. The counts are estimates, and cover about the last ten minutes. */
  hotPaths(): readonly PathLoad[];
  /** Like `hotPaths`, with the requests for all children of a znode summed up. */
  hotParents(): readonly PathLoad[];
  /** The slowest requests of about the last ten minutes, the slowest first. */
  slowRequests(): readonly SlowRequestFacts[];
  digests(): Iterable<{ readonly zxid: bigint; readonly digest: number }>;
  /** The paths with data watches, each with the sessions that hold them. */
  watchedPaths(): Iterable<readonly [path: string, sessions: Iterable<bigint>]>;
  /** The sessions with data watches, each with its paths. */
  watchers(): Iterable<readonly [session: bigint, paths: readonly string[]]>;
  watchSummary(): { readonly watchers: number; readonly paths: number; readonly total: number };
  /** The last state that was committed. It corresponds to a snapshot in ZooKeeper. */
  lastSnapshot(): { readonly zxid: bigint; readonly atMs: number };
  /** Counts what became of the admin commands `snapshot` and `restore`. */
  count(event: AdminEvent): void;
  /** Counts a restore that succeeded, and how long it took. */
  countRestore(ms: number): void;
  resetStatistics(): void;
  resetConnections(): void;
  /**
   * Whether these credentials are an operator's: those of a super user, or ones with all permissions on the root.
   * @param subject - The name in the trusted certificate of the connection. The scheme `x509` takes nothing else.
   * @param scope - What the command reaches, which decides whether an open root is enough. Default: `data`.
   */
  authorize(scheme: string, credentials: string, address: string, subject?: string, scope?: AdminScope): Permit;
  /**
   * Changes whenever a znode gets an ACL that no other znode has. While it stays the same, a permit for `data` remains
   * valid for later states.
   */
  aclGeneration(): number;
  /**
   * Hands the leadership to voter `to`, or to any. Resolves to the id of the next leader, or to the obstacle. Only the
   * leader can do this.
   */
  transferLeadership(to?: number): Promise<number | string>;
  /** The run-time limits that are in force on this server. */
  limits(): LimitsDocument;
  /** Changes them on all servers, as `changeLimits` does. Rejects with a `LimitsError` if the change is not allowed. */
  setLimits(target: unknown, changes: unknown): Promise<LimitsDocument>;
  /** Shrinks this server's state file, once no other server compacts. Resolves to the reason if it cannot. */
  compact(): Promise<string | undefined>;
  readonly cluster: ClusterApi;
  endSession(id: bigint): Ended;
  closeConnection(address: string, port: number): boolean;
  /** Closes this percentage of the connections. Returns their number. */
  shedConnections(percentage: number): number;
}
