/**
 * The messages between the console's page and this server, as JSON below `/console/api/`. The page is built from these
 * types, so this file imports nothing. Times are milliseconds since 1970 by the server's clock. Zxids and session ids
 * are hexadecimal.
 */

/** The body of every refusal. `error` is a human-readable sentence. */
export interface Refusal {
  readonly error: string;
  /** `not admitted`: the client ports would refuse this visitor. `unconfirmed`: the change needs `isConfirmed`. */
  readonly code:
    | "not serving"
    | "login"
    | "not admitted"
    | "denied"
    | "missing"
    | "conflict"
    | "unconfirmed"
    | "bad request"
    | "too much"
    | "failed";
  /** For a conflict: the znode as it is now; undefined if it is gone, or hidden from the visitor. */
  readonly current?: ZnodeState | undefined;
  /** For a server that does not serve: true if that is intended, and not a fault. */
  readonly isWell?: boolean | undefined;
}

// ── Ensemble ─────────────────────────────────────────────────────────────────────────────────────────────────

/** `GET state` */
export interface StateAnswer {
  readonly now: number;
  /** The server that answers. */
  readonly self: number;
  readonly servers: readonly ServerState[];
  /** Why this server does not serve clients, in whole sentences. Undefined while it does. */
  readonly why?: string | undefined;
  /** How many voters may fail now, as this server sees it. Undefined for a standalone server. */
  readonly tolerance?: FailureTolerance | undefined;
  readonly reigns: readonly LeaderPeriod[];
  readonly marks: readonly Mark[];
  /** The time from which leader periods and marks are known. */
  readonly since: number;
}

export interface FailureTolerance {
  readonly failures: number;
  /** The tolerance while nothing is wrong. */
  readonly configured: number;
  /** What is wrong with servers and their links, one sentence each. */
  readonly reasons: readonly string[];
}

/** A server that serves no clients is `not serving` if a leader is known, and otherwise has `no leader`. */
export type Role = "alone" | "leader" | "follower" | "observer" | "read-only" | "not serving" | "no leader";

export interface ServerState {
  readonly id: number;
  readonly host: string;
  /** Undefined if the server's client port is unknown. */
  readonly port: number | undefined;
  readonly voter: boolean;
  /** Undefined while the server does not answer. */
  readonly role: Role | undefined;
  /** Why the answer is missing or incomplete, or why the server serves no clients. */
  readonly problem: string | undefined;
  /** The time since which the server does not answer. Undefined while it answers, or if the time is not known. */
  readonly silentSince: number | undefined;
  readonly figures: ServerMetrics | undefined;
}

export interface ServerMetrics {
  /** When the server was asked for these metrics. */
  readonly at: number;
  readonly zxid: string;
  /** How far the server is behind what the leader has committed: in transactions, and in milliseconds. */
  readonly behind: number;
  readonly behindMs: number;
  readonly latencyMs: number;
  readonly latencyMaxMs: number;
  readonly flushMs: number | undefined;
  /** The free bytes on the disk that the server writes to. */
  readonly freeBytes: number | undefined;
  readonly connections: number;
  readonly startedAt: number | undefined;
  /** Since when the server leads, by its own report. */
  readonly leadsSince: number | undefined;
  readonly version: string;
  /** Why the server is unhealthy. */
  readonly unfit: string | undefined;
}

/** A period in which one server was the leader, or none was. */
export interface LeaderPeriod {
  /** The server that led; 0 if none did. */
  readonly leader: number;
  readonly epoch: number;
  readonly from: number;
  /** Undefined for the current period. */
  readonly to: number | undefined;
}

export type MarkKind = "start" | "election" | "lost" | "back" | "slow disk" | "unfit" | "fit" | "refused";

/** An event to mark on a time line. */
export interface Mark {
  readonly at: number;
  readonly kind: MarkKind;
  /** The server that the event happened to. */
  readonly server: number;
  readonly text: string;
}

// ── Load ─────────────────────────────────────────────────────────────────────────────────────────────────────

/** `GET load?from=&to=`: columns of equal length. A value is null where nothing was measured. */
export interface LoadAnswer {
  readonly now: number;
  /** How many milliseconds one row stands for. */
  readonly stepMs: number;
  readonly at: readonly number[];
  readonly series: Readonly<Record<Measured, readonly (number | null)[]>>;
}

export type Measured =
  | "reads"
  | "writes"
  | "latency"
  | "latencyP50"
  | "latencyP99"
  | "flush"
  | "flushes"
  | "memory"
  | "turn"
  | "connections";

export interface SlowRequest {
  readonly at: number;
  readonly latencyMs: number;
  /** The name of the operation, such as `GETD`. */
  readonly operation: string;
  readonly path: string | undefined;
  readonly session: string;
}

/** `GET top` */
export interface TopAnswer {
  readonly now: number;
  /** The busiest paths of about the last ten minutes. The counts are estimates. */
  readonly paths: readonly { readonly path: string; readonly reads: number; readonly writes: number }[];
  readonly slow: readonly SlowRequest[];
  readonly sessions: readonly { readonly id: string; readonly address: string; readonly perSecond: number }[];
  readonly watched: readonly { readonly path: string; readonly count: number }[];
  readonly heaviest: readonly { readonly path: string; readonly znodes: number; readonly bytes: number }[] | undefined;
  /** The znodes with the most data. Undefined until the first scan. */
  readonly largest: readonly { readonly path: string; readonly bytes: number }[] | undefined;
  /** When `heaviest` was counted. Undefined until it has been counted once. */
  readonly heaviestAt: number | undefined;
}

// ── Capacity ─────────────────────────────────────────────────────────────────────────────────────────────────

/** `GET capacity`, and the answer to `POST compact`. */
export interface CapacityAnswer {
  readonly now: number;
  /** The gauges of `/metrics` without a key. Those of the disk are missing if the engine cannot measure it. */
  readonly gauges: Readonly<Record<string, number | undefined>>;
  readonly trend: Trend;
  /** The last compaction that was requested in the console. */
  readonly compaction: Compaction | undefined;
}

export interface Trend {
  readonly at: readonly number[];
  readonly freeBytes: readonly number[];
  /** The change of free space, without the log's, in the last six hours. Undefined for the first ten minutes. */
  readonly bytesPerHour: number | undefined;
  /** Undefined unless the space shrinks. */
  readonly fullInMs: number | undefined;
}

export interface Compaction {
  /** Undefined while it waits or runs. */
  readonly endedAt: number | undefined;
  readonly error: string | undefined;
}

// ── Tree ─────────────────────────────────────────────────────────────────────────────────────────────────────

export type ZnodeKind = "persistent" | "ephemeral" | "container" | "ttl";

export interface ZnodeRow {
  readonly name: string;
  readonly kind: ZnodeKind;
  readonly bytes: number;
  readonly children: number;
  readonly version: number;
}

/** `GET children?path=&after=` or `&from=` */
export interface ChildrenAnswer {
  readonly path: string;
  /** The znode whose children these are. */
  readonly parent: ZnodeRow;
  readonly children: readonly ZnodeRow[];
  /** The value of `after=` for the next page. Undefined on the last page. */
  readonly next: string | undefined;
}

export interface Bytes {
  /** `text` if the bytes are UTF-8 without control characters, otherwise `base64`. */
  readonly form: "text" | "base64";
  readonly value: string;
}

export interface ZnodeState {
  readonly stat: StatFacts;
  /** Undefined if the ACL does not let this visitor read the data. */
  readonly data: Bytes | undefined;
  /** Digests are hidden unless the visitor may change the ACL. */
  readonly acl: readonly AclEntry[];
  readonly mayAdminister: boolean;
}

export interface StatFacts {
  readonly czxid: string;
  readonly mzxid: string;
  readonly pzxid: string;
  readonly createdAt: number;
  readonly changedAt: number;
  readonly version: number;
  readonly cversion: number;
  readonly aversion: number;
  readonly owner: string | undefined;
  readonly bytes: number;
  readonly children: number;
}

export interface AclEntry {
  readonly scheme: string;
  readonly id: string;
  readonly perms: number;
}

/** `GET znode?path=` */
export interface ZnodeAnswer extends ZnodeState {
  readonly now: number;
  readonly path: string;
  readonly kind: ZnodeKind;
  readonly ttlMs: number | undefined;
  readonly meaning: Meaning | undefined;
  /** Whether it looks like a queue of the recipes, whose jobs `GET jobs` lists. */
  readonly isQueue: boolean;
  /** The clients of this server that a change would notify; at most {@link WATCHERS_MAX}. */
  readonly watchers: readonly Watcher[];
  readonly watchersMore: boolean;
  /** The client address of an ephemeral's session, if that client is connected to this server. */
  readonly ownerAddress: string | undefined;
}

export interface Watcher {
  readonly session: string;
  readonly address: string;
  readonly kind: "data" | "children" | "persistent" | "recursive";
  readonly path: string;
}

/** The recipe that a znode belongs to, inferred from the names of its children. */
export interface Meaning {
  /** The kind, such as "lock". */
  readonly what: string;
  /** A sentence, such as "held by app-7 (queued 12 s ago); 3 clients are waiting". */
  readonly text: string;
  /** The contenders in queue order; at most {@link LINE_MAX}. */
  readonly line: readonly Contender[];
  readonly waiting: number;
}

export interface Contender {
  readonly path: string;
  /** The id that the holder or waiter has stored in its znode. */
  readonly who: string;
  readonly session: string | undefined;
  readonly since: number;
  readonly holds: boolean;
}

export const WATCHERS_MAX = 100;
export const LINE_MAX = 100;

// ── Changes ──────────────────────────────────────────────────────────────────────────────────────────────────

/** `POST login` */
export interface LoginRequest {
  readonly user: string;
  readonly password: string;
}

/** `GET login`, and the answer to `POST login` */
export interface LoginAnswer {
  readonly user: string | undefined;
}

/** `POST create` */
export interface CreateRequest {
  readonly path: string;
  readonly data: Bytes;
  readonly kind: "persistent" | "container" | "ttl";
  readonly sequential: boolean;
  readonly ttlMs?: number | undefined;
}

/** The znode that the visitor saw. A change applies to no other znode, and to no other version. */
export interface Seen {
  readonly path: string;
  readonly czxid: string;
}

/** `POST set` */
export interface SetRequest extends Seen {
  readonly data: Bytes;
  readonly version: number;
}

/** `POST delete`: deletes a znode without children. */
export interface DeleteRequest extends Seen {
  readonly version: number;
}

/** `POST acl` */
export interface AclRequest extends Seen {
  readonly acl: readonly AclEntry[];
  readonly aversion: number;
  /** The visitor has read the warning about this ACL, and wants it. */
  readonly isConfirmed: boolean;
}

/** The answer to each change. */
export interface ChangedAnswer {
  readonly path: string;
}

/** `POST end-session` */
export interface EndSessionRequest {
  readonly id: string;
}

/** `GET limits`, and the answer to `POST limits`: values by name, by target. */
export interface LimitsAnswer {
  readonly limits: Readonly<Record<string, Readonly<Record<string, number | string>>>>;
}

/** `POST limits`. Null removes a limit. */
export interface SetLimitsRequest {
  readonly target: string;
  readonly limits: Readonly<Record<string, string | null>>;
}

/** A header that every POST must have, against CSRF: a form on another origin cannot send it. */
export const CONSOLE_HEADER = "x-rookery-console";

// ── Live ─────────────────────────────────────────────────────────────────────────────────────────────────────

/** `GET live?path=`: server-sent events. Each one is a list of these. */
export interface LiveEvent {
  readonly at: number;
  readonly type: "created" | "changed" | "deleted" | "missed";
  readonly path: string;
}

// ── Sessions ─────────────────────────────────────────────────────────────────────────────────────────────────

/** `GET sessions?find=` */
export interface SessionsAnswer {
  readonly now: number;
  /** How many sessions the whole ensemble has. */
  readonly total: number;
  /** The sessions that match, at most {@link SESSIONS_MAX}. Those of this server come first. */
  readonly sessions: readonly SessionRow[];
  readonly found: number;
  /** The other servers that may have clients. Only they know those addresses, so a search does not cover them. */
  readonly unsearched: readonly { readonly id: number; readonly host: string }[];
}

export interface SessionRow {
  readonly id: string;
  /** Undefined if the client is connected to another server. */
  readonly address: string | undefined;
  readonly server: number | undefined;
  readonly timeoutMs: number;
  readonly local: boolean;
  readonly ephemerals: number;
  readonly watches: number;
  /** When the session was last heard from. Undefined if only another server knows that. */
  readonly heardAt: number | undefined;
  readonly outstanding: number | undefined;
  /** Whether this is a session of the console itself. */
  readonly console: boolean;
}

export const SESSIONS_MAX = 500;

/** `GET session?id=` */
export interface SessionAnswer {
  readonly now: number;
  readonly session: SessionRow;
  /** The paths of the session's ephemerals, at most {@link EPHEMERALS_MAX}. */
  readonly ephemerals: readonly string[];
  readonly watches: readonly string[];
}

export const EPHEMERALS_MAX = 500;

// ── Jobs ─────────────────────────────────────────────────────────────────────────────────────────────────────

/** `GET jobs?path=&state=&after=` for a page, and `GET jobs?path=&id=` for one job. */
export interface JobsAnswer {
  readonly now: number;
  readonly isPaused: boolean;
  /** At most {@link JOBS_MAX}. */
  readonly jobs: readonly JobRow[];
  /** The `after` of the next page. */
  readonly next: string | undefined;
}

/** The recipes' `JobInfo`. */
export interface JobRow {
  readonly id: string;
  readonly path: string;
  readonly state: "active" | "retrying" | "waiting" | "delayed" | "failed";
  readonly attempts?: number;
  readonly crashes?: number;
  readonly lastError?: string;
  readonly worker?: string;
  readonly startedMs?: number;
  readonly addedMs?: number;
  readonly dueMs?: number;
  readonly tickMs?: number;
  readonly failedMs?: number;
}

/** `POST jobs`. `path` is the queue's, and `job` the path of a job. */
export type JobsRequest = { readonly path: string } & (
  | { readonly action: "pause" | "resume" }
  | { readonly action: "retry" | "remove"; readonly job: string; readonly force: boolean }
);

export const JOBS_MAX = 100;
